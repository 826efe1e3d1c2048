"""The controls that choose a table and its preparation."""

from __future__ import annotations

import contextlib
import html
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ...data.survey.sources import find_indices
from ...explore._widgets import name_tooltip
from ...tables.errors import Advice
from ...tables.excerpts import Excerpt
from .._files import FilePicker, Stamp, read_stamp, spell_control
from .._page import FIELD
from .._table import SHIPPED, Table, TableChoice, UnusableTable, list_columns, list_sheets, prepare_table, show_rows
from .._table.choice import Suspect, name_columns, quote
from .._table.memory import Names, TableMemory
from .._table.reading import find_sheet
from .._table.reports import render_excerpt
from .._table.visits import Visits, guess_upload
from .column_boxes import Box, ColumnBoxes
from .suspect_menus import SuspectMenus

if TYPE_CHECKING:
    from ipywidgets import Dropdown

MENU = 1000  # classes; a numeric target can have a million
ENCODINGS = {
    "cp1252": "Western Europe",
    "cp1250": "Central Europe",
    "cp1251": "Cyrillic",
    "cp1253": "Greek",
    "cp1254": "Turkish",
    "cp1255": "Hebrew",
    "cp1256": "Arabic",
    "cp1257": "Baltic",
    "cp932": "Japanese",
    "gb18030": "simplified Chinese",
    "cp950": "traditional Chinese",
    "cp949": "Korean",
    "mac_roman": "old Macs",
    "utf-16-le": "Unicode",
}
FIELDS = {  # of a `TableChoice`: the control's label and its help
    "source": ("Table", "The data to fit. Upload your own below, or enter its path."),
    "encoding": ("Encoding", "How the file stores letters such as é, if not as UTF-8."),
    "sheet": ("Sheet", "The sheet of the workbook."),
    "skip": ("Skip rows", "Rows of the file that are neither the header nor data, numbered from 1."),
    "trust_rows": ("All rows are right", "Also use the rows that look like totals, or unlike the others."),
    "target": ("Target column", "The column to predict from the others."),
    "split": ("Split", "Another number draws other training rows, test rows and trials."),
    "positive": ("Class", "The model tells this class of the target from the rest."),
    "rows": ("Row limit", "Of a longer table, this many random rows are used."),
}
# How an error about a field begins, where that is not the label of its control.
SUBJECTS = {"trust_rows": "Rows", "keep": "Columns", "gaps": "Columns", "drop": "Columns"}


class TableControls:
    """Holds the `choice`, and the prepared `table` or else an `error`. The widgets only display that state."""

    def __init__(
        self, first: TableChoice, picker: FilePicker, say: Callable[[str], None], notify: Callable[[], None]
    ) -> None:
        import ipywidgets as w

        self.choice = first
        self.stamp: Stamp | None = None
        self.table: Table | None = None
        self.error = ""
        self._refused = ""  # the field that the error is about
        self._say = say
        self._notify = notify
        self._picker = picker
        self._excerpt: Excerpt | None = None
        self._suspects: Sequence[Suspect] = ()
        read = find_sheet(first.source, first.sheet) or first.sheet or ""
        self._memory = TableMemory(first, read, guess_upload(first.source), read_stamp(first.source), is_typed=True)
        self._names: Names = {}
        self._inherited: set[str] = set()  # the names that other tables have left out of this one since it was opened
        self.visits = Visits()
        # The classes stay in the menu after an error.
        self._classes: dict[tuple[str, str | None, str | None], Sequence[str]] = {}
        self._is_displaying = False
        kinds = {
            "rows": w.IntText,
            "split": w.IntText,
            "skip": w.Text,
            "trust_rows": w.Checkbox,
        }
        self._fields = {
            name: kinds.get(name, w.Dropdown)(description=label, **name_tooltip(text), **FIELD)
            for name, (label, text) in FIELDS.items()
        }
        source, encoding, sheet, skip, trust, target, split, *details = self._fields.values()
        skip.placeholder = "such as 1-4,6"
        skip.continuous_update = False
        self._rows = w.HTML()
        self._notice = w.HTML()
        self._refusal = w.HTML()
        self._menus = SuspectMenus(self._decide)
        self._boxes = ColumnBoxes(self._tick)
        table = [source, picker.upload, picker.path, encoding, sheet, self._notice, self._rows, skip, trust]
        self.main = [*table, target, self._refusal, self._menus.widget, split]
        self.details = [*details, self._boxes.widget]
        self._load(self._memory)
        for name, widget in self._fields.items():
            widget.observe(lambda change, name=name: self._change(name, change["new"]), "value")
        picker.path.observe(lambda _: self._change("path", picker.read_path() or self.choice.source), "value")

    def follow_file(self) -> None:
        """Read the file again if it has been edited."""
        if read_stamp(self.choice.source) != self.stamp:
            self._load(self.visits.follow(self._memory))

    def restore(self, tables: Sequence[TableMemory]) -> None:
        """Continue with the tables that the page had before a restart."""
        self.visits = Visits(tables)
        stored = self.visits.tables.get((self.choice.source, self._memory.sheet))
        self._load(stored.change(sheet=self.choice.sheet) if stored else self._memory)

    def _change(self, field: str, value: str | int) -> None:
        if self._is_displaying:
            return
        if field in ("source", "path", "sheet"):
            self._switch_table(field, str(value))
        else:
            self._say(f"Reading {Path(self.choice.source).name} …")  # following an edit reads the file
            memory = self.visits.follow(self._memory).change(**{field: None if value == "" else value})
            if field == "target":
                memory = memory.change(positive=None, drop=tuple(key for key in memory.choice.drop if key != value))
            self._load(memory)
        self._notify()

    def _switch_table(self, field: str, value: str) -> None:
        self._say(f"Reading {Path(self.choice.source if field == 'sheet' else value).name} …")
        if field == "sheet":
            self._load(*self.visits.open_sheet(self.choice.source, value or None, self._memory.upload))
        else:
            self._load(*self.visits.open_file(value, self._picker.arriving))

    def _tick(self, column: str, is_used: bool) -> None:
        self._decide(column, "" if is_used else "drop")
        if is_used and column in self._list_unused() & self._list_optional():
            self._decide(column, "keep")

    def _decide(self, column: str, decision: str) -> None:
        if self._is_displaying:
            return
        self._memory = self._memory.decide(self._names, column, decision)
        self.visits.record(self._memory)
        self._inherited.discard(self._names.get(column, column).casefold())
        self._load(self.visits.follow(self._memory))
        self._notify()

    def _list_unused(self) -> set[str]:
        dropped: Any = self.table.keys.get("drop", ()) if self.table else ()
        return {
            *self.choice.drop,
            *map(str, dropped),
            *(one.column for one in self._suspects if one.decision == "drop"),
        }

    def _list_optional(self) -> set[str]:
        """The row ids and indices, which are used only on request."""
        keys = list(self._names)
        indices = [keys[j] for j in find_indices(list(self._names.values()))]
        return {*indices, *(one.column for one in self._suspects)}.difference(self.choice.keep)

    def _load(self, memory: TableMemory, dropped: Sequence[str] = ()) -> None:
        self._say(f"Reading {Path(memory.choice.source).name} …")
        if (memory.choice.source, memory.sheet) != (self._memory.choice.source, self._memory.sheet):
            self._inherited = set()
        self.stamp = read_stamp(memory.choice.source)
        wanted = memory.choice
        elsewhere = self.visits.list_left_out()
        own = self.visits.list_own(memory)
        memory, self._names = memory.find_columns(elsewhere)
        self._inherited |= (memory.left_out & elsewhere) - own
        self.choice = choice = memory.apply(self._names)
        target = choice.source, choice.sheet, choice.target
        try:
            self.table = prepare_table(choice)
            self.error = self._refused = ""
            self._classes[target] = self.table.classes
            self._excerpt = self.table.excerpt
            self._suspects = self.table.suspects
        except UnusableTable as error:
            self.table = None
            self._refused = error.field
            reason = error.reason if error.suspects else error.explain(spell_field)  # the menus say the rest
            self.error = f"{SUBJECTS.get(error.field) or FIELDS[error.field][0]}: {reason}."
            self._excerpt = error.excerpt if error.excerpt and error.excerpt.is_whole else show_rows(choice)
            self._suspects = error.suspects
            self._classes[target] = error.classes or self._classes.get(target, ())
        is_table = bool(self.table or self._names) and self._refused != "source"
        self._memory = memory._replace(is_listed=memory.is_listed or is_table)
        self.visits.record(self._memory)
        self._notice.value = self._render_notice(wanted, dropped)
        self._is_displaying = True
        try:
            self._display()
        finally:
            self._is_displaying = False

    def _render_notice(self, wanted: TableChoice, dropped: Sequence[str]) -> str:
        """Whatever the user has not chosen in this table, or has chosen in vain."""
        sentences = []
        if inherited := [key for key in self.choice.drop if self._names.get(key, key).casefold() in self._inherited]:
            sentences.append(f"Left out {name_columns(inherited)}, as in another table. A tick below undoes that.")
        if missing := self._memory.list_missing(self._names):
            sentences.append(f"You left out {name_columns(missing)}, which this table now lacks. Untick any new name.")
        if wanted.target and not self.choice.target:
            dropped = [*dropped, f"the target {quote(wanted.target)}"]
            dropped += [f"the class {quote(wanted.positive)}"] if wanted.positive else []
        if dropped:
            sentences.append(f"Dropped, since they do not apply here: {'; '.join(dropped)}.")
        return f'<p role="status">{html.escape(" ".join(sentences))}</p>' if sentences else ""

    def _display(self) -> None:
        choice = self.choice
        columns: Sequence[str] = ()
        sheets: Sequence[str] = ()
        with contextlib.suppress(UnusableTable):  # `error` has its reason
            sheets = list_sheets(choice)
            columns = list_columns(choice)
        is_file = self.stamp is not None
        source, encoding, sheet, skip, trust, target, split, positive, rows = self._fields.values()
        paths = self.visits.list_sources(choice.source)
        names = [Path(path).name for path in paths]
        labels = names if len(set(names)) == len(names) else paths
        source.options = list(zip(labels, paths, strict=True))
        source.value = choice.source
        self._picker.path.value = "" if choice.source in SHIPPED else choice.source
        shared = {key: name for key, name in self._names.items() if name not in (key, "")}
        fill_menu(target, "none chosen", columns if is_file else [], choice.target, shared)
        needs_encoding = choice.encoding or self._refused == "encoding"
        fill_menu(encoding, "UTF-8", list(ENCODINGS) if needs_encoding else [], choice.encoding, ENCODINGS)
        fill_menu(sheet, "first with a table", sheets, choice.sheet)
        fill_menu(
            positive, "automatic", self._classes[choice.source, choice.sheet, choice.target][:MENU], choice.positive
        )
        self._boxes.show(self._list_boxes())
        skip.value = choice.skip or ""
        skip.layout.display = "" if choice.skip or is_file and choice.categorical is None else "none"
        trust.value = choice.trust_rows
        excerpt = self._excerpt
        has_doubts = self._refused == "trust_rows" or bool(excerpt and excerpt.list_unused())
        trust.layout.display = "" if choice.trust_rows or has_doubts else "none"
        self._rows.value = render_excerpt(excerpt, not (self.table and excerpt.is_plain)) if excerpt else ""
        self._refusal.value = f'<p class="dq-refusal" role="alert">{html.escape(self.error)}</p>' if self.error else ""
        self._menus.show(self._suspects)
        rows.value = choice.rows
        split.value = choice.split

    def _list_boxes(self) -> list[Box]:
        unused = self._list_unused()
        unusable = unused - self._list_optional() - set(self.choice.drop)
        names = {key: name for key, name in self._names.items() if key != self.choice.target}
        typos = {key: key for key in self.choice.drop if key not in names}
        return [Box(key, name, key not in unused, key not in unusable) for key, name in (names | typos).items()]


def spell_field(advice: Advice) -> str:
    return spell_control(FIELDS[advice.option][0], advice)


def fill_menu(
    menu: Dropdown, unset: str, options: Sequence[str], chosen: str | None, hints: Mapping[str, str] = {}
) -> None:
    """Offer the options, and `chosen` even if it is none of them; hide a menu without any."""
    names = dict.fromkeys([*options, chosen] if chosen else options)
    menu.options = [(unset, ""), *((f"{name}: {hints[name]}" if name in hints else name, name) for name in names)]
    menu.value = chosen or ""
    menu.layout.display = "" if names else "none"

"""The tables that a page has shown, and what a new one takes over from them.

Nothing that is done in one table changes another. A new table takes over only the names that are left out elsewhere.
A file that is uploaded under an earlier upload's name continues from that one.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import Path

from .._files import FOLDER, read_stamp
from .carrying import carry_choices
from .choice import TableChoice, quote
from .memory import TableMemory
from .reading import SHIPPED, find_sheet

Arrival = tuple[TableMemory, list[str]]  # with phrases for the settings that had to be dropped


class Visits:
    """`tables` has each sheet of each file, the latest last."""

    def __init__(self, tables: Iterable[TableMemory] = ()) -> None:
        self.tables = {(table.choice.source, table.sheet): table for table in tables}

    def record(self, table: TableMemory) -> None:
        """Note the open table. A file that was no table is forgotten, unless a column of it was left out."""
        self.tables = {
            key: other
            for key, other in self.tables.items()
            if key != (table.choice.source, table.sheet) and (other.is_listed or other.places or other.is_typed)
        }
        self.tables[table.choice.source, table.sheet] = table

    def list_sources(self, current: str) -> list[str]:
        """The menu of tables."""
        files = {source for (source, _), table in self.tables.items() if table.is_listed and read_stamp(source)}
        return [*SHIPPED, *sorted((files | {current}).difference(SHIPPED), key=lambda file: (Path(file).stem, file))]

    def list_left_out(self) -> set[str]:
        return {name for table in self.tables.values() for name in table.list_left_out()}

    def list_own(self, table: TableMemory) -> frozenset[str]:
        """The names that were left out in this table, or for a new upload in its latest version."""
        versions = [one for one in self._list_versions(table.upload) if one.sheet == table.sheet]
        own = self.tables.get((table.choice.source, table.sheet), versions[-1] if versions else table)
        return own.left_out

    def open_file(self, path: str, upload: str = "") -> Arrival:
        """The sheet of this file that was open last. `upload` is the file's name if it has just been uploaded."""
        source = self._find_source(path)
        own = [table for table in self.tables.values() if table.choice.source == source]
        versions = self._list_versions(upload)
        if own:
            table = self.follow(own[-1])
            is_latest = not versions or versions[-1].choice.source == source
            return table if is_latest else self._add_versions(table), []
        latest = next((table for table in reversed(versions) if table.is_listed), None)
        if latest is None:
            return self.open_sheet(source, None, upload)
        sheet = latest.choice.sheet
        if sheet and find_sheet(source, sheet) is None:
            table, dropped = self.open_sheet(source, None, upload, latest)
            return table, [f"the sheet {quote(sheet)}", *dropped]
        return self.open_sheet(source, sheet, upload, latest)

    def open_sheet(self, source: str, sheet: str | None, upload: str, earlier: TableMemory | None = None) -> Arrival:
        """A sheet as it was left, or as in an earlier upload. Failing both, it continues from `earlier`."""
        name = find_sheet(source, sheet) or sheet or ""
        if own := self.tables.get((source, name)):
            return own.change(sheet=sheet), []
        table = TableMemory(TableChoice(source, sheet=sheet), name, upload or guess_upload(source))
        versions = [one for one in self._list_versions(table.upload) if one.sheet == name and one.is_listed]
        if versions:
            earlier = versions[-1]
            table = table._replace(seen=earlier.seen)
        if earlier is None:
            return table, []
        table = self._add_versions(table)
        table, dropped = carry_choices(earlier, table)
        # Either of two files with one name may be its predecessor, so the target of one may be private in the other.
        target = table.choice.target
        if target and any(target.casefold() in one.left_out and target != one.choice.target for one in versions):
            return table.change(target=None, positive=None), [*dropped, f"the target {quote(target)}"]
        return table, dropped

    def follow(self, table: TableMemory) -> TableMemory:
        """This table, unless an edit has put another sheet in its place."""
        source = table.choice.source
        if read_stamp(source) == table.stamp or find_sheet(source, table.choice.sheet) in (None, table.sheet):
            return table
        return self.open_sheet(source, table.choice.sheet, table.upload, table)[0]

    def _find_source(self, path: str) -> str:
        """The menu's spelling of this path, if it has the file."""
        if path in SHIPPED:
            return path
        files = (source for source, _ in self.tables if source not in SHIPPED)
        return next((source for source in files if Path(source).absolute() == Path(path).absolute()), path)

    def _list_versions(self, upload: str) -> list[TableMemory]:
        return [table for table in self.tables.values() if upload and table.upload == upload]

    def _add_versions(self, table: TableMemory) -> TableMemory:
        """Leave out what any upload of this name leaves out."""
        versions = [one for one in self._list_versions(table.upload) if one.sheet == table.sheet]
        return table._replace(left_out=table.left_out.union(*(one.left_out for one in versions)))


def guess_upload(source: str) -> str:
    """The name under which a file among the uploads arrived, where that was not recorded; "" for any other file."""
    path = Path(source)
    if path.parent.absolute() != FOLDER.absolute():
        return ""
    first = path.with_name(re.sub(r"-\d+$", "", path.stem) + path.suffix)  # see `save_upload`
    return first.name if first.exists() else path.name

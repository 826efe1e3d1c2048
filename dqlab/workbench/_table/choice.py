"""What the user chooses, what the preparation returns, and how it refuses."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ...data.survey.columns import Key
from ...tables.errors import Advice, Spelling, format_advice, spell_argument
from ...tables.excerpts import Excerpt

if TYPE_CHECKING:
    from scipy.sparse import csr_matrix

MIN_ROWS = 40  # leaves three training rows for each of ten nodes, the largest default
ROWS_PER_CATEGORY = 4  # with fewer on average, the values are names rather than categories
LONGEST_TEXT = 60  # characters of a name or a value in a note
LISTED = 10  # suspects in a message or on the page
ALL = "*"  # in `gaps` or `keep`: all suspects that are left
PURPOSES = {"drop": "To leave it out", "gaps": "If that marks missing values", "keep": "To use it as it is"}


class TableChoice(NamedTuple):
    """The user's choices. `source` is a path or a data set's name; columns are names, or numbers as typed."""

    source: str
    target: str | None = None
    positive: str | None = None
    drop: tuple[str, ...] = ()
    rows: int = 3000
    split: int = 0  # the seed of the random rows, the test rows and the trials
    sheet: str | None = None
    categorical: tuple[int, ...] | None = None  # for a file that a DataFrame was written to: its categorical columns
    skip: str | None = None
    encoding: str | None = None
    trust_rows: bool = False
    gaps: tuple[str, ...] = ()  # suspicious columns whose codes mark missing values
    keep: tuple[str, ...] = ()  # and those that are used as they are


class Suspect(NamedTuple):
    """A column that may be no measurement. Its options and its decision are fields of `TableChoice`."""

    column: str
    finding: str  # a phrase that follows the column's name
    options: tuple[str, ...]
    codes: tuple[float, ...] = ()
    decision: str = ""  # "" while the user has to choose
    stops_run: bool = True  # until then; otherwise the column is used as it is, with a warning

    def explain(self, spell: Spelling) -> str:
        advice = [Advice(PURPOSES[option], option, self.column) for option in self.options]
        return f"Column {quote(self.column)} {self.finding}{format_advice(advice, spell)}"


class ColumnReport(NamedTuple):
    """How a column was read, as plain text."""

    name: str
    use: str
    gaps: int
    values: str
    is_used: bool = True


class Table(NamedTuple):
    """The prepared training rows, the keys of [problem] that reproduce them, and what was done, as plain text."""

    name: str
    keys: dict[str, object]
    X: csr_matrix
    y: np.ndarray
    test_rows: int
    classes: tuple[str, ...]  # that can be chosen
    positive: str | None
    notes: tuple[str, ...]
    warnings: tuple[str, ...]
    columns: tuple[ColumnReport, ...] = ()
    split: int = 0
    excerpt: Excerpt | None = None
    suspects: tuple[Suspect, ...] = ()
    anonymous_notes: Mapping[str, str] = {}  # what an export says in place of a note that names unused columns


class UnusableTable(ValueError):
    """A table cannot be prepared. `field` is the field of `TableChoice` to change, and `classes` those to choose from."""

    excerpt: Excerpt | None = None
    suspects: Sequence[Suspect] = ()  # if the field is "keep"

    def __init__(self, field: str, reason: str, classes: Sequence[str] = (), advice: Sequence[Advice] = ()) -> None:
        super().__init__(field, reason)
        self.field = field
        self.reason = reason
        self.classes = classes
        self.advice = advice

    def __str__(self) -> str:
        return f"{self.field}: {self.explain(spell_argument)}{self.format_rows('sheet')}"

    def explain(self, spell: Spelling) -> str:
        """The reason and the advice, with the options as this interface spells them."""
        undecided = [suspect for suspect in self.suspects if suspect.stops_run and not suspect.decision]
        lines = [self.reason + format_advice(self.advice, spell)]
        lines += [suspect.explain(spell) for suspect in undecided[:LISTED]]
        if undecided[LISTED:]:
            advice = [Advice("To use all that you do not name as they are", "keep", ALL)]
            if any("gaps" in suspect.options for suspect in undecided):
                advice.insert(0, Advice("If all these codes mark missing values", "gaps", ALL))
            lines.append(f"There are {len(undecided) - LISTED:,} more such columns{format_advice(advice, spell)}")
        return ".\n".join(lines)

    def format_rows(self, sheet: str) -> str:
        """The lines that follow the reason if the layout may be its cause, with this name for the option `sheet`."""
        is_relevant = self.excerpt and (self.field in ("source", "target", "trust_rows") or not self.excerpt.is_plain)
        return self.excerpt.format(sheet) if self.excerpt and is_relevant else ""


class Plan(NamedTuple):
    """The decisions so far; each step adds to them."""

    name: str
    keys: dict[str, object]
    notes: list[str]
    warnings: list[str]
    columns: dict[Key, ColumnReport]
    suspects: list[Suspect]
    anonymous_notes: dict[str, str]

    def note_left_out(self, keys: Sequence[Key], reason: str) -> None:
        note = f"Left out {name_columns(keys)}{reason}."
        self.notes.append(note)
        self.anonymous_notes[note] = f"Left out {len(keys):,} column{'s' * (len(keys) > 1)}{reason}."


def check_numbers(choice: TableChoice) -> None:
    if choice.rows < MIN_ROWS:
        raise UnusableTable("rows", f"at least {MIN_ROWS} rows are needed, not {choice.rows}")
    if choice.split < 0:
        raise UnusableTable("split", f"expected 0 or more, not {choice.split}")


def name_columns(keys: Sequence[Key]) -> str:
    noun = "column" if len(keys) == 1 else "columns"
    return f"{noun} {quote_all(keys)}"


def quote(item: Key) -> str:
    """A user's text on one line, without control characters."""
    if isinstance(item, str) and len(item) > LONGEST_TEXT:
        return f"{item[:LONGEST_TEXT]!r}..."
    return repr(item)


def quote_all(items: Sequence[Key], limit: int = 12) -> str:
    return join_some([quote(item) for item in items[:limit]], len(items))


def list_counts(counts: dict[str, int], limit: int) -> str:
    """Labels with their numbers of rows, the commonest first."""
    commonest = sorted(counts, key=counts.__getitem__, reverse=True)[:limit]
    return join_some([f"{quote(label) if label else 'empty'} ({counts[label]:,})" for label in commonest], len(counts))


def join_some(texts: Sequence[str], total: int) -> str:
    listed = ", ".join(texts)
    return f"{listed} and {total - len(texts):,} more" if total > len(texts) else listed

"""Carry the user's choices over to a corrected file, as far as they still apply."""

from __future__ import annotations

from ...tables.excerpts import NAMES, Excerpt
from ...tables.skipping import parse_ranges
from .choice import TableChoice, UnusableTable, quote
from .memory import TableMemory
from .planning import prepare_table
from .reading import show_rows


def carry_choices(earlier: TableMemory, table: TableMemory) -> tuple[TableMemory, list[str]]:
    """The table with the settings of its `earlier` version, and phrases for those that were dropped."""
    old = earlier.choice
    dropped = []
    new = old._replace(source=table.choice.source, sheet=table.choice.sheet, encoding=None, skip=None, trust_rows=False)
    if old.encoding and _find_refused(new) == "encoding":
        new = new._replace(encoding=old.encoding)
    if old.skip and _skips_alike(old.skip, show_rows(old), show_rows(new._replace(skip=old.skip))):
        new = new._replace(skip=old.skip)
    elif old.skip:
        dropped.append(f"the skipped rows {old.skip}")
    table = table._replace(choice=new, is_typed=earlier.is_typed)
    if old.positive and _find_refused(_read_choice(table)) == "positive":
        table = table.change(positive=None)
        dropped.append(f"the class {quote(old.positive)}")
    if old.trust_rows and (doubtful := _list_doubtful(_read_choice(table))):
        if doubtful <= _list_doubtful(_read_choice(earlier.change(trust_rows=False))):
            return table.change(trust_rows=True), dropped
        dropped.append("your word that all rows are right, which was about other rows")
    return table, dropped


def _read_choice(table: TableMemory) -> TableChoice:
    table, names = table.find_columns()
    return table.apply(names)


def _list_doubtful(choice: TableChoice) -> set[tuple[str, ...]]:
    """The cells of the rows that are refused or left out."""
    try:
        excerpts = [prepare_table(choice).excerpt]
    except UnusableTable as error:
        excerpts = [error.excerpt, show_rows(choice)]
    return {line.cells for excerpt in excerpts if excerpt for line in excerpt.list_unused()}


def _find_refused(choice: TableChoice) -> str:
    """The field that keeps a table from being prepared, or ""."""
    try:
        prepare_table(choice)
    except UnusableTable as error:
        return error.field
    return ""


def _skips_alike(skip: str, old: Excerpt | None, new: Excerpt | None) -> bool:
    """Whether the same rows are meant: a title above the same names, or rows that have the same cells or label."""
    if old is None or new is None:
        return False
    before, after = ({line.number: line for line in one.lines} for one in (old, new))
    names = [line for line in old.lines if line.mark == NAMES]
    if any(after.get(line.number, line._replace(cells=())).cells != line.cells for line in names):
        return False
    is_as_long = max(before, default=0) == max(after, default=0)
    ranges = parse_ranges(skip)
    for number in before.keys() | after.keys():
        if any(number in one for one in ranges) and not (names and number < names[0].number):
            cells, now = (lines[number].cells if number in lines else ("",) for lines in (before, after))
            if cells != now and not (is_as_long and cells[0] == now[0]):
                return False
    return True

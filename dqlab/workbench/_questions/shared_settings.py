"""Divide the settings of releases 0.15 to 0.17, whose tables shared the names that were left out, among the tables."""

from __future__ import annotations

import dataclasses
from typing import NamedTuple

from .._files import Stamp, read_stamp
from .._table import TableChoice
from .._table.memory import TableMemory
from .._table.reading import find_sheet
from .._table.visits import guess_upload


class Visit(NamedTuple):
    """A table's choice, with the version of its file and the names that were left out of all tables at that time."""

    choice: TableChoice
    stamp: Stamp | None
    left_out: frozenset[str]


@dataclasses.dataclass
class Shared:
    left_out: frozenset[str] = frozenset()
    stamp: Stamp | None = None  # of the open table
    visits: list[tuple[str | None, Visit]] = dataclasses.field(default_factory=list)  # with the sheet, if it is known


def divide_settings(shared: Shared, current: TableChoice | None) -> list[TableMemory]:
    """Each table leaves out its own columns, and all shared names. `current` is the table that was open."""
    visits = shared.visits + ([(None, Visit(current, shared.stamp, shared.left_out))] if current else [])
    tables: dict[tuple[str, str], TableMemory] = {}
    for sheet, visit in visits:
        source = visit.choice.source
        if sheet is None:
            sheet = find_sheet(source, visit.choice.sheet) or visit.choice.sheet or ""
        tables.pop((source, sheet), None)  # the latest is last
        tables[source, sheet] = _convert_visit(visit, sheet, shared.left_out)
    # Names that no table has now stay out of new tables, like those of a call whose file is missing.
    absent = shared.left_out.difference(*(table.seen for table in tables.values()))
    unlisted = [TableMemory(TableChoice("", drop=tuple(sorted(absent))), is_typed=True)] if absent else []
    return [*unlisted, *tables.values()]


def _convert_visit(visit: Visit, sheet: str, shared: frozenset[str]) -> TableMemory:
    choice = visit.choice
    table = TableMemory(choice, sheet, guess_upload(choice.source), visit.stamp, shared, is_listed=True)
    table, names = table.find_columns()
    if not names:
        has_failed = read_stamp(choice.source) is not None and find_sheet(choice.source, choice.sheet) is None
        return table._replace(is_typed=True, is_listed=not has_failed)  # `drop` is found when the file can be read
    target = table.choice.target
    if target and names.get(target, target).casefold() in shared - visit.left_out:  # it was unticked in another table
        table = table.change(target=None, positive=None)
    dropped = {names.get(key, key).casefold() for key in choice.drop}
    return table.change(drop=())._replace(left_out=shared | dropped)

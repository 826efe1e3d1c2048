"""What the user has chosen for one table. It outlasts edits of the file, and entries that hide its columns."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Mapping, Set
from typing import NamedTuple

from .._files import Stamp, read_stamp
from .choice import ALL, TableChoice, UnusableTable
from .reading import find_column, read_names

Names = Mapping[str, str]  # of a table's columns, by what is typed for them; see `read_names`


class TableMemory(NamedTuple):
    """One file, sheet or named data set. `apply` gives its choice for the columns that it has now.

    A column is left out by its position while the file is unchanged, since another encoding or header renames it.
    After an edit, which may move it, it is found again by its name. Names are stored in lower case (`casefold`).
    """

    choice: TableChoice  # its `drop` has only the columns of a call that have not been found yet
    sheet: str = ""  # the one that was read
    upload: str = ""  # the name under which the file was uploaded
    stamp: Stamp | None = None  # of the version that `places` and the columns' numbers refer to
    left_out: frozenset[str] = frozenset()
    places: frozenset[tuple[str, int]] = frozenset()  # the name and position of each column that is left out
    seen: frozenset[str] = frozenset()  # the names of all columns that the table has had
    is_typed: bool = False  # until all columns of a call are found: a name there may be a typo
    is_listed: bool = False  # in the menu of tables

    def change(self, **fields: object) -> TableMemory:
        return self._replace(choice=self.choice._replace(**fields))  # type: ignore[arg-type]

    def list_left_out(self) -> set[str]:
        """The names that a new table starts without."""
        return {*(self.left_out & self.seen), *map(str.casefold, self.choice.drop)}

    def list_missing(self, names: Names) -> list[str]:
        """The columns that were left out and cannot be found. They may have been renamed."""
        found = {name for name, position in self.places if position < len(names)}
        return sorted((self.left_out & self.seen) - found) if names else []

    def find_columns(self, elsewhere: Set[str] = frozenset()) -> tuple[TableMemory, Names]:
        """Read the columns. One that is new to this table is left out if its name is among those `elsewhere`."""
        stamp = read_stamp(self.choice.source)
        names = read_names(self.choice)
        if names and not self.is_typed and self.choice.target and self.choice.target not in names:
            names = read_names(self.choice._replace(target=None))  # the target helps to find the header
        if not names:
            return self, names
        memory = self if stamp == self.stamp else self._forget_positions(names)._replace(stamp=stamp)
        folded = [name.casefold() for name in names.values()]
        left_out = memory.left_out | (set(folded) - memory.seen) & elsewhere
        placed = {name for name, position in memory.places if folded[position : position + 1] == [name]}
        unplaced = left_out - placed
        places = memory.places | {(name, position) for position, name in enumerate(folded) if name in unplaced}
        memory = memory._replace(left_out=left_out, places=places, seen=memory.seen.union(folded))
        return memory._find_typed(names) if memory.is_typed else memory, names

    def apply(self, names: Names) -> TableChoice:
        """The choice for these columns. Whatever is about another column is omitted, and returns with that column."""
        choice = self.choice
        if not names:
            return choice._replace(drop=_order(self.left_out & self.seen, names) + choice.drop)
        if not self.is_typed:
            gaps, keep = (
                tuple(key for key in keys if key in names or key == ALL) for keys in (choice.gaps, choice.keep)
            )
            choice = choice._replace(gaps=gaps, keep=keep)
            if choice.target and choice.target not in names:
                choice = choice._replace(target=None, positive=None)
        positions = {position for _, position in self.places}
        drop = tuple(key for position, key in enumerate(names) if position in positions and key != choice.target)
        return choice._replace(drop=drop + choice.drop)

    def decide(self, names: Names, key: str, decision: str) -> TableMemory:
        """Put a column into the list `decision` of the choice, or with "" into none. Only here can it return."""
        memory = self
        for field in ("drop", "gaps", "keep"):
            others = [other for other in getattr(self.choice, field) if other != key]
            is_added = field == decision != "drop"
            memory = memory.change(**{field: _order([*others, key] if is_added else others, names)})
        if key not in names:
            return memory._replace(left_out=memory.left_out - {key.casefold()})
        if decision == "drop":
            return memory._leave_out(names, key)
        if key == self.choice.target:  # if it was left out, it is left out again when the target changes
            return memory
        position = list(names).index(key)
        places = frozenset(place for place in memory.places if place[1] != position)
        released = {name for name, _ in memory.places} - {name for name, _ in places}
        return memory._replace(places=places, left_out=memory.left_out - released)

    def _leave_out(self, names: Names, key: str) -> TableMemory:
        name = names[key].casefold()
        return self._replace(left_out=self.left_out | {name}, places=self.places | {(name, list(names).index(key))})

    def _forget_positions(self, names: Names) -> TableMemory:
        """In another version of the file, a number may mean another column."""
        numbered = {key for key, name in names.items() if key != name}
        gaps, keep = (
            tuple(key for key in keys if key not in numbered) for keys in (self.choice.gaps, self.choice.keep)
        )
        memory = self.change(gaps=gaps, keep=keep)._replace(places=frozenset())
        return memory.change(target=None, positive=None) if self.choice.target in numbered else memory

    def _find_typed(self, names: Names) -> TableMemory:
        """Spell the columns of a call as the table does."""

        def spell(typed: str) -> str:
            with contextlib.suppress(UnusableTable):  # the table's refusal names it
                return str(find_column(typed, list(names), "drop"))
            return typed

        choice = self.choice
        target = choice.target and spell(choice.target)
        drop, gaps, keep = (_order(map(spell, keys), names) for keys in (choice.drop, choice.gaps, choice.keep))
        memory = self
        for key in names.keys() & drop:
            memory = memory._leave_out(names, key)
        drop = tuple(key for key in drop if key not in names or key == target)  # both are refused
        is_typed = bool(drop) or not {*gaps, *keep, target} - {ALL, None} <= names.keys()
        return memory.change(target=target, drop=drop, gaps=gaps, keep=keep)._replace(is_typed=is_typed)


def _order(keys: Iterable[str], names: Names) -> tuple[str, ...]:
    """In the table's order, so that equal settings find their earlier result."""
    listed = set(keys)
    return (*(key for key in names if key in listed), *sorted(listed.difference(names)))

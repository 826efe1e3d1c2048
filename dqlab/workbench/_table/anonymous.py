"""A table and its choice without the names of the columns that were left out, which may be private."""

from __future__ import annotations

from collections.abc import Sequence
from typing import cast

from ...data.survey.columns import Key
from .choice import ALL, Table, TableChoice
from .reading import find_column, read_names


def hide_names(table: Table, choice: TableChoice) -> tuple[Table, TableChoice]:
    """Both, as an export shows them: its notes count those columns, and its call gives their numbers."""
    keys = list(read_names(choice))
    left_out = [str(key) for key in cast(Sequence[Key], table.keys.get("drop", ()))]

    def hide(typed: str) -> str:
        if typed == ALL or not keys:  # a sparse file that is too wide to list has only numbers
            return typed
        key = str(find_column(typed, keys, "drop"))
        return _number_column(key, keys) if key in left_out else typed

    drop, gaps, keep = (tuple(map(hide, typed)) for typed in (choice.drop, choice.gaps, choice.keep))
    table = table._replace(
        notes=tuple(table.anonymous_notes.get(note, note) for note in table.notes),
        columns=tuple(column for column in table.columns if column.is_used),
    )
    if "data" in table.keys and left_out and keys:  # a named data set is not copied, so its key `drop` is exported
        table = table._replace(keys=table.keys | {"drop": [keys.index(key) for key in left_out]})
    return table, choice._replace(drop=drop, gaps=gaps, keep=keep)


def _number_column(key: str, keys: Sequence[str]) -> str:
    """Its position; from the end if that number is another column's name."""
    index = keys.index(key)
    is_taken = str(index) != key and str(index) in keys
    return str(index - len(keys) if is_taken else index)

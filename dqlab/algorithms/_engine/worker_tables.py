"""Histories with an entry per step and worker, which take no memory for idle workers until somebody reads them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

import numpy as np

NO_CELLS = np.zeros(0, np.int64)


class WorkerTable(NamedTuple):
    """An array of this `shape` that equals `background`, except for the `values` at the flat indices `cells`."""

    shape: np.ndarray
    background: np.ndarray  # broadcasts to the shape
    cells: np.ndarray  # in any order
    values: np.ndarray

    def expand(self) -> np.ndarray:
        table = np.empty(self.shape, self.background.dtype)
        table[...] = self.background
        table.put(self.cells, self.values)
        return table


def tabulate_cells(shape: tuple[int, ...], cells: np.ndarray, values: np.ndarray) -> WorkerTable:
    """The table that is 0 outside these cells."""
    return WorkerTable(np.array(shape), np.zeros((), values.dtype), cells.copy(), values.copy())


def tabulate_repeated(shape: tuple[int, ...], background: np.ndarray) -> WorkerTable:
    """The table that repeats an array for all steps or all workers."""
    return WorkerTable(np.array(shape), background, NO_CELLS, np.zeros(0, background.dtype))


def split_tables(fields: Mapping[str, object]) -> dict[str, object]:
    """The fields of a run for its file: every table is replaced by its arrays, named ``field.part``."""
    flat: dict[str, object] = {}
    for name, value in fields.items():
        if isinstance(value, WorkerTable):
            flat |= {f"{name}.{part}": array for part, array in value._asdict().items()}
        else:
            flat[name] = value
    return flat


def join_tables(arrays: Mapping[str, np.ndarray]) -> dict[str, np.ndarray | WorkerTable]:
    """The inverse of `split_tables`."""
    fields: dict[str, np.ndarray | WorkerTable] = {name: array for name, array in arrays.items() if "." not in name}
    for name in {name.partition(".")[0] for name in arrays if "." in name}:
        fields[name] = WorkerTable(*(arrays[f"{name}.{part}"] for part in WorkerTable._fields))
    return fields


class ExpandedOnAccess:
    """A field of a dataclass that may be given a `WorkerTable`, and reads as an array. ``vars`` has what is stored."""

    def __set_name__(self, owner: type, name: str) -> None:
        self.name = name

    def __get__(self, instance: object, owner: type | None = None) -> np.ndarray:
        if instance is None:
            raise AttributeError(self.name)  # which tells `dataclass` that the field has no default
        stored = vars(instance)
        if isinstance(stored[self.name], WorkerTable):
            stored[self.name] = stored[self.name].expand()
        return stored[self.name]

    def __set__(self, instance: object, value: np.ndarray | WorkerTable) -> None:
        vars(instance)[self.name] = value

"""The options that mean the same for every method: what is recorded and when, the budget, and the width of numbers.

`dqlab.run` gives them to a function of the papers in place of its argument ``record``, which it passes on unread.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

import numpy as np

from ...._support import _checks
from ....problems.regularised import WithL1
from ..budget import UNLIMITED, Budget
from ..metrics import Metrics
from ..transport.exact import DOUBLE

QUANTITIES = ("loss", "iterates", "slope")
NEVER = 1 << 62  # a step that no run reaches
SPACED = 50  # how many steps the functions of Parts II to IV record by default
SPACED_FOR_TOL = 500  # the same with ``tol``, which only a recorded step can meet


class Controls(NamedTuple):
    quantities: tuple[str, ...] = ("loss",)
    when: int | np.ndarray | None = None  # every n-th step, these steps, or the method's default
    budget: Budget = UNLIMITED
    exact_bits: int = DOUBLE
    tol: float = 0.0  # see `tolerance`; 0 for none
    metrics: Metrics = ()
    measures: bool = True  # False skips losses, distances and all else but the metrics
    diagnoses: bool = True  # False for callers that read neither `inputs` nor the distance of a penalised run
    objective: WithL1 | None = None  # if the run's problem is only the smooth part of what it minimises
    chose_quantizer: bool = False  # `dqlab.run` did, and not for the sake of a theorem

    def request(self, **quantities: bool) -> Controls:
        """The controls with those quantities added whose flag is set."""
        return self._replace(quantities=(*self.quantities, *(name for name in quantities if quantities[name])))


def is_integer(value: object) -> bool:
    return isinstance(value, (int, np.integer)) and not isinstance(value, bool)


def read_record(record: object, default: tuple[str, ...] = ("loss",)) -> Controls:
    """The option ``record``: names, n for every n-th step, a list of steps, or names with one of the other two."""
    if isinstance(record, Controls):
        return record
    if is_integer(record):
        return Controls(default, read_steps(record))
    if isinstance(record, str) or not isinstance(record, Iterable):
        return Controls((_checks.choice(record, "record", QUANTITIES),), 1)
    parts = list(record)
    names = tuple(_checks.choice(part, "record", QUANTITIES) for part in parts if isinstance(part, str))
    others = [part for part in parts if not isinstance(part, str)]
    if not others:
        return Controls(names, 1)
    if not names:
        return Controls(default, read_steps(others))
    if len(others) > 1:
        raise ValueError(
            f'record: beside names, put several steps into a list, as in ("loss", [5, 50]); got {record!r}'
        )
    return Controls(names, read_steps(others[0]))


def read_steps(when: object) -> int | np.ndarray:
    if is_integer(when):
        return min(_checks.integer(when, "record", 1), NEVER)
    if isinstance(when, Iterable) and all(map(is_integer, steps := list(when))):
        return np.unique(np.array([_checks.integer(t, "record", 0) for t in steps], np.int64))
    raise TypeError(f"record: expected a number of steps, or the steps, got {when!r}")


def read_spaced_record(record: object, steps: int) -> Controls:
    """The argument ``record`` of the functions of Parts II to IV, where a number says how many steps are recorded."""
    if isinstance(record, Controls):
        count = SPACED_FOR_TOL if record.tol else SPACED
        return record if record.when is not None else record._replace(when=space_steps(count, steps))
    when = read_steps(record)
    return Controls(when=space_steps(when, steps) if isinstance(when, int) else when)


def space_steps(count: int, steps: int) -> np.ndarray:
    """About `count` steps, evenly spaced on a logarithmic axis."""
    if count == 1:
        return np.array([steps], np.int64)
    return np.unique(np.geomspace(1, steps, count).round().astype(np.int64))


def list_marks(controls: Controls, steps: int) -> tuple[int, np.ndarray]:
    """The interval between recorded steps, and the listed steps after 0; one of the two is `NEVER`."""
    when = 1 if controls.when is None else controls.when
    if isinstance(when, int):
        return when, np.array([NEVER], np.int64)
    if when.size and when[-1] > steps:
        raise ValueError(f"record: expected steps up to {steps}, got {when[-1]}")
    return NEVER, np.append(when[when > 0], NEVER)


def refuse_slope(controls: Controls) -> None:
    if "slope" in controls.quantities:
        raise ValueError('record: this method minimises a nonsmooth objective, which has no "slope"; record "loss"')

"""The named metrics of the model itself. They are functions of the iterate, and are evaluated like a user's."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sized
from typing import TYPE_CHECKING, NamedTuple, cast

import numpy as np

from ..._support import _checks
from ...protocols import Problem, Vector
from ..entries import Entry, list_multipliers
from ..entries.arguments import MetricFunction, MetricLike
from ..variants import Variant, list_rivals

if TYPE_CHECKING:
    from scipy.sparse import csr_matrix

    from ...data import Dataset

TITLES = {"test_accuracy": "accuracy on the held-out rows", "zeros": "fraction of weights that are exactly 0"}


class Accuracy(NamedTuple):
    """The fraction of rows that a linear model classifies correctly; a score of 0 predicts -1."""

    X: np.ndarray | csr_matrix
    y: np.ndarray

    @property
    def is_held_out(self) -> bool:
        return True

    def __call__(self, x: Vector) -> float:
        return float(np.mean((self.X @ x > 0) == (self.y > 0)))


def measure_zeros(x: Vector) -> float:
    """The fraction of weights that are exactly 0."""
    return float(np.mean(x == 0))


def build_functions(
    given: Mapping[str, MetricLike], test: Dataset | None, example: Callable[[], Problem]
) -> dict[str, MetricFunction]:
    """The functions for those of the `given` metrics that are names in `TITLES`; `test` has the held-out rows."""
    functions: dict[str, MetricFunction] = {}
    if given.get("zeros") == "zeros":
        functions["zeros"] = measure_zeros
    if given.get("test_accuracy") != "test_accuracy":
        return functions
    if test is None:
        raise _checks.refuse(
            "metric", "'test_accuracy' needs test rows; give the problem data or a file, and holdout = 0.25"
        )
    if example().dim != test.X.shape[1]:
        raise _checks.refuse("metric", "'test_accuracy' needs a linear model of two classes, such as kind = 'Logistic'")
    if not (np.isin(test.y, (-1, 1)).all() or np.isin(test.y, (0, 1)).all()):
        raise _checks.refuse("metric", "'test_accuracy' needs labels -1 and +1; give the problem binarise or positive")
    functions["test_accuracy"] = cast(MetricFunction, Accuracy(test.X, test.y))  # mypy takes no tuple for a function
    return functions


def is_held_out(metric: object) -> bool:
    """Whether a metric is a score on rows that tuning must not see. It says so itself, and higher is then better."""
    return getattr(metric, "is_held_out", False) is True


def check_first(name: str, has_accuracy: bool, has_links: bool) -> None:
    """Refuse the arguments that need a first metric which falls towards 0."""
    if has_accuracy or has_links:
        argument = "links" if has_links else "accuracy"
        raise ValueError(f'metric: with {argument}, {name!r} cannot be first; write metric = ["loss", "{name}"]')


def refuse_tuning(entries: Mapping[str, Entry], variants: Mapping[str, Variant], stepsizes: Sized | None) -> None:
    """Raise if anything is tuned; for a comparison that would tune by the arrival at a score on held-out rows."""
    grids = [stepsizes, *map(list_multipliers, entries.values())]
    longest = max(len(grid) for grid in grids if grid is not None)
    if longest > 1 or list_rivals(variants):
        raise _checks.refuse(
            "metric",
            "with links or tune_by_arrival, tuning uses the first metric, and it must not see the test rows; "
            "put 'gap' first, or give every entry its step size",
        )

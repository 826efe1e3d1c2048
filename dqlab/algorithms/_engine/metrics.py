"""Users' functions of the iterate. They are evaluated during the run, so that no iterate has to be stored."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from typing import SupportsFloat

import numpy as np

from ...problems._parts.callbacks import _call
from ...protocols import Vector

MetricFunction = Callable[[Vector], SupportsFloat]
Metrics = tuple[tuple[str, MetricFunction], ...]


def check_metrics(given: object) -> Metrics:
    """The option ``metrics`` of `dqlab.run`."""
    if not isinstance(given, Mapping):
        raise TypeError(f'metrics: expected functions of the iterate by name, such as {{"accuracy": f}}, got {given!r}')
    for name, function in given.items():
        if not (isinstance(name, str) and name and callable(function)):
            raise TypeError(f"metrics: expected a name and a function of the iterate, got {name!r}: {function!r}")
    return tuple(given.items())


def evaluate_metric(name: str, function: MetricFunction, iterate: np.ndarray) -> float:
    """The metric, on a graph of the mean model; NaN if the run has diverged, where an error rate could be 0."""
    if not np.isfinite(iterate).all():
        return math.nan
    value = _call(function, f"the metric {name}", iterate.mean(axis=0) if iterate.ndim == 2 else iterate)
    try:
        return float(value.detach() if hasattr(value, "detach") else value)
    except (TypeError, ValueError, RuntimeError):
        raise TypeError(f"metric: expected {name}(x) to return one number, got {value!r}") from None


class Observer:
    """What the loop calls at every recorded step, after it has copied the iterate to `iterate`."""

    def __init__(self, metrics: Metrics, iterate: np.ndarray, watch: Callable[[], None] | None) -> None:
        self._watch = watch
        self._metrics = metrics
        self._iterate = iterate
        self._rows: list[tuple[float, ...]] = []

    def __call__(self) -> None:
        self._rows.append(tuple(evaluate_metric(name, function, self._iterate) for name, function in self._metrics))
        if self._watch:
            self._watch()

    @property
    def address(self) -> int:
        """For `call_back`; 0 if there is nothing to evaluate."""
        return id(self) if self._metrics or self._watch else 0

    def tabulate(self) -> np.ndarray | None:
        return np.array(self._rows, [(name, np.float64) for name, _ in self._metrics]) if self._metrics else None

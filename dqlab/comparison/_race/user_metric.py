"""A user's metric: any function of the iterate, such as the test accuracy.

It is evaluated during the run. Every trial stores the metric's direction and its target, so that results can be ranked
and drawn without the function.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from typing import NamedTuple

import numpy as np

from ..._support import _checks
from ...algorithms import AveragedRun
from ...algorithms._engine.metrics import evaluate_metric
from ...algorithms._engine.options.horizons import Result
from .._scores import metrics
from ..entries.arguments import MetricFunction, MetricLike, SeveralMetrics
from . import model_metrics

SPACING = 1.02  # the ratio of two recorded steps of a long run without a target
# A metric's name becomes a column of the table, and must not be taken for one of the library's metrics.
RESERVED = (
    *metrics.METRICS,
    "method",
    "left",
    "low",
    "high",
    "wins",
    "stepsize",
    "multiplier",
    "theorem",
    "edge",
    "settings",
    "spent",
    "failed",
    "unconfirmed",
)


class UserMetric(NamedTuple):
    """A function of the iterate, and how to read its values."""

    function: MetricFunction
    name: str
    higher_is_better: bool | None  # None is False, unless the runs speak against it
    target: float | None

    def list_shortfalls(self, history: np.ndarray) -> np.ndarray:
        """By how much every value misses the target."""
        assert self.target is not None
        sign = -1 if self.higher_is_better else 1
        return np.where(np.isfinite(history), sign * (history - self.target), np.inf)

    def summarise(self, history: np.ndarray) -> dict[str, object]:
        """The outputs that only trials with such a metric have; ``shortfall`` is how far from the target it ended."""
        if not np.isfinite(history[0]):
            raise ValueError(f"metric: {self.name} is {history[0]} where the method starts; give another x0")
        outputs: dict[str, object] = {metrics.DIRECTION: bool(self.higher_is_better)}
        if self.target is None:
            return outputs
        return outputs | {"target": self.target, "shortfall": float(self.list_shortfalls(history)[-1])}


class FinalMetric(UserMetric):
    """A metric of which only the first and the last value are needed: for tuning without a target."""

    __slots__ = ()


def read_own_history(finished: Result, name: str, function: MetricFunction) -> np.ndarray:
    """A metric at the recorded steps of a run, of the point that the method would return there."""
    if finished.metrics is not None and name in (finished.metrics.dtype.names or ()):
        return finished.metrics[name]
    iterates = finished.iterates  # of a user's function, which reads its options itself
    if isinstance(finished, AveragedRun) and iterates is not None and len(iterates) == finished.steps + 1:
        averages = np.cumsum(iterates[:-1], axis=0) / np.arange(1, len(iterates))[:, None]
        iterates = np.vstack([iterates[0], averages])[finished.recorded]
    if iterates is None or len(iterates) != len(finished.recorded):
        raise ValueError(
            f"metric: {name} needs one iterate per recorded step, which the run of {finished.name} lacks; "
            "pass on the option record, or choose one of the library's metrics"
        )
    return np.array([evaluate_metric(name, function, x) for x in iterates])


def name_metrics(given: MetricLike | SeveralMetrics | None) -> dict[str, MetricLike]:
    """The argument ``metric`` of `dqlab.compare`, by the names that the result has for them."""
    if given is None:
        return {}
    if isinstance(given, Mapping):
        pairs = list(given.items())
    else:
        listed = [given] if isinstance(given, str) or callable(given) or not isinstance(given, Sequence) else given
        pairs = [(read_name(one), one) for one in listed]
    if not pairs:
        raise _checks.refuse("metric", "expected at least one, got none")
    named = {}
    for name, one in pairs:
        if not callable(one):
            name = _checks.choice(one, "metric", (*metrics.METRICS, *model_metrics.TITLES))
        elif name in RESERVED:
            name = f"own_{name}"
        if name in named or not (isinstance(name, str) and name):
            raise ValueError(
                f'metric: expected distinct names, got {name!r}; name them, as in {{"validation": f, "test": g}}'
            )
        named[name] = one
    return named


def read_name(metric: object) -> str:
    """The name of a function. An estimator's score is a tuple, which cannot have a ``__name__``."""
    name: str = getattr(metric, "metric_name", getattr(metric, "__name__", "metric"))
    return name.replace("<lambda>", "metric")


def build_metric(
    name: str, function: MetricFunction, higher_is_better: bool | None, target: float | None
) -> UserMetric:
    """The metric that the arguments of `dqlab.compare` describe."""
    if higher_is_better is not None and not isinstance(higher_is_better, (bool, np.bool_)):
        raise TypeError(f"higher_is_better: expected True or False, got {higher_is_better!r}")
    if target is not None:
        is_number = isinstance(target, (int, float, np.number)) and math.isfinite(target)
        if not is_number:
            raise ValueError(f"target: expected a finite value of the metric, such as 0.9, got {target!r}")
        target = float(target)
    return UserMetric(function, name, None if higher_is_better is None else bool(higher_is_better), target)


def space_records(steps: int) -> list[int]:
    """Every step at first, and then geometrically spaced ones, up to `steps`."""
    spaced = [0]
    while spaced[-1] < steps:
        spaced.append(max(int(spaced[-1] * SPACING), spaced[-1] + 1))
    return spaced

"""The option ``tol``: end a run when the gradient at its model is small. The simulation judges that, and charges nothing."""

from __future__ import annotations

import math

import numpy as np

from ..._jit._generic import given_name
from ...problems import gradient
from .bookkeeping import Plan
from .options.setting import Setting
from .random_worker import RandomWorker

SPACING = 1.02  # of the steps that are judged: a run is at most 2 % too long, and 10,000 steps need about 300 gradients


class Tolerance:
    """Judges `iterate`, into which the loop copies the model at every recorded step."""

    def __init__(self, setting: Setting, plan: Plan, iterate: np.ndarray) -> None:
        problem = setting.problem
        self._problem = problem.whole if isinstance(problem, RandomWorker) else problem
        if not gradient.has(self._problem):
            raise TypeError(f"tol: needs exact gradients, and {given_name(type(problem))} has none; give only steps")
        objective = setting.controls.objective
        self._l1 = objective.l1 if objective else 0.0
        self._plan = plan
        self._iterate = iterate
        self._enough = setting.controls.tol * self._measure(setting.x0)
        self._due = 1.0
        self._has_stopped = False

    def _measure(self, iterate: np.ndarray) -> float:
        """The length of the shortest subgradient; on a graph, at the mean of the nodes."""
        if not np.isfinite(iterate).all():
            return math.nan
        x = iterate.mean(axis=0) if iterate.ndim == 2 else iterate
        with np.errstate(all="ignore"):  # the run may be diverging
            g = gradient(self._problem, x)
            return float(np.linalg.norm(g + np.where(x == 0, np.clip(-g, -self._l1, self._l1), self._l1 * np.sign(x))))

    def is_met(self) -> bool:
        return self._has_stopped or self._measure(self._iterate) <= self._enough

    def watch(self) -> None:
        """Call it at a recorded step. It ends the run by leaving no budget, so that the loop discards the next step."""
        t = self._plan.progress[0]["steps"]
        if t < self._due:
            return
        self._due = SPACING * t
        if self.is_met():
            self._has_stopped = True
            self._plan.balance[0]["limit"] = -math.inf

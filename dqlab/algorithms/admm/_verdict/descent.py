"""The server's account of the loss and of its true gradient, from the workers' checks."""

from __future__ import annotations

import math
from collections.abc import Sequence

import numpy as np

from .._links.commands import Action
from .._links.exact import measure_length
from .._links.forces import sum_forces
from .._links.links import Links
from .._links.reports import Check

LOSS_ROUNDINGS = 64  # roundings of the loss that its own sum may add
MOST_ROUNDING = 1e-5  # relative; whatever the weights are, a larger rise is undone


class Descent:
    """It keeps a trial point only if the loss there is the lowest so far, up to rounding."""

    def __init__(self, links: Links) -> None:
        self.links = links
        self.fall = 0.0  # from the start to the lowest loss that was checked
        self.surplus = 0.0  # of the best model's loss over that
        self.debt = 0.0  # of the best model's loss over that of the shelved one
        self.rise = 0.0  # in the last check
        self.has_fallen = False  # in the last check, by more than rounding
        self.magnitude = 0.0  # of a worker's loss
        self.errors = np.full(links.dim, np.inf)  # how far `gradient` can be from the true one, in each entry

    @property
    def gradient(self) -> np.ndarray:
        """The mean force. After a check that asked for gradients, this is the true gradient."""
        return self.links.unfold(sum_forces(self.links.ties.forces)) / self.links.options.workers

    def measure_slopes(self) -> np.ndarray:
        """The size of each entry of the shortest subgradient, by `gradient`. Below 0, the penalty has that much to spare."""
        penalties = self.links.options.penalties
        model = self.links.model
        slopes: np.ndarray = np.abs(self.gradient + penalties * np.sign(model)) - penalties * (model == 0)
        return slopes

    def measure_rise(self, checks: Sequence[Check]) -> float:
        growth = measure_penalty(self.links.options.penalties, self.links.best, self.links.trial)
        return math.fsum(check.rise / len(checks) for check in checks) + growth

    def judge(self, checks: Sequence[Check]) -> bool:
        """Keep the trial point or retreat from it, and return whether it was kept."""
        links = self.links
        self.rise = self.measure_rise(checks)
        magnitude = math.fsum(math.ldexp(math.sqrt(2), check.magnitude) for check in checks) / len(checks)
        rounding = self.estimate_rounding(magnitude)
        self.has_fallen = self.rise < -rounding
        if not self.rise <= max(rounding - self.surplus, 0.0):
            links.issue(Action.RETREAT)
            return False
        self.debt += self.rise
        self.fall -= min(self.surplus + self.rise, 0.0)
        self.surplus = max(self.surplus + self.rise, 0.0)
        self.magnitude = magnitude
        self.errors = links.roots * math.fsum(math.ldexp(0.5, check.exponent) for check in checks) / len(checks)
        links.issue(Action.KEEP)
        return True

    def rewind(self) -> None:
        self.debt = math.inf
        self.links.issue(Action.REWIND)

    def begin_again(self, checks: Sequence[Check]) -> None:
        """Keep the start, although its loss is higher."""
        self.debt = self.measure_rise(checks)
        self.fall = 0.0
        self.surplus = 0.0
        self.links.issue(Action.KEEP)

    def unshelve(self) -> bool:
        """Return whether the shelved model was the better one, and so is the model again."""
        if self.links.shelved is None:
            return False
        is_lower = self.debt > self.estimate_rounding(self.magnitude)
        if is_lower and math.isfinite(self.debt):
            self.fall += self.debt
        self.links.issue(Action.UNSHELVE, is_lower)
        return is_lower

    def estimate_rounding(self, magnitude: float) -> float:
        """Of the loss at the best model: from its sum, from the predictions, and from a square that is multiplied out."""
        epsilon = self.links.epsilon
        size = measure_length(self.links.best * self.links.roots)
        multiplied = min(8 * epsilon * size * size, math.sqrt(epsilon) / 10 * (self.fall + magnitude))
        rounding = epsilon * (LOSS_ROUNDINGS * magnitude + size * math.sqrt(2 * magnitude)) + multiplied
        return min(rounding, MOST_ROUNDING * (self.fall + magnitude))

    def measure_residual(self) -> float:
        """The size of a row's residual, in the units in which every coordinate has the curvature 1."""
        links = self.links
        roots = np.maximum(links.roots, links.first_roots)  # a curvature that has vanished must not inflate it
        disagreement = measure_length(links.unfold(links.ties.forces) / roots)
        return max(math.sqrt(2 * self.magnitude), disagreement / math.sqrt(links.ties.forces.size))


def measure_penalty(penalties: np.ndarray, before: np.ndarray, after: np.ndarray) -> float:
    """How much the l1 penalty grows; infinite if a weight is."""
    growth = penalties * (np.abs(after) - np.abs(before))
    return math.fsum(growth) if math.isfinite(measure_length(growth)) else math.inf

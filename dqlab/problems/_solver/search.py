"""An active-set Newton method for a scaled regression with an l1 penalty.

With the signs of the nonzero weights fixed, the objective is smooth. Newton's method minimises it, and a weight that
reaches 0 leaves the support. Then weights enter whose slope exceeds their penalty, until there are none.
"""

from __future__ import annotations

import itertools
import math
from typing import NamedTuple

import numpy as np

from .losses import SQUARES, Matrix, Regression
from .systems import NoMinimiser, Solve, factorise, is_factored, sum_squares

# Relative changes of the weights and the scores in one step.
ROUGH = 1e-3  # enough to choose the support
FINE = 1e-14
STALLED = 1e-5  # what rounding may leave along nearly parallel columns
LEVEL = 1e-11  # the slopes at such a stall, relative to their bounds
DRIFT = 0.1  # of a score; the Hessian has then changed by at most a tenth, and its factor still serves
MOST_STEPS = 100  # on one support; while classes separate, the scores grow by about 1 per step
HALVINGS = 8  # of a step, before the length is taken that is known to descend
FIRST_ENTERING = 10  # weights; after these the support at most doubles
NOISE = 1e-14  # of a slope or of the objective, relative to its terms


class Factor(NamedTuple):
    solve: Solve
    support: np.ndarray
    scores: np.ndarray


class Search:
    def __init__(self, regression: Regression, l1: np.ndarray) -> None:
        self.regression = regression
        self.l1 = l1
        self.x = np.zeros(l1.size)
        self.signs = np.zeros(l1.size)  # of the weights in the support that have an l1 penalty
        # The scores are updated, not recomputed: large weights of nearly parallel columns would bury a slope in noise.
        self.scores = np.zeros(regression.y.size)
        # Bounds on the slopes at the start, by which later ones are judged.
        self.sizes = np.sqrt(sum_squares(regression.A, regression.weights) * regression.weights.sum())
        self.factor: Factor | None = None

    def minimise(self, allowed: np.ndarray) -> None:
        """Move the weights with these indices to their minimum."""
        support = allowed[self.l1[allowed] == 0]
        sparse = allowed[self.l1[allowed] > 0]
        for tolerance in ROUGH, FINE:
            self.scores = self.regression.A @ self.x
            best = math.inf
            for count in itertools.count():
                support = self.settle(support, tolerance)
                objective = self.evaluate(self.x, self.scores)
                if not sparse.size or not objective < best * (1 - NOISE):
                    break
                entering = self.admit(support, np.setdiff1d(sparse, support))
                if not entering.size:
                    break
                if count > MOST_STEPS + 10 * self.scores.size:
                    raise NoMinimiser
                support = np.union1d(support, entering)
                best = objective

    def evaluate(self, x: np.ndarray, scores: np.ndarray) -> float:
        loss, _, y, weights, ridge = self.regression
        return float(weights @ loss.value(scores, y) + (ridge * x) @ x / 2 + self.l1 @ np.abs(x))

    def admit(self, support: np.ndarray, outside: np.ndarray) -> np.ndarray:
        """Give signs to the zero weights whose slopes exceed their penalties most, and return their indices."""
        loss, A, y, weights, ridge = self.regression
        slopes = (A.T @ (weights * loss.slope(self.scores, y)))[outside]
        excess = (np.abs(slopes) - self.l1[outside]) / np.maximum(self.sizes[outside], np.finfo(float).tiny)
        count = max(FIRST_ENTERING, support.size)
        if not ridge[outside].all():  # more weights than rows would make the Hessian singular
            count = min(count, max(y.size - support.size, 1))
        chosen = np.argsort(-excess, kind="stable")[:count]
        chosen = chosen[excess[chosen] > NOISE]
        self.signs[outside[chosen]] = -np.sign(slopes[chosen])
        return outside[chosen]

    def settle(self, support: np.ndarray, tolerance: float) -> np.ndarray:
        """Minimise over the support, and return what is left of it."""
        while support.size:
            is_leaving = self.descend(support, tolerance)
            if not is_leaving.any():
                break
            self.signs[support[is_leaving]] = 0.0
            support = support[~is_leaving]
        return support

    def descend(self, support: np.ndarray, tolerance: float) -> np.ndarray:
        """Take Newton's steps until they vanish or some weights must leave the support; return a mask of those."""
        loss, A, y, weights, ridge = self.regression
        columns = A if support.size == A.shape[1] else A[:, support]
        signs = self.signs[support]
        previous = math.inf
        for _ in range(MOST_STEPS):
            x = self.x[support]
            g = columns.T @ (weights * loss.slope(self.scores, y)) + ridge[support] * x + self.l1[support] * signs
            step = -self.invert_hessian(columns, support)(g)
            is_blocked = (x == 0) & (signs * step < 0)
            if is_blocked.any():
                return is_blocked
            change = self.move(columns, support, step)
            is_leaving = (self.x[support] == 0) & (signs != 0)
            is_level = np.all(np.abs(g) <= LEVEL * (self.sizes[support] + ridge[support] * np.abs(x)))
            has_stalled = is_level and previous / 2 <= change <= STALLED
            if is_leaving.any() or change <= tolerance or has_stalled:
                return is_leaving
            previous = change
        raise NoMinimiser

    def invert_hessian(self, columns: Matrix, support: np.ndarray) -> Solve:
        """A factor costs many gradients, so the last one serves for as long as it can."""
        loss, _, y, weights, ridge = self.regression
        if self.factor and is_factored(columns) and np.array_equal(self.factor.support, support):
            if loss is SQUARES or np.abs(self.scores - self.factor.scores).max() <= DRIFT:
                return self.factor.solve
        solve = factorise(columns, weights * loss.curvature(self.scores, y), ridge[support])
        self.factor = Factor(solve, support, self.scores)
        return solve

    def move(self, columns: Matrix, support: np.ndarray, step: np.ndarray) -> float:
        """Go along the step as far as the objective falls, and return the relative size of the whole step."""
        x = self.x[support]
        signs = self.signs[support]
        shift = columns @ step
        change = max(np.max(np.abs(shift) / (1 + np.abs(self.scores))), np.abs(step).max() / (1 + np.abs(x).max()))
        if not math.isfinite(change):
            raise NoMinimiser
        crossings = np.where(signs * step < 0, -x / step, np.inf)
        # The logistic loss's curvature changes at most by the factor exp(|shift|), so this length always descends.
        reach = 0.0 if self.regression.loss is SQUARES else np.abs(shift).max()
        safe = min(math.log1p(reach) / reach if reach > ROUGH else 1.0, crossings.min())
        before = self.evaluate(self.x, self.scores) if safe < 1 else math.inf
        moved = self.x.copy()
        for length in [*(0.5**k for k in range(HALVINGS) if 0.5**k > safe), safe]:
            is_stopped = crossings <= length
            moved[support] = np.where(is_stopped, 0.0, x + length * step)
            shortfall = columns @ np.where(is_stopped, x + length * step, 0.0) if is_stopped.any() else 0.0
            scores = self.scores + length * shift - shortfall
            if length == safe or self.evaluate(moved, scores) < before:
                break
        self.x = moved
        self.scores = scores
        return float(change)

"""Prove that the gradient at the model is short, for the options `accuracy` and `tol`.

For any forces y_k, the triangle inequality gives |grad f(x)| <= |mean y_k| + mean |grad f_k(x) - y_k|. The server knows
the first term, and each worker sends its part of the second. With an l1 penalty, the same holds for the shortest
subgradient. Call the bound G. If f is mu-strongly convex, then |x - x*| <= B = G / mu, and |x0 - x*| >= |x - x0| - B.
So B <= accuracy |x - x0| / (1 + accuracy) proves |x - x*| <= accuracy |x0 - x*|.

This trusts mu. It trusts the computed gradients up to their rounding, for which an estimate is added to G.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

import numpy as np

from .._links.exact import measure_length
from .._links.links import Links
from .._links.reports import Bound
from .descent import Descent

FIRST_RATIO = 3.0  # a guess of the bound over its first term
FIRST_PRECISION = 3  # bits per entry of the gradient at the start; twice as many if the workers' gradients cancel
LAST_PRECISION = 24  # by then the checks together have sent nearly all digits
ROUNDINGS = 4.0  # of a gradient, beside the terms that cancel in it


class Proof:
    """The server's side. It knows how short the gradient must be, and when to ask the workers for their bounds."""

    def __init__(self, descent: Descent, mu: float) -> None:
        self.links = descent.links
        self.descent = descent
        self.mu = mu
        self.first_slope: float | None = None  # a lower bound on the gradient's length at the start, for `tol`
        self.ratio = FIRST_RATIO

    @property
    def needs_start(self) -> bool:
        return self.links.options.tol is not None and self.first_slope is None

    @property
    def allowance(self) -> float:
        """A gradient that is no longer than this proves all that the options ask for; infinite without them."""
        links = self.links
        accuracy = links.options.accuracy
        allowance = math.inf
        if accuracy is not None:
            allowance = self.mu * measure_safely(links.model - links.start) * accuracy / (1 + accuracy)
        if links.options.tol is not None:
            allowance = min(allowance, links.options.tol * (self.first_slope or 0.0))
        return allowance

    def bound_slope(self, errors: np.ndarray | float, side: int = 1) -> float:
        """The shortest subgradient's greatest length, if the mean force has these errors; with `side` -1, its least."""
        links = self.links
        size = measure_length(links.model * links.roots) + self.descent.measure_residual()
        margins = errors + estimate_rounding(links, size)
        return measure_safely(np.maximum(self.descent.measure_slopes() + side * margins, 0.0))

    def note_start(self) -> bool:
        """Take `first_slope` from a check of the gradient at the start. Return False if that needs more digits."""
        least = self.bound_slope(self.descent.errors, -1)
        if self.bound_slope(self.descent.errors) > 2 * least and self.links.precision < LAST_PRECISION:
            return False
        self.first_slope = least
        return True

    def is_promising(self) -> bool:
        return self.ratio * self.bound_slope(0.0) < self.allowance

    def holds_by_bounds(self, bounds: Sequence[Bound]) -> bool:
        """After a failure, the next try waits for a shorter mean force."""
        slope = self.bound_slope(0.0)
        total = slope + math.fsum(bound.length / len(bounds) for bound in bounds)
        self.ratio = min(total / slope if slope else math.inf, 2 * self.ratio)
        return total <= self.allowance < math.inf

    def holds_by_check(self) -> bool:
        """A check that has brought the true gradient at the model needs no further message."""
        return self.bound_slope(self.descent.errors) <= self.allowance < math.inf


def bound_excess(links: Links, excess: np.ndarray, loss: float) -> float:
    """What a worker sends, given its gradient minus its force. Its residuals may cancel in the gradient."""
    return measure_safely(np.abs(excess) + estimate_rounding(links, math.sqrt(2 * abs(loss))))


def estimate_rounding(links: Links, size: float) -> np.ndarray:
    """Of each entry of a gradient, from predictions or residuals of this size."""
    return ROUNDINGS * links.epsilon * size * links.roots * links.unfold(links.is_used)


def measure_safely(vector: np.ndarray) -> float:
    """The Euclidean norm. No square underflows, since a length of 0 would prove anything."""
    largest = float(np.abs(vector).max())
    return largest * measure_length(vector / largest) if 0 < largest < math.inf else largest

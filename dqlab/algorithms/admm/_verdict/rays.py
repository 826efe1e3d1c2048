"""Ask whether the loss ever rises again along a ray. If it does not, the weights that the ray moves have no limit.

A first guess of the ray also moves weights that have one. So it is cleared and lengthened like an open row of a survey,
until float64 can follow it no further. Any ridge makes the loss rise before that.
"""

from __future__ import annotations

import copy
from collections.abc import Sequence

import numpy as np

from .._links.commands import Action
from .._links.endings import Ending, Outcome
from .._links.exact import measure_length, measure_rows
from .._links.links import Links
from .._links.reports import Check
from .survey import MOST_PASSES, SETTLED_CURVATURE, Hessian, Reach, Survey

SATURATING = 40.0  # Newton's steps along an exponential, after which float64 cannot tell it from 0
STEEP_SLOPE = 4.0  # a slope at the probe's end that clearing cannot explain
FAR_WEIGHTS = 1e9  # times the weights, where even a tiny ridge raises the loss
LEFT = 10.0  # times a conjugate direction's entry: what clearing may leave in a weight that does not grow


class Ray:
    def __init__(self, survey: Survey, hessian: Hessian, step: np.ndarray, length: float) -> None:
        """`step` is about one of Newton's steps along the ray, and `length` that of the probes."""
        self.links = survey.links
        self.hessian = hessian
        self.length = length
        self.growth = max(SATURATING, length / (hessian.measure(step) or length))  # of the probe over the step
        self.is_over = False
        self.weights = np.empty(0, np.int64)  # those that grow, once it is over
        self.survey = copy.copy(survey)
        self.survey.deepen()
        self.survey.open = [self.links.dim]
        self.survey.reach = Reach(length, length, length)
        self.links.issue(Action.AIM, *hessian.round_step(self.links, self.growth / length * step))
        self.survey.ask()

    def hear(self, reports: Sequence[list[np.ndarray]]) -> None:
        survey = self.survey
        row = self.links.dim
        slope, _, mixed = survey.pool(reports, 0)
        combination, curvature = survey.clear_row(row, slope, mixed)
        survey.passes += 1
        if not (slope < STEEP_SLOPE and curvature < SETTLED_CURVATURE and survey.passes < MOST_PASSES):
            self.is_over = True
        elif survey.is_flat(row, combination):
            self.is_over = True
            moved = find_moved(self.links.basis[row], self.hessian)
            self.weights = moved[:0] if self.links.options.penalties[moved].any() else moved
        else:
            self.growth *= survey.lengthen(row, combination, 0.0)
            survey.ask()

    def find_leap(self) -> np.ndarray:
        """A step along the ray after which the growing weights no longer disturb the others."""
        leap = np.zeros(self.links.dim)
        leap[self.weights] = self.links.basis[-1, self.weights] * (SATURATING * self.length / self.growth)
        return leap


def find_moved(row: np.ndarray, hessian: Hessian) -> np.ndarray:
    """The weights that a row of the greatest length moves."""
    return np.flatnonzero(np.abs(row) > LEFT * measure_rows(hessian.directions.T))


class FarCheck:
    """The simplest ray: multiply these weights by `FAR_WEIGHTS`. With separated classes no worker's loss rises there."""

    def __init__(self, links: Links, is_chosen: np.ndarray, otherwise: Ending) -> None:
        self.weights = tuple(np.flatnonzero(is_chosen).tolist())
        self.otherwise = otherwise
        self.ending: Ending | None = None
        ray = FAR_WEIGHTS * links.model * is_chosen
        links.issue(Action.CHECK, 0, *links.round_step(ray, measure_length(ray * links.roots) / FAR_WEIGHTS))

    def hear_checks(self, checks: Sequence[Check]) -> None:
        has_risen = any(check.rise > 0 for check in checks)
        self.ending = self.otherwise if has_risen else Ending(Outcome.GROWING, self.weights)

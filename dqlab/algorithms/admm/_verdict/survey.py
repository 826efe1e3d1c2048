"""Measure the pooled Hessian with the workers' true gradients, in a basis that is refined until coarse numbers suffice.

The workers report curvatures along the rows of the basis, on a fixed grid. A row *settles* once its curvature, apart
from what the settled rows explain, is well above that grid. Any other row is cleared of the settled ones, lengthened,
and probed again. A row that becomes so long that rounding rules its probe, and still shows no curvature, is *flat*. So
the direction between a date and an intercept is found however they are combined, and equal columns are told from it.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from .._links.commands import Action
from .._links.exact import find_duals, inner, measure_length, measure_rows, mix, multiply
from .._links.links import STEEPEST, Links
from .._links.reports import PRECISION
from .._links.symbols import LARGEST, find_exponent, list_gaps, round_vector

SETTLED_CURVATURE = 0.25  # the least curvature of a settled row, over its squared length in the basis
LARGE = 4.0  # in a row with more curvature, the errors of a secant exceed those of the grid
COARSE_GRID = 8  # the grid is 1 / (COARSE_GRID sqrt(dim)), so that the error of the whole matrix is well below `SETTLED_CURVATURE`
FINE_GRID = 128  # in later passes, whose rows are few and must be cleared well
ROW_GROWTH = 8.0  # of a row in one pass; clearing shrinks its other parts by more
MOST_PASSES = 40  # 18 of them span float64's digits
LOPSIDED = 4.0  # a ratio of the curvatures on the two sides that no parabola explains
CLEAR = 300.0  # a probe is at least this many times as long as its rounding
# A flat row's rounding over the settled rows' length. In float32 that tells dates such as 20240315 from a constant.
LONGEST_ROW = {False: 1 / 64, True: 1 / 4}
# The same until all else is solved. Long probes would meet the steep side of a weight that keeps growing.
SHALLOW = {False: 1e-7, True: 1e-4}
OVERSTATED = 1e12  # the most by which an opening that has met a wall overstates the root of a curvature


class Reach(NamedTuple):
    """How long the probes are, in the units in which the Hessian is 1."""

    first: float  # a worker shortens a probe that meets a wall, down to `least`
    least: float
    most: float  # about a row's residual. Only the rounding of the model itself can ask for more


class Hessian(NamedTuple):
    directions: np.ndarray  # conjugate ones with the curvature 1, which span the settled rows
    duals: np.ndarray  # the Hessian is duals' duals
    flat_duals: np.ndarray  # the same for a curvature of 1 in the other rows, at the length 1
    roots: np.ndarray  # of its diagonal

    def measure(self, step: np.ndarray) -> float:
        """Its length in the units in which the Hessian is 1."""
        return measure_length(multiply(self.duals, step))

    def round_step(
        self, links: Links, step: np.ndarray, is_zero: np.ndarray | None = None
    ) -> tuple[int, np.ndarray, np.ndarray]:
        """The lists of a command, on a grid whose errors are small beside that length."""
        length = self.measure(step) or measure_length(step * links.roots)
        understated = max(float(np.max(self.roots / links.roots)), 1.0)
        return links.round_step(step, math.ldexp(length / understated, 2 - PRECISION) / math.sqrt(step.size), is_zero)


class Survey:
    def __init__(self, links: Links, reach: Reach) -> None:
        self.links = links
        self.reach = reach
        self.roots = np.minimum(links.roots / OVERSTATED, links.first_roots)  # only probes may end a row as flat
        self.passes = 0
        self.longest = SHALLOW[links.is_single]
        self.settled: list[int] = []
        self.factor = np.zeros((0, links.dim + 1))  # combinations of rows that are conjugate, one for each settled row
        self.signs = np.zeros(0)  # of their curvatures
        self.weights = np.ones(links.dim + 1)  # the errors of each row's numbers, in units of the grid's
        self.open = np.flatnonzero(links.unfold(links.is_used)).tolist()
        self.flat: list[int] = []
        self.falling = np.zeros(links.dim + 1)  # 1 or -1 for a flat row along which the loss falls
        self.lopsided = np.zeros(links.dim + 1)  # the same for the flatter side of a settled row

    @property
    def is_complete(self) -> bool:
        return not self.open or self.passes >= MOST_PASSES

    @property
    def is_deep(self) -> bool:
        return self.longest == LONGEST_ROW[self.links.is_single]

    def deepen(self) -> None:
        """Open the flat rows again, and follow them to the end of the digits."""
        self.longest = LONGEST_ROW[self.links.is_single]
        self.open = self.open + self.flat
        self.flat = []
        self.passes = 1

    def measure_rounding(self, rows: Sequence[int]) -> np.ndarray:
        """Of a probe along each row, over the probe's length."""
        return self.links.epsilon * measure_rows(self.links.basis[list(rows)] * self.roots)

    def ask(self) -> None:
        """Probe the open rows, from the shortest. Each is compared with all before it, so it needs their reach too."""
        links = self.links
        roundings = self.measure_rounding(self.open) * (1.0 if self.passes else OVERSTATED)
        order = np.argsort(np.frexp(np.maximum(roundings, COARSE_GRID * links.epsilon))[1], kind="stable")
        self.open = [self.open[place] for place in order]
        earlier = self.measure_rounding(self.settled).max(initial=0.0)
        fractions = np.minimum(CLEAR * np.maximum.accumulate(np.maximum(roundings[order], earlier)), 1.0)
        lengths = np.maximum(fractions * self.reach.most, self.reach.least)
        exponents = np.diff([find_exponent(length) for length in (*lengths, self.reach.first)], prepend=0)
        first_long = 0 if self.open == [links.dim] else int(np.count_nonzero(fractions < 1))
        fineness = math.ceil((FINE_GRID if self.passes else COARSE_GRID) * math.sqrt(links.dim))
        settled = list_gaps(np.array(self.settled, np.int64))
        links.issue(Action.SURVEY, settled, list_gaps(np.array(self.open)), exponents, [first_long, fineness])

    def pool(self, reports: Sequence[list[np.ndarray]], place: int) -> tuple[float, float, np.ndarray]:
        """The mean curvatures of a probed row: forwards, backwards, and with each earlier row. NaN outside the domain."""
        probes = self.links.probes
        assert probes is not None
        levels = np.array([report[place] for report in reports], float)
        levels[np.abs(levels) >= LARGEST] = np.nan
        mean = mix(np.full(len(reports), probes.grid / len(reports)), levels)
        mixed = np.zeros(self.links.dim + 1)
        mixed[np.concatenate([probes.settled, probes.rows[:place]])] = mean[2:]
        return mean[0], mean[0] - mean[1], mixed

    def clear_row(self, row: int, curvature: float, mixed: np.ndarray) -> tuple[np.ndarray, float]:
        """The combination of this row with the settled ones that is conjugate to them, and its curvature."""
        overlaps = multiply(self.factor, mixed)
        combination = -mix(self.signs * overlaps, self.factor)
        combination[row] = 1.0
        return combination, curvature - inner(self.signs * overlaps, overlaps)

    def hear(self, reports: Sequence[list[np.ndarray]]) -> None:
        """Settle what can be, and order the rest to be cleared and lengthened."""
        unsettled = {}
        for place, row in enumerate(self.open):
            forwards, backwards, mixed = self.pool(reports, place)
            combination, curvature = self.clear_row(row, (forwards + backwards) / 2, mixed)
            self.weights[row] = max(abs(forwards + backwards) / 2 / LARGE, 1.0)
            if abs(curvature) >= SETTLED_CURVATURE * inner(self.weights * combination, combination):
                self.settle(row, combination, curvature)
                is_lopsided = max(abs(forwards), abs(backwards)) > LOPSIDED * min(abs(forwards), abs(backwards))
                self.lopsided[row] = np.sign(backwards - forwards) * is_lopsided
            else:
                unsettled[row] = combination, curvature, forwards - backwards
        self.passes += 1
        self.open = []
        for row, (combination, curvature, slope) in unsettled.items():
            if math.isfinite(curvature) and self.is_flat(row, combination):
                self.flat.append(row)
                self.falling[row] = -np.sign(slope) * (abs(slope) > LOPSIDED and self.is_deep)
            else:
                self.open.append(row)
                self.lengthen(row, combination, curvature)
        self.roots = self.build_hessian().roots

    def settle(self, row: int, combination: np.ndarray, curvature: float) -> None:
        self.settled.append(row)
        self.factor = np.vstack([self.factor, combination / math.sqrt(abs(curvature))])
        self.signs = np.append(self.signs, np.sign(curvature))

    def is_flat(self, row: int, combination: np.ndarray) -> bool:
        return 1.2 * self.measure_rounding([row])[0] > self.longest and inner(combination, combination) < 2

    def lengthen(self, row: int, combination: np.ndarray, curvature: float) -> float:
        """Return the factor. A row whose probe has left the domain or met a wall is shortened instead."""
        overlap = measure_length(combination)
        if not overlap < ROW_GROWTH * ROW_GROWTH * ROW_GROWTH or not math.isfinite(curvature):
            combination = np.eye(1, combination.size, row)[0]
            overlap = ROW_GROWTH * ROW_GROWTH * ROW_GROWTH
            curvature = 0.0
        cleared = measure_length(mix(combination, self.links.basis) * self.roots) * self.links.epsilon
        room = self.longest / cleared if cleared > 0 else 1.0
        growth = ROW_GROWTH * ROW_GROWTH if curvature == 0 and overlap == 1 and row < self.links.dim else ROW_GROWTH
        factor = min(growth / overlap, 1 / math.sqrt(abs(curvature) or 1e-9), room)
        exponent, levels = round_vector(factor * combination, min(factor, 1.0) / FINE_GRID / math.sqrt(self.links.dim))
        self.links.issue(Action.RECOMBINE, [row, exponent], levels)
        return factor

    def build_hessian(self) -> Hessian:
        links = self.links
        count = len(self.settled)
        directions = np.array([mix(combination, links.basis) for combination in self.factor]).reshape(count, links.dim)
        others = np.delete(links.basis[:-1], self.settled, axis=0)
        others /= measure_rows(others * self.roots)[:, None]
        duals = find_duals(np.vstack([directions, others]), self.roots)
        roots = np.maximum(measure_rows(duals[:count].T), links.roots / OVERSTATED)
        roots = np.minimum(roots, STEEPEST * links.first_roots)
        return Hessian(directions, duals[:count], duals[count:], roots)

"""The message of an opening, up and down: the order of magnitude of every coordinate's curvature.

The first opening of a model with one block also has `pivots`, and then the curvatures are what these leave.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from .exact import add_gram, find_median, measure_rows, mix
from .pivots import MOST_PIVOTS, build_factors, choose_pivots, round_slopes
from .symbols import COMPLAINT, NOTHING, parse_symbol, read_list, spell_symbol, to_bits, to_text, write_list

# Between two values of a curvature. A smaller ratio to the median may be the probes' noise, and is sent as none; so
# standardised columns take one bit each.
OCTAVES = 4
MOST_OCTAVES = 900  # on either side of 1, so that sums and reciprocals stay finite
LINEAR = -1.0  # in place of a curvature: none was seen, but the gradient is not 0
# The least curvature of a column apart from the others, over its own, in float64 and float32. Below it the column counts
# as equal to a combination of them, and keeps a stiff spring, so that their weights do not drift apart.
FLAT = {False: 1e-12, True: 1e-6}


class Opening(NamedTuple):
    curvatures: np.ndarray
    is_single: bool
    order: np.ndarray  # of the pivots
    levels: np.ndarray  # a row of rounded slopes for each

    def build_factors(self) -> tuple[np.ndarray, np.ndarray]:
        return build_factors(fill_curvatures(self.curvatures), self.order, self.levels)

    def build_root(self) -> np.ndarray:
        """The matrix is root' root."""
        root: np.ndarray = self.build_factors()[0] * (self.curvatures > 0)[:, None]
        return root

    def measure_diagonal(self) -> np.ndarray:
        if not self.order.size:
            return self.curvatures
        roots = measure_rows(self.build_root().T)
        return np.where(self.curvatures > 0, roots * roots, self.curvatures)


def write_opening(curvatures: np.ndarray, is_single: bool, hessian: np.ndarray | None) -> np.ndarray:
    """`curvatures` is the Hessian's diagonal, or `LINEAR`. They are sent alone if it has no pivots."""
    if hessian is None:
        return write_curvatures(curvatures, is_single)
    order, left = choose_pivots(hessian, FLAT[is_single])
    front = write_curvatures(np.where(left > 0, left, curvatures) if order.size else curvatures, is_single)
    rounded = np.empty(curvatures.size)
    read_curvatures(front, rounded)
    return np.concatenate([front, write_list(order), *map(write_list, round_slopes(hessian, order, rounded))])


def read_opening(bits: np.ndarray, dim: int, has_matrix: bool) -> tuple[Opening, int]:
    curvatures = np.empty(dim)
    at, is_single = read_curvatures(bits, curvatures)
    order, at = read_list(bits, at) if has_matrix else (np.empty(0, np.int64), at)
    if order.size > MOST_PIVOTS or len(set(order.tolist()).intersection(np.flatnonzero(curvatures > 0))) < order.size:
        raise ValueError("a pivot in it is invalid")
    levels = np.empty((order.size, dim), np.int64)
    for row in levels:
        values, at = read_list(bits, at)
        if values.size != dim:
            raise ValueError("a row in it has the wrong length")
        row[:] = values
    return Opening(curvatures, is_single, order, levels), at


def pool_openings(openings: Sequence[Opening], has_matrix: bool) -> tuple[np.ndarray, np.ndarray | None]:
    """The mean curvatures and the mean matrix.

    If most workers have pivots, the others mostly have too few rows for any, and their diagonals would undo the centring.
    """
    curvatures = np.array([opening.measure_diagonal() for opening in openings])
    mean = mix(np.full(len(openings), 1 / len(openings)), np.maximum(curvatures, 0.0))
    pivoted = [opening for opening in openings if opening.order.size]
    hessian = np.diag(mean) if has_matrix else None
    if 2 * len(pivoted) >= len(openings):
        lower = np.zeros((mean.size, mean.size))
        for opening in pivoted:
            add_gram(opening.build_root(), lower)
        hessian = (lower + np.tril(lower, -1).T) / len(pivoted) + np.diag(mean * (lower.diagonal() == 0))
    mean[(mean == 0) & curvatures.any(axis=0)] = LINEAR
    return mean, hessian


def write_curvatures(curvatures: np.ndarray, is_single: bool) -> np.ndarray:
    """The exponent of the median curvature, and then a coarser one of each curvature over that.

    A complaint before them says that the gradients have single precision.
    """
    median = find_median(curvatures)
    middle = int(round_exponents(median)) if median > 0 else 0
    octaves = round_exponents(curvatures) - middle
    levels = np.where(np.abs(octaves) < OCTAVES, 0, (octaves + OCTAVES // 2) // OCTAVES)
    levels = np.where(curvatures > 0, levels, np.where(curvatures == LINEAR, COMPLAINT, NOTHING))
    head = [COMPLAINT, middle] if is_single else [middle]
    return to_bits("".join(map(spell_symbol, head + levels.tolist())))


def round_exponents(values: np.ndarray | float) -> np.ndarray:
    limit = MOST_OCTAVES - OCTAVES
    exponents: np.ndarray = np.frexp(np.minimum(values, 1e300) * math.sqrt(2.0))[1] - 1
    return exponents.clip(-limit, limit)


def read_curvatures(bits: np.ndarray, curvatures: np.ndarray) -> tuple[int, bool]:
    """Fill in the curvatures. Return the length of the message, and whether it tells of single precision."""
    text = to_text(bits)
    middle, at = parse_symbol(text, 0)
    is_single = middle == COMPLAINT
    if is_single:
        middle, at = parse_symbol(text, at)
    levels = np.empty(curvatures.size, np.int64)
    for i in range(levels.size):
        levels[i], at = parse_symbol(text, at)
    is_curved = (levels != NOTHING) & (levels != COMPLAINT)
    exponents = middle + OCTAVES * levels * is_curved
    if max(abs(middle), np.abs(exponents).max()) > MOST_OCTAVES:
        raise ValueError("a curvature in it is out of range")
    curvatures[:] = np.where(is_curved, np.ldexp(1.0, exponents), LINEAR * (levels == COMPLAINT))
    return at, is_single


def fill_curvatures(curvatures: np.ndarray) -> np.ndarray:
    """Give the median to coordinates without a curvature."""
    return np.where(curvatures > 0, curvatures, find_median(curvatures) or 1.0)

"""Centre and scale the columns of a regression, and give its weights back in the original units."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from .losses import SQUARES, Matrix, Regression
from .systems import MOST_FACTORED, factorise, scale_columns, sum_squares

NARROW = 1e-3  # a column whose range is a smaller fraction of its size is nearly parallel to a constant
EXACT = 1e-10  # the residual up to which columns add up to a constant


class Units(NamedTuple):
    """The scaled columns are ``(A - centres) / scales``, and the scaled targets ``(y - level) / unit``."""

    centres: np.ndarray
    scales: np.ndarray
    level: float
    unit: float
    constant: np.ndarray  # unpenalised weights whose score is 1 in every row; without them nothing is centred

    @property
    def offsets(self) -> np.ndarray:
        """What centring has taken from the scaled columns."""
        return self.centres / self.scales

    def scale_l1(self, l1: np.ndarray) -> np.ndarray:
        return l1 / self.scales / self.unit

    def restore(self, scaled: np.ndarray) -> np.ndarray:
        x = scaled * self.unit / self.scales
        return x + (self.level - self.centres @ x) * self.constant


def standardise(regression: Regression, l1: np.ndarray) -> tuple[Regression, Units]:
    """The same regression with entries of size at most 1, in arrays of its own."""
    A = regression.A
    low, high = find_ranges(A)
    constant = express_constant(A, low, high, (regression.ridge == 0) & (l1 == 0))
    centres = np.zeros(A.shape[1])
    level = 0.0
    unit = 1.0
    if constant.any():
        # The point of a column's range that is nearest to 0, not its mean: no outlier can move it away from the other
        # entries, a constant column becomes exactly 0, and a column with a zero stays as sparse as it is.
        centres = np.clip(0.0, low, high) * (constant == 0)
        A = subtract_row(A, centres)
    if regression.loss is SQUARES:
        level = float(regression.y.mean()) if constant.any() else 0.0
        unit = float(round_up(np.abs(regression.y - level).max()))
    scales = round_up(np.max([high - centres, centres - low, np.sqrt(regression.ridge)], axis=0))
    scaled = regression._replace(
        A=scale_columns(A, 1 / scales), y=(regression.y - level) / unit, ridge=regression.ridge / scales / scales
    )
    return scaled, Units(centres, scales, level, unit, constant)


def round_up(sizes: np.ndarray) -> np.ndarray:
    """To a power of two, by which division is exact; 0 becomes 1."""
    return np.ldexp(1.0, np.frexp(sizes)[1])


def find_ranges(A: Matrix) -> tuple[np.ndarray, np.ndarray]:
    """The least and the greatest entry of every column."""
    if isinstance(A, np.ndarray):
        return A.min(axis=0), A.max(axis=0)
    return A.min(axis=0).toarray().ravel(), A.max(axis=0).toarray().ravel()


def subtract_row(A: Matrix, row: np.ndarray) -> Matrix:
    """A sparse matrix fills only in the columns where `row` is not 0."""
    if isinstance(A, np.ndarray):
        return A - row
    from scipy.sparse import csr_array

    return A - csr_array(np.ones((A.shape[0], 1))) @ csr_array(row[None])


def express_constant(A: Matrix, low: np.ndarray, high: np.ndarray, is_free: np.ndarray) -> np.ndarray:
    """Unpenalised weights that act as an intercept: on a constant column, or a full set of dummies. Else zeros."""
    weights = np.zeros(A.shape[1])
    constants = np.flatnonzero(is_free & (low == high) & (low != 0))
    if constants.size:
        weights[constants[0]] = 1 / low[constants[0]]
        return weights
    sizes = np.maximum(high, -low)
    is_narrow = high - low < NARROW * sizes
    others = np.flatnonzero(is_free & ~is_narrow & (sizes > 0))
    if not is_narrow.any() or not 0 < others.size <= min(A.shape[0], MOST_FACTORED):
        return weights
    B = scale_columns(A[:, others], 1 / round_up(sizes[others]))
    ones = np.ones(A.shape[0])
    solve = factorise(B, ones, np.zeros(others.size))
    found = solve(B.T @ ones)
    found += solve(B.T @ (ones - B @ found))
    found[np.abs(found) * np.sqrt(sum_squares(B, ones)) < EXACT] = 0.0
    if np.abs(B @ found - 1).max() <= EXACT:
        weights[others] = found / round_up(sizes[others])
    return weights

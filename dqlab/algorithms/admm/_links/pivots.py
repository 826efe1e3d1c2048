"""The matrix of a first opening: a few *pivots* among the columns, and every other column's regression on them.

Raw columns are nearly parallel, mostly through their means. Regressing them on one pivot centres them, which diagonal
springs would need a hundred rounds to learn. Where no pivot explains much, none is sent.
"""

from __future__ import annotations

import numpy as np

from .exact import combine, inner, project, solve_in_place
from .symbols import LARGEST

MOST_PIVOTS = 8
# A pivot leaves a fraction of each other column's curvature. Those below `CORRELATED` count, over that. It is sent if
# the fourth root of their product is below `WORTH`.
WORTH = 0.4
CORRELATED = 0.15
SLOPE_GRID = 1.5  # the slopes' grid; their errors add about a fifth of a column's remaining curvature for each pivot


@np.errstate(all="ignore")
def choose_pivots(hessian: np.ndarray, flat: float) -> tuple[np.ndarray, np.ndarray]:
    """The pivots, and the curvature that each column has apart from those before it.

    A column of which less than `flat` would remain keeps what it had, since its slopes would need endless digits.
    """
    rest = hessian.copy()
    left = hessian.diagonal().copy()
    least = flat * left
    is_free = left > 0
    order: list[int] = []
    while len(order) < MOST_PIVOTS:
        remains = left - rest / left[:, None] * rest  # a row for each candidate
        roots = np.sqrt(np.sqrt(np.minimum(remains / left / CORRELATED, 1.0)))
        products = np.multiply.accumulate(np.where(is_free & (remains > least), roots, 1.0), axis=1)[:, -1]
        worthy = np.flatnonzero(is_free & (products < WORTH))
        if not worthy.size:
            break
        best = worthy[products[worthy].argmin()]
        order.append(best)
        is_free[best] = False
        rest[is_free] -= rest[is_free, best, None] / left[best] * rest[best] * is_free
        is_free &= rest.diagonal() > least
        left = np.where(is_free, rest.diagonal(), left)
    return np.array(order, np.int64), left


def list_columns(order: np.ndarray, dim: int) -> np.ndarray:
    """The pivots, and then the others."""
    is_other = np.ones(dim, np.bool_)
    is_other[order] = False
    return np.concatenate((order, np.nonzero(is_other)[0]))


def find_grid(curvatures: np.ndarray, pivot: int, column: np.ndarray) -> np.ndarray:
    return SLOPE_GRID * np.sqrt(curvatures[column] / curvatures[pivot] / curvatures.size)


@np.errstate(all="ignore")
def round_slopes(hessian: np.ndarray, order: np.ndarray, curvatures: np.ndarray) -> np.ndarray:
    """Each column is regressed on the pivots' rounded axes, so that errors do not compound. `curvatures` are rounded."""
    dim = len(hessian)
    levels = np.zeros((order.size, dim), np.int64)
    axes = np.zeros((order.size, dim))
    images = np.zeros((order.size, dim))
    gram = np.zeros((order.size, order.size))
    for place, column in enumerate(list_columns(order, dim)):
        count = min(place, order.size)
        slopes = images[:count, column].copy()
        solve_in_place(gram, np.arange(count), slopes)
        for j in range(count):
            grid = find_grid(curvatures, order[j], column) if curvatures[column] > 0 else 0.0
            if abs(slopes[j]) < LARGEST * grid:
                levels[j, column] = np.rint(slopes[j] / grid)
            slopes[j] = -levels[j, column] * grid
        if place < order.size:
            combine(slopes, axes[:place], axes[place])
            axes[place, column] = 1.0
            project(hessian, axes[place], images[place])
            for j in range(place + 1):
                gram[place, j] = inner(images[place], axes[j])
    return levels


@np.errstate(all="ignore")
def build_factors(curvatures: np.ndarray, order: np.ndarray, levels: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """The duals and the axes of the matrix, as in `Springs`. The curvatures must be positive."""
    dim = curvatures.size
    duals = np.eye(dim)
    axes = np.eye(dim)
    columns = list_columns(order, dim)
    for j, pivot in enumerate(order):
        later = columns[j + 1 :]
        slopes = levels[j, later] * find_grid(curvatures, pivot, later)
        duals[pivot, later] = slopes
        axes[later] -= slopes[:, None] * axes[pivot]
    roots = np.sqrt(curvatures)[:, None]
    return duals * roots, axes / roots

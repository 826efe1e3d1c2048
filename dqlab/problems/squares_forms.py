"""Choose how ``LeastSquares(X, y, ...)`` holds its data: as a Gram matrix where that loses nothing, or else as rows."""

from __future__ import annotations

import itertools
import math

import numpy as np

from ._solver.losses import Matrix
from .least_squares import (
    MOST_DENSE,
    MOST_KAPPA,
    SMALL,
    LeastSquares,
    SparseLeastSquares,
    analyse_squares,
    append_ridge,
    form_normal_equations,
    keep_rows,
)
from .mean import MeanOfProblems, combine_solved

GROWTH = 4  # the most entries of large Gram matrices, per entry of the data
MOST_LEVEL = 1e3  # the targets' mean over their deviation; |y|^2 then leaves ten digits of the loss


def build_least_squares(
    A: Matrix, y: np.ndarray, ridge: np.ndarray, starts: np.ndarray | None
) -> LeastSquares | SparseLeastSquares | MeanOfProblems:
    """`ridge` has a number per column, and worker k holds the rows ``starts[k]:starts[k + 1]``."""
    if not isinstance(A, np.ndarray) and math.prod(A.shape) <= SMALL:
        A = A.toarray()
    count = 1 if starts is None else starts.size - 1
    solved = analyse_squares(A, y, ridge)
    form = form_gram if suits_gram(A, y, ridge, count, *solved[1:]) else form_rows
    if starts is None:
        return form(A, y, ridge, *solved)
    factor = math.sqrt(count)  # f is the sum over all rows, and the mean over the workers
    tables = ((factor * A[first:last], factor * y[first:last], ridge) for first, last in itertools.pairwise(starts))
    return combine_solved([form(*table, *analyse_squares(*table)) for table in tables], *solved)


def suits_gram(A: Matrix, y: np.ndarray, ridge: np.ndarray, count: int, L: float, mu: float) -> bool:
    """Whether `count` Gram matrices are small enough, and keep the digits of the loss and its gradient."""
    if count * ridge.size**2 > max(MOST_DENSE**2, GROWTH * A.size) or A.shape[1] > max(A.shape[0], MOST_DENSE // 4):
        return False
    if not mu or abs(y.mean()) > MOST_LEVEL * y.std() > 0:
        return False
    if L <= MOST_KAPPA * mu:
        return True
    gram = form_normal_equations(A, y, ridge)[0]
    lengths = np.sqrt(gram.diagonal())  # the rounding of an entry is relative to it, so units alone do no harm
    curvatures = np.linalg.eigvalsh(gram / lengths / lengths[:, None])
    return bool(curvatures[-1] <= MOST_KAPPA * curvatures[0])


def form_gram(A: Matrix, y: np.ndarray, ridge: np.ndarray, minimiser: np.ndarray, L: float, mu: float) -> LeastSquares:
    return LeastSquares(*form_normal_equations(A, y, ridge), minimiser, L, mu)


def form_rows(
    A: Matrix, y: np.ndarray, ridge: np.ndarray, minimiser: np.ndarray, L: float, mu: float
) -> SparseLeastSquares:
    if isinstance(A, np.ndarray) and A.size > SMALL and A.shape[0] > GROWTH * A.shape[1]:
        # An orthogonal map leaves few rows with the same loss, so that the cost of a gradient does not grow with them.
        R = np.linalg.qr(np.column_stack([A, y]), mode="r")
        A = R[:, :-1]
        y = R[:, -1]
    return keep_rows(*append_ridge(A, y, ridge), minimiser, L, mu)

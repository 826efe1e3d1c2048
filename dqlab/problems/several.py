"""Values of least squares at many points: for n in the hundreds reading the matrix takes longest, and here it is read once for 32 points."""

from __future__ import annotations

from typing import Any

import numpy as np

from .._jit._arrays import zeros_aligned
from .._jit._generic import jit
from .gram_vectors import POINTS, many_quadratics
from .least_squares import LeastSquares
from .mean import MeanOfProblems


def least_squares_of(problem: Any) -> tuple[LeastSquares, ...]:
    """The least squares whose mean a problem is; none for other problems, those with a `value` of their own among them."""
    parts = problem.problems if type(problem) is MeanOfProblems else (problem,)
    return parts if all(type(part) is LeastSquares for part in parts) else ()


def mean_values(parts: tuple[LeastSquares, ...], X: np.ndarray) -> np.ndarray:
    """The mean of least squares at every row of X."""
    first, *others = (values(part, X) for part in parts)
    return sum(others, first) / len(parts) if others else first


def values(problem: LeastSquares, X: np.ndarray) -> np.ndarray:
    """One least squares at every row of X."""
    gram, moment = np.ascontiguousarray(problem.gram, np.float64), np.ascontiguousarray(problem.moment, np.float64)
    return problem.offset + quadratics(gram, X, moment)


@jit
def quadratics(gram: Any, X: Any, moment: Any) -> Any:
    """``quadratic`` at every row of X; `gram` and `moment` are contiguous and float64."""
    count, dim = X.shape
    out, columns = np.empty(count + POINTS), zeros_aligned(dim * POINTS).reshape(dim, POINTS)
    for first in range(0, count, POINTS):
        some = X[first : first + POINTS]
        for j in range(dim):
            for k in range(len(some)):
                columns[j, k] = some[k, j]
        many_quadratics(gram, columns, moment, out[first:])
    return out[:count]

"""Linear algebra with the Hessian ``A.T @ diag(curvatures) @ A + diag(ridge)``, whatever its condition and size."""

from __future__ import annotations

from collections.abc import Callable

import numpy as np

from ...streams.arpack import find_eigenvalues
from .losses import Matrix

MOST_FACTORED = 2000  # columns; with more, conjugate gradients take the place of a triangular factor
MOST_WIDE = 500  # the same if there are fewer rows than columns, where conjugate gradients are fast
SOUND = 1e-5  # the reciprocal condition of a Cholesky factor; below it, forming the Hessian has cost too many digits
DAMPING = 1e-14  # on the diagonal of a factor with unit columns, so that a singular system has a very long solution
BLOCK = 2**20  # entries that QR sees at once
DEPENDENT = 1e-12  # what QR leaves of a column that the others determine, relative to its length, with a margin
ROUNDING = 2e-15  # what the rounding of the data leaves of it, relative to its length before centring
UNINVOLVED = 1e-9  # a smaller coefficient in a dependence of columns is rounding
ROUGH = 1e-4  # the relative residual of a Newton step by conjugate gradients; the next step corrects it
FINE = 1e-12  # that of a solution which is not corrected

type Solve = Callable[[np.ndarray], np.ndarray]


class NoMinimiser(ArithmeticError):
    """An iteration has not converged."""


def scale_columns(A: Matrix, factors: np.ndarray) -> Matrix:
    return A * factors if isinstance(A, np.ndarray) else A.multiply(factors[None]).tocsc()


def scale_rows(A: Matrix, factors: np.ndarray) -> Matrix:
    return A * factors[:, None] if isinstance(A, np.ndarray) else A.multiply(factors[:, None]).tocsr()


def sum_squares(A: Matrix, weights: np.ndarray) -> np.ndarray:
    """The weighted sum of squares of every column."""
    return np.einsum("r,rc,rc->c", weights, A, A) if isinstance(A, np.ndarray) else weights @ A.power(2)


def is_factored(A: Matrix) -> bool:
    rows, columns = A.shape
    return bool(columns <= (MOST_FACTORED if columns <= rows else MOST_WIDE))


def factorise(A: Matrix, curvatures: np.ndarray, ridge: np.ndarray, tolerance: float = ROUGH) -> Solve:
    """The function that multiplies by the inverse Hessian. `tolerance` is that of conjugate gradients."""
    from scipy.linalg import cho_solve

    if not is_factored(A):
        return prepare_conjugate_gradients(A, curvatures, ridge, tolerance)
    R, lengths = compute_factor(scale_rows(A, np.sqrt(curvatures)), ridge)
    return lambda g: cho_solve((R, False), g / lengths, check_finite=False) / lengths


def compute_factor(A: Matrix, ridge: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """A triangular R with unit columns, and their lengths, so that ``R * lengths`` is a root of A^T A + diag(ridge)."""
    from scipy.linalg import lapack

    gram = A.T @ A if isinstance(A, np.ndarray) else (A.T @ A).toarray()
    gram[np.diag_indices_from(gram)] += ridge
    lengths = np.sqrt(gram.diagonal())
    lengths[lengths == 0] = 1.0
    gram /= lengths
    gram /= lengths[:, None]
    R, has_failed = lapack.dpotrf(gram)
    if not has_failed and lapack.dpocon(R, 1.0)[0] > SOUND**2:
        return R, lengths
    R = np.diag(np.hypot(np.sqrt(ridge) / lengths, DAMPING))
    height = max(BLOCK // ridge.size, 2 * ridge.size)
    for first in range(0, A.shape[0], height):
        block = A[first : first + height]
        block = block if isinstance(block, np.ndarray) else block.toarray()
        R = np.linalg.qr(np.vstack([R, block / lengths]), mode="r")
    return R, lengths


def prepare_conjugate_gradients(A: Matrix, curvatures: np.ndarray, ridge: np.ndarray, tolerance: float) -> Solve:
    from scipy.sparse.linalg import LinearOperator, cg

    rows, columns = A.shape
    squares = sum_squares(A, curvatures)
    if columns > rows:
        # A wide Hessian is the ridge plus a matrix of low rank, and so has few distinct eigenvalues. Scaling all columns
        # would spread them, so only those are scaled that are longer than the others.
        ratios = np.divide(squares, ridge, out=np.full(columns, np.inf), where=ridge > 0)
        usual = np.partition(ratios, -rows)[-rows]
        squares = squares / usual if 1 < usual < np.inf else squares
    diagonal = squares + ridge
    scales = 1 / np.sqrt(np.where(diagonal > 0, diagonal, 1.0))
    transposed = A.T

    def multiply(v: np.ndarray) -> np.ndarray:
        x = scales * v
        return scales * (transposed @ (curvatures * (A @ x)) + ridge * x)

    def solve(g: np.ndarray) -> np.ndarray:
        hessian = LinearOperator((columns, columns), matvec=multiply, dtype=np.float64)
        solution, has_failed = cg(hessian, scales * g, rtol=tolerance, maxiter=1000 + 10 * min(rows, columns))
        if has_failed:
            raise NoMinimiser
        return scales * solution

    return solve


def are_independent(A: Matrix, offsets: np.ndarray) -> bool:
    """Whether no column is a combination of the others, up to rounding. `offsets` were subtracted from the columns."""
    rows, columns = A.shape
    if not 0 < columns <= rows:
        return not columns
    if is_factored(A):
        return not find_null_space(A, offsets)[0].size
    probe = np.random.default_rng(0).standard_normal(columns)  # it comes back unless it has a part that A maps to 0
    found = factorise(A, np.ones(rows), np.zeros(columns), FINE)(A.T @ (A @ probe))
    return bool(np.abs(found - probe).max() < ROUGH)


def find_null_space(A: Matrix, offsets: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """The indices of columns that the others determine up to rounding, and for each a vector that A maps to 0."""
    from scipy.linalg import qr, solve_triangular

    R, lengths = compute_factor(A, np.zeros(A.shape[1]))
    noise = DEPENDENT + ROUNDING * np.sqrt(A.shape[0]) * np.abs(offsets) / lengths
    R, order = qr(R / noise, mode="r", pivoting=True, check_finite=False)
    rank = np.count_nonzero(np.abs(R.diagonal()) > 1)
    null = np.vstack([-solve_triangular(R[:rank, :rank], R[:rank, rank:]), np.eye(order.size - rank)])
    null = null[np.argsort(order)] / noise[:, None]
    null[np.abs(null) < UNINVOLVED * np.abs(null).max(axis=0)] = 0.0
    return order[rank:], null / lengths[:, None]


def find_least_eigenvalue(A: Matrix, ridge: np.ndarray) -> float:
    """That of A^T A + diag(ridge), if it is not singular; 0 if rounding hides it.

    It comes from the greatest eigenvalue of the inverse, which keeps its digits if the columns' units differ.
    """
    from scipy.linalg import lapack
    from scipy.sparse.linalg import LinearOperator

    if not is_factored(A):
        solve = factorise(A, np.ones(A.shape[0]), ridge, FINE)
        inverse = LinearOperator((ridge.size, ridge.size), matvec=solve, dtype=np.float64)
        return float(1 / find_eigenvalues(inverse, 1, which="LA", tol=1e-10)[0])
    R, lengths = compute_factor(A, ridge)
    root = lapack.dtrtri(R)[0]
    if not np.linalg.norm(root) < SOUND**-2:
        return 0.0
    root /= lengths[:, None]
    return float(1 / np.linalg.eigvalsh(root @ root.T)[-1])

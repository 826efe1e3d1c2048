"""Least squares, equation (29) of Lin et al.: f(x) = |y - A x|^2 / 2, dense or sparse."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, NamedTuple, NoReturn

import numpy as np

from .._jit._arrays import aligned
from .._jit._generic import jit
from .._jit.simd import COMPILED
from .._support import _checks
from ..tables import frames
from ._parts.gram_vectors import add_product
from ._parts.spectral import DENSE, compute_squared_norm
from ._solver import solve_regression
from ._solver.losses import SQUARES, Matrix, Regression
from ._solver.systems import find_least_eigenvalue, is_factored
from .builders import builder
from .own import problem
from .rows import SparseRows, add_row, choose_format, csr, sparse_rows, store_corner
from .verbs import Smooth

MOST_DENSE = 2000  # columns of a sparse matrix up to which its Gram matrix pays
MOST_KAPPA = 1e8  # of a Gram matrix, which then keeps eight digits along its flattest direction
SMALL = 2**21  # entries of a sparse matrix that may be made dense


class _Fields(NamedTuple):
    gram: np.ndarray
    moment: np.ndarray
    offset: float
    minimiser: np.ndarray
    L: float
    mu: float


@problem
class LeastSquares(Smooth, _Fields):
    """Linear regression, ridge regression or the lasso: f(x) = |y - X x|^2 / 2 + ridge |x|^2 / 2 + l1 |x|_1.

    The loss is a sum over the rows, so `l1` is the ``alpha`` of scikit-learn's ``Lasso`` times the number of rows, and
    `ridge` is the ``alpha`` of its ``Ridge``.

    Parameters
    ----------
    X : array, pandas.DataFrame or scipy.sparse matrix, shape (rows, columns)
    y : array or pandas.Series, shape (rows,)
        Rows go by position, as in scikit-learn; the index of pandas is not read.
    ridge : float
        The weight of the l2 penalty; also written ``l2``.
    l1 : float, or array of shape (columns,)
        The weight of the l1 penalty. With one, the problem is as `regularise` describes.
    intercept : bool
        Whether to add a last weight that is not penalised, for a column of ones.
    workers : int, or array of shape (rows,), optional
        How many workers hold the rows; or a label for every row, such as its hospital, with the workers in the labels'
        sorted order. It does not change the objective. The result is a `MeanOfProblems`.
    deal, sizes, concentration, rng : optional
        How a number of workers split the rows, as in `split_rows`; by default each holds consecutive rows.

    Attributes
    ----------
    minimiser : array
        It does not depend on the columns' units, nor beside an intercept on their means. It is empty if unpenalised
        columns are dependent up to rounding; then mu = 0. Beyond 2,000 nonzero weights (500 if there are fewer rows),
        it is also empty if conjugate gradients do not converge.
    L, mu : float
        The largest and the smallest eigenvalue of the Hessian. Beyond that size, mu is the bound that the ridge gives.
    columns : tuple of str
        The names of the weights, if X is a DataFrame.
    gram, moment, offset : arrays and float
        The Hessian, X^T y and |y|^2 / 2, so that the cost of a gradient does not grow with the rows. The constructor also
        takes these fields, followed by minimiser, L and mu. If they would lose digits or outgrow the data, the result is
        a `SparseLeastSquares`, which keeps the rows.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.LeastSquares([[1.0, 0.0], [0.0, 2.0]], [1.0, 2.0])
    >>> problem.L, problem.mu, problem.kappa, problem.minimiser.tolist()
    (4.0, 1.0, 4.0, [1.0, 1.0])
    >>> lasso = dq.problems.LeastSquares([[-1.0], [1.0]], [9.0, 11.0], l1=1.0, intercept=True, workers=2)
    >>> lasso.minimiser.round(6).tolist()
    [0.5, 10.0]
    """

    __slots__ = ()
    quadratic = True
    dim = property(lambda self: self.moment.size, doc="Dimension n.")

    if TYPE_CHECKING:  # regression.py has the constructor

        def __new__(cls, *arguments: Any, **options: Any) -> Any: ...

    @classmethod
    @builder()
    def from_data(cls, A, y, ridge=0.0):
        """The problem of a matrix A, shape (m, n), and a vector y, shape (m,) or (m, 1).

        Without a ridge A has full column rank: else mu = 0, and no theorem of the paper applies. An error names the columns.

        Parameters
        ----------
        A : array, pandas.DataFrame or scipy.sparse matrix
            A sparse one with more than 2,000 columns becomes a ``SparseLeastSquares``, because its Gram matrix would not pay.
        y : array or pandas.Series
        ridge : float
            Adds ridge |x|^2 / 2 to f, and with it ridge to L and mu.

        Examples
        --------
        >>> import dqlab as dq
        >>> problem = dq.problems.LeastSquares.from_data([[1.0, 1.0], [1.0, 1.0]], [1.0, 2.0], ridge=1.0)
        >>> round(problem.L, 9), round(problem.mu, 9), problem.minimiser.round(9).tolist()
        (5.0, 1.0, [0.6, 0.6])
        """
        names = A
        if hasattr(A, "tocsr"):
            if A.shape[1] > MOST_DENSE:
                return SparseLeastSquares.from_data(A, y, ridge)
            A = A.toarray()
        A = frames.matrix(A)
        y = frames.vector(y, A.shape[0])
        ridge = _checks.positive(ridge, "ridge", zero=True)
        ridges = np.full(A.shape[1], ridge)
        minimiser, L, mu = analyse_squares(A, y, ridges)
        if not minimiser.size:
            refuse_singular(A, names, ridge)
        return cls(*form_normal_equations(A, y, ridges), minimiser, L, mu)

    def gradient(self, x):
        return gram_times_minus(self.gram, x, self.moment)

    def value(self, x):
        return self.offset + quadratic(self.gram, x, self.moment)


def check_rank(singular, shape, A=None, names=None):
    """Raise ValueError unless the singular values are those of a matrix of full column rank.

    With the matrix A, dense, and `names`, which may be a data frame, the message says which columns to drop.
    """
    m, n = shape
    rank = int((singular > singular[0] * max(m, n) * np.finfo(float).eps).sum())
    if m < n or rank < n:
        remedy = "Drop dependent columns, or add"
        if m >= n and A is not None:
            columns = frames.shown(names if hasattr(names, "columns") else A, frames.dependent(A, rank))
            remedy = f"The others determine {columns}: drop {'it' if rank == n - 1 else 'them'}, or add"
        raise ValueError(
            f"A: expected full column rank, got rank {rank} for shape {shape}; then mu = 0 and f is not strongly convex. "
            f"{remedy} a penalty with ridge=..."
        )


@jit(fastmath=True)
def _gram_times_minus(gram, x, moment):
    """gram @ x - moment, from what lies below the diagonal: for n in the hundreds reading the matrix takes longest."""
    out = -moment
    for i in range(add_product(gram, x, out), x.size):
        row, s = gram[i], 0.0
        for j in range(i):
            s += row[j] * x[j]
            out[j] += row[j] * x[i]
        out[i] += s + row[i] * x[i]
    return out


def _gram_times_minus_in_numpy(gram, x, moment):
    return gram @ x - moment


gram_times_minus = _gram_times_minus if COMPILED else _gram_times_minus_in_numpy


@jit(fastmath=True)
def quadratic(gram, x, moment):
    """x @ gram @ x / 2 - moment @ x, from what lies below the diagonal: half the work of a product."""
    total = 0.0
    for i in range(x.size):
        row, slope = gram[i], 0.5 * gram[i, i] * x[i] - moment[i]
        for j in range(i):
            slope += row[j] * x[j]
        total += slope * x[i]
    return total


class _SparseFields(NamedTuple):
    data: np.ndarray
    indices: np.ndarray
    indptr: np.ndarray
    y: np.ndarray
    minimiser: np.ndarray
    L: float
    mu: float


@problem
class SparseLeastSquares(Smooth, _SparseFields):
    """Least squares that keeps its rows: f(x) = |y - A x|^2 / 2. A gradient costs two passes over the nonzeros of A.

    Made by ``from_data(A, y)``, and by `LeastSquares` where a Gram matrix would be large or lose digits. Its `gram`,
    `moment` and `offset` are computed when they are read.

    Examples
    --------
    >>> import scipy.sparse as sp
    >>> import dqlab as dq
    >>> problem = dq.problems.SparseLeastSquares.from_data(sp.diags_array([1.0, 2.0, 3.0]), [1.0, 2.0, 3.0])
    >>> round(problem.L, 9), round(problem.mu, 9)
    (9.0, 1.0)
    """

    __slots__ = ()
    quadratic = True
    dim = property(lambda self: self.minimiser.size or int(self.indices[-1]) + 1, doc="Dimension n.")
    matrix = property(lambda self: SparseRows(self.data, self.indices, self.indptr, self.dim).matrix())
    gram = property(lambda self: form_normal_equations(self.matrix, self.y, np.zeros(self.dim))[0])
    moment = property(lambda self: self.matrix.T @ self.y)
    offset = property(lambda self: 0.5 * float(self.y @ self.y))

    @classmethod
    @builder()
    def from_data(cls, A, y, ridge=0.0):
        """The problem of a matrix A, shape (m, n), sparse or dense, and a vector y; see ``LeastSquares.from_data``.

        A ridge becomes n more rows: sqrt(ridge) times the identity, with y = 0.
        """
        names = A
        A = csr(A)
        y = frames.vector(y, A.shape[0])
        ridge = _checks.positive(ridge, "ridge", zero=True)
        ridges = np.full(A.shape[1], ridge)
        minimiser, L, mu = analyse_squares(A, y, ridges)
        if not minimiser.size:
            refuse_singular(A, names, ridge)
        return cls(*keep_rows(*append_ridge(A, y, ridges), minimiser, L, mu))

    def gradient(self, x):
        g = np.zeros(x.size)
        for i in range(self.y.size):
            add_row(sparse_rows(self, x.size), i, residual(self, x, i), g)
        return g

    def value(self, x):
        total = 0.0
        for i in range(self.y.size):
            total += 0.5 * residual(self, x, i) ** 2
        return total


@jit
def residual(problem, x, i):
    """Row i of A x - y."""
    total = -problem.y[i]
    for k in range(problem.indptr[i], problem.indptr[i + 1]):
        total += problem.data[k] * x[problem.indices[k]]
    return total


def form_normal_equations(A: Matrix, y: np.ndarray, ridge: np.ndarray) -> tuple[np.ndarray, np.ndarray, float]:
    """The fields gram, moment and offset."""
    A = A if isinstance(A, np.ndarray) else choose_format(A)
    gram = A.T @ A if isinstance(A, np.ndarray) else (A.T @ A).toarray()
    gram[np.diag_indices_from(gram)] += ridge
    return aligned(gram), A.T @ y, 0.5 * float(y @ y)


def factor_gram(gram: np.ndarray, moment: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """As many rows and targets as the Gram matrix has rank, with the same gradient."""
    from scipy.linalg import lapack, solve_triangular

    lengths = np.sqrt(np.where(gram.diagonal() > 0, gram.diagonal(), 1.0))
    factor, pivots, rank, _ = lapack.dpstrf(gram / lengths / lengths[:, None])
    order = pivots - 1
    rows = np.triu(factor)[:rank]
    targets = solve_triangular(rows[:, :rank], (moment / lengths)[order[:rank]], trans="T")
    return rows[:, np.argsort(order)] * lengths, targets


def convert_to_rows(problem: "LeastSquares | SparseLeastSquares") -> SparseLeastSquares:
    if isinstance(problem, SparseLeastSquares):
        return problem
    A, y = factor_gram(problem.gram, problem.moment)
    residual = np.sqrt(max(2 * problem.offset - y @ y, 0.0))  # the target of a row of zeros keeps the least loss
    A = np.vstack([A, np.zeros(problem.dim)])
    return keep_rows(A, np.append(y, residual), problem.minimiser, problem.L, problem.mu)


def stack_rows(problems: Sequence[SparseLeastSquares]) -> tuple[Matrix, np.ndarray]:
    """The rows and the targets of the sum of these problems."""
    import scipy.sparse as sp

    A = sp.vstack([one.matrix for one in problems], format="csr")
    return choose_format(A), np.concatenate([one.y for one in problems])


def append_ridge(A: Matrix, y: np.ndarray, ridge: np.ndarray) -> tuple[Matrix, np.ndarray]:
    """One more row for every weight with a ridge."""
    penalised = np.flatnonzero(ridge)
    if not penalised.size:
        return A, y
    import scipy.sparse as sp

    rows = sp.diags_array(np.sqrt(ridge), format="csr")[penalised]
    y = np.append(y, np.zeros(penalised.size))
    if isinstance(A, np.ndarray) and A.shape[1] <= max(A.shape[0], DENSE):
        return np.vstack([A, rows.toarray()]), y
    return sp.vstack([sp.csr_array(A), rows], format="csr"), y


def keep_rows(A: Matrix, y: np.ndarray, minimiser: np.ndarray, L: float, mu: float) -> SparseLeastSquares:
    A = csr(A) if minimiser.size else store_corner(csr(A))
    return SparseLeastSquares(A.data, A.indices, A.indptr, y.copy(), minimiser, L, mu)


def analyse_squares(A: Matrix, y: np.ndarray, ridge: np.ndarray) -> tuple[np.ndarray, float, float]:
    """The minimiser, L and mu. `ridge` is one number for all columns, except that it may be 0 for the last."""
    is_uniform = ridge[0] == ridge[-1]
    rows, targets = (A, y) if is_uniform else append_ridge(A, y, ridge)
    shift = float(ridge[0]) if is_uniform else 0.0
    if isinstance(rows, np.ndarray):
        # The decomposition gives L and mu, and the minimiser too unless the columns are nearly dependent or very unequal.
        left, singular, right = np.linalg.svd(rows, full_matrices=False)
        L = float(singular[0] ** 2) + shift
        mu = (float(singular[-1] ** 2) if rows.shape[0] >= rows.shape[1] else 0.0) + shift
        if 0 < L <= MOST_KAPPA * mu:
            parts = left.T @ targets
            return right.T @ (parts * (singular / (singular**2 + shift)) if shift else parts / singular), L, mu
    else:
        L = compute_squared_norm(rows) + shift
    minimiser = solve_regression(Regression(SQUARES, choose_format(A), y, np.ones(y.size), ridge))
    if not minimiser.size or (ridge.any() and not is_factored(A)):
        return minimiser, L, bound_curvature(A, ridge)
    return minimiser, L, max(find_least_eigenvalue(A, ridge), bound_curvature(A, ridge))


def bound_curvature(A: Matrix, ridge: np.ndarray) -> float:
    """The strong convexity that the ridge alone proves, also if the last column is an intercept's."""
    if ridge[0] == ridge[-1]:
        return float(ridge[0])
    # The Hessian is at least that of ridge |w|^2 + rows (means @ w + c b)^2: the determinant over the trace bounds it.
    means = A.mean(axis=0)
    return float(ridge[0] * A.shape[0] * means[-1] ** 2 / (ridge[0] + A.shape[0] * means @ means))


def refuse_singular(A: Matrix, names: object, ridge: float) -> NoReturn:
    """Raise ValueError, with the rank and the dependent columns where they are cheap to compute."""
    if ridge:
        raise ValueError(
            f"ridge: with {ridge:g} the solver has not converged, since columns are nearly dependent; raise it"
        )
    if isinstance(A, np.ndarray) or A.shape[1] <= DENSE:
        dense = A if isinstance(A, np.ndarray) else A.toarray()
        check_rank(np.linalg.svd(dense, compute_uv=False), A.shape, dense, names)
    fault = "fewer rows than columns" if A.shape[0] < A.shape[1] else "columns that are dependent up to rounding"
    raise ValueError(
        f"A: expected full column rank, got {fault} for shape {A.shape}; then mu = 0 and f is not strongly convex. "
        "Drop dependent columns, such as empty ones or one level of each one-hot encoded factor, or add a penalty "
        "with ridge=..."
    )

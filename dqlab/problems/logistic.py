"""Logistic regression with an l2 penalty: f(x) = mean_i log(1 + exp(-y_i <a_i, x>)) + ridge |x|^2 / 2."""

import math
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy as np

from .._jit._generic import jit, plain
from .._support import _checks
from ._parts.logistic_blocks import add_logistic_gradient, average_logistic_loss
from ._parts.row_averages import add_average_gradient, average_loss, register_row_by_row
from ._parts.spectral import compute_squared_norm
from ._solver import solve_regression
from ._solver.losses import LOGISTIC, Matrix, Regression
from .builders import builder
from .own import problem
from .rows import DenseRows, checked_labels, choose_format, list_entries, read_matrix, sparse_rows, store_corner
from .verbs import Smooth

if TYPE_CHECKING:
    from scipy.sparse import csr_array


class LogisticLoss:
    """log(1 + exp(-y t)) of a row with label y = -1 or +1, where t = <a, x>."""

    __slots__ = ()

    def loss(self, t, y):
        return math.log1p(math.exp(-abs(y * t))) + max(-y * t, 0.0)

    def slope(self, t, y):
        return -y / (1.0 + math.exp(min(y * t, 700.0)))  # e**710 is infinite


class _Fields(NamedTuple):
    data: np.ndarray
    indices: np.ndarray
    indptr: np.ndarray
    y: np.ndarray
    ridge: float
    minimiser: np.ndarray
    L: float
    mu: float
    is_dense: bool = False  # whether `data` lists every entry, row by row, so that the indices need not be read


@problem
class Logistic(LogisticLoss, Smooth, _Fields):
    """Logistic regression for two classes: f(x) = mean_i log(1 + exp(-y_i <X_i, x>)) + ridge |x|^2 / 2 + l1 |x|_1.

    The loss is a mean over the rows, so `ridge` or `l1` is ``1 / C`` of scikit-learn's ``LogisticRegression``, divided
    by their number.

    Parameters
    ----------
    X : array, pandas.DataFrame or scipy.sparse matrix, shape (rows, columns)
    y : array or pandas.Series, shape (rows,)
        The labels: -1 and +1, 0 and 1, or False and True.
    ridge, l1, intercept, workers, deal, sizes, concentration, rng
        As for `LeastSquares`. With `workers` the result is a `DecentralisedLogistic`, or builds on one, with the same L.

    Attributes
    ----------
    minimiser : array
        As for `LeastSquares`. It is also empty if unpenalised columns separate the classes, since no minimum exists then.
    L, mu : float
        sigma_1(X)^2 / (4 rows) + ridge, and ridge. With an intercept mu = 0, so methods that need strong convexity do not
        apply; for those, add a column of ones to X yourself, which is then penalised.
    columns : tuple of str
        The names of the weights, if X is a DataFrame.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.Logistic([[1.0], [2.0]], [1, 0], ridge=0.5)
    >>> problem.mu, problem.L
    (0.5, 1.125)
    >>> sparse = dq.problems.Logistic([[1.0], [2.0], [3.0], [4.0]], [1, 0, 1, 1], l1=0.5, intercept=True, workers=2)
    >>> sparse.minimiser.round(4).tolist()  # the intercept is log 3, the log-odds
    [0.0, 1.0986]
    """

    __slots__ = ()
    dim = property(lambda self: self.minimiser.size or int(self.indices[-1]) + 1, doc="Dimension n.")

    if TYPE_CHECKING:  # regression.py has the constructor

        def __new__(cls, *arguments: Any, **options: Any) -> Any: ...

    def __init_subclass__(cls, **options: object) -> None:
        super().__init_subclass__(**options)
        register_row_by_row(cls)  # it may have another loss

    @classmethod
    @builder()
    def from_data(cls, A, y, ridge):
        """The problem of data A, labels y and a penalty ridge >= 0; the objective of ``Logistic(A, y, ridge)``."""
        A = read_matrix(A)
        y = checked_labels(y, A.shape[0])
        ridge = _checks.positive(ridge, "ridge", zero=True)
        L = compute_squared_norm(A) / (4 * A.shape[0]) + ridge
        minimiser = solve_regression(average_logistic(A, y, ridge))
        is_dense = isinstance(A, np.ndarray)
        entries = list_entries(A if is_dense or minimiser.size else store_corner(A))
        return cls(*entries, y, ridge, minimiser, L, ridge, is_dense)

    def value(self, x):
        if has_dense_rows(self, x.size):
            total = average_loss(self, dense_rows(self, x.size), 0, self.y.size, x)
        else:
            total = average_loss(self, sparse_rows(self, x.size), 0, self.y.size, x)
        for i in range(x.size):
            total += 0.5 * self.ridge * x[i] * x[i]
        return total

    def gradient(self, x):
        g = self.ridge * x
        if has_dense_rows(self, x.size):
            add_average_gradient(self, dense_rows(self, x.size), 0, self.y.size, x, g)
        else:
            add_average_gradient(self, sparse_rows(self, x.size), 0, self.y.size, x, g)
        return g


@jit(forceinline=True)
def has_dense_rows(problem, columns):
    """The flag alone does not suffice: a copy with other data keeps it."""
    return problem.is_dense and problem.data.size == problem.y.size * columns


@jit(forceinline=True)
def dense_rows(problem, columns):
    return DenseRows(np.ascontiguousarray(problem.data).reshape(-1, columns))


def read_rows(problem: Logistic) -> "np.ndarray | csr_array":
    """The matrix A of a problem."""
    if plain(has_dense_rows)(problem, problem.dim):
        return problem.data.reshape(-1, problem.dim)
    return plain(sparse_rows)(problem, problem.dim).matrix()


@average_loss.register(Logistic)
def average_in_blocks(problem, rows, first, last, x):
    return average_logistic_loss(rows, problem.y, first, last, x)


@add_average_gradient.register(Logistic)
def add_in_blocks(problem, rows, first, last, x, out):
    add_logistic_gradient(rows, problem.y, first, last, x, out)


def slope_of_all(A, y, x):
    """The gradient of the mean loss of all rows of A, dense or sparse."""
    return A.T @ LOGISTIC.slope(A @ x, y) / A.shape[0]


def average_logistic(A: Matrix, y: np.ndarray, ridge: "float | np.ndarray") -> Regression:
    """The mean loss of these rows plus the ridge, for the solver."""
    return Regression(LOGISTIC, choose_format(A), y, np.full(y.size, 1 / y.size), np.full(A.shape[1], ridge))

"""Logistic regression with an l2 penalty: f(x) = mean_i log(1 + exp(-y_i <a_i, x>)) + ridge |x|^2 / 2."""

import math
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from .. import _checks
from .least_squares import extreme_singular_values
from .newton import newton, refine_minimiser
from .own import problem
from .rows import add_mean_slope, checked_labels, csr, mean_loss, sparse_rows
from .verbs import Smooth

if TYPE_CHECKING:
    from scipy.sparse import csr_array
    from scipy.sparse.linalg import LinearOperator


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


@problem
class Logistic(LogisticLoss, Smooth, _Fields):
    """l2-regularised logistic regression, with rows held as CSR (dense data too).

    Made by ``from_data(A, y, ridge)``. L = sigma_1(A)^2 / (4 m) + ridge and mu = ridge: the second derivative of the
    logistic function lies between 0 and 1/4.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.Logistic.from_data([[1.0], [2.0]], [1.0, -1.0], ridge=0.5)
    >>> problem.mu, problem.L
    (0.5, 1.125)
    """

    __slots__ = ()

    @classmethod
    def from_data(cls, A, y, ridge):
        """The problem of data A, shape (m, n), labels y in {-1, +1}, shape (m,) or (m, 1), and a penalty ridge > 0.

        A may be an array, a pandas.DataFrame or a scipy.sparse matrix. The minimiser is found by Newton's method to machine
        precision.
        """
        A = csr(A)
        y = checked_labels(y, A.shape[0])
        try:
            ridge = _checks.positive(ridge, "ridge")
        except ValueError as error:
            raise ValueError(f"{error} (the problem would have mu = 0: no linear convergence)") from None
        L = extreme_singular_values(A)[0] ** 2 / (4 * A.shape[0]) + ridge if min(A.shape) else ridge
        return cls(A.data, A.indices, A.indptr, y, ridge, logistic_minimiser(A, y, ridge)[0], L, ridge)

    def value(self, x):
        total = mean_loss(self, sparse_rows(self, x.size), 0, self.y.size, x)
        for i in range(x.size):
            total += 0.5 * self.ridge * x[i] * x[i]
        return total

    def gradient(self, x):
        g = self.ridge * x
        add_mean_slope(self, sparse_rows(self, x.size), 0, self.y.size, x, g)
        return g


def slope_of_all(A, y, x):
    """The gradient of the mean loss of all rows of A, dense or sparse."""
    return -(A.T @ (y / (1 + np.exp(np.clip(y * (A @ x), -700, 700))))) / A.shape[0]


def build_hessian(A: "np.ndarray | csr_array", ridge: float, x: np.ndarray) -> "np.ndarray | LinearOperator":
    """Return the Hessian of f at x; an operator if there are many columns."""
    from scipy.sparse.linalg import LinearOperator

    m, n = A.shape
    p = 1 / (1 + np.exp(np.clip(-(A @ x), -700, 700)))
    weight = p * (1 - p) / m
    if n > 1000:
        return LinearOperator((n, n), matvec=lambda v: A.T @ (weight * (A @ v)) + ridge * v)
    gram = (A.T * weight) @ A if isinstance(A, np.ndarray) else (A.T @ A.multiply(weight[:, None])).toarray()
    return gram + ridge * np.eye(n)


def logistic_minimiser(A, y, ridge):
    """The minimiser, and the gradient there, of a dense or a sparse A."""

    def slope(x):
        return slope_of_all(A, y, x) + ridge * x

    def hessian(x):
        return build_hessian(A, ridge, x)

    x = newton(slope, np.zeros(A.shape[1]), hessian)
    x = refine_minimiser(slope, x, ridge, hessian)
    return x, slope(x)

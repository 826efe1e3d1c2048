"""Robust regression whose rows are dealt to n nodes: the loss of a row is r**2 / (1 + r**2) at its residual r = <a, x> - y.

It is smooth, bounded and not convex: a row that is far off pulls hardly at all. Everything that a proof without convexity needs is
known at every x.
"""

from typing import NamedTuple

import numpy as np

from .._support import _checks
from ._parts.dealt_rows import DealtRows
from ._parts.limits import check_entries, check_workers
from ._parts.spectral import compute_squared_norm
from ._parts.uneven_rows import UnevenRows, bound_rows, is_even, refuse_subclass
from .builders import builder
from .own import problem
from .rows import DenseRows, SparseRows, row_times, rows_of
from .splits import order_rows

STEEPEST = 27 / 64  # the largest square of the loss's derivative, at r**2 = 1/3


class _Fields(NamedTuple):
    rows: tuple
    y: np.ndarray
    nodes: int
    samples: int
    minimiser: np.ndarray
    L: float
    noise: float
    node_L: float
    heterogeneity: float
    strength: float = 0.0  # there is no penalty


@problem
class DecentralisedRobust(DealtRows, _Fields):
    """A nonconvex test problem for several workers: regression that resists outliers.
    Regression with the loss r**2 / (1 + r**2) of Geman and McClure; node i holds the rows i m, ..., (i + 1) m - 1.

    Made by ``from_data(X, y, nodes)`` or ``planted(rng, nodes, dim)``.

    Attributes
    ----------
    rows, y, nodes, samples
        As of `DecentralisedLogistic`.
    minimiser : array
        x* where the data are planted without outliers, noise and spread, so that f(x*) = 0; else empty.
    L, mu : float
        L is the largest smoothness constant of one sample's loss, 2 max |a|**2 over the rows a (K in Assumption 3 of
        Reisizadeh et al.). mu is 0.
    node_L : float
        Every f_i has a gradient with this Lipschitz constant: max_i 2 |A_i|**2 / m, never more than L. Their Theorem 2 holds with this as K.
    noise : float
        At every x and node, the gradients of the node's rows have at most this variance: (27/64) max_i mean_j |a_ij|**2.
    heterogeneity : float
        At every x, mean_i |grad f_i(x) - grad f(x)|**2 is at most this: (27/64) mean_i |A_i|**2 / m.

    Notes
    -----
    With u = r**2 the derivatives of the loss are 2 r / (1 + u)**2, whose square is largest, 27/64, at u = 1/3, and
    (2 - 6 u) / (1 + u)**3, which lies between -1/2 (at u = 1) and 2 (at u = 0). So a row's gradient is at most sqrt(27/64) |a| long, and
    its Hessian has one eigenvalue that is not 0, in [-|a|**2 / 2, 2 |a|**2]. A node's gradient is A_i' v / m with |v_j|**2 <= 27/64,
    at most sqrt((27/64) / m) |A_i| long; and a variance is at most a mean square.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.DecentralisedRobust.from_data([[1.0], [2.0]], [0.0, 2.0], nodes=2)
    >>> problem.L, problem.noise, problem.mu, round(dq.problems.value(problem, [1.0]), 6)
    (8.0, 1.6875, 0.0, 0.25)
    """

    __slots__ = ()
    lowest = 0.0  # no value of f is below

    def loss(self, t, y):
        r = t - y
        return 1.0 - 1.0 / (1.0 + r * r)

    def slope(self, t, y):
        r = t - y
        return 2.0 * r / (1.0 + r * r) ** 2

    @classmethod
    @builder()
    def from_data(cls, X, y, nodes, rng=None, *, scale=1.0, deal=None, sizes=None, concentration=None):
        """Split the rows of X, shape (rows, dim) dense or scipy.sparse, with targets y, over the nodes.

        No row is dropped. Nodes of different sizes are weighted as in ``DecentralisedLogistic.from_data``.

        Parameters
        ----------
        nodes : int
            n, at most the number of rows.
        rng : numpy.random.Generator, optional
            Shuffles the rows first; they are dealt in storage order unless it is given.
        scale : float
            How large a residual counts as one: rows and targets are divided by it.
        deal, sizes, concentration : optional
            How the rows are split; see `split_rows`.
        """
        scale = _checks.positive(scale, "scale")
        X = X if hasattr(X, "tocsr") else _checks.matrix(X, "X")
        y = _checks.vector(y, "y", X.shape[0]).astype(np.float64)
        order, starts = order_rows(y, nodes, rng, deal, sizes, concentration)
        rows, y = rows_of(X / scale, order), y[order] / scale
        if is_even(starts):
            return cls._of(rows, y, int(starts[1]), np.empty(0))
        refuse_subclass(cls, DecentralisedRobust)
        return _build_uneven(rows, y, starts)

    @classmethod
    def planted(cls, rng, nodes, dim, samples=20, *, outliers=0.0, noise=0.0, spread=0.0, size=1.0):
        """Gaussian rows and a point that explains them, but for outliers, noise and the nodes' own opinions.

        Parameters
        ----------
        rng : numpy.random.Generator
        nodes, dim, samples : int
            n, d and m. Rows have the mean square length 1.
        outliers : float
            The chance that a target is drawn anew, as far off as the others are spread.
        noise : float
            Standard deviation of what is added to every target.
        spread : float
            How far a node's own point lies from the common one, in a random direction.
        size : float
            The length of the common point is size sqrt(dim): larger residuals, at 0, than `size` are rare.

        Examples
        --------
        >>> import dqlab as dq
        >>> problem = dq.problems.DecentralisedRobust.planted(dq.stream(0, "problem"), nodes=4, dim=3)
        >>> dq.problems.value(problem, problem.minimiser), dq.problems.value(problem, [0.0, 0.0, 0.0]) > 0.1
        (0.0, True)
        """
        rng = _checks.generator(rng, "rng")
        nodes, dim = check_workers(nodes, "nodes"), _checks.integer(dim, "dim", 1)
        samples, size = _checks.integer(samples, "samples", 1), _checks.positive(size, "size", zero=True)
        check_entries("nodes, samples, dim", nodes, samples, dim)
        noise, spread = _checks.positive(noise, "noise", zero=True), _checks.positive(spread, "spread", zero=True)
        outliers = _checks.positive(outliers, "outliers", zero=True)
        if outliers > 1:
            raise ValueError(f"outliers: expected a share from 0 to 1, got {outliers}")
        centre, ways = (rng.standard_normal(shape) for shape in (dim, (nodes, dim)))
        centre *= size * np.sqrt(dim) / np.linalg.norm(centre)
        points = centre + spread * ways / np.linalg.norm(ways, axis=1, keepdims=True)
        A = rng.standard_normal((nodes, samples, dim)) / np.sqrt(dim)
        y = np.einsum("ijk,ik->ij", A, points)
        y = np.where(rng.random(y.shape) < outliers, size * rng.standard_normal(y.shape), y)
        y = y + noise * rng.standard_normal(y.shape)
        known = centre if outliers == noise == spread == 0 else np.empty(0)
        rows = DenseRows(A.reshape(-1, dim))
        # the targets as the verbs compute them, so that f is 0 at the planted point and not a rounding error
        y = np.array([row_times(rows, r, centre) for r in range(y.size)]) if known.size else y.ravel()
        return cls._of(rows, y, samples, known)

    @classmethod
    def _of(cls, rows, y, m, minimiser):
        """The problem of these rows, m a node, with its constants."""
        from scipy.sparse.linalg import norm as sparse_norm

        A, dense = rows.matrix(), isinstance(rows, DenseRows)
        squares = np.einsum("rc,rc->r", A, A) if dense else sparse_norm(A, axis=1) ** 2
        parts = [A[first : first + m] for first in range(0, y.size, m)]
        tops = np.array([np.linalg.norm(part if dense else part.toarray(), 2) ** 2 for part in parts])
        noise = STEEPEST * float(squares.reshape(-1, m).mean(axis=1).max())
        L, node_L = 2 * float(squares.max()), 2 * float(tops.max()) / m
        return cls(rows, y, len(parts), m, minimiser, L, noise, node_L, STEEPEST * float(tops.mean()) / m)


class _UnevenFields(NamedTuple):
    rows: tuple
    y: np.ndarray
    nodes: int
    samples: int
    minimiser: np.ndarray
    L: float
    noise: float
    node_L: float
    heterogeneity: float
    strength: float
    starts: np.ndarray


@problem
class UnevenRobust(UnevenRows, _UnevenFields, DecentralisedRobust):  # type: ignore[misc]  # one more field
    """A `DecentralisedRobust` whose node k holds the rows ``starts[k]:starts[k + 1]``."""

    __slots__ = ()


def _build_uneven(rows: DenseRows | SparseRows, y: np.ndarray, starts: np.ndarray) -> UnevenRobust:
    """Build the problem with the constants of `DecentralisedRobust`, each scaled by the factors of the nodes."""
    A, sizes = rows.matrix(), np.diff(starts)
    largest, variance = bound_rows((A * A).sum(axis=1), starts)
    norms = np.array([compute_squared_norm(A[first : first + size]) for first, size in zip(starts, sizes)])
    node_L = 2 * float(norms.max() / sizes.mean())
    heterogeneity = STEEPEST * float((sizes * norms).mean() / sizes.mean() ** 2)
    constants = 2 * largest, STEEPEST * variance, node_L, heterogeneity
    return UnevenRobust(rows, y, sizes.size, int(sizes.min()), np.empty(0), *constants, 0.0, starts)

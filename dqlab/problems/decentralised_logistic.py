"""Logistic regression whose rows are dealt to n nodes: the loss of a row is log(1 + exp(-y <a, x>)) + strength |x|^2 / 2."""

from typing import NamedTuple

import numpy as np

from .._support import _checks
from ._parts.dealt_rows import DealtRows
from ._parts.row_averages import add_average_gradient, average_loss, register_row_by_row
from ._parts.uneven_rows import UnevenRows, bound_rows, is_even, refuse_subclass
from ._solver import solve_regression
from .builders import builder
from .logistic import LogisticLoss, add_in_blocks, average_in_blocks, average_logistic
from .own import problem
from .rows import DenseRows, checked_labels, rows_of
from .splits import order_rows


class _Fields(NamedTuple):
    rows: tuple
    y: np.ndarray
    nodes: int
    samples: int
    strength: float
    minimiser: np.ndarray
    L: float
    noise: float


@problem
class DecentralisedLogistic(LogisticLoss, DealtRows, _Fields):
    """Logistic regression over several workers, with a choice of how the rows are split.
    l2-regularised logistic regression; node i holds the rows i m, ..., (i + 1) m - 1, dense or sparse (CSR).

    Made by ``from_data(X, y, nodes, strength)``.

    Attributes
    ----------
    rows, y : DenseRows or SparseRows, and array
        The data in the order of the nodes, labels -1 and +1.
    nodes, samples : int
        n, and m rows per node.
    minimiser : array
        x*, as for `Logistic`. ``from_data`` leaves it empty if strength = 0.
    L : float
        The largest smoothness constant of one sample's loss: max |a|**2 / 4 + strength over the rows a (K in
        Assumption 3 of Reisizadeh et al.). That of f itself can be much smaller; see `dqlab.problems.smoothness`.
        ``Logistic(X, y, workers=n)`` stores that of f instead.
    mu : float
        The strong convexity, which is `strength`, the weight of the l2 penalty.
    noise : float
        A bound on the variance of one sample's gradient at every x (gamma**2 in their Assumption 4): the largest mean
        of |a|**2 over a node's rows.

    Examples
    --------
    >>> import dqlab as dq
    >>> X, y = [[1.0], [2.0], [-1.0], [0.0]], [1.0, -1.0, 1.0, 1.0]
    >>> problem = dq.problems.DecentralisedLogistic.from_data(X, y, nodes=2, strength=0.5)
    >>> problem.nodes, problem.samples, problem.L, problem.mu, problem.noise
    (2, 2, 1.5, 0.5, 2.5)
    """

    __slots__ = ()

    def __init_subclass__(cls, **options: object) -> None:
        super().__init_subclass__(**options)
        if cls.__module__ != __name__:  # a user's subclass may have another loss
            register_row_by_row(cls)

    @property
    def convexity(self) -> str:
        """Strongly convex with a penalty, and convex without."""
        return "strongly convex" if self.strength > 0 else "convex"

    @classmethod
    @builder(strength_is_ridge=True)
    def from_data(cls, X, y, nodes, strength, rng=None, *, deal=None, sizes=None, concentration=None):
        """Split the rows of X, shape (rows, dim) dense or scipy.sparse, with labels y in {-1, +1} or {0, 1}, over the nodes.

        No row is dropped, and f is the mean loss over all rows plus the penalty. If the nodes' sizes differ, each
        multiplies its mean loss by its size over the mean size; `L` and `noise` include these factors, `samples` is
        the smallest size, and node k holds the rows ``starts[k]:starts[k + 1]``.

        Parameters
        ----------
        nodes : int
            n, at most the number of rows.
        strength : float
            The weight of the l2 penalty, at least 0; with 0 the minimiser is not looked for, since there may be none.
        rng : numpy.random.Generator, optional
            For the deals that draw.
        deal : {"storage", "shuffled", "label", "dirichlet", "iid"}
            In storage order, as Reisizadeh et al. do (the default without `rng`); shuffled (the default with `rng`); sorted
            by label; with Dirichlet label proportions; or drawn with replacement. See `split_rows`.
        sizes : array, shape (nodes,), optional
            Row counts, or fractions that sum to 1.
        concentration : float, optional
            Of the Dirichlet distribution, 0.5 by default. The smaller it is, the more the nodes differ.

        Examples
        --------
        >>> import numpy as np
        >>> import dqlab as dq
        >>> X = np.random.default_rng(0).standard_normal((103, 5))
        >>> y = np.sign(X[:, 0])
        >>> split = dq.problems.DecentralisedLogistic.from_data
        >>> whole = split(X, y, nodes=1, strength=0.1)
        >>> skewed = split(X, y, nodes=20, strength=0.1, rng=dq.stream(0, "split"), deal="dirichlet", concentration=0.3)
        >>> skewed.nodes, int(skewed.starts[-1]), bool(np.allclose(skewed.minimiser, whole.minimiser))
        (20, 103, True)
        """
        strength = _checks.positive(strength, "strength", zero=True)
        X = X if hasattr(X, "tocsr") else _checks.matrix(X, "X")
        y = checked_labels(y, X.shape[0])
        order, starts = order_rows(y, nodes, rng, deal, sizes, concentration)
        samples = int(np.diff(starts).min())
        rows, y = rows_of(X, order), y[order]
        minimiser = solve_regression(average_logistic(rows.matrix(), y, strength)) if strength else np.empty(0)
        squares = square_rows(rows)
        if not is_even(starts):
            refuse_subclass(cls, DecentralisedLogistic)
            largest, noise = bound_rows(squares, starts)
            return UnevenLogistic(rows, y, nodes, samples, strength, minimiser, largest / 4 + strength, noise, starts)
        noise = float(squares.reshape(nodes, -1).mean(axis=1).max())
        return cls(rows, y, nodes, samples, strength, minimiser, float(squares.max()) / 4 + strength, noise)


def square_rows(rows) -> np.ndarray:
    """The squared norm of every row."""
    A = rows.matrix()
    return np.einsum("rc,rc->r", A, A) if isinstance(rows, DenseRows) else np.asarray(A.power(2).sum(axis=1)).ravel()


def bound_samples(problem: DecentralisedLogistic) -> float:
    """The largest smoothness constant of one sample's loss, whatever the field L holds."""
    squares = square_rows(problem.rows)
    largest = bound_rows(squares, problem.starts)[0] if hasattr(problem, "starts") else squares.max()
    return float(largest) / 4 + problem.strength


average_loss.register(DecentralisedLogistic)(average_in_blocks)
add_average_gradient.register(DecentralisedLogistic)(add_in_blocks)


class _UnevenFields(NamedTuple):
    rows: tuple
    y: np.ndarray
    nodes: int
    samples: int
    strength: float
    minimiser: np.ndarray
    L: float
    noise: float
    starts: np.ndarray


@problem
class UnevenLogistic(UnevenRows, _UnevenFields, DecentralisedLogistic):
    """A `DecentralisedLogistic` whose node k holds the rows ``starts[k]:starts[k + 1]``."""

    __slots__ = ()

"""The problem that an estimator minimises: a linear model of standardised rows, which several workers hold.

Its time goes into two matrix products, so it is plain NumPy, and a first fit compiles nothing for it.
"""

from __future__ import annotations

import functools
from typing import NamedTuple

import numpy as np

from ..problems._parts.spectral import compute_squared_norm
from ..problems._solver.losses import LOGISTIC, SQUARES, Matrix, RowFunction
from ..problems.decorator import problem
from ..problems.verbs import Smooth
from ..protocols import Vector
from ..streams import key


class Family(NamedTuple):
    """Functions of the scores and the targets, both of shape (outputs, rows)."""

    value: RowFunction
    slope: RowFunction
    curvature: float  # the largest


def evaluate_softmax(scores: np.ndarray, targets: np.ndarray) -> np.ndarray:
    shifted = scores - scores.max(axis=0)
    return np.log(np.exp(shifted).sum(axis=0)) - (shifted * targets).sum(axis=0)


def compute_softmax(scores: np.ndarray) -> np.ndarray:
    odds = np.exp(scores - scores.max(axis=0))
    return odds / odds.sum(axis=0)


FAMILIES = {
    "squares": Family(SQUARES.value, SQUARES.slope, 1.0),
    "logistic": Family(LOGISTIC.value, LOGISTIC.slope, 0.25),  # targets -1 and +1
    "softmax": Family(evaluate_softmax, lambda scores, targets: compute_softmax(scores) - targets, 0.5),  # one-hot
}


class _Fields(NamedTuple):
    family: str
    sites: tuple[tuple[Matrix, np.ndarray], ...]  # each worker's rows, and their targets of shape (outputs, rows)
    ridge: np.ndarray  # one number per weight


@problem(compiled=False)
class Linear(Smooth, _Fields):
    """The mean loss of all rows plus ``ridge @ x**2 / 2``, where x lists the weights of one output after another.

    A worker's function is the sum of its rows' losses over the workers' mean number of rows, plus the whole penalty.
    It has no minimiser, so that no method can read one.
    """

    __slots__ = ()
    dim = property(lambda self: self.ridge.size)
    workers = property(lambda self: len(self.sites))
    samples = property(lambda self: int(self.worker_samples.min()))
    mu = property(lambda self: float(self.ridge.min()))
    convexity = property(lambda self: "strongly convex" if self.mu > 0 else "convex")
    noise = np.nan

    @functools.cached_property
    def worker_samples(self) -> np.ndarray:
        return np.array([A.shape[0] for A, _ in self.sites])

    @functools.cached_property
    def mean_rows(self) -> float:
        return float(self.worker_samples.mean())

    @functools.cached_property
    def worker_L(self) -> np.ndarray:
        norms = np.array([compute_squared_norm(A) for A, _ in self.sites])
        return FAMILIES[self.family].curvature * norms / self.mean_rows + self.ridge.max()

    @property
    def L(self) -> float:
        """The mean of the workers' constants, which is what they can know without pooling their rows."""
        return float(self.worker_L.mean())

    @functools.cached_property
    def transposed(self) -> list[Matrix]:
        """Transposing a sparse matrix takes as long as a product with a small one."""
        return [A.T for A, _ in self.sites]

    def worker_value(self, k: int, x: Vector) -> float:
        A, targets = self.sites[k]
        losses = FAMILIES[self.family].value(compute_scores(A, x), targets)
        return float(losses.sum() / self.mean_rows + (self.ridge * x) @ x / 2)

    def worker_gradient(self, k: int, x: Vector) -> Vector:
        A, targets = self.sites[k]
        slopes = FAMILIES[self.family].slope(compute_scores(A, x), targets)
        return (self.transposed[k] @ slopes.T).T.ravel() / self.mean_rows + self.ridge * x

    def sample_gradient(self, k: int, x: Vector, size: int, rng: np.random.Generator, out: Vector) -> None:
        A, targets = self.sites[k]
        rows = np.random.default_rng(key(rng)).integers(A.shape[0], size=size)
        batch = A[rows]
        slopes = FAMILIES[self.family].slope(compute_scores(batch, x), targets[:, rows])
        out[:] = np.ravel(slopes @ batch) * A.shape[0] / self.mean_rows / size + self.ridge * x if size else 0.0


def compute_scores(A: Matrix, x: Vector) -> np.ndarray:
    """Shape (outputs, rows), in which sums over the outputs are fast."""
    return np.ascontiguousarray((A @ x.reshape(-1, A.shape[1]).T).T)

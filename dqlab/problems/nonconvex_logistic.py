"""Logistic regression over n workers with the nonconvex penalty strength sum_j x_j^2 / (1 + x_j^2)."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike

from .._jit._generic import jit
from .._support import _checks
from ..protocols import Vector
from .builders import builder
from .decentralised import sample_gradient, worker_gradient, worker_value
from .decentralised_logistic import DecentralisedLogistic
from .own import problem
from .verbs import Problem, gradient, value

PENALTY_CURVATURE = 2.0  # the second derivative of t^2 / (1 + t^2) lies in [-1/2, 2]


class _Fields(NamedTuple):
    unpenalised: DecentralisedLogistic
    strength: float
    nodes: int
    samples: int
    dim: int
    minimiser: np.ndarray


@problem
class NonconvexLogistic(Problem, _Fields):
    """The nonconvex test problem of the EF21 papers: the mean logistic loss plus ``strength * sum(x**2 / (1 + x**2))``.

    Made by ``from_data(X, y, nodes, strength)``. Every worker has its own rows and the whole penalty. The minimiser
    is unknown, so compare methods by the norm of the gradient.

    Attributes
    ----------
    unpenalised : DecentralisedLogistic
        The same data and split without a penalty.
    L : float
        A bound for every single sample. Step sizes need `smoothness` and `worker_smoothness`, which are those of
        `unpenalised` plus twice the strength.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> X, y = np.diag([4.0, 2.0, 2.0, 2.0]), [1, -1, 1, -1]
    >>> problem = dq.problems.NonconvexLogistic.from_data(X, y, nodes=2, strength=0.1)
    >>> problem.convexity, dq.problems.smoothness(problem), dq.problems.worker_smoothness(problem)
    ('nonconvex', 1.2, array([2.2, 0.7]))
    """

    __slots__ = ()
    mu = 0.0
    convexity = "nonconvex"

    @classmethod
    @builder()
    def from_data(
        cls,
        X: ArrayLike,
        y: ArrayLike,
        nodes: int,
        strength: float,
        rng: np.random.Generator | None = None,
        *,
        deal: str | None = None,
        sizes: ArrayLike | None = None,
        concentration: float | None = None,
    ) -> NonconvexLogistic:
        """Split the rows of X, dense or scipy.sparse, with labels y in {-1, +1} or {0, 1}, over the nodes.

        `strength` is the weight of the penalty, at least 0. The other arguments are those of
        `DecentralisedLogistic.from_data`.
        """
        strength = _checks.positive(strength, "strength", zero=True)
        loss = DecentralisedLogistic.from_data(
            X, y, nodes, 0.0, rng, deal=deal, sizes=sizes, concentration=concentration
        )
        return cls(loss, strength, loss.nodes, loss.samples, loss.dim, np.empty(0))

    @property
    def L(self) -> float:
        """A smoothness constant of every sample's loss plus the penalty."""
        return self.unpenalised.L + PENALTY_CURVATURE * self.strength

    @property
    def noise(self) -> float:
        """A bound on the variance of one sample's gradient."""
        return self.unpenalised.noise

    def value(self, x: Vector) -> float:
        return value(self.unpenalised, x) + evaluate_penalty(self.strength, x)

    def gradient(self, x: Vector) -> Vector:
        g = gradient(self.unpenalised, x)
        add_penalty_gradient(self.strength, x, g)
        return g

    def worker_value(self, k: int, x: Vector) -> float:
        return worker_value(self.unpenalised, k, x) + evaluate_penalty(self.strength, x)

    def worker_gradient(self, k: int, x: Vector) -> Vector:
        g = worker_gradient(self.unpenalised, k, x)
        add_penalty_gradient(self.strength, x, g)
        return g

    def sample_gradient(self, i: int, x: Vector, size: int, rng: np.random.Generator, out: Vector) -> None:
        sample_gradient(self.unpenalised, i, x, size, rng, out)
        if size > 0:
            add_penalty_gradient(self.strength, x, out)


@jit
def evaluate_penalty(strength: float, x: Vector) -> float:
    """Return strength sum_j x_j^2 / (1 + x_j^2)."""
    total = 0.0
    for j in range(x.size):
        square = x[j] * x[j]
        total += square / (1.0 + square)
    return strength * total


@jit
def add_penalty_gradient(strength: float, x: Vector, out: Vector) -> None:
    """Add the gradient of the penalty to `out`."""
    for j in range(x.size):
        denominator = 1.0 + x[j] * x[j]
        out[j] += 2.0 * strength * x[j] / (denominator * denominator)

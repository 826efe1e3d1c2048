"""Nesterov's chain, the instance of Lemma C.2 of Lin et al.: what no gradient method can solve quickly."""

import math
from typing import NamedTuple

import numpy as np

from .._support import _checks
from .._support._guesses.calls import explain_errors
from ._parts.limits import check_entries
from .own import problem
from .verbs import Smooth


class _Fields(NamedTuple):
    stiffness: float
    last: float
    pull: float
    minimiser: np.ndarray
    L: float
    mu: float


@problem
class NesterovChain(Smooth, _Fields):
    """The quadratic on which no gradient method is fast; made by `nesterov_chain`.
    f(x) = stiffness (x^T A x - 2 pull x(1)) / 2 + mu |x|^2 / 2, A tridiagonal with -1 beside a diagonal of 2, 2, ..., last.

    A row of n masses: each is tied to its neighbours and to its own place, and the first is pulled. Made by
    ``nesterov_chain``. A gradient costs O(n). `stiffness` is (L - mu) / 4, and the eigenvalues of a longer and longer chain
    approach L and mu.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.nesterov_chain(L=9.0, mu=1.0, n=3)
    >>> (problem.minimiser / problem.minimiser[0]).tolist(), problem.kappa
    ([1.0, 0.5, 0.25], 9.0)
    """

    __slots__ = ()
    quadratic = True

    @property
    def least_value(self):
        """f(x*)."""
        return -0.5 * self.stiffness * self.pull * float(self.minimiser[0])

    def gradient(self, x):
        n, stiff, diagonal = x.size, self.stiffness, 2 * self.stiffness + self.mu
        g = np.empty(n)
        g[0] = diagonal * x[0] - stiff * (x[1] + self.pull)
        for i in range(1, n - 1):
            g[i] = diagonal * x[i] - stiff * (x[i - 1] + x[i + 1])
        g[n - 1] = (self.last * stiff + self.mu) * x[n - 1] - stiff * x[n - 2]
        return g

    def value(self, x):
        n, squared = x.size, 0.0
        tension = x[0] * (x[0] - 2 * self.pull) + (self.last - 1) * x[n - 1] ** 2
        for i in range(n - 1):
            tension += (x[i] - x[i + 1]) ** 2
        for i in range(n):
            squared += x[i] * x[i]
        return 0.5 * (self.stiffness * tension + self.mu * squared)


@explain_errors
def nesterov_chain(L, mu, n, *, distance=1.0):
    """Nesterov's chain, the instance of Lemma C.2 of Lin et al., cut to n coordinates without moving its minimiser.

    On the infinite chain x*(i) is proportional to q^i with q = sigma_HB = (sqrt(kappa) - 1) / (sqrt(kappa) + 1). The last
    diagonal entry here is 2 - q instead of 2: exactly what the rest of the infinite chain, at its minimiser, exerts. So x*
    keeps its first n coordinates and the Hessian its bounds mu and L.

    From x_0 = 0 a gradient method moves one more coordinate a step, which is why it cannot be fast. What the cut costs:
    ``theory.lin.nesterov_chain_distance``; as long as t stays well below n, next to nothing.

    Parameters
    ----------
    L, mu, n : float, float and int
        L > mu > 0, and at least 2 coordinates.
    distance : float
        |x*|, the distance from the starting point 0.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> problem = dq.problems.nesterov_chain(L=100.0, mu=1.0, n=60)
    >>> run = dq.algorithms.gd(problem, steps=30, record="iterates")
    >>> int(np.count_nonzero(run.iterates[7])), bool(run.distance[7] >= dq.theory.lin.nesterov_distance(7, 100.0))
    (7, True)
    """
    L, mu = _checks.positive(L, "L"), _checks.positive(mu, "mu")
    if L <= mu:
        raise ValueError(f"L: expected L > mu = {mu}, got {L}")
    n, distance = _checks.integer(n, "n", 2), _checks.positive(distance, "distance")
    check_entries("n", n)
    q = (math.sqrt(L / mu) - 1) / (math.sqrt(L / mu) + 1)
    shape = q ** np.arange(n)
    minimiser = shape * (distance / np.linalg.norm(shape))
    return NesterovChain((L - mu) / 4, 2 - q, float(minimiser[0]) / q, minimiser, L, mu)

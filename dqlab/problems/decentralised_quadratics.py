"""Quadratics that n nodes hold: f_i(x) = mean_j (x - c_ij)' A_i (x - c_ij) / 2 with diagonal A_i. Everything about them is known."""

from typing import NamedTuple

import numpy as np

from .._jit._generic import jit
from .._support import _checks
from ..streams import key
from ._parts.limits import check_entries, check_workers
from .decentralised import draw
from .own import problem
from .verbs import Smooth


class _Fields(NamedTuple):
    curvatures: np.ndarray
    centres: np.ndarray
    means: np.ndarray
    offsets: np.ndarray
    mean_curvatures: np.ndarray
    minimiser: np.ndarray
    minimum: float
    L: float
    mu: float
    noise: float
    centre: np.ndarray


@problem
class DecentralisedQuadratics(Smooth, _Fields):
    """A test problem for several workers whose constants, noise and minimiser are all known.
    A quadratic for every sample: the loss of sample j of node i is (x - c_ij)' A_i (x - c_ij) / 2, A_i diagonal.

    Parameters
    ----------
    curvatures : array, shape (nodes, dim)
        The diagonals of A_1, ..., A_n, all positive.
    centres : array, shape (nodes, samples, dim)
        c_ij.
    noise : float, optional
        gamma**2 of Assumption 4, where it is known of the population. Left out, the largest of `node_noise`.
    centre : array, shape (dim,), optional
        The minimiser of the expected risk, where all nodes draw from one population.

    Attributes
    ----------
    means, offsets : array, shapes (nodes, dim) and (nodes,)
        The nodes' minimisers c_i, the means of their centres, and f_i(c_i).
    mean_curvatures : array, shape (dim,)
        The diagonal of A, the mean of the A_i.
    minimiser, minimum : array and float
        x* = A^-1 mean_i A_i c_i, and f(x*).
    L, mu : float
        The largest and the smallest curvature of any node: K and mu of the sample losses (of f they may be closer).

    Notes
    -----
    Assumptions 3-5 of Reisizadeh et al. hold with equality. The noise of a sample's gradient, A_i (c_i - c_ij), does not depend on x.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.DecentralisedQuadratics([[2.0], [1.0]], [[[0.0], [2.0]], [[3.0], [3.0]]])
    >>> problem.nodes, problem.samples, problem.L, problem.mu, problem.noise
    (2, 2, 2.0, 1.0, 4.0)
    >>> round(float(problem.minimiser[0]), 6), round(problem.minimum, 6)
    (1.666667, 1.166667)
    """

    __slots__ = ()
    quadratic = True

    def __new__(cls, curvatures, centres, noise=None, centre=None):
        curvatures = _checks.matrix(curvatures, "curvatures")
        try:
            centres = np.ascontiguousarray(centres, np.float64)
        except (TypeError, ValueError):
            raise TypeError("centres: expected an array, every node with as many samples") from None
        if centres.ndim != 3 or centres.shape[::2] != curvatures.shape or not centres.size:
            nodes, dim = curvatures.shape
            raise ValueError(
                f"centres: expected shape ({nodes}, samples, {dim}), as of curvatures, got {centres.shape}"
            )
        if not np.isfinite(centres).all():
            raise ValueError("centres: expected finite numbers, got NaN or infinity")
        if not (curvatures > 0).all():
            raise ValueError(f"curvatures: expected positive numbers, got {curvatures.min():g}")
        means, spreads = centres.mean(axis=1), centres.var(axis=1)
        offsets, mean_curvatures = 0.5 * (curvatures * spreads).sum(axis=1), curvatures.mean(axis=0)
        minimiser = (curvatures * means).mean(axis=0) / mean_curvatures
        minimum = float((offsets + 0.5 * (curvatures * (means - minimiser) ** 2).sum(axis=1)).mean())
        node_noise = (curvatures**2 * spreads).sum(axis=1)
        noise = float(node_noise.max()) if noise is None else _checks.positive(noise, "noise", zero=True)
        has_no_centre = centre is None or np.shape(centre) == (0,)  # the field holds an empty array in place of None
        centre = np.empty(0) if has_no_centre else _checks.vector(centre, "centre", minimiser.size).astype(np.float64)
        ends = float(curvatures.max()), float(curvatures.min())
        return super().__new__(
            cls, curvatures, centres, means, offsets, mean_curvatures, minimiser, minimum, *ends, noise, centre
        )

    def _list_stale(self, changed: set[str]) -> tuple[str, ...]:
        return ("noise",) if changed & {"curvatures", "centres"} else ()

    @classmethod
    def planted(cls, rng, nodes, dim, samples=10, *, kappa=10.0, spread=0.0, noise=1.0, L=1.0):
        """Nodes whose gradient noise is known exactly: every sample's gradient is off by sqrt(noise), in a random direction.

        The point about which the nodes' minimisers lie is uniform on the cube [-1, 1]**dim.

        Parameters
        ----------
        rng : numpy.random.Generator
        nodes, dim, samples : int
            n, p and m.
        kappa, L : float
            L / mu >= 1, and K of Assumption 3: curvatures go from L / kappa to L in geometric progression.
        spread : float
            0: all nodes draw from one population, as Lemma 1 has it, with its minimiser in `centre`. More: the nodes' own
            populations have their minimisers at this distance from one point, and each its own order of the curvatures.
        noise : float
            gamma**2 >= 0. Of the samples at hand it is a little less, see `node_noise`; 0 of one sample per node.

        Examples
        --------
        >>> import dqlab as dq
        >>> problem = dq.problems.DecentralisedQuadratics.planted(dq.stream(0, "problem"), nodes=5, dim=3, noise=0.25)
        >>> problem.noise, bool((problem.node_noise < 0.25).all()), problem.L, problem.mu
        (0.25, True, 1.0, 0.1)
        """
        rng = _checks.generator(rng, "rng")
        nodes, dim = check_workers(nodes, "nodes"), _checks.integer(dim, "dim", 1)
        samples, kappa = _checks.integer(samples, "samples", 1), _checks.positive(kappa, "kappa")
        check_entries("nodes, samples, dim", nodes, samples, dim)
        spread, noise = _checks.positive(spread, "spread", zero=True), _checks.positive(noise, "noise", zero=True)
        if kappa < 1:
            raise _checks.refuse("kappa", f"expected a condition number >= 1, got {kappa}")
        L = _checks.positive(L, "L")
        curvatures = np.tile(np.geomspace(L, L / kappa, dim), (nodes, 1))
        centre = rng.uniform(-1, 1, dim)
        centres = centre + spread * directions(rng, (nodes, 1, dim))
        if spread:
            curvatures = rng.permuted(curvatures, axis=1)
        centres = centres + np.sqrt(noise) * directions(rng, (nodes, samples, dim)) / curvatures[:, None, :]
        return cls(curvatures, centres, noise, None if spread else centre)

    @property
    def nodes(self):
        """n."""
        return self.centres.shape[0]

    @property
    def samples(self):
        """m."""
        return self.centres.shape[1]

    @property
    def node_noise(self):
        """gamma_i**2 = mean_j |A_i (c_ij - c_i)|**2: b samples with replacement have the variance gamma_i**2 / b, at every x."""
        return (self.curvatures**2 * self.centres.var(axis=1)).sum(axis=1)

    def expected_gradient(self, x):
        """The gradient of the expected risk at x, where all nodes draw from one population (``planted`` without spread)."""
        if not self.centre.size:
            raise ValueError(
                "expected_gradient: the nodes have no population in common; make the problem with spread=0"
            )
        return self.mean_curvatures * (_checks.vector(x, "x", self.dim) - self.centre)

    def value(self, x):
        total = self.minimum
        for c in range(x.size):
            total += 0.5 * self.mean_curvatures[c] * (x[c] - self.minimiser[c]) ** 2
        return total

    def gradient(self, x):
        return self.mean_curvatures * (x - self.minimiser)

    def worker_value(self, k, x):
        total = self.offsets[k]
        for c in range(x.size):
            total += 0.5 * self.curvatures[k, c] * (x[c] - self.means[k, c]) ** 2
        return total

    def worker_gradient(self, k, x):
        return self.curvatures[k] * (x - self.means[k])

    def sample_gradient(self, i, x, size, rng, out):
        gradient_of_draws(self.curvatures[i], self.centres[i], x, size, key(rng), out)

    def sample_gradients(self, X, sizes, rng, out):
        curvatures, centres = self.curvatures, self.centres  # handing on the whole problem costs more than the work
        for i in range(X.shape[0]):
            gradient_of_draws(curvatures[i], centres[i], X[i], sizes[i], key(rng), out[i])


def directions(rng, shape):
    """Random vectors of length 1 along the last axis."""
    gaussian = rng.standard_normal(shape)
    return gaussian / np.linalg.norm(gaussian, axis=-1, keepdims=True)


@jit
def gradient_of_draws(curvature, centres, x, size, draws, out):
    """The mean of the gradients A (x - c) of `size` samples drawn with replacement."""
    samples = centres.shape[0]
    if size == 1 or size > 0 and samples == 1:  # in one pass
        centre = centres[draw(draws, 0, samples)]
        for c in range(x.size):
            out[c] = curvature[c] * (x[c] - centre[c])
        return
    out[:] = 0.0
    if size > 0:
        for k in range(size):
            centre = centres[draw(draws, k, samples)]
            for c in range(x.size):
                out[c] += centre[c]
        for c in range(x.size):
            out[c] = curvature[c] * (x[c] - out[c] * (1.0 / size))

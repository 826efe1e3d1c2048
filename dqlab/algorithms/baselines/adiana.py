"""DIANA with Nesterov's acceleration."""

# In `step`, a `Stepsize` is always a number.
# mypy: disable-error-code="operator"

from typing import NamedTuple

import numpy as np

from ..._jit._arrays import copy_to
from ...problems import batch_size, worker_gradient, workers
from ...protocols import Stepsize
from .._engine.method import method, transmit
from .._engine.traits import Traits
from .._engine.transport.operations import broadcast, coin
from ..constants import Constants
from ..stepsizes import FROM_THEORY, Prescribed, is_theory, require_strong_convexity


@method(traits=Traits(quantizer="unbiased", defaults={"stepsize": "theory"}))
class ADIANA(NamedTuple):
    """Accelerated `DIANA`, for strongly convex problems: Algorithm 2 of Li, Kovalev, Qian and Richtarik (2020).

    In every step a worker sends two messages: its gradients at the extrapolated point x and at an anchor w, each minus
    its memory. With probability p the anchor moves to the iterate y, which a run records. The paper's theta_1, theta_2,
    beta and gamma follow from the parameters below as in its Theorem 4.

    Parameters
    ----------
    stepsize : float
        eta, or ``"theory"`` for that of `dqlab.theory.compressed.adiana`.
    memory, chance : float
        alpha and p in (0, 1]; that theorem's unless given.
    mu : float
        The constant of strong convexity, > 0; the problem's unless given.

    Examples
    --------
    >>> import dqlab as dq
    >>> values = [lambda x: x @ x / 2, lambda x: 2 * (x - 5) @ (x - 5)]
    >>> problem = dq.problems.from_functions(values, [lambda x: x, lambda x: 4 * (x - 5)], dim=3, L=[1, 4], mu=1)
    >>> run = dq.run("ADIANA", problem, dq.quantizers.Natural(3), stepsize="theory", steps=600)
    >>> run.final.round(6)
    array([4., 4., 4.])
    """

    stepsize: Stepsize
    memory: float = FROM_THEORY
    chance: float = FROM_THEORY
    mu: float = FROM_THEORY

    @property
    def _divides_by_stepsize(self) -> bool:
        return True

    def first(self, problem, x0):
        shape = (workers(problem), x0.size)
        return x0, x0, x0, np.zeros(shape), np.zeros(shape), True

    def step(self, problem, t, state, wire):
        y, z, w, h, anchored, moved = state  # `anchored` has the gradients at w, unless w has just `moved`
        K = workers(problem)
        theta = min(0.25, np.sqrt(self.stepsize * self.mu / self.chance))
        gamma = self.stepsize / (2 * (theta + self.stepsize * self.mu))
        x = theta * z + 0.5 * w + (0.5 - theta) * y  # line 3
        g = np.zeros_like(x)
        for k in range(K):
            shift = h[k]
            g += (shift + transmit(wire, t, worker_gradient(problem, k, x) - shift, k)) / K  # lines 5 and 8
            if moved or batch_size(problem) > 0:
                copy_to(worker_gradient(problem, k, w), anchored[k])
            shift += self.memory * transmit(wire, t, anchored[k] - shift, k)  # line 6
        g = broadcast(wire, t, g)
        z = z + gamma * (self.mu * (x - z) - g)  # line 10
        moved = coin(wire, self.chance)
        if moved:
            w = y  # line 11
        return x - self.stepsize * g, z, w, h, anchored, moved

    def prescribe(self, constants: Constants) -> Prescribed:
        """The parameters that ``"theory"`` stands for."""
        from ...theory.compressed import adiana

        declared = constants.mu if constants.convexity == "strongly convex" else 0.0
        if is_theory(self.mu) or is_theory(self.stepsize):
            require_strong_convexity(self, constants.problem, declared, "stepsize and mu")
        mu = declared if is_theory(self.mu) else self.mu
        memory = 1 / (1 + constants.omega) if is_theory(self.memory) else self.memory
        chance = None if is_theory(self.chance) else self.chance
        L = constants.L_max if is_theory(self.stepsize) else mu  # the chance does not depend on L
        rate = adiana(L, mu, 1 / memory - 1, constants.averaging, chance)
        chosen: Prescribed = {"memory": memory, "chance": rate.chance, "mu": mu}
        if not is_theory(self.stepsize):
            return chosen
        largest = 1 / (1 + constants.omega)
        if memory > largest or mu > declared:
            raise ValueError(
                f"stepsize: ADIANA's theorem needs memory <= {largest:.4g} and mu <= {declared:.4g}; leave these out, "
                f"or give a number"
            )
        return {"stepsize": rate.stepsize, **chosen, "theorem": "ADIANA, strongly convex"}

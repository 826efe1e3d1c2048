"""Local steps whose drift is corrected by control variates: ProxSkip, SCAFFOLD and LoCoDL.

The papers have equal workers. Unequal ones have the same step size here, and every mean over workers is weighted.
"""

# In `step`, a `Stepsize` is always a number.
# mypy: disable-error-code="operator"

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from ..._jit._arrays import add_scaled, copy_to
from ..._jit.constructor_errors import name_alias
from ..._support import _checks
from ...problems import local_gradient, worker_weight, workers
from ...protocols import Method, Problem, Quantizer, Stepsize
from ...quantizers import Float32, Identity, relative_variance
from .._engine.method import method, transmit
from .._engine.options.parameters import check_parameters
from .._engine.options.preparation import prepare
from .._engine.traits import Traits
from .._engine.transport.operations import broadcast, coin
from ..constants import Constants
from ..defaults import LOCAL_STEPS, damp_stepsize
from ..stepsizes import FROM_THEORY, Prescribed, is_theory, require_strong_convexity
from .participation import check_participation, choose_workers, needs_full_sum, sum_weighted, sum_weights


@method(traits=Traits(quantizer="unbiased", defaults={"stepsize": "theory"}))
class ProxSkip(NamedTuple):
    """Skip most rounds of communication, without drift: ProxSkip or Scaffnew, Algorithm 2 of Mishchenko, Malinovsky, Stich and Richtarik (2022).

    In every step x_k <- x_k - eta (g_k(x_k) - h_k). Then, with probability p, all models are replaced by their mean x,
    and h_k grows by (p / eta) (x - x_k). A run records the last such mean. Messages are differences from it. The
    theorem is for exact messages: a quantizer's error enters h_k undamped, so a coarse one, with a relative variance
    of about 1 or more, can make the run diverge at any step size. `LoCoDL` is the method for such quantizers.

    Parameters
    ----------
    stepsize : float
        eta, or ``"theory"`` for that of `dqlab.theory.compressed.proxskip`.
    chance : float
        p in (0, 1]; that theorem's unless given.

    Examples
    --------
    >>> import dqlab as dq
    >>> values = [lambda x: x @ x / 2, lambda x: 2 * (x - 5) @ (x - 5)]
    >>> problem = dq.problems.from_functions(values, [lambda x: x, lambda x: 4 * (x - 5)], dim=3, L=[1, 4], mu=1)
    >>> run = dq.run("ProxSkip", problem, stepsize="theory", steps=100)
    >>> run.final.round(6)
    array([4., 4., 4.])
    """

    stepsize: Stepsize
    chance: float = FROM_THEORY

    @property
    def _has_undamped_controls(self) -> bool:
        return True

    @property
    def _divides_by_stepsize(self) -> bool:
        return True

    def first(self, problem, x0):
        shape = (workers(problem), x0.size)
        return x0, np.zeros(shape), np.zeros(shape)

    def step(self, problem, t, state, wire):
        x, moves, h = state  # worker k's model is x + moves[k]
        K = workers(problem)
        for k in range(K):
            copy_to(moves[k] - self.stepsize * (local_gradient(problem, k, x + moves[k]) - h[k]), moves[k])  # line 6
        if not coin(wire, self.chance):
            return x, moves, h
        for k in range(K):
            copy_to(transmit(wire, t, moves[k], k), moves[k])
        gain = self.chance / self.stepsize
        # The h_k sum to 0 unless a broadcast was rounded; subtracting them, as Algorithm 1 does, restores that.
        mean = broadcast(wire, t, (sum_weighted(problem, moves) - sum_weighted(problem, h) / gain) / K)  # line 8
        for k in range(K):
            copy_to(h[k] + gain * (mean - moves[k]), h[k])  # line 12
        return x + mean, np.zeros(moves.shape), h

    def prescribe(self, constants: Constants) -> Prescribed:
        """The chance and the step size that ``"theory"`` stands for."""
        from ...theory.compressed import proxskip

        require_strong_convexity(self, constants.problem, constants.mu_min, "stepsize and chance")
        rate = proxskip(constants.local_L_max, constants.mu_min)
        chance = rate.chance if is_theory(self.chance) else self.chance
        if not is_theory(self.stepsize):
            return {"chance": chance}
        if not all(isinstance(q, (Identity, Float32)) for q in constants.quantizers):
            raise ValueError(
                "quantizer: ProxSkip's theorem needs exact messages; use LoCoDL, or give a number as the stepsize"
            )
        return {"stepsize": rate.stepsize, "chance": chance, "theorem": "ProxSkip, strongly convex"}


Scaffnew = ProxSkip
name_alias(ProxSkip, "Scaffnew")


@method(traits=Traits(quantizer="unbiased", defaults={"local_steps": LOCAL_STEPS, "stepsize": damp_stepsize}))
class SCAFFOLD(NamedTuple):
    """Local steps without client drift: Algorithm 1 of Karimireddy et al. (2020), with option II.

    In every round some workers take H steps y <- y - eta (g_k(y) - c_k + c) from x. Each sends two messages, y - x and
    the change of its control variate c_k. The server broadcasts the changes of x and of c, the mean of all c_k. Unlike
    `LocalSGD`, it has the minimiser as a fixed point where workers differ. One step of a run is one round.

    An unbiased quantizer of relative variance omega multiplies the squared error of c_k by up to omega per round. From
    omega = 1 on, the run can diverge at any step size; `LoCoDL` is the method for such quantizers.

    Parameters
    ----------
    stepsize : float
        eta > 0.
    local_steps, participants, outer_stepsize
        As for `LocalSGD`.
    running_sum : bool
        As for `EF21`.

    Examples
    --------
    >>> import dqlab as dq
    >>> values = [lambda x: x @ x / 2, lambda x: 2 * (x - 5) @ (x - 5)]
    >>> problem = dq.problems.from_functions(values, [lambda x: x, lambda x: 4 * (x - 5)], dim=3, L=[1, 4], mu=1)
    >>> run = dq.run("SCAFFOLD", problem, stepsize=0.05, local_steps=5, steps=100)
    >>> run.final.round(6)
    array([4., 4., 4.])
    """

    stepsize: Stepsize
    local_steps: int
    participants: int | None = None
    outer_stepsize: float = 1.0
    running_sum: bool = False

    @property
    def _has_undamped_controls(self) -> bool:
        return True

    @property
    def _divides_by_stepsize(self) -> bool:
        return True

    def first(self, problem, x0):
        return x0, np.zeros_like(x0), np.zeros((workers(problem), x0.size)), np.zeros_like(x0)

    def step(self, problem, t, state, wire):
        x, c, controls, control_sum = state
        K = workers(problem)
        chosen = choose_workers(wire, K, self.participants)
        total = sum_weights(problem, chosen)
        move = np.zeros_like(x)
        for k in chosen:
            control = controls[k]
            y = x.copy()
            for _ in range(self.local_steps):
                y -= self.stepsize * (local_gradient(problem, k, y) - control + c)  # line 10
            move += transmit(wire, t, y - x, k) / (total / worker_weight(problem, k))
            change = transmit(wire, t, (x - y) / (self.local_steps * self.stepsize) - c, k)  # lines 12 to 14
            control += change
            if self.running_sum:
                add_scaled(worker_weight(problem, k), change, control_sum)
        if needs_full_sum(self.running_sum, t, K, self.participants):
            control_sum = sum_weighted(problem, controls)
        x = x + self.outer_stepsize * broadcast(wire, t, move)  # line 17
        c = c + broadcast(wire, t, control_sum / K - c)
        return x, c, controls, control_sum


def warn_of_variance(name: str, quantizers: Sequence[Quantizer]) -> None:
    """Warn of a quantizer whose error can exceed its input. A single worker's control variate cancels."""
    omega = max((relative_variance(q) for q in quantizers if relative_variance.has(q)), default=0.0)
    if len(quantizers) > 1 and omega >= 1:
        _checks.warn(
            f"quantizer: its relative variance is up to {omega:.3g}, and from 1 on the control variates of {name} "
            f"can diverge at any step size; use a finer quantizer, or LoCoDL, which damps them"
        )


@prepare.register(ProxSkip)
def _prepare_proxskip(method: Method, problem: Problem, quantizers: Sequence[Quantizer], downlink: object) -> object:
    warn_of_variance("ProxSkip", quantizers)
    return check_parameters(method)


@prepare.register(SCAFFOLD)
def _prepare_scaffold(method: Method, problem: Problem, quantizers: Sequence[Quantizer], downlink: object) -> object:
    warn_of_variance("SCAFFOLD", quantizers)
    return check_participation(method, problem, quantizers, downlink)


@method(traits=Traits(quantizer="unbiased", defaults={"stepsize": "theory"}))
class LoCoDL(NamedTuple):
    """Local steps and unbiased compression together: LoCoDL of Condat, Maranjyan and Richtarik (2025).

    Worker k takes steps on its private function from x_k, and all take the same steps on a shared function from y,
    which a run records. With probability p they send Q(x_k - y), and move both models and their control variates
    towards consensus. Here the shared function is (ridge / 2) |x|^2, and the private one is f_k minus that.

    Parameters
    ----------
    stepsize : float
        The paper's gamma, or ``"theory"`` for that of `dqlab.theory.compressed.locodl`.
    chance : float
        p in (0, 1]; that theorem's unless given.
    relaxation : float
        rho in (0, 1]; 1 / (1 + omega / K) unless given.
    memory : float
        The paper's chi / (1 + 2 omega), in (0, 1]; with chi = rho unless given.
    ridge : float
        At least 0; half the workers' strong convexity unless given. It does not change the objective.

    Examples
    --------
    >>> import dqlab as dq
    >>> values = [lambda x: x @ x / 2, lambda x: 2 * (x - 5) @ (x - 5)]
    >>> problem = dq.problems.from_functions(values, [lambda x: x, lambda x: 4 * (x - 5)], dim=3, L=[1, 4], mu=1)
    >>> run = dq.run("LoCoDL", problem, dq.quantizers.Natural(3), stepsize="theory", steps=200)
    >>> run.final.round(6)
    array([4., 4., 4.])
    """

    stepsize: Stepsize
    chance: float = FROM_THEORY
    relaxation: float = FROM_THEORY
    memory: float = FROM_THEORY
    ridge: float = FROM_THEORY

    @property
    def _divides_by_stepsize(self) -> bool:
        return True

    def first(self, problem, x0):
        shape = (workers(problem), x0.size)
        return x0, np.zeros_like(x0), np.zeros(shape) + x0, np.zeros(shape)

    def step(self, problem, t, state, wire):
        y, v, x, u = state
        K = workers(problem)
        for k in range(K):
            copy_to(x[k] - self.stepsize * (local_gradient(problem, k, x[k]) - self.ridge * x[k] - u[k]), x[k])
        y = y - self.stepsize * (self.ridge * y - v)
        if not coin(wire, self.chance):
            return y, v, x, u
        d = np.zeros(x.shape)
        for k in range(K):
            copy_to(transmit(wire, t, x[k] - y, k), d[k])
        gain = self.chance * self.memory / self.stepsize
        imbalance = sum_weighted(problem, u) + K * v  # 0 unless a broadcast was rounded; subtracting it restores that
        mean = broadcast(wire, t, (sum_weighted(problem, d) - imbalance / gain) / (2 * K))
        for k in range(K):
            copy_to(x[k] + self.relaxation * (y + mean - x[k]), x[k])
            copy_to(u[k] + gain * (mean - d[k]), u[k])
        return y + self.relaxation * mean, v + gain * mean, x, u

    def prescribe(self, constants: Constants) -> Prescribed:
        """The parameters that ``"theory"`` stands for."""
        from ...theory.compressed import locodl

        ridge = constants.mu_min / 2 if is_theory(self.ridge) else self.ridge
        if not any(map(is_theory, (self.stepsize, self.chance, self.relaxation, self.memory))):
            return {"ridge": ridge}
        largest = 1 / (1 + constants.omega / constants.weighted_averaging)
        relaxation = largest if is_theory(self.relaxation) else self.relaxation
        safe_memory = relaxation / (1 + 2 * constants.omega)
        memory = safe_memory if is_theory(self.memory) else self.memory
        chosen: Prescribed = {"relaxation": relaxation, "memory": memory, "ridge": ridge}
        if not is_theory(self.stepsize) and not is_theory(self.chance):
            return chosen
        require_strong_convexity(self, constants.problem, constants.mu_min, "stepsize and chance")
        if relaxation > largest or memory > safe_memory or not 0 < ridge < constants.mu_min:
            raise ValueError(
                f"stepsize: LoCoDL's theorem needs relaxation <= {largest:.4g}, memory <= {safe_memory:.4g} and "
                f"0 < ridge < {constants.mu_min:.4g}; leave these out, or give numbers for stepsize and chance"
            )
        L = max(constants.local_L_max - ridge, ridge)
        mu = min(constants.mu_min - ridge, ridge)
        rate = locodl(L, mu, constants.omega, constants.weighted_averaging)
        chance = rate.chance if is_theory(self.chance) else self.chance
        return {"stepsize": rate.stepsize, "chance": chance, **chosen, "theorem": "LoCoDL, strongly convex"}

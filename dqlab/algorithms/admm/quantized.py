"""ADMM with quantized corrections: every worker solves a local problem, and sends how far its solution is from the model.

With exact messages this is Peaceman-Rachford splitting, or FedSplit (Pathak and Wainwright, 2020). The corrections
vanish at the minimiser, so a quantizer needs no memory. `dqlab.theory.compressed.admm` has the theorem.
"""

# In `step`, a `Stepsize` is always a number.
# mypy: disable-error-code="operator"

from collections.abc import Sequence
from typing import NamedTuple, cast

import numpy as np

from ..._jit._arrays import add_scaled
from ...problems import prox, workers
from ...protocols import Problem, Quantizer, Stepsize
from ...protocols.findings import Finding
from ...quantizers._parts.wrapping import is_randomised
from ...quantizers.contractions import find_contraction
from .._engine.method import method, transmit
from .._engine.options.preparation import prepare
from .._engine.options.setting import Outcome, Setting
from .._engine.run import norm
from .._engine.traits import Traits
from .._engine.transport.operations import broadcast
from .._engine.transport.wire import Wire
from ..baselines.participation import check_participation, choose_workers, sum_weighted
from ..constants import Constants, find_variance
from ..stepsizes import FROM_THEORY, THEORY, Prescribed, is_theory
from ._fixed.findings import blame_local_steps, create_residuals, find_failure, is_unsolved, note_residuals
from ._fixed.parameters import choose_parameters, has_batch, read_constants
from ._local.evaluations import require_values
from ._local.lbfgs import Memory
from ._local.local_problems import create_workers, find_correction

# The local error over the correction. With the one-bit code's 0.7, exact messages diverged on quadratics.
QUANTIZED_TOLERANCE = 0.1
LOCAL = ("local_steps", "local_stepsize")

State = tuple[np.ndarray, np.ndarray, Memory]


@method(traits=Traits(quantizer="contraction", proximal=True))
class ADMM(NamedTuple):
    """The alternating direction method of multipliers, with quantized corrections.

    Worker k and the server both hold s_k, and the model x is their mean. In a round the worker finds the minimiser z_k
    of its local problem, f_k(z) + (rho / 2) |z - (2 x - s_k)|^2, and sends q_k = Q(z_k - x). Both ends add 2 theta q_k
    to s_k. One step of a run is one round, and is charged all its gradients. Unequal workers enter the mean by their
    weights. The server broadcasts the change of x.

    By default a worker solves its local problem by L-BFGS, whose memory it keeps from round to round. It checks every
    step by the worker's value, takes at most 50 of them per round, and refuses a gradient that is random. The memory of all workers takes at most 32 MB, or four vectors each if that is more.

    The default step size needs the largest smoothness L of the workers' functions, and their least strong convexity mu.
    `dqlab.theory.compressed.admm` proves convergence for exact local solutions and an unbiased quantizer. With
    inexact solutions or a biased quantizer it is only measured. A run that diverges, stalls or ends above its
    start warns.

    Parameters
    ----------
    stepsize : float
        1 / rho, the same in every round; 1 / sqrt(mu L) unless given.
    local_steps : int, optional
        With this, `local_stepsize` or a run's ``batch``, the workers take gradient steps from their last z_k in place
        of L-BFGS. Their number is then 3 sqrt(L / mu), rounded and at most 1000, unless given.
    local_stepsize : float, optional
        The step size of these steps; 2 / (L + mu + 2 rho) unless given.
    relaxation : float
        theta in (0, 1]. The default is 1 / (1 + omega) for an unbiased quantizer of relative variance omega, and 1 for
        a contraction or any other deterministic quantizer. With exact messages, 1/2 is the textbook's ADMM.
    participants : int, optional
        How many workers, drawn uniformly, take part in a round; all unless given. The others keep their s_k.
    penalty : float
        lambda >= 0: minimise f + lambda |x|_1. The server soft-thresholds the mean by lambda / rho. The run's `loss`
        then includes the penalty, and its `distance` is to the penalised minimiser if the problem knows that of f.

    Examples
    --------
    >>> import dqlab as dq
    >>> values = [lambda x: x @ x / 2, lambda x: 2 * (x - 5) @ (x - 5)]
    >>> problem = dq.problems.from_functions(values, [lambda x: x, lambda x: 4 * (x - 5)], dim=3, L=[1, 4], mu=1)
    >>> run = dq.run("ADMM", problem, dq.quantizers.RandK(1, dim=3), steps=100)
    >>> run.final.round(6)
    array([4., 4., 4.])
    >>> dq.run("ADMM", problem, steps=50, penalty=5.0).final.round(6)
    array([2., 2., 2.])
    """

    stepsize: Stepsize = FROM_THEORY
    local_steps: int | None = None
    local_stepsize: float | None = None
    relaxation: float = FROM_THEORY
    participants: int | None = None
    penalty: float = 0.0

    @property
    def _needs_constant_stepsize(self) -> bool:
        return True

    def first(self, problem: Problem, x0: np.ndarray) -> State:
        memory = create_workers(workers(problem), x0, self.local_steps)
        return x0, memory.point.copy(), memory

    def step(self, problem: Problem, t: int, state: State, wire: Wire) -> State:
        x, s, memory = state
        K = workers(problem)
        chosen = choose_workers(wire, K, self.participants)
        corrections = 0.0
        errors = 0.0
        for k in chosen:
            correction, error = find_correction(
                problem,
                k,
                memory,
                x,
                s[k],
                1 / self.stepsize,
                self.local_steps,
                self.local_stepsize,
                QUANTIZED_TOLERANCE,
            )
            add_scaled(2 * self.relaxation, transmit(wire, t, correction, k), s[k])
            corrections += norm(correction)
            errors += error
        note_residuals(wire.notes, t, corrections / len(chosen), errors / len(chosen))
        model = prox(problem, sum_weighted(problem, s) / K, self.stepsize)
        return x + broadcast(wire, t, model - x), s, memory

    def prescribe(self, constants: Constants) -> Prescribed:
        """The parameters that ``"theory"`` stands for."""
        given = self._asdict()
        if all(given[name] is None for name in LOCAL):
            choose_parameters(constants, given)  # so that a refusal asks only for what L-BFGS needs
        if is_theory(self.stepsize):
            given |= {name: THEORY for name in LOCAL if given[name] is None}
        chosen = choose_parameters(constants, given)
        if is_theory(self.relaxation):
            chosen["relaxation"] = min(map(choose_relaxation, constants.quantizers))
        variances = [read_variance(quantizer) for quantizer in constants.quantizers]
        relaxation = chosen.get("relaxation", self.relaxation)
        is_covered = all(omega is not None and relaxation <= 1 / (1 + omega) for omega in variances)
        return {**chosen, "theorem": "ADMM, exact local solutions" if is_covered else "default of ADMM"}

    def _create_notes(self) -> np.ndarray:
        return create_residuals()

    def _examine(self, setting: Setting, outcome: Outcome, final: np.ndarray, is_diverged: bool) -> Finding | None:
        messages = outcome.ledger["messages"].sum() / workers(setting.problem)
        failure = find_failure(setting, outcome, final, messages, 0.0, is_diverged)
        if failure is None:
            return None
        if self.local_stepsize is not None and is_unsolved(setting):
            return blame_local_steps(failure, setting.problem, cast(float, self.stepsize), self.local_stepsize)
        advice = "give a smaller relaxation"
        if outcome.ledger["encodings"].any() or outcome.ledger["encodings_down"].any():
            advice += " or a finer quantizer"
        text = f"relaxation: {failure.text}; {advice}, or another stepsize, or run admm_adaptive, which needs none"
        return Finding(failure.kind, text)


@prepare.register(ADMM)
def choose_local_solver(admm: ADMM, problem: Problem, quantizers: Sequence[Quantizer], downlink: object) -> object:
    checked = cast(ADMM, check_participation(admm, problem, quantizers, downlink))
    missing = {name: THEORY for name in LOCAL if getattr(checked, name) is None}
    chosen = {}
    if has_batch(problem) or len(missing) == 1:
        chosen = choose_parameters(read_constants(problem), checked._asdict() | missing)
    elif missing:
        require_values(problem)
    return checked._replace(**chosen)  # type: ignore[arg-type]


def read_variance(quantizer: Quantizer) -> float | None:
    """omega of an unbiased quantizer; None if it is biased, or has no known bound."""
    try:
        return find_variance(quantizer)
    except (TypeError, ValueError):
        return None


def choose_relaxation(quantizer: Quantizer) -> float:
    """The default theta for one worker's quantizer."""
    omega = read_variance(quantizer)
    if omega is not None:
        return 1 / (1 + omega)
    if is_randomised(quantizer):  # its variance may be of any size, and then 1 diverges
        try:
            find_contraction(quantizer)
        except ValueError:
            raise ValueError(
                f"relaxation: the default needs the relative variance omega of the random quantizer {quantizer!r}; "
                f"give its class a method relative_variance(self), or give relaxation=, at most 1 / (1 + omega)"
            ) from None
    return 1.0

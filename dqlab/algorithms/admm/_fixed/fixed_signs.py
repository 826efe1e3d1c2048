"""ADMM with a fixed rho, whose messages are the one-bit code of `adaptive`."""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np

from ...._support import _checks
from ....problems import prox, workers
from ....protocols import Problem
from ....protocols.findings import Finding
from ..._engine.method import method
from ..._engine.options.setting import Outcome, Setting
from ..._engine.run import norm
from ..._engine.transport.operations import broadcast
from ..._engine.transport.wire import Wire
from ...adaptive import HALF_AND_DOUBLE, count_step_bits, forward_bits, is_forwarding_shorter, send_signs
from ...baselines.participation import choose_workers, sum_weighted
from ...stepsizes import THEORY
from .._local.evaluations import require_values
from .._local.lbfgs import Memory
from .._local.local_problems import create_workers, find_correction
from .findings import blame_local_steps, create_residuals, find_failure, is_unsolved, note_residuals
from .first_scales import SCALES, measure_scales
from .parameters import choose_parameters, has_batch, read_constants

# A fixed step size over the theorem's. Most tables were fastest at 1.4 to 4, most quadratics at 0.7 to 1.
ONE_BIT_FACTOR = math.sqrt(2)
SIGNS_TOLERANCE = 0.7  # the local error over the correction: only its signs are sent
# With halving and doubling, runs of four equal bits sustain a cycle. With these factors they shrink the increment.
INCREMENT_SHRINKAGE = 0.6
INCREMENT_GROWTH = 1.6

State = tuple[np.ndarray, np.ndarray, Memory, np.ndarray, np.ndarray]


@method
class FixedSigns(NamedTuple):
    """`ADMM` in which every s_k follows s_k + 2 theta (z_k - x) by adaptive delta modulation."""

    local_steps: int | None
    local_stepsize: float | None
    factors: tuple[float, float]  # by which an increment shrinks and grows
    scales: np.ndarray  # one record of `first_scales.SCALES`
    relaxation: float
    participants: int | None
    bits_per_step: float

    def first(self, problem: Problem, x0: np.ndarray) -> State:
        memory = create_workers(workers(problem), x0, self.local_steps)
        s = memory.point.copy()
        return x0, s, memory, np.full(s.shape, self.scales[0]["increment"]), np.zeros(s.shape, np.int64)

    def step(self, problem: Problem, t: int, state: State, wire: Wire) -> State:
        x, s, memory, increments, streaks = state
        K = workers(problem)
        chosen = choose_workers(wire, K, self.participants)
        if t == 0 and (self.scales[0]["rho"] == 0 or self.scales[0]["increment"] == 0):
            measure_scales(problem, wire, chosen, x, self.scales)
            increments.fill(self.scales[0]["increment"])
        rho = self.scales[0]["rho"]
        sent = np.empty((len(chosen), count_step_bits(t, self.bits_per_step)), np.bool_)
        corrections = 0.0
        errors = 0.0
        for row in range(len(chosen)):
            k = chosen[row]
            correction, error = find_correction(
                problem, k, memory, x, s[k], rho, self.local_steps, self.local_stepsize, SIGNS_TOLERANCE
            )
            target = s[k] + 2 * self.relaxation * correction
            send_signs(wire, t, k, self.bits_per_step, self.factors, target, s[k], increments[k], streaks[k], sent[row])
            corrections += norm(correction)
            errors += error
        note_residuals(wire.notes, t, corrections / len(chosen), errors / len(chosen))
        change = prox(problem, sum_weighted(problem, s) / K, 1 / rho) - x
        if is_forwarding_shorter(len(chosen), K, self.bits_per_step, wire.exact_bits * x.size):
            forward_bits(wire, t, sent, K)
        else:
            change = broadcast(wire, t, change)
        return x + change, s, memory, increments, streaks

    def _create_notes(self) -> np.ndarray:
        return create_residuals()

    def _examine(self, setting: Setting, outcome: Outcome, final: np.ndarray, is_diverged: bool) -> Finding | None:
        messages = outcome.ledger["bits_up"].sum() / workers(setting.problem) / max(final.size, self.bits_per_step)
        disturbance = self.scales[0]["increment"] * math.sqrt(final.size)
        failure = find_failure(setting, outcome, final, messages, disturbance, is_diverged)
        if failure is None:
            return None
        if self.local_stepsize is not None and is_unsolved(setting):
            return blame_local_steps(failure, setting.problem, 1 / self.scales[0]["rho"], self.local_stepsize)
        if self.relaxation > 0.5 and self.bits_per_step > final.size:
            name, advice = "relaxation", "leave out relaxation"
        elif self.local_stepsize is not None:
            name, advice = "local_steps", "leave out local_steps, local_stepsize and batch, so that springs are learned"
        else:
            name, advice = "stepsize", "leave out stepsize and increment, so that springs are learned"
        return Finding(failure.kind, f"{name}: {failure.text}; {advice}")


def choose_solver(
    problem: Problem, stepsize: object, local_steps: int | None, local_stepsize: float | None,
    increment: float | None,
) -> tuple[int | None, float | None, tuple[float, float], np.ndarray]:  # fmt: skip
    """The first four fields of `FixedSigns`, and the defaults of those that the user has left out."""
    given: dict[str, float] = {}
    if stepsize is not None:
        given["stepsize"] = _checks.positive(stepsize, "stepsize")
    if local_steps is not None:
        given["local_steps"] = _checks.integer(local_steps, "local_steps", 1)
    if local_stepsize is not None:
        given["local_stepsize"] = _checks.positive(local_stepsize, "local_stepsize")
    if increment is not None:
        increment = _checks.positive(increment, "increment")
    if local_steps is None and local_stepsize is None and not has_batch(problem):
        require_values(problem)
        rho = 1 / given["stepsize"] if given else 0.0
        return None, None, (INCREMENT_SHRINKAGE, INCREMENT_GROWTH), np.array([(rho, increment or 0.0)], SCALES)
    defaults = dict.fromkeys(["stepsize", "local_steps", "local_stepsize"], THEORY)
    given |= choose_parameters(read_constants(problem), {**defaults, **given}, ONE_BIT_FACTOR)
    scales = np.array([(1 / given["stepsize"], increment or 1.0)], SCALES)
    return int(given["local_steps"]), given["local_stepsize"], HALF_AND_DOUBLE, scales

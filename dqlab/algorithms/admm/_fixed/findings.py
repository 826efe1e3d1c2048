"""Tell from a finished run of ADMM whether it diverged or stalled, and which option would help.

At a solution every correction z_k - x and every local error is 0. The model alone shows neither: it can stand still
while the states cycle, or while the local steps oscillate.
"""

from __future__ import annotations

from typing import cast

import numpy as np

from ...._jit._generic import jit
from ....protocols import Problem
from ....protocols.findings import Finding
from ..._engine.assumptions import probe_losses
from ..._engine.options.setting import Outcome, Setting
from .._local.lbfgs import VALUE_ERROR
from .parameters import has_batch, read_constants

PER_OCTAVE = 4  # the rounds are grouped into periods, of which this many double the round's number
PERIODS = 64 * PER_OCTAVE
GROWN = 100  # the corrections of the one-bit code grow only as fast as its increments
LEAST_MESSAGES = 100  # messages per worker, before which a plateau may be the start of a run that converges
SETTLED_RESIDUAL = 1e-5  # of the largest residual; gradients in float32 allow no more
STUCK_FRACTION = 0.9  # a run has stalled if its residual is above this fraction of what it was two octaves ago
MODEL_ROUNDING = 1e-12  # relative to the model: float64's 1e-16, with room for the condition number
UNFINISHED = (
    0.01  # of its way so far: a run is slow if `LEAST_MESSAGES` more corrections could carry it further than this
)
UNSOLVED = 0.1  # a local error above this fraction of the correction can cause the failure
BY_LBFGS = "leave out local_steps and local_stepsize, so that L-BFGS solves them"


def create_residuals() -> np.ndarray:
    """For each period, the largest mean correction and the largest mean local error."""
    return np.zeros((PERIODS, 2))


@jit
def note_residuals(residuals: np.ndarray | None, t: int, correction: float, error: float) -> None:
    if residuals is None:
        return
    period = residuals[int(PER_OCTAVE * np.log2(t + 1))]
    period[0] = max(period[0], correction) if correction < np.inf else np.inf
    period[1] = max(period[1], error) if error < np.inf else np.inf


def find_failure(
    setting: Setting, outcome: Outcome, final: np.ndarray, messages: float, disturbance: float, is_diverged: bool
) -> Finding | None:
    """What happened, without cause or advice.

    `messages` counts whole vectors per worker. The first messages move a run by `disturbance`, even from the minimiser.
    """
    totals = cast(np.ndarray, setting.wire.notes).sum(axis=1)
    totals = totals[totals > 0] if totals.any() else totals
    first = max(totals[0], disturbance)
    last = totals[-2:].max()  # the last period may have a single round
    if last <= MODEL_ROUNDING * np.linalg.norm(final) < np.inf:
        return None
    if is_diverged or last > GROWN * first or last == np.inf:
        return Finding("diverged", "the run diverged")
    is_long = messages >= LEAST_MESSAGES
    is_stuck = last > STUCK_FRACTION * totals[-2 - 2 * PER_OCTAVE : -PER_OCTAVE].max(initial=0.0)
    if is_long and is_stuck and last > SETTLED_RESIDUAL * max(totals.max(), first):
        return Finding("stalled", f"the run stalled or cycles, with residuals of about {last:.1g}")
    travel = max(np.linalg.norm(final - outcome.start), totals.max(), first)
    if is_long and last * LEAST_MESSAGES > UNFINISHED * travel:
        return Finding("stalled", f"the run is slow, and still has residuals of about {last:.1g}")
    if last > SETTLED_RESIDUAL * first and ends_above_start(setting.objective, outcome.start, final):
        return Finding("stalled", "the run ended at a higher loss than its start")
    return None


def ends_above_start(problem: Problem, start: np.ndarray, final: np.ndarray) -> bool:
    """Whether the objective has risen by more than rounding."""
    if np.linalg.norm(final - start) <= MODEL_ROUNDING * np.linalg.norm(start):
        return False
    first, last = probe_losses(problem, [start], final)
    return bool(np.isfinite(first) and not last - first <= VALUE_ERROR * abs(first))


def is_unsolved(setting: Setting) -> bool:
    """Whether the local errors were large beside the corrections, in the last period without an overflow."""
    residuals = cast(np.ndarray, setting.wire.notes)
    rows = residuals[np.isfinite(residuals).all(axis=1) & residuals.any(axis=1)]
    return not rows.size or bool(rows[-1, 1] > UNSOLVED * rows[-1, 0])


def blame_local_steps(failure: Finding, problem: Problem, stepsize: float, local_stepsize: float) -> Finding:
    """The finding for gradient steps that have left the local problems unsolved."""
    event = f"{failure.text}, because the local problems stay unsolved"
    try:
        longest = 2 / (read_constants(problem).local_L_max + 1 / stepsize)
    except ValueError:
        longest = np.nan
    if local_stepsize >= longest:
        text = f"local_stepsize: {event}; give a local_stepsize below 2 / (L + rho) = {longest:.3g}"
    elif has_batch(problem):
        text = f"batch: {event}; give a larger batch, or more local_steps with a smaller local_stepsize"
    elif local_stepsize < longest:
        text = f"local_steps: {event}; give more local_steps"
    else:
        text = f"local_steps: {event}; give more local_steps, with a local_stepsize below 2 / (L + rho)"
    return Finding(failure.kind, text if has_batch(problem) else f"{text}, or {BY_LBFGS}")

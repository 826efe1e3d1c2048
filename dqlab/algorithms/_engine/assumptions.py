"""Tell from a finished run whether its assumptions failed: by clipping, divergence, or a wrong L, x* or f*.

The run stores its `Finding`, and prints what happened.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

import numpy as np

from ..._jit._generic import given_name
from ..._jit.caching.values import is_library
from ..._support import _checks
from ...problems import MeanOfProblems, value
from ...problems._parts.minimiser import read_minimiser
from ...problems.functions import FunctionProblem
from ...problems.minibatches import Minibatches
from ...protocols import Method, Problem
from ...protocols.findings import Finding
from ...quantizers import domain
from .options.fields import Scheduled
from .options.setting import Outcome, Setting
from .rough_minimiser import check_minimiser, is_flat, is_given
from .undershoot import check_minimum, read_minimum

ROUNDING = 1e-10  # relative to the start: float64's 1e-16, with room for the condition number
RESOLUTION = 1e-13  # a step that is this small relative to the iterate changes only its last digits
CONVERGED = 1e-6  # a relative distance which shows that earlier clipping has left no error
PERSISTENT = 0.1  # the fraction of late steps with clipping, above which a method has not recovered
BIAS = 0.02  # the fraction of the summed norms in clipped vectors, above which an average is biased
ESCAPED = 1e3  # first moves, beyond one per step, that noise and momentum do not explain
DIVERGED = ESCAPED**2  # the corresponding growth of a loss
SCATTERED = 10  # the nodes' distance from their mean, relative to its size, at which the mean says nothing about them
SHORTEST_STALL = 20  # steps
PROBES = 2.0 ** np.arange(-9, 2)  # multiples of the way to the minimiser or the start; a cycle may have any size
NOISE_PROBES = 2.0**-16 * np.array([-2, -1, 1, 2])  # so close that their losses differ by little more than rounding
VALUE_ERROR = 1e-6  # relative, of a loss in float32

_is_silent = ContextVar("dqlab_silent_findings", default=False)


@contextmanager
def silence_findings() -> Iterator[None]:
    """For callers that report a finding themselves. Unlike a filter of warnings, this affects only one thread."""
    token = _is_silent.set(True)
    try:
        yield
    finally:
        _is_silent.reset(token)


def report_finding(finding: Finding | None) -> None:
    if finding and not _is_silent.get():
        _checks.finding_handler.get()(finding)


def review_run(
    method: Method, setting: Setting, outcome: Outcome, final: np.ndarray, loss: np.ndarray
) -> Finding | None:
    """Warn of what went wrong in a run, and return that finding; None for a sound run."""
    with np.errstate(all="ignore"):
        finding = examine_run(method, setting, outcome, final, loss)
    is_diverged = finding is not None and finding.kind == "diverged"
    if setting.low_rate and not is_diverged:  # never silenced: the run does not store it, so no caller could report it
        _checks.finding_handler.get()(Finding("low rate", setting.low_rate))
    report_finding(finding)
    return finding


def examine_run(
    method: Method, setting: Setting, outcome: Outcome, final: np.ndarray, loss: np.ndarray
) -> Finding | None:
    stepsize = getattr(method, "stepsize", None)
    if isinstance(method, Scheduled):
        method = method[0]
    is_diverged = has_diverged(setting.objective, stepsize, outcome, final, loss)
    if hasattr(method, "_examine"):  # it sees more than its iterates
        finding = method._examine(setting, outcome, final, is_diverged)
        is_clipped = outcome.ledger["clipped"].any() or outcome.ledger["clipped_down"].any()
        if finding and (finding.kind == "diverged" or not is_clipped):
            return finding
    if is_diverged:
        return Finding("diverged", describe_divergence(method, setting, outcome))
    start, last = (np.reshape(rows, (-1, final.shape[-1])).mean(axis=0) for rows in (outcome.start, final))
    is_penalised = setting.controls.objective is not None  # what the problem knows of its minimum does not apply
    if not is_penalised and not has_reached(outcome, ROUNDING):
        if warning := check_minimiser(setting.problem, outcome.measurements["distance"], start, last):
            return Finding("rough minimiser", warning)
    whole = setting.problem.whole if isinstance(setting.problem, Minibatches) else setting.problem
    if not is_penalised and loss.any() and can_refute_minimum(whole, setting, outcome):
        if undershoot := check_minimum(whole, loss, start, last):
            return undershoot
    if has_harmful_clipping(method, setting, outcome, final):
        return Finding("clipped", describe_clipping(setting, outcome))
    clipped = outcome.ledger["clipped_down"].sum()
    if clipped and not has_reached(outcome, ROUNDING):
        advice = advise_on_downlink(setting)
        return Finding("clipped", f"downlink: {clipped} vectors left its domain and were clipped; {advice}")
    history = loss if loss.any() else outcome.measurements["distance"]  # a loss that was not recorded is 0
    if not is_penalised and may_rely_on_wrong_L(method, setting) and has_stalled(history, outcome):
        if refutation := check_smoothness(setting.problem, final, setting.x0):
            return Finding("stalled", refutation)
    return None


def can_refute_minimum(problem: Problem, setting: Setting, outcome: Outcome) -> bool:
    """Whether a loss below f* would show that f* is wrong, and the check is worth its cost."""
    if hasattr(problem, "domain") and not setting.averages:  # f* is the least value in a set that this run may leave
        return False
    if read_minimum(problem) is not None:
        return True
    if has_reached(outcome, ROUNDING):
        return False
    # The library's own minimisers are exact, and evaluating f there needs a compilation. But users can replace them.
    return is_given(problem) or is_flat(outcome.measurements["distance"])


def has_diverged(problem: Problem, stepsize: object, outcome: Outcome, final: np.ndarray, loss: np.ndarray) -> bool:
    """Whether a run has overflowed, or has ended both far from its start and much worse than it began."""
    if not np.isfinite(final).all():
        return True
    if loss.size and np.isfinite(loss[0]) and not loss[-1] < np.inf:
        return True
    if outcome.ledger["clipped"].any():  # vectors beyond float32 are clipped, and the iterates then grow slowly
        norms = outcome.details["norm"][outcome.details["norm"] != 0]
        if norms.size and not norms[-1] < 1e20 * norms[0]:
            return True
    start = outcome.start.reshape(final.shape)
    bound = bound_travel(stepsize, outcome)
    if np.abs(final - start).max() <= bound:
        return False
    if final.ndim == 1:
        return has_worsened(problem, start, final, loss, bound / ESCAPED)
    mean = final.mean(axis=0)
    is_scattered = np.abs(final - mean).max() > SCATTERED * np.abs(mean).max()
    return bool(is_scattered) or has_worsened(problem, start.mean(axis=0), mean, loss, bound / ESCAPED)


def bound_travel(stepsize: object, outcome: Outcome) -> float:
    """How far a coordinate may end from its start without suspicion, judged by the run's first move."""
    steps = outcome.ledger.size
    move = outcome.first_move
    if isinstance(stepsize, np.ndarray) and stepsize.ndim == 1 and stepsize[:steps].any():
        move *= stepsize[:steps].max() / stepsize[stepsize != 0][0]  # a warm-up shortens the first move
    size = np.abs(outcome.start).max()  # at a minimiser, the first move may be a rounding error
    return float(max((ESCAPED + steps) * move, size))


def has_worsened(problem: Problem, start: np.ndarray, final: np.ndarray, loss: np.ndarray, move: float) -> bool:
    """Whether the loss has risen by `DIVERGED` times its change within an ordinary `move` from the start.

    Only differences of the loss count, since a constant in it changes no iterate. If the loss was not recorded, the
    squared distance may serve.
    """
    minimiser = read_minimiser(problem)
    has_loss = loss.any() and np.isfinite(loss[0])
    if not has_loss and minimiser.size == final.size:
        initial, last = np.square([start - minimiser, final - minimiser]).sum(axis=1)
        return bool(np.isfinite(initial) and not last <= DIVERGED * initial)
    travel = np.abs(final - start).max()
    if travel <= move:  # the mean of nodes that have gone far
        return False
    step = (final - start) * (move / travel)
    points = [(start + fraction * step).astype(final.dtype) for fraction in (0, 0.5, 1)]  # a whole step may overshoot
    initial, *near, last = probe_losses(problem, points, final)
    usual = np.abs(np.subtract(near, initial)).max()
    return bool(np.isfinite(initial) and not last - initial <= DIVERGED * usual)


def probe_losses(problem: Problem, points: list[np.ndarray], final: np.ndarray) -> np.ndarray:
    """The losses at the points and then at `final`; all NaN if one of them raises."""
    try:
        try:
            losses = [value(problem, point) for point in points]
        finally:
            last = value(problem, final)  # an objective may load its argument into the user's model
    except Exception:  # f need not be defined at these points, and the run itself has succeeded
        return np.full(len(points) + 1, np.nan)
    return np.array([*losses, last])


def describe_divergence(method: Method, setting: Setting, outcome: Outcome) -> str:
    if setting.low_rate:
        return setting.low_rate.replace(": ", ": the run diverged; ", 1)
    is_quantized = outcome.ledger["encodings"].any()
    if is_quantized and getattr(method, "_has_undamped_controls", False):
        return (
            f"quantizer: the run diverged; the control variates of {given_name(type(method))} amplify a quantizer's "
            "variance at any step size, so use a finer quantizer, or LoCoDL. If exact messages diverge too, reduce "
            "the step size"
        )
    finding = "stepsize: the run diverged; try a smaller step size"
    if is_quantized:
        finding += " or a finer quantizer"
    if setting.wire.mixing is None:
        finding += ". If the step size comes from a theorem, the problem's L may be too small"
    else:
        finding += ". On a graph, the nodes can diverge even if the loss of their mean is small"
    return finding


def has_harmful_clipping(method: Method, setting: Setting, outcome: Outcome, final: np.ndarray) -> bool:
    """Whether clipping above the rounding level persists, or may have left an error that the method cannot correct."""
    if not outcome.ledger["clipped"].any() or has_reached(outcome, ROUNDING):
        return False
    if setting.averages:
        norms = outcome.details["norm"]
        return not norms[outcome.details["clipped"] > 0].sum() <= BIAS * norms.sum()
    is_clipped = mark_clipped_steps(method, setting, outcome, final)
    if setting.recovers or has_reached(outcome, CONVERGED):
        return bool(is_clipped[3 * is_clipped.size // 4 :].mean() > PERSISTENT)
    return bool(is_clipped.any())


def mark_clipped_steps(method: Method, setting: Setting, outcome: Outcome, final: np.ndarray) -> np.ndarray:
    """For every step, whether it clipped more than rounding errors. Ranges keep shrinking after convergence."""
    details = outcome.details[outcome.details["norm"] != 0]
    if not details.size:  # Parts III and IV record no norms, and have fixed bounds
        return outcome.ledger["clipped"] > 0
    steps = details["cell"] // outcome.senders
    norms = details["norm"]
    level = ROUNDING * norms[steps == steps[0]].max()
    is_rounding = norms <= level
    if setting.ranges.size:  # where a theorem is tight, inputs lie on the boundary
        rows, columns = setting.ranges.shape
        is_rounding |= np.abs(norms - setting.ranges[steps % rows, details["cell"] % columns]) <= level
    stepsize = getattr(method, "stepsize", None)
    if isinstance(stepsize, (float, np.ndarray)):  # a run may start close to the minimiser
        is_rounding |= np.max(stepsize) * norms < RESOLUTION * np.linalg.norm(final)
    counts = outcome.ledger["clipped"].copy()
    np.subtract.at(counts, steps[is_rounding], details["clipped"][is_rounding])
    return counts > 0


def has_reached(outcome: Outcome, accuracy: float) -> bool:
    """Whether the distance to the minimiser is known to have fallen by this factor; on a graph, for all nodes."""
    distance = np.maximum(outcome.measurements["distance"], np.sqrt(outcome.measurements["error"]))
    return bool(distance[-1] < accuracy * distance[0])


def describe_clipping(setting: Setting, outcome: Outcome) -> str:
    ledger = outcome.ledger
    count = f"{ledger['clipped'].sum()} of {ledger['messages'].sum() // setting.copies} vectors"
    event = f"{count} left the quantizer's domain and were clipped"
    L = getattr(setting.problem, "L", np.nan)
    mu = getattr(setting.problem, "mu", np.nan)
    has_constants = isinstance(L, (int, float)) and isinstance(mu, (int, float))
    if setting.relies_on_constants and has_constants and 0 < mu <= L:
        return (
            f"ranges: {event}; the theorem's ranges need true bounds, so try a smaller mu than {mu:.4g}, a larger L "
            f"than {L:.4g}, or a larger D, the initial distance. If you gave ranges, or dq_hb's alpha, enlarge them"
        )
    ball = domain(setting.quantizer)
    bound = "a larger bound" if ball is None else f"a larger bound than {ball[1]:.4g}"
    if setting.wire.server is not None:
        names = "uplink, downlink" if ledger["clipped_down"].any() else "uplink"
        return f"{names}: {event}; give it {bound}"
    if setting.averages:
        return f"quantizer: {event}; give it (or its gain) {bound}, and check the oracle's bound"
    if setting.wire.batches is not None:
        return f"quantizer: {event}; give it {bound}, or a smaller step size if the models diverge"
    return f"quantizer: {count} left its domain and were clipped; larger ranges, or a larger bound, leave them room"


def advise_on_downlink(setting: Setting) -> str:
    if setting.wire.server is not None:
        return "give it a larger bound"
    return "give it a larger bound, or dqlab.broadcast a larger scale"


def may_rely_on_wrong_L(method: Method, setting: Setting) -> bool:
    """A class often stalls at its noise floor, so it is examined only if a user has stated the problem's constants."""
    if setting.relies_on_constants:
        return True
    if setting.wire.mixing is not None or not hasattr(method, "prescribe"):
        return False
    part = setting.problem.problems[0] if isinstance(setting.problem, MeanOfProblems) else setting.problem
    return isinstance(part, FunctionProblem) or not is_library(type(part))


def has_stalled(history: np.ndarray, outcome: Outcome) -> bool:
    """Whether a run has stopped improving, unless it is known to have converged. A cycle may have a constant loss."""
    if outcome.ledger.size < SHORTEST_STALL or has_reached(outcome, CONVERGED):
        return False
    middle = (history.size + 1) // 2
    progress = history[:middle].min() - history[middle:].max(initial=history[-1])
    return bool(progress <= CONVERGED * abs(history[0] - history[-1]))


def check_smoothness(problem: Problem, final: np.ndarray, x0: np.ndarray) -> str:
    """Look along a line through the last iterate for a lower loss, and for a curvature that refutes L.

    It uses only values, because a user's gradient may have a state, such as a stream of batches.
    """
    L = getattr(problem, "L", np.nan)
    if not isinstance(L, (int, float)) or not 0 < L < np.inf:
        return ""
    minimiser = read_minimiser(problem)
    direction = (minimiser if minimiser.size == final.size else x0) - final
    offsets = np.concatenate([-PROBES[::-1], [0], PROBES])
    values = probe_losses(problem, [final + offset * direction for offset in (*offsets, *NOISE_PROBES)], final)
    losses = values[: offsets.size]
    last = values[-1]
    noise = np.ptp(values[offsets.size :])  # a loss near 0 may be the difference of large terms
    if not noise > 0:  # the line is too short for the precision of f
        return ""
    slope = np.ptp(losses) / np.linalg.norm(direction)  # it turns the rounding of a point into an error of its loss
    error = 4 * noise + VALUE_ERROR * (np.abs(losses).max() + slope * np.linalg.norm(final))
    is_deterministic = last == losses[PROBES.size]
    if not (is_deterministic and losses.min() < last - error):
        return ""
    lengths = np.diff(offsets) * np.linalg.norm(direction)
    curvatures = 2 * np.diff(np.diff(losses) / lengths) / (lengths[1:] + lengths[:-1])
    curvature = np.max(curvatures - 4 * error / (lengths[1:] * lengths[:-1]))
    if not curvature > 1.1 * L:  # an L that is nearly right is not the cause
        return ""
    return f"problem: the run stalled or oscillates; its L = {L:.4g} is too small, and must be at least {curvature:.4g}"

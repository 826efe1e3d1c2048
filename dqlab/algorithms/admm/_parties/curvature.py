"""Measure the curvature of every coordinate with a few gradients, whatever the dimension and the units are.

A random probe is rescaled until every coordinate does the same *work*, its step times the change of its gradient.
The changes over the steps then estimate the Hessian's diagonal.
"""

from __future__ import annotations

from collections.abc import Callable

import numpy as np

from ....protocols import Problem
from .._links.exact import draw_uniforms, find_median
from .._local.evaluations import Loss, evaluate_gradient
from .._local.lbfgs import Memory, for_any_problem

ADAPTING = 12  # probes that rescale the steps; together they span 17 powers of ten
BOLD = 5  # those of them that trust a single probe. If all did, its noise would cost a tenth more bits
NOISE = 5.0  # in the logarithm of the work; 99 % of probes are within it
DAMPING = 0.7
AVERAGED = 4  # probes that measure
MOST_PROBES = 100  # including rejected ones
FIRST_PROBE = 1e-3  # relative to the point
FIRST_PROBE_FROM_ZERO = 1e-4
SHORTEST_STEP = 1e-9  # relative; a shorter one shows mostly rounding
OPENING_REACH = 0.1  # the wanted change of the gradient, relative: a shorter probe sees no curvature in Huber's loss
LEAST_WORK = 1e-10  # relative to the loss, for a gradient that is nearly 0
EXCESS = 10.0  # over the wanted work, at which a probe is rejected: on an exponential it would report a wall
WALL_EXCESS = 300.0  # a curvature or a work this many times the usual is no noise
LARGEST_FACTOR = 30.0  # by which a step changes, since a single probe can miss a curvature by chance
FAR_WORK = 1e5  # a ratio of two works that is beyond the probes' noise
MOST_LEAPS = 12
MOST_SECANTS = 6
BENDING = 1.05  # a ratio of a long secant to a short one that shows more than rounding
COARSE_CHANGE = 2.0**-16  # relative changes, on either side of float32's resolution
FINE_CHANGE = 2.0**-28
MEASURABLE = (
    1e-10  # a smaller relative response to `COARSE_CHANGE` would leave that to `FINE_CHANGE` within float64's rounding
)
OPENING_RETREAT = 100.0  # the most by which a rejected probe shrinks


def measure_curvatures(
    evaluate: Callable[[np.ndarray], np.ndarray], point: np.ndarray, value: float, gradient: np.ndarray, key: int
) -> tuple[np.ndarray, np.ndarray]:
    """The curvatures at the worker's point, 0 where the probes have seen none; and the probes' last steps."""
    steps = np.maximum(FIRST_PROBE * np.abs(point), FIRST_PROBE_FROM_ZERO)
    total = np.zeros(point.size)
    least = np.full(point.size, np.inf)
    leaps = 0
    accepted = 0
    for probe in range(MOST_PROBES):
        changes = np.abs(evaluate(place_probe(point, steps, key, probe)) - gradient)
        wanted = choose_work(steps, gradient, value)
        if reject_probe(steps, changes, wanted):
            continue
        if leaps < MOST_LEAPS and leap_steps(point, steps, changes):
            leaps += 1
            continue
        accepted += 1
        if accepted > ADAPTING:
            note_probe(point, steps, changes, wanted, total, least)
        else:
            rescale_steps(point, steps, changes, wanted, NOISE if accepted > BOLD else 0.0)
        if accepted == ADAPTING + AVERAGED:
            break
    return np.minimum(total / AVERAGED, WALL_EXCESS * least), steps


@for_any_problem
def has_single_precision(problem: Problem, loss: Loss, memory: Memory, steps: np.ndarray) -> bool:
    """Whether the gradient responds to a change that float32 can hold, but mostly ignores one that it cannot."""
    point = (memory.point[: loss.dim] + steps).astype(np.float32).astype(np.float64)
    gradient = evaluate_gradient(problem, loss, memory, point)
    coarse = evaluate_gradient(problem, loss, memory, point * (1 + COARSE_CHANGE)) - gradient
    fine = evaluate_gradient(problem, loss, memory, point * (1 + FINE_CHANGE)) - gradient
    is_measurable = np.abs(coarse) > MEASURABLE * np.abs(gradient)
    is_ignored = np.abs(fine) * (COARSE_CHANGE / FINE_CHANGE) < np.abs(coarse) / 2
    return bool(2 * np.count_nonzero(is_measurable & is_ignored) > np.count_nonzero(is_measurable))


def measure_hessian(
    respond: Callable[[np.ndarray], np.ndarray], curvatures: np.ndarray, gradient: np.ndarray, work: float, flat: float
) -> np.ndarray:
    """Secants along conjugate directions, so that their errors are small in the soft directions too.

    `respond` returns the change of the gradient along a step. Each step does about this `work`. A curvature below
    `flat` times that of its coordinate counts as 0.
    """
    seen = np.flatnonzero(curvatures > 0)
    axes = np.eye(curvatures.size)[seen] / np.sqrt(curvatures[seen, None])
    pivots = np.zeros(seen.size)
    reach = np.sqrt(work)
    for j, axis in enumerate(axes):
        length = -np.copysign(reach, axis @ gradient)
        if j == 0:
            length = shorten_probe(respond, axis, length)
            reach = abs(length)
        change = find_secant(respond, axis, length, flat)
        if flat < axis @ change < np.inf:
            pivots[j] = axis @ change
            axes[j + 1 :] -= np.outer(axes[j + 1 :] @ change / pivots[j], axis)
    root = np.zeros(axes.T.shape)
    # The book's pages have no SciPy. NumPy inverts an upper triangle by substitution too, since no pivot needs a swap.
    root[seen] = np.linalg.inv(np.triu(axes[:, seen].T)).T * np.sqrt(pivots)
    hessian: np.ndarray = np.nan_to_num(root @ root.T, posinf=0.0, neginf=0.0)
    return hessian


def shorten_probe(respond: Callable[[np.ndarray], np.ndarray], axis: np.ndarray, length: float) -> float:
    """Until the response is linear, as an exponential's is nearby. Far from Huber's kink a short probe sees nothing."""
    long = axis @ respond(length * axis)
    for _ in range(MOST_SECANTS):
        short = axis @ respond(length / EXCESS * axis)
        if not BENDING * EXCESS * abs(short) < abs(long) < WALL_EXCESS * EXCESS * abs(short):
            break
        length /= EXCESS
        long = short
    return length


def find_secant(respond: Callable[[np.ndarray], np.ndarray], axis: np.ndarray, reach: float, flat: float) -> np.ndarray:
    """The gradient's change per unit of the axis, over about the length whose work is the square of `reach`."""
    length = reach
    secant = np.zeros(axis.size)
    for _ in range(MOST_SECANTS):
        change = respond(length * axis) / length
        factor = abs(reach / length) / np.sqrt(max(axis @ change, flat)) if np.isfinite(change).all() else 0.0
        if factor > 1 / EXCESS:  # a longer secant may have met a wall
            secant = change
        if 1 / EXCESS < factor < EXCESS:
            break
        length *= min(max(factor, 1 / LARGEST_FACTOR), OPENING_RETREAT)
    return secant


def note_probe(
    point: np.ndarray, steps: np.ndarray, changes: np.ndarray, wanted: float, total: np.ndarray, least: np.ndarray
) -> None:
    """Enter the curvatures. A wall that only a few coordinates meet escapes `reject_probe`, so retreat from it here."""
    total += changes / steps
    np.fmin(least, changes / steps, out=least, where=changes > 0)
    if wanted > 0:
        shorter = np.maximum(steps / LARGEST_FACTOR, SHORTEST_STEP * np.abs(point))
        np.copyto(steps, shorter, where=steps * changes > WALL_EXCESS * wanted)


def place_probe(point: np.ndarray, steps: np.ndarray, key: int, probe: int) -> np.ndarray:
    """Random lengths, since random signs alone would cancel exactly between equal columns."""
    return point + steps * (4 * draw_uniforms(key, probe * point.size, point.size) - 2)


def choose_work(steps: np.ndarray, gradient: np.ndarray, value: float) -> float:
    return max(OPENING_REACH * find_median(steps * np.abs(gradient)), LEAST_WORK * abs(value))


def reject_probe(steps: np.ndarray, changes: np.ndarray, wanted: float) -> bool:
    """Shorten all steps if the probe has left the loss's domain, or has gone too far. Return whether it has."""
    if not changes.sum() < np.inf:
        steps *= 1 / OPENING_RETREAT
        return True
    work = find_median(steps * changes)
    if wanted > 0 and work > EXCESS * wanted:
        steps *= 1 / min(np.sqrt(work / wanted), OPENING_RETREAT)
        return True
    return False


def leap_steps(point: np.ndarray, steps: np.ndarray, changes: np.ndarray) -> bool:
    """Bring in the steps whose work is far from the median. Return whether there were any.

    One huge column, such as time stamps in nanoseconds, would otherwise saturate the loss in most of the probes.
    """
    works = steps * changes
    median = find_median(works)
    is_far = (works > FAR_WORK * median) | ((works > 0) & (works < median / FAR_WORK))
    leapt = np.maximum(steps * np.minimum(np.sqrt(median / works), FAR_WORK), SHORTEST_STEP * np.abs(point))
    is_far &= leapt != steps
    np.copyto(steps, leapt, where=is_far)
    return bool(is_far.any())


def rescale_steps(point: np.ndarray, steps: np.ndarray, changes: np.ndarray, wanted: float, noise: float) -> None:
    """Work grows as the square of the step. The part of its logarithm that may be `noise` is corrected only in part."""
    if wanted == 0:  # neither the loss nor its gradient sets a scale
        wanted = find_median(steps * changes) or 1.0
    works = steps * changes
    shortfalls = np.where(works > 0, np.log(wanted / works), np.inf)
    factors = np.exp((shortfalls - DAMPING * shortfalls.clip(-noise, noise)) / 2)
    np.maximum(factors.clip(1 / LARGEST_FACTOR, LARGEST_FACTOR) * steps, SHORTEST_STEP * np.abs(point), out=steps)

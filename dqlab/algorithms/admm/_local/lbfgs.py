"""Safeguarded L-BFGS for f(z) - force . z + |v|^2 / 2, where v = W (z - centre) is the spring's stretch.

The search runs in v, where the spring has the curvature 1. A *pair* is a step in z and the change of the gradient of f
along it. It describes f alone, so it outlasts the round, and any change of the force or the spring (Liu and Nocedal,
1989). Nothing here evaluates f.

With a problem in plain Python, only the loops over coordinates are compiled: Python runs the rest.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple

import numpy as np

from ...._jit import buffers
from ...._jit._arrays import add_scaled, copy_scaled, copy_to
from ...._jit._generic import Verb, jit

MOST_PAIRS = 10  # per worker; every round converts each of them to the spring's coordinates
LEAST_PAIRS = 2
MOST_NUMBERS = 2**22  # in the pairs of all workers: 32 MB
FIRST_STEP = 0.5  # times the residual, without pairs: right if f is as curved as the spring
DECREASE = 1e-4  # of what the slope promises: Armijo's usual constant
SHORTEST_RETRY = 0.1  # of a rejected step; beyond a wall, the parabola through its values says nothing
LONGEST_RETRY = 0.5
VALUE_ERROR = 1e-6  # relative, of a loss in float32: smaller changes are judged by slopes
TINY_STEP = 1e-6  # of the state's size; the same for a loss near 0 that is a difference of large terms
SLACK = {"reassoc", "contract"}  # no other worker repeats this arithmetic

REJECTED, ACCEPTED, UNRESOLVED, BENT = range(4)  # what `try_step` finds
TALLY = np.dtype([("value", np.float64), ("pairs", np.int64), ("gradients", np.int64)], align=True)


class Memory(NamedTuple):
    """What a worker keeps from round to round. `create_memory` stacks one for every worker."""

    point: np.ndarray  # z; it may be longer than the problem's dimension
    gradient: np.ndarray  # of f at z
    pairs: np.ndarray  # shape (pairs, 2, size), a ring buffer
    tally: np.ndarray  # one record: f(z), the pairs since the last reset, and all gradients so far
    polling: np.ndarray  # see `evaluations.poll`


class LocalProblem(NamedTuple):
    """A worker's force and spring, and how well to solve for them."""

    centre: np.ndarray
    force: np.ndarray
    duals: np.ndarray  # the blocks of W; empty if it is diagonal
    axes: np.ndarray  # the blocks of inv(W), transposed
    roots: np.ndarray  # the diagonal of W, if it has no blocks
    size: float  # of the whole state, in the units of v
    negligible: float  # a residual that needs no further step
    tolerance: float  # any other residual must fall below this fraction of |v|
    least_curvature: float  # of f along a step, over that of the spring, before the step counts as `BENT`


class Search(NamedTuple):
    """The arrays of one round, in the coordinates v unless noted."""

    stretch: np.ndarray  # v at the worker's point
    residual: np.ndarray  # the local problem's gradient there
    step: np.ndarray
    move: np.ndarray  # the step in z
    trial: np.ndarray  # z plus the move
    pairs: np.ndarray  # of the local problem, which includes the spring
    curvatures: np.ndarray  # the inner product of each pair


class SourceInPython(Verb):
    """A verb with one kernel for all classes, so that a call from Python has nothing to look up."""

    def __call__(self, *arguments: object) -> Any:
        return self._stub(*arguments)


def for_any_problem(function: Callable[..., object]) -> Verb:
    """Decorator: compile a function with its problem, or interpret it with a problem in plain Python.

    ``jit(inner=True)`` does the same, but at each call from Python numba first inspects the problem, for 200 microseconds.
    """
    verb = SourceInPython(function, inner=True)
    verb.register(object)(function)
    return verb


@jit(inner=True)
def create_memory(count: int, x0: np.ndarray, pairs: int) -> Memory:
    points = np.empty((count, x0.size))
    for k in range(count):
        copy_to(x0, points[k])
    stored = np.zeros((count, pairs, 2, x0.size))
    return Memory(points, np.zeros(points.shape), stored, np.zeros((count, 1), TALLY), np.ones(5))


@jit(inner=True)
def count_pairs(workers: int, size: int) -> int:
    return min(max(MOST_NUMBERS // (2 * workers * size), LEAST_PAIRS), MOST_PAIRS)


@jit(inner=True)
def select_memory(stacked: Memory, k: int) -> Memory:
    return Memory(stacked.point[k], stacked.gradient[k], stacked.pairs[k], stacked.tally[k], stacked.polling)


@jit(fastmath=SLACK)
def dot(u: np.ndarray, v: np.ndarray) -> float:
    total = 0.0
    for i in range(u.size):
        total += u[i] * v[i]
    return total


@jit(fastmath=SLACK)
def multiply_blocks(blocks: np.ndarray, diagonal: np.ndarray, vector: np.ndarray, out: np.ndarray) -> None:
    """Write each block times the matching part of the vector; without blocks, the diagonal times the vector."""
    if blocks.size == 0:
        for i in range(out.size):
            out[i] = diagonal[i] * vector[i]
        return
    width = blocks.shape[1]
    for b in range(len(blocks)):
        part = vector[b * width : (b + 1) * width]
        for j in range(width):
            total = 0.0
            for i in range(width):
                total += blocks[b, j, i] * part[i]
            out[b * width + j] = total


@for_any_problem
def convert_pairs(memory: Memory, blocks: np.ndarray, diagonal: np.ndarray, side: int, out: np.ndarray) -> None:
    """`multiply_blocks` for one side of all pairs. BLAS takes a third of the time of one call for each."""
    pairs = memory.pairs[: memory.tally[0]["pairs"]]
    if blocks.size == 0 or len(pairs) == 0:
        for j in range(len(pairs)):
            multiply_blocks(blocks, diagonal, pairs[j, side], out[j, side])
        return
    width = blocks.shape[1]
    parts = np.empty((len(pairs), width))
    images = np.empty(parts.shape)
    for b in range(len(blocks)):
        gather_parts(pairs, side, b * width, parts)
        np.dot(parts, blocks[b].T, images)
        scatter_parts(images, side, b * width, out)


@jit
def gather_parts(pairs: np.ndarray, side: int, first: int, parts: np.ndarray) -> None:
    for j in range(len(parts)):
        for i in range(parts.shape[1]):
            parts[j, i] = pairs[j, side, first + i]


@jit
def scatter_parts(parts: np.ndarray, side: int, first: int, pairs: np.ndarray) -> None:
    for j in range(len(parts)):
        for i in range(parts.shape[1]):
            pairs[j, side, first + i] = parts[j, i]


@jit(fastmath=SLACK)
def multiply_transposed(blocks: np.ndarray, vector: np.ndarray, out: np.ndarray) -> None:
    width = blocks.shape[1]
    for b in range(len(blocks)):
        part = out[b * width : (b + 1) * width]
        for i in range(width):
            part[i] = 0.0
        for j in range(width):
            weight = vector[b * width + j]
            for i in range(width):
                part[i] += weight * blocks[b, j, i]


@for_any_problem
def locate_trial(memory: Memory, local: LocalProblem, search: Search) -> None:
    """Convert the step to a move of z, and write where that ends."""
    if local.axes.size == 0:
        multiply_blocks(local.axes, 1 / local.roots, search.step, search.move)
    else:
        multiply_transposed(local.axes, search.step, search.move)
    copy_to(memory.point, search.trial)
    add_scaled(1.0, search.move, search.trial)


@for_any_problem
def begin_search(memory: Memory, local: LocalProblem) -> Search:
    size = memory.point.size
    rows = np.empty((5, size))
    search = Search(
        rows[0], rows[1], rows[2], rows[3], rows[4], np.empty(memory.pairs.shape), np.zeros(len(memory.pairs))
    )
    inverse_roots = 1 / local.roots
    multiply_blocks(local.duals, local.roots, memory.point - local.centre, search.stretch)
    multiply_blocks(local.axes, inverse_roots, memory.gradient - local.force, search.residual)
    add_scaled(1.0, search.stretch, search.residual)
    convert_pairs(memory, local.duals, local.roots, 0, search.pairs)
    convert_pairs(memory, local.axes, inverse_roots, 1, search.pairs)
    for j in range(min(memory.tally[0]["pairs"], len(memory.pairs))):
        add_scaled(1.0, search.pairs[j, 0], search.pairs[j, 1])
        search.curvatures[j] = dot(search.pairs[j, 0], search.pairs[j, 1])
    return search


@jit
def apply_inverse(pairs: np.ndarray, curvatures: np.ndarray, count: int, q: np.ndarray) -> None:
    """The two-loop recursion: multiply q by the estimate of the inverse Hessian. It skips pairs that curve down."""
    size = len(pairs)
    weights = buffers.zeros(size)
    initial = 0.0
    for age in range(min(count, size)):
        j = (count - 1 - age) % size
        if curvatures[j] > 0:
            weights[j] = dot(pairs[j, 0], q) / curvatures[j]
            add_scaled(-weights[j], pairs[j, 1], q)
            if initial == 0:  # the newest pair
                initial = curvatures[j] / dot(pairs[j, 1], pairs[j, 1])
    copy_scaled(initial if initial > 0 else FIRST_STEP, q, q)
    for age in range(min(count, size) - 1, -1, -1):
        j = (count - 1 - age) % size
        if curvatures[j] > 0:
            add_scaled(weights[j] - dot(pairs[j, 1], q) / curvatures[j], pairs[j, 0], q)


@for_any_problem
def propose_step(memory: Memory, local: LocalProblem, search: Search) -> tuple[float, float]:
    """Write the quasi-Newton step. Return the residual's length, and that of v after the step."""
    error = np.sqrt(dot(search.residual, search.residual))
    copy_scaled(-1.0, search.residual, search.step)
    apply_inverse(search.pairs, search.curvatures, memory.tally[0]["pairs"], search.step)
    length = np.sqrt(dot(search.step, search.step))
    if length > error:  # no convex problem's solution is farther
        copy_scaled(error / length, search.step, search.step)
    locate_trial(memory, local, search)
    end = search.stretch + search.step
    return error, np.sqrt(dot(end, end))


@for_any_problem
def try_step(memory: Memory, local: LocalProblem, search: Search, value: float, gradient: np.ndarray) -> int:
    """Move to the trial point, which has this value and gradient, if that lowers the objective; else shorten the step."""
    former = memory.tally[0]["value"]
    change = np.zeros(memory.point.size)
    copy_to(gradient, change)
    add_scaled(-1.0, memory.gradient, change)
    slope = dot(search.residual, search.step)
    squared = dot(search.step, search.step)
    bend = dot(change, search.move)
    tiny = TINY_STEP * local.size
    is_tiny = squared < tiny * tiny
    if is_tiny or abs(value - former) <= VALUE_ERROR * abs(former):
        rise = slope + (bend + squared) / 2  # the trapezoidal rule
    else:
        rise = value - former - dot(local.force, search.move) + dot(search.stretch, search.step) + squared / 2
    is_finite = np.isfinite(value) and np.isfinite(bend)
    if not (is_finite and rise <= DECREASE * slope):
        vertex = slope / (slope - rise) / 2 if is_finite and rise > slope else 0.0
        copy_scaled(min(max(vertex, SHORTEST_RETRY), LONGEST_RETRY), search.step, search.step)
        locate_trial(memory, local, search)
        return REJECTED
    steepness = store_pair(memory, local, search, change)
    memory.tally[0]["value"] = value
    copy_to(search.trial, memory.point)
    copy_to(gradient, memory.gradient)
    if is_tiny and steepness == 0:  # the step is lost in the rounding of z, as in float32
        return UNRESOLVED
    return BENT if bend < local.least_curvature * squared else ACCEPTED


@for_any_problem
def store_pair(memory: Memory, local: LocalProblem, search: Search, change: np.ndarray) -> float:
    """Take the step, and store its pair in place of the oldest. Return the squared change of the gradient of f."""
    j = memory.tally[0]["pairs"] % len(memory.pairs)
    memory.tally[0]["pairs"] += 1
    copy_to(search.move, memory.pairs[j, 0])
    copy_to(change, memory.pairs[j, 1])
    converted = search.pairs[j, 1]
    multiply_blocks(local.axes, 1 / local.roots, change, converted)
    steepness = dot(converted, converted)
    add_scaled(1.0, search.step, converted)
    copy_to(search.step, search.pairs[j, 0])
    search.curvatures[j] = dot(search.step, converted)
    add_scaled(1.0, search.step, search.stretch)
    add_scaled(1.0, converted, search.residual)
    return steepness

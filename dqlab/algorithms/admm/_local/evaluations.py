"""Evaluate a worker's loss for the local solver, and refuse losses that it cannot minimise."""

from __future__ import annotations

from contextlib import suppress
from typing import NamedTuple

import numpy as np
from numba.extending import overload

from ...._jit._arrays import copy_to
from ...._jit._generic import given_name, jit
from ...._jit.signals import poll_signals
from ....problems import gradient, value, worker_gradient, worker_value
from ....protocols import Problem
from ..._engine.options.arguments import count_workers
from ..._engine.run import norm
from .lbfgs import Memory, for_any_problem

REPEATS = 2  # of a gradient; a single one may draw the same batch again
RANDOM = 1e-4  # relative; sums in float32 whose order varies differ by less
ASIDE = 1e-2  # a relative and an absolute move, to a point whose gradient is more than rounding
ASIDE_FROM_ZERO = 1e-4
IS_NOT_FINITE = (
    "problem: a worker's loss or gradient is not finite at the start; look for NaN in its data, or give an x0 within "
    "the loss's domain"
)
IS_RANDOM = (
    "problem: the gradient differs between two calls at one point, but L-BFGS needs a fixed function; return the exact "
    "gradient. To train on minibatches, give the problem a stochastic_gradient, and the run a batch"
)


class Loss(NamedTuple):
    """Which function of a problem a worker minimises."""

    worker: int | None  # None for the whole problem
    factor: float
    dim: int


def require_values(problem: Problem) -> None:
    if count_workers(problem) > 1 and worker_value.class_of(problem) is object:
        raise TypeError(
            f"problem: {given_name(type(problem))} has no worker_value, which ADMM needs to check its local steps; define "
            "worker_value(self, k, x), or give local_steps to take unchecked gradient steps"
        )


@for_any_problem
def call_value(problem: Problem, worker: int | None, x: np.ndarray) -> float:
    if worker is None:
        return value(problem, x)
    return worker_value(problem, worker, x)


@for_any_problem
def call_gradient(problem: Problem, worker: int | None, x: np.ndarray) -> np.ndarray:
    if worker is None:
        return gradient(problem, x)
    return worker_gradient(problem, worker, x)


def try_value(problem: Problem, worker: int | None, x: np.ndarray, known: np.ndarray) -> float:
    """A trial point may lie outside the loss's domain, where the module `math` raises and NumPy returns NaN.

    An error that recurs at the `known` point, which lies inside, has another cause, and reaches the user.
    """
    with suppress(ArithmeticError, ValueError):
        return call_value(problem, worker, x)
    call_value(problem, worker, known)
    return np.nan


def try_gradient(problem: Problem, worker: int | None, x: np.ndarray, memory: Memory) -> np.ndarray:
    with suppress(ArithmeticError, ValueError):
        return call_gradient(problem, worker, x)
    count_gradient(memory.tally, memory.polling)
    call_gradient(problem, worker, memory.point[: x.size])
    return np.full(x.size, np.nan)


# Compiled code cannot catch a particular error, and its `math` returns NaN.
overload(try_value, strict=False)(lambda *_: lambda problem, worker, x, known: call_value(problem, worker, x))
overload(try_gradient, strict=False)(lambda *_: lambda problem, worker, x, memory: call_gradient(problem, worker, x))


@for_any_problem
def evaluate_value(problem: Problem, loss: Loss, memory: Memory, point: np.ndarray) -> float:
    return loss.factor * np.float64(try_value(problem, loss.worker, point[: loss.dim], memory.point[: loss.dim]))


@for_any_problem
def evaluate_gradient(problem: Problem, loss: Loss, memory: Memory, point: np.ndarray) -> np.ndarray:
    count_gradient(memory.tally, memory.polling)
    return loss.factor * np.asarray(try_gradient(problem, loss.worker, point[: loss.dim], memory), np.float64)


@for_any_problem
def move_to(problem: Problem, loss: Loss, memory: Memory, point: np.ndarray) -> bool:
    """Make this the worker's point, unless it lies outside the domain of the loss. Return whether it was made so."""
    found = evaluate_value(problem, loss, memory, point)
    slope = evaluate_gradient(problem, loss, memory, point)
    if not (np.isfinite(found) and np.isfinite(slope).all()):
        return False
    memory.tally[0]["value"] = found
    copy_to(point, memory.point)
    copy_to(slope, memory.gradient)
    return True


@for_any_problem
def start_worker(problem: Problem, loss: Loss, memory: Memory) -> None:
    if not move_to(problem, loss, memory, memory.point):
        raise ValueError(IS_NOT_FINITE)
    refuse_random_gradient(problem, loss, memory)


@for_any_problem
def refuse_random_gradient(problem: Problem, loss: Loss, memory: Memory) -> None:
    if repeats_gradient(problem, loss, memory, memory.point, memory.gradient[: loss.dim]):
        return
    aside = memory.point * (1 + ASIDE) + ASIDE_FROM_ZERO
    if not repeats_gradient(problem, loss, memory, aside, evaluate_gradient(problem, loss, memory, aside)):
        raise ValueError(IS_RANDOM)


@for_any_problem
def repeats_gradient(problem: Problem, loss: Loss, memory: Memory, point: np.ndarray, first: np.ndarray) -> bool:
    for _ in range(REPEATS):
        if norm(evaluate_gradient(problem, loss, memory, point) - first) > RANDOM * norm(first):
            return False
    return True


@jit
def count_gradient(tally: np.ndarray, polling: np.ndarray) -> None:
    tally[0]["gradients"] += 1
    poll(polling)


@jit
def poll(polling: np.ndarray) -> None:
    """Answer Ctrl-C between two gradients. The array has their number, and the schedule of `poll_signals`."""
    polling[0] += 1
    schedule = int(polling[1]), int(polling[2]), polling[3], polling[4]
    polling[1], polling[2], polling[3], polling[4] = poll_signals(int(polling[0]), schedule)

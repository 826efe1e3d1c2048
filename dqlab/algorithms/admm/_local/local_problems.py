"""Solve a worker's local problem. Every gradient goes through the run's counter."""

from __future__ import annotations

import numpy as np

from ...._jit._generic import jit
from ....problems import local_gradient, worker_weight
from ....protocols import Problem
from ..._engine.run import norm
from .evaluations import (
    Loss,
    evaluate_gradient,
    evaluate_value,
    poll,
    refuse_random_gradient,
    start_worker,
)
from .lbfgs import (
    BENT,
    REJECTED,
    UNRESOLVED,
    LocalProblem,
    Memory,
    begin_search,
    count_pairs,
    create_memory,
    for_any_problem,
    propose_step,
    select_memory,
    try_step,
)

MOST_GRADIENTS = 50  # of L-BFGS in one round; the next round goes on from there
RESIDUAL_ROUNDING = 2.0**-50  # of a residual, relative to the state


@for_any_problem
def run_lbfgs(problem: Problem, loss: Loss, memory: Memory, local: LocalProblem) -> tuple[np.ndarray, float, bool]:
    """Return the stretch v at the solution, an estimate of its error, and whether the spring suits the loss.

    The worker knows the gradient at its last point, and does not check its last step, so one gradient often suffices.
    """
    search = begin_search(memory, local)
    error, length = propose_step(memory, local, search)
    if not local.negligible < error < np.inf:
        return search.stretch + search.step, error, error < np.inf
    for _ in range(MOST_GRADIENTS):
        value = evaluate_value(problem, loss, memory, search.trial)
        verdict = try_step(memory, local, search, value, evaluate_gradient(problem, loss, memory, search.trial))
        if verdict == REJECTED:
            continue
        if verdict == BENT:
            return search.stretch, error, False
        error, length = propose_step(memory, local, search)
        is_solved = error <= max(local.negligible, local.tolerance * length)
        if is_solved or verdict == UNRESOLVED or norm(search.step) <= RESIDUAL_ROUNDING * local.size:
            return search.stretch + search.step, norm(search.step), True
    refuse_random_gradient(problem, loss, memory)  # dropout, for one, shows no noise at a start of zeros
    memory.tally[0]["pairs"] = 0
    return search.stretch, error, False


@jit
def create_workers(count: int, x0: np.ndarray, local_steps: int | None) -> Memory:
    return create_memory(count, x0, count_pairs(count, x0.size) if local_steps is None else 0)


@for_any_problem
def find_correction(
    problem: Problem, k: int, workers: Memory, x: np.ndarray, state: np.ndarray, rho: float, local_steps: int | None,
    local_stepsize: float | None, tolerance: float,
) -> tuple[np.ndarray, float]:  # fmt: skip
    """For a fixed rho: the minimiser of f_k(z) + (rho / 2) |z - (2 x - state)|^2 minus x, and an estimate of its error.

    It takes `local_steps` gradient steps. If that is None, L-BFGS runs until the error is below `tolerance` times the
    correction.
    """
    memory = select_memory(workers, k)
    if local_steps is None:
        loss = Loss(k, 1 / worker_weight(problem, k), x.size)
        if memory.tally[0]["gradients"] == 0:
            start_worker(problem, loss, memory)
        local = pose_problem(x, state, rho, tolerance)
        stretch, error, _ = run_lbfgs(problem, loss, memory, local)
        return stretch / local.roots[0], error / local.roots[0]
    anchor = 2 * x - state
    z = memory.point
    error = 0.0
    for _ in range(local_steps):
        residual = local_gradient(problem, k, z) + rho * (z - anchor)
        z -= local_stepsize * residual
        error = norm(residual) / rho
        poll(memory.polling)
    return z - x, error


@jit
def pose_problem(x: np.ndarray, state: np.ndarray, rho: float, tolerance: float) -> LocalProblem:
    """A fixed spring cannot answer a complaint, so no curvature is too low."""
    root = np.sqrt(rho)
    offset = x - state
    size = root * (norm(x) + norm(offset))
    identity = np.empty((0, 0, 0))
    roots = np.full(x.size, root)
    return LocalProblem(x, rho * offset, identity, identity, roots, size, RESIDUAL_ROUNDING * size, tolerance, -np.inf)

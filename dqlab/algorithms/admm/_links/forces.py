"""The arithmetic of an ordinary round: corrections change the forces, and the model moves so that these cancel."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from ...proximal_steps import shrink
from .exact import add_gram, add_rows, inner, inner_blocks, multiply, solve_in_place
from .lasso import solve_lasso
from .learning import TINY, Gains, learn_blocks
from .springs import Springs, apply_blocks, apply_transposed

# Workers with few rows would soften their springs without end. So a spring stiffens, at up to the rate `BALANCE`, once
# its worker's squared move is about `LEASH` times the model's.
BALANCE = 0.2
LEASH = 4.0
COMPLAINT_RATE = 0.35  # a complaint doubles the spring


class Ties(NamedTuple):
    """What both ends of a link know of its worker. Each array has the shape (links, blocks, width)."""

    forces: np.ndarray  # the estimate of its gradient at the model
    offsets: np.ndarray  # its last solution minus the model of that round, in its spring's coordinates
    travels: np.ndarray  # the model's move since then, in the same coordinates


@np.errstate(all="ignore")
def absorb_corrections(
    springs: Springs, ties: Ties, links: np.ndarray, corrections: np.ndarray, complaints: np.ndarray, gains: Gains,
    pace: float,
) -> None:  # fmt: skip
    """Learn from the corrections, and update the forces as if the model stood still. `pace` scales all learning."""
    paced = Gains(pace * gains.shape, pace * gains.size, pace * gains.alone)
    offsets = ties.offsets[links]
    travels = ties.travels[links]
    own = inner_blocks(offsets, offsets)
    stiffening = pace * BALANCE * own / (own + LEASH * inner_blocks(travels, travels) + TINY)
    stiffening[complaints] = COMPLAINT_RATE
    moves = travels - offsets
    moves[complaints] = 0.0
    for k, correction in zip(links, corrections, strict=True):
        ties.forces[k] -= apply_transposed(springs.duals[k], correction)  # the worker's gradient at its solution
    ties.offsets[links] = learn_blocks(springs, links, moves, corrections, paced, stiffening)
    ties.travels[links] = 0.0
    for k in links:  # the new spring carries it back to the model
        ties.forces[k] -= apply_transposed(springs.duals[k], ties.offsets[k])


@np.errstate(all="ignore")
def sum_forces(forces: np.ndarray) -> np.ndarray:
    """Summed anew in every round, so that no rounding of earlier, larger forces remains."""
    total = np.zeros(forces.shape[1:])
    for force in forces:
        total += force
    return total


@np.errstate(all="ignore")
def find_steps(duals: np.ndarray, totals: np.ndarray, model: np.ndarray, penalties: np.ndarray) -> np.ndarray:
    """Newton's step for the sum of the forces and the sum of the springs. A weight that becomes 0 does so exactly."""
    _, blocks, rows, width = duals.shape
    steps = -totals
    if rows == 1:
        curvatures = sum_forces(duals[:, :, 0] * duals[:, :, 0])
        steps /= curvatures
        at = penalties > 0
        ends = map(shrink, (model + steps)[at].tolist(), (penalties / curvatures)[at].tolist())
        steps[at] = list(ends) - model[at]
        return steps
    for b in range(blocks):
        hessian = np.zeros((rows, width))
        for block in duals[:, b]:
            add_gram(block, hessian)
        if inner(penalties[b], penalties[b]) > 0:
            steps[b] = solve_lasso(hessian, totals[b], model[b], penalties[b]) - model[b]
        else:
            solve_in_place(hessian, np.arange(width), steps[b])
    return steps


@np.errstate(all="ignore")
def decode_steps(
    units: Springs, last: np.ndarray, signs: np.ndarray, model: np.ndarray, is_zero: np.ndarray, gains: Gains
) -> np.ndarray:
    """The step that the decoded signs stand for. Its units learn from it and from the `last` one, by the springs' rule."""
    steps = apply_transposed(units.axes[0], signs)
    for b in np.flatnonzero(is_zero.any(axis=1)):
        reach_zeros(units.axes[0, b], model[b], np.flatnonzero(is_zero[b]), steps[b])
    learn_blocks(units, np.arange(1), apply_blocks(units.duals[0], last)[None], signs[None], gains, 0.0)
    return steps


def reach_zeros(axes: np.ndarray, model: np.ndarray, zeros: np.ndarray, step: np.ndarray) -> None:
    """Change the step as little as possible, in its units, so that these weights become 0.

    Setting them to 0 alone would magnify the code's error wherever columns are correlated.
    """
    if len(axes) > 1:
        picked = axes.take(zeros, axis=1)
        excess = -model[zeros] - step[zeros]
        gram = np.zeros((zeros.size, zeros.size))
        add_gram(picked, gram)
        solve_in_place(gram, np.arange(zeros.size), excess)
        add_rows(multiply(picked, excess), axes, step)
    step[zeros] = -model[zeros]


@np.errstate(all="ignore")
def follow_model(duals: np.ndarray, ties: Ties, steps: np.ndarray) -> None:
    """Carry the forces along the model's step."""
    for k, blocks in enumerate(duals):
        shift = apply_blocks(blocks, steps)
        ties.travels[k] += shift
        ties.forces[k] += apply_transposed(blocks, shift)

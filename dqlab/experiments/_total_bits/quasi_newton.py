"""A rival of one-bit ADMM: the server runs L-BFGS, in float32 or with a few bits per coordinate in both directions.

A worker sends the change of its gradient from the server's estimate, and the server broadcasts its step. Both vanish,
and what a code misses is part of the next message. So neither direction limits the accuracy.
"""

from __future__ import annotations

from collections import deque
from typing import NamedTuple

import numpy as np

from ... import problems
from ...streams import stream
from .links import open_links
from .workers import DIVERGED, MISSED, Total, Workers

MEMORY = 30
LOSS_BITS = 64  # a trial of the line search costs a worker's loss in float64, and the server's yes or no
MOST_TRIALS = 5
SHORTENING = 3  # a step that raises the loss is divided by this
ROUNDING = 1e-15  # a relative rise of the loss that the line search ignores

Pair = tuple[np.ndarray, np.ndarray]  # a step, and the change of the mean gradient that it caused


class Tuning(NamedTuple):
    cells: int = 0  # per coordinate of a worker's message; 0 stands for float32
    reply_cells: int = 0
    damping: float = 1.0  # the fraction of the L-BFGS step that the server takes
    line_search: bool = False


def find_step(gradient: np.ndarray, pairs: deque[Pair]) -> np.ndarray:
    """The two-loop recursion. Without a pair, the step has the length 1."""
    if not pairs:
        return -gradient / np.linalg.norm(gradient)
    direction = -gradient
    weights = []
    for step, change in reversed(pairs):
        weights.append(step @ direction / (step @ change))
        direction = direction - weights[-1] * change
    step, change = pairs[-1]
    direction = direction * (step @ change) / (change @ change)
    for step, change in pairs:
        direction = direction + (weights.pop() - change @ direction / (step @ change)) * step
    return direction


def run_lbfgs(workers: Workers, tuning: Tuning, seed: int, most_bits: float) -> Total:
    """The total until a proof first succeeds. The run gives up after `most_bits` per coordinate in both directions."""
    rng = stream(seed, "rotations")
    uplinks = open_links(workers.count, workers.dim, tuning.cells, rng)
    downlink = open_links(1, workers.dim, tuning.reply_cells, rng)
    x = np.zeros(workers.dim)
    step = np.zeros_like(x)
    known = np.zeros((workers.count, x.size))
    pairs: deque[Pair] = deque(maxlen=MEMORY)
    loss = problems.value(workers.problem, x)
    trials = int(tuning.line_search)
    rounds = 0
    while uplinks.bits + downlink.bits < most_bits * x.size and workers.measure_distance(x) < DIVERGED:
        rounds += 1
        gradients = workers.compute_gradients(x)
        changes = uplinks.transmit(gradients - known)
        known += changes
        if workers.is_proved(x, known, gradients):
            sent = uplinks.bits + LOSS_BITS * trials
            return workers.add_proof(x, sent, downlink.bits + trials, max(rounds, trials), rounds)
        change = changes.mean(axis=0)
        if step @ change > workers.mu / 2 * (step @ step):  # a flatter pair is an artefact of the code
            pairs.append((step, change))
        step = downlink.transmit(tuning.damping * find_step(known.mean(axis=0), pairs)[None])[0]
        if tuning.line_search:
            step, loss, tried = shorten_step(workers.problem, x, step, loss)
            trials += tried
        x = x + step
    return MISSED


def shorten_step(
    problem: problems.DecentralisedLogistic, x: np.ndarray, step: np.ndarray, loss: float
) -> tuple[np.ndarray, float, int]:
    """Return the first step that does not raise the loss, or else the last one tried; its loss; and the trials."""
    for trial in range(1, MOST_TRIALS + 1):
        new_loss = problems.value(problem, x + step)
        if new_loss <= loss * (1 + ROUNDING) or trial == MOST_TRIALS:
            break
        step = step / SHORTENING
    return step, new_loss, trial

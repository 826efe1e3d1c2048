"""A rival of one-bit ADMM in small models: Newton's method, whose workers send one-bit changes of their Hessians.

Both ends of a link hold a Hessian C C^T. Every few rounds the worker sends the signs of log(C^-1 H C^-T), which is 0 if
its true Hessian H is the same. The held Hessian predicts the next gradient, and the worker sends the prediction's error
in the units of C. The server replies in those units too, so that each worker has a model of its own, or else it
broadcasts one step to all.
"""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np
from numpy.linalg import norm

from ... import bits
from ...streams import stream
from .links import ShortLinks
from .tuning import TARGET
from .workers import BYTE, DIVERGED, MISSED, Total, Workers, multiply

LEVEL_STEPS = 8  # per unit of the logarithm by which a whole Hessian changes
LEAST_REACH = 5.0  # stands in for the model's length at the start, where that is 0
SPACINGS = 0.5 ** np.arange(-1, 12)  # of the last model's grid, in units of the target per coordinate
MOST_PASSES = 4  # of signs that refine the gradients at the last model


class Tuning(NamedTuple):
    cells: int  # per coordinate of a gradient's error
    reply_cells: int
    damping: float  # the fraction of a Newton step that the server takes
    period: int  # the rounds between changes of a Hessian
    first: int  # the changes in the first round
    longest: float  # a step is at most this multiple of the model's length
    broadcast: bool
    shift: float  # is added to every curvature, which helps workers with few rows


def solve(matrices: np.ndarray, vectors: np.ndarray) -> np.ndarray:
    return np.linalg.solve(matrices, vectors[..., None])[..., 0]


def update_factors(C: np.ndarray, H: np.ndarray, links: ShortLinks, with_level: bool) -> np.ndarray:
    """Move each C C^T towards H. The level, which is the mean of the logarithm's eigenvalues, takes a byte."""
    inverse = np.linalg.inv(C)
    values, axes = np.linalg.eigh(inverse @ H @ inverse.mT)
    logs = np.log(values)
    level = np.zeros((len(C), 1))
    if with_level:
        codes = np.rint(LEVEL_STEPS * logs.mean(axis=1, keepdims=True)).clip(-128, 127).astype(np.int8)
        links.bits += BYTE  # so no scale is the link's first message; a short one suffices for logarithms
        level = codes / LEVEL_STEPS
    wanted = axes * (logs - level)[:, None] @ axes.mT

    row, column = np.triu_indices(C.shape[1])
    weights = np.where(row == column, 1, math.sqrt(2))  # an entry off the diagonal occurs twice
    change = np.empty_like(C)
    change[:, row, column] = change[:, column, row] = links.transmit(weights * wanted[:, row, column]) / weights
    values, axes = np.linalg.eigh(change)
    return C @ (axes * np.exp((values + level) / 2)[:, None]) @ axes.mT


def transmit_remainders(indices: np.ndarray, nearby: np.ndarray) -> tuple[np.ndarray, int]:
    """Send integers to workers who each know a `nearby` vector. Return what each restores, and the message's bits."""
    modulus = int(2 * np.abs(indices - nearby).max()) + 1
    message = bits.pack_radix(indices % modulus, modulus)
    remainders = bits.unpack_radix(message, indices.size, modulus)
    return remainders + modulus * np.rint((nearby - remainders) / modulus), message.nbits


class Newton:
    """The server's model x, and what both ends of each link hold: a model, a gradient there, and a Hessian."""

    def __init__(self, workers: Workers, tuning: Tuning, seed: int) -> None:
        count, dim = workers.count, workers.dim
        self.workers = workers
        self.tuning = tuning
        self.rng = stream(seed, "rotations")
        self.hessian_links = ShortLinks(count, dim * (dim + 1) // 2, 2, self.rng)
        self.uplinks = ShortLinks(count, dim, tuning.cells, self.rng)
        self.downlinks = ShortLinks(1 if tuning.broadcast else count, dim, tuning.reply_cells, self.rng)
        self.rounds = 0
        self.x = np.zeros(dim)
        self.models, self.moves, self.known = np.zeros((3, count, dim))
        self.C = self.B = np.tile(np.eye(dim), (count, 1, 1))

    @property
    def sent(self) -> int:
        return self.hessian_links.bits + self.uplinks.bits

    def send_hessians(self, changes: int) -> None:
        H = self.workers.compute_hessians(self.models) + self.tuning.shift * np.eye(self.x.size)
        for change in range(changes):
            self.C = update_factors(self.C, H, self.hessian_links, with_level=change == 0)
        self.B = self.C @ self.C.mT

    def send_gradients(self) -> np.ndarray:
        """The workers' half of a round. Return their true gradients."""
        self.models = self.models + self.moves
        before = self.B
        if self.rounds % self.tuning.period == 0:
            self.send_hessians(1 if self.rounds else self.tuning.first)
        self.rounds += 1
        gradients = self.workers.compute_gradients(self.models)
        predicted = self.known + multiply(before + self.B, self.moves) / 2
        self.known = predicted + multiply(self.C, self.uplinks.transmit(solve(self.C, gradients - predicted)))
        return gradients

    def predict(self, point: np.ndarray) -> np.ndarray:
        return self.known + multiply(self.B, point - self.models)

    def take_step(self) -> None:
        step = -self.tuning.damping * np.linalg.solve(self.B.mean(axis=0), self.predict(self.x).mean(axis=0))
        longest = self.tuning.longest * max(float(norm(self.x)), LEAST_REACH)
        self.x = self.x + step * min(1.0, longest / float(norm(step)))

    def reply(self) -> None:
        if self.tuning.broadcast:
            self.moves = self.downlinks.transmit(self.x - self.models[:1])
        else:
            self.moves = solve(self.C.mT, self.downlinks.transmit(multiply(self.C.mT, self.x - self.models)))

    def finish(self, models: np.ndarray, best: Total) -> Total:
        """The cheapest proof from here, if it beats `best`. The run itself is left as it is.

        A proof needs one common model. So the server rounds x to a grid, and each worker restores that point from its
        own model and the remainders. The grid's spacing and the modulus take a byte each.
        """
        workers = self.workers
        if not workers.measure_distance(self.x) < TARGET:  # only saves time: no proof could succeed
            return best
        for spacing in TARGET * norm(self.x) / math.sqrt(self.x.size) * SPACINGS:
            restored, length = transmit_remainders(np.rint(self.x / spacing).astype(np.int64), models / spacing)
            received = self.downlinks.bits + length + 2 * BYTE
            if self.sent + received >= best.both * self.x.size:
                break
            point = spacing * restored[0]
            gradients = workers.compute_gradients(point)
            if not workers.is_proved(point, gradients, gradients):
                continue
            estimates = self.predict(point)
            links = ShortLinks(workers.count, workers.dim, 2, stream(0, "rotations"))
            for _ in range(MOST_PASSES + 1):
                if workers.is_proved(point, estimates, gradients):
                    total = workers.add_proof(point, self.sent + links.bits, received, self.rounds, self.rounds + 1)
                    best = min(best, total, key=lambda one: one.both)
                    break
                estimates = estimates + multiply(self.C, links.transmit(solve(self.C, gradients - estimates)))
        return best


def run_newton(workers: Workers, tuning: Tuning, seed: int, most_bits: float) -> Total:
    """The least total of any proof along the run. It gives up after `most_bits` per coordinate in both directions."""
    run = Newton(workers, tuning, seed)
    best = MISSED
    while run.sent + run.downlinks.bits < min(most_bits, best.both) * workers.dim:
        gradients = run.send_gradients()
        if tuning.broadcast and workers.is_proved(run.models[0], run.known, gradients):
            total = workers.add_proof(run.models[0], run.sent, run.downlinks.bits, run.rounds, run.rounds)
            return min(best, total, key=lambda one: one.both)
        run.take_step()
        if not workers.measure_distance(run.x) < DIVERGED:
            break
        best = run.finish(run.models, best)
        run.reply()
        best = run.finish(run.models + run.moves, best)
    return best

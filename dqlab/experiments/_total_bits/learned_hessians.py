"""A rival of one-bit ADMM: both ends fit each worker's Hessian, and the server takes Newton steps.

The fitted Hessian predicts a worker's next gradient. The worker sends the signs of the prediction's error, and four bits
for the change of their scale. The fit uses only decoded gradients, so it costs no bits.
The server broadcasts its step with a few bits per coordinate.
"""

from __future__ import annotations

from collections import deque
from typing import NamedTuple

import numpy as np

from ... import quantizers
from ...streams import stream
from .links import ShortLinks
from .measured_range import SHORT_BITS, SHORT_FACTORS, SMALLEST_RANGE
from .workers import DIVERGED, MISSED, Total, Workers

# These were tuned on the three data sets together, with four workers. `Tuning` is searched for each problem.
MOMENTUM = 0.05
PRIOR_WEIGHT = 0.35  # of the first Hessian in the fit, where one step has the weight 1
LEAST_CURVATURE = 2.1  # times mu: a smaller fitted one would make a Newton step too long
FIRST_SCALE = 2.0**-6
MEMORY = 60  # steps in the fit; older ones have hardly any weight


class Tuning(NamedTuple):
    damping: float  # the fraction of a Newton step that the server takes
    prior: float  # the first Hessian is this multiple of L times the identity
    forgetting: float  # multiplies the weights of the earlier steps in every round
    level: float  # a sign is decoded as this multiple of the scale
    reply_cells: int  # per coordinate of the broadcast


class Fit(NamedTuple):
    """Worker k's Hessian is `prior` I + G[k] V^T + V G[k]^T. The columns of V span the steps, so no d^2 numbers occur."""

    prior: float
    G: np.ndarray
    V: np.ndarray

    def predict_changes(self, move: np.ndarray) -> np.ndarray:
        return self.prior * move + self.G @ (move @ self.V) + move @ self.G @ self.V.T

    def solve_mean(self, gradient: np.ndarray, least: float, most: float) -> np.ndarray:
        """Divide by the mean Hessian, with its curvatures clipped."""
        G = self.G.mean(axis=0)
        basis = np.linalg.qr(np.hstack([self.V, G])).Q
        half = basis.T @ G @ (self.V.T @ basis)
        values, axes = np.linalg.eigh(half + half.T)
        outside = 1 / np.clip(self.prior, least, most)
        inside = 1 / np.clip(self.prior + values, least, most)
        return outside * gradient + basis @ (axes @ ((inside - outside) * (gradient @ basis @ axes)))


def fit_hessians(prior: float, moves: np.ndarray, changes: np.ndarray) -> Fit:
    """For each worker, the symmetric H with the least sum of |H move - change|^2, plus a penalty on H - prior I.

    `moves` has a row for each round, and `changes[k]` holds the changes of worker k's gradient in these rounds.
    """
    left, lengths, right = np.linalg.svd(moves, full_matrices=False)
    sizes = lengths**2 + PRIOR_WEIGHT
    secants = (changes - prior * moves).mT @ (left * lengths)
    within = right @ secants
    symmetric = (within + within.mT) / (sizes[:, None] + sizes)
    across = (secants - right.T @ within) / (sizes + PRIOR_WEIGHT)
    return Fit(prior, right.T @ symmetric / 2 + across, right.T)


def run_newton(workers: Workers, tuning: Tuning, seed: int, most_bits: float) -> Total:
    """The total until a proof first succeeds. The run gives up after `most_bits` per coordinate in both directions."""
    x = np.zeros(workers.dim)
    move = np.zeros_like(x)
    known = np.zeros((workers.count, x.size))
    fit = fit_hessians(tuning.prior * workers.L, move[None], known[:, None])
    moves: deque[np.ndarray] = deque(maxlen=MEMORY)
    changes: deque[np.ndarray] = deque(maxlen=MEMORY)
    scales = np.full((workers.count, 1), FIRST_SCALE)
    message_bits = SHORT_BITS + quantizers.send(quantizers.UniformScalar(2, x.size), x).nbits
    downlink = ShortLinks(1, x.size, tuning.reply_cells, stream(seed, "rotations"))
    rounds = 0
    while rounds * message_bits + downlink.bits < most_bits * x.size and workers.measure_distance(x) < DIVERGED:
        gradients = workers.compute_gradients(x)
        predicted = known + fit.predict_changes(move)
        errors = gradients - predicted
        wanted = np.sqrt(np.mean(errors**2, axis=1, keepdims=True)).clip(min=SMALLEST_RANGE)
        nearest = np.abs(np.log(scales * SHORT_FACTORS / wanted)).argmin(axis=1, keepdims=True)
        scales = scales * SHORT_FACTORS[nearest]
        decoded = predicted + np.where(errors >= 0, tuning.level, -tuning.level) * scales
        for messages, estimates in (rounds, predicted), (rounds + 1, decoded):  # a proof may not need these signs
            if workers.is_proved(x, estimates, gradients):
                return workers.add_proof(x, messages * message_bits, downlink.bits, messages, rounds + 1)
        rounds += 1
        if length := np.linalg.norm(move):  # long and short steps count alike
            moves.append(move / length)
            changes.append((decoded - known) / length)
            weights = np.sqrt(tuning.forgetting) ** np.arange(len(moves))[::-1, None]
            fit = fit_hessians(fit.prior, weights * np.array(moves), weights * np.stack(changes, axis=1))
        known = decoded
        newton = fit.solve_mean(known.mean(axis=0), LEAST_CURVATURE * workers.mu, workers.L)
        move = downlink.transmit((MOMENTUM * move - tuning.damping * newton)[None])[0]
        x = x + move
    return MISSED

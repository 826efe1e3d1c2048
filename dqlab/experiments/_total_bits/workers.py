"""The workers of a logistic regression as ADMM's rivals see them, and the proof with which a rival stops."""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np
from numpy.linalg import norm
from scipy.special import expit

from ... import problems
from .tuning import TARGET

BYTE = 8
LENGTHS = np.r_[2 ** (np.arange(-128, 127) / 8), np.inf]  # what a worker's byte can say, in units of the allowance
DIVERGED = 1e6  # a relative distance


class Total(NamedTuple):
    """A worker's costs until the target is proved, and the relative distance that is really left."""

    bits: float  # sent, per coordinate
    received: float
    rounds: float
    gradients: float
    distance: float

    @property
    def both(self) -> float:
        return self.bits + self.received


MISSED = Total(math.inf, math.inf, math.inf, math.inf, math.inf)


class Workers:
    """All workers' rows, times their labels, in one array that is padded with zeros. Every run starts at 0.

    The methods take one model, or one for each worker. Only `measure_distance` looks at the minimiser.
    """

    def __init__(self, problem: problems.DecentralisedLogistic) -> None:
        self.problem = problem
        self.count = problem.nodes
        self.dim = problem.dim
        self.mu = problem.mu
        self.L = problems.worker_smoothness(problem).max()
        (X,) = problem.rows  # the one field of dense rows
        starts = getattr(problem, "starts", None)  # only workers of unequal sizes have them
        parts = np.split(X * problem.y[:, None], self.count if starts is None else starts[1:-1])
        self.weight = self.count / len(X)
        self.rows = np.zeros((self.count, max(map(len, parts)), self.dim))
        for padded, part in zip(self.rows, parts, strict=True):
            padded[: len(part)] = part

    def compute_gradients(self, x: np.ndarray) -> np.ndarray:
        return self.mu * x - self.weight * multiply(self.rows.mT, expit(-multiply(self.rows, x)))

    def compute_hessians(self, x: np.ndarray) -> np.ndarray:
        chances = expit(multiply(self.rows, x))
        curvatures = self.weight * chances * (1 - chances)
        return self.rows.mT * curvatures[:, None] @ self.rows + self.mu * np.eye(self.dim)

    def measure_distance(self, x: np.ndarray) -> float:
        return float(norm(x - self.problem.minimiser) / norm(self.problem.minimiser))

    def is_proved(self, x: np.ndarray, estimates: np.ndarray, gradients: np.ndarray) -> bool:
        """Whether the server's estimates of the gradients at x, and a byte from each worker, prove the target."""
        allowance = self.mu * norm(x) * TARGET / (1 + TARGET)
        slope = norm(estimates.mean(axis=0))
        if not slope < allowance:
            return False
        codes = np.searchsorted(LENGTHS, norm(gradients - estimates, axis=1) / allowance).astype(np.uint8)
        return bool(slope + allowance * LENGTHS[codes].mean() <= allowance)

    def add_proof(self, x: np.ndarray, sent: int, received: int, rounds: int, gradients: int) -> Total:
        """The total of a run that has proved x. The request, a worker's length and the verdict take a byte each."""
        up = (sent + BYTE) / self.dim
        down = (received + 2 * BYTE) / self.dim
        return Total(up, down, rounds + 1, gradients, self.measure_distance(x))


def multiply(matrices: np.ndarray, vectors: np.ndarray) -> np.ndarray:
    return (matrices @ vectors[..., None])[..., 0]

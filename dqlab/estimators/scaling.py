"""The round in which the workers agree on the columns' means and scales, and the way back to the columns' units."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from ..problems._solver.losses import Matrix
from ..problems._solver.systems import scale_columns
from ..problems._solver.units import find_ranges, subtract_row
from ..problems.regression import append_ones

CONSTANT = 4 * np.finfo(float).eps  # a smaller deviation, relative to the mean, is rounding


class Scaling(NamedTuple):
    """The problem's columns are ``(X - centres) / scales``, and its targets ``(y - level) / unit``."""

    centres: np.ndarray
    scales: np.ndarray  # 0 for a column that says nothing, and is left out
    level: float
    unit: float
    intercept: bool

    def standardise(self, X: Matrix) -> Matrix:
        kept = np.flatnonzero(self.scales)
        A = scale_columns(subtract_row(X[:, kept], self.centres[kept]), 1 / self.scales[kept])
        A = np.ascontiguousarray(A) if isinstance(A, np.ndarray) else A.tocsr()
        return append_ones(A) if self.intercept else A

    def restore(self, x: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """The coefficients, shape (outputs, columns), and the intercepts, in the units of the table."""
        kept = np.flatnonzero(self.scales)
        weights = self.unit * x.reshape(-1, kept.size + self.intercept)
        coefficients = np.zeros((len(weights), self.scales.size))
        coefficients[:, kept] = weights[:, : kept.size] / self.scales[kept]
        intercepts = weights[:, -1] if self.intercept else np.zeros(len(weights))
        if len(weights) > 1:  # a shift of all classes' scores changes no probability, so a method may leave any
            intercepts = intercepts - intercepts.mean()
        return coefficients, self.level + intercepts - coefficients @ self.centres


def pack_moments(rows: float, means: np.ndarray, deviations: np.ndarray) -> bytes:
    """A bit per column says whether its two numbers follow, since a worker's sparse rows leave most columns empty."""
    is_sent = (means != 0) | (deviations != 0)
    return np.packbits(is_sent).tobytes() + np.r_[rows, means[is_sent], deviations[is_sent]].tobytes()


def unpack_moments(message: bytes, columns: int) -> tuple[float, np.ndarray, np.ndarray]:
    mask = np.frombuffer(message, np.uint8, math.ceil(columns / 8))
    numbers = np.frombuffer(message, offset=mask.size)
    moments = np.zeros((2, columns))
    moments[:, np.unpackbits(mask, count=columns) == 1] = numbers[1:].reshape(2, -1)
    return numbers[0], moments[0], moments[1]


def write_moments(X: Matrix) -> bytes:
    """A worker's message: its number of rows, and the mean and the deviation of each column."""
    low, high = find_ranges(X)
    means = np.clip(X.mean(axis=0), low, high)  # exact for a constant column
    if isinstance(X, np.ndarray):
        squares = np.square(X - means).sum(axis=0)
    else:
        stored = np.bincount(X.indices, minlength=means.size)
        squares = np.bincount(X.indices, np.square(X.data - means[X.indices]), means.size)
        squares = squares + (X.shape[0] - stored) * means**2
    return pack_moments(X.shape[0], means, np.sqrt(squares / X.shape[0]))


def pool_moments(messages: Sequence[bytes], columns: int) -> bytes:
    """The server's reply: the number of all rows, and their means and deviations."""
    rows, means, deviations = map(np.array, zip(*(unpack_moments(message, columns) for message in messages)))
    fractions = rows / rows.sum()
    pooled = np.clip(fractions @ means, means.min(axis=0), means.max(axis=0))
    variances = fractions @ (deviations**2 + (means - pooled) ** 2)
    return pack_moments(rows.sum(), pooled, np.sqrt(variances))


def exchange_moments(tables: Sequence[Matrix]) -> tuple[np.ndarray, np.ndarray, int]:
    """The pooled means and deviations, and the bits of all messages."""
    messages = [write_moments(X) for X in tables]
    columns = tables[0].shape[1]
    reply = pool_moments(messages, columns)
    _, means, deviations = unpack_moments(reply, columns)
    deviations = np.where(deviations > CONSTANT * np.abs(means), deviations, 0.0)
    return means, deviations, 8 * sum(map(len, [*messages, reply]))


def agree_on_scaling(
    tables: Sequence[Matrix], targets: Sequence[np.ndarray] | None, intercept: bool
) -> tuple[Scaling, int]:
    """The scaling of the workers' rows, and of their targets unless these are classes; and the bits that it took."""
    means, scales, bits = exchange_moments(tables)
    centres = means * intercept
    if not isinstance(tables[0], np.ndarray):
        # A column whose mean exceeds its deviation is more than half full. The others need no centring, and stay sparse.
        centres[np.abs(means) <= scales] = 0.0
    if not intercept:  # a constant column then plays its part
        scales = np.where(scales > 0, scales, np.abs(means))
    if targets is None:
        return Scaling(centres, scales, 0.0, 1.0, intercept), bits
    (mean,), (deviation,), more = exchange_moments([y.T for y in targets])
    return Scaling(centres, scales, float(mean * intercept), float(deviation or 1.0), intercept), bits + more

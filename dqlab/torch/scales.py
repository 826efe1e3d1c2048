"""A scale for every parameter of a bucket that is quantized as one vector.

A quantizer spends its bits on the largest coordinates, but an optimiser such as Adam needs a layer with tiny gradients
as much as any other. So a sender divides every parameter by a power of two near its magnitude, and sends the exponent
in one byte. Scaling by powers of two is exact. Scaling one parameter's gradients by a power of two therefore changes
its exponent, and no other byte of any message.
"""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np

from .._jit._generic import jit

MAX_EXPONENT = 100  # fits a byte, and keeps decaying errors clear of float32's subnormal numbers
# Removing this fraction of its errors per step costs a parameter 0.03 bits per coordinate, which every rate can spare.
DECAY = 0.98
MAX_BACKLOG = 2.0**12  # errors over the magnitude; far above what error feedback reaches, and far below an overflow
MAX_GAIN = 8.0  # three more bits per coordinate


class Segments(NamedTuple):
    """The runs of coordinates that belong to one parameter, in the order in which a bucket is encoded."""

    bounds: np.ndarray  # segment i is bounds[i]:bounds[i + 1]
    parameters: np.ndarray  # the index of each segment's parameter in the bucket

    def divide(self, u: np.ndarray, where: slice, exponents: bytes, out: np.ndarray) -> None:
        """Write the range `where` of `u`, divided by the parameters' scales, into that range of `out`."""
        self._rescale(u, where, 1 / self.decode_scales(exponents), out)

    def multiply(self, u: np.ndarray, where: slice, exponents: bytes) -> None:
        """Undo `divide`, in place."""
        self._rescale(u, where, self.decode_scales(exponents), u)

    def decode_scales(self, data: bytes) -> np.ndarray:
        return np.asarray(np.ldexp(1.0, np.frombuffer(data, np.int8)))

    def _rescale(self, u: np.ndarray, where: slice, scales: np.ndarray, out: np.ndarray) -> None:
        factors = scales.astype(u.dtype)[self.parameters]
        bounds = np.minimum(np.maximum(self.bounds, where.start), where.stop)
        if out is not u:
            out[where] = u[where]
        multiply_segments(out, bounds, factors)


class FineSegments(Segments):
    """With the scales of `encode_fine_scales`. In a sparse message, a factor of 2 changes a parameter's share many times."""

    def decode_scales(self, data: bytes) -> np.ndarray:
        return (np.frombuffer(data, "<u2").astype(np.uint32) << 16).view(np.float32)


def find_segments(labels: np.ndarray) -> Segments:
    """The segments of a vector that holds the index of every coordinate's parameter."""
    starts = np.append(0, 1 + np.flatnonzero(labels[1:] != labels[:-1]))
    return Segments(np.append(starts, labels.size), labels[starts])


@jit
def multiply_segments(u: np.ndarray, bounds: np.ndarray, factors: np.ndarray) -> None:
    for index in range(factors.size):
        segment = u[bounds[index] : bounds[index + 1]]
        factor = factors[index]
        for i in range(segment.size):
            segment[i] *= factor


@jit(fastmath={"reassoc"})  # the order of the sum is free: only the sender computes it
def measure_magnitude(u: np.ndarray) -> float:
    """The root mean square, summed in float64 so that no float32 underflows."""
    total = 0.0
    for i in range(u.size):
        total += np.float64(u[i]) * np.float64(u[i])
    return math.sqrt(total / max(u.size, 1))


def track_magnitude(previous: float, gradient: float, corrected: float) -> float:
    """The magnitude of a parameter under error feedback, from those of its gradient without and with the errors.

    It rises at once with the gradient, but not with the errors: those of a parameter that is not being sent must grow
    against the rest of the bucket until it is. It falls only as the errors do, or slowly: otherwise the errors of a
    parameter whose gradient has dropped would take the bits of all others.
    """
    remembered = min(DECAY * previous, corrected)
    return max(gradient, remembered, corrected / MAX_BACKLOG)


def compute_gains(sizes: tuple[int, ...]) -> np.ndarray:
    """Factors that give small parameters more precision, which costs an entropy coder few bits.

    Each parameter gets an equal part of as much energy again as the bucket has, so the step grows by at most sqrt(2).
    """
    counts = np.maximum(sizes, 1)
    return np.asarray(np.minimum(np.sqrt(1 + counts.mean() / counts), MAX_GAIN))


def compute_short_gains(sizes: list[int]) -> np.ndarray:
    """Factors for equal shares: near 1, except for scalars and short vectors.

    A sparse message holds the entries that are several times their parameter's magnitude. A short vector has no such
    outliers, and errors that decay may never grow that far. So each parameter gets the energy of 64 more entries.
    """
    return np.asarray(np.sqrt(1 + MAX_GAIN**2 / np.array(sizes)))


def encode_exponents(magnitudes: list[float], gains: np.ndarray | float) -> bytes:
    """The scale of every parameter, rounded to a power of two, as one signed byte."""
    scales = np.array(magnitudes) / gains
    limit = 2.0**MAX_EXPONENT
    bounded = np.maximum(np.fmin(scales, limit), 1 / limit)  # fmin also replaces NaN, which the frame reports
    return bytes(np.rint(np.log2(bounded)).astype(np.int8).tobytes())


def encode_fine_scales(magnitudes: list[float], gains: np.ndarray | float) -> bytes:
    """The scale of every parameter as a bfloat16, which is the upper half of a float32."""
    limit = 2.0**MAX_EXPONENT
    scales = np.clip(np.array(magnitudes) / gains, 1 / limit, limit).astype(np.float32)
    return bytes((scales.view(np.uint32) >> 16).astype("<u2").tobytes())


def find_largest_exponents(senders: list[bytes]) -> bytes:
    """The exponents for the sum of several senders' vectors."""
    return bytes(np.max([np.frombuffer(exponents, np.int8) for exponents in senders], axis=0).tobytes())


def compile_scaling(dtype: type[np.floating]) -> None:
    u = np.ones(1, dtype)
    measure_magnitude(u)
    find_segments(np.zeros(1, np.uint8)).multiply(u, slice(0, 1), bytes(1))

"""The first exchange of the signs with a fixed rho, which makes them independent of the units of x and of f."""

from __future__ import annotations

import math

import numpy as np

from ...._jit._generic import jit
from ....problems import local_gradient, workers
from ....protocols import Problem
from ..._engine.method import transmit_exactly
from ..._engine.run import norm
from ..._engine.transport.wire import Wire
from ...adaptive import forward_bits
from .._local.evaluations import for_any_problem

SCALES = np.dtype([("rho", np.float64), ("increment", np.float64)])  # either is 0 until it is measured
RHO_FRACTION = 0.1  # of the curvature along the gradient, which is nearly the largest
INCREMENT_STEPS = 4.0  # per coordinate, in gradient steps that suit this curvature
EXPONENT_BITS = 10  # for 1e-154 to 1e154, beyond which squared norms overflow
FIRST_PROBE = 1e-3
PROBE_FACTOR = 100.0
MOST_FIRST_PROBES = 20
# A probe measures the curvature if the gradient changes by this fraction: clear of float32's rounding, and still local.
LEAST_CHANGE = 1e-5
MOST_CHANGE = 0.5
SHORTEST_FIRST_PROBE = 1e-6  # relative to x, for the same rounding


@for_any_problem
def measure_scales(problem: Problem, wire: Wire, chosen: np.ndarray, x: np.ndarray, scales: np.ndarray) -> None:
    """Fill in rho and the increment. Each worker sends the exponents of its gradient's norm and of its curvature."""
    sent = np.empty((len(chosen), 2 * EXPONENT_BITS), np.bool_)
    for row in range(len(chosen)):
        slope, curvature = probe_curvature(problem, chosen[row], x)
        write_exponent(slope, sent[row, :EXPONENT_BITS])
        write_exponent(curvature, sent[row, EXPONENT_BITS:])
        transmit_exactly(wire, 0, sent[row], chosen[row])
    forward_bits(wire, 0, sent, workers(problem))
    fill_scales(sent, x.size, scales)


@for_any_problem
def probe_curvature(problem: Problem, k: int, x: np.ndarray) -> tuple[float, float]:
    """The norm of worker k's gradient, and the curvature along it. The probe's length adapts to the problem's scale."""
    slope = np.asarray(local_gradient(problem, k, x), np.float64).copy()
    size = norm(slope)
    downhill = slope / -size if size > 0 else np.full(x.size, 1 / np.sqrt(x.size))
    shortest = SHORTEST_FIRST_PROBE * norm(x)
    length = max(FIRST_PROBE, shortest)
    factor = 1.0
    for _ in range(MOST_FIRST_PROBES):
        length *= factor
        change = norm(local_gradient(problem, k, x + length * downhill) - slope)
        if change < LEAST_CHANGE * size and factor >= 1:
            factor = PROBE_FACTOR
        elif not change <= MOST_CHANGE * size and factor <= 1 and size > 0 and length > PROBE_FACTOR * shortest:
            factor = 1 / PROBE_FACTOR
        else:
            break
    return size, change / length


@jit
def write_exponent(value: float, bits: np.ndarray) -> None:
    """The nearest power of two; all bits are 0 for the value 0, and for one that is not finite."""
    code = 0
    if 0 < value < np.inf:
        code = min(max(round(np.log2(value)) + 2 ** (EXPONENT_BITS - 1), 1), 2**EXPONENT_BITS - 1)
    for j in range(EXPONENT_BITS):
        bits[j] = code >> j & 1


@jit
def average_powers(rows: np.ndarray) -> float:
    """The mean of the values that `write_exponent` has written into the rows; 1 if all are 0."""
    total = 0.0
    for row in range(len(rows)):
        code = 0
        for j in range(EXPONENT_BITS):
            code += int(rows[row, j]) << j
        if code > 0:
            total += math.ldexp(1.0, code - 2 ** (EXPONENT_BITS - 1))
    return total / len(rows) if total > 0 else 1.0


@jit
def fill_scales(sent: np.ndarray, dim: int, scales: np.ndarray) -> None:
    slope = average_powers(sent[:, :EXPONENT_BITS])
    curvature = average_powers(sent[:, EXPONENT_BITS:])
    if scales[0]["rho"] == 0:
        scales[0]["rho"] = RHO_FRACTION * curvature
    if scales[0]["increment"] == 0:
        scales[0]["increment"] = INCREMENT_STEPS * slope / curvature / np.sqrt(dim)

"""The distribution of magnitudes that both ends assume within a class: a coarse histogram, preset or sent.

Only sums, products and quotients are used, so that every machine derives the same tables.
"""

from __future__ import annotations

from typing import Any

import numpy as np

from ..._jit import buffers
from ..._jit._generic import jit
from .histograms import BINS, BOUNDS, EDGES, find_bin

# A shape has a weight for exact zeros and for every interval between these edges. A weight is an index into BOUNDS.
COARSE = np.array([0, 2**-10, 2**-8, 2**-6, 2**-5, 2**-4, 1 / 8, 2 / 8, 3 / 8, 4 / 8, 5 / 8, 6 / 8, 7 / 8, 1])
GROUP = np.searchsorted(COARSE, EDGES)  # the weight that each fine bin belongs to
SHARE = np.concatenate([[1.0], np.diff(EDGES) / np.diff(COARSE)[GROUP[1:] - 1]])  # and its fraction of that weight
WEIGHTS, WEIGHT_BITS = COARSE.size, 5
PRESETS = np.array(
    [
        [31, 14, 11, 7, 6, 4, 2, 0, 1, 2, 3, 5, 8, 11],  # Gaussian
        [12, 9, 8, 4, 4, 2, 1, 0, 3, 5, 7, 8, 10, 12],  # heavy tails
        [0, 12, 12, 11, 12, 11, 11, 10, 11, 12, 12, 12, 13, 14],  # sparse
    ],
    np.uint8,
)
SENT = len(PRESETS)  # the choice that is followed by weights
MASS, TAIL, EXCESS = range(3)


@jit
def log2(x: float) -> float:
    """The logarithm to 1e-5, and the same on every machine."""
    bits = np.float64(x).view(np.int64)
    mantissa = 1 + (bits & (2**52 - 1)) * 2.0**-52
    t = (mantissa - 1) / (mantissa + 1)
    s = t * t
    return float((bits >> 52) - 1023 + 2.885390081777927 * t * (1 + s * (1 / 3 + s * (1 / 5 + s * (1 / 7 + s / 9)))))


@jit(inner=True)
def choose_shape(counts: Any, price: float, weights: Any) -> int:
    """Fill in the weights that describe a histogram best, if sending them costs `price` bits; returns the choice."""
    coarse = buffers.zeros(WEIGHTS)
    top = 0.0
    for b in range(BINS):
        coarse[GROUP[b]] += counts[b]
        top = max(top, coarse[GROUP[b]])
    for g in range(WEIGHTS):
        weights[g] = 0
        while weights[g] < 2**WEIGHT_BITS - 1 and 0.85 * BOUNDS[weights[g]] * top > coarse[g] + 0.25:
            weights[g] += 1
    choice, least = SENT, count_bits(coarse, weights) + price
    for preset in range(SENT):
        bits = count_bits(coarse, PRESETS[preset].copy())
        if bits < least:
            choice, least = preset, bits
    if choice != SENT:
        copy_preset(choice, weights)
    return choice


@jit(inner=True)
def copy_preset(choice: int, weights: Any) -> None:
    for g in range(WEIGHTS):
        weights[g] = PRESETS[choice, g]


@jit(inner=True)
def count_bits(coarse: Any, weights: Any) -> float:
    """The cross-entropy of counts under weights."""
    count, total, bits = 0.0, 0.0, 0.0
    for g in range(WEIGHTS):
        count, total = count + coarse[g], total + BOUNDS[weights[g]]
        bits -= coarse[g] * log2(BOUNDS[weights[g]])
    return bits + count * log2(total)


@jit(inner=True)
def expand_shapes(shapes: Any) -> Any:
    """Coarse weights as fine histograms."""
    masses = buffers.empty((len(shapes), BINS))
    for c in range(len(shapes)):
        for b in range(BINS):
            masses[c, b] = BOUNDS[shapes[c, GROUP[b]]] * SHARE[b]
    return masses


@jit(inner=True)
def integrate(counts: Any) -> Any:
    """For every class and bin: its probability, and at its upper edge z both P(|x| > z) and E max(|x| - z, 0)."""
    laws = buffers.zeros((len(counts), BINS, 3))
    for c in range(len(counts)):
        total = 0.0
        for b in range(BINS):
            total += counts[c, b]
        for b in range(BINS - 1, -1 if total else BINS, -1):
            laws[c, b, MASS] = mass = counts[c, b] / total
            if b:
                laws[c, b - 1, TAIL] = laws[c, b, TAIL] + mass
                laws[c, b - 1, EXCESS] = laws[c, b, EXCESS] + (EDGES[b] - EDGES[b - 1]) * (laws[c, b, TAIL] + mass / 2)
    return laws


@jit(forceinline=True, inner=True)
def expect_excess(law: Any, z: float) -> float:
    """E max(|x| - z, 0), if magnitudes are uniform within their bins."""
    if z >= 1:
        return 0.0
    b = max(find_bin(z), 1)
    gap = EDGES[b] - z
    return float(law[b, EXCESS] + gap * (law[b, TAIL] + law[b, MASS] * gap / (2 * (EDGES[b] - EDGES[b - 1]))))


@jit(forceinline=True, inner=True)
def average_tail(law: Any, bound: float, low: float, high: float) -> float:
    """P(|x| > t) for t uniform from `low` to `high`, in units in which the class ends at `bound`."""
    return (expect_excess(law, low / bound) - expect_excess(law, high / bound)) * bound / (high - low)

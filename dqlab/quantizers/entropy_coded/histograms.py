"""What the encoder learns before it chooses a step: a class for every block, and a histogram for every class.

The vector is scaled to magnitudes below 1. A block's class bounds its magnitudes to within half an octave, and
histograms count magnitudes relative to that bound. None of this depends on the step or on the dither.
"""

from __future__ import annotations

from typing import Any

import numpy as np
from numba import prange

from ..._jit import buffers
from ..._jit._borrowing import borrowed
from ..._jit._generic import jit, plain

CHUNK = 1 << 16  # coordinates that are coded on their own, by one core
EMPTY = 63  # the class of a block of zeros; the others are 0 to 62
BOUNDS = np.array([(1.0, 0.75)[c % 2] / 2 ** (c // 2) for c in range(EMPTY + 1)])
# Bin 0 counts exact zeros. Bin b > 0 reaches from EDGES[b - 1] to EDGES[b]: eight per octave, as in a float.
OCTAVES = 10
EDGES = np.array([0.0] + [(1 + b % 8 / 8) * 2.0 ** (b // 8 - OCTAVES) for b in range(8 * OCTAVES + 1)])
BINS = EDGES.size
FIRST_BIN = (127 - OCTAVES) * 8 - 2


@jit(inner=True)
def find_maxima(u: Any, block: int) -> Any:
    """The largest magnitude of every block; NaN if it has one. Integers compare faster, and in the same order."""
    maxima = buffers.empty(-(-u.size // block), u.dtype)
    if u.itemsize == 4:
        find_largest_bits(
            buffers.reinterpret(u, np.int32), np.int32(2**31 - 1), block, buffers.reinterpret(maxima, np.int32)
        )
    else:
        find_largest_bits(
            buffers.reinterpret(u, np.int64), np.int64(2**63 - 1), block, buffers.reinterpret(maxima, np.int64)
        )
    return maxima


@jit(inner=True)
def find_largest_bits(bits: Any, mask: Any, block: int, found: Any) -> None:
    for b in range(found.size):
        part, top = borrowed(bits)[b * block : (b + 1) * block], bits.dtype.type(0)
        for i in range(part.size):
            top = max(top, bits.dtype.type(part[i] & mask))
        found[b] = top


@jit(inner=True)
def classify(maxima: Any, factors: tuple[float, float]) -> Any:
    """The class of every block, from the exponent and the first bit of its maximum."""
    classes = buffers.empty(maxima.size, np.uint8)
    for b in range(maxima.size):
        top = np.float32(np.float64(maxima[b]) * factors[0] * factors[1])
        classes[b] = min(max(253 - (np.int64(top.view(np.int32)) >> 22), 0), EMPTY - 1) if top > 0 else EMPTY
    return classes


@jit(inline="always")
def find_bin(z: Any) -> Any:
    """The bin of a float32 from 0 to 1."""
    bits = np.float32(z).view(np.int32)
    return min(max(np.int32((bits >> 20) - FIRST_BIN), np.int32(bits > 0)), np.int32(BINS - 1))


@jit(inner=True)
def normalise(u: Any, factors: tuple[float, float], x: Any) -> None:
    first, second = factors
    for i in range(u.size):
        x[i] = np.float64(u[i]) * first * second


@jit(inner=True)
def count_part(
    u: Any, factors: tuple[float, float], classes: Any, block: int, first: int, last: int, counts: Any
) -> None:
    """Add the coordinates from `first` to `last` to the histograms of their classes."""
    x = buffers.empty(min(block, 512), np.float32)
    bins = buffers.empty(min(block, 512), np.uint8)
    for start in range(first, last, x.size):
        c, size = classes[start // block], min(x.size, last - start)
        if c == EMPTY:
            continue
        part, row, inverse = borrowed(u)[start : start + size], borrowed(counts)[c], 1 / BOUNDS[c] * factors[1]
        for i in range(size):
            bins[i] = find_bin(abs(np.float32(np.float64(part[i]) * factors[0] * inverse)))
        for i in range(size):
            row[i & 1, bins[i]] += 1  # two counters, since equal neighbours would wait for each other


@jit
def count_parts(u: Any, factors: tuple[float, float], classes: Any, block: int, counts: Any) -> None:
    """One set of histograms for each of several runs of chunks."""
    size = -(-u.size // (CHUNK * len(counts))) * CHUNK
    for part in prange(len(counts)):
        first = np.int64(part) * size
        count_part(u, factors, classes, block, first, min(first + size, u.size), counts[part])


count_parts_on_cores = jit(parallel=True)(plain(count_parts))


@jit(inner=True)
def count_magnitudes(u: Any, factors: tuple[float, float], classes: Any, block: int, cores: Any) -> Any:
    """The histograms, with one row per class up to the last that occurs."""
    rows = 0
    for c in classes:
        rows = max(rows, int(np.int64(c)) + 1 if c != EMPTY else 0)
    counts = buffers.zeros((1 if cores is None else 8, rows, 2, BINS), np.int64)
    if cores is None:
        count_parts(u, factors, classes, block, counts)
    else:
        count_parts_on_cores(u, factors, classes, block, counts)
    total = buffers.zeros((rows, BINS))
    for part in range(len(counts)):
        for c in range(rows):
            for b in range(BINS):
                total[c, b] += counts[part, c, 0, b] + counts[part, c, 1, b]
    return total

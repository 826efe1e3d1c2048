"""The probability of every symbol at a given step, and from these the expected length of a message.

Lengths are in steps here. A coordinate becomes an integer k, and k its rank 0, 1, 2, ... in the order 0, 1, -1, 2, -2.
Ranks below 8 are symbols of their own; larger ones share four symbols per octave, and send their low bits as they are.

With a dither w in (0, 1/2) and a random sign s, k = floor(s x - w) + 1. The decoder knows w, so the tables depend on
it. In a block whose magnitudes are below w, k is 0 for certain and no symbol is coded.
"""

from __future__ import annotations

from typing import Any, NamedTuple

import numpy as np

from ..._jit import buffers
from ..._jit._borrowing import borrowed
from ..._jit._generic import jit
from ...bits.rans import PRECISION, ROW, TOTAL
from .histograms import BINS, BOUNDS, EDGES
from .shapes import MASS, average_tail, expect_excess, log2

PER_OCTAVE = 128
STEPS = 32 * PER_OCTAVE  # from 2**-20 to 2**12
CONTEXTS = 12  # half octaves of the dither, at most
# Symbol 0 is an exact zero. Symbol s > 0 has the ranks from FIRST[s] on, after the class's shift.
FIRST = np.array([0, *range(8), *((4 + s % 4) << (1 + s // 4) for s in range(ROW - 9))])
WIDTH = np.array([0] * 9 + [1 + s // 4 for s in range(ROW - 9)])  # bits that tell its ranks apart
THIN = 2.0**-10  # a threshold without dither, as an interval


class Tables(NamedTuple):
    """What the coder needs at one step. All but `cumulative` have one entry per class."""

    cumulative: np.ndarray  # frequencies, flat: ROW for each context, CONTEXTS for each class
    bound: np.ndarray  # of the magnitudes, in steps; 0 if all become 0
    contexts: np.ndarray
    largest: np.ndarray  # rank
    shift: np.ndarray  # low bits of every rank that are sent as they are
    marks_zeros: np.ndarray  # whether exact zeros have their own symbol
    sparse: np.ndarray  # whether only the coordinates that pass the threshold are coded, see `gaps`
    threshold: np.ndarray  # without dither: below it a magnitude becomes 0
    correction: np.ndarray  # with dither: the fraction of it that the decoder subtracts. Without: the first level


@jit(inner=True)
def compute_step(index: int) -> float:
    return (1 + index % PER_OCTAVE / PER_OCTAVE) * 2.0**-20 * (1 << index // PER_OCTAVE)


@jit(inline="always")
def find_symbol(rank: Any) -> Any:
    """The symbol of a shifted rank: its exponent and first two bits as a float."""
    return np.int32(1) + (rank if rank < 8 else np.int32((np.float32(rank).view(np.int32) >> 21) - 512))


@jit(inline="always")
def find_context(fraction: Any, last: Any) -> Any:
    """The context of a dither that is this fraction of the largest one that matters."""
    return min(max(np.int32(253 - (np.float32(fraction).view(np.int32) >> 22)), np.int32(0)), last)


@jit(inner=True)
def build_tables(models: Any, used: Any, step: float, unbiased: bool) -> Tables:
    """The tables of the classes that are `used`."""
    n = len(models)
    cumulative = buffers.empty(n * CONTEXTS * ROW, np.uint16)
    integers = buffers.zeros((5, n), np.int32)
    reals = buffers.zeros((3, n))
    tables = Tables(
        cumulative, reals[0], integers[0], integers[1], integers[2], integers[3], integers[4], reals[1], reals[2]
    )
    masses = buffers.empty(ROW)
    for c in range(n):
        if used[c]:
            set_cells(tables, c, models[c], BOUNDS[c] / step, unbiased)
        for context in range(tables.contexts[c]):
            count = weigh_symbols(tables, c, context, models[c], unbiased, masses)
            if tables.sparse[c]:
                scale_masses(masses[:count])
            round_masses(masses, tables.marks_zeros[c], count, borrowed(cumulative)[(c * CONTEXTS + context) * ROW :])
    return tables


@jit(inner=True)
def set_cells(tables: Tables, c: int, law: Any, bound: float, unbiased: bool) -> None:
    """Everything about a class but its frequencies."""
    zeros, safe = law[0, MASS], bound * (1 + 2.0**-20)
    if unbiased:
        tables.contexts[c] = CONTEXTS if bound < 2 else 4 if bound < 16 else 1
        tables.largest[c] = max(2 * int(safe) + 1, 2 * int(safe + 0.5))
        # Marking zeros saves their error, and costs bits where small coordinates would share their symbol.
        tables.marks_zeros[c] = 1 - zeros - average_tail(law, bound, 0.0, 1.0) < zeros * (1 - zeros) / 8 and bound > 1
        tables.correction[c] = choose_subtraction(law, bound, tables.marks_zeros[c])
    else:
        tables.threshold[c], tables.correction[c] = choose_dead_zone(law, bound)
        if bound <= tables.threshold[c]:
            return
        tables.contexts[c], tables.largest[c] = 1, 2 * int(safe + 0.5)
        tables.sparse[c] = average_tail(law, bound, tables.threshold[c], tables.threshold[c] + THIN) < 0.35
    tables.bound[c] = bound
    while tables.largest[c] >> tables.shift[c] >= FIRST[ROW - 1]:
        tables.shift[c] += 1


@jit(inner=True)
def choose_subtraction(law: Any, bound: float, marks_zeros: int) -> float:
    """The fraction b of the dither to subtract.

    Every b is unbiased. If rounding at random (b = 0) has variance v, the error is b**2 / 12 + (1 - b) v, which is
    least at b = 6 v.
    """
    variance = 0.0
    for b in range(1, BINS):
        z = bound * (EDGES[b - 1] + EDGES[b]) / 2
        variance += law[b, MASS] * (z * (1 - z) if z < 0.75 else 1 / 6)
    return float(min(6 * variance / (1 - marks_zeros * law[0, MASS]), 1.0))


@jit(inner=True)
def choose_dead_zone(law: Any, bound: float) -> tuple[float, float]:
    """The threshold at which a 1 is worth its extra bits, and the centroid of the magnitudes that become 1."""
    above, beyond = average_tail(law, bound, 0.6, 0.6 + THIN), average_tail(law, bound, 1.5, 1.5 + THIN)
    threshold = min(max(0.5 + log2((1 - above + 1e-9) / ((above - beyond) / 2 + 1e-9)) / 20, 0.5), 0.8)
    ones = average_tail(law, bound, threshold, threshold + THIN) - beyond
    excess = bound * (expect_excess(law, threshold / bound) - expect_excess(law, 1.5 / bound))
    centroid = threshold + (excess - (1.5 - threshold) * beyond) / max(ones, 1e-9)
    return threshold, min(max(centroid, threshold), 2 * threshold)  # so that no coordinate is worse off than at 0


@jit(forceinline=True, inner=True)
def bracket_context(tables: Tables, c: int, context: int) -> tuple[float, float]:
    """The dithers of a context."""
    top = min(tables.bound[c], 0.5)
    return top * BOUNDS[context + 1] if context + 1 < tables.contexts[c] else 0.0, top * BOUNDS[context]


@jit(inner=True)
def weigh_symbols(tables: Tables, c: int, context: int, law: Any, unbiased: bool, masses: Any) -> int:
    """Fill in the probabilities of the symbols under a law; returns how many symbols there are."""
    bound, shift = tables.bound[c], tables.shift[c]
    count = find_symbol(np.int32(tables.largest[c] >> shift)) + 1
    low, high = bracket_context(tables, c, context)
    masses[0] = tables.marks_zeros[c] * law[0, MASS]
    before = 1 - masses[0]
    for symbol in range(1, count):
        rank = FIRST[symbol + 1] << shift
        right, left = rank // 2, (rank + 1) // 2
        if unbiased:
            tail = average_tail(law, bound, right + low, right + high) + average_tail(
                law, bound, left - high, left - low
            )
        else:
            a, b = max(right + 0.5, tables.threshold[c]), max(left - 0.5, tables.threshold[c])
            tail = average_tail(law, bound, a, a + THIN) + average_tail(law, bound, b, b + THIN)
        masses[symbol], before = max(before - tail / 2, 0.0), tail / 2
    return int(count)


@jit(inner=True)
def scale_masses(masses: Any) -> None:
    """Condition on a rank above 0."""
    masses[1], total = 0.0, 1e-300
    for mass in masses:
        total += mass
    for symbol in range(masses.size):
        masses[symbol] /= total


@jit(inner=True)
def expect_gap_bits(density: float) -> float:
    """The bits of a gap between survivors of this density; Rice codes need a little more than the entropy."""
    p = max(density, 1e-12)
    return 1 / p if p > 0.4 else 0.05 - log2(p) + (1.44 if p < 0.01 else -(1 - p) / p * log2(1 - p))


@jit(inner=True)
def round_masses(masses: Any, marks_zeros: int, count: int, row: Any) -> None:
    """Cumulative frequencies, with at least 1 for every symbol that can occur."""
    row[0], total = 0, 0.0
    for symbol in range(ROW - 1):
        if symbol < count - 1:
            total += masses[symbol]
            row[symbol + 1] = int(min(total, 1.0) * (TOTAL - count)) + symbol + marks_zeros
        else:
            row[symbol + 1] = TOTAL


@jit(inner=True)
def expect_length(tables: Tables, laws: Any, sizes: Any, unbiased: bool) -> tuple[float, float, float]:
    """The bits that coordinates with these laws take: the mean, the variance, and the saving per doubling of the step.

    The variance counts the spread between coordinates too, so that it exceeds that of the dither alone.
    """
    mean = 0.0
    variance = 0.0
    slope = 0.0
    masses = buffers.empty(ROW)
    for c in range(sizes.size):
        first, second = 0.0, 0.0
        for context in range(tables.contexts[c]):
            low, high = bracket_context(tables, c, context)
            row = borrowed(tables.cumulative)[(c * CONTEXTS + context) * ROW :]
            count = weigh_symbols(tables, c, context, laws[c], unbiased, masses)
            gap = expect_gap_bits(1 - masses[1]) if tables.sparse[c] else 0.0
            for symbol in range(1 - tables.marks_zeros[c] + tables.sparse[c], count):
                bits = PRECISION - log2(np.float64(row[symbol + 1] - row[symbol])) + gap
                bits += WIDTH[symbol] + tables.shift[c] if symbol else 0
                chance = masses[symbol] * (2 * (high - low) if unbiased else 1.0)
                first, second = first + chance * bits, second + chance * bits * bits
        mean, variance = mean + sizes[c] * first, variance + sizes[c] * max(second - first * first, 0.0)
        slope += sizes[c] * min(first * (0.6 if unbiased else 1.0), 1 - laws[c, 0, MASS])
    return mean, variance, slope


@jit(inner=True)
def compute_margin(deviation: float, unbiased: bool) -> float:
    """Bits to leave free. A second attempt costs time, and with a dither also a little bias."""
    return 3.5 * deviation + 16 if unbiased else deviation


@jit(inner=True)
def search_step(models: Any, laws: Any, sizes: Any, unbiased: bool, bits: float) -> tuple[int, float]:
    """The index of the finest step at which the symbols very likely fit into `bits`, and their standard deviation.

    Newton's method on the logarithm of the length, within a bracket.
    """
    low, high, index, variance = -1, STEPS - 1, 15 * PER_OCTAVE, 0.0
    while high - low > 1:
        index = min(max(index, low + 1), high - 1)
        tables = build_tables(models, sizes, compute_step(index), unbiased)
        mean, variance, slope = expect_length(tables, laws, sizes, unbiased)
        length = mean + compute_margin(np.sqrt(variance), unbiased)
        low, high = (low, index) if length <= bits else (index, high)
        if 0 <= bits - length < slope / PER_OCTAVE:
            break
        move = PER_OCTAVE * length / max(slope, 1e-9) * log2(max(length, 1e-9) / max(bits, 1.0)) * 0.693
        index = index + int(np.ceil(move)) if abs(move) < high - low else (low + high) // 2
    return high, np.sqrt(variance)

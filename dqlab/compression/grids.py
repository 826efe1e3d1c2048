"""Round an array at random to evenly spaced points from its least to its largest entry, and range code their indices.

This is unbiased, and no entry leaves the array's range. Both ends know the dither, and its first bits are the context of
an index; with two points, that saves up to a quarter of a bit per entry. A message is `HEAD` and the coded indices.
"""

from __future__ import annotations

import bisect
import math
import struct
from collections.abc import Iterator, Sequence

import numpy as np

from ..bits import DecodeError
from .contents import measure_rms
from .description import Layout
from .entropy.classes import BATCH
from .entropy.frequencies import Frequencies, build_frequencies
from .entropy.range_coder import DAMAGED, Writer, check_position, open_source, read_integers

LEAST_RATE = 1  # bits per entry: an array of only its two bounds must arrive exactly
HEAD = struct.Struct("<IIQ")  # the number of intervals, the mean index, and the length of the rest
INTERVALS = sorted({round(2 ** (k / 16)) for k in range(16 * 24 + 1)})  # to choose from; float32 resolves no more
SPARE_BITS = 3  # times the root of the number of entries; the length varies with the dither by about half that root
LOG_ODDS = 7  # an array exceeds its ceiling with a probability below exp(-7)
# These define the stored bytes.
CONTEXT_BITS = 2
PRIOR_WEIGHT = 4


class Grid:
    """An array on its way to a grid. `index` tells a message's arrays apart."""

    def __init__(self, array: np.ndarray, ceiling: float, key: int, index: int) -> None:
        low = float(array.min())
        width = float(array.max()) - low
        self.fractions = (array.ravel().astype(np.float64) - low) / width
        self.key = key
        self.index = index
        allowed = ceiling * array.size * (measure_rms(array) / width) ** 2
        meeting = bisect.bisect_left(INTERVALS, True, key=lambda count: bound_error(self.fractions, count) <= allowed)
        self.coarsest = min(meeting, len(INTERVALS) - 1)  # the position of the first grid that meets the ceiling
        self.least_rate = self.predict_rate(INTERVALS[self.coarsest])

    def predict_rate(self, intervals: int) -> float:
        # A choice that depended on the dither that is sent would bias the result, so this one has another.
        trial = write_grid(self.fractions, intervals, [self.key ^ 1, self.index])
        size = self.fractions.size
        return (8 * len(trial) + SPARE_BITS * math.sqrt(size)) / size

    def encode(self, rate: float) -> bytes:
        """The finest grid that fits into `rate` bits per entry, or else the coarsest that meets the ceiling."""
        fitting = bisect.bisect(INTERVALS, rate, lo=self.coarsest + 1, key=self.predict_rate)
        return write_grid(self.fractions, INTERVALS[fitting - 1], [self.key, self.index])


@np.errstate(under="ignore")
def bound_error(fractions: np.ndarray, intervals: int) -> float:
    """A sum of squared errors that few dithers exceed, in squared ranges. It falls with the number of intervals.

    In squared steps, an entry's error is at most 1, and its mean at most 1/4 and at most the distance from the least
    entry. Its variance is below that mean, so Bernstein's inequality applies.
    """
    mean = float(np.minimum(intervals * fractions, 1 / 4).sum())
    return (mean + math.sqrt(2 * LOG_ODDS * mean) + 2 * LOG_ODDS / 3) / intervals**2


def divide_rate(arrays: Sequence[np.ndarray], rate: float, least: Sequence[float], normalise: bool) -> np.ndarray:
    """The bits per entry of each array: none below its `least`, and `rate` on average if that is possible.

    Arrays of over twice the typical magnitude get one more per octave, as a common step would give them. Otherwise their
    error would jump whenever a flipped sign sends them to a grid.
    """
    sizes = [array.size for array in arrays]
    octaves = np.log2([1.0 if normalise else measure_rms(array) or 1.0 for array in arrays])
    extra = np.maximum(octaves - np.average(octaves, weights=sizes) - 1, 0)
    # The mean is piecewise linear in the rate of a typical array, and bends where an array leaves its least.
    bends = np.sort(np.append(least - extra, max(rate, *least)))
    means = [np.average(np.maximum(least, bend + extra), weights=sizes) for bend in bends]
    return np.asarray(np.maximum(least, np.interp(rate, means, bends) + extra))


def write_grid(fractions: np.ndarray, intervals: int, seed: list[int]) -> bytes:
    mean = round(intervals * float(fractions.mean()))
    tables = build_tables(mean)
    writer = Writer()
    for batch, dither, contexts in draw_dither(seed, fractions.size):
        indices = np.minimum(intervals * fractions[batch] + dither, intervals)
        writer.write(tables, contexts, indices.astype(np.int32))
    coded = writer.finish()
    return HEAD.pack(intervals, mean, len(coded)) + coded


def decode_grid(data: memoryview, layout: Layout, key: int, index: int) -> tuple[np.ndarray, memoryview]:
    """The array at the start of `data`, and the bytes after it."""
    if len(data) < HEAD.size or layout.bounds is None:
        raise DecodeError(DAMAGED)
    intervals, mean, length = HEAD.unpack_from(data)
    if not intervals or length > len(data) - HEAD.size:
        raise DecodeError(DAMAGED)
    low, high = layout.bounds
    source = open_source(bytes(data[HEAD.size : HEAD.size + length]))
    tables = build_tables(mean)
    pieces = [np.zeros(0, layout.dtype)]
    for _, _, contexts in draw_dither([key, index], layout.count_stored()):
        indices = np.empty_like(contexts)
        read_integers(tables, source, contexts, indices)
        check_position(source, length, is_end=False)
        fractions = indices.clip(0, intervals) / intervals
        pieces.append(((1 - fractions) * low + fractions * high).clip(low, high).astype(layout.dtype))
    check_position(source, length, is_end=True)
    return np.concatenate(pieces).reshape(layout.shape), data[HEAD.size + length :]


def build_tables(mean: int) -> Frequencies:
    means = np.full(1 << CONTEXT_BITS, mean / 2)
    return build_frequencies(means, lambda indices: (1 + mean) / (1 + mean + indices), PRIOR_WEIGHT)


def draw_dither(seed: list[int], size: int) -> Iterator[tuple[slice, np.ndarray, np.ndarray]]:
    """For each batch of entries: its slice, a uniform number in [0, 1) per entry, and the contexts."""
    generator = np.random.PCG64(seed)  # NumPy promises its raw output for ever, unlike that of a Generator
    for start in range(0, size, BATCH):
        raw = generator.random_raw(min(BATCH, size - start))
        yield slice(start, start + BATCH), (raw >> 11) * 2.0**-53, (raw >> (64 - CONTEXT_BITS)).astype(np.int32)

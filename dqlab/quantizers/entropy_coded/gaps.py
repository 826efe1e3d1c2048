"""Classes in which the dead zone leaves few coordinates: only those are coded, and the gaps between them.

The blocks of such a class within a chunk count as one sequence. Its number of survivors is sent, and then every gap in
the Rice code that suits that number. The time goes with the survivors, not with the coordinates.
"""

from __future__ import annotations

from typing import Any

import numpy as np

from ..._jit import buffers
from ..._jit._borrowing import borrowed
from ..._jit._generic import jit
from ...bits import elias
from .header import count_digits, read_field, write_field
from .runs import Coder

SPAN = 32  # coordinates that one mask covers; it divides every block


@jit(inline="always")
def find_lowest_bit(mask: Any) -> Any:
    """The index of the lowest 1, from the exponent of a float."""
    return (np.float64(mask & -mask).view(np.int64) >> 52) - 1023


@jit(inner=True)
def choose_width(members: int, count: int) -> int:
    """The low bits of a gap, in the shortest Rice code for `count` of `members` at random."""
    width = 0
    while count << (width + 1) <= 0.96 * members - 0.5 * count and count:
        width += 1
    return width


@jit(inner=True)
def list_spans(coder: Coder, c: int, start: int, size: int, spans: Any) -> int:
    """Fill in where the spans of a class begin within a chunk; returns the number of their coordinates."""
    block, number, members = coder.block, 0, 0
    for b in range(start // block, (start + size - 1) // block + 1):
        if coder.classes[b] == c:
            for first in range(max(b * block - start, 0), min((b + 1) * block - start, size), SPAN):
                spans[number], number, members = first, number + 1, members + min(SPAN, size - first)
    return members


@jit(inner=True)
def collect_survivors(x: Any, spans: Any, threshold: Any, places: Any, values: Any) -> int:
    """Fill in the coordinates of the spans that reach the threshold, and their indices in the sequence."""
    count = 0
    for j in range(spans.size):
        part, bits = borrowed(x)[spans[j] : spans[j] + SPAN], np.uint32(0)
        for i in range(part.size):
            bits = np.uint32(bits | np.uint32(np.uint32(abs(part[i]) >= threshold) << np.uint32(i & 31)))
        mask = np.int64(bits)
        while mask:
            i, at = find_lowest_bit(mask), np.uint64(count)
            places[at], values[at], count, mask = SPAN * j + i, part[np.uint64(i)], count + 1, mask & (mask - 1)
    return count


@jit(inner=True)
def write_gaps(coder: Coder, start: int, chunk: Any) -> tuple[Any, Any]:
    """Copy the survivors of the first half of `chunk` into the second; returns the bytes, and their number by class."""
    tables, size = coder.tables, chunk.size // 2
    counts = buffers.zeros(tables.sparse.size, np.int64)
    words = elias.allocate_stream(3 * size + 32 * tables.sparse.size)
    spans = buffers.empty(size // SPAN + 1, np.int32)
    places = buffers.empty(size, np.int32)
    at = np.int64(0)
    end = size
    for c in range(counts.size):
        members = list_spans(coder, c, start, size, spans) if tables.sparse[c] else 0
        some, threshold = spans[: -(-members // SPAN)], np.float32(tables.threshold[c])
        counts[c] = count = collect_survivors(chunk[:size], some, threshold, places, chunk[end:])
        at, end = write_field(words, at, count, count_digits(members)), end + count
        width, last = choose_width(members, count), -1
        for j in range(count):
            gap, last = places[j] - last - 1, places[j]
            at = write_field(words, at + (gap >> width), 2 * (gap & ((1 << width) - 1)) + 1, width + 1)
    return elias.close_stream(words, at), counts


@jit(inner=True)
def read_gaps(coder: Coder, start: int, size: int, data: Any) -> tuple[int, Any, Any]:
    """The bytes that `write_gaps` took, or -1 if they are damaged; the survivors by class; and their indices."""
    counts = buffers.zeros(coder.tables.sparse.size, np.int64)
    words = elias.open_stream(data[: 0 if coder.unbiased else data.size])
    spans = buffers.empty(size // SPAN + 1, np.int32)
    indices = buffers.empty(size, np.int32)
    at = np.int64(0)
    end = 0
    for c in range(counts.size):
        members = list_spans(coder, c, start, size, spans) if coder.tables.sparse[c] else 0
        counts[c], at = read_field(words, at, count_digits(members))
        width, place = choose_width(members, counts[c]), -1
        for _ in range(counts[c]):
            window, high = read_field(words, at, 60)[0], 0
            while not window & 0xFFFFFFFF and at < 8 * data.size:
                at, high = at + 32, high + 32
                window = read_field(words, at, 60)[0]
            zeros = find_lowest_bit(window | 1 << 32)
            place += 1 + ((high + zeros) << width) + (window >> (zeros + 1) & ((1 << width) - 1))
            if place >= members:
                return -1, counts, indices
            indices[np.uint64(end)], end = spans[np.uint64(place >> 5)] + (place & 31), end + 1
            at += zeros + 1 + width
    return int((at + 7) // 8), counts, indices[:end]

"""Coordinates to bytes and back, one chunk at a time.

A chunk has two streams: the symbols, coded by rANS; and plain bits, first the gaps of sparse classes and from the next
whole byte on the low bits of large ranks. The values of sparse classes lie behind the chunk's own coordinates, so that
the same loops serve both.
"""

from __future__ import annotations

from typing import Any

import numpy as np
from numba import prange

from ..._jit import buffers
from ..._jit._arrays import copy_to
from ..._jit._borrowing import borrowed
from ..._jit._generic import jit, plain
from ...bits.rans import STATE_BYTES, decode_symbols, encode_symbols
from ...streams import words
from . import runs
from .gaps import read_gaps, write_gaps
from .histograms import CHUNK, EMPTY, normalise
from .runs import Coder

RUN = 256  # coordinates that go through the vector loops together, at most
LANES = 8
MOST_BYTES = 5  # per coordinate: 15 bits for a symbol, 20 low bits, and 3 for gaps


@jit(inner=True)
def count_lanes(size: int) -> int:
    """States cost bytes, which only long chunks can spare."""
    return LANES if size >= CHUNK // 2 else 4 if size >= CHUNK // 16 else 1


@jit(inner=True)
def draw_dither(coder: Coder, start: int, size: int) -> Any:
    """32 bits for every coordinate of a chunk: a sign, and 23 bits of the dither. Without dither, ones for one run."""
    draws = buffers.empty((size + 1) // 2 if coder.unbiased else RUN // 2, np.uint64)
    if coder.unbiased:
        words(coder.key, start // 2, draws)
    else:
        buffers.reinterpret(draws, np.int32)[:] = 1
    return buffers.reinterpret(draws, np.int32)


@jit(inner=True)
def list_runs(coder: Coder, start: int, size: int, counts: Any) -> Any:
    """Rows of (class, first, end): the blocks that are coded whole, and then the `counts` values of sparse classes."""
    run, tables = min(coder.block, RUN), coder.tables
    found = buffers.empty((size // run + size // RUN + counts.size + 1, 3), np.int64)
    number = 0
    at = size
    for first in range(0, size, run):
        c = coder.classes[(start + first) // coder.block]
        if c != EMPTY and tables.contexts[c] > 0 and not tables.sparse[c]:
            found[number, 0], found[number, 1], found[number, 2], number = c, first, min(first + run, size), number + 1
    for c in range(counts.size):
        end = at + counts[c]
        for first in range(at, end, RUN):
            found[number, 0], found[number, 1], found[number, 2], number = c, first, min(first + RUN, end), number + 1
        at = end
    return found[:number]


@jit(inner=True)
def encode_chunk(coder: Coder, chunk: Any, start: int, out: Any, sizes: Any) -> None:
    """Write the first half of `chunk`, which is in steps.

    `sizes` gets the bytes of both streams and, without dither, the number of ranks above 0.
    """
    tables, size = coder.tables, chunk.size // 2
    gaps, counts = write_gaps(coder, start, chunk)
    listed, all_draws = list_runs(coder, start, size, counts), draw_dither(coder, start, size)
    entries = buffers.empty(size, np.uint16)
    low_bits = buffers.empty(size + 1, np.uint32)
    room = buffers.empty((3, RUN), np.int32)
    count = 0
    position = np.int64(0)
    low_bits[0] = 0
    seen = 0
    for j in range(len(listed)):
        c, x, work = listed[j, 0], borrowed(chunk)[listed[j, 1] : listed[j, 2]], borrowed(room)
        draws = borrowed(all_draws)[listed[j, 1] * coder.unbiased :][: x.size]
        ranks, rows, symbols = work[0][: x.size], work[1][: x.size], work[2][: x.size]
        runs.find_rows(coder, c, draws, rows)
        if coder.unbiased:
            runs.round_with_dither(x, draws, ranks)
        else:
            runs.round_with_dead_zone(x, np.float32(tables.threshold[c]), ranks)
        runs.add_symbols(tables, c, x, ranks, rows, symbols)
        for i in range(0 if coder.unbiased else x.size):
            seen += ranks[i] > 0
        count += runs.keep_coded(rows, tables.bound[c] <= 0.5, borrowed(entries)[count:])
        if tables.largest[c] >= 8:
            position = runs.write_low_bits(ranks, symbols, tables.shift[c], borrowed(low_bits), position)
    sizes[0] = encode_symbols(tables.cumulative, entries[:count], count_lanes(size), out) if count else 0
    copy_to(gaps, out[sizes[0] :])
    copy_to(buffers.reinterpret(low_bits, np.uint8)[: (position + 7) // 8], out[sizes[0] + gaps.size :])
    sizes[1], sizes[2] = gaps.size + (position + 7) // 8, seen


@jit(inner=True)
def scale_and_encode(coder: Coder, u: Any, start: int, out: Any, sizes: Any) -> None:
    chunk = buffers.empty(2 * min(CHUNK, u.size - start), np.float32)
    normalise(u[start : start + CHUNK], coder.factors, chunk)
    encode_chunk(coder, chunk, start, out, sizes)


@jit(inner=True)
def encode_chunks(coder: Coder, u: Any, out: Any, sizes: Any) -> None:
    boxed = [coder]  # a parallel loop takes no nested tuples
    for j in prange(len(sizes)):
        scale_and_encode(boxed[0], u, np.int64(j) * CHUNK, out[j], sizes[j])


@jit(inner=True)
def reserve_chunks(size: int) -> Any:
    """Room for the longest streams of every chunk."""
    return buffers.empty((-(-size // CHUNK), MOST_BYTES * min(size, CHUNK) + STATE_BYTES * LANES + 4 * EMPTY), np.uint8)


@jit(inner=True)
def list_rows(coder: Coder, listed: Any, all_draws: Any, rows: Any) -> Any:
    """Fill in the `rows` of the runs, and return those of the coordinates that were coded."""
    coded = buffers.empty(rows.size // 2, np.uint16)
    count = 0
    for j in range(len(listed)):
        c, some = listed[j, 0], borrowed(rows)[listed[j, 1] : listed[j, 2]]
        runs.find_rows(coder, c, borrowed(all_draws)[listed[j, 1] * coder.unbiased :][: some.size], some)
        count += runs.keep_coded(some, coder.tables.bound[c] <= 0.5, borrowed(coded)[count:])
    return coded[:count]


@jit(inner=True)
def restore_runs(coder: Coder, listed: Any, all_draws: Any, rows: Any, symbols: Any, low_bits: Any, chunk: Any) -> int:
    """Fill in the values of the runs; returns the number of low bits that they took."""
    tables = coder.tables
    room = buffers.empty(RUN, np.int32)
    count = 0
    position = np.int64(0)
    for j in range(len(listed)):
        c, first, end = listed[j, 0], listed[j, 1], listed[j, 2]
        x, some, ranks = borrowed(chunk)[first:end], borrowed(rows)[first:end], borrowed(room)[: end - first]
        count += runs.spread_symbols(borrowed(symbols)[count:], some, tables.bound[c] <= 0.5, ranks)
        if tables.largest[c] >= 8:
            position = runs.read_low_bits(ranks, tables.shift[c], borrowed(low_bits), position, some)
        if coder.unbiased:
            runs.subtract_dither(ranks, borrowed(all_draws)[first:end], np.float32(tables.correction[c]), x)
        else:
            runs.restore_levels(ranks, np.float32(tables.correction[c]), x)
    return int(position)


@jit(inner=True)
def decode_chunk(coder: Coder, data: Any, split: int, start: int, chunk: Any) -> bool:
    """Read the first half of `chunk`, in steps, from streams that meet at `split`; returns whether both were whole."""
    size = chunk.size // 2
    used, counts, indices = read_gaps(coder, start, size, data[split:])
    if not 0 <= used <= data.size - split:
        return False
    listed, draws = list_runs(coder, start, size, counts), draw_dither(coder, start, size)
    rows = buffers.empty(chunk.size, np.int32)
    rest = data[split + used :]
    coded = list_rows(coder, listed, draws, rows)
    symbols = buffers.empty(coded.size + 1, np.uint8)
    low_bits = buffers.zeros(coded.size + 2, np.uint32)
    if rest.size > 4 * coded.size or (coded.size == 0 and split > 0):
        return False
    if coded.size and not decode_symbols(coder.tables.cumulative, coded, count_lanes(size), data[:split], symbols):
        return False
    copy_to(rest, buffers.reinterpret(low_bits, np.uint8))
    chunk[:size], symbols[-1] = 0, 0
    position = restore_runs(coder, listed, draws, rows, symbols, low_bits, chunk)
    for j in range(indices.size):
        chunk[indices[j]] = chunk[size + j]
    return bool((position + 7) // 8 == rest.size)


@jit(inner=True)
def decode_and_scale(coder: Coder, data: Any, split: int, start: int, out: Any) -> bool:
    part = out[start : start + CHUNK]
    chunk = buffers.empty(2 * part.size, np.float32)
    largest = np.float64(np.finfo(out.dtype).max)
    if not decode_chunk(coder, data, split, start, chunk):
        return False
    first, second = coder.factors
    for i in range(part.size):
        part[i] = min(max(np.float64(chunk[i]) * first * second, -largest), largest)
    return True


@jit(inner=True)
def decode_chunks(coder: Coder, data: Any, ends: Any, out: Any) -> int:
    """Read all chunks, whose streams end at `ends`; returns how many were damaged."""
    boxed, damaged = [coder], 0
    for j in prange(ends.size // 2):
        first, split, last = ends[2 * j], ends[2 * j + 1], ends[2 * j + 2]
        damaged += 0 if decode_and_scale(boxed[0], data[first:last], split - first, np.int64(j) * CHUNK, out) else 1
    return damaged


@jit
def are_chunks_intact(coder: Coder, data: np.ndarray, ends: np.ndarray, size: int) -> bool:
    """Whether `decode_chunks` would succeed for `size` coordinates, found in the memory of one chunk."""
    for j in range(ends.size // 2):
        first, split, last = ends[2 * j], ends[2 * j + 1], ends[2 * j + 2]
        chunk = buffers.empty(2 * min(CHUNK, size - j * CHUNK), np.float32)
        if not decode_chunk(coder, data[first:last], split - first, np.int64(j) * CHUNK, chunk):
            return False
    return True


encode_chunks_on_cores = jit(parallel=True, inner=True)(plain(encode_chunks))
decode_chunks_on_cores = jit(parallel=True, inner=True)(plain(decode_chunks))

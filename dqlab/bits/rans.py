"""Range asymmetric numeral systems (rANS): an entropy coder for symbols with known frequencies.

A table is a row of 32 cumulative frequencies, from 0 to `TOTAL`. Several states take turns, so that the processor works
on several symbols at once. A stream is the final states, in 5 bytes each, and then words of 16 bits.
"""

from __future__ import annotations

from typing import Any

import numpy as np
from llvmlite import ir
from numba.core import types

from .._jit import buffers
from .._jit._generic import jit
from .._jit.simd import BITS, COMPILED, INT, call, in_registers, load, opened, spread

PRECISION = 15
TOTAL = 1 << PRECISION
ROW = 32
LOW = 1 << 24  # states lie in [LOW, LOW * 2**16)
STATE_BYTES = 5


@in_registers
def _count_at_most(typing: Any, tables: Any, start: Any, slot: Any) -> Any:
    def write(context: Any, builder: Any, signature: Any, arguments: Any) -> Any:
        array, first, value = opened(context, builder, signature, arguments)
        row = ir.VectorType(ir.IntType(16), ROW)
        slots = spread(builder, builder.trunc(value, row.element), row)
        mask = builder.bitcast(builder.icmp_unsigned("<=", load(builder, array, first, row), slots), BITS)
        return builder.zext(call(builder, "llvm.ctpop.i32", BITS, mask), INT)

    return types.int64(tables, types.int64, types.int64), write


def _count_in_numpy(tables: Any, start: Any, slot: Any) -> int:
    return int((tables[start : start + ROW] <= slot).sum())


count_at_most = _count_at_most if COMPILED else _count_in_numpy


@jit
def encode_symbols(tables: Any, entries: Any, lanes: int, out: Any) -> int:
    """Write the stream of the symbols at the indices `entries` of the flat `tables`; returns its number of bytes."""
    states = buffers.zeros(lanes, np.int64)
    words = buffers.empty(entries.size + 1, np.uint16)
    at, states[:] = entries.size, LOW
    for i in range(entries.size - 1, -1, -1):  # the decoder returns the last symbol first
        entry, lane = np.uint64(entries[np.uint64(i)]), np.uint64(i & (lanes - 1))
        start, state = np.int64(tables[entry]), states[lane]
        frequency = np.int64(tables[entry + np.uint64(1)]) - start
        full = np.int64(state >= frequency << (40 - PRECISION))
        words[np.uint64(at)] = state & 0xFFFF  # kept or overwritten: a branch would take longer
        at, state = at - full, state >> 16 * full
        # Floats divide faster, and exactly enough for 40 bits.
        states[lane] = state + start + np.int64(np.float64(state) / np.float64(frequency)) * (TOTAL - frequency)
    for i in range(STATE_BYTES * lanes):
        out[i] = states[i // STATE_BYTES] >> 8 * (i % STATE_BYTES) & 0xFF
    stream = buffers.reinterpret(words[at + 1 :], np.uint8)
    rest = out[STATE_BYTES * lanes :]
    for i in range(stream.size):
        rest[i] = stream[i]
    return int(STATE_BYTES * lanes + stream.size)


@jit
def decode_symbols(tables: Any, rows: Any, lanes: int, data: Any, symbols: Any) -> bool:
    """Read one symbol for each table that begins at an index in `rows`; returns whether `data` was exactly that."""
    size = data.size - STATE_BYTES * lanes
    if not 0 <= size <= 2 * rows.size or size % 2:
        return False
    states = buffers.zeros(lanes, np.int64)
    words = buffers.zeros(rows.size + 1, np.uint16)  # room for any damaged stream
    for i in range(STATE_BYTES * lanes):
        states[i // STATE_BYTES] |= np.int64(data[i]) << 8 * (i % STATE_BYTES)
    stream = buffers.reinterpret(words, np.uint8)
    rest = data[STATE_BYTES * lanes :]
    for i in range(size):
        stream[i] = rest[i]
    at = np.int64(0)
    for i in range(rows.size):
        row, lane = np.int64(rows[i]), np.uint64(i & (lanes - 1))
        slot = states[lane] & (TOTAL - 1)
        above = count_at_most(tables, row, slot)
        start, end = np.int64(tables[np.uint64(row + above - 1)]), np.int64(tables[np.uint64(row + above)])
        state = (end - start) * (states[lane] >> PRECISION) + slot - start
        empty = np.int64(state < LOW)
        states[lane] = state << 16 * empty | np.int64(words[np.uint64(at)]) & -empty
        at, symbols[i] = at + empty, above - 1
    for i in range(lanes):
        if states[i] != LOW:
            return False
    return bool(2 * at == size)

"""The header of a message, least significant bit first.

======================  ==========================================================================================
13 bits                 the exponent of the largest magnitude; 0 for a vector of zeros, whose message ends here
2 bits                  the size of the blocks
for every block         its class, as an Elias gamma code of the difference to the block before
for every class in use  2 bits that choose a preset shape, or announce 14 weights of 5 bits
12 bits                 the step
5 bits                  the width of a length
for every chunk         the lengths in bytes of its two streams, which follow from the next whole byte on
======================  ==========================================================================================
"""

from __future__ import annotations

from typing import Any

import numpy as np

from ..._jit import buffers
from ..._jit._generic import jit
from ...bits import elias
from .histograms import EMPTY
from .shapes import SENT, WEIGHT_BITS, WEIGHTS, choose_shape, copy_preset

EXPONENT_BITS, EXPONENT_BIAS = 13, 4096
STEP_BITS, WIDTH_BITS = 12, 5
BLOCKS = np.array([32, 64, 128, 1 << 40])  # the last makes the whole vector one block
TOGGLE = 4  # the code of a block of zeros after another block


@jit(inline="always")
def write_field(words: Any, at: Any, value: Any, width: Any) -> Any:
    """Append `width` bits; returns the new position. Without the casts numba would compile once per constant."""
    return elias.write_field(words, np.int64(at), np.int64(value), np.int64(width))


@jit(inline="always")
def read_field(words: Any, at: Any, width: Any) -> tuple[Any, Any]:
    """The value of `width` bits, and the new position. Past the end they are 0, and the position shows the damage."""
    return elias.read_field(words, min(np.int64(at), 64 * (words.size - 2)), np.int64(width)), at + width


@jit(inner=True)
def count_digits(value: int) -> int:
    digits = 0
    while value >> digits:
        digits += 1
    return digits


@jit(inner=True)
def reserve_header(blocks: int, chunks: int) -> Any:
    return elias.allocate_stream(16 * blocks + (EMPTY + 1) * (2 + WEIGHTS * WEIGHT_BITS) + 64 * chunks)


@jit(inner=True)
def write_classes(words: Any, at: int, classes: Any) -> int:
    last, was_empty = 0, False
    for b in range(classes.size):
        c: Any = np.int64(classes[b])
        if c == EMPTY:
            code = 1 if was_empty else TOGGLE
        else:
            code = 2 * (c - last) if c > last else 2 * (last - c) + 1
            code, last = code + (was_empty or code >= TOGGLE), c
        digits, was_empty = count_digits(code) - 1, c == EMPTY
        at = write_field(words, at, (2 * (code - (1 << digits)) + 1) << digits, 2 * digits + 1)
    return at


@jit(inner=True)
def read_classes(words: Any, at: int, classes: Any) -> int:
    last, was_empty = 0, False
    for b in range(classes.size):
        ahead, digits = read_field(words, at, 15)[0], 0
        while digits < 7 and not ahead >> digits & 1:
            digits += 1
        code, at = (1 << digits) + (ahead >> (digits + 1) & ((1 << digits) - 1)), at + 2 * digits + 1
        empty = code == (1 if was_empty else TOGGLE)
        if not empty:
            code -= was_empty or code > TOGGLE
            last += -(code // 2) if code % 2 else code // 2
        if not 0 <= last < EMPTY:
            return int(64 * words.size)  # damaged: no header ends there
        classes[b], was_empty = EMPTY if empty else last, empty
    return at


@jit(inner=True)
def count_members(classes: Any, block: int, size: int) -> Any:
    """How many coordinates each class has, up to the last that occurs."""
    members = buffers.zeros(EMPTY + 1)
    rows = 0
    for b in range(classes.size):
        members[classes[b]] += min(block, size - b * block)
        rows = max(rows, int(np.int64(classes[b])) + 1 if classes[b] != EMPTY else 0)
    return members[:rows]


@jit(inner=True)
def write_shapes(words: Any, at: int, counts: Any, members: Any, price: float, shapes: Any) -> int:
    """Choose the `shapes` of the classes in use, and write them."""
    for c in range(members.size):
        if members[c]:
            choice = choose_shape(counts[c], price, shapes[c])
            at = write_field(words, at, choice, 2)
            for g in range(WEIGHTS if choice == SENT else 0):
                at = write_field(words, at, np.int64(shapes[c, g]), WEIGHT_BITS)
    return at


@jit(inner=True)
def read_shapes(words: Any, at: int, members: Any, shapes: Any) -> int:
    for c in range(members.size):
        if members[c]:
            choice, at = read_field(words, at, 2)
            if choice != SENT:
                copy_preset(choice, shapes[c])
            for g in range(WEIGHTS if choice == SENT else 0):
                shapes[c, g], at = read_field(words, at, WEIGHT_BITS)
    return at


@jit(inner=True)
def write_lengths(words: Any, at: int, sizes: Any) -> int:
    width = 1
    for j in range(len(sizes)):
        width = max(width, count_digits(sizes[j, 0] | sizes[j, 1]))
    at = write_field(words, at, width, WIDTH_BITS)
    for j in range(len(sizes)):
        at = write_field(words, write_field(words, at, sizes[j, 0], width), sizes[j, 1], width)
    return at


@jit(inner=True)
def read_ends(words: Any, at: int, chunks: int) -> Any:
    """The byte at which the header ends, and every stream after it."""
    width, at = read_field(words, at, WIDTH_BITS)
    ends = np.full(2 * chunks + 1, (at + 2 * chunks * width + 7) // 8)
    for j in range(2 * chunks):
        size, at = read_field(words, at, width)
        ends[j + 1] = ends[j] + size
    return ends

"""The code of a correction or a step: for each block a scale, the index of the best of a few random rotations, and its signs.

The candidates flip random coordinates and then apply one dense rotation. The flips are new for every message, so the
workers' errors are independent. Below one bit per coordinate only some signs are sent; above, further *passes* code
what the earlier ones have left.
"""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np

from ...._jit import buffers
from ...._jit._generic import jit
from ....streams.counters import uniform
from .exact import combine, grow, raise_to
from .symbols import COMPLAINT, NOTHING, parse_number, parse_symbol, spell_number, spell_symbol, to_bits, to_text

SMALLEST = 1e-140  # of a scale, and its reciprocal is the largest: squares must stay finite
FLIPS_PER_DRAW = 48


class Code(NamedTuple):
    rotation: np.ndarray  # twice, one above the other
    signs: int  # per block, in all passes
    index_bits: int
    grid: float  # the ratio of neighbouring scales
    rounding: float  # a scale is rounded down from this multiple of the mean absolute value
    shrinkage: float  # the expected ratio of a scale to the one before


@jit
def draw_flips(key: int, first: int, index: int, flips: np.ndarray) -> None:
    """The signs of candidate `index` in the pass that begins with sign number `first`."""
    word = 0
    for i in range(flips.size):
        if i % FLIPS_PER_DRAW == 0:
            word = int(uniform(key, (first + i) << 8 | index) * 2.0**FLIPS_PER_DRAW)
        flips[i] = 1.0 - 2 * (word & 1)
        word >>= 1


@jit
def draw_candidates(key: int, first: int, flips: np.ndarray) -> None:
    for index in range(len(flips)):
        draw_flips(key, first, index, flips[index])


def choose_rows(code: Code, key: int, first: int) -> np.ndarray:
    """The rows whose signs a pass sends. They begin at random, since a few fixed rows would neglect some coordinates."""
    width = code.rotation.shape[1]
    begin = int(uniform(key, 1 << 61 | first) * width)
    return code.rotation[begin : begin + min(code.signs - first, width)]


def guess_scale(code: Code, key: int, last: float, block: int) -> float:
    """The scale that takes one bit. Its grid is shifted at random, so that no length is always rounded badly."""
    half = math.sqrt(code.grid)
    return last * code.shrinkage * float(grow((uniform(key, 1 << 62 | block) - 0.5) * (half - 1 / half)))


@jit
def rotate_best(columns: np.ndarray, flips: np.ndarray, u: np.ndarray, rotated: np.ndarray) -> tuple[int, float]:
    """Write every candidate's coordinates. Return the one that its signs describe best, and its mean absolute value."""
    flipped = buffers.empty(u.size)
    best = 0
    largest = -1.0
    for index in range(len(flips)):
        for i in range(u.size):
            flipped[i] = flips[index, i] * u[i]
        combine(flipped, columns, rotated[index])
        size = 0.0
        for entry in rotated[index]:
            size += abs(entry)
        if size > largest:
            best = index
            largest = size
    return best, largest / rotated.shape[1]


@jit
def add_signs(rows: np.ndarray, bits: np.ndarray, flips: np.ndarray, scale: float, total: np.ndarray) -> None:
    """Add the vector that the first bits stand for."""
    signs = buffers.empty(len(rows))
    for j in range(signs.size):
        signs[j] = 2.0 * bits[j] - 1
    part = buffers.empty(total.size)
    combine(signs, rows, part)
    for i in range(total.size):
        total[i] += scale * flips[i] * part[i]


def find_level(ratio: float, grid: float) -> int:
    """The logarithm to the base `grid`, rounded down."""
    level = 0
    while ratio >= grid:
        ratio /= grid
        level += 1
    while ratio < 1:
        ratio *= grid
        level -= 1
    return level


def write_correction(code: Code, key: int, last: np.ndarray, correction: np.ndarray, complains: bool) -> np.ndarray:
    """`last` has the worker's previous scales. Neither array changes."""
    width = correction.shape[1]
    message = spell_symbol(COMPLAINT) if complains else ""
    scales = last.copy()
    rest = correction.copy()
    flips = np.empty((1 << code.index_bits, width))
    for first in range(0, code.signs, width):
        columns = choose_rows(code, key, first).T.copy()
        draw_candidates(key, first, flips)
        rotated = np.empty((len(flips), columns.shape[1]))
        begin = len(message)
        for b, scale in enumerate(scales.tolist()):
            best, size = rotate_best(columns, flips, rest[b], rotated)
            if not size > code.grid * SMALLEST:
                message += spell_symbol(NOTHING)
                continue
            ratio = min(size, 1 / SMALLEST / code.grid) / guess_scale(code, key, scale, b)
            level = find_level(ratio * code.rounding, code.grid)
            message += spell_symbol(level) + spell_number(best, code.index_bits) + to_text(rotated[best] > 0)
        if first + width < code.signs:
            read_pass(code, key, first, message, begin, scales, -1.0, rest)
    return to_bits(message)


def read_pass(
    code: Code, key: int, first: int, text: str, at: int, scales: np.ndarray, factor: float, total: np.ndarray
) -> int:
    """Add a multiple of one decoded pass to `total`, update the scales, and return the next position."""
    rows = choose_rows(code, key, first)
    bits = to_bits(text)
    flips = np.empty(total.shape[1])
    for b, last in enumerate(scales.tolist()):
        level, at = parse_symbol(text, at)
        if level == NOTHING:
            continue
        scale = 0.0 if level == COMPLAINT else guess_scale(code, key, last, b) * raise_to(code.grid, level)
        if not SMALLEST <= scale <= 1 / SMALLEST:
            raise ValueError("a scale in it is out of range")
        index, at = parse_number(code.index_bits, text, at)
        if at + len(rows) > len(text):
            raise ValueError("it is too short")
        draw_flips(key, first, index, flips)
        add_signs(rows, bits[at:], flips, factor * scale, total[b])
        at += len(rows)
        scales[b] = scale
    return at


def read_correction(code: Code, key: int, bits: np.ndarray, scales: np.ndarray, total: np.ndarray) -> tuple[int, bool]:
    """Add the correction to `total`, and update the scales. Return the message's length, and whether it complains."""
    text = to_text(bits)
    symbol, at = parse_symbol(text, 0)
    complains = symbol == COMPLAINT
    at = read_pass(code, key, 0, text, at if complains else 0, scales, 1.0, total)
    later = scales.copy()  # the next message begins where this one began
    for first in range(total.shape[1], code.signs, total.shape[1]):
        at = read_pass(code, key, first, text, at, later, 1.0, total)
    return at, complains

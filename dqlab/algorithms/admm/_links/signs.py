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
from .exact import combine, draw_uniforms, grow, raise_to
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


def draw_flips(code: Code, key: int, first: int) -> np.ndarray:
    """The signs of every candidate in the pass that begins with sign number `first`."""
    flips = np.empty((1 << code.index_bits, code.rotation.shape[1]))
    for i in range(0, flips.shape[1], FLIPS_PER_DRAW):
        words = (draw_uniforms(key, (first + i) << 8, len(flips)) * 2.0**FLIPS_PER_DRAW).astype("<u8")
        part = flips[:, i : i + FLIPS_PER_DRAW]
        part[:] = np.unpackbits(words[:, None].view(np.uint8), axis=1, count=part.shape[1], bitorder="little")
    return 1 - 2 * flips


def choose_rows(code: Code, key: int, first: int) -> np.ndarray:
    """The rows whose signs a pass sends. They begin at random, since a few fixed rows would neglect some coordinates."""
    width = code.rotation.shape[1]
    begin = int(draw_uniforms(key, 1 << 61 | first, 1)[0] * width)
    return code.rotation[begin : begin + min(code.signs - first, width)]


def guess_scales(code: Code, key: int, last: np.ndarray) -> list[float]:
    """The scales that take one bit. Their grid is shifted at random, so that no length is always rounded badly."""
    half = math.sqrt(code.grid)
    return (last * code.shrinkage * grow((draw_uniforms(key, 1 << 62, last.size) - 0.5) * (half - 1 / half))).tolist()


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
    for first in range(0, code.signs, width):
        columns = choose_rows(code, key, first).T.copy()
        flips = draw_flips(code, key, first)
        rotated = np.empty((len(flips), columns.shape[1]))
        begin = len(message)
        for b, guess in enumerate(guess_scales(code, key, scales)):
            best, size = rotate_best(columns, flips, rest[b], rotated)
            if not size > code.grid * SMALLEST:
                message += spell_symbol(NOTHING)
                continue
            ratio = min(size, 1 / SMALLEST / code.grid) / guess
            level = find_level(ratio * code.rounding, code.grid)
            message += spell_symbol(level) + spell_number(best, code.index_bits) + to_text(rotated[best])
        if first + width < code.signs:
            read_pass(code, key, first, message, begin, scales, -1.0, rest)
    return to_bits(message)


def read_pass(
    code: Code, key: int, first: int, text: str, at: int, scales: np.ndarray, factor: float, total: np.ndarray
) -> int:
    """Add a multiple of one decoded pass to `total`, update the scales, and return the next position."""
    rows = choose_rows(code, key, first)
    flips = draw_flips(code, key, first)
    signs = 2.0 * to_bits(text) - 1
    part = np.empty(total.shape[1])
    for b, guess in enumerate(guess_scales(code, key, scales)):
        level, at = parse_symbol(text, at)
        if level == NOTHING:
            continue
        scale = 0.0 if level == COMPLAINT else guess * raise_to(code.grid, level)
        if not SMALLEST <= scale <= 1 / SMALLEST:
            raise ValueError("a scale in it is out of range")
        index, at = parse_number(code.index_bits, text, at)
        if at + len(rows) > len(text):
            raise ValueError("it is too short")
        combine(signs[at : at + len(rows)], rows, part)
        at += len(rows)
        total[b] += factor * scale * flips[index] * part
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

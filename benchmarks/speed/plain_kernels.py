"""What numba makes of one pass over a vector that checks nothing: rounding at random and packing, or unpacking and scaling.

The yardstick of `speed_page.py`. Lengths are powers of two from 2**16 on, codes have 2, 4 or 8 bits, draws are counted as in `dqlab.streams`.
"""

from typing import Any

import numba
import numpy as np

from dqlab.streams import mix

BLOCK, PIECE = 4096, 1 << 16
GOLDEN = np.uint64(0x9E3779B97F4A7C15)
fast = numba.njit(fastmath=True, nogil=True, cache=True)


@fast
def draw(seed: Any, start: int, draws: Any) -> None:
    """One number of 64 bits for two coordinates."""
    z = np.uint64(seed) + np.uint64(start) * GOLDEN
    for j in range(draws.size):
        draws[j] = mix(z)
        z += GOLDEN


@fast
def to_levels(u: Any, per_unit: float, middle: float, top: float, draws: Any, codes: Any) -> None:
    """u * per_unit + middle and a draw from [0, 1), rounded down."""
    of = u.dtype.type
    for i in range(u.size):
        share = of(np.int32(draws[i] >> np.uint32(8))) * of(2.0**-24)
        codes[i] = np.int32(min(max(u[i] * per_unit + middle, of(0)) + share, top))


@fast
def to_signs(u: Any, per_unit: float, draws: Any, codes: Any) -> None:
    """1 for plus and 2 for minus with probability |u_i| * per_unit, else 0."""
    of = u.dtype.type
    for i in range(u.size):
        share = of(np.int32(draws[i] >> np.uint32(8))) * of(2.0**-24)
        codes[i] = (1 if u[i] * per_unit > share else 0) | (2 if -u[i] * per_unit > share else 0)


@fast
def pack(codes: Any, width: int, out: Any) -> None:
    """The parts of a block side by side in a byte."""
    q = out.size
    if width == 8:
        for j in range(q):  # numba copies slices many times slower
            out[j] = codes[j]
    elif width == 4:
        a, b = codes[:q], codes[q:]
        for j in range(q):
            out[j] = a[j] | (b[j] << 4)
    else:
        a, b, c, d = codes[:q], codes[q : 2 * q], codes[2 * q : 3 * q], codes[3 * q :]
        for j in range(q):
            out[j] = a[j] | (b[j] << 2) | (c[j] << 4) | (d[j] << 6)


@fast
def unpack(data: Any, width: int, codes: Any) -> None:
    """And back."""
    q = data.size
    if width == 8:
        for j in range(q):
            codes[j] = data[j]
    elif width == 4:
        a, b = codes[:q], codes[q:]
        for j in range(q):
            a[j], b[j] = data[j] & 15, data[j] >> 4
    else:
        a, b, c, d = codes[:q], codes[q : 2 * q], codes[2 * q : 3 * q], codes[3 * q :]
        for j in range(q):
            a[j], b[j], c[j], d[j] = data[j] & 3, (data[j] >> 2) & 3, (data[j] >> 4) & 3, data[j] >> 6


@fast
def squares(u: Any) -> float:
    """|u|^2."""
    total = u.dtype.type(0)
    for i in range(u.size):
        total += u[i] * u[i]
    return total


@fast
def largest(u: Any) -> float:
    """The largest magnitude."""
    tops = np.zeros(128, u.dtype)
    for start in range(0, u.size, 128):
        some = u[start : start + 128]
        for k in range(128):
            tops[k] = abs(some[k]) if abs(some[k]) > tops[k] else tops[k]
    return tops.max()


@fast
def encode_part(u: Any, start: int, stop: int, unit: float, levels: int, width: int, out: Any) -> None:
    """Blocks from `start` to `stop`; `levels` 0 stands for signs."""
    draws, codes, of = np.empty(BLOCK // 2, np.uint64), np.empty(BLOCK, np.uint8), u.dtype.type
    for at in range(start, stop, BLOCK):
        draw(7, at // 2, draws)
        block, halves = u[at : at + BLOCK], draws.view(np.uint32)
        if levels == 0:
            to_signs(block, of(1 / unit), halves, codes)
        else:
            top = of(levels - 1)
            to_levels(block, of(0.5 * top / unit), of(0.5 * top), top, halves, codes)
        pack(codes, width, out[at * width // 8 : (at + BLOCK) * width // 8])


@fast
def decode_part(data: Any, start: int, stop: int, unit: float, levels: int, width: int, q: Any) -> None:
    """The vector from `start` to `stop`."""
    codes, of = np.empty(BLOCK, np.uint8), q.dtype.type
    step, first = of(2 * unit / max(levels - 1, 1)), of(-unit)
    for at in range(start, stop, BLOCK):
        unpack(data[at * width // 8 : (at + BLOCK) * width // 8], width, codes)
        out = q[at : at + BLOCK]
        if levels == 0:
            for i in range(BLOCK):
                out[i] = of(unit) if codes[i] == 1 else (first if codes[i] == 2 else of(0))
        else:
            for i in range(BLOCK):
                out[i] = first + step * of(codes[i])


@fast
def unit_of(parts: Any, norm: int) -> float:
    """What coordinates are relative to, from what the pieces have measured."""
    return 1.0 if norm == 0 else np.sqrt(parts.sum()) if norm == 2 else parts.max()


def encode(u: Any, norm: int, levels: int, width: int, out: Any) -> None:
    """The vector in so many bits a coordinate, relative to 1 (`norm` 0), its length (2) or its largest magnitude (1)."""
    pieces = u.size // PIECE
    size, parts = u.size // pieces, np.empty(pieces)
    if norm > 0:
        for p in numba.prange(pieces):
            piece = u[p * size : (p + 1) * size]
            parts[p] = squares(piece) if norm == 2 else largest(piece)
    unit = unit_of(parts, norm)
    for p in numba.prange(pieces):
        encode_part(u, p * size, (p + 1) * size, unit, levels, width, out)


def decode(data: Any, unit: float, levels: int, width: int, q: Any) -> None:
    """The vector again, into `q`."""
    pieces = q.size // PIECE
    size = q.size // pieces
    for p in numba.prange(pieces):
        decode_part(data, p * size, (p + 1) * size, unit, levels, width, q)


def on_threads(function: Any) -> dict[int, Any]:
    """Compiled for one thread and for two. Not cached: numba would take the one for the other."""
    return {threads: numba.njit(nogil=True, parallel=threads > 1)(function) for threads in (1, 2)}


ENCODE, DECODE = on_threads(encode), on_threads(decode)

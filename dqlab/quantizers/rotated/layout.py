"""Where the codes of a rotated vector lie in its message, and their packing.

The header is followed by one code per coordinate, lowest bit first. At a fractional rate the first coordinates have one
bit more than the others; below one bit per coordinate, the others have none. Both groups are cut into chunks, which
begin at whole bytes and are coded independently.
"""

from __future__ import annotations

from typing import Any

import numpy as np

from ..._jit import buffers
from ..._jit._generic import jit, plain
from .gain import HEADER

CHUNK = 4096
BYTES, PAIRS, HALF = np.uint64(0x00FF00FF00FF00FF), np.uint64(0x0000FFFF0000FFFF), np.uint64(0xFFFFFFFF)
S8, S16, S32 = np.uint64(8), np.uint64(16), np.uint64(32)


@jit
def split_widths(bits: float, dim: int) -> tuple[int, int]:
    """The width of the narrow codes, and the number of wide ones: a multiple of 8, or all."""
    narrow = int(bits)
    wide = int((bits - narrow) * dim + 1e-6) // 8 * 8  # 1.2 - 1 is less than 0.2
    return narrow, wide if narrow else min(max(wide, 8), dim)


def count_bits(bits: float, dim: int) -> int:
    """The length of a message."""
    narrow, wide = plain(split_widths)(bits, dim)
    return int(8 * HEADER + narrow * dim + wide)


@jit
def count_chunks(bits: float, dim: int) -> int:
    wide = split_widths(bits, dim)[1]
    return int((wide + CHUNK - 1) // CHUNK + (dim - wide + CHUNK - 1) // CHUNK)


@jit
def locate_chunk(bits: float, dim: int, chunk: int) -> tuple[int, int, int, int]:
    """The first coordinate of a chunk, its end, the width of its codes, and its first byte."""
    narrow, wide = split_widths(bits, dim)
    start = chunk * CHUNK
    if start < wide:
        return start, min(start + CHUNK, wide), narrow + 1, HEADER + start * (narrow + 1) // 8
    start -= -wide % CHUNK
    return start, min(start + CHUNK, dim), narrow, HEADER + (start * narrow + wide) // 8


@jit
def pack_codes(words: Any, width: int, data: Any) -> None:
    """Pack codes, one per byte of `words`, into `data`. `words` is overwritten."""
    w = np.uint64(width)
    for i in range(words.size):
        x = words[i]
        x = (x & BYTES) | ((x >> S8) & BYTES) << w
        x = (x & PAIRS) | ((x >> S16) & PAIRS) << (w + w)
        words[i] = (x & HALF) | (x >> S32) << (w + w + w + w)
    packed = buffers.reinterpret(words, np.uint8)
    for k in range(width):
        for i in range((data.size - k + width - 1) // width):
            data[np.uint64(i * width + k)] = packed[np.uint64(8 * i + k)]


@jit
def unpack_codes(data: Any, width: int, words: Any) -> None:
    """The inverse of `pack_codes`, into `words` that are 0."""
    packed = buffers.reinterpret(words, np.uint8)
    w = np.uint64(width)
    for k in range(width):
        for i in range((data.size - k + width - 1) // width):
            packed[np.uint64(8 * i + k)] = data[np.uint64(i * width + k)]
    four = np.uint64((1 << 4 * width) - 1)
    two = np.uint64(((1 << 2 * width) - 1) * 0x100000001)
    one = np.uint64((1 << width) - 1) * np.uint64(0x0001000100010001)
    for i in range(words.size):
        x = words[i]
        x = (x & four) | (x >> (w + w + w + w)) << S32
        x = (x & two) | ((x >> (w + w)) & two) << S16
        words[i] = (x & one) | ((x >> w) & one) << S8

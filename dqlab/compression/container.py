"""The bytes of `dqlab.compress`, formats 3 to 8. Integers are little-endian.

==========  =================================================================================
4 bytes     ``DQZ`` and the format
1 byte      twice the `Codec`, plus 1 if unbiased
8 bytes     the key of the dither
28 bytes    the lengths of the four parts that follow, in 4, 8, 8 and 8 bytes
part        the description of the arrays, as JSON, deflated
part        the arrays of integers and bool, and one entry of every constant array, deflated
part        one message per array on a grid, then one of that codec for the lossy floats
part        the exact arrays of floats, followed by the outliers of the lossy ones, deflated
4 bytes     CRC-32 of everything before
==========  =================================================================================

Within a part, arrays are in the order of the description. Formats 1 and 2 have only the flat codec, and format 1 has
neither the last part nor its length. Format 4 adds spread signs, and scaled and stacked arrays in the description,
format 5 arrays within bounds, format 6 offsets, format 7 scales between the integer levels, and format 8 an update's
differences of exact arrays (see `updates`). A message has the earliest format from 3 on that can describe it.
"""

from __future__ import annotations

import enum
import struct
import zlib
from collections.abc import Iterator
from typing import NamedTuple

from ..bits import DecodeError

MAGIC = b"DQZ"
FORMAT = 8
LIFTED_FORMAT = 7
OFFSET_FORMAT = 6
BOUNDED_FORMAT = 5
SCALED_FORMAT = 4
PLAIN_FORMAT = 3
HEADS = {1: struct.Struct("<3sB?QIQQ"), 2: struct.Struct("<3sB?QIQQQ"), 3: struct.Struct("<3sBBQIQQQ")}
HEADS[8] = HEADS[7] = HEADS[6] = HEADS[5] = HEADS[4] = HEADS[3]
CHECKSUM_BYTES = 4
OVERHEAD = HEADS[FORMAT].size + CHECKSUM_BYTES
INFLATE_STEP = 1 << 12  # bytes; deflate expands by at most 1032, so a piece has about 4 MB at most

Bytes = bytes | memoryview


class Codec(enum.IntEnum):
    FLAT = 0  # `EntropyCoded`
    TRANSFORM = 1  # the package `matrices`
    FIRST_SIGNS = 2  # only read
    SIGNS = 3


class Parts(NamedTuple):
    unbiased: bool
    key: int
    description: Bytes
    integers: Bytes
    message: Bytes
    exact: Bytes = b""
    codec: Codec = Codec.FLAT


def join_parts(parts: Parts, version: int = FORMAT) -> bytes:
    head = HEADS[version].pack(MAGIC, version, 2 * parts.codec + parts.unbiased, parts.key, *map(len, parts[2:-1]))
    body = b"".join([head, *parts[2:-1]])
    return body + zlib.crc32(body).to_bytes(CHECKSUM_BYTES, "little")


def split_parts(data: memoryview) -> Parts:
    """The inverse of `join_parts`, which says what is wrong with any other bytes."""
    if not MAGIC.startswith(bytes(data[:3])):
        raise DecodeError("data: these bytes were not written by dq.compress")
    version = data[3] if len(data) > 3 else FORMAT
    if version not in HEADS:
        raise DecodeError(f"data: has format {version}, and this dqlab reads 1 to {FORMAT}; it is damaged or newer")
    head = HEADS[version]
    if len(data) < head.size + CHECKSUM_BYTES:
        raise DecodeError(f"data: truncated after {len(data)} bytes")
    _, _, mode, key, *lengths = head.unpack_from(data)
    size = head.size + sum(lengths) + CHECKSUM_BYTES
    if len(data) != size:
        cause = "truncated" if len(data) < size else "followed by other bytes"
        raise DecodeError(f"data: has {len(data)} bytes and announces {size}; it is {cause}, or damaged")
    if zlib.crc32(data[:-CHECKSUM_BYTES]) != int.from_bytes(data[-CHECKSUM_BYTES:], "little") or key >> 63:
        raise DecodeError("data: the checksum does not match; it is damaged")
    if mode // 2 >= len(Codec):
        raise DecodeError("data: names a codec that does not exist; it is damaged")
    parts = []
    start = head.size
    for length in lengths:
        parts.append(data[start : start + length])
        start += length
    description, integers, message, exact = [*parts, memoryview(b"")][:4]
    return Parts(bool(mode % 2), key, description, integers, message, exact, Codec(mode // 2))


def deflate(data: bytes) -> bytes:
    return zlib.compress(data, wbits=-15) if data else b""


def inflate(data: Bytes) -> bytes:
    """The inverse of `deflate`. Untrusted data must pass `measure_inflated` first."""
    return zlib.decompress(data, wbits=-15) if len(data) else b""


def measure_inflated(data: Bytes, most: int) -> int:
    """The length of ``inflate(data)``, or some length above `most`, found in constant memory."""
    length = 0
    for piece in inflate_pieces(data):
        length += len(piece)
        if length > most:
            break
    return length


def inflate_pieces(data: Bytes) -> Iterator[bytes]:
    stream = zlib.decompressobj(wbits=-15)
    for start in range(0, len(data), INFLATE_STEP):
        try:
            yield stream.decompress(data[start : start + INFLATE_STEP])
        except zlib.error as error:
            raise DecodeError(f"data: a deflated part is damaged ({error})") from None
        if stream.unused_data:
            raise DecodeError("data: a deflated part is damaged (other bytes follow it)")
    if len(data) and not stream.eof:
        raise DecodeError("data: a deflated part is damaged (it is truncated)")

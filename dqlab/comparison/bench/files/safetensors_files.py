"""Read .safetensors files, including the types that the package's own NumPy reader lacks: bfloat16 and float8.

A file has 8 bytes with the size of its header, the header as JSON, and then the tensors without gaps, in row-major
order and little-endian. The header gives each tensor's ``dtype``, ``shape`` and ``data_offsets``.
"""

from __future__ import annotations

import json
import math
from pathlib import Path
from typing import BinaryIO, NamedTuple

import numpy as np

from .contents import Contents, Skipped

SIZE_BYTES = 8
LARGEST_HEADER = 2**25  # bytes: room for some 300,000 tensors
MOST_AXES = 32
DAMAGED = "is not a valid .safetensors file"


class Float8(NamedTuple):
    mantissa_bits: int
    bias: int
    not_finite: tuple[int, ...]  # codes


FLOAT8 = {
    "F8_E4M3": Float8(3, 7, (0x7F, 0xFF)),
    "F8_E5M2": Float8(2, 15, (*range(0x7C, 0x80), *range(0xFC, 0x100))),
    "F8_E4M3FNUZ": Float8(3, 8, (0x80,)),
    "F8_E5M2FNUZ": Float8(2, 16, (0x80,)),
}
STORED_AS = {
    "BOOL": "u1",
    "BF16": "<u2",
    **dict.fromkeys(FLOAT8, "u1"),
    **{f"F{8 * size}": f"<f{size}" for size in (2, 4, 8)},
    **{f"{kind.upper()}{8 * size}": f"<{kind}{size}" for kind in "iu" for size in (1, 2, 4, 8)},
}


class Entry(NamedTuple):
    start: int
    end: int
    name: str
    dtype: str
    shape: tuple[int, ...]


def has_header(start: bytes) -> bool:
    size = int.from_bytes(start[:SIZE_BYTES], "little")
    return size <= LARGEST_HEADER and start[SIZE_BYTES:].startswith(b"{")


def read_tensors(path: Path) -> Contents:
    """The tensors by name. The whole header is checked before any of them is read."""
    with path.open("rb") as file:
        header = read_header(file, path.stat().st_size)
        entries = sorted(parse_entry(name, fields) for name, fields in header.items() if name != "__metadata__")
        check_layout(entries, path.stat().st_size - file.tell())
        return {entry.name: decode_tensor(entry, file.read(entry.end - entry.start)) for entry in entries}


def read_header(file: BinaryIO, file_size: int) -> dict[str, object]:
    size = int.from_bytes(file.read(SIZE_BYTES), "little")
    if size > file_size - SIZE_BYTES:
        raise ValueError(f"{DAMAGED}: it has {file_size:,} bytes, and announces a header of {size:,}; get it again")
    if size > LARGEST_HEADER:
        raise ValueError(f"has a header of {size:,} bytes; expected at most {LARGEST_HEADER:,}")
    try:
        header = json.loads(file.read(size))
    except (ValueError, RecursionError):
        header = None
    if not isinstance(header, dict):
        raise ValueError(f"{DAMAGED}: its header is not a JSON object")
    return header


def parse_entry(name: str, fields: object) -> Entry:
    match fields:
        case {"dtype": str(dtype), "shape": list(shape), "data_offsets": [start, end]} if len(shape) <= MOST_AXES:
            if all(type(number) is int and 0 <= number < 2**63 for number in (*shape, start, end)):
                return Entry(start, end, name, dtype, tuple(shape))
    raise ValueError(f"{DAMAGED}: {name[:80]!r} has no valid dtype, shape and data_offsets")


def check_layout(entries: list[Entry], data_size: int) -> None:
    """Refuse gaps and overlaps, so that the tensors need no more memory than the file's size implies."""
    position = 0
    for entry in entries:
        if entry.start != position or entry.end < entry.start:
            raise ValueError(f"{DAMAGED}: {entry.name[:80]!r} does not begin where the previous tensor ends")
        if entry.dtype in STORED_AS:
            size = math.prod(entry.shape) * np.dtype(STORED_AS[entry.dtype]).itemsize
            if size != entry.end - entry.start:
                raise ValueError(f"{DAMAGED}: the shape of {entry.name[:80]!r} does not match its data_offsets")
        position = entry.end
    if position != data_size:
        raise ValueError(f"{DAMAGED}: it has {data_size:,} bytes of tensors, and announces {position:,}; get it again")


def decode_tensor(entry: Entry, data: bytes) -> np.ndarray | Skipped:
    if entry.dtype not in STORED_AS:
        return Skipped(f"of the unsupported type {entry.dtype[:20]}")
    if not data:
        return np.empty(0, np.float32)
    stored = np.frombuffer(data, STORED_AS[entry.dtype]).copy()  # writable, like every other input of the kernels
    if entry.dtype == "BF16":  # the upper half of a float32
        stored = (stored.astype(np.uint32) << 16).view(np.float32)
    elif entry.dtype in FLOAT8:
        stored = tabulate_float8(FLOAT8[entry.dtype])[stored]
    return stored.reshape(entry.shape)


def tabulate_float8(form: Float8) -> np.ndarray:
    """The value of each of the 256 codes; NaN for infinities too."""
    exponent, mantissa = np.divmod(np.arange(128), 2**form.mantissa_bits)
    significand = (exponent > 0) + mantissa / 2**form.mantissa_bits
    magnitudes = np.ldexp(significand, np.maximum(exponent, 1) - form.bias)
    values = np.concatenate([magnitudes, -magnitudes]).astype(np.float32)
    values[list(form.not_finite)] = np.nan
    return values

"""The magnitude of a vector: removed before the rotation, sent in 32 bits, and restored after decoding.

The bits are a float without a sign: 12 of exponent, 20 of mantissa, and 0 for the zero vector. The exponent has room
for the quotient of any two float64. Everything between `normalise` and `restore` can then run in float32.
"""

from __future__ import annotations

import math
from typing import Any

import numpy as np

from ..._jit import buffers
from ..._jit._generic import jit
from ...bits import DecodeError

HEADER = 4  # bytes
MANTISSA, BIAS = 20, 2560
OVERFLOW = (BIAS + 1200) << MANTISSA  # the largest code: only a vector that is not finite gets it
NOT_FINITE = 4096  # as an exponent
INTACT, WRONG_LENGTH, WRONG_SCALE, STRAY_CODES = range(4)


@jit
def find_exponent(u: Any) -> int:
    """An exponent e >= -1000 with |u_i| < 2**e, the least if `u` is not tiny; `NOT_FINITE` for infinity and NaN."""
    # Magnitudes are ordered like their bits, and a maximum of integers runs in vector registers.
    if u.itemsize == 4:
        singles = buffers.reinterpret(u, np.uint32)
        top = np.uint32(0)
        for i in range(singles.size):
            top = max(top, np.uint32(singles[i] & np.uint32(0x7FFFFFFF)))
        peak = np.float64(np.uint32(top).view(np.float32))
    else:
        doubles = buffers.reinterpret(u, np.int64)
        most = 0
        for i in range(doubles.size):
            most = max(most, doubles[i] & 0x7FFFFFFFFFFFFFFF)
        peak = np.int64(most).view(np.float64)
    return max(math.frexp(peak)[1], -1000) if peak < np.inf else NOT_FINITE


@jit
def normalise(u: Any, exponent: int, y: Any) -> None:
    """Write u / 2**exponent into the float32 vector `y`."""
    factor = math.ldexp(1.0, -exponent)
    for i in range(u.size):
        y[i] = np.float64(u[i]) * factor


@jit
def write_gain(gain: float, exponent: int, scale: float, data: Any) -> None:
    """Write gain * 2**exponent / scale into the header; without a positive gain, the message of the zero vector."""
    unit, shift = math.frexp(scale)
    if exponent == NOT_FINITE or not 0 < scale < np.inf:
        code = OVERFLOW  # a run that has diverged goes on, with the largest numbers
    elif 0 < gain < np.inf:
        fraction, power = math.frexp(gain / unit)
        # A mantissa that is rounded up to 2 carries into the exponent.
        code = ((power + exponent - shift + BIAS) << MANTISSA) + int((2 * fraction - 1) * 2.0**MANTISSA + 0.5)
        code = min(code, OVERFLOW)
    else:
        code = 0
        for i in range(data.size):
            data[i] = 0
    for i in range(HEADER):
        data[i] = (code >> 8 * i) & 255


@jit
def read_header(data: Any) -> int:
    code: Any = 0
    for i in range(HEADER):
        code |= np.int64(data[i]) << 8 * i
    return int(code)


@jit
def find_damage(data: Any, size: int) -> int:
    """Why no encoder sends `data` as a message of `size` bytes, or `INTACT`."""
    if data.size != size:
        return WRONG_LENGTH
    code = read_header(data)
    if code > OVERFLOW or 0 < code < (BIAS - 2300) << MANTISSA:
        return WRONG_SCALE
    if code == 0:
        for i in range(data.size):
            if data[i]:
                return STRAY_CODES
    return INTACT


@jit
def refuse_damage(damage: int) -> None:
    """Raise for the result of `find_damage`. It gets no arrays: numba leaks those that an exception passes."""
    if damage == WRONG_LENGTH:
        raise DecodeError("message: its length is not that of this quantizer's messages")
    if damage == WRONG_SCALE:
        raise DecodeError("message: no encoder sends this scale")
    if damage == STRAY_CODES:
        raise DecodeError("message: no encoder sends codes with a scale of 0")


@jit
def read_gain(data: Any, scale: float) -> tuple[float, float]:
    """Two factors whose product is the gain times `scale`, which may lie outside the range of float64."""
    code = read_header(data)
    if code == 0:
        return 0.0, 0.0
    unit, shift = math.frexp(scale)
    power = int(min(max((code >> MANTISSA) - BIAS - 1 + shift, -1800), 1800))
    fraction = 1 + (code & (1 << MANTISSA) - 1) / 2.0**MANTISSA
    return math.ldexp(fraction * unit, power // 2), math.ldexp(1.0, power - power // 2)


@jit
def restore(y: Any, first: float, second: float, out: Any) -> None:
    """Write `y` times both factors into `out`, saturating at its largest finite number."""
    largest = np.float64(np.finfo(out.dtype).max)
    for i in range(y.size):
        value = np.float64(y[i]) * first * second + 0.0  # the sum makes zeros positive
        value = largest if value > largest else value
        out[i] = -largest if value < -largest else value

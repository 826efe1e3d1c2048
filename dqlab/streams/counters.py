"""Counter-based random numbers for kernels: number `index` of the stream `key`, in any order and on any number of cores."""

from __future__ import annotations

from typing import Any

import numpy as np

from .._jit._generic import jit
from .._jit.simd import COMPILED
from ._splitmix import FACTORS, GOLDEN, draw_many

_GOLDEN, _MIX_1, _MIX_2 = map(np.uint64, (GOLDEN, *FACTORS))
_S11, _S27, _S30, _S31 = np.uint64(11), np.uint64(27), np.uint64(30), np.uint64(31)


@jit
def key(rng: Any) -> int:
    """Draw the key of a counter stream, as an encoder does first. It has 63 bits, so that it is a plain int in Python, too.

    Examples
    --------
    >>> from dqlab import streams
    >>> 0 <= streams.key(streams.stream(0, "encoder")) < 2**63
    True
    """
    return rng.integers(0, 1 << 62) * 2 + rng.integers(0, 2)


@jit(inline="always")
def mix(z: np.uint64) -> np.uint64:
    """A bijective mix of 64 bits (the finaliser of splitmix64, Steele, Lea and Flood 2014).

    Examples
    --------
    >>> import numpy as np
    >>> from dqlab import streams
    >>> hex(streams.mix(np.uint64(1)))
    '0x5692161d100b05e5'
    """
    z = (z ^ (z >> _S30)) * _MIX_1
    z = (z ^ (z >> _S27)) * _MIX_2
    return z ^ (z >> _S31)


@jit(inline="always")
def uniform(key: int, index: int) -> float:
    """Draw number `index` of the counter stream `key`: uniform on [0, 1), 53 bits.

    The draw depends on (key, index) alone, so a long vector may be drawn in any order and on any number of cores.

    Examples
    --------
    >>> from dqlab import streams
    >>> streams.uniform(7, 0) == streams.uniform(7, 0) != streams.uniform(7, 1)
    True
    """
    z = mix(np.uint64(key) + (np.uint64(index) + np.uint64(1)) * _GOLDEN)
    return np.float64(np.int64(z >> _S11)) * (1.0 / 9007199254740992.0)


@jit(inline="always")
def counter(key: int, first: int) -> np.uint64:
    """Where the counter of the stream `key` stands before draw number `first`."""
    return np.uint64(key) + np.uint64(first) * _GOLDEN


@jit
def words(key: int, first: int, out: Any) -> None:
    """Write draws number `first`, `first` + 1, ... of the counter stream `key` into `out`, 64 bits each.

    Examples
    --------
    >>> import numpy as np
    >>> from dqlab import streams
    >>> out = np.empty(4, np.uint64)
    >>> streams.words(7, 2, out)
    >>> float(out[1] >> np.uint64(11)) / 2**53 == streams.uniform(7, 3)
    True
    """
    z = counter(key, first)
    for j in range(draw_many(z, out) if COMPILED else 0, out.size):
        out[j] = mix(z + np.uint64(j + 1) * _GOLDEN)

"""Quantizers as a user writes them with whole arrays, once for NumPy and PyTorch alike: rounded, and packed into as many bits.

A library is what both call differently. Each function returns what is sent.
"""

from collections.abc import Callable
from typing import Any, NamedTuple

import numpy as np


class Library(NamedTuple):
    """The calls in which array libraries differ."""

    floor: Callable[[Any], Any]
    byte: Callable[[Any], Any]
    draws: Callable[[Any], Any]
    largest: Callable[[Any, int], Any]
    subset: Callable[[int, int], Any]


def numpy_library(seed: int = 0) -> Library:
    """NumPy, with its fastest generator for draws in the precision of the vector."""
    rng = np.random.Generator(np.random.SFC64(seed))
    return Library(
        np.floor,
        lambda x: x.astype(np.uint8),
        lambda u: rng.random(u.size, u.dtype),
        lambda a, k: np.argpartition(a, a.size - k)[a.size - k :],
        lambda n, k: rng.choice(n, k, replace=False),
    )


def torch_library() -> Library:
    """PyTorch."""
    import torch

    return Library(
        torch.floor,
        lambda x: x.to(torch.uint8),
        torch.rand_like,
        lambda a, k: torch.topk(a, k, sorted=False).indices,
        lambda n, k: torch.randperm(n)[:k],
    )


def packed(codes: Any, width: int) -> Any:
    """Parts of the vector side by side in a byte."""
    parts = codes.reshape(8 // width, -1)
    out = parts[0]
    for k in range(1, 8 // width):
        out = out | (parts[k] << (k * width))
    return out


def unpacked(data: Any, width: int) -> Any:
    """The parts again, as rows."""
    return [(data >> (k * width)) & ((1 << width) - 1) for k in range(8 // width)]


def uniform_scalar(library: Library, u: Any) -> Any:
    """16 cells a coordinate."""
    return packed(library.byte((u * 8 + 8).clip(0, 15)), 4)


def coordinate_uniform(library: Library, u: Any) -> Any:
    """15 levels a coordinate, rounded at random."""
    return packed(library.byte((u * 7 + 7 + library.draws(u)).clip(0, 14)), 4)


def low_precision(levels: int, width: int) -> Callable[[Library, Any], Any]:
    """QSGD."""

    def send(library: Library, u: Any) -> Any:
        norm = (u * u).sum() ** 0.5
        return norm, packed(library.byte(library.floor(u * (levels / norm) + library.draws(u)) + levels), width)

    return send


def terngrad(library: Library, u: Any) -> Any:
    """TernGrad."""
    magnitudes = abs(u)
    scale = magnitudes.max()
    kept = library.draws(u) < magnitudes / scale
    return scale, packed(library.byte(kept) + library.byte(kept & (u < 0)), 2)


def scaled_sign(library: Library, u: Any) -> Any:
    """A bit a coordinate, and the mean magnitude."""
    return abs(u).mean(), packed(library.byte(u > 0), 1)


def top_k(library: Library, u: Any) -> Any:
    """The largest hundredth."""
    places = library.largest(abs(u), len(u) // 100)
    return places, u[places]


def rand_k(library: Library, u: Any) -> Any:
    """A random hundredth."""
    places = library.subset(len(u), len(u) // 100)
    return places, u[places] * 100

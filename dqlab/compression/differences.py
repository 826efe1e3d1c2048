"""The arithmetic of an update, array by array.

A trained array that must arrive exactly is sent as its new values. A model that has moved on needs its difference too,
which is sent as an *extra* array.
"""

from __future__ import annotations

from collections.abc import Iterable

import numpy as np

from ..bits import DecodeError
from .contents import has_two_values, holds_integers, is_mask, is_nonnegative
from .exactness import MOST_CHANNELS, is_variance, is_vector
from .kinds import pool_rms, sample_rms
from .normalisation import choose_levels, divide_by_scales
from .structure import Leaf


@np.errstate(over="ignore", invalid="ignore")
def subtract(old: np.ndarray, new: np.ndarray) -> np.ndarray | None:
    """The difference, or None if it is not one of finite floats."""
    if old.dtype.kind != "f" or new.dtype.kind != "f":
        return None
    if np.array_equal(old, new):
        return np.broadcast_to(np.float32(0), new.shape)
    difference = np.asarray(np.subtract(new, old, dtype=np.result_type(old, new, np.float32)))
    return difference if np.isfinite(difference).all() else None


def is_fragile(old: np.ndarray, new: np.ndarray) -> bool:
    """Whether an array may be a mask, a counter or a variance, which rounding would ruin."""
    return has_two_values(new) or holds_integers(new) or (is_nonnegative(new) and is_nonnegative(old))


def is_trained(leaf: Leaf) -> bool:
    """Whether the changes of a fragile array add up. Two values alone make no mask: a bias may have two entries."""
    is_setting = leaf.from_numbers and has_two_values(leaf.array)
    is_discrete = holds_integers(leaf.array) or (leaf.array.size > 2 and is_mask(leaf.array))
    return not (is_setting or is_discrete)


def needs_exact_extra(leaf: Leaf) -> bool:
    return is_variance(leaf) or (is_vector(leaf.array) and leaf.array.size <= MOST_CHANNELS)


def match_scales(extras: list[np.ndarray], differences: Iterable[np.ndarray]) -> list[float]:
    """Scale the extras in place to the size of the weights' differences, and return the levels that undo this.

    They may have other units, and would then take the weights' bits, or get too few.
    """
    moved = [(rms, size) for rms, size in map(sample_rms, differences) if rms]
    (typical,) = choose_levels([np.array(pool_rms(moved))])
    levels = [level - typical for level in choose_levels(extras)]
    divide_by_scales(extras, levels)
    return levels


@np.errstate(over="ignore")
def add(old: np.ndarray, difference: np.ndarray) -> np.ndarray:
    """The sum, in which rounding errors create no infinity."""
    if old.dtype.kind != "f" or difference.dtype.kind != "f" or not np.isfinite(difference).all():
        raise DecodeError("data: it adds to an array what is not a finite difference of floats")
    if not difference.any():
        return old.astype(old.dtype.newbyteorder("="))
    total = np.asarray(old + difference)
    largest = np.finfo(total.dtype).max
    return np.asarray(total.clip(-largest, largest, out=total, where=np.isfinite(old)))


@np.errstate(over="ignore", under="ignore")
def add_keeping_sign(old: np.ndarray, difference: np.ndarray, sent: np.ndarray) -> np.ndarray:
    """The sum. If neither end has negative entries, those that would fall to 0 or below take the `sent` values."""
    total = add(old, difference)
    if not (is_nonnegative(old) and is_nonnegative(sent)):
        return total
    falls = (difference < 0) & (total.astype(old.dtype) <= 0)  # float16 may round a positive sum to 0
    return np.where(falls, sent, total)

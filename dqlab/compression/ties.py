"""Arrays that repeat an earlier one. Contents are compared, since the differences of tied weights share no memory."""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Mapping

import numpy as np

from .description import Storage


def find_ties(arrays: Mapping[int, np.ndarray]) -> dict[int, tuple[Storage, int]]:
    """For the index of every repetition: whether it is a copy or a transpose, and the index of the original."""
    # Hashing would take as long as encoding, so it is reserved for arrays that a cheap sum cannot tell apart.
    groups = defaultdict(list)
    for index, array in arrays.items():
        groups[array.dtype, array.size, sum_bits(array)].append(index)
    ties: dict[int, tuple[Storage, int]] = {}
    for group in groups.values():
        if len(group) > 1:
            ties |= match_contents({index: arrays[index] for index in group})
    return ties


def match_contents(arrays: Mapping[int, np.ndarray]) -> dict[int, tuple[Storage, int]]:
    originals: dict[bytes, int] = {}
    ties = {}
    for index, array in arrays.items():
        digest = hash_array(array)
        if digest in originals:
            ties[index] = (Storage.COPY, originals[digest])
        elif originals and (transposed := hash_array(array.T)) in originals:
            ties[index] = (Storage.TRANSPOSE, originals[transposed])
        else:
            originals[digest] = index
    return ties


def sum_bits(array: np.ndarray) -> int:
    """The sum of the bit patterns, which unlike a sum of floats does not depend on the order."""
    unsigned = np.dtype(f"u{array.itemsize}")
    return int(array.view(unsigned).sum(dtype=unsigned))


def hash_array(array: np.ndarray) -> bytes:
    digest = hashlib.sha256(repr(array.shape).encode())
    digest.update(np.ascontiguousarray(array).view(np.uint8).data)
    return digest.digest()

"""Entries so large that they would cost the others their precision, such as fill values. They are stored exactly.

The codec's step is at least 2**-21 of the largest magnitude. Long before that matters, a large entry makes its
neighbours expensive, since a block is coded relative to its maximum.

The bytes are the values, followed by the differences of their indices as uint64: first all lowest bytes, then all
second bytes, and so on, which deflate compresses well.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from .._jit._generic import jit
from ..bits import DecodeError
from .container import deflate

GAP_OCTAVES = 6  # entries above this many octaves without any entry are outliers
TAIL_FRACTION = 1 / 64
TAIL_OCTAVES = 10  # so are entries this far above the largest TAIL_FRACTION of the nonzero entries
FILL_GAP_OCTAVES = 2  # suffice for fill values, such as -9999 beside temperatures
MOST_FILL_VALUES = 4  # distinct ones; repeated values cost little
RESOLVED_OCTAVES = 16  # below the largest entry; of the codec's 21, the last give less than 5 bits
MOST_BELOW_GAP = 1 / 4  # of the nonzero entries; fewer are usually just negligible, like those of dead channels
INDEX_BYTES = 8
DEFLATED_INDEX_BYTES = 2  # an estimate
COUNTERS = 4  # per octave, since equal neighbours would wait for each other


class Outliers(NamedTuple):
    indices: np.ndarray
    values: np.ndarray


@jit
def count_exponents(bits: np.ndarray, shift: int, counts: np.ndarray) -> None:
    for i in range(bits.size):
        counts[i % COUNTERS, (np.int64(bits[i]) >> shift) & (counts.shape[1] - 1)] += 1


def count_octaves(vector: np.ndarray) -> np.ndarray:
    """The number of entries with each biased exponent. The last counts NaN and infinity; zeros are left out."""
    info = np.finfo(vector.dtype)
    partial = np.zeros((COUNTERS, 1 << info.nexp), np.int64)
    count_exponents(vector.view(f"i{vector.itemsize}"), info.nmant, partial)
    counts: np.ndarray = partial.sum(axis=0)
    if counts[0]:
        counts[0] -= np.count_nonzero(vector == 0)
    return counts


def bound_octave(octave: int, dtype: np.dtype) -> np.floating:
    """The smallest magnitude above an octave."""
    bound: np.floating = np.ldexp(np.finfo(dtype).smallest_normal, octave)
    return bound


def list_gaps(counts: np.ndarray, width: int = GAP_OCTAVES) -> list[int]:
    """The octaves that have entries, and above them none for `width` octaves, and then some again."""
    occupied = np.flatnonzero(counts)
    return [int(octave) for octave in occupied[:-1][np.diff(occupied) > width]]


def find_outliers(vector: np.ndarray, counts: np.ndarray, allowance: int) -> Outliers:
    """As many of the huge entries as fit into `allowance` bytes."""
    above = counts.sum() - np.cumsum(counts)
    tail = int(np.argmax(above <= TAIL_FRACTION * counts.sum())) + TAIL_OCTAVES
    far_below = {*list_gaps(counts), tail}
    for octave in sorted({*far_below, *list_gaps(counts, FILL_GAP_OCTAVES)}):
        if octave >= counts.size or above[octave] == 0:
            break
        are_few = above[octave] * (vector.itemsize + DEFLATED_INDEX_BYTES) <= 2 * allowance
        are_huge = are_few and octave in far_below
        may_be_fills = np.count_nonzero(counts[octave + 1 :]) <= MOST_FILL_VALUES
        if not (are_huge or may_be_fills):
            continue
        bound = bound_octave(octave, vector.dtype)
        indices = np.flatnonzero((vector >= bound) | (vector <= -bound))
        found = Outliers(indices, vector[indices])
        if not are_huge and np.unique(found.values).size > MOST_FILL_VALUES:
            continue
        if len(deflate(write_outliers(found))) <= allowance:
            return found
    return Outliers(np.zeros(0, np.int64), vector[:0])


def is_too_wide(counts: np.ndarray, has_spare_bits: bool) -> bool:
    """Whether the large entries that remain in a vector ruin many small ones."""
    if not counts.any():
        return False
    fractions = np.cumsum(counts) / counts.sum()
    if any(fractions[octave] > MOST_BELOW_GAP for octave in list_gaps(counts)):
        return True
    unresolved = int(np.flatnonzero(counts)[-1]) - RESOLVED_OCTAVES
    return bool(has_spare_bits and unresolved >= 0 and fractions[unresolved] > TAIL_FRACTION)


def write_outliers(outliers: Outliers) -> bytes:
    differences = np.diff(outliers.indices, prepend=-1).astype("<u8")
    planes = differences.view(np.uint8).reshape(-1, INDEX_BYTES).T
    return outliers.values.astype(outliers.values.dtype.newbyteorder("<")).tobytes() + planes.tobytes()


def read_outliers(data: bytes, size: int, dtype: np.dtype) -> Outliers:
    """The inverse of `write_outliers`, for a vector of this size."""
    count, rest = divmod(len(data), dtype.itemsize + INDEX_BYTES)
    if rest:
        raise DecodeError("data: the exact arrays do not match their description")
    values = np.frombuffer(data, dtype.newbyteorder("<"), count)
    planes = np.frombuffer(data[values.nbytes :], np.uint8).reshape(INDEX_BYTES, count)
    differences = np.ascontiguousarray(planes.T).view("<u8").ravel()
    # A sum of floats cannot wrap around.
    if not differences.all() or differences.sum(dtype=np.float64) > size or not np.isfinite(values).all():
        raise DecodeError("data: the list of outliers is damaged")
    return Outliers(np.cumsum(differences.astype(np.int64)) - 1, values)

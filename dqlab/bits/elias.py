"""Elias's omega code for positive integers, and the Elias-Fano code for increasing ones, for compiled code.

A bit stream is an array of uint64 whose first bit is the least significant one of the first word, as in a `Message`.
"""

from __future__ import annotations

from typing import Any

import numpy as np

from .._jit import buffers
from .._jit._generic import jit

MOST_DIGITS = 40  # of an integer in the omega code, so that a code word and a sign fit one field
PEEK = 12  # bits that the decoder looks up at once: the code words of 1 to 63
SPARE = 4  # words behind a stream: a decoder may read two fields before it checks for the end


@jit
def allocate_stream(nbits: int) -> Any:
    """A stream of zeros with room for `nbits` bits."""
    return buffers.zeros(nbits // 64 + SPARE, np.uint64)


@jit
def open_stream(data: Any) -> Any:
    """The stream of these bytes."""
    words = allocate_stream(8 * data.size)
    target = buffers.reinterpret(words, np.uint8)
    for i in range(data.size):
        target[i] = data[i]
    return words


@jit
def close_stream(words: Any, nbits: int) -> Any:
    """The bytes that hold the first `nbits` bits."""
    return buffers.reinterpret(words, np.uint8)[: (nbits + 7) // 8].copy()


@jit(forceinline=True)
def write_field(words: Any, at: int, value: int, width: int) -> int:
    """Write `value`, below 2**width <= 2**63, over zeros from bit `at` on; return where it ends."""
    word, offset = np.uint64(at >> 6), np.uint64(at & 63)
    words[word] |= np.uint64(value) << offset
    words[word + np.uint64(1)] |= np.uint64(value) >> np.uint64(1) >> (np.uint64(63) - offset)
    return at + width


@jit(forceinline=True)
def read_field(words: Any, at: int, width: int) -> Any:
    """The `width` <= 63 bits from bit `at` on."""
    word, offset = np.uint64(at >> 6), np.uint64(at & 63)
    both = words[word] >> offset | words[word + np.uint64(1)] << np.uint64(1) << (np.uint64(63) - offset)
    return np.int64(both & ((np.uint64(1) << np.uint64(width)) - np.uint64(1)))


@jit
def spell_omega(number: int) -> tuple[int, int]:
    """(bits, length) of the omega code word of 1 <= number < 2**40.

    The word ends with a 0. Before that stand the binary digits of the number, before them those of their count less 1,
    and so on down to a group of two. A group has its leading 1 first, then the other digits from the lowest.

    Examples
    --------
    >>> from dqlab.bits.elias import spell_omega
    >>> [spell_omega(number)[1] for number in (1, 2, 4, 8, 16, 100)]
    [1, 3, 6, 7, 11, 13]
    """
    bits, length = 0, 1
    while number > 1:
        rest = 1
        while number >> (rest + 1):
            rest += 1
        bits = bits << (rest + 1) | (number - (1 << rest)) << 1 | 1
        length, number = length + rest + 1, rest
    return bits, length


@jit
def parse_omega(window: int) -> tuple[int, int]:
    """(number, length) of the code word at the low end of `window`; the number is 0 if it is too large."""
    number, length = 1, 0
    while window >> length & 1:
        if number >= MOST_DIGITS:
            return 0, length
        number, length = 1 << number | window >> (length + 1) & ((1 << number) - 1), length + number + 1
    return number, length + 1


def count_omega_bits(number: int) -> int:
    """The length of a number's code word."""
    return 1 if number == 1 else number.bit_length() + count_omega_bits(number.bit_length() - 1)


def build_tables() -> tuple[np.ndarray, np.ndarray]:
    """The code words of small numbers, and the number at the start of every window, each with its length in 4 bits."""
    spelled, parsed = np.zeros(64, np.uint16), np.zeros(1 << PEEK, np.uint16)
    for number in range(1, spelled.size):
        bits, length = getattr(spell_omega, "py_func", spell_omega)(number)
        spelled[number], parsed[bits :: 1 << length] = bits << 4 | length, number << 4 | length
    return spelled, parsed


SPELLED, PARSED = build_tables()


@jit(forceinline=True)
def encode_omega(number: int) -> tuple[Any, Any]:
    """`spell_omega`, by table where possible: its loops mispredict."""
    if number >= SPELLED.size:
        return spell_omega(number)
    entry = np.int64(SPELLED[number])
    return entry >> 4, entry & 15


@jit(forceinline=True)
def decode_omega(window: int) -> tuple[Any, Any]:
    """`parse_omega`, by table where possible."""
    entry = np.int64(PARSED[window & (PARSED.size - 1)])
    if entry == 0:
        return parse_omega(window)
    return entry >> 4, entry & 15


@jit
def plan_elias_fano(size: int, count: int) -> tuple[int, int]:
    """(low bits per member, bits in all) for `count` >= 1 members of range(size): at most 2 + log2(size / count) each.

    Examples
    --------
    >>> from dqlab.bits.elias import plan_elias_fano
    >>> plan_elias_fano(1000, 10)
    (6, 85)
    """
    low = 0
    while (size - 1) >> low > 2 * count:
        low += 1
    return low, count * (low + 1) + ((size - 1) >> low)


@jit
def write_elias_fano(words: Any, at: int, members: Any, size: int) -> int:
    """Write increasing members of range(size): the low bits of each, then the gaps between their high bits in unary."""
    low, total = plan_elias_fano(size, members.size)
    unary = at + members.size * low
    for j in range(members.size):
        write_field(words, at + j * low, members[j] & ((1 << low) - 1), low)
        write_field(words, unary + (members[j] >> low) + j, 1, 1)
    return at + total


@jit
def read_elias_fano(words: Any, at: int, count: int, size: int) -> Any:
    """The members that `write_elias_fano` wrote, or none if the bits are damaged. The stream must be long enough."""
    low, total = plan_elias_fano(size, count)
    unary = at + count * low
    members = buffers.empty(count + 1, np.int64)
    found = 0
    previous = -1
    for bit in range(total - count * low):
        members[min(found, count)] = bit - found  # kept or overwritten: a branch would mispredict
        found += read_field(words, unary + bit, 1)
    if found != count:
        return members[:0]
    for j in range(count):
        members[j] = members[j] << low | read_field(words, at + j * low, low)
        if not previous < members[j] < size:
            return members[:0]
        previous = members[j]
    return members[:count]

"""Codes for integers, in arrays with one entry per bit: single symbols, and lists.

Numbers are spelt and read as text of zeros and ones, which Python converts quickly.
"""

from __future__ import annotations

import functools
import math

import numpy as np

NOTHING = 1 << 20  # a scale or a curvature of 0
COMPLAINT = NOTHING + 1  # something unusual; each kind of message says what
SHORT_SYMBOLS = (0, 1, -1, 2, -2, NOTHING, COMPLAINT)
MOST_ZEROS = 12  # of a symbol, which suffice for every ratio of two float64
LONGEST_SYMBOL = 2 * MOST_ZEROS + 1  # bits of a symbol
MOST_BITS = 58  # of an entry of a list
LARGEST = 2.0 ** (MOST_BITS - 2)
TO_BITS = bytes.maketrans(b"01", b"\0\1")
TO_DIGITS = bytes.maketrans(b"\0\1", b"01")


def to_bits(text: str) -> np.ndarray:
    return np.frombuffer(bytearray(text, "ascii").translate(TO_BITS), np.uint8)


def to_text(bits: np.ndarray) -> str:
    """The entries take one byte each."""
    return bits.tobytes().translate(TO_DIGITS).decode()


def spell_number(number: int, width: int) -> str:
    return f"{number:0{width}b}" if width else ""


def parse_number(width: int, text: str, at: int) -> tuple[int, int]:
    """The number, and the next position."""
    if at + width > len(text):
        raise ValueError("it is too short")
    return int(text[at : at + width] or "0", 2), at + width


def spell_gamma(number: int, shift: int = 0) -> str:
    """Elias's code for a positive integer: 1 takes one bit, 2 and 3 take three, and so on.

    Its last `shift` bits follow as they are.
    """
    return f"{number:b}".zfill(2 * number.bit_length() - 1 - shift)


def parse_gamma(most_zeros: int, text: str, at: int, shift: int = 0) -> tuple[int, int]:
    one = text.find("1", at)
    zeros = (len(text) if one < 0 else one) - at
    if zeros > most_zeros:
        raise ValueError("a number in it is out of range")
    return parse_number(zeros + 1 + shift, text, at + zeros)


@functools.cache
def spell_symbol(symbol: int) -> str:
    return spell_gamma(
        SHORT_SYMBOLS.index(symbol) + 1 if symbol in SHORT_SYMBOLS else 2 * abs(symbol) + 2 + (symbol < 0)
    )


def parse_symbol(text: str, at: int) -> tuple[int, int]:
    if text.startswith("1", at):  # by far the most common
        return SHORT_SYMBOLS[0], at + 1
    code, at = parse_gamma(MOST_ZEROS, text, at)
    if code <= len(SHORT_SYMBOLS):
        return SHORT_SYMBOLS[code - 1], at
    size = code // 2 - 1
    return -size if code % 2 else size, at


def read_symbol(bits: np.ndarray, at: int) -> tuple[int, int]:
    symbol, used = parse_symbol(to_text(bits[at : at + LONGEST_SYMBOL]), 0)
    return symbol, at + used


def write_list(values: np.ndarray) -> np.ndarray:
    """The length, and the entries by Golomb's exponential code: their last `shift` bits as they are, the rest in gamma."""
    folded = (2 * np.abs(values) - (values > 0)).tolist()
    words = [spell_gamma(len(folded) + 1)]
    if folded:
        shift = sum((entry >> 1).bit_length() for entry in folded) // len(folded)
        words += [spell_gamma(shift + 1), *(spell_gamma(entry + (1 << shift), shift) for entry in folded)]
    return to_bits("".join(words))


def read_list(bits: np.ndarray, begin: int) -> tuple[np.ndarray, int]:
    text = to_text(bits[begin:])
    count, at = parse_gamma(MOST_BITS, text, 0)
    if count > bits.size:
        raise ValueError("it is too short")
    values = []
    if count > 1:
        order, at = parse_gamma(MOST_ZEROS, text, at)
        shift = order - 1
        for _ in range(count - 1):
            number, at = parse_gamma(MOST_BITS - shift, text, at, shift)
            folded = number - (1 << shift)
            values.append((folded + 1) // 2 if folded % 2 else -(folded // 2))
    return np.array(values, np.int64), begin + at


def round_to_grid(vector: np.ndarray, grid: float) -> np.ndarray:
    """The nearest multiples. The largest one stands for everything beyond it, and for NaN."""
    multiples = np.nan_to_num(vector / grid, nan=LARGEST)
    return np.rint(np.clip(multiples, -LARGEST, LARGEST)).astype(np.int64)


def find_exponent(value: float) -> int:
    """That of the largest power of two up to the value, within the range in which squares stay finite."""
    return math.frexp(min(max(value, 2.0**-480), 2.0**480))[1] - 1


def round_vector(vector: np.ndarray, grid: float) -> tuple[int, np.ndarray]:
    """An exponent and integers, on a grid that is at least as fine, as far as float64 has digits."""
    exponent = find_exponent(max(grid, float(np.abs(vector).max(initial=0.0)) * (4 / LARGEST)))
    return exponent, round_to_grid(vector, math.ldexp(1.0, exponent))


def list_gaps(indices: np.ndarray) -> np.ndarray:
    """Neighbouring indices become zeros, which take one bit."""
    return np.diff(indices, prepend=-1) - 1


def add_gaps(gaps: np.ndarray) -> np.ndarray:
    return np.cumsum(gaps + 1) - 1


def check_end(bits: np.ndarray, used: int) -> None:
    """Only the zeros that fill the last byte may follow."""
    if used < bits.size and (bits.size >= used + 8 or bits[used:].any()):
        raise ValueError("it is too long")

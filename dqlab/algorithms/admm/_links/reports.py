"""The workers' messages of a check, a proof and a survey."""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np

from .symbols import parse_number, read_list, spell_number, to_bits, to_text, write_list

HEAD = np.dtype([("rise", ">f8"), ("digest", ">u4")])
MOST_EXPONENT = 480
DROPPED = 47  # of a float64's bits. A bound keeps the next 16: the exponent, and 5 bits after the leading one
BOUND_DIGEST = 24  # bits
PRECISION = 6  # bits per entry of a gradient or a step, beside those that cancel between columns


class Check(NamedTuple):
    """What a worker finds at the trial point."""

    rise: float  # of its loss since the best model; infinite outside its domain
    digest: int  # of the link, so that ends which disagree never report convergence
    magnitude: int  # the exponent of its loss
    exponent: int  # of the grid of `excess`
    excess: np.ndarray  # its gradient minus its force, over `Links.roots`; empty unless asked for


def write_check(check: Check) -> np.ndarray:
    head = np.unpackbits(np.array([(check.rise, check.digest)], HEAD).view(np.uint8))
    return np.concatenate([head, write_list(np.array([check.magnitude, check.exponent])), write_list(check.excess)])


def read_check(bits: np.ndarray, count: int) -> tuple[Check, int]:
    """The check, which must have `count` entries of a gradient if its rise is finite, and its length."""
    if bits.size < 8 * HEAD.itemsize:
        raise ValueError("it is too short")
    rise, digest = np.packbits(bits[: 8 * HEAD.itemsize]).view(HEAD).item()
    exponents, at = read_list(bits, 8 * HEAD.itemsize)
    excess, at = read_list(bits, at)
    if not rise > -math.inf or exponents.size != 2 or np.abs(exponents).max() > MOST_EXPONENT:
        raise ValueError("a number in it is invalid")
    if excess.size != count * (rise < math.inf):
        raise ValueError("its gradient has the wrong length")
    return Check(rise, digest, int(exponents[0]), int(exponents[1]), excess), at


class Bound(NamedTuple):
    """A worker's part of a proof."""

    length: float  # of its gradient minus its force, or more
    digest: int  # the last `BOUND_DIGEST` bits of that of the link


def write_bound(bound: Bound) -> np.ndarray:
    """The length is rounded up. Positive floats have the order of their bits."""
    pattern = int(np.float64(bound.length if bound.length < math.inf else math.inf).view(np.int64))
    level = -(-pattern >> DROPPED)
    seal = bound.digest % 2**BOUND_DIGEST ^ level  # so that a flipped bit cannot shorten the length
    return to_bits(spell_number(level, 63 - DROPPED) + spell_number(seal, BOUND_DIGEST))


def read_bound(bits: np.ndarray) -> tuple[Bound, int]:
    text = to_text(bits)
    level, at = parse_number(63 - DROPPED, text, 0)
    digest, at = parse_number(BOUND_DIGEST, text, at)
    length = float(np.int64(level << DROPPED).view(np.float64))
    if math.isnan(length):
        raise ValueError("a number in it is invalid")
    return Bound(length, digest ^ level), at


class Probes(NamedTuple):
    """A survey asks for the curvatures along these rows of the basis, and between each and the rows before it."""

    settled: np.ndarray  # the rows that count as before all
    rows: np.ndarray
    lengths: np.ndarray  # the least of the probe along each, as a multiple of the row
    longest: float  # each probe begins at least so long
    first_long: int  # from this place on, report the slopes at the probe's ends, not their changes
    grid: float


def write_survey(rows: list[np.ndarray]) -> np.ndarray:
    """Each row has the curvature forwards, its excess over that backwards, and those with the earlier rows."""
    return np.concatenate([write_list(row) for row in rows])


def read_survey(bits: np.ndarray, probes: Probes) -> tuple[list[np.ndarray], int]:
    rows = []
    at = 0
    for place in range(probes.rows.size):
        row, at = read_list(bits, at)
        if row.size != 2 + probes.settled.size + place:
            raise ValueError("a row in it has the wrong length")
        rows.append(row)
    return rows, at

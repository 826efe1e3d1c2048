"""Linear algebra and random numbers that give the same bits on every machine, which BLAS and LAPACK do not.

Only loops over whole matrices are compiled, since every kernel delays a first run. NumPy's elementwise arithmetic and
its ``accumulate`` are exact too.
"""

from __future__ import annotations

import hashlib
import math

import numpy as np

from ...._jit import buffers
from ...._jit._generic import jit
from ....streams.counters import uniform

LEAST_PIVOT = 1e-15  # relative to the diagonal: rounding can make a nearly singular matrix indefinite
SUMMANDS = 4  # uniform numbers whose sum stands for a normal one; a logarithm would round differently across machines


def derive_key(*parts: int | str) -> int:
    """The key of the counter stream for one purpose."""
    digest = hashlib.blake2b(repr(parts).encode(), digest_size=8).digest()
    return int.from_bytes(digest) >> 1


@jit(forceinline=True)
def inner(u: np.ndarray, v: np.ndarray) -> float:
    """u . v, summed in order."""
    total = 0.0
    for i in range(u.size):
        total += u[i] * v[i]
    return total


def add_up(vectors: np.ndarray) -> np.ndarray:
    """The sums along the last axis, in order."""
    return np.add.accumulate(vectors, axis=-1)[..., -1] + 0.0


def inner_blocks(u: np.ndarray, v: np.ndarray) -> np.ndarray:
    """The inner products along the last of three axes."""
    out = np.empty(u.shape[:2])
    fill_inner(u, v, out)
    return out


@jit
def fill_inner(u: np.ndarray, v: np.ndarray, out: np.ndarray) -> None:
    for k in range(out.shape[0]):
        for b in range(out.shape[1]):
            out[k, b] = inner(u[k, b], v[k, b])


@jit
def project(rows: np.ndarray, vector: np.ndarray, out: np.ndarray) -> None:
    """out = rows @ vector. Four sums run side by side, since each must wait for its own last addition."""
    whole = len(rows) - len(rows) % 4
    for j in range(0, whole, 4):
        first = second = third = fourth = 0.0
        for i in range(vector.size):
            first += rows[j, i] * vector[i]
            second += rows[j + 1, i] * vector[i]
            third += rows[j + 2, i] * vector[i]
            fourth += rows[j + 3, i] * vector[i]
        out[j] = first
        out[j + 1] = second
        out[j + 2] = third
        out[j + 3] = fourth
    for j in range(whole, len(rows)):
        out[j] = inner(rows[j], vector)


@jit
def add_rows(weights: np.ndarray, rows: np.ndarray, out: np.ndarray) -> None:
    """out += weights @ rows, for as many rows as there are weights and as many columns as `out` has."""
    whole = weights.size - weights.size % 4
    for j in range(0, whole, 4):
        a, b, c, d = weights[j], weights[j + 1], weights[j + 2], weights[j + 3]
        for i in range(out.size):
            out[i] += (a * rows[j, i] + b * rows[j + 1, i]) + (c * rows[j + 2, i] + d * rows[j + 3, i])
    for j in range(whole, weights.size):
        weight = weights[j]
        for i in range(out.size):
            out[i] += weight * rows[j, i]


@jit
def combine(weights: np.ndarray, rows: np.ndarray, out: np.ndarray) -> None:
    """out = weights @ rows."""
    for i in range(out.size):
        out[i] = 0.0
    add_rows(weights, rows, out)


def multiply(rows: np.ndarray, vector: np.ndarray) -> np.ndarray:
    out = np.empty(len(rows))
    project(np.ascontiguousarray(rows), np.ascontiguousarray(vector), out)
    return out


def mix(weights: np.ndarray, rows: np.ndarray) -> np.ndarray:
    out = np.empty(rows.shape[1])
    combine(np.ascontiguousarray(weights), np.ascontiguousarray(rows), out)
    return out


def measure_length(vector: np.ndarray) -> float:
    """The Euclidean norm of all entries."""
    flat = vector.ravel()
    return math.sqrt(inner(flat, flat))


def measure_rows(rows: np.ndarray) -> np.ndarray:
    """The Euclidean norm of each row."""
    return np.sqrt(multiply(rows * rows, np.ones(rows.shape[1])))


@jit
def add_gram(rows: np.ndarray, gram: np.ndarray) -> None:
    """Add rows' @ rows to the lower triangle."""
    column = buffers.empty(len(rows))
    for i in range(len(gram)):
        for j in range(len(rows)):
            column[j] = rows[j, i]
        add_rows(column, rows, gram[i, : i + 1])


@jit
def solve_in_place(matrix: np.ndarray, support: np.ndarray, vector: np.ndarray) -> None:
    """Cholesky's method for these rows and columns, in ascending order. It reads the lower triangle."""
    size = support.size
    upper = buffers.zeros((size, size))
    column = buffers.empty(size)
    for j in range(size):
        for i in range(j):
            column[i] = -upper[i, size - 1 - j]
        row = upper[j, : size - j]  # stored backwards, so that the entries which are needed come first
        for i in range(row.size):
            row[i] = matrix[support[size - 1 - i], support[j]]
        diagonal = row[-1]
        add_rows(column[:j], upper, row)
        root = np.sqrt(max(row[-1], LEAST_PIVOT * diagonal, 1e-300))
        for i in range(row.size):
            row[i] /= root
        row[-1] = root
        vector[j] = (vector[j] + inner(column[:j], vector[:j])) / root
    for j in range(size - 1, -1, -1):
        for i in range(j + 1, size):
            vector[j] -= upper[j, size - 1 - i] * vector[i]
        vector[j] /= upper[j, size - 1 - j]


def find_duals(rows: np.ndarray, units: np.ndarray) -> np.ndarray:
    """The transposed inverse, by Gauss and Jordan. `units` brings the columns to one scale, for the choice of pivots."""
    size = len(rows)
    lengths = measure_rows(rows * units)[:, None]
    table = np.hstack([(rows * units / lengths).T, np.eye(size)])
    for j in range(size):
        best = j + int(np.abs(table[j:, j]).argmax())
        table[[j, best]] = table[[best, j]]
        table[j] /= table[j, j]
        others = np.flatnonzero(table[:, j])
        others = others[others != j]
        table[others] -= np.outer(table[others, j], table[j])
    return table[:, size:] * units / lengths


def grow(rate: np.ndarray | float) -> np.ndarray:
    """A stand-in for exp(rate): it is positive, close to it near 0, and grow(-rate) is its reciprocal."""
    grown: np.ndarray = rate + np.sqrt(1 + rate * rate)
    return grown


def raise_to(base: float, exponent: int) -> float:
    power = 1.0
    for _ in range(abs(exponent)):
        power *= base
    return power if exponent >= 0 else 1 / power


def find_median(values: np.ndarray) -> float:
    """The upper median of the positive values; 0 if there is none."""
    kept = values[values > 0]
    if not kept.size:
        return 0.0
    kept.partition(kept.size // 2)
    return float(kept[kept.size // 2])


def draw_uniforms(key: int, first: int, count: int) -> np.ndarray:
    """Numbers `first`, `first` + 1, ... of a counter stream."""
    drawn = np.empty(count)
    fill_uniforms(key, first, drawn)
    return drawn


@jit
def fill_uniforms(key: int, first: int, out: np.ndarray) -> None:
    for i in range(out.size):
        out[i] = uniform(key, first + i)


def draw_rotation(key: int, size: int) -> np.ndarray:
    """A nearly uniform rotation, by the method of Gram and Schmidt."""
    rows = add_up(draw_uniforms(key, 0, size * size * SUMMANDS).reshape(size, size, SUMMANDS) - 0.5)
    for j, row in enumerate(rows):
        row /= measure_length(row)
        rows[j + 1 :] -= multiply(rows[j + 1 :], row)[:, None] * row
    return rows


@jit
def draw_senders(key: int, workers: int, count: int) -> np.ndarray:
    """So many different workers, drawn uniformly, in ascending order (Knuth's selection sampling)."""
    senders = np.empty(count, np.int64)
    found = 0
    for k in range(workers):
        if uniform(key, k) * (workers - k) < count - found:
            senders[found] = k
            found += 1
    return senders

"""Naive references for `Eden` and `Trellis` in float64."""

import functools
import math

import numpy as np
from scipy.linalg import hadamard

from dqlab.quantizers.rotated import Eden, haar
from dqlab.quantizers.rotated.levels import LLOYD_MAX, TRELLIS
from dqlab.streams import uniform, words

CHECKS = {8: (0o13, 0o4), 32: (0o45, 0o10), 256: (0o515, 0o362)}


def build_uniform_rotation(dim, key):
    """The product of the reflections that take normal vectors of size dim, dim - 1, ... to their first axis."""
    R = np.eye(dim)
    for first in range(dim):
        g = np.empty((dim - first + 1) // 2 * 2)
        haar.draw_normal(key, first << 32, g)
        g, sign = g[: dim - first], math.copysign(1, g[0])
        g[0] += sign * np.linalg.norm(g)
        R[first:] -= 2 * np.outer(g, g @ R[first:]) / (g @ g)
        R[first] *= -sign
    return R


def transform(x, key):
    """Random signs and the normalised Hadamard matrix, on the rows of `x`."""
    draws = np.empty(len(x) // 64, np.uint64)
    words(key, 0, draws)
    signs = 1.0 - 2 * np.unpackbits(draws.view(np.uint8), bitorder="little")
    return (hadamard(len(x)) * signs) @ x / math.sqrt(len(x))


@functools.lru_cache(maxsize=8)
def build_rotation(dim, shared):
    """The rotation as a matrix."""
    keys = [int(uniform(shared, step) * 2**53) for step in range(23)]
    if dim < 64:
        return build_uniform_rotation(dim, keys[0])
    assert dim < 4096, "a dense matrix is too slow for longer vectors"
    head = 2 ** int(math.log2(dim))
    R, rest = np.eye(dim), dim - head
    tail = min(head, max(2 ** math.ceil(math.log2(max(rest, 1))), 1024))
    cos, sin = math.sqrt(rest / dim), math.sqrt(head / dim)
    for step, key in zip(["tail", "head", "givens"] * (7 if dim < 256 else 4) + ["head", "tail"], keys):
        if step == "head":
            R[:head] = transform(R[:head], key)
        elif step == "tail" and rest:
            R[-tail:] = transform(R[-tail:], key)
        elif rest:
            R[:rest], R[head:] = cos * R[:rest] - sin * R[head:], sin * R[:rest] + cos * R[head:]
    return R


def round_to_nearest(q, y, width):
    levels = LLOYD_MAX[width].astype(float)
    return levels[np.abs(y[:, None] - levels).argmin(axis=1)]


def search_path(q, y, width):
    """The Viterbi algorithm, in which every state has its whole path."""
    high, low = CHECKS[q.states]
    paths = {0: (0.0, [])}
    for value in y:
        centre, extended = (np.clip(math.floor(128 * value), -640, 639) + 0.5) / 128, {}
        offers = [float(min(TRELLIS[width][k::4], key=lambda level: abs(level - centre))) for k in range(4)]
        for state, (cost, path) in paths.items():
            for register in (2 * state, 2 * state + 1):
                level = offers[2 * (bin(register & high).count("1") % 2) + bin(register & low).count("1") % 2]
                candidate = (cost + (value - level) ** 2, [*path, level])
                extended[register % q.states] = min(candidate, extended.get(register % q.states, candidate))
        paths = extended
    return np.array(min(paths.values())[1])


def quantize(q, u, scale=1.0, shared=0):
    """What `q` makes of `u`. The scale only changes how the gain is rounded, which this leaves out."""
    if not u.any():
        return np.zeros(q.dim)
    R, deviation = build_rotation(q.dim, shared), np.linalg.norm(u) / math.sqrt(q.dim)
    y, levels, narrow = R @ u / deviation, np.zeros(q.dim), int(q.bits)
    wide = int(round((q.bits - narrow) * q.dim, 5)) // 8 * 8
    wide = wide if narrow else min(max(wide, 8), q.dim)
    choose = round_to_nearest if isinstance(q, Eden) else search_path
    for first, last, width in ((0, wide, narrow + 1), (wide, q.dim, narrow)):
        for start in range(first, last if width else first, 1024):
            path = slice(start, min(start + 1024, last))
            levels[path] = choose(q, y[path], width)
    gain = (y @ y) / (y @ levels) if q.unbiased else (y @ levels) / (levels @ levels)
    return deviation * (1.0 if getattr(q, "fixed_scale", False) else gain) * (R.T @ levels)


def list_hard_vectors(dim):
    """Unit vectors that a weak rotation leaves far from Gaussian."""
    half, vectors = 2 ** int(math.log2(dim)) // 2, {}
    for name, entries in {
        "e0 + e1 / 10": {0: 1, 1: 0.1},
        "e0 + e1 / 1000": {0: 1, 1: 0.001},
        "e0 + e1": {0: 1, 1: 1},
        "last": {-1: 1},
        "last and one half a window before": {-1: 1, -1 - half: 1},
        "sparse": {0: 1, half: -1, -1: 0.3},
    }.items():
        vectors[name] = np.zeros(dim)
        vectors[name][list(entries)] = list(entries.values())
    vectors |= {"constant": np.ones(dim), "spiky": 1 / np.arange(dim, 0, -1.0) ** 2}
    return {name: u / np.linalg.norm(u) for name, u in vectors.items()}

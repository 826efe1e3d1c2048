"""Draws and Bernstein bounds for SplitLq and the gain-shape quantizers.

All tests that use `bernstein` together fail a correct quantizer with probability at most FAMILY.
"""

import math

import numpy as np

from dqlab import quantizers as dqq
from dqlab.streams import stream

FAMILY = 1e-6
COMPARISONS = 5000  # how many means they compare, at most


def bernstein(variance, largest, count):
    """How far the mean of `count` draws may lie from its expectation, if no draw lies further from it than `largest`."""
    log = math.log(2 * COMPARISONS / FAMILY)
    return largest * log / (3 * count) + np.sqrt((largest * log / (3 * count)) ** 2 + 2 * variance * log / count)


def outputs(q, y, count, *name):
    """`count` outputs for one input, each with draws and a shared key of its own, through the kernels alone."""
    rng, kernel = stream(0, "outputs", *name), dqq.quantize.kernel(q)
    return np.array([kernel(q, y, y.dtype.type(1), rng, shared) for shared in range(count)])


def shapes(dim):
    """Directions that are hard to keep without bias."""
    rng = stream(0, "shapes", dim)
    signs = rng.choice([-1.0, 1.0], dim)
    return {
        "e_1": np.eye(dim)[0],
        "flat": signs,
        "sparse": signs * (np.arange(dim) % 11 == 3),
        "two-level": signs * np.where(np.arange(dim) % 7 == 0, 1.0, 0.03),
        "heavy-tailed": rng.standard_t(1.1, dim),
    }


def on_sphere(q, direction, part=1.0):
    """A vector in the given direction, `part` times as long as the ball allows."""
    return part * q.bound * direction / np.linalg.norm(direction, q.q)

"""The naive versions of `quantize` that are too long for a line of the table."""

import importlib

import numpy as np

from dqlab import quantizers as dqq
from dqlab.streams import key, stream, uniform
from tests.support import oracles


def draw_key():
    """The first key of an encoder that was given no generator."""
    return key(stream(0, "encode"))


def defer_baseline(name):
    """A function of `tests.support.baselines`, imported when it is called: that module needs the extra ``test``."""

    def call(q, u, scale):
        return getattr(importlib.import_module("tests.support.baselines"), name)(q, u, scale)

    return call


def round_in_turns(q, u, scale):
    return np.where(np.arange(q.dim) < q.sent, oracles.nearest_midpoint(q.levels, u, scale), 0.0)


def scale_signs(q, u, scale):
    magnitude = float(np.float32(np.abs(u / scale).mean()))
    return scale * magnitude * np.where(u < 0, -1.0, 1.0)


def sample_systematically(q, u, scale):
    sums = np.cumsum(np.abs(np.append(0.0, u)))
    marks = np.floor(q.repeats * sums / max(q.bound * scale, sums[-1]) + uniform(np.uint64(draw_key()), 0))
    return q.bound * scale / q.repeats * np.sign(u) * np.diff(marks)


def round_gain(q, u, scale):
    ends = [q.top] if isinstance(q, dqq.UniformGain) else [q.bound * q.ratio ** (j / 2) for j in range(q.ranges)]
    return np.array([scale * oracles.rounded_gain(ends, q.levels, u[0] / scale, draw_key())])


def round_gain_and_shape(q, u, scale):
    length = np.linalg.norm(u, q.order)
    gain = round_gain(q.gain, np.array([length]), scale)
    direction = u / max(length, 1e-300)
    rng = stream(0, "encode")
    key(rng)  # the gain has used the first key
    shape = q.shape
    if isinstance(shape, dqq.SimQPlus):
        return gain * oracles.mean_of_corners(shape.bound, direction, shape.repeats, key(rng))
    return gain * oracles.rotated_and_rounded(shape.bound, shape.levels, shape.block, direction, key(rng), shared=0)


def split_and_round(q, u, scale):
    small = (q.small.bound * scale, q.small.levels)
    large = (q.large.bound * scale, q.large.levels, q.large.block, q.entries)
    return oracles.split_and_rounded(small, large, u, stream(0, "encode"))

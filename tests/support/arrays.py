"""Random arrays and their errors, for the tests of `dq.compress`."""

import numpy as np

import dqlab as dq


def draw(shape, dtype=np.float32, seed=0):
    return np.asarray(dq.stream(seed, "arrays").standard_normal(shape)).astype(dtype)


def compare(got, wanted):
    """The relative squared error."""
    return np.sum((got.astype(float) - wanted) ** 2) / np.sum(wanted.astype(float) ** 2)

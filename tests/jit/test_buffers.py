"""Allocations and views in kernels, against NumPy."""

import sys

import numpy as np
import pytest

import dqlab as dq
from dqlab._jit import buffers


@dq.jit
def allocate(n, like):
    return (
        buffers.zeros(n),
        buffers.zeros(np.int32(3), np.bool_),
        buffers.zeros((2, n), like.dtype),
        buffers.zeros((np.uint8(2), n, 3), np.uint16),
        buffers.empty(n, np.int64),
    )


@dq.jit
def view_as(vector, like):
    return buffers.reinterpret(vector, like.dtype)


def describe(array):
    return array.dtype, array.shape, array.strides, array.flags.writeable


def test_allocations_are_numpys():
    like = np.ones(1, np.float32)
    found = allocate(5, like)
    assert list(map(describe, found)) == list(map(describe, allocate.py_func(5, like)))
    assert not any(array.any() for array in found[:-1])
    assert [array.size for array in allocate(0, like)] == [0, 3, 0, 0, 0]


@pytest.mark.parametrize("n", [-1, 2**61])
def test_an_impossible_size_is_refused(n):
    with pytest.raises(ValueError, match="negative|too big"):
        allocate(n, np.ones(1, np.float32))


@pytest.mark.parametrize(("step", "dtype"), [(1, np.uint8), (1, np.int64), (2, np.float32)])
def test_a_view_is_numpys_and_keeps_its_memory_alive(step, dtype):
    vector = np.arange(8, dtype=np.uint32)[::step]
    expected = vector.view(dtype).copy()
    references = sys.getrefcount(vector)
    found = view_as(vector, expected)
    assert sys.getrefcount(vector) == references + 1
    assert describe(found) == describe(vector.view(dtype))
    assert np.array_equal(found, expected) and np.shares_memory(found, vector)
    del found
    assert sys.getrefcount(vector) == references


@pytest.mark.parametrize("vector", [np.zeros(3, np.uint32), np.zeros(8, np.uint32)[::2]])
def test_a_view_that_numpy_refuses_is_refused(vector):
    with pytest.raises(ValueError, match="contiguous vector"):
        view_as(vector, np.ones(1, np.int64))

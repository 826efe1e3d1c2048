"""Codes that are rounded in vector registers are those of the plain loop, whatever the levels, the bound and the length."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.quantizers.coordinate_uniform import encode_levels, round_any, round_many
from dqlab.quantizers.uniform_scalar import slack
from dqlab.streams import words


@pytest.mark.parametrize("dtype", [np.float32, np.float64])
@pytest.mark.parametrize("levels", [2, 3, 7, 64, 255, 40_001, (1 << 20) - 1, 1 << 20, 1 << 27])
def test_registers_and_loop_round_alike(levels, dtype):
    rng = dq.stream(0, "rounding", levels)
    for size in (1, 31, 32, 33, 100, 4096):
        bound, key = dtype(rng.uniform(0.1, 9.0)), int(rng.integers(1 << 62))
        u = np.clip(rng.uniform(-1.1, 1.1, size), -1, 1).astype(dtype) * bound
        for past in (0, min(size, 3)):
            u[:past] *= dtype(1.5)
            draws, codes, expected = np.empty(size, np.uint64), np.empty(size, np.int64), np.empty(size, np.int64)
            outside = encode_levels(levels, u, bound, key, 2, draws, codes)
            words(key, 1, draws[: (size + 1) // 2])
            limit = dtype(bound) * slack(u) * dtype(1 + (1e-15 if dtype is np.float64 else 1e-6))
            round_any(levels, u, bound, limit, draws.view(np.int32), expected)
            assert np.array_equal(codes, expected)
            assert outside == np.count_nonzero(np.abs(u) > limit) == np.count_nonzero(codes == levels)


@pytest.mark.parametrize("dtype", [np.float32, np.float64])
def test_nan_is_outside(dtype):
    u = np.zeros(64, dtype)
    u[40] = np.nan
    codes, draws = np.empty(64, np.uint8), np.empty(32, np.uint64)
    assert encode_levels(15, u, dtype(1), 7, 0, draws, codes) == 1 and codes[40] == 15


@pytest.mark.parametrize(("dtype", "excess"), [(np.float32, 3e-6), (np.float64, 2e-12)])
def test_one_coordinate_outside_is_seen_in_every_lane(dtype, excess):
    all_ones = np.full(8, 255, np.uint8).view(dtype)[0]  # a NaN with its sign set
    codes, draws = np.empty(64, np.uint8), np.empty(32, np.uint64)
    for value in (1 + excess, -1 - excess, np.inf, -np.inf, np.nan, all_ones):
        for place in range(64):
            u = np.zeros(64, dtype)
            u[place] = value
            assert encode_levels(15, u, dtype(1), 7, 0, draws, codes) == 1
            assert codes.tolist() == [15 if i == place else 7 for i in range(64)]


@pytest.mark.parametrize("dtype", [np.float32, np.float64])
@pytest.mark.parametrize("letter", [np.uint8, np.int32, np.int64])
def test_registers_take_all_that_is_inside(dtype, letter):
    rng = dq.stream(0, "inside")
    u, draws = rng.uniform(-1.1, 1.1, 4096).clip(-1, 1).astype(dtype), rng.integers(-(2**31), 2**31, 4096, np.int32)
    draws[::3], draws[1::7] = -(2**31), 2**31 - 1
    codes, expected = np.empty(4096, letter), np.empty(4096, letter)
    assert round_many(255, u, dtype(1), draws, codes) == 4096
    round_any(255, u, dtype(1), dtype(1), draws, expected)
    assert np.array_equal(codes, expected)


@pytest.mark.parametrize("stride", [1, 2])
@pytest.mark.parametrize("size", [0, 7, 8, 9, 100])
def test_draws_in_registers_are_those_of_whole_numbers(size, stride):
    def draw(index):
        z = (key + (index + 1) * 0x9E3779B97F4A7C15) % 2**64
        z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9 % 2**64
        z = (z ^ z >> 27) * 0x94D049BB133111EB % 2**64
        return z ^ z >> 31

    key, room = 2**63 - 5, np.zeros(stride * size + 8, np.uint64)
    out = room[: stride * size : stride]
    words(key, 11, out)
    assert out.tolist() == [draw(11 + i) for i in range(size)] and np.count_nonzero(room) == size


@dq.jit
def _quantized(quantizer, u, rng):
    return dq.quantizers.quantize(quantizer, u, 1.0, rng, 0)


@pytest.mark.parametrize(
    "q",
    [dq.quantizers.CoordinateUniform(1.0, 7, 100), dq.quantizers.RATQ(10.0, 100), dq.quantizers.ScaledSign(100)],
    ids=repr,
)
def test_compiled_code_may_quantize_a_column(q):
    """From Python a strided vector is copied first; a method of one's own hands it over as it is."""
    column = dq.stream(0, "column").uniform(-1, 1, (100, 3))[:, 0]
    assert np.array_equal(_quantized(q, column, dq.stream(1)), dq.quantizers.quantize(q, column, rng=dq.stream(1)))

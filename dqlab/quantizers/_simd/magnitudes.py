"""Sums of magnitudes and of squares in vector registers, in the same order on every machine."""

import numpy as np
from llvmlite import ir
from numba.core import cgutils, types

from ..._jit._generic import jit
from ..._jit.simd import COMPILED, FULL, INT, call, every, in_registers, load, opened, pointer, store, whole_steps

TOGETHER = 1024  # coordinates whose magnitudes are summed before they count
SUMS = 8
SQUARES = 32  # sums of squares side by side
FOUR = ir.VectorType(ir.DoubleType(), 4)


@jit
def l1_norm(u):
    """|u|_1 in float64."""
    total = 0.0
    for start in range(0, u.size, TOGETHER):
        total += sum_of_magnitudes(u[start : start + TOGETHER])
    return total


@jit
def sum_of_magnitudes(u):
    """The sum of |u_i| as eight sums: of every eighth coordinate, and what is left goes to the first."""
    sums, whole = np.empty(SUMS), u.size // SUMS * SUMS
    eight_sums(np.ascontiguousarray(u[:whole]), sums)
    for i in range(whole, u.size):
        sums[0] += abs(np.float64(u[i]))
    return ((sums[0] + sums[1]) + (sums[2] + sums[3])) + ((sums[4] + sums[5]) + (sums[6] + sums[7]))


@in_registers
def _eight_sums(typing, u, sums):
    align = u.dtype.bitwidth // 8
    four = ir.VectorType(ir.FloatType(), 4) if align == 4 else FOUR

    def write(context, builder, signature, arguments):
        data, out = (context.make_array(k)(context, builder, a) for k, a in zip((u, sums), arguments, strict=True))
        halves = [cgutils.alloca_once_value(builder, every(FOUR, 0.0)) for _ in range(2)]
        size = builder.extract_value(data.shape, 0)
        with cgutils.for_range_slice(builder, INT(0), size, INT(SUMS), INT) as (i, _):
            for k, half in enumerate(halves):
                x = builder.load(pointer(builder, data.data, builder.add(i, INT(4 * k)), four), align=align)
                x = builder.fpext(x, FOUR) if align == 4 else x
                magnitudes = call(builder, "llvm.fabs.v4f64", FOUR, x)
                builder.store(builder.fadd(builder.load(half), magnitudes), half)
        for k, half in enumerate(halves):
            builder.store(builder.load(half), pointer(builder, out.data, INT(4 * k), FOUR), align=8)
        return context.get_dummy_value()

    return types.void(u, sums), write


def _eight_sums_in_numpy(u, sums):
    sums[:] = 0
    for some in np.abs(u.astype(np.float64)).reshape(-1, SUMS):  # one after the other
        sums += some


# eight_sums(u, sums): sums of |u_i| over i = 0, 8, 16, ..., over i = 1, 9, 17, ..., and so on; `u` has a multiple of eight coordinates.
eight_sums = _eight_sums if COMPILED else _eight_sums_in_numpy


@in_registers
def _add_many_squares(typing, u, sums):
    doubles, single = FULL[types.float64], u.dtype == types.float32
    numbers = ir.VectorType(ir.FloatType(), doubles.count) if single else doubles
    exact = ("contract",) if single else ()  # the square of a float32 is exact, so it may be joined to the sum

    def write(context, builder, signature, arguments):
        if u.dtype not in FULL:
            return INT(0)
        source, lanes = opened(context, builder, signature, arguments)
        totals = {k: cgutils.alloca_once_value(builder, every(doubles, 0.0)) for k in range(0, SQUARES, doubles.count)}
        with whole_steps(builder, source.nitems, SQUARES) as start:
            for k, total in totals.items():
                x = load(builder, source, builder.add(start, INT(k)), numbers)
                x = builder.fpext(x, doubles) if single else x
                builder.store(builder.fadd(builder.load(total), builder.fmul(x, x, flags=exact), flags=exact), total)
        for k, total in totals.items():
            store(builder, builder.fadd(load(builder, lanes, INT(k), doubles), builder.load(total)), lanes, INT(k))
        return builder.and_(source.nitems, INT(-SQUARES))

    return types.int64(u, sums), write


def _add_many_squares_in_numpy(u, sums):
    whole = u.size // SQUARES * SQUARES
    sums += sum(u[:whole].astype(np.float64).reshape(-1, SQUARES) ** 2)  # one row after the other
    return whole


# add_many_squares(u, sums): the sum of u_i**2 over i = 0, 32, ... to sums[0], over i = 1, 33, ... to sums[1], and so on.
# Returns how many coordinates it took: all whole 32 of a vector of floats, which is contiguous.
add_many_squares = _add_many_squares if COMPILED else _add_many_squares_in_numpy

"""Sums of magnitudes in vector registers: eight side by side, in the same order on every machine."""

import numpy as np
from llvmlite import ir
from numba.core import cgutils, types

from .._generic import jit
from .._vectors import COMPILED, INT, call, every, in_registers, pointer

TOGETHER = 1024  # coordinates whose magnitudes are summed before they count
SUMS = 8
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

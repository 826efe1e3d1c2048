"""Rounding at random in vector registers, 32 codes at a time: those of ``coordinate_uniform.round_any``.

Nothing is clipped here. The loop only notes whether every coordinate lay between the first level and the last, by the bits of the numbers:
as unsigned integers they are in the order of the numbers from 0 on, and negative numbers and NaN come last.
"""

from llvmlite import ir
from numba.core import cgutils, types

from ..._jit.simd import (
    BITS,
    INT,
    REGISTER,
    WIDE,
    as_codes,
    call,
    every,
    in_registers,
    joined,
    load,
    opened,
    pick,
    prefetch_ahead,
    spread,
    store,
    whole_steps,
)
from ...streams._splitmix import drawing

TOGETHER = 32  # coordinates of a step
FEW = (1 << 20) - 1  # levels that a float64 has room for beside a draw of 32 bits
SOME = REGISTER // 4  # coordinates whose draws fill a register
HALVES, WHOLES = ir.VectorType(BITS, SOME), ir.VectorType(INT, SOME)


def singles(builder, y, draws):
    """The level below y or the one above, by the draw, in float32."""
    level = builder.fptosi(y, HALVES)
    share = builder.fsub(y, builder.sitofp(level, y.type))
    # A product with a power of two is exact, so it may be joined to the sum.
    part = builder.fmul(builder.sitofp(draws, y.type), every(y.type, 2.0**-32), flags=("contract",))
    part = builder.fadd(part, every(y.type, 0.5), flags=("contract",))
    above = builder.fcmp_ordered("<", part, share)
    if WIDE:  # one addition under a mask
        return builder.select(above, builder.add(level, every(HALVES, 1)), level)
    return builder.sub(level, builder.sext(above, HALVES))


def doubles(builder, y, draws):
    """The same for float64 in units of 2**-32: y less the draw, rounded up. All of it is exact.

    Next to 2**52 a float64 has its integer in its last bits, where it can be read without a conversion.
    """
    y = builder.fadd(call(builder, f"llvm.ceil.v{SOME}f64", y.type, y), every(y.type, 2.0**52 + 2.0**31 - 1))
    whole = builder.sub(builder.bitcast(y, WHOLES), builder.sext(draws, WHOLES))
    halves = builder.bitcast(whole, ir.VectorType(BITS, 2 * SOME))
    return builder.and_(pick(builder, halves, halves, list(range(1, 2 * SOME, 2))), every(HALVES, FEW))


def worse(builder, worst, y, top):
    """Unsigned integers that are above `top` from the first y on that is."""
    bits = builder.bitcast(y, worst.type)
    if WIDE or worst.type == HALVES:
        return call(builder, f"llvm.umax.v{SOME}{worst.type.element}", worst.type, worst, bits)
    # AVX2 has no maximum of 64 bits. The first bit of one of these two says as much.
    past = builder.or_(bits, builder.sub(builder.bitcast(top, WHOLES), bits))
    return builder.or_(worst, builder.and_(past, every(WHOLES, 1 << 63)))


@in_registers
def round_drawn(typing, u, draws, per_unit, middle, top, codes):
    """Codes of all whole 32 coordinates of `u`, with an int32 of `draws` for each; False, and no valid codes, if one is past the levels.

    Coordinate times `per_unit` plus `middle` is the level, from 0 to `top`; for float64 all three are in units of 2**-32.
    Where registers are `WIDE`, `draws` may be the counter that they follow instead.
    """
    bits, round_some = (HALVES, singles) if u.dtype == types.float32 else (WHOLES, doubles)

    def write(context, builder, signature, arguments):
        source, drawn, *numbers, target = opened(context, builder, signature, arguments)
        vector = ir.VectorType(numbers[0].type, SOME)
        factor, shift, last = (spread(builder, number, vector) for number in numbers)
        worst, made = cgutils.alloca_once_value(builder, every(bits, 0)), []
        draw = None if isinstance(draws, types.Array) else drawing(builder, drawn)
        with whole_steps(builder, source.nitems, TOGETHER) as start:
            prefetch_ahead(builder, source, start, TOGETHER * u.dtype.bitwidth // 8)
            for i in range(0, TOGETHER, SOME):
                at = builder.add(start, INT(i))
                y = builder.fadd(builder.fmul(load(builder, source, at, vector), factor), shift)
                builder.store(worse(builder, builder.load(worst), y, last), worst)
                halves = builder.bitcast(draw(), HALVES) if draw else load(builder, drawn, at, HALVES)
                made.append(round_some(builder, y, halves))
            store(builder, as_codes(builder, joined(builder, made), context.get_data_type(codes.dtype)), target, start)
        past = builder.icmp_unsigned(">", builder.load(worst), builder.bitcast(last, bits))
        return builder.not_(call(builder, f"llvm.vector.reduce.or.v{SOME}i1", past.type.element, past))

    return types.boolean(u, draws, u.dtype, u.dtype, u.dtype, codes), write

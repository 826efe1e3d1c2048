"""From the planes of a block to its levels without leaving the registers, on processors that move any byte of a register anywhere.

A code is not converted. It becomes a byte of a float that has a large power of two in its other bytes, and the power is subtracted.
Elsewhere it takes less time to unpack a block first, as `even_levels` then does.
"""

import functools

from llvmlite import ir
from numba.core import cgutils, types

from ..._jit.simd import BITS, BYTE, INT, call, every, in_registers, load, opened, pick, spread, store, whole_steps
from ...bits.planes import RUN, RUNS, fields

BYTES, WORDS = ir.VectorType(BYTE, 64), ir.VectorType(BITS, 16)
TERNARY = 0  # in place of a number of levels: the letters 0, 1 and 2 stand for 0, the unit and minus the unit
PLACES = {
    4: (1, 2.0**15),
    8: (5, 2.0**12),
}  # by the bytes of a float: a byte, and the power of two in which it counts ones


def codes_at(builder, data, width, run, place):
    """64 codes of a run, from `place` on."""
    parts = []
    for bits, shift, start in fields(width):
        part = builder.and_(run, INT(bits - 1))
        plane = load(builder, data, builder.add(builder.mul(part, INT(RUN)), builder.add(place, INT(start))), WORDS)
        if bits < 8:  # a rotation moves the field left or right, whichever the run needs
            left = builder.trunc(builder.sub(INT(shift), builder.sub(run, part)), BITS)
            plane = call(builder, "llvm.fshl.v16i32", WORDS, plane, plane, spread(builder, left, WORDS))
        parts.append(builder.and_(plane, every(WORDS, ((1 << bits) - 1 << shift) * 0x01010101)))
    return builder.bitcast(functools.reduce(builder.or_, parts), BYTES)


def in_order(builder, letters):
    """Ternary letters as 0, 1 and 2 for minus, zero and plus."""
    minus = builder.icmp_unsigned("==", letters, every(BYTES, 2))
    return builder.select(minus, every(BYTES, 0), builder.add(letters, every(BYTES, 1)))


def store_levels(builder, codes, apart, lowest, unit, q, at):
    """(`apart` * code + `lowest`) * `unit` into `q`; `apart` is 1 or 2."""
    size = 4 if unit.type == ir.FloatType() else 8
    vector, (byte, power) = ir.VectorType(unit.type, BYTES.count // size), PLACES[size]
    around = builder.bitcast(every(vector, apart * power), BYTES)
    shift = spread(builder, builder.fsub(lowest, unit.type(apart * power)), vector)
    for first in range(0, BYTES.count, vector.count):
        places = [first + i // size if i % size == byte else BYTES.count + i for i in range(BYTES.count)]
        whole = builder.fadd(builder.bitcast(pick(builder, codes, around, places), vector), shift)
        store(builder, builder.fmul(whole, spread(builder, unit, vector)), q, builder.add(at, INT(first)))


@in_registers
def read_block(typing, data, width, levels, unit, q):
    """(2c + 1 - `levels`) * `unit` for every code c of a block, or the sign of a letter times `unit`, into `q`; the largest code."""

    def write(context, builder, signature, arguments):
        source, given, count, factor, target = opened(context, builder, signature, arguments)
        largest = cgutils.alloca_once_value(builder, every(BYTES, 0))

        def loop(width, ternary):
            lowest = factor.type(-1) if ternary else builder.sitofp(builder.sub(INT(1), count), factor.type)
            with whole_steps(builder, INT(RUNS), 1) as run, whole_steps(builder, INT(RUN), BYTES.count) as place:
                codes = codes_at(builder, source, width, run, place)
                builder.store(call(builder, "llvm.umax.v64i8", BYTES, builder.load(largest), codes), largest)
                codes, apart = (in_order(builder, codes), 1) if ternary else (codes, 2)
                at = builder.add(builder.mul(run, INT(RUN)), place)
                store_levels(builder, codes, apart, lowest, factor, target, at)

        with builder.if_else(builder.icmp_signed("==", count, INT(TERNARY))) as (letters, numbers):
            with letters:
                loop(2, ternary=True)
            with numbers:
                for each in range(1, 9):
                    with builder.if_then(builder.icmp_signed("==", given, INT(each))):
                        loop(each, ternary=False)
        return builder.zext(call(builder, "llvm.vector.reduce.umax.v64i8", BYTE, builder.load(largest)), INT)

    return types.int64(data, types.int64, types.int64, q.dtype, q), write

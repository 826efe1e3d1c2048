"""The draws of `dqlab.streams.counters` in vector registers, eight at a time."""

from collections.abc import Callable
from typing import Any

from llvmlite import ir
from numba.core import cgutils, types

from .._jit.simd import BITS, INT, WIDE, every, in_registers, opened, spread, store, whole_steps

GOLDEN, FACTORS = 0x9E3779B97F4A7C15, (0xBF58476D1CE4E5B9, 0x94D049BB133111EB)
TOGETHER = 8
DRAWS, HALVES = ir.VectorType(INT, TOGETHER), ir.VectorType(BITS, 2 * TOGETHER)
LOW = (1 << 32) - 1


def times(builder: Any, z: Any, factor: int) -> Any:
    """z * factor modulo 2**64. Where vectors have no such product, LLVM would make it of three, and two are enough."""
    if WIDE:
        return builder.mul(z, every(DRAWS, factor))
    high, low = divmod(factor, 1 << 32)
    crossed = builder.bitcast(builder.mul(builder.bitcast(z, HALVES), HALVES([high, low] * TOGETHER)), DRAWS)
    product = builder.mul(builder.and_(z, every(DRAWS, LOW)), every(DRAWS, low))
    product = builder.add(product, builder.shl(crossed, every(DRAWS, 32)))
    return builder.add(product, builder.and_(crossed, every(DRAWS, LOW << 32)))


def folded(builder: Any, z: Any, shift: int) -> Any:
    """z ^ (z >> shift)."""
    return builder.xor(z, builder.lshr(z, every(DRAWS, shift)))


def drawing(builder: Any, counter: Any) -> Callable[[], Any]:
    """What writes the next eight draws, from those that follow `counter` on.

    Every instruction of ``counters.mix`` waits for the one before. So a step ends the draws that the last step began, and begins the next.
    """
    steps = DRAWS([(k + 1) * GOLDEN % 2**64 for k in range(TOGETHER)])
    counters = cgutils.alloca_once_value(builder, builder.add(spread(builder, counter, DRAWS), steps))

    def begin() -> Any:
        z = builder.load(counters)
        builder.store(builder.add(z, every(DRAWS, TOGETHER * GOLDEN % 2**64)), counters)
        return times(builder, folded(builder, z, 30), FACTORS[0])

    def draw() -> Any:
        z = times(builder, folded(builder, builder.load(begun), 27), FACTORS[1])
        builder.store(begin(), begun)
        return folded(builder, z, 31)

    begun = cgutils.alloca_once_value(builder, begin())
    return draw


@in_registers
def draw_many(typing: Any, counter: Any, out: Any) -> Any:
    """The draws that follow `counter` into all whole eights of `out`, if it is a contiguous vector of uint64; how many these are."""

    def write(context: Any, builder: Any, signature: Any, arguments: Any) -> Any:
        if out != types.uint64[::1]:
            return INT(0)
        before, target = opened(context, builder, signature, arguments)
        draw = drawing(builder, before)
        with whole_steps(builder, target.nitems, TOGETHER) as start:
            store(builder, draw(), target, start)
        return builder.and_(target.nitems, INT(-TOGETHER))

    return types.int64(types.uint64, out), write

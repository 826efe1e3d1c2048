"""The ranges of RATQ in vector registers, for the blocks that it has unless told otherwise: two coordinates, and three from N = 2**24 on.

A vector holds one number for each of several blocks. Ranges and products are those of the plain loops in `tower_ranges`, to the last bit.
"""

from llvmlite import ir
from numba.core import cgutils, types

from ..._jit.simd import (
    BITS,
    FULL,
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

SHAPES = ((2, 4), (3, 8))  # coordinates of a block, and ranges
TOGETHER = 16  # blocks of a step


def for_its_shape(builder, arguments, write):
    """The loop that `write` writes for the shape at hand, if it is one of `SHAPES`; how many blocks it has gone through."""
    y, block, ends, ranges = arguments
    done = cgutils.alloca_once_value(builder, INT(0))
    for size, count in SHAPES:
        same = builder.icmp_signed("==", block, INT(size)), builder.icmp_signed("==", ends.nitems, INT(count))
        with builder.if_then(builder.and_(*same)):
            whole = call(builder, "llvm.smin.i64", INT, builder.sdiv(y.nitems, INT(size)), ranges.nitems)
            write(size, [builder.load(builder.gep(ends.data, [INT(j)])) for j in range(count)], whole)
            builder.store(builder.and_(whole, INT(-TOGETHER)), done)
    return builder.load(done)


def blocks_at(builder, y, first, size, vector):
    """Where the coordinates lie of as many blocks as a vector has lanes, and these."""
    at = builder.mul(first, INT(size))
    return at, load(builder, y, at, ir.VectorType(vector.element, size * vector.count))


def order_of(size, lanes):
    """Which block each lane stands for; its own inverse. In AVX2 pairs stay in their halves, between which numbers move slowly."""
    if size != 2 or WIDE:
        return list(range(lanes))
    return [0, 1, 4, 5, 2, 3, 6, 7] if lanes == 8 else [0, 2, 1, 3]


def peaks_of(builder, coordinates, size):
    """The largest magnitude in every block."""
    peaks, order = None, order_of(size, coordinates.type.count // size)
    for k in range(size):
        x = pick(builder, coordinates, coordinates, [size * b + k for b in order])
        x = call(builder, f"llvm.fabs.v{x.type.count}{x.type.element.intrinsic_name}", x.type, x)
        peaks = x if peaks is None else builder.select(builder.fcmp_ordered(">", peaks, x), peaks, x)
    return peaks


def multiply(builder, coordinates, factors, y, at):
    """Every block times its factor, into `y`."""
    lanes, size = factors.type.count, coordinates.type.count // factors.type.count
    for start in range(0, size * lanes, lanes):
        some = list(range(start, start + lanes))
        each = pick(builder, factors, factors, [order_of(size, lanes)[i // size] for i in some])
        product = builder.fmul(pick(builder, coordinates, coordinates, some), each)
        store(builder, product, y, builder.add(at, INT(start)))


def ranges_of(builder, peaks, ends, inverses):
    """The range of every peak, and 1 / M. In AVX2 ranges are floats at first: for integers LLVM would narrow every comparison to bytes."""
    codes = ir.VectorType(BITS, peaks.type.count)
    chosen, factors = every(codes if WIDE else peaks.type, 0), inverses[0]
    for j in range(1, len(ends)):
        past = builder.fcmp_ordered(">", peaks, spread(builder, ends[j - 1], peaks.type))
        chosen = builder.select(past, every(chosen.type, j), chosen)
        factors = builder.select(past, inverses[j], factors)
    return chosen if WIDE else builder.fptosi(chosen, codes), factors


@in_registers
def choose_many(typing, y, block, ends, ranges):
    """``choose_ranges`` for the first blocks; how many these are."""
    vector = FULL[y.dtype]

    def write(context, builder, signature, arguments):
        source, *_, target = given = opened(context, builder, signature, arguments)

        def loop(size, limits, whole):
            inverses, made = [spread(builder, builder.fdiv(end.type(1), end), vector) for end in limits], []
            with whole_steps(builder, whole, TOGETHER) as start:
                for i in range(0, TOGETHER, vector.count):
                    at, coordinates = blocks_at(builder, source, builder.add(start, INT(i)), size, vector)
                    prefetch_ahead(builder, source, at, size * REGISTER)
                    chosen, factors = ranges_of(builder, peaks_of(builder, coordinates, size), limits, inverses)
                    multiply(builder, coordinates, factors, source, at)
                    made.append(chosen)
                codes = as_codes(builder, joined(builder, made), context.get_data_type(ranges.dtype))
                order = [i + b for i in range(0, TOGETHER, vector.count) for b in order_of(size, vector.count)]
                store(builder, pick(builder, codes, codes, order), target, start)

        return for_its_shape(builder, given, loop) if y.layout == ends.layout == ranges.layout == "C" else INT(0)

    return types.int64(y, types.int64, ends, ranges), write


def table_of(builder, numbers, vector):
    """What writes ``numbers[places]`` for a vector of places."""
    rows = [spread(builder, number, vector) for number in numbers]
    if not WIDE:
        return lambda places: halved(builder, rows, places)
    table = rows[0]  # one register holds it all, and one instruction looks it up
    for j, number in enumerate(numbers):
        table = builder.insert_element(table, number, BITS(j))
    name = f"llvm.x86.avx512.permvar.{'sf' if vector.element == ir.FloatType() else 'df'}.512"
    return lambda places: call(builder, name, vector, table, places)


def halved(builder, table, places):
    """``table[places]`` of vectors: every bit of a place halves the table."""
    bit = 1
    while len(table) > 1:
        first_bit = builder.shl(places, every(places.type, places.type.element.width - bit))
        odd = builder.icmp_signed("<", first_bit, every(places.type, 0))
        table, bit = [builder.select(odd, b, a) for a, b in zip(table[::2], table[1::2], strict=True)], bit + 1
    return table[0]


@in_registers
def spread_many(typing, y, block, ends, ranges):
    """``spread_ranges`` for the first blocks; how many these are."""
    vector = FULL[y.dtype]
    counts = ir.VectorType(ir.IntType(y.dtype.bitwidth), vector.count)

    def write(context, builder, signature, arguments):
        target, *_, source = given = opened(context, builder, signature, arguments)
        letters = ir.VectorType(context.get_data_type(ranges.dtype), vector.count)
        resize = builder.zext if ranges.dtype.bitwidth < y.dtype.bitwidth else builder.trunc

        def loop(size, limits, whole):
            looked_up = table_of(builder, limits, vector)
            with whole_steps(builder, builder.and_(whole, INT(-TOGETHER)), vector.count) as start:
                at, coordinates = blocks_at(builder, target, start, size, vector)
                chosen = load(builder, source, start, letters)
                chosen = resize(pick(builder, chosen, chosen, order_of(size, vector.count)), counts)
                multiply(builder, coordinates, looked_up(chosen), target, at)

        return for_its_shape(builder, given, loop) if y.layout == ends.layout == ranges.layout == "C" else INT(0)

    return types.int64(y, types.int64, ends, ranges), write

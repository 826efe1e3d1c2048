"""Butterflies and random signs in vector registers: what a random rotation is made of.

A compiler that is given loops over neighbours shuffles them through memory. Here eight vectors of neighbours are loaded, go through all the levels
that they can among themselves, and are stored once. With compilation switched off the same levels run in NumPy. Every sum has two
terms, so both give the same numbers to the last bit.
"""

import functools

import numpy as np
from llvmlite import ir
from numba.core import cgutils, types

from ..._jit.simd import (
    BITS,
    COMPILED,
    INT,
    LANES,
    every,
    in_registers,
    load,
    opened,
    pick,
    pointer,
    prefetch_ahead,
    spread,
    store,
    whole_steps,
)

VECTORS = 8  # loaded together: three levels
SIGNS = 64  # in a draw: bit i turns the sign of number i
TOGETHER = 32 * VECTORS  # bytes of the neighbours that ``first_levels`` transforms together


def within(builder, vector, h):
    """One level among the lanes of a vector: two numbers (a, b), h apart, become (a + b, a - b)."""
    lanes = range(vector.type.count)
    swapped = pick(builder, vector, vector, [k ^ h for k in lanes])
    signs = ir.Constant(vector.type, [-1.0 if k & h else 1.0 for k in lanes])
    # A product with 1 or -1 is exact, so it may be joined to the sum.
    return builder.fadd(builder.fmul(vector, signs, flags=("contract",)), swapped, flags=("contract",))


def between(builder, vectors):
    """All levels from vector to vector."""
    h = 1
    while h < len(vectors):
        for k in range(len(vectors)):
            if not k & h:
                a, b = vectors[k], vectors[k + h]
                vectors[k], vectors[k + h] = builder.fadd(a, b), builder.fsub(a, b)
        h *= 2
    return vectors


def places(builder, data, start, apart, vector, count):
    """Pointers to `count` vectors, `apart` numbers from one to the next."""
    return [pointer(builder, data, builder.add(start, builder.mul(apart, INT(k))), vector) for k in range(count)]


def among_neighbours(builder, vectors, x, start):
    """All levels among the numbers of eight vectors, into `x` from `start` on."""
    lanes = vectors[0].type.count
    for k in range(VECTORS):
        for level in range(lanes.bit_length() - 1):
            vectors[k] = within(builder, vectors[k], 1 << level)
    for k, made in enumerate(between(builder, vectors)):
        store(builder, made, x, builder.add(start, INT(k * lanes)))


def neighbours(builder, x, start, vector):
    """Eight vectors of `x` from `start` on."""
    return [load(builder, x, builder.add(start, INT(k * vector.count)), vector) for k in range(VECTORS)]


def with_signs(builder, vectors, draws, start):
    """The vectors from number `start` on, with the signs of `draws`: a table has the sign bits of a vector for every pattern."""
    vector, made = vectors[0].type, []
    size = 256 // vector.count
    word, signs = ir.IntType(size), ir.VectorType(ir.IntType(size), vector.count)
    rows = [(bits >> k & 1) << (size - 1) for bits in range(1 << vector.count) for k in range(vector.count)]
    table = cgutils.global_constant(builder, "signs", ir.ArrayType(word, len(rows))(rows))
    table.align = 32
    draw = builder.load(builder.gep(draws.data, [builder.udiv(start, INT(SIGNS))]))
    draw = builder.lshr(draw, builder.urem(start, INT(SIGNS)))
    for k, x in enumerate(vectors):
        bits = builder.and_(builder.lshr(draw, INT(k * vector.count)), INT((1 << vector.count) - 1))
        row = builder.load(builder.gep(builder.bitcast(table, signs.as_pointer()), [bits]), align=32)
        made.append(builder.bitcast(builder.xor(builder.bitcast(x, signs), row), vector))
    return made


@in_registers
def _first_levels(typing, x, scale):
    vector = LANES[x.dtype]

    def write(context, builder, signature, arguments):
        array, factor = opened(context, builder, signature, arguments)
        factor = spread(builder, factor, vector)
        with whole_steps(builder, array.nitems, VECTORS * vector.count) as start:
            scaled = [builder.fmul(each, factor) for each in neighbours(builder, array, start, vector)]
            among_neighbours(builder, scaled, array, start)
        return context.get_dummy_value()

    return types.void(x, x.dtype), write


@in_registers
def _first_levels_turned(typing, u, draws, scale, x):
    vector = LANES[x.dtype]

    def write(context, builder, signature, arguments):
        source, drawn, factor, target = opened(context, builder, signature, arguments)
        factor = spread(builder, factor, vector)
        sums = [cgutils.alloca_once_value(builder, every(vector, 0.0)) for _ in range(2)]
        with whole_steps(builder, target.nitems, VECTORS * vector.count) as start:
            loaded = neighbours(builder, source, start, vector)
            prefetch_ahead(builder, source, start, TOGETHER)
            prefetch_ahead(builder, target, start, TOGETHER)
            for k, each in enumerate(loaded):
                square = builder.fmul(each, each, flags=("contract",))
                builder.store(builder.fadd(builder.load(sums[k % 2]), square, flags=("contract",)), sums[k % 2])
            scaled = [builder.fmul(each, factor) for each in with_signs(builder, loaded, drawn, start)]
            among_neighbours(builder, scaled, target, start)
        lanes = builder.fadd(*map(builder.load, sums))
        return functools.reduce(builder.fadd, [builder.extract_element(lanes, BITS(k)) for k in range(vector.count)])

    return x.dtype(u, draws, x.dtype, x), write


def _levels_between(count):
    """The intrinsic that takes log2(`count`) levels between `count` runs."""

    def runs(typing, x, start, apart, width):
        vector, align = LANES[x.dtype], x.dtype.bitwidth // 8

        def write(context, builder, signature, arguments):
            array = context.make_array(x)(context, builder, arguments[0])
            _, first, distance, end = arguments
            with cgutils.for_range_slice(builder, INT(0), end, INT(vector.count), INT) as (i, _):
                at = places(builder, array.data, builder.add(first, i), distance, vector, count)
                loaded = [builder.load(place, align=align) for place in at]
                for place, made in zip(at, between(builder, loaded), strict=True):
                    builder.store(made, place, align=align)
            return context.get_dummy_value()

        return types.void(x, types.int64, types.int64, types.int64), write

    runs.__qualname__ = runs.__name__ = f"runs_{count}"
    return in_registers(runs)


def _first_levels_in_numpy(x, scale):
    x *= scale
    h = 1
    while h < TOGETHER // x.itemsize:
        pairs = x.reshape(-1, 2, h)
        pairs[:, 0], pairs[:, 1] = pairs[:, 0] + pairs[:, 1], pairs[:, 0] - pairs[:, 1]
        h *= 2


def _levels_in_numpy(count):
    def runs(x, start, apart, width):
        rows = [x[start + k * apart : start + k * apart + width] for k in range(count)]
        h = 1
        while h < count:
            for k in range(count):
                if not k & h:
                    rows[k][:], rows[k + h][:] = rows[k] + rows[k + h], rows[k] - rows[k + h]
            h *= 2

    return runs


# first_levels(x, scale): `x` times `scale`, then the levels among as many neighbours as `TOGETHER` bytes hold, in place.
# two_runs, four_runs, eight_runs(x, start, apart, width): the levels between runs of `width` numbers, which begin at `start` and lie `apart`.
first_levels = _first_levels if COMPILED else _first_levels_in_numpy
two_runs, four_runs, eight_runs = map(_levels_between if COMPILED else _levels_in_numpy, (2, 4, 8))


@in_registers
def _turn(typing, u, draws, y):
    """The numbers of `u` with the signs of `draws` into `y`: 64 for every draw."""
    vector = LANES[u.dtype]

    def write(context, builder, signature, arguments):
        source, drawn, target = opened(context, builder, signature, arguments)
        with whole_steps(builder, target.nitems, VECTORS * vector.count) as start:
            for k, made in enumerate(with_signs(builder, neighbours(builder, source, start, vector), drawn, start)):
                store(builder, made, target, builder.add(start, INT(k * vector.count)))
        return context.get_dummy_value()

    return types.void(u, draws, y), write


def _turn_in_numpy(u, draws, y):
    bits = (draws[:, None] >> np.arange(SIGNS, dtype=np.uint64)) & np.uint64(1)
    y[:] = np.where(bits.ravel() == 0, u, -u)


def _first_levels_turned_in_numpy(u, draws, scale, x):
    _turn_in_numpy(u, draws, x)
    with np.errstate(over="ignore", invalid="ignore"):
        squares = (x * x).sum()
        _first_levels_in_numpy(x, scale)
    return squares


# first_levels_turned(u, draws, scale, x): `turn_signs` and `first_levels` in one pass; returns |u|**2, summed in the precision of `u`.
first_levels_turned = _first_levels_turned if COMPILED else _first_levels_turned_in_numpy
turn_signs = _turn if COMPILED else _turn_in_numpy

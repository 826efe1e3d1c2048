"""How a block of 4096 codes lies in a message, with loops in vector registers.

A code is cut into fields of 8, 4, 2 and 1 bits, and each field has a plane of its own. The codes are eight runs of 512. Byte j of part k of
the plane of f bits holds the fields of code j of the runs k, k + f, k + 2f, ..., so f vectors of bytes hold those of eight vectors of codes.
"""

import numpy as np
from llvmlite import ir
from numba.core import cgutils, types

from .._jit._generic import jit
from .._jit.simd import BYTE, COMPILED, INT, call, every, in_registers, pointer, prefetch

BLOCK = 4096  # codes whose bits are laid out together: a block fits in the L1 cache
RUNS = 8
RUN = BLOCK // RUNS
BYTES = ir.VectorType(BYTE, 32)


@jit
def pack_block(codes, width, out):
    """One block of codes into 512 * width bytes."""
    if codes.itemsize == 1:
        pack_bytes(codes, width, out)
        return
    room = np.empty(BLOCK, np.uint8)
    for shift in range(0, width, 8):  # a whole byte has a plane for itself, where it lies as it is
        plane = out[RUN * shift :]
        if width - shift >= 8:
            take_byte(codes, shift, plane)
        else:
            take_byte(codes, shift, room)
            pack_bytes(room, width - shift, plane)


@jit
def unpack_block(data, width, codes):
    """The codes of one block."""
    if codes.itemsize == 1:
        unpack_bytes(data, width, codes)
        return
    room = np.empty(BLOCK, np.uint8)
    for shift in range(0, width, 8):
        plane = data[RUN * shift :]
        if width - shift >= 8:
            add_byte(plane, shift, codes)
        else:
            unpack_bytes(plane, width - shift, room)
            add_byte(room, shift, codes)


@jit
def take_byte(codes, shift, some):
    """Eight bits of every code, from bit `shift` on."""
    if shift == 0:  # shifts that the compiler knows are twice as fast
        _take(codes, 0, some)
    elif shift == 8:
        _take(codes, 8, some)
    elif shift == 16:
        _take(codes, 16, some)
    else:
        _take(codes, shift, some)


@jit
def add_byte(some, shift, codes):
    """And back, into codes that have only the bits before."""
    if shift == 0:
        for i in range(codes.size):
            codes[i] = some[i]
    elif shift == 8:
        _add(some, 8, codes)
    elif shift == 16:
        _add(some, 16, codes)
    else:
        _add(some, shift, codes)


@jit(forceinline=True)
def _take(codes, shift, some):
    right = codes.dtype.type(shift)
    for i in range(codes.size):
        some[i] = np.uint8(codes[i] >> right)


@jit(forceinline=True)
def _add(some, shift, codes):
    left = codes.dtype.type(shift)
    for i in range(codes.size):
        codes[i] |= codes.dtype.type(codes.dtype.type(some[i]) << left)


def fields(width):
    """The planes of codes of up to 8 bits: (bits, bits of the code before them, bytes of the block before them)."""
    found, shift = [], 0
    for bits in (8, 4, 2, 1):
        if width - shift >= bits:
            found.append((bits, shift, RUN * shift))
            shift += bits
    return found


def field_of(builder, vector, right, bits, left):
    """So many `bits` of every byte, from bit `right` on, moved to bit `left`."""
    if left > right:
        vector = builder.shl(vector, every(BYTES, left - right))
    elif left < right:
        vector = builder.lshr(vector, every(BYTES, right - left))
    return builder.and_(vector, every(BYTES, ((1 << bits) - 1) << left))


def any_of(builder, vectors):
    """The bits that at least one of the vectors has."""
    made = vectors[0]
    for vector in vectors[1:]:
        made = builder.or_(made, vector)
    return made


def larger(builder, a, b):
    """The larger of every two bytes."""
    return call(builder, "llvm.umax.v32i8", BYTES, a, b)


def for_every_width(builder, width, write):
    """A loop over 32 places of every run at a time, as `write` writes it for the fields of the width at hand."""
    end = builder.append_basic_block("end")
    switch = builder.switch(width, end)
    for each in range(1, 9):
        block = builder.append_basic_block(f"width_{each}")
        switch.add_case(INT(each), block)
        builder.position_at_end(block)
        with cgutils.for_range_slice(builder, INT(0), INT(RUN), INT(BYTES.count), INT) as (place, _):
            write(fields(each), place)
        builder.branch(end)
    builder.position_at_end(end)


def vectors_at(builder, data, start, place, count):
    """Pointers to what lies at a place of `count` runs of bytes, the first of which begins at `start`."""
    return [pointer(builder, data, builder.add(place, INT(start + k * RUN)), BYTES) for k in range(count)]


@in_registers
def _pack(typing, codes, width, out):
    def write(context, builder, signature, arguments):
        source, target = (context.make_array(a)(context, builder, arguments[i]).data for a, i in ((codes, 0), (out, 2)))

        def planes(fields, place):
            runs = [builder.load(at, align=1) for at in vectors_at(builder, source, 0, place, RUNS)]
            for bits, shift, start in fields:
                for k, at in enumerate(vectors_at(builder, target, start, place, bits)):
                    parts = [field_of(builder, runs[i], shift, bits, i - k) for i in range(k, RUNS, bits)]
                    builder.store(any_of(builder, parts), at, align=1)

        if codes.dtype == types.uint8:  # the branch for wider codes, which never runs, stays empty
            for_every_width(builder, arguments[1], planes)
        return context.get_dummy_value()

    return types.void(codes, types.int64, out), write


@in_registers
def _unpack(typing, data, width, codes):
    def write(context, builder, signature, arguments):
        source, target = (
            context.make_array(a)(context, builder, arguments[i]).data for a, i in ((data, 0), (codes, 2))
        )
        largest = cgutils.alloca_once_value(builder, every(BYTES, 0))

        def runs(fields, place):
            planes = [
                [builder.load(at, align=1) for at in vectors_at(builder, source, start, place, bits)]
                for bits, _, start in fields
            ]
            width = sum(bits for bits, _, _ in fields)
            for at in vectors_at(builder, source, RUN * width, place, width):
                prefetch(builder, at)  # the next block: processors do not foresee so many short runs
            made = []
            for i, at in enumerate(vectors_at(builder, target, 0, place, RUNS)):
                parts = [
                    field_of(builder, plane[i % bits], i - i % bits, bits, shift)
                    for (bits, shift, _), plane in zip(fields, planes, strict=True)
                ]
                made.append(any_of(builder, parts))
                builder.store(made[-1], at, align=1)
            while len(made) > 1:  # in pairs, which do not wait for each other
                made = [larger(builder, *pair) for pair in zip(made[::2], made[1::2], strict=True)]
            builder.store(larger(builder, builder.load(largest), made[0]), largest)

        if codes.dtype == types.uint8:
            for_every_width(builder, arguments[1], runs)
        return builder.zext(call(builder, "llvm.vector.reduce.umax.v32i8", BYTE, builder.load(largest)), INT)

    return types.int64(data, types.int64, codes), write


def _pack_in_numpy(codes, width, out):
    for bits, shift, start in fields(width):
        parts = ((codes >> shift) & ((1 << bits) - 1)).reshape(-1, RUN * bits)
        left = np.arange(0, 8, bits, dtype=np.uint8)
        out[start : start + RUN * bits] = np.bitwise_or.reduce(parts << left[:, None])


def _unpack_in_numpy(data, width, codes):
    codes[:] = 0
    for bits, shift, start in fields(width):
        right = np.arange(0, 8, bits, dtype=np.uint8)
        parts = (data[start : start + RUN * bits] >> right[:, None]) & ((1 << bits) - 1)
        codes |= parts.ravel() << shift
    return int(codes.max())


# pack_bytes(codes, width, out): codes of one byte each into the planes of their `width` lowest bits, at most 8.
# unpack_bytes(data, width, codes): and back; returns the largest code.
pack_bytes = _pack if COMPILED else _pack_in_numpy
unpack_bytes = _unpack if COMPILED else _unpack_in_numpy

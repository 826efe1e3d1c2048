"""Loops over vector registers, written for LLVM directly: what rounding, packing, sums and the transform of long vectors share.

LLVM turns vectors of any length into what the processor has. `WIDE` only chooses what is faster: the numbers are the same either way.
"""

import contextlib
import functools
import hashlib
import inspect
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import numba
from llvmlite import ir
from numba.core import cgutils, types
from numba.extending import intrinsic

from . import portable

COMPILED = not getattr(numba.config, "DISABLE_JIT", 0)
INT, BITS, BYTE = ir.IntType(64), ir.IntType(32), ir.IntType(8)
LANES = {types.float32: ir.VectorType(ir.FloatType(), 8), types.float64: ir.VectorType(ir.DoubleType(), 4)}

# Portable kernels use narrow registers, and kernels that work together must agree on the width.
WIDE = COMPILED and "avx512vbmi" in portable.read_cpu_features() and portable.find_folder() is None
"""Whether numba compiles for AVX-512 with VBMI: registers of 64 bytes, products of 64-bit integers, and any byte moved anywhere."""
REGISTER = 64 if WIDE else 32  # bytes
FULL = {kind: ir.VectorType(lanes.element, lanes.count * REGISTER // 32) for kind, lanes in LANES.items()}
AHEAD = 8192  # bytes between what a loop reads and what it asks memory for


def in_registers(function: Callable[..., Any]) -> Any:
    """An intrinsic whose name changes with the files that write it, so that no kernel is kept that older ones wrote."""
    sources = b"".join(Path(file).read_bytes() for file in sorted(_files_of(function)))

    @functools.wraps(function)
    def typed(typing: Any, *kinds: Any) -> Any:
        signature, write = function(typing, *kinds)
        return signature, functools.partial(_with_room, write)

    made: Any = intrinsic(typed)
    made.__qualname__ += "-" + hashlib.blake2b(sources, digest_size=8).hexdigest()
    return made


def _files_of(function: Callable[..., Any]) -> set[str]:
    """The file of a function, this one, and all of dqlab from which they import plain functions."""
    files, waiting = {__file__}, [function]
    while waiting:
        each = inspect.unwrap(waiting.pop())
        if inspect.getfile(each) not in files:
            files.add(inspect.getfile(each))
            named = filter(inspect.isfunction, each.__globals__.values())
            waiting += [other for other in named if other.__module__.startswith("dqlab.")]
    return files


def _with_room(write: Callable[..., Any], context: Any, builder: Any, signature: Any, arguments: Any) -> Any:
    """`write`, in a function whose stack begins at a multiple of a register's bytes.

    Vectors for which no register is left lie on the stack. Without this it begins at any 16 bytes, and where half of them cross a line
    of the cache a loop takes a third longer: in some processes, and not in others.
    """
    attributes = builder.function.attributes
    attributes.alignstack = REGISTER
    if "alwaysinline" not in attributes:
        attributes.add("noinline")  # the caller's stack would count
    return write(context, builder, signature, arguments)


def every(vector: Any, value: float) -> Any:
    """The constant with `value` in every lane."""
    return ir.Constant(vector, [value] * vector.count)


def spread(builder: Any, value: Any, vector: Any) -> Any:
    """A number in every lane."""
    one = builder.insert_element(ir.Constant(vector, ir.Undefined), value, BITS(0))
    return pick(builder, one, one, [0] * vector.count)


def pick(builder: Any, a: Any, b: Any, places: list[int]) -> Any:
    """The lanes of `a` and `b`, counted on, that lie at `places`."""
    return builder.shuffle_vector(a, b, ir.Constant(ir.VectorType(BITS, len(places)), places))


def call(builder: Any, name: str, result: Any, *arguments: Any) -> Any:
    """A function that LLVM has for vectors."""
    signature = ir.FunctionType(result, [argument.type for argument in arguments])
    return builder.call(cgutils.get_or_insert_function(builder.module, signature, name), arguments)


def pointer(builder: Any, data: Any, at: Any, vector: Any) -> Any:
    """Where the vector that begins with number `at` lies."""
    return builder.bitcast(builder.gep(data, [at]), vector.as_pointer())


def load(builder: Any, array: Any, at: Any, vector: Any) -> Any:
    """The vector that begins with number `at` of an array."""
    return builder.load(pointer(builder, array.data, at, vector), align=1)


def store(builder: Any, value: Any, array: Any, at: Any) -> None:
    """A vector into an array, from number `at` on."""
    builder.store(value, pointer(builder, array.data, at, value.type), align=1)


def prefetch(builder: Any, at: Any) -> None:
    """Ask for memory that will be read soon. It need not exist."""
    at = builder.bitcast(at, cgutils.voidptr_t)
    call(builder, "llvm.prefetch.p0", ir.VoidType(), at, BITS(0), BITS(3), BITS(1))


def prefetch_ahead(builder: Any, array: Any, at: Any, size: int) -> None:
    """Ask for the `size` bytes that lie `AHEAD` of number `at`, so that memory works while the loop computes."""
    first = builder.bitcast(builder.gep(array.data, [at]), cgutils.voidptr_t)
    for line in range(0, size, 64):
        prefetch(builder, builder.gep(first, [INT(AHEAD + line)]))


def opened(context: Any, builder: Any, signature: Any, arguments: Any) -> list[Any]:
    """The arguments of an intrinsic; arrays among them have `data` and `nitems`."""
    return [
        context.make_array(kind)(context, builder, value) if isinstance(kind, types.Array) else value
        for kind, value in zip(signature.args, arguments, strict=True)
    ]


@contextlib.contextmanager
def whole_steps(builder: Any, size: Any, step: int) -> Iterator[Any]:
    """A loop over 0, `step`, 2 `step`, ..., while a whole step fits into `size`. `step` is a power of two."""
    with cgutils.for_range_slice(builder, INT(0), builder.and_(size, INT(-step)), INT(step), INT) as (start, _):
        yield start


def joined(builder: Any, parts: list[Any]) -> Any:
    """Short vectors as a long one."""
    while len(parts) > 1:
        pairs = zip(parts[::2], parts[1::2], strict=True)
        parts = [pick(builder, a, b, list(range(2 * a.type.count))) for a, b in pairs]
    return parts[0]


def as_codes(builder: Any, made: Any, letter: Any) -> Any:
    """Codes of 32 bits as integers of the type `letter`, into which they fit."""
    letters, name = ir.VectorType(letter, made.type.count), f"v{made.type.count}i32"
    if letter.width == 8 and not WIDE:
        # This clips no code; but AVX2 clips and narrows in one instruction, and only narrows in two.
        made = call(builder, f"llvm.smax.{name}", made.type, made, every(made.type, 0))
        made = call(builder, f"llvm.smin.{name}", made.type, made, every(made.type, 255))
    return builder.trunc(made, letters) if letter.width < BITS.width else builder.zext(made, letters)

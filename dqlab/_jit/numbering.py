"""Symbol names that stay unique when kernels compiled by different processes are loaded into one.

numba tells functions of equal name and signature apart by a counter that starts at 1 in every process, so the linker
could take one process's function for another's. Import this module only where the feature "cache" is available.
"""

import contextlib
import itertools
import os
from collections.abc import Iterator, Sequence
from types import FunctionType
from typing import Any

from numba.core import funcdesc, types
from numba.core.bytecode import FunctionIdentity
from numba.core.compiler import Compiler

LOWEST_NUMBER = 2**32  # numba's own counter stays far below
_numbers: dict[FunctionType, int] = {}


def number_next(function: FunctionType, name: str) -> None:
    """Number a function, when it is next compiled, by the digest in the name of its cache file."""
    _numbers[function] = int(name.rpartition("-")[2].removesuffix(".kernel"), 16)


def is_numbered(function: FunctionType) -> bool:
    """Whether a function that is about to be compiled has a cache file to go into."""
    return function in _numbers


class NumberingCompiler(Compiler):
    """numba's compiler with a counter of its own.

    A cached kernel gets its digest, which means the same code in every process. Other kernels, and the helpers that
    numba compiles for one and copies into it, get random numbers.
    """

    def compile_extra(self, func: Any) -> Any:
        numbers: Any = itertools.count(LOWEST_NUMBER + int.from_bytes(os.urandom(8), "little"))
        digest = _numbers.pop(func, None)
        if digest is not None:
            numbers = itertools.chain([digest], numbers)
        # numba holds its global compiler lock here, so no other thread's function sees this counter.
        original, FunctionIdentity._unique_ids = FunctionIdentity._unique_ids, numbers
        try:
            with _shorten_symbol(digest):
                return super().compile_extra(func)
        finally:
            FunctionIdentity._unique_ids = original


@contextlib.contextmanager
def _shorten_symbol(digest: int | None) -> Iterator[None]:
    """Leave the options and argument types out of the symbol of the kernel with this digest, which covers them.

    numba spells them differently in each process: a set of ``fastmath`` flags in hash order, and a record type as a
    serial number. A cached caller would then crash on a callee that another process compiled.
    """
    original = funcdesc.default_mangler

    def mangle(name: str, argtypes: Sequence[types.Type], **tags: object) -> str:
        if digest is not None and tags.get("uid") == digest:
            return original(name, (), uid=digest)
        return original(name, argtypes, **tags)

    funcdesc.default_mangler = mangle  # also for callees under numba.njit, which may call this kernel recursively
    try:
        yield
    finally:
        funcdesc.default_mangler = original

"""Symbol names that stay unique when kernels compiled by different processes are loaded into one.

numba tells functions of equal name and signature apart by a counter that starts at 1 in every process, so the linker
could take one process's function for another's. Import this module only where the feature "cache" is available.
"""

import itertools
import os
from types import FunctionType
from typing import Any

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
        if func in _numbers:
            numbers = itertools.chain([_numbers.pop(func)], numbers)
        # numba holds its global compiler lock here, so no other thread's function sees this counter.
        original, FunctionIdentity._unique_ids = FunctionIdentity._unique_ids, numbers
        try:
            return super().compile_extra(func)
        finally:
            FunctionIdentity._unique_ids = original

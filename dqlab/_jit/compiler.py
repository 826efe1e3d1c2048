"""What happens around the compilation of a function under `dqlab.jit`. It needs the feature "cache"."""

import contextlib
import gc
from collections.abc import Iterator
from types import FunctionType

from numba.core.compiler import CompileResult

from . import shape_errors
from .notice import Notice
from .numbering import NumberingCompiler, is_numbered

_notice = Notice()


class KernelCompiler(NumberingCompiler):
    """The ``pipeline_class`` of `dqlab.jit`: it avoids needless work, and tells a waiting user what is happening."""

    _is_compiling = False  # one flag serves all threads, because numba holds its global compiler lock

    def compile_extra(self, func: FunctionType) -> CompileResult:
        if not is_numbered(func):
            _notice.note_uncached()
        if KernelCompiler._is_compiling:  # a callee, which is compiled within its caller's block below
            return super().compile_extra(func)
        KernelCompiler._is_compiling = True
        try:
            with _notice.count_time(), _pause_garbage_collection(), shape_errors.format_in_python():
                return super().compile_extra(func)
        finally:
            KernelCompiler._is_compiling = False


@contextlib.contextmanager
def _pause_garbage_collection() -> Iterator[None]:
    """The compiler creates millions of objects and keeps most: searching them for cycles takes a tenth of its time."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()

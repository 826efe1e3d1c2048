"""Let a compiled loop answer Ctrl-C: Python's signal handlers run only when somebody asks for them."""

import hashlib
import sys
from pathlib import Path
from typing import Any

from llvmlite import ir
from numba.core import cgutils, types
from numba.extending import lower_builtin, type_callable

from ._generic import jit

SOURCE = hashlib.blake2b(Path(__file__).read_bytes(), digest_size=8).hexdigest()
TICKS = 1_000 if sys.platform == "win32" else 1_000_000  # C's CLOCKS_PER_SEC
LONGEST_STRIDE = 1024
START = 1, 1, 0.0, 0.0  # what `poll_signals` takes before the first step


@jit
def poll_signals(t: int, schedule: tuple[int, int, float, float]) -> tuple[int, int, float, float]:
    """Run pending signal handlers about ten times per second; call it after every step t with what it last returned.

    A step may take less time than reading the clock, so the clock is read at a stride that adapts. Handlers need the
    GIL, for which another thread may make us wait, so they run less often still.
    """
    due, stride, last_read, last_run = schedule
    if t < due:
        return schedule
    now = read_clock() / TICKS
    stride = min(2 * stride, LONGEST_STRIDE) if abs(now - last_read) < 0.01 else 1
    if abs(now - last_run) > 0.1:
        run_handlers()
        last_run = now
    return t + stride, stride, now, last_run


def read_clock(source: str = SOURCE) -> int:
    """C's ``clock()``; 0 in plain Python. `source` puts this file into the digest of cached callers."""
    return 0


def run_handlers(source: str = SOURCE) -> None:
    """Run pending signal handlers, and raise what they raise. Plain Python does that by itself."""


@type_callable(read_clock)
def _type_clock(context: Any) -> Any:
    return lambda: types.int64


@type_callable(run_handlers)
def _type_handlers(context: Any) -> Any:
    return lambda: types.none


@lower_builtin(read_clock)
def _lower_clock(context: Any, builder: Any, signature: Any, arguments: Any) -> Any:
    # clock_t has 32 bits on Windows and 64 elsewhere. The low half suffices: when it wraps, handlers run once more.
    return builder.sext(_call(builder, "clock"), ir.IntType(64))


@lower_builtin(run_handlers)
def _lower_handlers(context: Any, builder: Any, signature: Any, arguments: Any) -> Any:
    python = context.get_python_api(builder)
    state = python.gil_ensure()
    failed = _call(builder, "PyErr_CheckSignals")
    python.gil_release(state)
    with builder.if_then(cgutils.is_not_null(builder, failed), likely=False):
        context.call_conv.return_exc(builder)  # the handler's exception is set already
    return context.get_dummy_value()


def _call(builder: Any, name: str) -> Any:
    """Call a C function without arguments that returns an int."""
    function = cgutils.get_or_insert_function(builder.module, ir.FunctionType(ir.IntType(32), []), name)
    return builder.call(function, [])

"""What dqlab leaves out while it compiles, and that other code is compiled as without it."""

import gc
import os
import subprocess
import sys

import numba
import numpy as np
import pytest
from numba.core import event

import dqlab as dq
from tests.conftest import ROOT

ASSIGNMENTS = """
import sys, numba, numpy as np, dqlab as dq
from numba.core import event

def add_to_row(rows, x):
    rows[0] += x[: rows.shape[1]]
    rows[:] = x

def report(function):
    with event.install_recorder("numba:compile") as recorder:
        try:
            function(np.zeros((2, 3)), np.ones(4))
        except Exception as error:
            print(repr(error))
    names = [each.data["dispatcher"].py_func.__qualname__ for _, each in recorder.buffer]
    print(any("raise_with_shape_context" in name for name in names))

helper = numba.njit(add_to_row)
report(dq.jit(lambda rows, x: helper(rows, x), cache=False))
report(helper)
trace = lambda *event: trace  # as in a debugger
sys.settrace(trace)
report(helper)
sys.settrace(None)
report(dq.jit(add_to_row, cache=False))
report(numba.njit(add_to_row))
"""


def test_a_wrong_shape_raises_numbas_error_without_compiling_its_text():
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    done = subprocess.run([sys.executable, "-c", ASSIGNMENTS], env=environment, capture_output=True, text=True)
    lines = done.stdout.splitlines()
    errors = lines[0::2]
    assert lines[1::2] == ["False"] * 4 + ["True"], done.stderr
    assert errors[-1].startswith("ValueError('cannot assign slice")
    if numba.version_info.short >= (0, 68):  # the text of older releases was not compared
        assert set(errors) == {errors[-1]}
    assert all(error.startswith("ValueError('cannot assign slice") for error in errors)


@pytest.mark.parametrize("enabled", [True, False])
def test_garbage_collection_pauses_while_compiling_and_is_then_as_before(enabled):
    seen = []

    class InEveryPass(event.Listener):
        def on_start(self, _):
            seen.append(gc.isenabled())

        on_end = on_start

    callee = dq.jit(lambda: 1, cache=False)
    gc.enable() if enabled else gc.disable()
    try:
        with event.install_listener("numba:run_pass", InEveryPass()):
            assert dq.jit(lambda: callee() + 1, cache=False)() == 2
        assert gc.isenabled() == enabled
        with pytest.raises(numba.TypingError):
            dq.jit(lambda x: x.missing)(np.ones(1))
        assert gc.isenabled() == enabled
    finally:
        gc.enable()
    assert seen and not any(seen)

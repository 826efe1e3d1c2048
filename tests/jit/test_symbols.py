"""A cached caller finds its callee, whichever process compiled that. A missing symbol crashes Python."""

import os
import subprocess
import sys

import numba
import pytest

import dqlab as dq
from tests.conftest import ROOT

SCRIPT = """
import sys
import numba
import numpy as np
import dqlab as dq
from dqlab._jit import _linking

_linking.LARGE = 0  # every kernel is called by name
earlier_types = [numba.types.UniTuple(numba.int8, 100 + i) for i in range(int(sys.argv[1]))]

@dq.jit(fastmath={"reassoc", "contract", "nsz", "arcp"})
def inner(points):
    return points[0].x + points[1].x

@dq.jit
def outer(points):
    return 2 * inner(points)

points = np.array([(1.0,), (2.0,)], dtype=[("x", float)])
print(inner(points), outer(points), sum(outer.stats.cache_hits.values()))
"""

GENERATOR = """
import dqlab as dq

@dq.jit
def count(n):
    for i in range(n):
        yield i

@dq.jit
def add(n):
    total = {start}
    for i in count(n):
        total += i
    return total

print(add(4), sum(add.stats.cache_hits.values()))
"""


def run_script(folder, code=SCRIPT, earlier_types=0, **variables):
    script = folder / "script.py"
    script.write_text(code)
    environment = os.environ | {"PYTHONPATH": str(ROOT), "NUMBA_CACHE_DIR": str(folder), "PYTHONHASHSEED": "0"}
    command = [sys.executable, script, str(earlier_types)]
    done = subprocess.run(command, env=environment | variables, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout.split()


@pytest.mark.parametrize(
    "difference",
    [{"PYTHONHASHSEED": "1"}, {"earlier_types": 3}, {"NUMBA_EXTEND_VARIABLE_LIFETIMES": "1"}],
    ids=["order of a set", "number of a record type", "debugging option"],
)
def test_a_caller_finds_a_callee_that_another_process_compiled(tmp_path, difference):
    assert run_script(tmp_path) == ["3.0", "6.0", "0"]
    (callee,) = tmp_path.rglob("*.inner-*.kernel")
    callee.unlink()
    assert run_script(tmp_path, **difference) == ["3.0", "6.0", "1"]
    assert callee.exists()


def test_the_caller_of_a_generator_can_be_edited_and_restored(tmp_path):
    printed = [run_script(tmp_path, GENERATOR.format(start=start)) for start in (0, 10, 0)]
    assert printed == [["6", "0"], ["16", "0"], ["6", "1"]]


@pytest.mark.parametrize(
    "compile_callee", [dq.jit, dq.jit(cache=False), numba.njit(nogil=True)], ids=["cached", "uncached", "numba"]
)
def test_recursive_calls_find_their_symbols(tmp_path, monkeypatch, compile_callee):
    """numba derives the name of a function that it is still compiling a second time, in the caller."""
    monkeypatch.setattr("numba.config.CACHE_DIR", str(tmp_path))

    @dq.jit
    def is_even(n):
        return True if n == 0 else is_odd(n - 1)

    @compile_callee
    def is_odd(n):
        return False if n == 0 else is_even(n - 1)

    assert [is_even(n) for n in range(4)] == [True, False, True, False]

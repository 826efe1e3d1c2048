"""Released import paths give the modules that have moved: to programs, pickles, fingerprints and graders."""

import importlib
import json
import pickle
import subprocess
import sys
from pathlib import Path

import pytest

import dqlab as dq
from dqlab._aliases import MOVED
from dqlab._provenance.sources import Search, find, reached
from dqlab.coursework import checks

RELEASED = json.loads((Path(__file__).parent / "stored" / "modules.json").read_text(encoding="utf8"))


def run_python(*arguments):
    done = subprocess.run([sys.executable, *arguments], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_every_released_module_has_a_file():
    assert [name for name in RELEASED if find(name) is None] == []


@pytest.mark.parametrize(("old", "new"), MOVED.items())
def test_an_old_path_gives_the_same_module(old, new):
    module = importlib.import_module(old)
    assert module is importlib.import_module(new) and module.__spec__.name == module.__name__ == new
    assert find(old) == Path(module.__file__)


def test_old_paths_are_attributes_in_a_fresh_process():
    program = "import dqlab, sys\n" + "".join(f"assert {old} is sys.modules[{new!r}]\n" for old, new in MOVED.items())
    assert run_python("-c", program + "print('done')") == "done\n"


def test_a_moved_module_still_runs_as_a_program():
    assert "compiled kernels" in run_python("-m", "dqlab._kernels")


def test_a_pickle_with_old_names_loads():
    assert pickle.loads(b"cdqlab.algorithms.run\nRun\n.") is dq.algorithms.Run
    assert pickle.loads(b"cdqlab.results\nSweep\n.") is dq.lab.Sweep
    assert callable(pickle.loads(b"cdqlab._linking\n_unpacked\n."))  # in users' files of numba's own cache


@pytest.mark.parametrize(
    "program",
    [
        "from dqlab.algorithms.run import norm",
        "import dqlab.algorithms.run as run\nrun.norm",
        "from dqlab.algorithms import run\nrun.norm",
        "import dqlab as dq\ndq.algorithms.run.norm",
    ],
)
def test_a_module_counts_in_a_fingerprint_under_its_old_name(program):
    found = reached(program)
    assert "dqlab.algorithms._engine.run" in found and "dqlab.algorithms._engine.recorded" in found
    assert not found.keys() & MOVED.keys()


def test_the_table_of_paths_does_not_put_every_module_into_a_fingerprint():
    search = Search()
    search.use("dqlab._aliases")
    assert not search.result().modules.keys() & set(MOVED.values())


def test_a_grader_that_was_handed_out_notices_calls_of_a_moved_module():
    with pytest.raises(AssertionError, match="dqlab.algorithms.run.checked_ranges"):
        with checks.without("dqlab.algorithms.run"):
            dq.algorithms.run.checked_ranges([1.0], (1,))

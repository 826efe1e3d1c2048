"""The exported script repeats a comparison in another folder, or is not written and the export says why."""

import runpy
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest

import dqlab as dq
from tests.support.guides import assert_printed

USER = """
import functools
from typing import NamedTuple

import numpy as np
import scipy.sparse
from scipy.special import expit

import dqlab as dq

rng = np.random.default_rng()  # so the script cannot draw the data again
X = rng.standard_normal((40, 3))
y = np.sign(X[:, 0] + rng.standard_normal(40))
methods = DAMPING = 0.5


def damp(g, factor=DAMPING):
    return factor * g


@dq.quantizer(compiled=False)
class Signs(NamedTuple):
    dim: int

    def encode(self, u, scale, rng, shared):
        return (u > 0).astype(np.int64)

    def decode(self, codes, scale, shared):
        return (codes - 0.5) * scale * methods

    def alphabet(self):
        return 2


@dq.method(compiled=False)
class Mine(NamedTuple):
    stepsize: float
    compressor: dq.Quantizer

    def first(self, problem, x0):
        return (x0,)

    def step(self, problem, t, state, wire):
        (x,) = state
        workers = range(dq.problems.workers(problem))
        sent = [dq.transmit(wire, t, dq.problems.worker_gradient(problem, k, x), k, via=self.compressor) for k in workers]
        return (x - self.stepsize * damp(np.mean(sent, axis=0)),)


def accuracy(x):
    return np.mean((expit(sparse @ x) > 0.5) == (y > 0)) * scipy.sparse.issparse(sparse)


sparse = scipy.sparse.csr_matrix(X)
parts = [slice(0, 20), slice(20, 40)]
PROBLEMS = {
    "object": dq.problems.DecentralisedLogistic.from_data(X, y, 2, strength=0.1),
    "lambda": lambda stream: dq.problems.DecentralisedLogistic.from_data(X, y, 2, strength=0.1),
    "functions": dq.problems.from_functions(
        [lambda x, r=r: np.mean((X[r] @ x - y[r]) ** 2) for r in parts], [lambda x, r=r: X[r].T @ (X[r] @ x - y[r]) / 10 for r in parts], dim=3
    ),
}
RIVALS = {
    "mine": Mine(0.1, Signs(3)),
    "schedule": ("SGD", dq.quantizers.TopK(1, 3), {"stepsize": functools.partial(lambda top, t: top / (1 + t), 0.2)}),
}


def race(problem):
    how = {"metric": {"loss": "loss", "right": accuracy}, "stepsizes": [0.1, 0.2], "extend": False}
    return dq.compare(RIVALS, PROBLEMS[problem], 5, unit="steps", trials=2, progress=False, **how)
"""
pytestmark = pytest.mark.filterwarnings("ignore:tuning")


@pytest.fixture(scope="module")
def user(tmp_path_factory):
    path = tmp_path_factory.mktemp("user") / "study.py"
    path.write_text(USER)
    sys.path.insert(0, str(path.parent))
    yield __import__("study")
    sys.path.pop(0)
    del sys.modules["study"]


@pytest.mark.filterwarnings("error:export")
@pytest.mark.parametrize("problem", ["object", "lambda", "functions"])
def test_the_script_has_the_users_classes_and_data(user, problem, tmp_path, capsys):
    compared = user.race(problem)
    moved = compared.export(tmp_path / "out", data=True).rename(tmp_path / "moved")
    assert "study" not in (moved / "compare.py").read_text()
    runpy.run_path(str(moved / "compare.py"))
    printed = capsys.readouterr().out
    assert_printed(compared.table()["left"], printed)


def test_the_script_of_a_notebook_runs_in_a_new_process(tmp_path, monkeypatch):
    from IPython.core.interactiveshell import InteractiveShell

    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])  # the shell replaces it
    shell = InteractiveShell()
    for cell in [*USER.split("\n\n\n"), "compared = race('functions')"]:
        shell.run_cell(cell, store_history=False).raise_error()
    compared = shell.user_ns["compared"]
    compared.export(tmp_path, data=True)
    done = subprocess.run([sys.executable, "compare.py"], cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    assert_printed(compared.table()["left"], done.stdout)


PATIENTS = 770_000_000.0 + np.arange(6)
TABLE = np.column_stack([np.resize(PATIENTS, 40), np.linspace(1, 2, 40)])
ROWS = TABLE.tolist()


def use_arrays(stream):
    return dq.problems.random_spectrum(TABLE[:, 1].sum() + PATIENTS.size, stream("problem"), n=3)


def use_list(stream):
    return dq.problems.random_spectrum(2 * ROWS[0][1], stream("problem"), n=3)


def has_patients(folder):
    return (folder / "compare-data.npz").exists() or any(b"770000001" in file.read_bytes() for file in folder.iterdir())


def test_without_the_data_the_script_says_what_to_supply(tmp_path):
    compared = dq.compare({"gd": ("gd", None, {"x0": np.ones(3)})}, use_arrays, 2, unit="steps", trials=1)
    assert has_patients(compared.export(tmp_path, data=True))
    assert not has_patients(compared.export(tmp_path))
    with pytest.raises(SystemExit, match=r"(?s)Supply compare-data.npz.*TABLE: float64, shape \(40, 2\).*PATIENTS"):
        runpy.run_path(str(tmp_path / "compare.py"))
    np.savez(tmp_path / "compare-data.npz", TABLE=TABLE, PATIENTS=PATIENTS)
    assert runpy.run_path(str(tmp_path / "compare.py"))["result"].table().equals(compared.table())


@pytest.mark.filterwarnings("ignore:export. experiment.toml")
def test_data_in_a_list_stay_out_of_the_script_too(tmp_path):
    compared = dq.compare(["gd"], use_list, 2, unit="steps", trials=1)
    with pytest.warns(UserWarning, match="compare.py is not written; problem: ROWS: .* pass data=True"):
        assert not has_patients(compared.export(tmp_path))
    assert has_patients(compared.export(tmp_path, data=True))


GENERATOR = dq.stream(0, "shared")


def use_generator(stream):
    rng = type(GENERATOR)(stream("problem").bit_generator)  # a draw from GENERATOR itself would be refused
    return dq.problems.random_spectrum(5.0, rng, n=3)


def read_relative_path(stream):
    return dq.problems.random_spectrum(float(Path("kappa.txt").read_text()), stream("problem"), n=3)


def import_own_module(stream):
    from tests.conftest import SLOWEST_IN_CI

    return dq.problems.random_spectrum(SLOWEST_IN_CI, stream("problem"), n=3)


@pytest.mark.filterwarnings("ignore:export. experiment.toml")
@pytest.mark.parametrize(
    ("problem", "reason"),
    [
        (use_generator, "GENERATOR: a Generator has no code"),
        (read_relative_path, "'kappa.txt' leads to its file only from this folder"),
        (import_own_module, "your module tests.conftest is not installed"),
        (eval("lambda stream: dq.problems.random_spectrum(4.0, stream('problem'), n=3)"), "source of <lambda>"),
    ],
)
def test_a_script_that_would_fail_is_not_written(problem, reason, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("kappa.txt").write_text("4")
    compared = dq.compare(["gd"], problem, 2, unit="steps", trials=1, progress=False)
    with pytest.warns(UserWarning, match=f"^export: compare.py is not written; problem: .*{reason}"):
        compared.export("out")
    assert not Path("out/compare.py").exists() and Path("out/table.csv").exists()

"""`dq.problem`: defaults, errors, unknown minimisers and other processes."""

import subprocess
import sys
from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab import problems
from tests.conftest import ROOT

CENTRES = np.array([[0.0, 1.0], [2.0, 5.0], [4.0, 0.0]])
X = np.array([0.5, -2.0])


def define(fields, compiled=False, **members):
    """Decorate a class with these fields and members."""
    base = NamedTuple("Fields", [(name, object) for name in fields.split()])
    return dq.problem(compiled=compiled)(type("Own", (base,), members))


ONE = {"value": lambda self, x: x @ x / 2, "gradient": lambda self, x: 1.0 * x}
SEVERAL = {
    "worker_value": lambda self, k, x: ((x - CENTRES[k]) ** 2).sum() / 2,
    "worker_gradient": lambda self, k, x: x - CENTRES[k],
}


@pytest.mark.parametrize(
    "build",
    [
        lambda: define("dim workers", **SEVERAL)(2, 3),
        lambda: define("dim nodes", **SEVERAL)(2, 3),
        lambda: define("dim", workers=3, **SEVERAL)(2),
        lambda: define("dim", nodes=property(lambda self: self.dim + 1), **SEVERAL)(2),
        lambda: dq.problem(compiled=False)(type("Derived", (define("dim nodes", **SEVERAL),), {}))(2, 3),
    ],
)
def test_value_and_gradient_are_the_means(build):
    p = build()
    assert (p.workers, p.nodes, problems.workers(p), p.minimiser.size) == (3, 3, 3, 0) and np.isnan([p.L, p.mu]).all()
    assert problems.value(p, X) == pytest.approx(((X - CENTRES) ** 2).sum() / 6)
    assert np.allclose(problems.gradient(p, X), X - CENTRES.mean(axis=0))
    assert np.array_equal(problems.sample_gradients(p, [X] * 3, [1, 0, 5]), (X - CENTRES) * [[1], [0], [1]])


def test_one_worker_holds_the_whole_objective():
    p = define("dim L", **ONE)(2, 1.0)
    assert (p.nodes, problems.worker_value(p, 0, X), problems.worker_smoothness(p).tolist()) == (1, X @ X / 2, [1.0])
    assert np.array_equal(problems.sample_gradient(p, 0, X, 3), X)


def test_a_compiled_class_runs_without_a_minimiser():
    p = define("dim workers", True, **SEVERAL)(2, 3)
    run = dq.run(dq.algorithms.EF21(0.5), p, steps=60)
    assert problems.gradient.is_compiled(p) and np.isnan(run.distance).all()
    assert np.allclose(run.final, CENTRES.mean(axis=0))


@pytest.mark.parametrize(
    "build, expected",
    [
        (lambda: define("dim", **ONE)(2), np.nan),
        (lambda: define("dim minimiser", **ONE)(2, None), np.nan),
        (lambda: define("dim minimiser", **ONE)(2, np.empty(0)), np.nan),
        (lambda: define("dim minimiser", **ONE)(2, X + [3, 4]), 5.0),
        (lambda: define("dim", minimiser=X + [3, 4], **ONE)(2), 5.0),
        (lambda: define("dim", minimiser=property(lambda self: X + self.dim), **ONE)(2), np.sqrt(8)),
    ],
)
def test_the_distance_is_the_same_compiled_and_not(build, expected):
    p, compiled = build(), dq.jit(lambda p, x: problems.distance_to_minimiser(p, x))
    np.testing.assert_equal([problems.distance_to_minimiser(p, X), compiled(p, X)], [expected] * 2)


@pytest.mark.parametrize(
    "fields, members, message",
    [
        ("size", ONE, "Own has no dim"),
        ("dim", {"value": ONE["value"]}, r"define gradient\(self, x\)"),
        ("dim", {"gradient": ONE["gradient"]}, r"define value\(self, x\)"),
        ("dim", SEVERAL, "has no workers"),
        ("dim nodes", ONE, "has nodes but no worker_gradient"),
        ("dim", SEVERAL | {"workers": lambda self: 3}, "add @property"),
        ("dim workers", SEVERAL | {"worker_value": ONE["value"]}, r"expected worker_value\(self, k, x\)"),
        ("dim", ONE | {"__call__": ONE["value"]}, "__call__"),
    ],
)
def test_what_is_missing_is_named(fields, members, message):
    with pytest.raises(TypeError, match=message):
        define(fields, **members)


@pytest.mark.parametrize("compiled", [False, True])
def test_a_gradient_of_the_wrong_length_is_refused(compiled):
    p = define("dim workers", compiled, **SEVERAL | {"worker_gradient": lambda self, k, x: x[1:]})(2, 3)
    with pytest.raises(ValueError, match="Own.worker_gradient.*: expected .* shape"):
        problems.worker_gradient(p, 1, X)


def test_a_line_that_numba_cannot_compile_is_named():
    def gradient(self, x):
        return np.linalg.multi_dot([np.eye(2), x])

    with pytest.raises(TypeError, match="multi_dot.*compiled=False"):
        problems.gradient(define("dim", True, **ONE | {"gradient": gradient})(2), X)


def test_another_kind_of_class_is_pointed_to_from_functions():
    with pytest.raises(TypeError, match="NamedTuple.*from_functions"):
        dq.problem(type("Own", (), ONE))


SCRIPT = """
from typing import NamedTuple
import numpy as np, dqlab as dq

@dq.problem
class Steps(NamedTuple):
    dim: int
    workers: int
    def worker_value(self, k, x): return k * x[0]
    def worker_gradient(self, k, x): return np.full(1, 1.0 * k)

def trial(stream, problem):
    return {"value": dq.problems.value(problem, [2.0]), "nodes": problem.nodes}

if __name__ == "__main__":
    functions = dq.problems.from_functions([lambda x, k=k: k * x[0] for k in range(5)], [np.sign] * 5, 1)
    grid = {"problem": {"class": Steps(1, 3), "functions": functions}}
    table = dq.lab.sweep(trial, grid, trials=1, seed=0, backend="loky", jobs=2, progress=False).frame
    print(table["value"].tolist(), table["nodes"].tolist())
"""


def test_problems_of_a_script_reach_worker_processes():
    done = subprocess.run([sys.executable, "-c", SCRIPT], cwd=ROOT, capture_output=True, text=True)
    assert done.stdout == "[2.0, 4.0] [3, 5]\n", done.stderr

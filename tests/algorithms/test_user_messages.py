"""What a user is told about an incomplete oracle, a sparse run, and a grid that cannot be extended."""

from typing import NamedTuple

import numpy as np
import pytest
from matplotlib.figure import Figure

import dqlab as dq


@dq.problem(compiled=False)
class WithoutQuery(NamedTuple):
    dim: int = 2
    p: float = 2.0
    bound: float = 1.0
    domain: dq.problems.LpBall = dq.problems.LpBall(2, 1.0, 2)
    surely: bool = True
    minimum: float = 0.0

    def value(self, x):
        return np.abs(x).max()

    def gradient(self, x):
        return np.sign(x)


@pytest.mark.parametrize("problem", [WithoutQuery(), dq.problems.from_functions(np.sum, np.ones_like, 2)])
def test_an_incomplete_oracle_is_sent_to_its_description(problem):
    run = dq.run if hasattr(problem, "domain") else lambda name, whole: dq.algorithms.psgd(whole)
    for call in (lambda: run("psgd", problem), lambda: dq.problems.query(problem, [0, 0])):
        with pytest.raises(TypeError, match=r"has no method query\(self, x, rng\).*help\(dq.problem\)"):
            call()
    for name in ("query(self, x, rng)", *(f"`{field}`" for field in WithoutQuery._fields)):
        assert name in dq.problem.__doc__


@pytest.mark.parametrize(("method", "names"), [("cmd_adagrad", "CMD"), ("rda_adagrad", "RDA")])
def test_a_quantized_sparse_run_has_the_papers_name_and_labelled_bits(method, names, tmp_path):
    X = np.random.default_rng(0).normal(size=(20, 4))
    problem = dq.problems.DecentralisedLogistic.from_data(X, np.sign(X[:, 0]), 2, 0.0)
    options = {"steps": 3, "stepsize": 0.1, "penalty": 0.01, "batch": 2}
    exact = dq.run(method, problem, **options)
    quantized = dq.run(method, problem, dq.quantizers.Threshold(4), **options)
    axes = Figure().subplots()
    for run in (exact, dq.algorithms.Run.open(quantized.save(tmp_path / "run"))):
        run.plot("loss", ax=axes)
    assert axes.get_legend_handles_labels()[1] == [f"{names} adagrad", f"Q{names}"] and quantized.name == exact.name
    assert axes.get_xlabel().startswith("bits up")
    assert f"{axes.lines[1].get_xdata()[-1]} bits up from all 2 workers" in repr(quantized)


@pytest.mark.filterwarnings("error::UserWarning")
def test_a_single_step_size_is_not_extended():
    problem = dq.problems.from_functions(lambda x: (x - 1) @ (x - 1) / 2, lambda x: x - 1, 2, minimiser=[1, 1])
    assert dq.compare(["SGD"], problem, 3, unit="steps", stepsizes=[0.1], trials=1).stepsizes == {"SGD": 0.1}

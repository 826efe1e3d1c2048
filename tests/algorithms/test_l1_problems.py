"""An l1 penalty belongs to the problem: the loss, the gap and a comparison all see one objective."""

from typing import NamedTuple

import numpy as np
import pytest
from sklearn.linear_model import Lasso

import dqlab as dq
from dqlab.algorithms import METHODS, Traits
from dqlab.algorithms._engine.traits import read_traits
from dqlab.problems import LeastSquares, Logistic, regularise, value
from tests.support.plain import uncompiled  # noqa: F401

X = dq.stream(0, "rows").standard_normal((80, 5))
Y = X @ [2.0, -1.0, 0, 0, 0] + 3 + dq.stream(0, "noise").standard_normal(80)
LASSO = LeastSquares(X, Y, l1=0.3 * len(Y), intercept=True, workers=4)
FITTED = Lasso(alpha=0.3, tol=1e-14).fit(X, Y)
BEST = np.append(FITTED.coef_, FITTED.intercept_)
SMOOTH = Logistic(X, Y > 3, ridge=0.05, workers=4)


@dq.method(traits=Traits(proximal=True, defaults={"stepsize": "theory"}))
class Ista(NamedTuple):
    stepsize: float

    def first(self, problem, x0):
        return (x0,)

    def step(self, problem, t, state, wire):
        (x,) = state
        K = dq.problems.workers(problem)
        g = np.zeros_like(x)
        for k in range(K):
            g += dq.transmit(wire, t, dq.problems.worker_gradient(problem, k, x), k) / K
        return (dq.problems.prox(problem, x - self.stepsize * dq.broadcast(wire, t, g), self.stepsize),)


@pytest.mark.parametrize(
    ("method", "options"),
    [
        pytest.param(Ista, {}, marks=pytest.mark.compiled),
        ("SGD", {}),
        ("ADMM adaptive", {}),
        ("EF21", {"bits": 4}),
        ("DIANA", {"bits": 4}),
        ("ADMM", {}),
        ("ADMM adaptive", {"stepsize": 0.02}),
        ("Prox-gd", {}),
    ],
)
def test_a_proximal_method_finds_scikit_learns_lasso_with_a_free_intercept(method, options):
    run = dq.run(method, LASSO, steps=200, **options)
    assert run.final == pytest.approx(BEST, abs=1e-5)
    assert run.loss[-1] == pytest.approx(value(LASSO, run.final), rel=1e-12)
    gaps = run.plot("gap").lines[0].get_ydata()
    assert gaps[0] == pytest.approx(value(LASSO, np.zeros(6)) - value(LASSO, BEST)) and abs(gaps[-1]) < 1e-6


def test_the_papers_functions_take_the_problem_too():
    assert dq.algorithms.admm_adaptive(LASSO, stepsize=0.02).distance[-1] < 1e-6
    run = dq.algorithms.prox_gd(LASSO, steps=200, batch=1, stepsize=0.003)
    assert run.final == pytest.approx(BEST, abs=1e-5)
    assert run.loss[-1] == pytest.approx(value(LASSO, run.final))
    with pytest.raises(TypeError, match="gd has no proximal step"):
        dq.algorithms.gd(LASSO)


@pytest.mark.parametrize("name", ["EF21", "ADMM", "ADMM adaptive", "QRDA"])
def test_the_option_penalty_is_such_a_problem(name):
    expected = dq.run(name, regularise(SMOOTH, 0.05), steps=20, stepsize=0.5)
    for word in ("penalty", "l1"):
        run = dq.run(name, SMOOTH, steps=20, stepsize=0.5, **{word: 0.05})
        assert np.array_equal(run.final, expected.final)
        assert np.array_equal(getattr(run, "objective", run.loss), expected.loss)
        with pytest.raises(TypeError, match="l1 penalty already"):
            dq.run(name, LASSO, stepsize=0.5, **{word: 0.05})


def test_with_the_option_penalty_the_loss_of_part_iv_is_f_alone():
    run = dq.run("QRDA", SMOOTH, steps=20, penalty=0.05)
    assert run.loss[-1] == pytest.approx(value(SMOOTH, run.model))


@pytest.mark.parametrize("name", [name for name, method in METHODS.items() if not read_traits(method).proximal])
def test_a_method_without_a_proximal_step_refuses_by_name(name):
    with pytest.raises(TypeError, match=f"{name} has no proximal step"):
        dq.run(name, LASSO)


def test_what_cannot_honour_the_penalty_is_refused():
    with pytest.raises(ValueError, match="one l1 weight"):
        dq.run("QRDA", regularise(SMOOTH, [0.1, 0.2, 0, 0, 0]))
    with pytest.raises(ValueError, match="graph takes no l1 penalty"):
        dq.run(Ista, LASSO, graph=dq.networks.ring(4))
    with pytest.raises(TypeError, match="l1: belongs to the problem"):
        dq.compare(["EF21"], SMOOTH, steps=5, options={"l1": 0.1})
    with pytest.raises(TypeError, match="WorkerDQGD has no proximal step"):
        dq.compare(["EF21", "WorkerDQGD"], LASSO, steps=5, bits=4)


@pytest.mark.parametrize("knows_minimiser", [True, False])
def test_a_comparison_scores_all_on_the_penalised_objective(knows_minimiser):
    problem = LASSO if knows_minimiser else LASSO._replace(minimiser=np.empty(0))
    methods = {"own": Ista, "SGD": "SGD", "Xu": ("Prox-gd", None, {"select": None})}
    result = dq.compare(methods, problem, steps=4, options={"lr": 0.003}, trials=1, progress=False)
    gap = value(LASSO, dq.run(Ista(0.003), LASSO, steps=4).final) - value(LASSO, BEST)
    assert result.metric == "gap"
    assert result.table()["gap"].tolist() == pytest.approx([gap] * 3, rel=1e-5)


@pytest.mark.parametrize(("method", "problem"), [(Ista(0.003), LASSO), (dq.algorithms.EF21(0.5, penalty=0.1), SMOOTH)])
def test_the_contracts_hold_with_a_penalty(method, problem):
    assert dq.testing.check(method, problem)

"""`run.model` is what the last loss belongs to, and ``tol`` ends a run when the gradient there is small: for every method."""

import dataclasses

import numpy as np
import pytest
from scipy.special import expit

import dqlab as dq
from dqlab.algorithms import METHODS, Run
from dqlab.algorithms._engine.traits import read_traits
from tests.support.plain import define_method, uncompiled  # noqa: F401

pytestmark = pytest.mark.filterwarnings("ignore:dq_hb. Logistic is not known to be quadratic")

X = dq.stream(0, "rows").standard_normal((60, 4))
Y = np.sign(X[:, 0] - X[:, 1] + dq.stream(0, "noise").standard_normal(60))
RIDGE = 0.1
L1 = np.array([0.05, 0.05, 0.05, 0.0])
SPEEDS = dq.clock.UniformSpeeds(10, 90)
# What a method needs beside its name.
OPTIONS = {
    "DiLoCo": {"stepsize": 0.1, "local_steps": 2},
    "async_dsgd": {"stepsize": 0.1, "batch": 20, "speeds": SPEEDS},
    "fixed_momentum": {"stepsize": 0.5, "momentum": 0.2},
    "dq_fixed_momentum": {"stepsize": 0.5, "momentum": 0.2, "ranges": np.ones(40)},
    "nq_gd_workers": {"ranges": np.ones((40, 3))},
    "ef21_workers": {"ranges": np.ones((40, 3)), "stepsize": 0.5},
    "mirror_descent": {"stepsize": 0.1},
}
GOSSIP = ("gossip", "choco_gossip")  # they have no problem
NAMES = [name for name, method in METHODS.items() if name == method.__name__ and name not in GOSSIP]
PROXIMAL = [name for name in NAMES if read_traits(METHODS[name]).proximal]
CASES = [(name, False) for name in NAMES] + [(name, True) for name in PROXIMAL]


def run(name, has_l1=False, **options):
    traits = read_traits(METHODS[name])
    workers = None if traits.setting == "one worker" else 3
    problem = dq.problems.Logistic(X, Y, ridge=RIDGE, workers=workers)
    if traits.quantizer in ("ranges", "unbiased", "contraction") and name != "mirror_descent":
        options["bits"] = 6
    problem = dq.problems.regularise(problem, L1) if has_l1 else problem
    return dq.run(name, problem, **OPTIONS.get(name, {}) | options)


def compute_loss(w, has_l1):
    return np.logaddexp(0, -Y * (X @ w)).mean() + RIDGE / 2 * w @ w + has_l1 * L1 @ np.abs(w)


def measure_slope(w, has_l1):
    """The distance from 0 to the subdifferential, which is a box."""
    g = RIDGE * w - X.T @ (Y * expit(-Y * (X @ w))) / len(Y)
    low = g + has_l1 * np.where(w > 0, L1, -L1)
    high = g + has_l1 * np.where(w < 0, -L1, L1)
    return np.linalg.norm(np.clip(0, low, high))


@pytest.mark.parametrize(("name", "has_l1"), CASES)
def test_the_last_loss_is_the_objective_at_the_model(name, has_l1, tmp_path):
    finished = run(name, has_l1, steps=40)
    assert finished.loss[-1] == pytest.approx(compute_loss(finished.model, has_l1), rel=1e-12)
    assert finished.loss[-1] != finished.loss[0]
    assert np.array_equal(Run.open(finished.save(tmp_path / "run")).model, finished.model)


@pytest.mark.parametrize("name", GOSSIP)
def test_the_model_of_gossip_is_the_mean(name):
    options = {"gamma": 0.5, "bits": 4} if name == "choco_gossip" else {}
    assert dq.run(name, X[:3], steps=3, **options).model == pytest.approx(X[:3].mean(axis=0))


@pytest.mark.parametrize(("name", "has_l1"), [case for case in CASES if case[0] != "admm_adaptive"])
def test_tol_ends_a_run_at_the_first_model_that_meets_it_and_costs_nothing(name, has_l1, tmp_path):
    every_step = {"steps": 40, "record": 1, "metrics": {"slope": lambda w: measure_slope(w, has_l1)}}
    whole = run(name, has_l1, **every_step)
    left = whole.metrics["slope"] / whole.metrics["slope"][0]
    tol = 1.001 * left[1:20].min()
    stopped = run(name, has_l1, tol=tol, **every_step)
    assert stopped.steps == 1 + np.argmax(left[1:] <= tol) < 20
    assert measure_slope(stopped.model, has_l1) == whole.metrics["slope"][stopped.steps]
    for cost in ("bits_up", "bits_total", "gradients", "rounds", "seconds"):
        np.testing.assert_array_equal(getattr(stopped, cost), getattr(whole, cost)[: stopped.steps + 1])
    assert (stopped.converged, whole.converged) == (True, None)
    assert Run.open(stopped.save(tmp_path / "run")).converged is True


def test_one_bit_admm_proves_its_tol_itself():
    finished = run("admm_adaptive", True, tol=1e-4)
    assert finished.proved and measure_slope(finished.model, True) <= 1e-4 * measure_slope(np.zeros(4), True)


RING = {"graph": dq.networks.ring(3), "speeds": SPEEDS, "work": dq.clock.Deadline(1.0)}


@pytest.mark.parametrize(
    ("name", "options"),
    [
        pytest.param("EF21", {}, marks=pytest.mark.compiled),
        ("qcmd", {"history": True, "penalty": 0.05}),
        ("psgd", {"iterates": True, "stepsize": 0.3}),
        ("GradientTracking", RING | {"link": dq.clock.PeerLink(1e3)}),
        ("dsgd", RING),
        ("async_dsgd", {"stepsize": 0.5}),
        ("dq_gd", {}),
    ],
)
def test_a_run_that_tol_ends_is_the_run_of_so_many_steps(name, options):
    stopped = run(name, tol=0.3, steps=50, record=("loss", "iterates"), **options)
    counted = run(name, steps=stopped.steps, record=("loss", "iterates"), **options)
    assert stopped.steps < 50
    np.testing.assert_equal(dataclasses.asdict(stopped), dataclasses.asdict(counted) | {"converged": True})


@pytest.mark.parametrize("name", ["gd", "dsgd", "prox_gd", "psgd"])
@pytest.mark.parametrize("limit", [{"steps": 3}, {"budget_bits": 2500}])
def test_a_limit_still_ends_the_run(name, limit):
    finished = run(name, tol=1e-9, **limit)
    assert finished.converged is False and finished.steps == run(name, **limit).steps


def test_a_long_run_of_a_users_method_is_judged_rarely():
    points = []

    def differentiate(x):
        points.append(x)
        return x - 1

    def step(self, problem, t, state, wire):
        return (state[0] - 0.005 * dq.transmit(wire, t, dq.problems.gradient(problem, state[0])),)

    problem = dq.problems.from_functions(lambda x: (x - 1) @ (x - 1) / 2, differentiate, dim=2)
    finished = dq.run(define_method(step), problem, tol=1e-4)
    needed = np.log(1e-4) / np.log(0.995)
    assert finished.converged and needed <= finished.steps <= 1.02 * needed + 1
    assert finished.gradients[-1] == finished.steps < len(points) < 1.2 * finished.steps


def test_a_field_of_a_users_class_keeps_the_name_tol():
    method = define_method(lambda self, problem, t, state, wire: (state[0] + self.tol,), tol=1.0)
    finished = dq.run(type(method), dq.problems.from_functions(np.sum, np.ones_like, 4), tol=0.5)
    assert finished.converged is None and finished.model.tolist() == [100.0] * 4


def test_tol_needs_a_positive_number_and_gradients():
    for tol in (0, -1.0, np.nan, "small"):
        with pytest.raises((TypeError, ValueError), match="^tol: "):
            run("gd", tol=tol)
    with pytest.raises(TypeError, match="tol: needs exact gradients"):
        dq.run("psgd", dq.problems.AbsoluteRegression.planted(dq.stream(0, "oracle"), 4, p=2), tol=0.1)

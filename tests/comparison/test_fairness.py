"""What makes a comparison fair by default: one problem per trial, the same tuning for all, and honest arrivals."""

import dataclasses
import random
import re
from typing import NamedTuple

import numpy as np
import pytest
from sklearn.datasets import load_breast_cancer, load_wine

import dqlab as dq

QUIET = {"trials": 1, "progress": False}
STEPS = {"unit": "steps", **QUIET}
TOP = dq.quantizers.TopK(2, dim=6)


def build_workers():
    return dq.problems.worker_least_squares([4.0, 2.0], 1.0, dq.stream(0, "problem"), n=6, spread=1.0)


def build_bowl(centre):
    return dq.problems.from_functions(lambda x: (x - centre) @ (x - centre) / 2, lambda x: x - centre, centre.size)


def draw_globally(stream):
    return build_bowl(np.random.normal(size=3) + random.random())  # noqa: NPY002


def test_a_problem_from_the_global_generators_is_the_same_for_all_entries_and_routes(tmp_path):
    entry = ("SGD", None, {"stepsize": 0.5})
    routes = [{}, {"backend": "sequential"}, {"backend": "threading", "jobs": 3}, {"store": tmp_path}]
    before = random.getstate()
    starts = []
    for how in routes:
        compared = dq.compare({"a": entry, "b": entry}, draw_globally, 5, unit="steps", metric="gap", trials=4, **how)
        by_trial = compared.sweep.frame.pivot(index="trial", columns="method", values="scale")
        starts += [by_trial["a"].tolist(), by_trial["b"].tolist()]
        assert compared.table()["left"].tolist() == pytest.approx([0.25**5] * 2)  # f* is that of the same problem
    assert all(one == starts[0] for one in starts) and len(set(starts[0])) == 4
    assert random.getstate() == before


@pytest.mark.parametrize("shared", [None, np.random.default_rng(0)])
def test_a_problem_that_ignores_the_stream_is_refused(shared):
    def draw(stream):
        return build_bowl(np.random.default_rng(shared).normal(size=3))

    with pytest.raises(ValueError, match="two different problems for one stream"):
        dq.compare(["GD", "SGD"], draw, 5, metric="loss", **STEPS)


def test_gradient_descent_is_tuned_like_its_rivals():
    X, y = load_breast_cancer(return_X_y=True)
    problem = dq.problems.DecentralisedLogistic.from_data((X - X.mean(0)) / X.std(0), 2.0 * y - 1, 4, 0.1)
    compared = dq.compare(["GD", "EF21", "DIANA"], problem, 40, **STEPS)
    assert compared.table()["steps to 0.001"].nunique() == 1 and compared.table()["steps to 0.001"].max() < 40
    assert len(set(compared.stepsizes.values())) == 1 and len(compared.stepsizes) == 3


def test_tuning_is_never_worse_than_the_default():
    problem = dq.problems.random_spectrum(30.0, dq.stream(0, "problem"), n=6)
    alone = dq.compare(["GD", "HB"], problem, 60, **STEPS)
    tuned = dq.compare(["GD", "HB", "SGD"], problem, 60, **STEPS)
    assert not alone.stepsizes and set(tuned.stepsizes) == {"GD", "HB", "SGD"}
    assert (tuned.table()["left"][["GD", "HB"]] <= alone.table()["left"][["GD", "HB"]] * (1 + 1e-6)).all()


def test_step_sizes_that_are_not_free_stay_untuned():
    problem = dq.problems.random_spectrum(5.0, dq.stream(0, "problem"), n=6)
    methods = {"DQ": ("dq_gd", dq.quantizers.UniformScalar(64, dim=6)), "ADMM": "admm_adaptive", "SGD": "SGD"}
    compared = dq.compare(methods, problem, 20, **STEPS)
    assert set(compared.stepsizes) == {"SGD"}
    assert "not tuned: DQ; ADMM." in repr(compared) and "not tuned: DQ, ADMM." in compared.words()


def build_unscaled(loss, scale):
    table = load_wine().data
    A, b = scale * table[:, 1:], table[:, 0]
    value, slope = {
        "squares": (lambda z: (z - b) ** 2 / 2, lambda z: z - b),
        "poisson": (lambda z: np.exp(z) - b * z + b * np.log(b) - b, lambda z: np.exp(z) - b),
        "huber": (
            lambda z: np.where(abs(z - b) < 1, (z - b) ** 2 / 2, abs(z - b) - 0.5),
            lambda z: (z - b).clip(-1, 1),
        ),
    }[loss]
    return dq.problems.from_functions(lambda x: value(A @ x).mean(), lambda x: A.T @ slope(A @ x) / len(b), 12)


@pytest.mark.filterwarnings("ignore:overflow", "ignore:invalid value")
@pytest.mark.parametrize("scale", [1e-8, 1.0, 1e4])
@pytest.mark.parametrize("loss", ["squares", "poisson", "huber"])
def test_without_a_constant_the_grid_follows_the_curvature(loss, scale):
    compared = dq.compare(["GD"], build_unscaled(loss, scale), 15, metric="loss", **STEPS)
    assert compared.table()["left"].item() < 0.5 and not compared.edges


@pytest.mark.parametrize("own_metric", [False, True])
def test_a_run_that_ends_worse_than_it_began_has_not_arrived(own_metric):
    curvatures = np.array([1, 2.1])
    problem = dq.problems.from_functions(lambda x: curvatures @ x**2 / 2, lambda x: curvatures * x, 2, minimiser=[0, 0])
    methods = {"unstable": ("gd", None, {"stepsize": 0.97}), "stable": ("gd", None, {"stepsize": 0.6})}
    scoring = {"metric": lambda x: -abs(x).sum(), "higher_is_better": True, "target": -1e-3} if own_metric else {}
    with pytest.warns(UserWarning, match="ended worse than it began.*'unstable'"):
        compared = dq.compare(methods, problem, 400, options={"x0": np.array([1, 1e-5])}, **scoring, **STEPS)
    assert compared.arrivals()["arrived"].to_dict() == {"stable": 1, "unstable": 0}
    assert compared.sweep.frame.set_index("method")["needed"]["unstable"] == np.inf


def test_a_run_that_leaves_an_accurate_start_has_not_arrived():
    problem = dq.problems.from_functions(lambda x: x @ x / 2, lambda x: x, 1, minimiser=[0.0])
    methods = {
        "far": ("gd", None, {"stepsize": 0.5, "x0": [1.0]}),
        "near": ("gd", None, {"stepsize": 3, "x0": [1e-4]}),
        "there": ("gd", None, {"stepsize": 0.5, "x0": [1e-4]}),
    }
    assert dq.compare(methods, problem, 11, **STEPS).arrivals()["arrived"].to_dict() == {
        "far": 1,
        "near": 0,
        "there": 1,
    }


@pytest.mark.parametrize("stay", [None, 3])
def test_a_solver_that_ends_because_it_has_converged_has_arrived(stay):
    def solver(problem, steps, seed):
        finished = dq.run("gd", problem, steps=min(steps, 1), stepsize=1.0)
        object.__setattr__(finished := dataclasses.replace(finished), "converged", True)
        return finished

    problem = dq.problems.from_functions(lambda x: (x[0] - 1) ** 2 / 2, lambda x: x - 1, 1, minimiser=[1.0])
    table = dq.compare([solver], problem, 100, stay=stay, **STEPS).table()
    assert table["steps to 0.001"].item() == 1 and not {"unconfirmed", "spent"} & set(table)


def test_the_quantizer_serves_the_entries_that_take_one_and_name_none():
    methods = {
        "GD": "GD",
        "power": "PowerSGD",
        "name": "EF21",
        "table": {"method": "EF21"},
        "own": ("EF21", dq.quantizers.Float32(6)),
        "tuned": ("EF21", None, {"tune": {"quantizer": [dq.quantizers.Float16(6)]}}),
    }
    compared = dq.compare(methods, build_workers(), 3, quantizer=TOP, options={"stepsize": 0.1}, **STEPS)
    assert {name for name, entry in compared.entries.items() if entry.quantizer == TOP} == {"name", "table"}
    rates = compared.sweep.frame.set_index("method")["bits_per_coordinate"]
    assert rates[["GD", "own", "name"]].tolist() == pytest.approx([64, 32, dq.quantizers.nbits(TOP) / 6])


def test_a_list_keeps_its_names_with_a_quantizer():
    compared = dq.compare(["GD", "EF21"], build_workers(), 3, quantizer=TOP, options={"stepsize": 0.1}, **STEPS)
    assert list(compared.entries) == ["GD", "EF21"] and "TopK" in compared.code()


@pytest.mark.parametrize("describe", [str, lambda name: {"method": name}])
def test_the_papers_names_take_the_quantizer(describe):
    X = dq.stream(0, "rows").standard_normal((40, 6))
    problem = dq.problems.DecentralisedLogistic.from_data(X, np.sign(X[:, 0]), 2, 0.1)
    methods = {name: describe(name) for name in ("QCMD", "QRDA adagrad")}
    options = {"penalty": 0.01, "batch": 4, "stepsize": 0.3}
    ternary = dq.quantizers.TernGrad(6)
    compared = dq.compare(methods, problem, 20, quantizer=ternary, options=options, **STEPS)
    assert compared.metric == "gap" and (compared.sweep.frame["bits_per_coordinate"] < 16).all()


def test_a_quantizer_that_serves_nobody_or_stands_for_the_problem_is_refused():
    with pytest.raises(ValueError, match="quantizer: every entry"):
        dq.compare(["GD"], build_workers(), 3, quantizer=TOP, **STEPS)
    with pytest.raises(TypeError, match="problem: got a quantizer"):
        dq.compare(["EF21"], TOP, 3, **STEPS)


def test_a_quantizer_that_can_be_called_is_no_factory():
    @dq.quantizer(compiled=False)
    class Sign(NamedTuple):
        dim: int

        def encode(self, u, scale, rng, shared):
            return (u > 0).astype(np.int64)

        def decode(self, codes, scale, shared):
            return (2.0 * codes - 1) * scale

        def alphabet(self):
            return 2

        def __call__(self, x):
            raise AssertionError("called as a factory")

    measured = dq.distortion({"instance": Sign(8), "class": Sign}, np.arange(1.0, 9.0), trials=2, progress=False)
    assert len(measured.table()) == 2


def test_a_printed_comparison_is_narrow_and_tells_exact_messages_from_compressed_ones():
    methods = {
        "a name that is far too long for any table " * 3: ("EF21", TOP, {"stepsize": "theory", "multiplier": [1, 2]}),
        "rare": ("ProxSkip", None, {"stepsize": 0.1, "chance": 0.3}),
        "some": ("EF21", None, {"stepsize": 0.1, "participants": 1}),
    }
    compared = dq.compare(methods, build_workers(), 30, unit="steps", metric=["gap", "loss"], trials=3, progress=False)
    text = repr(compared)
    assert max(map(len, text.splitlines())) <= 100
    assert all(
        heading in text for heading in ("Bits sent per coordinate", "Relative error", "Final gap", "Steps to 0.001")
    )
    assert not re.search(r"\b(left|identical|nan|inf)\b", text)
    assert re.search(r"^rare +64 ", text, re.M) and re.search(r"^some +64 ", text, re.M)

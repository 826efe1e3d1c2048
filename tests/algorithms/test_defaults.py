"""What `dq.run` chooses: it lowers the loss of tables that did not choose it, and the printed run shows it.

The constants of `dqlab.algorithms.defaults` were chosen on Gaussian data and on breast_cancer. One rule was not:
PowerSGD's step size got its factor for the rank after it had failed on the table docstrings.
"""

import functools
import pickle
import warnings
from typing import NamedTuple

import numpy as np
import pytest
import sklearn.datasets

import dqlab as dq
from dqlab.algorithms import METHODS, Traits
from dqlab.algorithms._engine.traits import read_traits
from dqlab.problems import LeastSquares, Logistic
from dqlab.quantizers import Eden, RandK, TopK, UniformScalar
from tests.support.plain import define_method, uncompiled  # noqa: F401

X = dq.stream(0, "rows").standard_normal((80, 6))
Y = X[:, 0] - X[:, 1] + dq.stream(0, "noise").standard_normal(80) > 0
PROBLEM = Logistic(X, Y, ridge=0.05, workers=4)
WITH_DEFAULTS = [name for name, method in METHODS.items() if name == method.__name__ and read_traits(method).defaults]
USUAL = ("EF21", "qrda", "quantimed_dsgd", "dq_gd")  # the others are left to the exhaustive suite


def standardise(rows):
    return (rows - rows.mean(axis=0)) / np.maximum(rows.std(axis=0), 1e-12)


@functools.cache
def load_tables():
    """Five tables with two classes each. One has raw columns, one is sorted by class, and one is wide."""
    wine, iris, digits = sklearn.datasets.load_wine(), sklearn.datasets.load_iris(), sklearn.datasets.load_digits()
    exercise = sklearn.datasets.load_linnerud()
    texts = dq.data.load("docstrings")
    words = texts.X[::20][:400]
    frequent = np.argsort(-np.asarray((words != 0).sum(axis=0)).ravel(), kind="stable")[:200]
    return {
        "wine": (standardise(wine.data)[:176], wine.target[:176] == 1),
        "iris, raw": (iris.data[:148], iris.target[:148] == 2),
        "digits": (digits.data[:600] / 16, digits.target[:600] % 2 == 0),
        "linnerud": (standardise(exercise.data), exercise.target[:, 1] > 35),
        "docstrings": (words[:, frequent].toarray(), texts.y[::20][:400] == texts.y[0]),
    }


@functools.cache
def build_problem(table, workers):
    return Logistic(*load_tables()[table], ridge=0.01, workers=workers)


def measure_gap(run, problem):
    """The fraction of the initial gap that is left."""
    least = dq.problems.value(problem, problem.minimiser)
    return (run.loss[-1] - least) / (run.loss[0] - least)


@pytest.mark.compiled
@pytest.mark.parametrize(
    "name",
    [pytest.param(name, marks=[pytest.mark.exhaustive] * (name not in USUAL)) for name in (*WITH_DEFAULTS, "SimQ+")],
)
def test_a_default_lowers_the_loss_of_five_other_tables(name):
    traits = read_traits(dq.algorithms.names.find_method(name))
    options = {} if traits.quantizer == "none" else {"bits": 4}
    if traits.quantizer == "ranges" and "bits" not in traits.defaults:  # they have none, since 4 fail on raw columns
        options["bits"] = 30
    if traits.setting == "oracle":  # as many messages as the others send; after 200, raw iris is still noise
        options["steps"] = 800
    if traits.setting == "graph":
        options["graph"] = dq.networks.ring(4)
    for table in load_tables():
        problem = build_problem(table, None if traits.setting == "one worker" else 4)
        run = dq.run(name, problem, **options)
        assert measure_gap(run, problem) < (1 if name == "MajorityVote" else 0.9), (table, run)  # votes stall if sorted


@pytest.mark.parametrize("name", ["SGD", "EF21", "WorkerDQGD", "LocalSGD", "QRDA", "QuanTimed-DSGD"])
def test_the_defaults_work_on_minibatches_and_on_a_sum_of_squares(name):
    sampled = dq.run(name, PROBLEM, bits=4, batch_size=5)
    assert measure_gap(sampled, PROBLEM) < 0.5
    squares = LeastSquares(100 * X, X @ np.arange(6.0) + 3, intercept=True, workers=4)
    assert measure_gap(dq.run(name, squares, bits=4, steps=50), squares) < 0.5


@pytest.mark.parametrize(
    ("name", "short", "quantizer", "long"),
    [
        ("EF21", {"bits": 3}, Eden(3, 6, unbiased=False), {"stepsize": "theory"}),
        ("DIANA", {"bits": 2, "lr": 0.1}, Eden(2, 6), {"stepsize": 0.1}),
        ("SGD", {"learning_rate": 0.1, "batch_size": 3}, None, {"stepsize": 0.1, "batch": 3}),
        ("EF21 adaptive", {"bits": 2}, None, {"rate": 2}),
        (
            "DSGD",
            {"network": dq.networks.ring(4), "lr": 0.1},
            None,
            {"mixing": dq.networks.metropolis_weights(dq.networks.ring(4)), "stepsize": 0.1, "batch": "full"},
        ),
    ],
)
def test_a_short_call_gives_the_numbers_of_the_long_one(name, short, quantizer, long):
    run = dq.run(name, PROBLEM, steps=10, **short)
    expected = dq.run(name, PROBLEM, quantizer, steps=10, **long)
    assert np.array_equal(run.final, expected.final) and np.array_equal(run.bits_up, expected.bits_up)


def test_a_quantizer_gets_the_dimension_wherever_a_method_takes_one():
    alone = Logistic(X, Y, ridge=0.05)
    direct = dq.algorithms.dq_gd(alone, UniformScalar(16), steps=5)
    assert np.array_equal(direct.final, dq.run("DQ-GD", alone, bits=4, steps=5).final)
    both = dq.run("EF21", PROBLEM, [TopK(2)] * 4, downlink=TopK(3), steps=5)
    assert np.array_equal(both.final, dq.run("EF21", PROBLEM, TopK(2, 6), downlink=TopK(3, 6), steps=5).final)
    assert dq.algorithms.prescribe("EF21", PROBLEM, TopK(2)) == dq.algorithms.prescribe("EF21", PROBLEM, TopK(2, 6))


def test_a_quantizer_in_a_field_gets_the_dimension_too():
    def step(self, problem, t, state, wire):
        return (state[0] - dq.transmit(wire, t, dq.problems.worker_gradient(problem, 0, state[0]), 0, via=self.second),)

    method = define_method(step, second=TopK(2))
    assert np.count_nonzero(dq.run(method, PROBLEM, steps=1).final) == 2
    assert np.count_nonzero(dq.run(type(method), PROBLEM, second=TopK(3), steps=1).final) == 3


def test_a_run_shows_what_was_chosen_also_from_a_file(tmp_path):
    run = dq.run("QuanTimed-DSGD", PROBLEM, steps=5)
    assert list(run.chosen) == ["bits", "quantizer", "graph", "batch", "epsilon", "stepsize"]
    assert f"stepsize={run.stepsize:.3g}" in repr(run) and "without a deadline" in repr(run)
    assert (
        repr(dq.algorithms.Run.open(run.save(tmp_path / "run"))) == repr(pickle.loads(pickle.dumps(run))) == repr(run)
    )
    assert not dq.run("EF21", PROBLEM, TopK(2), stepsize=0.1, steps=5).chosen


def test_with_mixing_quantimed_keeps_the_step_sizes_of_its_theorem():
    mixing = dq.networks.metropolis_weights(dq.networks.ring(4))
    run = dq.run("QuanTimed-DSGD", PROBLEM, dq.quantizers.Grid(0.01, 6, 10), mixing=mixing, batch=5, steps=20)
    assert (run.stepsize, run.epsilon) == dq.algorithms.convex_schedule(20, 0.45)


@pytest.mark.parametrize("bits", [1, 2.5, 4])
def test_simq_plus_sends_one_message_per_step_that_fills_the_rate(bits):
    run = dq.run("SimQ+", PROBLEM, bits=bits, steps=10)
    assert run.messages[-1] == 10
    assert (bits - 0.5) * 6 <= run.bits_up[-1] / 10 <= bits * 6
    assert run.loss[-1] == pytest.approx(dq.problems.value(PROBLEM, run.average))
    assert np.isnan(run.samples[-1])  # and not 10, as if a gradient were one sample


def test_a_problem_that_knows_only_its_constants_gets_a_radius_and_a_distance():
    own = dq.problems.from_functions(lambda x: (x - 1) @ (x - 1), lambda x: 2 * (x - 1), 4, L=3.0, mu=1.0)
    assert dq.run("DQ-GD", own, steps=60).final == pytest.approx(np.ones(4))
    averaged = dq.run("SimQ+", own, bits=4)
    assert averaged.chosen["radius"] == "4" and averaged.loss[-1] < 0.1 * averaged.loss[0]


@pytest.mark.parametrize("name", ["WorkerDQGD", "SimQ+", "QuanTimed-DSGD", "QCMD"])
def test_a_method_of_each_paper_needs_only_its_name_and_the_workers_smoothness(name):
    known = Logistic(*load_tables()["wine"], ridge=0.01, intercept=True, workers=4)
    parts = range(4)
    blind = dq.problems.from_functions(
        [functools.partial(dq.problems.worker_value, known, k) for k in parts],
        [functools.partial(dq.problems.worker_gradient, known, k) for k in parts],
        known.dim,
        L=dq.problems.worker_smoothness(known),
    )
    run = dq.run(name, blind)
    assert measure_gap(run, known) < 0.5
    assert run.bits_up[-1] < 8 * known.dim * run.messages[-1]


@pytest.mark.parametrize("options", [{"ridge": 0.02, "intercept": True}, {"intercept": True}, {}])
def test_gd_steps_by_one_over_L_without_mu_and_says_so(options):
    problem = Logistic(X, Y, workers=4, **options)
    with warnings.catch_warnings(action="error", category=UserWarning):
        exact, quantized = dq.run("GD", problem), dq.run("WorkerDQGD", problem, bits=2)
    assert exact.stepsize == pytest.approx(1 / problem.L) and f"stepsize={exact.stepsize:.3g}" in repr(exact)
    assert max(measure_gap(exact, problem), measure_gap(quantized, problem)) < 1e-3
    assert not dq.run("GD", PROBLEM, steps=1).chosen


@pytest.mark.parametrize("name", ["DQ-GD", "AGD", "DQ-HB", "dq_momentum", "ADMM", "ProxSkip", "LoCoDL", "ADIANA"])
def test_a_method_that_needs_mu_names_the_cause(name):
    for problem, cause in [
        (Logistic(X, Y, ridge=0.02, intercept=True, workers=4), "the intercept has no penalty"),
        (Logistic(X, Y, workers=4), "a logistic regression without a ridge"),
        (LeastSquares(np.c_[X, X[:, 0]], X[:, 1] ** 2, workers=4), "dependent columns"),
    ]:
        with pytest.raises(ValueError, match=f"needs mu > 0, but {cause}"):
            dq.run(name, problem, **({} if name == "AGD" else {"bits": 4}))


@pytest.mark.parametrize("name", ["GD", "WorkerDQGD", "SimQ+", "DSGD", "QCMD"])
def test_a_run_of_the_default_length_says_if_it_ends_far_from_the_minimum(name, tmp_path):
    raw = Logistic(np.c_[X, 1e4 * X[:, 2] ** 2], Y, ridge=0.05, l1=0.01 * (name == "QCMD"), workers=4)
    least = dq.problems.value(raw, raw.minimiser)
    with pytest.warns(UserWarning, match=f"far from the minimum {least:.4g}; .* standardise") as caught:
        run = dq.run(name, raw)
    assert f"the loss is {run.loss[-1]:.4g}" in str(caught[-1].message)
    assert "far from the minimum" in repr(dq.algorithms.Run.open(run.save(tmp_path / "run")))
    with warnings.catch_warnings(action="error", category=UserWarning):
        dq.run(name, raw, steps=200)
        dq.run(name, PROBLEM)


def test_a_run_that_nears_a_minimum_of_zero_is_silent_and_one_that_misses_tol_is_not():
    problem = LeastSquares(X, X @ np.arange(6.0))
    with warnings.catch_warnings(action="error", category=UserWarning):
        assert dq.run("GD", problem, stepsize=0.05 / problem.L).loss[-1] > 1e-9
    with pytest.warns(UserWarning, match="default of 10,000 steps the gradient is above tol"):
        dq.run("GD", problem, stepsize=1e-6 / problem.L, tol=1e-3, record=100)


def test_a_users_method_declares_its_quantizer_and_keeps_its_own_words():
    class Descent(NamedTuple):
        stepsize: float
        lr: float = 1.0

        def first(self, problem, x0):
            return (x0,)

        def step(self, problem, t, state, wire):
            slope = dq.problems.worker_gradient(problem, 0, state[0])
            return (state[0] - self.lr * self.stepsize * dq.transmit(wire, t, slope, 0),)

    alone = Logistic(X, Y, ridge=0.05)
    dq.method(Descent, compiled=False)
    with pytest.raises(TypeError, match="bits: Descent does not declare"):
        dq.run(Descent, alone, bits=4, stepsize=0.1)
    dq.method(Descent, compiled=False, traits=Traits(quantizer="unbiased", defaults={"stepsize": "theory"}))
    assert dq.run(Descent, alone, bits=4).final == pytest.approx(dq.run("SGD", alone, bits=4).final)
    assert not dq.run(Descent, alone, lr=0.0, steps=5).final.any()


@pytest.mark.parametrize(
    ("name", "quantizer", "options", "message"),
    [
        ("EF21", TopK(2), {"bits": 4}, "bits: .* only one"),
        ("ADMM adaptive", None, {"bits": 4, "rate": 1}, "bits: .* only one"),
        ("GD", None, {"bits": 4}, "bits: GD has no choice"),
        ("QRDA", None, {"bits": 1}, "bits: expected at least 2"),
        ("DQ-GD", None, {"bits": 2.5}, "bits: expected an integer"),
        ("EF21", None, {"bits": "4"}, "bits: expected a number"),
        ("SimQ+", None, {"bits": 0.1}, "bits: 0.1 per coordinate do not pay"),
        ("EF21", None, {"lr": 0.1, "stepsize": 0.1}, "lr: is another word for stepsize"),
        ("QRDA", None, {"graph": dq.networks.ring(4)}, "graph: QRDA has a server"),
        ("DSGD", None, {"graph": dq.networks.ring(5)}, "expected 4 nodes"),
        ("SGD", UniformScalar(16), {}, "stepsize: SGD needs one .* declares no"),
        ("DIANA", RandK(2, dim=5), {}, "quantizer: expected a quantizer of dimension 6"),
        ("DiLoCo", None, {"local_steps": 2}, "needs stepsize"),
    ],
)
def test_what_has_no_single_meaning_is_refused(name, quantizer, options, message):
    with pytest.raises((TypeError, ValueError), match=message):
        dq.run(name, PROBLEM, quantizer, **options)


@pytest.mark.parametrize("name", ["GD", "AGD", "HB"])
def test_workers_do_not_slow_down_the_exact_rivals(name):
    X = dq.stream(0, "rows").standard_t(3, (90, 6))
    alone, shared = (dq.problems.Logistic(X, X[:, 0] > X[:, 1], ridge=0.02, workers=count) for count in (None, 3))
    np.testing.assert_allclose(dq.run(name, shared, steps=30).loss, dq.run(name, alone, steps=30).loss, rtol=1e-9)


@pytest.mark.parametrize("workers", [3, 4])
def test_the_default_step_on_single_samples_allows_for_the_longest_row(workers):
    X = dq.stream(0, "rows").standard_t(3, (90, 6))
    y = X[:, 0] > X[:, 1]
    by_rows = dq.problems.DecentralisedLogistic.from_data(X, y, workers, 0.02)
    problem = dq.problems.Logistic(X, y, ridge=0.02, workers=workers)
    assert problem.L < by_rows.L / 10
    assert dq.run("SGD", problem, batch=1, steps=1).stepsize == pytest.approx(1 / (2 * by_rows.L))

"""The default of `admm_adaptive`: it solves hard problems, knows whether it has, and refuses what it cannot solve."""

import itertools
import math
import tracemalloc
import warnings
from typing import NamedTuple

import numpy as np
import pytest
from sklearn.linear_model import Lasso

import dqlab as dq
from dqlab.algorithms import admm_adaptive
from dqlab.algorithms.admm._links import exact, lasso, signs, springs, symbols
from dqlab.experiments._total_bits import tuning
from tests.support import zoo

pytestmark = pytest.mark.filterwarnings("error")
CASES = zoo.list_first() | zoo.list_second()
POISSON = CASES["poisson"]
WITH_LBFGS = [("admm_adaptive", {}), ("admm_adaptive", {"stepsize": 1.0}), ("ADMM", {"stepsize": 1.0})]


@pytest.mark.parametrize("name", CASES)
def test_it_finds_the_minimum_and_says_so(name):
    case = CASES[name]
    run = admm_adaptive(case.problem, record=(), **case.options)
    assert run.converged
    assert case.measure_error(case.evaluate(run.final)) < (1e-5 if "float32" in name else zoo.SOLVED)


def test_a_huge_intercept_does_not_blur_the_other_weights():
    Z, score = zoo.draw_columns(np.random.default_rng(0), 200, 3, 0.3)
    run = admm_adaptive(zoo.regress("squares", Z, 1e9 + score).problem)
    np.testing.assert_allclose(run.final[1:], np.linalg.lstsq(Z, score)[0][1:], atol=1e-3)


@pytest.mark.parametrize("columns", [1, 3])
@pytest.mark.parametrize("mean", [1e5, 1.7e9, 1e12])
def test_a_column_with_a_huge_mean_is_used_or_the_run_warns(mean, columns, recwarn):
    Z, score = zoo.draw_columns(np.random.default_rng(0), 200, columns, 0.3)
    y = score + Z[:, 1] + np.random.default_rng(1).normal(size=200)
    run = admm_adaptive(zoo.regress("squares", Z + mean * (np.arange(columns + 1) == 1), y, workers=2).problem)
    is_solved = zoo.regress("squares", Z, y).measure_error(run.loss[-1]) < 1e-6
    assert is_solved if run.converged else (mean > 1e7 and len(recwarn) == 1)


def test_the_springs_follow_a_curvature_that_falls_by_seventeen_powers_of_ten():
    assert admm_adaptive(CASES["collapsing curvature"].problem).final == pytest.approx(41)


def test_an_empty_column_keeps_its_weight():
    Z, score = zoo.draw_columns(np.random.default_rng(0), 200, 3, 0.3)
    run = admm_adaptive(zoo.regress("squares", np.c_[Z, np.zeros((200, 2))], score).problem, x0=np.arange(6.0) - 4)
    assert run.converged and run.final[4:].tolist() == [0, 1]


@pytest.mark.parametrize(("name", "options"), WITH_LBFGS)
def test_a_loss_may_raise_at_trial_points_but_not_at_the_start(name, options):
    def value(x):
        return 1000 * x[0] - math.log(x[0])

    problem = dq.problems.from_functions(value, lambda x: 1000 - math.exp(-math.log(x[0])), 1)
    with warnings.catch_warnings(record=True, action="always"):  # a fixed rho is slow here
        run = dq.run(name, problem, x0=[1.0], record=(), **options)
    assert options or run.final == pytest.approx(1e-3)
    with pytest.raises(ValueError, match=r"positive|math domain"):
        dq.run(name, problem, x0=[-1.0], record=(), **options)


def test_steps_fix_the_length_and_a_shorter_run_is_the_beginning():
    free = admm_adaptive(POISSON.problem, record="iterates")
    long = dq.run("admm_adaptive", POISSON.problem, steps=free.steps + 50, record="iterates")
    short = admm_adaptive(POISSON.problem, steps=free.steps - 1, record="iterates")
    assert (free.converged, long.converged, short.converged) == (True, True, False)
    assert long.steps == free.steps + 50 and dq.run("admm_adaptive", POISSON.problem).steps == free.steps < 200
    np.testing.assert_array_equal(long.iterates[: free.steps + 1], free.iterates)
    np.testing.assert_array_equal(free.iterates[:-1], short.iterates)
    for cost in ("bits_up", "bits_down", "messages", "gradients", "rounds"):
        assert getattr(long, cost)[-1] == getattr(free, cost)[-1]


def test_a_budget_or_convergence_ends_the_run():
    free = admm_adaptive(POISSON.problem)
    for budget, steps in [(1e15, free.steps), (free.bits[-1], free.steps), (free.bits[-1] - 1, free.steps - 1)]:
        run = dq.run("admm_adaptive", POISSON.problem, budget_bits=budget, record=[10, 5000])
        assert (run.steps, run.converged) == (steps, steps == free.steps)


def test_the_verdict_is_saved(tmp_path):
    for steps, verdict in [(None, True), (30, False)]:
        run = admm_adaptive(POISSON.problem, steps=steps)
        assert dq.algorithms.Run.open(run.save(tmp_path / "run")).converged is verdict
    assert dq.run("SGD", POISSON.problem, stepsize=1e-3, steps=2).converged is None


@pytest.mark.parametrize(
    ("value", "gradient", "cause"),
    [
        (np.sum, np.ones_like, r"keeps falling as the weights x\[0\] and x\[1\] grow"),
        (lambda x: (x - 1) @ (x - 1), lambda x: 2 * (1 - x), "gradient is continuous and belongs to the loss"),
    ],
    ids=["unbounded", "wrong sign"],
)
def test_a_failure_is_explained_and_ends_no_higher_than_the_start(value, gradient, cause):
    with pytest.warns(UserWarning, match=f"^problem: the run has not converged.*{cause}"):
        run = admm_adaptive(dq.problems.from_functions([value] * 2, [gradient] * 2, 2))
    assert run.steps < 500 and run.converged is False and run.loss[-1] <= run.loss[0] + 1e-12


@pytest.mark.parametrize("fails", ["value", "gradient"])
def test_an_error_of_the_users_own_reaches_the_user(fails):
    calls = itertools.count()

    def log(function, name):
        def logged(x):
            if name == fails and next(calls) > 150:
                raise ValueError("I/O operation on closed file")
            return function(x)

        return logged

    values = [log(function, "value") for function in POISSON.values]
    gradients = [log(function, "gradient") for function in POISSON.gradients]
    with pytest.raises(ValueError, match="closed file"):
        admm_adaptive(dq.problems.from_functions(values, gradients, POISSON.dim), record=())


def test_a_run_that_is_cut_short_above_its_start_warns():
    case = CASES["start at the minimiser"]
    with pytest.warns(UserWarning, match="^steps: the run was cut short at a higher loss"):
        admm_adaptive(case.problem, steps=4, record=(), **case.options)


@pytest.mark.parametrize("stepsize", [0.02, 1.0, 5.0, 50.0])
@pytest.mark.parametrize("name", ["ADMM", "admm_adaptive"])
def test_a_fixed_rho_finds_the_minimum_or_warns(name, stepsize, recwarn):
    run = dq.run(name, POISSON.problem, stepsize=stepsize)
    assert [one.category for one in recwarn] in ([], [UserWarning])
    assert recwarn or POISSON.measure_error(run.loss[-1]) < 1e-6
    assert stepsize > 0.02 or not recwarn


def test_a_fixed_rho_that_crawls_on_raw_columns_warns():
    with pytest.warns(UserWarning, match="the run (is slow|stalled)"):
        dq.run("ADMM", CASES["raw wine"].problem, stepsize=0.015)


@pytest.mark.parametrize(("name", "options"), WITH_LBFGS)
def test_a_lone_worker_at_the_minimiser_has_not_stalled(name, options):
    rows = np.random.default_rng(0).normal(size=(100, 6))
    problem = dq.problems.DecentralisedLogistic.from_data(rows, np.sign(rows[:, 0]), 1, 0.01)
    assert dq.run(name, problem, steps=200, x0=problem.minimiser, **options).distance[-1] < 1e-9


@pytest.mark.parametrize(("name", "options"), WITH_LBFGS)
def test_a_random_gradient_is_refused_but_not_varying_rounding(name, options):
    rng = np.random.default_rng(0)

    def build_problem(noise):
        return dq.problems.from_functions(lambda x: (x - 1) @ (x - 1) / 2, lambda x: x - 1 + noise * rng.random(3), 3)

    with pytest.raises(ValueError, match=r"differs between two calls.*stochastic_gradient.*batch"):
        dq.run(name, build_problem(0.1), **options)
    assert dq.run(name, build_problem(1e-15), x0=np.ones(3), **options).final == pytest.approx(1)


@dq.problem(compiled=False)
class WithoutValues(NamedTuple):
    workers: int = 2
    dim: int = 3

    def value(self, x):
        return (x - 0.5) @ (x - 0.5) / 2

    def worker_gradient(self, k, x):
        return x - k


@pytest.mark.parametrize(("name", "options"), WITH_LBFGS)
def test_a_problem_without_the_workers_values_is_refused(name, options):
    with pytest.raises(TypeError, match=r"^problem: WithoutValues has no worker_value"):
        dq.run(name, WithoutValues(), **options)
    run = dq.run(name, WithoutValues(), stepsize=1.0, local_steps=2, local_stepsize=0.5, relaxation=0.5)
    assert run.final == pytest.approx(0.5)


@pytest.mark.parametrize(("name", "options"), WITH_LBFGS)
def test_a_start_outside_the_domain_is_refused(name, options):
    with pytest.raises(ValueError, match=r"^problem: .*not finite at the start"):
        dq.run(name, CASES["barrier"].problem, x0=np.full(6, 1e3), **options)


def test_admm_asks_only_for_what_it_needs():
    with pytest.raises(ValueError, match=r"give a number for stepsize$"):
        dq.run("ADMM", POISSON.problem)


def test_a_problem_without_workers_is_one_worker():
    problem = dq.problems.random_spectrum(100.0, dq.stream(0, "problem"), n=8)
    run = admm_adaptive(problem)
    assert run.converged and run.distance[-1] < 1e-6 * run.distance[0]


@pytest.mark.parametrize(
    ("name", "options"), [("admm_adaptive", {"participants": 1}), ("ef21_adaptive", {"stepsize": 0.1})]
)
def test_memory_does_not_grow_with_steps_times_workers(name, options):
    rng = np.random.default_rng(0)
    problem = dq.problems.DecentralisedLogistic.from_data(rng.normal(size=(600, 4)), rng.choice([-1, 1], 600), 300, 0.1)
    peaks = []
    for steps in (100, 100, 1100):
        tracemalloc.start()
        dq.run(name, problem, steps=steps, record=(), **options)
        peaks.append(tracemalloc.get_traced_memory()[1])
        tracemalloc.stop()
    assert (peaks[2] - peaks[1]) / 1000 < 300 * 8 / 4


@pytest.mark.parametrize(("dim", "workers"), [(100_001, 4), (784, 32), (25_311, 32), (128, 10_000)])
def test_the_springs_take_linear_memory(dim, workers):
    blocks, rows, width = springs.choose_shape(dim, workers)
    assert dim <= blocks * width < dim + blocks and workers * dim * rows <= max(2**22, workers * dim)


@pytest.mark.parametrize(("table", "limit"), [("breast_cancer", 80), ("wine", 90), ("diabetes", 100)])
def test_six_digits_take_few_bits_in_both_directions_for_many_workers(table, limit):
    """The median of only three seeds may be a tenth above the limit."""
    workers = 32
    problem, _ = tuning.build_problem(table, workers)
    totals = []
    for seed in range(3):
        run = admm_adaptive(problem, seed=seed, steps=45)
        arrival = np.flatnonzero(run.distance > 1e-6 * run.distance[0]).max() + 1
        totals.append((run.bits_up[arrival] / workers + run.bits_down[arrival]) / problem.dim)
    assert np.median(totals) < 1.1 * limit


@pytest.mark.parametrize("penalty", [0.0, 0.02])
def test_diagonal_springs_solve_a_wide_model(penalty, monkeypatch):
    monkeypatch.setattr(springs, "MOST_ENTRIES", 1)
    Z, score = zoo.draw_columns(np.random.default_rng(0), 600, 139, 0.0)
    case = zoo.regress("squares", Z, score + np.sin(7 * score), ridge=0.1, **({"penalty": penalty} if penalty else {}))
    run = admm_adaptive(case.problem, record=(), **case.options)
    assert run.converged and case.measure_error(case.evaluate(run.final)) < 1e-12
    assert (run.final == 0).any() == (penalty > 0)


def test_a_comparison_leaves_the_default_untuned():
    problem, _ = tuning.build_problem("wine")
    entries = {"springs": {"method": "admm_adaptive", "stepsize": "adaptive"}}
    options = {"unit": "steps", "trials": 1, "stepsizes": [1e-9, 1e-8], "metric": "distance", "progress": False}
    assert dq.compare(entries, problem, 100, **options).table()["left"].item() < 1e-8


@pytest.mark.parametrize(("width", "count"), list(itertools.product([1, 5, 70], [1, 5, 12, 70])))
def test_a_message_decodes_to_a_better_estimate_than_none(width, count):
    rng = np.random.default_rng(width)
    rotation = exact.draw_rotation(1, width)
    np.testing.assert_allclose(rotation @ rotation.T, np.eye(width), atol=1e-10)
    code = signs.Code(np.tile(rotation, (2, 1)), count, min(4, width // 2), 1.5, 1.2, 0.6)
    for key, size in enumerate([1e-100, 1.0, 1e100]):
        correction = size * rng.normal(size=(3, width)) * [[1], [0], [1]]
        bits = signs.write_correction(code, key, np.ones(3), correction, key == 1)
        decoded = np.zeros(correction.shape)
        assert signs.read_correction(code, key, bits, np.ones(3), decoded) == (bits.size, key == 1)
        limit = 0.7 if count >= width else 1.0
        assert np.linalg.norm(decoded - correction) < limit * np.linalg.norm(correction) and not decoded[1].any()


@pytest.mark.parametrize("seed", range(5))
def test_the_small_lasso_equals_that_of_scikit_learn(seed):
    rng = np.random.default_rng(seed)
    A = (rng.normal(size=(40, 9)) + 2 * rng.normal(size=(40, 1))) * np.geomspace(0.1, 100, 9)
    b = rng.normal(size=40)
    x = rng.normal(size=9)
    found = lasso.solve_lasso(A.T @ A / 40, A.T @ (A @ x - b) / 40, x, np.full(9, 0.1))
    np.testing.assert_allclose(found, Lasso(0.1, fit_intercept=False, tol=1e-14, max_iter=10**5).fit(A, b).coef_, 1e-6)


def test_the_median_and_the_senders_equal_their_definitions():
    rng = np.random.default_rng(0)
    for size in range(1, 40):
        values = rng.integers(1, 9, size).astype(float)
        assert exact.find_median(np.r_[0, values, 0]) == np.sort(values)[size // 2]
    draws = np.array([exact.draw_senders(key, 5, 2) for key in range(4000)])
    assert (draws[:, 0] < draws[:, 1]).all()
    np.testing.assert_allclose(np.bincount(draws.ravel()) / 4000, 0.4, atol=0.03)


@pytest.mark.parametrize("size", [1, 3, 6, 30])
def test_the_exact_solvers_equal_those_of_numpy(size):
    rng = np.random.default_rng(size)
    rows = rng.normal(size=(size + 2, size)) * 10 ** rng.uniform(-5, 5, size)
    gram = np.zeros((size, size))
    exact.add_gram(rows, gram)
    np.testing.assert_allclose(gram, np.tril(rows.T @ rows), rtol=1e-9)
    x = rng.normal(size=size) / np.linalg.norm(rows, axis=0)
    found = rows.T @ rows @ x
    exact.solve_in_place(gram, np.arange(size), found)
    np.testing.assert_allclose(found, x, rtol=1e-7)
    duals = exact.find_duals(rows[:size], 1 / np.linalg.norm(rows, axis=0))
    np.testing.assert_allclose(duals @ rows[:size].T, np.eye(size), atol=1e-9)


@pytest.mark.parametrize("values", [[], [0], [0, 1, -1, 5], [-(2**56), 2**56, 0], list(range(-99, 900, 7))], ids=len)
def test_a_list_of_integers_comes_back(values):
    bits = symbols.write_list(np.array(values, np.int64))
    found, used = symbols.read_list(bits, 0)
    assert (found.tolist(), used) == (values, bits.size)

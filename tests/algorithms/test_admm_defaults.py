"""Both forms of ADMM as users call them: without tuning, on their own functions, and with options that go wrong."""

import _thread
import signal
import threading
import warnings

import numpy as np
import pytest
from scipy.optimize import rosen, rosen_der
from sklearn.linear_model import Lasso

import dqlab as dq
from dqlab.algorithms import admm_adaptive
from dqlab.algorithms.admm._local import lbfgs, local_problems
from dqlab.experiments._total_bits import tuning

pytestmark = pytest.mark.filterwarnings("error")
BOTH = ["ADMM", "admm_adaptive"]


def build_quadratics(curvatures, seed=0, height=1.0, width=1.0, dtype=np.float64, **constants):
    """A worker per row of curvatures, each with its own axes; and the minimiser."""
    rng = np.random.default_rng(seed)
    count, dim = np.shape(curvatures)
    axes = np.linalg.qr(rng.normal(size=(count, dim, dim)))[0]
    H = height * np.einsum("kij,kj,klj->kil", axes, curvatures, axes)
    b = width * np.einsum("kij,kj->ki", H, rng.normal(size=(count, dim)))
    values = [lambda x, k=k: x @ H[k] @ x / 2 - b[k] @ x for k in range(count)]
    gradients = [lambda x, k=k: H[k].astype(dtype) @ x.astype(dtype) - b[k].astype(dtype) for k in range(count)]
    return dq.problems.from_functions(values, gradients, dim, **constants), np.linalg.solve(H.sum(0), b.sum(0))


def measure_errors(run, best):
    return np.linalg.norm(run.iterates - best, axis=1) / np.linalg.norm(best)


def build_logistic(scales=1.0):
    rng = np.random.default_rng(0)
    X = rng.normal(size=(400, 8))
    y = np.sign(X @ rng.normal(size=8) + rng.normal(size=400))
    return dq.problems.DecentralisedLogistic.from_data(X * scales, y, nodes=4, strength=0.01, deal="label")


@pytest.mark.parametrize(("table", "most"), [("breast_cancer", 80), ("wine", 90), ("diabetes", 100)])
def test_six_digits_take_few_bits_and_gradients(table, most):
    problem, _ = tuning.build_problem(table)
    costs = []
    for seed in range(9):
        run = admm_adaptive(problem, seed=seed, record=())
        arrival = np.flatnonzero(run.distance > 1e-6 * run.distance[0])[-1] + 1
        both = (run.bits_up / 4 + run.bits_down) / problem.dim
        costs.append([both[arrival], both[-1], run.gradients[arrival]])
        assert run.converged and run.distance[-1] < 1e-8 * run.distance[0]
    assert (np.median(costs, axis=0) < [most, 310, 130]).all()


def test_the_two_loops_equal_the_dense_update_of_bfgs():
    rng = np.random.default_rng(0)
    root = rng.normal(size=(6, 6))
    steps = rng.normal(size=(4, 6))
    steps /= np.linalg.norm(steps, axis=1, keepdims=True)
    changes = steps @ root @ root.T
    rho = 0.7
    local = steps + changes / rho
    inverse = np.eye(6) * (steps[-1] @ local[-1]) / (local[-1] @ local[-1])
    for dz, y in zip(steps, local, strict=True):
        projection = np.eye(6) - np.outer(dz, y) / (dz @ y)
        inverse = projection @ inverse @ projection.T + np.outer(dz, dz) / (dz @ y)
    q = rng.normal(size=6)
    expected = inverse @ q
    ring = np.roll(np.stack([steps, local], axis=1), 3, axis=0)  # as after seven pairs
    lbfgs.apply_inverse(ring, np.prod(ring, axis=1).sum(axis=1), 7, q)
    np.testing.assert_allclose(q, expected)


@pytest.mark.parametrize(("workers", "dim"), [(4, 100_000), (1000, 300)])
def test_the_memory_is_capped(workers, dim):
    assert local_problems.create_workers(workers, np.zeros(dim), None).pairs.nbytes <= 2**25


@pytest.mark.parametrize("kappa", [30, 52, 100, 200, 500, 1000])
def test_two_quadratics_in_one_unknown_do_not_cycle(kappa):
    for seed in range(3):
        problem, best = build_quadratics([[1.0], [kappa]], seed)
        assert measure_errors(admm_adaptive(problem, steps=250, record="iterates"), best)[-20:].max() < 1e-7


@pytest.mark.parametrize(("workers", "rows", "dim"), [(4, 4, 10), (8, 5, 20), (12, 1, 4)])
def test_workers_with_fewer_rows_than_unknowns_converge(workers, rows, dim):
    rng = np.random.default_rng(20)
    A = rng.normal(size=(workers, rows, dim))
    b = np.einsum("knd,kd->kn", A, rng.normal(1, size=(workers, dim)))
    values = [lambda x, k=k: np.sum((A[k] @ x - b[k]) ** 2) / 2 for k in range(workers)]
    problem = dq.problems.from_functions(values, [lambda x, k=k: (A[k] @ x - b[k]) @ A[k] for k in range(workers)], dim)
    best = np.linalg.lstsq(A.reshape(-1, dim), b.ravel())[0]
    assert measure_errors(admm_adaptive(problem, steps=500, record="iterates"), best)[-20:].max() < 1e-6


@pytest.mark.parametrize("seed", [8, 26, 35, 37])
def test_narrow_valleys_that_cross_do_not_diverge(seed):
    problem, best = build_quadratics([[1.0, 5000.0]] * 3, seed)
    assert measure_errors(admm_adaptive(problem, steps=3000, record="iterates"), best)[-20:].max() < 1e-6


def test_the_chapters_rule_cycles_and_says_so():
    values = [lambda x: (x[0] - 0.64) ** 2 / 2, lambda x: 26 * x[0] ** 2 + 28 * x[0]]
    problem = dq.problems.from_functions(values, [lambda x: x - 0.64, lambda x: 52 * x + 28], 1, L=[1, 52], mu=1)
    with pytest.warns(UserWarning, match="^local_steps: the run stalled or cycles.*leave out local_steps"):
        admm_adaptive(problem, steps=400, local_steps=22)
    assert admm_adaptive(problem, steps=400).final == pytest.approx([(0.64 - 28) / 53], abs=1e-10)


@pytest.mark.parametrize("name", BOTH)
@pytest.mark.parametrize(("height", "width"), [(1e-30, 1), (1e30, 1), (1, 1e-20), (1e-40, 1e30)])
def test_units_do_not_matter(name, height, width):
    constants = {"L": [30 * height] * 3, "mu": height} if name == "ADMM" else {}
    problem, best = build_quadratics([np.geomspace(1, 30, 6)] * 3, 0, height, width, **constants)
    run = dq.run(name, problem, steps=85, record="iterates")
    assert measure_errors(run, best)[-1] < 1e-6 and run.gradients[-1] < 200


@pytest.mark.parametrize("workers", [1, 2, 4])
def test_gradients_in_float32_keep_their_accuracy(workers):
    problem, best = build_quadratics([np.geomspace(1, 30, 5)] * workers, 1, dtype=np.float32)
    run = admm_adaptive(problem, steps=500, record="iterates")
    assert measure_errors(run, best)[100:].max() < 2e-6


@pytest.mark.parametrize("depth", [1, 10])
def test_non_convex_functions_reach_a_stationary_point(depth):
    tilts = 3 * np.random.default_rng(depth).normal(size=(3, 5))
    values = [lambda x, c=c: np.sum(x**4 / 4 - depth * x**2 / 2 + c * x) for c in tilts]
    problem = dq.problems.from_functions(values, [lambda x, c=c: x**3 - depth * x + c for c in tilts], 5)
    run = admm_adaptive(problem, steps=300)
    assert run.converged and run.loss[-1] < run.loss[0]
    assert np.linalg.norm(dq.problems.gradient(problem, run.final)) < 1e-7  # a run ends at its tolerance


def test_workers_who_agree_solve_rosenbrocks_function():
    assert admm_adaptive(dq.problems.from_functions([rosen] * 2, [rosen_der] * 2, 4), steps=300).final == pytest.approx(
        1
    )


def test_a_linear_worker_and_one_without_a_gradient_at_the_start():
    problem = dq.problems.from_functions([lambda x: x @ x, np.sum], [lambda x: 2 * x, np.ones_like], 3)
    assert admm_adaptive(problem, steps=150).final == pytest.approx(-0.5)


def test_exact_messages_converge_on_ill_conditioned_quadratics():
    problem, best = build_quadratics([np.geomspace(1, 1000, 40)] * 2, L=[1000, 1000], mu=1)
    run = dq.run("ADMM", problem, steps=250, record="iterates")
    assert measure_errors(run, best)[-1] < 1e-6 and run.gradients[-1] < 250 * 95 / 4  # 95 gradient steps per round


@pytest.mark.parametrize("name", BOTH)
@pytest.mark.parametrize("participants", [None, 2])
def test_the_lasso_equals_that_of_scikit_learn(name, participants):
    rng = np.random.default_rng(0)
    A = rng.normal(size=(200, 20))
    b = A[:, :4].sum(axis=1) + 0.1 * rng.normal(size=200)
    shares = list(zip(np.split(A, [30, 80, 120]), np.split(b, [30, 80, 120]), strict=True))
    values = [lambda x, A=A, b=b: np.mean((A @ x - b) ** 2) / 2 for A, b in shares]
    gradients = [lambda x, A=A, b=b: A.T @ (A @ x - b) / len(b) for A, b in shares]
    problem = dq.problems.from_functions(values, gradients, 20, sizes=[30, 50, 40, 80])
    fixed = {"stepsize": 1.0} if name == "ADMM" else {}
    run = dq.run(name, problem, steps=250, penalty=0.1, participants=participants, **fixed)
    best = Lasso(0.1, fit_intercept=False, tol=1e-14).fit(A, b).coef_
    np.testing.assert_allclose(run.final, best, rtol=1e-7)  # so its 16 zeros are exact
    assert run.loss[-1] == pytest.approx(np.mean((A @ best - b) ** 2) / 2 + 0.1 * np.abs(best).sum())
    assert run.ledger["messages"][5] == (participants or 4) and np.isnan(run.distance).all()


def test_a_comparison_ranks_a_penalty_by_its_objective():
    problem = build_logistic()
    options = {"budget": 60, "unit": "steps", "trials": 1, "progress": False}
    entries = {"exact": dq.algorithms.ADMM(penalty=0.05), "signs": ("admm_adaptive", None, {"penalty": 0.05})}
    assert dq.compare(entries, problem, **options).metric == "gap"
    with pytest.raises(ValueError, match="l1 penalties differ"):
        dq.compare({**entries, "plain": "ADMM"}, problem, **options)
    run = admm_adaptive(problem, penalty=0.05)
    assert run.distance[-1] < 1e-7 * run.distance[0] and not run.final.all()


@pytest.mark.parametrize("name", BOTH)
def test_a_batch_takes_gradient_steps(name):
    problem = build_logistic()
    default = dq.algorithms.prescribe("ADMM", problem)
    run = dq.run(name, problem, steps=3, batch=8, stepsize=default["stepsize"])
    assert run.gradients[-1] == 3 * default["local_steps"] and run.samples[-1] == 4 * 8 * run.gradients[-1]
    assert dq.run(name, problem, steps=30, batch="full").gradients[-1] < 3 * 30


@pytest.mark.parametrize("name", BOTH)
def test_unscaled_columns_take_a_bounded_number_of_gradients(name):
    problem = build_logistic(np.geomspace(1, 1e4, 8))
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", ".*at a higher loss than its start")
        assert dq.run(name, problem, steps=3).gradients[-1] < 3 * 50 + 22
        assert dq.run(name, problem, steps=1, local_stepsize=1e-9).gradients[-1] == 1000


@pytest.mark.parametrize("name", BOTH)
def test_ctrl_c_ends_a_round(name, request):
    before = signal.signal(signal.SIGINT, signal.default_int_handler)  # a background job ignores the signal
    request.addfinalizer(lambda: signal.signal(signal.SIGINT, before))
    problem = build_logistic()
    dq.run(name, problem, steps=1, local_steps=1)
    threading.Timer(0.5, _thread.interrupt_main).start()
    with pytest.raises(KeyboardInterrupt):
        dq.run(name, problem, steps=1, local_steps=10**12)


@pytest.mark.parametrize("name", BOTH)
@pytest.mark.parametrize(
    "options", [{"local_stepsize": 12.0}, {"local_stepsize": 8.0}, {"stepsize": 0.1, "local_stepsize": 1.0}], ids=str
)
def test_a_local_step_that_is_too_long_is_named_with_one_that_works(name, options):
    problem = build_logistic()
    with warnings.catch_warnings(record=True, action="always") as caught:
        run = dq.run(name, problem, **options)
    if not caught and name == "admm_adaptive":
        assert run.distance[-1] < 1e-6
        return
    (text,) = [str(one.message) for one in caught]
    assert text.startswith("local_stepsize: the run")
    longest = float(text.partition("(L + rho) = ")[2].partition(",")[0])
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", ".*the run is slow")  # at the stepsize 0.1
        run = dq.run(name, problem, **options | {"local_stepsize": longest / 2})
    assert run.distance[-1] < run.distance[100] or run.distance[-1] < 1e-10


def test_too_few_local_steps_are_named():
    problem, _ = tuning.build_problem("breast_cancer")
    with pytest.warns(UserWarning, match="^local_steps: .*give more local_steps, or leave out"):
        admm_adaptive(problem, local_steps=1, steps=300)


def test_a_graph_is_refused_before_anything_runs():
    mixing = dq.networks.metropolis_weights(dq.networks.ring(4))
    with pytest.raises(TypeError, match=r"^mixing: ADMM needs a server"):
        dq.run("ADMM", build_logistic(), mixing=mixing)

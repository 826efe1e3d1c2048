"""`LeastSquares(X, y, ...)` and `Logistic(X, y, ...)`, against scikit-learn and against their formulas."""

import copy
import inspect
import pickle

import numpy as np
import pandas as pd
import pytest
import scipy.sparse as sp
from sklearn import datasets, linear_model

import dqlab as dq
from dqlab._jit.constructors import are_equal
from dqlab.comparison._export.script import Script
from dqlab.lab.store.keys import Describer
from dqlab.problems import LeastSquares, Logistic, gradient, value
from dqlab.problems.weights import read_sizes
from tests.support.versions import build_logistic_regression

RNG = np.random.default_rng(0)
X = RNG.standard_normal((103, 6)) + 0.5
Y = X @ [2.0, -3.0, 1.5, 0.0, 0.0, 0.0] + 4 + RNG.standard_normal(103)
LABELS = Y + 4 * RNG.standard_normal(103) > 2
FRAME = pd.DataFrame(X, columns=list("abcdef"))
BOTH = pytest.mark.parametrize(("cls", "y"), [(LeastSquares, Y), (Logistic, LABELS)], ids=["squares", "logistic"])
PENALTIES = [{}, {"ridge": 0.2}, {"l1": 0.03}, {"ridge": 0.2, "l1": 0.03}]


def evaluate(cls, y, x, ridge=0.0, l1=0.0):
    weights = x[:6]
    t = X @ weights + x[6:].sum()
    loss = np.sum((t - y) ** 2) / 2 if cls is LeastSquares else np.logaddexp(0, np.where(y, -t, t)).mean()
    return loss + ridge * weights @ weights / 2 + l1 * np.abs(weights).sum()


@BOTH
@pytest.mark.parametrize("penalties", PENALTIES, ids=str)
@pytest.mark.parametrize("intercept", [False, True])
def test_the_objective_is_its_formula_whoever_holds_the_rows(cls, y, penalties, intercept):
    x = np.linspace(-1, 2, 6 + intercept)
    alone = cls(X, y, **penalties, intercept=intercept)
    differences = [evaluate(cls, y, x + step, penalties.get("ridge", 0)) for step in 1e-6 * np.eye(x.size)]
    slope = (np.array(differences) - evaluate(cls, y, x, penalties.get("ridge", 0))) / 1e-6
    for workers in (None, 4, 40):  # 40 have fewer rows than columns
        problem = cls(X, y, **penalties, intercept=intercept, workers=workers)
        smooth = problem.smooth if "l1" in penalties else problem
        count = dq.problems.workers(problem)
        assert count == (workers or 1) and problem.dim == x.size
        assert value(problem, x) == pytest.approx(evaluate(cls, y, x, **penalties), rel=1e-12)
        assert np.mean([dq.problems.worker_value(problem, k, x) for k in range(count)]) == pytest.approx(
            value(problem, x)
        )
        slopes = [dq.problems.worker_gradient(smooth, k, x) for k in range(count)]
        np.testing.assert_allclose([gradient(smooth, x), np.mean(slopes, axis=0)], [slope] * 2, rtol=1e-4, atol=1e-4)
        np.testing.assert_allclose(problem.minimiser, alone.minimiser, atol=1e-9)
        assert dq.problems.smoothness(problem) == pytest.approx(dq.problems.smoothness(alone))
        assert pytest.approx(alone.L) == problem.L
        assert dq.problems.worker_smoothness(problem).mean() >= dq.problems.smoothness(problem) * (1 - 1e-12)
        assert dq.problems.constants.find_convexity(problem) in ("convex", "strongly convex")


@pytest.mark.parametrize(("ridge", "l1"), [(0, 0), (0.5, 0), (0, 100.0), (0.5, 100.0)])
def test_least_squares_on_raw_columns_is_scikit_learns(ridge, l1):
    A, y = datasets.load_diabetes(return_X_y=True, scaled=False)
    if l1:
        model = linear_model.ElasticNet((ridge + l1) / len(y), l1_ratio=l1 / (ridge + l1), tol=1e-14, max_iter=10**6)
    else:
        model = linear_model.Ridge(ridge, solver="svd")
    model.fit(A, y)
    found = LeastSquares(A, y, ridge, l1=l1, intercept=True).minimiser
    np.testing.assert_allclose(found, [*model.coef_, model.intercept_], rtol=1e-6, atol=1e-7)


@pytest.mark.parametrize("ridge", [0.0, 0.02])
def test_logistic_regression_on_raw_columns_is_scikit_learns(ridge):
    A, y = datasets.load_breast_cancer(return_X_y=True)
    A = A[:, :10]
    model = build_logistic_regression(ridge * len(y), solver="newton-cholesky", tol=1e-13).fit(A, y)
    found = Logistic(A, y, ridge, intercept=True, workers=3).minimiser
    np.testing.assert_allclose(found, [*model.coef_[0], *model.intercept_], rtol=1e-5)


def test_the_logistic_lasso_is_scikit_learns_and_predicts_the_observed_fraction():
    options = {"l1_ratio": 1.0, "solver": "saga", "tol": 1e-12, "max_iter": 10**5, "random_state": 0}
    model = build_logistic_regression(0.03 * 103, **options).fit(X, LABELS)
    found = Logistic(X, LABELS, l1=0.03, intercept=True).minimiser
    np.testing.assert_allclose(found, [*model.coef_[0], *model.intercept_], atol=1e-7)
    assert 0 < np.count_nonzero(found[:6]) == np.count_nonzero(model.coef_) < 6
    assert np.mean(1 / (1 + np.exp(-X @ found[:6] - found[6]))) == pytest.approx(LABELS.mean())


def test_a_lasso_may_have_more_columns_than_rows():
    A = np.random.default_rng(1).standard_normal((20, 50))
    model = linear_model.Lasso(0.1, tol=1e-14, max_iter=10**6).fit(A, Y[:20])
    found = LeastSquares(A, Y[:20], l1=2.0, intercept=True, workers=2).minimiser
    np.testing.assert_allclose(found, [*model.coef_, model.intercept_], atol=1e-7)


def test_a_minimiser_that_is_absent_or_not_unique_is_unknown():
    rare = np.column_stack([X, (np.arange(103) < 9) & ~LABELS])  # a category without events
    twice = np.column_stack([X, X[:, 0]])
    last_is_empty = sp.hstack([sp.eye_array(103), sp.csr_array((103, 2000))], format="csr")
    for A, problem in [
        (X, Logistic(X, X[:, 0] > 0)),
        (rare, Logistic(rare, LABELS)),
        (twice, Logistic(twice, LABELS, workers=2)),
        (twice, LeastSquares(twice, Y, workers=2)),
        (last_is_empty, Logistic(last_is_empty, LABELS)),
        (last_is_empty, LeastSquares(last_is_empty, Y)),
    ]:
        assert (problem.minimiser.size, problem.dim, problem.mu) == (0, A.shape[1], 0.0)
        run = dq.run("SGD", problem, stepsize=1 / dq.problems.smoothness(problem), steps=5)
        assert run.loss[-1] < run.loss[0] and np.isnan(run.distance).all()
    assert Logistic(X, np.ones(103), 0.1, intercept=True).minimiser.size == 0


@BOTH
def test_sparse_data_give_the_same_problem(cls, y):
    A = X * (np.abs(X) > 1.6)
    for options in PENALTIES:
        dense, sparse = (cls(one, y, **options, intercept=True, workers=2) for one in (A, sp.csr_matrix(A)))
        assert dense.minimiser.size == 7
        np.testing.assert_allclose(sparse.minimiser, dense.minimiser, atol=1e-9)


def test_many_sparse_columns_stay_sparse():
    A = sp.random_array((40, 2001), density=0.01, random_state=0, format="csr")
    problem = LeastSquares(A, Y[:40], ridge=0.5, intercept=True, workers=2)
    model = linear_model.Ridge(0.5, solver="svd").fit(A.toarray(), Y[:40])
    assert type(problem.problems[0]) is dq.problems.SparseLeastSquares
    np.testing.assert_allclose(problem.minimiser, [*model.coef_, model.intercept_], atol=1e-7)
    assert np.abs(gradient(problem, problem.minimiser)).max() < 1e-8


def test_uneven_workers_with_an_intercept_keep_their_weights_and_samples():
    problem = Logistic(X, LABELS, 0.2, intercept=True, workers=4)
    x = np.linspace(-1, 2, 7)
    last = Logistic(X[78:], LABELS[78:], 0.2, intercept=True)
    assert read_sizes(problem, 4).tolist() == [26, 26, 26, 25]
    np.testing.assert_allclose(dq.problems.local_gradient(problem, 3, x), gradient(last, x))
    sampled = dq.problems.sample_gradient(problem, 3, x, 20_000, dq.stream(0, "samples"))
    np.testing.assert_allclose(sampled, dq.problems.worker_gradient(problem, 3, x), atol=0.02)


def test_the_short_forms_are_the_long_ones():
    problems = dq.problems
    whole = Logistic.from_data(X, LABELS, 0.1)
    dealt = problems.DecentralisedLogistic.from_data(X, LABELS, 4, 0.1)._replace(L=whole.L)
    pairs = [
        (LeastSquares(X, Y, l2=0.1), LeastSquares.from_data(X, Y, 0.1)),
        (Logistic(X, LABELS, 0.1), whole),
        (Logistic(X, LABELS, 0.1, workers=4), dealt),
    ]
    for build, data, short, long in [
        (problems.DecentralisedLogistic.from_data, (X, LABELS), {"workers": 4, "l2": 1}, {"nodes": 4, "strength": 1}),
        (problems.softmax_regression, (X, LABELS), {"workers": 4, "ridge": 1}, {"nodes": 4, "strength": 1}),
        (problems.NonconvexLogistic.from_data, (X, LABELS), {"workers": 4, "strength": 1}, {"nodes": 4, "strength": 1}),
        (problems.DecentralisedRobust.from_data, (X, Y), {"workers": 4}, {"nodes": 4}),
        (problems.Perceptron.from_data, (X, 1 * LABELS), {"workers": 4, "hidden": [2]}, {"nodes": 4, "hidden": [2]}),
        (problems.nesterov_chain, (9.0, 1.0), {"dim": 5}, {"n": 5}),
    ]:
        pairs.append((build(*data, **short), build(*data, **long)))
    for short, long in pairs:
        assert repr(short) == repr(long)  # with the checksums of the arrays
    assert problems.random_spectrum(5.0, dq.stream(0), dim=3).dim == 3
    assert problems.DecentralisedQuadratics.planted(dq.stream(0), workers=3, dim=2).nodes == 3
    with pytest.raises(TypeError, match="workers: is another word for nodes"):
        problems.DecentralisedRobust.from_data(X, Y, nodes=2, workers=2)
    with pytest.raises(TypeError, match="ridge: .* has no such parameter"):  # its penalty is no ridge
        problems.NonconvexLogistic.from_data(X, LABELS, workers=2, ridge=0.1)


@BOTH
@pytest.mark.parametrize("options", [{}, {"workers": 4}, {"ridge": 0.1, "l1": 0.01, "intercept": True}], ids=str)
def test_names_of_columns_survive_pickles_and_change_nothing_else(cls, y, options):
    named, plain = cls(FRAME, pd.Series(y), **options), cls(X, y, **options)
    expected = (*"abcdef", *["intercept"] * ("intercept" in options))
    assert named.columns == pickle.loads(pickle.dumps(named)).columns == copy.deepcopy(named).columns == expected
    assert plain.columns == cls(pd.DataFrame(X), y, **options).columns == ()
    assert type(named) is type(plain) and Describer().describe(named).digests == Describer().describe(plain).digests
    with pytest.raises(AttributeError, match="cannot be changed"):
        named.workers = 2


def test_other_builders_know_the_columns_too():
    built = LeastSquares.from_data(FRAME, Y), dq.problems.DecentralisedLogistic.from_data(X=FRAME, y=LABELS, workers=2, ridge=1)  # fmt: skip
    assert [problem.columns for problem in built] == [tuple("abcdef")] * 2
    assert dq.problems.softmax_regression(FRAME, LABELS, 2, 0.1).columns == ()  # it has more weights than columns


@BOTH
def test_a_call_with_all_fields_fills_the_tuple(cls, y):
    problem = cls(X, y, 0.1)
    assert repr(cls(*problem)) == repr(cls(**problem._asdict())) == repr(dq.jit(lambda one: one)(problem))
    assert problem._replace(mu=7.0).mu == 7.0
    assert list(inspect.signature(cls).parameters)[:6] == ["X", "y", "ridge", "l1", "intercept", "workers"]


@BOTH
@pytest.mark.parametrize("options", [{}, {"workers": 4}, {"ridge": 0.1, "l1": 0.01, "intercept": True}], ids=str)
def test_an_exported_script_rebuilds_the_problem(cls, y, options):
    problem = cls(FRAME, y, **options)
    script = Script(has_file=False, copies_data=True)
    text = script.write(problem)
    names = {"dq": dq}
    exec("\n".join(script.imports), names)
    assert are_equal(eval(text, names), problem) and type(eval(text, names)) is type(problem)
    assert options or text.startswith(f"dq.problems.{cls.__name__}(")


def test_a_subclass_keeps_its_class_or_is_refused():
    class Mine(Logistic):
        __slots__ = ()

    assert type(Mine(X, LABELS, 0.1)) is Mine
    with pytest.raises(TypeError, match="Mine: a subclass takes only X, y and ridge"):
        Mine(X, LABELS, 0.1, workers=2)


@BOTH
@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"ridge": -1}, "ridge: expected"),
        ({"l1": -1}, "l1: expected"),
        ({"l1": [1, 2]}, "l1: expected"),
        ({"intercept": 1.5}, "intercept: expected True or False"),
        ({"workers": 0}, "workers: expected"),
        ({"workers": 104}, "workers: expected at most 103"),
        ({"n_workers": 4}, "did you mean 'workers'"),
    ],
)
def test_a_wrong_option_is_named(cls, y, options, message):
    with pytest.raises((TypeError, ValueError), match=message):
        cls(X, y, **options)


def test_a_built_problem_cannot_be_split():
    with pytest.raises(TypeError, match="got a problem; .* workers=4"):
        dq.problems.split_rows(LeastSquares(X, Y), workers=4)


def test_a_penalised_problem_has_no_gradient_but_a_proximal_step():
    lasso = LeastSquares(X, Y, l1=[30, 30, 30, 30, 30, 0], intercept=True, workers=2)
    assert lasso.l1.tolist() == [30] * 5 + [0, 0]
    for call in (lambda x: gradient(lasso, x), lambda x: dq.problems.worker_gradient(lasso, 0, x)):
        with pytest.raises(TypeError, match="has an l1 penalty, and so no gradient"):
            call(np.zeros(7))
    x = np.zeros(7)
    for _ in range(500):
        x = dq.problems.prox(lasso, x - gradient(lasso.smooth, x) / lasso.L, 1 / lasso.L)
    np.testing.assert_allclose(x, lasso.minimiser, atol=1e-9)
    assert (x == 0).any() and np.array_equal(dq.problems.prox(lasso.smooth, x, 1.0), x)
    with pytest.raises(TypeError, match="has an l1 penalty already"):
        dq.problems.regularise(lasso, 1.0)


def test_any_problem_takes_a_penalty():
    functions = lambda x: np.sum(np.exp(x) - 3 * x), lambda x: np.exp(x) - 3
    poisson = dq.problems.regularise(dq.problems.from_functions(*functions, 2, convexity="convex"), 1.0, exempt=[-1])
    np.testing.assert_allclose(poisson.minimiser, np.log([2, 3]))
    assert dq.problems.regularise(dq.problems.from_functions(*functions, 2), 1.0).minimiser.size == 0
    with pytest.raises(ValueError, match="exempt: expected indices below the dimension 2"):
        dq.problems.regularise(poisson.smooth, 1.0, exempt=[2])

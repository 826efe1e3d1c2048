"""On tables in their own units, a problem's constants and minimum are right, or a message names the cause."""

import numpy as np
import pytest
from scipy.linalg import lstsq, svdvals
from sklearn import datasets

import dqlab as dq
from dqlab import figures, problems
from dqlab.comparison._scores.minimum import solve
from dqlab.figures.plots import canvas
from dqlab.problems import AbsoluteRegression, Hinge, LogisticOracle
from dqlab.problems._parts import certified
from dqlab.problems._parts.bracket import Bracket
from dqlab.problems._solver import search
from tests.support.versions import build_logistic_regression

pytestmark = pytest.mark.filterwarnings("error::UserWarning")
TABLES = ["breast_cancer", "wine", "diabetes"]


def load_table(name):
    """Return features, labels -1 and +1, and regression targets, for an even number of rows."""
    if name == "prices":
        rng = np.random.default_rng(0)
        X = np.c_[rng.uniform(2e5, 9e5, 400), rng.standard_normal((400, 2)), np.ones(400)]
        targets = X @ [2e-6, 3, -2, -1] + rng.logistic(size=400)
        return X, np.sign(targets), targets
    if name == "diabetes":
        X, targets = datasets.load_diabetes(return_X_y=True, scaled=False)
        return X, 2.0 * (targets > 140) - 1, targets
    X, classes = getattr(datasets, f"load_{name}")(return_X_y=True)
    rows = len(X) // 2 * 2
    return X[:rows], 2.0 * (classes[:rows] == 1) - 1, 1.0 * classes[:rows]


@pytest.mark.parametrize("name", TABLES)
def test_least_squares(name):
    X, _, targets = load_table(name)
    split = problems.split_least_squares(X, targets, 2).tightened()
    whole = [(cls.from_data(X, targets), 1) for cls in (problems.LeastSquares, problems.SparseLeastSquares)]
    for problem, workers in [*whole, (split, 2)]:
        assert [problem.L, problem.mu] == pytest.approx(svdvals(X)[[0, -1]] ** 2 / workers)
        assert problem.minimiser == pytest.approx(lstsq(X, targets, lapack_driver="gelsy")[0])


@pytest.mark.parametrize("name", TABLES)
def test_smoothness_of_split_rows(name):
    X, y, targets = load_table(name)
    top = svdvals(X)[0] ** 2 / len(X)
    for problem, expected in [
        (problems.DecentralisedLogistic.from_data(X, y, 7, 0.1), top / 4 + 0.1),
        (problems.NonconvexLogistic.from_data(X, y, 7, 0.1), top / 4 + 0.2),
        (problems.DecentralisedRobust.from_data(X, targets, 7), 2 * top),
    ]:
        assert problem.L >= problems.smoothness(problem) == pytest.approx(expected, rel=1e-12)


@pytest.mark.parametrize("ridge", [1e-2, 1e-8])
@pytest.mark.parametrize("name", TABLES)
def test_logistic_minimisers(name, ridge):
    X, y, _ = load_table(name)
    solver = build_logistic_regression(ridge * len(X), fit_intercept=False, solver="newton-cholesky", tol=1e-12)
    expected = solver.fit(X, y).coef_[0]
    halves = [problems.Logistic.from_data(A, labels, ridge) for A, labels in zip(np.split(X, 2), np.split(y, 2))]
    for problem in (problems.Logistic.from_data(X, y, ridge), problems.MeanOfProblems(halves)):
        assert np.linalg.norm(problem.minimiser - expected) < 1e-6 * np.linalg.norm(expected)


def test_an_unfinished_newton_search_gives_no_minimiser(monkeypatch):
    monkeypatch.setattr(search, "MOST_STEPS", 3)
    assert problems.Logistic.from_data(*load_table("wine")[:2], 1e-8).minimiser.size == 0


def test_a_large_column_does_not_hide_the_others_from_lbfgs():
    problem = problems.softmax_regression(*load_table("prices")[:2], 2, 1e-4)
    assert solve(problem).minimum == pytest.approx(0.35869426589, rel=1e-8)  # by scikit-learn


@pytest.mark.parametrize(
    ("cls", "name", "p", "radius", "expected"),  # by the dual linear program, or by SLSQP on whitened columns
    [
        (Hinge, "prices", 1, 20, 0.380447),
        (Hinge, "prices", np.inf, 1e4, 0.380447),
        (Hinge, "diabetes", np.inf, 1e4, 0.552203),
        (Hinge, "wine", np.inf, 1e4, 0.0),
        (AbsoluteRegression, "wine", np.inf, 1e4, 0.213596),
        (AbsoluteRegression, "diabetes", 1, 20, 45.5041),
        (LogisticOracle, "diabetes", 2, 10, 0.490398),
    ],
)
def test_minima_of_oracles(cls, name, p, radius, expected):
    X, y, targets = load_table(name)
    oracle = cls.from_data(X, targets if cls is AbsoluteRegression else y, p, radius)
    assert oracle.minimum == pytest.approx(expected, rel=1e-5, abs=1e-9)


@pytest.mark.parametrize(("first", "selected"), [(0.5001, 1.0), (0.6, 2.0)])
def test_the_first_point_within_the_tolerance_stays_if_it_proves_right(first, selected):
    bracket = Bracket(np.zeros(1), 1.0, 0.0, 1e-8)
    bracket.update(np.array([1.0]), first, 0.1, True)
    assert not bracket.is_settled()
    bracket.update(np.array([2.0]), 0.5, 0.5, True)
    assert bracket.is_settled() and bracket.select_minimiser() == selected


@pytest.mark.parametrize("cls", [Hinge, LogisticOracle, AbsoluteRegression])
def test_a_stalled_search_stops_early_and_warns(cls, monkeypatch):
    passes = []
    check = Bracket.has_stalled
    monkeypatch.setattr(
        Bracket, "has_stalled", lambda self, done, limit: passes.append(done) or check(self, done, limit)
    )
    with pytest.warns(UserWarning, match="no certificate.*standardise the columns"):
        oracle = cls.from_data(*load_table("prices")[:2], p=2, radius=20.0)
    assert np.isnan(oracle.minimum) and not oracle.minimiser.size
    assert max(passes) <= certified.PASSES / 10


@pytest.mark.parametrize(("dual", "stalled"), [(0.5, False), (-1.0, True)])
def test_a_resting_dual_bound_gets_time_only_near_the_loss(dual, stalled):
    """The first case is the hinge loss of the standardised diabetes table at radius 1e4, which does get a certificate."""
    bracket = Bracket(np.zeros(1), 1.0, 0.0, 1e-8)
    bracket.update(np.ones(1), 0.531, dual, False)
    assert [bracket.has_stalled(passes, 200_000) for passes in (10_000, 20_000)] == [False, stalled]


@pytest.fixture
def uncertified(monkeypatch):
    monkeypatch.setattr(certified, "PASSES", 20)
    with pytest.warns(UserWarning, match="no certificate"):
        return Hinge.from_data(*load_table("wine")[:2], p=2, radius=1.0)


def test_a_run_without_a_minimum_shows_its_loss(uncertified, tmp_path):
    fresh = dq.algorithms.psgd(uncertified, steps=50)
    for run in (fresh, dq.algorithms.Run.open(fresh.save(tmp_path / "run"))):
        assert np.isnan(run.gap) and f"loss {run.loss[-1]:.3g}" in repr(run)
        for what in ("distance", "gap", "gaps"):
            assert run.plot(what, ax=canvas()[1]).get_ylabel() == "loss"
        assert run.plot("gap", ax=canvas()[1], minimum=0.1).get_ylabel() == "gap"
        assert np.array_equal(figures.convergence([run]).axes[0].lines[0].get_ydata(), run.loss)


def test_a_comparison_without_a_minimum_tunes_by_the_loss(uncertified):
    def compare(metric):
        methods = {"PSGD": ("psgd", None)}
        return dq.compare(methods, uncertified, 200, unit="steps", metric=metric, stepsizes=[1e-9, 1e-6, 1], trials=2)

    results = [compare(None)]
    for metric in ("gap", ["gap", "loss"], ["loss", "gap"]):
        with pytest.warns(UserWarning, match="does not know its minimum"):
            results.append(compare(metric))
    for result in results:
        assert result.metric == "loss" and result.stepsizes == {"PSGD": 1e-6}
        assert result.table()["loss"].item() < 1
    assert results[0].plot() is not None
    with pytest.raises(ValueError, match="choose 'loss'"):
        compare("distance")

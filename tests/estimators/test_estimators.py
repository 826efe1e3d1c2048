"""`dq.Classifier` and `dq.Regressor` on raw tables, against scikit-learn's models and conventions."""

import copy
import pickle
import pickletools
from typing import NamedTuple

import numpy as np
import pandas as pd
import pytest
import scipy.sparse as sp
from sklearn import datasets, linear_model
from sklearn.exceptions import ConvergenceWarning
from sklearn.model_selection import GridSearchCV, cross_val_score
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import PolynomialFeatures, StandardScaler
from sklearn.utils.estimator_checks import parametrize_with_checks

import dqlab as dq
from dqlab.estimators import scaling
from tests.support.versions import build_logistic_regression

pytestmark = pytest.mark.filterwarnings("error::UserWarning")
WINE = datasets.load_wine(as_frame=True)
GRAPES = WINE.target_names[WINE.target]
DIABETES, PROGRESS = datasets.load_diabetes(return_X_y=True, scaled=False)
RNG = np.random.default_rng(0)
X = RNG.normal(size=(120, 4))
Y = X @ [1.0, -2.0, 0.0, 0.5] + RNG.normal(size=120)
SITES = RNG.choice(["Oslo", "Bern", "Riga"], 120, p=[0.7, 0.2, 0.1])
BOTH = pytest.mark.parametrize(("cls", "y"), [(dq.Classifier, Y > 0), (dq.Regressor, Y)], ids=["classes", "numbers"])


def compute_scores(model, rows):
    return getattr(model, "decision_function", model.predict)(rows)


@pytest.mark.filterwarnings("default")
@parametrize_with_checks([dq.Classifier(), dq.Regressor()])
def test_scikit_learns_checks(estimator, check):
    check(estimator)


@pytest.mark.parametrize("labels", [GRAPES, GRAPES == "class_1"], ids=["three", "two"])
@pytest.mark.parametrize("fit_intercept", [True, False])
def test_a_classifier_is_scikit_learns_after_its_scaler(labels, fit_intercept):
    rival = linear_model.LogisticRegression(fit_intercept=fit_intercept, solver="newton-cg", tol=1e-12)
    rival = make_pipeline(StandardScaler(with_mean=fit_intercept), rival).fit(WINE.data, labels)
    model = dq.Classifier(fit_intercept=fit_intercept, tol=1e-8).fit(WINE.data, labels)
    np.testing.assert_allclose(model.decision_function(WINE.data), rival.decision_function(WINE.data), atol=1e-3)
    np.testing.assert_allclose(model.predict_proba(WINE.data), rival.predict_proba(WINE.data), atol=1e-5)
    assert np.array_equal(model.predict(WINE.data), rival.predict(WINE.data))
    assert model.run_.proved and model.n_iter_ == model.run_.steps < 500


@pytest.mark.parametrize(
    ("options", "rival"),
    [
        ({}, linear_model.Ridge()),
        ({"ridge": 0}, linear_model.LinearRegression()),
        ({"ridge": 0, "l1": 3.0}, linear_model.Lasso(3.0, tol=1e-12)),
        ({"ridge": 0.5, "l1": 1.5}, linear_model.ElasticNet(2.0, l1_ratio=0.75, tol=1e-12)),
    ],
    ids=["ridge", "plain", "lasso", "elastic net"],
)
def test_a_regressor_is_scikit_learns_after_its_scaler(options, rival):
    rival = make_pipeline(StandardScaler(), rival).fit(DIABETES, PROGRESS)
    model = dq.Regressor(**options, tol=1e-8).fit(DIABETES, PROGRESS, sites=PROGRESS // 100)
    np.testing.assert_allclose(model.coef_ * DIABETES.std(axis=0), rival[-1].coef_, atol=1e-3)
    np.testing.assert_allclose(model.predict(DIABETES), rival.predict(DIABETES), atol=1e-3)
    assert np.array_equal(model.coef_ == 0, rival[-1].coef_ == 0)


def test_a_sparse_classifier_is_scikit_learns():
    options = {"l1_ratio": 1.0, "solver": "saga", "tol": 1e-12, "max_iter": 10**5, "random_state": 0}
    rival = make_pipeline(StandardScaler(), build_logistic_regression(0.05 * 120, **options)).fit(X, Y > 0)
    model = dq.Classifier(ridge=0, l1=0.05, tol=1e-8).fit(X, Y > 0)
    np.testing.assert_allclose(model.decision_function(X), rival.decision_function(X), atol=1e-5)
    assert 0 < np.count_nonzero(model.coef_) == np.count_nonzero(rival[-1].coef_) < 4


@BOTH
def test_units_means_sites_and_formats_change_no_prediction(cls, y):
    rare = np.c_[X, X[:, 2] > 1]
    raw = rare * [1e-9, 1e12, 60, 1, 5] + [0, 1e13, 1.7e9, 20240115, 0]
    expected = compute_scores(cls(l1=0.01, tol=1e-8).fit(rare, y), rare)
    for table, sites in (raw, None), (raw, SITES), (sp.csr_matrix(raw), SITES):
        model = cls(l1=0.01, tol=1e-8).fit(table, y, sites=sites)
        np.testing.assert_allclose(compute_scores(model, table), expected, atol=1e-5)
    assert model.problem_.smooth.sites[0][0][:, [4]].nnz < 0.5 * (SITES == "Bern").sum()


@BOTH
def test_a_constant_column_gets_no_weight(cls, y):
    model = cls(ridge=0).fit(np.c_[X, np.full(120, 0.1), np.resize([0.3, 0.1 + 0.2], 120)], y, sites=SITES)
    assert not model.coef_[..., 4:].any() and model.problem_.dim == 5


@BOTH
def test_the_bits_of_the_setup_are_those_of_its_messages(cls, y, monkeypatch):
    sent = []
    pool = scaling.pool_moments
    monkeypatch.setattr(scaling, "pool_moments", lambda up, n: sent.extend([*up, pool(up, n)]) or sent[-1])
    model = cls().fit(np.c_[X, np.zeros((120, 12))], y, sites=SITES)
    assert model.setup_bits_ == 8 * len(b"".join(sent)) == 4 * (16 + 64 * 9 + (8 + 64 * 3) * (cls is dq.Regressor))


def test_the_losses_are_those_of_the_older_classes():
    Z = (X - X.mean(axis=0)) / X.std(axis=0)
    target = (Y - Y.mean()) / Y.std()
    x = np.linspace(-1, 1, 5)
    pairs = [
        (dq.Classifier, Y > 0, dq.problems.Logistic(Z, Y > 0, 0.1, intercept=True, workers=SITES), 1),
        (dq.Regressor, Y, dq.problems.LeastSquares(Z, target, 12.0, intercept=True, workers=SITES), 120),
    ]
    for cls, y, old, rows in pairs:
        new = cls(ridge=0.1).fit(X, y, sites=SITES).problem_
        assert not new.minimiser.size
        np.testing.assert_allclose(rows * new.worker_L, dq.problems.worker_smoothness(old), atol=0.1 * rows)
        for k in range(3):
            for verb in dq.problems.worker_value, dq.problems.worker_gradient:
                np.testing.assert_allclose(rows * verb(new, k, x), verb(old, k, x))
        sampled = dq.problems.sample_gradient(new, 1, x, 200_000, dq.stream(0))
        np.testing.assert_allclose(sampled, dq.problems.worker_gradient(new, 1, x), atol=0.1)

    classes = np.digitize(Y, [-1, 1])
    new = dq.Classifier(ridge=0.1, fit_intercept=True).fit(X, classes).problem_
    old = dq.problems.softmax_regression(Z, classes, 4, 0.1)
    W = np.linspace(-1, 1, 15).reshape(3, 5) ** 3
    assert dq.problems.value(new, W.ravel()) == pytest.approx(dq.problems.value(old, W.T.ravel()), rel=1e-6)
    found = dq.problems.gradient(new, W.ravel()).reshape(3, 5)
    np.testing.assert_allclose(found.T.ravel(), dq.problems.gradient(old, W.T.ravel()), atol=1e-6)


@dq.method
class Descent(NamedTuple):
    stepsize: float

    def first(self, problem, x0):
        return (x0,)

    def step(self, problem, t, state, wire):
        (x,) = state
        total = np.zeros(x.size)
        for k in range(dq.problems.workers(problem)):
            total += dq.transmit(wire, t, dq.problems.worker_gradient(problem, k, x), k)
        return (x - self.stepsize * total / dq.problems.workers(problem),)


@pytest.mark.parametrize("method", ["WorkerDQGD", "SimQ+", "QuanTimed-DSGD", "QCMD", "EF21", Descent(1.0)], ids=str)
def test_any_method_goes_on_until_the_gradient_has_fallen(method):
    tol = {"SimQ+": 0.05, "QuanTimed-DSGD": 0.05, "WorkerDQGD": 0.01, "QCMD": 0.01}.get(method, 1e-6)  # their noise
    classes = np.digitize(Y, [-1, 1])
    model = dq.Classifier(method, ridge=0.05, tol=tol).fit(X, classes)
    first, last = (dq.problems.gradient(model.problem_, x) for x in (np.zeros(15), model.run_.model))
    assert np.linalg.norm(last) <= tol * np.linalg.norm(first) and model.n_iter_ < model.max_iter
    assert np.mean(model.predict(X) == dq.Classifier(ridge=0.05).fit(X, classes).predict(X)) > 0.9


@pytest.mark.parametrize("method", ["one-bit ADMM", "EF21"])
def test_a_fit_that_is_cut_short_warns_once(method):
    with pytest.warns(ConvergenceWarning, match="ended after 3 steps") as caught:
        model = dq.Regressor(method, max_iter=3).fit(X, Y)
    assert [warning.filename for warning in caught] == [__file__] and model.n_iter_ == 3


@pytest.mark.filterwarnings("ignore::RuntimeWarning")
def test_a_diverged_fit_gives_no_model():
    with pytest.raises(ValueError, match="has diverged"):
        dq.Regressor("EF21", stepsize=100.0, max_iter=300).fit(X, Y)


def test_a_deal_gives_the_workers_other_classes_but_not_another_model():
    even, skewed = (dq.Classifier(tol=1e-7, **deal).fit(X, Y > 0) for deal in ({}, {"concentration": 0.02}))
    assert [np.ptp(y) for _, y in even.problem_.sites] == [2] * 4 != [np.ptp(y) for _, y in skewed.problem_.sites]
    np.testing.assert_allclose(skewed.coef_, even.coef_, atol=1e-4)


def test_pipelines_and_searches_pass_the_sites_on():
    pipeline = make_pipeline(PolynomialFeatures(), dq.Regressor()).fit(X, Y, regressor__sites=SITES)
    assert pipeline[-1].problem_.workers == 3
    assert cross_val_score(dq.Classifier(), X, Y > 0, cv=2, params={"sites": SITES}).min() > 0.75
    search = GridSearchCV(dq.Regressor(), {"ridge": [0.01, 100.0]}, cv=2).fit(X, Y, sites=SITES)
    assert search.best_params_ == {"ridge": 0.01} and search.best_estimator_.problem_.workers == 3
    with pytest.raises(TypeError):
        dq.Regressor().fit(X, Y, SITES)


@BOTH
@pytest.mark.parametrize("method", ["one-bit ADMM", "QCMD"])
def test_a_pickle_has_the_model_and_its_run_but_no_row(cls, y, method):
    model = cls(method, l1=0.01, tol=0.01).fit(pd.DataFrame(X, columns=list("abcd")), y, sites=SITES)
    data = pickle.dumps(model)
    rows = np.r_[X.ravel(), *(A[:, :4].ravel() for A, _ in model.problem_.smooth.sites)]
    assert not any(number.tobytes() in data for number in rows) and b"Oslo" not in data
    texts = [argument for _, argument, _ in pickletools.genops(data) if isinstance(argument, str)]
    assert [text for text in texts if text.startswith("dqlab")] == ["dqlab.estimators"]
    for again in pickle.loads(data), copy.deepcopy(model):
        assert np.array_equal(again.coef_, model.coef_) and repr(again.run_) == repr(model.run_)
        assert np.array_equal(again.run_.bits_total, model.run_.bits_total)
        assert np.array_equal(again.with_weights(again.run_.model).coef_, model.coef_)
        with pytest.raises(AttributeError, match="holds the training rows"):
            again.problem_  # noqa: B018


@BOTH
def test_other_weights_are_scored_as_the_model_would_score_them(cls, y):
    model = cls().fit(X[:80], y[:80])
    metric = model.as_metric(X[80:], y[80:])
    other = model.run_.model * [1, -1, 1, 1, 1]
    assert metric(model.run_.model) == pytest.approx(model.score(X[80:], y[80:]))
    assert metric(other) == pytest.approx(model.with_weights(other).score(X[80:], y[80:]))
    assert metric(other) < metric(model.run_.model)


@pytest.mark.parametrize(
    ("options", "sites", "message"),
    [
        ({"workers": SITES}, None, "sites="),
        ({"workers": 121}, None, "workers: expected at most 120"),
        ({"deal": "label"}, SITES, "deal: "),
        ({}, SITES[:5], "sites: expected a label for each of the 120 rows"),
        ({"ridge": -1}, None, "ridge: "),
        ({"max_iter": 0}, None, "max_iter: "),
        ({"tol": -1}, None, "tol: "),
        ({"fit_intercept": "no"}, None, "fit_intercept: "),
        ({"method": "EF12"}, None, "EF21"),
    ],
)
def test_a_wrong_argument_is_named(options, sites, message):
    with pytest.raises((TypeError, ValueError), match=message):
        dq.Regressor(**options).fit(X, Y, sites=sites)


def test_scikit_learns_other_words_lead_to_ours():
    with pytest.raises(TypeError, match="did you mean 'ridge'"):
        dq.Regressor(alpha=1.0)
    with pytest.raises(TypeError, match="did you mean 'sites'"):
        dq.Regressor().fit(X, Y, groups=SITES)

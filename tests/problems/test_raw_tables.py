"""`LeastSquares` and `Logistic` on tables in their own units: dates, large means, dummies, sites and names."""

import dataclasses
import decimal
import pickle
import tracemalloc

import numpy as np
import pandas as pd
import pytest
import scipy.sparse as sp
from sklearn import datasets, linear_model

import dqlab as dq
from dqlab.problems import LeastSquares, Logistic, MeanOfProblems, SparseLeastSquares, regularise, value
from dqlab.problems.origin import Origin, read_origin
from dqlab.problems.weights import read_sizes
from tests.support.raw_tables import Table, draw_table, eliminate, judge, to_decimal

RNG = np.random.default_rng(0)
X = RNG.standard_normal((90, 3))
Y = X @ [1.0, -2.0, 0.5] + 3 + RNG.standard_normal(90)
LABELS = Y + 2 * RNG.standard_normal(90) > 3
FRAME = pd.DataFrame(X, columns=["age", "dose", "bmi"])
BOTH = pytest.mark.parametrize(("cls", "y"), [(LeastSquares, Y), (Logistic, LABELS)], ids=["squares", "logistic"])
MORE = [pytest.param(range(first, first + 100), marks=pytest.mark.exhaustive) for first in range(100, 1000, 100)]


def draw_sparse(rng, shape, entries):
    return sp.csr_array(
        (rng.random(entries), [rng.integers(size, size=entries, dtype=np.int32) for size in shape]), shape
    )


@pytest.mark.parametrize("seeds", [range(60), *MORE], ids=str)
def test_a_minimiser_is_exact_or_has_a_reason_to_be_absent(seeds):
    for seed in seeds:
        table = draw_table(seed)
        verdict = judge(table, table.build(workers=table.sites if seed % 2 else None).minimiser)
        assert verdict in ("right", "absent: dependent columns", "absent: separated classes"), seed


def test_the_judge_rejects_near_misses():
    table = next(one for one in map(draw_table, range(60)) if one.l1 and one.intercept and one.cls is Logistic)
    x = table.build().minimiser
    assert judge(table, x) == "right" and judge(table, np.empty(0)) == "absent, although it is unique"
    assert judge(table, x * (1 + 1e-4)).startswith("wrong")
    assert judge(table, np.where(np.arange(x.size) == np.flatnonzero(x)[0], 0.0, x)).startswith("wrong")


def test_units_of_unpenalised_columns_and_shifts_beside_an_intercept_change_no_prediction():
    changes = 0
    for seed in range(40):
        table = draw_table(seed)
        x = table.build().minimiser
        rng = np.random.default_rng(seed)
        X = table.X
        if table.intercept:
            X = X + X.std(axis=0) * 10 ** rng.uniform(0, 6, X.shape[1])
        if not (table.ridge or table.l1):
            X = X * 10 ** rng.uniform(-9, 9, X.shape[1])
        if not x.size or X is table.X:
            continue
        changed = dataclasses.replace(table, X=X)
        found = changed.build().minimiser
        allowed = 1e-6 * (table.A @ x).std() + table.bound_rounding(x) + changed.bound_rounding(found)
        assert np.abs(changed.A @ found - table.A @ x).max() <= allowed, seed
        changes += 1
    assert changes > 20


@pytest.mark.parametrize("workers", [None, 3])
def test_every_way_to_a_lasso_finds_the_effect_of_a_date_and_spares_the_intercept(workers):
    A, y = datasets.load_diabetes(return_X_y=True, scaled=False)
    day = np.arange(len(y)) % 28
    y = y + 3 * day + 3e7
    expected = linear_model.Lasso(1.0, tol=1e-14, max_iter=10**6).fit(np.c_[A, day], y - 3e7).coef_
    A = np.c_[A, 20240100.0 + day]
    smooth = LeastSquares(A, y, intercept=True, workers=workers)
    for lasso in LeastSquares(A, y, l1=len(y), intercept=True, workers=workers), regularise(smooth, len(y)):
        assert lasso.l1[-1] == 0
        np.testing.assert_allclose(lasso.minimiser[:-1], expected, rtol=1e-6)
        residuals = A @ lasso.minimiser[:-1] + lasso.minimiser[-1] - y
        assert value(smooth, lasso.minimiser) == pytest.approx(residuals @ residuals / 2, rel=1e-7)


@pytest.mark.parametrize("ridge", [0.0, 1.0])
@pytest.mark.parametrize("column", [1.7e9 + 600.0 * np.arange(90), 1e13 * (2 + X[::-1, 0] / 9)], ids=["time", "GDP"])
def test_mu_keeps_its_digits(column, ridge):
    problem = LeastSquares(np.c_[X, column], Y, ridge, intercept=True)
    with decimal.localcontext(prec=90):
        A = to_decimal(np.c_[X, column, np.ones(90)])
        hessian = A.T @ A + np.diag(to_decimal([ridge] * 4 + [0.0]))
        for factor, is_definite in (0.999, True), (1.001, False):
            shifted = hessian - np.diag(to_decimal(np.full(5, factor * problem.mu)))
            assert (eliminate(shifted, A[0]) is not None) == is_definite


@pytest.mark.parametrize("options", [{"ridge": 1.0}, {"l1": 20.0, "intercept": True, "workers": 4}], ids=str)
@pytest.mark.parametrize("shape", ["wide", "tall and sparse"])
def test_memory_is_linear_in_the_data(shape, options):
    rng = np.random.default_rng(0)
    A = rng.normal(size=(60, 6000)) if shape == "wide" else draw_sparse(rng, (60_000, 300), 180_000)
    y = A @ (np.arange(A.shape[1]) < 3) + rng.normal(size=A.shape[0])
    LeastSquares(X, Y, l1=1.0)  # imports do not count
    tracemalloc.start()
    problem = LeastSquares(A, y, **options)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < 25 * 8 * A.size
    if "l1" in options:
        model = linear_model.Lasso(20 / len(y), tol=1e-12, max_iter=10**5).fit(A, y)
        np.testing.assert_allclose(problem.minimiser, [*model.coef_, model.intercept_], atol=1e-7)
    else:
        np.testing.assert_allclose(A.T @ (y - A @ problem.minimiser), problem.minimiser, atol=1e-9)


@BOTH
@pytest.mark.parametrize("unit", [1e4, 1e9, 1e15])
def test_a_ridge_shares_the_weight_of_long_dependent_columns(cls, y, unit):
    first, second = np.random.default_rng(1).integers(2000, 2030, (2, 90)) * 2.0 ** np.round(np.log2(unit))
    columns = np.c_[X, first, 3 * first, second, first + second]
    table = Table(cls, columns, 1.0 * y, np.zeros(90), ridge=0.01, l1=0.0, intercept=True, is_sparse=False)
    assert judge(table, table.build().minimiser) == "right"


def test_an_outlier_costs_the_other_rows_no_digits():
    A = X.copy()
    A[0, 0] = 1e12 if LABELS[0] else -1e12
    expected = Logistic(X[1:], LABELS[1:], intercept=True).minimiser
    np.testing.assert_allclose(Logistic(A, LABELS, intercept=True).minimiser, expected, rtol=1e-10)


def test_a_wide_ridge_regression_in_any_units_beyond_the_size_of_a_factor():
    rng = np.random.default_rng(0)
    A = rng.normal(size=(30, 700)) * 10 ** rng.uniform(-2, 2, 700)
    y = rng.normal(size=30)
    model = linear_model.Ridge(0.1, solver="svd").fit(A, y)
    problem = LeastSquares(A + 1e6, y, 0.1, intercept=True)
    np.testing.assert_allclose(problem.minimiser[:-1], model.coef_, atol=1e-6 * np.abs(model.coef_).max())
    near = LeastSquares(A, y, 0.1, intercept=True)
    assert 0 < near.mu <= np.linalg.eigvalsh(near.gram)[0]


def test_many_independent_sparse_columns_have_a_minimiser_and_dependent_ones_have_none():
    rng = np.random.default_rng(0)
    A = draw_sparse(rng, (6000, 2100), 50_000)
    x = rng.normal(size=2100)
    problem = LeastSquares(A, A @ x)
    np.testing.assert_allclose(problem.minimiser, x, atol=1e-9)
    assert problem.mu > 0
    assert LeastSquares(sp.hstack([A, A[:, [0]] + A[:, [1]]]), A @ x).minimiser.size == 0


def test_well_conditioned_problems_keep_their_gram_matrix_and_others_can_join_them():
    first, second = LeastSquares(FRAME[:88], Y[:88]), LeastSquares(FRAME[88:], Y[88:])
    assert (type(first), type(second)) == (LeastSquares, SparseLeastSquares)
    np.testing.assert_allclose(second.gram, X[88:].T @ X[88:])
    mean, pooled = MeanOfProblems([first, second]), LeastSquares(X, Y)
    np.testing.assert_allclose(mean.minimiser, pooled.minimiser)
    assert 2 * value(mean, np.ones(3)) == pytest.approx(value(pooled, np.ones(3)))
    assert [2 * mean.tightened().L, 2 * mean.tightened().mu] == pytest.approx([pooled.L, pooled.mu])


@BOTH
def test_workers_take_a_label_per_row_or_a_deal(cls, y):
    hospitals = pd.Series(["Oslo", "Bern", "Oslo", "Riga", "Oslo", "Bern"] * 15, index=np.arange(90)[::-1])
    x = np.linspace(-1, 1, 4)
    whole = cls(X, y, 0.1, intercept=True)
    problem = cls(X, y, 0.1, intercept=True, workers=hospitals)
    for k, name in enumerate(["Bern", "Oslo", "Riga"]):
        rows = hospitals.to_numpy() == name
        factor = 3 if cls is LeastSquares else 3 * rows.mean()
        expected = factor * value(cls(X[rows], y[rows], intercept=True), x) + 0.05 * x[:3] @ x[:3]
        assert dq.problems.worker_value(problem, k, x) == pytest.approx(expected)
    for split in {"deal": "label"}, {"deal": "shuffled"}, {"sizes": [80, 7, 3]}:
        dealt = cls(X, y, 0.1, intercept=True, workers=3, **split)
        np.testing.assert_allclose(dealt.minimiser, whole.minimiser)
        assert value(dealt, x) == pytest.approx(value(whole, x))
        assert dq.problems.worker_value(dealt, 0, x) != dq.problems.worker_value(problem, 0, x)


def test_a_deal_is_that_of_from_data():
    short = Logistic(X, LABELS, 0.1, workers=5, concentration=0.2, rng=dq.stream(3))
    long = dq.problems.DecentralisedLogistic.from_data(X, LABELS, 5, 0.1, dq.stream(3), concentration=0.2)
    assert np.array_equal(short.rows.A, long.rows.A) and np.array_equal(read_sizes(short, 5), read_sizes(long, 5))


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"workers": "hospital"}, "workers: expected a label for each of the 90 rows.*the column itself"),
        ({"workers": [1, 2, 3]}, r"workers: expected a label for each of the 90 rows, got shape \(3,\)"),
        ({"workers": ["a", "b", None] * 30}, "missing one in row 2"),
        ({"workers": ["a", "b"] * 45, "deal": "label"}, "deal: the labels in workers"),
        ({"deal": "label"}, "deal: .* workers="),
    ],
)
def test_a_wrong_split_is_named(options, message):
    with pytest.raises((TypeError, ValueError), match=message):
        Logistic(X, LABELS, 0.1, **options)


def test_names_that_are_no_strings_are_kept_and_compared():
    def build(names):
        return LeastSquares(pd.DataFrame(X, columns=names), Y)

    class Arrow:  # PyArrow's `columns` are its data
        column_names = ["a", "b", "c"]
        columns = list(X.T)

        def __array__(self, dtype=None, copy=None):
            return X

    assert build(["dose", 1, 2]).columns == ("dose", "1", "2") and build([1, 2, 3]).columns == ("1", "2", "3")
    assert build(pd.MultiIndex.from_product([["a"], [1, 2, 3]])).columns[0] == "('a', 1)"
    assert LeastSquares(Arrow(), Y).columns == ("a", "b", "c")
    mean = MeanOfProblems([build(["dose", 1, 2])] * 2)
    assert mean.columns == mean.tightened().columns == mean.problems[1].columns == ("dose", "1", "2")
    with pytest.raises(ValueError, match="column 2 is '2' for worker 0 and '3' for worker 1"):
        MeanOfProblems([build(["dose", 1, 2]), build(["dose", 1, 3])])


def test_an_l1_series_goes_by_its_names():
    assert LeastSquares(FRAME, Y, l1=pd.Series({"bmi": 3.0, "age": 1.0, "dose": 2.0})).l1.tolist() == [1, 2, 3]


@BOTH
def test_a_problem_remembers_its_call(cls, y):
    problem = cls(FRAME, y, 0.1, l1=0.01, intercept=True, workers=2)
    origin = Origin(rows=90, ridge=0.1, intercept=True, is_sum=cls is LeastSquares)
    copy = problem.smooth._replace(minimiser=np.empty(0))
    assert read_origin(pickle.loads(pickle.dumps(problem))) == read_origin(copy) == origin
    assert copy.columns == ("age", "dose", "bmi", "intercept")


@pytest.mark.parametrize("cls", [LeastSquares, Logistic])
@pytest.mark.parametrize("options", [{}, {"workers": 2}, {"intercept": True}, {"l1": np.full(3, 0.01)}], ids=str)
@pytest.mark.parametrize("A", [X, sp.csr_array(X * (X > 1)), X[:, [0, 0, 1]]], ids=["dense", "sparse", "dependent"])
def test_a_problem_shares_no_array_with_its_caller(cls, options, A):
    def list_arrays(thing):
        if isinstance(thing, tuple):
            return [array for field in thing for array in list_arrays(field)]
        return [thing] if isinstance(thing, np.ndarray) else []

    y = 2.0 * LABELS - 1
    given = [y, *options.values(), *((A.data, A.indices, A.indptr) if sp.issparse(A) else [A])]
    for array in list_arrays(cls(A, y, **options)):
        assert not any(np.shares_memory(array, one) for one in given)


@pytest.mark.parametrize(
    ("columns", "y", "message"),
    [
        ({"power": ["130", "165", "?"] * 30}, LABELS, r"column 'power', got '\?' in row 2"),
        ({"power": ["130", "165", "98"] * 30}, LABELS, "column 'power', got numbers that are stored as text"),
        ({"paid": ["cash", "card", None] * 30, "colour": "red"}, LABELS, "text or dates in columns 'paid', 'colour'"),
        ({"day": pd.date_range("2024-01-01", periods=90)}, LABELS, "text or dates in column 'day'"),
        ({"count": pd.array([1, None, 3] * 30, dtype="Int64")}, LABELS, "NaN .* column 'count', first in row 1"),
        ({}, pd.Series([True, False, None] * 30, dtype="boolean"), "y: .* missing one .* row 2"),
    ],
)
def test_an_error_names_the_cause_and_the_column_or_cell(columns, y, message):
    with pytest.raises((TypeError, ValueError), match=message):
        Logistic(FRAME.assign(**columns), y, 0.1)

"""Problems from data as people hold them: data frames, targets in a column, a ridge; and errors in terms of the columns."""

import numpy as np
import pandas as pd
import pytest
import scipy.sparse as sp

import dqlab as dq
from dqlab.problems import LeastSquares, Logistic, SparseLeastSquares, gradient, value

RNG = np.random.default_rng(5)
A, Y = RNG.normal(size=(9, 3)), RNG.normal(size=9)
FRAME = pd.DataFrame(A, columns=["age", "bmi", "dose"])


def same(p, q):
    return all(np.array_equal(a, b) for a, b in zip(p, q, strict=True))


def test_frames_and_columns_are_the_same_problem():
    problem = LeastSquares.from_data(A, Y)
    for data, y in [
        (FRAME, pd.Series(Y)),
        (FRAME, pd.DataFrame({"y": Y})),
        (A, Y[:, None]),
        (A.tolist(), [[v] for v in Y]),
    ]:
        assert same(problem, LeastSquares.from_data(data, y))
    labels = np.sign(Y)
    assert same(Logistic.from_data(A, labels, 0.1), Logistic.from_data(FRAME, pd.DataFrame({"y": labels}), 0.1))


@pytest.mark.parametrize("rows", [9, 2])
def test_a_ridge_is_a_penalty(rows):
    """Against the definition, also with fewer rows than columns; dense and sparse alike."""
    data, y, x = A[:rows], Y[:rows], np.array([1.0, -2.0, 0.5])
    for problem in (
        LeastSquares.from_data(data, y, ridge=0.3),
        SparseLeastSquares.from_data(sp.csr_array(data), y, 0.3),
    ):
        assert value(problem, x) == pytest.approx(0.5 * ((y - data @ x) ** 2).sum() + 0.15 * (x @ x))
        assert np.allclose(gradient(problem, problem.minimiser), 0, atol=1e-12)
        eigenvalues = np.linalg.eigvalsh(data.T @ data + 0.3 * np.eye(3))
        assert (problem.mu, problem.L) == pytest.approx((eigenvalues[0], eigenvalues[-1]))


def changed(**columns):
    return FRAME.assign(**columns)


@pytest.mark.parametrize(
    "make, words",
    [
        (lambda: LeastSquares.from_data(changed(city="Rome"), Y), "got text or dates in column 'city'; leave it out"),
        (lambda: LeastSquares.from_data(changed(bmi=[np.nan, *A[1:, 1]]), Y), "NaN or infinity in column 'bmi'"),
        (lambda: LeastSquares.from_data(changed(zero=0.0), Y), "The others determine column 'zero': drop it, or add a penalty"),
        (lambda: LeastSquares.from_data(np.c_[A, np.zeros(9)], Y), "The others determine column 3"),
        (lambda: LeastSquares.from_data(FRAME, FRAME), r"y: expected shape \(9,\), got \(9, 3\)"),
        (lambda: LeastSquares.from_data(FRAME, Y, ridge=-1), "ridge: expected"),
        (lambda: Logistic.from_data(sp.csr_array(np.diag([1.0, np.inf])), [1, -1], 0.1), "NaN or infinity in column 1"),
        (lambda: Logistic.from_data(FRAME, [1, 2, 2] * 3, 0.1), r"got \[1.0, 2.0\]; to make 2.0 the class"),
        (lambda: Logistic(FRAME, [0, 1, 2] * 3, 0.1), "softmax_regression fits all 3 classes"),
        (lambda: Logistic(FRAME, pd.Series(["no", "yes", None] * 3), 0.1), "^y: [^;]*$"),
        (lambda: Logistic(FRAME, ["no", "yes", np.nan] * 3, 0.1), "^y: [^;]*$"),
    ],
)  # fmt: skip
def test_what_is_wrong_is_said_in_terms_of_the_columns(make, words):
    with pytest.raises((TypeError, ValueError), match=words):
        make()


@pytest.mark.parametrize("hold", [list, np.array, lambda y: list(np.array(y)), pd.Series, pd.Categorical, pd.DataFrame])
@pytest.mark.parametrize("classes", [("barolo", "d'Alba", "barolo"), (1, 2, 1), (0.25, 1 / 3, 0.25), ("a", "c", "b")])
def test_the_remedy_for_other_labels_works_as_written(hold, classes):
    names = {"numpy": np, "y": hold(list(classes) * 3)}
    with pytest.raises((TypeError, ValueError)) as raised:
        Logistic(FRAME, names["y"], 0.1)
    exec(str(raised.value).partition("write ")[2].partition(";")[0], names)
    assert Logistic(FRAME, names["y"], 0.1).y.tolist() == [-1, 1, -1] * 3


def test_a_file_of_ones_own_becomes_a_problem(tmp_path):
    """The three lines that a researcher writes."""
    FRAME.assign(ill=np.where(Y > 0, "yes", "no")).to_csv(tmp_path / "clinic.csv", sep=";", decimal=",")
    found = dq.data.read(tmp_path / "clinic.csv", target="ill")
    problem = Logistic.from_data(found.X, found.y, ridge=0.1)
    assert same(problem, Logistic.from_data(A, np.where(Y > 0, 1.0, -1.0), 0.1)) and found.features == tuple(FRAME)


def encode_factors(seed, *levels):
    rng = np.random.default_rng(seed)
    rows = np.arange(1500)
    factors = [sp.csr_array((np.ones(rows.size), (rows, rng.permutation(rows % count)))) for count in levels]
    return sp.hstack(factors, format="csr")


@pytest.mark.parametrize("seed", range(6))
def test_many_dependent_sparse_columns_are_refused_without_a_rank(seed):
    with pytest.raises(ValueError, match="got columns that are dependent up to rounding.*ridge="):
        SparseLeastSquares.from_data(encode_factors(seed, 470, 85, 7), np.ones(1500))


@pytest.mark.parametrize(
    ("data", "ridge", "words"),
    [
        (encode_factors(0, 20, 7), 0, "got rank 26 for shape"),
        (sp.csr_array((700, 600)), 0, "dependent"),
        (sp.eye_array(10, 600), 0, "fewer rows than columns"),
        (np.column_stack([A, A[:, 0] + 1e-13 * Y]), 0, "dependent up to rounding"),
    ],
)
def test_a_singular_sparse_problem_is_refused_for_its_true_reason(data, ridge, words):
    with pytest.raises(ValueError, match=words):
        SparseLeastSquares.from_data(data, np.ones(data.shape[0]), ridge)


def test_a_small_ridge_and_columns_in_other_units_are_not_singular():
    factors = encode_factors(0, 470, 85)
    assert SparseLeastSquares.from_data(factors, np.ones(1500), 1e-12).mu == pytest.approx(1e-12, rel=0.01, abs=0)
    tiny = SparseLeastSquares.from_data(factors, Y.repeat(200)[:1500], 1e-30).minimiser
    assert np.allclose(tiny, np.linalg.lstsq(factors.toarray(), Y.repeat(200)[:1500])[0])
    units = np.r_[1e8, np.ones(553)]
    data = factors[:, :-1] @ sp.diags_array(units)
    assert np.allclose(SparseLeastSquares.from_data(data, data @ (1 / units)).minimiser * units, 1)


def test_the_same_sparse_data_give_the_same_bits():
    rng = np.random.default_rng(3)
    data = sp.csr_array(rng.normal(size=(1300, 520)) * (rng.random((1300, 520)) < 0.02))
    y = np.sign(rng.normal(size=1300))
    for build in (SparseLeastSquares.from_data, Logistic.from_data):
        first = build(data, y, 0.1)
        assert all(same(first, build(data, y, 0.1)) for _ in range(3))


@pytest.mark.parametrize("filled", [0.1, 0.6, 1.0])
@pytest.mark.parametrize("shape", [(301, 7), (5, 9)])
def test_logistic_regression_is_the_same_in_every_format(shape, filled):
    rng = np.random.default_rng(0)
    X = rng.normal(size=shape) * (rng.random(shape) < filled)
    y, x = np.sign(rng.normal(size=len(X))), rng.normal(size=shape[1])
    problem = Logistic.from_data(X, y, 0.1)
    assert same(problem, Logistic.from_data(sp.csr_array(X), y, 0.1)) and problem.is_dense == (filled > 0.25)
    assert not np.shares_memory(problem.data, X)
    assert np.array_equal(sp.csr_array((problem.data, problem.indices, problem.indptr), shape).toarray(), X)
    assert problem.L == pytest.approx(np.linalg.norm(X, 2) ** 2 / (4 * len(X)) + 0.1, rel=1e-13)
    assert np.linalg.norm(gradient(problem, problem.minimiser)) < 1e-15
    rows = sp.csr_array(X)
    arrays = {"data": rows.data, "indices": rows.indices, "indptr": rows.indptr}
    by_hand = Logistic(*arrays.values(), y, 0.1, problem.minimiser, problem.L, problem.mu)
    loss = np.logaddexp(0, -y * (X @ x)).mean() + 0.05 * x @ x
    for one in (problem, by_hand, problem._replace(**arrays)):
        assert value(one, x) == pytest.approx(loss, rel=1e-14)
        assert np.allclose(gradient(one, x), 0.1 * x - X.T @ (y / (1 + np.exp(y * (X @ x)))) / len(X), 0, 1e-14)
    run = dq.algorithms.gd(problem, steps=300, record=("loss", "iterates"))
    assert np.allclose(run.loss, [value(problem, point) for point in run.iterates], 1e-14, 0)

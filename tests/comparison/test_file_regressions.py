"""An experiment file builds a regression with the words of Python, and an older file keeps its problem."""

import numpy as np
import pandas as pd
import pytest
from click.testing import CliRunner
from sklearn.linear_model import Lasso

import dqlab as dq
from dqlab.command import main
from dqlab.comparison.entries.specs import build_problem, problem
from dqlab.comparison.keys import Unclear
from dqlab.problems import LeastSquares, Logistic, worker_gradient

RNG = dq.stream(0, "table")
X = RNG.standard_normal((60, 3))
Y = X[:, 0] + 0.1 * X[:, 1] + 2 + RNG.standard_normal(60)
SITES = RNG.choice(["north", "east", "south"], 60, p=[0.6, 0.3, 0.1])
POINT = np.array([0.3, -0.2, 0.5])


@pytest.fixture
def table(tmp_path):
    def write(**columns):
        frame = pd.DataFrame(X, columns=["a", "b", "c"]).assign(**{"y": Y} | columns)
        frame.to_csv(tmp_path / "table.csv", index=False)
        return {"file": str(tmp_path / "table.csv"), "target": "y"}

    return write


def assert_same(built, expected):
    assert type(built) is type(expected) and built.L == pytest.approx(expected.L)
    assert built.minimiser == pytest.approx(expected.minimiser)
    assert dq.problems.value(built, POINT) == pytest.approx(dq.problems.value(expected, POINT))
    built, expected = (getattr(one, "smooth", one) for one in (built, expected))
    count = getattr(expected, "nodes", 0)
    assert getattr(built, "nodes", 0) == count
    for k in range(count):
        assert worker_gradient(built, k, POINT) == pytest.approx(worker_gradient(expected, k, POINT))


@pytest.mark.parametrize("cls", [Logistic, LeastSquares])
@pytest.mark.parametrize(
    "options",
    [
        {},
        {"l1": 0.05},
        {"l1": [0.05, 0.0, 0.1], "ridge": 0.1, "workers": 4},
        {"l2": 0.1, "nodes": 3, "deal": "label"},
        {"workers": 2, "sizes": [0.25, 0.75]},
    ],
)
def test_a_file_builds_what_python_builds(table, cls, options):
    y = Y if cls is LeastSquares else np.where(Y > 2, 1.0, -1.0)
    assert_same(problem(table(y=y) | {"kind": cls.__name__} | options), cls(X, y, **options))


def test_a_random_deal_follows_the_seed_of_the_file(table):
    split = {"workers": 3, "deal": "shuffled"}
    assert_same(problem(table() | split, seed=5), LeastSquares(X, Y, **split, rng=dq.stream(5, "split")))


@pytest.mark.parametrize("l1", [6.0, [6.0, 6.0, 6.0]])
def test_l1_spares_the_column_of_the_intercept(table, l1):
    *weights, last = problem(table() | {"l1": l1, "intercept": True, "workers": 2}).minimiser
    fitted = Lasso(alpha=6.0 / len(Y), tol=1e-14).fit(X, Y)
    assert [*weights, 0.3 * last] == pytest.approx([*fitted.coef_, fitted.intercept_], abs=1e-8)


@pytest.mark.parametrize("missing", ["raise", "fill"])
@pytest.mark.parametrize("sites", [SITES, np.unique(SITES, return_inverse=True)[1]], ids=["text", "numbers"])
def test_workers_may_name_a_column_of_sites(table, sites, missing):
    entry = table(Hospital=sites) | {"workers": "hospital", "missing": missing}
    assert_same(problem(entry), LeastSquares(X, Y, workers=sites))
    built = build_problem(entry | {"rows": 50, "holdout": 0.2})
    train, test = built.rows
    assert train.features == test.features == ("a", "b", "c") and len(train.y) == 40
    held = [np.abs(Y - y).argmin() for y in train.y]
    assert_same(built.source, LeastSquares(X[held], Y[held], workers=sites[held]))


def test_a_column_of_a_data_set_may_hold_the_sites():
    built = problem({"data": "diabetes", "workers": "sex", "standardise": True})
    assert (built.nodes, built.dim) == (2, 9)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"workers": "cite"}, "problem.workers: .* has no column 'cite'; did you mean 'site'"),
        ({"workers": "site", "drop": "site"}, "problem.workers: .* has no column 'site'"),
        ({"workers": "site", "missing": "fill"}, "problem.workers: expected a site in every row, but 10 have none"),
        ({"workers": "site", "subsample": 20}, "problem.subsample: .* site"),
        ({"workers": "4", "drop": "site"}, "problem.workers: expected an integer, got '4'; write it without quotes"),
        ({"l1": -1, "intercept": True, "drop": "site"}, "problem.l1: "),
        ({"kind": "NonconvexLogistic", "workers": 2, "ridge": 0.1, "drop": "site"}, "problem.ridge: .* no such option"),
    ],
)
def test_a_wrong_key_is_named(table, options, message):
    with pytest.raises(Unclear, match=message):
        problem(table(site=np.where(np.arange(60) < 10, "", SITES)) | options)


# The class, L, mu, the length of the minimiser and the minimum that release 0.17.0 gave.
KEPT = [
    ({}, "LeastSquares", (1778.701152, 3.783842584, 511.3289699, 631992.8928)),
    ({"ridge": 2.0, "sparse": True}, "LeastSquares", (1780.701152, 5.783842584, 485.7125056, 880228.8655)),
    (
        {"kind": "SparseLeastSquares", "ridge": 2.0},
        "SparseLeastSquares",
        (1780.701152, 5.783842584, 485.7125056, 880228.8655),
    ),
    (
        {"kind": "split_least_squares", "nodes": 3, "ridge": 2.0},
        "MeanOfProblems",
        (599.9168924, 3.129777472, 442.9477578, 436793.7244),
    ),
    ({"binarise": True, "kind": "Logistic", "ridge": 0.01}, "Logistic", (1.016052688, 0.01, 1.325326331, 0.485379622)),
    (
        {"binarise": True, "kind": "Logistic", "ridge": 0.01, "sparse": True, "intercept": 1},
        "Logistic",
        (1.016052688, 0.01, 1.323626743, 0.4853376388),
    ),
    (
        {"binarise": True, "kind": "DecentralisedLogistic", "workers": 4, "strength": 0.01, "deal": "shuffled"},
        "UnevenLogistic",
        (12.28306996, 0.01, 1.325326331, 0.485379622),
    ),
]


@pytest.mark.parametrize(("entry", "name", "numbers"), KEPT)
def test_a_file_of_the_last_release_keeps_its_problem(entry, name, numbers):
    built = problem({"data": "diabetes", "standardise": True, "intercept": True} | entry)
    found = built.L, built.mu, np.linalg.norm(built.minimiser), dq.problems.value(built, built.minimiser)
    assert type(built).__name__ == name and found == pytest.approx(numbers, rel=1e-8)


def test_a_file_with_sites_and_a_penalty_runs(table, tmp_path):
    table(site=SITES, y=Y > 2)
    (tmp_path / "race.toml").write_text(
        'budget = 20\nunit = "steps"\ntrials = 1\n[problem]\nkind = "Logistic"\nfile = "table.csv"\ntarget = "y"\n'
        'workers = "site"\nl1 = 0.02\nintercept = true\n[methods.QCMD]\nstepsize = 0.5\n'
    )
    result = CliRunner().invoke(main, ["run", str(tmp_path / "race.toml"), "--out", str(tmp_path / "out")])
    assert result.exit_code == 0 and "QCMD" in result.output, result.output

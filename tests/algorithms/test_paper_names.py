"""`dq.run` and `dq.compare` take the methods of the four papers under the papers' names."""

import re

import numpy as np
import pytest
import scipy.sparse

import dqlab as dq
from dqlab import algorithms, problems, quantizers
from dqlab.algorithms.names import find_method

X = dq.stream(0, "rows").standard_normal((60, 5))
Y = X[:, 0] - X[:, 1] + dq.stream(0, "noise").standard_normal(60) > 0
LOGISTIC = problems.Logistic.from_data(X, Y, ridge=0.05)
SQUARES = problems.LeastSquares.from_data(X, Y)
NODES = problems.DecentralisedLogistic.from_data(X, Y, nodes=4, strength=0.05)
ORACLE = problems.LogisticOracle.from_data(X, Y, p=2, radius=2.0)
THRESHOLD = quantizers.Threshold(5)
SPARSE = {"steps": 30, "batch": 10, "stepsize": 0.1, "penalty": 0.01}
NAMES = {
    "DQ-GD": "dq_gd",
    "DQ-AGD": "dq_agd",
    "DQ-HB": "dq_hb",
    "NQ-GD": "nq_gd",
    "K-worker NQ-GD": "nq_gd_workers",
    "DQ-GD with varying stepsize": "dq_gd_varying",
    "PSGD": "psgd",
    "QuanTimed": "quantimed_dsgd",
    "QuanTimed-DSGD": "quantimed_dsgd",
    "Q-DSGD": "q_dsgd",
    "Asynchronous DSGD": "async_dsgd",
    "RDA": "rda_adagrad",
    "CMD adagrad": "cmd_adagrad",
    "Prox-gd": "prox_gd",
    "one-bit ADMM": "admm_adaptive",
}


def assert_same(run, other):
    for name in ("final", "bits_up", "bits_down"):
        assert np.array_equal(getattr(run, name), getattr(other, name)), name


def test_the_names_of_functions():
    assert {name: find_method(name).__name__ for name in NAMES} == NAMES


@pytest.mark.parametrize(("name", "function"), [("QCMD", "cmd_adagrad"), ("QRDA adagrad", "rda_adagrad")])
def test_the_quantizer_serves_both_directions_unless_the_downlink_has_its_own(name, function):
    function = getattr(algorithms, function)
    both = dq.run(name, NODES, THRESHOLD, **SPARSE)
    assert_same(both, function(NODES, uplink=THRESHOLD, downlink=THRESHOLD, **SPARSE))
    one_way = dq.run(name, NODES, THRESHOLD, downlink=None, **SPARSE)
    assert_same(one_way, function(NODES, uplink=THRESHOLD, **SPARSE))
    assert_same(one_way, dq.run(function.__name__, NODES, THRESHOLD, **SPARSE))
    assert both.bits_down[-1] < one_way.bits_down[-1]


@pytest.mark.parametrize(
    ("name", "quantizer"),
    [
        ("SimQ", quantizers.SimQ(ORACLE.bound * 5**0.5, 5)),
        ("SimQ+", quantizers.SimQPlus.for_norm(ORACLE.bound, 5, p=2)),
        ("SimQ⁺", quantizers.SimQPlus.for_norm(ORACLE.bound, 5, p=2)),
        ("RATQ", quantizers.RATQ(ORACLE.bound, 5)),
    ],
)
def test_a_quantizers_name_is_psgd_with_it(name, quantizer):
    expected = algorithms.psgd(ORACLE, quantizer, steps=50)
    assert_same(dq.run(name, ORACLE, steps=50), expected)
    assert_same(dq.run(name, ORACLE, quantizer, steps=50), expected)
    with pytest.raises(TypeError, match="'psgd' takes any"):
        dq.run(name, ORACLE, quantizers.Natural(5))
    assert dq.run(name, LOGISTIC).loss[-1] < problems.value(LOGISTIC, np.zeros(5))


@pytest.mark.parametrize("rows", [X, scipy.sparse.csr_array(X * (X > 1))], ids=["dense", "sparse"])
def test_a_logistic_problem_is_one_worker_that_draws_its_rows(rows):
    whole = problems.Logistic.from_data(rows, Y, ridge=0.05)
    held = problems.DecentralisedLogistic.from_data(rows, Y, nodes=1, strength=0.05)
    run = dq.run("QRDA", whole, THRESHOLD, select="local", **SPARSE)
    assert_same(run, dq.run("QRDA", held, THRESHOLD, select="local", **SPARSE))
    assert run.loss[-1] == pytest.approx(problems.value(whole, run.final), rel=1e-12)
    assert_same(algorithms.rda_adagrad(whole, **SPARSE), algorithms.rda_adagrad(held, **SPARSE))


def test_a_problem_without_samples_needs_no_batch():
    gradient = problems.gradient(SQUARES, np.zeros(5))
    own = problems.from_functions(lambda x: problems.value(SQUARES, x), lambda x: problems.gradient(SQUARES, x), 5)
    for problem in (SQUARES, own):
        run = dq.run("Prox-gd", problem, steps=1, stepsize=0.01, penalty=1.0)
        assert run.final == pytest.approx(-0.01 * np.sign(gradient) * np.maximum(abs(gradient) - 1, 0), rel=1e-6)


def test_one_worker_of_algorithm_4_is_nq_gd():
    fine = quantizers.UniformScalar(256, 5)
    run = dq.run("K-worker NQ-GD", SQUARES, fine, steps=20)
    assert run.distance == pytest.approx(dq.run("NQ-GD", SQUARES, fine, steps=20).distance, rel=1e-6)


@pytest.mark.parametrize(
    ("name", "problem"),
    [
        *((name, SQUARES) for name in ("DQ-GD", "QRDA", "Prox-gd")),
        *((name, NODES) for name in ("QCMD", "QuanTimed-DSGD", "Q-DSGD", "DSGD", "CHOCO-SGD")),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_the_name_alone_works(name, problem):
    run = dq.run(name, problem)
    assert run.loss[-1] < run.loss[0]


def test_what_has_no_default_is_named_together():
    with pytest.raises(TypeError, match=r"^speeds: DSGD needs one; speeds=dq\.clock"):
        dq.run("DSGD", NODES, work=dq.clock.Deadline(0.3))
    with pytest.raises(TypeError, match="^batch, speeds, stepsize: asynchronous DSGD needs these"):
        dq.run("asynchronous DSGD", NODES)
    with pytest.raises(TypeError, match="^quantizer: NQ-GD needs one; bits=[0-9]+ chooses"):
        dq.run("NQ-GD", SQUARES)
    with pytest.raises(TypeError, match="^problem: .* two workers or more.* workers=4"):
        dq.run("QuanTimed-DSGD", LOGISTIC, quantizers.Grid(0.1, 5, 3))


@pytest.mark.parametrize("name", ["AGD", "HB", "NQ-GD", "DQ-GD", "DQ-AGD", "DQ-HB", "K-worker NQ-GD"])
def test_without_constants_exactly_the_listed_arguments_are_needed(name):
    own = problems.from_functions(lambda x: (x - 1) @ (x - 1), lambda x: 2 * (x - 1), 5)
    ranges = np.full((3, 1) if "worker" in name else 3, 10.0)
    values = {"quantizer": quantizers.UniformScalar(256, 5), "ranges": ranges, "stepsize": 0.1, "momentum": 0.1}
    with pytest.raises(ValueError, match="needs these") as caught:
        dq.run(name, own)
    given = {word: values[word] for word in str(caught.value).partition(":")[0].split(", ")}
    assert dq.run(name, own, steps=3, **given).loss[-1] < 5
    for word in given:
        with pytest.raises((TypeError, ValueError), match=word):
            dq.run(name, own, steps=3, **given | {word: None})
    assert eval(re.search(r"dq\.run\(.*\)$", str(caught.value))[0], {"dq": dq, "problem": own}).loss[-1] < 0.1


@pytest.mark.parametrize(
    ("problem", "papers", "ours"),
    [
        (LOGISTIC, ("QRDA", THRESHOLD, SPARSE), ("rda_adagrad", THRESHOLD, SPARSE | {"downlink": THRESHOLD})),
        (ORACLE, "SimQ+", ("psgd", quantizers.SimQPlus.for_norm(ORACLE.bound, 5, p=2))),
    ],
    ids=["QRDA", "SimQ+"],
)
def test_a_comparison_takes_the_names(problem, papers, ours):
    compared = dq.compare({"papers": papers, "ours": ours}, problem, 300, trials=2, progress=False)
    table = compared.table()
    assert table.loc["papers", compared.metric] == table.loc["ours", compared.metric] > 0


def test_a_comparison_takes_the_names_in_tables_and_with_a_shared_quantizer():
    how = {"unit": "steps", "trials": 1, "progress": False}
    bits = dq.compare({"SimQ+": {}, "SimQ": {}}, ORACLE, 1, **how).table()["up_per_worker"]
    assert bits.to_dict() == {name: dq.run(name, ORACLE, steps=1).bits[-1] for name in ("SimQ+", "SimQ")}
    assert bits["SimQ+"] > bits["SimQ"]
    methods = {"QRDA adagrad": {}, "named": ("QRDA", THRESHOLD)}
    losses = dq.compare(methods, LOGISTIC, 30, quantizer=THRESHOLD, options=SPARSE, metric="loss", **how).table()
    assert losses["loss"].nunique() == 1

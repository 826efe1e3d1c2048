"""`Comparison.run` gives the model of a trial, with exactly that trial's numbers."""

import numpy as np
import pytest

import dqlab as dq

pytestmark = pytest.mark.usefixtures("uncompiled")
X = dq.stream(0, "rows").standard_normal((24, 3))
Y = X[:, 0] > X[:, 1]
METHODS = {
    "EF21": ("EF21", None, {"batch": 2}),
    "SimQ+": "SimQ+",
    "QuanTimed-DSGD": "QuanTimed-DSGD",
    "QCMD": "QCMD",
}


def draw_problem(stream):
    rows = np.random.permutation(len(Y))  # noqa: NPY002 - the global generator, which a comparison seeds
    return dq.problems.Logistic(X[rows], Y[rows], ridge=0.1, workers=3)


def read_first(x):
    return x[0]


def compare(methods=METHODS, problem=draw_problem, **rules):
    rules = {"bits": 3, "metric": ["loss", read_first], "options": {"steps": 8}, "trials": 2, "seed": 5} | rules
    return dq.compare(methods, problem, 2000, progress=False, **rules)


def assert_models(result):
    finals = result.curves(per_trial=True, metric="read_first").groupby(["method", "trial"]).value.last()
    for (method, trial), first in finals.items():
        assert result.run(method, trial).model[0] == first
    assert finals.nunique() == len(finals)


def test_every_trial_gives_its_model_also_after_a_store_has_answered(tmp_path, monkeypatch):
    assert_models(compare(store=tmp_path))
    monkeypatch.setattr(dq.lab.running, "_run_cell", None)
    assert_models(compare(store=tmp_path))


@pytest.mark.filterwarnings("ignore:tuning")
def test_the_run_has_the_tuned_values():
    entry = ("EF21", None, {"batch": 2, "tune": {"stepsize": [1e-3, 0.5]}})
    result = compare({"EF21": entry})
    assert result.run("EF21").stepsize == 0.5
    assert_models(result)


def test_changed_data_are_refused():
    centre = np.ones(2)
    problem = dq.problems.from_functions(lambda x: (x - centre) @ (x - centre), lambda x: 2 * (x - centre), dim=2)
    result = compare({"GD": ("SGD", None, {"stepsize": 0.1})}, problem, bits=None)
    result.run("GD")
    centre[1] += 1e-9
    with pytest.raises(RuntimeError, match="trial 0 of 'GD' gave other numbers"):
        result.run("GD")


def test_what_has_no_run_is_refused(tmp_path):
    result = compare(["EF21"])
    with pytest.raises(ValueError, match="^method: .*EF21"):
        result.run("EF12")
    with pytest.raises(ValueError, match="^trial: expected a number from 0 to 1"):
        result.run("EF21", 2)
    with pytest.raises(ValueError, match="a saved comparison has neither"):
        result.read(result.save(tmp_path / "saved.json")).run("EF21")

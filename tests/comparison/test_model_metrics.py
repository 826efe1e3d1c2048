"""The metrics "test_accuracy" and "zeros", and the export of several metrics."""

from pathlib import Path

import numpy as np
import pytest

import dqlab as dq
from dqlab.comparison import experiment_files
from dqlab.comparison.preprocessing import load_rows

pytestmark = pytest.mark.usefixtures("uncompiled")
PROBLEM = {"kind": "Logistic", "data": "diabetes", "binarise": True, "holdout": 0.25, "ridge": 0.01}
METRICS = ["loss", "test_accuracy", "zeros"]
BY_ARRIVAL = {"tune_by_arrival": True, "target": 0.7}


def compare(metric=METRICS, problem=PROBLEM, **rules):
    return dq.compare({"gd": {}}, problem, 5, unit="steps", metric=metric, trials=2, progress=False, **rules)


def test_own_functions_of_the_same_names_agree_but_are_not_exported(tmp_path):
    test = load_rows(PROBLEM, seed=3).test
    functions = {
        "test_accuracy": lambda x: np.mean(np.sign(test.X @ x) == test.y),
        "zeros": lambda x: 1 - np.count_nonzero(x) / x.size,
    }
    own = compare({"loss": "loss"} | functions, seed=3)
    named = compare(seed=3)
    assert own.table().equals(named.table())
    assert named.curves(per_trial=True, metric="zeros")["value"][0] == 1
    with pytest.warns(UserWarning, match="is not written; metric: test_accuracy is a function of your own"):
        own.export(tmp_path)
    assert not (tmp_path / "experiment.toml").exists()


@pytest.mark.filterwarnings("error:jobs")
def test_threads_and_a_store(tmp_path):
    rules = {"problem": PROBLEM | {"sparse": True}, "store": tmp_path, "jobs": 2}
    table = compare(**rules).table()
    files = set(tmp_path.rglob("*.json"))
    assert compare(**rules).table().equals(table)
    assert set(tmp_path.rglob("*.json")) == files


@pytest.mark.parametrize(
    ("rules", "message"),
    [
        ({"stepsizes": [1, 2], **BY_ARRIVAL}, "must not see the test rows"),
        ({"options": {"tune": {"stepsize": [1, 2]}}, **BY_ARRIVAL}, "must not see the test rows"),
        ({"options": {"stepsize": "theory", "multiplier": [1, 2]}, **BY_ARRIVAL}, "must not see the test rows"),
        ({"links": {"slow": {"up": 1}}}, "cannot be first"),
        ({"problem": {"data": "diabetes"}}, "holdout = 0.25"),
        ({"problem": {"data": "diabetes", "holdout": 0.25}}, "needs labels"),
    ],
)
def test_refusals(rules, message):
    with pytest.raises(ValueError, match=message):
        compare("test_accuracy", **rules)


def test_the_test_accuracy_ranks_and_the_loss_tunes():
    ranked = compare("test_accuracy", stepsizes=[10, 40, 160])
    assert ranked.metric == "test_accuracy" and ranked.stepsizes == compare("loss", stepsizes=[10, 40, 160]).stepsizes


def test_a_single_step_size_is_no_tuning():
    assert set(compare("test_accuracy", stepsizes=[1]).stepsizes.values()) == {1}


@pytest.mark.parametrize("metric", [METRICS, ["distance", "gap"], "test_accuracy"])
def test_the_export_repeats_the_numbers(metric, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    found = dq.data.load("diabetes")
    np.savez("own.npz", X=found.X, y=found.y)
    problem = {"file": Path("own.npz"), "binarise": True, "holdout": np.float64(0.25)}
    compared = compare(metric, problem, seed=2)
    folder = compared.export("out")
    assert experiment_files.read(folder / "experiment.toml").run().table().equals(compared.table())
    printed = []
    exec((folder / "compare.py").read_text(), {"print": printed.append})
    assert printed[0].equals(compared.table())

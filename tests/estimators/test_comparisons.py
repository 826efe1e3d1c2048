"""Test accuracy against bits: `dq.compare` on an estimator's problem."""

import numpy as np
import pytest
from sklearn.datasets import load_diabetes, load_iris

import dqlab as dq
from dqlab.estimators.base import Score
from tests.support.plain import uncompiled  # noqa: F401

pytestmark = pytest.mark.filterwarnings("ignore::sklearn.exceptions.ConvergenceWarning")
RULES = {"bits": 2, "stepsizes": [0.1, 0.4], "trials": 2, "progress": False}


def split(cls, X, y):
    """A briefly fitted model whose sites hold different labels, and the test rows."""
    return cls("SGD", max_iter=1).fit(X[::2], y[::2], sites=y[::2] > np.median(y)), X[1::2], y[1::2]


@pytest.mark.parametrize(
    ("cls", "load", "name"), [(dq.Classifier, load_iris, "accuracy"), (dq.Regressor, load_diabetes, "R2")]
)
def test_every_trial_gives_a_model_with_its_score_also_from_a_store(cls, load, name, tmp_path, monkeypatch):
    for is_stored in (False, True):
        model, X, y = split(cls, *load(return_X_y=True))
        if is_stored:
            monkeypatch.setattr(dq.lab.running, "_run_cell", None)
        metric = model.as_metric(X, y)
        result = dq.compare(["EF21", "QCMD"], model.problem_, 1500, metric=metric, store=tmp_path, **RULES)
        table = result.table()
        assert table[name].is_monotonic_decreasing and (table.low <= table[name]).all()
        finals = result.curves(per_trial=True).groupby(["method", "trial"]).value.last()
        for (method, trial), score in finals.items():
            run = result.run(method, trial)
            assert model.with_weights(run.model).score(X, y) == pytest.approx(score, rel=1e-12)
            assert run.loss[-1] == pytest.approx(dq.problems.value(model.problem_, run.model))


@pytest.mark.parametrize("rules", [{}, {"target": 0.9}])
def test_tuning_never_sees_the_test_rows(rules, monkeypatch):
    model, X, y = split(dq.Classifier, *load_iris(return_X_y=True))
    calls = []
    evaluate = Score.__call__
    monkeypatch.setattr(Score, "__call__", lambda self, x: calls.append(x) or evaluate(self, x))
    result = dq.compare(["EF21"], model.problem_, 1500, metric=model.as_metric(X, y), **RULES, **rules)
    assert len(calls) == result.sweep.frame["left"].map(len).sum()
    assert result.stepsizes == dq.compare(["EF21"], model.problem_, 1500, metric="loss", **RULES).stepsizes
    with pytest.raises(ValueError, match="must not see the test rows"):
        dq.compare(
            ["EF21"], model.problem_, 1500, metric=model.as_metric(X, y), target=0.9, tune_by_arrival=True, **RULES
        )


def test_an_export_has_the_table_and_the_figure(tmp_path):
    model, X, y = split(dq.Classifier, *load_iris(return_X_y=True))
    result = dq.compare(["EF21"], model.problem_, 1500, metric=model.as_metric(X, y), **RULES)
    saved = result.read(result.export(tmp_path, data=True))
    assert saved.write_table(latex=True) == result.write_table(latex=True)
    script = {"print": repr, "__file__": str(tmp_path / "compare.py")}
    exec((tmp_path / "compare.py").read_text(encoding="utf8"), script)
    assert script["result"].table().accuracy.equals(result.table().accuracy)

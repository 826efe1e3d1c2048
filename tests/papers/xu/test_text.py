"""The experiments on text: settings, tuning, and what Tables 2 and 3 allow one to conclude."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import xu


def test_table_2_gives_proximal_descent_settings_of_its_own():
    """On text its penalty is 20 and 100 times that of CMD, so the two rows of Table 3 solve two problems."""
    rows = {data: xu.TABLE2[data] for data in ("rcv1", "news20")}
    times = [row["prox"].penalty / row["cmd"].penalty for row in rows.values()]
    assert times == pytest.approx([20, 100])


def test_errors_of_table_3_do_not_tell_which_rule_the_paper_used():
    """For CMD its threshold has far less of an advantage than the exact one has here; for RDA it has as much."""
    found = xu.orderings(xu.tuned_table3())
    ours = found[found.value == "error"].set_index("method").difference.map(np.exp)
    printed = xu.error_ratios("rcv1")
    assert printed["Threshold CMD adagrad†"] < 0.4 * ours["Threshold CMD adagrad†"]
    for name in ("Threshold RDA adagrad†", "Threshold RDA adagrad"):
        assert printed[name] > 0.9 * ours[name]


def test_the_thousand_rows_of_rcv1_were_passed_eighty_times():
    """A step takes 2 batches of 20; the other collections were passed ten times."""
    steps = xu.full_table3("rcv1_small").frame.steps
    assert (steps * 2 * 20 / 1000 == 80).all()


def test_every_method_gets_the_step_size_that_suits_it():
    text = dq.data.zipf_text(300, dq.data.RCV1._replace(features=300), seed=1)
    problem = dq.problems.DecentralisedLogistic.from_data(text.X, text.y, nodes=2, strength=0.0)
    how = {"steps": 60, "batch": 10, "options": {"select": None}, "progress": False}
    tried, found = xu.tuned_paths(problem, "cmd_adagrad", [1e-3, 1e-2], [0.01, 0.3, 30.0], trials=2, **how)
    assert tried.frame.trial.nunique() == 1 and found.frame.groupby("penalty").size().tolist() == [2, 2]
    for penalty, rows in tried.frame.groupby("penalty"):
        assert set(found.frame[found.frame.penalty == penalty].stepsize) == {rows.stepsize[rows.objective.idxmin()]}


def test_settings_go_by_method_and_then_by_family():
    own = xu.Settings(3.0, 0.5, 20, 2)
    settings = {**xu.TABLE2["rcv1"], "Ternary RDA adagrad": own}
    assert xu.settings_of(settings, "Ternary RDA adagrad") == own
    assert xu.settings_of(settings, "Threshold RDA adagrad") == xu.TABLE2["rcv1"]["rda"]
    spread = xu.whole_run(settings, 100)
    assert spread["Ternary RDA adagrad"].penalty == spread["rda"].penalty == 0.005 and spread["cmd"] == settings["cmd"]


def test_the_kept_comparison_has_one_objective_and_tuned_steps():
    """No best step size lies at an end of what was tried, and every method's table is made with its own."""
    found = xu.kept_tuning().frame
    for name, settings in xu.tuned_settings(xu.kept_tuning()).items():
        rows = found[found.method == name]
        assert rows.stepsize.min() < settings.stepsize < rows.stepsize.max() and settings.penalty == xu.PENALTY
    table = xu.tuned_table3()
    assert table.frame.groupby("method").size().eq(5).all() and table.meta["seed"] == 0
    orderings = xu.orderings(table)
    assert (orderings[orderings.claim == "RDA is sparser than CMD"].low > 5).all()
    assert (orderings[orderings.value == "error"].verdict == "holds").all()
    prox = orderings[(orderings.claim == "CMD beats prox-gd") & (orderings.value == "accuracy")]
    assert prox.verdict.tolist() == ["open"]

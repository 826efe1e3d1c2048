"""What *The long run*, the guides and the README say follows from the stored runs."""

import importlib

import numpy as np
import pytest
from PIL import Image

from tests.conftest import ROOT

with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(ROOT / "benchmarks")
    results = importlib.import_module("long_run.results")
    page = importlib.import_module("long_run_page")

SUMMARY = page.summarise()
SCRATCH, TUNED, CLASSES, SHORTER = (SUMMARY.loc[task] for task in ("scratch", "fine-tuning", "classes", "shorter"))
TEXT = (ROOT / "book/appendix/rounds-race.md").read_text(encoding="utf8")
GUIDE = (ROOT / "book/appendix/rounds.md").read_text(encoding="utf8")
README = (ROOT / "README.md").read_text(encoding="utf8")


def beats(rows, first, second):
    return rows.high[first] < rows.low[second]


def ties(rows, first, second):
    return not beats(rows, first, second) and not beats(rows, second, first)


def test_tables_and_figures_are_those_of_the_planned_runs():
    done = results.read_runs()
    assert set(results.list_runs(done)) == set(done)
    for path, text in page.render_tables(SUMMARY).items():
        assert path.read_text(encoding="utf8") == text
    for task in page.TITLES:
        assert page.describe_plot(SUMMARY.loc[task]) in (results.FOLDER / f"{task}.html").read_text(encoding="utf8")
    with Image.open(page.PICTURE) as picture:
        assert picture.info["Description"] == page.describe_plot(SCRATCH)


def test_both_tasks_need_communication():
    for rows in SCRATCH.loc[page.CHECKS], TUNED.loc[page.CHECKS]:
        assert rows.loss.drop("exact").min() - rows.loss["exact"] > 5 * (rows.high - rows.low).max()


def test_sparseloco_had_as_many_runs_and_bytes():
    tuning = [run.row for run in results.read_runs() if run.seed == results.TUNING_SEED and run.row.budget]
    for task in "classes", "fine-tuning", "scratch":
        ours, theirs = (sum(row.task == task and name in row.method for row in tuning) for name in ("Rounds", "Sparse"))
        assert ours <= theirs
    assert f"had {ours} runs each" in TEXT
    sent = SUMMARY[SUMMARY.budget > 0].groupby(["task", "budget"]).megabytes
    assert (sent.max() < 1.02 * sent.min()).all()


def test_sparseloco_wins_from_scratch():
    for budget in 12, 24, 48:
        assert beats(SCRATCH, f"SparseLoCo {budget}", f"Rounds {budget}")
        assert SCRATCH.loss[f"SparseLoCo, extended {budget}"] < SCRATCH.loss[f"SparseLoCo {budget}"]
    theirs = SCRATCH[SCRATCH.method == "SparseLoCo"].sort_values("loss")
    ours = SCRATCH.loc[["Rounds 24", "Rounds 48"]]
    low, high = ours.megabytes / np.exp(np.interp(ours.loss, theirs.loss, np.log(theirs.megabytes)))
    assert f"{low:.1f} and {high:.1f} times" in TEXT
    assert f"{low:.1f} to {high:.1f} times" in README
    assert beats(SCRATCH, "exact", "DiLoCo")
    assert ties(SCRATCH, "hook", "PowerSGD")


def test_the_readme_quotes_the_table():
    for name in "exact", "DiLoCo", "SparseLoCo 48":
        assert f"{SCRATCH.loss[name]:.2f} with {SCRATCH.megabytes[name]:,.0f} MB" in README


def test_rounds_wins_the_fine_tuning_but_not_on_data_split_by_class():
    for budget in 2, 4:
        assert beats(TUNED, f"Rounds {budget // 2}", f"SparseLoCo {budget}")
        assert ties(TUNED, f"Rounds {budget}", f"SparseLoCo, extended {budget}")
    assert ties(TUNED, "Rounds 4", "exact")
    assert TUNED.megabytes["exact"] > 1000 * TUNED.megabytes["Rounds 4"]
    assert CLASSES.low.drop("exact").min() > TUNED.high["trivial model"]
    assert CLASSES.period[["Rounds 4", "DiLoCo"]].tolist() == [4, 2]


def test_the_guides_rule_is_the_one_that_was_checked():
    code = GUIDE.split("(rounds-rule)=")[1].split("```python3")[1].split("rounds = dq")[0]
    for (task, _), row in SUMMARY[SUMMARY.method == "Rounds, rule"].iterrows():
        names = {"steps": results.STEPS[task], "budget": row.budget, "parameters": 8, "ranks": 2}
        exec(code, names)
        setting = results.parse_setting(row.setting)
        assert (names["count"], names["momentum"]) == (setting.rounds, pytest.approx(setting.outer_momentum))
    assert set(SHORTER.method[SHORTER.groupby("budget").loss.idxmin()]) == {"Rounds, rule"}
    assert all(ties(SCRATCH, "Rounds, rule 24", f"Rounds, {idea} 24") for idea in ("schedule", "transform"))

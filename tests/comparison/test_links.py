"""Comparisons by the time to an accuracy: tuning, the clock, ties, and the files that describe them."""

import re
import subprocess
import sys

import numpy as np
import pandas as pd
import pytest

import dqlab as dq
from dqlab.algorithms._engine.ledger import Prices
from dqlab.comparison import experiment_files
from dqlab.comparison.entries import specs
from dqlab.comparison.timed import Pick
from dqlab.comparison.timed.standings import rank_entries
from dqlab.lab import TrialStream
from tests.conftest import ROOT
from tests.support.timed import HOW, LINKS, PROBLEM

METHODS = {
    "plain": {"method": "SGD", "quantizer": "Float16"},
    "twin": {"method": "SGD", "quantizer": "Float16"},
    "local": {"method": "LocalSGD", "quantizer": "Float16", "tune": {"local_steps": [1, 2, 4]}},
    "stuck": {"method": "LocalSGD", "quantizer": "Float16", "local_steps": 2, "outer_stepsize": 1e-9},
}


@pytest.fixture(scope="module")
def compared():
    with pytest.warns(UserWarning, match="edge of the grid"):
        return dq.compare(METHODS, PROBLEM, 128, stepsizes=[0.01, 0.04], links=LINKS, trials=4, **HOW)


def run_trial(entry, stream, steps, **options):
    """A run made without compare, and its relative gaps."""
    problem = specs.problem(PROBLEM)(stream)
    seed = int(stream("run").integers(1 << 62))
    run = dq.run(entry.method, problem, entry.quantizer, steps=steps, seed=seed, **dict(entry.options), **options)
    gaps = run.loss - dq.comparison._scores.minimum.solve(problem).minimum
    return run, gaps / gaps[0]


@pytest.mark.parametrize("link", LINKS)
def test_times_and_bits_are_those_of_runs_on_the_link(compared, link):
    entry, found = compared.entries[compared.picks[link]["local"].label], []
    for trial in range(4):
        run, gaps = run_trial(entry, TrialStream(0, trial), 128, link=LINKS[link])
        t = next(t for t in range(len(gaps)) if (gaps[t : max(int(1.25 * t), t + 4) + 1] <= 0.03).all())  # it must last
        found.append((np.log(run.seconds[t]), t, t * entry.method.local_steps, run.bits_up[t], run.bits_down[t]))
    row, means = compared.standings().loc[link, "local"], np.mean(found, axis=0)
    np.testing.assert_allclose([np.log(row.seconds), row.steps, row.gradients, row.uplink, row.downlink], means)
    assert row.low <= row.seconds <= row.high


def test_every_link_picks_its_own_settings(compared):
    fast, slow = (compared.picks[link]["local"].settings["local_steps"] for link in LINKS)
    assert fast < slow == 4 and compared.standings().edge["slow", "local"] == "local_steps"


def test_the_search_leaves_its_grid_and_finds_what_brute_force_finds(compared):
    """On the tuning trials, which have the next seed."""
    entry = compared.entries[compared.picks["fast"]["plain"].label]

    def count_steps(stepsize):
        gaps = [run_trial(entry.with_stepsize(stepsize), TrialStream(1, trial), 128)[1] for trial in range(3)]
        return np.mean([np.argmax(one <= 0.03) or np.inf for one in gaps])

    assert entry.method.stepsize > 0.5
    assert count_steps(entry.method.stepsize) <= 1.1 * min(map(count_steps, 2 ** np.arange(-2, 3, 0.25)))


def test_twins_are_tied_and_a_miss_has_no_time(compared):
    fast = compared.standings().loc["fast"]
    assert fast.verdict["plain"] == fast.verdict["twin"] == "tied" and fast.verdict["stuck"] == "missed"
    assert np.isnan(fast.seconds["stuck"]) and fast.index[-1] == "stuck"


def judge(**steps):
    """Verdicts on entries that take so many steps in their trials; infinity misses at a cap of 100."""
    rows = [
        {"method": name, "trial": trial, "needed": count, "uplink": 0, "downlink": 0}
        | dict.fromkeys(["steps", "gradients"], min(count, 100))
        for name, counts in steps.items()
        for trial, count in enumerate(counts)
    ]
    picks = {name: Pick(name, {}, (), Prices(gradients=1.0)) for name in steps}
    return rank_entries(pd.DataFrame(rows), picks, 4, 0.95).verdict.to_dict()


def test_verdicts():
    assert judge(a=[5, 10, 20, 40], b=[10, 20, 40, 80]) == {"a": "fastest", "b": "slower"}, "trials are paired"
    assert judge(a=[10] * 4, b=[11] * 4) == {"a": "tied", "b": "tied"}, "within the resolution of tuning"
    assert judge(a=[10] * 4, b=[5, 90, 5, 90]) == {"a": "tied", "b": "tied"}, "within the noise"
    assert judge(a=[50] * 4, b=[1, 1, 1, np.inf]) == {"b": "tied", "a": "tied"}, (
        "an entry that misses wins nothing alone"
    )
    assert judge(a=[1, 1, np.inf, np.inf]) == {"a": "missed"}


def test_the_export_repeats_the_standings(compared, tmp_path):
    compared.export(tmp_path)
    again = experiment_files.read(tmp_path / "experiment.toml").run().standings()
    stored = pd.read_csv(tmp_path / "standings.csv", index_col=["link", "method"])
    for link in LINKS:
        label = compared.picks[link]["local"].label
        assert again.seconds[link, label] == pytest.approx(stored.seconds[link, "local"])
    scope = {"print": lambda table: scope.update(table=table)}
    exec(compared.code(), scope)
    assert scope["table"] == again.to_string()
    assert "slow" in (tmp_path / "figure.svg").read_text("utf-8") and "local" in compared.words()


def test_tune_without_links_chooses_by_the_final_error():
    half = dq.quantizers.Float16(650)
    methods = {"SGD": ("SGD", half, {"tune": {"momentum": [0.0, 0.5]}, "downlink": half})}
    with pytest.warns(UserWarning, match="momentum=0.5, the largest"):
        found = dq.compare(
            methods, PROBLEM, 10, unit="steps", metric="gap", stepsizes=[0.01], options={"batch": "full"}
        )
    assert found.settings == {"SGD": {"momentum": 0.5}} and found.table().settings["SGD"] == "momentum=0.5"


def test_a_budget_of_gradients_pays_for_local_steps():
    found = dq.compare({"local": METHODS["stuck"]}, PROBLEM, 9, stepsizes=[0.1], trials=1, **HOW)
    assert found.sweep.frame.cost[0].tolist() == [0, 2, 4, 6, 8]


def test_every_trial_draws_its_own_rows():
    draw = specs.problem(PROBLEM)
    first, other = (draw(TrialStream(0, trial)).inputs for trial in (0, 1))
    assert first.shape == (4, 20, 64) and not np.array_equal(first, other)
    assert np.array_equal(first, specs.problem(PROBLEM)(TrialStream(0, 0)).inputs)


ENTRIES = """budget = 8
unit = "gradients"
[links]
slow = { up = 1e3 }
[methods.top]
method = "SGD"
stepsize = 0.1
quantizer = "TopK"
tune.quantizer.fraction = [0.1, 0.5]
"""
MAIN = 'include = "entries.toml"\ntrials = 2\n[problem]\ndata = "diabetes"\nsubsample = 50\n'


def read_files(folder, old="", new=""):
    for name, text in (("entries", ENTRIES), ("main", MAIN)):
        (folder / f"{name}.toml").write_text(text.replace(old, new), "utf-8")
    return experiment_files.read(folder / "main.toml", rehearsal=False)


def test_a_file_includes_another_and_overrides_it(tmp_path):
    found = read_files(tmp_path, "trials = 2", "budget = 3\n[methods.gd]")
    assert list(found.methods) == ["top", "gd"] and found.settings["budget"] == 3 and "slow" in found.settings["links"]


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ('"entries.toml"', '"none.toml"', "main.toml, line 1: include: expected the name of a file"),
        ("budget = 8", 'include = "main.toml"', "cannot include another"),
        ("up = 1e3", "up = 1e3, overlap = 1", "entries.toml, line 4: links.slow.overlap: expected True or False"),
        ("up = 1e3", 'encode = "fast"', "line 4: links.slow.encode: expected seconds"),
        ("up = 1e3", "", "line 4: links.slow: steps take no time"),
        ('"gradients"', '"bits"', 'give unit = "gradients"'),
        ("[0.1, 0.5]", "0.1", "line 9: methods.top.tune.quantizer.fraction: expected a list"),
        ("[0.1, 0.5]", "[2]", "methods.top.quantizer.fraction: expected a number in (0, 1]"),
        ("[0.1, 0.5]", str([0.1] * 1001), "at most 1000 combinations"),
        ("= 50", "= 5000", "main.toml, line 5: problem.subsample: expected at most 442"),
    ],
    ids=range(10),
)
def test_mistakes_are_reported_with_their_file_and_line(tmp_path, old, new, message):
    with pytest.raises(experiment_files.FileError, match=re.escape(message)):
        read_files(tmp_path, old, new)


@pytest.mark.exhaustive  # compat/test_release_files.py runs another file with links
def test_the_file_of_the_reference_runs_in_a_fresh_process(tmp_path):
    page = (ROOT / "book" / "reference" / "api-workbench.md").read_text("utf-8")
    (text,) = [text for text in re.findall(r"```toml\n(.*?)```", page, flags=re.S) if "[links]" in text]
    (tmp_path / "timed.toml").write_text(text, "utf-8")
    command = [sys.executable, "-c", "from dqlab.command import main; main()", "run", "timed.toml"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == 0 and "verdict" in done.stdout, done.stderr
    found = pd.read_csv(tmp_path / "timed-results" / "standings.csv", index_col=["link", "method"])
    assert found.verdict["slow", "FedAvg"] == "fastest" and found.encode["slow", "FedAvg"] > 0

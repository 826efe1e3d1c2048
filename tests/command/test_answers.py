"""For a question, `dqlab run` reads everything once, and prints and exports one answer."""

import tomllib
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from click.testing import CliRunner

from dqlab.command import main
from dqlab.comparison import experiment_files, preprocessing
from dqlab.comparison._export import export
from dqlab.comparison.entries.specs import build_problem
from dqlab.problems import Logistic
from tests.support.raw_tables import Table, judge

# By steps float32 wins, and by bits the sparsifier.
QUESTION = """question = "bits"
budget = 300
unit = "steps"
accuracy = 1e-3
trials = 3
tune_by_arrival = true
stepsizes = [1, 2]
[problem]
kind = "DecentralisedLogistic"
data = "breast_cancer"
standardise = true
scale_rows = true
sparse = true
nodes = 4
deal = "label"
strength = 0.03
[methods]
"float32 GD" = { method = "SGD", quantizer = "Float32" }
"EF21, Top-k @ 3" = { method = "EF21", quantizer = { kind = "TopK", k = 3 } }
"""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def count_calls(monkeypatch, module, name):
    calls = []
    function = getattr(module, name)

    def call(*arguments, **options):
        calls.append(name)
        return function(*arguments, **options)

    monkeypatch.setattr(module, name, call)
    return calls


def test_a_question_has_one_answer(monkeypatch):
    monkeypatch.setenv("COLUMNS", "60")  # a pipe has no width
    Path("own.toml").write_text(QUESTION, "utf-8")
    parsed = count_calls(monkeypatch, experiment_files, "parsed")
    prepared = count_calls(monkeypatch, preprocessing, "load_rows_and_sites")
    done = CliRunner().invoke(main, "run own.toml --jobs 1", catch_exceptions=False)
    assert done.exit_code == 0 and len(parsed) == len(prepared) == 1
    assert done.stdout.count("float32 GD") == 1 and "wins" not in done.output
    notes = [line for line in done.stderr.splitlines() if line.startswith("Note")]
    assert len(notes) == 1 and "edge" in notes[0]
    answer, table = (pd.read_csv(f"own-results/{name}.csv") for name in ("answer", "table"))
    assert answer["method"].tolist() == ["EF21, Top-k", "float32 GD"]
    assert table["method"].tolist() == ["EF21, Top-k @ 3", "float32 GD"] and "wins" not in table
    assert answer["Steps"].tolist() == table["steps_to_target"].round().tolist()
    assert table["bits_to_target"].is_monotonic_increasing and table["steps_to_target"].is_monotonic_decreasing
    assert not Path("own-results/arrivals.csv").exists()
    again = CliRunner().invoke(main, "run own-results/experiment.toml --out again --jobs 1", catch_exceptions=False)
    assert again.stdout.splitlines()[:2] == done.stdout.splitlines()[:2]
    assert pd.read_csv("again/answer.csv")[["method", "Steps"]].equals(answer[["method", "Steps"]])


def test_the_file_of_a_curve_has_a_line_per_entry():
    text = CliRunner().invoke(main, "example --question bits --vary --set workers=4").stdout
    content = tomllib.loads(text)
    lines = [line for line in text.splitlines() if line and not line.startswith("#")]
    assert len(lines) == len(content) + sum(len(content[table]) for table in ("options", "problem", "methods")) < 50


def test_an_experiment_file_keeps_any_text_and_number():
    methods = {'a "b"\n[c] = 0': {"é.x": {"list": [[1, 2.5], ["\\", True], {"k": float("inf")}], "none": {}}}}
    content = {"seed": np.int64(3), "skipped": None, "methods": methods, "grid": np.array([0.5, 1e-9])}
    assert tomllib.loads(export.write_toml(content)) == {"seed": 3, "grid": [0.5, 1e-9], "methods": methods}


def test_a_file_with_raw_time_stamps_has_its_minimiser():
    rng = np.random.default_rng(0)
    score = rng.normal(size=2000)
    columns = {
        "time": 1.7e12 + rng.integers(3e10, size=2000),
        "score": score,
        "y": np.sign(score + rng.normal(size=2000)),
    }
    pd.DataFrame(columns).to_csv("own.csv", index=False)
    problem = 'kind = "DecentralisedLogistic"\nfile = "own.csv"\ntarget = "y"\nworkers = 4\nstrength = 1e-4\n'
    Path("own.toml").write_text(f"budget = 1000\n[methods.gd]\n[problem]\n{problem}", "utf-8")
    done = CliRunner().invoke(main, "run own.toml", catch_exceptions=False)
    assert done.exit_code == 0
    found = build_problem(tomllib.loads(problem)).source
    table = Table(Logistic, found.rows.A, (found.y + 1) / 2, None, 1e-4, 0.0, intercept=False, is_sparse=False)
    assert found.rows.A.max() > 1e12 and judge(table, found.minimiser) == "right"

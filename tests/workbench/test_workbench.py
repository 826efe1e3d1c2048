"""The workbench: it runs what its controls say, stops, exports; and without a kernel it answers from runs that are true."""

from datetime import datetime
from pathlib import Path

import numpy as np
import pytest

import dqlab as dq
from dqlab import algorithms, workbench
from dqlab.algorithms._engine import execution
from dqlab.workbench import kept, live

EASY = "easy: κ = 10, 30 numbers"


@pytest.fixture(autouse=True)
def uncompiled(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    for family in (execution, algorithms.run):
        monkeypatch.setattr(family, "is_compiled", lambda *parts: False)


def test_the_controls_run_a_comparison_whose_curves_grow(monkeypatch):
    bench, ends = workbench.bench(), []
    shown = live.Workbench._show

    def show(self, *arguments):
        ends.append(self.compared.budget)
        shown(self, *arguments)

    monkeypatch.setattr(live.Workbench, "_show", show)
    bench.choose(EASY, ["GD, 64 bits", "DQ-GD, 4 bits"], unit="steps", budget=16, trials=2)
    bench.run(wait=True)
    assert ends == [2, 4, 8, 16] and "Done." in bench._said.value
    assert set(bench.compared.entries) == {"GD, 64 bits", "DQ-GD, 4 bits"} and "<svg" in bench._stage.value
    again = dq.compare(["gd"], workbench.PROBLEMS[EASY], 16, unit="steps", trials=2, progress=False)
    assert again.table().left.iloc[0] == pytest.approx(bench.compared.table().left["GD, 64 bits"])
    bench.export("out")
    assert {"experiment.toml", "compare.py", "table.csv"} <= {path.name for path in Path("out").iterdir()}


def test_a_run_stops_and_keeps_what_was_found(monkeypatch):
    bench = workbench.bench()
    bench.choose(EASY, ["GD, 64 bits"], unit="steps", budget=16, trials=1)
    monkeypatch.setattr(bench, "_show", lambda *_: bench.stop())
    bench.run(wait=True)
    assert "Stopped." in bench._said.value and bench.compared.budget == 2
    bench.run(wait=True)
    assert bench.compared.budget == 2


def test_a_file_of_ones_own_and_what_is_wrong_with_it():
    bench = workbench.bench()
    bench.choose(live.FILE, ["GD, 64 bits"], unit="steps", budget=10, trials=1)
    bench.run(wait=True)
    assert "choose the file first" in bench._said.value
    rows = dq.stream(0, "rows").standard_normal((20, 3)).round(3)
    text = "a,b,price\n" + "\n".join(",".join(map(str, row)) for row in rows.tolist())
    about = {"name": "own.csv", "type": "text/csv", "size": len(text), "last_modified": datetime(2026, 1, 1)}
    bench.upload.value = ({**about, "content": memoryview(text.encode())},)
    bench.run(wait=True)
    assert "no column to explain" in bench._said.value
    bench.target.value = "price"
    bench.run(wait=True)
    assert "Done." in bench._said.value and bench.compared.problem["target"] == "price"
    bench.upload.value = ({**about, "name": "own.svm", "content": memoryview(b"1 1:2\n")},)
    bench.target.value, bench.index_base.value, bench.n_features.value = "", 0, "3"
    assert {"index_base": 0, "n_features": 3}.items() <= bench.described().items()


def test_the_page_answers_from_kept_runs(monkeypatch):
    monkeypatch.setenv("DQLAB_BOOK", "1")
    page = workbench.bench()
    assert len(page.frames) == 2 * len(workbench.FIELDS) * 3
    assert "the nearest first: DQ-GD" in page.alt and len(page.html) < 1_200_000
    assert set(workbench.runs()) == {(name, unit) for name in workbench.PROBLEMS for unit in kept.UNITS}


def test_kept_runs_are_what_the_library_gives(monkeypatch):
    field = ("GD, 64 bits", "DQ-GD, 4 bits")
    monkeypatch.setattr(kept, "METHODS", {name: workbench.METHODS[name] for name in field})
    for row in kept.measured(None, EASY, "steps"):
        curve = workbench.runs()[EASY, "steps"][row["method"]]
        large = curve.left > 1e-9
        for part in curve._fields:
            assert np.allclose(getattr(curve, part)[large], row[part][large], rtol=0.02), part

"""The workbench without a kernel: it answers from stored runs, which agree with the library."""

import numpy as np

from dqlab import workbench
from dqlab.workbench import kept

EASY = "easy: κ = 10, 30 numbers"


def test_the_page_answers_from_kept_runs(monkeypatch):
    monkeypatch.setenv("DQLAB_BOOK", "1")
    page = workbench.bench()
    assert len(page.frames) == 2 * len(workbench.FIELDS) * 3
    assert "the smallest first: DQ-GD" in page.alt and len(page.html) < 1_200_000
    assert "dimension 30" in page.html and "30 numbers" not in page.html
    assert set(workbench.runs()) == {(name, unit) for name in workbench.PROBLEMS for unit in kept.UNITS}


def test_kept_runs_are_what_the_library_gives(monkeypatch):
    field = ("GD, 64 bits", "DQ-GD, 4 bits")
    monkeypatch.setattr(kept, "METHODS", {name: workbench.METHODS[name] for name in field})
    for row in kept.measured(None, EASY, "steps"):
        curve = workbench.runs()[EASY, "steps"][row["method"]]
        large = curve.left > 1e-9
        for part in curve._fields:
            assert np.allclose(getattr(curve, part)[large], row[part][large], rtol=0.02), part

"""What the page *Training with PyTorch* says about the race follows from its stored tables."""

import pandas as pd
import pytest

from tests.conftest import ROOT

RUNS = pd.read_csv(ROOT / "book" / "appendix" / "race" / "runs.csv")


def compute_seconds(model, workers, name, link):
    """The time of one method on every seed. `name` is its family or its setting."""
    rows = RUNS[(RUNS.model == model) & (RUNS.workers == workers)]
    rows = rows[(rows.family == name) | (rows.setting == name)]
    return rows.steps * rows[f"step_{link}"]


def overlap(first, second):
    return first.min() <= second.max() and second.min() <= first.max()


@pytest.mark.parametrize("workers", [2, 4])
@pytest.mark.parametrize(("model", "rank"), [("convnet", "rank=8"), ("transformer", "rank=4")])
def test_on_the_slow_link_the_hook_ties_with_powersgd_and_both_beat_float16(model, rank, workers):
    ours, theirs, half = (compute_seconds(model, workers, name, 100) for name in ("hook()", rank, "fp16"))
    assert overlap(ours, theirs)
    assert max(ours.max(), theirs.max()) < half.min()


@pytest.mark.parametrize("workers", [2, 4])
@pytest.mark.parametrize("model", ["convnet", "transformer"])
def test_on_the_fast_link_the_hook_does_not_pay(model, workers):
    ours, half, plain = (compute_seconds(model, workers, name, 1000) for name in ("hook()", "fp16", "none"))
    if (model, workers) == ("transformer", 2):
        assert overlap(ours, half)
    else:
        assert max(half.median(), plain.median()) < ours.median()

"""What the page *Training with PyTorch* says about the race follows from its stored tables."""

import pandas as pd
import pytest

from tests.conftest import ROOT

APPENDIX = ROOT / "book" / "appendix"
PAGE = " ".join((APPENDIX / "pytorch.md").read_text(encoding="utf8").split())
RUNS = pd.read_csv(APPENDIX / "race" / "runs.csv")
TUNING = pd.read_csv(APPENDIX / "race" / "tuning.csv")


def select(model, workers, name):
    """The rows of one method, in the order of the seeds. `name` is its family or its setting."""
    rows = RUNS[(RUNS.model == model) & (RUNS.workers == workers)]
    return rows[(rows.family == name) | (rows.setting == name)].set_index("seed")


def compute_seconds(model, workers, name):
    rows = select(model, workers, name)
    if rows.step_100.notna().all():
        return rows.steps * rows.step_100
    step = TUNING[TUNING.model == model].groupby("setting").step_100.first()
    return rows.steps * select(model, workers, "rank=2").step_100 * step[name] / step["rank=2"]


@pytest.mark.parametrize("workers", [2, 4])
@pytest.mark.parametrize(("model", "rank"), [("convnet", "rank=8"), ("transformer", "rank=4")])
def test_the_ranges_overlap_as_the_page_says(model, rank, workers):
    ours = compute_seconds(model, workers, "hook()")
    theirs = compute_seconds(model, workers, rank)
    assert ours.min() <= theirs.max()
    assert (ours.max() < theirs.min()) == ((model, workers) == ("transformer", 2))
    assert ours.max() < compute_seconds(model, workers, "fp16").min()


@pytest.mark.parametrize("workers", [2, 4])
@pytest.mark.parametrize("model", ["convnet", "transformer"])
def test_float16_has_the_lower_median_on_the_fast_link(model, workers):
    ours = select(model, workers, "hook()")
    theirs = select(model, workers, "fp16")
    assert (theirs.steps * theirs.step_1000).median() < (ours.steps * ours.step_1000).median()


def test_the_hook_loses_to_no_compression_in_three_rows_on_the_fast_link():
    medians = (RUNS.steps * RUNS.step_1000).groupby([RUNS.family, RUNS.model, RUNS.workers]).median()
    assert (medians["hook()"] > medians["none"]).sum() == 3


@pytest.mark.parametrize("workers", [2, 4])
def test_the_estimate_for_rank_8_is_that_of_the_tables(workers):
    seconds = compute_seconds("convnet", workers, "rank=8")
    assert f"{seconds.median():.1f} s ({seconds.min():.1f}–{seconds.max():.1f})" in PAGE

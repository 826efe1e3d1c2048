"""The stored results of `training_race.py`, and the model of time that they are compared with."""

from pathlib import Path

import pandas as pd

PAGE = Path(__file__).parents[2] / "book" / "appendix" / "race"
UNLIMITED = 100_000  # Mbit/s
CASE = ["model", "workers"]
METHOD = [*CASE, "method"]


def read_table(file: str) -> pd.DataFrame:
    table = pd.read_csv(PAGE / file)
    arguments = "(" + table.setting + ")"
    return table.assign(method=table.family + arguments.fillna(""))


def read_runs() -> pd.DataFrame:
    """One row per method and seed. The n-th seed takes the times of the n-th turn, so ranges include both noises."""
    runs = read_table("runs.csv")
    runs["turn"] = runs.groupby(METHOD).cumcount()
    times = read_table("step-times.csv").drop(columns=["family", "setting"])
    return runs.merge(times, on=[*METHOD, "turn"], validate="one_to_one")


def list_links(runs: pd.DataFrame) -> list[int]:
    """The limited links on which all of these runs were timed, in Mbit/s."""
    columns = runs.filter(like="step_").dropna(axis=1)
    return sorted({int(column.removeprefix("step_")) for column in columns} - {UNLIMITED})


def compute_seconds(runs: pd.DataFrame, link: int) -> pd.Series:
    return runs.steps * runs[f"step_{link}"]


def find_best_rank(case: pd.DataFrame, link: int) -> str:
    """The PowerSGD entry with the least median time, for one model and number of workers."""
    rivals = case[case.family == "PowerSGD"]
    return str(compute_seconds(rivals, link).groupby(rivals.method).median().idxmin())


def predict_exchange(runs: pd.DataFrame, link: float) -> float:
    """The seconds that one method's bytes of a step occupy a link."""
    return float(8 * runs[f"bytes_{UNLIMITED}"].median() / (1e6 * link))


def predict_seconds(runs: pd.DataFrame, link: float) -> float:
    """One method's time to the loss, from measurements without a limit alone."""
    step = runs[f"step_{UNLIMITED}"].median() + predict_exchange(runs, link)
    return float(runs.steps.median() * step)


def compute_ratios(runs: pd.DataFrame, baseline: pd.DataFrame, link: float) -> dict[str, float]:
    """The quantities of the rule s (1 + c + f r) < 1 + r."""
    gradient = baseline[f"step_{UNLIMITED}"].median()
    exchange = predict_exchange(baseline, link)
    return {
        "r": exchange / gradient,
        "c": runs[f"step_{UNLIMITED}"].median() / gradient - 1,
        "f": predict_exchange(runs, link) / exchange,
        "s": runs.steps.median() / baseline.steps.median(),
    }

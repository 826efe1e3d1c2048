"""The columns of a comparison's table, which `dqlab.comparison.Comparison.table` describes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

import numpy as np

from ...lab.results import Sweep
from .._scores import arrivals, costs, metrics, other_metrics, placing
from ..keys import MULTIPLIER
from ..variants import write_settings

if TYPE_CHECKING:
    import pandas as pd

TRAFFIC = ["up_per_worker", "down_per_worker"]  # outputs of a trial, and columns of the table


def summarise_finals(trials: Sweep, metric: str | None, confidence: float) -> pd.DataFrame:
    """The final values by method, with confidence intervals."""
    frame = trials.frame
    columns = ["mean", "low", "high"]
    if not metrics.is_signed(frame):
        logarithms = trials.summary("method", "log_error", confidence).set_index("method")
        return (10 ** logarithms[columns]).rename(columns={"mean": "left"})
    finals = Sweep(frame.assign(loss=metrics.list_finals(frame)), trials.meta, [])
    losses = finals.summary("method", "loss", confidence).set_index("method")
    return losses[columns].rename(columns={"mean": metric or "loss"})


def add_needed(table: pd.DataFrame, frame: pd.DataFrame, unit: str, accuracy: float, must_stay: bool) -> None:
    """Add the median cost of arriving, if there is something to arrive at."""
    if not arrivals.find_obstacle(frame):
        goal = frame["target"].iloc[0] if "target" in frame else accuracy
        table[f"{unit} to {goal:g}"] = arrivals.list_arrivals(frame, must_stay).groupby(frame["method"]).median()
        if (unconfirmed := arrivals.count_unconfirmed(frame, must_stay)).any():
            table[costs.UNCONFIRMED] = unconfirmed


def add_metric(table: pd.DataFrame, name: str, trials: pd.DataFrame, is_logarithmic: bool, confidence: float) -> None:
    """Add the mean of the trials' ``final`` values and its interval; with `is_logarithmic`, they are decimal logarithms."""
    means = (
        Sweep(trials, {"parameters": ["method"]}, [])
        .summary("method", "final", confidence)
        .set_index("method")[["mean", "low", "high"]]
    )
    table[list_estimate(name)] = 10**means if is_logarithmic else means


def list_estimate(name: str) -> list[str]:
    """The columns of a metric and of its interval."""
    return [name, f"{name}_low", f"{name}_high"]


def add_ends(table: pd.DataFrame, frame: pd.DataFrame, confidence: float) -> None:
    """Add the further metrics, and what the runs have spent at their ends."""
    for name in other_metrics.list_others(frame):
        selected, quantity = other_metrics.select_other(frame, name)
        finals = selected["left"].map(lambda history: history[-1])
        trials = frame.assign(final=np.log10(finals) if quantity.logarithmic else finals)
        add_metric(table, name, trials, quantity.logarithmic, confidence)
    if placing.mark_cut(frame).any():
        table["spent"] = placing.list_spent(frame).groupby(frame["method"]).mean()
    for column in frame.columns.intersection(TRAFFIC):  # earlier releases did not store them
        table[column] = frame.groupby("method")[column].mean()


def add_tuning(
    table: pd.DataFrame,
    frame: pd.DataFrame,
    stepsizes: Mapping[str, float],
    multipliers: Mapping[str, float],
    edges: Mapping[str, str],
    settings: Mapping[str, Mapping[str, object]],
) -> None:
    """Add what tuning has chosen, and the step sizes of theorems."""
    used = frame.groupby("method")["stepsize"].median().dropna().to_dict() if "stepsize" in frame else {}
    theorems = {}
    if "theorem" in frame:
        theorems = frame.dropna(subset="theorem").groupby("method")["theorem"].unique().map("; ".join).to_dict()
    others = {name: {key: own[key] for key in own if key != MULTIPLIER} for name, own in settings.items()}
    for name, values, missing in (
        ("stepsize", {**used, **stepsizes}, np.nan),
        ("multiplier", multipliers, np.nan),
        ("theorem", theorems, ""),
        ("edge", edges, ""),
        ("settings", {name: write_settings(one) for name, one in others.items() if one}, ""),
    ):
        if values:
            table[name] = [values.get(method, missing) for method in table.index]


def add_remarks(table: pd.DataFrame, frame: pd.DataFrame, failed: Mapping[str, int]) -> None:
    """Mark the methods whose runs have failed or warned, and those whose trials are all the same."""
    if any(method in failed for method in table.index):
        table["failed"] = [failed.get(method, 0) for method in table.index]
    if "warning" in frame:
        table["warning"] = frame.groupby("method")["warning"].count().map(lambda count: "yes" if count else "")
    if (identical := metrics.mark_identical(frame)).any():
        table["identical"] = identical

"""The order of the entries in the table, and who wins each trial.

Entries are ranked by their final metric or, with ``tune_by_arrival``, first by their arrival. The option ``steps`` can
end a run long before the budget does. Unless such an entry leads or has arrived all the same, nobody knows where the
whole budget would have taken it. It is *undecided*, and is compared with the others at the cost that it has spent.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ...algorithms._engine.budget import ROUNDING
from . import arrivals, metrics, ranking, units

if TYPE_CHECKING:
    import pandas as pd

CUT = "cut_short"  # an output of every trial: whether its limit of steps has left a part of the budget unspent


class Placing(NamedTuple):
    """The methods in order, and the fraction of trials that each has won; NaN for those that are undecided."""

    order: list[str]
    wins: pd.Series


def mark_cut(frame: pd.DataFrame) -> pd.Series:
    """Which runs were ended by their limit of steps. Of trials up to 0.13, only those that left half of the budget."""
    left_over = frame["budget"] - list_spent(frame)
    dearest = frame["cost"].map(lambda cost: np.diff(cost).max(initial=0.0))
    is_evident = (left_over > frame["budget"] / 2) & (left_over > dearest) & (dearest > 0)
    stated = frame[CUT] if CUT in frame else is_evident
    return stated.where(stated.notna(), is_evident).astype(bool) & ~metrics.mark_diverged(frame)


def list_spent(frame: pd.DataFrame) -> pd.Series:
    """What every run has spent at its end."""
    return frame["cost"].map(lambda cost: cost[-1])


def place_entries(frame: pd.DataFrame, by_arrival: bool, failed: Mapping[str, int]) -> Placing:
    """Rank the trials of a comparison; `failed` counts those that raised an error, and so have no row."""
    methods = frame["method"]
    scores = metrics.score_runs(frame)
    needed = arrivals.list_arrivals(frame, must_stay=by_arrival)
    means = scores.groupby(methods, sort=False).mean()
    medians = needed.groupby(methods).median()[means.index]
    finals = metrics.score_finals(frame).groupby(methods).mean()
    order = list(means.index[ranking.rank(means, medians.where(np.isfinite(means), finals))])
    is_settled = methods.isin(means.index[ranking.find_best(means)])
    if by_arrival:
        misses = np.isinf(needed).groupby(methods).mean()
        order.sort(key=lambda name: (not math.isfinite(means[name]), misses[name], medians[name]))
        # Within a trial, only those who arrive first compete, and they tie.
        first = needed.groupby(frame["trial"]).transform("min")
        scores = scores.where(np.isinf(first), np.where(needed <= first * ROUNDING, -1.0, math.inf))
        is_settled = np.isfinite(needed) | (methods == order[0])
    # As in tuning. The trials that an entry has survived may be the easy ones.
    order.sort(key=lambda name: (not math.isfinite(means[name]), failed.get(name, 0)))
    if by_arrival:
        order.sort(key=lambda name: math.isinf(medians[name]))
    is_open = mark_cut(frame) & ~is_settled & np.isfinite(methods.map(means))
    undecided = [name for name in order if is_open[methods == name].any()]
    order = [name for name in order if name not in undecided]
    by_trial = tabulate(frame, scores)
    won = ranking.split_wins(by_trial[order])
    for name in undecided:
        equal = tabulate(frame, metrics.score_runs(truncate(frame, name)))
        is_behind = equal.gt(equal[name] + ranking.TOLERANCE, axis=0)
        won = won.mask(is_behind[won.columns], 0.0)
        behind = [other for other in order if equal[other].mean() > equal[name].mean() + ranking.TOLERANCE]
        index = order.index(behind[0]) if behind else len(order)
        if math.isinf(medians[name]):  # it stays below all that have reached the accuracy
            index = max([index, *(place for place, other in enumerate(order, 1) if math.isfinite(medians[other]))])
        order.insert(index, name)
    return Placing(order, won.mean().reindex(order))


def tabulate(frame: pd.DataFrame, scores: pd.Series) -> pd.DataFrame:
    """The scores, with a row per trial and a column per method."""
    return frame.assign(score=scores).pivot(index="trial", columns="method", values="score")


def truncate(frame: pd.DataFrame, name: str) -> pd.DataFrame:
    """The trials as they stood at the cost at which this method's runs ended."""
    own = frame[frame["method"] == name]
    limits = frame["trial"].map(dict(zip(own["trial"], list_spent(own), strict=True))).fillna(math.inf)
    curves = [
        left[: np.searchsorted(cost, limit * ROUNDING, side="right")]
        for cost, left, limit in zip(frame["cost"], frame["left"], limits, strict=True)
    ]
    return frame.assign(left=curves, log_error=[metrics.take_logarithm(left[-1]) for left in curves])


def describe_ends(
    frame: pd.DataFrame, table: pd.DataFrame, ends: pd.Series, title: str, unranked: str, by_arrival: bool
) -> str:
    """The table in a sentence or two; `ends` has the final values as text, and `unranked` says why there is no order."""
    budget = frame["budget"].iloc[0]
    unit = units.describe_unit(frame["unit"].iloc[0])
    is_cut = mark_cut(frame).groupby(frame["method"]).any()
    needed = arrivals.list_arrivals(frame).groupby(frame["method"]).median() if by_arrival else {}
    ranked: list[str] = []
    undecided: list[str] = []
    for name, end in ends.items():
        if by_arrival and "target" not in frame:  # the goal is relative too
            end = f"{table['left'][name]:.3g} of its start"
        if is_cut[name]:
            end += f" after only {table['spent'][name]:g} {unit}"
        if by_arrival and math.isfinite(needed[name]):
            end = arrivals.write_cost(needed[name])
        elif by_arrival:
            end = f"not reached (it ends at {end})"
        if "failed" in table and table["failed"][name]:
            end += f" (failed in {table['failed'][name]} of the trials)"
        is_undecided = "wins" in table and math.isnan(table["wins"][name])
        (undecided if is_undecided else ranked).append(f"{name} {end}")
    if by_arrival:
        goal = f"{frame['target'].iloc[0]:g}" if "target" in frame else f"{frame['accuracy'].iloc[0]:g} of its start"
        subject = f"The {unit} until the {title} reaches {goal}"
    else:
        subject = f"The {title} {'within' if is_cut.any() else 'after'} {budget:g} {unit}"
    text = f"{subject}, {unranked or 'the best first'}: {('; ' if by_arrival else ', ').join(ranked)}."
    if undecided:
        text += f" Not ranked, because the limit of steps came before that of the budget: {', '.join(undecided)}."
    return text

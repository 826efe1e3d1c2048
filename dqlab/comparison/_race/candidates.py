"""A candidate of tuning is an entry with one value; `list_winners` ranks candidates at a fixed budget."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from .._scores.arrivals import find_obstacle, list_arrivals
from .._scores.metrics import score_runs
from .._scores.ranking import find_best
from .._scores.references import share_reference
from ..entries import MULTIPLIER, Entry, set_option

if TYPE_CHECKING:
    import pandas as pd

Value = float | None  # a step size or a multiplier; None leaves the entry as it is


class Candidate(NamedTuple):
    """An entry with one value, and its tuning trials."""

    entry: Entry
    value: Value
    rows: pd.DataFrame
    failed: int = 0  # trials that raised, and so have no row

    @property
    def settings(self) -> dict[str, float]:
        """The value under the name of its option."""
        if self.value is None:
            return {}
        return {name_tuned_option(self.entry): self.value}


def find_winner(candidates: Sequence[Candidate], by_arrival: bool = False) -> int | None:
    """The first of `list_winners`; None if there is none."""
    return next(iter(list_winners(candidates, by_arrival)), None)


def list_winners(candidates: Sequence[Candidate], by_arrival: bool = False) -> list[int]:
    """The indices of the candidates with the fewest failed trials, and then the best mean; none if all diverged or failed.

    With `by_arrival`, the mean cost of reaching the accuracy counts before the mean of the final metric.
    """
    import pandas as pd

    frames = [one.rows.assign(method=str(index)) for index, one in enumerate(candidates) if not one.rows.empty]
    if not frames:
        return []
    frame = share_reference(pd.concat(frames, ignore_index=True))
    scores = average_trials(frame.assign(score=score_runs(frame)), "score")
    by_arrival = by_arrival and not find_obstacle(frame)
    if by_arrival:
        frame["needed"] = list_arrivals(frame)
    costs = average_trials(frame, "needed")
    names = [str(index) for index in range(len(candidates))]
    finals = np.array([scores.get(name, math.inf) for name in names])
    if not np.isfinite(finals).any():
        return []
    failed = np.array([candidate.failed for candidate in candidates])
    finals[failed > failed[np.isfinite(finals)].min()] = math.inf
    arrivals = np.nan_to_num([costs.get(name, math.inf) for name in names], nan=math.inf, posinf=math.inf)
    if by_arrival:
        finals[arrivals > arrivals[np.isfinite(finals)].min()] = math.inf
    is_best = find_best(finals)
    return [int(index) for index in np.flatnonzero(is_best & (arrivals == arrivals[is_best].min()))]


def average_trials(frame: pd.DataFrame, output: str) -> dict[str, float]:
    """The mean of an output by method; empty if no trial has it."""
    return frame.groupby("method")[output].mean().to_dict() if output in frame else {}


def name_tuned_option(entry: Entry) -> str:
    """What the search varies: the entry's multiplier if it has one, or else its step size."""
    has_multiplier = dict(getattr(entry, "options", ())).get(MULTIPLIER) is not None
    return MULTIPLIER if has_multiplier else "stepsize"


def set_value(entry: Entry, value: float) -> Entry:
    """The entry with the tuned value."""
    if name_tuned_option(entry) == MULTIPLIER:
        return set_option(entry, MULTIPLIER, value)
    return entry.with_stepsize(value)

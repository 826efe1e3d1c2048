"""Find the step size with which an entry reaches the accuracy soonest.

All step sizes run for 1/16 of the budget. Until one of them arrives in every tuning trial, those near the best run four
times as long. The best is then compared with its neighbours at factors of 2, sqrt(2) and 2**(1/4). If no
variant of an entry arrives, the closest one is refined all the same: the step sizes that arrive may lie in a narrow range.
"""

from __future__ import annotations

import math
import warnings
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from ...lab import sweep
from ...lab.threads import draws_problem
from .. import tuning
from ..edges import Edges, find_edges
from ..entries import MULTIPLIER, Entry, list_multipliers, uses_theory
from .arrival import check_arrivals, run_to_accuracy

# Fractions of the budget, and the multiples of the best value that go on from there: longer runs prefer smaller steps.
STAGES = {1 / 16: (4, 2, 1, 1 / 2, 1 / 4, 1 / 8), 1 / 4: (2, 1, 1 / 2, 1 / 4), 1: ()}
FACTORS = (2**0.5, 2**0.25)
RESOLUTION = FACTORS[-1]


class Attempt(NamedTuple):
    entry: Entry
    length: float


class Best(NamedTuple):
    """An entry with its best value so far, and its tuning trials."""

    entry: Entry
    value: float | None
    score: tuple[bool, float, float]  # whether it missed, then its error or its cost, then its error
    rows: Any

    @property
    def settings(self) -> dict[str, float]:
        key = MULTIPLIER if list_multipliers(self.entry) else "stepsize"
        return {} if self.value is None else {key: self.value}


@draws_problem
def run_attempt(stream: Any, method: str, attempts: Mapping[str, Attempt], budget: float, **common: Any) -> Any:
    """A tuning trial, without its curves."""
    entry, length = attempts[method]
    outputs = run_to_accuracy(stream, entry, budget=min(length, budget), **common)
    return {name: value for name, value in outputs.items() if name not in ("cost", "left", "scale")}


class StepSearch:
    """The tuning trials of a comparison with links; the arguments are those of `tuning.tune`."""

    def __init__(
        self,
        entries: Mapping[str, Entry],
        common: Mapping[str, Any],
        stepsizes: Any,
        seed: int,
        *,
        fixed: Collection[str] = (),
        **how: Any,
    ) -> None:
        if common["accuracy"][0] >= 1:
            raise ValueError(
                f"accuracy: with links, expected a fraction of the initial value below 1, got {common['accuracy'][0]:g}"
            )
        self.entries, self.common, self.seed, self.store, self.how = entries, common, seed, how.pop("store", None), how
        self.grids = {
            label: list_values(entry, None if label in fixed else stepsizes) for label, entry in entries.items()
        }
        self.budget = common["budget"][0]
        self.best: dict[str, Best] = {}
        self.tried: dict[str, set[Any]] = {label: set() for label in entries}  # at the current stage
        self.history: dict[str, list[float | None]] = {label: [] for label in entries}  # at any stage

    def find_best(self) -> dict[str, Best]:
        """Every entry with its best value."""
        grids = self.grids
        for stage, window in STAGES.items():
            self.best = {label: best for label, best in self.best.items() if label not in grids}
            self.tried |= {label: set() for label in grids}
            self.try_values(grids, dict.fromkeys(grids, max(stage * self.budget, 1)))
            grids = {label: self.narrow_grid(label, window) for label in grids if self.best[label].score[0]}
        moving = self.list_arrived()
        for _ in range(tuning.EXTENSIONS):
            moving = self.try_neighbours(moving, 2)
        for factor in FACTORS:
            self.try_neighbours(self.list_arrived(), factor)
        return self.best

    def find_edges(self, label: str) -> Edges:
        """Whether an entry's best value is the smallest or the largest that was tried."""
        settings = self.best[label].settings
        return find_edges(settings, dict.fromkeys(settings, self.history[label]))

    def refine_missed(self, labels: list[str]) -> None:
        """Try the neighbours of these entries' best values, for the whole budget."""
        for factor in FACTORS:
            self.try_neighbours([label for label in labels if self.best[label].value is not None], factor)

    def narrow_grid(self, label: str, window: tuple[float, ...]) -> list[Any]:
        """The values for the next stage; all of them again after runs that were too short for a step."""
        best = self.best[label]
        if best.value is None or (not best.rows.empty and not best.rows["steps"].any()):
            return self.grids[label]
        return [multiply(best.value, factor) for factor in window]

    def list_arrived(self) -> list[str]:
        return [label for label, best in self.best.items() if best.value is not None and not best.score[0]]

    def try_neighbours(self, labels: list[str], factor: float) -> list[str]:
        """Try a larger and a smaller value, for a little longer than the best needs; returns the entries that moved."""
        before = {label: self.best[label].value for label in labels}
        grids = {label: [multiply(value, factor), multiply(value, 1 / factor)] for label, value in before.items()}
        self.try_values(grids, {label: self.choose_length(self.best[label]) for label in labels})
        return [label for label in labels if self.best[label].value != before[label]]

    def choose_length(self, best: Best) -> float:
        return float(self.budget if best.score[0] else 1.25 * best.rows["needed"].max() + 1)

    def try_values(self, grids: Mapping[str, list[Any]], lengths: Mapping[str, float]) -> None:
        """Run the values that are new at this stage, and keep the best of every entry."""
        new = [(label, value) for label, values in grids.items() for value in values if value not in self.tried[label]]
        attempts = {f"{label} {value!r}": Attempt(self.apply(label, value), lengths[label]) for label, value in new}
        if not attempts:
            return
        key = [(name, attempt.length) for name, attempt in attempts.items()]
        folder = None if self.store is None else tuning.inside(Path(self.store), key, self.seed)
        with warnings.catch_warnings(action="ignore", category=UserWarning):  # many diverge; final runs report theirs
            grid = {**self.common, "attempts": {"all": attempts}, "method": list(attempts)}  # one fingerprint for all
            frame = sweep(run_attempt, grid, tuning.TRIALS, self.seed + 1, store=folder, **self.how).frame
        check_arrivals(frame)
        groups = dict(iter(frame.groupby("method"))) if not frame.empty else {}
        for label, value in new:
            rows = groups.get(f"{label} {value!r}", frame.iloc[:0])
            found = Best(self.apply(label, value), value, score_trials(rows), rows)
            self.tried[label].add(value)
            self.history[label].append(value)
            if label not in self.best or found.score < self.best[label].score:
                self.best[label] = found

    def apply(self, label: str, value: float | None) -> Entry:
        return self.entries[label] if value is None else tuning.set_value(self.entries[label], value)


def list_values(entry: Entry, stepsizes: Any) -> list[Any]:
    """The step sizes or multipliers to begin with, the smallest first; [None] if the entry keeps its own."""
    if len(multipliers := list_multipliers(entry)) > 1:
        return sorted(set(multipliers))
    return [None] if stepsizes is None or uses_theory(entry) else np.unique(stepsizes).tolist()


def multiply(value: Any, factor: float) -> float:
    """The product to four digits, which a table can show in full."""
    return float(f"{value * factor:.4g}")


def score_trials(rows: Any) -> tuple[bool, float, float]:
    """See `Best.score`; a trial that failed counts as diverged."""
    if len(rows) < tuning.TRIALS:
        return True, math.inf, math.inf
    error, cost = float(rows["log_error"].mean()), float(rows["needed"].mean())
    return (False, cost, error) if math.isfinite(cost) else (True, error, error)

"""Tune step sizes for a comparison, in separate trials that do not count in it."""

from __future__ import annotations

import hashlib
import math
import warnings
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from ..lab import sweep
from ..lab.store import FORMAT, Store
from .edges import Edges, report_edges
from .entries import MULTIPLIER, Entry, list_multipliers, set_option, uses_theory
from .metrics import score_runs
from .ranking import rank
from .variants import Variant, list_own_stepsizes

TRIALS = 3
EXTENSIONS = 8  # the most values that are added to a grid

Grids = dict[str, list[float]]  # the values to try, by entry


class Tuned(NamedTuple):
    """The entries with their best values, those values, and which of them are at an edge of their grid."""

    entries: dict[str, Entry]
    stepsizes: dict[str, float]
    multipliers: dict[str, float]
    edges: dict[str, str]


class Search:
    """The tuning trials of one comparison."""

    def __init__(
        self,
        trial: Callable[..., Any],
        entries: Mapping[str, Entry],
        common: Mapping[str, Any],
        seed: int,
        store: Any = None,
        **how: Any,
    ) -> None:
        self.trial, self.entries, self.common, self.seed, self.store, self.how = (
            trial,
            entries,
            common,
            seed,
            store,
            how,
        )
        self.grids: Grids = {}
        self.frames: list[Any] = []

    def try_values(self, grids: Grids, key: list[Any]) -> None:
        """Run the trials of these values; `key` names their folder in the store."""
        if not grids:
            return
        tried = {
            f"{name} {value!r}": set_value(self.entries[name], value)
            for name, values in grids.items()
            for value in sorted(set(values))
        }
        folder = None if self.store is None else inside(Path(self.store), key, self.seed)
        grid = {**self.common, "method": tried}
        with warnings.catch_warnings():  # step sizes that diverge are expected here; the final runs warn for themselves
            warnings.filterwarnings("ignore", "quantizer: .* left its domain|stepsize: the run diverged")
            self.frames.append(sweep(self.trial, grid, TRIALS, self.seed + 1, store=folder, **self.how).frame)
        for name, values in grids.items():
            self.grids[name] = [*self.grids.get(name, []), *values]

    def pick_best(self) -> dict[str, float]:
        """The best value of every entry so far; the smallest if all diverged or failed."""
        import pandas as pd

        frames = [frame for frame in self.frames if not frame.empty]
        if not frames:
            return {name: min(values) for name, values in self.grids.items()}
        frame = pd.concat(frames, ignore_index=True)
        scores, costs = average_trials(frame.assign(score=score_runs(frame)), "score"), average_trials(frame, "needed")
        chosen = {}
        for name, values in self.grids.items():
            ends, spent = ([means.get(f"{name} {value!r}", math.inf) for value in values] for means in (scores, costs))
            chosen[name] = values[rank(ends, spent)[0]] if np.isfinite(ends).any() else min(values)
        return chosen

    def find_edges(self) -> dict[str, str]:
        """The entries whose best value is the smallest or the largest of several."""
        return {
            name: "smallest" if value == min(grid) else "largest"
            for name, value in self.pick_best().items()
            if min(grid := self.grids[name]) < max(grid) and value in (min(grid), max(grid))
        }


def tune(
    trial: Callable[..., Any],
    entries: Mapping[str, Entry],
    common: Mapping[str, Any],
    stepsizes: np.ndarray | None,
    seed: int,
    extend: bool = False,
    *,
    fixed: Collection[str] = (),
    **how: Any,
) -> Tuned:
    """Tune the entries that list multipliers, and with `stepsizes` all that do not ask for the theoretical step size.

    The arguments are those of `best`; with `extend`, a grid grows while its best value is at an edge. The entries
    named in `fixed` keep their step size.
    """
    multiplied = {name: values for name, one in entries.items() if len(values := list_multipliers(one)) > 1}
    search = Search(trial, entries, common, seed, **how)
    if stepsizes is not None:
        plain = {
            name: stepsizes.tolist() for name, one in entries.items() if not uses_theory(one) and name not in fixed
        }
        search.try_values(plain, np.unique(stepsizes).tolist())
    search.try_values(multiplied, [MULTIPLIER, multiplied])
    for _ in range(EXTENSIONS if extend else 0):
        added = {name: [step_beyond(search.grids[name], edge)] for name, edge in search.find_edges().items()}
        search.try_values(added, ["extension", added])
    chosen, edges = search.pick_best(), search.find_edges()
    return Tuned(
        {name: set_value(one, chosen[name]) if name in chosen else one for name, one in entries.items()},
        {name: value for name, value in chosen.items() if name not in multiplied},
        {name: chosen[name] for name in multiplied},
        edges,
    )


def tune_for_budget(
    trial: Callable[..., Any],
    entries: Mapping[str, Entry],
    listed: Mapping[str, Variant],
    common: Mapping[str, Any],
    stepsizes: np.ndarray | None,
    seed: int,
    extend: bool,
    **how: Any,
) -> tuple[Tuned, dict[str, str]]:
    """Tune all entries, or their variants if any are `listed`; also returns the label of every entry's best variant.

    The edges of the result are those of the best variants, and include the values of the option ``tune``.
    """
    tuned = tune(trial, entries, common, stepsizes, seed, extend, fixed=list_own_stepsizes(listed), **how)
    chosen = choose_variants(trial, tuned, listed, common, seed, **how) if listed else {name: name for name in entries}
    edges: dict[str, Edges] = {}
    settings: dict[str, dict[str, object]] = {}
    for name, label in chosen.items():
        edges[name] = dict(listed[label].edges) if listed else {}
        settings[name] = dict(listed[label].settings) if listed else {}
        if label in tuned.edges:
            key = MULTIPLIER if label in tuned.multipliers else "stepsize"
            edges[name][key] = tuned.edges[label]
            settings[name][key] = (tuned.stepsizes | tuned.multipliers)[label]
    can_extend = not extend and any(label in tuned.edges for label in chosen.values())
    described = report_edges(edges, settings, can_extend)
    return tuned._replace(edges={chosen[name]: text for name, text in described.items()}), chosen


def choose_variants(
    trial: Callable[..., Any],
    tuned: Tuned,
    variants: Mapping[str, Any],
    common: Mapping[str, Any],
    seed: int,
    **how: Any,
) -> dict[str, str]:
    """The label of every entry's best variant, in the tuning trials."""
    store = how.pop("store", None)
    folder = None if store is None else inside(Path(store), ["variants", *tuned.entries], seed)
    with warnings.catch_warnings():  # the final runs warn for themselves, but a variant that fails gets none
        warnings.filterwarnings("ignore", r"(?!\d+ of \d+ cells failed)", UserWarning)
        frame = sweep(trial, {**common, "method": tuned.entries}, TRIALS, seed + 1, store=folder, **how).frame
    scores = {} if frame.empty else average_trials(frame.assign(score=score_runs(frame)), "score")
    costs, chosen = average_trials(frame, "needed"), {}
    for name in dict.fromkeys(variant.name for variant in variants.values()):
        own = [label for label, variant in variants.items() if variant.name == name]
        chosen[name] = own[rank(*([means.get(label, math.inf) for label in own] for means in (scores, costs)))[0]]
    return chosen


def set_value(entry: Entry, value: float) -> Entry:
    """The entry with the tuned value: its multiplier if it has one, or else its step size."""
    has_multiplier = dict(getattr(entry, "options", ())).get(MULTIPLIER) is not None
    return set_option(entry, MULTIPLIER, value) if has_multiplier else entry.with_stepsize(value)


def step_beyond(grid: Sequence[float], edge: str) -> float:
    """The next value beyond an edge, at the ratio of the last two, limited to a factor between 2 and 10."""
    last, before = sorted(set(grid), reverse=edge == "largest")[:2]
    ratio = min(max(last / before, before / last, 2.0), 10.0) if last > 0 and before > 0 else 2.0
    return float(f"{last * ratio if edge == 'largest' else last / ratio:.12g}")


def best(
    trial: Callable[..., Any],
    methods: Mapping[str, Any],
    common: Mapping[str, Any],
    stepsizes: np.ndarray,
    seed: int,
    store: Any = None,
    **how: Any,
) -> dict[str, float]:
    """The step size with which every method comes nearest, by the geometric mean of a few trials.

    Parameters
    ----------
    trial : callable
        As `dqlab.lab.sweep` takes it; its output ``log_error`` is compared.
    methods : dict
        By name, entries with a method ``with_stepsize``.
    common : dict
        The other parameters of the grid.
    stepsizes : array
        The step sizes that every method tries. Ties go to the one that reached the accuracy for less, then to the first.
    seed : int
        The seed of the comparison's own trials; tuning uses the next one.
    store : path-like, optional
        The folder of the comparison's own trials. Tuning has a folder inside it for each list of step sizes.
    **how
        As for `dqlab.lab.sweep`.
    """
    search = Search(trial, methods, common, seed, store, **how)
    search.try_values({name: stepsizes.tolist() for name in methods}, np.unique(stepsizes).tolist())
    return search.pick_best()


def average_trials(frame: Any, output: str) -> dict[str, float]:
    """The mean of an output by method; empty if no trial has it."""
    return frame.groupby("method")[output].mean().to_dict() if output in frame else {}


def inside(store: Path, sizes: list[Any], seed: int) -> Path:
    """A folder for the trials of these step sizes, in the store of a sweep that may not have started yet."""
    if not (store / "manifest.json").exists():
        nothing = {"format": FORMAT, "parameters": [], "seed": seed, "trials": 1, "cells": [], "objects": {}}
        with Store(store, nothing):  # refuses a folder that holds something else
            pass
    return store / "tuning" / hashlib.blake2b(repr(sizes).encode(), digest_size=6).hexdigest()

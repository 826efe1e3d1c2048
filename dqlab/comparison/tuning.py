"""Tune step sizes for a comparison: every method tries the same ones, in separate trials that do not count in the comparison."""

from __future__ import annotations

import hashlib
import math
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import numpy as np

from ..lab import sweep
from ..lab.store import FORMAT, Store
from .ranking import rank

TRIALS = 3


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
    sizes = np.unique(stepsizes).tolist()
    tried = {f"{name} {eta!r}": one.with_stepsize(eta) for name, one in methods.items() for eta in sizes}
    kept = None if store is None else inside(Path(store), sizes, seed)
    found = sweep(trial, {**common, "method": tried}, TRIALS, seed + 1, store=kept, **how).frame
    ends, costs = (average_trials(found, output) for output in ("log_error", "needed"))
    chosen, order = {}, stepsizes.tolist()
    for name in methods:
        labels = [f"{name} {eta!r}" for eta in order]
        chosen[name] = order[rank(*([means.get(label, math.inf) for label in labels] for means in (ends, costs)))[0]]
    return chosen


def average_trials(frame: Any, output: str) -> dict[str, float]:
    """The mean of an output by method; empty if no trial has it."""
    return frame.groupby("method")[output].mean().to_dict() if output in frame else {}


def inside(store: Path, sizes: list[float], seed: int) -> Path:
    """A folder for the trials of these step sizes, in the store of a sweep that may not have started yet."""
    if not (store / "manifest.json").exists():
        nothing = {"format": FORMAT, "parameters": [], "seed": seed, "trials": 1, "cells": [], "objects": {}}
        with Store(store, nothing):  # refuses a folder that holds something else
            pass
    return store / "tuning" / hashlib.blake2b(repr(sizes).encode(), digest_size=6).hexdigest()

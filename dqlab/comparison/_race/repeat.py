"""Run a reported trial again, to get what a table of results does not store: the run itself, with its model."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import numpy as np

from ...algorithms._engine.options.horizons import Result
from ...lab import TrialStream
from ...lab.running import imitate_cell
from .._scores import metrics
from ..entries import Entry
from .trials import run_entry

ROUNDING = 8 * np.finfo(float).eps  # a stored curve has been divided by its scale, perhaps twice


def repeat_trial(entry: Entry, parameters: Mapping[str, Any], seed: int, trial: Mapping[str, Any]) -> Result:
    """The run behind a row of the sweep's frame; `parameters` are those of the sweep, each with a single value."""
    given = {name: next(iter(one.values() if isinstance(one, Mapping) else one)) for name, one in parameters.items()}
    given = {"metric": None, "minima": None} | {name: given[name] for name in given.keys() - {"accuracy", "stay"}}
    stream = TrialStream(seed, trial["trial"])
    with imitate_cell(stream, entry, *given.values()):
        outcome = run_entry(stream, entry, **given, wants_loss=True)

    title = f"trial {trial['trial']} of {trial['method']!r}"
    pairs = [(outcome.cost, trial["cost"]), (outcome.history, trial["left"] * trial["scale"])]
    pairs += [(history, trial[metrics.HISTORY + name]) for name, history in outcome.others.items()]
    for now, before in pairs:
        if now.shape != before.shape or not np.allclose(now, before, rtol=ROUNDING, atol=0, equal_nan=True):
            raise RuntimeError(
                f"{title} gave other numbers when it ran again, so its model cannot be recovered. Your data or code may "
                "have changed or may draw from a generator of its own, or the stored trial is from another machine; "
                "run the comparison again, without that store"
            )
    if outcome.cost.size < outcome.run.recorded.size:
        raise ValueError(f"method: {title} has no trained model, because the budget did not pay for its run")
    return outcome.run

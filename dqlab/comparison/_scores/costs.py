"""What a trial has spent at its recorded steps, in the costs that a paper reports, whatever the unit of the budget.

A cost is stored as its knots, the records at which its slope changes, so messages of a fixed length need only two.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import TYPE_CHECKING

import numpy as np

from ..._support import _checks
from ...algorithms._engine.false_costs import GIVE_SIZES, FalseCosts
from ...algorithms._engine.ledger import accumulate
from ...algorithms._engine.options.arguments import count_workers
from ...algorithms._engine.options.horizons import Result
from ...protocols import Problem
from . import units

if TYPE_CHECKING:
    import pandas as pd

# The output of a trial that has each cost at arrival. Bits and gradients are those of one worker, samples of all.
AT_ARRIVAL = {
    "steps": "steps_to_arrival",
    "uplink": "up_to_arrival",
    "downlink": "down_to_arrival",
    "gradients": "gradients_to_arrival",
    "rounds": "rounds_to_arrival",
    "samples": "samples_to_arrival",
}
STAY = 1.25  # by default, the accuracy must last for this multiple of the steps that led to it
LEAST_STAY = 4  # and for so many further steps, since a multiple of an early step adds none
UNCONFIRMED = "unconfirmed"  # an output of every trial: whether it ended before its accuracy had lasted so long
CONVERGED = "converged"  # an output of a trial whose method has ended the run itself
RATE = "bits_per_coordinate"  # an output of a trial: what a worker sends in a step in which it sends anything
KNOTS = "knots of "  # begins the name of an output: indices of records, and then the cost at each of them
UPLINK = "bits per worker"  # the unit of a budget that counts the cost "uplink"
# The outputs that say why a cost is too low, if it is.
FALSE = {"uplink": "false_bits", "gradients": "false_gradients", "downlink": "false_downlink"}
AXES = (*AT_ARRIVAL, UPLINK, units.TOTAL, "bits")

Costs = Mapping[str, np.ndarray]


def count_costs(finished: Result, workers: int, records: int) -> Costs:
    """The costs at the first `records` recorded steps of a run."""
    steps = np.asarray(finished.recorded[:records])
    downlink = getattr(finished, "bits_down", np.zeros(records))[:records]  # a graph has none
    costs = {"steps": steps, "uplink": finished.bits_up[:records] / workers, "downlink": downlink}
    if finished.ledger is None:  # a user's function has built the result itself
        return costs | {"gradients": steps, "rounds": steps}
    addressed = accumulate(finished.ledger["bits_addressed"])[steps]
    costs["downlink"] = downlink - addressed + addressed / workers
    if np.isfinite(finished.samples).all():
        costs["samples"] = finished.samples[:records]
    return costs | {"gradients": finished.gradients[:records], "rounds": finished.rounds[:records]}


def note_false_costs(finished: Result) -> dict[str, object]:
    """The outputs of a run whose bits or gradients are too few. It may still be ranked by another cost."""
    reasons = getattr(finished, "_false_costs", FalseCosts())
    outputs = {
        FALSE["uplink"]: reasons.bits,
        FALSE["gradients"]: reasons.gradients,
        FALSE["downlink"]: reasons.downlink,
    }
    return {name: reason for name, reason in outputs.items() if reason}


def note_rate(finished: Result, problem: Problem, costs: Costs) -> dict[str, object]:
    """The output `RATE`. Silent workers and steps do not count, or rare exact messages would look compressed."""
    workers = count_workers(problem)
    steps = int(costs["steps"][-1])
    senders = workers * steps
    if finished.ledger is not None:
        senders = int(np.minimum(finished.ledger["messages"][:steps], workers).sum())
    return {RATE: float(costs["uplink"][-1] * workers / (senders * problem.dim)) if senders else math.nan}


def list_false(frame: pd.DataFrame, name: str) -> dict[str, str]:
    """By method, why this cost of its runs is too low."""
    reasons = frame.reindex(columns=["method", FALSE.get(name, "")]).dropna()
    return dict(reasons.itertuples(index=False))


def write_knots(costs: Costs) -> dict[str, object]:
    """The outputs from which `read_costs` restores the costs."""
    outputs: dict[str, object] = {}
    for name, spent in costs.items():
        slopes = np.diff(spent)
        is_knot = np.ones(spent.size, bool)
        is_knot[1:-1] = np.abs(np.diff(slopes)) > 1e-9 * slopes[1:]  # a smaller change is the rounding of a sum
        outputs[KNOTS + name] = np.concatenate([np.flatnonzero(is_knot), spent[is_knot]], dtype=float)
    return outputs


def read_costs(trial: Mapping[str, object]) -> Costs:
    """The costs at the recorded steps of a trial; none if it was stored by 0.13 or earlier."""
    costs = {}
    for name in AT_ARRIVAL:
        knots = trial.get(KNOTS + name)
        if isinstance(knots, np.ndarray):
            records, spent = np.split(knots, 2)
            costs[name] = np.interp(np.arange(records[-1] + 1), records, spent)
    return costs


def note_arrival(
    cost: np.ndarray, costs: Costs, is_accurate: np.ndarray, stay: float | None, has_converged: bool
) -> dict[str, object]:
    """The outputs of a trial that is accurate at these records; `cost` is in the unit of the budget."""
    steps = costs.get("steps", np.arange(cost.size))
    arrival = find_arrival(steps, is_accurate, stay, has_converged)
    spent = {"needed": cost} | {AT_ARRIVAL[name]: values for name, values in costs.items()}
    if arrival is None:
        return {**dict.fromkeys(spent, math.inf), UNCONFIRMED: False}
    is_unconfirmed = bool(not has_converged and steps[-1] + 1 <= find_window_end(steps[arrival], stay))
    return {**{name: float(values[arrival]) for name, values in spent.items()}, UNCONFIRMED: is_unconfirmed}


def find_arrival(
    steps: np.ndarray, is_accurate: np.ndarray, stay: float | None, has_converged: bool = False
) -> int | None:
    """The index of the first of the recorded `steps`, T, from which a run is accurate up to `find_window_end`.

    With a given `stay`, the run must last up to `stay` * T. With the default, or if it has converged, it may end
    earlier and still accurate.
    """
    failures = np.where(is_accurate, math.inf, steps)
    next_failure = np.minimum.accumulate(failures[::-1])[::-1]
    has_arrived = next_failure > find_window_end(steps, stay)
    if stay is not None and not has_converged:
        has_arrived &= steps[-1] + 1 > stay * steps
    arrivals = np.flatnonzero(has_arrived)
    return int(arrivals[0]) if arrivals.size else None


def find_window_end(steps: np.ndarray, stay: float | None) -> np.ndarray:
    """The last step at which a run that arrives at each of these steps must be accurate."""
    if stay == 1:  # the first crossing counts
        return steps
    return np.maximum((stay or STAY) * steps, steps + LEAST_STAY)


def check_stay(stay: float | None) -> float | None:
    """The argument of `dqlab.compare`."""
    if stay is None:
        return None
    factor = _checks.positive(stay, "stay")
    if factor < 1:
        raise _checks.refuse("stay", f"expected a factor of at least 1, such as 2, got {factor:g}")
    return factor


def select_axis(frame: pd.DataFrame, against: str, unit: str, weight: float | None) -> pd.DataFrame:
    """The trials, with this cost in the column ``cost``; `unit` and `weight` are those of the budget."""
    _checks.choice(against, "against", tuple(dict.fromkeys([*AXES, unit])))
    if against == unit or (against, unit) == ("uplink", UPLINK):
        return frame
    reasons = list_false(frame, "uplink" if "bits" in against else against)
    if against == units.TOTAL:
        reasons |= list_false(frame, "downlink")
    if reasons:
        method, reason = next(iter(reasons.items()))
        raise ValueError(f"against: {method!r} has no true {against}; {reason}")
    axes = []
    for trial in frame.to_dict("records"):
        costs = read_costs(trial)
        if not costs:
            raise ValueError(
                f"against: these trials are from dqlab 0.13 or earlier, whose curves have only {unit!r} and lack "
                f"{against!r}; run the comparison again"
            )
        if against == "samples" and against not in costs:
            raise ValueError(
                f"against: the samples of {trial['method']!r} were not counted; {GIVE_SIZES}, and run the comparison again"
            )
        derived = {
            UPLINK: costs["uplink"],
            units.TOTAL: costs["uplink"] + (1.0 if weight is None else weight) * costs["downlink"],
            "bits": costs["uplink"] * trial["workers"],
        }
        axes.append({**costs, **derived}[against])
    return frame.assign(cost=axes)


def describe_axis(against: str, weight: float | None) -> tuple[str, str]:
    """The unit whose ticks suit this cost, and its label."""
    if against in ("uplink", "downlink"):
        return UPLINK, f"{against} bits per worker"
    return against, units.label_cost(against, weight if against == units.TOTAL else None)

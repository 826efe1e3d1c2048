"""The units of a budget, as weights of the columns of a run's ledger."""

from __future__ import annotations

import numpy as np

from ..._support import _checks
from ...algorithms._engine.budget import Budget
from ...algorithms._engine.gradients import refuse_unknown_sizes
from ...algorithms._engine.ledger import Prices
from ...algorithms._engine.options.arguments import count_workers
from ...algorithms._engine.options.horizons import Result, list_costs
from ...figures.confidence_bands import COSTS
from ...problems.weights import read_sizes
from ...protocols import Problem

TOTAL = "total bits per worker"
WHOSE = {
    "bits": "uplink bits of all workers",
    "bits per worker": "uplink bits per worker",
    TOTAL: "uplink and downlink bits per worker",
}


def describe_unit(unit: str) -> str:
    """The unit after a number; bits say whose they are."""
    return WHOSE.get(unit, unit)


def check_weight(weight: float | None, unit: str) -> float | None:
    """The weight of the downlink; None if the unit has none."""
    if unit == TOTAL:
        return 1.0 if weight is None else _checks.positive(weight, "downlink_weight", zero=True)
    if weight is not None:
        raise _checks.refuse("downlink_weight", f'the unit "{unit}" has no such weight; choose the unit "{TOTAL}"')
    return None


def label_cost(unit: str, weight: float | None) -> str:
    """The label of an axis in this unit."""
    if unit == "bits":
        return WHOSE[unit]
    if weight is None or weight == 1:
        return COSTS[unit]
    return f"bits per worker, uplink + {weight:g} \N{MULTIPLICATION SIGN} downlink"


def build_budget(limit: float, unit: str, problem: Problem, weight: float | None) -> Budget:
    """The engine's budget for any unit but steps. It counts the bits and samples of all workers, which are integers."""
    workers = count_workers(problem)
    down = check_weight(weight, unit) or 0.0
    prices = {
        "bits": Prices(bits_up=1.0),
        "bits per worker": Prices(bits_up=1.0),
        TOTAL: Prices(bits_up=1.0, bits_down=workers * down, bits_addressed=(1 - workers) * down),
        "rounds": Prices(rounds=1.0),
        "gradients": Prices(gradients=1.0),
        "samples": Prices(samples=1.0),
        "epochs": Prices(samples=1.0),
        "seconds": None,  # those of the run's link
    }
    return Budget(limit * find_divisor(unit, problem), prices[unit])


def read_costs(finished: Result, unit: str, problem: Problem, weight: float | None) -> np.ndarray:
    """What a run has spent at its recorded steps."""
    if unit == "steps":
        return np.asarray(finished.recorded)
    costs = list_costs(finished, build_budget(np.inf, unit, problem, weight))
    return costs[finished.recorded] / find_divisor(unit, problem)


def find_divisor(unit: str, problem: Problem) -> int:
    """How many of the engine's units make one of this."""
    workers = count_workers(problem)
    if unit != "epochs":
        return workers if unit.endswith("per worker") else 1
    sizes = read_sizes(problem, workers)
    if sizes is None:
        refuse_unknown_sizes()
    return int(sizes.sum())

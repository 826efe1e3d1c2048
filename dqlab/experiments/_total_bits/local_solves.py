"""The bits until an observer who knows the minimiser sees six digits, for ADMM and its weaker rivals.

A run that must stop by itself needs more. `proved` has such totals, for ADMM and its strongest rivals.
"""

from __future__ import annotations

import itertools
import json
import math
import sys
import warnings
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ... import algorithms, quantizers
from ..._support._console import as_command
from ...algorithms._engine.entry_point import run
from ...protocols import Quantizer
from .._origins import record_origin
from .measured_range import FLOAT_BITS, SHORT_BITS, run_admm, run_differences
from .tuning import LABELS, ROUNDS, SEEDS, TARGET, Case, build_problem

if TYPE_CHECKING:
    import pandas as pd

STORED = Path(__file__).with_name("local_solves.csv")
LOCODL_STEPS = 6000  # its steps are local ones
MOST_BITS = 1500.0  # per coordinate and worker; the search gives up beyond them
DEFAULTS = "ADMM, learned springs"
TO_THE_END = f"{DEFAULTS}, until it stops"

Setting = Mapping[str, float]
Grid = Mapping[str, Sequence[float]]

# The step size is 2^(j / 4) times 1 / sqrt(mu L) for ADMM, LoCoDL's theoretical one,
# or else 2 / (L + mu). Without j, a method runs with the library's defaults.
SPLITTING: Grid = {"j": range(-4, 11)}
HEAVY_BALL: Grid = {"j": range(-8, 15), "momentum": (0.0, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7)}
LOCODL: Grid = {"j": range(0, 15, 2), "chance": (0.05, 0.1, 0.2, 0.4, 0.8), "memory": (0.2, 0.4, 0.7, 1.0)}
GRIDS: dict[str, Grid] = {
    DEFAULTS: {},
    TO_THE_END: {},
    "ADMM, float32": SPLITTING,
    "ADMM, one-bit code, gradient steps": {**SPLITTING, "local_steps": [25]},
    "ADMM, 4-bit range, gradient steps": {**SPLITTING, "local_steps": [25], "relaxation": (0.5, 0.75, 1.0)},
    "ADMM, QSGD": {"j": range(-2, 11, 2), "levels": (1, 3, 7, 15), "relaxation": (0.5, 0.75, 1.0)},
    "heavy ball, float32": HEAVY_BALL,
    "EF21, one-bit code": {**HEAVY_BALL, "rate": (0.5, 1.0, 2.0)},
    "EF21, 4-bit range": {**HEAVY_BALL, "levels": (2, 3, 4, 8)},
    "LAQ, 4-bit range": {**HEAVY_BALL, "momentum": (0.0, 0.2, 0.4, 0.6), "levels": (4, 8, 16), "laziness": (0.3, 0.8)},
    "LoCoDL, QSGD": {**LOCODL, "levels": (1, 3, 7)},
    "LoCoDL, rand-k and natural": {**LOCODL, "fraction": (0.125, 0.25, 0.5, 1.0)},
}


class Total(NamedTuple):
    """A worker's costs up to the round from which the distance stays below the target, or for `TO_THE_END` the last."""

    bits: float  # sent, per coordinate
    received: float
    rounds: float
    gradients: float

    @property
    def both(self) -> float:
        return self.bits + self.received


class Trace(NamedTuple):
    """The distances of a run, and a worker's cumulative costs."""

    distances: np.ndarray
    bits: np.ndarray  # sent, per coordinate
    gradients: np.ndarray
    received: np.ndarray | None = None  # if the method has a downlink of its own


MISSED = Total(math.inf, math.inf, math.inf, math.inf)


def choose_quantizer(setting: Setting, dim: int) -> Quantizer:
    """The unbiased quantizer that a setting names, or float32."""
    if "levels" in setting:
        return quantizers.QSGD(levels=int(setting["levels"]), dim=dim)
    if "fraction" in setting:
        kept = math.ceil(setting["fraction"] * dim)
        return quantizers.Composed(quantizers.RandK(kept, dim), quantizers.Natural(kept))
    return quantizers.Float32(dim)


def run_in_numpy(case: Case, method: str, setting: Setting, most_bits: float) -> Trace:
    """Run one of the methods with a 4-bit range."""
    problem, unit = build_problem(*case)
    weights = problem.nodes * problem.dim
    budget = most_bits * weights
    factor = 2 ** (setting["j"] / 4)
    local_steps = int(setting.get("local_steps", 1))
    if method.startswith("ADMM"):
        rho = 1 / (factor * algorithms.prescribe("ADMM", problem)["stepsize"])
        distances, bits = run_admm(problem, rho, setting["relaxation"], local_steps, ROUNDS, budget)
    else:
        cells = int(setting["levels"])
        distances, bits = run_differences(
            problem, unit * factor, ROUNDS, cells, setting.get("laziness"), SHORT_BITS, setting["momentum"], budget
        )
    return Trace(distances, bits / weights, local_steps * np.arange(bits.size))


def run_method(case: Case, method: str, setting: Setting, seed: int, most_bits: float) -> Trace:
    """`most_bits`, per coordinate and worker, ends the run."""
    family, code = method.split(", ")[:2]
    if code == "4-bit range":
        return run_in_numpy(case, method, setting, most_bits)
    problem, unit = build_problem(*case)
    weights = problem.nodes * problem.dim
    quantizer = None if code in ("one-bit code", "learned springs") else choose_quantizer(setting, problem.dim)
    passed = setting.keys() - {"j", "levels", "fraction"}
    options: dict[str, object] = {key: setting[key] for key in passed}
    steps = None if method.startswith(DEFAULTS) else ROUNDS
    if family == "LoCoDL":
        unit = algorithms.prescribe(family, problem, quantizer)["stepsize"]
        options["relaxation"] = min(2 * setting["memory"], 1.0)
        steps = LOCODL_STEPS
    elif family == "ADMM":
        unit = algorithms.prescribe(family, problem)["stepsize"]
    if "j" in setting:
        options["stepsize"] = unit * 2 ** (setting["j"] / 4)
    name = f"{family}_adaptive" if quantizer is None else family.replace("heavy ball", "SGD")
    limit = most_bits * weights if most_bits < math.inf else None
    result = run(name, problem, quantizer, steps=steps, budget_bits=limit, seed=seed, record=(), **options)
    received = result.bits_down / problem.dim if quantizer is None else None
    return Trace(result.distance, result.bits_up / weights, result.gradients, received)


def measure_run(case: Case, method: str, setting: Setting, seed: int, most_bits: float) -> Total:
    with warnings.catch_warnings(action="ignore", category=UserWarning), np.errstate(all="ignore"):  # some diverge
        distances, bits, gradients, received = run_method(case, method, setting, seed, most_bits)
    arrival = int(np.flatnonzero(~(distances <= TARGET * distances[0]))[-1]) + 1
    if arrival == len(distances):
        return MISSED
    if method == TO_THE_END:
        arrival = len(distances) - 1
    rounds = np.count_nonzero(np.diff(bits[: arrival + 1]))
    if received is None:  # the shorter of the other workers' messages and a float32 model per round
        downlink = min((case.workers - 1) * bits[arrival], FLOAT_BITS * rounds)
    else:
        downlink = received[arrival]
    return Total(float(bits[arrival]), float(downlink), float(rounds), float(gradients[arrival]))


def measure_total(case: Case, method: str, setting: Setting, most_bits: float = math.inf) -> Total:
    """Return the total of a setting; that of the run with the median total in both directions if it is random."""
    is_random = method.startswith(("LoCoDL", DEFAULTS)) or method.endswith("QSGD")
    seeds = SEEDS if is_random else [0]
    totals = []
    for seed in seeds:
        totals.append(measure_run(case, method, setting, seed, most_bits))
        if totals.count(MISSED) > len(seeds) // 2:
            return MISSED
    return sorted(totals, key=lambda total: (total.both, total))[len(seeds) // 2]


def tune_method(case: Case, method: str) -> tuple[Total, Setting]:
    """Return the least total of a method, and its setting. Only a setting that leads is run to the end."""
    grid = GRIDS[method]
    if not grid:
        return measure_total(case, method, {}), {}
    combinations = itertools.product(*grid.values())
    settings: list[Setting] = [dict(zip(grid, values, strict=True)) for values in combinations]
    best: tuple[Total, Setting] = MISSED, {}
    for index in np.random.default_rng(0).permutation(len(settings)):  # so that a good bound is found early
        setting = settings[index]
        least = best[0].bits  # forwarded replies grow with the uplink
        if measure_total(case, method, setting, min(least, MOST_BITS)).bits < least:
            total = measure_total(case, method, setting, MOST_BITS)
            if total.bits < least:
                best = total, setting
    return best


def read_totals() -> pd.DataFrame:
    import pandas as pd

    return pd.read_csv(STORED, index_col=["method", "data"], converters={"setting": json.loads})


def store_totals(beginnings: tuple[str, ...] = ("",)) -> None:
    """Search again for the methods whose names begin with one of the `beginnings`."""
    import pandas as pd

    stored = read_totals()
    rows = []
    for method, data in itertools.product(GRIDS, LABELS):
        if method.startswith(beginnings):
            total, setting = tune_method(Case(data), method)
            print(f"{method}, {data}: {total.both:.0f} bits with {setting}", flush=True)
        else:
            *total, setting = stored.loc[method, data]
        rows.append((method, data, *total, json.dumps(setting)))
    columns = ["method", "data", *Total._fields, "setting"]
    pd.DataFrame(rows, columns=columns).to_csv(STORED, index=False, float_format="%.6g")
    record_origin(STORED, f"python -m {__package__}.local_solves", whole="" in beginnings)


if __name__ == "__main__":
    with as_command(outputs=[STORED]):
        store_totals(tuple(sys.argv[1:]) or ("",))

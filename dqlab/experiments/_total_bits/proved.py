"""The bits in both directions until a run has proved six digits: the totals of the last two chapters and the README.

ADMM runs with the library's defaults, and decides by itself when to try its proof. The rivals are tuned for each
problem, and pay only for the proof that succeeds.
"""

from __future__ import annotations

import functools
import json
import math
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ... import algorithms
from ..._support._console import as_command
from .._origins import record_origin
from . import learned_hessians, quasi_newton, sent_hessians
from .tuning import HALVED, LABELS, TARGET, Case, build_problem
from .workers import MISSED, Total, Workers

if TYPE_CHECKING:
    import pandas as pd

STORED = Path(__file__).with_name("proved.csv")
ADMM = "one-bit ADMM"
SENT = "Newton, sent Hessians"
LEARNED = "Newton, learned Hessians"
NEWTON = "few-bit Newton"  # the better of these two
SHORT_LBFGS = "few-bit L-BFGS"
FLOAT_LBFGS = "float32 L-BFGS"
SEEDS = range(3)
LARGE = 2000  # workers times weights; a larger problem's search uses one seed, and only its best setting gets all
MOST_SENT_WEIGHTS = 400  # beyond them, one Hessian at a bit per entry is longer than ADMM's whole run
CASES = {
    **{data: Case(data) for data in LABELS},
    **{f"{data}, 32 workers": Case(data, workers=32) for data in LABELS},
    "larger κ": Case("breast_cancer", ridge=3e-5),
    "still larger κ": Case("breast_cancer", ridge=3e-7),
    "random rows": Case("random 32", ridge=0.01),
    "few unknowns": Case("random 8", ridge=0.01),
    "many unknowns": Case("random 512", ridge=0.01),
    "many workers": Case("random 32", workers=256, ridge=0.01),
    "tiny ridge": Case("random 32", ridge=1e-6),
    "ill-conditioned workers": Case(HALVED, ridge=1e-6),
    "images": Case("digits", ridge=1e-4),
}

Setting = tuple[float, ...]  # the fields of a rival's `Tuning`


class Rival(NamedTuple):
    run: Callable[..., Total]
    tuning: Callable[..., object]
    grid: Mapping[str, Sequence[float]]  # in the order of the fields
    starts: Sequence[Setting]
    most_bits: float  # per coordinate in both directions; a run gives up there


CELLS = (2, 3, 4, 8, 16, 32, 64, 128, 256)
DAMPINGS = (0.35, 0.5, 0.6, 0.7, 0.85, 1, 1.2, 1.4, 1.7, 2)
RIVALS = {
    SENT: Rival(
        sent_hessians.run_newton,
        sent_hessians.Tuning,
        {
            "cells": CELLS,
            "reply_cells": CELLS,
            "damping": DAMPINGS,
            "period": (1, 2, 3, 4, 6, 9, 14, 20, 1000),
            "first": (1, 2, 3, 4),
            "longest": (0.3, 0.8, 1000),
            "broadcast": (0, 1),
            "shift": (0, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1),
        },
        [
            (4, 4, 1, 9, 1, 1000, 1, 0),
            (4, 4, 1, 6, 1, 0.8, 1, 0.003),
            (4, 4, 1, 1000, 1, 0.8, 1, 0.03),
            (3, 3, 1, 1000, 1, 0.8, 0, 0),
            (2, 2, 1, 9, 1, 0.8, 0, 0),
            (4, 4, 0.85, 6, 1, 1000, 0, 0),
            (4, 4, 0.85, 4, 2, 0.8, 0, 0),
            (8, 8, 1, 3, 2, 0.8, 1, 0),
            (8, 8, 1, 3, 1, 1000, 1, 0),
        ],
        1500,
    ),
    LEARNED: Rival(
        learned_hessians.run_newton,
        learned_hessians.Tuning,
        {
            "damping": DAMPINGS,
            "prior": (0.0025, 0.005, 0.01, 0.02, 0.04, 0.08, 0.16, 0.32, 0.64, 1),
            "forgetting": (0.7, 0.85, 0.94, 0.98),
            "level": (0.7, 0.85, 1),
            "reply_cells": CELLS,
        },
        [(1.4, 0.02, 0.94, 0.85, 2), (0.85, 0.04, 0.94, 0.85, 2), (1, 0.16, 0.94, 0.85, 2), (1, 0.32, 0.94, 0.85, 2)],
        800,
    ),
    SHORT_LBFGS: Rival(
        quasi_newton.run_lbfgs,
        quasi_newton.Tuning,
        {"cells": CELLS, "reply_cells": CELLS, "damping": DAMPINGS, "line_search": (0, 1)},
        [(8, 4, 1, 0), (4, 4, 0.7, 0), (2, 2, 0.7, 0), (16, 8, 1, 0), (16, 16, 1, 1), (64, 64, 0.85, 0)],
        8000,
    ),
    FLOAT_LBFGS: Rival(
        quasi_newton.run_lbfgs,
        quasi_newton.Tuning,
        {"cells": (0,), "reply_cells": (0,), "damping": DAMPINGS, "line_search": (0, 1)},
        [(0, 0, 1, 0), (0, 0, 1, 1)],
        40_000,
    ),
}
METHODS = (ADMM, *RIVALS)


@functools.lru_cache(maxsize=1)
def open_workers(case: Case) -> Workers:
    return Workers(build_problem(*case)[0])


def run_admm(case: Case, seed: int) -> Total:
    problem, _ = build_problem(*case)
    run = algorithms.admm_adaptive(problem, accuracy=TARGET, seed=seed, record=())
    if not run.proved:
        return MISSED
    sent = run.bits_up[-1] / case.workers / problem.dim
    received = run.bits_down[-1] / problem.dim
    return Total(sent, received, run.steps, run.gradients[-1], run.distance[-1] / run.distance[0])


def run_rival(case: Case, rival: Rival, setting: Setting, seed: int, most_bits: float) -> Total:
    try:
        with np.errstate(over="raise", invalid="raise", divide="raise"):
            total = rival.run(open_workers(case), rival.tuning(*setting), seed, most_bits)
    except (FloatingPointError, np.linalg.LinAlgError):  # the search tries settings that diverge
        return MISSED
    return total if total.both <= most_bits else MISSED


def measure_total(
    case: Case, method: str, setting: Setting = (), most_bits: float = math.inf, seeds: Sequence[int] = SEEDS
) -> Total:
    """The run with the median total among the seeds, unless that exceeds `most_bits`."""
    if method == FLOAT_LBFGS:  # it draws nothing
        seeds = seeds[:1]
    totals = []
    for seed in seeds:
        if method == ADMM:
            totals.append(run_admm(case, seed))
        else:
            totals.append(run_rival(case, RIVALS[method], setting, seed, min(most_bits, RIVALS[method].most_bits)))
        if totals.count(MISSED) > len(seeds) // 2:
            return MISSED
    return sorted(totals, key=lambda total: total.both)[len(seeds) // 2]


def list_neighbours(rival: Rival, setting: Setting) -> Iterator[Setting]:
    for field, values in enumerate(rival.grid.values()):
        index = values.index(setting[field])
        for value in values[max(index - 1, 0) : index + 2]:
            yield (*setting[:field], value, *setting[field + 1 :])


def tune_method(case: Case, method: str) -> tuple[Total, Setting]:
    """From the best of the starts, move one option at a time to a neighbouring value, as long as that helps."""
    if method == ADMM:
        return measure_total(case, method), ()
    rival = RIVALS[method]
    seeds = SEEDS[:1] if case.workers * open_workers(case).dim > LARGE else SEEDS
    least = MISSED
    best: Setting = ()
    tried: set[Setting] = set()
    queue = rival.starts
    while queue:
        for setting in queue:
            total = measure_total(case, method, setting, least.both, seeds)
            if total.both < least.both:
                least, best = total, setting
        tried.update(queue)
        queue = sorted(set(list_neighbours(rival, best)) - tried) if best else []
    return measure_total(case, method, best) if best else MISSED, best


def describe_case(case: Case) -> dict[str, float]:
    """Its sizes, and the condition numbers at the minimiser of the mean loss and of the worst worker's."""
    workers = open_workers(case)
    hessians = workers.compute_hessians(workers.problem.minimiser)
    return {
        "workers": workers.count,
        "rows": len(workers.problem.y),
        "weights": workers.dim,
        "condition": np.linalg.cond(hessians.mean(axis=0)),
        "worst_condition": np.linalg.cond(hessians).max(),
    }


def read_totals() -> pd.DataFrame:
    """The stored rows by method and problem, and those of `NEWTON`. A total is infinite if the search found no proof."""
    import pandas as pd

    totals = pd.read_csv(STORED, index_col=["method", "problem"], converters={"setting": json.loads})
    totals = totals.assign(both=totals.bits + totals.received, form=totals.index.get_level_values("method"))
    better = totals.loc[totals.both.loc[[SENT, LEARNED]].groupby("problem", sort=False).idxmin()]
    return pd.concat([totals, better.rename(index={SENT: NEWTON, LEARNED: NEWTON})])


def store_total(method: str, name: str) -> None:
    """Search again for one row, and replace it."""
    import pandas as pd

    total, setting = tune_method(CASES[name], method)
    print(f"{name}, {method}: {total.both:.0f} bits with {setting}", flush=True)
    rows = pd.read_csv(STORED, index_col=["method", "problem"]).to_dict("index")
    rows[method, name] = {**describe_case(CASES[name]), **total._asdict(), "setting": json.dumps(setting)}
    ordered = {(one, case): rows[one, case] for one in METHODS for case in CASES if (one, case) in rows}
    table = pd.DataFrame.from_dict(ordered, "index").rename_axis(["method", "problem"])
    table.to_csv(STORED, float_format="%.6g")


def store_totals(beginnings: tuple[str, ...] = ("",)) -> None:
    """Search again for the methods whose names begin with one of the `beginnings`."""
    for name, case in CASES.items():
        for method in METHODS:
            is_hopeless = method == SENT and open_workers(case).dim > MOST_SENT_WEIGHTS
            if method.startswith(beginnings) and not is_hopeless:
                store_total(method, name)
    record_origin(STORED, f"python -m {__package__}.proved", whole="" in beginnings)


if __name__ == "__main__":
    with as_command(outputs=[STORED]):
        store_totals(tuple(sys.argv[1:]) or ("",))

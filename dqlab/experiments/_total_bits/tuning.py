"""The bits that four workers send until the distance to the minimiser has fallen a millionfold."""

from __future__ import annotations

import functools
import math
import warnings
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import numpy as np
from scipy.fft import dct, idct

from ... import algorithms, problems, quantizers
from ..._support._console import as_command
from ...algorithms._engine.entry_point import run
from ...comparison import preprocessing
from ...streams import stream
from .._origins import record_origin
from .measured_range import FLOAT_BITS, SHORT_BITS, run_differences

if TYPE_CHECKING:
    import pandas as pd

STORED = Path(__file__).with_name("totals.csv")
# The data are prepared as in the workbench, so that its curve shows the same problems.
LABELS: dict[str, dict[str, object]] = {
    "breast_cancer": {"positive": 1.0},
    "wine": {"positive": 1.0},
    "diabetes": {"binarise": True},
}
DIGITS = {"positive": 3.0}  # images of the digit 3 against the others; only `proved` uses them
SCALING = {"holdout": 0.25, "standardise": True, "scale_rows": True, "intercept": True}
WORKERS = 4
RIDGE = 0.003
TARGET = 1e-6
ROUNDS = 600
EXPONENTS = range(-12, 13)  # the step sizes are 2 / (L + mu) times 2^(exponent / 4)
RANDOM = "random "  # a table's name such as "random 32" stands for Gaussian rows with so many columns
RANDOM_ROWS = 8192
HALVED = "halved random rows"
SEEDS = range(5)  # only DIANA is random


class Setting(NamedTuple):
    levels: int = 0  # QSGD's s, or the number of cells
    laziness: float = 0.0


class Case(NamedTuple):
    """The arguments of `build_problem`."""

    data: str
    workers: int = WORKERS
    ridge: float = RIDGE


class Total(NamedTuple):
    bits: float  # per coordinate and worker
    rounds: float


LAZY = [Setting(cells, laziness) for cells in (4, 8, 16, 32) for laziness in (0.08, 0.3, 0.8)]
EAGER = [Setting(cells) for cells in (2, 3, 4, 8)]
SETTINGS = {
    "float32": [Setting()],
    "DIANA": [Setting(levels) for levels in (1, 3, 7)],
    "measured range": EAGER,
    "LAQ": LAZY,
    "one-bit code": [Setting()],
    "measured range, short": EAGER,
    "LAQ, short": LAZY,
}


def draw_table(dim: int) -> tuple[np.ndarray, np.ndarray]:
    """Gaussian rows with variances from 1 down to 0.1 along axes that mix all columns, and labels from a logistic model."""
    rng = stream(0, "random rows", dim)
    X = idct(rng.standard_normal((RANDOM_ROWS, dim)) * np.sqrt(np.geomspace(1, 0.1, dim)), norm="ortho")
    margins = X @ rng.standard_normal(dim)
    return X, np.where(margins / margins.std() + rng.logistic(size=RANDOM_ROWS) > 0, 1.0, -1.0)


def halve_table(X: np.ndarray, y: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Each worker's rows lose half of the axes, and each axis stays with half of the workers."""
    order = np.argsort(y, kind="stable")  # as the rows are dealt
    owners = np.arange(len(y)) * WORKERS // len(y)
    is_kept = (np.arange(X.shape[1]) + owners[:, None]) % WORKERS < WORKERS // 2
    return idct(dct(X[order], norm="ortho") * is_kept, norm="ortho"), y[order]


@functools.cache
def load_table(data: str) -> tuple[np.ndarray, np.ndarray]:
    """Return the rows and their labels."""
    if data == HALVED:
        return halve_table(*draw_table(32))
    if data.startswith(RANDOM):
        return draw_table(int(data.removeprefix(RANDOM)))
    train, _ = preprocessing.load_rows({"data": data, **LABELS.get(data, DIGITS), **SCALING})
    return train.X, train.y


@functools.cache
def build_problem(
    data: str, workers: int = WORKERS, ridge: float = RIDGE
) -> tuple[problems.DecentralisedLogistic, float]:
    """Return the workers' problem, and 2 / (L + mu) for the constants of their mean loss."""
    X, y = load_table(data)
    whole = problems.Logistic.from_data(X, y, ridge)
    problem = problems.DecentralisedLogistic.from_data(X, y, workers, ridge, deal="label")
    return problem, 2 / (whole.L + whole.mu)


def run_method(
    problem: problems.DecentralisedLogistic, method: str, setting: Setting, stepsize: float, seed: int
) -> tuple[np.ndarray, np.ndarray]:
    """Return the distances to the minimiser and the cumulative bits of all workers."""
    dim = problem.minimiser.size
    if method == "float32":
        result = run(algorithms.SGD(stepsize), problem, quantizers.Float32(dim), steps=ROUNDS)
    elif method == "DIANA":
        quantizer = quantizers.QSGD(levels=setting.levels, dim=dim)
        result = run(algorithms.DIANA(stepsize), problem, quantizer, steps=ROUNDS, seed=seed)
    elif method == "one-bit code":
        result = algorithms.ef21_adaptive(problem, stepsize=stepsize, steps=ROUNDS)
    else:
        laziness = setting.laziness if method.startswith("LAQ") else None
        range_bits = SHORT_BITS if method.endswith("short") else FLOAT_BITS
        return run_differences(problem, stepsize, ROUNDS, setting.levels, laziness, range_bits)
    return result.distance, result.bits_up


def measure_total(data: str, method: str, setting: Setting, exponent: float) -> Total:
    """Return the cost up to the round from which the distance stays below the target; for DIANA, the median run's."""
    problem, unit = build_problem(data)
    totals = []
    for seed in SEEDS if method == "DIANA" else [0]:
        with warnings.catch_warnings(action="ignore", category=UserWarning), np.errstate(all="ignore"):  # some diverge
            distances, bits = run_method(problem, method, setting, unit * 2 ** (exponent / 4), seed)
        is_near = distances <= TARGET * distances[0]
        arrival = int(np.flatnonzero(~is_near)[-1]) + 1
        if arrival < len(distances):
            totals.append(Total(bits[arrival] / WORKERS / problem.minimiser.size, arrival))
        else:
            totals.append(Total(math.inf, math.inf))
    return sorted(totals)[len(totals) // 2]


def tune_method(data: str, method: str) -> tuple[Total, Setting, int]:
    """Return the least total of a method, with its setting and the exponent of its step size."""
    trials = [(setting, exponent) for setting in SETTINGS[method] for exponent in EXPONENTS]
    return min((measure_total(data, method, *trial), *trial) for trial in trials)


def read_totals() -> pd.DataFrame:
    import pandas as pd

    return pd.read_csv(STORED, index_col=["method", "data"])


def store_totals() -> None:
    import pandas as pd

    rows = []
    for method in SETTINGS:
        for data in LABELS:
            total, setting, exponent = tune_method(data, method)
            print(f"{method}, {data}: {total.bits:.0f} bits", flush=True)
            rows.append((method, data, *total, *setting, exponent))
    columns = ["method", "data", *Total._fields, *Setting._fields, "exponent"]
    pd.DataFrame(rows, columns=columns).to_csv(STORED, index=False, float_format="%.6g")
    record_origin(STORED, f"python -m {__package__}.tuning")


if __name__ == "__main__":
    with as_command(outputs=[STORED]):
        store_totals()

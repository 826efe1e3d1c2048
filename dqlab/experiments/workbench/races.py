"""All methods on the same problems, step sizes tuned alike: the results lie beside this file, and ``python -m`` makes them anew."""

from __future__ import annotations

import functools
import itertools
import warnings
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np

from ... import _checks
from ...algorithms._engine.entry_point import run
from .methods import contenders
from .problem import Valleys, valleys

if TYPE_CHECKING:
    import pandas as pd

PATH = Path(__file__).parent / "races.csv"
GRID = {"dim": (16, 128), "kappa": (5.0, 50.0), "K": (1, 8), "noise": (0.0, 0.03), "sparsity": (1.0, 0.1)}
TARGETS = (0.1, 0.01, 0.0001)  # shares of the first distance
STEPSIZES = 2.0 ** -np.arange(8)  # times the longest step that makes sense
TRIALS = 3
RETIRED = "this race is retired, and no basis for choosing a method; use dqlab.experiments.which_one"
BY_COORDINATE = ("QCMD-AdaGrad", "majority vote")  # whose steps do not grow with the gradient


def longest(name: str, problem: Valleys) -> float:
    """The step size that tuning begins with: 2 / (L + mu), or for methods that move coordinates by it four times the root mean square of x*."""
    return 4 / np.sqrt(problem.dim) if name in BY_COORDINATE else 2 / (problem.L + problem.mu)


def costs(name: str, problem: Valleys, stepsize: float, seed: int) -> np.ndarray:
    """Steps, and bits of a worker, until a run is within each of the targets; infinite where it never is."""
    steps = int(200 + 12 * problem.L / problem.mu)
    method, quantizer = contenders(problem.dim)[name]
    options: dict[str, Any] = {"record": ()}
    if name == "majority vote":
        options["ranges"] = np.full(steps, 1e6)  # only signs are looked at
    with warnings.catch_warnings(), np.errstate(all="ignore"):
        warnings.simplefilter("ignore")  # steps that are too long diverge
        tried = method._replace(stepsize=stepsize)
        finished = run(tried, problem, quantizer, steps=steps, seed=seed, **options)  # type: ignore[call-overload]  # its value is registered
    return until(finished, TARGETS, problem.workers)


def until(finished: Any, targets: tuple[float, ...], K: int) -> np.ndarray:
    """Steps, and bits of each of K workers, until the distance to the minimiser was so small a share of the first one."""
    found = np.full((len(targets), 2), np.inf)
    for i, target in enumerate(targets):
        reached = np.flatnonzero(finished.distance <= target * finished.distance[0])
        if reached.size:
            found[i] = reached[0], finished.bits_up[reached[0]] / K
    return found


def race(name: str, **setting: Any) -> list[dict[str, Any]]:
    """One method on one kind of problem: one row per target.

    The step size is the one that needs the fewest bits on a problem of its own; its costs are medians on three others.

    Examples
    --------
    >>> from dqlab.experiments.workbench import race
    >>> rows = race("32 bits", dim=16, kappa=5.0, K=1)  # doctest: +SKIP
    >>> [row["steps"] for row in rows]  # doctest: +SKIP
    [5.0, 11.0, 22.0]
    """
    _checks.warn(RETIRED)
    sizes = STEPSIZES * longest(name, valleys(**setting, seed=0))

    @functools.cache
    def tried(size: int, seed: int) -> np.ndarray:
        problem = valleys(**setting, seed=seed)
        return costs(name, problem, sizes[size], seed=seed)

    tuned = np.array([tried(size, seed=0) for size in range(sizes.size)])
    rows = []
    for j, best in enumerate(tuned[:, :, 1].argmin(axis=0).tolist()):
        trials = [tried(best, seed)[j] for seed in range(1, TRIALS + 1)]
        steps, bits = np.median(trials, axis=0)
        size = float(STEPSIZES[best])
        found = {"stepsize": size, "steps": steps, "bits": bits}
        rows.append(setting | {"method": name, "target": TARGETS[j]} | found)
    return rows


def races() -> pd.DataFrame:
    """What `race` found for every method, over all of `GRID`.

    Returns
    -------
    pandas.DataFrame
        One row per setting, method and target: ``steps``, and ``bits`` that each worker sent, until the distance to the minimiser was that share of
        the first one; infinite where most runs did not come so near.

    Examples
    --------
    >>> from dqlab.experiments.workbench import races
    >>> len(races().method.unique())
    11
    """
    import pandas as pd

    _checks.warn(RETIRED)
    return pd.read_csv(PATH)


if __name__ == "__main__":  # a race that is in the file already is not run again
    import pandas as pd

    rows = pd.read_csv(PATH).to_dict("records") if PATH.exists() else []
    done = {(*(row[name] for name in GRID), row["method"]) for row in rows}
    for values in itertools.product(*GRID.values()):
        for name in contenders(16):
            if (*values, name) not in done:
                rows += race(name, **dict(zip(GRID, values, strict=True)))
                pd.DataFrame(rows).to_csv(PATH, index=False, float_format="%.6g")

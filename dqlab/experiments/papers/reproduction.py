"""Run the experiments behind some figures: state the cost, get the data, compute, and write the results."""

import os
import time
import warnings
from collections.abc import Sequence
from pathlib import Path

from ... import _checks
from ...data import DataUnavailable
from ...data.sets import fetch_whole
from ...lab import Sweep, SweepWarning
from .reports import write_report
from .runs import EXPERIMENTS, FIGURES, SweepOptions
from .storage import save


def reproduce(
    only: str | Sequence[str] | None = None,
    folder: str | os.PathLike[str] = "_build/papers",
    *,
    backend: str | None = None,
    jobs: int | None = None,
    progress: bool = True,
) -> dict[str, Sweep]:
    """Repeat the papers' experiments, and write their figures and tables into a folder. All of them take hours.

    It first prints the expected cost and downloads missing data. Every finished run is saved at once, so the same call
    resumes after an interruption.

    Parameters
    ----------
    only : str or sequence of str, optional
        Some of "lin-3", "lin-4", "reisizadeh-5", "reisizadeh-mnist", "xu-4", "xu-5", "xu-6" and "xu-table-3".
    folder : str or path-like
        Gets the figures and tables. Their numbers go into ``results``, and the single runs into ``stores``.
    backend, jobs, progress
        See :func:`dqlab.lab.sweep`. The workers of a cluster need no data files.

    Returns
    -------
    dict
        The results, by the names that `read` takes.

    Raises
    ------
    dqlab.data.DataUnavailable
        Before any run, with every data set that is missing or incomplete.
    RuntimeError
        If a run fails.

    Examples
    --------
    >>> from dqlab.experiments import papers
    >>> results = papers.reproduce("lin-3")  # doctest: +SKIP
    """
    figures = select_figures(only)
    names = list(dict.fromkeys(name for figure in figures for name in FIGURES[figure]))
    print_cost(figures)
    fetch_data(names)
    folder = Path(folder)
    results: dict[str, Sweep] = {}
    for figure in figures:
        for name in FIGURES[figure]:
            if name in results:
                continue
            print(f"[{len(results) + 1}/{len(names)}] {name}", flush=True)
            options = SweepOptions(store=folder / "stores" / name, backend=backend, jobs=jobs, progress=progress)
            results[name] = compute(name, options)
            save(name, results[name], folder / "results")
        write_report(figure, results, folder)
    return results


def select_figures(only: str | Sequence[str] | None) -> list[str]:
    typed = only if isinstance(only, str) else " ".join(only or ())
    names = typed.lower().replace(",", " ").split()
    return [_checks.choice(name, "only", tuple(FIGURES)) for name in dict.fromkeys(names or FIGURES)]


def print_cost(figures: Sequence[str]) -> None:
    print("Expected processor minutes on a 2 GHz Xeon. The cores share them, and finished runs are not repeated.")
    total = 0.0
    for names in dict.fromkeys(FIGURES[figure] for figure in figures):
        label = ", ".join(figure for figure in figures if FIGURES[figure] == names)
        minutes = sum(EXPERIMENTS[name].minutes for name in names)
        total += minutes
        print(f"  {label:<20}{minutes:4.0f}")
    print(f"  {'total':<20}{total:4.0f}", flush=True)


def fetch_data(names: Sequence[str]) -> None:
    missing = []
    for data_set in dict.fromkeys(data_set for name in names for data_set in EXPERIMENTS[name].data):
        try:
            fetch_whole(data_set)
        except (DataUnavailable, ValueError) as error:
            missing.append("- " + str(error).removeprefix("data: "))
    if missing:
        raise DataUnavailable("\n".join(["Nothing was run, because data are missing or damaged:", *missing]))


def compute(name: str, options: SweepOptions) -> Sweep:
    started = time.monotonic()
    processor_started = time.process_time()
    try:
        with warnings.catch_warnings(action="error", category=SweepWarning):  # a figure with missing runs would mislead
            result = EXPERIMENTS[name].compute(options)
    except SweepWarning as failure:
        raise RuntimeError(f"{name}: {failure}") from None
    minutes = (time.monotonic() - started) / 60
    processor_minutes = (time.process_time() - processor_started) / 60
    print(f"  took {minutes:.1f} minutes, and {processor_minutes:.1f} processor minutes in this process", flush=True)
    return result

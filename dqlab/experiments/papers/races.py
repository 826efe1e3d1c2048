"""The speedups in the races of Reisizadeh et al., by rival and by target loss."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

import numpy as np

from ... import figures
from ...figures._style import FOREGROUND
from ...lab import Sweep
from .. import reisizadeh
from ..reisizadeh.drawing import LOOKS
from ..reisizadeh.training import BASELINES

if TYPE_CHECKING:
    from matplotlib.figure import Figure
    from pandas import DataFrame

TIMED = "QuanTimed-DSGD"
TARGETS = 25  # along a curve


def join_decays(authors: Sweep, equal: Sweep) -> dict[str, Sweep]:
    """Both races on MNIST. They share the runs of the methods with a fixed batch."""
    import pandas as pd

    rivals = authors.frame[authors.frame.method != TIMED]
    frame = pd.concat([equal.frame, rivals], ignore_index=True)
    return {"authors' decay": authors, "equal decay": Sweep(frame, authors.meta, [])}


def list_targets(race: Sweep, count: int) -> np.ndarray:
    """From the loss of the shortest runs down to the lowest that all methods reach with all seeds."""
    targets: np.ndarray = np.linspace(reisizadeh.measured_from(race), reisizadeh.common_level(race), count)
    return targets


def compute_speedups(race: Sweep, target: float) -> DataFrame:
    """One row per seed, and one column per rival."""
    seconds = reisizadeh.time_to(race, target)
    return seconds[list(BASELINES)].div(seconds[TIMED], axis=0)


def compute_final_speedups(race: Sweep) -> DataFrame:
    """For each seed, the lowest ``target`` that its three synchronous runs reach, and the speedups over all rivals there."""
    import pandas as pd

    rows = {}
    for seed, runs in race.frame.groupby("trial"):
        alone = Sweep(runs, race.meta, [])
        target = reisizadeh.common_level(alone)
        seconds = reisizadeh.time_to(alone, target).loc[seed]
        rows[seed] = {"target": target, **(seconds.drop(TIMED) / seconds[TIMED])}
    return pd.DataFrame(rows).T


def tabulate_seeds(race: Sweep, reported: float) -> DataFrame:
    ratios = compute_final_speedups(race)
    targets = ratios.pop("target")
    ratios.loc["geometric mean"] = np.exp(np.log(ratios).mean())
    faster_rival = ratios.loc["geometric mean", list(BASELINES)].idxmin()
    ratios.loc["paper", faster_rival] = reported
    table = ratios.add_prefix("over ")
    table.insert(0, "target loss", targets)
    return table.map("{:.2f}".format, na_action="ignore").fillna("–").rename_axis("seed")


def tabulate_speedups(race: Sweep, targets: Iterable[float]) -> DataFrame:
    """Geometric means over the seeds, with the smallest and the largest value."""
    import pandas as pd

    rows = {}
    for target in targets:
        ratios = compute_speedups(race, target)
        means = np.exp(np.log(ratios).mean())
        rows[f"{target:.3f}"] = {
            f"over {rival}": f"{means[rival]:.2f} ({values.min():.2f} to {values.max():.2f})"
            for rival, values in ratios.items()
        }
    return pd.DataFrame(rows).T.rename_axis("target loss")


def draw_speedups(races: Mapping[str, Sweep]) -> Figure:
    """The speedup against the target loss, with one panel per race. Bands span the seeds."""
    from matplotlib.figure import Figure

    with figures.style():
        figure = Figure(figsize=(5.8, 3.4), layout="constrained")
        panels = figure.subplots(1, len(races), sharex=True, sharey=True, squeeze=False)[0]
        for axes, (title, race) in zip(panels, races.items(), strict=True):
            targets = list_targets(race, TARGETS)
            speedups = [compute_speedups(race, target) for target in targets]
            for rival in BASELINES:
                color, dash, _ = LOOKS[rival]
                ratios = np.array([table[rival] for table in speedups])
                means = np.exp(np.log(ratios).mean(axis=1))
                axes.fill_between(targets, ratios.min(axis=1), ratios.max(axis=1), color=color, alpha=0.15, linewidth=0)
                axes.plot(targets, means, color=color, linestyle=dash, label=f"over {rival}")
            axes.axhline(1, color=FOREGROUND, linewidth=0.8)
            axes.set_title(title)
            axes.set_xlabel("target loss")
        panels[0].invert_xaxis()
        panels[0].set_ylim(bottom=0)
        panels[0].set_ylabel("speedup")
        figures.plots.legend(figure, [(line.get_label(), line) for line in panels[0].lines[: len(BASELINES)]])
    return figure

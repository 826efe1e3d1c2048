"""What a run has spent when it first reaches the accuracy, and how long that takes on a link."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import numpy as np

from ...clock import Clock
from ...lab.threads import draws_problem
from .. import metrics
from ..entries import Entry
from ..minimum import Minima
from ..trials import count_entry_gradients, run_entry

if TYPE_CHECKING:
    import pandas as pd

COUNTS = ["steps", "gradients", "uplink", "downlink"]


@draws_problem
def run_to_accuracy(
    stream: Any, method: Entry, problem: Any, budget: float, unit: str, accuracy: float, metric: str | None = None,
    minima: Minima | None = None,
) -> dict[str, Any]:  # fmt: skip
    """The outputs of any trial, and the counts at arrival; of a run that does not arrive, those at its end."""
    drawn = problem(stream) if callable(problem) else problem
    finished, chosen, cost, history = run_entry(stream, method, drawn, budget, unit, metric, minima, every_step=True)
    outputs = metrics.summarise_history(cost, history, accuracy)
    outputs |= {"initial": float(history[0]), "least": float(np.nanmin(history))}
    last = min(int(np.searchsorted(cost, outputs["needed"])), cost.size - 1)
    steps = int(finished.recorded[last])
    # Without a server nothing is broadcast, and a message crosses the link once per neighbour.
    up, down = (
        (finished.bits_links, 0 * cost) if hasattr(finished, "bits_links") else (finished.bits_up, finished.bits_down)
    )
    counts = steps, steps * count_entry_gradients(method, drawn), int(up[last]), int(down[last])
    return outputs | dict(zip(COUNTS, counts, strict=True)) | ({} if metric else {"metric": chosen})


def check_arrivals(trials: pd.DataFrame) -> None:
    """Refuse trials in which a fraction of the metric's initial value says nothing about the distance to the optimum."""
    if "initial" not in trials:  # all failed, or all were stored by an earlier release
        return
    rounding = metrics.UNDERSHOOT * trials["initial"].abs()  # a minimum of 0 may be computed as slightly negative
    if (trials["least"] < -rounding).any():
        found = f"a run reached {trials['least'].min():.3g}"
    elif (trials["initial"] == 0).any():
        found = "it starts at 0"
    else:
        return
    if metrics.read_metric(trials) == "loss":
        remedy = "choose the metric 'gap' or 'gradient_norm', or add a constant that makes the minimum 0"
    else:
        remedy = "x0 is a stationary point already, so give another"
    raise ValueError(
        "metric: with links, the accuracy is a fraction of the initial value, so the metric must start above 0 and "
        f"never be negative, but {found}; {remedy}"
    )


def time_arrivals(rows: Any, clock: Clock) -> np.ndarray:
    """The seconds of every row's counts, as if all its steps were alike."""
    steps, gradients, up, down = (np.asarray(rows[name], float) for name in COUNTS)
    steps = np.maximum(steps, 1)
    sending = clock.link._replace(compute=0.0).seconds(up / steps, down / steps)
    return np.asarray(steps * clock.combine(clock.compute * gradients / steps, sending))

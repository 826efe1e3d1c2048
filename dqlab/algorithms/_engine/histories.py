"""Select a history of a run, and the costs that it is drawn against."""

from __future__ import annotations

import dataclasses
from typing import Protocol

import numpy as np

from ...problems import value
from .undershoot import SINGLE

PROBLEM = "_problem"  # an attribute of a run, from which f* is computed on demand; it is neither saved nor pickled
# These have an entry, or a row of workers, for every step, whichever steps were recorded.
PER_STEP = ("inputs", "ranges", "outside", "batches", "lengths", "selected", "selected_down", "active")
LINEAR = ("outside", "batches", "lengths", "selected", "selected_down", "active", "nonzeros", "sparsity")
VECTORS = ("final", "average", "model", "recorded_steps", "ledger")  # no histories, whatever their length
COLUMNS = (
    "loss", "objective", "gaps", "distance", "error", "error_down", "consensus", "slope", "sparsity", "nonzeros",
    "bits_up", "bits_down", "bits_total", "bits_links", "messages", "rounds", "gradients", "samples", "epochs", "seconds",
)  # fmt: skip


class HasSteps(Protocol):
    """A run of any kind."""

    @property
    def recorded(self) -> np.ndarray: ...


def select_history(run: HasSteps, what: str, minimum: float | None) -> tuple[np.ndarray, np.ndarray]:
    """A history, and the indices of the recorded steps to which its entries belong."""
    if minimum is not None and what != "gap":
        raise ValueError(f"minimum: is for the history 'gap', not for {what!r}")
    if what in ("gap", "gaps") and minimum is None and not is_metric(run, what):
        _refuse_refuted(run)
    history = _subtract_minimum(run, minimum) if what == "gap" and not is_metric(run, what) else _read(run, what)
    if history is None and what == "gradient_norm":
        raise ValueError("what: a run calls the squared gradient norm 'slope'; pass record='slope', and plot 'slope'")
    if history is None:
        fields = [field.name for field in dataclasses.fields(run)]  # type: ignore[arg-type]
        known = [name for name in (*fields, *_list_metrics(run)) if _read(run, name) is not None]
        raise ValueError(
            f"what: {type(run).__name__} has no history {what!r}; was it recorded? This run has {', '.join(known)}"
        )
    steps = run.recorded
    if what in PER_STEP and not is_metric(run, what):
        return history[steps[1:] - 1], np.arange(1, steps.size)
    return (history if len(history) == steps.size else history[steps]), np.arange(steps.size)


def collect_histories(run: HasSteps) -> dict[str, np.ndarray]:
    """The known histories with one number per recorded step. A user's metric replaces a history of the same name."""
    histories = {}
    for name in (*COLUMNS, *_list_metrics(run)):
        history = _read(run, name)
        if history is not None and not np.isnan(history).all():
            histories[name] = history if len(history) == run.recorded.size else history[run.recorded]
    return histories


def is_metric(run: HasSteps, what: str) -> bool:
    """Whether a history is that of one of the user's functions."""
    return what in _list_metrics(run)


def _list_metrics(run: HasSteps) -> tuple[str, ...]:
    metrics = getattr(run, "metrics", None)
    return () if metrics is None else metrics.dtype.names


def _read(run: HasSteps, what: str) -> np.ndarray | None:
    """None unless the run has such a history."""
    if is_metric(run, what):
        return np.asarray(run.metrics[what])  # type: ignore[attr-defined]
    history = getattr(run, what, None)
    if not isinstance(history, np.ndarray) or what in VECTORS or history.dtype.names:
        return None
    steps = run.recorded
    if what in PER_STEP:
        return history if len(history) == steps[-1] else None
    return history if history.shape in [steps.shape, (steps[-1] + 1,)] else None


def _subtract_minimum(run: HasSteps, minimum: float | None) -> np.ndarray:
    losses = _read(run, "objective" if hasattr(run, "objective") else "loss")
    if losses is None:
        raise ValueError("what: the gap needs the loss, which this run has not recorded; pass record='loss' to it")
    if minimum is None:
        return losses - _find_minimum(run)
    least = np.fmin.reduce(losses)
    if minimum - least > SINGLE * max(abs(minimum), abs(losses[0])):
        raise ValueError(f"minimum: the run reached the loss {float(least)!r}, below {minimum}; give at most that")
    return losses - minimum


def _refuse_refuted(run: HasSteps) -> None:
    """A logarithmic axis would show the negative gaps of a wrong minimum as convergence."""
    finding = getattr(run, "_finding", None)
    if finding is not None and finding.kind in ("below minimum", "rough minimiser"):
        raise ValueError(f"minimum: the gaps would be wrong, since {finding.event}; pass the true one, or plot 'loss'")


def _find_minimum(run: HasSteps) -> float:
    problem = getattr(run, PROBLEM, None)
    for holder in (run, problem):
        minimum = getattr(holder, "minimum", None)
        if isinstance(minimum, (int, float)) and np.isfinite(minimum):
            return minimum
    minimiser = getattr(problem, "minimiser", None)
    if minimiser is None or not np.size(minimiser):
        raise ValueError(
            "minimum: the gap needs the least value of the objective, which this run does not know; pass it"
        )
    return float(value(problem, minimiser))

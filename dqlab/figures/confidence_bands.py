"""Curves with confidence bands: how near methods came, against what they spent."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy as np

from ._style import _SPARE, Line, line, style
from .plots import _name_curves, _plain_ticks, canvas

if TYPE_CHECKING:
    from matplotlib.figure import Figure

COSTS = {"bits": "bits sent", "steps": "steps", "seconds": "seconds"}
LEAST = 1e-14  # below it, rounding errors are drawn


class Curve(NamedTuple):
    """The share of the initial error that was left, against what a method had spent: the mean, and its confidence band."""

    cost: np.ndarray
    left: np.ndarray
    low: np.ndarray
    high: np.ndarray


def curves(frame: Any, points: int = 200) -> dict[str, Curve]:
    """A curve for every method of a comparison: geometric means over trials, with 95 % confidence bands.

    Parameters
    ----------
    frame : pandas.DataFrame
        With columns ``method``, ``cost`` and ``left``, one row per trial.
    points : int
        Number of points of each curve.

    Examples
    --------
    >>> import pandas as pd
    >>> cost, left = np.array([0.0, 10.0]), np.array([1.0, 0.01])
    >>> frame = pd.DataFrame({"method": ["GD"] * 2, "cost": [cost] * 2, "left": [left] * 2})
    >>> curves(frame, points=3)["GD"].left.round(3).tolist()
    [1.0, 0.1, 0.01]
    """
    from scipy.special import stdtrit

    found = {}
    for name, trials in frame.groupby("method", sort=False):
        at = np.linspace(0, min(cost[-1] for cost in trials.cost), points)
        each = np.array(
            [
                np.interp(at, cost, np.log10(np.clip(left, 1e-300, 1e300)))
                for cost, left in zip(trials.cost, trials.left, strict=True)
            ]
        )
        mean, n = each.mean(axis=0), len(each)
        half = stdtrit(n - 1, 0.975) * each.std(axis=0, ddof=1) / np.sqrt(n) if n > 1 else np.zeros(points)
        found[str(name)] = Curve(
            at, 10**mean, 10 ** np.clip(mean - half, -300, 300), 10 ** np.clip(mean + half, -300, 300)
        )
    return found


def apart(name: str, taken: set[Line]) -> Line:
    """The look of a curve, in a colour of its own as long as there are enough: bands differ only in colour."""
    used = {look.color for look in taken}
    look = line(name, taken)
    if look.color in used:
        taken.remove(look)
        look = next((one for one in _SPARE if one.color not in used), look)
        taken.add(look)
    return look


def bands(
    drawn: Mapping[str, Iterable[Any]], unit: str = "bits", limits: Mapping[str, tuple[Any, Any]] | None = None
) -> Figure:
    """A figure of curves with their bands, in the project's style.

    Parameters
    ----------
    drawn : mapping
        Name -> (cost, left, low, high), such as a `Curve`.
    unit : {"bits", "steps", "seconds"}
        What the horizontal axis counts.
    limits : mapping, optional
        Theory: a label, and a curve (cost, left).

    Examples
    --------
    >>> bands({"GD": ([0, 1, 2], [1, 0.1, 0.01], [1, 0.08, 0.005], [1, 0.12, 0.02])}).axes[0].get_yscale()
    'log'
    """
    figure, axes = canvas()
    taken: set[Line] = set()
    named = []
    with style():
        for number, (name, curve) in enumerate(drawn.items()):
            cost, left, low, high = (np.asarray(values, float) for values in curve)
            seen = left > LEAST
            gap = max(1, left.size // 6)
            look = apart(name, taken).keywords()
            marks = (number * gap // max(2, len(drawn)), gap)
            named.append((name, axes.plot(cost[seen], left[seen], label=name, zorder=3, markevery=marks, **look)[0]))
            around = np.clip(low, LEAST, None)[seen], np.clip(high, LEAST, 1e3)[seen]
            axes.fill_between(cost[seen], *around, color=look["color"], alpha=0.22, linewidth=0)
        for name, (cost, left) in (limits or {}).items():
            seen = np.asarray(left) > LEAST
            look = {"color": "#808080", "linestyle": "dotted", "linewidth": 2.2}
            named.append((name, axes.plot(np.asarray(cost)[seen], np.asarray(left)[seen], zorder=2, **look)[0]))
        axes.set_yscale("log")
        axes.set_ylim(top=min(axes.get_ylim()[1], 30.0))
        axes.margins(x=0.02)
        axes.set_xlabel(COSTS[unit])
        axes.set_title("share of the first error that is left")
        _plain_ticks(axes, unit)
        _name_curves(figure, axes, named)
    return figure

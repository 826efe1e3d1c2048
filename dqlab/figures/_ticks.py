"""The ticks of a figure: as few as say something, with room between their labels.

Ticks between powers of ten, and powers that are set as formulas, can take three quarters of the time in which a logarithmic figure is
drawn, and a reader who moves a slider waits for it.
"""

from __future__ import annotations

import functools
import math
import re
from collections.abc import Sequence
from typing import Any

import numpy as np
from matplotlib.axis import Axis
from matplotlib.figure import Figure
from matplotlib.textpath import text_to_path
from matplotlib.ticker import (
    AutoLocator,
    FixedLocator,
    Formatter,
    LogFormatter,
    LogFormatterSciNotation,
    LogLocator,
    MaxNLocator,
    NullFormatter,
    NullLocator,
)
from matplotlib.transforms import Bbox

_POWER = re.compile(r"\$\\mathdefault\{10\^\{(-?\d+)\}\}\$")
_RAISED = str.maketrans("-0123456789", "⁻⁰¹²³⁴⁵⁶⁷⁸⁹")


class Powers(LogFormatterSciNotation):
    """Powers of ten as plain letters; every other label as matplotlib has it."""

    def __call__(self, x: float, pos: int | None = None) -> str:
        label = super().__call__(x, pos)
        return _POWER.sub(lambda power: "10" + power[1].translate(_RAISED), label)


class LogTicks(LogLocator):
    """Powers of ten; where fewer than two are in view, also 2 and 5 times them, or else evenly spaced round numbers."""

    def tick_values(self, vmin: float, vmax: float) -> Any:
        powers = super().tick_values(vmin, vmax)
        if len(_select_visible(powers, vmin, vmax)) >= 2:
            return powers
        low, high = (math.floor(math.log10(end)) for end in sorted((vmin, vmax)))
        for mantissas, least in (("1", 2), ("125", 3)):
            candidates = [float(f"{one}e{power}") for power in range(low, high + 1) for one in mantissas]
            if len(ticks := _select_visible(candidates, vmin, vmax)) >= least:
                return ticks
        # MaxNLocator takes a tiny interval for an empty one, so it works on multiples of a power of ten.
        unit = 10.0**low
        even = MaxNLocator(4, steps=[1, 2, 5, 10]).tick_values(vmin / unit, vmax / unit)
        return _select_visible(np.asarray(even) * unit, vmin, vmax)


class LogLabels(Formatter):
    """Labels for `LogTicks`: 10⁻³ if all ticks are powers of ten, or else 0.2 or 2×10⁻⁷."""

    def __call__(self, x: float, pos: int | None = None) -> str:
        return self.format_ticks([x])[0]

    def format_ticks(self, values: list[float]) -> list[str]:
        if min(values, default=1) <= 0:
            return [f"{value:g}" for value in values]
        parts = [f"{value:.14e}".split("e") for value in values]
        mantissas, exponents = [f"{float(one):.15g}" for one, _ in parts], [int(one) for _, one in parts]
        powers = ["1" if one == 0 else f"10{str(one).translate(_RAISED)}" for one in exponents]
        if set(mantissas) == {"1"}:
            return powers
        if all(-3 <= one <= 3 for one in exponents):
            return [f"{value:.15g}" for value in values]
        return [power if one == "1" else f"{one}×{power}" for one, power in zip(mantissas, powers, strict=True)]


class SpacedTicks(AutoLocator):
    """The default ticks of a linear horizontal axis, or fewer if their labels would touch at the present width."""

    def __call__(self) -> Any:
        ticks = super().__call__()
        axis: Any = self.axis
        low, high = axis.get_view_interval()
        for bins in range(len(ticks) - 2, 0, -1):
            if not _would_touch(axis, _select_visible(ticks, low, high)):
                break
            ticks = MaxNLocator(bins, steps=[1, 2, 5, 10]).tick_values(low, high)
        return ticks


def _select_visible(ticks: Sequence[float] | np.ndarray, one: float, other: float) -> np.ndarray:
    ticks = np.asarray(ticks)
    return ticks[(min(one, other) <= ticks) & (ticks <= max(one, other))]


def _would_touch(axis: Any, ticks: np.ndarray) -> bool:
    """Whether the labels of evenly spaced ticks would be closer than half their font size."""
    if len(ticks) < 2:
        return False
    font = axis.majorTicks[0].label1.get_fontproperties()
    labels = axis.get_major_formatter().format_ticks(list(ticks))
    widths = np.array([_measure_width(label, font.copy()) for label in labels])
    low, high = axis.get_view_interval()
    points = abs((ticks[1] - ticks[0]) / (high - low)) * axis.axes.bbox.width * 72 / axis.figure.dpi
    return bool((widths[1:] + widths[:-1]).max() + font.get_size_in_points() > 2 * points)


@functools.lru_cache(1024)
def _measure_width(label: str, font: Any) -> float:
    return text_to_path.get_text_width_height_descent(label, font, False)[0]


def label_log_axis(axis: Axis) -> None:
    """Give a logarithmic axis at least two numbers, however short its range."""
    axis.set_major_locator(LogTicks(10, numticks=7))
    axis.set_major_formatter(LogLabels())
    axis.set_minor_formatter(NullFormatter())


def _lacks_numbers(axis: Axis) -> bool:
    """Whether an axis has matplotlib's ticks at powers of ten, and fewer than two of them in view."""
    return (
        axis.get_scale() == "log"
        and getattr(axis.get_transform(), "base", None) == 10
        and type(axis.get_major_locator()) is LogLocator
        and type(axis.get_major_formatter()) is LogFormatterSciNotation
        and type(axis.get_minor_formatter()) in (LogFormatterSciNotation, NullFormatter)
        and len(_select_visible(axis.get_majorticklocs(), *axis.get_view_interval())) < 2
    )


def simplify(figure: Figure) -> None:
    """Make logarithmic axes light where they are as matplotlib made them; over three powers of ten the ticks between them go."""
    for axis in [axis for axes in figure.axes for axis in (axes.xaxis, axes.yaxis)]:
        if _lacks_numbers(axis):
            label_log_axis(axis)
        if type(axis.get_major_formatter()) is LogFormatterSciNotation:
            axis.set_major_formatter(Powers())
        low, high = sorted(axis.get_view_interval())
        if isinstance(axis.get_minor_locator(), LogLocator) and high > 1000 * low:
            axis.set_minor_locator(NullLocator())


def space(figure: Figure) -> bool:
    """Draw fewer ticks where matplotlib chose them and their labels touch; returns whether that was necessary."""
    found = False
    for axes in figure.axes:
        between = [label.get_window_extent() for label in axes.get_xticklabels(minor=True) if label.get_text()]
        if isinstance(axes.xaxis.get_minor_formatter(), LogFormatter) and touch(between):
            axes.xaxis.set_minor_formatter(NullFormatter())
            found = True
        locator = axes.xaxis.get_major_locator()
        if not isinstance(locator, (AutoLocator, LogTicks)):
            continue
        boxes = [label.get_window_extent() for label in axes.get_xticklabels() if label.get_text()]
        if touch(boxes):
            fewer = MaxNLocator(max(2, len(boxes) // 2), steps=[1, 2, 5, 10])
            ends = FixedLocator([locator()[0], locator()[-1]])
            axes.xaxis.set_major_locator(ends if isinstance(locator, LogTicks) else fewer)
            found = True
    return found


def touch(boxes: list[Bbox]) -> bool:
    """Whether words in a row stand closer than half their height."""
    return any(right.x0 - left.x1 < left.height / 2 for left, right in zip(boxes, boxes[1:], strict=False))

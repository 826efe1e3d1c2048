"""Draw curves as SVG, in the size and colours of `dqlab.figures`, without matplotlib."""

from __future__ import annotations

import html
import itertools
import math
import textwrap
from collections.abc import Mapping, Sequence
from typing import NamedTuple

import numpy as np

from ._axes import Axis, Values

COLOURS = ("#0071bd", "#f5402a", "#2f8477", "#c074b4", "#75860f", "#7a89f5")  # dqlab.figures.PALETTE
NAMED_COLOURS = dict(zip(("blue", "red", "green", "purple", "olive", "iris"), COLOURS, strict=True))
NAMED_COLOURS |= {"grey": "#808080", "black": "currentColor"}
PINNED = "#8a8a8a"
DASHES = ("none", "7 4", "2 3", "9 3 2 3", "13 4", "7 3 2 3 2 3", "4 6")  # 7 against 6 colours: 42 styles
FONTS = "system-ui,-apple-system,'Segoe UI',Roboto,'Helvetica Neue',Arial,sans-serif"
WIDTH = 400
FONT_SIZE = 13.2
CHARACTER_WIDTH = 7.6  # upper estimates of the means, since the font is the reader's
CAPITAL_WIDTH = 9.2  # of capitals and digits
MAX_LINE_CHARACTERS = 44  # longer labels wrap
MAX_VERTICAL_CHARACTERS = 34
LINE_HEIGHT = 19
FRAME_HEIGHT = 200
GAP = 6
SAMPLE_LENGTH = 28  # of a line in the legend
DOT_RADIUS = 2.5  # of a point between two gaps
MARKER_RADIUS = 4.5  # of a curve with one point, which must stand out on another curve
MIN_PIXELS = 333  # the width at which letters are 11 pixels high
MAX_PIXELS = 500
MAX_POINTS = 2000  # of a longer curve, the lowest and highest points of short stretches are drawn


class Curve(NamedTuple):
    """A labelled sequence of points."""

    label: str
    x: Values
    y: Values
    colour: str = COLOURS[0]


class Frame(NamedTuple):
    """The rectangle that holds the curves, and its axes."""

    left: float
    right: float
    top: float
    horizontal: Axis
    vertical: Axis

    @property
    def bottom(self) -> float:
        return self.top + FRAME_HEIGHT

    def place_x(self, values: Values) -> Values:
        return self.left + self.horizontal.locate(values) * (self.right - self.left)

    def place_y(self, values: Values) -> Values:
        return self.bottom - self.vertical.locate(values) * FRAME_HEIGHT


def colour_curves(curves: list[Curve], names: Mapping[str, str]) -> list[Curve]:
    """Give each curve the colour that is named for its label, or the next unused one."""
    for label, name in names.items():
        if name not in NAMED_COLOURS:
            raise ValueError(f"colors[{label!r}] must be one of {', '.join(NAMED_COLOURS)}, not {name!r}")
    chosen = {curve.label: NAMED_COLOURS[names[curve.label]] for curve in curves if curve.label in names}
    unused = itertools.cycle([colour for colour in COLOURS if colour not in chosen.values()] or COLOURS)
    return [curve._replace(colour=chosen.get(curve.label) or next(unused)) for curve in curves]


def draw_svg(
    curves: list[Curve],
    horizontal: Axis,
    vertical: Axis,
    xlabel: str,
    ylabel: str,
    alt: str,
    pinned: Sequence[Curve] = (),
) -> str:
    """The whole plot, with the `pinned` curves in grey below the others. Text and axes take the colour of the page's text."""
    legend, legend_height = _draw_legend(curves)
    xlabel_lines = textwrap.wrap(xlabel, MAX_LINE_CHARACTERS)
    ylabel_lines = textwrap.wrap(ylabel, MAX_VERTICAL_CHARACTERS)
    tick_width = max((_estimate_width(label) for _, label in vertical.choose_ticks()), default=0)
    left = LINE_HEIGHT * len(ylabel_lines) + tick_width + 2 * GAP
    frame = Frame(left, WIDTH - 3 * GAP, legend_height + 2 * GAP, horizontal, vertical)
    height = frame.bottom + LINE_HEIGHT * (1 + len(xlabel_lines)) + GAP
    parts = [*legend, *_draw_axes(frame)]
    parts += _draw_lines_of_text(xlabel_lines, (frame.left + frame.right) / 2, frame.bottom + 2 * LINE_HEIGHT, "middle")
    rotated = _draw_lines_of_text(ylabel_lines, -(frame.top + frame.bottom) / 2, FONT_SIZE, "middle")
    parts.append(f'<g transform="rotate(-90)">{"".join(rotated)}</g>')
    for number, curve in enumerate(pinned):
        grey = _draw_curve(curve._replace(colour=PINNED), number, frame)
        parts.append(f'<g stroke-opacity="0.6">{"".join(grey)}</g>')
    for number, curve in enumerate(curves):
        parts.extend(_draw_curve(curve, number, frame))
    style = f"display:block;width:100%;min-width:{MIN_PIXELS}px;max-width:{MAX_PIXELS}px;height:auto;margin:0 auto"
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height:g}" role="img" '
        f'aria-label="{html.escape(alt)}" fill="currentColor" font-family="{FONTS}" font-size="{FONT_SIZE}" '
        f'stroke-linejoin="round" style="{style};overflow:visible">{"".join(parts)}</svg>'
    )


def _draw_text(text: str, x: float, y: float, anchor: str) -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}" text-anchor="{anchor}">{html.escape(text)}</text>'


def _draw_lines_of_text(lines: list[str], x: float, y: float, anchor: str) -> list[str]:
    return [_draw_text(line, x, y + row * LINE_HEIGHT, anchor) for row, line in enumerate(lines)]


def _estimate_width(text: str) -> float:
    return sum(CAPITAL_WIDTH if letter.isupper() or letter.isdigit() else CHARACTER_WIDTH for letter in text)


def _draw_line(path: str, number: int, colour: str) -> str:
    dash = DASHES[number % len(DASHES)]
    return f'<path d="{path}" fill="none" stroke="{colour}" stroke-width="2" stroke-dasharray="{dash}"/>'


def _draw_dot(x: float, y: float, curve: Curve) -> str:
    radius = MARKER_RADIUS if len(curve.y) == 1 else DOT_RADIUS
    return f'<circle cx="{x:.1f}" cy="{y:.1f}" r="{radius}" fill="{curve.colour}"/>'


def _draw_legend(curves: list[Curve]) -> tuple[list[str], float]:
    """The legend, in rows above the frame where it hides no curve, and its height."""
    parts = []
    x = math.inf
    y = 0.0
    for number, curve in enumerate(curves):
        lines = textwrap.wrap(curve.label, MAX_LINE_CHARACTERS)
        if not lines:
            continue
        width = SAMPLE_LENGTH + GAP + _estimate_width(curve.label)
        if x + width > WIDTH:
            x = GAP
            y += LINE_HEIGHT
        if len(curve.y) == 1:
            parts.append(_draw_dot(x + SAMPLE_LENGTH / 2, y - 9, curve))
        else:
            parts.append(_draw_line(f"M{x:.1f} {y - 9:.1f}h{SAMPLE_LENGTH}", number, curve.colour))
        parts += _draw_lines_of_text(lines, x + SAMPLE_LENGTH + GAP, y - 5, "start")
        x += width + 2 * GAP
        y += LINE_HEIGHT * (len(lines) - 1)
    return parts, y


def _draw_axes(frame: Frame) -> list[str]:
    grid = []
    labels = []
    occupied = -math.inf  # where the last label on the horizontal axis ends
    for value, label in frame.horizontal.choose_ticks():
        x = float(frame.place_x(np.array(value)))
        grid.append(f"M{x:.1f} {frame.top:g}v{FRAME_HEIGHT}")
        half_width = _estimate_width(label) / 2
        if x - half_width >= occupied + GAP:
            labels.append(_draw_text(label.replace("-", "−"), x, frame.bottom + LINE_HEIGHT, "middle"))
            occupied = x + half_width
    for value, label in frame.vertical.choose_ticks():
        y = float(frame.place_y(np.array(value)))
        grid.append(f"M{frame.left:.1f} {y:.1f}H{frame.right:g}")
        labels.append(_draw_text(label.replace("-", "−"), frame.left - GAP, y + FONT_SIZE / 3, "end"))
    spines = f"M{frame.left:.1f} {frame.top:g}v{FRAME_HEIGHT}H{frame.right:g}"
    return [
        f'<path d="{"".join(grid)}" fill="none" stroke="currentColor" stroke-opacity="0.15" stroke-width="0.8"/>',
        f'<path d="{spines}" fill="none" stroke="currentColor" stroke-width="0.8"/>',
        *labels,
    ]


def _draw_curve(curve: Curve, number: int, frame: Frame) -> list[str]:
    x = frame.place_x(curve.x)
    y = frame.place_y(curve.y)
    shown = np.flatnonzero(~np.isnan(x + y))
    path = ""
    dots = []
    for stretch in np.split(shown, np.flatnonzero(np.diff(shown) > 1) + 1):
        if len(stretch) > 1:
            kept = stretch[_select_extremes(y[stretch])]
            path += _trace(x[kept].tolist(), y[kept].tolist(), frame)
        elif len(stretch) == 1 and frame.top <= y[stretch[0]] <= frame.bottom:
            dots.append(_draw_dot(x[stretch[0]], y[stretch[0]], curve))
    return [_draw_line(path, number, curve.colour), *dots]


def _select_extremes(y: Values) -> list[int]:
    """The indices of about `MAX_POINTS` points at most, among them both ends and every visible peak."""
    if len(y) <= MAX_POINTS:
        return list(range(len(y)))
    selected = {0, len(y) - 1}
    for indices in np.array_split(np.arange(len(y)), MAX_POINTS // 2):
        selected.add(int(indices[y[indices].argmin()]))
        selected.add(int(indices[y[indices].argmax()]))
    return sorted(selected)


def _trace(x: list[float], y: list[float], frame: Frame) -> str:
    """A path through the points, cut at the top and the bottom of the frame.

    A ``clipPath`` would need an identifier, which two equal plots in one page would share.
    """
    commands = []
    position = ""
    for (x0, y0), (x1, y1) in itertools.pairwise(zip(x, y, strict=True)):
        if max(y0, y1) < frame.top or min(y0, y1) > frame.bottom:
            continue
        start = _clip_point(x0, y0, x1, y1, frame)
        if start != position:
            commands.append(f"M{start}")
        position = _clip_point(x1, y1, x0, y0, frame)
        commands.append(f"L{position}")
    return "".join(commands)


def _clip_point(x: float, y: float, other_x: float, other_y: float, frame: Frame) -> str:
    """The point, moved along the line towards the other point until it is in the frame."""
    clipped = min(max(y, frame.top), frame.bottom)
    if clipped != y:
        x += (other_x - x) * ((clipped - y) / (other_y - y))
    return f"{x:.1f} {clipped:.1f}"

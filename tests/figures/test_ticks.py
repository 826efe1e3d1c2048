"""Every axis of a figure has at least two numbers, which are right and do not touch."""

import io
from types import SimpleNamespace

import numpy as np
import pytest
from matplotlib.backends.backend_agg import FigureCanvasAgg

from dqlab import figures
from dqlab.figures._ticks import LogLabels, LogTicks
from dqlab.figures.confidence_bands import bands

LOWERED = str.maketrans("⁻⁰¹²³⁴⁵⁶⁷⁸⁹", "-0123456789")


def parse_label(label):
    if label.isascii():
        return float(label)
    mantissa, _, power = label.rpartition("×")
    return float(f"{mantissa or 1}e{power[2:].translate(LOWERED)}")


def visible_labels(axis):
    low, high = axis.get_view_interval()
    return [label for label, at in zip(axis.get_ticklabels(), axis.get_ticklocs()) if low <= at <= high]


@pytest.mark.parametrize("low", [1e-300, 1.3e-13, 2e-7, 0.002, 0.2, 0.69, 1.0, 9.9, 4e3, 7e12])
@pytest.mark.parametrize("ratio", [1 + 1e-9, 1.001, 1.3, 3.45, 9.0, 40.0, 1e9])
def test_two_true_numbers_for_every_range(low, ratio):
    ticks = [tick for tick in LogTicks(numticks=7).tick_values(low, low * ratio) if low <= tick <= low * ratio]
    labels = LogLabels().format_ticks(ticks)
    assert 2 <= len(set(labels)) == len(ticks) <= 7 and max(map(len, labels)) < 22
    np.testing.assert_allclose([parse_label(label) for label in labels], ticks, rtol=1e-13)


@pytest.mark.parametrize("bits", [175_000, 2_000_000])
@pytest.mark.parametrize("kind", ["convergence", "bands"])
def test_a_slow_curve_has_numbers_that_do_not_touch(kind, bits):
    x, y, name = np.linspace(0, bits, 30), np.linspace(0.69, 0.2, 30), "EF21, top tenth"
    run = SimpleNamespace(name=name, distance=y, bits=x)
    figure = figures.convergence([run], "bits") if kind == "convergence" else bands({name: (x, y, y, y)})
    FigureCanvasAgg(figure).print_png(io.BytesIO())
    axes = figure.axes[0]
    boxes = [label.get_window_extent() for label in visible_labels(axes.xaxis)]
    assert len(boxes) >= 2 and all(right.x0 - left.x1 > 5 for left, right in zip(boxes, boxes[1:]))
    assert len({label.get_text() for label in visible_labels(axes.yaxis)}) >= 2


def test_show_numbers_a_short_logarithmic_axis():
    figure, axes = figures.canvas()
    axes.semilogy([7, 0.2])
    svg = figures.show(figure, "A line that falls from seven to a fifth.").svg
    assert ">0.5<" in svg and ">5<" in svg


def test_a_narrow_logarithmic_axis_keeps_two_numbers():
    figure, axes = figures.canvas(width=2.5)
    axes.semilogx([1.5e-7, 7e-6], [0, 1])
    figures.show(figure, "A line that rises over less than two decades.")
    assert [label.get_text() for label in visible_labels(axes.xaxis)] == ["2×10⁻⁷", "5×10⁻⁶"]

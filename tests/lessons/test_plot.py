"""`plot` draws the numbers that it is given, where its axes say that they are."""

import ast
import re
import sys
from xml.etree import ElementTree

import numpy as np
import pytest

from dqlab import figures, lessons
from dqlab.lessons import _drawing, plot
from tests.conftest import ROOT

SVG = "{http://www.w3.org/2000/svg}"


@pytest.fixture
def draw(monkeypatch):
    """Call `plot`, and return what it displays."""
    shown = []
    monkeypatch.setattr(sys, "displayhook", shown.append)
    monkeypatch.delitem(sys.modules, "IPython", raising=False)

    def draw(*arguments, **options):
        assert plot(*arguments, **options) is None
        return shown.pop()

    return draw


def find_all(figure, tag):
    return list(ElementTree.fromstring(figure.svg).iter(SVG + tag))


def list_curves(figure):
    """The paths of the curves, without the samples of the legend."""
    return [path for path in find_all(figure, "path") if path.get("stroke-width") == "2" and "h" not in path.get("d")]


def read_ticks(figure, anchor, coordinate):
    texts = [text for text in find_all(figure, "text") if text.get("text-anchor") == anchor]
    return {float(text.text.replace("−", "-")): float(text.get(coordinate)) for text in texts}


def read_values(figure, transform=lambda values: values):
    """The points of the first curve, read off with the help of the tick labels."""
    pixels = np.array(re.findall(r"[ML](\S+) ([\d.]+)", list_curves(figure)[0].get("d")), dtype=float)
    columns = []
    for column, ticks, offset in [
        (pixels[:, 0], read_ticks(figure, "middle", "x"), 0),
        (pixels[:, 1], read_ticks(figure, "end", "y"), _drawing.FONT_SIZE / 3),
    ]:
        line = np.polyfit(np.array(list(ticks.values())) - offset, transform(np.array(list(ticks))), 1)
        columns.append(np.polyval(line, column))
    return np.array(columns)


def test_points_lie_where_the_ticks_say(draw):
    points = np.array([[-3, 0.5, 2, 7], [10, -4, 0.25, 6]])
    assert read_values(draw(points[1], x=points[0])) == pytest.approx(points, abs=0.02)
    assert read_values(draw({"own x": tuple(points)}, x=[1, 2])) == pytest.approx(points, abs=0.02)
    assert read_values(draw((5, 7))) == pytest.approx(np.array([[0, 1], [5, 7]]), abs=0.02)


@pytest.mark.parametrize("decades", [0.2, 1.5, 2.5, 16, 250])
def test_points_lie_where_the_ticks_of_logarithmic_axes_say(draw, decades):
    exponents = decades * np.array([[0, 0.3, 1], [0, -1, -0.6]])
    figure = draw(10 ** exponents[1], x=10 ** exponents[0], logx=True, logy=True)
    assert read_values(figure, np.log10) == pytest.approx(exponents, abs=0.005 * decades)


def test_values_that_an_axis_cannot_show_are_gaps(draw):
    figure = draw([1, 2, np.nan, 3, 4, 0, 5, np.inf, 6, 7, -1], logy=True)
    assert list_curves(figure)[0].get("d").count("M") == 3
    assert len(find_all(figure, "circle")) == 1
    assert figure.alt.endswith("goes from 1 to 7.")


def test_a_curve_of_one_point_is_a_large_dot_in_the_plot_and_the_legend(draw):
    figure = draw({"line": [1, 2, 3], "here": ([1], [2])})
    sample, dot = find_all(figure, "circle")
    assert sample.get("fill") == dot.get("fill")
    assert float(dot.get("r")) > 2 * float(list_curves(figure)[0].get("stroke-width"))
    assert f"L{dot.get('cx')} {dot.get('cy')}" in list_curves(figure)[0].get("d")


def test_curves_are_cut_at_the_limits(draw):
    expected = np.array([[0, 0.5, 1.5, 2], [0, 1, 1, 0]])
    assert read_values(draw([0, 2, 0], ylim=(0, 1))) == pytest.approx(expected, abs=0.01)


def test_a_long_curve_is_thinned_and_keeps_its_peak(draw):
    values = np.zeros(200_000)
    values[123_457] = 1
    figure = draw(values)
    assert len(figure.svg) < 50_000
    assert read_values(figure)[1].max() == pytest.approx(1, abs=0.01)


@pytest.mark.filterwarnings("error")
@pytest.mark.parametrize("logy", [False, True])
@pytest.mark.parametrize(
    "values", [[], [0], [3, 3], [np.nan], [1, 1 + 1e-15], [0, 5e-324], [-1e308, 1e308, 1], [1e-300, 1e300], [1e300] * 2]
)
def test_degenerate_values_give_a_valid_drawing(draw, values, logy):
    for ylim in (None, (1e-3, 1)):
        figure = draw(values, logy=logy, ylim=ylim)
        assert not re.search("nan|inf", figure.svg)
        assert find_all(figure, "text")


def test_curves_differ_in_dash_and_in_colour(draw):
    curves = list_curves(draw({f"run {number}": [0, number] for number in range(6)}))
    assert [curve.get("stroke") for curve in curves] == list(figures.PALETTE.values())
    assert len({curve.get("stroke-dasharray") for curve in curves}) == 6


def test_long_labels_wrap(draw):
    label = "a label with many words " * 4
    texts = [text.text for text in find_all(draw({label: [1, 2]}, xlabel=label, ylabel=label), "text")]
    assert max(map(len, texts)) <= _drawing.MAX_LINE_CHARACTERS
    assert " ".join(texts).count("many") == 12


def test_labels_stay_text_in_the_markup_of_the_books_pictures(draw):
    label = '</text><b a="1">&'
    figure = draw({label: [1, 2]}, xlabel=label, ylabel=label, caption=label)
    assert [text.text for text in find_all(figure, "text")].count(label) == 3
    assert ElementTree.fromstring(figure.svg).get("aria-label") == figure.alt
    assert figure._repr_mimebundle_() == figures.Picture(figure.svg, figure.alt, label, "")._repr_mimebundle_()


@pytest.mark.parametrize(
    "curves, options, message",
    [
        ({}, {}, "curves is empty"),
        ({"a": [1, 2]}, {"x": [1, 2, 3]}, "'a' has 2 y values but 3 x values"),
        ({"a": np.ones((3, 2))}, {}, r"'a' must be a one-dimensional .* shape \(3, 2\)"),
        ({"a": None}, {}, "not None"),
        (["one", "two"], {}, "must be a sequence of numbers"),
        ([1, 2], {"ylim": (2, 1)}, "ylim must be"),
        ([1, 2], {"ylim": (0, 1), "logy": True}, "ylim must be"),
    ],
)
def test_bad_arguments_are_named(curves, options, message):
    with pytest.raises(ValueError, match=message):
        plot(curves, **options)


def test_the_package_imports_only_numpy_and_the_standard_library():
    imported = set()
    for path in (ROOT / "dqlab" / "lessons").glob("*.py"):
        if path.name in ("_panel.py", "_saved.py"):  # only a kernel loads these; test_sliders.py checks that
            continue
        module = ast.parse(path.read_text(encoding="utf8"))
        module.body = [node for node in module.body if not ast.unparse(node).startswith("if TYPE_CHECKING:")]
        for node in ast.walk(module):
            if isinstance(node, ast.Import):
                imported |= {alias.name.partition(".")[0] for alias in node.names}
            elif isinstance(node, ast.ImportFrom) and node.level != 1:
                imported.add((node.module or ".").partition(".")[0])
    assert imported - sys.stdlib_module_names == {"numpy"}
    assert lessons.__all__ == ["Range", "check", "expect", "plot", "sliders"]

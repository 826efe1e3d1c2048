"""The geometry of the chapter map, measured on the figure that the directive draws."""

import runpy
from itertools import combinations

import networkx
from matplotlib.patches import FancyArrowPatch, Rectangle
from matplotlib.path import Path

from dqlab import figures
from tests.conftest import ROOT

EXTENSIONS = ROOT / "book" / "_ext"
MARGIN = 3  # pixels of the figure, around a box


def test_each_arrow_touches_only_the_two_chapters_that_it_joins(monkeypatch):
    drawn = []
    show = figures.show
    monkeypatch.setattr(figures, "show", lambda figure, alt: drawn.append(figure) or show(figure, alt))
    monkeypatch.syspath_prepend(EXTENSIONS)
    module = runpy.run_path(EXTENSIONS / "chapter_map.py")
    module["ChapterMap"].run(None)
    (axes,) = drawn[0].axes

    boxes = {}
    rectangles = [patch for patch in axes.patches if isinstance(patch, Rectangle)]
    for text, rectangle in zip(axes.texts, rectangles, strict=True):
        box = rectangle.get_window_extent()
        assert box.count_contains(text.get_window_extent().corners()) == 4, text
        boxes[int(text.get_text())] = box.padded(MARGIN)
    assert not any(one.overlaps(other) for one, other in combinations(boxes.values(), 2))

    touched = []
    for arrow in axes.findobj(FancyArrowPatch):
        strokes = [Path(points) for points in arrow.get_path().to_polygons(arrow.get_transform(), closed_only=False)]
        hits = [one for one, box in boxes.items() if any(line.intersects_bbox(box, filled=False) for line in strokes)]
        touched.append(tuple(hits))
    needs = networkx.DiGraph((earlier["number"], one["number"]) for one, earlier in module["dependencies"]())
    assert sorted(touched) == sorted(networkx.transitive_reduction(needs).edges)

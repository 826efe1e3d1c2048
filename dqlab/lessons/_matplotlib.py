"""The Matplotlib figures of a lab's function, as images within its frame.

The browser has neither Matplotlib nor IPython, so they are used only if the reader's session has imported them.
"""

from __future__ import annotations

import contextlib
import html
import io
import sys
import warnings
from base64 import b64encode
from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ._images import embed_drawings
from ._plotting import MAX_PLOTS

if TYPE_CHECKING:
    from matplotlib.figure import Figure

FIGURE_TYPE = "matplotlib.figure.Figure"


class Image(NamedTuple):
    html: str
    alt: str
    caption: str = ""


class FigureCollector:
    """Takes the figures that one call shows, returns or leaves open, and turns each into one of its `images`."""

    def __init__(self) -> None:
        self.images: list[Image] = []
        self._figures: list[Figure] = []

    @contextlib.contextmanager
    def collect(self) -> Iterator[None]:
        """Within this block no figure is displayed. Those that were open before it stay as they are."""
        with _hide_open_figures(), self._redirect_show(), self._redirect_display():
            try:
                yield
            finally:
                self._take_open_figures()
                self._render()

    def add_result(self, result: object) -> None:
        """Take a figure, a part of one such as its axes, a `dqlab.figures.Picture`, or a sequence of these."""
        self._take_open_figures()  # first, so that they keep their order
        matplotlib = sys.modules.get("matplotlib.figure")
        pictures = sys.modules.get("dqlab.figures")
        if isinstance(result, np.ndarray) and result.dtype == object:
            result = list(result.flat)
        for item in result if isinstance(result, (list, tuple)) else [result]:
            parent = getattr(item, "figure", None)
            figure = getattr(parent, "figure", None)  # the parent may be a subfigure; a figure is its own parent
            if matplotlib and isinstance(figure, matplotlib.Figure):
                self._figures.append(figure)
            elif pictures and isinstance(item, pictures.Picture):
                self.images.append(Image(embed_drawings(item.svg), item.alt, item.caption or ""))

    def _take_open_figures(self) -> None:
        if pyplot := sys.modules.get("matplotlib.pyplot"):
            self._figures.extend(map(pyplot.figure, pyplot.get_fignums()))
            pyplot.close("all")

    @contextlib.contextmanager
    def _redirect_show(self) -> Iterator[None]:
        """Depending on the backend, ``plt.show()`` would display the figures elsewhere, warn or block."""
        pyplot = sys.modules.get("matplotlib.pyplot")
        if pyplot is None:
            yield
            return
        original = pyplot.show
        is_collecting = True

        def show(*arguments: object, **options: object) -> None:
            if is_collecting:
                self._take_open_figures()
            else:  # a module has imported it by name during the call
                original(*arguments, **options)

        vars(pyplot)["show"] = show
        try:
            yield
        finally:
            is_collecting = False
            vars(pyplot)["show"] = original

    @contextlib.contextmanager
    def _redirect_display(self) -> Iterator[None]:
        """For ``display(figure)``. Jupyter's backend calls it too, which covers a function that imports pyplot itself."""
        ipython = sys.modules.get("IPython")
        shell = ipython.get_ipython() if ipython else None
        if shell is None:
            yield
            return
        formatter = shell.display_formatter.ipython_display_formatter
        original = formatter.pop(FIGURE_TYPE, None)
        formatter.for_type(FIGURE_TYPE, self._figures.append)
        try:
            yield
        finally:
            formatter.pop(FIGURE_TYPE, None)
            if original is not None:
                formatter.for_type(FIGURE_TYPE, original)

    def _render(self) -> None:
        # A figure's first child is its background.
        figures = [figure for figure in dict.fromkeys(self._figures) if len(figure.get_children()) > 1]
        if len(figures) > MAX_PLOTS:
            warnings.warn(f"a lab shows only {MAX_PLOTS} figures; put the curves of a loop into one", stacklevel=1)
        self.images.extend(map(_render_figure, figures[:MAX_PLOTS]))


@contextlib.contextmanager
def _hide_open_figures() -> Iterator[None]:
    """Otherwise ``plt.plot`` would add a curve to one of them at every move. No public function does this."""
    helpers = sys.modules.get("matplotlib._pylab_helpers")
    managers = helpers.Gcf.figs if helpers else {}
    hidden = dict(managers)
    managers.clear()
    try:
        yield
    finally:
        managers.update(hidden)


def _render_figure(figure: Figure) -> Image:
    """A PNG, as Jupyter would show: its size does not grow with the number of points."""
    file = io.BytesIO()
    figure.savefig(file, format="png", dpi="figure", bbox_inches="tight")
    source = f"data:image/png;base64,{b64encode(file.getvalue()).decode()}"
    alt = _describe_figure(figure)
    style = "display:block;max-width:100%;margin:0 auto;background:#fff"
    return Image(f'<img alt="{html.escape(alt)}" style="{style}" src="{source}">', alt)


def _describe_figure(figure: Figure) -> str:
    sentences = [text.get_text() for text in figure.texts]
    for axes in figure.axes:
        if axes.get_label() == "<colorbar>":
            continue
        sentences.append(axes.get_title())
        sentences.append(f"Plot of {axes.get_ylabel() or 'y'} against {axes.get_xlabel() or 'x'}")
        if labels := axes.get_legend_handles_labels()[1]:
            sentences.append(f"It shows {', '.join(labels)}")
    return " ".join(f"{sentence.rstrip('.')}." for sentence in sentences if sentence)

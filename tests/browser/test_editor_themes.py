"""A boxed label takes the background of the editor's theme."""

from types import SimpleNamespace

import pytest
from matplotlib.figure import Figure

from dqlab.figures import show

pytestmark = pytest.mark.browser

DARK = "rgb(31, 31, 31)"
THEMES = {
    "VS Code after its first widget": f"--vscode-editor-background: {DARK}; --jp-layout-color0: white",
    "JupyterLab": f"--jp-layout-color0: {DARK}",
}


@pytest.mark.parametrize("editor", THEMES)
def test_a_label_has_a_dark_box_in_a_dark_theme(editor, visitor, monkeypatch):
    figure = Figure(figsize=(3, 1))
    figure.text(0.3, 0.4, "gradient", color="black", bbox={"facecolor": "white"})
    shown = show(figure, "One label in a white box, and nothing else.")
    monkeypatch.delenv("DQLAB_BOOK", raising=False)
    monkeypatch.setattr("IPython.get_ipython", lambda: SimpleNamespace(kernel=None))
    with visitor.browser.new_page() as page:
        page.set_content(f'<body style="{THEMES[editor]}">{shown._repr_mimebundle_()["text/html"]}')
        assert page.locator(".dq-trusted path").last.evaluate("box => getComputedStyle(box).fill") == DARK

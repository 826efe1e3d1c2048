"""Let readers edit and run the cells tagged ``from-scratch`` and ``exercise``. `_static/runnable` does so in the page."""

from __future__ import annotations

import re
from pathlib import Path

import pyodide_files
from docutils import nodes
from sphinx.application import Sphinx
from sphinx.config import Config

RUNNABLE_CELL = re.compile(r'<div class="cell [^"]*\btag_(?:from-scratch|exercise)[ "]')
SCRIPTS = ["editor.js", "edits.js", "output.js", "session.js", "cells.js"]  # no modules, which fail on file://


def locate_python(app: Sphinx, config: Config) -> None:
    """Note where the site has Python. Sphinx writes all pages again when this changes."""
    config.dqbook_python = pyodide_files.FOLDER if pyodide_files.obtain_archives() else ""


def copy_python(app: Sphinx) -> None:
    cache = pyodide_files.obtain_archives()
    if cache and app.builder.format == "html":
        pyodide_files.install(cache, Path(app.outdir))


def drop_stub_outputs(app: Sphinx, doctree: nodes.document) -> None:
    """An exercise's stored output only says that it is not written yet."""
    for cell in list(doctree.findall(nodes.container)):
        if "tag_exercise" in cell["classes"]:
            for output in list(cell.findall(nodes.container)):
                if "cell_output" in output["classes"]:
                    output.parent.remove(output)


def add_scripts(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, object], doctree: nodes.document | None
) -> None:
    if not app.config.dqbook_python or not RUNNABLE_CELL.search(str(context.get("body", ""))):
        return
    app.add_css_file("runnable/cells.css")
    app.add_js_file(None, body=f'window.dqRunnable = {{ python: "{app.config.dqbook_python}/" }};')
    for script in SCRIPTS:
        app.add_js_file(f"runnable/{script}", loading_method="defer")


def setup(app: Sphinx) -> None:
    app.add_config_value("dqbook_python", "", "html")
    app.connect("config-inited", locate_python)
    app.connect("builder-inited", copy_python)
    app.connect("doctree-read", drop_stub_outputs)
    app.connect("html-page-context", add_scripts)

"""The end of a chapter: the entries of the functions that it uses, and the versions, seeds and kind of machine that made its numbers."""

from __future__ import annotations

import ast
import json
import re
from pathlib import Path

import frozen
import names
from docutils import nodes
from nbformat import NotebookNode
from sphinx.application import Sphinx

SUBJECTS = {"quantizers", "lattices", "problems", "algorithms", "networks", "clock", "theory"}
MOST = 12  # links: what comes first in a chapter is what it is about


def seeds(notebook: NotebookNode) -> list[int]:
    """The seeds that a chapter's code names: ``seed=7``, and the first argument of ``stream(7, ...)``."""
    found = set()
    for cell in notebook.cells:
        if cell.cell_type != "code":
            continue
        try:
            tree = ast.parse(re.sub(r"^[ \t]*[%!].*$", "pass", cell.source, flags=re.MULTILINE))
        except SyntaxError:  # a cell that shows an error on purpose
            continue
        for call in (node for node in ast.walk(tree) if isinstance(node, ast.Call)):
            name = getattr(call.func, "attr", getattr(call.func, "id", ""))
            given = [word.value for word in call.keywords if word.arg == "seed"] + call.args[: name == "stream"]
            found |= {one.value for one in given if isinstance(one, ast.Constant) and isinstance(one.value, int)}
    return sorted(found)


def made_by(chapter: Path, outputs: Path) -> str:
    """The versions and seeds that made a chapter's outputs."""
    versions = json.loads(outputs.read_bytes())["versions"]
    drawn = ", ".join(map(str, seeds(frozen.read(chapter))))
    return f"{versions}; seeds: {drawn}" if drawn else versions


def functions(path: Path, docname: str) -> nodes.paragraph:
    """Links to what a chapter uses of the library; what draws its pictures is left out."""
    line = nodes.paragraph("", "", nodes.strong(text="In the reference:"), nodes.Text(" "), classes=["dq-made"])
    places = [names.places()[name] for name in names.used_in(path) if name.split(".")[1] in SUBJECTS]
    for at, place in enumerate(places[:MOST]):
        line += [nodes.Text(", ")] * bool(at)
        code = nodes.literal(text=place.name.rpartition(".")[2])
        line += nodes.reference("", "", code, internal=True, refuri=place.address(docname))
    return line


def add_end(app: Sphinx, doctree: nodes.document) -> None:
    """Put both lines under the last section of a chapter."""
    outputs = Path(app.env.metadata[app.env.docname].get("outputs", ""))
    page = next(iter(doctree.findall(nodes.section)), None)
    if page is not None and outputs.is_file():
        chapter = Path(app.env.doc2path(app.env.docname))
        page += functions(chapter, app.env.docname)
        for topic in names.list_topics():  # an entry may move to another page
            app.env.note_dependency(str(topic))
        page += nodes.paragraph("", f"Made with {made_by(chapter, outputs)}.", classes=["dq-made"])


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", add_end, priority=400)

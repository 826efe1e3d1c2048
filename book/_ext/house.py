"""The directive ``house``: the parts of dqlab in layers, drawn from their imports. Every part uses those below it, and none above."""

from __future__ import annotations

import ast
from html import escape
from pathlib import Path
from typing import Any

import networkx as nx
from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

LIBRARY = Path(__file__).resolve().parents[2] / "dqlab"


def parts() -> dict[str, str]:
    """Every package and public module of dqlab, and what its first line says."""
    found = [*LIBRARY.glob("*/__init__.py"), *(path for path in LIBRARY.glob("*.py") if not path.name.startswith("_"))]
    return {name_of(path): first_line(path) for path in sorted(found)}


def name_of(path: Path) -> str:
    """The part of dqlab that a file belongs to."""
    return path.relative_to(LIBRARY).parts[0].removesuffix(".py")


def first_line(path: Path) -> str:
    """The first sentence of a file's docstring."""
    text = ast.get_docstring(ast.parse(path.read_text(encoding="utf-8"))) or ""
    return text.split("\n")[0].split(": ", 1)[-1].rstrip(".:").replace("`", "")


def uses(path: Path) -> set[str]:
    """The parts of dqlab that a file imports when it is loaded."""
    depth, found = len(path.relative_to(LIBRARY).parts), set()
    tree = ast.parse(path.read_text(encoding="utf-8"))
    for node in ast.walk(tree) if name_of(path) == "command" else tree.body:  # it imports late, to start fast
        if isinstance(node, ast.ImportFrom) and node.level == depth:
            found |= {node.module.split(".")[0]} if node.module else {alias.name for alias in node.names}
    return found


def layers() -> list[list[str]]:
    """Parts by how far they lie above those that use no other; parts that use each other share a layer."""
    known, graph = parts(), nx.DiGraph()
    graph.add_nodes_from(known)
    for path in LIBRARY.rglob("*.py"):
        if (name := name_of(path)) in known:
            graph.add_edges_from((name, other) for other in uses(path) & set(known) - {name})
    together = nx.condensation(graph)
    heights: dict[int, int] = {}
    for group in reversed(list(nx.topological_sort(together))):
        heights[group] = 1 + max((heights[below] for below in together.successors(group)), default=-1)
    rows: list[list[str]] = [[] for _ in range(max(heights.values()) + 1)]
    for group, height in heights.items():
        rows[height] += together.nodes[group]["members"]
    return [sorted(row) for row in reversed(rows)]


class House(SphinxDirective):
    """The layers, the highest first."""

    def run(self) -> list[Any]:
        said = parts()
        rows = ["".join(f"<li><code>{name}</code> {escape(said[name])}</li>" for name in row) for row in layers()]
        html = "".join(f"<ul>{row}</ul>" for row in rows if row)
        return [nodes.raw("", f'<div class="dq-house">{html}</div>', format="html")]


def setup(app: Sphinx) -> None:
    app.add_directive("house", House)

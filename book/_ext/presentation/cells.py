"""Inspect the nodes that myst-nb makes of code cells."""

from __future__ import annotations

from docutils import nodes


def is_cell(node: nodes.Node | None) -> bool:
    return isinstance(node, nodes.container) and node.get("nb_element") == "cell_code"


def find_parts(cell: nodes.Element, kind: str) -> list[nodes.Element]:
    """The children of a cell that hold its "source" or its "output"."""
    children = [child for child in cell.children if isinstance(child, nodes.Element)]
    return [child for child in children if child.get("nb_element") == f"cell_code_{kind}"]


def find_html(cell: nodes.Element) -> list[nodes.raw]:
    """The outputs of a cell that are HTML."""
    return [raw for output in find_parts(cell, "output") for raw in output.findall(nodes.raw)]


def has_class(cell: nodes.Element, name: str) -> bool:
    """Whether an output of the cell has an element whose first class is `name`."""
    return any(f'class="{name}' in raw.astext() for raw in find_html(cell))


def is_question(cell: nodes.Element) -> bool:
    return has_class(cell, "dq-predict")


def find_next_cell(cell: nodes.Element) -> nodes.Element | None:
    """The code cell that follows with no text in between."""
    following = cell.next_node(descend=False, siblings=True)
    return following if isinstance(following, nodes.Element) and is_cell(following) else None


def make_html(text: str) -> nodes.raw:
    return nodes.raw("", text, format="html")

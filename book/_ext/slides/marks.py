"""Make ``{.slide}`` and ``{.no-slide}`` work above directives and displays, whose attributes myst-parser drops."""

from __future__ import annotations

import functools
from collections.abc import Callable

from docutils import nodes
from markdown_it.tree import SyntaxTreeNode
from myst_parser.mdit_to_docutils.sphinx_ import SphinxRenderer

MARKS = ("slide", "no-slide")
RULES = ["render_colon_fence", "render_fence", "render_math_block", "render_math_block_label", "render_amsmath"]

Rule = Callable[[SphinxRenderer, SyntaxTreeNode], None]


@functools.cache  # once per process
def extend_renderer() -> None:
    for name in RULES:
        setattr(SphinxRenderer, name, keep_marks(getattr(SphinxRenderer, name)))


def keep_marks(rule: Rule) -> Rule:
    """Wrap a rule of the renderer, so that the nodes that it makes get the marks of their token."""

    @functools.wraps(rule)
    def render(renderer: SphinxRenderer, token: SyntaxTreeNode) -> None:
        parent = renderer.current_node
        count = len(parent.children)
        rule(renderer, token)
        marks = [name for name in str(token.attrs.get("class", "")).split() if name in MARKS]
        for node in parent.children[count:]:
            if isinstance(node, nodes.Element):
                node["classes"] += [mark for mark in marks if mark not in node["classes"]]

    return render

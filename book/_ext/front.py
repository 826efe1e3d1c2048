"""The figures on the first page, and a description of each page for search engines and cards."""

from __future__ import annotations

import re
from html import escape, unescape
from pathlib import Path
from typing import Any

import uncompiled
from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective


class FrontControl(SphinxDirective):
    """``{front-control}``: the control of `front_control`."""

    def run(self) -> list[nodes.Node]:
        control = uncompiled.printed_by(str(Path(__file__).with_name("front_control.py")))
        return [nodes.raw("", control, format="html")]


class FrontMechanism(SphinxDirective):
    """``{front-mechanism}``: the drawing of `front_control`."""

    def run(self) -> list[nodes.Node]:
        from front_control import draw_mechanism

        return [nodes.raw("", draw_mechanism().html, format="html")]


def description(doctree: nodes.document) -> str:
    """What a chapter asks, or the first paragraph of another page: no note, no formula, and cut at the end of a sentence."""
    titles = (title for title in doctree.findall(nodes.title) if title.astext() == "The question")
    start = next((title.parent for title in titles), doctree)
    for paragraph in start.findall(nodes.paragraph):
        boxes: Any = (nodes.Admonition, nodes.table, nodes.footnote, nodes.container, nodes.list_item)
        node: Any = paragraph.parent
        while node is not None and not isinstance(node, boxes):
            node = node.parent
        text = " ".join(paragraph.astext().split())
        if node is None and len(text) > 60 and not any(paragraph.findall(nodes.math)):
            return text if len(text) < 200 else re.sub(r"(?<=[.?!]) [^.?!]*$|\s\S*$", "", text[:200])
    return ""


def describe(app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: nodes.document) -> None:
    """Say in a page's head what it is about."""
    if doctree is None:
        return
    title = escape(unescape(re.sub(r"<[^<>]+>", "", context.get("title", ""))))
    lines = [f'<meta property="og:title" content="{title}" />', '<meta property="og:type" content="article" />']
    if words := escape(description(doctree)):
        lines += [
            f'<meta name="description" content="{words}" />',
            f'<meta property="og:description" content="{words}" />',
        ]
    context["metatags"] = context.get("metatags", "") + "\n    " + "\n    ".join(lines)


def setup(app: Sphinx) -> None:
    app.add_directive("front-control", FrontControl)
    app.add_directive("front-mechanism", FrontMechanism)
    app.connect("html-page-context", describe)

"""Inline SVG as images, because JupyterLab removes inline SVG from a notebook that is not trusted."""

from __future__ import annotations

import html
import os
import re
import sys
from base64 import b64encode

DRAWING = re.compile(r"<svg\b.*?</svg>", re.DOTALL)
# VS Code's widgets set JupyterLab's background variable to white in the whole notebook, even in a dark theme.
BACKGROUND = "--pst-color-background:var(--vscode-editor-background)"
WITH_TRUST = f"<style>.dq-trusted{{display:block!important;{BACKGROUND}}}.dq-untrusted{{display:none}}</style>"


def embed_drawings(page: str) -> str:
    """Replace inline SVG by images, which need no trust."""
    return DRAWING.sub(format_image, page)


def add_fallback_images(page: str) -> str:
    """In a reader's notebook, put an image beside each drawing. It shows where JupyterLab removes style sheets and SVG.

    A notebook that came with outputs stays untrusted until its reader has run every cell.
    """
    shell = sys.modules["IPython"].get_ipython() if "IPython" in sys.modules else None
    is_built_or_graded = os.environ.get("DQLAB_BOOK") == "1" or "DQLAB_STUDENT" in os.environ
    if is_built_or_graded or not hasattr(shell, "kernel"):
        return page

    def add_image(found: re.Match[str]) -> str:
        drawing = f'<div class="dq-trusted" style="display:none">{found[0]}</div>'
        return f'{WITH_TRUST}{drawing}<div class="dq-untrusted">{format_image(found)}</div>'

    return DRAWING.sub(add_image, page)


def format_image(found: re.Match[str]) -> str:
    """An SVG drawing as an image. It cannot see the colours around it, so that it brings its own ground."""
    svg = found[0]
    if "xmlns=" not in svg:  # optional within HTML, but not in an image
        svg = svg.replace("<svg", '<svg xmlns="http://www.w3.org/2000/svg"', 1)
    label = re.search(r'aria-label="([^"]*)"', svg)
    width = re.search(r"max-width:(\d+)px", svg)
    svg = svg.replace("<svg ", '<svg color="#222" ', 1).replace('style="', 'style="background:#fff;', 1)
    alt = html.escape(html.unescape(label[1])) if label else ""
    size = f' width="{width[1]}"' if width else ""
    source = f"data:image/svg+xml;base64,{b64encode(svg.encode()).decode()}"
    return f'<center><img alt="{alt}"{size} src="{source}"></center>'  # where it stands once the cell has run

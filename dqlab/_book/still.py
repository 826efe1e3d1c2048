"""Outputs as a notebook shows them before anything is run, and before its reader has said that it is trusted.

JupyterLab then leaves out scripts, style sheets and inline SVG, so that figures become images, controls the picture that they
start with, and questions a list of answers.
"""

from __future__ import annotations

import html
import os
import re
import sys
from base64 import b64encode
from collections.abc import Mapping

from .notebook import GLUED, Json

DRAWING = re.compile(r"<svg\b.*?</svg>", re.DOTALL)
STAGE = re.compile(r'<div class="dq-stage">(.*?)</div>\s*<noscript>', re.DOTALL)
WORDS = re.compile(r'<p class="dq-said"[^>]*>([^<]+)</p>|<figcaption>([^<]+)</figcaption></figure>$')
SHEET = re.compile(r"<style\b.*?</style>", re.DOTALL)
QUESTION = re.compile(r'</legend><p id="[\w-]+">(.*?)</p><div role="radiogroup"', re.DOTALL)
ANSWER = re.compile(r'autocomplete="off"> <span>(.*?)</span></label>', re.DOTALL)
FOR_CONTROLS = "Run this cell, and those above it, for the controls."
WITH_TRUST = "<style>.dq-trusted{display:block!important}.dq-untrusted{display:none}</style>"
WAITS = {
    "output_type": "stream",
    "name": "stdout",
    "text": "Choose your answer first. Then run this cell, and those above it, for the result.\n",
}


def add_outputs(notebook: Json, outputs: Mapping[str, list[Json]]) -> None:
    """Give a converted chapter its outputs, by cell id, except those that would answer a prediction."""
    is_waiting = False
    for cell in notebook["cells"]:
        if cell["cell_type"] == "markdown":
            is_waiting = False
            continue
        shown = [output for output in outputs.get(cell["id"], []) if GLUED not in output.get("data", {})]
        has_question = any(map(is_question, shown))
        if is_waiting and shown and not has_question:
            shown = [WAITS]
        cell["outputs"] = [convert_output(output) for output in shown]
        is_waiting = is_waiting or has_question


def is_question(output: Json) -> bool:
    return "dq-predict" in output.get("data", {}).get("text/html", "")


def convert_output(output: Json) -> Json:
    if "text/html" not in output.get("data", {}):
        return output
    others = {} if is_question(output) else output["data"]
    return output | {"data": others | {"text/html": still_html(output["data"]["text/html"])}}


def still_html(page: str) -> str:
    if "dq-predict" in page:
        return asked(page)
    if stage := STAGE.search(page):
        words = [step or caption for step, caption in WORDS.findall(page)]
        caption = " ".join([*words, FOR_CONTROLS])
        page = f"<figure>{stage[1]}<figcaption>{caption}</figcaption></figure>"
    page = page.replace("</summary>", " (click to open)</summary>")  # JupyterLab leaves out the triangle
    return embed_drawings(SHEET.sub("", page))


def embed_drawings(page: str) -> str:
    """Replace inline SVG by images, which need no trust."""
    return DRAWING.sub(image, page)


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
        return f'{WITH_TRUST}{drawing}<div class="dq-untrusted">{image(found)}</div>'

    return DRAWING.sub(add_image, page)


def asked(page: str) -> str:
    """A question and its answers, without what says which is right."""
    answers = "".join(f"<li>{answer}</li>" for answer in ANSWER.findall(page))
    words = "".join(QUESTION.findall(page))
    return (
        f'<p><strong>Predict, then run.</strong> {words}</p><ol type="a">{answers}</ol><p>Run this cell to choose.</p>'
    )


def image(found: re.Match[str]) -> str:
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

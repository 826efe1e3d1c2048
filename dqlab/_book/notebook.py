"""The cells of a chapter as readers get them: plain Markdown, and code folded where the page folds it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from .markdown import FOLDED, Converter

Json = dict[str, Any]
LABEL_ID = "label-{}"  # the prefix keeps it apart from the ids that the sources have
QUESTION = re.compile(r"\bdq\.\w+\.predict\(")
MARK = "dqlab"  # the id of the cell that only editions have
START = """\
# Is dqlab installed here?
try:
    import dqlab, myst_nb
except ImportError:
    print('dqlab is not installed here. In the folder of the project, run: pip install ".[book]"')"""

ASK = '''\
# Predict, then run. In JupyterLab the next results wait until an answer is chosen.
from IPython.display import HTML, display
unanswered = ".jp-CodeCell:has(.dq-predict):not(:has(.dq-predict input:checked))"
result = " + .jp-CodeCell:not(:has(.dq-predict))"
results = ", ".join(unanswered + result * distance for distance in range(1, 7))
display(HTML(f"""<style>:is({results}) .jp-OutputArea-child {{display: none}}
{unanswered}{result} .jp-OutputArea::before {{content: "The result appears when you have chosen an answer above."}}</style>"""))
'''


def convert_chapter(notebook: Json, converter: Converter, note: str) -> Json:
    """Return a chapter without outputs, with `note` at the end of its first cell."""
    cells: list[Json] = []
    for cell in notebook["cells"]:
        cells += convert_text_cell(cell, converter) if cell["cell_type"] == "markdown" else [convert_code_cell(cell)]
    cells[0]["source"] += f"\n\n{note}"
    cells.insert(1, convert_code_cell({"id": MARK, "source": START, "metadata": {}}))
    metadata = {key: value for key, value in notebook["metadata"].items() if key in ("kernelspec", "language_info")}
    return {"cells": cells, "metadata": metadata, "nbformat": 4, "nbformat_minor": 5}


def convert_text_cell(cell: Json, converter: Converter) -> Iterator[Json]:
    """Yield the cells that replace a Markdown cell. A label becomes an id, which links can scroll to."""
    for at, (text, label, metadata) in enumerate(converter.split_cell("".join(cell["source"]))):
        name = LABEL_ID.format(label) if label else f"{cell['id']}-{at}" if at else cell["id"]
        yield {"cell_type": "markdown", "id": name, "metadata": metadata, "source": text}


def convert_code_cell(cell: Json) -> Json:
    """Drop the outputs, and fold the code if the page folds it or if it holds the answer to a prediction."""
    source, tags = "".join(cell["source"]), set(cell["metadata"].get("tags", []))
    question = QUESTION.search(source)
    metadata: Json = {"tags": ["raises-exception"]} if "raises-exception" in tags else {}
    if question or tags & {"hide-input", "hide-cell", "remove-input", "remove-cell"}:
        metadata |= FOLDED
    empty: Json = {"cell_type": "code", "execution_count": None, "outputs": []}
    return {**empty, "id": cell["id"], "metadata": metadata, "source": ASK + source if question else source}

"""Blank cells for links to land on.

JupyterLab follows ``#cell-id=...`` by focusing the cell's editor, which is hidden only once the cell is rendered.
In a notebook that the link has just opened, the focus often comes first. The cell then enters edit mode and can stay
unrendered. So a link points to a cell that has nothing to read, directly above the text.
"""

from __future__ import annotations

from collections.abc import Iterable

from .notebook import LABEL_ID, Json
from .sections import is_collapsed

ANCHOR = "<!-- Links lead here. -->"


def add_anchors(notebook: Json, labels: Iterable[str]) -> Json:
    """Return the notebook with the id of each of these labels moved to a blank cell."""
    ids = {LABEL_ID.format(label) for label in labels}
    cells: list[Json] = []
    for cell in notebook["cells"]:
        cells += split_target(cell) if cell["id"] in ids else [cell]
    return notebook | {"cells": cells}


def split_target(cell: Json) -> list[Json]:
    """Put an anchor above a cell's text, but below its heading: a folded solution hides all up to the next heading."""
    label = cell["id"].removeprefix(LABEL_ID.format(""))
    source = "".join(cell["source"])
    anchor = cell | {"metadata": {}, "source": ANCHOR}
    text = cell | {"id": f"text-{label}"}
    if not source.startswith("#") or is_collapsed(cell):
        return [anchor, text]
    heading, _, body = source.partition("\n")
    cells = [cell | {"id": f"title-{label}", "source": heading}, anchor]
    if body:
        cells.append(text | {"source": body.lstrip("\n")})
    return cells

"""Hints and solutions as collapsed sections, which stay folded when all cells are run.

JupyterLab and Colab both hide every cell up to the next heading of the same or a higher level.
"""

from __future__ import annotations

import re

from .markdown import COLLAPSED, HEADING
from .notebook import Json

CLOSING = re.compile(r"#{1,5} ")


def mark_sections(notebook: Json) -> Json:
    """Return the notebook with each collapsed section ended after its one cell of text, and marked for Colab."""
    cells: list[Json] = []
    for cell in notebook["cells"]:
        follows_section = len(cells) >= 2 and is_collapsed(cells[-2])
        if follows_section and not ends_section(cell):
            name = f"{cells[-1]['id']}-end"
            cells.append({"cell_type": "markdown", "id": name, "metadata": {}, "source": HEADING.format("Continued")})
        if is_collapsed(cell):
            cell = cell | {"metadata": cell["metadata"] | {"id": cell["id"]}}
        cells.append(cell)
    colab = {"collapsed_sections": [cell["id"] for cell in cells if is_collapsed(cell)]}
    return notebook | {"cells": cells, "metadata": notebook["metadata"] | {"colab": colab}}


def is_collapsed(cell: Json) -> bool:
    return COLLAPSED in cell["metadata"]


def ends_section(cell: Json) -> bool:
    return cell["cell_type"] == "markdown" and bool(CLOSING.match(cell["source"]))

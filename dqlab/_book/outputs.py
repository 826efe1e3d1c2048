"""Read the chapters' stored outputs.

`make freeze` writes one file per chapter. Its list `cells` has the outputs of each code cell, and a digest of its code.
These digests are the file's key. The library is no part of it: `make test` finds outputs that the library has outdated.
"""

from __future__ import annotations

import ast
import hashlib
import json
import re
from collections.abc import Iterator
from pathlib import Path

from .notebook import GLUED, Json

STORED = "book/_outputs"
EXECUTED = "_build/executed"  # what `make book` has executed; a build changes no file that git tracks
EXECUTION_TAGS = {"raises-exception", "skip-execution"}


def list_code_cells(notebook: Json) -> list[Json]:
    return [cell for cell in notebook["cells"] if cell["cell_type"] == "code"]


def digest_code(cell: Json) -> str:
    """Digest a cell's code, and the tags that change how it runs."""
    tags = sorted(EXECUTION_TAGS.intersection(cell["metadata"].get("tags", [])))
    content = json.dumps(["".join(cell["source"]), tags])
    return hashlib.blake2b(content.encode(), digest_size=8).hexdigest()


def locate_outputs(root: Path, chapter: str, folder: str = STORED) -> Path:
    """Return the file for the outputs of a chapter, such as ``differential/lattices.ipynb``."""
    return (root / folder / chapter).with_suffix(".json")


def read_file(file: Path) -> Json:
    """Return the content of a file of outputs. A missing or damaged file has no cells, so its chapter is executed."""
    try:
        return {"cells": []} | json.loads(file.read_bytes())
    except (FileNotFoundError, ValueError, TypeError):
        return {"cells": []}


def read_cells(file: Path) -> list[Json]:
    return read_file(file)["cells"]


def find_outputs(root: Path, chapter: str) -> Path | None:
    """Return the newest file with the outputs of the chapter's present code, if there is one."""
    notebook = json.loads((root / "book" / chapter).read_bytes())
    key = [digest_code(cell) for cell in list_code_cells(notebook)]
    files = [locate_outputs(root, chapter, folder) for folder in (STORED, EXECUTED)]
    current = [file for file in files if file.is_file() and [cell["code"] for cell in read_cells(file)] == key]
    return max(current, key=lambda file: file.stat().st_mtime_ns, default=None)


def map_outputs(notebook: Json, file: Path) -> dict[str, list[Json]]:
    """Return the outputs in a file from `find_outputs` by the ids of the notebook's cells."""
    pairs = zip(list_code_cells(notebook), read_cells(file), strict=True)
    return {cell["id"]: stored["outputs"] for cell, stored in pairs}


def read_values(file: Path, text: str) -> dict[str, str]:
    """Return what each `glue:text` role in a chapter's text shows, by the role's content."""
    glued = dict(list_glued(file))
    values = {}
    for content in re.findall(r"\{glue:text\}`([^`]+)`", text):
        name, _, spec = content.partition(":")
        if name in glued:
            values[content] = format_value(glued[name], spec)
    return values


def list_glued(file: Path) -> Iterator[tuple[str, str]]:
    for cell in read_cells(file):
        for output in cell["outputs"]:
            if GLUED in output.get("data", {}):
                yield output["metadata"]["scrapbook"]["name"], output["data"][GLUED]


def format_value(representation: str, spec: str) -> str:
    """Format a glued value as its page does.

    >>> format_value("'3 bits'", ""), format_value("0.126", ".2f"), format_value("1200.0", ",d")
    ('3 bits', '0.13', '1,200')
    """
    try:
        value = ast.literal_eval(representation)
    except (SyntaxError, ValueError):
        value = representation
    if spec.endswith("d"):
        return format(int(value), spec)
    if spec.lower().endswith(("e", "f", "g", "%")):
        return format(float(value), spec)
    return format(value, spec)

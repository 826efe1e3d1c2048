"""Executed chapters, kept until something that they show has changed: their own code, or code of dqlab that it reaches.

A chapter's outputs lie in ``_build/executed/<chapter>/<key>.ipynb``. The last few states of every chapter stay, so that going
back to an older state (another branch, an edit that was undone) executes nothing.
"""

from __future__ import annotations

import functools
import hashlib
import json
import os
import platform
import re
import sys
from importlib.metadata import PackageNotFoundError, requires, version
from pathlib import Path

import joblib
import nbformat
from nbformat import NotebookNode

from dqlab._provenance.sources import reached

ROOT = Path(__file__).resolve().parents[2]
STATES = 3  # of every chapter


def name(path: Path) -> str:
    """A chapter as the output calls it, such as ``differential/lattices``."""
    return path.resolve().relative_to(ROOT / "book").with_suffix("").as_posix()


def folder(path: Path) -> Path:
    return ROOT / "_build" / "executed" / name(path)


def read(path: Path) -> NotebookNode:
    return nbformat.read(path, as_version=4)


def key(notebook: NotebookNode) -> str:
    """A digest of all that a chapter's outputs depend on; text and tags that only change its page are no part of it."""
    cells = [cell for cell in notebook.cells if cell.cell_type == "code"]
    allowed = [sorted({"raises-exception", "skip-execution"} & set(cell.metadata.get("tags", []))) for cell in cells]
    code = [cell.source for cell in cells]
    library = digest_library("\n".join(code))
    surroundings = [sys.version_info[:2], os.environ.get("DQLAB_DATA") is not None, packages()]
    parts = json.dumps([code, allowed, library, surroundings])
    return hashlib.blake2b(parts.encode(), digest_size=12).hexdigest()


@functools.cache  # the search takes half a second, and a build asks for each chapter's key several times
def digest_library(code: str) -> dict[str, str]:
    """Digests of the parts of dqlab that this code reaches."""
    try:
        return reached(code)
    except SyntaxError:  # executing the chapter says where
        return {}


def packages() -> dict[str, str]:
    """The versions of the packages that dqlab itself needs."""
    found = {}
    for line in requires("dqlab") or []:
        package = re.split(r"[^\w.-]", line)[0]
        if "extra ==" not in line:
            try:
                found[package] = version(package)
            except PackageNotFoundError:
                pass
    return found


def is_chapter(path: Path) -> bool:
    """Whether a page is executed: a student's notebook has no answers yet."""
    return path.suffix == ".ipynb" and "coursework" not in path.parts


def find(path: Path) -> Path | None:
    """The file with the outputs of a chapter as it stands; None where it has to be executed first."""
    if not folder(path).is_dir():
        return None
    file = folder(path) / f"{key(read(path))}.ipynb"
    return file if file.is_file() else None


def load(path: Path, file: Path) -> NotebookNode:
    """A chapter with the outputs that `find` found."""
    os.utime(file)  # the states that are asked for are the ones that stay
    notebook, executed = read(path), read(file)
    ran = iter(cell for cell in executed.cells if cell.cell_type == "code")
    for cell in notebook.cells:
        if cell.cell_type == "code":
            result = next(ran)
            cell.outputs, cell.execution_count = result.outputs, result.execution_count
    notebook.metadata.language_info = executed.metadata.get("language_info", {})
    return notebook


def save(path: Path, executed: NotebookNode) -> None:
    """Keep an executed chapter with the kind of machine that it ran on, and of its older states the last few."""
    executed.metadata["machine"] = f"{platform.system()} on {platform.machine()}, {joblib.cpu_count()} cores"
    file = folder(path) / f"{key(executed)}.ipynb"
    file.parent.mkdir(parents=True, exist_ok=True)
    part = file.with_suffix(".part")
    nbformat.write(executed, part)
    part.replace(file)
    states = sorted(file.parent.glob("*.ipynb"), key=lambda one: one.stat().st_mtime, reverse=True)
    for old in states[STATES:]:
        old.unlink(missing_ok=True)

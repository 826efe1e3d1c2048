"""The cell of every handed-out notebook that installs dqlab and otter-grader where they are missing.

It is plain Python, because the grader removes shell commands and remarks on them. otter-grader is installed without its
dependencies, which would replace Colab's ipywidgets; the cell lists those that the visible tests import.
"""

import json
import re
from pathlib import Path

import nbformat
import yaml

ID = "page-install"
SOURCE = """\
# Run this cell first. It installs what is missing on Colab or a hub.
def _install(address):
    import importlib.util
    import subprocess
    import sys

    def is_missing(name):
        return not getattr(importlib.util.find_spec(name), "origin", None)

    steps = []
    if is_missing("dqlab"):
        if not address:
            raise RuntimeError(
                "dqlab is not installed. On your own computer, choose the kernel .venv. "
                "Elsewhere, ask your instructor for the address of the course's git "
                "repository, and put it between the quotes in this cell's last line."
            )
        steps.append([f"git+{address}"])
    if is_missing("otter"):
        needs = "dill fica ipylab jupytext nbconvert python-frontmatter requests wrapt"
        steps += [needs.split(), ["--no-deps", "otter-grader>=7,<8"]]
    for step in steps:
        print("Installing", *step, flush=True)
        command = [sys.executable, "-m", "pip", "install", "--quiet", *step]
        done = subprocess.run(command, input="", capture_output=True, text=True)
        if done.returncode:
            raise RuntimeError(f"The installation failed:\\n{done.stderr}")
    if steps:
        importlib.invalidate_caches()
        print("Done. If an import fails below, restart the kernel and run again.")


_install(address="")"""
_CALL = re.compile(r'^_install\(address="[^"\n]*"\)$', re.MULTILINE)


def insert(notebook: nbformat.NotebookNode) -> None:
    """Put the cell before the notebook's first code cell. Its tag keeps it off the book's page."""
    code = (index for index, cell in enumerate(notebook.cells) if cell.cell_type == "code")
    cell = nbformat.v4.new_code_cell(SOURCE, id=ID, metadata={"tags": ["remove-cell"]})
    notebook.cells.insert(next(code, len(notebook.cells)), cell)


def format_source(address: str) -> str:
    """The cell's code for a git URL, which may end in ``@revision``."""
    return _CALL.sub(lambda _: f"_install(address={json.dumps(address)})", SOURCE)


def is_unchanged(source: str) -> bool:
    """Whether code is that of the cell, with any address."""
    return _CALL.sub("", source.strip()) == _CALL.sub("", SOURCE)


def fill_address(content: bytes, address: str) -> bytes:
    """A notebook file with the address in its install cell. A file without that cell is returned as it is."""
    if f'"id": "{ID}"'.encode() not in content:
        return content
    notebook = json.loads(content)
    for cell in notebook["cells"]:
        if cell.get("id") == ID:
            cell["source"] = format_source(address).splitlines(keepends=True)
    return (json.dumps(notebook, indent=1, ensure_ascii=False) + "\n").encode()


def read_address(root: Path) -> str:
    """The repository and branch that `_config.yml` names, as pip takes them; "" if it names none."""
    path = root / "_config.yml"
    if not path.is_file():
        return ""
    try:
        repository = (yaml.safe_load(path.read_text(encoding="utf8")) or {}).get("repository") or {}
        url = (repository.get("url") or "").rstrip("/")
    except (yaml.YAMLError, AttributeError):
        raise ValueError(f'{path}: expected YAML with repository: {{url: "https://...", branch: main}}') from None
    branch = repository.get("branch")
    return f"{url}@{branch}" if url and branch else url

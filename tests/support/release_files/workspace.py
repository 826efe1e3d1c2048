"""A part of the folder of `make lab`, with its manifest: one notebook was only opened, and the other edited."""

import shutil
import tempfile
from pathlib import Path

import nbformat

from dqlab._book.contents import CONTENTS, WORKBENCH

from ..book import ROOT, script

OPENED = CONTENTS
EDITED = WORKBENCH


def write_workspace(folder: Path) -> None:
    workspace = script("workspace")
    with tempfile.TemporaryDirectory() as scratch:
        workspace.update_workspace(ROOT, Path(scratch))
        for name in (workspace.MANIFEST, OPENED, EDITED):
            shutil.copy(Path(scratch, name), folder)
    for name in (OPENED, EDITED):
        notebook = nbformat.read(folder / name, 4)
        notebook.metadata.kernelspec.display_name = "Python 3 (ipykernel)"
        notebook.metadata.language_info = {"name": "python", "version": "3.12.1"}
        if name == EDITED:
            notebook.cells[0].source += "  # mine"
        nbformat.write(notebook, folder / name)  # as Jupyter Server does

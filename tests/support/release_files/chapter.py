"""An instructor's own chapter, with the outputs that ``make freeze`` stores for it."""

import sys
from pathlib import Path
from unittest.mock import patch

import nbclient
import nbformat

from dqlab._book import outputs

NAME = "ours/mean.ipynb"
TEXT = "# The mean\n\nIt is {glue:text}`mean:.2f`."
CODE = ["print('η =', 2**-2)", "from myst_nb import glue\n\nglue('mean', 2 / 3, display=False)"]
EXTENSIONS = Path(__file__).resolve().parents[3] / "book" / "_ext"


def write_chapter(folder: Path) -> None:
    sys.path.insert(0, str(EXTENSIONS))
    import frozen

    cells = [nbformat.v4.new_markdown_cell(TEXT), *map(nbformat.v4.new_code_cell, CODE)]
    notebook = nbformat.v4.new_notebook(cells=cells)
    path = folder / "book" / NAME
    path.parent.mkdir(parents=True)
    nbformat.write(notebook, path)
    with patch.object(frozen, "ROOT", folder.resolve()):
        frozen.save(path, nbclient.execute(notebook), outputs.STORED)

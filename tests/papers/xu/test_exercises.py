"""The solutions of the exercises in Part IV print what the text says."""

import contextlib
import io
import re

import nbformat
import numpy as np

import dqlab as dq
from dqlab.experiments import xu
from dqlab.theory import xu as theory
from tests.conftest import ROOT


def solutions():
    """Code of the exercises' solutions, and the output that the text names after it in backquotes."""
    for path in sorted((ROOT / "book" / "adaptive").glob("*.ipynb")):
        for cell in nbformat.read(path, as_version=4).cells:
            for code, said in re.findall(
                r"```python\n((?:(?!```).)*)```\n+(?:It )?prints ((?:`[^`]+`(?: and )?)+)", cell.source, re.S
            ):
                yield code, re.findall(r"`([^`]+)`", said)


def test_solutions_print_what_the_text_says():
    """Those that need nothing of their chapter but its imports."""
    imports = {"np": np, "dq": dq, "dqq": dq.quantizers, "theory": theory, "xu": xu}
    ran = 0
    for code, said in solutions():
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            try:
                exec(code, dict(imports))
            except NameError:  # it goes on with the chapter's own data
                continue
        assert printed.getvalue().split("\n")[:-1] == said, code
        ran += 1
    assert ran >= 5

"""The solutions of the exercises in Part IV print the results that their text discusses."""

import contextlib
import io
import re

import nbformat
import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import xu
from dqlab.theory import xu as theory
from tests.conftest import ROOT

# The numbers that every self-contained solution prints, in the order of the files.
EXPECTED = [
    [5.5],
    [0.1350468966, 0.1282385965],
    [0.48, 0.0, 2.65, -1.6, 0.53, -0.04, 2.15, -1.27],
    [19492, 42],
    [0.5, 0.436, 0.42, 0.8, 0.294, 0.232, 1, 0.267, 0.152, 1.2, 0.285, 0.097, 1.5, 0.378, 0.047, 2.5, 1.01, 0.003],
    [0.75, 1.06],
]


def solutions():
    """The code of the exercises' solutions, each with the names that its chapter defines from scratch."""
    for path in sorted((ROOT / "book" / "adaptive").glob("*.ipynb")):
        cells = nbformat.read(path, as_version=4).cells
        names = {"plot": lambda *args, **kwargs: None}
        for cell in cells:
            if "from-scratch" in cell.metadata.get("tags", []):
                exec(cell.source, names)
        text = "\n".join(cell.source for cell in cells)
        for solution in re.findall(r":::\{solution\}.*?\n:::(?:\n|$)", text, re.S):
            for code in re.findall(r"```python\n(.*?)```", solution, re.S):
                yield code, names


def test_solutions_print_their_results():
    """Those that need nothing of their chapter but its imports and its cells from scratch."""
    imports = {"np": np, "dq": dq, "dqq": dq.quantizers, "theory": theory, "xu": xu}
    found = []
    for code, names in solutions():
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            try:
                exec(code, imports | names)
            except NameError:  # it goes on with the chapter's own data
                continue
        if not printed.getvalue():  # it defines a function, which tests/book/test_lessons.py checks
            continue
        found.append([float(number) for number in re.findall(r"-?\d+\.?\d*", printed.getvalue())])
    assert found == [pytest.approx(numbers) for numbers in EXPECTED]

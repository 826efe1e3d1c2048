"""Pandoc reads the readers' notebooks, and `book/exercises.lua` makes a sheet of their exercises."""

import json
import re
import shutil
import subprocess

import pytest

from dqlab._book.copies import Copy
from dqlab._book.sources import Sources
from tests.conftest import ROOT
from tests.support.book import CHAPTERS
from tests.support.sampling import sample_cases

needs_pandoc = pytest.mark.skipif(not shutil.which("pandoc"), reason="needs pandoc")
NAMES = [path.relative_to(ROOT / "book").as_posix() for path in CHAPTERS]
EXAMPLE = "today/local-steps.ipynb"  # that of the instructors' guide


@pytest.fixture(scope="module")
def sources():
    return Sources(ROOT)


def convert_exercises(notebook, *options):
    command = ["pandoc", "-f", "ipynb", "-t", "latex", "--wrap=none", "--lua-filter", ROOT / "book" / "exercises.lua"]
    return subprocess.run([*command, *options], input=notebook, capture_output=True, check=True).stdout.decode()


def test_no_output_lacks_the_count_that_pandoc_requires(sources):
    cells = json.loads(Copy(sources, EXAMPLE, []).convert())["cells"]
    outputs = [output for cell in cells for output in cell.get("outputs", [])]
    assert any("data" in output for output in outputs)
    assert [output for output in outputs if output.get("execution_count", 0) is None] == []


@needs_pandoc
@pytest.mark.parametrize("name", sample_cases(NAMES, start=NAMES.index(EXAMPLE)))
def test_the_sheet_has_every_exercise_and_solutions_only_on_request(sources, name):
    count = (ROOT / "book" / name).read_text("utf8").count("{exercise}")
    notebook = Copy(sources, name, NAMES).convert()
    sheet = convert_exercises(notebook)
    assert re.findall(r"section\{(?:\\texorpdfstring\{)?(\w+)", sheet) == ["Exercise"] * count
    answered = convert_exercises(notebook, "-M", "solutions")
    assert answered.count("section{Solution to Exercise") == count
    assert re.findall(r"\\\[\\begin\{equation|\.ipynb|@title", answered) == []


@needs_pandoc
@pytest.mark.parametrize("name", [EXAMPLE, pytest.param("precision/gain-and-shape.ipynb", id="after a hint")])
def test_the_sheet_has_the_code_to_complete(sources, name):
    sheet = convert_exercises(Copy(sources, name, []).convert())
    assert "NotImplementedError" in sheet

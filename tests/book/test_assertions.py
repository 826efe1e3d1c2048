"""Folded assertions print a note in a reader's copy, so that a changed seed does not stop Run All."""

import ast
import json
from types import SimpleNamespace

import pytest
from nbformat.v4 import new_code_cell, new_notebook

from dqlab._book.assertions import DEFINITION, GUARD, list_assertions, relax_assertions
from dqlab._book.notebook import ASK, MARK, convert_chapter, convert_code_cell
from dqlab._book.outputs import list_code_cells
from tests.support.book import CHAPTERS

DRAWING = """\
def draw():
    for limit in (1, 2):
        assert (
            seed < limit
        ), "too large"
    return "figure"
assert seed == 0  # as in the text
figure = draw()"""


def run_copy(source, tags, namespace):
    cell = {"id": "cell", "source": source, "metadata": {"tags": tags}}
    exec(convert_code_cell(cell, [])["source"], namespace)


@pytest.fixture
def namespace():
    """The variables after the copy of a chapter whose first code is not folded."""
    cells = [new_code_cell("seed = 0"), new_code_cell("assert seed == 0", metadata={"tags": ["hide-cell"]})]
    namespace = {}
    for cell in convert_chapter(new_notebook(cells=cells), None, "", {})["cells"]:
        if cell["id"] != MARK:
            exec(cell["source"], namespace)
    return namespace


def test_a_cell_finishes_with_one_note_whenever_its_assertions_fail(namespace, capsys, monkeypatch):
    shell = SimpleNamespace(execution_count=0)
    monkeypatch.setattr("IPython.get_ipython", lambda: shell)
    for seed, notes in [(0, 0), (5, 1), (5, 1), (0, 0)]:
        shell.execution_count += 1
        namespace["seed"] = seed
        run_copy(DRAWING, ["hide-input"], namespace)
        assert namespace.pop("figure") == "figure"
        assert capsys.readouterr().out.count("original seeds") == notes


@pytest.mark.parametrize(
    ("source", "tags", "error"),
    [
        ("assert seed", [], AssertionError),
        ("assert seed", ["hide-cell", "exercise-test"], AssertionError),
        ("assert seed", ["hide-cell", "raises-exception"], AssertionError),
        ("try:\n    assert seed\nexcept AssertionError:\n    raise KeyError", ["hide-cell"], KeyError),
        ("assert undefined", ["hide-cell"], NameError),
    ],
)
def test_other_failures_still_raise(source, tags, error, namespace):
    with pytest.raises(error):
        run_copy(source, tags, namespace)


@pytest.mark.parametrize("source", ["%time x = 1", "if x: assert y", "'''\nassert x\n'''"])
def test_code_that_cannot_be_guarded_is_unchanged(source):
    assert relax_assertions(source, set()) == source


def test_the_code_that_copies_add_overwrites_no_variable_of_a_chapter():
    added = {}
    exec(DEFINITION + ASK, added)
    assert {name for name in added if not name.startswith("_")} == {"contextlib", "IPython", "HTML", "display"}


class RemoveGuards(ast.NodeTransformer):
    def visit_With(self, node):
        return node.body if ast.unparse(node).startswith(GUARD) else self.generic_visit(node)


def test_the_chapters_get_a_guard_per_assertion_and_no_other_change():
    for path in CHAPTERS:
        cells = list_code_cells(json.loads(path.read_bytes()))
        for cell in cells:
            source = "".join(cell["source"])
            if "assert" not in source or "exercise-test" in cell["metadata"].get("tags", []):
                continue
            copy = convert_code_cell(cell, [])["source"]
            assert copy.count(GUARD) == len(list_assertions(source)), (path, cell["id"])
            assert ast.dump(RemoveGuards().visit(ast.parse(copy))) == ast.dump(ast.parse(source)), (path, cell["id"])

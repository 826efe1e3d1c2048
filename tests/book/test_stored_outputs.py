"""The stored outputs are reproducible, and nbval notices when the chapter or the library no longer gives them."""

import re

import frozen
import nbformat
import pandas as pd
import pytest

import dqlab as dq
from dqlab._book.outputs import STORED, list_code_cells, map_outputs
from tests.conftest import ROOT
from tests.support.book import CHAPTERS
from tests.support.stored_outputs import compare_outputs, compare_texts
from tests.support.versions import AFFECT_OUTPUTS, read_lock


def display(shown):
    return [{"output_type": "display_data", "data": shown._repr_mimebundle_()}]


def test_every_chapter_has_one_file_without_paths_times_or_missing_data():
    files = sorted((ROOT / STORED).rglob("*.json"))
    assert [ROOT / "book" / file.relative_to(ROOT / STORED).with_suffix(".ipynb") for file in files] == sorted(CHAPTERS)
    unwanted = (
        rf"{re.escape(str(ROOT))}/|site-packages|ipykernel_| at 0x|\d\dT\d\d:\d\d|model_id|is not on this computer"
    )
    for file in files:
        assert not re.findall(unwanted, file.read_text("utf8")), file


@pytest.mark.parametrize(
    ("stored", "fresh"),
    [
        ("0.052", "0.051"),
        ("1", "0.9999"),
        ("−0.00", "0.00"),
        ("2e-16", "0"),
        ("[1.  2.]", "[1. 2.]"),
        ("1.0e5", "9.9e4"),
    ],
)
def test_rounding_is_no_difference(stored, fresh):
    assert not compare_texts(stored, fresh)


@pytest.mark.parametrize(
    ("stored", "fresh"),
    [("0.052", "0.054"), ("0.1", "0.13"), ("64 bits", "65 bits"), ("9,000,000", "9,000,001"), ("1e-9", "1e-8")]
    + [("0.5", "−0.5"), ("0.5", "nan"), ("yes", "no"), ("1 2", "1 2 3")],
)
def test_another_result_is_a_difference(stored, fresh):
    assert compare_texts(stored, fresh)


@pytest.mark.parametrize(
    ("stored", "fresh", "close"),
    [
        ("115", "117", [True]),
        ("100 and -2.00", "105 and -1.90", [True, True]),
        ("100 and 2.00", "101 and 2.11", [True, False]),
        ("1,000 steps", "990 rounds", [True, False]),
        ("0", "1", [False]),
        ("EF21", "EF22", [False]),
    ],
)
def test_only_numbers_within_five_percent_are_close(stored, fresh, close):
    assert [difference.is_close for difference in compare_texts(stored, fresh)] == close


def test_the_outputs_that_a_chapter_keeps_are_the_stored_ones():
    for path in CHAPTERS:
        notebook = frozen.read(path)
        stored = map_outputs(notebook, frozen.locate(path))
        for cell in list_code_cells(notebook):
            assert cell.outputs in ([], stored[cell.id]), f"{path.name}, cell {cell.id}: run make freeze"


def test_a_table_in_a_later_frame_of_a_control_is_compared(monkeypatch):
    monkeypatch.setenv("DQLAB_BOOK", "1")

    def show_powers(base):
        return display(
            dq.explore.explore(
                lambda n: pd.DataFrame({"x": [base**n]}), "A table with one power of the base.", n=[0, 2]
            )
        )

    (difference,) = compare_outputs(show_powers(2), show_powers(3))
    assert "'4' is now '9'" in difference.change
    assert not compare_outputs(show_powers(2), show_powers(3), ["machine-dependent"])
    assert compare_outputs(show_powers(2), [], ["machine-dependent"])


def test_the_words_of_a_figure_are_compared_but_not_its_svg():
    def show_line(end, caption):
        figure, axes = dq.figures.canvas()
        axes.plot([0, end])
        return display(dq.figures.show(figure, "A straight line that rises.", caption=caption))

    assert not compare_outputs(show_line(1, "It rises."), show_line(50, "It rises."))
    assert compare_outputs(show_line(1, "It rises."), show_line(1, "It falls."))


def plant_versions(folder, **changed):
    """Return a folder for PYTHONPATH, with which the packages report the locked versions, except the changed ones."""
    versions = read_lock() | changed
    for name in AFFECT_OUTPUTS:
        record = folder / f"{name.replace('-', '_')}.dist-info"
        record.mkdir(exist_ok=True)
        (record / "METADATA").write_text(f"Name: {name}\nVersion: {versions[name]}\n")
    return folder


def test_nbval_catches_a_wrong_library_and_a_stale_key(checkout):
    """A short notebook without assertions stands in for the chapter, so only the stored outputs can fail it."""
    chapter = "book/differential/lattices.ipynb"
    freeze = f"make freeze ONLY={chapter}"
    nbval = f'STRICT=1 PYTHONPATH="$PWD" .venv/bin/python -m pytest --nbval-lax --nbval-current-env {chapter}'
    code = {
        "setup": "from myst_nb import glue\nfrom dqlab.theory import lin\nprint('ready')",
        "printed": "print(f'{lin.dq_gd_linear_threshold(4.0):.2f} bits')",
        "glued": "glue('rate', float(lin.dq_gd_linear_threshold(8.0)), display=False)",
    }
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(code[name], id=name) for name in code])
    nbformat.write(notebook, checkout / chapter)
    said = checkout.run(nbval, status=1)
    for words in ("1 failed, 2 passed", "cell setup", "code has changed", freeze):
        assert words in said

    checkout.run(freeze)
    theory = checkout / "dqlab/theory/lin/gradient_descent.py"
    theory.write_text(theory.read_text("utf8").replace("log2(", "log("), "utf8")
    said = checkout.run(nbval, status=1)
    for words in ("2 failed, 1 passed", "cell printed", "'2.00' is now '1.39'", "glued value rate", freeze):
        assert words in said


def test_close_numbers_and_outputs_of_other_versions_fail_only_a_strict_run(checkout, tmp_path):
    chapter = "book/differential/lattices.ipynb"
    code = {
        "setup": "import os\nplanted = 'PLANTED' in os.environ",
        "rounded": "print(0.139 if planted else 0.138)",
        "count": "print(117 if planted else 115)",
        "far": "print('117 122' if planted else '115 115')",
        "word": "print('diverges' if planted else 'converges')",
        "assertion": "assert not planted",
        "exception": "ratio = 1 / (not planted)",
    }
    metadata = {"tags": ["keep_output", "nbval-check-output"]}  # an instructor's chapter may still have nbval's tag
    cells = [nbformat.v4.new_code_cell(code[name], id=name, metadata=metadata) for name in code]
    nbformat.write(nbformat.v4.new_notebook(cells=cells), checkout / chapter)
    checkout.run(f"make freeze ONLY={chapter}")
    nbval = f'PLANTED=1 PYTHONPATH="{plant_versions(tmp_path)}" .venv/bin/pytest --nbval-lax {chapter}'
    lenient = f"STRICT= .venv/bin/python -m tests.support.stages 'notebooks={nbval} -n 1'"

    summary = checkout.run(lenient, status=1).split("== summary")[1]
    assert re.findall(r"FAILED .*Cell (\d)", summary) == ["3", "4", "5", "6"]
    assert re.findall("CLOSE (.*)", summary) == [f"{chapter}, cell count: printed text: '115' is now '117'"]
    assert "VERSIONS" not in summary

    plant_versions(tmp_path, pandas="99.0")
    summary = checkout.run(lenient, status=1).split("== summary")[1]
    assert re.findall(r"FAILED .*Cell (\d)", summary) == ["5", "6"]
    assert re.findall(r"CHANGED .*, cell (\w+)", summary) == ["far", "word"]
    assert f"requirements.lock: pandas 99.0 (locked: {read_lock()['pandas']})\n" in summary

    said = checkout.run(f"STRICT=1 {nbval} -p no:xdist", status=1)  # conda's environment has no xdist
    assert re.findall(r"FAILED .*Cell (\d)", said) == ["2", "3", "4", "5", "6"]

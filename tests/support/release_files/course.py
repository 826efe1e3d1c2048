"""What a course stores: a student's notebook, folders of grades with manual marks, and a leaderboard."""

import contextlib
import csv
import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

import nbformat

from dqlab.coursework.challenge import baselines, processes, scoring
from dqlab.grading import assignments, grade, leaderboard
from dqlab.grading.handing_out import masters

from .. import stand_ins
from ..challenge import _short
from ..tiny import tiny

STARTER = Path(__file__).parents[3] / "book" / "coursework" / "my_quantizer.py"
ROSTER = "student_id,name\nada,Ada Example\n"
CANVAS = """\
Student,ID,SIS User ID,SIS Login ID,Section,Week 3 (7),Assignment 9 (8)
    Points Possible,,,,,14.00,7.00
"Example, Ada",1201,0071,ada,A,,1.00
"""
COMMENT = "Right idea, but “why” is missing"
TEAM = "Team 1_1_assignsubmission_file_"
CUBE = "def cube(x):\n    return square(x) * x"


def write_master(root: Path, change: dict[str, str] | None = None) -> Path:
    """The tiny master in a project folder. It is not stored: no notebook of the public copy may hold a solution."""
    path = root / "book" / "coursework" / "masters" / "tiny.ipynb"
    path.parent.mkdir(parents=True)
    nbformat.write(tiny(change), path)
    return path


def answer_notebook(master: Path) -> Any:
    """The notebook that was handed out, with one student's answers."""
    notebook = nbformat.reads(assignments.products(masters.read(master))["book/coursework/tiny.ipynb"].decode(), 4)
    for cell in notebook.cells:
        cell.source = cell.source.replace("your-id", "ada")
        if cell.id == "q1-answer":
            cell.source = "def square(x):\n    return x * x"
        elif cell.id == "q2-answer":
            cell.source = "A square is a product of two equal factors."
    return notebook


def grade_folder(folder: Path, root: Path, **options: Any) -> None:
    roster = folder / "roster.csv"
    grade.grade(folder / "submissions", folder / "out", root, "tiny", roster, jobs=1, progress=False, **options)


def read_rows(path: Path) -> dict[str, dict[str, str]]:
    """The rows of a table of grades or scores, by student."""
    with path.open(encoding="utf-8-sig", newline="") as file:
        return {row["student"]: row for row in csv.DictReader(file)}


def write_grades(folder: Path, roster: str = ROSTER, path: str = "ada.ipynb", **options: Any) -> None:
    """A student's notebook, and a folder of grades with manual marks."""
    notebook = folder / "submissions" / path
    notebook.parent.mkdir(parents=True)
    (folder / "roster.csv").write_text(roster, encoding="utf8")
    with tempfile.TemporaryDirectory() as root:
        nbformat.write(answer_notebook(write_master(Path(root))), notebook)
        grade_folder(folder, Path(root), **options)
        manual = folder / "out" / "manual.csv"
        filled = manual.read_text(encoding="utf8").replace(",q2,,", f',q2,2.5,"{COMMENT}"')
        manual.write_text(filled, encoding="utf8")
        grade_folder(folder, Path(root))
    shutil.rmtree(folder / "out" / "marking")  # megabytes of MathJax, and never read back
    assert [row["total"] for row in read_rows(folder / "out" / "grades.csv").values()] == ["5.5"]


def write_gradebook(folder: Path) -> None:
    """Grades for a platform, in a column that only the folder's record of the first run names."""
    write_grades(folder, CANVAS, column="Week 3")


def write_moodle(folder: Path) -> None:
    """Grades of a Moodle group whose members the class list does not name, with the id that its folder has."""
    write_grades(folder, path=f"{TEAM}/work.ipynb")


def write_second_tries(folder: Path) -> None:
    """Grades of a student whose last answer is right, but calls a wrong one."""
    grade_answers(folder, stand_ins.DOUBLES, CUBE)


def write_copies(folder: Path) -> None:
    """Grades of a student whose first answer is right at its check, and wrong after a later cell."""
    set_up = 'grader = coursework.grader("tiny")'  # the tiny master has none
    grade_answers(folder, f"{set_up}\n\ndef square(x):\n    return x * x", f"{stand_ins.DOUBLES}\n\n{CUBE}")


def grade_answers(folder: Path, first: str, third: str) -> None:
    """Grade a notebook with these answers to questions 1 and 3 of the assignment that has stand-ins."""
    (folder / "submissions").mkdir()
    (folder / "roster.csv").write_text(ROSTER, encoding="utf8")
    with tempfile.TemporaryDirectory() as root:
        notebook = answer_notebook(stand_ins.write_assignment(Path(root)).path)
        cells = {cell.id: cell for cell in notebook.cells}
        cells["q1-answer"].source = first
        cells["q3-answer"].source = third
        nbformat.write(notebook, folder / "submissions" / "ada.ipynb")
        grade_folder(folder, Path(root))
    shutil.rmtree(folder / "out" / "marking")  # megabytes of MathJax, and never read back


@contextlib.contextmanager
def shorten_challenge() -> Iterator[None]:
    """Short problems and a single baseline: the whole challenge takes minutes."""
    scoring.reference.cache_clear()
    try:
        with (
            mock.patch.object(scoring, "tasks", _short),
            mock.patch.object(baselines, "BASELINES", {"float32": baselines.Floats}),
        ):
            yield
    finally:
        scoring.reference.cache_clear()


def score_folder(folder: Path, secret: str | None = None) -> None:
    start = processes.fork if hasattr(os, "fork") else processes.spawn
    with shorten_challenge():
        leaderboard.board(folder / "submissions", folder / "out", secret, progress=False, start=start)


def write_leaderboard(folder: Path) -> None:
    """The scores of the challenge, with their secret."""
    (folder / "submissions").mkdir()
    shutil.copy(STARTER, folder / "submissions" / "ada.py")
    score_folder(folder, "an example")
    for suffix in ("html", "svg", "png"):  # large, and never read back
        (folder / "out" / f"leaderboard.{suffix}").unlink()

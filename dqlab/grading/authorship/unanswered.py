"""Find the manual questions that are certainly unanswered, and so get 0 without a marker.

A wrong 0 is worse than an empty answer on the marker's page: any sign that the answer is elsewhere sends the question
to the marker. Files beside the notebook are such a sign, too, except notebooks that leave the question unanswered.
"""

import ast
import itertools
import re
from collections.abc import Sequence
from typing import Any

from ..autograder import Autograder, Question
from ..handing_out import collaborators, install_cell
from ..intake import files, notebooks
from ..intake.notebooks import Cell
from . import answers, released

HANDED_OUT = re.compile(r"\w+-(text|answer|check)(-\d+)?")
"""The ids of the cells that a student's notebook starts with."""
NO_TEXT_NEEDED = "nothing to write"
"""In the text of a question whose points are for something else, such as a talk."""
PREDICTION = "**Predict first.**"
"""Opens a given cell that asks for a guess in the student's own words."""


def find_questions(cells: Sequence[Cell], autograder: Autograder, found: dict[str, list[Any]]) -> list[str]:
    """The manual questions whose placeholder is untouched, and whose answer is nowhere else in the notebook.

    `found` is as ``answers.find`` gives it.
    """
    questions = autograder.questions
    solution = notebooks.read(autograder.solution.read_bytes(), with_pictures=False)
    texts = [*(cell.source for cell in solution), *(one.prompt for one in questions)]
    known = {released.normalize(line) for text in texts for line in text.splitlines()}
    placed = list(zip(cells, answers.places(cells, questions)))
    placed = [(cell, place) for cell, place in placed if not collaborators.is_cell(cell.id, cell.source)]
    guesses = _list_guess_cells(placed)
    own = [
        (_remove_known(cell.source, known, place), cell, place) for cell, place in placed if cell.id != install_cell.ID
    ]
    own = [(text, cell, place) for text, cell, place in own if not answers.is_blank(Cell(cell.kind, text))]
    addressed = {name for text, _, _ in own for name in answers.find_mentions(text, questions)}
    addressed |= {place for _, _, place in own if place}
    own = [(text, cell, place) for text, cell, place in own if cell not in guesses]
    if any(cell.pictures for cell in cells if cell.kind != "code"):  # one photograph may hold several answers
        return []
    names = []
    for question in questions:
        if not question.manual or found.get(question.name) or NO_TEXT_NEEDED in question.prompt.casefold():
            continue
        kinds = {cell.kind for cell, place in placed if place == question.name and _is_placeholder(cell)}
        is_untouched = kinds and question.name not in addressed
        if not cells or is_untouched and not _may_be_elsewhere(question, "code" in kinds, own, questions):
            names.append(question.name)
    return names


def confirm_questions(names: Sequence[str], beside: Sequence[files.File], autograder: Autograder) -> set[str]:
    """Those of these unanswered questions that no other file of the submission, such as an earlier upload, may answer."""
    blank = set(names)
    for file in beside:
        if not blank or not file.name.lower().endswith(".ipynb"):
            return set()
        try:
            cells = notebooks.read(file.read(files.LARGEST + 1))
        except (OSError, ValueError):
            return set()
        blank &= set(find_questions(cells, autograder, answers.find(cells, autograder.questions)))
    return blank


def _list_guess_cells(placed: Sequence[tuple[Cell, str | None]]) -> list[Cell]:
    """Where the notebook has asked for text: from the cell just above each request to the next question."""
    found = []
    for index, (request, _) in enumerate(placed):
        if index and PREDICTION in request.source:
            _, below = next(itertools.groupby(placed[index:], key=lambda pair: pair[1]))
            found += [placed[index - 1][0], *(cell for cell, _ in below)]
    return found


def _remove_known(source: str, known: set[str], place: str | None) -> str:
    lines = [line for line in source.splitlines() if released.normalize(line) not in known]
    return "\n".join(line for line in lines if not released.has_line(place, line))


def _is_placeholder(cell: Cell) -> bool:
    return cell.source.strip() in ("...", answers.PLACEHOLDER)


def _may_be_elsewhere(
    question: Question, is_code: bool, own: list[tuple[str, Cell, str | None]], questions: Sequence[Question]
) -> bool:
    """Whether any of the student's own lines, given with their cells and places, may be the answer to a question."""
    index = questions.index(question)
    near = {one.name for one in questions[max(index - 1, 0) : index + 2]}
    manual = {one.name for one in questions if one.manual}
    for text, cell, place in own:
        handed_out = bool(HANDED_OUT.fullmatch(cell.id))
        if cell.kind == "code":
            # Code for the question may also have been appended to a given cell.
            stray = "-answer" not in cell.id and (is_code or _is_prose(text, cell.source)) and not _is_setup(text)
        else:
            stray = place not in manual or place in near and not handed_out
        if stray:
            return True
    return False


def _is_setup(text: str) -> bool:
    """Whether a cell's own lines only name the student."""
    return all("coursework.student(" in line for line in text.splitlines() if line.strip())


def _is_prose(own: str, whole: str) -> bool:
    """Whether the student's lines of a code cell are only comments and strings, or the cell is not Python."""
    tree = notebooks._parse(own)
    if tree is None:
        return notebooks._parse(whole) is None
    return all(isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant) for node in tree.body)

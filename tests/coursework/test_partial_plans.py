"""Students who follow a plan that sets only a part of an assignment, through a real kernel and the real grader."""

import csv
import re

import nbformat
import pytest
from nbclient import NotebookClient
from nbformat.v4 import new_code_cell, new_markdown_cell

from dqlab.grading import autograder, grade
from dqlab.grading.authorship import answers, unanswered
from dqlab.grading.intake import notebooks
from tests.conftest import ROOT
from tests.support.exports import written
from tests.support.handouts import read_handouts

NAME = "slow-link"
SET = ("q3", "q5")
FULL_MARKS = 22
HANDOUT = (ROOT / "book" / "coursework" / f"{NAME}.ipynb").read_text("utf8")
GUESS = "My guess: the loss falls 4x."
PLACES = ("below", "above", "in the request", "as a comment", "in a code cell", "after the result")


def solve(student, place, handout=HANDOUT):
    """The notebook with the plan's questions solved, and the guess written down."""
    notebook = nbformat.reads(handout.replace("your-id", student), 4)
    solution = {cell.id: cell.source for cell in nbformat.read(autograder.load(NAME, ROOT).solution, 4).cells}
    for cell in notebook.cells:
        if cell.id in [f"{question}-answer" for question in SET]:
            cell.source = solution[cell.id]
    (index,) = (index for index, cell in enumerate(notebook.cells) if "Predict first" in cell.source)
    if place == "in the request":
        notebook.cells[index].source += f" {GUESS}"
    elif place == "as a comment":
        notebook.cells[index + 1].source += f"\n# {GUESS}"
    elif place == "in a code cell":
        notebook.cells.insert(index + 1, new_code_cell(f"# {GUESS}"))
    else:
        notebook.cells.insert(index + {"above": 0, "below": 1, "after the result": 2}[place], new_markdown_cell(GUESS))
    return notebook


def edit(notebook, cell_id, old, new):
    (cell,) = (cell for cell in notebook.cells if cell.id == cell_id)
    assert old in cell.source
    cell.source = cell.source.replace(old, new)
    return notebook


def find_unanswered(notebook):
    grader = autograder.load(NAME, ROOT)
    cells = notebooks.read(nbformat.writes(notebook).encode())
    return unanswered.find_questions(cells, grader, answers.find(cells, grader.questions))


def test_these_tests_cover_every_plan_that_sets_a_part():
    guide = (ROOT / "book" / "teaching" / "instructors.md").read_text("utf8")
    assert re.findall(r"\| Questions? (.*?) \|\n", guide.partition("## What depends")[0]) == ["3 and 5 of assignment 6"]
    assert f"`FULL_MARKS={FULL_MARKS}`" in guide


@pytest.mark.parametrize("handout", [HANDOUT, read_handouts()["0.17.0"][NAME]], ids=["today", "0.17"])
@pytest.mark.parametrize("place", PLACES)
def test_the_requested_guess_is_no_answer(place, handout):
    assert find_unanswered(solve("ada", place, handout)) == ["q2", "q4", "q9"]


def test_an_answer_beside_the_guess_that_names_its_question_goes_to_the_marker():
    notebook = edit(solve("ada", "in the request"), "page-text-9", GUESS, "Question 4: B is a mean of projections.")
    assert find_unanswered(notebook) == ["q2", "q9"]


def test_the_notebook_runs_and_its_checks_name_the_line_of_a_mistake(tmp_path):
    notebook = solve("ada", "below")
    sources = {cell.id: cell.source for cell in notebook.cells}
    mistakes = [
        ("q3", "eta * worker.gradient", "step * worker.gradient", "NameError.*in local_training, at line 8 .*step"),
        ("q3", "anchor - replica", "replica - anchor", "passed to average.*found: +\\[-2.*in local_training, at line"),
        ("q5", "SPACINGS[b]", "SPACINGS[-b]", "KeyError.*in encode_vector, at line 6 .*SPACINGS\\[-b]"),
        ("q5", "reshape(d, b)", "reshape(d, 9)", "ValueError.*in decode_vector, at line \\d+ .*reshape\\(d, 9"),
    ]
    for question, old, new, _ in mistakes:
        wrong = sources[f"{question}-answer"].replace(old, new)
        notebook.cells.append(new_code_cell(f'{wrong}\nprint(grader.check("{question}").summary())'))
    notebook.cells = [cell for cell in notebook.cells if cell.id != "page-install"]
    NotebookClient(notebook, force_raise_errors=True, startup_timeout=600).execute(cwd=tmp_path)
    printed = ["".join(output.get("text", "") for output in cell.get("outputs", ())) for cell in notebook.cells]
    assert "H = 400: loss 0.4" in "".join(printed)
    for (*_, expected), said in zip(mistakes, printed[-len(mistakes) :], strict=True):
        assert re.search(expected, said, re.DOTALL) and "AssertionError" not in said, said


@pytest.fixture(scope="module")
def out(tmp_path_factory):
    """Ada is right. Bob forgets the momentum. Cy is right, and has also answered a written question."""
    folder = tmp_path_factory.mktemp("two weeks")
    handed_in = {
        "ada": solve("ada", "below"),
        "bob": edit(solve("bob", "as a comment"), "q3-answer", "gamma * velocity + ", ""),
        "cy": edit(solve("cy", "in the request"), "q4-answer", answers.PLACEHOLDER, "B is a mean of projections."),
    }
    rows = [f'"Berg, {who}",120{number},{who},A\n' for number, who in enumerate(handed_in)]
    (folder / "class.csv").write_text("Student,ID,SIS Login ID,Section\n" + "".join(rows))
    for number, (who, notebook) in enumerate(handed_in.items()):
        written(folder / "in", {f"berg{who}_120{number}_8800{number}_w.ipynb": nbformat.writes(notebook).encode()})
    options = {"submissions": folder / "in", "out": folder / "out", "roster": folder / "class.csv", "root": ROOT}
    grade.main([f"--{name}={value}" for name, value in options.items()] + [f"--full-marks={FULL_MARKS}", "--jobs=1"])
    return folder / "out"


def test_everybody_reaches_the_gradebook_without_marks_by_hand(out):
    with (out / "gradebook.csv").open(encoding="utf8") as file:
        assert [row[-1] for row in csv.reader(file)][2:] == ["22", "19", "22"]
    overview = (out / "index.html").read_text("utf8")
    assert "Waiting for marks by hand: 0" in overview and "To look at: 0" in overview
    assert "feedback on 3 submissions" in overview


def test_the_feedback_is_about_the_questions_that_were_set(out):
    pages = {who: (out / "feedback" / f"{who}.html").read_text("utf8") for who in ("ada", "bob", "cy")}
    opening, _, folded = pages["ada"].partition("Without an answer")
    assert tuple(re.findall(r'<h2 id="(q\d+)"', opening)) == SET and 'class="bad"' not in opening
    assert folded.count("<details id=") == 8
    assert "tell your instructor" not in pages["ada"] and "What happened" not in pages["ada"]
    assert pages["bob"].partition("Without an answer")[0].count("&#10007;") == 2  # one visible test, one hidden
    assert "cannot change your total" in pages["cy"] and "to be marked" not in pages["cy"]

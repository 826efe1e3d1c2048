"""The required points earn full marks, in the gradebook, the feedback and the overview."""

import nbformat
import pytest

from dqlab.grading import assignments, autograder
from dqlab.grading.handing_out import masters
from tests.support.classroom import Classroom
from tests.support.marks import QUESTIONS, TINY
from tests.support.tiny import tiny


@pytest.fixture
def room(tmp_path, monkeypatch):
    """A student with all 7 required points, and none of the 2 optional ones."""
    grader = TINY._replace(questions=(*QUESTIONS[:2], QUESTIONS[2]._replace(optional=2.0)))
    room = Classroom(tmp_path, monkeypatch, grader)
    room.hand_in()
    room.grade()
    room.mark("q2,,", "q2,4,")
    return room


def test_the_required_points_are_full_marks_everywhere(room):
    row = room.grade()
    assert (row["gradebook"], row["total"], row["of"]) == ("100", "7", "7")
    assert "7 of 7 points" in room.read("feedback/ada.html") and "(optional)" in room.read("feedback/ada.html")
    assert "full marks at 7 points" in room.read("index.html")
    assert "Full marks: 7 of the 9 points" in row["summary"]


def test_optional_points_make_up_for_lost_ones_up_to_full_marks(room):
    room.hand_in(q1="wrong", q3="right")
    assert room.grade()["gradebook"] == "85.71"
    room.hand_in(q3="right")
    row = room.grade()
    assert (row["gradebook"], row["total"], row["capped_total"]) == ("100", "9", "7")
    assert "7 of 7 points" in room.read("feedback/ada.html") and "You earned 9" in room.read("feedback/ada.html")
    assert "median 7." in room.read("index.html")


def test_chosen_full_marks_are_remembered(room):
    assert room.grade(full_marks=8)["gradebook"] == room.grade()["gradebook"] == "87.5"
    assert "7 of 8 points" in room.read("feedback/ada.html")


def test_a_folder_of_an_earlier_release_keeps_its_scale_and_says_so_until_one_is_chosen(room):
    room.forget()
    for _ in range(2):
        row = room.grade()
        assert (row["gradebook"], row["of"]) == ("77.78", "9") and "capped_total" not in row
        assert "FULL_MARKS=7" in row["summary"] and "FULL_MARKS=7" in room.read("index.html")
    room.grade(full_marks=7)
    row = room.grade()
    assert row["gradebook"] == "100" and "earlier release" not in row["summary"]


@pytest.mark.parametrize(
    "change, heading, full_marks",
    [
        ({"manual: true": "manual: true\noptional: true"}, "Why? (4 points, optional)", 3),
        ({"manual: true": "manual: true\noptional: 1"}, "Why? (4 points, 1 of them optional)", 6),
        ({"Why?": "Why? (4 points, optional)"}, "Why? (4 points, optional)", 3),
        ({"Why?": "Optional arguments (not optional)"}, "(not optional) (4 points)", 7),
    ],
    ids=["field", "a part", "heading of an earlier release", "only a word"],
)
def test_a_master_says_what_is_optional(tmp_path, change, heading, full_marks):
    path = tmp_path / "book" / "coursework" / "masters" / "tiny.ipynb"
    path.parent.mkdir(parents=True)
    nbformat.write(tiny(change), path)
    assignments.write(assignments.products(masters.read(path)), tmp_path)
    assert heading in (tmp_path / "book" / "coursework" / "tiny.ipynb").read_text("utf8")
    assert autograder.load("tiny", tmp_path).full_marks == full_marks


@pytest.mark.parametrize(
    "full_marks, line, cell, waits_for",
    [
        (3, "", "100", ""),
        (4, "", "", "q2"),
        (4, "ada,adjustment,1,Found an error", "100", ""),
        (3, "ada,late,-50%,Two days", "50", ""),
        (3, "ada,late,much,Two days", "", "late"),
        (3, "ada,q1,none,Copied", "", "q1 q2"),
        (3, "ada,q1,2,Only partly", "", "q2"),
    ],
)
def test_a_student_waits_only_while_the_mark_can_change(room, full_marks, line, cell, waits_for):
    room.mark("ada,q2,4,", line)
    row = room.grade(full_marks=full_marks)
    assert (row["gradebook"], row["to_be_marked"]) == (cell, waits_for)
    assert ("feedback on 1 submission." in row["summary"]) == bool(cell)

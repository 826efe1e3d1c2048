"""A filled row of a marker's file takes effect as it was meant, or its student waits."""

import pytest

from dqlab.grading import complaints, marks
from dqlab.grading.intake.people import Student
from dqlab.grading.manual import by_hand
from dqlab.grading.submissions import Submission
from tests.support.classroom import Classroom
from tests.support.marks import TINY, result

HEADER = "student,question,points,comment\n"
SEMICOLONS = HEADER.replace(",", ";")
CLASS = (
    "Student,ID,SIS User ID,SIS Login ID,Section,Tiny (8)\nPoints Possible,,,,,9\n"
    '"Lovelace, Ada",1201,20260001,ada@example.org,A,\n'
)
IDS = ["20260001", "ada@example.org", "ADA", "1201"]


def merge(folder, text, roster=()):
    """Ada has 3 points by tests, of 9 in all. Returns her grade, the errors and the warnings."""
    (folder / "manual.csv").write_text(text + "\n", "utf8")
    grades = [marks.grade(TINY, Submission(name, "w.ipynb", b""), result()) for name in ("ada", "bob")]
    (ada, bob), found = by_hand.merge(folder / "manual.csv", grades, roster=roster)
    assert not bob.is_held or "bob" in found[0] or "everybody" in found[0]
    return ada, *complaints.split(found)


@pytest.fixture
def room(tmp_path, monkeypatch):
    room = Classroom(tmp_path, monkeypatch, TINY)
    (tmp_path / "class.csv").write_text(CLASS)
    room.hand_in()
    assert room.grade()["summary"].endswith("\n0 errors, 0 warnings.")
    return room


@pytest.mark.parametrize(
    "text, final",
    [
        (HEADER + '"ada,late,-10%,One day late",,,', 2.7),
        (HEADER + ',"ada,late,-10%,One day late",,', 2.7),
        (HEADER + '"ada,late,-10%,""Late, by a day"""', 2.7),
        (HEADER + '"ada;q2;2,5;Gut"', 5.5),
        (SEMICOLONS + "ada,late,-10%,One day late;;;", 2.7),
        (SEMICOLONS + "ada,q1,2,Only the sign is wrong;;;", 2),
        (HEADER + "ada,late,-0.5 points,One hour", 2.5),
        (HEADER + "ada,q2,2,2 steps are missing", 5),
        (HEADER + "ada,q2,2.5,5 steps are missing", 5.5),
        ("student,question,points,comment,,\nada,q2,2,Good,,", 5),
        (HEADER + "ada,extension,,Ill\nada,late,0,Waived", 3),
        (HEADER + "left,q2,,\nada,q1,,withheld: the tests gave 3\nada,q2,,[answer changed: it had 1 of 4]", 3),
        ("Marks of q2\nname,student,question,points,comment\nAda,ada,q2,1,", 4),
    ],
)
def test_a_clear_row_takes_effect_without_a_complaint(tmp_path, text, final):
    ada, errors, warnings = merge(tmp_path, text)
    assert (ada.final, errors, warnings) == (final, [], [])


@pytest.mark.parametrize(
    "text, cause",
    [
        (HEADER + "ada,q2,2,5,", "write 2.5"),
        (HEADER + "ada,q2,2,5", "write 2.5"),
        (HEADER + "ada,late,-12,5%,", "write -12.5%"),
        (SEMICOLONS + "ada,q2,2,5;;;", "write 2.5"),
        (HEADER + '"ada,q2,2,5,Good",,,', "in one cell"),
        (HEADER + "ada late -10% One day,,,", "no submission"),
        (HEADER + "ada,extention,,Until Monday", "no question"),
        (HEADER + "ada,-10%,,", "no question"),
        (HEADER + "ada,q2,,Well done", "only together with points"),
        (HEADER + "ada,q2,,3", "only together with points"),
        (HEADER + "eve,q2,,Well done", "no submission"),
        (HEADER + "eve,extension,,", "no submission"),
        (HEADER + ",q2,3,", "names no student"),
        (HEADER + ",,,,3", "5 cells"),
        ("ada,q2,3,Sorted\n" + HEADER, "above the header"),
    ],
)
def test_a_row_without_effect_is_an_error(tmp_path, text, cause):
    ada, (error,), warnings = merge(tmp_path, text)
    assert cause in error
    assert (ada.final, ada.marks[1].points, warnings) == (3, None, [])


@pytest.mark.parametrize(
    "text, final, cause",
    [
        (HEADER + "ada,q1,2,withheld: the tests gave 3 but the sign is wrong", 2, "sees no comment"),
        ("student,question,points,comments\nada,q2,2,No units", 5, "nothing is read from 'comments'"),
    ],
)
def test_a_lost_comment_is_a_warning(tmp_path, text, final, cause):
    ada, errors, (warning,) = merge(tmp_path, text)
    assert cause in warning
    assert (ada.final, errors) == (final, [])


@pytest.mark.parametrize(
    "lines, cause",
    [
        ("ada,late,-0.1,One day", "write -10%"),
        ("ada,late,-1,One day\nada,extension,,Ill", "an extension and a deduction"),
        ("ada,adjustment,1,Thanks\nada,adjustment,1,Thanks", "this line twice"),
        ("ada,q1,2,5 good code", "write 2.5"),
        ("ada,late,-2,5% one day", "write -2.5%"),
        ("ada,q1,2,Good, but short", "a column without a name"),
        ("ada,q1,,,3", "a column without a name"),
        ("ada,q1,2,#NAME?", "error value"),
        ("ada,q1,2,#WERT!", "error value"),
        ("ada,q1,2,3.5", "only the number"),
        ("ada,q1,O,Copied", "should be a number"),
        ("ada,q1,22,", "0 to 3 points"),
        ("ada,q2,1,", "already"),
        ("ada,ql,0,Copied", "no question"),
        ("ada,lat,-50%,Two days", "no question"),
        ("ada late -50% Two days", "no submission"),
        ("Ada Lovelace,late,-50%,Two days", "no submission"),
        ("20260010,late,-50%,Two days", "no submission"),
    ],
)
def test_a_doubtful_row_keeps_its_student_out_of_the_gradebook(room, capsys, lines, cause):
    marked = HEADER.replace("\n", ",\n") + "ada,q2,4,\n"
    room.manual.write_text(marked + lines + "\n")
    row = room.grade()
    assert cause in capsys.readouterr().err
    assert row["gradebook"] == "" and row["to_be_marked"]
    assert row["summary"].splitlines()[-1].startswith("1 error, 0 warnings")
    assert not (room.out / "feedback-canvas.zip").exists()
    room.manual.write_text(marked)
    assert room.grade()["gradebook"] == "7"


def test_a_row_of_a_stranger_delays_nobody(room):
    room.manual.write_text(HEADER + "ada,q2,4,\nzoe,q2,1,\n")
    assert room.grade()["gradebook"] == "7"


@pytest.mark.parametrize("name", ["manual.xlsx", "Manual (1).ods", "manual-late.csv.txt"])
def test_a_file_in_another_format_makes_everybody_wait(tmp_path, name):
    (tmp_path / name).touch()
    ada, (error,), _ = merge(tmp_path, HEADER + "ada,q2,4,")
    assert error.startswith(f"{name} is not read")
    assert ada.pending == ["correction"]


def test_an_id_of_two_students_is_an_error(tmp_path):
    roster = [Student("ada", aliases=("x@one.org",)), Student("bob", aliases=("x@two.org",))]
    ada, (error,), _ = merge(tmp_path, HEADER + "x,late,-1,One day", roster)
    assert "an id of ada and bob" in error and ada.is_held


@pytest.mark.parametrize("name", IDS)
def test_every_id_of_the_class_list_names_the_student(room, name):
    student = room.grade()["student"]
    room.manual.write_text(HEADER + f"{student},q2,4,\n{name},late,-25%,Two days\n")
    assert room.grade()["gradebook"] == "5.25"
    room.manual.write_text(HEADER + f"{name},q2,4,\n")
    row = room.grade()
    assert (row["student"], row["gradebook"]) == (student, "7")
    assert room.read("manual.csv").count("q2") == 1
    room.hand_in(q2="Another proof.")
    assert room.grade()["to_be_marked"] == "q2"


def test_errors_stand_apart_and_the_last_line_counts_them(room, capsys):
    room.manual.write_text(HEADER + "<b>eve,q2,1,\nada,q7,1,\nada,q1,2,withheld: the tests gave more\n")
    assert room.grade()["summary"].splitlines()[-1].startswith("2 errors, 1 warning:")
    printed = capsys.readouterr().err.splitlines()
    assert [line.partition(":")[0] for line in printed] == ["Warning", "Error", "Error"]
    errors, warnings, rest = room.read("index.html").split("</section>", 2)
    assert "Errors (2)" in errors and "&lt;b&gt;eve" in errors
    assert "Warnings (1)" in warnings
    assert '<p class="quiet">gradebook.csv: ' in rest
    room.manual.write_text(HEADER)
    assert room.grade()["summary"].endswith("\n0 errors, 0 warnings.")

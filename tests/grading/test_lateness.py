"""Lateness from Moodle's grading worksheet."""

import datetime

import pytest

from tests.support.classroom import Classroom
from tests.support.marks import TINY

WORKSHEET = (
    "Identifier,Full name,Email address,Status,Grade,Maximum Grade,Last modified (submission)\n"
    'Participant 501,Ada Lovelace,ada@example.org,Submitted for grading{},,9.00,"Wednesday, 23 December 2026, 3:00 PM"\n'
    "Participant 502,Bob Late,bob@example.org,No submission - Assignment is overdue by: 2 days,,9.00,-\n"
)


@pytest.fixture
def room(tmp_path, monkeypatch):
    room = Classroom(tmp_path, monkeypatch, TINY)
    room.hand_in()
    (notebook,) = (tmp_path / "in").iterdir()
    notebook.rename(notebook.with_name("Ada Lovelace_501_assignsubmission_file_w.ipynb"))
    return room


@pytest.mark.parametrize(
    "status, hour, is_late",
    [(" - 2 days 3 hours late", None, True), ("", None, False), ("", 14, True), ("", 16, False)],
)
def test_the_status_or_the_time_makes_a_student_late(room, status, hour, is_late):
    (room.folder / "class.csv").write_text(WORKSHEET.format(status))
    row = room.grade(due=hour and datetime.datetime(2026, 12, 23, hour))
    assert ("Late (1)" in room.read("index.html")) == is_late
    assert status in row["flags"]
    assert "no usable time" not in room.read("index.html")


def test_an_extension_moves_a_student_to_the_list_of_adjustments(room):
    (room.folder / "class.csv").write_text(WORKSHEET.format(" - 2 days late"))
    room.grade()
    room.mark("q2,,", "q2,4,\nada@example.org,extension,,Until 24 December")
    room.grade()
    assert "Late (1)" not in room.read("index.html")
    assert "Extension: Until 24 December; late" in room.read("index.html")

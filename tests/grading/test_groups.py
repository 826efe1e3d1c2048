"""A mark by hand belongs to the group and the answer, whichever member hands in."""

import csv
import re
import shutil
import zipfile

import pytest

from dqlab.grading import submissions
from dqlab.grading.intake.people import Student
from dqlab.grading.state import history, submitters
from tests.support.classroom import GroupClassroom, write_answers
from tests.support.exports import JPEG, written
from tests.support.marks import TINY

HEADER = "student,question,points,comment\n"
MEMBERS = ("anna", "arvid", "cy")


@pytest.fixture
def room(tmp_path, monkeypatch):
    """The group has 3 points by tests, and its first notebook names Anna."""
    room = GroupClassroom(tmp_path, monkeypatch, TINY)
    room.hand_in("anna")
    room.grade()
    room.mark("anna,q2,,", "anna,q2,3,A gap")
    return room


def add_lines(room, *lines):
    room.manual.write_text(room.read("manual.csv") + "\n".join(lines) + "\n", "utf8")


def list_marks(room):
    rows = room.grade()
    return [rows[member]["gradebook"] for member in MEMBERS]


@pytest.mark.parametrize("has_record", [True, False], ids=["new", "of 0.15"])
def test_marks_stay_when_another_member_hands_in_and_can_be_corrected(room, has_record):
    add_lines(room, "cy,q2,0,Did not take part")
    room.grade()
    if not has_record:
        (room.out / submitters.FILE).unlink()
    room.hand_in("arvid", q3="right")
    assert list_marks(room) == ["8", "8", "5"]
    assert "A gap" in room.read("feedback/arvid.html")
    assert "apart from personal lines (q2), has the marks" in room.grade()["cy"]["flags"]
    room.mark("anna,q2,3", "anna,q2,4")
    assert list_marks(room) == ["9", "9", "5"]
    assert room.seeds == ["anna", "arvid"]  # each notebook ran on the data of the member whom it names


def test_a_changed_answer_is_asked_for_once_and_then_counts_for_all(room):
    room.hand_in("arvid", q2="Another proof.")
    assert list_marks(room) == ["", "", ""]
    assert "had 3 of 4" in room.read("marking/q2.html")
    assert room.read("manual.csv").count("q2,,") == 1
    room.mark("q2,,", "q2,1,")
    assert list_marks(room) == ["4", "4", "4"]


def test_the_group_keeps_its_id_through_a_run_without_it_and_one_with_both_notebooks(room):
    shutil.rmtree(room.folder / "in")
    room.hand_in("bo", team="Team 2")
    room.grade()
    room.hand_in("anna")
    room.hand_in("arvid", name="again.ipynb")
    assert list_marks(room) == ["", "", ""] and "remove those that do not count" in room.summary
    next(room.folder.glob("in/Team 1*/w.ipynb")).unlink()
    room.mark("anna,q2,3", "anna,q2,2")
    assert list_marks(room) == ["5", "5", "5"]


def test_a_member_who_joins_from_another_group_does_not_displace_its_marks(room):
    room.hand_in("bo", team="Team 2")
    room.grade()
    shutil.rmtree(room.folder / "in")
    room.write_roster(dict.fromkeys((*MEMBERS, "bo"), "Team 1"))
    room.hand_in("bo")
    assert {row["q2"] for row in room.grade().values()} == {"3"}


@pytest.mark.parametrize(
    ("lines", "marks"),
    [
        (["arvid,late,-50%,One day"], ["3", "3", "3"]),
        (["anna,late,-1,One day", "cy,late,-1,A day late"], ["5", "5", "5"]),
        (["arvid,adjustment,1,Found an error"], ["6", "7", "6"]),
        (["anna,adjustment,1,Found an error", "cy,adjustment,0,Was away"], ["7", "7", "6"]),
    ],
)
def test_lateness_is_the_groups_and_an_adjustment_may_be_personal(room, lines, marks):
    add_lines(room, *lines)
    assert list_marks(room) == marks
    assert "0 errors" in room.summary


def test_an_extension_for_one_member_is_every_members(room):
    add_lines(room, "cy,extension,,Until Friday")
    assert all("Until Friday" in room.grade()[member]["adjustments"] for member in MEMBERS)


@pytest.mark.parametrize(
    ("lines", "cause"),
    [
        (["anna,late,-1,One day", "cy,late,0,Was ill"], "their whole group; keep one"),
        (["arvid,late,-1,One day", "cy,extension,,Was ill"], "an extension and a deduction"),
        (["arvid,lat,-1,One day"], "no question"),
    ],
)
def test_a_doubtful_line_for_any_member_holds_the_group_back(room, lines, cause):
    add_lines(room, *lines)
    assert list_marks(room) == ["", "", ""]
    assert "1 error," in room.summary and cause in room.read("index.html")


def test_only_members_whose_page_differs_from_the_groups_are_not_packed(room):
    room.grade()
    assert len(zipfile.ZipFile(room.out / "feedback-moodle.zip").namelist()) == 1
    assert "Not packed" not in room.summary
    add_lines(room, "cy,q2,0,Did not take part")
    room.grade()
    assert [line.rpartition(": ")[2] for line in room.summary.splitlines() if "Not packed" in line] == ["cy"]


def test_a_row_that_a_page_saved_under_an_earlier_submitter_is_the_groups(room):
    """Release 0.15 filed the group anew under the member who handed in."""
    answer = room.grade_list()[0].marks[1].answer
    room.manual.write_text(HEADER)
    (room.out / "manual-ben.csv").write_text(f"{HEADER[:-1]},answer,edit,replaces\narvid,q2,2,,{answer},b7-1,\n")
    assert list_marks(room) == ["5", "5", "5"]


def test_without_a_roster_the_group_keeps_the_id_that_its_first_notebook_had(tmp_path, monkeypatch):
    room = GroupClassroom(tmp_path, monkeypatch, TINY)
    room.roster = None
    room.hand_in_on_gradescope("grace")
    room.grade_list()
    room.mark("grace,q2,,", "grace,q2,3,")
    room.hand_in_on_gradescope("ada")
    assert {one.student: one.total for one in room.grade_list()} == {"12": 6, "grace": 6}


@pytest.mark.parametrize("roster", ["", "student_id\nanna\narvid\ncy\nbo\n"], ids=["no list", "no groups"])
@pytest.mark.parametrize("is_of_0_17", [False, True])
def test_a_moodle_group_keeps_its_marks_without_a_list_of_its_members(tmp_path, monkeypatch, roster, is_of_0_17):
    room = GroupClassroom(tmp_path, monkeypatch, TINY)
    room.roster.write_text(roster)
    room.roster = room.roster if roster else None
    room.hand_in("anna")
    room.grade_list()
    room.mark("anna,q2,,", "anna,q2,3,A gap")
    if is_of_0_17:
        (room.out / submitters.FOLDERS).unlink()
    else:  # a run without the group
        shutil.rmtree(room.folder / "in")
        room.hand_in("bo", team="Team 2")
        room.grade_list()
    for author in ("arvid", "cy", "anna"):
        room.hand_in(author, q3="right")
        totals = {one.student: one.total for one in room.grade_list() if not one.pending and not one.is_missing}
        assert totals == {"anna": 8, author: 8} and room.seeds[-1] == author
        assert "A gap" in room.read(f"feedback/{author}.html") and 'id="errors"' not in room.read("index.html")


@pytest.mark.parametrize(
    "roster, first", [("student_id\nanna\nbo\n", "ana"), ("student_id,name\nanna,Anna Berg\nbo,Bo Berg\n", "bo")]
)
def test_a_wrong_id_that_the_roster_reveals_is_not_kept(tmp_path, monkeypatch, roster, first):
    room = GroupClassroom(tmp_path, monkeypatch, TINY)
    room.roster.write_text(roster)
    for author in (first, "anna"):
        written(room.folder / "in", {"Anna Berg_7_assignsubmission_file_/w.ipynb": write_answers(author=author)})
        grades = room.grade_list()
    assert [one.student for one in grades if not one.is_missing] == ["anna"]


@pytest.mark.parametrize("path", ["mailed.ipynb", "Team 1_1_assignsubmission_file_/again.ipynb"])
def test_a_group_that_waits_for_its_notebook_has_no_points_yet(room, path):
    written(room.folder / "in", {path: write_answers(author="arvid", q1="wrong")})
    rows = room.grade()
    assert {rows[member][column] for member in MEMBERS for column in ("total", "by_tests", "by_hand", "q2")} == {""}


def write_export(top, members, active, inactive):
    """An export of Gradescope, in which attempt n was made at n o'clock. Only attempt 1 has the right code."""
    lines = [f"submission_{active}:", "  :submitters:"]
    lines += [f"  - :name: {who} Berg\n    :sid: {who}" for who in members]
    lines += [f"  :created_at: 2026-09-24 0{active}:00:00.899837000 Z", "  :history:"]
    for number in inactive:
        lines += ["  - :submitters: []", f"    :created_at: 2026-09-24 0{number}:00:00.1 Z", f"    :id: {number}"]
    notebook = write_answers(q1="right" if active == 1 else f"wrong {active}", q2="", author="anna")
    written(top, {f"submission_{active}/w.ipynb": notebook, "submission_metadata.yml": "\n".join(lines).encode()})


@pytest.mark.parametrize("members", [MEMBERS[:1], MEMBERS])
@pytest.mark.parametrize(
    "first, second, folder, total",
    [
        pytest.param((2, [1]), (1, [2]), "b", "", id="reactivated"),
        pytest.param((1, [2]), (2, [1]), "b", "", id="reactivated and taken back"),
        pytest.param((1, []), (2, [1]), "b", "0", id="handed in again"),
        pytest.param((1, []), (1, [2]), "b", "3", id="both agree"),
        pytest.param((2, [1]), (1, [2]), "a", "3", id="unpacked over the first"),
    ],
)
def test_exports_that_disagree_after_a_reactivation_wait(tmp_path, monkeypatch, members, first, second, folder, total):
    room = GroupClassroom(tmp_path, monkeypatch, TINY)
    room.roster.write_text("First Name,Last Name,SID,Email,Total Score,Max Points,Status\n")
    with room.roster.open("a") as file:
        file.writelines(f"{who},Berg,{who},{who}@example.org,,9,\n" for who in members)
    write_export(tmp_path / "in" / "a", members, *first)
    write_export(tmp_path / "in" / folder, members, *second)
    room.grade_list()
    room.manual.write_text(HEADER + "anna,q2,0,\n")
    grades = room.grade_list()
    assert [row["Total Score"] for row in csv.DictReader(room.read("gradebook.csv").splitlines())] == [total] * len(
        members
    )
    both = f"a/submission_{first[0]}/w.ipynb and b/submission_{second[0]}/w.ipynb"
    assert all((both in " ".join(one.flags)) == bool(one.pending) == (not total) for one in grades)


def test_a_personal_line_for_a_changed_answer_waits_until_it_is_deleted(room):
    add_lines(room, "cy,q2,0,Did not take part")
    room.hand_in("arvid", q2="Another proof.")
    room.grade()
    room.mark("anna,q2,,", "anna,q2,1,")
    assert list_marks(room) == ["4", "4", ""]
    room.mark("cy,q2,0,Did not take part\n", "")
    assert list_marks(room) == ["4", "4", "4"]


def test_a_mailed_notebook_stops_the_group_until_it_is_removed_and_the_marks_return(room):
    written(room.folder / "in", {"mailed.ipynb": write_answers(author="anna", q2="Another proof.")})
    lines = room.read("manual.csv")
    assert list_marks(room) == ["", "", ""] and "1 error," in room.summary
    assert "anna is in 2 submissions" in room.summary and "mailed.ipynb (anna)" in room.read("index.html")
    assert "mailed" not in room.read("feedback/cy.html") and room.read("manual.csv") == lines
    (room.folder / "in" / "mailed.ipynb").unlink()
    assert list_marks(room) == ["6", "6", "6"]


@pytest.mark.parametrize("name", ["cy.jpg", "cy/page.jpg"])
def test_a_members_scan_goes_beside_the_groups_notebook(room, name):
    written(room.folder / "in", {name: JPEG})
    (group,) = submissions.find(room.folder / "in", submissions.read_roster(room.roster))
    assert [file.path for file in group.beside] == [name]
    assert all(room.grade()[member]["by_tests"] == "3" for member in MEMBERS)


@pytest.mark.parametrize("is_of_0_16", [False, True])
def test_the_line_of_a_former_group_does_not_become_a_personal_one(room, is_of_0_16):
    room.hand_in("bo", team="Team 2")
    room.grade()
    room.mark("bo,q2,,", "bo,q2,1,")
    room.grade()
    if is_of_0_16:
        records = room.out / history.FILE
        records.write_text(re.sub(r', "role": "\w+"', "", records.read_text()))
    shutil.rmtree(room.folder / "in")
    room.write_roster(dict.fromkeys((*MEMBERS, "bo"), "Team 1"))
    room.hand_in("anna")
    assert [row["gradebook"] for row in room.grade().values()] == ["6", "6", "", "6"]
    assert "delete the old lines of bo " in room.summary


def test_personal_lines_of_release_0_16_keep_counting(room):
    add_lines(room, "cy,q2,0,Did not take part")
    room.grade()
    records = room.out / history.FILE
    records.write_text(re.sub(r', "role": "\w+"', "", records.read_text()))
    assert "role" not in records.read_text() and list_marks(room) == ["6", "6", "3"]


def test_a_gradescope_folder_that_the_metadata_do_not_explain_stops_its_group(tmp_path, monkeypatch):
    room = GroupClassroom(tmp_path, monkeypatch, TINY)
    room.roster.write_text("student_id\n12\n13\n")
    room.hand_in_on_gradescope("13")
    written(room.folder / "in", {"submission_5/w.ipynb": write_answers(author="12")})
    assert [one.pending for one in room.grade_list()] == [["correction"]] * 2


def test_a_canvas_group_that_two_members_stand_for_waits(tmp_path):
    roster = [Student(who, name=f"{who} Berg", platform="canvas", account=f"120{n}") for n, who in enumerate(MEMBERS)]
    made = {f"team1_120{n}_8800{n}_w.ipynb": write_answers(author=MEMBERS[n]) for n in (0, 1)}
    found = submissions.find(written(tmp_path / "group", made), roster)
    assert [one.overlaps[0].partition(",")[0] for one in found] == ["the group 'team1' is in 2 submissions"] * 2
    namesakes = {name.replace("team1", "berg"): data for name, data in made.items()}
    assert all(one.is_there for one in submissions.find(written(tmp_path / "namesakes", namesakes), roster))


def test_where_moodle_gave_each_member_a_copy_each_gets_the_feedback(room):
    shutil.rmtree(room.folder / "in")
    folders = [f"Team 1-{who.title()} Berg_1{n}_assignsubmission_file_" for n, who in enumerate(MEMBERS)]
    written(room.folder / "in", {f"{folder}/w.ipynb": write_answers(author="cy") for folder in folders})
    assert list_marks(room) == ["6", "6", "6"] and room.seeds == ["anna", "cy"]
    packed = zipfile.ZipFile(room.out / "feedback-moodle.zip").namelist()
    assert sorted(packed) == [f"{folder}/feedback.html" for folder in folders]

"""Account for the whole class: rows for group members and absent students, and the lists of the overview."""

import datetime
import re
from collections.abc import Sequence

from .. import marks
from ..autograder import Autograder
from ..gradebook.accounts import Match
from ..intake import dates
from ..intake.people import Student
from ..intake.platforms import Origin
from ..manual.adjustments import OF_DEADLINE
from ..marks import Grade
from ..state.submitters import PARTNER_FLAG
from ..submissions import Submission
from . import second_tries

TITLES = {
    "overlap": "Submissions that share a student",
    "conflict": "Markers disagree",
    "changed": "Changed since it was marked",
    "unfinished": "Not finished",
    "missing": "Nothing handed in",
    "untouched": "Untouched notebooks",
    "late": "Late",
    "adjusted": "Adjustments and extensions",
    "group": "Group members",
    "term": "Notebooks of another term",
    second_tries.LIST: "Second tries",
    "identical": "Identical answers",
}


def complete_grades(
    autograder: Autograder,
    found: Sequence[Submission],
    grades: Sequence[Grade],
    roster: Sequence[Student],
    due: datetime.datetime | None = None,
) -> list[Grade]:
    """Flag late work, groups and other terms, and add a row for every student who has none.

    `grades` has one per submission, in the same order; the result is in the order of the ids.
    """
    rows = {}
    students = {student.id: student for student in roster}
    for one, grade in zip(found, grades, strict=True):
        grade = grade._replace(is_held=one.has_rival)
        grade = _add_to_list(grade, "late", _describe_lateness(one, students.get(one.student), due))
        rows[one.student] = _add_to_list(grade, "term", _describe_term(one, autograder.term))
        if one.overlaps:
            rows[one.student] = _add_to_list(grade, "overlap", "; ".join(one.overlaps))._replace(is_held=True)
        if one.group:
            _add_group(rows, one)
    for student in roster:
        if student.id not in rows:
            absent = marks.grade(autograder, Submission(student.id, "", None, "nothing was handed in"))
            rows[student.id] = absent._replace(listed=(("missing", student.name),))
    return [rows[student] for student in sorted(rows)]


def flag_partner(grade: Grade) -> Grade:
    """Say whose marks a group's member has, and where personal lines override them."""
    exceptions = f"apart from personal lines ({', '.join(grade.personal)}), " if grade.personal else ""
    return _add_to_list(grade, "group", f"{exceptions}{PARTNER_FLAG}{grade.partner_of}") if grade.partner_of else grade


def flag_changed(grade: Grade) -> Grade:
    """Flag the questions that wait again because their mark by hand was for another answer."""
    changes = []
    for mark in grade.marks:
        if mark.earlier:
            tests = "" if mark.manual else f", the tests now give {mark.by_tests:g}"
            changes.append(f"{mark.question} (had {mark.earlier[0]:g} of {mark.possible:g}{tests})")
    is_personal = any(mark.earlier and mark.question in grade.personal for mark in grade.marks)
    remedy = f"; delete the old lines of {grade.student} in manual.csv to give them the group's marks" * is_personal
    text = f"changed since it was marked: {', '.join(changes)}{remedy}"
    return _add_to_list(grade, "changed", text if changes else "")


def flag_decisions(grade: Grade) -> Grade:
    """List conflicting marks and adjustments. An extension or a deduction takes a student off the list of late work."""
    for mark in grade.marks:
        if mark.conflict:
            grade = _add_to_list(grade, "conflict", f"markers disagree on {mark.question}: {'; '.join(mark.conflict)}")
    if not grade.adjustments:
        return grade
    is_settled = any(one.kind in OF_DEADLINE and one.amount is not None for one in grade.adjustments)
    settled = [text for kind, text in grade.listed if kind == "late" and is_settled]
    description = "; ".join([*(one.describe() for one in grade.adjustments), *settled])
    listed = [(kind, text) for kind, text in grade.listed if text not in settled]
    flags = tuple(flag for flag in grade.flags if flag not in settled)
    return grade._replace(flags=flags, listed=(*listed, ("adjusted", description)))


def collect_names(found: Sequence[Submission], roster: Sequence[Student]) -> dict[str, str]:
    """Each student's name: the roster's or, failing that, the one in the export.

    >>> collect_names([], [Student("ada", name="Ada Lovelace")])
    {'ada': 'Ada Lovelace'}
    """
    origins = {one.student: one.origin_of(one.source) for one in found}
    exported = {student: origin.name for student, origin in origins.items() if origin and not origin.members}
    return exported | {student.id: student.name for student in roster if student.name}


def check_times(
    found: Sequence[Submission], due: datetime.datetime | None, roster: Sequence[Student] = ()
) -> list[str]:
    """A remark for the overview if some submissions cannot be compared with the deadline."""
    if due is None:
        return []
    students = {student.id: student for student in roster}
    origins = {one.student: _find_origin(one, students.get(one.student)) for one in found if not one.overlaps}
    unknown = [student for student, origin in origins.items() if len(_compare_with_deadline(origin, due)) != 1]
    names = ", ".join(unknown[:20]) + (f" and {len(unknown) - 20} more" if len(unknown) > 20 else "")
    return [f"The export has no usable time to compare with the deadline for: {names}"] if unknown else []


def collect_lists(grades: Sequence[Grade]) -> list[tuple[str, str, list[tuple[str, str]]]]:
    """The overview's lists that are not empty, as (kind, title, [(student, text), ...])."""
    entries: dict[str, list[tuple[str, str]]] = {kind: [] for kind in TITLES}
    for grade in grades:
        for kind, text in grade.listed:
            entries[kind].append((grade.student, text))
    return [(kind, TITLES[kind], some) for kind, some in entries.items() if some]


def _add_to_list(grade: Grade, kind: str, text: str) -> Grade:
    return grade._replace(flags=(*grade.flags, text), listed=(*grade.listed, (kind, text))) if text else grade


def _add_group(rows: dict[str, Grade], one: Submission) -> None:
    """Give each partner the group's marks. No other submission has any of these students."""
    grade = rows[one.student]._replace(is_held=one.match is Match.DOUBTFUL or one.has_rival)
    rows[one.student] = _add_to_list(grade, "group", f"handed in together with {', '.join(one.group)}")
    for partner in one.group:
        rows[partner] = grade._replace(student=partner, partner_of=one.student)


def _find_origin(one: Submission, student: Student | None) -> Origin:
    """What the export says of the graded attempt. Moodle has the time in its worksheet, not in the names of files."""
    origin = one.origin_of(one.source) or Origin((), "")
    if origin.times or not student or not student.submitted:
        return origin
    date = re.sub(r"(?i)^[a-z]+day,? ", "", student.submitted)
    return origin.at(student.submitted, *(dates.parse_local(date, day_first) for day_first in (True, False)))


def _compare_with_deadline(origin: Origin, due: datetime.datetime) -> set[bool]:
    """Whether the graded attempt is late, under each reading of its date."""
    return {time > due.timestamp() for time in origin.times}


def _describe_lateness(one: Submission, student: Student | None, due: datetime.datetime | None) -> str:
    origin = _find_origin(one, student)
    status = f" ({student.status})" if student and student.status else ""  # it also names an extension in Moodle
    if due and _compare_with_deadline(origin, due) == {True}:
        return f"late: handed in {origin.stamp}{status}"
    is_late = origin.late or re.search(r"(?i)\blate\b", status)
    return f"late, according to the platform{status}" if is_late else ""


def _describe_term(one: Submission, term: str) -> str:
    others = [named for named in one.terms if named != term]
    return f"the notebook is of the term {', '.join(others[:3])}, not of {term}" if others else ""

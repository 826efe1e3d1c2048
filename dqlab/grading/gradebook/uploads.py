"""Write the files for upload into a folder of grades, and say what is in them and who was left out."""

import json
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ... import tables
from ..._support._files import write_atomically
from ...tables import cells
from .. import submissions
from ..autograder import Autograder
from ..intake import people
from ..intake.people import Roster, Student
from ..intake.platforms import Origin
from ..intake.roster import restore_id
from ..marks import Grade
from ..state import folder, history, scale, submitters
from ..submissions import Submission
from . import columns, filling, layouts, packing, sheets
from .accounts import Match
from .sheets import Sheet

GRADEBOOK, SPARE, RECORD = "gradebook.csv", "gradebook-new.csv", "uploads.json"
_RECORDS = (RECORD, folder.FILE, history.FILE, scale.FILE, submitters.FILE, submitters.FOLDERS)
_REPORTS = ("grades.csv", "grades.json", "manual.csv", "index.html", *_RECORDS)


class Target(NamedTuple):
    """Where the marks go; ``maximum`` is None if neither the table nor the instructor gives one."""

    sheet: Sheet
    column: columns.Column
    maximum: float | None


def read_class(roster: Path, out: Path, encoding: str | None = None) -> tuple[list[Student], Sheet | None]:
    """The students of a roster, and the whole table if a platform exported it.

    Raises
    ------
    ValueError
        If the roster cannot be read, or one of the reports in the folder `out` would replace it.
    """
    for name in _REPORTS:
        if _is_same(roster, out / name):
            raise ValueError(f"roster: grading writes {out / name}; move the roster, or give it another name")
    sheet = sheets.read(roster, encoding)
    return list(sheet.students.values()) if sheet else submissions.read_roster(roster, encoding), sheet


def keep_marked_ids(students: Sequence[Student], sheet: Sheet | None, out: Path) -> tuple[list[Student], Sheet | None]:
    """Keep the ids under which ``manual.csv`` lists students, so that a change of roster loses no marks."""
    renamed = _rename_students(students, out) if students else []
    return renamed, sheet._replace(students=dict(zip(sheet.students, renamed, strict=True))) if sheet else None


def _is_same(a: Path, b: Path) -> bool:
    return a.exists() and b.exists() and a.samefile(b)


def _rename_students(students: Sequence[Student], out: Path) -> list[Student]:
    path, roster = out / "manual.csv", Roster.of(students)
    if not path.is_file() or not path.read_bytes().strip():
        return list(students)
    used = defaultdict(set)
    stripped = {one.id.lstrip("0") for one in students if one.id.startswith("0")}  # as a spreadsheet saves them
    names = {row.cells[0].casefold() for row in tables.read(path, ["student"]).rows}
    for name in {name if roster.has(name) else restore_id(name) for name in names} - stripped:
        if len(owners := roster.find_owners(name)) == 1:
            used[owners.pop()].add(name)
    for student, name in _read_last_ids(out, roster).items():
        if used[student]:  # a line under another of a student's ids must not rename them
            used[student] = {name}
    return [
        one._replace(id=used[one.id].pop(), aliases=(one.id, *one.aliases)) if len(used[one.id]) == 1 else one
        for one in students
    ]


def _read_last_ids(out: Path, roster: Roster) -> dict[str, str]:
    """For each student of the roster, the id that they had in the last run, if there was exactly one."""
    try:
        names = [one["student"] for one in json.loads((out / "grades.json").read_bytes())["students"]]
    except (OSError, ValueError, KeyError):
        return {}
    found = defaultdict(list)
    for name in names:
        owners = {name} if roster.has(name) else roster.find_owners(name)
        if len(owners) == 1:
            found[owners.pop()].append(name)
    return {student: some[0] for student, some in found.items() if len(some) == 1}


def choose_target(sheet: Sheet, grader: Autograder, out: Path, column: str | None, out_of: float | None) -> Target:
    """The column and its maximum, from the options, from the last run in this folder, or from the table."""
    last = _read_record(out)
    if (last.get("assignment"), last.get("platform")) != (grader.name, sheet.layout.platform):
        last = {}
    if last and not column and sheet.layout is not layouts.WORKSHEET:
        column = last["column"] if last["column"] in sheet.header or last["is_custom"] else None
    chosen = columns.choose(sheet, grader.name, grader.title, column)
    stated = columns.parse_maximum(chosen)
    if stated and out_of and stated != out_of:
        raise ValueError(f"out-of: {chosen.title!r} has {stated:g} points in {sheet.path.name}, got {out_of:g}")
    return Target(sheet, chosen, stated or out_of or (last["out_of"] if last.get("title") == chosen.title else None))


def _read_record(out: Path) -> dict[str, Any]:
    try:
        record = json.loads((out / RECORD).read_text(encoding="utf8"))
    except (OSError, ValueError):
        return {}
    return record if isinstance(record, dict) else {}


def read_notes(out: Path | str) -> list[str]:
    """What the last run said about the files for upload.

    >>> read_notes("no such folder")
    []
    """
    return list(_read_record(Path(out)).get("notes", ()))


def write(
    out: Path,
    grader: Autograder,
    found: Sequence[Submission],
    grades: Sequence[Grade],
    target: Target | None,
    has_roster: bool,
    read_page: Callable[[str], bytes],
) -> list[str]:
    """Write the filled gradebook and the packed feedback; returns notes on them for the instructor."""
    by_student, record = {one.student: one for one in found}, _read_record(out)
    notes = []
    if target:
        sheet, column = target.sheet, target.column
        notes = _write_gradebook(out, grader, by_student, grades, target)
        header = column.title if column.position is None else sheet.header[column.position]
        record = {"assignment": grader.name, "platform": sheet.layout.platform, "column": header, "title": column.title}
        record |= {"is_custom": column.position is None and header != grader.title, "out_of": target.maximum}
    elif "column" in record and (out / GRADEBOOK).exists():
        notes = [f"{GRADEBOOK} is from an earlier run: give the platform's table as the roster to update it."]
    elif has_roster:
        notes = [f"No {GRADEBOOK}: that needs your platform's export as the roster. The marks are in grades.csv."]
    for platform in packing.DESTINATIONS:
        notes += _write_feedback(out / f"feedback-{platform}.zip", platform, by_student, grades, read_page)
    notes += _describe_unaddressed(by_student, grades, target)
    if notes or record:
        write_atomically(out / RECORD, (json.dumps(record | {"notes": notes}, indent=1) + "\n").encode())
    return notes


def _list(students: Sequence[str]) -> str:
    return ", ".join(students[:20]) + (f" and {len(students) - 20} more" if len(students) > 20 else "")


def _is_doubtful(grade: Grade, found: dict[str, Submission], roster: Roster) -> bool:
    one = found.get(grade.partner_of or grade.student)
    if one and grade.partner_of and (origin := one.origin_of(one.source)):
        if grade.student not in {people.certain(roster, member.ids, ()) for member in origin.members}:
            return True
    return one is not None and one.match is Match.DOUBTFUL


def _explain_refusal(sheet: Sheet, row: int, cell: str) -> str:
    """Why the platform's importer would skip a mark in this cell, as far as the export shows it, or ""."""
    if sheet.layout is layouts.CANVAS and cell.casefold() == "n/a":
        return "Canvas takes no mark (N/A: the work is not assigned to the student, or is anonymous and not posted)"
    if sheet.layout is not layouts.WORKSHEET:
        return ""
    changeable = sheet.find("Grade can be changed")
    if changeable is not None and sheet.rows[row][changeable].casefold() == "no":
        return "Moodle takes no mark (the grade is locked or overridden in its gradebook)"
    if cell not in ("", "-") and sheet.find("Last modified (grade)") is None:
        return "Moodle replaces no mark without the column 'Last modified (grade)' (use the worksheet as downloaded)"
    return ""


def _explain_omission(grade: Grade, cell: str, is_doubtful: bool, work: Submission | None) -> str:
    """Why a student's cell stays as it is, or "" if their total is final."""
    if cell.casefold() in ("ex", "excused", "exempt"):
        return "excused"
    if work and work.overlaps:
        return "not certain which submission counts (see the errors)"
    if grade.is_missing:  # even with marks in manual.csv, which may be for another's notebook with this id
        return "nothing handed in"
    if is_doubtful:
        return "not certain whose work it is (remove a wrong file, or name the right one in a roster column 'file')"
    if work and work.has_rival:
        return "not certain which notebook counts (remove the others from the submissions)"
    if grade.is_held:
        return "waiting for an error to be corrected"
    if grade.pending:
        return "waiting for marks by hand"
    # A zero that no test and no marker gave is the instructor's decision.
    judged = [mark for mark in grade.marks if not (mark.manual and grade.is_withheld)]
    has_credit = any((one.amount or 0) > 0 for one in grade.adjustments)
    if grade.reason and not has_credit and not any(mark.points or mark.comment for mark in judged):
        return "not graded (give points and a comment in manual.csv)"
    return ""


def _write_gradebook(
    out: Path, grader: Autograder, found: dict[str, Submission], grades: Sequence[Grade], target: Target
) -> list[str]:
    possible = grader.full_marks
    sheet, column, maximum = target.sheet, target.column, target.maximum or possible
    roster, by_student = Roster.of(sheet.students.values()), {grade.student: grade for grade in grades}
    marks: dict[int, str] = {}
    remarks = defaultdict(list)
    for row, student in sheet.students.items():
        grade, cell = by_student[student.id], "" if column.position is None else sheet.rows[row][column.position]
        work = found.get(grade.partner_of or grade.student)
        is_doubtful = _is_doubtful(grade, found, roster)
        if why := _explain_refusal(sheet, row, cell) or _explain_omission(grade, cell, is_doubtful, work):
            remarks[f"Left unchanged, {why}"].append(student.id)
            continue
        marks[row] = filling.format_points(grade.final * maximum / (possible or 1))
        is_unmarked = cell.casefold() in ("", "-", "needs grading", "needs marking")  # the last two are Blackboard's
        if not is_unmarked and cells.number(cell.replace(",", ".")) != float(marks[row]):
            remarks["Replaced marks"].append(f"{student.id} ({cell} by {marks[row]})")
    remarks["Left out, not on the roster"] = [grade.student for grade in grades if not roster.has(grade.student)]
    lost = "Ids that lost leading zeros in a spreadsheet, which the import may refuse (use the export as downloaded)"
    remarks[lost] = [one.student for one in found.values() if _has_lost_zeros(one, roster)]
    remarks["Ids that a spreadsheet had reformatted, written as the platform has them"] = list(sheet.restored)
    formulas = "Cells that a spreadsheet would run as formulas, left as exported (import the file without opening it)"
    remarks[formulas] = filling.find_formulas(sheet)
    name = SPARE if _is_same(sheet.path, out / GRADEBOOK) else GRADEBOOK
    write_atomically(out / name, filling.fill(sheet, column, maximum, marks))
    notes = [f"{name}: {len(marks)} of {len(roster)} marks {_describe(target, possible)} {sheet.layout.destination}"]
    if sheet.codec != "utf-8":
        notes.append(f"{name}: its encoding is {sheet.codec}, like the roster's. Choose that if the import asks.")
    if name == SPARE:
        notes.append(f"{GRADEBOOK} is the roster, and was not changed.")
    others = [one for one in columns.list_columns(sheet) if one.takes_points and one.position != column.position]
    if others and sheet.layout in (layouts.CANVAS, layouts.BRIGHTSPACE, layouts.BLACKBOARD):
        notes.append(f"{name}: its other columns are as exported. If they have changed since, export and grade again.")
    if sheet.layout is layouts.WORKSHEET:
        notes.append(
            f"{name}: Upload it before the feedback. Moodle skips marks whose grade or feedback changed there after "
            "the download, so download a new worksheet before you regrade."
        )
    return notes + [f"{name}: {what}: {_list(students)}" for what, students in remarks.items() if students]


def _has_lost_zeros(one: Submission, roster: Roster) -> bool:
    origin = one.origin_of(one.source)
    aliases = roster.by_id[one.student].aliases if roster.has(one.student) else ()
    ids = (one.numbers, *(origin.ids if origin else ()))
    return any(name.startswith("0") and name.lstrip("0") in aliases for name in ids)


def _describe(target: Target, possible: float) -> str:
    where = f"in the {'new ' * (target.column.position is None)}column {target.column.title!r}"
    if target.maximum is None:
        return f"{where}, out of {possible:g} (if the platform has another maximum, give OUT_OF= or --out-of)."
    scaled = f"scaled from {possible:g} to" if target.maximum != possible else "out of"
    return f"{where}, {scaled} {target.maximum:g} points."


def _write_feedback(
    path: Path, platform: str, found: dict[str, Submission], grades: Sequence[Grade], read_page: Callable[[str], bytes]
) -> list[str]:
    """Pack each finished page for the account that uploaded the work, whichever id the notebook names."""
    origins = {
        student: origin
        for student, one in found.items()
        if (origin := one.origin_of(one.source)) and origin.key[0] == platform
    }
    sure = {student for student in origins if found[student].match is not Match.DOUBTFUL}
    sure -= {student for student in origins if found[student].has_rival}
    uses = Counter(origins[student].key for student in sure)
    entries: list[tuple[str, bytes]] = []
    omitted = []
    for grade in grades:
        if origin := origins.get(grade.student):
            is_ready = grade.student in sure and uses[origin.key] == 1 and not grade.pending
            recipients = _list_recipients(found[grade.student], origin) if is_ready else []
            built = [packing.build_entry(one, grade.source, read_page(grade.student)) for one in recipients]
            entries += filter(None, built)
            if not any(built):
                omitted += [one.student for one in grades if grade.student in (one.student, one.partner_of)]
    notes = []
    if entries:
        write_atomically(path, packing.pack(entries))
        count = f"{len(entries)} submission{'s' * (len(entries) != 1)}"
        notes.append(f"{path.name}: feedback on {count}. {packing.DESTINATIONS[platform]}")
    else:
        path.unlink(missing_ok=True)
    if names := ", ".join(omitted):
        notes.append(f"{path.name}: Not packed (marks by hand, the owner or a notebook is missing): {names}")
    return notes


def _list_recipients(one: Submission, origin: Origin) -> list[Origin]:
    """Where Moodle gave each member of a group a folder, it also expects the feedback in each."""
    copies = {other.key: other for other in (one.origins or {}).values() if other.key[0] == "moodle" and other.ids}
    return list(copies.values()) if origin.key in copies else [origin]


def _describe_unaddressed(found: dict[str, Submission], grades: Sequence[Grade], target: Target | None) -> list[str]:
    """List the students whose feedback has no account to go to, if the class uses a platform that takes feedback."""
    addressed = {
        student
        for student, one in found.items()
        if (origin := one.origin_of(one.source)) and origin.key[0] in packing.DESTINATIONS
    }
    has_platform_table = target is not None and target.sheet.layout.platform in packing.DESTINATIONS
    # A group's page reaches all its members, but it lacks their personal marks.
    addressed |= {grade.student for grade in grades if grade.partner_of in addressed and not grade.personal}
    with_feedback = [grade.student for grade in grades if grade.is_submission or grade.partner_of]
    names = ", ".join(student for student in with_feedback if student not in addressed)
    if not names or not (addressed or has_platform_table):
        return []
    return [f"Not packed (no file is named as their upload; send their pages from the folder feedback): {names}"]

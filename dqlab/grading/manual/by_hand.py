"""Marks given by hand: ``manual.csv`` and the other markers' files, merged into the grades at every run."""

import csv
import io
import itertools
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ... import tables
from ..._support._files import write_atomically
from ..intake.people import Student
from ..marks import Grade, Mark
from ..state import fingerprints, folder
from ..state.fingerprints import Fingerprint
from ..state.history import History
from .adjustments import has_deduction_despite_extension
from .names import Key, Known
from .reading import COLUMNS, NO_POINTS, WITHHELD, Entries, check_other_formats, find_files, read_table
from .rows import AUTOMATIC, Row, describe_conflict, select_standing, select_uncorrected


class _Verdict(NamedTuple):
    """What a marker gave in a question, and whether that was for the present answer."""

    points: float | None
    comment: str
    is_current: bool
    conflict: tuple[str, ...] = ()


def plain(text: str) -> str:
    """Text for a cell of a spreadsheet, escaped if it begins like a formula.

    Parameters
    ----------
    text : str

    Returns
    -------
    str

    Examples
    --------
    >>> from dqlab.grading.manual import by_hand
    >>> by_hand.plain("=1+1"), by_hand.plain("a\\nb"), by_hand.plain("-0.5")
    ("'=1+1", 'a b', '-0.5')
    """
    text = " ".join(str(text).split())
    try:
        float(text)
    except ValueError:
        return "'" + text if text[:1] in ("=", "+", "-", "@", "|", "%") else text
    return text


def apply(
    out: Path, grades: list[Grade], answers: Mapping[str, Mapping[str, Fingerprint]], roster: Sequence[Student] = ()
) -> tuple[list[Grade], list[str]]:
    """Merge the table in the folder `out` into the grades, as ``merge`` does, and add lines for all that waits."""
    path = out / "manual.csv"
    history = History(out)
    write_template(path, grades, roster)
    grades, complaints = merge(path, grades, history, answers, roster)
    history.store()
    if history.has_foreign_marks:
        print(
            f"{path.name} has marks that were not given in this folder; they are taken for the present answers. If "
            f"answers may have changed since, {folder.COPY}.",
            file=sys.stderr,
        )
    request_new_marks(path, grades, roster)
    return grades, complaints


def write_template(path: Path | str, grades: list[Grade], roster: Sequence[Student] = ()) -> None:
    """Write ``manual.csv``, or add to it: a line for each question that waits, or whose marks by tests were withheld."""
    path = Path(path)
    table = read_table(path)
    known = _index_names(grades, roster)
    there = {known.find(row.cells[0], row.cells[1]) for row in table.rows} if table else set()
    missing = []
    for grade in grades:
        if grade.partner_of:  # a group's answers are marked once
            continue
        for mark in grade.marks:
            key = (plain(grade.student), mark.question)
            is_withheld = grade.is_withheld and not mark.manual
            if (mark.points is None or is_withheld) and key not in there:
                cells = (*key, "", plain(_withheld(mark)) if is_withheld else "")
                missing.append(dict(zip(COLUMNS, cells, strict=True)))
    if table is None:
        lines = io.StringIO()
        writer = csv.DictWriter(lines, COLUMNS, lineterminator="\n")
        writer.writeheader()
        writer.writerows(missing)
        write_atomically(path, lines.getvalue().encode())
    elif missing:
        write_atomically(path, tables.more(path, table, missing))


def _withheld(mark: Mark) -> str:
    return f"{WITHHELD} {sum(test['points'] for test in mark.tests if test['passed']):g}"


def _index_names(grades: list[Grade], roster: Sequence[Student]) -> Known:
    return Known({plain(grade.student): grade for grade in grades}, roster)


def merge(
    path: Path | str,
    grades: list[Grade],
    history: History | None = None,
    answers: Mapping[str, Mapping[str, Fingerprint]] | None = None,
    roster: Sequence[Student] = (),
) -> tuple[list[Grade], list[str]]:
    """Grades with the marks that were given by hand.

    Parameters
    ----------
    path : path-like
        The table, saved by any spreadsheet. Points replace what the tests gave, and the 0 of an unanswered question.
        Every other ``manual*.csv`` is read too; where they disagree, the question waits.
    grades : list of Grade
    history : History, optional
        Is updated. A question whose marks are all for other answers waits again. Without it, every line applies.
    answers : mapping, optional
        The present answers, by student and question; needed with `history`.
    roster : sequence of Student, optional
        The class list. A line may name a student by any of their ids in it.

    Returns
    -------
    grades : list of Grade
    complaints : list of str
        Lines that were not used, and why: the students whom they may concern wait. A warning is a ``Caution``.
        Guesses about the table's format are reported on standard error.

    Raises
    ------
    ValueError
        If the file is not a table, or lacks a column.
    """
    entries = Entries(find_files(Path(path)), _index_names(grades, roster))
    verdicts: dict[Key, _Verdict] = {}
    for grade in grades:
        for mark in grade.marks:
            key = (plain(grade.student), mark.question)
            rows = entries.rows.get(key, [])
            current = rows
            if history and answers:
                current = _select_current(rows, grade, mark, history, answers[grade.student][mark.question])
            _query_lone_comments(current, entries)
            if verdict := _choose_verdict(rows, _drop_repeated(current, key, entries)):
                verdicts[key] = verdict
    merged = [_with(grade, verdicts, entries, answers) for grade in grades]
    errors = check_other_formats(Path(path).parent)
    has_unread_file = bool(errors)  # it may hold a deduction or a correction for anybody
    held = {entries.known.groups[student] for student, _ in entries.held}
    for index, grade in enumerate(merged):
        is_contradictory = has_deduction_despite_extension(grade.adjustments)
        if is_contradictory and not grade.partner_of:
            remedy = "delete the line that no longer holds, or call the deduction an adjustment"
            errors.append(f"{grade.student} has an extension and a deduction for late work: {remedy}")
        is_named = plain(grade.partner_of or grade.student) in held
        merged[index] = grade._replace(is_held=grade.is_held or has_unread_file or is_contradictory or is_named)
    return merged, errors + entries.list_complaints()


def _query_lone_comments(rows: list[Row], entries: Entries) -> None:
    """Record the comments that a page saved without points, each once however many files repeat it."""
    saved = {row.edit: row for row in select_uncorrected(rows) if row.edit}
    for row in saved.values():
        if row.line.comment and row.line.points is None:
            entries.doubts.append((row.file, row.number, NO_POINTS))


def _select_current(rows: list[Row], grade: Grade, mark: Mark, history: History, now: Fingerprint) -> list[Row]:
    """The rows that are for the present answer. A page's row names its answer; for a typed row the history knows it."""
    typed = [row for row in rows if not row.answer]
    applies = history.update((grade.student, mark.question), [row.line for row in typed], now, grade.is_missing)
    marked = [row for row in typed if row.line.points is not None]
    saved = [row for row in rows if row.answer]
    if not grade.is_missing:
        saved = [row for row in saved if fingerprints.matches(row.answer, now)]
    return [*itertools.compress(marked, applies), *saved]


def _drop_repeated(rows: list[Row], key: Key, entries: Entries) -> list[Row]:
    """Keep the first typed mark of each file, and record the others as faults."""
    first: dict[str, Row] = {}
    for row in rows:
        is_typed_mark = not row.edit and row.line.points is not None
        if is_typed_mark and first.setdefault(row.file, row) is not row:
            entries.faults[row.file, row.number] = f"{key[0]} has points for {key[1]} already"
            entries.held.add(key)
    return [row for row in rows if row.edit or first.get(row.file) is row]


def _choose_verdict(rows: list[Row], current: list[Row]) -> _Verdict | None:
    """What the rows for the present answer say, or else the last mark for an earlier answer."""
    standing = select_standing(current) if current else select_standing(rows)[-1:]
    if not standing:
        return None
    comments = dict.fromkeys(_find_comment(row, rows) for row in standing)
    comment = "\n".join(filter(None, comments))
    if conflict := describe_conflict(standing):
        return _Verdict(None, comment, True, conflict)
    return _Verdict(standing[0].line.points, comment, bool(current))


def _find_comment(row: Row, rows: list[Row]) -> str:
    comment = row.line.comment
    if row.line.is_request and not comment:  # a mark that is confirmed keeps its comment
        comments = [one.line.comment for one in rows if one.line.points == row.line.points and one.line.comment]
        comment = comments[-1] if comments else ""
    return "" if comment.startswith(WITHHELD) else comment


def request_new_marks(path: Path, grades: list[Grade], roster: Sequence[Student] = ()) -> None:
    """Append a line for each question whose mark was for another answer, unless it has a line without points.

    Parameters
    ----------
    path : Path
        The table, ``manual.csv``.
    grades : list of Grade
        As ``merge`` gives them.
    roster : sequence of Student, optional
        As for ``merge``.
    """
    table = read_table(path)
    if table is None:
        return
    known = _index_names(grades, roster)
    rows = [(known.find(row.cells[0], row.cells[1]), row.cells[2]) for row in table.rows]
    marked = {key for key, points in rows if points}
    waiting = {key for key, points in rows if not points}
    requests = []
    for grade in grades:
        for mark in grade.marks:
            key = (plain(grade.student), mark.question)
            if mark.earlier and key in marked and key not in waiting:  # a group's mark is asked for once
                tests = "" if mark.manual else f" - the tests now give {mark.by_tests:g}"
                request = f"[answer changed: it had {mark.earlier[0]:g} of {mark.possible:g}{tests}]"
                requests.append(dict(zip(COLUMNS, (*key, "", request), strict=True)))
    if requests:
        write_atomically(path, tables.more(path, table, requests))


def _with(
    grade: Grade,
    verdicts: dict[Key, _Verdict],
    entries: Entries,
    answers: Mapping[str, Mapping[str, Fingerprint]] | None,
) -> Grade:
    students = [plain(student) for student in (grade.student, grade.partner_of) if student]
    marks = []
    for mark in grade.marks:
        keys = [(student, mark.question) for student in students]
        rows = [row for key in keys for row in entries.rows.get(key, [])]
        is_begun = mark.manual and mark.unanswered and entries.begun.intersection(keys)  # a mistyped entry counts too
        is_cleared = any(AUTOMATIC in row.replaces and row.line.points is None for row in select_uncorrected(rows))
        has_automatic_zero = mark.manual and mark.points is not None
        if is_begun or (is_cleared and not grade.is_missing):
            mark = mark._replace(points=None, unanswered=False)
        verdict = next((verdicts[key] for key in keys if key in verdicts), None)
        if verdict and verdict.is_current:
            mark = mark._replace(points=verdict.points, comment=verdict.comment, conflict=verdict.conflict)
        elif verdict:
            mark = mark._replace(points=None, earlier=(verdict.points, verdict.comment), by_tests=mark.points or 0)
        if entries.held.intersection(keys):
            mark = mark._replace(points=None, unanswered=False)
        if answers and mark.manual:
            own = entries.rows.get(keys[0], [])
            seen = sorted({row.token for row in own if row.edit or row.line.points is not None})
            if has_automatic_zero:
                seen.append(AUTOMATIC)
            mark = mark._replace(answer=fingerprints.encode(answers[grade.student][mark.question]), seen=tuple(seen))
        marks.append(mark)
    adjustments = entries.adjustments[students[-1]] | entries.adjustments[students[0]]  # a member's own line wins
    own_lines = [mark.question for mark in marks if (students[0], mark.question) in verdicts]
    personal = (*own_lines, *entries.adjustments[students[0]]) if grade.partner_of else ()
    return grade._replace(marks=tuple(marks), adjustments=tuple(adjustments.values()), personal=personal)

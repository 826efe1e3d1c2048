"""Marks given by hand: a table that is created once, filled in with any spreadsheet, and read at every run."""

import csv
import io
import itertools
import re
import sys
import unicodedata
from collections import defaultdict
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from .. import tables
from ..lab.store import write_atomically
from . import roster
from .marks import Grade, Mark
from .state.fingerprints import Fingerprint
from .state.history import FILE, History, Line

COLUMNS = ("student", "question", "points", "comment")
_WITHHELD = "withheld: the tests gave"
_REQUEST = re.compile(r"^\[answer changed[^\]]*\]")
_Key = tuple[str, ...]


class _Verdict(NamedTuple):
    """What a marker gave in a question, and whether that was for the present answer."""

    points: float | None
    comment: str
    is_current: bool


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
    >>> from dqlab.grading import by_hand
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
    out: Path, grades: list[Grade], answers: Mapping[str, Mapping[str, Fingerprint]]
) -> tuple[list[Grade], list[str]]:
    """Merge the table in the folder `out` into the grades, as ``merge`` does, and add lines for all that waits."""
    path = out / "manual.csv"
    history = History(out)
    write_template(path, grades)
    grades, complaints = merge(path, grades, history, answers)
    history.store()
    if history.has_foreign_marks:
        print(
            f"{path.name} has marks that were not given in this folder; they are taken for the present answers. If "
            f"answers may have changed since, copy {FILE} from the other folder too, and grade again.",
            file=sys.stderr,
        )
    request_new_marks(path, grades)
    return grades, complaints


def write_template(path: Path | str, grades: list[Grade]) -> None:
    """Write the table, or add the students that are missing in it; existing lines are not changed.

    Parameters
    ----------
    path : path-like
        The table, ``manual.csv``.
    grades : list of Grade
        A line is made for each question that waits for a mark, and for each question whose marks by tests were withheld.
    """
    path = Path(path)
    table = _read(path)
    known = _Known(grades)
    there = {known.find(row.cells[0], row.cells[1]) for row in table.rows} if table else set()
    missing = []
    for grade in grades:
        if grade.partner_of:  # a group's answers are marked once
            continue
        withheld = grade.reason.startswith("no marks by tests")
        for mark in grade.marks:
            key = (plain(grade.student), mark.question)
            if (mark.points is None or withheld and not mark.manual) and key not in there:
                cells = (*key, "", plain(_withheld(mark)) if not mark.manual else "")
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
    return f"{_WITHHELD} {sum(test['points'] for test in mark.tests if test['passed']):g}"


def _read(path: Path) -> tables.Table | None:
    """The table as it was saved, or None if it is empty."""
    if not path.is_file() or not path.read_bytes().strip():
        return None
    return tables.read(path, COLUMNS[:3], COLUMNS[3:])


class _Known:
    """The known students and questions, recognised also after a spreadsheet changed them: 007 to 7.0, or q2 to Q2."""

    def __init__(self, grades: list[Grade]) -> None:
        self.marks = {plain(grade.student): {mark.question: mark for mark in grade.marks} for grade in grades}
        names = [*self.marks, *{question for marks in self.marks.values() for question in marks}]
        self._alike: dict[str, list[str]] = {}
        for name in names:
            self._alike.setdefault(self._loose(name), []).append(name)

    @staticmethod
    def _loose(text: str) -> str:
        return roster.normalize_id(unicodedata.normalize("NFKC", text)).casefold().lstrip("'0")

    def find(self, *names: str) -> tuple[str, ...]:
        """The names, each replaced by the known name that it matches, if there is exactly one."""
        alike = [self._alike.get(self._loose(name), []) for name in names]
        return tuple(one[0] if len(one) == 1 else name for name, one in zip(names, alike, strict=True))


def merge(
    path: Path | str,
    grades: list[Grade],
    history: History | None = None,
    answers: Mapping[str, Mapping[str, Fingerprint]] | None = None,
) -> tuple[list[Grade], list[str]]:
    """Grades with the marks that were given by hand.

    Parameters
    ----------
    path : path-like
        The table, saved by any spreadsheet. Points replace what the tests gave, and the 0 of an unanswered question.
    grades : list of Grade
    history : History, optional
        Is updated. A question whose marks are all for other answers waits again. Without it, every line applies.
    answers : mapping, optional
        The present answers, by student and question; needed with `history`.

    Returns
    -------
    grades : list of Grade
    complaints : list of str
        Lines that were not used, and why. Guesses about the table's format are reported on standard error.

    Raises
    ------
    ValueError
        If the file is not a table, or lacks a column.
    """
    path = Path(path)
    lines, begun, faults = _read_lines(path, _Known(grades))
    verdicts: dict[_Key, _Verdict] = {}
    for grade in grades:
        for mark in grade.marks:
            key = (plain(grade.student), mark.question)
            own = lines.get(key, {})
            marked = {number: line for number, line in own.items() if line.points is not None}
            applies = [True] * len(marked)
            if history and answers:
                now = answers[grade.student][mark.question]
                applies = history.update((grade.student, mark.question), list(own.values()), now, grade.is_missing)
            current = list(itertools.compress(marked, applies))
            for number in current[1:]:
                faults[number] = f"{key[0]} has points for {mark.question} already"
            if marked:
                verdicts[key] = _choose_verdict(marked, current)
    complaints = [f"{path.name}, line {number}: {why}" for number, why in sorted(faults.items())]
    return [_with(grade, verdicts, begun) for grade in grades], complaints


def _read_lines(path: Path, known: _Known) -> tuple[dict[_Key, dict[int, Line]], set[_Key], dict[int, str]]:
    """Each question's usable lines, the questions in which a marker has typed, and the faults. Lines are by number."""
    lines: dict[_Key, dict[int, Line]] = defaultdict(dict)
    begun = set()
    faults = {}
    table = _read(path)
    if table and table.said:
        print(table.said, file=sys.stderr)
    for row in table.rows if table else []:
        student, question, points, comment = row.cells
        student, question = key = known.find(student, question)
        comment, requests = _REQUEST.subn("", comment)
        if points or comment or row.wrong:
            begun.add(key)
        why = row.wrong or (_wrong(student, question, points, known.marks) if points else "")
        if why:
            faults[row.line] = why
        else:
            lines[key][row.line] = Line(_number(points) if points else None, comment.strip(), requests > 0)
    return lines, begun, faults


def _choose_verdict(marked: dict[int, Line], current: list[int]) -> _Verdict:
    """The first line that is for the present answer, or else the last line."""
    line = marked[current[0] if current else max(marked)]
    comment = line.comment
    if line.is_request and not comment:  # a mark that is confirmed keeps its comment
        comments = [one.comment for one in marked.values() if one.points == line.points and one.comment]
        comment = comments[-1] if comments else ""
    return _Verdict(line.points, "" if comment.startswith(_WITHHELD) else comment, bool(current))


def request_new_marks(path: Path, grades: list[Grade]) -> None:
    """Append a line for each question whose mark was for another answer, unless it has a line without points.

    Parameters
    ----------
    path : Path
        The table, ``manual.csv``.
    grades : list of Grade
        As ``merge`` gives them.
    """
    table = _read(path)
    if table is None:
        return
    known = _Known(grades)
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


def _number(text: str) -> float:
    if "_" in text:  # Python accepts 1_000; here it is a typing error
        raise ValueError(text)
    number = float(unicodedata.normalize("NFKC", text).replace(",", "."))
    return int(number) if number == int(number) else number


def _wrong(student: str, question: str, points: str, known: dict[str, dict[str, Mark]]) -> str:
    """What is wrong with a line, or ""."""
    if student not in known:
        return roster.check_id(student) or f"there is no submission of {student!r}"
    mark = known[student].get(question)
    if mark is None:
        return f"there is no question {question!r}"
    try:
        number = _number(points)
    except (ValueError, OverflowError):
        return f"points should be a number, not {points!r}"
    if not 0 <= number <= mark.possible:
        return f"{question} has 0 to {mark.possible:g} points, not {points}"
    return ""


def _with(grade: Grade, verdicts: dict[_Key, _Verdict], begun: set[_Key]) -> Grade:
    marks = []
    for mark in grade.marks:
        keys = [(plain(student), mark.question) for student in (grade.student, grade.partner_of) if student]
        if mark.unanswered and begun.intersection(keys):  # also a mistyped entry takes back the automatic 0
            mark = mark._replace(points=None, unanswered=False)
        verdict = next((verdicts[key] for key in keys if key in verdicts), None)
        if verdict and verdict.is_current:
            mark = mark._replace(points=verdict.points, comment=verdict.comment)
        elif verdict:
            mark = mark._replace(points=None, earlier=(verdict.points, verdict.comment), by_tests=mark.points or 0)
        marks.append(mark)
    return grade._replace(marks=tuple(marks))

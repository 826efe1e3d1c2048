"""Marks given by hand: a table that is created once, filled in with any spreadsheet, and read at every run."""

import csv
import io
import sys
import unicodedata
from pathlib import Path

from .. import tables
from ..lab.store import write_atomically
from .marks import Grade, Mark

COLUMNS = ("student", "question", "points", "comment")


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
    return f"withheld: the tests gave {sum(test['points'] for test in mark.tests if test['passed']):g}"


def _read(path: Path) -> tables.Table | None:
    """The table as it was saved, or None if it is empty."""
    if not path.is_file() or not path.read_bytes().strip():
        return None
    return tables.read(path, COLUMNS[:3], COLUMNS[3:])


class _Known:
    """The known students and questions, recognised also after a spreadsheet changed them: 007 to 7, or q2 to Q2."""

    def __init__(self, grades: list[Grade]) -> None:
        self.marks = {plain(grade.student): {mark.question: mark for mark in grade.marks} for grade in grades}
        names = [*self.marks, *{question for marks in self.marks.values() for question in marks}]
        self._alike: dict[str, list[str]] = {}
        for name in names:
            self._alike.setdefault(self._loose(name), []).append(name)

    @staticmethod
    def _loose(text: str) -> str:
        return unicodedata.normalize("NFKC", text).casefold().lstrip("'0")

    def find(self, *names: str) -> tuple[str, ...]:
        """The names, each replaced by the known name that it matches, if there is exactly one."""
        alike = [self._alike.get(self._loose(name), []) for name in names]
        return tuple(one[0] if len(one) == 1 else name for name, one in zip(names, alike, strict=True))


def merge(path: Path | str, grades: list[Grade]) -> tuple[list[Grade], list[str]]:
    """Grades with the marks that were given by hand.

    Parameters
    ----------
    path : path-like
        The table, saved by any spreadsheet. Points replace what the tests gave, and the 0 of an unanswered question.
    grades : list of Grade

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
    given: dict[tuple[str, ...], tuple[float, str]] = {}
    begun = set()
    table, known, complaints = _read(path), _Known(grades), []
    if table and table.said:
        print(table.said, file=sys.stderr)
    for row in table.rows if table else []:
        student, question, points, comment = row.cells
        student, question = key = known.find(student, question)
        if points or comment or row.wrong:
            begun.add(key)
        if not points and not row.wrong:
            continue
        why = row.wrong or _wrong(student, question, points, known.marks)
        if not why and key in given:
            why = f"{student} has points for {question} already"
        if why:
            complaints.append(f"{path.name}, line {row.line}: {why}")
        else:
            given[key] = (_number(points), comment)
    return [_with(grade, given, begun) for grade in grades], complaints


def _number(text: str) -> float:
    if "_" in text:  # Python accepts 1_000; here it is a typing error
        raise ValueError(text)
    number = float(unicodedata.normalize("NFKC", text).replace(",", "."))
    return int(number) if number == int(number) else number


def _wrong(student: str, question: str, points: str, known: dict[str, dict[str, Mark]]) -> str:
    """What is wrong with a line, or ""."""
    if student not in known:
        return f"there is no submission of {student!r}"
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


def _with(grade: Grade, given: dict[tuple[str, ...], tuple[float, str]], begun: set[tuple[str, ...]]) -> Grade:
    marks = []
    for mark in grade.marks:
        keys = [(plain(student), mark.question) for student in (grade.student, grade.partner_of) if student]
        if mark.unanswered and begun.intersection(keys):  # also a mistyped entry takes back the automatic 0
            mark = mark._replace(points=None, unanswered=False)
        points, comment = next((given[key] for key in keys if key in given), (mark.points, ""))
        if comment.startswith("withheld: the tests gave"):
            comment = ""
        marks.append(mark._replace(points=points, comment=comment))
    return grade._replace(marks=tuple(marks))

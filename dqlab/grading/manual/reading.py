"""Read the markers' files, as a page or a spreadsheet saved them."""

import re
import sys
import unicodedata
from collections import defaultdict
from collections.abc import Mapping
from pathlib import Path

from ... import tables
from .. import roster
from ..marks import Grade
from ..state.history import Line
from . import adjustments
from .adjustments import Adjustment
from .rows import PAGE_COLUMNS, Row

COLUMNS = ("student", "question", "points", "comment")
Key = tuple[str, ...]  # a student as the table spells them, and a question
_REQUEST = re.compile(r"^\[answer changed[^\]]*\]")
_ESCAPE = re.compile(r"^'(?=[-=+@|%])")  # the page writes it before text that begins like a formula


def find_files(main: Path) -> list[Path]:
    """``manual.csv``, and every other ``manual*.csv`` beside it."""
    others = [path for path in main.parent.iterdir() if re.fullmatch(r"(?i)manual.*\.csv", path.name)]
    return list(dict.fromkeys([main, *sorted(others)]))


def read_table(path: Path) -> tables.Table | None:
    """The table as it was saved, or None if it is empty."""
    if not path.is_file() or not path.read_bytes().strip():
        return None
    return tables.read(path, COLUMNS[:3], COLUMNS[3:] + PAGE_COLUMNS)


class Known:
    """The known students and questions, recognised also after a spreadsheet changed them: 007 to 7.0, or q2 to Q2."""

    def __init__(self, grades: Mapping[str, Grade]) -> None:
        self.marks = {student: {mark.question: mark for mark in grade.marks} for student, grade in grades.items()}
        names = [*self.marks, *{question for marks in self.marks.values() for question in marks}]
        self._alike: dict[str, list[str]] = {}
        for name in names:
            self._alike.setdefault(self._loose(name), []).append(name)

    @staticmethod
    def _loose(text: str) -> str:
        return roster.normalize_id(unicodedata.normalize("NFKC", text)).casefold().lstrip("'0")

    def find(self, *names: str) -> Key:
        """The names, each replaced by the known name that it matches, if there is exactly one."""
        alike = [self._alike.get(self._loose(name), []) for name in names]
        return tuple(one[0] if len(one) == 1 else name for name, one in zip(names, alike, strict=True))


class Entries:
    """All that the files hold: usable rows, adjustments, and the faults by file and line."""

    def __init__(self, paths: list[Path], known: Known) -> None:
        self.known = known
        self.rows: dict[Key, list[Row]] = defaultdict(list)
        self.adjustments: dict[str, dict[str, Adjustment]] = defaultdict(dict)
        self.begun: set[Key] = set()  # the questions in which a marker has typed
        self.faults: dict[tuple[str, int], str] = {}
        for path in paths:
            if table := read_table(path):
                self._add_table(path.name, table)

    def _add_table(self, file: str, table: tables.Table) -> None:
        if table.said:
            print(table.said, file=sys.stderr)
        for row in table.rows:
            student, question = self.known.find(*row.cells[:2])
            is_no_question = student in self.known.marks and question not in self.known.marks[student]
            try:
                if is_no_question and question.casefold() in adjustments.KINDS:
                    self._add_adjustment(student, question.casefold(), row)
                else:
                    self._add_mark(student, question, row, file)
            except ValueError as error:
                self.faults[file, row.line] = str(error)

    def _add_adjustment(self, student: str, kind: str, row: tables.Row) -> None:
        given = self.adjustments[student]
        earlier = given.get(kind)
        given[kind] = Adjustment(kind)  # a faulty line keeps the student out of the gradebook
        if row.wrong:
            raise ValueError(row.wrong)
        adjustment = adjustments.parse(kind, row.cells[2], row.cells[3])
        if earlier not in (None, adjustment):
            raise ValueError(f"{student} has another line '{kind}'; keep one of them")
        given[kind] = adjustment

    def _add_mark(self, student: str, question: str, row: tables.Row, file: str) -> None:
        points, comment, answer, edit, replaces = row.cells[2:]
        comment, requests = _REQUEST.subn("", _ESCAPE.sub("", comment) if edit else comment)
        if points or comment or row.wrong:
            self.begun.add((student, question))
        if row.wrong:
            raise ValueError(row.wrong)
        is_used = points or question.casefold() in adjustments.KINDS
        if is_used and student not in self.known.marks:
            raise ValueError(roster.check_id(student) or f"there is no submission of {student!r}")
        line = Line(self._parse_points(student, question, points) if points else None, comment.strip(), requests > 0)
        self.rows[student, question].append(Row(file, row.line, line, answer, edit, tuple(replaces.split())))

    def _parse_points(self, student: str, question: str, points: str) -> float:
        mark = self.known.marks[student].get(question)
        if mark is None:
            raise ValueError(f"there is no question {question!r}")
        try:
            number = _parse_number(points)
        except (ValueError, OverflowError):
            raise ValueError(f"points should be a number, not {points!r}") from None
        if not 0 <= number <= mark.possible:
            raise ValueError(f"{question} has 0 to {mark.possible:g} points, not {points}")
        return number


def _parse_number(text: str) -> float:
    if "_" in text:  # Python accepts 1_000; here it is a typing error
        raise ValueError(text)
    number = float(unicodedata.normalize("NFKC", text).replace(",", "."))
    return int(number) if number == int(number) else number

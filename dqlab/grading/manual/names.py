"""Recognise the students and questions that a marker's file names."""

import unicodedata
from collections.abc import Mapping, Sequence

from ..._support._guesses.words import find_similar
from ..intake import people, roster
from ..intake.people import Roster, Student
from ..marks import Grade

Key = tuple[str, ...]  # a student as the table spells them, and a question


class Known:
    """The known students and questions, recognised also after a spreadsheet changed them: 007 to 7.0, or q2 to Q2.

    A student may also be named by any other id that the class list has for them.
    """

    def __init__(self, grades: Mapping[str, Grade], students: Sequence[Student] = ()) -> None:
        self.marks = {student: {mark.question: mark for mark in grade.marks} for student, grade in grades.items()}
        self.questions = {question for marks in self.marks.values() for question in marks}
        self._roster = Roster.of(students)
        self._spellings = {grade.student: student for student, grade in grades.items()}
        # The member under whom each student's group is filed; for a student without a group, they themselves.
        self.groups = {student: self._spellings.get(grade.partner_of, student) for student, grade in grades.items()}
        self._alike: dict[str, list[str]] = {}
        for name in [*self.marks, *self.questions]:
            self._alike.setdefault(_loosen(name), []).append(name)

    def find(self, student: str, question: str) -> Key:
        """The names, each replaced by the known name that it matches, if there is exactly one."""
        student = self._match(student)
        if student not in self.marks and len(owners := self.find_owners(student)) == 1:
            student = owners[0]
        return student, self._match(question)

    def find_owners(self, name: str) -> list[str]:
        """The students for whom the class list has this id."""
        owners = self._roster.find_owners(name) if name else set()
        return sorted(self._spellings[owner] for owner in owners if owner in self._spellings)

    def find_candidates(self, name: str) -> list[str]:
        """The students whom a marker may have meant: by an id, by their name, or with a typo."""
        exact = {self.find(name, "")[0], *self.find_owners(name)} & self.marks.keys()
        named = {*self._roster.find_namesakes(name), people.guessed(self._roster, name)} & self._spellings.keys()
        similar = find_similar(name, self.marks, concepts=()) if name else []
        return sorted(exact or {self._spellings[student] for student in named if student} or similar)

    def explain_unknown(self, student: str) -> str:
        """Why a name that ``find`` left as it was stands for no student."""
        if not student:
            return "it names no student"
        if owners := self.find_owners(student):
            return f"{student!r} is an id of {' and '.join(owners)}: name the student as grades.csv does"
        remedy = "name the student as grades.csv does, or delete the line"
        return roster.check_id(student) or f"there is no submission of {student!r}: {remedy}"

    def _match(self, name: str) -> str:
        alike = self._alike.get(_loosen(name), [])
        return alike[0] if len(alike) == 1 else name


def _loosen(text: str) -> str:
    return roster.normalize_id(unicodedata.normalize("NFKC", text)).casefold().lstrip("'0")

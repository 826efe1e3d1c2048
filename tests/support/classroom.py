"""A folder of grades that is graded again and again without a kernel, from the notebooks' real text."""

import csv
import json

from dqlab.grading import grade
from tests.support.exports import written
from tests.support.marks import NONE, ONE, result

CANVAS = 'Student,ID,SIS Login ID,Section,Tiny (8)\nPoints Possible,,,,100\n"Lovelace, Ada",1201,ada,A,\n'


class Classroom:
    """One student on Canvas. Her tests give 3 points in q1 if its code says "right", and 0 or 2 in q3 likewise."""

    def __init__(self, folder, monkeypatch, grader):
        self.folder = folder
        self.out = folder / "out"
        self.manual = self.out / "manual.csv"
        self.grader = grader._replace(zip=folder / "tiny.zip", solution=folder / "solution.ipynb")
        self.grader.solution.write_text('{"cells": []}')
        (folder / "class.csv").write_text(CANVAS)
        monkeypatch.setattr(grade.autograder, "load", lambda *_: self.grader)
        monkeypatch.setattr(grade, "warm", lambda _: None)
        monkeypatch.setattr(grade.launch, "run", self._run_tests)

    @staticmethod
    def _run_tests(data, *_):
        code = {cell["id"]: cell["source"] for cell in json.loads(data)["cells"]}
        outcomes = {name: ONE if "right" in code[f"{name}-answer"] else NONE for name in ("q1", "q3")}
        return result(tests={name: {"q1 - 1": ONE, "q1 - 2": outcome} for name, outcome in outcomes.items()})

    def hand_in(self, q1="right", q2="A proof.", q3="wrong", attachments=None, beside=None):
        """Replace the submission."""
        cells = [
            {"cell_type": "code", "id": "q1-answer", "source": q1},
            {"cell_type": "markdown", "id": "q2-answer", "source": q2, "attachments": attachments or {}},
            {"cell_type": "code", "id": "q3-answer", "source": q3},
        ]
        made = {"w.ipynb": json.dumps({"nbformat": 4, "cells": cells}).encode(), **(beside or {})}
        written(self.folder / "in", {f"lovelaceada_1201_88001_{name}": data for name, data in made.items()})

    def grade(self, **options):
        """Grade, and return the student's row of grades.csv with her cell of the gradebook and the summary."""
        roster = self.folder / "class.csv"
        grades = grade.grade(
            self.folder / "in", self.out, self.folder, "tiny", roster, jobs=1, progress=False, **options
        )
        row = next(csv.DictReader(self.read("grades.csv").splitlines()))
        cell = self.read("gradebook.csv").splitlines()[2].rpartition(",")[2]
        return row | {"gradebook": cell, "summary": grade.summary(self.out, grades)}

    def read(self, name):
        return (self.out / name).read_text("utf8")

    def mark(self, old, new):
        """Edit manual.csv."""
        assert old in self.read("manual.csv")
        self.manual.write_text(self.read("manual.csv").replace(old, new), "utf8")

    def forget(self):
        """Remove what earlier releases did not write."""
        report = json.loads(self.read("grades.json"))
        del report["full_marks"]
        (self.out / "grades.json").write_text(json.dumps(report))
        (self.out / "scale.json").unlink()
        (self.out / "manual-answers.json").unlink()

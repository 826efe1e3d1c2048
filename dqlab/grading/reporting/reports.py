"""The results of grading: grades.csv, grades.json, a page for each student and one for the instructor."""

import csv
import hashlib
import io
import json
import re
from pathlib import Path

from ..._support._files import write_atomically
from ..complaints import split
from ..manual import marking
from ..manual.by_hand import plain
from ..marks import Grade
from . import feedback


def page_name(student):
    """The file name of a student's page: safe on every disk, and different for different students.

    Parameters
    ----------
    student : str

    Returns
    -------
    str

    Examples
    --------
    >>> from dqlab.grading.reporting import reports
    >>> reports.page_name("ada"), reports.page_name("../x")
    ('ada.html', 'x-d42ff05c.html')
    """
    safe = re.sub(r"[^A-Za-z0-9@.+_-]+", "-", student).strip(".-")[:60]
    digest = hashlib.blake2b(student.encode(), digest_size=4).hexdigest()
    return f"{safe}.html" if safe == student and safe.lower() == safe else f"{safe}-{digest}.html"


def table(autograder, grades, names=None):
    """The grades as CSV: one row per student, the same bytes for the same grades.

    Parameters
    ----------
    autograder : dqlab.grading.autograder.Autograder
    grades : list of Grade
    names : dict, optional
        By student. They go into a column behind the others, so that the other columns keep their positions.

    Returns
    -------
    str
    """
    lines = io.StringIO()
    writer = csv.writer(lines, lineterminator="\n")
    questions = [question.name for question in autograder.questions]
    header = ["student", "total", "of", "by_tests", "by_hand", "to_be_marked", *questions, "reason", "flags", "source"]
    is_capped = autograder.full_marks < autograder.points
    is_adjusted = any(grade.adjustments for grade in grades)
    header += ["name"] * (names is not None) + ["capped_total"] * is_capped
    writer.writerow(header + ["adjustments", "adjusted_total"] * is_adjusted)
    for grade in grades:
        points = [_format_points(grade, mark.points) for mark in grade.marks]
        words = [plain(text) for text in (grade.reason, "; ".join(grade.flags), grade.source)]
        words += [] if names is None else [plain(names.get(grade.student, ""))]
        words += [_format_points(grade, autograder.cap(grade.total))] * is_capped
        if is_adjusted:
            words.append(plain("; ".join(one.describe() for one in grade.adjustments)))
            words.append(_format_points(grade, grade.final))
        total, by_tests, by_hand = (_format_points(grade, n) for n in (grade.total, grade.auto, grade.by_hand))
        numbers = [total, f"{autograder.full_marks:g}", by_tests, by_hand]
        writer.writerow([plain(grade.student), *numbers, " ".join(grade.pending), *points, *words])
    return lines.getvalue()


def _format_points(grade: Grade, points: float | None) -> str:
    """A held student has no points yet: they may be for the wrong notebook, or lack a marker's correction."""
    return "" if points is None or grade.is_held else f"{points:g}"


def write(folder, autograder, grades, answers, complaints=(), notebooks=None, names=None, write_uploads=None, notes=()):
    """Write all reports.

    Parameters
    ----------
    folder : path-like
    autograder : dqlab.grading.autograder.Autograder
    grades : list of Grade
    answers : dict
        For each student what they wrote for the questions that are marked by hand.
    complaints : iterable of str
        Errors and warnings, as ``by_hand.merge`` gives them.
    notebooks : dict, optional
        For each student the executed notebook, as ``executed.build_notebook`` gives it.
    names : dict, optional
        Each student's name.
    write_uploads : callable, optional
        Called with a function that reads a student's page; returns notes for the overview.
    notes : iterable of str
        Routine news for the overview.
    """
    complaints = list(complaints)
    folder = Path(folder)
    pages = folder / "feedback"
    pages.mkdir(parents=True, exist_ok=True)
    write_atomically(folder / "grades.csv", table(autograder, grades, names).encode())
    content = {
        "assignment": autograder.name,
        "title": autograder.title,
        "term": autograder.term,
        "points": autograder.points,
        "full_marks": autograder.full_marks,
        "students": [_as_dict(grade, answers.get(grade.partner_of or grade.student, {})) for grade in grades],
    }
    if complaints:
        content["errors"], content["warnings"] = split(complaints)
    for grade, entry in zip(grades, content["students"]):
        if grade.adjustments:
            entry["adjustments"] = [one._asdict() for one in grade.adjustments]
            entry["adjusted_total"] = grade.final
    write_atomically(folder / "grades.json", (json.dumps(content, indent=1) + "\n").encode())
    for grade in grades:
        page = feedback.student_page(autograder, grade)
        write_atomically(pages / page_name(grade.student), page.encode())
    written = {page_name(grade.student) for grade in grades}
    for old in pages.glob("*.html"):
        if old.name not in written:
            old.unlink()
    links = {grade.student: f"feedback/{page_name(grade.student)}" for grade in grades}
    to_mark = _write_marking(folder / "marking", autograder, grades, answers, links, notebooks or {})
    uploaded = write_uploads(lambda student: (folder / links[student]).read_bytes()) if write_uploads else []
    page = feedback.instructor_page(autograder, grades, links, complaints, to_mark, names, [*notes, *uploaded])
    write_atomically(folder / "index.html", page.encode())


def _write_marking(folder, autograder, grades, answers, links, notebooks):
    """Write the pages for marking by hand; returns the address of each question's page, relative to the index."""
    folder.mkdir(exist_ok=True)
    submitted = [grade for grade in grades if grade.is_submission]
    seen = {student: f"../{link}" for student, link in links.items()}
    marking.write_notebooks(folder / "notebooks", autograder, notebooks, seen)
    secret = marking.load_secret(folder.parent)
    for name, page in marking.pages(autograder, submitted, answers, seen, notebooks, secret).items():
        write_atomically(folder / name, page.encode())
    by_hand = [question.name for question in autograder.questions if question.manual]
    return {name: f"marking/{marking.file_name(name)}" for name in by_hand}


def _as_dict(grade, answers):
    questions = {}
    for mark in grade.marks:
        questions[mark.question] = {"points": mark.points, "of": mark.possible, "manual": mark.manual}
        if mark.manual:
            words = [{"kind": cell["kind"], "source": cell["source"]} for cell in answers.get(mark.question, [])]
            questions[mark.question] |= {"comment": mark.comment, "answer": words}
        else:
            questions[mark.question] |= {"tests": list(mark.tests), "reason": mark.reason}
        if tries := mark.explain_tries():
            questions[mark.question]["second_try"] = tries
    return {
        "student": grade.student,
        "source": grade.source,
        "total": grade.total,
        "by_tests": grade.auto,
        "by_hand": grade.by_hand,
        "to_be_marked": grade.pending,
        "reason": grade.reason,
        "flags": list(grade.flags),
        "notes": list(grade.notes),
        "questions": questions,
    }

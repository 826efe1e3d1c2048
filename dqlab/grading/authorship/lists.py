"""The overview's lists of untouched notebooks and identical answers, and the code that was left out. None changes points."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path

from ..executed import Shown
from ..handing_out import collaborators
from ..intake import notebooks
from ..marks import Grade, Mark
from . import released

# Characters without spaces. Shorter answers agree by chance, and short code has one natural form.
SHORTEST_TEXT = 60
SHORTEST_CODE = 200
NAMED = 5  # students in one remark
QUOTED = 300  # characters of the cell for collaborators


def annotate(grades: Sequence[Grade], ran: Mapping[str, Sequence[Shown]], handed_out: Path | None) -> list[Grade]:
    """Put students on both lists. `ran` has their notebooks, and `handed_out` is the one that they started from."""
    cells = notebooks.read(handed_out.read_bytes()) if handed_out and handed_out.is_file() else []
    given = {released.normalize(line) for cell in cells for line in cell.source.splitlines()}
    answers = {student: _extract_answers(notebook, given) for student, notebook in ran.items()}
    authors = defaultdict(list)
    for student in sorted(answers):
        for question, answer in answers[student].items():
            authors[question, answer].append(student)
    annotated = []
    for grade in grades:
        own = answers.get(grade.student, {})
        grade = grade._replace(marks=tuple(_note_untouched(mark, own) for mark in grade.marks))
        is_untouched = own and not any(own.values()) or ran.get(grade.student) == []
        if is_untouched and not grade.auto:
            text = "no question has an answer in the notebook: is it the wrong file?"
            grade = grade._replace(flags=(*grade.flags, text), listed=(*grade.listed, ("untouched", text)))
        # No flag: code that two students took from a chapter is identical too.
        if text := _describe_identical(grade, own, authors):
            text += _quote_collaborators(ran[grade.student])
            grade = grade._replace(listed=(*grade.listed, ("identical", text)))
        annotated.append(grade)
    return annotated


def _note_untouched(mark: Mark, own: Mapping[str, str]) -> Mark:
    """Call a tested question unanswered if its cells are as handed out, and it has no points."""
    is_untouched = not mark.manual and mark.points == 0 and own.get(mark.question) == ""
    return mark._replace(unanswered=True) if is_untouched else mark


def _extract_answers(notebook: Sequence[Shown], given: set[str]) -> dict[str, str]:
    """By question, the lines and pasted pictures that the student has added, without white space."""
    parts: dict[str, list[str]] = defaultdict(list)
    for cell in notebook:
        if question := cell["question"]:
            lines = [line for line in cell["source"].splitlines() if released.normalize(line) not in given]
            parts[question] += ["".join(line.split()) for line in lines if not released.has_line(question, line)]
            if cell["kind"] != "code":
                parts[question] += cell["pictures"]
    return {question: "".join(added) for question, added in parts.items()}


def _quote_collaborators(notebook: Sequence[Shown]) -> str:
    sources = [cell["source"] for cell in notebook if collaborators.is_cell("", cell["source"])]
    lines = [
        line for source in sources for line in source.splitlines() if line not in collaborators.SOURCE.splitlines()
    ]
    return f'. Collaborators and sources: "{" ".join(lines)[:QUOTED]}"' if lines else ""


def _describe_identical(grade: Grade, own: Mapping[str, str], authors: Mapping[tuple[str, str], list[str]]) -> str:
    questions = defaultdict(list)
    for mark in grade.marks:
        answer = own.get(mark.question, "")
        if len(answer) < (SHORTEST_TEXT if mark.manual else SHORTEST_CODE):
            continue
        others = [student for student in authors[mark.question, answer] if student != grade.student]
        if others:
            more = f" and {len(others) - NAMED} more" if len(others) > NAMED else ""
            questions[", ".join(others[:NAMED]) + more].append(mark.question)
    return "; ".join(f"{', '.join(names)} the same as {others}" for others, names in questions.items())

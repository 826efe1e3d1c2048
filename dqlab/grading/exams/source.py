r"""Read and validate the Markdown source of an exam.

The format, with any number of problems and of parts::

    # Title of the exam
    Instructions.

    ## Title of a problem (chapters 2, 4)
    What its parts have in common.

    ### (a) 5 points
    The question.

    #### Solution
    The model answer, with results in $\boxed{42}$.

    #### Rubric
    - 2: one criterion per line
    - 3: the points add up to those of the part

Any other heading or order is an error, so that a mistyped marker cannot put a solution into a question.
"""

import re
from collections import deque
from pathlib import Path
from typing import NamedTuple

CRITERION = re.compile(r"- (\d+): (\S.*)")
# A marker that is not a heading, a boxed result, or a comment, which would stay in the page's source.
PRIVATE_TEXT = re.compile(r"^\W*(solution|rubric)[*_ ]*([:.]|$)|\\boxed|<!--", re.IGNORECASE | re.MULTILINE)


class Criterion(NamedTuple):
    """One line of a rubric."""

    points: int
    text: str


class Part(NamedTuple):
    """A question with its solution and rubric. Texts are Markdown."""

    letter: str
    points: int
    question: str
    solution: str
    rubric: list[Criterion]


class Problem(NamedTuple):
    """Parts that share a setting."""

    title: str
    chapters: list[int]
    setting: str
    parts: list[Part]

    @property
    def points(self) -> int:
        """The sum over the parts."""
        return sum(part.points for part in self.parts)


class Exam(NamedTuple):
    """The contents of one source file."""

    title: str
    instructions: str
    problems: list[Problem]

    @property
    def points(self) -> int:
        """The sum over the problems."""
        return sum(problem.points for problem in self.problems)


class _Section(NamedTuple):
    line: int
    heading: str
    body: str


def read_exam(path: Path) -> Exam:
    """Parse a source, or raise a ValueError with the file, the line and the cause."""
    try:
        sections = _split_sections(path.read_text(encoding="utf-8-sig"))
        cover, match = _take_section(sections, r"# (.+)", "# Title")
        problems = [_read_problem(sections)]
        while sections:
            problems.append(_read_problem(sections))
        return Exam(match[1], _read_public_text(cover), problems)
    except UnicodeDecodeError:
        raise ValueError(f"{path}: save the file as UTF-8") from None
    except ValueError as error:
        raise ValueError(f"{path}: {error}") from None


def _split_sections(text: str) -> deque[_Section]:
    lines = text.rstrip().split("\n")
    starts: list[int] = []
    open_fence = None
    for index, line in enumerate(lines):
        is_first_text = not starts and bool(line.strip())
        is_heading = open_fence is None and line.lstrip().startswith("#")
        if is_first_text or is_heading:
            starts.append(index)
        elif line.lstrip().startswith("```"):
            open_fence = index if open_fence is None else None
    if open_fence is not None:
        raise ValueError(f"line {open_fence + 1}: the code block is not closed")
    ends = [*starts[1:], len(lines)]
    return deque(
        _Section(start + 1, lines[start].strip(), "\n".join(lines[start + 1 : end]).strip())
        for start, end in zip(starts, ends, strict=False)
    )


def _take_section(sections: deque[_Section], pattern: str, example: str) -> tuple[_Section, re.Match[str]]:
    if not sections:
        raise ValueError(f"expected a heading like '{example}', found the end of the file")
    section = sections.popleft()
    match = re.fullmatch(pattern, section.heading)
    if not match:
        raise ValueError(f"line {section.line}: expected a heading like '{example}', found '{section.heading}'")
    return section, match


def _read_public_text(section: _Section) -> str:
    if found := PRIVATE_TEXT.search(section.body):
        raise ValueError(
            f"line {section.line}: students would get '{found[0].strip()}' in this section: "
            "move it below '#### Solution'"
        )
    return section.body


def _read_problem(sections: deque[_Section]) -> Problem:
    setting, match = _take_section(sections, r"## (.+) \(chapters? (\d+(?:, *\d+)*)\)", "## Title (chapters 2, 4)")
    parts = [_read_part(sections, "a")]
    while sections and sections[0].heading.startswith("###"):
        parts.append(_read_part(sections, chr(ord("a") + len(parts))))
    chapters = [int(number) for number in match[2].split(",")]
    return Problem(match[1], chapters, _read_public_text(setting), parts)


def _read_part(sections: deque[_Section], letter: str) -> Part:
    question, match = _take_section(sections, rf"### \({letter}\) ([1-9]\d*) points?", f"### ({letter}) 5 points")
    solution, _ = _take_section(sections, "#### Solution", "#### Solution")
    rubric, _ = _take_section(sections, "#### Rubric", "#### Rubric")
    for section in (question, solution):
        if not section.body:
            raise ValueError(f"line {section.line}: there is no text below '{section.heading}'")
    points = int(match[1])
    return Part(letter, points, _read_public_text(question), solution.body, _read_rubric(rubric, points))


def _read_rubric(section: _Section, points: int) -> list[Criterion]:
    criteria = []
    for line in filter(str.strip, section.body.splitlines()):
        match = CRITERION.fullmatch(line)
        if not match:
            raise ValueError(f"line {section.line}: expected rubric lines like '- 2: criterion', found '{line}'")
        criteria.append(Criterion(int(match[1]), match[2]))
    total = sum(criterion.points for criterion in criteria)
    if total != points:
        raise ValueError(f"line {section.line}: the rubric adds up to {total} points, but the part has {points}")
    return criteria

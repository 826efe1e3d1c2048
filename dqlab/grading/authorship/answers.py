"""Find what a student wrote for the questions that are marked by hand: by cell ids, by marks, or by the questions' own words."""

import re
import urllib.parse
from collections.abc import Sequence
from typing import Any

from ..autograder import Question
from ..intake import files, pictures
from ..intake.notebooks import Cell
from ..intake.prefixes import count_common_prefix
from . import released

LONGEST, MOST = 100_000, 200
"""Characters of one cell and cells of one answer that are shown; what is beyond is in the notebook, and the page says so."""
DATA = re.compile(r"[A-Za-z0-9+/=]{2000,}")
PLACEHOLDER = "_Type your answer here, replacing this text._"
CHECK = re.compile(r"^grader\.check\([^()\n]*\)", re.MULTILINE)


def find(cells, questions, beside=None):
    """The answers to manual questions.

    Parameters
    ----------
    cells : list of dqlab.grading.intake.notebooks.Cell
        A student's notebook.
    questions : sequence of dqlab.grading.autograder.Question
        All questions, in order.
    beside : dict of str to dqlab.grading.intake.files.File, optional
        Pictures and documents beside the notebook, by name. If no cell refers to one, it belongs to the question that its file name contains,
        or else to all questions. Files that a page cannot show are listed by name.

    Returns
    -------
    dict
        For each manual question a list of {"kind": "markdown", "raw" or "code", "source": text, "pictures": addresses}:
        the cells between the question's text and
        the next question's. Empty where the question cannot be found any more. ``picture-1`` in a text is the first of its pictures.

    Examples
    --------
    >>> from dqlab.grading.authorship import answers
    >>> from dqlab.grading.autograder import Question
    >>> from dqlab.grading.intake.notebooks import Cell
    >>> question = Question("q2", 4, True, False, (), "**Question 2.** Why?", "")
    >>> answers.find([Cell("markdown", "**Question 2.** Why?"), Cell("markdown", "Because.")], [question])
    {'q2': [{'kind': 'markdown', 'source': 'Because.', 'pictures': []}]}
    """
    starts, borders = _borders(cells, questions)
    left = dict(beside or {})
    found = {}
    for question in questions:
        if not question.manual:
            continue
        start = starts[question.name]
        if start is not None:
            end = min((i for i in borders if i > start), default=len(cells))
            given = [
                _added(cell, question) if place == start or cell.id.startswith(f"{question.name}-text") else cell
                for place, cell in enumerate(cells[start:end], start)
            ]
        else:
            given = [cell for cell in cells if cell.id.startswith(f"{question.name}-answer")]
        kept = [cell for cell in given if not is_blank(cell)]
        found[question.name] = [_shown(cell, beside or {}, left) for cell in kept[:MOST]]
        if len(kept) > MOST:
            found[question.name].append(_note(f"{len(kept) - MOST} more cells are in the notebook."))
    _add_photographs(found, left)
    return found


def _added(cell, question):
    """What a student has written into the question's own cell. In an older edition's cell, only the text below the question is theirs."""
    asked = {released.normalize(line) for line in question.prompt.splitlines()} - {""}
    lines = cell.source.splitlines()
    earlier = {released.normalize(line) for line in lines if released.has_line(question.name, line)}
    is_untouched = {released.normalize(line) for line in lines} <= asked | earlier | {""}
    is_reworded = any(len(line.split()) > 3 for line in earlier - asked)  # a short line, as $$, may be the student's
    if is_untouched or is_reworded:
        asked |= earlier
    elif not asked <= {released.normalize(line) for line in lines}:
        known = [place for place, line in enumerate(lines) if released.normalize(line) in asked]
        lines = lines[known[-1] + 1 :] if known else []
    return cell._replace(source="\n".join(line for line in lines if released.normalize(line) not in asked).strip())


def prepare_cell(cell: Cell) -> dict[str, Any]:
    """A cell in the form that ``find`` gives, cut if it is long.

    Examples
    --------
    >>> from dqlab.grading.authorship import answers
    >>> from dqlab.grading.intake.notebooks import Cell
    >>> answers.prepare_cell(Cell("code", "x = 1"))
    {'kind': 'code', 'source': 'x = 1', 'pictures': []}
    """
    return _shown(cell, {}, {})


def _shown(cell, beside, left):
    """A cell as a page shows it."""
    source, more = cell.source, []
    if cell.kind == "markdown" and beside:

        def look_up(named):
            path = urllib.parse.unquote(named).replace("\\", "/").casefold()
            name = path.rpartition("/")[2]
            alike = [known for known in beside if known.casefold().rpartition("/")[2] == name]
            whole = max(alike, key=lambda known: count_common_prefix(known.casefold()[::-1], path[::-1]), default=None)
            if whole is None:
                return None
            left.pop(whole, None)
            return _picture(beside[whole])

        source, more = pictures.placed(source, look_up, len(cell.pictures))
    if cell.kind == "code":
        source = DATA.sub("...", source)
    if len(source) > LONGEST:
        source = source[:LONGEST] + "\n\n(This cell goes on in the notebook.)"
    return {"kind": cell.kind, "source": source, "pictures": [*cell.pictures, *more]}


def _picture(file):
    try:
        return pictures.address(file.read(files.LARGEST))
    except (OSError, ValueError):
        return None


def _note(text, shown=()):
    return {"kind": "markdown", "source": text, "pictures": list(shown)}


def _add_photographs(found, left):
    """Add photographs that no cell refers to, each made smaller once; files that cannot be shown are listed by name."""
    for name, file in left.items():
        numbers = re.findall(r"q(?:uestion)?[\s_-]*(\d+[a-z]?)|(?<![^\W_])(\d+[a-z])(?![^\W_])", name.casefold())
        named = {f"q{one or other}" for one, other in numbers}
        of = [question for question in found if question in named] or list(found)
        picture = _picture(file) if of and name.lower().endswith(pictures.SUFFIXES) else None
        said = (
            "Handed in beside the notebook:"
            if picture
            else f"Handed in beside the notebook, to be opened there: `{name}`"
        )
        for question in of:
            found[question].append(_note(said, [picture] if picture else []))


def _borders(cells, questions):
    """Where each question begins, and where anything else does."""
    starts = {question.name: _start(cells, question.name, question) for question in questions}
    return starts, {start for start in starts.values() if start is not None} | _page(cells)


def places(cells, questions):
    """The question that each cell belongs to.

    Parameters
    ----------
    cells : sequence of dqlab.grading.intake.notebooks.Cell
    questions : sequence of dqlab.grading.autograder.Question

    Returns
    -------
    list of str or None
        A question's name; None for a cell that belongs to none.

    Examples
    --------
    >>> from dqlab.grading.authorship import answers
    >>> from dqlab.grading.autograder import Question
    >>> from dqlab.grading.intake.notebooks import Cell
    >>> question = Question("q2", 4, True, False, (), "**Question 2.** Why?", "")
    >>> answers.places([Cell("code", "import numpy"), Cell("markdown", "**Question 2.** Why?"), Cell("code", "1")], [question])
    [None, 'q2', 'q2']
    """
    starts, borders = _borders(cells, questions)
    by_start = {start: name for name, start in starts.items() if start is not None}
    found, current = [], None
    for place, cell in enumerate(cells):
        current = by_start.get(place) if place in borders else current
        own = re.match(r"(\w+)-answer", cell.id)
        found.append(own[1] if own and own[1] in starts else current)
    return found


def _page(cells):
    """Cells that belong to no question: by their ids, or, in a notebook that has lost them, by their headings."""
    if any("-text" in cell.id for cell in cells):
        return {i for i, cell in enumerate(cells) if cell.id.startswith("page-")}
    return {i for i, cell in enumerate(cells) if cell.kind == "markdown" and _opens_section(cell.source)}


def _opens_section(text: str) -> bool:
    """A heading below level 2 may be the student's, unless it comes with a sentence that was handed out."""
    if not text.startswith("###"):
        return text.startswith(("# ", "## "))
    return any(len(line.split()) > 3 and released.has_line(None, line) for line in text.splitlines())


def _start(cells, name, question):
    """Where a question's text is: by the cell's id, else by its first line, in which editions may differ in the points."""
    for i, cell in enumerate(cells):
        if cell.id.startswith(f"{name}-text"):
            return i
    first = next((_unmarked(line) for line in question.prompt.splitlines() if line.strip()), None)
    for i, cell in enumerate(cells):
        if first and cell.kind == "markdown" and first in _unmarked(cell.source):
            return i
    heading = re.compile(rf"(#+ |\*\*)Question {re.escape(name.removeprefix('q'))}\b")  # its title may have changed
    for i, cell in enumerate(cells):
        if cell.kind == "markdown" and heading.match(cell.source):
            return i
    return None


def _unmarked(text):
    return re.sub(r"(?<![ \t])[ \t]*\([^()\n]*\)", "", text).strip()


def is_blank(cell: Cell) -> bool:
    """Whether a cell holds nothing but placeholders, HTML comments and calls of ``grader.check``.

    Examples
    --------
    >>> from dqlab.grading.authorship import answers
    >>> from dqlab.grading.intake.notebooks import Cell
    >>> [answers.is_blank(Cell("markdown", answers.PLACEHOLDER + more)) for more in ("", " Because.")]
    [True, False]
    """
    # An unclosed comment stays; matching it too keeps the scan linear.
    text = re.sub(r"<!--.*?-->|(<!--.*)", r"\1", cell.source, flags=re.DOTALL)
    return not cell.pictures and CHECK.sub("", text.replace(PLACEHOLDER, "")).strip() in ("", "...")


def find_mentions(text: str, questions: Sequence[Question]) -> set[str]:
    """The names of the questions that a text mentions, as "question 4", "Q4" or "4b". "Question 4" includes 4b.

    Examples
    --------
    >>> from dqlab.grading.authorship import answers
    >>> from dqlab.grading.autograder import Question
    >>> questions = [Question(name, 1, True, False, (), "", "") for name in ("q1", "q2d", "q4", "q5b")]
    >>> sorted(answers.find_mentions("As in question 4 and in 5b, 1 is below $2d$.", questions))
    ['q4', 'q5b']
    """
    words = re.sub(r"\$[^$]*\$", " ", text.casefold().replace("$$", "$"))
    pattern = r"\b(?:q|questions?|exercise|problem)[ ._-]{0,3}(\d+[a-z]?)\b|\b(\d{1,3}[a-w])\b"  # 2x is a factor
    named = {f"q{one or other}" for one, other in re.findall(pattern, words)}
    named |= {name[:-1] for name in named if name[-1].isalpha() and name[:-1] in {one.name for one in questions}}
    return {one.name for one in questions if named & {one.name, re.sub(r"(?<=\d)[a-z]$", "", one.name)}}

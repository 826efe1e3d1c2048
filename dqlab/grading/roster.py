"""The students of a course, from the instructor's table."""

import re
import sys
from collections import Counter
from pathlib import Path

from .. import tables

_SHORTENED = re.compile(r"\d([.,]\d+)?e\+\d+", flags=re.IGNORECASE)  # what a spreadsheet makes of an id of many digits


def read(path: Path | str) -> list[tuple[str, str, str]]:
    """The students of a roster, as (id, file, name).

    Parameters
    ----------
    path : path-like
        A table, as ``dqlab.tables`` reads it, with a column ``student_id`` and, if wanted, ``file`` (as handed in) and ``name``.

    Returns
    -------
    list of tuple of str
        Ids in lower case; a missing entry is "". Guesses about the format, and lines without an id, are reported on standard error.

    Raises
    ------
    ValueError
        If the column is missing, an id comes twice, or a line cannot be read.

    Examples
    --------
    >>> import pathlib, tempfile
    >>> from dqlab.grading import roster
    >>> path = pathlib.Path(tempfile.mkdtemp(), "roster.csv")
    >>> _ = path.write_text("Student ID,Name\\n007,James Bond\\n")
    >>> roster.read(path)
    [('007', '', 'James Bond')]
    """
    path = Path(path)
    try:
        table = tables.read(path, ["student_id"], ["file", "name"])
    except ValueError as error:
        if "in its header" not in str(error):
            raise
        platforms = "Canvas, Moodle, Brightspace, Blackboard or Gradescope"
        raise ValueError(f"{error}. An export of {platforms} serves too, if its headers are in English") from None
    wrong = [f"line {row.line}: {why}" for row in table.rows if (why := row.wrong or check_id(row.cells[0]))]
    if wrong:
        more = f" (and {len(wrong) - 5} more lines)" if len(wrong) > 5 else ""
        raise ValueError(f"roster: {path.name}, {'; '.join(wrong[:5])}{more}")
    if not table.rows:
        raise ValueError(f"roster: there is no student in {path.name}")
    if table.said:
        print(table.said, file=sys.stderr)
    nobody = [str(row.line) for row in table.rows if not row.cells[0]]
    if nobody:
        print(f"{path.name}: no student_id in line {', '.join(nobody[:10])}; not used", file=sys.stderr)
    students = [(row.cells[0].casefold(), row.cells[1], row.cells[2]) for row in table.rows if row.cells[0]]
    twice = sorted(student for student, times in Counter(one for one, _, _ in students).items() if times > 1)
    if twice:
        raise ValueError(f"roster: {', '.join(twice[:10])} comes more than once in {path.name}")
    return students


def check_id(student: str) -> str:
    """What is wrong with an id, or "".

    >>> check_id("007"), check_id("1.2E+05")[:26]
    ('', 'the id 1.2E+05 is a number')
    """
    if _SHORTENED.fullmatch(student):
        return f"the id {student} is a number that a spreadsheet has shortened; make the column text and enter the ids again"
    return ""

"""Choose the column of a gradebook that gets an assignment's marks, and find its maximum."""

import math
import re
from typing import NamedTuple

from ...tables import cells
from ...tables.named import normal
from . import layouts
from .sheets import Sheet

_CANVAS = re.compile(r"(?P<title>.*?) ?\(\d+\)")
_CANVAS_TOTAL = re.compile(r"(current|final|override) (score|points|grade)", re.IGNORECASE)
# Canvas's importer skips every column whose header contains one of these, also an assignment's.
_CANVAS_SKIPPED = re.compile(r"(Current|Final) (Score|Points|Grade)|Override (Score|Grade)")
_BRIGHTSPACE = re.compile(
    r"(?P<title>.*?) (?P<kind>points grade|weighted grade|text grade|(?:grade|scheme) symbol)\s*(?P<about><.*>)?",
    re.IGNORECASE,
)
_BLACKBOARD = re.compile(
    r"(?P<title>.*?) ?\[total pts: (?P<sum>up to )?(?P<maximum>[\d.,]++)\s*+(?P<kind>[^\]]*)\]\s*(\|\d+)?",
    re.IGNORECASE,
)
_MOODLE = re.compile(r"(?:assignment: )?(?P<title>.*?)(?: \((?P<kind>real|percentage|letter|feedback)\))?", re.I | re.S)


class Column(NamedTuple):
    """A column of a gradebook: ``position`` is None for a new one, ``maximum`` is as the table writes it."""

    position: int | None
    title: str
    maximum: str = ""
    takes_points: bool = True


def list_columns(sheet: Sheet) -> list[Column]:
    """All columns that may hold marks.

    >>> header = ["Username", "Quiz [Total Pts: 20 Score] |77"]
    >>> list_columns(Sheet(None, layouts.BLACKBOARD, header, [], {}))
    [Column(position=1, title='Quiz', maximum='20', takes_points=True)]
    """
    reserved = {"", *map(normal, (*sheet.layout.columns, *layouts.OWN_COLUMNS))}
    return [_describe(sheet, index) for index, name in enumerate(sheet.header) if normal(name) not in reserved]


def _describe(sheet: Sheet, index: int) -> Column:
    name, layout = sheet.header[index], sheet.layout
    if layout is layouts.CANVAS:
        found, row = _CANVAS.fullmatch(name), sheet.find_points_row()
        maximum = "" if row is None else sheet.rows[row][index]
        is_total = "read only" in maximum.casefold() or not found and _CANVAS_TOTAL.search(name)
        return Column(index, found["title"] if found else name, maximum, not is_total)
    if layout is layouts.WORKSHEET:
        takes_points = normal(name) == "grade" and sheet.find("Scale") is None
        return Column(index, name, _read_first(sheet, "Maximum Grade"), takes_points)
    if layout is layouts.BRIGHTSPACE:
        if not (found := _BRIGHTSPACE.fullmatch(name)):
            return Column(index, name, takes_points=False)
        limit = re.search(r"maxpoints:\s*([\d.,]+)", found["about"] or "", re.IGNORECASE)
        takes_points = normal(found["kind"]) == "pointsgrade" and "passfail" not in normal(found["about"] or "")
        return Column(index, found["title"], limit[1] if limit else "", takes_points)
    if layout is layouts.BLACKBOARD and (found := _BLACKBOARD.fullmatch(name)):
        takes_points = not found["sum"] and normal(found["kind"]) in ("", "score", "points", "text")
        return Column(index, found["title"], found["maximum"], takes_points)
    if layout is layouts.MOODLE and (found := _MOODLE.fullmatch(name)):
        is_total = normal(found["title"]) == "coursetotal"
        return Column(index, found["title"], takes_points=normal(found["kind"] or "real") == "real" and not is_total)
    limits = "Max Points" if normal(name) == "totalscore" else f"{name} - Max Points"  # Gradescope's
    return Column(index, name, _read_first(sheet, limits))


def is_known_for_points(sheet: Sheet, column: Column) -> bool:
    """Whether the export says that a column holds points. Any other column may be text, such as groups "3,4"."""
    is_described = column.maximum or _name(sheet, column) != column.title
    return column.takes_points and bool(is_described)


def _read_first(sheet: Sheet, column: str) -> str:
    index = sheet.find(column)
    return "" if index is None else next((row[index] for row in sheet.rows if row[index]), "")


def choose(sheet: Sheet, name: str, title: str, wanted: str | None = None) -> Column:
    """The column for an assignment: the wanted one, the one with its title, or a new one.

    Parameters
    ----------
    sheet : Sheet
    name, title : str
        The assignment's, such as "sparse-models" and "Assignment 4. Sparse models with few bits".
    wanted : str, optional
        A column's title or its whole header. If there is no such column, it is added.

    Raises
    ------
    ValueError
        If several columns match, the column takes no points, or it has marks that may be another assignment's.

    Examples
    --------
    >>> sheet = Sheet(None, layouts.CANVAS, ["Student", "Assignment 10 (7)", "Assignment 1 (8)"], [], {})
    >>> choose(sheet, "tiny", "Assignment 1. Tiny").position, choose(sheet, "tiny", "Assignment 2. Tiny").position
    (2, None)
    """
    column = _choose(sheet, name, title, wanted)
    skipped = _CANVAS_SKIPPED.search(_name(sheet, column))
    if skipped and sheet.layout is layouts.CANVAS:
        raise ValueError(
            f"column: Canvas imports no column with {skipped[0]!r} in its title, got {column.title!r}. Rename the "
            "assignment in Canvas, or give another column as COLUMN= (--column)"
        )
    return column


def _choose(sheet: Sheet, name: str, title: str, wanted: str | None) -> Column:
    if sheet.layout is layouts.WORKSHEET:  # it is about one assignment
        if wanted and normal(wanted) != "grade":
            raise ValueError(f"column: a Moodle worksheet takes marks only in Grade, got {wanted!r}; leave it out")
        wanted = "Grade"
    if wanted:
        if _split(wanted) in [[], *map(_split, (*sheet.layout.columns, *layouts.OWN_COLUMNS))]:
            raise ValueError(f"column: expected the title of a column for marks, got {wanted!r}")
        return _find(sheet, wanted) or Column(None, wanted)
    number, _, subject = title.partition(". ")
    if column := _find(sheet, title, f"{number} {name}") or _find(sheet, subject, name):
        return column
    # A course may number its assignments differently, so a number alone does not justify replacing marks.
    column = _find(sheet, number)
    if column and _has_marks(sheet, column):
        raise ValueError(
            f"column: {column.title!r} in {sheet.path.name} has marks, which may be another assignment's. To replace "
            f'them, give COLUMN="{column.title}" (--column); any other title adds a column'
        )
    if not column and sheet.layout is layouts.GRADESCOPE and (scores := _find(sheet, "Total Score")):
        column = None if _has_marks(sheet, scores) else scores
    return column or Column(None, title)


def _split(title: str) -> list[str]:
    """Words and numbers, so that "HW1" is "hw 1" but "Quiz 1.1" is not "Quiz 11"."""
    return re.findall(r"\d+|[^\W\d_]+", title.casefold())


def _find(sheet: Sheet, *titles: str) -> Column | None:
    wanted = [_split(title) for title in titles if title]
    named = [one for one in list_columns(sheet) if _split(one.title) in wanted or _split(_name(sheet, one)) in wanted]
    usable = [one for one in named if one.takes_points]
    headers = ", ".join(repr(_name(sheet, one)) for one in usable or named)
    if len(usable) > 1:
        raise ValueError(f"column: {sheet.path.name} has {headers}; give one of them as COLUMN= (--column)")
    if named and not usable:
        raise ValueError(
            f"column: {headers} in {sheet.path.name} takes no points: it is calculated, or shows a scale, letters or "
            "percentages. Export it as points, or give another column as COLUMN= (--column)"
        )
    return usable[0] if usable else None


def _name(sheet: Sheet, column: Column) -> str:
    return column.title if column.position is None else sheet.header[column.position]


def _has_marks(sheet: Sheet, column: Column) -> bool:
    position = column.position
    return position is not None and any(re.search(r"\d", sheet.rows[row][position]) for row in sheet.students)


def parse_maximum(column: Column) -> float | None:
    """A column's maximum; None if the table gives none, or 0.

    >>> parse_maximum(Column(5, "Quiz", "12,50")), parse_maximum(Column(5, "Quiz", ""))
    (12.5, None)
    """
    if not column.maximum:
        return None
    sign = cells.decimal_sign([column.maximum]) or "."
    number = None if sign == "?" else cells.number(column.maximum, sign)
    if number is None or not 0 <= number < math.inf:
        raise ValueError(
            f"roster: the maximum of {column.title!r} is {column.maximum!r}; expected a number such as 1000 or 12.5"
        )
    return number or None

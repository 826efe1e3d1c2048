"""Fold the cells tagged ``hide-input`` or ``hide-cell`` under a link that says what they hold.

A folded cell that shows nothing joins the folded cell after it, so that the two share one link.
"""

from __future__ import annotations

from docutils import nodes

from dqlab._book.labels import CODE, name_code

from .cells import find_html, find_next_cell, find_parts, is_question, make_html

# myst-nb's names for what the two tags fold.
INPUT = "input"
ALL = "all"

STANDALONE = {"tag_exercise-test", "tag_exercise", "tag_from-scratch", "tag_lab"}  # the page runs these one by one


def fold_cells(cells: list[nodes.Element]) -> None:
    contents: list[nodes.Element] = []
    names: list[str] = []
    for cell in filter(is_folded, cells):
        names.append(name_contents(cell, is_first=cell is cells[0]))
        joins = joins_next_cell(cell)
        contents += take_contents(cell)
        if joins:
            cell.parent.remove(cell)
            continue
        opening = f'<details class="hide above-input"><summary>{format_label(names)}</summary>\n'
        cell[:0] = [make_html(opening), *contents, make_html("</details>\n")]
        contents = []
        names = []


def is_folded(cell: nodes.Element) -> bool:
    return cell.get("hide_mode") in (INPUT, ALL) and bool(find_parts(cell, "source"))


def name_contents(cell: nodes.Element, is_first: bool) -> str:
    source = find_parts(cell, "source")[0].astext()
    html = "".join(raw.astext() for raw in find_html(cell)) if find_parts(cell, "output") else None
    is_test = "tag_exercise-test" in cell["classes"]
    return name_code(source, html, is_first=is_first, is_test=is_test, hides_output=cell["hide_mode"] == ALL)


def is_silent(cell: nodes.Element) -> bool:
    """Whether a folded cell shows nothing but its link."""
    return cell["hide_mode"] == ALL or not find_parts(cell, "output")


def joins_next_cell(cell: nodes.Element) -> bool:
    following = find_next_cell(cell)
    if following is None or not is_folded(following) or is_question(following):
        return False
    if STANDALONE.intersection(cell["classes"] + following["classes"]):
        return False
    if cell["ids"] or find_html(cell):  # a link or a slide may lead to this cell
        return False
    return is_silent(cell)


def take_contents(cell: nodes.Element) -> list[nodes.Element]:
    """Remove and return what is to be folded. Without its ``hide_mode`` myst-nb leaves the cell alone."""
    contents = find_parts(cell, "source")
    if cell.attributes.pop("hide_mode") == ALL:
        contents += find_parts(cell, "output")
    for part in contents:
        cell.remove(part)
    return contents


def format_label(names: list[str]) -> str:
    """Such as "The book's test and code of the figure". Plain "code" is named only if there is nothing else."""
    specific = [name for name in dict.fromkeys(names) if name != CODE]
    return " and ".join(specific or [CODE]).capitalize()

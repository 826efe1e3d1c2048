"""The blocks of a built chapter: its headings, paragraphs, displays, boxes and cells, and their marks."""

from __future__ import annotations

from bs4 import Tag

STATEMENTS = ".proof:is(.theorem, .lemma, .proposition, .corollary)"
DEFINITIONS = ".proof:is(.definition, .algorithm)"
DISPLAYS = "div.math, div.amsmath"
TABLES = "table, .pst-scrollable-table-container"
POINTS = f"ul, ol, dl, blockquote, {TABLES}"
FIGURES = ".dq-explore, .dq-picture, .dq-predict, .dq-table"
HEADINGS = ["h1", "h2", "h3", "h4", "h5"]
LEFT_OUT = {"Exercises", "Notes", "Notes on the paper", "References"}
TAKE_AWAY = "Take-away"


def flatten(section: Tag) -> list[Tag]:
    """The blocks of a section and its subsections, except exercises and cells that show nothing."""
    for hint in section.select(".dq-skip"):  # where a reader may skip to; a lecture does not
        hint.decompose()
    for lab in section.select(":scope > .tag_lab"):  # the page shows a lab first, but a lecture explains it first
        for question in section.select(":scope > p:has(+ .dropdown, + .dq-lab-task)")[:1]:
            question.insert_before(lab)
    blocks = []
    for child in section.select(":scope > *"):
        if child.name == "section":
            blocks += [] if read_heading(child) in LEFT_OUT else flatten(child)
        elif child.name != "span" and not is_exercise(child) and not is_silent(child):
            blocks.append(child)
    return blocks


def is_exercise(block: Tag) -> bool:
    return block.css.match(".exercise, .solution, .tag_exercise, .tag_exercise-test")


def is_silent(block: Tag) -> bool:
    return block.css.match(".cell") and not find_output(block) and not find_code(block)


def has_mark(block: Tag, mark: str) -> bool:
    """Whether a block has a class or a cell tag. The theme wraps a table, so its class is one level down."""
    return block.css.match(f".{mark}, .tag_{mark}, .pst-scrollable-table-container:has(> .{mark})")


def is_marked(block: Tag) -> bool:
    return has_mark(block, "slide") or has_mark(block, "drawing")


def is_excluded(block: Tag) -> bool:
    return has_mark(block, "no-slide")


def find_output(cell: Tag) -> Tag | None:
    """The output of a cell. A folded one counts only if the cell is tagged ``slide``."""
    return cell.select_one(".cell_output" if is_marked(cell) else ":scope > .cell_output")


def find_code(cell: Tag) -> Tag | None:
    """The source of a cell. A folded one counts only if the cell is tagged ``slide`` and has no output."""
    is_forced = is_marked(cell) and not find_output(cell)
    return cell.select_one(".cell_input pre" if is_forced else ":scope > .cell_input pre")


def find_sections(block: Tag) -> list[Tag]:
    """The sections around a block, from the innermost to the chapter."""
    return [parent for parent in block.parents if parent.name == "section"]


def read_heading(section: Tag) -> str:
    return next(child for child in section.children if isinstance(child, Tag) and child.name in HEADINGS).text.strip()


def read_topic(block: Tag) -> str:
    """The heading of the outermost section below the chapter that contains a block."""
    return read_heading(find_sections(block)[-2:][0])

"""A slide, and an estimate of how full it is."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from enum import IntEnum

from bs4 import BeautifulSoup, Tag

# A slide with this many lines has a font of about 26 px. `_static/slides.js` shrinks a fuller one.
MAX_LINES = 19
WORDS_PER_LINE = 14
PARAGRAPH_GAP = 0.7
DISPLAY_LINES = 2
TABLE_ROW_LINES = 1.3
CODE_LINE = 0.8


class Priority(IntEnum):
    ALWAYS = 0
    HIGH = 1
    MEDIUM = 2
    LOW = 3
    LAST = 4


@dataclass
class Slide:
    """A slide made from the blocks `first` to `last` of a chapter. `text` stands to the left of `figures`."""

    kind: str
    first: int
    last: int
    text: str = ""
    figures: list[str] = field(default_factory=list)
    priority: Priority = Priority.ALWAYS
    title: str = ""
    label: str = ""
    notes: list[str] = field(default_factory=list)


def estimate_lines(markup: str) -> float:
    """Roughly how many lines of a slide some blocks fill."""
    blocks = BeautifulSoup(markup, "html.parser")
    displays = sum(DISPLAY_LINES + display.text.count("\\\\") for display in blocks.select("div.math"))
    prose = sum(PARAGRAPH_GAP + count_words(text) / WORDS_PER_LINE for text in blocks.select("p:not(table p)"))
    code = sum(1 + len(listing.text.splitlines()) for listing in blocks.select("pre"))
    printed = sum(1 + int(str(output["data-lines"])) for output in blocks.select(".highlight > [data-lines]"))
    return displays + prose + TABLE_ROW_LINES * len(blocks.select("tr")) + CODE_LINE * (code + printed)


def count_words(tag: Tag) -> int:
    """The length of a block, in which a formula counts as one word."""
    return len(re.sub(r"\\\(.*?\\\)|\\\[.*?\\\]", "x", tag.get_text(" "), flags=re.DOTALL).split())

"""Speaker's notes: the prose and the full proofs of a chapter, each with the slide that it belongs to."""

from __future__ import annotations

import html
import re

from bs4 import Tag

from .blocks import DEFINITIONS, HEADINGS, POINTS, STATEMENTS
from .slide import Slide

ANCHOR = re.compile(r' id="equation-[^"]*"')  # links lead to the equation on its slide, not to a copy in the notes


def add_notes(slides: list[Slide], blocks: list[Tag]) -> None:
    """Give each paragraph, list, display and proof to the slide that it belongs to."""
    statements = {slide.label: slide for slide in slides if slide.label}
    shown = {index for slide in slides for index in range(slide.first, slide.last + 1)}
    for index, block in enumerate(blocks[1:], 1):
        if block.css.match(".cell") or (index in shown and block.css.match(f"{POINTS}, {DEFINITIONS}, {STATEMENTS}")):
            continue
        owners = [statements[label] for label in find_proved(block) if label in statements]
        for slide in owners or [find_owner(slides, blocks, index)]:
            if block.name not in HEADINGS:
                slide.notes.append(ANCHOR.sub("", str(block)))
            elif block.text.strip() != slide.title:
                slide.notes.append(f"<p><strong>{html.escape(block.text)}</strong></p>")


def find_proved(block: Tag) -> list[str]:
    """The labels that a proof names in its first words, as in "Proof. Of Theorem 4.1 and Theorem 4.2"."""
    labels, words = [], ""
    for part in block.select(".proof > p:first-child")[:1]:
        for piece in part.strings:
            if link := piece.find_parent("a"):
                labels.append(str(link["href"]).partition("#")[2])
            else:
                words += piece
            if set(words.lower().replace("(", " ").split()) - {"proof.", "of", "and"}:
                break
    return labels


def find_owner(slides: list[Slide], blocks: list[Tag], index: int) -> Slide:
    """The slide before a block, or the next one if the block opens its section or introduces that slide."""
    before = [slide for slide in slides if slide.first <= index][-1]
    after = next((slide for slide in slides if slide.first > index), before)
    section = blocks[index].parent
    if not any(parent is section for parent in blocks[after.first].parents) or index == 1:
        return before
    opens = blocks[before.first].parent is not section
    is_last = after.first == index + 1 and blocks[index].name == "p"
    introduces = is_last and (index > before.last + 1 or after.kind in ("text", "picture", "control", "listing"))
    return after if opens or introduces else before

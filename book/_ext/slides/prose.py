"""Passages: the paragraphs, displays, lists and tables that belong together on a slide.

A paragraph is cut only at its start or its end, and never starts at a sentence that refers to the one before.
"""

from __future__ import annotations

import re

from bs4 import BeautifulSoup, Tag

from .blocks import DISPLAYS, POINTS, is_excluded, is_marked
from .slide import MAX_LINES, Slide, count_words, estimate_lines

MAX_LEAD_WORDS = 35  # of an unmarked paragraph that leads to a formula, list or statement
SENTENCE_END = re.compile(r"(?<=[.?!])(?<!\bal\.)(?<!\bi\.e\.)(?<!\be\.g\.)\s+(?![a-z\s])")
DEFINING = re.compile(r"(Let|Assume|Suppose|Write|We write|Call|Take|Draw|Consider|Fix)\b")
OPENS_WITH_PRONOUN = re.compile(r"(It|Its|They|Their|This|That|These|Those)\b(?! chapter)")
REFERS_BACK = re.compile(
    r"^([a-z]|(So|Then|Hence|Thus|But|And|That|Both|Otherwise|Instead)\b)"
    r"|\b(?i:its?|this|these|those|they|their|them|such|also|too|therefore|then)\b"
)


def parse(markup: str) -> BeautifulSoup:
    return BeautifulSoup(markup, "html.parser")


def split_sentences(paragraph: Tag) -> list[str]:
    """The HTML of each sentence. No element is cut, and a run-in heading is a sentence of its own."""
    sentences = [""]
    for child in paragraph.children:
        if isinstance(child, Tag):
            sentences[-1] += str(child)
            if child.name in ("strong", "em") and child.get_text().endswith((".", "?")):
                sentences.append("")
        else:
            first, *others = SENTENCE_END.split(child.output_ready())  # type: ignore[attr-defined]
            sentences[-1] += first
            sentences += others
    return [sentence.strip() for sentence in sentences if sentence.strip()]


def list_endings(paragraph: Tag) -> list[str]:
    """The paragraph and those of its endings that can stand alone, longest first."""
    sentences = split_sentences(paragraph)
    starts = [at for at in range(1, len(sentences)) if not REFERS_BACK.search(parse(sentences[at]).text)]
    return [str(paragraph), *(f"<p>{' '.join(sentences[at:])}</p>" for at in starts)]


def list_beginnings(paragraph: Tag) -> list[str]:
    """The paragraph and its beginnings, longest first."""
    sentences = split_sentences(paragraph)
    return [f"<p>{' '.join(sentences[:end])}</p>" for end in range(len(sentences), 0, -1)]


def is_free_paragraph(blocks: list[Tag], index: int, free: int) -> bool:
    """Whether a block is a paragraph that a slide may take. The blocks before `free` are on earlier slides."""
    return index >= free and blocks[index].name == "p" and not is_excluded(blocks[index])


def quote_paragraph(blocks: list[Tag], index: int, free: int) -> str:
    """A paragraph that a slide needs. If it opens with a pronoun, the end of the paragraph before comes with it."""
    paragraph = blocks[index]
    opens_lab = paragraph.css.match("section:has(> .tag_lab) > p:first-of-type")  # its first sentence has the setting
    cuts = list_beginnings(paragraph) if opens_lab else list_endings(paragraph)
    fitting = [text for text in cuts if is_marked(paragraph) or count_words(parse(text)) <= MAX_LEAD_WORDS]
    text = fitting[0] if fitting else cuts[-1]
    while OPENS_WITH_PRONOUN.match(parse(text).text) and is_free_paragraph(blocks, index - 1, free):
        index -= 1
        text = list_endings(blocks[index])[-1] + text
    return text


def introduces_symbols(paragraph: Tag) -> bool:
    """Whether a paragraph has formulas, and defines something or opens its section."""
    if not paragraph.select_one(".math"):
        return False
    opens_section = not paragraph.find_previous_sibling(["p", "div", "ul", "ol"])
    defines = any(DEFINING.match(parse(sentence).text) for sentence in split_sentences(paragraph))
    return opens_section or defines or bool(paragraph.select_one("em, strong"))


def propose_passage(blocks: list[Tag], first: int, free: int) -> Slide:
    """A paragraph with the display, list or table after it, and the rest of the sentence that a display is part of."""
    slide = Slide("text", first, first, str(blocks[first]))
    if blocks[first].name == "p":
        slide.text = quote_paragraph(blocks, first, free)
        if matches(blocks, first + 1, f"{DISPLAYS}, {POINTS}"):
            slide.last += 1
            slide.text += str(blocks[slide.last])
    elif is_free_paragraph(blocks, first - 1, free) and not blocks[first].css.match(".dq-points"):
        slide.text = quote_paragraph(blocks, first - 1, free) + slide.text
    finish_sentence(slide, blocks)
    return slide


def finish_sentence(slide: Slide, blocks: list[Tag]) -> None:
    """Add the words after a display, such as "where ...", and the displays that they lead to."""
    while blocks[slide.last].css.match(DISPLAYS) and matches(blocks, slide.last + 1, "p"):
        paragraph = blocks[slide.last + 1]
        if not paragraph.text[:1].islower():
            return
        sentences = split_sentences(paragraph)
        if matches(blocks, slide.last + 2, DISPLAYS):
            longer = f"{slide.text}{paragraph}{blocks[slide.last + 2]}"
            if len(sentences) == 1 or estimate_lines(longer) <= MAX_LINES:
                slide.text = longer
                slide.last += 2
                continue
        if is_marked(paragraph) or len(sentences) == 1:
            slide.text += str(paragraph)
            slide.last += 1
        else:
            slide.text += f"<p>{sentences[0]}</p>"
        return


def matches(blocks: list[Tag], index: int, selector: str) -> bool:
    """Whether there is a block at `index` that is of this kind and may be shown."""
    return index < len(blocks) and blocks[index].css.match(selector) and not is_excluded(blocks[index])

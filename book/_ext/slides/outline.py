"""Choose a lecture's slides from the blocks of a chapter.

Every definition, algorithm and statement gets a slide. Formulas, controls, figures, predictions and small tables
follow by priority until the deck has `LENGTH` slides. A cell tagged ``slide`` always gets one, ``no-slide`` never.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field, replace
from enum import IntEnum

from bs4 import Tag

from .ideas import Entry
from .prose import count_words, estimate_lines, find_prompt, list_sentences, shorten

LENGTH = 26
FORMULAS_PER_SLIDE = 3
STATEMENTS = ".proof:is(.theorem, .lemma, .proposition, .corollary)"
DEFINITIONS = ".proof:is(.definition, .algorithm)"
DISPLAYS = "div.math, div.amsmath"
FIGURES = ".dq-explore, .dq-picture, .dq-predict, .dq-table"
LEFT_OUT = {"Exercises", "References"}
HEADINGS = ["h1", "h2", "h3", "h4", "h5"]
MAX_ASSUMPTION_WORDS = 100
MAX_LIST_WORDS = 70
MAX_TABLE_WORDS = 90
MAX_LINES = 15  # of blocks that share a slide
MAX_LISTING_LINES = 22
SETTINGS = ["definition", "formulas"]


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


def plan_lecture(blocks: list[Tag], ideas: dict[str, Entry]) -> list[Slide]:
    """The slides of a chapter, in its order."""
    candidates = join_short(propose_slides(blocks, ideas), blocks)
    rank_slides(candidates, blocks)
    room = max(LENGTH, sum(slide.priority == Priority.ALWAYS for slide in candidates))
    slides = sorted(sorted(candidates, key=lambda slide: slide.priority)[:room], key=lambda slide: slide.first)
    for slide in slides:
        heading = read_heading(find_sections(blocks[slide.first])[0])
        slide.title = "Results" if (heading, slide.kind) == ("Definitions", "statement") else heading
    return slides


def flatten(section: Tag) -> list[Tag]:
    """The headings, paragraphs, displays, boxes and cells of a section and its subsections."""
    blocks = []
    for child in section.select(":scope > *"):
        if child.name == "section":
            blocks += [] if read_heading(child) in LEFT_OUT else flatten(child)
        elif child.name != "span" and not child.css.match(".exercise, .solution") and not is_silent(child):
            blocks.append(child)
    return blocks


def is_silent(block: Tag) -> bool:
    """Whether a block is a cell with neither output nor a listing for a slide."""
    return block.css.match(".cell") and not block.select_one(".cell_output") and not find_listing(block)


def find_listing(block: Tag) -> Tag | None:
    """The visible source of a cell in the section *The code*, if it fits a slide."""
    source = block.select_one(":scope > .cell_input [data-lines]")
    if source and int(str(source["data-lines"])) <= MAX_LISTING_LINES and read_topic(block) == "The code":
        return source.parent
    return None


def read_topic(block: Tag) -> str:
    """The heading of the outermost section below the chapter that contains a block."""
    return read_heading(find_sections(block)[-2:][0])


def find_sections(block: Tag) -> list[Tag]:
    """The sections around a block, from the innermost to the chapter."""
    return [parent for parent in block.parents if parent.name == "section"]


def read_heading(section: Tag) -> str:
    return next(child for child in section.children if isinstance(child, Tag) and child.name in HEADINGS).text.strip()


def propose_slides(blocks: list[Tag], ideas: dict[str, Entry]) -> list[Slide]:
    """Every slide that the chapter could have."""
    slides = [Slide("title", 0, 0, render_objectives(blocks))]
    for index, block in enumerate(blocks):
        if index <= slides[-1].last or block.css.match(".tag_no-slide"):
            continue
        if block.css.match(STATEMENTS):
            slides.append(propose_statement(block, index, ideas[str(block["id"])]))
        elif block.css.match(DEFINITIONS):
            slides.append(Slide("definition", index, index, str(block)))
        elif states_assumptions(block) and not blocks[index + 1].css.match(DISPLAYS):
            slides.append(Slide("definition", index, index, list_sentences(block, False)))
        elif block.css.match(DISPLAYS):
            slides.append(propose_formulas(blocks, index))
        elif block.name in ("ul", "ol", "blockquote") or block.css.match(".pst-scrollable-table-container"):
            slides += propose_points(blocks, index)
        elif block.select_one(".dq-predict"):
            slides.append(propose_prediction(blocks, index))
        elif (listing := find_listing(block)) and not block.select_one(FIGURES):
            lead = find_prompt(blocks[index - 1]) if blocks[index - 1].name == "p" else ""
            slides.append(Slide("listing", index, index, f"{lead}{listing}"))
        else:
            add_figures(slides, blocks, index)
    return slides


def render_objectives(blocks: list[Tag]) -> str:
    """The list in *Before you start*, with the words that lead to it."""
    goals = next((goals for block in blocks[:3] if (goals := block.select_one(".admonition > ul"))), None)
    return f"{goals.find_previous_sibling('p')}{goals}" if goals else ""


def states_assumptions(block: Tag) -> bool:
    """Whether a block is one of the paragraphs that open *Definitions* with the chapter's standing assumptions."""
    if not block.css.match("#definitions > p:has(.math)"):
        return False
    earlier = block.find_previous_siblings(lambda tag: tag.name not in ("h2", "span"))
    is_short = not earlier or sum(map(count_words, [*earlier, block])) <= MAX_ASSUMPTION_WORDS
    return is_short and all(tag.name == "p" for tag in earlier)


def propose_statement(block: Tag, index: int, entry: Entry) -> Slide:
    setting = f'<p class="dq-setting">{entry.setting}</p>' if entry.setting else ""
    idea = f'<p class="dq-idea"><strong>Proof idea.</strong> {entry.idea}</p>'
    return Slide("statement", index, index, f"{setting}{block}{idea}", label=str(block["id"]))


def join_short(slides: list[Slide], blocks: list[Tag]) -> list[Slide]:
    """Put short definitions and formulas on one slide with the definition or statement that follows them."""
    joined = slides[:1]
    for slide in slides[1:]:
        previous = joined[-1]
        is_text = previous.kind in SETTINGS and slide.kind in [*SETTINGS, "statement"]
        is_near = slide.first - previous.last <= 2 and blocks[slide.first].parent is blocks[previous.first].parent
        is_plain = not (previous.figures or slide.figures or "dq-setting" in slide.text)
        if is_text and is_near and is_plain and estimate_lines(previous.text + slide.text) <= MAX_LINES:
            kind = previous.kind if slide.kind == "formulas" else slide.kind
            joined[-1] = replace(slide, kind=kind, first=previous.first, text=previous.text + slide.text)
        else:
            joined.append(slide)
    return joined


def propose_formulas(blocks: list[Tag], first: int) -> Slide:
    """Displays that follow each other with at most two paragraphs between them, and the sentences around them."""
    displays = [first]
    for index in range(first + 1, len(blocks)):
        if blocks[index].css.match(DISPLAYS) and len(displays) < FORMULAS_PER_SLIDE:
            displays.append(index)
        elif blocks[index].name != "p" or index - displays[-1] > 2:
            break
    text = ""
    for index, block in enumerate(blocks[first - 1 : displays[-1] + 2], first - 1):
        if index in displays:
            text += str(block)
        elif states_assumptions(block):
            text += list_sentences(block, True)
        elif block.name == "p":
            text += shorten(block, index - 1 in displays, index + 1 in displays)
    return Slide("formulas", first, displays[-1], text)


def propose_points(blocks: list[Tag], index: int) -> list[Slide]:
    """A slide for the take-away, or for a short list, quotation or table."""
    block, before = blocks[index], blocks[index - 1]
    if read_topic(block) == "Take-away":
        return [Slide("take-away", index, index, str(block))]
    if count_words(block) > MAX_LIST_WORDS:
        return []
    lead = shorten(before, False, True) if before.name == "p" else ""
    return [Slide("points", index, index, f"{lead}{block}")]


def propose_prediction(blocks: list[Tag], index: int) -> Slide:
    """A question, and the output of the next cell, which the slide reveals after an answer."""
    slide = Slide("prediction", index, index, str(blocks[index].select_one(".dq-predict")))
    for cell in blocks[index + 1 : index + 2]:
        if output := cell.select_one(".cell_output:not(:has(.dq-predict))"):
            slide.text += f'<div class="dq-result">{output}</div>'
            slide.last += 1
    return slide


def add_figures(slides: list[Slide], blocks: list[Tag], index: int) -> None:
    """Propose the controls, pictures and small tables of a block. A picture goes beside the formulas that precede it."""
    block, before, previous = blocks[index], blocks[index - 1], slides[-1]
    found = [block] if block.css.match(FIGURES) else block.select(f":is({FIGURES}):not(.dq-explore *)")
    pictures = [str(one) for one in found if one.css.match(".dq-picture")]
    is_near = index - previous.last <= 3 and blocks[previous.last].parent is block.parent
    if len(pictures) == 1 and previous.kind == "formulas" and not previous.figures and is_near:
        previous.figures, previous.last = pictures, index
    else:
        slides += [Slide("picture", index, index, "", pictures[at : at + 2]) for at in range(0, len(pictures), 2)]
    for one in found:
        if one.css.match(".dq-explore"):
            slides.append(Slide("control", index, index, f"{find_prompt(before) if before.name == 'p' else ''}{one}"))
        elif one.css.match(".dq-table") and (count_words(one) <= MAX_TABLE_WORDS or block.css.match(".tag_slide")):
            slides.append(Slide("table", index, index, str(one)))


def rank_slides(slides: list[Slide], blocks: list[Tag]) -> None:
    """Prefer the first slide of each kind in a section, and the formulas that are numbered or lead to a statement."""
    seen: Counter[tuple[str, str]] = Counter()
    for slide, following in zip(slides, [*slides[1:], slides[-1]], strict=True):
        section, topic = blocks[slide.first].parent, read_topic(blocks[slide.first])
        earlier = seen[slide.kind, topic]
        seen[slide.kind, topic] += 1
        lacks_setting = following.kind == "statement" and "dq-setting" not in following.text
        prepares = lacks_setting and blocks[following.first].parent is section
        if blocks[slide.last].css.match(".tag_slide"):
            continue
        if slide.kind == "formulas":
            is_needed = prepares or topic == "Definitions" or 'class="eqno"' in slide.text
            slide.priority = Priority.ALWAYS if is_needed else Priority.HIGH if slide.figures else Priority.MEDIUM
        elif slide.kind in ("control", "prediction"):
            is_needed = not earlier and topic in ("The question", "Play", "Predict, then run")
            slide.priority = Priority.ALWAYS if is_needed else Priority(min(1 + earlier, Priority.LOW))
        elif slide.kind == "picture":
            is_needed = not earlier and topic == "Experiment"
            slide.priority = Priority.ALWAYS if is_needed else Priority.LOW if earlier else Priority.HIGH
        elif slide.kind == "points":
            slide.priority = Priority.LOW
        elif slide.kind in ("table", "listing"):
            slide.priority = Priority.LAST

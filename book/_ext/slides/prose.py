"""The sentences of a paragraph that a slide needs: those that introduce a formula, or ask a question."""

from __future__ import annotations

import re

from bs4 import BeautifulSoup, Tag

SENTENCE_END = re.compile(r"(?<=[.?!])(?<!\bal\.)(?<!\bi\.e\.)(?<!\be\.g\.)\s+(?![a-z\s])")
DEFINING = re.compile(r"(Let|Assume|Suppose|Write|We write|Take|Draw|Consider|Fix)\b")
RUN_IN = re.compile(r"<strong>[^<]*\.</strong>")
REFERS_BACK = re.compile(r"^(So|Then|Hence|Thus|That|This|These|Both|It|Its|They|Their)\b|\b(it|its|this|them)\b")


def extract_text(markup: str) -> str:
    return BeautifulSoup(markup, "html.parser").get_text().strip()


def estimate_lines(markup: str) -> float:
    """Roughly how many lines of a slide some blocks fill."""
    blocks = BeautifulSoup(markup, "html.parser")
    rows = sum(2 + display.text.count("\\\\") for display in blocks.select("div.math"))
    return rows + sum(0.7 + count_words(paragraph) / 12 for paragraph in blocks.select("p"))


def count_words(tag: Tag) -> int:
    """The length of a block, in which a formula counts as one word."""
    return len(re.sub(r"\\\(.*?\\\)|\\\[.*?\\\]", "x", tag.get_text(" "), flags=re.DOTALL).split())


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


def shorten(paragraph: Tag, follows_formula: bool, leads_to_formula: bool) -> str:
    """A paragraph next to a display, cut to the sentences that the display is part of and those that define symbols."""
    sentences = split_sentences(paragraph)
    texts = [extract_text(sentence) for sentence in sentences]
    chosen = {0} if follows_formula and "".join(texts)[:1].islower() else set()
    if leads_to_formula:
        chosen |= {at for at, text in enumerate(texts) if DEFINING.match(text) or "<strong>" in sentences[at]}
        chosen |= set(range(len(texts))[-1:])
        chosen |= {at - 1 for at in chosen if at and REFERS_BACK.search(texts[at])}
    return f"<p>{' '.join(sentences[at] for at in sorted(chosen))}</p>" if chosen else ""


def list_sentences(paragraph: Tag, leads_to_formula: bool) -> str:
    """A paragraph as a list of its sentences. The one that leads to a display stays outside the list."""
    sentences = split_sentences(paragraph)
    lead = f"<p>{sentences.pop()}</p>" if leads_to_formula else ""
    items = "".join(f"<li><p>{sentence}</p></li>" for sentence in sentences if not RUN_IN.fullmatch(sentence))
    return f"<ul>{items}</ul>{lead}" if items else lead


def find_prompt(paragraph: Tag) -> str:
    """What the paragraph before a control asks, or else its first sentence."""
    sentences = [one for one in split_sentences(paragraph) if not RUN_IN.fullmatch(one)]
    questions = [sentence for sentence in sentences if extract_text(sentence).endswith("?")]
    return f'<p class="dq-prompt">{" ".join(questions or sentences[:1])}</p>'

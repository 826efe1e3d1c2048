"""Put a lab's picture directly under its heading, fold its code, and connect its text with the cells that it calls.

The change that the third question asks for is read from the question's own words, so that the page's button cannot
apply anything else.
"""

from __future__ import annotations

import html
import json
import re

from docutils import nodes
from sphinx.util import logging

from .cells import find_parts, make_html

QUESTION = "Change the code."
REPLACEMENT = re.compile(r"replace `([^`]+)` by `([^`]+)`")
NAMED = re.compile(r"the (?:functions?|table) (\w+)")
FOLD = '<details class="hide above-input dq-lab-code"><summary>The lab\'s code</summary>\n'

logger = logging.getLogger(__name__)


def present_labs(cells: list[nodes.Element]) -> None:
    for index, lab in enumerate(cells):
        if "tag_lab" not in lab["classes"]:
            continue
        examples = [cell for cell in cells[:index] if "tag_from-scratch" in cell["classes"]]
        section = lab.parent
        link_functions(section, examples)
        for paragraph in section.findall(nodes.paragraph):
            if QUESTION in paragraph.astext():
                attach_change(paragraph, [*examples, lab])
        (code,) = find_parts(lab, "source")
        lab.remove(code)
        lab += [make_html(FOLD), code, make_html("</details>\n")]
        section.remove(lab)
        section.insert(1, lab)


def read_code(cell: nodes.Element) -> str:
    return find_parts(cell, "source")[0].astext()


def point_at(link: nodes.reference, cell: nodes.Element, index: int) -> None:
    """The anchor is inside the cell, where it lifts the veil of a prediction."""
    (code,) = find_parts(cell, "source")
    link["refid"] += f"-cell-{index + 1}"  # `edition_text` finds the link by the label in front
    code.append_attr_list("ids", [link["refid"]])


def link_functions(section: nodes.Element, examples: list[nodes.Element]) -> None:
    """Lead "the function f" to the cell that defines f. Its label may belong to a heading, screens above."""
    for link in section.findall(nodes.reference):
        named = NAMED.match(link.astext())
        if named is None or "refid" not in link:
            continue
        definition = re.compile(rf"^(def {named[1]}\(|{named[1]} =)", re.MULTILINE)
        for index, cell in enumerate(examples):
            if definition.search(read_code(cell)):
                point_at(link, cell, index)
                break


def attach_change(question: nodes.paragraph, cells: list[nodes.Element]) -> None:
    """Put the old and the new text below the question, for runnable/edits.js."""
    words = [f"`{part.astext()}`" if isinstance(part, nodes.literal) else part.astext() for part in question.children]
    found = REPLACEMENT.search("".join(words))
    code = "\n".join(map(read_code, cells))
    if found is None or code.count(found[1]) != 1 or found[2] in code:
        logger.warning(
            "This question must say: replace `OLD` by `NEW`. The lab's code must contain OLD once, and not NEW.",
            location=question,
        )
        return
    change = html.escape(json.dumps(found.groups()))
    following = question.parent.index(question) + 1
    question.parent.insert(following, make_html(f'<div class="dq-lab-task" data-change="{change}"></div>\n'))

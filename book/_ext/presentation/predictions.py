"""Veil the code cells that directly follow a prediction, until the reader has chosen an answer or asks for the result.

The veil is a style rule for screens. Paper, and browsers without ``:has()``, show the cells.
"""

from __future__ import annotations

from docutils import nodes

from .cells import find_next_cell, is_question, make_html

ASK = (
    '<details class="dq-ask"><summary>'
    '<span class="dq-show">The result appears when you choose an answer. <u>Show it now</u></span>'
    '<span class="dq-hide"><u>Hide the result</u></span></summary></details>\n'
)
# One rule per question, because the selector ~ also reaches the results of later questions in the section.
RULE = (
    "<style>@media screen {{ .dq-question-{index}:not(:has(input:checked, .dq-ask[open]))"
    " ~ .dq-result-{index}:not(:has(:target)) {{ display: none; }} }}</style>\n"
)


def veil_results(cells: list[nodes.Element]) -> None:
    for index, question in enumerate(filter(is_question, cells), 1):
        question["classes"] += ["dq-question", f"dq-question-{index}"]
        results = list_results(question)
        for cell in results:
            cell["classes"].append(f"dq-result-{index}")
        if results:
            question.append(make_html(RULE.format(index=index) + ASK))


def list_results(question: nodes.Element) -> list[nodes.Element]:
    """The code cells up to the next text or prediction."""
    results = []
    cell = find_next_cell(question)
    while cell is not None and not is_question(cell):
        results.append(cell)
        cell = find_next_cell(cell)
    return results

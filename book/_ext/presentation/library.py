"""Say under a cell that calls dqlab, and has no Run button, where it can be run."""

from __future__ import annotations

from docutils import nodes

from .cells import find_parts, make_html

NOTE = (
    '<p class="dq-needs-notebook">To run this code you need '
    '<a href="{root}_sources/{page}.ipynb" download>this chapter\'s notebook</a> '
    '(<a href="{root}book/coursework/student-guide.html#set-up">how to open it</a>).</p>\n'
)


def link_notebook(cells: list[nodes.Element], page: str) -> None:
    for cell in cells:
        if "tag_library" in cell["classes"] and "tag_in-page" not in cell["classes"]:
            (code,) = find_parts(cell, "source")
            cell.insert(cell.index(code) + 1, make_html(NOTE.format(root="../" * page.count("/"), page=page)))

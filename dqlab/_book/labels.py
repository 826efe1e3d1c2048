"""What a folded code cell is called, on its page and in a notebook."""

from __future__ import annotations

CODE = "code"
SETUP = "setup"
BOOK_TEST = "the book's test"
TEST = "test of the exercise"
OUTPUT_NAMES = {"dq-explore": "figure", "dq-picture": "figure", "dq-table": "table"}


def name_code(source: str, html: str | None, *, is_first: bool, is_test: bool, hides_output: bool) -> str:
    """Name a cell's code. `html` is the HTML among its outputs, or None if it has no output at all."""
    if is_test:
        return TEST
    if html is not None and not hides_output:
        shown = next((name for kind, name in OUTPUT_NAMES.items() if f'class="{kind}' in html), "output")
        return f"{CODE} of the {shown}"
    if is_first and "import " in source:
        return SETUP
    if "assert" in source or html is not None:
        return BOOK_TEST
    return CODE

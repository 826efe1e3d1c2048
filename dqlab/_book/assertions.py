"""In a reader's copy of a chapter, a folded assertion that fails prints a note, and its cell continues.

These assertions compare the text with the results, so a reader who changes a seed can make them fail. Each gets a
`with` statement around it. The copy defines the context manager itself, and so depends on no private name of dqlab.
"""

from __future__ import annotations

import ast
import re

GUARD = "with _note_failure():"
DEFINITION = """\
# Folded assertions compare the text with the results. If one fails, print a note and continue.
import contextlib
import IPython

_noted_executions = set()


@contextlib.contextmanager
def _note_failure():
    try:
        yield
    except AssertionError:
        execution = getattr(IPython.get_ipython(), "execution_count", None)
        if execution not in _noted_executions:
            print("Note: a check of these results failed. The text describes the original seeds, values and code.")
        _noted_executions.add(execution)


"""
CATCHES = re.compile(r"\b(?:except|raises|suppress)\b.*\b(?:AssertionError|(?:Base)?Exception)\b|\bexcept:")


def relax_assertions(source: str, tags: set[str]) -> str:
    """Guard the assertions of a folded cell, unless an exercise or the cell itself relies on their exceptions.

    >>> print(relax_assertions("assert error < 0.1", {"hide-cell"}))
    with _note_failure():
        assert error < 0.1
    """
    if tags & {"exercise-test", "raises-exception"} or CATCHES.search(source):
        return source
    lines = source.split("\n")
    for node in list_assertions(source):
        first = node.lineno - 1
        indent = lines[first][: node.col_offset]
        if indent.strip():  # `with` cannot follow a colon or a semicolon
            continue
        for index in range(first, node.end_lineno or node.lineno):
            lines[index] = f"    {lines[index]}"
        lines[first] = f"{indent}{GUARD}\n{lines[first]}"
    return "\n".join(lines)


def list_assertions(source: str) -> list[ast.Assert]:
    try:
        return [node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Assert)]
    except SyntaxError:  # a cell with magics
        return []

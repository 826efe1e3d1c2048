"""No regular expression can split a run of characters in many ways: a failing match would take very long.

The check reads the patterns and times nothing. It finds the two usual forms: neighbouring repeats that accept the same
character, as in ``\\d+\\.?\\d*``, and a repeat of a repeat, as in ``(\\w+\\s?)+``. It does not find searches that scan
to the end of the text from many starting points, such as ``<!--.*?-->``.
"""

import ast
import contextlib
import re
from re import _compiler, _parser
from typing import NamedTuple

import pytest

from dqlab.data import libsvm
from tests.conftest import ROOT

SAMPLE = [*map(chr, range(128)), "é"]
FUNCTIONS = {"compile", "match", "fullmatch", "search", "sub", "subn", "split", "findall", "finditer"}


class Ends(NamedTuple):
    """Whether a part may be empty, and the characters of the unbounded repeats that may start, end or fill it."""

    empty: bool = True
    first: frozenset = frozenset()
    last: frozenset = frozenset()
    whole: frozenset = frozenset()


class Ambiguous(Exception):
    pass


def analyse_sequence(items):
    so_far = Ends()
    for item in items:
        part = analyse_item(*item, items.state)
        if so_far.last & part.first:
            raise Ambiguous
        so_far = Ends(
            so_far.empty and part.empty,
            so_far.first | (part.first if so_far.empty else frozenset()),
            part.last | (so_far.last if part.empty else frozenset()),
            (part.whole if so_far.empty else frozenset()) | (so_far.whole if part.empty else frozenset()),
        )
    return so_far


def analyse_item(operation, argument, state):
    if operation.name == "SUBPATTERN":
        return analyse_sequence(argument[-1])
    if operation.name == "BRANCH":
        empty, *sets = zip(*map(analyse_sequence, argument[1]))
        return Ends(any(empty), *(frozenset().union(*some) for some in sets))
    if operation.name in ("ASSERT", "ASSERT_NOT"):
        analyse_sequence(argument[1])
    if operation.name not in ("MAX_REPEAT", "MIN_REPEAT"):  # possessive repeats give nothing back
        return Ends(empty=False)
    least, most, body = argument
    inner = analyse_sequence(body)
    if most != _parser.MAXREPEAT:
        return inner._replace(empty=inner.empty or not least)
    if inner.whole:
        raise Ambiguous
    accepted = frozenset(filter(_compiler.compile(body).fullmatch, SAMPLE))
    return Ends(inner.empty or not least, inner.first | accepted, inner.last | accepted, accepted)


def is_ambiguous(pattern):
    try:
        analyse_sequence(_parser.parse(pattern.decode("latin-1") if isinstance(pattern, bytes) else pattern))
    except Ambiguous:
        return True
    return False


def collect_patterns(path):
    """The patterns of a file that are literals, or are put together from literals and the file's constants."""
    tree, constants = ast.parse(path.read_bytes()), {"__builtins__": {}}
    for node in tree.body:
        if isinstance(node, ast.Assign) and isinstance(node.value, (ast.Constant, ast.BinOp, ast.JoinedStr)):
            with contextlib.suppress(NameError):
                exec(ast.unparse(node), constants)
    for node in ast.walk(tree):
        if isinstance(node, ast.Call) and ast.unparse(node.func) in {f"re.{name}" for name in FUNCTIONS}:
            with contextlib.suppress(NameError):
                yield node.lineno, eval(ast.unparse(node.args[0]), constants)


@pytest.mark.parametrize(
    "pattern", [r"(\s+\d+:\d+\.?\d*)*", r"(\w+\s?)+=", r"\s*([\w\s]+?)=", r"(a|b+)*c", r"\d*,?\d*"]
)
def test_known_faults_are_found(pattern):
    assert is_ambiguous(pattern)


def test_no_pattern_is_ambiguous():
    paths = [path for folder in ("dqlab", "book/_ext", ".ci") for path in (ROOT / folder).rglob("*.py")]
    found = [
        (f"{path.relative_to(ROOT)}:{line}", pattern)
        for path in paths
        if b"import re\n" in path.read_bytes().replace(b"\r", b"")
        for line, pattern in collect_patterns(path)
    ]
    found += [(name, one.pattern) for name, one in vars(libsvm).items() if isinstance(one, re.Pattern)]
    assert len(found) > 100
    assert [(place, pattern) for place, pattern in found if is_ambiguous(pattern)] == []

"""The visible tests of an assignment. They come with the library, so a notebook that was renamed or moved still finds them."""

import importlib
import re
import sys
from pathlib import Path
from typing import Any

from .. import _checks

TESTS = Path(__file__).parent / "visible_tests"


def grader(assignment):
    """Otter's checker with an assignment's visible tests.

    Parameters
    ----------
    assignment : str
        The assignment's name, e.g. "warm-up".

    Returns
    -------
    otter.Notebook
        ``grader.check("q1")`` tests question 1.

    Raises
    ------
    ValueError
        If there is no such assignment.
    ModuleNotFoundError
        If otter-grader is not installed.

    Examples
    --------
    >>> from dqlab import coursework
    >>> grader = coursework.grader("warm-up")
    """
    names = sorted(path.name for path in TESTS.iterdir() if path.is_dir())
    _checks.choice(assignment, "assignment", tuple(names))
    try:
        otter = importlib.import_module("otter")
    except ModuleNotFoundError:
        raise ModuleNotFoundError(
            'the visible tests need otter-grader: pip install "otter-grader>=7,<8" '
            "(on Colab, use the cell in the guide for students instead)"
        ) from None

    class Notebook(otter.Notebook):
        def check(self, question: str, global_env: dict[str, Any] | None = None) -> Any:
            names = sys._getframe(1).f_globals if global_env is None else global_env
            result = super().check(question, names)
            if result is not None:  # while it is graded, a notebook's checks do nothing
                _merge_undefined(result, names)
            return result

    return Notebook(tests_dir=str(TESTS / assignment))


def _merge_undefined(result: Any, names: dict[str, Any]) -> None:
    """Replace the failures for names that do not exist, as after a syntax error, by one message."""
    missing, others = [], []
    for one in result.test_case_results:
        found = re.search(r"(\w+) is not filled in: ", one.message or "")
        if found and found[1] not in names:
            missing.append((found[1], one))
        else:
            others.append(one)
    if missing:
        name, first = missing[0]
        first.message = f"{name} is not defined: run the cell that defines it, and correct the error if it shows one"
        result.test_case_results = [first, *others]

"""An answer counts as unwritten only if its function does nothing."""

import pytest

from dqlab.coursework import checks


def define(*lines):
    namespace = {}
    exec("\n    ".join(["def answer(x):", *lines]), namespace)
    return namespace["answer"]


@pytest.mark.parametrize("docstring", ["", '"Say it."'])
@pytest.mark.parametrize("value", ["True", "False", "-1", "0", "''", "()", "x", "'Say it.'"])
def test_returning_a_constant_is_an_answer(docstring, value):
    checks.filled_in(answer=define(docstring, f"return {value}"))
    with pytest.raises(AssertionError, match="not written yet"):
        checks.filled_in(answer=define(docstring, "..."))

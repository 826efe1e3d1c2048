"""Turn numba's compilation errors into one line that says what to do."""

import re

LOCATION = re.compile(r'File "([^"]+)", line (\d+):$')


def explain_failure(name: str, error: Exception) -> TypeError:
    """The error to raise when numba could not compile something that `name` calls."""
    return TypeError(
        f"{name}: numba cannot compile {find_culprit(str(error))}; rewrite that line with what numba supports, or pass "
        f"compiled=False to the decorator of its class, as in @dq.method(compiled=False), and likewise @dq.quantizer "
        f"or @dq.problem: it then runs as plain Python"
    )


def find_culprit(message: str) -> str:
    """The innermost line of source that numba's message marks with a caret."""
    lines = message.rpartition("(step: nopython frontend)")[2].splitlines()
    where = None
    for line, below in zip(lines, lines[1:], strict=False):
        where = where or LOCATION.match(line)
        if where and below.strip() == "^":
            return f"`{line.strip()}` (line {where[2]} of {where[1]})"
    return "one of the functions that it calls"

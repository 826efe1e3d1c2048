"""Count the lines of dqlab that Python interprets, to show without a clock that a loop is compiled."""

import sys
from collections import Counter
from collections.abc import Callable
from types import FrameType

SLACK = 50  # lines per function, for branches that depend on the data


def count_lines(run: Callable) -> Counter[str]:
    """The lines that the interpreter executes in a run, by function of dqlab."""
    lines: Counter[str] = Counter()

    def trace(frame: FrameType, event: str, argument: object) -> Callable | None:
        module = frame.f_globals.get("__name__", "")
        if not module.startswith("dqlab."):
            return None
        lines[f"{module}.{frame.f_code.co_name}"] += event == "line"
        return trace

    run()  # compilation is not counted
    previous = sys.gettrace()
    sys.settrace(trace)
    try:
        run()
    finally:
        sys.settrace(previous)
    return lines


def compare_lines(small_run: Callable, large_run: Callable) -> dict[str, int]:
    """The functions that execute more lines in the larger run, and how many more."""
    small = count_lines(small_run)
    large = count_lines(large_run)
    assert small, "nothing was traced"
    return {function: lines for function, lines in (large - small).items() if lines > SLACK}

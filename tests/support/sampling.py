"""Keep a few cases of a slow test in its suite, and leave the others to `make test-all`."""

import pytest


def sample_cases(cases, start=0, step=None):
    """Mark all cases as exhaustive except the one at `start` and, with a step, every step-th after it.

    A tuple holds the arguments of one case.
    """
    rows = [case if type(case) is tuple else (case,) for case in cases]
    kept = range(start, len(rows), step or len(rows))
    assert kept, "no case would stay in the suite"
    return [pytest.param(*row, marks=[] if at in kept else [pytest.mark.exhaustive]) for at, row in enumerate(rows)]

"""How many examples the property tests of readers draw: few, and the same each time, unless a longer run is asked for.

    LONGER=50 .venv/bin/python -m pytest tests/tables/test_tables.py tests/data/test_own.py tests/grading/test_any_submission.py

draws fifty times as many, and others each time.
"""

import os

from hypothesis import HealthCheck, settings

TIMES = int(os.environ.get("LONGER", "1"))


def examples(number: int, deadline: int | None = None) -> settings:
    """Settings for a test that draws so many examples, each of which may take `deadline` milliseconds."""
    return settings(
        max_examples=number * TIMES,
        deadline=deadline,
        derandomize=TIMES == 1,
        suppress_health_check=[HealthCheck.too_slow],
    )

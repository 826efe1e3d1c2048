"""The stages of `.ci/run`: ``python -m tests.support.ci START``, with the Unix time at which that script started.

It runs before anything is installed, so it imports only the standard library.
"""

import os
import subprocess
import sys
import time
from pathlib import Path

from .stages import Outcome, report_outcomes, run_stage
from .suites import find_suite, is_essential

TESTS = Path(__file__).resolve().parents[1]
DEADLINE_MINUTES = 60  # of the 90 that a run may take; the rest is for the files that have started
MAKE = "make --no-print-directory"
ALWAYS = {
    "test": f"{MAKE} test TORCH=",  # without PyTorch, as a newcomer runs it
    "PyTorch": f"{MAKE} torch",  # this fails unless it can be imported, since its tests would only be skipped
    "book": f"{MAKE} book",
    "essential": f"{MAKE} --assume-old=book test-essential",
}
LOWEST = "lowest versions"
ROTATING = ["library", "tools", "course", "site", LOWEST]


def rotate_stages() -> list[str]:
    """Rotate by the commit's hash: a shallow clone does not know the number of commits."""
    commit = subprocess.run(["git", "rev-parse", "--verify", "HEAD"], capture_output=True, text=True).stdout
    first = int(commit or "0", 16) % len(ROTATING)
    return ROTATING[first:] + ROTATING[:first]


def build_command(stage: str, deadline: float) -> str:
    if stage == LOWEST:
        return "python3 .ci/lowest.py --smoke"  # one file, so it needs no deadline once it has started
    return f"{MAKE} --assume-old=book test-{stage} SUITE_FLAGS=--essential=omit TEST_DEADLINE={deadline:.0f}"


def leave_stage(stage: str) -> Outcome:
    """Name the files of a stage without starting pytest, which would take long to collect them."""
    paths = sorted(path.relative_to(TESTS) for path in TESTS.rglob("test_*.py"))
    files = [f"tests/{path.as_posix()}" for path in paths if find_suite(path) == stage and not is_essential(path)]
    if stage == LOWEST:
        files = ["tests/repo/test_smoke.py"]
    lines = [f"LEFT in {stage}: {' '.join(files)}"]
    if stage == "library":
        lines.append("LEFT in bounds: all files")
    return Outcome(stage, None, lines, 0)


def main(start: float) -> int:
    minutes = float(os.environ.get("DQLAB_CI_MINUTES") or DEADLINE_MINUTES)
    deadline = start + 60 * minutes
    rotated = rotate_stages()
    print(f"Always: {', '.join(ALWAYS)}. Until minute {minutes:g}: {', '.join(rotated)}.")
    outcomes = [run_stage(stage, command) for stage, command in ALWAYS.items()]
    for stage in rotated:
        if time.time() < deadline:
            outcomes.append(run_stage(stage, build_command(stage, deadline)))
        else:
            outcomes.append(leave_stage(stage))
    return report_outcomes(outcomes, time.time() - start)


if __name__ == "__main__":
    sys.exit(main(float(sys.argv[1])))

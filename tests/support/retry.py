"""Run pytest, and then once more, alone, every browser test that failed.

``python -m tests.support.retry ARGUMENTS`` passes its arguments to pytest. A test that passes only at the second attempt
does not fail the run, but gets a line that starts with FLAKY, which the summary of the stages repeats.
"""

import json
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pytest

BROWSER_TESTS = "tests/browser/"
# A second attempt belongs to a file that has started. But each may wait for a timeout, so few fit after the deadline.
MOST_LATE_RETRIES = 3


def run_pytest(arguments):
    """Return pytest's exit status, and the ids of the tests that failed."""
    with tempfile.TemporaryDirectory() as cache:
        command = [sys.executable, "-m", "pytest", "-o", f"cache_dir={cache}", *arguments]
        status = subprocess.run(command).returncode
        record = Path(cache, "v", "cache", "lastfailed")
        if not record.is_file():
            return status, []
        return status, list(json.loads(record.read_text(encoding="utf8")))


def is_late(arguments):
    deadlines = [argument.split("=")[1] for argument in arguments if argument.startswith("--deadline=")]
    return any(time.time() >= float(deadline) for deadline in deadlines)


def main(arguments):
    status, failed = run_pytest(arguments)
    again = [test for test in failed if test.startswith(BROWSER_TESTS)]
    if status != pytest.ExitCode.TESTS_FAILED or not again:
        return status
    if is_late(arguments) and len(again) > MOST_LATE_RETRIES:
        print("Too many browser tests failed to run them again after the deadline")
        return status
    print("Running the failed browser tests once more, alone", flush=True)
    second_status, failed_twice = run_pytest(["-q", *again])
    if second_status not in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED):
        return second_status
    for test in again:
        if test not in failed_twice:
            print(f"FLAKY {test}")
    if len(again) < len(failed):
        return status
    return second_status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

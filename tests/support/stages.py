"""Run the stages of a test target, and end with a summary of them all.

``python -m tests.support.stages "name=command" ...`` runs shell commands in turn, also after one has failed.
"""

import argparse
import re
import subprocess
import sys
import time
from typing import NamedTuple

COUNT = re.compile(r"(\d+) (passed|failed|skipped|left|error)")
PYTEST_SUMMARY = re.compile(r" in [\d.]+s\b")
LISTED = ("CHANGED ", "CLOSE ", "VERSIONS ")  # the lines about outputs that differ without failing
REPORTED_TEST = re.compile(r"(FAILED|ERROR|FLAKY) (\S+\.(?:py|ipynb)\b.*?)(?: - .*)?")


class Outcome(NamedTuple):
    name: str
    status: int | None  # None if the stage did not start
    lines: list[str]
    seconds: float


def run_stage(name, command):
    """Run a command, and pass its output on."""
    print(f"== {name}", flush=True)
    start = time.monotonic()
    printed = bytearray()
    with subprocess.Popen(command, shell=True, stdout=subprocess.PIPE, close_fds=False) as process:
        while chunk := process.stdout.read1():
            printed += chunk
            sys.stdout.buffer.write(chunk)
            sys.stdout.flush()
    return Outcome(name, process.returncode, printed.decode(errors="replace").splitlines(), time.monotonic() - start)


def count_outcomes(lines):
    """Add up the counts in pytest's summaries."""
    counts = {}
    for line in filter(PYTEST_SUMMARY.search, lines):
        for number, outcome in COUNT.findall(line):
            counts[outcome] = counts.get(outcome, 0) + int(number)
    return [f"{number} {outcome}" for outcome, number in counts.items()]


def find_reported(lines):
    """Return the last verdict on each test that failed at least once."""
    matches = filter(None, map(REPORTED_TEST.fullmatch, lines))
    return {match[2]: match[1] for match in matches}


def find_left(outcome):
    """Return the lines that name the files left at the deadline. Those of an inner summary already name their stage."""
    summarised = [line for line in outcome.lines if line.startswith("LEFT in ")]
    if summarised:
        return summarised
    return [line.replace("LEFT", f"LEFT in {outcome.name}", 1) for line in outcome.lines if line.startswith("LEFT: ")]


def describe_outcome(outcome):
    if outcome.status is None:
        return f"{outcome.name} left"
    verdict = "FAILED" if outcome.status else "ok"
    details = [*count_outcomes(outcome.lines), f"{outcome.seconds:.0f} s"]
    return f"{outcome.name} {verdict} ({', '.join(details)})"


def report_outcomes(outcomes, seconds):
    """Print the summary, and return the exit status."""
    print("== summary")
    reported = {}
    for outcome in outcomes:
        reported |= find_reported(outcome.lines)
        for line in find_left(outcome):
            print(line)
    for line in sorted({line for outcome in outcomes for line in outcome.lines if line.startswith(LISTED)}):
        print(line)
    for test, verdict in reported.items():
        print(verdict, test)
    failed = any(outcome.status for outcome in outcomes)
    print(f"{'FAILED' if failed else 'PASSED'} in {seconds / 60:.1f} min: {'; '.join(map(describe_outcome, outcomes))}")
    return int(failed)


def main(arguments):
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("stages", nargs="+")
    parser.add_argument("--note", help="a line to print after the summary")
    options = parser.parse_args(arguments)

    start = time.monotonic()
    outcomes = [run_stage(*stage.split("=", 1)) for stage in options.stages]
    status = report_outcomes(outcomes, time.monotonic() - start)
    if options.note:
        print(options.note)
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

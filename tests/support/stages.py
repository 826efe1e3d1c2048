"""Run the stages of a test target of the Makefile, and end with one line that sums them up.

``python -m tests.support.stages "name=command" ...`` runs shell commands in turn, and stops at the first that fails.
"""

import re
import subprocess
import sys
import time

COUNT = re.compile(r"(\d+) (passed|failed|skipped|error)")
SUMMARY = re.compile(r" in [\d.]+s\b")


def run_stage(command):
    """Run a command, pass its output on, and return its status and the counts in pytest's summaries."""
    printed = bytearray()
    with subprocess.Popen(command, shell=True, stdout=subprocess.PIPE, close_fds=False) as process:
        while chunk := process.stdout.read1():
            printed += chunk
            sys.stdout.buffer.write(chunk)
            sys.stdout.flush()
    counts = {}
    for line in filter(SUMMARY.search, printed.decode(errors="replace").splitlines()):
        for number, outcome in COUNT.findall(line):
            counts[outcome] = counts.get(outcome, 0) + int(number)
    return process.returncode, counts


def main(stages):
    start, parts, failed = time.monotonic(), [], False
    for name, _, command in (stage.partition("=") for stage in stages):
        if failed:
            parts.append(f"{name} not run")
            continue
        print(f"== {name}", flush=True)
        before = time.monotonic()
        status, counts = run_stage(command)
        failed = status != 0
        details = [f"{number} {outcome}" for outcome, number in counts.items()] + [f"{time.monotonic() - before:.0f} s"]
        parts.append(f"{name} {'FAILED' if failed else 'ok'} ({', '.join(details)})")
    print(f"{'FAILED' if failed else 'PASSED'} in {(time.monotonic() - start) / 60:.1f} min: {'; '.join(parts)}")
    return int(failed)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

"""Make the runs of long_run/plan.txt that the table lacks. Start it once per core; it resumes where it was stopped."""

import argparse
import hashlib

import shared.one_thread  # noqa: F401
import torch
from filelock import FileLock, Timeout
from long_run.results import Run, list_runs, read_runs, save_run
from long_run.running import perform
from long_run.topics import CACHE


def try_run(run: Run) -> bool:
    """False if another process is making it."""
    try:
        with FileLock(CACHE.with_name(hashlib.sha256(repr(run).encode()).hexdigest()), timeout=0):
            if run not in read_runs():
                result = perform(run)
                save_run(run, result)
                print(*run.row, run.setting, run.seed, result, flush=True)
    except Timeout:
        return False
    return True


def make_next_run() -> bool:
    done = read_runs()
    return any(try_run(run) for run in list_runs(done) if run not in done)


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    torch.set_flush_denormal(True)
    while make_next_run():
        pass


if __name__ == "__main__":
    main()

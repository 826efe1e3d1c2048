"""Repeat the papers' experiments at their size and on their data. The same command resumes after an interruption."""

import argparse
import sys

from .reproduction import reproduce
from .runs import FIGURES
from .storage import STORED, save

INTERRUPTED = 130  # the shell's status for Ctrl-C


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m dqlab.experiments.papers", description=__doc__)
    parser.add_argument("only", nargs="*", help=f"some of {', '.join(FIGURES)}; by default all")
    parser.add_argument("--out", default="_build/papers", help="the folder to write (default: %(default)s)")
    parser.add_argument("--jobs", type=int, help="the most runs at a time (default: one per core)")
    parser.add_argument("--store", action="store_true", help="also replace the results that the book shows")
    arguments = parser.parse_args()
    try:
        results = reproduce(arguments.only, arguments.out, jobs=arguments.jobs)
    except (OSError, RuntimeError, ValueError) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        print("\nInterrupted. The finished runs are saved, and the same command resumes.", file=sys.stderr)
        sys.exit(INTERRUPTED)
    if arguments.store:
        for name, result in results.items():
            save(name, result, STORED)


if __name__ == "__main__":
    main()

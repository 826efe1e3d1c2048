"""Clock whole runs of the long run's transformer on four real ranks at 100 Mbit/s. Needs root, and an idle Linux."""

import argparse
import functools

import shared.one_thread

# isort: split
import pandas as pd
import shared.native  # noqa: F401
from long_run.ranks import launch
from long_run.real_training import Outcome, train_rank
from long_run.results import FOLDER, SEEDS, STEPS, WORKERS, Row, Run, read_runs
from long_run.running import load_characters
from shared import race_machine, slow_links

from dqlab.experiments._origins import record_origin

MEGABITS = 100
ROWS = {"Rounds, defaults": Row("scratch", "Rounds, defaults", 0), "plain DDP": Row("scratch", "exact", 0)}


def train_on_slow_link(run: Run) -> Outcome:
    slow_links.limit_rate(MEGABITS)
    before = slow_links.count_sent()
    outcome = train_rank(load_characters(), run, STEPS[run.row.task])
    return outcome._replace(bytes=slow_links.count_sent() - before)


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    task = load_characters()
    lines = []
    for name, row in ROWS.items():
        run = next(run for run in read_runs() if (run.row, run.seed) == (row, SEEDS[0]))
        before = race_machine.read_clocks()
        with slow_links.open_hosts(WORKERS) as hosts:
            outcome = launch(functools.partial(train_on_slow_link, run), hosts)
        seconds, busy, own = race_machine.read_clocks() - before
        print(f"{name}: other processes took {(busy - own) / seconds:.2f} cores", flush=True)
        losses = task.evaluate(outcome.weights, "test"), read_runs()[run].loss
        lines.append([name, round(outcome.seconds), f"{outcome.bytes / 1e6:.1f}", *(f"{one:.3f}" for one in losses)])
    columns = ["Method", "Seconds", "MB on the link", "Loss", "Simulated loss"]
    pd.DataFrame(lines, columns=columns).to_csv(FOLDER / "clocked.csv", index=False)
    record_origin(FOLDER / "clocked.csv", "benchmarks/clock_long.py")


if __name__ == "__main__":
    main()

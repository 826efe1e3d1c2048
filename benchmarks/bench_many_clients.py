"""Processor time per round with 10 participants, of 100 and of 10,000 workers. The aim is a ratio of at most 2.

The problem is nonconvex logistic regression with the shape of a9a: 123 features, and 30,000 rows for any number of
workers. Only the start and the end are recorded. The time per round is the difference between a long run and a short
one, so it leaves out what a run does once for every worker; that is printed beside it.
"""

import time
import tracemalloc
from collections.abc import Callable

import shared.one_thread

# isort: split
import numpy as np
import shared.native  # noqa: F401

import dqlab as dq

DIM = 123
ROWS = 30_000
FEW = 100
MANY = 10_000
PARTICIPANTS = 10
SHORT = 1_000
LONG = 21_000
FULL_SUM_LONG = 2_000  # these rounds are slow
REPEATS = 2
FULL_SUMS = ("EF21", "DIANA", "SCAFFOLD")
TOP = dq.quantizers.TopK(k=1, dim=DIM)
NATURAL = dq.quantizers.Natural(DIM)
Options = dict[str, object]
CASES: dict[str, tuple[str, dq.Quantizer, Options]] = {
    "FedAvg": ("FedAvg", NATURAL, {"local_steps": 2}),
    "MARINA": ("MARINA", NATURAL, {}),
    "EF21, running sum": ("EF21", TOP, {"running_sum": True}),
    "DIANA, running sum": ("DIANA", NATURAL, {"running_sum": True}),
    "SCAFFOLD, running sum": ("SCAFFOLD", NATURAL, {"local_steps": 2, "running_sum": True}),
    "EF21": ("EF21", TOP, {}),
    "DIANA": ("DIANA", NATURAL, {}),
    "SCAFFOLD": ("SCAFFOLD", NATURAL, {"local_steps": 2}),
}


def build_problem(workers: int) -> dq.Problem:
    rng = dq.stream(0, "rows")
    X = rng.standard_normal((ROWS, DIM)) / np.sqrt(DIM)
    y = np.where(X @ rng.standard_normal(DIM) > 0, 1.0, -1.0)
    return dq.problems.NonconvexLogistic.from_data(X, y, workers, 0.1)


def prepare_run(case: str, problem: dq.Problem) -> Callable[[int], object]:
    """A function that runs a case for so many rounds."""
    method, quantizer, fields = CASES[case]
    options: Options = {"stepsize": 0.01, "participants": PARTICIPANTS, "batch": 1} | fields
    return lambda rounds: dq.run(method, problem, quantizer, steps=rounds, record=rounds, **options)  # type: ignore[call-overload]


def measure_seconds(run: Callable[[int], object], rounds: int) -> float:
    seconds = []
    for _ in range(REPEATS):
        start = time.process_time()
        run(rounds)
        seconds.append(time.process_time() - start)
    return min(seconds)


def measure_round(run: Callable[[int], object], long: int) -> float:
    """Microseconds per round."""
    run(1)  # compiles
    return 1e6 * (measure_seconds(run, long) - measure_seconds(run, SHORT)) / (long - SHORT)


def measure_peak(run: Callable[[int], object], rounds: int) -> float:
    """The most megabytes that a run has allocated at one time."""
    tracemalloc.start()
    run(rounds)
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    return peak / 1e6


def main() -> None:
    few = build_problem(FEW)
    many = build_problem(MANY)
    print(f"{'':22} µs per round: {FEW} {MANY:>7,}   ratio   of {MANY:,}: s for one round, MB for {SHORT:,}")
    for case in CASES:
        run = prepare_run(case, many)
        fast = measure_round(prepare_run(case, few), LONG)
        slow = measure_round(run, FULL_SUM_LONG if case in FULL_SUMS else LONG)
        setup = measure_seconds(run, 1)
        peak = measure_peak(run, SHORT)
        print(f"{case:22} {fast:17.1f} {slow:7.1f} {slow / fast:7.1f} {setup:29.2f} {peak:13.0f}", flush=True)


if __name__ == "__main__":
    main()

"""DIANA with Rand-k on a9a over 20 workers, beside NumPy and scipy.sparse. `python benchmarks/bench_diana.py`.

The aim is 3 times NumPy's speed. The first baseline loops over the workers, as the pseudocode does. The second handles
all workers in one sparse product, and reuses its margins for the loss. Neither counts bits. Times are processor times.
"""

import functools
import itertools
import time
from collections.abc import Callable, Mapping

import numpy as np
import scipy.sparse as sp
from shared.timing import report

import dqlab as dq

WORKERS = 20
KEPT = 12
STEPS = 200
STRENGTH = 1e-3
STEPSIZE = 0.1
MEMORY = 0.09  # below 1 / (1 + omega)
ROUNDS = 7
AIM = 3


def compute_loss(margins: np.ndarray, x: np.ndarray) -> float:
    return np.log1p(np.exp(-margins)).mean() + STRENGTH / 2 * x @ x


def run_by_worker(whole: sp.csr_array, parts: list[sp.csr_array], records: bool) -> np.ndarray:
    """Return the last iterate. The rows are already multiplied by their labels."""
    rows, dim = whole.shape
    rng = dq.stream(0, "numpy")
    transposes = [part.T for part in parts]
    x = np.zeros(dim)
    shifts = np.zeros((WORKERS, dim))
    for _ in range(STEPS):
        if records:
            compute_loss(whole @ x, x)
        estimate = shifts.mean(axis=0)
        for part, transpose, shift in zip(parts, transposes, shifts, strict=True):
            gradient = transpose @ (-WORKERS / rows / (1 + np.exp(part @ x))) + STRENGTH * x
            indices = rng.permutation(dim)[:KEPT]
            message = dim / KEPT * (gradient - shift)[indices]
            estimate[indices] += message / WORKERS
            shift[indices] += MEMORY * message
        x -= STEPSIZE * estimate
    return x


def run_batched(whole: sp.csr_array, blocks: sp.csr_array, records: bool) -> np.ndarray:
    """The same with `blocks`, the block-diagonal matrix of the workers' transposes."""
    rows, dim = whole.shape
    rng = dq.stream(0, "numpy")
    mask = np.tile(dim / KEPT * (np.arange(dim) < KEPT), (WORKERS, 1))
    x = np.zeros(dim)
    shifts = np.zeros((WORKERS, dim))
    for _ in range(STEPS):
        margins = whole @ x
        if records:
            compute_loss(margins, x)
        gradients = (blocks @ (-WORKERS / rows / (1 + np.exp(margins)))).reshape(WORKERS, dim) + STRENGTH * x
        messages = rng.permuted(mask, axis=1) * (gradients - shifts)
        x -= STEPSIZE * (shifts + messages).mean(axis=0)
        shifts += MEMORY * messages
    return x


def run_dqlab(problem: dq.problems.DecentralisedLogistic, records: bool) -> np.ndarray:
    method = dq.algorithms.DIANA(STEPSIZE, MEMORY)
    quantizer = dq.quantizers.RandK(KEPT, problem.dim)
    return np.asarray(dq.run(method, problem, quantizer, steps=STEPS, record=("loss",) if records else ()).final)


def time_in_turns(candidates: Mapping[str, Callable[[], np.ndarray]]) -> dict[str, tuple[float, float]]:
    """Return the median and the least processor time of every candidate."""
    seconds: dict[str, list[float]] = {name: [] for name in candidates}
    for _ in range(ROUNDS):
        for name, call in candidates.items():
            start = time.process_time()
            call()
            seconds[name].append(time.process_time() - start)
    return {name: (float(np.median(times)), min(times)) for name, times in seconds.items()}


def main() -> None:
    data = dq.data.load("a9a")
    problem = dq.problems.DecentralisedLogistic.from_data(data.X, data.y, WORKERS, STRENGTH)
    whole = sp.csr_array(problem.rows.matrix().multiply(problem.y[:, None]))
    parts = [whole[first:last] for first, last in itertools.pairwise(problem.starts)]
    blocks = sp.csr_array(sp.block_diag(parts).T)
    for records, label in ((True, "with the loss at every step"), (False, "without the loss")):
        candidates = {
            "dqlab": functools.partial(run_dqlab, problem, records),
            "a loop over workers": functools.partial(run_by_worker, whole, parts, records),
            "batched workers": functools.partial(run_batched, whole, blocks, records),
        }
        losses = [dq.problems.value(problem, call()) for call in candidates.values()]  # this also compiles
        print(f"DIANA {label}; final losses {np.round(losses, 4)}")
        times = time_in_turns(candidates)
        ours = times.pop("dqlab")
        for name, theirs in times.items():
            report(f"  against {name}", theirs, ours, AIM, STEPS * 1e-3, "ms per step")


if __name__ == "__main__":
    main()

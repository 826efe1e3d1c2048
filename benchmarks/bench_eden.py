"""Eden and Trellis beside their peers: error and time at 2**20 float32 coordinates. `python benchmarks/bench_eden.py`.

The peers are faiss-cpu's and OpenFL's EDEN, if installed, and a Viterbi search in plain loops. Times are the least
processor time of several calls on one thread. faiss and the plain loops do not rotate, so their error holds for
Gaussian input only and they do less work; the plain loops also write no message.
"""

from __future__ import annotations

import importlib.util
import multiprocessing
import sys
import time
import types
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Any, NamedTuple

import numba
import numpy as np
import shared.native  # noqa: F401

DIM, WIDTHS = 1 << 20, (1, 2, 3, 4)
ROW = 4096  # faiss codes a batch of vectors, each with a scale of its own
LANES, STEPS = 64, 256  # paths that the plain loops search side by side, and their length


class Result(NamedTuple):
    error: float
    encoding: float  # nanoseconds per coordinate
    decoding: float


def draw_vector() -> np.ndarray:
    return np.random.default_rng(0).standard_normal(DIM, np.float32)


def time_call(call: Callable[[], Any], repeats: int = 9, clock: Callable[[], float] = time.process_time) -> float:
    """Nanoseconds per coordinate, after a call that compiles."""
    call()
    seconds = []
    for _ in range(repeats):
        start = clock()
        call()
        seconds.append(clock() - start)
    return min(seconds) / DIM * 1e9


def measure(encode: Callable[[np.ndarray], Any], decode: Callable[[Any], np.ndarray], **timing: Any) -> Result:
    u = draw_vector()
    message = encode(u)
    error = np.sum((decode(message).ravel() - u.astype(float)) ** 2) / np.sum(u.astype(float) ** 2)
    return Result(error, time_call(lambda: encode(u), **timing), time_call(lambda: decode(message), **timing))


def measure_ours(name: str, bits: int, threads: int = 1, **options: Any) -> Result:
    from dqlab import quantizers  # late: OpenFL's process imports this file, too
    from dqlab.quantizers import rotated

    q, keys = getattr(rotated, name)(bits, DIM, **options), iter(range(1000))
    numba.set_num_threads(threads)
    return measure(
        lambda u: (quantizers.send(q, u, shared=(key := next(keys))), key),
        lambda sent: quantizers.receive(q, sent[0], np.float32(1), sent[1]),
        clock=time.process_time if threads == 1 else time.perf_counter,
    )


def measure_faiss(bits: int) -> Result | None:
    if importlib.util.find_spec("faiss") is None:
        return None
    import faiss

    if not hasattr(faiss, "IndexEDEN"):
        return None
    faiss.omp_set_num_threads(1)
    index = faiss.IndexEDEN(ROW, faiss.METRIC_L2, bits)
    index.train(np.zeros((1, ROW), np.float32))  # learns only the centre
    return measure(lambda u: index.sa_encode(u.reshape(-1, ROW)), index.sa_decode, repeats=3)


def load_module(name: str, folder: Path) -> Any:
    spec: Any = importlib.util.spec_from_file_location(name, folder / f"{name.rpartition('.')[2]}.py")
    sys.modules[name] = module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def measure_openfl(bits: int) -> Result | None:
    """Needs a process of its own: it replaces OpenFL's packages, which need far more than torch, by empty ones."""
    spec = importlib.util.find_spec("openfl")
    if spec is None or spec.origin is None or importlib.util.find_spec("torch") is None:
        return None
    import torch

    torch.set_num_threads(1)
    sys.modules.update({name: types.ModuleType(name) for name in ("openfl", "openfl.pipelines")})
    folder = Path(spec.origin).parent / "pipelines"
    load_module("openfl.pipelines.pipeline", folder)
    eden = load_module("openfl.pipelines.eden_pipeline", folder).Eden(bits)
    return measure(
        lambda u: eden.compress(u, 1),
        lambda sent: eden.decompress(sent[0], {0: 1, 1: sent[3], 2: sent[1][0], 3: sent[2][0]}),
        repeats=3,
    )


@numba.njit(fastmath=True, error_model="numpy")
def search_in_loops(y: Any, levels: Any, subsets: Any, q: Any) -> None:
    """The trellis with 8 states, for `y` of shape (STEPS, LANES); the compiler vectorises the loops over lanes."""
    cost = np.full((STEPS + 1, 8, LANES), np.float32(1e30))
    nearest, second = np.zeros((STEPS, 4, LANES), np.float32), np.empty((STEPS, 8, LANES), np.uint8)
    errors = np.empty((4, LANES), np.float32)
    cost[0, 0] = 0
    for t in range(STEPS):
        errors[:] = 1e30
        for j in range(levels.size):
            level, least, chosen = levels[j], errors[j % 4], nearest[t, j % 4]
            for lane in range(LANES):
                error = (y[t, lane] - level) * (y[t, lane] - level)
                chosen[lane], least[lane] = level if error < least[lane] else chosen[lane], min(error, least[lane])
        for state in range(8):
            a, b = cost[t, state // 2], cost[t, state // 2 + 4]
            from_a, from_b = errors[subsets[state]], errors[subsets[state + 8]]
            for lane in range(LANES):
                one, other = a[lane] + from_a[lane], b[lane] + from_b[lane]
                cost[t + 1, state, lane], second[t, state, lane] = min(one, other), other < one
    ends = np.array([np.argmin(cost[STEPS, :, lane]) for lane in range(LANES)], np.uint8)
    for t in range(STEPS - 1, -1, -1):
        for lane in range(LANES):
            branch = np.uint8(ends[lane] + 8 * second[t, ends[lane], lane])
            q[t, lane], ends[lane] = nearest[t, subsets[branch], lane], branch // 2


def measure_loops(bits: int) -> Result:
    from dqlab.quantizers._simd.viterbi import list_subsets
    from dqlab.quantizers.rotated.levels import TRELLIS

    y, subsets = draw_vector().reshape(-1, STEPS, LANES), np.array(list_subsets(8), np.uint8)
    q = np.empty_like(y)
    encoding = time_call(lambda: [search_in_loops(a, TRELLIS[bits], subsets, b) for a, b in zip(y, q, strict=True)])
    exact, chosen = y.astype(float), q.astype(float)
    return Result(np.sum(exact**2) * np.sum(chosen**2) / np.sum(exact * chosen) ** 2 - 1, encoding, np.nan)


def report(name: str, result: Result | None, ours: Result | None = None) -> None:
    if result is None:
        print(f"  {name:28} not installed")
        return
    line = f"  {name:28} vNMSE {result.error:.5f}  encode {result.encoding:6.1f} ns  decode {result.decoding:6.1f} ns"
    if ours is not None:
        line += f"  {result.encoding / ours.encoding:.1f} and {result.decoding / ours.decoding:.1f} times our time"
    print(line.replace(" and nan", ""))


def main() -> None:
    cores = numba.get_num_threads()
    for bits in WIDTHS:
        print(f"bits per coordinate: {bits}")
        with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as process:
            openfl = process.submit(measure_openfl, bits).result()
        report("Eden", eden := measure_ours("Eden", bits))
        report("OpenFL", openfl, eden)
        report("faiss, no rotation", measure_faiss(bits), eden)
        report("Trellis", trellis := measure_ours("Trellis", bits))
        report("plain loops, search only", measure_loops(bits), trellis)
        for states in (32, 256):
            report(f"Trellis, {states} states", measure_ours("Trellis", bits, states=states))
        for name in ("Eden", "Trellis"):
            report(f"{name}, {cores} threads, wall time", measure_ours(name, bits, cores))


if __name__ == "__main__":
    main()

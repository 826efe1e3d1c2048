"""Time and bytes to the loss of uncompressed training, with real processes on slow links.

`python benchmarks/training_race.py`, as root on Linux, takes about half an hour on two cores. It writes the tables of the
page *Training with PyTorch* to `book/appendix/race`. That page describes the method. Arguments select a part:
`tune` or `race`, and `convnet` or `transformer`.
"""

import copy
import functools
import math
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import native  # noqa: F401
import numpy as np
import pandas as pd
import slow_links
import torch
import torch.distributed as dist
from race_models import TASKS, Task, compute_loss
from torch.distributed.algorithms.ddp_comm_hooks import default_hooks, powerSGD_hook

import dqlab as dq
from dqlab.experiments.workbench import step_seconds
from dqlab.torch.options import BITS

PAGE = Path(__file__).parent.parent / "book" / "appendix" / "race"
STEPS, MOST_STEPS, EVERY = 200, 400, 20
TURNS, TIMED = 3, 5  # methods take turns at so many timed steps, so that a busy moment meets them all alike
LINKS, UNLIMITED = (100, 1000), 100_000  # Mbit/s
TUNING_SEED, RATE_SEEDS, SEEDS = 0, (0, 4, 5), (1, 2, 3)
Q = dq.quantizers


def build_power_sgd(rank: int) -> tuple[Any, Any]:
    return powerSGD_hook.PowerSGDState(None, rank, start_powerSGD_iter=2), powerSGD_hook.powerSGD_hook


def bind_hook(*arguments: Any, **options: Any) -> Callable[[], tuple[Any, Any]]:
    return lambda: (None, dq.torch.hook(*arguments, **options))


WHOLE: dict[str, Any] = {"granularity": "bucket"}
FAMILIES: dict[str, dict[str, Any]] = {
    "none": {"": None},
    "fp16": {"": lambda: (None, default_hooks.fp16_compress_hook)},
    "PowerSGD": {f"rank={rank}": functools.partial(build_power_sgd, rank) for rank in (1, 2, 4, 8)},
    "hook()": {"": bind_hook()},
    "hook": {f"bits={bits}": bind_hook(bits=bits) for bits in (0.25, 0.5, 1, 2)},
    # Other candidates for the recommended setting. They run while tuning only.
    "others": {
        "EntropyCoded, 1 bit, unbiased": bind_hook(bits=1, error_feedback=False),
        "Eden, 1 bit, unbiased": bind_hook(Q.Eden, bits=1, **WHOLE),
        "Eden, 1 bit, feedback": bind_hook(Q.Eden, bits=1, unbiased=False, error_feedback=True, **WHOLE),
        "Trellis, 1 bit, unbiased": bind_hook(Q.Trellis, bits=1, **WHOLE),
        "QuantizedTopK, 5 %, feedback": bind_hook(
            lambda dim: Q.QuantizedTopK(1 + dim // 20, dim), error_feedback=True, **WHOLE
        ),
    },
}
# These race at the learning rate without compression. The ranks are here because the ones that won on the tuning seed
# did not carry over: to other seeds on the convolutional network, and to four workers on the transformer. Half a bit
# is within 3 % of the best rate on the convolutional network's tuning seed.
UNTUNED = {
    "convnet": [("hook()", ""), ("PowerSGD", "rank=8"), ("hook", "bits=0.5")],
    "transformer": [("hook()", ""), ("PowerSGD", "rank=4")],
}


class Entry(NamedTuple):
    family: str
    setting: str
    rate: float


class Training:
    """A model in this worker, with a running average of its weights: that makes the held-out loss smooth."""

    def __init__(self, task: Task, entry: Entry, seed: int) -> None:
        torch.manual_seed(seed)
        self.task, self.rng, net = task, dq.stream(seed, "batches", dist.get_rank()), task.build()
        self.average, self.optimiser = copy.deepcopy(net).eval(), task.optimiser(net.parameters(), entry.rate)
        # With more than one bucket, PowerSGD's collectives get out of order on gloo.
        self.model = torch.nn.parallel.DistributedDataParallel(
            net, bucket_cap_mb=100 if entry.family == "PowerSGD" else None
        )
        if build := FAMILIES[entry.family][entry.setting]:
            self.model.register_comm_hook(*build())
        pairs = zip(self.average.state_dict().values(), net.state_dict().values(), strict=True)
        self.losses: list[float] = []
        self.pairs = [pair for pair in pairs if pair[0].is_floating_point()]

    def step(self) -> None:
        inputs, targets = self.task.load()
        rows = self.rng.integers(self.task.held_out, len(inputs), self.task.batch)
        self.optimiser.zero_grad()
        compute_loss(self.model, inputs[rows], targets[rows]).backward()
        self.optimiser.step()

    def train(self) -> None:
        """Make `EVERY` steps, and note the held-out loss."""
        for _ in range(EVERY):
            self.step()
            for average, now in self.pairs:
                average.lerp_(now, 0.1)
        rows = slice(dist.get_rank(), self.task.held_out, dist.get_world_size())
        with torch.no_grad():
            loss = compute_loss(self.average, *(part[rows] for part in self.task.load()))
        self.losses.append(average_over_workers(loss))

    def find_loss(self, steps: int) -> float:
        while EVERY * len(self.losses) < steps:
            self.train()
        return self.losses[steps // EVERY - 1]

    def count_steps(self, target: float) -> float:
        """The steps to a loss, interpolated between evaluations; infinity if `MOST_STEPS` are too few."""
        for steps in range(2 * EVERY, MOST_STEPS + 1, EVERY):
            before, loss = self.find_loss(steps - EVERY), self.find_loss(steps)
            if loss <= target:
                return steps - EVERY * min((target - loss) / abs(before - loss), 1.0)
        return math.inf

    def time_steps(self) -> list[tuple[float, float]]:
        """The seconds of some steps, each with the mean bytes that left this worker."""
        dist.barrier()
        times, sent = [time.perf_counter()], slow_links.count_sent()
        for _ in range(TIMED):
            self.step()
            times.append(time.perf_counter())
        dist.barrier()
        return [(seconds, (slow_links.count_sent() - sent) / TIMED) for seconds in np.diff(times)]


def average_over_workers(value: Any) -> float:
    dist.all_reduce(total := torch.tensor(float(value), dtype=torch.float64))
    return float(total) / dist.get_world_size()


@functools.cache
def start(name: str, entry: Entry, seed: int) -> Training:
    return Training(TASKS[name], entry, seed)


def race(name: str, entries: list[Entry], seed: int, plain: Entry, links: tuple[int, ...]) -> list[dict[str, Any]]:
    """The iterates do not depend on the link. So every entry trains without a limit, and is then timed on each link."""
    target, trainings = start(name, plain, seed).find_loss(STEPS), [start(name, entry, seed) for entry in entries]
    common = {"model": name, "workers": dist.get_world_size(), "seed": seed, "target": target}
    rows = [common | e._asdict() | {"steps": t.count_steps(target)} for e, t in zip(entries, trainings, strict=True)]
    for link in links:
        slow_links.limit_rate(link)
        turns = np.concatenate([[training.time_steps() for training in trainings] for _ in range(TURNS)], axis=1)
        for row, medians in zip(rows, np.median(turns, axis=1), strict=True):
            row[f"step_{link}"], row[f"bytes_{link}"] = map(average_over_workers, medians)
    slow_links.limit_rate(UNLIMITED)
    return rows


def tune(name: str) -> list[dict[str, Any]]:
    """Every family's best setting on the slowest link, and then its best learning rate among three.

    The learning rate without compression comes first. It sets the target, so it is chosen on more seeds.
    """
    plains = [Entry("none", "", rate) for rate in TASKS[name].rates]
    plain = min(plains, key=lambda entry: sum(start(name, entry, seed).find_loss(STEPS) for seed in RATE_SEEDS))
    tuned = [(family, setting) for family in FAMILIES for setting in FAMILIES[family] if family != "hook()"]
    rows = race(name, [Entry(*pair, plain.rate) for pair in tuned], TUNING_SEED, plain, LINKS[:1])
    rows[0]["chosen"] = True
    for family in ("fp16", "PowerSGD", "hook"):
        best = min((row for row in rows if row["family"] == family), key=lambda row: row["steps"] * row["step_100"])
        more = race(name, [Entry(family, best["setting"], plain.rate * f) for f in (0.5, 2)], TUNING_SEED, plain, ())
        min([best, *more], key=lambda row: row["steps"])["chosen"] = True
        rows += more
    return rows


def race_chosen(name: str) -> list[dict[str, Any]]:
    tuning = pd.read_csv(PAGE / "tuning.csv", keep_default_na=False)
    chosen = tuning[(tuning.model == name) & (tuning.chosen == "True")]
    entries = [Entry(*row) for row in chosen[list(Entry._fields)].itertuples(index=False)]
    entries = [entry for entry in entries if entry != Entry("hook", f"bits={BITS:g}", entries[0].rate)]  # as hook()
    entries += [Entry(family, setting, entries[0].rate) for family, setting in UNTUNED[name]]
    entries = sorted(dict.fromkeys(entries), key=lambda entry: list(FAMILIES).index(entry.family))
    return [row for seed in SEEDS for row in race(name, entries, seed, entries[0], (*LINKS, UNLIMITED))]


def work(job: str, name: str, workers: int, folder: str, rank: int) -> None:
    torch.set_num_threads(1)
    dist.init_process_group("gloo", f"file://{folder}/store", rank=rank, world_size=workers)
    rows = {"tune": tune, "race": race_chosen}[job](name)
    pd.DataFrame(rows).to_pickle(Path(folder, str(rank)))
    dist.barrier()
    dist.destroy_process_group()


def launch(job: str, name: str, workers: int) -> pd.DataFrame:
    """Run a job with every worker on a host of its own."""
    environment = os.environ | {"GLOO_SOCKET_IFNAME": slow_links.INTERFACE, "OMP_NUM_THREADS": "1"}
    with slow_links.open_hosts(workers) as hosts, tempfile.TemporaryDirectory() as folder:
        command = [sys.executable, __file__, job, name, str(workers), folder]
        processes = [
            subprocess.Popen(["ip", "netns", "exec", host, *command, str(rank)], env=environment)
            for rank, host in enumerate(hosts)
        ]
        if any([process.wait() for process in processes]):
            raise SystemExit("a worker failed")
        print(table := pd.read_pickle(Path(folder, "0")), flush=True)
    return table


def format_range(values: Any) -> str:
    """The median, and the range over the seeds."""
    ends = values.median(), values.min(), values.max()
    return "{} ({}–{})".format(*("never" if math.isinf(end) else f"{end:.1f}" for end in ends))


def summarise(runs: pd.DataFrame) -> pd.DataFrame:
    """The table of one model."""
    lines = []
    for (workers, family, setting), some in runs.groupby(["workers", "family", "setting"], sort=False):
        label = f"{family}({setting})" if setting else family
        steps, sent = some.steps.median(), (some.steps * some.bytes_100).median() / 1e6
        seconds = (format_range(some.steps * some[f"step_{link}"]) for link in LINKS)
        lines.append([label, workers, *(f"{steps:.0f} {sent:.1f}".replace("inf", "never").split()), *seconds])
    return pd.DataFrame(lines, columns=["Method", "K", "Steps", "MB", "100 Mbit/s", "1 Gbit/s"])


def extrapolate(runs: pd.DataFrame) -> pd.DataFrame:
    """Many workers, from the bytes and the extra time of the transformer's steps with four."""
    columns = ["bytes_100", f"step_{UNLIMITED}"]
    four = runs[(runs.model == "transformer") & (runs.workers == 4)].groupby("family")[columns].median()
    size = sum(p.numel() for p in TASKS["transformer"].build().parameters())
    half, shards = (8 * four.bytes_100[family] / size / 1.5 for family in ("fp16", "hook()"))  # 2 (K - 1) / K = 1.5
    extra = (four[columns[1]]["hook()"] - four[columns[1]]["fp16"]) / size
    lines = []
    for K in (4, 16, 64, 1024):
        ways = ("all-reduce", half), ("gather", shards), ("shards", shards)
        bits = [step_seconds(way, K, 1, rate, bandwidth=1) for way, rate in ways]
        lines.append([K, *(f"{value:.1f}" for value in bits), f"{(bits[0] - bits[2]) / extra / 1e9:.1f}"])
    return pd.DataFrame(lines, columns=["K", "fp16", "Gather", "Shards", "Break-even, Gbit/s"])


def store(file: str, name: str, table: pd.DataFrame) -> None:
    """Replace the rows of one model."""
    old = pd.read_csv(PAGE / file) if (PAGE / file).exists() else table
    both = pd.concat([old[old.model != name], table]).sort_values("model", kind="stable")
    both.to_csv(PAGE / file, index=False, float_format="%.5g")


def main(arguments: list[str]) -> None:
    if unknown := set(arguments) - {"tune", "race", *TASKS}:
        raise SystemExit(f"unknown arguments {sorted(unknown)}\n\n{__doc__}")
    PAGE.mkdir(exist_ok=True)
    for name in [name for name in TASKS if name in arguments] or TASKS:
        if "tune" in arguments or "race" not in arguments:
            store("tuning.csv", name, launch("tune", name, 2))
        if "race" in arguments or "tune" not in arguments:
            store("runs.csv", name, runs := pd.concat([launch("race", name, workers) for workers in (2, 4)]))
            summarise(runs).to_csv(PAGE / f"{name}.csv", index=False)
            if name == "transformer":
                extrapolate(runs).to_csv(PAGE / "many-workers.csv", index=False)


if __name__ == "__main__":
    if len(sys.argv) == 6:
        work(sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4], int(sys.argv[5]))
    else:
        main(sys.argv[1:])

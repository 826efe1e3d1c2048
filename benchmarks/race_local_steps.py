"""Local steps as a rival in `training_race.py`: two workers average their rounded updates once per period.

`python benchmarks/race_local_steps.py [folder]` writes `local-steps.csv`. The workers are simulated in one process, with
the race's batches and targets. Seconds at 100 Mbit/s come from the race's stored step times; see `price_step`.
"""

import copy
import math
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import pandas as pd
import torch
from race_models import TASKS, compute_loss
from race_results import PAGE, UNLIMITED, read_runs
from torch import nn

import dqlab as dq

WORKERS, MOST_STEPS, EVERY = 2, 400, 20


class Setting(NamedTuple):
    model: str
    bits: int  # float16, or int8 with one scale per tensor
    period: int  # tuned on seed 0
    rate: float


SETTINGS = [
    Setting("convnet", 16, 8, 0.0125),
    Setting("convnet", 8, 4, 0.0125),
    Setting("transformer", 16, 16, 0.0015),
    Setting("transformer", 8, 32, 0.0015),
]


def list_weights(net: nn.Module) -> list[torch.Tensor]:
    return [value for value in net.state_dict().values() if value.is_floating_point()]


def round_update(update: torch.Tensor, bits: int) -> torch.Tensor:
    if bits == 16:
        return update.half()
    scale = update.abs().max().clamp_min(1e-30) / 127
    return (update / scale).round().to(torch.int8) * scale


def average_updates(shared: nn.Module, nets: list[nn.Module], bits: int) -> None:
    for weight, *copies in zip(*map(list_weights, [shared, *nets]), strict=True):
        weight.add_(sum(round_update(own - weight, bits) / len(nets) for own in copies))
        for own in copies:
            own.copy_(weight)


def train(setting: Setting, seed: int) -> Iterator[float]:
    """Yield the held-out loss of the first worker's running average every `EVERY` steps. Optimisers stay local."""
    task = TASKS[setting.model]
    torch.manual_seed(seed)
    shared = task.build()
    average = copy.deepcopy(shared).eval()
    nets = [copy.deepcopy(shared) for _ in range(WORKERS)]
    optimisers = [task.optimiser(net.parameters(), setting.rate) for net in nets]
    streams = [dq.stream(seed, "batches", rank) for rank in range(WORKERS)]
    pairs = list(zip(list_weights(average), list_weights(nets[0]), strict=True))
    inputs, targets = task.load()
    for step in range(1, MOST_STEPS + 1):
        for net, optimiser, stream in zip(nets, optimisers, streams, strict=True):
            rows = stream.integers(task.held_out, len(inputs), task.batch)
            optimiser.zero_grad()
            compute_loss(net, inputs[rows], targets[rows]).backward()
            optimiser.step()
        if step % setting.period == 0:
            average_updates(shared, nets, setting.bits)
        for mean, now in pairs:
            mean.lerp_(now, 0.1)
        if step % EVERY == 0:
            with torch.no_grad():
                loss = compute_loss(average, inputs[: task.held_out], targets[: task.held_out])
            yield float(loss)


def count_steps(losses: Iterator[float], target: float) -> float:
    """The steps to a loss, interpolated between evaluations; infinity if it is not reached."""
    before = next(losses)
    for evaluation, loss in enumerate(losses, 2):
        if loss <= target:
            return EVERY * (evaluation - min((target - loss) / abs(before - loss), 1.0))
        before = loss
    return math.inf


def price_step(setting: Setting, runs: pd.DataFrame) -> float:
    """The mean seconds of a step, from one seed's rows of the race, by method.

    A local step costs as much as an uncompressed one without a limit on the link. A step that averages costs as much as
    one of the float16 hook, with the time on the link in proportion to the bits.
    """
    unlimited = runs[f"step_{UNLIMITED}"]
    on_link = runs["step_100"]["fp16"] - unlimited["fp16"]
    averaging = unlimited["fp16"] + on_link * setting.bits / 16
    return float(((setting.period - 1) * unlimited["none"] + averaging) / setting.period)


def main(folder: Path) -> None:
    torch.set_num_threads(1)
    race = read_runs().set_index("method")
    rows = []
    for setting in SETTINGS:
        case = race[(race.workers == WORKERS) & (race.model == setting.model)]
        for seed in case.seed.unique().tolist():
            runs = case[case.seed == seed]
            steps = count_steps(train(setting, seed), runs.target["fp16"])
            seconds = steps * price_step(setting, runs)
            rows.append(setting._asdict() | {"seed": seed, "steps": steps, "seconds_100": seconds})
            print(rows[-1], flush=True)
    pd.DataFrame(rows).to_csv(folder / "local-steps.csv", index=False, float_format="%.5g")


if __name__ == "__main__":
    main(Path(sys.argv[1]) if len(sys.argv) > 1 else PAGE)

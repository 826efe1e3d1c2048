"""How long a training step of real processes takes, with and without compressed gradients: what the clock model is held against."""

from __future__ import annotations

import multiprocessing
import os
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np

from ..._console import as_command
from ...quantizers import LowPrecision, ScaledSign, TernGrad, receive, send
from ...torch import hook
from .._origins import record_origin

if TYPE_CHECKING:
    import pandas as pd

PATH = Path(__file__).parent / "steps.csv"
INPUTS, CLASSES, BATCH = 784, 10, 16
WARM = 3  # steps that do not count: buckets are made anew after the first


def ours(model: Any, quantizer: Any, **options: Any) -> None:
    """Compress the gradients of a model with a quantizer."""
    model.register_comm_hook(None, hook(quantizer, **options))


def as_it_is(model: Any) -> None:
    """Leave a model's gradients as they are: DistributedDataParallel sums them."""


SCHEMES: dict[str, tuple[Callable[..., None], dict[str, Any]]] = {
    "none": (as_it_is, {}),
    "ScaledSign": (ours, {"quantizer": ScaledSign, "error_feedback": True}),
    "TernGrad": (ours, {"quantizer": TernGrad}),
    "LowPrecision": (ours, {"quantizer": LowPrecision, "levels": 7}),
}


def coordinates(width: int) -> int:
    """Parameters of the network that is trained: two hidden layers of so many units.

    Examples
    --------
    >>> from dqlab.experiments.workbench import coordinates
    >>> coordinates(1000)
    1796010
    """
    return (INPUTS + 1) * width + (width + 1) * width + (width + 1) * CLASSES


def step_times(
    widths: Sequence[int], workers: int = 2, rounds: int = 20, schemes: dict[str, Any] | None = None
) -> dict[tuple[int, str], np.ndarray]:
    """Seconds of training steps in real processes on this machine, which speak over its loopback, and of their parts.

    Schemes take turns, so that a busy moment of the machine meets them all alike.

    Parameters
    ----------
    widths : sequence of int
        Of the networks that are trained: units in each of two hidden layers.
    workers : int
        How many processes, each with one thread.
    rounds : int
        Steps of every scheme.
    schemes : dict, optional
        By name, a function of the model that registers a hook, and its options.

    Returns
    -------
    dict
        By width and name, shape (rounds, 4): the seconds of a step; and, each measured by itself while all processes do the same, those of
        its gradient, of writing the messages, and of reading those of one worker. Always of the slowest process.

    Raises
    ------
    RuntimeError
        If a process fails.

    Examples
    --------
    >>> from dqlab.experiments.workbench import step_times
    >>> step_times([100], workers=2, rounds=5)[100, "none"].shape  # doctest: +SKIP
    (5, 4)
    """
    schemes = SCHEMES if schemes is None else schemes
    context = multiprocessing.get_context("spawn")
    with tempfile.TemporaryDirectory() as folder:
        arguments = [(k, workers, folder, widths, rounds, schemes) for k in range(workers)]
        processes = [context.Process(target=_work, args=a, daemon=True) for a in arguments]
        for process in processes:
            process.start()
        for process in processes:
            process.join()
        if any(process.exitcode for process in processes):
            raise RuntimeError("step_times: a process failed; its message stands above")
        seconds = np.max([np.load(f"{folder}/{k}.npy") for k in range(workers)], axis=0)
    return {(width, name): found for width, row in zip(widths, seconds) for name, found in zip(schemes, row)}


def _work(worker: int, workers: int, folder: str, widths: Sequence[int], rounds: int, schemes: dict[str, Any]) -> None:
    """One process: its seconds go to a file."""
    import torch

    torch.set_num_threads(1)
    os.environ.setdefault("GLOO_SOCKET_IFNAME", "lo")
    torch.distributed.init_process_group("gloo", f"file://{folder}/store", rank=worker, world_size=workers)
    np.save(f"{folder}/{worker}.npy", [take_turns(width, rounds, schemes) for width in widths])
    torch.distributed.destroy_process_group()


def take_turns(width: int, rounds: int, schemes: dict[str, Any]) -> np.ndarray:
    """The seconds of this process for one size of the network, shape (schemes, rounds, 4)."""
    import torch

    alone, models = network(width), []
    for register, options in schemes.values():
        models.append(torch.nn.parallel.DistributedDataParallel(network(width)))
        register(models[-1], **options)
    inputs, labels = torch.randn(BATCH, INPUTS), torch.randint(0, CLASSES, (BATCH,))

    def step(model: Any) -> None:
        torch.nn.functional.cross_entropy(model(inputs), labels).backward()

    seconds = np.zeros((len(models), WARM + rounds, 4))
    for t in range(WARM + rounds):
        for i, (model, (_, options)) in enumerate(zip(models, schemes.values(), strict=True)):
            torch.distributed.barrier()
            seconds[i, t, 0] = timed(step, model)
            model.zero_grad()
            torch.distributed.barrier()
            seconds[i, t, 1] = timed(step, alone)
            if isinstance(options.get("quantizer"), type):
                seconds[i, t, 2:] = codec(alone, options)
            alone.zero_grad()
    return seconds[:, WARM:]


def network(width: int) -> Any:
    """Two hidden layers."""
    from torch.nn import Linear, ReLU, Sequential

    return Sequential(Linear(INPUTS, width), ReLU(), Linear(width, width), ReLU(), Linear(width, CLASSES))


def timed(call: Callable[..., Any], *arguments: Any) -> float:
    """Seconds of a call."""
    start = time.perf_counter()
    call(*arguments)
    return time.perf_counter() - start


def codec(model: Any, options: dict[str, Any]) -> tuple[float, float]:
    """Seconds to write a message for every gradient of a model, and to read them."""
    kept = {name: value for name, value in options.items() if name not in ("quantizer", "error_feedback")}
    gradients = [p.grad.numpy().reshape(-1) for p in model.parameters()]
    quantizers = [options["quantizer"](dim=u.size, **kept) for u in gradients]
    messages: list[Any] = []
    writing = timed(lambda: messages.extend(send(q, u) for q, u in zip(quantizers, gradients, strict=True)))
    return writing, timed(lambda: [receive(q, m, np.float32(1)) for q, m in zip(quantizers, messages, strict=True)])


def measure(widths: Sequence[int] = (300, 1000), workers: Sequence[int] = (2, 4), rounds: int = 10) -> pd.DataFrame:
    """One row per scheme, size and number of workers: medians of the seconds of a step and of its parts."""
    import pandas as pd

    rows = []
    for K in workers:
        for (width, name), seconds in step_times(widths, K, rounds).items():
            rows.append((K, coordinates(width), name, *np.median(seconds, axis=0)))
    return pd.DataFrame(rows, columns=["workers", "coordinates", "scheme", "step", "gradient", "write", "read"])


if __name__ == "__main__":
    with as_command(outputs=[PATH]):
        measure().round(6).to_csv(PATH, index=False)
        record_origin(PATH, "python -m dqlab.experiments.workbench.steps")

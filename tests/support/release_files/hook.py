"""Checkpoints of the PyTorch hook in two ranks, with the weights that training reaches from them."""

from pathlib import Path
from typing import Any

import numpy as np

import dqlab as dq

from ..ranks import open_launcher
from . import write_expected

EXCHANGES = ("gather", "shards")
BEFORE, AFTER = range(3), range(3, 6)


def build_training(exchange: str) -> tuple[Any, Any]:
    """A model and its hook. Signs, because their messages do not depend on the last bits of a gradient."""
    import torch

    torch.manual_seed(0)
    layers = torch.nn.Sequential(*(torch.nn.Linear(8, 8, bias=False) for _ in range(3)))
    model = torch.nn.parallel.DistributedDataParallel(layers, find_unused_parameters=True)  # keeps its first buckets
    hook = dq.torch.hook(dq.quantizers.ScaledSign, error_feedback=True, exchange=exchange)
    model.register_comm_hook(None, hook)
    return model, hook


def take_steps(model, optimiser, rank, steps):
    import torch

    for step in steps:
        x = torch.from_numpy(dq.stream(step, rank).standard_normal((8, 8), np.float32))
        optimiser.zero_grad()
        (model(x) - x).square().mean().backward()
        optimiser.step()


def train(model: Any, hook: Any, rank: int, steps: range) -> dict[str, Any]:
    import torch

    take_steps(model, torch.optim.SGD(model.parameters(), 0.5), rank, steps)
    weights = torch.cat([p.detach().flatten() for p in model.parameters()]).tolist()
    return {"weights": weights, "steps": hook.steps, "bits": hook.bits}


def save_checkpoint(rank: int, folder: Path, exchange: str) -> dict[str, Any]:
    import torch

    model, hook = build_training(exchange)
    train(model, hook, rank, BEFORE)
    torch.save({"model": model.module.state_dict(), "hook": hook.state_dict()}, folder / f"{exchange}-{rank}.pt")
    return train(model, hook, rank, AFTER)


def resume_checkpoint(rank: int, folder: Path, exchange: str, distributed: Path | None) -> dict[str, Any]:
    """Train on from a stored checkpoint; with `distributed`, after passing it through a distributed one there."""
    import torch

    saved = torch.load(folder / f"{exchange}-{rank}.pt", weights_only=True)
    model, hook = build_training(exchange)
    model.module.load_state_dict(saved["model"])
    if distributed:
        import torch.distributed.checkpoint as dcp

        dcp.save({"hook": saved["hook"]}, checkpoint_id=distributed)
        dcp.load({"hook": hook}, checkpoint_id=distributed)
    else:
        hook.load_state_dict(saved["hook"])
    return train(model, hook, rank, AFTER)


def write_hook(folder: Path) -> None:
    with open_launcher() as run:
        write_expected(folder, {exchange: run(save_checkpoint, folder, exchange) for exchange in EXCHANGES})

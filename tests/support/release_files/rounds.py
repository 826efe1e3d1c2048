"""Checkpoints of `Rounds` in two ranks, taken within a round, with the weights that training reaches from them."""

from pathlib import Path

import dqlab as dq

from ..ranks import open_launcher
from . import write_expected
from .hook import take_steps

OPTIONS = {"every": 3, "outer_stepsize": 0.7, "outer_momentum": 0.5, "error_feedback": True, "keep": 0.5}
BEFORE = range(4)
AFTER = range(4, 10)


def build_training():
    """Signs, because their messages do not depend on the last bits of an update."""
    import torch

    torch.manual_seed(0)
    model = torch.nn.Linear(8, 8)
    optimiser = torch.optim.SGD(model.parameters(), 0.5)
    return model, optimiser, dq.torch.Rounds(model, optimiser, quantizer=dq.quantizers.ScaledSign, **OPTIONS)


def train(model, optimiser, rank, steps):
    take_steps(model, optimiser, rank, steps)
    return model.weight.tolist()


def save_checkpoint(rank, folder):
    import torch

    model, optimiser, rounds = build_training()
    train(model, optimiser, rank, BEFORE)
    torch.save({"model": model.state_dict(), "rounds": rounds.state_dict()}, folder / f"{rank}.pt")
    return train(model, optimiser, rank, AFTER)


def resume_checkpoint(rank, folder):
    import torch

    saved = torch.load(folder / f"{rank}.pt", weights_only=True)
    model, optimiser, rounds = build_training()
    model.load_state_dict(saved["model"])
    rounds.load_state_dict(saved["rounds"])
    return train(model, optimiser, rank, AFTER)


def write_rounds(folder: Path) -> None:
    with open_launcher() as run:
        write_expected(folder, run(save_checkpoint, folder))

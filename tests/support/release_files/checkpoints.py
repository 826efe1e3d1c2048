"""`Rounds` in folders of ``torch.distributed.checkpoint``, which refuses a state with a key that the folder lacks."""

import contextlib
from pathlib import Path

import dqlab as dq

from ..ranks import open_launcher
from . import write_expected
from .hook import take_steps
from .rounds import AFTER, BEFORE, OPTIONS

MACHINES = 2
RANKS = {"plain": MACHINES, "sharded": 2 * MACHINES}


def build_training(layout):
    import torch
    from torch.distributed.fsdp import fully_shard

    shape = MACHINES, RANKS[layout] // MACHINES
    mesh = torch.distributed.init_device_mesh("cpu", shape, mesh_dim_names=("between", "within"))
    torch.manual_seed(0)
    model = torch.nn.Linear(8, 8)
    if layout == "sharded":
        fully_shard(model, mesh=mesh["within"])
    optimiser = torch.optim.SGD(model.parameters(), 0.5, momentum=0.5)
    options = OPTIONS | {"quantizer": dq.quantizers.ScaledSign, "process_group": mesh.get_group("between")}
    return model, optimiser, dq.torch.Rounds(model, optimiser, **options), mesh.get_local_rank("between")


def finish_training(model, optimiser, rank):
    take_steps(model, optimiser, rank, AFTER)
    weight = model.weight.detach()
    return (weight.to_local() if hasattr(weight, "to_local") else weight).tolist()


def save_checkpoint(rank, folder, layout):
    from ..rounds import save_distributed

    model, optimiser, rounds, machine = build_training(layout)
    take_steps(model, optimiser, rank, BEFORE)
    with contextlib.chdir(folder):  # the checkpoint records its path
        save_distributed(model, optimiser, rounds, machine, layout)
    return finish_training(model, optimiser, rank)


def resume_checkpoint(rank, folder, layout):
    from ..rounds import load_distributed

    model, optimiser, rounds, machine = build_training(layout)
    load_distributed(model, optimiser, rounds, machine, folder / layout)
    return finish_training(model, optimiser, rank)


def write_checkpoints(folder: Path) -> None:
    import torch

    with open_launcher() as run:
        weights = {layout: run(save_checkpoint, folder, layout, workers=ranks) for layout, ranks in RANKS.items()}
    write_expected(folder, weights | {"torch": torch.__version__.partition("+")[0]})

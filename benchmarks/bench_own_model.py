"""FedAvg on a PyTorch module: `dq.run` beside a plain loop, in processor time on one thread."""

import functools
import time
from collections.abc import Callable

import numpy as np
import shared.native  # noqa: F401
import torch
from torch import nn

import dqlab as dq

CLIENTS = 20
PARTICIPANTS = 5
LOCAL_STEPS = 10
BATCH = 32
STEPSIZE = 0.05
REPEATS = 5


def run_plain_loop(model: nn.Module, clients: list[tuple[torch.Tensor, torch.Tensor]], rounds: int) -> None:
    optimiser = torch.optim.SGD(model.parameters(), STEPSIZE)
    shared = {name: value.clone() for name, value in model.state_dict().items()}
    for _ in range(rounds):
        chosen = [clients[k] for k in torch.randperm(CLIENTS)[:PARTICIPANTS]]
        samples = sum(len(y) for _, y in chosen)
        mean = {name: torch.zeros_like(value) for name, value in shared.items()}
        for X, y in chosen:
            model.load_state_dict(shared)
            for _ in range(LOCAL_STEPS):
                rows = torch.randint(len(y), (BATCH,))
                optimiser.zero_grad()
                nn.functional.cross_entropy(model(X[rows]), y[rows]).backward()
                optimiser.step()
            for name, value in model.state_dict().items():
                mean[name].add_(value, alpha=len(y) / samples)
        shared = mean


def time_call(function: Callable[[], object]) -> float:
    start = time.process_time()
    function()
    return time.process_time() - start


def main() -> None:
    torch.set_num_threads(1)
    data = dq.data.load("digits")
    X = torch.tensor(data.X / 255).float()
    y = torch.tensor(data.y).long()
    parts = dq.problems.split_rows(data.y, CLIENTS, dq.stream(0, "split"), concentration=0.3)
    clients = [(X[rows], y[rows]) for rows in parts]
    method = dq.algorithms.FedAvg(STEPSIZE, LOCAL_STEPS, PARTICIPANTS)
    for width, rounds in (32, 10), (1260, 2):
        model = nn.Sequential(nn.Linear(784, width), nn.ReLU(), nn.Linear(width, 10))
        problem = dq.problems.from_module(model, nn.CrossEntropyLoss(), clients)
        ours = functools.partial(dq.run, method, problem, steps=rounds, batch=BATCH, exact_bits=32, record=())
        plain = functools.partial(run_plain_loop, model, clients, rounds)
        ratios = [time_call(ours) / time_call(plain) for _ in range(REPEATS + 1)][1:]
        print(f"{problem.dim} parameters: {np.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")


if __name__ == "__main__":
    main()

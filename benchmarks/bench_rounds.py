"""The time and the memory of one round of `dq.torch.Rounds`, in rank 0.

    OMP_NUM_THREADS=1 torchrun --standalone --nproc-per-node 4 benchmarks/bench_rounds.py --millions 100

Ranks that share a core wait for each other; then only the processor time says what a round costs.
"""

import argparse
import time
import tracemalloc

import numpy as np
import shared.native  # noqa: F401
import torch
import torch.distributed as dist

import dqlab as dq

TENSORS = 40


def read_clocks() -> np.ndarray:
    return np.array([time.perf_counter(), time.process_time()])


def measure(millions: int, bits: float) -> str:
    """The median of three rounds. The optimiser has no gradients, so its step is only the round."""
    model = torch.nn.ParameterList(torch.zeros(1000 * millions // TENSORS, 1000) for _ in range(TENSORS))
    optimiser = torch.optim.SGD(model.parameters(), 1.0)
    dq.torch.hook(bits=bits, error_feedback=False)  # loads the kernels, which are no part of the memory
    tracemalloc.start()  # it sees NumPy's arrays, and not the model
    rounds = dq.torch.Rounds(model, optimiser, every=1, bits=bits, grad_scaler=False)
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    optimiser.step()  # the first step checks the initial weights
    seconds = []
    for _ in range(3):
        for parameter in model:
            parameter.data += torch.randn_like(parameter)
        dist.barrier()
        start = read_clocks()
        optimiser.step()
        seconds.append(read_clocks() - start)
    clock, processor = np.median(seconds, axis=0)
    sent = rounds.bytes / len(seconds)
    return (
        f"{clock:.2f} s, {processor:.2f} s of processor time, {sent / 1e6:.1f} MB sent, {peak / 1e9:.2f} GB of arrays"
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--millions", type=int, default=10, help="of parameters")
    parser.add_argument("--bits", type=float, default=1.0)
    arguments = parser.parse_args()
    if dist.is_torchelastic_launched():
        dist.init_process_group("gloo")
    else:
        dist.init_process_group("gloo", store=dist.HashStore(), rank=0, world_size=1)
    torch.manual_seed(dist.get_rank())
    result = measure(arguments.millions, arguments.bits)
    if dist.get_rank() == 0:
        print(f"{dist.get_world_size()} ranks of {torch.get_num_threads()} threads: {result}")
    dist.destroy_process_group()


if __name__ == "__main__":
    main()

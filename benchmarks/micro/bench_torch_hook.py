"""The time that the hook adds to a step, beside bare `send` and `receive` on the same gradients.

One process trains the transformer of `training_race.py` alone, so the hook encodes and decodes one message and waits
for nobody. What it takes beyond the bare calls is framing, copies, keys and the collective.
"""

import tempfile
import time
from functools import partial
from typing import Any

import numpy as np
import shared.native  # noqa: F401
import torch
from hook.race_models import TASKS, compute_loss

import dqlab as dq
from dqlab._jit.cores import one_core

Q = dq.quantizers
SETTINGS: dict[str, tuple[Any, dict[str, Any]]] = {
    "EntropyCoded with feedback, as recommended": (
        partial(Q.EntropyCoded, 1, unbiased=False),
        {"error_feedback": True},
    ),
    "EntropyCoded, unbiased": (partial(Q.EntropyCoded, 1), {}),
    "Eden": (partial(Q.Eden, 2), {}),
    "LowPrecision": (partial(Q.LowPrecision, 7), {}),
    "ScaledSign with feedback": (Q.ScaledSign, {"error_feedback": True}),
}


def compare(make: Any, options: dict[str, Any], granularity: str) -> str:
    """Median milliseconds of the hook and of the bare calls, which take turns."""
    task, hook, rng = (
        TASKS["transformer"],
        dq.torch.hook(make, granularity=granularity, **options),
        dq.stream(0, "bare"),
    )
    model, times = torch.nn.parallel.DistributedDataParallel(task.build(), bucket_cap_mb=100), []

    def time_both(state, bucket):  # type: ignore[no-untyped-def]  # PyTorch takes only its own annotations
        tensors = [bucket.buffer()] if granularity == "bucket" else bucket.gradients()
        pairs = [(make(g.numel()), g.flatten().numpy().copy()) for g in tensors]
        start = time.perf_counter()
        for quantizer, u in pairs:
            Q.receive(quantizer, Q.send(quantizer, u, rng=rng, shared=1), shared=1, out=u)
        middle, future = time.perf_counter(), hook(state, bucket)
        times.append((time.perf_counter() - middle, middle - start))
        return future

    model.register_comm_hook(model, time_both)
    for step in range(40):
        model.zero_grad()
        compute_loss(model, *(part[4 * step : 4 * step + 4] for part in task.load())).backward()
    ours, bare = 1000 * np.median(times, axis=0)
    return f"per {granularity} {ours:5.1f} ms, {ours / bare:.1f} times the bare calls"


def main() -> None:
    torch.set_num_threads(1)
    with tempfile.TemporaryDirectory() as folder, one_core():
        torch.distributed.init_process_group("gloo", f"file://{folder}/store", rank=0, world_size=1)
        for name, (make, options) in SETTINGS.items():
            print(f"{name:44}", *(compare(make, options, way) for way in ("bucket", "parameter")), sep="   ")
        torch.distributed.destroy_process_group()


if __name__ == "__main__":
    main()

"""Five rows of Table 3 of Xu et al. on the LeNet of TensorFlow's library TF-Slim. Running them needs PyTorch.

The paper names neither this network nor a tolerance. Both, and the clipping, were chosen in pilot runs.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

import numpy as np

from ...algorithms._engine.options.controls import Controls
from ...data import Dataset
from ...lab import TrialStream
from ...problems import from_module
from ...problems.neural.modules import ModuleProblem
from ..xu.protocol import EARLY_STEP, METHODS, TABLE2, run_method

if TYPE_CHECKING:
    import torch

ROWS = (
    "Threshold CMD adagrad",
    "32-bits CMD adagrad",
    "Threshold RDA adagrad",
    "32-bits Prox-gd",
    "Ternary CMD adagrad",
)
STEPS = 1875  # two passes over 60,000 images, with four batches of 16 per step
INTERVAL = 25  # steps between two counts of the weights
TOLERANCE = 1e-4  # for a small weight
CLIP = 2.5  # standard deviations, as TernGrad's authors recommend
TEST_BATCHES = 40  # each is normalised by its own statistics


class SinglePrecision(ModuleProblem):
    """Keeps iterates in float32, as `ConvNet` does. With three million weights, memory traffic dominates a step."""

    __slots__ = ()
    any_precision = True


def build_network() -> torch.nn.Module:
    """Every layer normalises its input: per channel before a convolution, and per feature before a full layer."""
    import torch
    from torch import nn

    class Normalise(nn.Module):
        """Batch normalisation without running statistics, which workers would have to send."""

        def __init__(self, size: int) -> None:
            super().__init__()
            self.gamma = nn.Parameter(torch.ones(size))
            self.beta = nn.Parameter(torch.zeros(size))

        def forward(self, batch: torch.Tensor) -> torch.Tensor:
            return nn.functional.batch_norm(batch, None, None, self.gamma, self.beta, training=True, eps=1e-3)

    layers: list[nn.Module] = []
    for inputs, outputs in ((1, 32), (32, 64)):
        layers += [Normalise(inputs), nn.Conv2d(inputs, outputs, 5, padding=2), nn.MaxPool2d(2), nn.ReLU()]
    layers.append(nn.Flatten())
    for inputs, outputs in ((64 * 7 * 7, 1024), (1024, 10)):
        layers += [Normalise(inputs), nn.Linear(inputs, outputs), nn.ReLU()]
    for layer in layers:
        if isinstance(layer, (nn.Conv2d, nn.Linear)) and layer.bias is not None:
            nn.init.trunc_normal_(layer.weight, std=0.1, a=-0.2, b=0.2)
            nn.init.zeros_(layer.bias)
        if isinstance(layer, nn.Conv2d):  # pooling is several times faster in this layout
            layer.weight.data = layer.weight.data.to(memory_format=torch.channels_last)
    return nn.Sequential(*layers[:-1])


def split_images(data: Dataset, parts: int, rng: np.random.Generator) -> list[tuple[np.ndarray, np.ndarray]]:
    """Random parts of the images, with pixels in [0, 1], and their labels."""
    images = np.asarray(data.X, np.float32).reshape(-1, 1, 28, 28) / 255
    labels = np.asarray(data.y, np.int64)
    return [(images[rows], labels[rows]) for rows in np.array_split(rng.permutation(len(labels)), parts)]


def measure_accuracy(network: torch.nn.Module, batches: list[tuple[np.ndarray, np.ndarray]]) -> float:
    import torch

    with torch.no_grad():
        right = [network(torch.from_numpy(images)).argmax(1).numpy() == labels for images, labels in batches]
    return 100 * float(np.concatenate(right).mean())


def train_network(
    stream: TrialStream, method: str, training: Dataset, test: Dataset, steps: int = STEPS
) -> list[dict[str, float]]:
    """The percentages of zero and small weights along one run. Only the last row has an accuracy."""
    from torch.nn.functional import cross_entropy

    settings = TABLE2["MNIST"]
    family = METHODS[method].family
    clients = split_images(training, settings[family].workers, stream("split"))
    problem = SinglePrecision(*from_module(build_network, cross_entropy, clients))
    tensors = list(problem.template.parameters())
    sizes = [tensor.numel() for tensor in tensors]
    is_weight = np.repeat([tensor.ndim > 1 for tensor in tensors], sizes)
    start = problem.start(stream("start")).astype(np.float32)

    def count_small(x: np.ndarray) -> float:
        return 100 * float(np.mean(np.abs(x[is_weight]) <= TOLERANCE))

    # The loss on all images would cost as much as hundreds of steps, so nothing else is measured.
    marks = np.union1d([EARLY_STEP, steps], np.arange(0, steps, INTERVAL))
    record = Controls((), marks, metrics=(("small", count_small),), measures=False)
    options = {"rule": "gaussian", "select": "local", "clip": CLIP, "tensors": sizes, "penalise": is_weight}
    if family == "rda":
        options["centre"] = np.where(is_weight, 0, start)
    seed = int(stream("run").integers(1 << 62))
    run = run_method(method, problem, settings, seed, steps=steps, x0=start, record=record, **options)

    readings = zip(run.recorded, 100 * run.sparsity, run.metrics["small"], strict=True)
    rows = [{"step": step, "zero": zero, "small": small, "accuracy": np.nan} for step, zero, small in readings]
    rows[-1]["accuracy"] = measure_accuracy(
        problem.to_module(run.final), split_images(test, TEST_BATCHES, stream("test"))
    )
    return rows

"""The two tasks of `training_race.py`, on data that come with Python and with dqlab's dependencies."""

import collections
import functools
import re
from collections.abc import Callable
from pydoc_data.topics import topics
from typing import Any, NamedTuple

import numpy as np
import torch
from torch import nn

import dqlab as dq

WORDS, WIDTH, CONTEXT = 2000, 96, 32


class Task(NamedTuple):
    build: Callable[[], Any]
    load: Callable[[], tuple[Any, Any]]  # inputs and targets, shuffled
    optimiser: Callable[..., Any]
    rates: tuple[float, ...]  # the learning rates that are tried
    batch: int  # per worker
    held_out: int  # the first rows


def build_convnet() -> Any:
    """Three convolutions with batch normalisation and two dense layers: 288,378 parameters."""
    layers: list[Any] = []
    for before, after, stride in ((1, 16, 1), (16, 32, 2), (32, 64, 2)):
        layers += [nn.Conv2d(before, after, 3, stride, bias=False), nn.BatchNorm2d(after), nn.ReLU()]
    head = nn.Flatten(), nn.Linear(1024, 256), nn.ReLU(), nn.Linear(256, 10)
    return nn.Sequential(*layers, nn.MaxPool2d(2, 1), *head)


@functools.cache
def load_digits() -> tuple[Any, Any]:
    data = dq.data.load("digits")
    order = dq.stream(0, "digits").permutation(len(data.y))
    return torch.tensor(data.X[order].reshape(-1, 1, 28, 28) / 255).float(), torch.tensor(data.y[order]).long()


class Transformer(nn.Module):
    """A language model with two layers and tied embeddings: 418,944 parameters."""

    def __init__(self) -> None:
        super().__init__()
        self.words, self.positions = nn.Embedding(WORDS, WIDTH), nn.Embedding(CONTEXT, WIDTH)
        for embedding in (self.words, self.positions):
            nn.init.normal_(embedding.weight, std=0.02)
        layer = functools.partial(nn.TransformerEncoderLayer, WIDTH, 4, 4 * WIDTH, 0, batch_first=True, norm_first=True)
        self.layers, self.norm = nn.ModuleList([layer(), layer()]), nn.LayerNorm(WIDTH)

    def forward(self, tokens: Any) -> Any:
        x, mask = self.words(tokens) + self.positions.weight, nn.Transformer.generate_square_subsequent_mask(CONTEXT)
        for layer in self.layers:
            x = layer(x, mask, is_causal=True)
        return self.norm(x) @ self.words.weight.T


@functools.cache
def load_text() -> tuple[Any, Any]:
    """The language reference that Python's `help` shows, without repeated paragraphs, as windows of words."""
    paragraphs = dict.fromkeys(part for text in topics.values() for part in text.lower().split("\n\n"))
    words = re.findall(r"[a-z]+|[.,:;()]", " ".join(paragraphs))
    known = {word: i for i, (word, _) in enumerate(collections.Counter(words).most_common(WORDS - 1), 1)}
    tokens = np.array([known.get(word, 0) for word in words[: len(words) - len(words) % (CONTEXT + 1)]])
    windows = torch.tensor(dq.stream(0, "text").permutation(tokens.reshape(-1, CONTEXT + 1)))
    return windows[:, :-1], windows[:, 1:]


def compute_loss(model: Any, inputs: Any, targets: Any) -> Any:
    return nn.functional.cross_entropy(model(inputs).flatten(0, -2), targets.flatten())


TASKS = {
    "convnet": Task(
        build_convnet,
        load_digits,
        functools.partial(torch.optim.SGD, momentum=0.9),
        (0.00625, 0.0125, 0.025, 0.05),
        16,
        1000,
    ),
    "transformer": Task(Transformer, load_text, torch.optim.AdamW, (0.00075, 0.0015, 0.003, 0.006), 4, 96),
}

"""A perceptron with the loss in the code of Reisizadeh et al.: one binary cross entropy per output."""

import math
from typing import NoReturn

import numpy as np

from ..._jit._generic import jit
from ..own import problem
from .perceptron import Perceptron
from .perceptron_passes import backward, forward, loaded


@problem
class SigmoidPerceptron(Perceptron):
    """A `Perceptron` with sigmoid outputs. A sample's loss is the sum of the outputs' binary cross entropies.

    The target of an output is 1 for the sample's class and 0 for the others. Reisizadeh et al. train this loss.
    The arguments and ``from_data`` are those of `Perceptron`.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> problem = dq.problems.SigmoidPerceptron.from_data(np.eye(10), np.arange(10), nodes=2, hidden=[3])
    >>> float(round(dq.problems.value(problem, np.zeros(problem.dim)) / np.log(2), 9))
    10.0
    """

    __slots__ = ()

    def batch_loss(self, i: int, rows: np.ndarray, x: np.ndarray) -> float:
        activations = forward(self.layers, x, loaded(self, i, rows, x.dtype.type), rows.size)
        total: float = sum_losses(activations[-1], self.labels[i][rows])
        return total

    def batch_gradient(self, i: int, rows: np.ndarray, shares: np.ndarray, x: np.ndarray, out: np.ndarray) -> None:
        inputs = loaded(self, i, rows, x.dtype.type)
        activations = forward(self.layers, x, inputs, rows.size)
        write_residuals(activations[-1], self.labels[i][rows], shares)
        backward(self.layers, x, inputs, activations, activations[-1], out)

    def on_jax(self) -> NoReturn:
        """Not available: the networks on JAX have softmax outputs."""
        raise ValueError("on_jax: JAX computes only the softmax loss; use the default engine for sigmoid outputs")


@jit
def sum_losses(logits: np.ndarray, labels: np.ndarray) -> float:
    """The sum over the samples of sum_c log(1 + e**z_c) - z_label."""
    total = 0.0
    for j in range(labels.size):
        for z in logits[j]:
            total += max(z, 0.0) + math.log1p(math.exp(-abs(z)))  # this form cannot overflow
        total -= logits[j, labels[j]]
    return total


@jit
def write_residuals(logits: np.ndarray, labels: np.ndarray, weights: np.ndarray) -> None:
    """Replace the logits by the derivatives of the weighted sum of losses: weight * (sigmoid - target)."""
    for j in range(labels.size):
        row = logits[j]
        for c in range(row.size):
            row[c] = weights[j] * math.exp(min(row[c], 0.0)) / (1 + math.exp(-abs(row[c])))
        row[labels[j]] -= weights[j]

"""Networks of fully connected layers whose samples are dealt to n nodes: sigmoid units, softmax outputs, cross entropy."""

from typing import NamedTuple

import numpy as np

from ..._jit._generic import jit
from ..._support import _checks
from ...streams import key
from ..builders import builder
from ..decentralised import draw, worker_gradient
from ..own import problem
from . import network
from .perceptron_passes import add_decay, backward, forward, loaded, squared_weights


class _Fields(NamedTuple):
    inputs: np.ndarray
    labels: np.ndarray
    layers: np.ndarray
    unit: float
    decay: float
    decay_by_batch: bool
    minimiser: np.ndarray
    L: float
    mu: float
    noise: float
    short: int


@problem
class Perceptron(network.Network, _Fields):
    """A fully connected network to train.
    f(x) = the mean cross entropy of a network with parameters x over all samples + decay |weights|^2 / (2 N).

    Hidden units are sigmoids, and the outputs go through a softmax. x is one vector: for every layer its weights, one row per input
    and one column per unit, then its biases. f is the mean of the nodes' f_i, equation (4) of Reisizadeh et al.
    N is the number of all samples.

    Arithmetic is done in the precision of x: with float32 a gradient takes half the time that float64 takes, and an algorithm
    that starts from a float32 vector stays there. Linear algebra should run on one thread, as it does in `dqlab.lab.sweep`
    (elsewhere ``threadpoolctl.threadpool_limits(1)``): products of this size gain nothing from more.

    Parameters
    ----------
    inputs : array of uint8, float32 or float64, shape (n, m, layers[0])
        m samples for each of n nodes. Images stay as bytes, which the cache of a processor holds.
    labels : array of int, shape (n, m)
        The classes, 0, ..., layers[-1] - 1.
    layers : sequence of int
        How many inputs, hidden units in each layer, and outputs: (784, 50, 10) is a network with one hidden layer.
    unit : float, optional
        What an input is multiplied by; 1 / 255 for bytes, 1 otherwise, unless it is given.
    decay : float
        lambda >= 0, on the weights and not on the biases.
    decay_by_batch : bool
        How a stochastic gradient of `size` samples decays: by lambda / size, as the code of the paper's authors does, or
        (default) by lambda / N, which alone is unbiased.
    short : int
        The last so many nodes hold m - 1 samples; their last row is not read. Every node then multiplies its mean loss
        by its size over the mean size.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> inputs, labels = np.array([[[0.0, 1.0]], [[1.0, 0.0]]]), np.array([[0], [1]])
    >>> problem = dq.problems.Perceptron(inputs, labels, layers=(2, 3, 2))
    >>> problem.nodes, problem.samples, problem.dim
    (2, 1, 17)
    >>> float(np.exp(-dq.problems.value(problem, np.zeros(17))).round(12))
    0.5
    """

    __slots__ = ()

    def __new__(cls, inputs, labels, layers, unit=None, decay=0.0, decay_by_batch=False, short=0):
        inputs, unit = network.checked_inputs(inputs, ("nodes", "samples", "inputs"), unit)
        layers = np.array([_checks.integer(size, "layers", 1) for size in layers], np.int64)
        if layers.size < 2 or layers[0] != inputs.shape[2]:
            raise ValueError(
                f"layers: expected {inputs.shape[2]} inputs first and the number of outputs last, got {layers.tolist()}"
            )
        labels, _ = network.checked_classes(labels, inputs.shape[:2], int(layers[-1]))
        decay = _checks.positive(decay, "decay", zero=True)
        if not isinstance(decay_by_batch, (bool, np.bool_)):
            raise TypeError(f"decay_by_batch: expected True or False, got {decay_by_batch!r}")
        short = network.checked_short(short, labels.shape)
        return super().__new__(cls, inputs, labels, layers, unit, decay, bool(decay_by_batch), *network.UNKNOWN, short)

    @classmethod
    @builder()
    def from_data(cls, X, y, nodes, hidden, *, outputs=None, rng=None, deal=None, **parameters):
        """Deal the rows of X, shape (rows, inputs), to the nodes, whose sizes differ by at most one.

        Parameters
        ----------
        y : array, shape (rows,)
            Classes 0, 1, ..., or -1 and +1, which become 0 and 1.
        hidden : sequence of int
            The units of every hidden layer.
        outputs : int, optional
            As many as there are classes, unless given.
        rng : numpy.random.Generator, optional
            Shuffles the rows first; they are dealt in storage order unless it is given.
        deal : {"storage", "shuffled", "label", "iid"}, optional
            Another way to split the rows; see `split_rows`.
        **parameters
            `unit`, `decay`, `decay_by_batch`.

        Examples
        --------
        >>> import numpy as np
        >>> import dqlab as dq
        >>> X, y = np.eye(7), np.array([-1, 1, 1, -1, 1, -1, 1])
        >>> problem = dq.problems.Perceptron.from_data(X, y, nodes=2, hidden=[5, 4])
        >>> problem.layers.tolist(), problem.worker_samples.tolist(), problem.dim
        ([7, 5, 4, 2], [4, 3], 74)
        """
        inputs, labels, short = network.dealt(X, y, nodes, rng, deal=deal)
        if np.ndim(hidden) != 1:
            raise TypeError(f"hidden: expected the units of every hidden layer, such as [50], got {hidden!r}")
        outputs = int(np.max(y)) + 1 if outputs is None else outputs
        return cls(inputs, labels, (inputs.shape[2], *hidden, outputs), short=short, **parameters)

    @property
    def convexity(self) -> str:
        """Convex without hidden layers, which is softmax regression."""
        return "convex" if self.layers.size == 2 else "nonconvex"

    @property
    def dim(self):
        """How many weights and biases there are."""
        return int(((self.layers[:-1] + 1) * self.layers[1:]).sum())

    def start(self, rng, ranges=0.5, dtype=np.float32):
        """A random x: weights and biases of layer l uniform on [-ranges[l], ranges[l]] (one number stands for every layer)."""
        rng = _checks.generator(rng, "rng")
        count = self.layers.size - 1
        ranges = _checks.vector(np.full(count, ranges) if np.ndim(ranges) == 0 else ranges, "ranges", count)
        if not (ranges >= 0).all():
            raise ValueError(f"ranges: expected numbers >= 0, got {ranges.min():g}")
        sizes = (self.layers[:-1] + 1) * self.layers[1:]
        return np.concatenate([rng.uniform(-r, r, size) for r, size in zip(ranges, sizes)]).astype(dtype)

    def accuracy(self, x):
        """The share of all samples to which the network with parameters x gives the right class."""
        return right_answers(self, _checks.vector(x, "x", self.dim)) / int(self.worker_samples.sum())

    def value(self, x):
        nodes, total = self.labels.shape[0], 0.0
        for i in range(nodes):
            total += network.loss_of_node(self, i, self.labels.shape[1], x)
        return total / nodes + 0.5 * self.decay / network.count_all_samples(self) * squared_weights(self.layers, x)

    def gradient(self, x):
        nodes, mean = self.labels.shape[0], np.zeros_like(x)
        for i in range(nodes):
            mean += worker_gradient(self, i, x) / nodes
        return mean

    def worker_value(self, k, x):
        decay = 0.5 * self.decay / network.count_all_samples(self) * squared_weights(self.layers, x)
        return network.loss_of_node(self, k, self.labels.shape[1], x) + decay

    def worker_gradient(self, k, x):
        g = network.gradient_of_node(self, k, self.labels.shape[1], x)
        add_decay(self.layers, self.decay / network.count_all_samples(self), x, g)
        return g

    def sample_gradient(self, i, x, size, rng, out):
        seed, counts = key(rng), np.zeros(network.count_samples(self, i), np.int64)
        if size == 0:
            out[:] = 0
            return
        for j in range(size):
            counts[draw(seed, j, counts.size)] += 1
        rows = np.flatnonzero(counts)  # a sample counts as often as it was drawn, but is computed once
        network.batch_gradient(self, i, rows, network.weigh_node(self, i) * counts[rows] / size, x, out)
        add_decay(self.layers, self.decay / (size if self.decay_by_batch else network.count_all_samples(self)), x, out)

    def batch_loss(self, i, rows, x):
        said = forward(self.layers, x, loaded(self, i, rows, x.dtype.type), rows.size)
        return network.total_loss(said[-1], self.labels[i][rows])

    def batch_gradient(self, i, rows, shares, x, out):
        inputs = loaded(self, i, rows, x.dtype.type)
        said = forward(self.layers, x, inputs, rows.size)
        network.residuals(said[-1], self.labels[i][rows], shares)
        backward(self.layers, x, inputs, said, said[-1], out)


@jit
def right_answers(problem, x):
    """How many samples get the right class: the largest output."""
    right = 0
    for i in range(problem.labels.shape[0]):
        every = np.arange(network.count_samples(problem, i))
        outputs = forward(problem.layers, x, loaded(problem, i, every, x.dtype.type), every.size)[-1]
        for j in every:
            right += outputs[j].argmax() == problem.labels[i, j]
    return right

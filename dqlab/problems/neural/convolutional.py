"""Convolutional networks with batch normalisation whose samples are dealt to n nodes: softmax outputs, cross entropy."""

import math
from typing import NamedTuple

import numpy as np

from ..._jit._generic import jit
from ..._support import _checks
from ...streams import key
from ..builders import builder
from ..decentralised import MeanOfWorkers, draw
from ..own import problem
from . import network
from .convolutional_passes import CHANNELS, KERNEL, PADDING, SIDE, UNITS, backward, forward

LENET = ((20, 5, 0, 2), (50, 5, 0, 2), (500,))
ALEXNET = ((16, 5, 2, 2), (32, 3, 1, 2), (48, 3, 1, 1), (48, 3, 1, 1), (32, 3, 1, 2), (128,), (128,))
PARTS = ("gamma", "beta", "weights", "biases")


class _Fields(NamedTuple):
    inputs: np.ndarray
    labels: np.ndarray
    nodes: int
    samples: int
    plan: np.ndarray
    unit: float
    epsilon: float
    group: int
    minimiser: np.ndarray
    L: float
    mu: float
    noise: float
    short: int


@problem
class ConvNet(MeanOfWorkers, network.Network, _Fields):
    """A convolutional network to train: f(x) is its mean cross entropy over all samples, with parameters x.

    Every layer normalises its input channel by channel, (a - mean) / sqrt(variance + epsilon), multiplies by gamma and adds beta
    (batch normalisation), convolves and adds biases; all layers but the last then take the positive part and the largest value
    of every window. The outputs go through a softmax. A fully connected layer is a convolution with one patch.
    x is one vector, a layer after the other: gamma, beta, weights, biases.

    The mean and the variance are those of the batch. So f is not a sum over samples, and its batches belong to its definition:
    in ``value`` and ``gradient`` they are a node's samples in storage order, in equal parts of at most `group` samples; in
    ``sample_gradient`` they are the samples drawn, by which a stochastic gradient is a little biased. ``accuracy`` uses the means
    over those parts of the training data, at the x in question. As to precision and threads, see `Perceptron`.

    Parameters
    ----------
    inputs, labels, unit, short
        As of `Perceptron`, but inputs have shape (n, m, side, side, channels).
    layers : sequence of tuples
        Every layer but the last: (units, kernel, padding, pool) for a convolution by units kernels of kernel x kernel pixels,
        within a border of `padding` zeros, and windows of pool x pool; (units,) for a fully connected layer.
    outputs : int, optional
        The units of the last layer, as many as there are classes, unless given.
    epsilon, group : float and int
        What is added to a variance, and how many samples ``value`` and ``gradient`` normalise together at most.

    Attributes
    ----------
    tensors, names : tuple
        The sizes of gamma, beta, weights and biases of every layer, which add up to dim, and what they are called.
    penalised : array of bool, shape (dim,)
        The weights, which a penalty on the model counts; gamma, beta and biases it does not.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> images = dq.stream(0, "images").random((2, 3, 6, 6, 1))
    >>> problem = dq.problems.ConvNet(images, [[0, 1, 0], [1, 1, 0]], layers=[(4, 3, 0, 2), (5,)])
    >>> problem.nodes, problem.samples, problem.tensors, problem.names[2]
    (2, 3, (1, 1, 36, 4, 4, 4, 80, 5, 5, 5, 10, 2), 'conv1/weights')
    >>> float(np.exp(-dq.problems.value(problem, np.zeros(problem.dim))).round(12))
    0.5
    """

    __slots__ = ()

    def __new__(cls, inputs, labels, layers, outputs=None, unit=None, epsilon=1e-5, group=250, short=0):
        inputs, unit = network.checked_inputs(inputs, ("nodes", "samples", "side", "side", "channels"), unit)
        labels, outputs = network.checked_classes(labels, inputs.shape[:2], outputs)
        plan = _plan(inputs.shape[2:], [*layers, (outputs,)])
        epsilon, group = _checks.positive(epsilon, "epsilon"), _checks.integer(group, "group", 1)
        short = network.checked_short(short, labels.shape)
        sizes = len(labels), labels.shape[1] - (short > 0)
        return super().__new__(cls, inputs, labels, *sizes, plan, unit, epsilon, group, *network.UNKNOWN, short)

    @classmethod
    @builder()
    def from_data(cls, X, y, nodes, layers, *, shape, rng=None, **parameters):
        """Deal the rows of X, images of this shape pixel by pixel, and their classes y to the nodes, as ``Perceptron.from_data`` does.

        Parameters
        ----------
        layers : sequence of tuples
            See `ConvNet`.
        shape : tuple
            (side, side, channels).
        **parameters
            `outputs`, `unit`, `epsilon`, `group`.

        Examples
        --------
        >>> import numpy as np
        >>> import dqlab as dq
        >>> X, y = np.arange(63.0).reshape(7, 9), [-1, 1, 1, -1, 1, -1, 1]
        >>> problem = dq.problems.ConvNet.from_data(X, y, nodes=2, layers=[(3,)], shape=(3, 3, 1))
        >>> problem.worker_samples.tolist(), problem.labels[0].tolist(), problem.dim
        ([4, 3], [0, 1, 1, 0], 46)
        """
        inputs, labels, short = network.dealt(X, y, nodes, rng, shape)
        return cls(inputs, labels, layers, short=short, **parameters)

    @classmethod
    @builder()
    def lenet(cls, images, labels, nodes, rng=None, **parameters):
        """LeNet for images of 28 x 28 grey pixels: two convolutions 5 x 5 with 20 and 50 units, both pooled 2 x 2; 500 units; outputs.

        The arguments are those of ``from_data``.

        Examples
        --------
        >>> import numpy as np
        >>> import dqlab as dq
        >>> net = dq.problems.ConvNet.lenet(np.zeros((8, 784), np.uint8), np.arange(8), nodes=4, outputs=10)
        >>> net.dim, int(net.penalised.sum()), len(net.tensors)
        (432222, 430500, 16)
        """
        return cls.from_data(images, labels, nodes, LENET, shape=(28, 28, 1), rng=rng, **parameters)

    @classmethod
    @builder()
    def alexnet(cls, images, labels, nodes, rng=None, **parameters):
        """A small network of AlexNet's type for images of 32 x 32 pixels in colour: five convolutions, three of them pooled, three full layers.

        AlexNet has 96, 256, 384, 384 and 256 kernels, and twice 4,096 units, for images of 224 x 224. This one has 16, 32, 48,
        48 and 32 kernels (5 x 5, then 3 x 3), twice 128 units, and pools by 2 x 2 after the first, second and fifth convolution.

        The arguments are those of ``from_data``.

        Examples
        --------
        >>> import numpy as np
        >>> import dqlab as dq
        >>> dq.problems.ConvNet.alexnet(np.zeros((4, 3072), np.uint8), [-1, 1, 1, -1], nodes=2).dim
        137672
        """
        return cls.from_data(images, labels, nodes, ALEXNET, shape=(32, 32, 3), rng=rng, **parameters)

    @property
    def tensors(self):
        """The sizes of gamma, beta, weights and biases, layer by layer."""
        sizes = []
        for layer in self.plan.tolist():
            channels, units = layer[CHANNELS], layer[UNITS]
            sizes += [channels, channels, layer[KERNEL] ** 2 * channels * units, units]
        return tuple(sizes)

    @property
    def names(self):
        """What the tensors are called: "conv1/gamma", ..., "full4/biases"."""
        kinds = ["full" if _is_full(layer) else "conv" for layer in self.plan]
        return tuple(f"{kind}{l + 1}/{part}" for l, kind in enumerate(kinds) for part in PARTS)

    @property
    def penalised(self):
        """Which parameters are weights."""
        return np.repeat([name.endswith("weights") for name in self.names], self.tensors)

    @property
    def dim(self):
        """How many parameters there are."""
        return sum(self.tensors)

    def start(self, rng, dtype=np.float32):
        """A random x: weights normal with variance 2 / (entries of a patch), gamma 1, beta and biases 0."""
        rng, parts = _checks.generator(rng, "rng"), []
        for name, size, layer in zip(self.names, self.tensors, np.repeat(self.plan, len(PARTS), axis=0)):
            if name.endswith("weights"):
                entries = layer[KERNEL] ** 2 * layer[CHANNELS]
                parts.append(rng.normal(0, math.sqrt(2 / entries), size))
            else:
                parts.append(np.full(size, float(name.endswith("gamma"))))
        return np.concatenate(parts).astype(dtype)

    def statistics(self, x):
        """The mean and the variance of every channel that a layer normalises, shape (2, channels): means over the training data's parts."""
        return statistics(self, np.ascontiguousarray(_checks.vector(x, "x", self.dim)))

    def accuracy(self, x, images=None, labels=None):
        """The share of images to which the network with parameters x gives the right class, normalised by `statistics`.

        Images are rows in the units of the inputs, as `predicted` takes them: the training data, unless given with their labels.
        """
        if images is None:
            is_held = np.arange(self.labels.shape[1]) < self.worker_samples[:, None]
            labels = self.labels[is_held]
            images = self.inputs[is_held].reshape(labels.size, -1)
        right = self.predicted(x, images) == network.classes_of(_checks.vector(labels, "labels", len(images)))
        return float(right.mean())

    def predicted(self, x, images):
        """The classes that the network with parameters x gives to images, shape (rows, side * side * channels)."""
        x, images = np.ascontiguousarray(_checks.vector(x, "x", self.dim)), np.asarray(images)
        shape = self.inputs.shape[2:]
        if images.ndim != 2 or images.shape[1] != math.prod(shape):
            raise ValueError(f"images: expected shape (rows, {math.prod(shape)}), got {images.shape}")
        images = np.ascontiguousarray(images, self.inputs.dtype).reshape(len(images), *shape)
        return classes(self, x, images, self.statistics(x))

    def worker_value(self, k, x):
        return network.loss_of_node(self, k, self.group, x)

    def worker_gradient(self, k, x):
        return network.gradient_of_node(self, k, self.group, x)

    def sample_gradient(self, i, x, size, rng, out):
        seed, rows = key(rng), np.empty(size, np.int64)
        for j in range(size):
            rows[j] = draw(seed, j, network.count_samples(self, i))
        if size == 0:
            out[:] = 0
        else:
            network.batch_gradient(self, i, rows, np.full(size, network.weigh_node(self, i) / size), x, out)

    def batch_loss(self, i, rows, x):
        images = images_of(self.inputs[i], self.unit, rows, x)
        outputs, _ = forward(self.plan, self.epsilon, x, images, no_moments(self), False)
        return network.total_loss(outputs, self.labels[i][rows])

    def batch_gradient(self, i, rows, shares, x, out):
        images = images_of(self.inputs[i], self.unit, rows, x)
        outputs, passes = forward(self.plan, self.epsilon, x, images, no_moments(self), False)
        network.residuals(outputs, self.labels[i][rows], shares)
        backward(self.plan, x, passes, outputs, out)


def _plan(shape, layers):
    """A row of numbers for every layer, see `convolutional_passes`."""
    side, _, channels = shape
    start, channel, rows = 0, 0, []
    for l, layer in enumerate(layers):
        sizes = [_checks.integer(size, "layers", 0) for size in layer]
        sizes += [side, 0, 1] if len(sizes) == 1 else []
        if len(sizes) != 4 or min(sizes[0], sizes[1], sizes[3]) < 1:
            raise ValueError(f"layers: expected (units, kernel, padding, pool) or (units,), got {tuple(layer)}")
        units, kernel, padding, pool = sizes
        rows.append([side, channels, kernel, padding, units, pool, start, channel])
        start += 2 * channels + kernel**2 * channels * units + units
        channel += channels
        smaller = (side + 2 * padding - kernel + 1) // pool
        if smaller < 1:
            raise ValueError(f"layers: layer {l + 1}, {tuple(layer)}, leaves nothing of {side} x {side} pixels")
        side, channels = smaller, units
    return np.array(rows, np.int64)


def _is_full(layer):
    return layer[KERNEL] == layer[SIDE] and layer[PADDING] == 0


@jit
def images_of(inputs, unit, rows, like):
    """The images `rows` of inputs, shape (samples, side, side, channels), as numbers in the precision of `like`."""
    found, of = np.empty((rows.size,) + inputs.shape[1:], like.dtype), like.dtype.type
    for j in range(rows.size):
        image, to = inputs[rows[j]].reshape(-1), found[j].reshape(-1)
        for k in range(to.size):
            to[k] = of(unit) * of(image[k])
    return found


@jit
def no_moments(problem):
    """Room for the mean and the variance of every channel."""
    return np.zeros((2, problem.plan[:, CHANNELS].sum()))


@jit
def statistics(problem, x):
    """Each channel's mean and variance: the mean over all parts of all nodes, in proportion to their samples."""
    mean = no_moments(problem)
    for i in range(problem.labels.shape[0]):
        ends = network.ends_of_parts(network.count_samples(problem, i), problem.group)
        for p in range(ends.size - 1):
            rows, moments = np.arange(ends[p], ends[p + 1]), no_moments(problem)
            images = images_of(problem.inputs[i], problem.unit, rows, x)
            forward(problem.plan, problem.epsilon, x, images, moments, False)
            mean += moments * (rows.size / network.count_all_samples(problem))
    return mean


@jit
def classes(problem, x, images, moments):
    """The largest output for every image, shape (rows, side, side, channels)."""
    found = np.empty(images.shape[0], np.int64)
    for first in range(0, found.size, problem.group):
        rows = np.arange(first, min(first + problem.group, found.size))
        some = images_of(images, problem.unit, rows, x)
        outputs, _ = forward(problem.plan, problem.epsilon, x, some, moments, True)
        for j in range(rows.size):
            found[rows[j]] = outputs[j].argmax()
    return found

"""The networks with values and gradients by JAX (optional extra), in float32, behind the same verbs.

Algorithms stay compiled: where they need a gradient they go back to Python for the call of JAX. Our own kernels are the default
since they are cheaper: ``benchmarks/micro/bench_lenet.py`` compares.
"""

import functools
import warnings

import numpy as np
from numba import objmode
from numba.core.errors import NumbaWarning

from ..._jit._generic import jit
from ..own import problem
from .convolutional import ConvNet
from .convolutional_passes import CHANNELS, KERNEL, PADDING, POOL, START, UNITS
from .network import Network, convert_to_jax
from .perceptron import Perceptron

# The calls of JAX take turns: it has threads of its own.
warnings.filterwarnings("ignore", "Code running in object mode", NumbaWarning)

MULTIPLE = 32  # JAX compiles anew for every length of a batch, so those of perceptrons are padded to a multiple of it


class OnJax:
    """With the same random streams these networks draw the same samples as those that they are made from.

    So runs on the two agree up to rounding (and where two pixels of a window are equal, either may be taken as the largest).
    """

    __slots__ = ()

    def __new__(cls, *arguments, **parameters):
        jax()
        return super().__new__(cls, *arguments, **parameters)


@problem
class JaxPerceptron(OnJax, Perceptron):
    """A `Perceptron` whose values and gradients JAX computes, in float32. Made by ``Perceptron.on_jax``, or in the same ways.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> ours = dq.problems.Perceptron(np.array([[[0.0, 1.0]], [[1.0, 0.0]]]), [[0], [1]], layers=(2, 3, 2))
    >>> x = ours.start(dq.stream(0, "start"))
    >>> theirs = ours.on_jax()  # doctest: +SKIP
    >>> bool(np.allclose(dq.problems.gradient(ours, x), dq.problems.gradient(theirs, x), atol=1e-6))  # doctest: +SKIP
    True
    """

    __slots__ = ()

    def batch_loss(self, i, rows, x):
        return loss_by_jax(self.inputs[i], self.labels[i], self.layers, self.unit, 0.0, rows, x)

    def batch_gradient(self, i, rows, shares, x, out):
        gradient_by_jax(self.inputs[i], self.labels[i], self.layers, self.unit, 0.0, rows, shares, x, out)


@problem
class JaxConvNet(OnJax, ConvNet):
    """A `ConvNet` whose values and gradients JAX computes, in float32. Made by ``ConvNet.on_jax``, or in the same ways.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> images = dq.stream(0, "images").random((1, 4, 6, 6, 1))
    >>> ours = dq.problems.ConvNet(images, [[0, 1, 1, 0]], layers=[(4, 3, 0, 2)])
    >>> x = ours.start(dq.stream(0, "start"))
    >>> theirs = ours.on_jax()  # doctest: +SKIP
    >>> bool(np.allclose(dq.problems.gradient(ours, x), dq.problems.gradient(theirs, x), atol=1e-5))  # doctest: +SKIP
    True
    """

    __slots__ = ()

    def batch_loss(self, i, rows, x):
        return loss_by_jax(self.inputs[i], self.labels[i], self.plan, self.unit, self.epsilon, rows, x)

    def batch_gradient(self, i, rows, shares, x, out):
        gradient_by_jax(self.inputs[i], self.labels[i], self.plan, self.unit, self.epsilon, rows, shares, x, out)


def jax():
    """The module, or what to install."""
    try:
        import jax as module
    except ImportError as error:
        raise ImportError("on_jax: needs JAX, an optional extra: pip install jax") from error
    return module


@convert_to_jax.register(Network)
def twin(network):
    """The same problem on JAX."""
    jax()
    return (JaxConvNet if isinstance(network, ConvNet) else JaxPerceptron)._make(network)


@jit
def loss_by_jax(inputs, labels, plan, unit, epsilon, rows, x):
    """The sum of the losses of a batch of a node's samples."""
    with objmode(total="float64"):
        total = float(call(0, inputs[rows], labels[rows], plan, unit, epsilon, np.ones(rows.size), x))
    return total


@jit
def gradient_by_jax(inputs, labels, plan, unit, epsilon, rows, shares, x, out):
    """The gradient of the sum of a batch's losses in their shares, into `out`."""
    with objmode():
        out[:] = call(1, inputs[rows], labels[rows], plan, unit, epsilon, shares, x)


def call(which, inputs, labels, plan, unit, epsilon, shares, x):
    """Ask JAX for the loss (0) or the gradient (1) of a batch."""
    if plan.ndim == 1:
        more = -labels.size % MULTIPLE
        inputs, labels, shares = (
            np.pad(inputs, ((0, more), (0, 0))),
            np.pad(labels, (0, more)),
            np.pad(shares, (0, more)),
        )
    layers = tuple(tuple(layer) if plan.ndim == 2 else layer for layer in plan.tolist())
    return np.asarray(compiled(layers, unit, epsilon)[which](np.float32(x), inputs, labels, np.float32(shares)))


@functools.cache
def compiled(layers, unit, epsilon):
    """The loss of a batch and its gradient, compiled by JAX for one network."""
    jnp = jax().numpy

    def loss(x, inputs, labels, shares):
        a = unit * inputs.astype(x.dtype)
        z = convolutions(layers, epsilon, x, a) if a.ndim == 4 else full_layers(layers, x, a)
        return shares @ (jax().nn.logsumexp(z, axis=1) - jnp.take_along_axis(z, labels[:, None], axis=1)[:, 0])

    return jax().jit(loss), jax().jit(jax().grad(loss))


def full_layers(layers, x, a):
    """What the last layer of a perceptron says of rows of inputs."""
    start = 0
    for p, q in zip(layers[:-1], layers[1:]):
        weights, biases = x[start : start + p * q].reshape(p, q), x[start + p * q : start + p * q + q]
        start += p * q + q
        a = a @ weights + biases
        if start < x.size:
            a = jax().nn.sigmoid(a)
    return a


def convolutions(plan, epsilon, x, a):
    """What the last layer of a convolutional network says of images (images, side, side, channels), normalised together."""
    jnp, lax = jax().numpy, jax().lax
    for l, layer in enumerate(plan):
        channels, units, kernel, pool = (layer[k] for k in (CHANNELS, UNITS, KERNEL, POOL))
        sizes = channels, channels, kernel**2 * channels * units, units
        ends = layer[START] + np.cumsum(sizes)
        gamma, beta, weights, biases = (x[end - size : end] for end, size in zip(ends.tolist(), sizes))
        mean, variance = a.mean((0, 1, 2)), a.var((0, 1, 2))
        a = gamma * (a - mean) / jnp.sqrt(variance + epsilon) + beta
        kernels, border = weights.reshape(kernel, kernel, channels, units), [(layer[PADDING], layer[PADDING])] * 2
        a = lax.conv_general_dilated(a, kernels, (1, 1), border, dimension_numbers=("NHWC", "HWIO", "NHWC")) + biases
        if l < len(plan) - 1:
            window = (1, pool, pool, 1)
            a = lax.reduce_window(jax().nn.relu(a), -jnp.inf, lax.max, window, window, "VALID")
    return a.reshape(a.shape[0], -1)

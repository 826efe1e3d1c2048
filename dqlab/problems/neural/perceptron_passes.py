"""The passes of a network of full layers, forward and backward, over some samples of one node. Matrix products are BLAS's."""

import math

import numpy as np

from ..._jit._generic import jit

# Above so many multiplications OpenBLAS copies its operands into memory that threads take turns for: two of them are then slower
# than one. The first layer has most of the weights, so its inputs are cut into blocks of columns that stay below.
SMALL = 10**6
P_OF_SIGMOID = (0.249999993, 0.0083988846, 5.5690387e-05, 8.50535718e-08, 1.47094293e-11)
Q_OF_SIGMOID = (0.11692884, 0.00163350781, 5.31129077e-06, 3.30231517e-09)


@jit
def block(layers, samples):
    """How many inputs a block has: all of them, or as equal shares as keep the first layer's products small."""
    most = max(1, SMALL // (samples * layers[1]))
    blocks = (layers[0] + most - 1) // most
    return (layers[0] + blocks - 1) // blocks


@jit
def loaded(problem, i, rows, of):
    """The inputs of samples `rows` of node i, as numbers of type `of`: a block of columns after the other, in one vector."""
    inputs, width, unit, here = problem.layers[0], block(problem.layers, rows.size), of(problem.unit), 0
    found = np.empty(rows.size * inputs, of)
    for first in range(0, inputs, width):
        last = min(first + width, inputs)
        for j in range(rows.size):
            sample, to = problem.inputs[i, rows[j], first:last], found[here : here + last - first]
            for k in range(to.size):
                to[k] = unit * of(sample[k])
            here += to.size
    return found


@jit
def first_layer(layers, x, inputs, samples):
    """The inputs times the first layer's weights: block by block."""
    p, q, width = layers[0], layers[1], block(layers, samples)
    weights, total, part = x[: p * q].reshape(p, q), np.zeros((samples, q), x.dtype), np.empty((samples, q), x.dtype)
    for first in range(0, p, width):
        last = min(first + width, p)
        np.dot(inputs[samples * first : samples * last].reshape(samples, last - first), weights[first:last], part)
        total += part
    return total


@jit
def first_gradient(layers, inputs, delta, out):
    """The gradient in the first layer's weights, into `out`, shape (inputs, units): block by block."""
    samples, p, width = delta.shape[0], layers[0], block(layers, delta.shape[0])
    for first in range(0, p, width):
        last = min(first + width, p)
        np.dot(inputs[samples * first : samples * last].reshape(samples, last - first).T, delta, out[first:last])


@jit
def forward(layers, x, inputs, samples):
    """What every layer says, a row a sample: sigmoid(a W + b) of the hidden ones, and a W + b of the last."""
    said, start, last = [first_layer(layers, x, inputs, samples)], layers[0] * layers[1], layers.size - 2
    for k in range(last + 1):
        q = layers[k + 1]
        activate(said[k], x[start : start + q], k < last)
        start += q
        if k < last:
            weights = x[start : start + q * layers[k + 2]].reshape(q, layers[k + 2])
            said.append(np.dot(said[k], weights))
            start += weights.size
    return said


@jit
def activate(h, biases, hidden):
    """Add the biases and, in a hidden layer, take the sigmoid."""
    for j in range(h.shape[0]):
        row = h[j]
        for k in range(row.size):
            row[k] += biases[k]
        if hidden and h.itemsize == 4:
            single_sigmoid(row)
        elif hidden:
            for k in range(row.size):
                row[k] = 1 / (1 + math.exp(min(-row[k], 80.0)))


@jit
def single_sigmoid(row):
    """The sigmoid in float32, as a fraction, of which a processor computes many at a time; within 2e-7, as rounding alone is.

    1/2 + x P(x**2) / Q(x**2), fitted on [-16, 16] to within 3e-9, and constant outside.
    """
    of = np.float32
    p, q = P_OF_SIGMOID, Q_OF_SIGMOID
    p0, p1, p2, p3, p4 = of(p[0]), of(p[1]), of(p[2]), of(p[3]), of(p[4])
    q1, q2, q3, q4, one, half, end = of(q[0]), of(q[1]), of(q[2]), of(q[3]), of(1), of(0.5), of(16)
    for k in range(row.size):
        x = min(max(row[k], -end), end)
        y = x * x
        top = p0 + y * (p1 + y * (p2 + y * (p3 + y * p4)))
        row[k] = half + x * top / (one + y * (q1 + y * (q2 + y * (q3 + y * q4))))


@jit
def backward(layers, x, inputs, said, delta, out):
    """The gradient, into `out`, of a loss whose derivatives in what the last layer said are `delta`."""
    end = x.size
    for k in range(layers.size - 2, -1, -1):
        p, q = layers[k], layers[k + 1]
        first, last = end - q - p * q, end - q
        add_up(delta, out[last:end])
        if k == 0:
            first_gradient(layers, inputs, delta, out[first:last].reshape(p, q))
        else:
            a = said[k - 1]
            np.dot(a.T, delta, out[first:last].reshape(p, q))
            delta = np.dot(delta, x[first:last].reshape(p, q).T)
            delta *= a * (x.dtype.type(1) - a)  # the slope of the sigmoid
        end = first


@jit
def add_up(delta, out):
    """The sums of the columns, into `out`."""
    out[:] = 0
    for j in range(delta.shape[0]):
        row = delta[j]
        for k in range(row.size):
            out[k] += row[k]


@jit
def squared_weights(layers, x):
    """|weights|^2, without the biases."""
    squared, start = 0.0, 0
    for k in range(layers.size - 1):
        weights = layers[k] * layers[k + 1]
        for j in range(start, start + weights):
            squared += x[j] * x[j]
        start += weights + layers[k + 1]
    return squared


@jit
def add_decay(layers, decay, x, out):
    """Add the gradient of decay |weights|^2 / 2 to `out`."""
    start = 0
    for k in range(layers.size - 1 if decay > 0 else 0):
        end = start + layers[k] * layers[k + 1]
        for j in range(start, end):
            out[j] += x.dtype.type(decay) * x[j]
        start = end + layers[k + 1]

"""What one layer of a convolutional network does to its arrays, apart from the products of matrices."""

import numpy as np

from ..._jit._arrays import copy_rows, copy_to
from ..._jit._generic import jit
from .perceptron_passes import add_up


@jit
def measure(a, moments):
    """The mean and the variance of every column, into the rows of `moments`."""
    mean, variance = moments[0], moments[1]
    add_up(a, mean)
    mean /= a.shape[0]
    variance[:] = 0
    for j in range(a.shape[0]):
        row = a[j]
        for c in range(row.size):
            variance[c] += (row[c] - mean[c]) * (row[c] - mean[c])
    variance /= a.shape[0]


@jit
def normalised(a, epsilon, moments, known):
    """(a - mean) / sqrt(variance + epsilon), column by column, and 1 / sqrt(variance + epsilon)."""
    if not known:
        measure(a, moments)
    mean, slope = moments[0].astype(a.dtype), (1 / np.sqrt(moments[1] + epsilon)).astype(a.dtype)
    return (a - mean) * slope, slope


@jit
def with_border(hat, gamma, beta, shape, padding):
    """gamma hat + beta as images of that shape, within a border of zeros."""
    count, height, width, channels = shape
    image = np.zeros((count, height + 2 * padding, width + 2 * padding, channels), hat.dtype)
    inside = (gamma * hat + beta).reshape(shape)
    for s in range(count):
        for i in range(height):
            copy_rows(inside[s, i], image[s, padding + i, padding : padding + width])
    return image


@jit
def move_patches(image, kernel, patches, back):
    """Every patch of kernel x kernel pixels as a row: image by image, from the left to the right and down.

    Or, with `back`, its transpose: every entry of a patch is added to the pixel that it was taken from.
    """
    count, height, width, channels = image.shape
    pixels = image.reshape(-1)
    entries = patches.reshape(-1)
    # A run has as few as five entries. Unsigned offsets avoid a slice per run, and numba's test for negative indices.
    run = np.uint64(kernel * channels)
    entry = np.uint64(0)
    for s in range(count):
        for i in range(height - kernel + 1):
            for j in range(width - kernel + 1):
                for k in range(kernel):
                    pixel = np.uint64(((s * height + i + k) * width + j) * channels)
                    for e in range(run):
                        if back:
                            pixels[pixel + e] += entries[entry + e]
                        else:
                            entries[entry + e] = pixels[pixel + e]
                    entry += run


@jit
def biased_maps(maps, biases, positive):
    """Add the biases and, in all layers but the last, take the positive part."""
    zero = maps.dtype.type(0)
    for j in range(maps.shape[0]):
        row = maps[j]
        if positive:
            for c in range(row.size):
                row[c] = max(row[c] + biases[c], zero)
        else:
            for c in range(row.size):
                row[c] += biases[c]


@jit
def largest(maps, pool):
    """The largest value of every window of pool x pool pixels, and which pixel of the window it is (the first of equal ones)."""
    count, height, width, units = maps.shape[0], maps.shape[1] // pool, maps.shape[2] // pool, maps.shape[3]
    values = np.empty((count, height, width, units), maps.dtype)
    winners = np.zeros((count, height, width, units), np.uint8)
    for s in range(count):
        for i in range(height):
            for j in range(width):
                best, winner = values[s, i, j], winners[s, i, j]
                copy_to(maps[s, i * pool, j * pool], best)
                for k in range(1, pool * pool):
                    others, index = maps[s, i * pool + k // pool, j * pool + k % pool], np.uint8(k)
                    for c in range(units):
                        if others[c] > best[c]:
                            best[c], winner[c] = others[c], index
    return values, winners


@jit
def unpooled(delta, maps, winners, pool):
    """Derivatives in the largest values as derivatives in the maps, before the positive part was taken: 0 where that is 0."""
    count, height, width, units = delta.shape
    found, zero = np.zeros_like(maps), maps.dtype.type(0)
    for s in range(count):
        for i in range(height):
            for j in range(width):
                of, winner = delta[s, i, j], winners[s, i, j]
                for k in range(pool * pool):
                    y, x, index = i * pool + k // pool, j * pool + k % pool, np.uint8(k)
                    to, value = found[s, y, x], maps[s, y, x]
                    for c in range(units):
                        to[c] = of[c] if winner[c] == index and value[c] > zero else zero
    return found

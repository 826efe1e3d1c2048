"""Gradients of one layer of a perceptron, and the score of a student's codec on them."""

import functools
from collections.abc import Callable
from typing import Any, NamedTuple

import numpy as np

from .byte_codecs import round_trip

UNITS = 64  # few enough for an entropy coder in plain Python


class CodecScore(NamedTuple):
    """The bytes of a message, its relative squared error, the water-filling bound, and their ratio in decibels."""

    length: int
    error: float
    bound: float
    gap: float


def draw_layer_gradient(rng: np.random.Generator) -> np.ndarray:
    """A stochastic gradient of the weights from 784 pixels to 64 hidden units of a perceptron.

    The network is the "perceptron" of ``dqlab.comparison.make_gradient``. Nothing is downloaded.

    Parameters
    ----------
    rng : numpy.random.Generator
        Determines the initial weights and the batches.

    Returns
    -------
    ndarray of float64, shape (784, 64)

    Examples
    --------
    >>> import dqlab as dq
    >>> from dqlab import coursework
    >>> coursework.draw_layer_gradient(dq.stream(0, "example")).shape
    (784, 64)
    """
    return _compute_gradient(int(rng.integers(2**31))).copy()


@functools.lru_cache(maxsize=16)
def _compute_gradient(seed: int) -> np.ndarray:
    from ..comparison import make_gradient

    return np.array(make_gradient("perceptron", seed=seed)["full1/weights"][:, :UNITS], dtype=float)


def score_codec(
    encode: Callable[..., Any], decode: Callable[..., Any], gradient: np.ndarray, budget: int
) -> CodecScore:
    """Send a matrix through a codec by `round_trip`, and compare its error with reverse water-filling.

    The bound is that of independent Gaussian entries whose variance is the mean square of their row, at the rate of the
    whole budget. A matrix with more structure can be sent with less error.

    Parameters
    ----------
    encode, decode : callable
        Called as ``encode(gradient, budget)`` and ``decode(message)``.
    gradient : ndarray, shape (rows, columns)
        Finite, and not all zero.
    budget : int
        The largest permitted length of the message, in bytes.

    Returns
    -------
    CodecScore

    Raises
    ------
    ValueError
        If `gradient` or `budget` is not as described.
    AssertionError
        If the message is too long, the decoded matrix has another shape, or `round_trip` fails.

    Examples
    --------
    >>> import numpy as np
    >>> from dqlab import coursework
    >>> score = coursework.score_codec(lambda g, budget: b"", lambda message: np.zeros((2, 4)), np.ones((2, 4)), 1)
    >>> score.length, score.error, round(score.bound, 2), round(score.gap, 2)
    (0, 1.0, 0.25, 6.02)
    """
    from ..theory.rate_distortion import reverse_waterfilling

    gradient = np.asarray(gradient, dtype=float)
    if gradient.ndim != 2 or not np.isfinite(gradient).all() or not gradient.any():
        raise ValueError(f"gradient: expected a finite matrix that is not all zero, got one of shape {gradient.shape}")
    if not isinstance(budget, (int, np.integer)) or budget < 1:
        raise ValueError(f"budget: expected a positive integer number of bytes, got {budget!r}")
    message, decoded = round_trip(encode, decode, (gradient, int(budget)), ())
    encoder_name = getattr(encode, "__name__", "encode")
    call = f"{encoder_name}(gradient, {budget})"
    assert len(message) <= budget, f"{call}: the message has {len(message)} bytes, and the budget is {budget}"
    assert decoded.shape == gradient.shape, f"the decoder should return shape {gradient.shape}, not {decoded.shape}"
    error = float(np.sum((decoded - gradient) ** 2) / np.sum(gradient**2))
    bound = reverse_waterfilling(np.mean(gradient**2, axis=1), 8 * budget / gradient.size).error
    return CodecScore(len(message), error, bound, float(10 * np.log10(error / bound)) if error else -np.inf)

"""The losses of linear models in NumPy, as functions of the rows' scores t = A x and their targets y."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

if TYPE_CHECKING:
    from scipy.sparse import csc_array, csr_array

type Matrix = np.ndarray | csr_array | csc_array
type RowFunction = Callable[[np.ndarray, np.ndarray], np.ndarray]


class Loss(NamedTuple):
    """A row's loss, and its first two derivatives in the score."""

    value: RowFunction
    slope: RowFunction
    curvature: RowFunction


class Regression(NamedTuple):
    """The function ``weights @ loss.value(A @ x, y) + ridge @ x**2 / 2``."""

    loss: Loss
    A: Matrix
    y: np.ndarray
    weights: np.ndarray  # one per row
    ridge: np.ndarray  # one per column


def evaluate_logistic(t: np.ndarray, y: np.ndarray) -> np.ndarray:
    return np.log1p(np.exp(-np.abs(t))) + np.maximum(-y * t, 0.0)


def differentiate_logistic(t: np.ndarray, y: np.ndarray) -> np.ndarray:
    return -y / (1.0 + np.exp(np.minimum(y * t, 700.0)))  # e**710 is infinite


def differentiate_logistic_twice(t: np.ndarray, y: np.ndarray) -> np.ndarray:
    odds = np.exp(-np.abs(t))
    return odds / (1.0 + odds) ** 2


SQUARES = Loss(lambda t, y: (t - y) ** 2 / 2, np.subtract, lambda t, y: np.ones(t.shape))
LOGISTIC = Loss(evaluate_logistic, differentiate_logistic, differentiate_logistic_twice)  # labels -1 and +1

"""Softmax regression: a network without hidden layers, which is convex."""

from __future__ import annotations

from typing import Any

import numpy as np

from ..._support import _checks
from ..._support._guesses.calls import explain_errors
from ..builders import builder
from .perceptron import Perceptron


@explain_errors
@builder(strength_is_ridge=True)
def softmax_regression(
    X: Any, y: Any, nodes: int, strength: float, rng: np.random.Generator | None = None, *, deal: str | None = None
) -> Perceptron:
    """Multinomial logistic regression over several workers: the mean cross entropy plus strength |weights|**2 / 2.

    Parameters
    ----------
    X : array or scipy.sparse matrix, shape (rows, features)
        Sparse rows are made dense.
    y : array, shape (rows,)
        The classes, as numbers or strings; the outputs are in their sorted order.
    nodes : int
        The number of workers. Their sizes differ by at most one row, and f is the mean over all rows.
    strength : float
        At least 0. Biases have no penalty, so the minimiser is not unique: compare by the metric "gap".
    rng, deal : optional
        How the rows are split: "storage", "shuffled", "label" or "iid"; see `split_rows`.

    Returns
    -------
    Perceptron
        x holds a matrix of shape (features + 1, classes), whose last row is the biases.

    Examples
    --------
    >>> import dqlab as dq
    >>> data = dq.data.load("small_digits")
    >>> problem = dq.problems.softmax_regression(data.X[:800] / 16, data.y[:800], 8, strength=0.01, deal="label")
    >>> problem.dim, problem.samples, sorted(set(problem.labels[0].tolist()))
    (650, 100, [0, 1])
    """
    X = _checks.matrix(X.toarray() if hasattr(X, "toarray") else X, "X")
    classes, labels = np.unique(np.ravel(y), return_inverse=True)
    if classes.dtype.kind == "f" and not np.array_equal(classes, classes.round()):
        raise ValueError(f"y: expected class labels, got {classes.size} numbers that are not all integers")
    if classes.size < 2:
        raise ValueError(f"y: expected at least two classes, got {classes.tolist()}")
    strength = _checks.positive(strength, "strength", zero=True)
    return Perceptron.from_data(X, labels, nodes, [], rng=rng, deal=deal, decay=strength * labels.size)

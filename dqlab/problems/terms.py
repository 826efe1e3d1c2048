"""Read the rows, the loss and the ridge back from any of the classes that hold a regression, for the solver."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import numpy as np

from ._solver.losses import SQUARES, Regression
from .decentralised_logistic import DecentralisedLogistic, UnevenLogistic
from .intercept_logistic import InterceptLogistic
from .least_squares import LeastSquares, SparseLeastSquares, factor_gram
from .logistic import Logistic, average_logistic, read_rows
from .rows import choose_format

CLOSE = 1e-6  # relative to the columns' lengths; a factor that stops at the numerical rank leaves about 1e-8


def read_regression(problem: Any) -> Regression | None:
    """The objective up to a constant; None for other problems, and for subclasses, which may have another loss."""
    cls = type(problem)
    if cls is Logistic:
        return average_logistic(read_rows(problem), problem.y, problem.ridge)
    if cls in (DecentralisedLogistic, UnevenLogistic):
        return average_logistic(problem.rows.matrix(), problem.y, problem.strength)
    if cls is InterceptLogistic:
        loss = problem.unpenalised
        return average_logistic(loss.rows.matrix(), loss.y, np.append(np.full(problem.dim - 1, problem.ridge), 0.0))
    if cls is SparseLeastSquares:
        return separate_ridge(problem.matrix, problem.y)
    if cls is LeastSquares:
        return read_gram(problem.gram, problem.moment)
    return None


def read_gram(gram: np.ndarray, moment: np.ndarray) -> Regression | None:
    """None unless some rows give this gradient: the fields may have been filled by hand."""
    A, y = factor_gram(gram, moment)
    lengths = np.sqrt(np.abs(gram.diagonal()))
    has_gram = np.all(np.abs(A.T @ A - gram) <= CLOSE * np.outer(lengths, lengths))
    has_moment = np.all(np.abs(A.T @ y - moment) <= CLOSE * lengths * np.linalg.norm(y))
    if not (y.size and has_gram and has_moment):
        return None
    return Regression(SQUARES, A, y, np.ones(y.size), np.zeros(moment.size))


def separate_ridge(A: Any, y: np.ndarray) -> Regression:
    """Rows with one entry and the target 0 are a ridge. Left among the others, they would hide a constant column."""
    is_ridge = ((A != 0).sum(axis=1) <= 1) & (y == 0)
    is_ridge[0] = False  # the solver needs a row
    ridge = A[is_ridge].power(2).sum(axis=0)
    return Regression(SQUARES, choose_format(A[~is_ridge]), y[~is_ridge], np.ones((~is_ridge).sum()), ridge)


def read_mean(problems: Sequence[object]) -> Regression | None:
    """The mean of problems of one class, as one regression."""
    parts = [part for part in map(read_regression, problems) if part is not None]
    if len(parts) < len(problems):
        return None
    import scipy.sparse as sp

    matrices = [part.A for part in parts]
    is_dense = all(isinstance(A, np.ndarray) for A in matrices)
    return Regression(
        parts[0].loss,
        np.vstack(matrices) if is_dense else sp.vstack([sp.csr_array(A) for A in matrices], format="csr"),
        np.concatenate([part.y for part in parts]),
        np.concatenate([part.weights for part in parts]) / len(parts),
        np.mean([part.ridge for part in parts], axis=0),
    )

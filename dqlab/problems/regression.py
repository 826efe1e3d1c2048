"""The constructors ``LeastSquares(X, y, ...)`` and ``Logistic(X, y, ...)``: from data to the class that holds them.

They are attached here, since that class may be one that builds on these two, such as `MeanOfProblems`.
"""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from .._jit._generic import given_name
from .._jit.constructor_errors import explain_constructor
from .._support import _checks
from ..protocols import Problem
from ..tables import frames
from ._parts.spectral import compute_squared_norm
from ._solver import solve_regression
from ._solver.losses import SQUARES, Matrix, Regression
from .columns import name_columns, read_columns
from .intercept_logistic import InterceptLogistic
from .least_squares import LeastSquares
from .logistic import Logistic, average_logistic
from .one_worker import deal_logistic
from .origin import Origin
from .regularised import WithL1, check_l1
from .rows import checked_labels, choose_format, csr
from .splits import assign_rows
from .squares_forms import build_least_squares


def build_regression(
    cls: Any,
    X: ArrayLike,
    y: ArrayLike,
    ridge: float = 0.0,
    *,
    l1: ArrayLike = 0.0,
    intercept: bool = False,
    workers: int | ArrayLike | None = None,
    deal: str | None = None,
    sizes: ArrayLike | None = None,
    concentration: float | None = None,
    rng: np.random.Generator | None = None,
) -> Problem:
    A = csr(X, "X") if hasattr(X, "tocsr") else frames.matrix(X, "X")
    names = read_columns(X)
    ridge = _checks.positive(ridge, "ridge", zero=True)
    ridges = np.full(A.shape[1], ridge)
    l1 = check_l1(l1, A.shape[1], names)
    if not isinstance(intercept, (bool, np.bool_)):
        raise TypeError(f"intercept: expected True or False, got {intercept!r}")
    split: dict[str, Any] = {"deal": deal, "sizes": sizes, "concentration": concentration, "rng": rng}
    given = [name for name, option in split.items() if option is not None]
    if given and workers is None:
        raise TypeError(f"{given[0]}: splits the rows among workers; give their number as workers=...")
    if cls not in (LeastSquares, Logistic):
        if l1.any() or intercept or workers is not None:
            raise TypeError(
                f"{given_name(cls)}: a subclass takes only X, y and ridge, since the other options need another "
                "class; see dq.problems.regularise and dq.problems.MeanOfProblems"
            )
        return cls.from_data(X, y, ridge)

    is_sum = cls is LeastSquares
    targets = frames.vector(y, A.shape[0]) if is_sum else checked_labels(y, A.shape[0])
    starts = None
    if workers is not None:
        order, starts = assign_rows(targets, workers, **split)
        A = A[order]
        targets = targets[order]
    if intercept:
        A = append_ones(A)
        ridges = np.append(ridges, 0.0)
        l1 = np.append(l1, 0.0)
        names = names and (*names, "intercept")

    smooth = name_columns((build_least_squares if is_sum else build_logistic)(A, targets, ridges, starts), names)
    vars(smooth)["_origin"] = Origin(targets.size, ridge, bool(intercept), is_sum)
    if not l1.any():
        return smooth
    if is_sum:
        regression = Regression(SQUARES, choose_format(A), targets, np.ones(targets.size), ridges)
    else:
        regression = average_logistic(A, targets, ridges)
    return WithL1(smooth, l1, solve_regression(regression, l1))


def append_ones(A: Matrix) -> Matrix:
    ones = np.ones((A.shape[0], 1))
    if isinstance(A, np.ndarray):
        return np.hstack([A, ones])
    import scipy.sparse as sp

    return sp.hstack([A, sp.csr_array(ones)], format="csr")


def build_logistic(A: Matrix, labels: np.ndarray, ridges: np.ndarray, starts: np.ndarray | None) -> Any:
    ridge = float(ridges[0])
    sizes = [labels.size] if starts is None else np.diff(starts).tolist()
    if ridge != ridges[-1]:
        loss = deal_logistic(A, labels, sizes, 0.0, np.empty(0))
        loss = loss._replace(L=compute_squared_norm(A) / (4 * labels.size))
        minimiser = solve_regression(average_logistic(A, labels, ridges))
        return InterceptLogistic(loss, ridge, loss.nodes, loss.samples, minimiser)
    whole = Logistic.from_data(A, labels, ridge)
    if starts is None:
        return whole
    # Its own L bounds every single row, which would make the default steps of gradient descent far too short.
    return deal_logistic(A, labels, sizes, ridge, whole.minimiser)._replace(L=whole.L)


def accept_data(cls: Any) -> None:
    """Let the constructor take data. A call with all fields still fills the tuple: numba makes that call.

    It goes on the class of the fields, where ``_replace`` does not take it for a check of them.
    """
    fields: Any = next(base for base in cls.__mro__ if "_fields" in vars(base))
    fill: Callable[..., object] = inspect.unwrap(fields.__new__)
    required = [name for name in fields._fields if name not in fields._field_defaults]

    @functools.wraps(build_regression)
    def construct(called: type, /, *arguments: Any, **named: Any) -> object:
        has_fields = all(name in named for name in required[len(arguments) :])
        return (fill if has_fields else build_regression)(called, *arguments, **named)

    construct.__name__ = "__new__"  # by which the errors know a constructor
    fields.__new__ = staticmethod(construct)
    explain_constructor(cls)


accept_data(LeastSquares)
accept_data(Logistic)

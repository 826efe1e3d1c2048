"""A problem with an l1 penalty: f(x) + sum_j l1_j |x_j|, its proximal step and its minimiser."""

from __future__ import annotations

import contextlib
from collections.abc import Sequence
from typing import Any, NamedTuple

import numpy as np
from numpy.typing import ArrayLike

from .._jit._generic import generic, given_name, jit
from .._jit.instances.hints import explain_missing
from .._jit.instances.summaries import print_briefly
from .._support import _checks
from .._support._guesses.calls import explain_errors
from ..protocols import Problem, Vector
from . import verbs
from ._parts.lasso import solve_penalised
from ._parts.minimiser import read_minimiser
from ._solver import solve_regression
from .columns import read_columns
from .constants import find_convexity
from .decentralised import worker_gradient, worker_value, workers
from .mean import MeanOfProblems
from .origin import read_origin
from .terms import read_mean, read_regression
from .verbs import gradient, point, value

CONVEX = ("convex", "strongly convex")


class _Fields(NamedTuple):
    smooth: Any
    l1: np.ndarray
    minimiser: np.ndarray


@explain_missing("Evaluate it with dq.problems.value(problem, x). Only problem.smooth, without l1, has a gradient")
class WithL1(verbs.Problem, _Fields):
    """The problem `smooth` plus ``l1 @ abs(x)``.

    It has no gradient, so code that does not know of the penalty fails instead of ignoring it. It never enters compiled
    code: a run takes `smooth` and `l1` apart.
    """

    __slots__ = ()
    dim = property(lambda self: self.l1.size)
    workers = nodes = property(lambda self: getattr(self.smooth, "nodes", 1))
    columns = property(lambda self: read_columns(self.smooth))
    L = property(lambda self: self.smooth.L)
    mu = property(lambda self: self.smooth.mu)

    @property
    def convexity(self) -> str:
        """That of `smooth`, except that the PL condition does not carry over."""
        convexity = find_convexity(self.smooth)
        return convexity if convexity in CONVEX else "nonconvex"

    def value(self, x: Vector) -> float:
        return float(value(self.smooth, x) + self.l1 @ np.abs(x))

    def worker_value(self, k: int, x: Vector) -> float:
        return float(worker_value(self.smooth, k, x) + self.l1 @ np.abs(x))


value.register(WithL1, compiled=False)(WithL1.value)
worker_value.register(WithL1, compiled=False)(WithL1.worker_value)
worker_gradient.register(WithL1, compiled=False)(lambda problem, k, x: verbs.refuse_gradient())
workers.register(WithL1, compiled=False)(lambda problem: problem.workers)
print_briefly(WithL1)


@explain_errors
def regularise(problem: Problem, l1: ArrayLike, *, exempt: Sequence[int] = ()) -> WithL1:
    """Add an l1 penalty to any problem, to make its solution sparse: the objective becomes f(x) + sum_j l1_j |x_j|.

    `LeastSquares` and `Logistic` take ``l1=`` themselves. Losses, gaps and distances all refer to the penalised
    objective. A method needs a proximal step for it (see `prox`), and `dqlab.run` refuses any other.

    Parameters
    ----------
    problem : problem
        With several workers, f is their mean, and the penalty counts once.
    l1 : float, or array of shape (dim,)
        The weights of the penalty, at least 0. One number spares the intercept of a problem with ``intercept=True``.
    exempt : sequence of int
        The indices of the coordinates without a penalty, such as ``[-1]`` for your own column of ones.

    Returns
    -------
    problem
        It has a value, but no gradient. Its attribute `smooth` is the given problem, and `l1` has a weight per
        coordinate. `minimiser` is computed if f is known to be convex or knows its own minimiser; otherwise, or if the
        solver fails, it is empty. It need not be unique unless mu > 0.

    Examples
    --------
    >>> import dqlab as dq
    >>> f = dq.problems.from_functions(lambda x: (x - 1) @ (x - 1) / 2, lambda x: x - 1, dim=3, mu=1.0)
    >>> dq.problems.regularise(f, l1=[0.25, 2.0, 2.0], exempt=[-1]).minimiser.round(6).tolist()
    [0.75, 0.0, 1.0]
    """
    check_smooth(problem)
    weights = check_l1(l1, problem.dim, read_columns(problem))
    if np.ndim(l1) == 0 and has_intercept(problem):
        weights[-1] = 0.0
    for index in np.atleast_1d(exempt).tolist():
        if _checks.integer(index, "exempt", -problem.dim) >= problem.dim:
            raise ValueError(f"exempt: expected indices below the dimension {problem.dim}, got {index}")
        weights[index] = 0.0
    return add_l1(problem, weights)


def has_intercept(problem: Problem) -> bool:
    """Whether the last weight is one that ``intercept=True`` has added."""
    origins = map(read_origin, [problem, *getattr(problem, "problems", ())])
    return any(origin is not None and origin.intercept for origin in origins)


def add_l1(problem: Problem, weights: ArrayLike, solve: bool = True) -> WithL1:
    """The problem with these weights; without `solve` its minimiser stays unknown."""
    check_smooth(problem)
    l1 = check_l1(weights, problem.dim)
    return WithL1(problem, l1, find_minimiser(problem, l1) if solve else np.empty(0))


def check_smooth(problem: object) -> None:
    if isinstance(problem, WithL1):
        raise TypeError("problem: has an l1 penalty already; problem.smooth is the objective without it")
    if not gradient.has(problem):
        raise TypeError(f"problem: expected a problem with a gradient, got {given_name(type(problem))}")


def check_l1(l1: Any, dim: int, names: Sequence[str] = ()) -> np.ndarray:
    """A new array with one weight per coordinate. A Series whose index has these names may list them in any order."""
    if np.ndim(l1) == 0:
        return np.full(dim, _checks.positive(l1, "l1", zero=True))
    weights = np.array(_checks.vector(l1, "l1", dim), np.float64)
    labels = [str(label) for label in l1.keys()] if hasattr(l1, "keys") else []
    if labels and labels != list(names) and sorted(labels) == sorted(names):
        weights = weights[[labels.index(name) for name in names]]
    if weights.min() < 0:
        raise ValueError(f"l1: expected weights >= 0, got {weights.min():g}")
    return weights


def find_minimiser(smooth: Problem, l1: np.ndarray) -> np.ndarray:
    """The minimiser of the penalised objective, or an empty array."""
    regression = read_mean(smooth.problems) if type(smooth) is MeanOfProblems else read_regression(smooth)
    if regression is not None:
        return solve_regression(regression, l1)
    unpenalised = read_minimiser(smooth)
    if unpenalised.size or find_convexity(smooth) in CONVEX:
        for start in filter(len, (np.zeros(l1.size), unpenalised)):  # 0 may lie outside the domain of f
            with contextlib.suppress(ValueError, ArithmeticError):
                return solve_penalised(smooth, l1, start)[0]
    return np.empty(0)


@generic(inner=True)
def prox(problem, x, stepsize):
    """Take the proximal step of the problem's l1 penalty: move every x_j towards 0 by ``stepsize * l1_j``, at most to 0.

    Without a penalty it returns x. In the step of a method, gradients are those of the smooth part, so proximal gradient
    descent is ``prox(problem, x - stepsize * gradient(problem, x), stepsize)``.

    Examples
    --------
    >>> import dqlab as dq
    >>> lasso = dq.problems.LeastSquares([[1.0, 0.0], [0.0, 1.0]], [3.0, 0.5], l1=1.0)
    >>> dq.problems.prox(lasso, [3.0, 0.5], stepsize=1.0)
    array([2., 0.])
    """
    return prox.kernel(problem)(problem, point(problem, x), _checks.positive(stepsize, "stepsize", zero=True))


@prox.register(object)
def _keep_point(problem, x, stepsize):
    return x


@prox.register(WithL1, compiled=False)
def _shrink_point(problem, x, stepsize):
    return soft_threshold(x, problem.l1, stepsize)


@jit
def soft_threshold(x: Vector, weights: Vector, stepsize: float) -> Vector:
    """The proximal step of a weighted l1 penalty, as a new array."""
    shrunk = np.empty_like(x)
    for i in range(x.size):
        threshold = stepsize * weights[i]
        shrunk[i] = x[i] - min(max(x[i], -threshold), threshold)
    return shrunk

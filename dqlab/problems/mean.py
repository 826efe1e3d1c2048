"""The mean of K workers' objectives, equation (59) of Lin et al."""

from collections.abc import Iterable
from typing import Any, NamedTuple

import numpy as np

from .._jit._arrays import copy_to
from .._jit._generic import unchecked
from .._jit.sequences import ignore_length
from .._support import _checks
from ..streams import key
from ._parts.minimiser import read_minimiser
from ._parts.newton import newton
from ._solver import solve_regression
from .columns import join_columns, name_columns
from .decentralised import MeanOfWorkers
from .decorator import problem as own_problem
from .least_squares import MOST_KAPPA, LeastSquares, SparseLeastSquares, analyse_squares, convert_to_rows, stack_rows
from .own import problem
from .terms import read_mean
from .verbs import Problem, Smooth, gradient, read_notes, value

SAME = 1e-10  # minimisers within this relative distance are one, (62): what rounding leaves of equality
STATIONARY = 1e-6  # the largest gradient at a minimiser, relative to the gradient a distance 1 + |x| away


class _Fields(NamedTuple):
    problems: tuple
    minimiser: np.ndarray
    L: float
    mu: float
    shared: bool


@problem
class MeanOfProblems(MeanOfWorkers, Smooth, _Fields):
    """Combine one problem per worker into f(x) = (f_1(x) + ... + f_K(x)) / K: equation (59) of Lin et al.

    `problems` is a sequence of K >= 1 problems of one class and one dimension. If they are not compiled, neither is
    their mean. Problems that have names of columns must have the same, and the mean keeps them.

    This is the plain mean, whatever the problems' numbers of rows. For the model of the pooled rows, give all rows to
    `LeastSquares` or `Logistic`, with each row's site as ``workers``.

    Attributes
    ----------
    minimiser : array, shape (n,)
        x*, the minimiser of the mean: the workers' own where they share it, else as for `LeastSquares` and `Logistic`,
        and by Newton's method for every other class. Empty if it is unknown: for other classes Newton's method
        needs mu > 0. A worker's minimiser at which its gradient does not vanish is not used, with a warning.
    L, mu : float
        The means of L_k and mu_k, equation (61); NaN if one is unknown. See `tightened` for the constants of f itself.
    shared : bool
        Whether all x*_k are one point: interpolation, equation (62).

    Examples
    --------
    >>> import dqlab as dq
    >>> slow = dq.problems.LeastSquares.from_data([[1.0]], [1.0])
    >>> fast = dq.problems.LeastSquares.from_data([[2.0]], [6.0])
    >>> mean = dq.problems.MeanOfProblems([slow, fast])
    >>> mean.L, mean.minimiser.tolist(), mean.shared
    (2.5, [2.6], False)
    """

    __slots__ = ()

    def __new__(cls, problems):
        problems = _checked(problems)
        names = join_columns(problems)
        if _is_plain(problems[0]):
            cls = PlainMean if cls is MeanOfProblems else cls
        else:
            problems = _alike(problems)
        L, mu = (float(np.mean([_read_constant(p, name) for p in problems])) for name in ("L", "mu"))
        shared = _share_minimiser(problems)
        minimiser = read_minimiser(problems[0]) if shared else _minimiser(problems, L, mu)
        return name_columns(super().__new__(cls, problems, minimiser, L, mu, shared), names)

    @property
    def dim(self):
        """Dimension n."""
        return self.problems[0].dim

    @property
    def quadratic(self):
        """Whether f is a quadratic: where all f_k are."""
        return all(getattr(p, "quadratic", False) for p in self.problems)

    @property
    def workers(self):
        """K."""
        return len(self.problems)

    nodes = workers  # what algorithms without a server call them
    samples, noise = 1, 0.0  # a worker's batch is all of its problem

    @property
    def worker_L(self):
        """L_1, ..., L_K."""
        return np.array([_read_constant(p, "L") for p in self.problems])

    @property
    def spread(self):
        """max_k |x*_k - x*|: how far the workers' minimisers lie from that of their mean; 0 where it is shared."""
        return 0.0 if self.shared else _measure_farthest(self.minimiser, map(read_minimiser, self.problems))

    def reach(self, x0):
        """The least D that Theorem D.2 allows from x0: a bound on |x0 - x*| and on |x0 - x*_k| for every worker k."""
        ends = [self.minimiser] if self.shared else [self.minimiser, *map(read_minimiser, self.problems)]
        return _measure_farthest(x0, ends)

    def tightened(self):
        """The same problem with the exact L and mu of f, which the means of the workers' constants only bound. For `LeastSquares`.

        Examples
        --------
        >>> import dqlab as dq
        >>> axes = [dq.problems.LeastSquares.from_data([[a, 0.0], [0.0, b]], [0.0, 0.0]) for a, b in [(1, 3), (3, 1)]]
        >>> mean = dq.problems.MeanOfProblems(axes)
        >>> mean.kappa, mean.tightened().kappa
        (9.0, 1.0)
        """
        if not isinstance(self.problems[0], (LeastSquares, SparseLeastSquares)):
            raise TypeError(f"tightened: expected problems of LeastSquares, got {type(self.problems[0]).__name__}")
        if isinstance(self.problems[0], SparseLeastSquares):
            _, L, mu = analyse_squares(*stack_rows(self.problems), np.zeros(self.dim))
            return self._replace(L=L / self.workers, mu=mu / self.workers)
        curvatures = np.linalg.eigvalsh(_mean([p.gram for p in self.problems]))
        return self._replace(L=float(curvatures[-1]), mu=float(curvatures[0]))

    def worker_value(self, k, x):
        return value(self.problems[k], x)

    def worker_gradient(self, k, x):
        return gradient(self.problems[k], x)

    def sample_gradient(self, i, x, size, rng, out):
        key(rng)  # as every other problem: runs with one seed stay paired
        copy_to(gradient(self.problems[i], x) if size > 0 else np.zeros_like(x), out)


ignore_length(MeanOfProblems, "problems")


@own_problem(compiled=False)
class PlainMean(MeanOfProblems):
    """A `MeanOfProblems` of problems that are not compiled."""

    __slots__ = ()


def combine_solved(parts: Iterable[Any], minimiser: np.ndarray, L: float, mu: float) -> MeanOfProblems:
    """The mean of compiled problems, if its minimiser and its constants are known already."""
    problems = _alike(tuple(parts))
    return MeanOfProblems._make((problems, minimiser, L, mu, _share_minimiser(problems)))


def _is_plain(part: object) -> bool:
    """Whether compiled code cannot call a worker's problem."""
    verbs = [verb for verb in (value, gradient) if verb.has(part)]
    return not hasattr(part, "_fields") or any(verb.class_of(part) in verb._python_only for verb in verbs)


def _checked(problems):
    """`problems` as a tuple of at least one, all of one class and one dimension."""
    problems = tuple(problems) if type(problems) in (list, tuple) else problems
    if not isinstance(problems, tuple) or hasattr(problems, "_fields"):
        raise TypeError(f"problems: expected a sequence of problems, one per worker, got {type(problems).__name__}")
    if not problems:
        raise ValueError("problems: expected at least one worker's problem, got K = 0")
    if set(map(type, problems)) == {LeastSquares, SparseLeastSquares}:  # the data chose these classes, not the user
        problems = tuple(name_columns(convert_to_rows(one), one.columns) for one in problems)
    for k, one in enumerate(problems):
        if not hasattr(one, "dim"):
            raise TypeError(f"problems: expected a problem, which has a dim, worker {k} has a {type(one).__name__}")
        if type(one) is not type(problems[0]):
            kinds = type(problems[0]).__name__, type(one).__name__
            raise TypeError(f"problems: expected one class, worker 0 has {kinds[0]} and worker {k} has {kinds[1]}")
        if one.dim != problems[0].dim:
            raise ValueError(
                f"problems: expected one dimension, worker 0 has {problems[0].dim} and worker {k} has {one.dim}"
            )
    return problems


def _alike(problems):
    """The problems with every field of one type for all workers: compiled code steps through a tuple of equal types."""

    def fitted(fields):
        if isinstance(fields[0], np.ndarray):
            return [np.ascontiguousarray(field, np.result_type(*fields)) for field in fields]
        return [float(field) for field in fields] if any(isinstance(field, float) for field in fields) else fields

    columns = [fitted(fields) for fields in zip(*problems, strict=True)]
    copies = tuple(type(problems[0])._make(fields) for fields in zip(*columns, strict=True))
    for copy, original in zip(copies, problems, strict=True):
        if isinstance(original, Problem):
            vars(copy).update(read_notes(original))
    return copies


def _mean(parts):
    return sum(parts) / len(parts)


def _read_constant(part: Any, name: str) -> float:
    """Return L or mu, or NaN if it is unknown."""
    constant = getattr(part, name, None)
    return np.nan if constant is None else constant


def _measure_farthest(x: Any, points: Iterable[np.ndarray]) -> float:
    """Return the largest distance from x to these points, or NaN if one of them is unknown."""
    return float(np.max([np.linalg.norm(x - point) if point.size and np.size(x) else np.nan for point in points]))


def _share_minimiser(problems: tuple[Any, ...]) -> bool:
    """Whether all workers state the same minimiser, and it is not just a placeholder such as zeros."""
    first = read_minimiser(problems[0])
    if not _measure_farthest(first, map(read_minimiser, problems)) <= SAME * (1.0 + np.linalg.norm(first)):
        return False
    for k, part in enumerate(problems):
        if gradient.has(part) and not _is_stationary((part,), first):
            _checks.warn(
                f"problems: the gradient of worker {k} does not vanish at its minimiser, which is therefore not used; "
                "leave out a minimiser that is unknown"
            )
            return False
    return True


def _is_stationary(problems: tuple[Any, ...], x: np.ndarray) -> bool:
    """Whether the mean gradient vanishes at x. The scale is measured, since L may be a placeholder too."""
    away = x + (1.0 + np.linalg.norm(x)) / np.sqrt(x.size)
    with unchecked(), np.errstate(all="ignore"):  # two calls are not worth compiling a kernel
        here, there = (np.linalg.norm(_mean([gradient(p, point) for p in problems])) for point in (x, away))
    return bool(here <= STATIONARY * there)


def _minimiser(problems, L, mu):
    """The minimiser of the mean; empty unless it is known to be the only one."""
    if isinstance(problems[0], LeastSquares) and 0 < L <= MOST_KAPPA * mu:
        return np.linalg.solve(_mean([p.gram for p in problems]), _mean([p.moment for p in problems]))
    if (regression := read_mean(problems)) is not None:
        return solve_regression(regression)
    if not mu > 0:
        return np.empty(0)
    start = np.zeros(problems[0].dim)
    if all(read_minimiser(p).size and _read_constant(p, "L") > 0 for p in problems):
        start = sum(p.L * read_minimiser(p) for p in problems) / sum(p.L for p in problems)
    x = newton(lambda x: _mean([gradient(p, x) for p in problems]), start)
    return x if _is_stationary(problems, x) else np.empty(0)

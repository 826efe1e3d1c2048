"""What a run returns, and what every algorithm with a server asks of its arguments."""

import math
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any, cast

import numpy as np

from ..._jit._generic import given_name, jit, plain
from ..._support import _checks
from ..._support._guesses.calls import Call, explain_errors, refuse_kind
from ..._support.deferred import read_signature
from ...problems import gradient, query, sample_gradient, sample_gradients, value, worker_gradient
from ...problems.neural.modules import choose_start
from ...problems.origin import read_origin
from ...problems.regularised import WithL1
from ...protocols import Problem, Quantizer
from ...protocols.findings import Finding
from ...quantizers import decode, encode, inside, overflows, quantize, quantize_rows, quantize_selected, rate, turn
from ...quantizers._interface.unsized import Unsized, bind_dim
from ...quantizers.covering import own_norm_cells
from ..penalties import require_proximal
from .false_costs import FalseCosts
from .limits import check_steps
from .recorded import Recorded
from .traits import declare
from .worker_tables import ExpandedOnAccess


@dataclass(frozen=True, eq=False, repr=False)
class Run(Recorded):
    """A finished run: T steps, so T + 1 entries in every history, or one for each step that ``record`` selects.

    Parameters
    ----------
    name : str
        The algorithm's name as the paper writes it.
    distance : array, shape (T + 1,)
        |x_t - x*|; NaN if the problem does not know its minimiser.
    loss : array, shape (T + 1,)
        f(x_t); empty unless recorded.
    bits_up, bits_down : array of int, shape (T + 1,)
        Bits on the wire from the worker to the server, and back, cumulatively. Of K workers: the sum over their messages;
        and one broadcast, which all of them hear.
    seconds : array, shape (T + 1,)
        Simulated time, cumulatively. K workers compute side by side and share the uplink, whose capacity is what a sum rate
        limits: their messages follow one another.
    inputs : array, shape (T,), and (T, K) of K workers, as are the next two
        |u_t|, the norm of what was quantized; 0 for a worker that sent nothing. If most workers are idle, each of these
        three arrays is built when it is first read. After its first 100,000 messages, a run of several workers stores
        norms only for the steps that it records and for clipped messages; the others are NaN.
    ranges : array, shape (T,)
        r_t, the dynamic ranges.
    outside : array of bool, shape (T,)
        Where u_t left the quantizer's domain and was clipped, or a gain overflowed. Under the conditions of the theorems
        of Lin et al., this happens only once the ranges have shrunk to the size of rounding errors.
    iterates : array, shape (T + 1, n), or None
    stepsize : float or array
    seed : int
    momentum : float
        gamma; 0 for a method without momentum.
    final : array, shape (n,)
        x_T.
    slope : array, shape (T + 1,), or None
        |grad f(x_t)|**2, if ``record`` has ``"slope"``.
    ledger : structured array, shape (T,)
        What every step cost; `gradients`, `messages` and `rounds` add up its columns.
    recorded_steps : array of int, or None
        `recorded`, unless that is every step.
    metrics : structured array, or None
        ``run.metrics[name]`` has the values of a function in the option ``metrics`` at the recorded steps.
    converged : bool or None
        Whether the run has met the option ``tol`` of `dqlab.run`, or `admm_adaptive` its own test; None without either.
    proved : bool or None
        Whether `admm_adaptive` has proved its `accuracy` or `tol`; None without these options.
    """

    name: str
    distance: np.ndarray
    loss: np.ndarray
    bits_up: np.ndarray
    bits_down: np.ndarray
    seconds: np.ndarray
    inputs: np.ndarray = ExpandedOnAccess()
    ranges: np.ndarray = ExpandedOnAccess()
    outside: np.ndarray = ExpandedOnAccess()
    iterates: np.ndarray | None
    stepsize: float | np.ndarray
    seed: int
    momentum: float = 0.0
    final: np.ndarray | None = field(default=None, kw_only=True)
    slope: np.ndarray | None = field(default=None, kw_only=True)
    ledger: np.ndarray | None = field(default=None, kw_only=True)
    recorded_steps: np.ndarray | None = field(default=None, kw_only=True)
    metrics: np.ndarray | None = field(default=None, kw_only=True)
    converged: bool | None = field(default=None, kw_only=True)
    proved: bool | None = field(default=None, kw_only=True)
    _finding: Finding | None = field(default=None, kw_only=True)  # see `assumptions`
    _false_costs: FalseCosts = field(default=FalseCosts(), kw_only=True)
    _traffic: np.ndarray | None = field(default=None, kw_only=True)

    @property
    def recorded(self):
        """The steps t: all of them, unless ``record`` selects some."""
        return np.arange(self.distance.size) if self.recorded_steps is None else self.recorded_steps

    @property
    def model(self) -> np.ndarray:
        """The weights that the last loss belongs to: `final`, but `average` in Part II and on a graph."""
        return cast(np.ndarray, self.final)

    @property
    def bits(self):
        """Cumulative bits on the uplink, from the workers to the server."""
        return self.bits_up

    @property
    def steps(self):
        """T, how many steps were made."""
        return self.distance.size - 1 if self.recorded_steps is None else int(self.recorded_steps[-1])

    def contraction_factor(self, floor=1e-13):
        """The measured contraction factor (|x_T - x*| / |x_0 - x*|)**(1 / T); see equation (1) of Lin et al.

        T is the last step, or the first one at which the distance has fallen to `floor` times the first distance:
        from there on rounding would be measured. A run that diverged to infinity is measured up to its last finite step.
        """
        if not self.distance[0] > 0:
            return float("nan")
        ratio = self.distance / self.distance[0]
        last = int(np.flatnonzero(np.isfinite(ratio))[-1])
        low = np.flatnonzero(ratio[: last + 1] <= floor)
        last = int(low[0]) if low.size else last
        steps = last if self.recorded_steps is None else int(self.recorded_steps[last])
        return float(max(ratio[last], floor * 1e-3) ** (1 / steps)) if last else float("nan")


SLACK = 1.0 + 1e-12  # rounding may carry an input one ulp past its range


@jit(fastmath={"reassoc", "contract"})
def norm(u):
    """|u|, Euclidean."""
    squared = 0.0
    for i in range(u.size):
        squared += u[i] * u[i]
    return np.sqrt(squared)


ALGORITHMS = {}
QUANTIZER = ("quantizer", "quantizers", "uplink")  # what functions of dqlab.algorithms call it


def bind_quantizers(options: dict[str, Any], dim: int) -> dict[str, Any]:
    """The options, in which quantizers without a dimension have got that of the problem."""
    return {
        name: bind_dim(one, dim) if name in QUANTIZER or type(one) is Unsized else one for name, one in options.items()
    }


def adapt_arguments(function: Any, arguments: tuple[Any, ...], keywords: dict[str, Any]) -> Call:
    """A call of one of the papers' functions, with dimensions for its quantizers, after a check that it can have the l1 penalty."""
    name = next(iter(read_signature(function).parameters))
    if not arguments and name in keywords:
        arguments = (keywords.pop(name),)
    if not arguments:
        return arguments, keywords
    problem, *others = arguments
    if isinstance(problem, WithL1):
        require_proximal(function, function.__name__)
    dim = problem.shape[-1] if isinstance(problem, np.ndarray) and problem.ndim else getattr(problem, "dim", None)
    if dim is None:  # the function says what is wrong
        return arguments, keywords
    return (problem, *bind_dim(others, dim)), bind_quantizers(keywords, dim)


def algorithm(name, box, traits):
    """Decorator of a public algorithm: its name in the paper, the class or the compiled function that it runs, and its `Traits`."""

    def mark(function):
        function = declare(traits)(explain_errors(function, adapt_arguments))
        function.label, function.box, function.py_func = name, box, plain(box)
        ALGORITHMS[function.__name__] = function
        return function

    return mark


def start(problem, quantizer, steps, x0, D, ranges=()):
    """Checked (steps, x0, D), with their defaults: x0 = 0 and D = |x0 - x*|, or NaN if nothing needs it.

    `ranges` that are None or a function are computed from L, mu and D.
    """
    steps = check_steps(steps)
    check_dimension(problem)
    refuse_oracle(problem)
    if ranges is None or callable(ranges):
        curvatures(problem, "ranges")
    if quantizer is not None:
        if isinstance(quantizer, type) or not hasattr(quantizer, "dim"):
            raise TypeError(f"quantizer: expected a quantizer of dimension {problem.dim}, got {quantizer!r}")
        if quantizer.dim != problem.dim:
            raise ValueError(f"quantizer: expected dimension {problem.dim}, that of the problem, got {quantizer.dim}")
    x0 = choose_start(problem, problem.dim) if x0 is None else _checks.vector(x0, "x0", problem.dim).astype(np.float64)
    if D is not None:
        return steps, x0, _checks.positive(D, "D", zero=True)
    if np.size(getattr(problem, "minimiser", ())) == problem.dim:
        return steps, x0, float(np.linalg.norm(x0 - problem.minimiser))
    if ranges is None or callable(ranges):
        raise ValueError("D: the problem does not know its minimiser; give D, a bound on |x0 - x*|, or give ranges")
    return steps, x0, np.nan


def check_dimension(problem):
    """Refuse what is no problem."""
    if not hasattr(problem, "dim"):
        raise refuse_kind(
            f"problem: expected a problem, {given_name(type(problem))} has no dim; dq.problems.from_functions makes "
            f"one from your own value and gradient"
        )


def refuse_oracle(problem: Problem) -> None:
    """For a method that needs gradients."""
    if query.has(problem) and not gradient.has(problem):
        raise TypeError(
            f"problem: {given_name(type(problem))} is an oracle, which has random subgradients but no gradient; run "
            f"'psgd' or 'mirror_descent' on it, or a method of your own that calls dqlab.problems.query"
        ) from None


def curvatures(problem, argument=None):
    """(L, mu), from which a theorem computes the default of `argument`; None if no argument can replace them."""
    L, mu = (getattr(problem, name, np.nan) for name in ("L", "mu"))
    if not 0 < mu <= L < np.inf:
        refuse_flat_regression(problem, "this method", f"give {argument}=" if argument else "")
        needs = f"needs 0 < mu <= L < infinity, got mu = {mu} and L = {L}"
        if argument is None:
            raise ValueError(f"problem: this method {needs}; give the problem its L and mu")
        raise ValueError(
            f"problem: the default of {argument} {needs}; give {argument}= instead, or give the problem its L and mu"
        )
    return L, mu


def refuse_flat_regression(problem: Problem, subject: str, remedy: str) -> None:
    """Call it if mu > 0 is needed and missing. A regression on a table takes no mu, so its error names the cause."""
    origin = read_origin(problem)
    if origin is None:
        return
    if origin.is_sum:
        cause = "dependent columns, in all rows or in one worker's, make mu 0; give a ridge"
    elif origin.intercept:
        cause = "the intercept has no penalty, which makes mu 0; give a ridge and a column of ones in its place"
    else:
        cause = "a logistic regression without a ridge has mu = 0; give a ridge"
    others = "or choose a method that needs no mu, such as 'GD', 'WorkerDQGD' or 'one-bit ADMM'"
    raise ValueError(", ".join(filter(None, [f"problem: {subject} needs mu > 0, but {cause}", remedy, others])))


def checked_ranges(ranges, shape):
    """Given dynamic ranges, checked: one positive number for every message."""
    ranges = _checks.vector(ranges, "ranges", *shape) if len(shape) == 1 else _checks.matrix(ranges, "ranges")
    if ranges.shape != shape:
        raise ValueError(f"ranges: expected shape {shape}, got {ranges.shape}")
    if ranges.size and ranges.item(ranges.argmin()) <= 0:
        raise ValueError(f"ranges: expected positive dynamic ranges, got {ranges.min()}")
    return ranges.astype(np.float64, copy=False)


def describe_low_rate(rho: float, most: float, quantizer: Quantizer, name: str, has_own_norm: bool = False) -> str:
    """The warning for `execute`; empty if rho' < most, that is R > log2(rho_n / most), where the theorem holds.

    `has_own_norm` says whether the method could use `own_norm_ranges` instead.
    """
    if rho < most:
        return ""
    bits = rate(quantizer)
    threshold = bits + math.log2(rho / most) if most > 0 else math.inf
    cells = own_norm_cells(quantizer)[0] if has_own_norm and own_norm_cells.has(quantizer) else 1
    if threshold == math.inf and math.isfinite(rho):  # exact messages would not converge either
        remedy = "use a smaller step size"
    elif cells * most > 1:
        remedy = "give ranges=dqlab.algorithms.own_norm_ranges"
    elif cells > 1:
        remedy = "use more bits, or dq_momentum, which converges at this rate with own_norm_ranges"
    else:
        remedy = "use more bits"
    return (
        f"{name}: {bits:.4g} bits per dimension, at or below the threshold of {threshold:.4g} above which "
        f"linear convergence is guaranteed; at this rate a run may diverge, so {remedy}"
    )


OF_PROBLEMS = (value, gradient, query, worker_gradient, sample_gradient, sample_gradients)
OF_QUANTIZERS = (encode, decode, quantize, inside, overflows, turn, quantize_rows, quantize_selected)


def is_compiled(problem: Problem, quantizers: Iterable[Quantizer]) -> bool:
    """Whether all that a method may ask of a problem and of these quantizers runs in compiled code."""
    problems = {type(part): part for part in (problem, *getattr(problem, "problems", ()))}.values()
    if not all(value.is_compiled(part) for part in problems):
        return False
    if any(verb.is_plain(part) for part in problems for verb in OF_PROBLEMS):
        return False
    return all(encode.has(q) and not any(verb.is_plain(q) for verb in OF_QUANTIZERS) for q in quantizers)

"""Gradient descent over a link with few bits: GD (8), NQ-GD (27), DQ-GD (Algorithms 1 and 5), and error feedback (30).

Each class is the paper's box, line by line; the public functions fill in what the theorems prescribe.
"""

from typing import NamedTuple

import numpy as np

from .._support import _checks
from ..problems import gradient
from ..quantizers import InTurns, relative_radius
from ._engine.execution import execute
from ._engine.method import method, transmit
from ._engine.options.fields import Scheduled
from ._engine.options.parameters import check_schedule, refuse_zero_step
from ._engine.options.preparation import is_word
from ._engine.run import algorithm, curvatures, describe_low_rate, start
from ._engine.traits import Traits
from .coordinate_ranges import execute_by_coordinate, needs_coordinate_ranges
from .defaults import BITS, bound_distance, rescue_ranges, step_without_mu
from .ranges import contraction, dq_gd_ranges, ef_gd_ranges, gd_path, nq_gd_ranges, own_norm_ranges, theorem_ranges


@method
class GradientDescent(NamedTuple):
    """Equation (27), naively quantized gradient descent. Over an exact link it is gradient descent, equation (8)."""

    stepsize: float

    def first(self, problem, x0):
        return (x0,)

    def step(self, problem, t, state, wire):
        (x,) = state
        u = gradient(problem, x)
        return (x - self.stepsize * transmit(wire, t, u),)


@method
class DQGD(NamedTuple):
    """Algorithm 1: differentially quantized gradient descent."""

    stepsize: float

    def first(self, problem, x0):
        return x0, np.zeros_like(x0)  # line 1

    def step(self, problem, t, state, wire):
        x, e = state
        z = x + self.stepsize * e  # line 4
        u = gradient(problem, z) - e  # line 5
        q = transmit(wire, t, u)  # line 6
        return x - self.stepsize * q, q - u  # lines 8 and 7


@method
class VaryingDQGD(NamedTuple):
    """Algorithm 5: differentially quantized gradient descent with varying step sizes."""

    stepsize: np.ndarray

    @property
    def _divides_by_stepsize(self) -> bool:
        return True

    def first(self, problem, x0):
        return x0, np.zeros_like(x0)  # line 1

    def step(self, problem, t, state, wire):
        x, e = state
        eta, before = self.stepsize[t], self.stepsize[max(t - 1, 0)]
        z = x + before * e  # line 4
        u = gradient(problem, z) - (before / eta) * e  # line 5
        q = transmit(wire, t, u)  # line 6
        return x - eta * q, q - u  # lines 8 and 7


@method
class EFGD(NamedTuple):
    """Gradient descent with error feedback, equation (30): the gradient is taken on the quantized path."""

    stepsize: float

    def first(self, problem, x0):
        return x0, np.zeros_like(x0)

    def step(self, problem, t, state, wire):
        x, e = state
        u = gradient(problem, x) - e
        q = transmit(wire, t, u)
        return x - self.stepsize * q, q - u


@algorithm(
    "GD",
    GradientDescent,
    Traits(setting="one worker", quantizer="none", takes_schedule=True, defaults={"stepsize": step_without_mu}),
)
def gd(problem, *, steps=200, x0=None, stepsize=None, seed=0, record="loss", link=None):
    """Gradient descent, unquantized: equation (8) of Lin et al.

    Parameters
    ----------
    problem : a problem
        With L and mu, unless a step size is given.
    steps : int
        T >= 1.
    x0 : array, shape (n,), optional
        Starting point; 0 unless given.
    stepsize : float or array of shape (steps,), optional
        eta; 2 / (L + mu), equation (20), unless given. Without mu > 0, `dqlab.run` chooses 1 / L.
    seed : int
        Ignored: the algorithm is deterministic.
    record : {"loss", "iterates", "slope"} or a tuple of them
        What to record beside the distances.
    link : dqlab.clock.Link, optional
        Bandwidths and latency, for `Run.seconds`.

    Returns
    -------
    Run

    Raises
    ------
    TypeError, ValueError
        For arguments of the wrong kind, shape or range.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8)
    >>> run = dq.algorithms.gd(problem, steps=50)
    >>> bool(run.contraction_factor() <= dq.theory.lin.gd_contraction_factor(10.0))
    True
    """
    steps, x0, _ = start(problem, None, steps, x0, None)
    stepsize, _ = _stepsizes(problem, stepsize, steps)
    method = GradientDescent(stepsize) if np.ndim(stepsize) == 0 else Scheduled(GradientDescent(1.0), 0, stepsize)
    return execute(gd, method, problem, steps=steps, x0=x0, seed=seed, record=record, link=link)


@algorithm(
    "NQ-GD",
    GradientDescent,
    Traits(setting="one worker", quantizer="ranges", needs_constants=True, defaults={"D": bound_distance}),
)
def nq_gd(
    problem, quantizer, *, steps=200, x0=None, D=None, stepsize=None, ranges=None, seed=0, record="loss", link=None
):
    """Naively quantized gradient descent: the worker quantizes the gradient at the server's iterate, equation (27) of Lin et al.

    Arguments are as for `dq_gd`, but the step size is one number. Unless given, the ranges are those of their Theorem V.1, equation (66).

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8)
    >>> run = dq.algorithms.nq_gd(problem, dq.quantizers.UniformScalar(levels=256, dim=8), steps=50)
    >>> int(run.bits[-1]), bool(run.outside.any())
    (3200, False)
    """
    steps, x0, D = start(problem, quantizer, steps, x0, D, ranges)
    stepsize = _one_stepsize(problem, stepsize)
    low_rate = ""
    if ranges is None:
        rho = relative_radius(quantizer)
        most = (1 - contraction(problem, stepsize)) / (stepsize * problem.L)
        low_rate = describe_low_rate(rho, most, quantizer, "nq_gd")
        ranges = nq_gd_ranges(problem, D, rho, stepsize, steps)
    method = GradientDescent(stepsize)
    options = {"steps": steps, "x0": x0, "seed": seed, "record": record, "link": link}
    return execute(nq_gd, method, problem, quantizer, ranges, low_rate=low_rate, **options)


@algorithm(
    "DQ-GD",
    DQGD,
    Traits(
        setting="one worker",
        quantizer="ranges",
        needs_constants=True,
        takes_schedule=True,
        defaults={"bits": BITS, "ranges": rescue_ranges, "D": bound_distance},
    ),
)
def dq_gd(
    problem, quantizer, *, steps=200, x0=None, D=None, stepsize=None, ranges=None, seed=0, record="loss", link=None
):
    """Differentially quantized gradient descent: Algorithm 1 of Lin et al., and Algorithm 5 when the step sizes vary.

    The ranges shrink at the worst-case rate for L and mu, and the error follows them. Where gradient descent is faster
    than its worst case, as is usual in logistic regression, DQ-GD can need several times its steps. There, or if you
    do not know mu and D, choose `dq_adaptive`: its ranges follow the actual descent, but it has no proved rate.

    All else is as for `gd`.

    Parameters
    ----------
    quantizer : a quantizer of the problem's dimension
    D : float, optional
        A bound on |x_0 - x*| that both sides know; |x_0 - x*| itself unless given.
    stepsize : float or array of shape (steps,), optional
        eta; 2 / (L + mu), equation (20), unless given. An array runs Algorithm 5.
    ranges : array, shape (steps,), or function, optional
        Dynamic ranges r_t > 0, or a function of (problem, quantizer, D, stepsizes) that returns them; those of Theorem III.1, equation
        (22) from t = 0, unless given or with ``"theory"``. With `own_norm_ranges` a scalar quantizer needs no more bits per coordinate in many dimensions
        than in one. That is the default for `InTurns`, which then has one range per coordinate; ``run.ranges`` has the largest.
    seed : int
        Seed of the encoder's randomness.

    Warns
    -----
    UserWarning
        Where the rate is not above the threshold for linear convergence with the theorem's ranges, here log2(rho_n).

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8)
    >>> run = dq.algorithms.dq_gd(problem, dq.quantizers.UniformScalar(levels=16, dim=8), steps=50)
    >>> bool(run.contraction_factor() < 0.83), bool((run.inputs <= run.ranges).all())
    (True, True)
    """
    ranges = theorem_ranges if is_word(ranges, "theory") else ranges
    steps, x0, D = start(problem, quantizer, steps, x0, D, ranges)
    stepsize, stepsizes = _stepsizes(problem, stepsize, steps)
    refuse_zero_step(stepsizes, "dq_gd")
    method = VaryingDQGD(stepsizes) if stepsize is stepsizes else DQGD(stepsize)
    options = {"steps": steps, "x0": x0, "seed": seed, "record": record, "link": link}
    if ranges is None and isinstance(quantizer, InTurns):
        ranges = own_norm_ranges
    if ranges is own_norm_ranges and needs_coordinate_ranges(quantizer):
        path = gd_path(problem, D, stepsizes)
        return execute_by_coordinate(dq_gd, method, problem, quantizer, path, stepsizes, **options)
    if callable(ranges):
        ranges = ranges(problem, quantizer, D, stepsizes)
    low_rate = ""
    if ranges is None:
        rho = relative_radius(quantizer)
        low_rate = describe_low_rate(rho, 1.0, quantizer, "dq_gd", has_own_norm=True)
        ranges = dq_gd_ranges(problem, D, rho, stepsizes)
    return execute(dq_gd, method, problem, quantizer, ranges, low_rate=low_rate, **options)


@algorithm(
    "DQ-GD",
    VaryingDQGD,
    Traits(
        setting="one worker",
        quantizer="ranges",
        takes_schedule=True,
        forwards_to=dq_gd,
        defaults={"bits": BITS, "ranges": rescue_ranges, "D": bound_distance},
    ),
)
def dq_gd_varying(problem, quantizer, *, steps=200, stepsize=None, **options):
    """DQ-GD with a schedule of step sizes: Algorithm 5 of Lin et al.

    Arguments are as for `dq_gd`. A single step size is used in every step; `dq_gd` would then run Algorithm 1 instead.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8)
    >>> q = dq.quantizers.UniformScalar(levels=16, dim=8)
    >>> constant, varying = dq.algorithms.dq_gd(problem, q), dq.algorithms.dq_gd_varying(problem, q)
    >>> bool(np.allclose(constant.distance, varying.distance, rtol=1e-6, atol=1e-12))
    True
    """
    steps, _, _ = start(problem, quantizer, steps, None, None)
    _, stepsizes = _stepsizes(problem, stepsize, steps)
    return dq_gd(problem, quantizer, steps=steps, stepsize=stepsizes, **options)


@algorithm("EF-GD", EFGD, Traits(setting="one worker", quantizer="ranges", defaults={"D": bound_distance}))
def ef_gd(
    problem, quantizer, *, steps=200, x0=None, D=None, stepsize=None, ranges=None, seed=0, record="loss", link=None
):
    """Gradient descent with error feedback: equation (30) of Lin et al., analysed in their Appendix E.

    The worker subtracts its last error from the gradient at the server's iterate; DQ-GD subtracts it from the gradient at
    the iterate that an unquantized run would have. Arguments are as for `dq_gd`, but the step size is one number. Unless given, the
    ranges are those that Lemma E.1 supports (see `dqlab.algorithms.ranges`).

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8)
    >>> run = dq.algorithms.ef_gd(problem, dq.quantizers.UniformScalar(levels=256, dim=8), steps=50)
    >>> bool((run.inputs <= run.ranges).all())
    True
    """
    steps, x0, D = start(problem, quantizer, steps, x0, D, ranges)
    stepsize = _one_stepsize(problem, stepsize)
    low_rate = ""
    if ranges is None:
        rho = relative_radius(quantizer)
        gap, eta_L = 1 - float(contraction(problem, stepsize)), stepsize * problem.L
        low_rate = describe_low_rate(rho, gap / (gap * (1 + eta_L) + eta_L**2), quantizer, "ef_gd")
        ranges = ef_gd_ranges(problem, D, rho, stepsize, steps)
    method = EFGD(stepsize)
    options = {"steps": steps, "x0": x0, "seed": seed, "record": record, "link": link}
    return execute(ef_gd, method, problem, quantizer, ranges, low_rate=low_rate, **options)


def _stepsizes(problem, stepsize, steps):
    """(as given or by (20), one number per step)."""
    if stepsize is None or np.ndim(stepsize) == 0:
        stepsize = _one_stepsize(problem, stepsize)
        return stepsize, np.full(steps, stepsize)
    stepsizes = check_schedule(_checks.vector(stepsize, "stepsize", steps), "stepsize").astype(np.float64)
    return stepsizes, stepsizes


def _one_stepsize(problem, stepsize):
    """eta of equation (20), unless it is given."""
    return 2 / sum(curvatures(problem, "stepsize")) if stepsize is None else _checks.positive(stepsize, "stepsize")

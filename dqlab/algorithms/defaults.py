"""Rules by which `dqlab.run` chooses the options that a call leaves out. A method names its rules in its `Traits`.

They are rules of thumb, not theorems: ``tests/algorithms/test_defaults.py`` measures that they lower the loss of ordinary
tables. A rule returns None to choose nothing, and raises ValueError if a constant that it needs is unknown.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

import numpy as np

from .._support import _checks
from ..problems import gradient
from ..problems._parts.minimiser import read_minimiser
from ..problems.constants import find_sample_smoothness
from ..quantizers import relative_radius, relative_variance
from ._engine.options.preparation import FULL, is_word
from .ranges import own_norm_ranges

if TYPE_CHECKING:
    from .constants import Constants

Given = Mapping[str, Any]  # the options so far
Rule = Callable[["Constants", Given], object]

BITS = 4  # per coordinate, for a method that needs a quantizer
LOCAL_STEPS = 4
NOISE = 0.02  # of a node's model: the error that one step of quantized gossip may add
COARSEST = 0.5  # the largest error of a message, as a fraction of its range; at 1, DQ-GD's ranges never shrink
COARSE_GRID = 0.2  # epsilon for a quantizer whose error is not relative; Eden gets the same at 4 bits


def measure_coarseness(constants: Constants) -> float:
    """1 + omega of unbiased quantizers, or else 1 / delta of contractions."""
    try:
        return 1 + constants.omega
    except ValueError:
        pass
    try:
        return 1 / constants.delta
    except ValueError:
        raise ValueError(f"{constants.quantizers[0]!r} declares no relative_variance and no contraction") from None


def bound_smoothness(constants: Constants, given: Given) -> float:
    """The largest smoothness constant of what a worker differentiates."""
    batch = given.get("batch")
    if given.get("work") is None and (batch is None or is_word(batch, FULL)):
        return constants.L_max
    size = batch if isinstance(batch, (int, np.integer)) and batch > 0 else 1
    return max(constants.L_max, find_sample_smoothness(constants.problem) / size)


def halve_gradient_step(constants: Constants, given: Given) -> float:
    """1 / (2 L); on a graph less, if the averaging itself oscillates."""
    margin = 1.0 if given.get("mixing") is None else min(1.0, 1 + given["mixing"].last)
    return margin / (2 * bound_smoothness(constants, given))


def step_without_mu(constants: Constants, given: Given) -> float | None:
    """1 / L, for gradient descent on a problem that has no mu > 0 for the paper's 2 / (L + mu)."""
    if (getattr(constants.problem, "mu", None) or 0.0) > 0:
        return None
    try:
        return 1 / constants.L
    except (ValueError, ZeroDivisionError):  # `gd` says which constants it lacks
        return None


def damp_stepsize(constants: Constants, given: Given) -> float:
    """`halve_gradient_step`, reduced for the quantizer and for local steps."""
    return halve_gradient_step(constants, given) / (measure_coarseness(constants) * (given.get("local_steps") or 1))


def damp_low_rank(constants: Constants, given: Given) -> float:
    """`halve_gradient_step` times the fraction of a square matrix that factors of this rank are sure to hold."""
    rank = _checks.integer(given.get("rank", 1), "rank", 1)
    return halve_gradient_step(constants, given) * min(1.0, rank / math.sqrt(constants.problem.dim))


def scale_first_step(fraction: float) -> Rule:
    """For methods whose step size is a length: this fraction of the length of the first gradient step."""

    def choose(constants: Constants, given: Given) -> float:
        length = float(np.linalg.norm(gradient(constants.problem, read_start(constants, given)))) / constants.L
        if not 0 < length < math.inf:
            raise ValueError(f"the gradient step at the start has the length {length}")
        return fraction * length

    return choose


def read_start(constants: Constants, given: Given) -> np.ndarray:
    x0 = given.get("x0")
    return np.zeros(constants.problem.dim) if x0 is None else np.asarray(x0, np.float64)


def bound_distance(constants: Constants, given: Given) -> float | None:
    """D for a problem that does not know its minimiser: strong convexity gives |x0 - x*| <= |grad f(x0)| / mu."""
    is_planned = given.get("ranges") is None or callable(given["ranges"]) or is_word(given["ranges"], "theory")
    if not is_planned or read_minimiser(constants.problem).size or constants.convexity != "strongly convex":
        return None
    return float(np.linalg.norm(gradient(constants.problem, read_start(constants, given)))) / constants.mu


def sharpen_ranges(constants: Constants, given: Given) -> object:
    """For the quantizer that `bits` has chosen, the ranges that need no more bits in a higher dimension."""
    return own_norm_ranges if "bits" in given and constants.mu > 0 else None


def rescue_ranges(constants: Constants, given: Given) -> object:
    """`sharpen_ranges`, but only where the paper's ranges would shrink slowly or grow."""
    is_coarse = "bits" in given and relative_radius(constants.quantizers[0]) > COARSEST
    return sharpen_ranges(constants, given) if is_coarse else None


def damp_gossip(constants: Constants, given: Given) -> float:
    """The weight of the neighbours' copies, for methods that compress differences."""
    return 1 / measure_coarseness(constants) ** 2


def damp_tracking(constants: Constants, given: Given) -> float | None:
    """`damp_gossip`, but only beside a default step size: with a given one, the class's own default applies."""
    return None if "stepsize" in given else damp_gossip(constants, given)


def damp_tracked_stepsize(constants: Constants, given: Given) -> float:
    """Tracking averages both models and gradients, and is stable only at half the step size of DSGD."""
    return damp_stepsize(constants, given) * given.get("epsilon", 1.0) / 2


def damp_averaging(constants: Constants, given: Given) -> float | None:
    """QuanTimed-DSGD's epsilon. With `mixing` or `delta` the call is the paper's, and so are its step sizes."""
    if "graph" not in given or given.get("delta") is not None:
        return None
    if not all(map(relative_variance.has, constants.quantizers)):
        return COARSE_GRID
    try:
        return NOISE / max(math.sqrt(constants.omega), NOISE)
    except ValueError:  # it is biased
        return COARSE_GRID


def undamp_stepsize(constants: Constants, given: Given) -> float | None:
    """QuanTimed-DSGD's alpha, which its step multiplies by epsilon."""
    if damp_averaging(constants, given) is None:
        return None
    return float(halve_gradient_step(constants, given) / given["epsilon"])


def add_feedback(constants: Constants, given: Given) -> bool | None:
    """Error feedback for the quantizer that `bits` has chosen. Without it, useful weights can stay at zero."""
    return True if "bits" in given else None

"""Every method by its name, and the parameters that its theorem prescribes."""

from __future__ import annotations

import difflib
import inspect
import re
from collections import ChainMap
from typing import Any

import numpy as np

from .. import problems, quantizers
from .._jit._generic import given_name
from ..quantizers.contractions import find_contraction
from ._engine.parameters import CHECKS
from ._engine.run import ALGORITHMS, FLOAT_BITS
from .any_momentum import dq_fixed_momentum, fixed_momentum
from .baselines.differences import EF21SGDM, VRMARINA, GradientDifferences
from .baselines.error_feedback import ErrorFeedback, WorkerDQGD
from .baselines.local_steps import DiLoCo, LocalSGD
from .baselines.power_sgd import PowerSGD
from .baselines.sgd import SGD, Adam, AveragedSGD
from .baselines.tracking import GradientTracking
from .compressed import DIANA, EF21, MARINA, MajorityVote

THEORY = "theory"
CLASSES = (
    DIANA, EF21, MARINA, MajorityVote, SGD, AveragedSGD, Adam, ErrorFeedback, WorkerDQGD, GradientDifferences, EF21SGDM,
    VRMARINA, LocalSGD, DiLoCo, PowerSGD, GradientTracking,
)  # fmt: skip
# Every function and class that `dqlab.run` knows by name. A view: functions register themselves on import.
METHODS = ChainMap[str, Any](
    {one.__name__: one for one in (fixed_momentum, dq_fixed_momentum, *CLASSES)} | {"FedAvg": LocalSGD}, ALGORITHMS
)


def find_method(name: str) -> Any:
    """The function or class of this name; capitals, hyphens and blanks do not matter."""
    known = {simplify(one): one for one in METHODS}
    if simplify(name) not in known:
        close = [known[one] for one in difflib.get_close_matches(simplify(name), known, 1)]
        hint = f"; did you mean {close[0]!r}?" if close else ""
        if hasattr(quantizers, name):
            hint = f"; {name} is a quantizer, which a method such as 'DIANA' takes"
        raise ValueError(f"method: expected one of {', '.join(map(repr, known.values()))}, got {name!r}{hint}")
    return METHODS[known[simplify(name)]]


def simplify(name: str) -> str:
    return re.sub(r"[\W_]", "", name).lower()


def is_theory(value: Any) -> bool:
    return isinstance(value, str) and value == THEORY


def resolve_method(method: Any, problem: Any, quantizer: Any, options: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
    """A function or an instance, from a name or a class, with numbers in place of "theory"; and the other options."""
    method = find_method(method) if isinstance(method, str) else method
    if isinstance(method, type) and hasattr(method, "_fields"):
        method, options = build_instance(method, options)
    if inspect.isfunction(method) and is_theory(options.get("stepsize")):
        options = {name: value for name, value in options.items() if name != "stepsize"}
        options |= prescribe(method, problem, quantizer)
    elif hasattr(method, "_fields") and (
        wanted := [name for name in method._fields if is_theory(getattr(method, name))]
    ):
        given = {name: getattr(method, name) for name in method._fields if name not in wanted}
        prescribed = prescribe(type(method), problem, quantizer, **given)
        if missing := [name for name in wanted if name not in prescribed]:
            raise ValueError(f"{missing[0]}: no theorem prescribes it; expected a number")
        method = method._replace(**{name: prescribed[name] for name in wanted})
    return method, options


def build_instance(cls: Any, options: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
    """An instance from those options that are fields of the class, and the other options."""
    fields = {name: value for name, value in options.items() if name in cls._fields}
    if missing := [name for name in cls._fields if name not in fields and name not in cls._field_defaults]:
        example = 4 if missing[0] == "local_steps" else 0.1
        raise TypeError(f"method: {given_name(cls)} needs {' and '.join(missing)}, as in {missing[0]}={example}")
    return cls(**fields), {name: value for name, value in options.items() if name not in fields}


def prescribe(method: Any, problem: Any, quantizer: Any = None, **given: Any) -> dict[str, float]:
    """The parameters that a method's theorem prescribes: what ``stepsize="theory"`` stands for.

    EF21, DIANA and MARINA get those of `dqlab.theory.compressed`, from `dqlab.problems.smoothness` and
    `dqlab.problems.worker_smoothness`. These are the step sizes for strongly convex problems; if mu is 0 or
    unknown, their limit for mu -> 0. MARINA sends exact gradients with the probability at which they cost as many
    bits as the compressed ones. ``"gd"`` gets 2 / (L + mu), or 1 / L without strong convexity. For other functions
    the result is empty, because their defaults are their theorems' values.

    Parameters
    ----------
    method : str, function or class
    problem, quantizer
        As for `dqlab.run`. EF21 needs a contraction, E|Q(u) - u|**2 <= (1 - delta) |u|**2; a class of your own gives
        delta by a method ``contraction(self)``. DIANA and MARINA need `dqlab.quantizers.relative_variance`.
    **given
        Parameters that are already chosen, such as MARINA's ``chance``.

    Raises
    ------
    ValueError
        If no theorem covers this method and quantizer, or the problem's smoothness is not known.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.LeastSquares.from_data([[1.0, 0.0], [0.0, 0.5]], [1.0, 1.0])
    >>> safe = dq.algorithms.prescribe("DIANA", problem, dq.quantizers.RandK(k=1, dim=2))
    >>> round(safe["stepsize"], 4), round(safe["memory"], 4)
    (0.1429, 0.5)
    >>> run = dq.run("DIANA", problem, dq.quantizers.RandK(k=1, dim=2), stepsize="theory", steps=500)
    >>> bool(run.distance[-1] < 1e-6)
    True
    """
    method = find_method(method) if isinstance(method, str) else method
    if method in (EF21, DIANA, MARINA):
        given = {name: check_given(value, name) for name, value in given.items()}
        each = quantizer if type(quantizer) in (list, tuple) else [quantizer]
        return prescribe_compressed(method, problem, [q or quantizers.Identity(problem.dim) for q in each], given)
    if method is ALGORITHMS["gd"]:
        L, mu = problems.smoothness(problem), getattr(problem, "mu", 0.0)
        return {"stepsize": 2 / (L + mu) if mu > 0 else 1 / L}
    stepsize = inspect.signature(method).parameters.get("stepsize")
    if isinstance(method, type) or stepsize is not None and stepsize.default is not None:
        raise ValueError(
            f"stepsize: the library has no theorem that prescribes one for {given_name(method)}; give a number"
        )
    return {}


def check_given(value: Any, name: str) -> Any:
    return CHECKS[name](value, name) if name in CHECKS and not is_theory(value) else value


def prescribe_compressed(method: type, problem: Any, each: list[Any], given: dict[str, Any]) -> dict[str, float]:
    """The parameters of EF21, DIANA or MARINA, for the worst of the workers' quantizers."""
    if not is_theory(given.get("stepsize", THEORY)):  # the others do not depend on the problem
        return prescribe_rates(method, each, given)
    from ..theory import compressed as theory  # late: every run imports this module, and theory loads SciPy

    L, worker_L = problems.smoothness(problem), problems.worker_smoothness(problem)
    # Without strong convexity the step sizes are their limits for mu -> 0.
    mu = problem.mu if getattr(problem, "mu", 0) > 0 else 1e-300
    rms, rates = float(np.sqrt(np.mean(worker_L**2))), prescribe_rates(method, each, given)
    if method is EF21:
        if given.get("momentum"):
            raise ValueError("stepsize: EF21's theorem does not cover momentum; give a number")
        rate = theory.ef21(L, mu, min(map(find_contraction, each)), rms)
    elif method is DIANA:
        if given.get("memory", 0) > rates["memory"]:
            raise ValueError(f"memory: DIANA's theorem needs at most {rates['memory']:.4g}, got {given['memory']}")
        rate = theory.diana(L, mu, 1 / given.get("memory", rates["memory"]) - 1, worker_L.size, worker_L.max())
    else:
        rate = theory.marina(L, mu, max(map(find_variance, each)), rates["chance"], worker_L.size, rms)
    return {"stepsize": float(rate.stepsize)} | rates


def prescribe_rates(method: type, each: list[Any], given: dict[str, Any]) -> dict[str, float]:
    """DIANA's memory, or MARINA's chance."""
    if method is DIANA:
        return {"memory": 1 / (1 + max(map(find_variance, each)))}
    fraction = np.mean([quantizers.nbits(q) / (FLOAT_BITS * q.dim) for q in each])
    return {"chance": given.get("chance", float(fraction / (1 + fraction)))} if method is MARINA else {}


def find_variance(quantizer: Any) -> float:
    """omega of an unbiased quantizer."""
    if isinstance(quantizer, (quantizers.Identity, quantizers.Float32)):
        return 0.0
    if not quantizers.relative_variance.has(quantizer):
        raise ValueError(
            f"quantizer: the theorem needs an unbiased one with a relative_variance, such as RandK, QSGD or Natural, "
            f"got {quantizer!r}; give its class a method relative_variance(self), or give numbers for stepsize and, in "
            f"DIANA, for memory"
        )
    return float(quantizers.relative_variance(quantizer))

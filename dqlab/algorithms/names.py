"""Every method by its name, and from a name to an instance; `stepsizes` supplies what is "theory"."""

from __future__ import annotations

import inspect
import re
from collections import ChainMap
from collections.abc import Callable
from typing import Any

from .. import quantizers
from .._jit._generic import given_name
from .._support._guesses.calls import explain_errors
from .._support._guesses.words import find_similar, suggest_keyword, suggest_word
from ..protocols import Method, Problem
from ._engine.run import ALGORITHMS
from .admm import ADMM
from .any_momentum import dq_fixed_momentum, fixed_momentum
from .baselines.adiana import ADIANA
from .baselines.control_variates import SCAFFOLD, LoCoDL, ProxSkip
from .baselines.dasha import DASHA
from .baselines.differences import EF21SGDM, VRMARINA, GradientDifferences
from .baselines.ef21p import EF21P
from .baselines.error_feedback import ErrorFeedback, WorkerDQGD
from .baselines.local_steps import DiLoCo, LocalSGD
from .baselines.power_sgd import PowerSGD
from .baselines.sgd import SGD, Adam, AveragedSGD
from .baselines.tracking import GradientTracking
from .compressed import DIANA, EF21, MARINA, MajorityVote
from .constants import Quantizers
from .paper_methods import qcmd, qrda, ratq, simq, simq_plus
from .stepsizes import THEORY, Prescription, apply_theorem, explain_no_theorem, is_theory

CLASSES = (
    DIANA, EF21, MARINA, MajorityVote, SGD, AveragedSGD, Adam, ErrorFeedback, WorkerDQGD, GradientDifferences, EF21SGDM,
    VRMARINA, LocalSGD, DiLoCo, PowerSGD, GradientTracking, ProxSkip, SCAFFOLD, LoCoDL, ADIANA, DASHA, EF21P, ADMM,
)  # fmt: skip
# Every function and class that `dqlab.run` knows by name. A view: functions register themselves on import.
METHODS = ChainMap[str, Any](
    {one.__name__: one for one in (fixed_momentum, dq_fixed_momentum, qcmd, qrda, simq, simq_plus, ratq, *CLASSES)}
    | {"FedAvg": LocalSGD, "Scaffnew": ProxSkip, "BEER": GradientTracking},
    ALGORITHMS,
)
# The papers' and the book's names that are not just another spelling of a key of `METHODS`.
_PAPER_NAMES = {
    "QCMD adagrad": "qcmd",
    "QRDA adagrad": "qrda",
    "CMD": "cmd_adagrad",
    "RDA": "rda_adagrad",
    "QuanTimed": "quantimed_dsgd",
    "asynchronous DSGD": "async_dsgd",
    "K-worker NQ-GD": "nq_gd_workers",
    "DQ-GD with varying stepsize": "dq_gd_varying",
    "one-bit ADMM": "admm_adaptive",
    "1-bit ADMM": "admm_adaptive",
}


def find_method(name: str) -> Any:
    """The function or class of this name; capitals, hyphens and blanks do not matter."""
    if (key := respell(name)) in METHODS:
        return METHODS[key]
    hint = suggest_word(name, METHODS) or "."
    if hasattr(quantizers, name):
        hint = f"; {name} is a quantizer, which a method such as 'DIANA' takes."
    raise ValueError(f"method: unknown method {name!r}{hint} Expected one of {', '.join(map(repr, METHODS))}")


def respell(name: str) -> str:
    """The key of `METHODS` for any name of a method; other text is returned as it is."""
    keys = _PAPER_NAMES | {key: key for key in METHODS}
    return {simplify(one): key for one, key in keys.items()}.get(simplify(name), name)


def simplify(name: str) -> str:
    return re.sub(r"[\W_]", "", re.sub("[+⁺]", "plus", name)).lower()


def resolve_method(method: Any, problem: Any, quantizer: Any, options: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
    """A function or an instance, from a name or a class, with numbers in place of "theory"; and the other options."""
    method = find_method(method) if isinstance(method, str) else method
    if isinstance(method, type) and hasattr(method, "_fields"):
        given = getattr(method, "_field_defaults", {}) | options
        if all(name in given for name in method._fields):  # before the constructor, which may refuse text
            options = options | fill_theory(method, problem, quantizer, given)
        method, options = build_instance(method, options)
    if inspect.isfunction(method) and is_theory(options.get("stepsize")):
        options = {name: value for name, value in options.items() if name != "stepsize"}
        options |= prescribe(method, problem, quantizer)
    elif hasattr(method, "_fields") and any(map(is_theory, method)):
        method = method._replace(**fill_theory(type(method), problem, quantizer, options | method._asdict()))
    return method, options


def fill_theory(cls: type, problem: Problem, quantizer: Quantizers, given: dict[str, object]) -> dict[str, float]:
    """Numbers for the fields that are given as "theory"."""
    wanted = [name for name in getattr(cls, "_fields", ()) if is_theory(given[name])]
    prescribed = {}
    if wanted and hasattr(cls, "prescribe"):
        prescribed = apply_theorem(cls, problem, quantizer, given).parameters
    if missing := [name for name in wanted if name not in prescribed]:
        raise explain_no_theorem(cls, missing[0])
    return {name: prescribed[name] for name in wanted}


def build_instance(cls: Any, options: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
    """An instance from those options that are fields of the class, and the other options."""
    fields = {name: value for name, value in options.items() if name in cls._fields}
    if missing := [name for name in cls._fields if name not in fields and name not in cls._field_defaults]:
        for word in options:
            if word not in fields and missing[0] in find_similar(word, cls._fields):
                raise TypeError(f"{word}: {given_name(cls)} has no such parameter{suggest_keyword(word, cls._fields)}")
        example = 4 if missing[0] == "local_steps" else 0.1
        raise TypeError(f"method: {given_name(cls)} needs {' and '.join(missing)}, as in {missing[0]}={example}")
    return cls(**fields), {name: value for name, value in options.items() if name not in fields}


@explain_errors
def prescribe(
    method: str | Callable[..., object] | Method, problem: Problem, quantizer: Quantizers = None, **given: object
) -> dict[str, float]:
    """The parameters that a method's theorem prescribes: what ``stepsize="theory"`` stands for.

    The theorem is one whose hypotheses the problem declares by its ``convexity`` and ``mu``; the page *Baselines and
    their sources* lists them. For functions other than ``"gd"`` and ``"admm_adaptive"`` the result is empty, because
    their defaults are their theorems' values.

    A class of your own takes part by a Python method ``prescribe(self, constants)``. It returns a dict with values for
    its fields, and may name its ``"theorem"`` for the table of `dqlab.compare`. Fields of ``self`` that are not chosen
    hold ``"theory"``, and a run replaces only those. ``constants`` has:

    - ``L``, the smoothness of f; ``worker_L``, that of every worker; ``L_max`` and ``L_rms``, their maximum and
      quadratic mean;
    - ``convexity``, and ``mu``, which is 0 unless the problem is strongly convex or PL;
    - ``omega`` of unbiased quantizers or ``delta`` of contractions, for the worst worker;
    - ``workers``, ``exact_bits``, ``problem``, and ``quantizers``, one per worker.

    Parameters
    ----------
    method : str, function, class or instance
    problem, quantizer
        As for `dqlab.run`. EF21 needs a contraction, E|Q(u) - u|**2 <= (1 - delta) |u|**2; a class of your own gives
        delta by a method ``contraction(self)``. DIANA and MARINA need `dqlab.quantizers.relative_variance`.
    **given
        Parameters that are already chosen, such as MARINA's ``chance``, and the run's ``exact_bits``.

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

    Compressed gradient descent with a step size of its own:

    >>> from typing import NamedTuple
    >>> @dq.method(compiled=False)
    ... class Descent(NamedTuple):
    ...     stepsize: float
    ...     def first(self, problem, x0):
    ...         return (x0,)
    ...     def step(self, problem, t, state, wire):
    ...         return (state[0] - self.stepsize * dq.transmit(wire, t, dq.problems.gradient(problem, state[0])),)
    ...     def prescribe(self, constants):
    ...         return {"stepsize": 1 / (constants.L * (1 + constants.omega)), "theorem": "my Theorem 1"}
    >>> round(dq.algorithms.prescribe(Descent, problem, dq.quantizers.RandK(k=1, dim=2))["stepsize"], 4)
    0.5
    """
    return find_prescription(method, problem, quantizer, given).parameters


def name_theorem(
    method: str | Callable[..., object] | Method, problem: Problem, quantizer: Quantizers = None, **given: object
) -> str:
    """The name of the theorem from which `prescribe` takes the step size, such as "EF21, nonconvex"."""
    return find_prescription(method, problem, quantizer, given | {"stepsize": THEORY}).theorem


def find_prescription(
    method: str | Callable[..., object] | Method, problem: Problem, quantizer: Quantizers, given: dict[str, object]
) -> Prescription:
    """The prescription for a method, however it is given."""
    found = find_method(method) if isinstance(method, str) else method
    if callable(found):
        return apply_theorem(found, problem, quantizer, given)
    if not isinstance(found, Method):
        raise TypeError(f"method: expected a name, a function, or a class with @dqlab.method, got {method!r}")
    return apply_theorem(type(found), problem, quantizer, found._asdict() | {"stepsize": THEORY} | given)

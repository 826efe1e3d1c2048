"""Ask a method for the parameters that its theorem prescribes.

A class answers by its method ``prescribe(self, constants)``. Those of the library import `dqlab.theory` inside that
method, because it loads SciPy, which other runs do not need.
"""

from collections.abc import Callable, Mapping
from typing import NamedTuple, cast

import numpy as np

from .._jit._generic import given_name
from .._jit.caching.values import is_library
from .._support.deferred import read_signature
from ..protocols import Problem
from ..quantizers import encode
from ._engine.options.parameters import CHECKS, is_left_out
from ._engine.run import refuse_flat_regression
from ._engine.transport.exact import DOUBLE, check_exact_bits
from .constants import Constants, Quantizers
from .gradient_descent import gd

THEORY = "theory"
FROM_THEORY = cast(float, THEORY)  # the default of a field into which `dqlab.run` puts a number
Prescribed = dict[str, float | str]  # values of fields, and the key "theorem"


class Prescription(NamedTuple):
    parameters: dict[str, float]
    theorem: str


def is_theory(value: object) -> bool:
    return isinstance(value, str) and value == THEORY


def apply_theorem(
    method: Callable[..., object], problem: Problem, quantizer: Quantizers, given: Mapping[str, object]
) -> Prescription:
    """The prescription for a class or a function; `given` has the chosen fields, and may have ``exact_bits``."""
    constants = Constants(problem, quantizer, check_exact_bits(given.get("exact_bits", DOUBLE)))
    if method is gd:
        return prescribe_descent(constants)
    if isinstance(method, type) and hasattr(method, "prescribe"):
        return read_answer(method, method.prescribe(build_draft(method, given), constants))
    if hasattr(method, "prescribe"):  # a function whose default step size is worth tuning
        return read_answer(method, method.prescribe(constants))
    stepsize = read_signature(method).parameters.get("stepsize")
    derives_stepsize = stepsize is None or stepsize.default is None
    if derives_stepsize and not isinstance(method, type):
        return Prescription({}, f"default of {given_name(method)}")
    raise explain_no_theorem(method, "stepsize")


def prescribe_descent(constants: Constants) -> Prescription:
    """The step size of gradient descent."""
    stepsize = 1 / constants.L
    if constants.convexity == "strongly convex":
        stepsize = 2 / (constants.L + constants.mu)
    return Prescription({"stepsize": stepsize}, f"GD, {constants.convexity}")


def build_draft(cls: type, given: Mapping[str, object]) -> tuple[object, ...]:
    """An instance with "theory" in the fields that are not chosen. It skips the constructor, which may refuse text."""
    chosen = {**getattr(cls, "_field_defaults", {}), "stepsize": THEORY, **given}
    fields = {name: chosen.get(name, THEORY) for name in getattr(cls, "_fields", ())}
    if is_library(cls):  # in a user's class the same names may have other ranges
        draft: tuple[object, ...] = tuple.__new__(cls, fields.values())
        fields |= {name: check_given(value, name) for name, value in fields.items() if not is_left_out(draft, name)}
    return tuple.__new__(cls, fields.values())


def check_given(value: object, name: str) -> object:
    """A field's checked value; a schedule of step sizes is left to the run."""
    is_schedule = name == "stepsize" and (callable(value) or isinstance(value, (np.ndarray, list)))
    if name not in CHECKS or is_theory(value) or (is_schedule and not encode.has(value)):
        return value
    return CHECKS[name](value, name)


def read_answer(cls: Callable[..., object], answer: object) -> Prescription:
    """Check what a class's ``prescribe`` returned."""
    source = f"{given_name(cls)}.prescribe"
    if not isinstance(answer, Mapping):
        raise TypeError(f'method: {source} returned {answer!r}; expected a dict such as {{"stepsize": 0.1}}')
    parameters = dict(answer)
    theorem = str(parameters.pop("theorem", source))
    fields = getattr(cls, "_fields", ("stepsize",))
    for name, value in parameters.items():
        if name not in fields:
            raise ValueError(f"method: {source} returned {name!r}; expected 'theorem' or a field: {', '.join(fields)}")
        if np.asarray(value).dtype.kind not in "biuf" or not np.isfinite(value).all():
            raise ValueError(f"{name}: {source} returned {value!r}; expected a finite number")
    return Prescription(parameters, theorem)


def explain_no_theorem(method: Callable[..., object], name: str) -> ValueError:
    remedy = "give a number, or let compare tune it"
    if isinstance(method, type) and not is_library(method):
        remedy = "give a number, or return it from a method prescribe(self, constants) of the class"
    return ValueError(f"{name}: the library has no theorem that prescribes one for {given_name(method)}; {remedy}")


def require_strong_convexity(method: tuple[object, ...], problem: Problem, mu: float, names: str) -> None:
    """Refuse a problem that a theorem for strongly convex functions does not cover; `names` depend on that theorem."""
    if not mu > 0:
        refuse_flat_regression(problem, f"the theorem of {given_name(type(method))}", f"give numbers for {names}")
        raise ValueError(
            f"problem: the theorem of {given_name(type(method))} needs strongly convex functions; add an l2 penalty, "
            f"declare mu > 0, or give numbers for {names}"
        )

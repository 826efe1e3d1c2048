"""Errors for wrong arguments to the library's NamedTuples, in the names that a user types.

Python's own message names the function that it called, such as ``_Fields.__new__``, which no user has seen.
"""

from __future__ import annotations

import functools
import re
import sys

from .._support._guesses.calls import MISTAKES, explain_call, explain_errors, is_wrapper, list_parameters
from .._support._guesses.kinds import CLASS_BUILDERS
from .._support._guesses.spellings import SPELLINGS, respell_keywords
from ._generic import given_name


def name_alias(cls: type, alias: str) -> None:
    """Make errors about the constructor's arguments name the class and its alias."""
    cls.__new__.alias = alias  # type: ignore[attr-defined]


def explain_constructor(cls: type) -> None:
    """Make the errors of a library class's constructor and class methods name the right parameter or call.

    A user's class stays as it is, since its members are part of the keys of stored results.
    """
    if not cls.__module__.startswith("dqlab."):
        return
    for base in cls.__mro__:
        for name, member in list(vars(base).items()):
            if isinstance(member, classmethod) and not name.startswith("_"):
                setattr(base, name, classmethod(explain_errors(member.__func__)))
    owner = next(base for base in cls.__mro__ if "__new__" in vars(base))
    new = owner.__new__
    if is_wrapper(new):  # several classes may share their fields
        return
    is_generated = "_fields" in vars(owner) and not hasattr(new, "__wrapped__")

    @functools.wraps(new)  # numba and the reference read the signature
    def call_explained(called: type, /, *fields: object, **named: object) -> object:
        if not SPELLINGS.keys().isdisjoint(named):
            named = respell_keywords(named, list_parameters(new))
        try:
            return new(called, *fields, **named)
        except MISTAKES as error:
            alias = getattr(call_explained, "alias", None)
            title = f"{given_name(called)}() or {alias}()" if alias else f"{given_name(called)}()"
            python_title = f"{new.__qualname__}()"
            if str(error).startswith(python_title):
                error.args = (title + str(error).removeprefix(python_title),)
            explain_call(error, title.replace("()", ""), new, (called, *fields), named)
            if is_generated and (builders := list_builders(called)):
                error.args = (f"{error}. Its fields are precomputed; call {' or '.join(builders)} instead",)
            raise

    constructor = staticmethod(call_explained)
    vars(constructor).clear()  # its name would count in the key of ``functools.cache(cls)``
    # A generated constructor's wrapper stays in its class, so `constructors.needs_constructor` takes it for no check.
    owner.__new__ = constructor  # type: ignore[assignment]


def list_builders(cls: type) -> list[str]:
    """The class methods that build an instance, and a function named after the class, such as ``nesterov_chain``."""
    name = given_name(cls)
    builders = [f"{name}.{method}(...)" for method in CLASS_BUILDERS if hasattr(cls, method)]
    function = re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()
    if callable(getattr(sys.modules.get(cls.__module__), function, None)):
        builders.append(f"{function}(...)")
    return builders

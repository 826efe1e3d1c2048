"""Make `_replace`, `_make` and `copy.replace` of a NamedTuple call its constructor.

Python's own versions fill the tuple directly. They skip the checks in ``__new__`` and keep the fields that it computed
from the old values, and compiled code trusts both.

An instance is rebuilt from its attributes that have the names of the constructor's parameters. If an optional parameter
has a default that depends on the others, the class can say when it is out of date: ``_list_stale(self, changed)``
returns the parameters that the constructor should compute again.
"""

from __future__ import annotations

import inspect
import traceback
from collections.abc import Iterable
from typing import Any

import numpy as np

from .._support.deferred import read_signature
from ._generic import given_name
from .caching.values import is_library

VARIADIC = (inspect.Parameter.VAR_POSITIONAL, inspect.Parameter.VAR_KEYWORD)


def enforce_constructor(cls: type) -> None:
    """Make every new instance of `cls` pass through its constructor."""
    override(cls, {"_make": classmethod(_make), "_replace": _replace, "__replace__": _replace})


def prefer_constructor(cls: type) -> None:
    """Make `_replace` call the constructor, unless a computed field is set on purpose, such as a problem's `mu`."""
    override(cls, {"_replace": replace_or_override, "__replace__": replace_or_override})


def override(cls: type, methods: dict[str, object]) -> None:
    """Set those methods that `collections.namedtuple` wrote; the author's own stay."""
    for name, method in methods.items():
        owner = next((base for base in cls.__mro__ if name in vars(base)), object)
        if "_fields" in vars(owner):
            setattr(cls, name, method)


def replace_unchecked(instance: Any, **changes: object) -> Any:
    """Python's own `_replace`, for internal copies that the constructor would refuse."""
    fields = instance._asdict() | changes
    refuse_unknown(type(instance), changes, instance._fields)
    return tuple.__new__(type(instance), fields.values())


def _replace(self: Any, /, **changes: object) -> Any:
    """Return a copy with some parameters changed; the constructor checks it and computes the other fields."""
    cls = type(self)
    if not needs_constructor(cls):
        return replace_unchecked(self, **changes)
    try:
        reproduce(self)
    except (TypeError, ValueError) as error:
        copy = replace_unchecked(self, **changes)
        if are_equal(copy, self):  # as when a run converts the fields of a method to floats
            return copy
        raise build_refusal(cls, error) from None
    return rebuild(self, changes)


def replace_or_override(self: Any, /, **changes: object) -> Any:
    """Return a copy with some fields changed. The constructor takes its parameters, and other fields stay as they are set."""
    cls = type(self)
    names = {parameter.name for parameter in list_parameters(cls)}
    parameters = {name: value for name, value in changes.items() if name in names}
    if not parameters or not needs_constructor(cls):
        return replace_unchecked(self, **changes)
    try:
        original = reproduce(self)
    except (TypeError, ValueError) as error:
        if is_library(cls):  # the networks: they transform `layers`, but compute no constants from their data
            return replace_unchecked(self, **changes)
        raise build_refusal(cls, error) from None
    overridden = {
        name: value for name, value in self._asdict().items() if not are_equal(value, getattr(original, name))
    }
    overridden |= {name: value for name, value in changes.items() if name not in parameters}
    rebuilt = rebuild(self, parameters)
    return replace_unchecked(rebuilt, **overridden) if overridden else rebuilt


def rebuild(instance: Any, changes: dict[str, object]) -> Any:
    """Call the constructor with the arguments of `instance`, and these changes."""
    cls = type(instance)
    sources = find_sources(cls)
    arguments = read_arguments(instance, sources)
    refuse_unknown(cls, changes, [*cls._fields, *sources])
    for name in instance._list_stale(set(changes)) if hasattr(cls, "_list_stale") else ():
        del arguments[name]
    parameters = {name: name for name in sources} | find_stand_ins(cls)
    arguments |= {parameters[name]: value for name, value in changes.items() if name in parameters}
    rebuilt = construct(cls, arguments)
    check_computed(rebuilt, {name: value for name, value in changes.items() if name not in sources})
    return rebuilt


def _make(cls: Any, iterable: Iterable[object]) -> Any:
    """Return the instance with these fields, if the constructor can make it."""
    given = tuple.__new__(cls, iterable)
    if len(given) != len(cls._fields):
        raise TypeError(f"{given_name(cls)}._make: expected {len(cls._fields)} fields, got {len(given)}")
    if not needs_constructor(cls):
        return given
    try:
        sources = find_sources(cls)
    except TypeError as error:
        raise build_refusal(cls, error) from None
    rebuilt = construct(cls, read_arguments(given, sources))
    for name, field in sources.items():
        if field != name and not are_equal(getattr(rebuilt, field), getattr(given, field)):
            raise build_refusal(cls, explain_lost_argument(cls, name))
    check_computed(rebuilt, {name: value for name, value in given._asdict().items() if name not in sources})
    return rebuilt


def needs_constructor(cls: type) -> bool:
    """Whether `cls` has a constructor of its own, and the call does not come from that constructor."""
    written = [base for base in cls.__mro__ if "_fields" not in vars(base)]
    functions = [getattr(base, name) for base in written for name in ("__new__", "__init__") if name in vars(base)]
    constructors = {inspect.unwrap(function).__code__ for function in functions if inspect.isfunction(function)}
    if not constructors:
        return False
    return not any(frame.f_code in constructors for frame, _ in traceback.walk_stack(inspect.currentframe()))


def list_parameters(cls: Any) -> list[inspect.Parameter]:
    """The constructor's parameters; ``*args`` and ``**kwargs`` stand for the fields that it does not name."""
    _, *parameters = read_signature(cls.__new__).parameters.values()
    named = [parameter for parameter in parameters if parameter.kind not in VARIADIC]
    kinds = {parameter.kind for parameter in parameters}
    if kinds.isdisjoint(VARIADIC):
        return named
    by_keyword = inspect.Parameter.VAR_KEYWORD in kinds
    kind = inspect.Parameter.KEYWORD_ONLY if by_keyword else inspect.Parameter.POSITIONAL_OR_KEYWORD
    taken = {parameter.name for parameter in named}
    return named + [inspect.Parameter(name, kind) for name in cls._fields if name not in taken]


def find_stand_ins(cls: Any) -> dict[str, str]:
    """For each field without a parameter of its name, the parameter at its position: pickling passes it there."""
    names = [parameter.name for parameter in list_parameters(cls)]
    if len(names) != len(cls._fields):
        return {}
    pairs = zip(cls._fields, names, strict=True)
    return {field: name for field, name in pairs if field not in names and name not in cls._fields}


def find_sources(cls: type) -> dict[str, str]:
    """For each parameter, the field or property that holds it. Optional parameters without one are left out."""
    fields = {name: field for field, name in find_stand_ins(cls).items()}
    sources = {}
    for parameter in list_parameters(cls):
        if inspect.isdatadescriptor(getattr(cls, parameter.name, None)):
            sources[parameter.name] = parameter.name
        elif parameter.name in fields:
            sources[parameter.name] = fields[parameter.name]
        elif parameter.default is parameter.empty:
            raise explain_lost_argument(cls, parameter.name)
    return sources


def read_arguments(instance: object, sources: dict[str, str]) -> dict[str, object]:
    return {name: getattr(instance, source) for name, source in sources.items()}


def reproduce(instance: Any) -> Any:
    """What the constructor makes of the arguments in `instance`; TypeError if it has lost or transformed one."""
    cls = type(instance)
    sources = find_sources(cls)
    arguments = read_arguments(instance, sources)
    again = construct(cls, arguments)
    for name, source in sources.items():
        if not are_equal(getattr(again, source), arguments[name]):
            raise explain_lost_argument(cls, name)
    lost = [parameter.name for parameter in list_parameters(cls) if parameter.name not in sources]
    if lost and not are_equal(again, instance):  # an optional argument did not have its default
        raise explain_lost_argument(cls, lost[0])
    return again


def construct(cls: type, arguments: dict[str, object]) -> Any:
    """Call the constructor, by position for as long as that is possible."""
    keywords = dict(arguments)
    positional = []
    for parameter in list_parameters(cls):
        if parameter.kind is parameter.KEYWORD_ONLY or parameter.name not in keywords:
            break
        positional.append(keywords.pop(parameter.name))
    return cls(*positional, **keywords)


def refuse_unknown(cls: type, names: Iterable[str], known: Iterable[str]) -> None:
    expected = dict.fromkeys(known)
    for name in names:
        if name not in expected:
            raise ValueError(f"{name}: {given_name(cls)} has no such field; expected one of {', '.join(expected)}")


def check_computed(instance: Any, fields: dict[str, object]) -> None:
    """Refuse values for fields that the constructor has computed differently."""
    cls = type(instance)
    for name, value in fields.items():
        if not are_equal(getattr(instance, name), value):
            parameters = ", ".join(parameter.name for parameter in list_parameters(cls))
            raise ValueError(
                f"{name}: {given_name(cls)} computes this field as {getattr(instance, name)!r}, got {value!r}; "
                f"change its parameters instead: {parameters}"
            )


def explain_lost_argument(cls: type, name: str) -> TypeError:
    return TypeError(f"{name}: {given_name(cls)} does not store this argument as it was given")


def build_refusal(cls: type, cause: Exception) -> TypeError:
    """The error for a copy whose computed fields would be those of the old arguments."""
    return TypeError(
        f"{cause}, so a copy cannot go through the constructor. Call {given_name(cls)}(...) instead, or give the "
        "class a field or property for every argument"
    )


def are_equal(first: Any, second: Any) -> bool:
    """Equality of fields, which may be arrays, NaN, or tuples of these."""
    if first is second:
        return True
    if isinstance(first, tuple) and isinstance(second, tuple):
        return len(first) == len(second) and all(map(are_equal, first, second))
    try:
        return bool(np.array_equal(first, second, equal_nan=True))
    except TypeError:  # only numbers can be NaN
        return bool(np.array_equal(first, second))

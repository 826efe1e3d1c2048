"""The entries of a comparison: a method, its quantizer and its options, under a name."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping, Sequence
from typing import Any, NamedTuple

import numpy as np

from ..._jit._generic import given_name
from ..._support import _checks
from ..._support._guesses.spellings import respell_keywords
from ..._support.deferred import read_signature
from ...algorithms._engine.options.completion import choose_quantizer, list_keywords, place_graph
from ...algorithms._engine.options.function_runs import is_shipped, list_options
from ...algorithms._engine.options.preparation import FULL, is_word
from ...algorithms._engine.traits import Traits, read_traits
from ...algorithms.admm.one_bit import ADAPTIVE, SELECT_FIXED
from ...algorithms.hypotheses import list_violations
from ...algorithms.names import THEORY, find_method, is_theory, name_theorem, prescribe
from ...protocols import Problem
from ..keys import MULTIPLIER


class Entry(NamedTuple):
    """One entry of a comparison: a method, its quantizer, and its options."""

    method: Any
    quantizer: Any = None
    options: tuple[tuple[str, Any], ...] = ()

    def with_stepsize(self, stepsize: float) -> Entry:
        """The same with another step size."""
        if isinstance(self.method, tuple):
            options = tuple(pair for pair in self.options if pair[0] != "stepsize")
            return Entry(self.method._replace(stepsize=stepsize), self.quantizer, options)  # type: ignore[attr-defined]
        return set_option(self, "stepsize", stepsize)


def set_option(entry: Entry, name: str, value: Any) -> Entry:
    """The entry with an option added or replaced."""
    return entry._replace(options=tuple((dict(entry.options) | {name: value}).items()))


def find_function(entry: Entry) -> Callable[..., Any] | None:
    """The function that an entry runs; None if its method is a class."""
    method = look_up(entry.method)
    return method if inspect.isfunction(method) else None


def find_traits(entry: Entry) -> Traits:
    """The traits of an entry's method, however it is given."""
    return read_traits(look_up(entry.method))


def find_fields(method: Any) -> tuple[str, ...]:
    """The fields of a method that is a class, however it is given."""
    return tuple(getattr(look_up(method), "_fields", ()))


def find_mixing(entry: Entry, nodes: int) -> Any:
    """The weights of the graph on which an entry runs, given or by default; None if it has a server."""
    fields = find_fields(entry.method)
    given = {name: one for name, one in dict(entry.options).items() if name != "graph" or name not in fields}
    place_graph(look_up(entry.method), "", np.empty(nodes), given)  # an array stands for a problem with so many nodes
    return given.get("mixing")


def look_up(method: Any) -> Any:
    """The function or class for a name; an unknown name is left to `dqlab.run`, which reports it."""
    try:
        return find_method(method) if isinstance(method, str) else method
    except ValueError:
        return method


def resolve_entry(entry: Entry) -> Entry:
    """The same entry in a standard form, with sorted options.

    The name of a method gets its standard spelling, or gives way to the user's own function that it stands for.
    """
    method = entry.method
    if isinstance(method, str):
        method = look_up(method)
        if getattr(method, "__module__", "").startswith("dqlab.") and look_up(method.__name__) is method:
            method = method.__name__
    return Entry(method, entry.quantizer, tuple(sorted(entry.options, key=lambda pair: pair[0])))


def uses_theory(entry: Entry) -> bool:
    """Whether the entry asks for the theoretical step size."""
    return is_theory(dict(entry.options).get("stepsize", getattr(entry.method, "stepsize", None)))


def takes_stepsizes(entry: Entry) -> bool:
    """Whether a grid applies to the entry: its method has a step size, which is no schedule and not the theorem's."""
    given: Any = dict(entry.options).get("stepsize", getattr(entry.method, "stepsize", None))
    is_class = isinstance(entry.method, type)  # whose attribute only describes the field
    if is_class and "stepsize" not in dict(entry.options):
        given = getattr(entry.method, "_field_defaults", {}).get("stepsize")
    if uses_theory(entry) or is_word(given, ADAPTIVE) or callable(given) or np.ndim(given):
        return False
    if given is None and adapts_stepsize(entry):  # a number would select another method
        return False
    function = find_function(entry)
    if function is None:
        return "stepsize" in find_fields(entry.method)
    if is_shipped(function):
        return "stepsize" in list_options(function)
    parameters = read_signature(function).parameters
    return "stepsize" in parameters or any(one.kind is one.VAR_KEYWORD for one in parameters.values())


def adapts_stepsize(entry: Entry) -> bool:
    """Whether the entry leaves its step size to a method that adapts it, and no option selects a fixed one."""
    options = {name: value for name, value in entry.options if value is not None and not is_word(value, FULL)}
    return find_traits(entry).adapts_stepsize and options.keys().isdisjoint(SELECT_FIXED)


def has_default_stepsize(entry: Entry) -> bool:
    """Whether the entry's method has a step size that could be tuned, and the entry has none of its own."""
    is_left_out = "stepsize" not in dict(entry.options) and not isinstance(entry.method, tuple)
    return is_left_out and (takes_stepsizes(entry) or adapts_stepsize(entry))


def has_free_stepsize(entry: Entry) -> bool:
    """Whether a number can replace the default step size alone: it does not adapt, and no planned ranges depend on it."""
    function = find_function(entry)
    if find_traits(entry).adapts_stepsize or "ranges" in dict(entry.options):
        return False
    if function is None:
        return True
    return "ranges" not in (list_options(function) if is_shipped(function) else read_signature(function).parameters)


def list_multipliers(entry: Entry) -> list[float]:
    """The multiples of the theoretical step size that an entry asks for; empty if it has none."""
    given = dict(entry.options).get(MULTIPLIER)
    if given is None:
        return []
    if not uses_theory(entry):
        raise _checks.refuse(MULTIPLIER, f'multiplies the theoretical step size; give stepsize = "{THEORY}" with it')
    values = [_checks.positive(one, MULTIPLIER) for one in (given if np.ndim(given) else [given])]
    if not values:
        raise _checks.refuse(MULTIPLIER, "expected at least one number, got none")
    return values


def apply_multiplier(entry: Entry, problem: Any) -> Entry:
    """The entry as `dqlab.run` takes it: its (first) multiplier is replaced by the step size that results."""
    multipliers = list_multipliers(entry)
    options = {name: value for name, value in entry.options if name != MULTIPLIER}
    entry = entry._replace(options=tuple(options.items()))
    if not multipliers:
        return entry
    method = look_up(entry.method)
    prescribed = prescribe(method, problem, find_quantizer(entry, problem), **select_given(entry))
    if "stepsize" not in prescribed:
        raise _checks.refuse(MULTIPLIER, f"{name_method(method)} derives its step size itself; tune it with stepsizes")
    return entry.with_stepsize(multipliers[0] * prescribed["stepsize"])


def find_quantizer(entry: Entry, problem: Problem) -> Any:
    """The quantizer on which the theorem of a class depends, also if ``bits`` chooses it."""
    bits = dict(entry.options).get("bits")
    if bits is None or find_function(entry) or "bits" in find_fields(entry.method):
        return entry.quantizer
    return choose_quantizer(look_up(entry.method), name_method(entry.method), bits, problem)


def select_given(entry: Entry) -> dict[str, object]:
    """The options of an entry on which its theorem may depend."""
    relevant = (*find_fields(entry.method), "exact_bits")
    return {name: value for name, value in entry.options if name in relevant and name != "quantizer"}


def find_theorem(entry: Entry, problem: Problem) -> str | None:
    """The name of the theorem behind an entry's step size, also if "theory" is only the default of its class.

    None if the entry is outside the theorem's hypotheses.
    """
    method = look_up(entry.method)
    if list_violations(method, problem, dict(entry.options)):
        return None
    defaults = getattr(method, "_field_defaults", {}) if isinstance(method, type) else {}
    stepsize = (defaults | dict(entry.options)).get("stepsize")
    if uses_theory(entry) or is_theory(stepsize):
        return name_theorem(method, problem, find_quantizer(entry, problem), **select_given(entry))
    return None


def name_method(method: Any) -> str:
    """The name of a method, however it is given."""
    return method if isinstance(method, str) else getattr(method, "__name__", given_name(type(method)))


def named(
    methods: Mapping[str, Any] | Sequence[Any],
    example: Callable[[], Any] | None = None,
    stepsize: float | None = None,
    variants: Mapping[str, Any] | None = None,
) -> dict[str, Entry]:
    """All entries by name; `example` returns a problem, which entries that are dicts need.

    Errors in an entry that is one of the `variants` are reported under the name that the user gave it.
    """

    def made(name: str, one: Any) -> Any:
        if not isinstance(one, Mapping) or example is None:
            return one
        from . import specs

        return specs.method(one, example(), ("methods", variants[name].name if variants else name), stepsize)

    if isinstance(methods, Mapping):
        methods = {str(name): made(str(name), one) for name, one in methods.items()}
    else:
        methods = [made(str(place), one) for place, one in enumerate(methods)]
        names = [label(*split_entry(one)[:2]) for one in methods]
        if len(set(names)) < len(names):
            raise ValueError(
                f"methods: several are called {max(names, key=names.count)!r}; a dict gives them names of their own"
            )
        methods = dict(zip(names, methods, strict=True))
    entries = {}
    for name, one in methods.items():
        method, quantizer, options = split_entry(one)
        entries[name] = Entry(method, quantizer, tuple(options.items()))
    if not entries:
        raise ValueError("methods: expected at least one")
    return entries


def split_entry(entry: Any) -> tuple[Any, Any, dict[str, Any]]:
    """The method, the quantizer and a copy of the options; a NamedTuple is a method alone."""
    parts = entry if type(entry) in (tuple, list) else [entry]
    try:
        method, quantizer, given = Entry(*parts)
        options = dict(given or {})
    except (TypeError, ValueError):
        raise TypeError(f"methods: expected (method, quantizer, dict of options), got {entry!r}") from None
    return method, quantizer, respell_keywords(options, list_keywords(look_up(method)))


def label(method: Any, quantizer: Any) -> str:
    """A name for an entry without one."""
    return name_method(method) if quantizer is None else f"{name_method(method)}, {quantizer}"

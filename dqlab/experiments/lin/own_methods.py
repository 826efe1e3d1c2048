"""The user's methods on Figure 3."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

import numpy as np

from ...algorithms import Run
from ...algorithms._engine.entry_point import run
from ...algorithms._engine.run import curvatures
from ...algorithms._engine.traits import read_traits
from ...algorithms.names import find_method
from ...protocols import Problem, Quantizer

PAPERS = ("GD", "NQ-GD", "DQ-GD")
SET_BY_FIGURE = ("x0", "steps", "budget_bits", "seed", "bits", "quantizer", "record")


class OwnMethod(NamedTuple):
    """A method as `dqlab.run` takes it, with its options and its name in the figure."""

    name: str
    method: Any
    options: Mapping[str, object]


def read_methods(methods: Mapping[str, Any] | Sequence[Any] | None) -> tuple[OwnMethod, ...]:
    """The argument ``methods`` of `figure3`."""
    if methods is None:
        return ()
    if not isinstance(methods, Mapping) and type(methods) not in (list, tuple):
        raise TypeError(f"methods: expected a list or a dict, such as {{'mine': MyMethod}}, got {methods!r}")
    entries = methods.items() if isinstance(methods, Mapping) else [(None, entry) for entry in methods]
    own: list[OwnMethod] = []
    for name, entry in entries:
        parts = entry if type(entry) is tuple else (entry, {})
        if len(parts) != 2 or not isinstance(parts[1], Mapping):
            raise TypeError(
                f"methods: expected a method or (method, options); the figure sets the quantizer; got {entry!r}"
            )
        method, options = parts
        name = name or (method if isinstance(method, str) else getattr(method, "__name__", type(method).__name__))
        if name in (*PAPERS, *(other.name for other in own)):
            raise ValueError(f"methods: the figure already has {name!r}; name yours in a dict, as in {{'mine': ...}}")
        if taken := [option for option in options if option in SET_BY_FIGURE]:
            raise ValueError(f"methods: the figure sets {', '.join(taken)} for all methods; leave it out of {name!r}")
        own.append(OwnMethod(name, find_method(method) if isinstance(method, str) else method, dict(options)))
    return tuple(own)


def run_own(own: OwnMethod, problem: Problem, quantizer: Quantizer, x0: np.ndarray, ranges: np.ndarray) -> Run:
    """Run for as many steps as DQ-GD has `ranges`. A class gets them and DQ-GD's step size, unless it has its own."""
    defaults: dict[str, object] = {}
    fields = getattr(own.method, "_fields", None)  # a function has none, and plans its own ranges
    if fields is not None:
        defaults["ranges"] = ranges
    if isinstance(own.method, type) and "stepsize" in (fields or ()):
        declared = {**getattr(own.method, "_field_defaults", {}), **read_traits(own.method).defaults}
        if "stepsize" not in declared:
            defaults["stepsize"] = 2 / sum(curvatures(problem))
    options: dict[str, Any] = {**defaults, **own.options}
    finished: Run = run(own.method, problem, quantizer, x0=x0, steps=ranges.size, record=(), **options)
    return finished

"""A quantizer without a dimension, such as ``TopK(3)``. It is plain Python, and never reaches compiled code."""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Callable, Mapping
from typing import Any

import numpy as np

from ..._jit._generic import given_name
from ..._jit.caching.values import is_library
from ..._jit.edits.check import refresh
from ..._support.deferred import read_signature

# Parameters of the library's quantizers that fit any dimension fit one of these, or the total of their `tensors`.
PROBES = (64, 2, 2**31)


class Unsized:
    """The class and the other arguments of a quantizer, which takes its dimension from each vector or problem.

    Decoding and counting bits see no vector, so they use the length of those that it has encoded, if all were alike.
    """

    def __init__(self, cls: type, arguments: Mapping[str, Any]) -> None:
        self.cls = cls
        self.arguments = dict(arguments)
        self._used: dict[int, Any] = {}  # the quantizers of the vectors so far, by their length

    def with_dim(self, dim: int) -> Any:
        """The quantizer for vectors of this length."""
        arguments = bind_parts(self.cls, self.arguments, dim)
        quantizer = self.cls(**arguments, dim=dim) if takes_dim(self.cls) else self.cls(**arguments)
        refresh(quantizer)  # a call checks its arguments for a user's edits, but does not look into this class
        return quantizer

    def fit_vector(self, u: Any) -> Any:
        if (dim := np.size(u)) not in self._used:
            self._used[dim] = self.with_dim(dim)
        refresh(self._used[dim])
        return self._used[dim]

    def recall(self) -> Any:
        if len(self._used) != 1:
            seen = f"vectors of {len(self._used)} lengths" if self._used else "no vector"
            raise ValueError(f"dim: {self} has encoded {seen}, so it cannot know this one's; use q.with_dim(dim)")
        (quantizer,) = self._used.values()
        refresh(quantizer)
        return quantizer

    def __getattr__(self, name: str) -> Any:
        if name in vars(self).get("arguments", ()):
            return self.arguments[name]
        remedy = "" if name.startswith("_") else f": {self} has no dimension yet; use q.with_dim(dim)"
        raise AttributeError(name + remedy)

    def __reduce__(self) -> tuple[type, tuple[type, dict[str, Any]]]:
        return Unsized, (self.cls, self.arguments)

    def __eq__(self, other: object) -> bool:
        return type(other) is Unsized and (self.cls, self.arguments) == (other.cls, other.arguments)

    def __hash__(self) -> int:
        return hash((self.cls, *self.arguments))

    def __repr__(self) -> str:
        return f"{given_name(self.cls)}({', '.join(f'{name}={one!r}' for name, one in self.arguments.items())})"


def bind_dim(quantizer: Any, dim: int) -> Any:
    """The quantizer, or a list or tuple of them, with this dimension where it has none; anything else as it is."""
    if type(quantizer) in (list, tuple):
        return type(quantizer)(bind_dim(one, dim) for one in quantizer)
    return quantizer.with_dim(dim) if type(quantizer) is Unsized else quantizer


def infer_dim(quantizer: Any, u: Any = None) -> Any:
    """A quantizer without a dimension gets that of the vector u, or else that of the vectors that it has encoded."""
    if type(quantizer) is not Unsized:
        return quantizer
    return quantizer.recall() if u is None else quantizer.fit_vector(u)


def takes_dim(cls: Any) -> bool:
    return "dim" in read_signature(cls.__new__).parameters


def list_open_parts(cls: type, arguments: Mapping[str, Any]) -> list[str]:
    """The inner quantizers that take the dimension of the whole; a class lists any others in `_other_dims`."""
    others = getattr(cls, "_other_dims", ())
    return [name for name, one in arguments.items() if type(one) is Unsized and name not in others]


def bind_parts(cls: type, arguments: Mapping[str, Any], dim: int) -> dict[str, Any]:
    return {**arguments, **{name: arguments[name].with_dim(dim) for name in list_open_parts(cls, arguments)}}


def allow_no_dim(cls: type) -> None:
    """Let the constructor of a quantizer return an `Unsized` if only the dimension is missing, its own or a part's."""
    owner: Any = next(base for base in cls.__mro__ if "__new__" in vars(base))
    new: Callable[..., object] = owner.__new__
    if hasattr(new, "without_dim"):  # several classes may share their constructor
        return

    @functools.wraps(new)
    def construct(called: Any, /, *fields: Any, **named: Any) -> object:
        if "bits" in named and "bits" in getattr(construct, "other_keywords", ()):
            if fields or "levels" in named:
                raise TypeError("bits: stands for the levels; give one of the two")
            named["levels"] = called._count_levels(named.pop("bits"))
        if Unsized not in map(type, (*fields, *named.values())):
            try:
                return new(called, *fields, **named)
            except TypeError:
                if (arguments := read_call(new, fields, named)) is None or "dim" in arguments:
                    raise
        elif (arguments := read_call(new, fields, named)) is None:
            return new(called, *fields, **named)  # which raises
        is_open = takes_dim(called) or list_open_parts(called, arguments)
        if "dim" in arguments or not is_open:
            return new(called, **bind_parts(called, arguments, arguments.get("dim", 0)))
        unsized = Unsized(called, arguments)
        check_parameters(unsized)
        return unsized

    if hasattr(owner, "_count_levels") and is_library(owner):
        vars(construct)["other_keywords"] = ("bits",)
    vars(construct)["without_dim"] = vars(owner)["__new__"]  # what the keys of stores describe
    owner.__new__ = staticmethod(construct)


def read_call(new: Callable[..., object], fields: tuple[Any, ...], named: dict[str, Any]) -> dict[str, Any] | None:
    """The arguments by name, if the call lacks at most `dim`."""
    signature = read_signature(new)
    try:
        _, *given = signature.bind_partial(None, *fields, **named).arguments.items()
    except TypeError:
        return None
    _, *parameters = signature.parameters.values()
    arguments = dict(given)
    missing = {one.name for one in parameters if one.default is one.empty and one.name not in arguments}
    by_name = all(one.kind in (one.POSITIONAL_OR_KEYWORD, one.KEYWORD_ONLY) for one in parameters)
    return arguments if by_name and missing <= {"dim"} else None


def check_parameters(unsized: Unsized) -> None:
    """Raise the constructor's error if it is one for every dimension. A user's class is checked once it has one."""
    parts = [one for one in unsized.arguments.values() if type(one) is Unsized]
    if not all(is_library(one.cls) for one in (unsized, *parts)):
        return
    tensors = [one.arguments["tensors"] for one in (unsized, *parts) if one.arguments.get("tensors") is not None]
    *others, last = [int(np.sum(tensors[0]))] if tensors else PROBES
    for dim in others:
        with contextlib.suppress(ValueError):
            unsized.with_dim(dim)
            return
    unsized.with_dim(last)

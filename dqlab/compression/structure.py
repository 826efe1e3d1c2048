"""Nested containers of arrays and tensors, as a tree of nodes and a flat list of NumPy arrays."""

from __future__ import annotations

import dataclasses
import numbers
from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

import numpy as np

from .._support import _checks
from .description import FLOATS, INTEGERS, Branch, Key, Node
from .limits import MOST_AXES, MOST_DEPTH, Limits

LARGEST_EXACT_INTEGER = 1 << 53  # in float64

Path = tuple[Key, ...]


class Leaf(NamedTuple):
    path: Path
    array: np.ndarray
    from_numbers: bool  # whether it was a Python float, or a list or tuple of Python numbers
    argument: str = "arrays"  # that holds it
    address: int = 0  # of the caller's memory, if that can change in place
    is_extra: bool = False  # whether it is an update's second array for one of the model's, and adds no budget

    @property
    def name(self) -> str:
        """What `exact=` matches: keys, indices and fields, joined by dots."""
        return ".".join(map(str, self.path))

    @property
    def label(self) -> str:
        return format_path(self.argument, self.path)


class Container(NamedTuple):
    kind: str
    items: Iterable[tuple[object, object]]  # keys and values; lazy, since an iterator may be endless


def format_path(root: str, path: Path) -> str:
    return root + "".join(f"[{key!r}]" for key in path)


def flatten(tree: object, limits: Limits, argument: str = "arrays") -> tuple[Node, list[Leaf]]:
    """The structure of `tree`, and its arrays."""
    leaves: list[Leaf] = []
    texts: list[str] = []

    def visit(value: object, path: Path) -> Node:
        if len(path) > MOST_DEPTH:
            raise ValueError(f"{argument}: expected at most {MOST_DEPTH} levels of lists and dicts")
        if value is None:
            limits.count_item()
            return None
        if isinstance(value, str):
            limits.count_item()
            texts.append(value)
            return str.__str__(value)  # of an enumeration, its value
        from_numbers = type(value) is float or is_numbers(value)
        opened = None if from_numbers else open_container(value)
        if opened is None:
            array = convert_array(value, format_path(argument, path))
            limits.count_array(array.shape)
            leaves.append(Leaf(path, array, from_numbers, argument, locate_memory(value)))
            return len(leaves) - 1
        limits.count_item()
        children = {}
        for given, item in opened.items:
            key = check_key(given, format_path(argument, path))
            children[key] = visit(item, (*path, key))
        return Branch(opened.kind, children)

    root = visit(tree, ())
    if texts and not leaves:
        raise TypeError(f"{argument}: expected arrays, got only text, such as {texts[0][:80]!r}; load a file first")
    return root, leaves


def locate_memory(value: object) -> int:
    """The address of an array or a tensor; 0 for what cannot change in place, such as a number or an array of JAX."""
    if isinstance(value, np.ndarray):
        return value.ctypes.data
    is_dense_tensor = hasattr(value, "data_ptr") and str(getattr(value, "layout", "")) == "torch.strided"
    return value.data_ptr() if is_dense_tensor else 0  # type: ignore[attr-defined]


def is_numbers(value: object) -> bool:
    """Whether this is a list or tuple of Python numbers that one array holds without loss."""
    if not isinstance(value, (list, tuple)) or not value:
        return False
    kinds = set(map(type, value))
    if kinds == {int, float}:
        return all(type(item) is float or abs(item) <= LARGEST_EXACT_INTEGER for item in value)
    if kinds == {int}:  # NumPy would convert a mixture of int64 and uint64 to floats
        return max(value) < 1 << 63 or min(value) >= 1 << 63
    return kinds == {float}


def open_container(value: object) -> Container | None:
    """The items of a container, or None for anything that is to be read as an array."""
    if isinstance(value, Mapping):
        return Container("dict", value.items())
    if isinstance(value, tuple):
        return Container("tuple", zip(getattr(value, "_fields", range(len(value))), value, strict=True))
    if isinstance(value, list):
        return Container("list", enumerate(value))
    is_array = isinstance(value, Sequence) or hasattr(value, "__array__") or hasattr(value, "toarray")
    if is_array or isinstance(value, (set, frozenset, type)):
        return None
    if dataclasses.is_dataclass(value):
        return Container("dict", [(field.name, getattr(value, field.name)) for field in dataclasses.fields(value)])
    if hasattr(value, "items"):  # iterating over torch.nn.ParameterDict would give its keys only
        return Container("dict", value.items())
    if isinstance(value, Iterable):
        return Container("list", enumerate(value))
    return None


def check_key(key: object, label: str) -> Key:
    if isinstance(key, str):
        return str.__str__(key)
    if isinstance(key, numbers.Integral):
        return int(key)
    raise TypeError(f"{label}: expected strings or integers as keys, got {key!r}")


def convert_array(value: object, label: str) -> np.ndarray:
    """An array or a tensor as a NumPy array; floats that NumPy lacks, such as bfloat16, become float32."""
    if hasattr(value, "state_dict"):
        raise TypeError(f"{label}: expected arrays, got {type(value).__name__}; pass a state_dict() or parameters()")
    if hasattr(value, "detach"):
        tensor = value.detach().cpu().to_dense()
        value = tensor.float() if str(tensor.dtype).startswith(("torch.bfloat", "torch.float8")) else tensor
    if isinstance(value, int) and not -(1 << 63) <= value < 1 << 64:
        raise ValueError(f"{label}: expected an integer of at most 64 bits; pass a longer one as text")
    array = np.asarray(_checks.unmasked(value, label))
    if array.dtype.name.startswith(("bfloat", "float8")):
        array = array.astype(np.float32)
    if array.dtype.str[1:] not in FLOATS + INTEGERS or array.ndim > MOST_AXES:
        given = type(value).__name__
        if hasattr(value, "__array__"):
            given += f" of {array.dtype} with {array.ndim} axes"
        raise TypeError(f"{label}: expected a dense array of float16, float32, float64, integers or bool, got {given}")
    return array

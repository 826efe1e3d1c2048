"""The parts from which pickling would rebuild an object, without addresses and derived caches."""

from __future__ import annotations

import copyreg
import dataclasses
import enum
import functools
import hashlib
import random
import sys
import types
import weakref
from collections.abc import Iterable
from typing import TYPE_CHECKING, cast

import numpy as np

from ..._jit.instances.hints import restore_members
from ..._support._guesses.calls import is_wrapper
from .names import Name, find_name, is_library

if TYPE_CHECKING:
    import torch

Parts = tuple[object, ...]

_PROTOCOL = 4  # the last that gives bytes in place of buffers
_VIEWS: tuple[type[Iterable[object]], ...] = (type({}.keys()), type({}.values()), type({}.items()))
_DESCRIPTORS = (types.GetSetDescriptorType, types.MemberDescriptorType)
_DOCUMENTATION = ("__doc__", "__module__", "__annotations__", "__annotate__", "__signature__")
_CACHES = ("__networkx_cache__", "_has_canonical_format", "_has_sorted_indices")  # of graphs and sparse matrices
_GLOBAL_GENERATORS = (Name("numpy.random.mtrand", "_rand"), Name("random", "_inst"))


def is_instance(value: object, module: str, path: str) -> bool:
    """``isinstance`` for a class that is not worth importing."""
    cls = Name(module, path).resolve()
    return isinstance(cls, type) and issubclass(type(value), cls)


def is_generator(value: object) -> bool:
    """Whether it is a random generator with a state."""
    kinds = (np.random.Generator, np.random.RandomState, np.random.BitGenerator, np.random.SeedSequence, random.Random)
    return isinstance(value, kinds) or is_instance(value, "torch", "Generator")


def name_global_generator(value: object) -> Name | None:
    """The name of NumPy's or Python's global generator; None for any other value."""
    if not isinstance(value, (np.random.RandomState, random.Random)):
        return None
    return next((name for name in _GLOBAL_GENERATORS if name.resolve() is value), None)


def reduce_object(value: object) -> Parts | Name:
    """The parts of an object apart from its class, or its name in a library. Raises whatever pickling raises."""
    if is_generator(value):
        # SciPy's distributions hold NumPy's global generator, which every process seeds differently.
        return name_global_generator(value) or _reduce_by_pickle(value)
    if isinstance(value, np.ndarray):
        return _reduce_array(value)
    if is_instance(value, "torch", "Tensor"):
        return _reduce_tensor(cast("torch.Tensor", value))
    if is_instance(value, "torch.nn", "Module") and hasattr(value, "parametrizations"):  # which refuses pickling
        return (vars(value),)
    if is_instance(value, "tqdm", "tqdm"):
        raise TypeError("a progress bar holds the time, and in a notebook leads to the whole kernel")
    if isinstance(value, tuple) and hasattr(type(value), "fun_sourceinfo"):  # of jax.jit: the function's file and line
        return tuple(value._replace(fun_sourceinfo=None))  # type: ignore[attr-defined]
    if isinstance(value, enum.Enum):
        return value.name, value.value, {name: item for name, item in vars(value).items() if not name.endswith("_")}
    if isinstance(value, dataclasses.Field):
        return value.name, value.default, value.metadata
    if isinstance(value, types.MethodType):
        return value.__func__, value.__self__
    if isinstance(value, types.MappingProxyType):
        return tuple(value.items())
    if isinstance(value, _VIEWS):
        return tuple(value)
    if isinstance(value, _DESCRIPTORS):
        return value.__objclass__, value.__name__
    if isinstance(value, weakref.ref):
        return (value(),)
    return _reduce_by_pickle(value)


def _reduce_by_pickle(value: object) -> Parts | Name:
    reducer = copyreg.dispatch_table.get(type(value))
    reduced = reducer(value) if reducer else value.__reduce_ex__(_PROTOCOL)
    if isinstance(reduced, str):
        name = find_name(value, reduced)
        if name and is_library(name.module):
            return name
        if isinstance(value, (np.ufunc, types.BuiltinFunctionType)):
            raise TypeError("machine code without an importable name")
        return (read_attributes(value),)  # such as a user's function under functools.cache
    padded = (*reduced, None, None, None)
    build, arguments, state, items, pairs = padded[:5]
    if _has_unused_penalty(value):
        arguments = reduced[1][:-1]
    if is_instance(value, "dqlab.problems.verbs", "Problem") and type(state) is dict:
        state = {
            name: note for name, note in state.items() if name != "columns"
        } or None  # the names of a problem's weights change no result
    if type(state) is dict:
        state = {name: item for name, item in state.items() if not _is_derived(value, name)}
    return build, arguments, state, tuple(items or ()), tuple(pairs or ())


def _has_unused_penalty(value: object) -> bool:
    """Whether this is one of our methods without a penalty. Stores from before that last field keep their keys."""
    is_ours = type(value).__module__.startswith("dqlab.algorithms.")
    return is_ours and isinstance(value, tuple) and getattr(value, "_fields", ())[-1:] == ("penalty",) and not value[-1]


def read_attributes(value: object) -> dict[str, object]:
    """The attributes of an object, apart from those that are derived."""
    attributes = restore_members(restore_order(value))
    return {name: item for name, item in attributes.items() if not _is_derived(value, name)}


def restore_order(value: object) -> dict[str, object]:
    """Its attributes, in the order that ``functools.wraps`` gives them if no wrapper for errors lies in between."""
    attributes = vars(value)
    wrapped = attributes.get("__wrapped__")
    if not is_wrapper(wrapped) or hasattr(vars(wrapped)["__wrapped__"], "__wrapped__"):
        return attributes
    names = list(attributes)
    last_inherited = max(index for index, name in enumerate(names) if name in vars(wrapped))
    names.remove("__wrapped__")
    names.insert(last_inherited, "__wrapped__")
    return {name: attributes[name] for name in names}


def _is_derived(value: object, name: object) -> bool:
    """Whether an attribute is documentation that a wrapper has copied, or a library's cache of the other attributes."""
    if name in _DOCUMENTATION or name in _CACHES:
        return True
    member = vars(type(value)).get(str(name))
    return isinstance(member, functools.cached_property) and is_library(type(value).__module__)


def _reduce_array(array: np.ndarray) -> Parts:
    plain = np.asarray(array)
    if plain.dtype.hasobject:
        content = plain.tolist()
    else:
        content = hashlib.blake2b(plain.ravel().view(np.uint8).data).digest()
    attributes = None if isinstance(array, np.memmap) else getattr(array, "__dict__", None)  # such as a mask
    return repr((plain.dtype, plain.shape, np.isfortran(plain))), content, attributes


def _reduce_tensor(tensor: torch.Tensor) -> Parts:
    library = sys.modules["torch"]
    plain = tensor.detach().cpu()
    content: object
    if plain.is_quantized:
        content = plain.dequantize(), plain.int_repr()
    elif plain.layout != library.strided:
        sparse = plain.to_sparse_coo().coalesce()
        content = sparse.indices(), sparse.values()
    else:
        flat = library.empty(plain.numel(), dtype=plain.dtype, device="cpu").copy_(plain.reshape(-1))
        content = flat.view(library.uint8).numpy()  # NumPy lacks bfloat16
    kind = repr((tensor.dtype, tensor.shape, tensor.layout, tensor.device, tensor.requires_grad))
    return kind, content, tensor.grad if tensor.is_leaf else None, vars(tensor)

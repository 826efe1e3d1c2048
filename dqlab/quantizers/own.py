"""A quantizer as one class: what it can do are its methods, each registered with the verb of its name."""

from __future__ import annotations

import functools
from typing import Any

from .._jit._generic import Verb, register_methods
from . import blocks, covering, domains, masks, moments, rows, ternary, verbs

VERBS = tuple(
    item
    for module in (verbs, domains, covering, moments, rows, masks, blocks, ternary)
    for item in vars(module).values()
    if isinstance(item, Verb) and item.__module__ == module.__name__
)


def quantizer(cls: type | None = None, *, compiled: bool = True) -> Any:
    """Class decorator: this class is a quantizer, and its methods are its kernels.

    A message is what `encode` returns, integers below `alphabet`; from these three follow packing into real bits, every
    algorithm and every experiment. Any other verb of `dqlab.quantizers` can be a method, too: `length` if there is not one code a
    coordinate, `sections` for codes of fixed width, `inside` for another domain than the unit ball, `covering_radius` if there is a
    formula for it.

    Parameters
    ----------
    cls : type
        A NamedTuple with a field or property `dim`, and methods

        - ``encode(self, u, scale, rng, shared)``: codes, an array of integers;
        - ``decode(self, codes, scale, shared)``: the vector that they stand for;
        - ``alphabet(self)``: how many letters a code can be.
    compiled : bool
        Whether numba compiles `encode` and `decode`. With False they may use all of Python, and runs take longer.

    Examples
    --------
    >>> from typing import NamedTuple
    >>> import numpy as np
    >>> import dqlab as dq
    >>> @dq.quantizer
    ... class Signs(NamedTuple):
    ...     dim: int
    ...
    ...     def encode(self, u, scale, rng, shared):
    ...         return (u > 0).astype(np.int64)
    ...
    ...     def decode(self, codes, scale, shared):
    ...         return scale * (codes - 0.5)
    ...
    ...     def alphabet(self):
    ...         return 2
    >>> message = dq.quantizers.send(Signs(4), [0.3, -0.2, 0.6, -0.1])
    >>> message.nbits, dq.quantizers.receive(Signs(4), message)
    (4, array([ 0.5, -0.5,  0.5, -0.5]))
    """
    if cls is None:
        return functools.partial(quantizer, compiled=compiled)
    for name in ("dim", "encode", "decode"):
        if not hasattr(cls, name):
            raise TypeError(
                f"quantizer: {cls.__name__} has no {name}; expected a NamedTuple with dim, encode and decode"
            )
    return register_methods(cls, VERBS, compiled)

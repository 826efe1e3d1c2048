"""The wire between the workers and the server: what is sent over it arrives quantized, and every message is counted."""

from __future__ import annotations

import math
from typing import Any, NamedTuple

import numpy as np
from numba.extending import typeof_impl

from ..._jit import features
from ..._jit._generic import generic, jit
from ...quantizers import dynamic_range, nbits, overflows, quantize, turn
from ...quantizers.verbs import draws
from ...streams import stream
from .run import FLOAT_BITS, SLACK, norm

# the columns of a wire's book, for every step and worker: the scale, |u|, whether u was clipped, how many messages
SCALE, SIZE, OUTSIDE, MESSAGES = range(4)
# In the last row of a step: the quantizers' dimension, and the bits that workers and the server sent exactly.
DIM, BITS, BROADCAST = SCALE, SIZE, OUTSIDE


class Wire(NamedTuple):
    """The wire between the workers and the server: quantizers, the randomness at both ends, and a book of what was sent."""

    quantizers: tuple  # one per worker
    encoders: tuple  # every worker's private randomness
    keys: np.ndarray  # randomness that both ends know, (T, K)
    samples: Any  # the generator that problems and methods draw from
    book: np.ndarray  # (T, K + 1, 4); the last row of a step counts vectors that were sent exactly


_types: dict[Any, Any] = {}


def _type_of(wire: Wire, context: Any) -> Any:
    """The type of a wire, cached. For a tuple with generators numba infers it at every call, which takes as long as a hundred steps."""
    try:
        alike = len(wire.encoders), wire.encoders[0] is None, wire.samples is None
        key = compute_fingerprint((wire.quantizers, wire.keys, wire.book)), alike
    except NotImplementedError:
        return typeof_impl.dispatch(tuple)(wire, context)
    if key not in _types:
        _types[key] = typeof_impl.dispatch(tuple)(wire, context)
    return _types[key]


if features.use("fingerprints"):
    from numba._dispatcher import compute_fingerprint

    typeof_impl.register(Wire)(_type_of)


class ExactWire(NamedTuple):
    """A link without a limit: whatever a method transmits arrives as it is, at 64 bits per coordinate."""

    book: np.ndarray  # (T, 1, 4)

    @property
    def quantizers(self) -> tuple[()]:
        return ()


@generic(inner=True)
def transmit(wire, t, u, worker=0, scale=1.0):
    """Send a vector from a worker to the server, in step t of a method; returns what arrives.

    Every message is counted with its length. See also `dqlab.transmit_exactly`, `dqlab.broadcast` and `dqlab.exchange`.

    Parameters
    ----------
    wire : Wire
        What ``step`` was given.
    t : int
        The step.
    u : array, shape (dim,)
        What is quantized and sent.
    worker : int
        Who sends it.
    scale : float
        A factor for the quantizer's scale, on top of the run's `ranges`. It costs no bits, so the receiver must know
        it already: send a norm with `dqlab.transmit_exactly` before you use it here.

    Returns
    -------
    ndarray, shape (dim,)

    Examples
    --------
    A step of gradient descent in a class with `dqlab.method`::

        return (x - self.stepsize * dq.transmit(wire, t, dq.problems.gradient(problem, x)),)

    >>> import dqlab as dq
    >>> problem = dq.problems.random_spectrum(4.0, dq.stream(0, "problem"), n=6)
    >>> run = dq.run(dq.algorithms.EF21(0.1), problem, dq.quantizers.TopK(kept=1, dim=6), steps=10)
    >>> int(run.bits[-1])  # ten messages of 35 bits: a place and a float32
    350
    """
    return transmit.kernel(wire)(wire, t, u, worker, scale)


@transmit.register(Wire)
@jit(forceinline=True, inner=True)
def _transmit(wire, t, u, worker, scale):
    check_step(wire.book, t)
    if not 0 <= worker < len(wire.quantizers):
        raise ValueError("transmit: worker is not one of the problem's workers, which are numbered from 0")
    quantizer = wire.quantizers[worker]
    if u.ndim != 1 or u.size != wire.book[t, -1, DIM]:
        raise ValueError("transmit: expected a vector of the problem's dimension; transmit_exactly sends other sizes")
    scale = scale * wire.book[t, worker, SCALE]
    wire.book[t, worker, SIZE] = norm(u)
    wire.book[t, worker, OUTSIDE] = overflows(quantizer, u, SLACK * scale)
    wire.book[t, worker, MESSAGES] += 1
    return quantize(quantizer, u, scale, wire.encoders[worker], wire.keys[t, worker])


@transmit.register(ExactWire)
@jit(forceinline=True, inner=True)
def _arrive(wire, t, u, worker, scale):
    return transmit_exactly(wire, t, u)


@jit(forceinline=True)
def check_step(book, t):
    """Refuse to enter a message outside the book."""
    if not 0 <= t < book.shape[0]:
        raise ValueError("transmit: t is not a step of this run; pass on the t that step was given")


@generic(inner=True)
def transmit_exactly(wire, t, u, worker=0):
    """Send a number or an array of any size from a worker as it is, at 64 bits per entry; otherwise like `transmit`."""
    return transmit_exactly.kernel(wire)(wire, t, u, worker)


@transmit_exactly.register(Wire)
@transmit_exactly.register(ExactWire)
@jit(forceinline=True, inner=True)
def _transmit_exactly(wire, t, u, worker):
    check_step(wire.book, t)
    wire.book[t, -1, MESSAGES] += 1
    wire.book[t, -1, BITS] += FLOAT_BITS * np.size(u)
    return u


def empty_wire(
    quantizers: tuple[Any, ...], ranges: Any, keys: np.ndarray, encoders: tuple[Any, ...], samples: Any = None
) -> Wire:
    """An unused wire. Quantizers are scaled to balls of the radii `ranges`, shape (T, K), or not at all."""
    book = np.zeros((keys.shape[0], keys.shape[1] + 1, 4))
    book[:, :-1, SCALE], book[:, -1, DIM] = 1.0, quantizers[0].dim
    if ranges is not None:
        book[:, :-1, SCALE] = ranges / np.array(
            [own if math.isfinite(own) else 1.0 for own in map(dynamic_range, quantizers)]
        )
    return Wire(quantizers, encoders, keys, samples, book)


def fresh_keys(seed: int, shape: tuple[int, int]) -> np.ndarray:
    """Randomness that both ends share, another in every step."""
    return stream(seed, "shared").integers(0, 1 << 62, shape)


def turns(quantizers: tuple[Any, ...], keys: np.ndarray) -> np.ndarray:
    """The keys; for quantizers that send coordinates in turns, every step's turn takes the place of its key."""
    for k, quantizer in enumerate(quantizers):
        if turn.class_of(quantizer) is not object:
            keys[:, k] = [turn(quantizer, t) for t in range(keys.shape[0])]
    return keys


def encoders_of(quantizers: tuple[Any, ...], seed: int) -> tuple[Any, ...]:
    """Every worker's private randomness."""
    if not any_draws(quantizers):
        return (None,) * len(quantizers)
    return tuple(stream(seed, "worker", k, "encoder") for k in range(len(quantizers)))


def any_draws(quantizers: tuple[Any, ...]) -> bool:
    """Whether an encoder needs a generator. For a run of few steps it would take longer to make them than to run."""
    return any(map(draws, quantizers))


def bits_of(wire: Any, dim: int) -> np.ndarray:
    """How many bits the workers sent in the first 0, 1, ... steps."""
    return count_bits(wire.book, np.array([*map(nbits, wire.quantizers)], np.int64))


@jit
def count_bits(book, lengths):
    """``bits_of``, from the length of every worker's messages."""
    bits = np.zeros(book.shape[0] + 1, np.int64)
    for t in range(book.shape[0]):
        bits[t + 1] = bits[t] + np.int64(book[t, -1, BITS])
        for k in range(book.shape[1] - 1):
            bits[t + 1] += np.int64(book[t, k, MESSAGES]) * lengths[k]
    return bits

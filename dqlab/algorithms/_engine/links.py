"""What a method can do beside `transmit`: broadcast from the server, sample workers, and gossip over a graph."""

from __future__ import annotations

from typing import Any, NamedTuple

import numpy as np

from ..._jit._generic import generic, jit
from ...networks import mix_neighbours
from ...problems import sample_gradient
from .audit import last_bits
from .run import FLOAT_BITS
from .wire import BROADCAST, Wire, check_step, transmit, transmit_exactly


class Channel(NamedTuple):
    """One direction of a link, with the length of every message as it was sent."""

    wire: Wire  # users' quantizers in it are wrapped in `Audited`
    lengths: np.ndarray  # nbits of every sender's quantizer
    bits: np.ndarray  # (T, senders)


class FullWire(NamedTuple):
    """The wire of a run with users' quantizers, a compressed downlink, or a graph. It begins like a `Wire`."""

    quantizers: tuple
    encoders: tuple
    keys: np.ndarray
    samples: Any
    book: np.ndarray
    up: Channel
    down: Any  # a Channel, or None for float64
    mixing: Any  # a Mixing, or None for a server


@generic(inner=True)
def pass_through(channel, t, u, sender, scale):
    """Send a vector over a channel, and record the length of its message."""
    return pass_through.kernel(channel)(channel, t, u, sender, scale)


@pass_through.register(Channel)
def _pass_through(channel, t, u, sender, scale):
    arrived = transmit(channel.wire, t, u, sender, scale)
    channel.bits[t, sender] += last_bits(channel.wire.quantizers[sender], channel.lengths[sender])
    return arrived


@transmit.register(FullWire)
def _transmit(wire, t, u, worker, scale):
    return pass_through(wire.up, t, u, worker, scale)


@transmit_exactly.register(FullWire)
def _transmit_exactly(wire, t, u, worker):
    check_step(wire.book, t)
    if not 0 <= worker < len(wire.quantizers):
        raise ValueError("transmit_exactly: worker is not one of the problem's workers, which are numbered from 0")
    wire.up.bits[t, worker] += FLOAT_BITS * np.size(u)
    return u


@generic(inner=True)
def broadcast(wire, t, v, scale=1.0):
    """Send a vector from the server to all workers, in step t of a method; returns what arrives.

    It passes through the run's ``downlink`` quantizer, or costs 64 bits per coordinate if there is none, and is counted
    once in ``run.bits_down``. A method that never broadcasts is charged for its iterate as float64 in every step.

    Examples
    --------
    The server sends its compressed step, so that it and the workers keep the same iterate:

    >>> from typing import NamedTuple
    >>> import dqlab as dq
    >>> @dq.method(compiled=False)
    ... class BothWays(NamedTuple):
    ...     def first(self, problem, x0):
    ...         return (x0,)
    ...     def step(self, problem, t, state, wire):
    ...         g = dq.transmit(wire, t, dq.problems.gradient(problem, state[0]))
    ...         return (state[0] - 0.1 * dq.broadcast(wire, t, g),)
    >>> problem = dq.problems.random_spectrum(4.0, dq.stream(0, "problem"), n=6)
    >>> run = dq.run(BothWays(), problem, dq.quantizers.Natural(6), downlink=dq.quantizers.ScaledSign(6), steps=10)
    >>> int(run.bits_up[-1]), int(run.bits_down[-1])
    (540, 380)
    """
    return broadcast.kernel(wire)(wire, t, v, scale)


@broadcast.register(Wire)
def _broadcast_exactly(wire, t, v, scale):
    check_step(wire.book, t)
    wire.book[t, -1, BROADCAST] += FLOAT_BITS * np.size(v)
    return v.copy()


@broadcast.register(FullWire)
def _broadcast(wire, t, v, scale):
    if wire.mixing is not None:
        raise ValueError("broadcast: a run with mixing= has no server; nodes send with exchange")
    return broadcast_over(wire.up, wire.down, t, v, scale)


@generic(inner=True)
def broadcast_over(up, down, t, v, scale):
    """`broadcast`, with the downlink as an argument: only then does numba drop the branch for None."""
    return broadcast_over.kernel(up)(up, down, t, v, scale)


@broadcast_over.register(Channel)
def _broadcast_over(up, down, t, v, scale):
    if down is None:
        return broadcast(up.wire, t, v, scale)
    return pass_through(down, t, v, 0, scale)


@generic(inner=True)
def exchange(wire, t, X):
    """Every node sends its row of X to its neighbours, in step t of a method; returns what they receive, row by row.

    For a run with ``mixing=W``, in which the iterate has one row per node. A node's message is counted once in
    ``run.bits_up``, and once per neighbour in ``run.bits_links``. `mix` forms the weighted averages.

    Examples
    --------
    Decentralised gradient descent:

    >>> from typing import NamedTuple
    >>> import numpy as np
    >>> import dqlab as dq
    >>> @dq.method(compiled=False)
    ... class Decentralised(NamedTuple):
    ...     def first(self, problem, X0):
    ...         return (X0,)
    ...     def step(self, problem, t, state, wire):
    ...         G = [dq.problems.worker_gradient(problem, k, x) for k, x in enumerate(state[0])]
    ...         return (dq.mix(wire, dq.exchange(wire, t, state[0])) - 0.01 * np.array(G),)
    >>> problem = dq.problems.DecentralisedQuadratics.planted(dq.stream(0, "problem"), nodes=6, dim=4)
    >>> run = dq.run(Decentralised(), problem, mixing=dq.networks.laplacian_weights(dq.networks.ring(6)), steps=10)
    >>> int(run.bits_up[-1]), int(run.bits_links[-1]), run.consensus.shape
    (15360, 30720, (11,))
    """
    return exchange.kernel(wire)(wire, t, X)


@exchange.register(object)
def _exchange(wire, t, X):
    if X.ndim != 2 or X.shape[0] != len(wire.quantizers):
        raise ValueError("exchange: expected a matrix with one row per node")
    Z = np.empty(X.shape)
    for k in range(X.shape[0]):
        z = transmit(wire, t, np.ascontiguousarray(X[k]), k)
        for i in range(z.size):
            Z[k, i] = z[i]
    return Z


@generic(inner=True)
def mix(wire, Z):
    """W Z, with the run's mixing matrix W: every node's weighted average of its own row and its neighbours'.

    Nothing is sent. So Z is what `exchange` returned, or something that neighbours compute from past messages.
    """
    return mix.kernel(wire)(wire, Z)


@mix.register(FullWire)
def _mix(wire, Z):
    if Z.ndim != 2 or Z.shape[0] != len(wire.quantizers):
        raise ValueError("mix: expected a matrix with one row per node")
    rows, mixed = np.ascontiguousarray(Z), np.empty(Z.shape)
    mix_neighbours(wire.mixing, rows, mixed)
    return mixed + wire.mixing.own.reshape(-1, 1) * rows


@generic(inner=True)
def sample_workers(wire, count):
    """`count` different workers, drawn uniformly from the run's stream: those that take part in a round.

    Only messages that are sent are counted, so a budget lasts for more rounds.

    Examples
    --------
    Federated averaging, with three local steps by two of five workers:

    >>> from typing import NamedTuple
    >>> import dqlab as dq
    >>> @dq.method(compiled=False)
    ... class FedAvg(NamedTuple):
    ...     def first(self, problem, x0):
    ...         return (x0,)
    ...     def step(self, problem, t, state, wire):
    ...         x, total = state[0], 0.0
    ...         for k in dq.sample_workers(wire, 2):
    ...             y = x.copy()
    ...             for _ in range(3):
    ...                 y -= 0.1 * dq.draw_gradient(wire, problem, k, y, 4)
    ...             total += dq.transmit(wire, t, y - x, k)
    ...         return (x + total / 2,)
    >>> problem = dq.problems.DecentralisedQuadratics.planted(dq.stream(0, "problem"), nodes=5, dim=4)
    >>> dq.run(FedAvg(), problem, dq.quantizers.Natural(4), budget_bits=720).steps
    10
    """
    return sample_workers.kernel(wire)(wire, count)


@sample_workers.register(object)
def _sample_workers(wire, count):
    return draw_subset(wire.samples, len(wire.quantizers), count)


@jit
def draw_subset(rng, size, count):
    """The first `count` entries of a random permutation of 0, ..., size - 1."""
    if not 0 <= count <= size:
        raise ValueError("sample_workers: count is negative, or more than the problem has workers")
    order = np.arange(size)
    for i in range(count):
        j = i + int(rng.random() * (size - i))
        order[i], order[j] = order[j], order[i]
    return order[:count]


@generic(inner=True)
def draw_gradient(wire, problem, k, x, size):
    """Worker k's stochastic gradient at x, from `size` samples of the run's stream. See `sample_workers` for an example."""
    return draw_gradient.kernel(wire)(wire, problem, k, x, size)


@draw_gradient.register(object)
def _draw_gradient(wire, problem, k, x, size):
    out = np.empty(x.size)
    sample_gradient(problem, k, x, size, wire.samples, out)
    return out

"""A round of Algorithm 1 of Xu et al.: masked, quantized messages of M workers, their average, and the server's message to all."""

from typing import Any, NamedTuple

import numpy as np

from ..._jit._arrays import copy_to
from ..._jit._generic import generic, jit
from ...problems import sample_gradient
from ...quantizers import overflows, quantize, quantize_selected
from ...streams import key
from .ledger import SERVER
from .run import SLACK
from .transport.audit import last_bits
from .transport.channels import Codec, charge_coded
from .transport.wire import Wire


class Server(NamedTuple):
    """The arrays that workers and a parameter server write to.

    In arrays with M + 1 columns or rows the first M belong to the workers, and the last to the server.
    """

    batch: int  # how many samples a worker draws
    keep: bool  # whether feedback remembers what was not selected, too
    masked: bool  # whether workers select coordinates; else all are always selected
    selected: np.ndarray  # I^m
    union: np.ndarray  # I^Syn
    ever: np.ndarray  # the union of all rounds
    g: np.ndarray  # f'_t(x_t)^(m)
    u: np.ndarray  # what is about to be quantized: g itself or, with feedback, g and what the worker owes
    message: np.ndarray  # Q(S(u, I^m)), as the server decodes it
    syn: np.ndarray  # SynQ_t
    q: np.ndarray  # q_t
    owed: np.ndarray  # what feedback has not delivered yet, (M + 1, d); empty without feedback
    entries: np.ndarray  # of every message, (T, M + 1)
    lost: np.ndarray  # |Q(u) - u|**2, (T, M + 1)
    active: np.ndarray  # how many coordinates have ever been sent, (T,)
    history: np.ndarray  # the workers' gradients, SynQ_t and q_t, (T, M + 2, d); empty unless kept
    broken: np.ndarray  # step and worker, counted from 1, of the first gradient with NaN or infinite entries, (2,)


@generic(inner=True)
def listen(wire, problem, t, m, x):
    """Worker m's gradient at x and, with feedback, what it owes. False once a gradient was NaN or infinite, which ends the run."""
    return listen.kernel(wire)(wire, problem, t, m, x)


@listen.register(Wire)
def _listen(wire, problem, t, m, x):
    server = wire.server
    if server.broken[0] > 0:
        return False
    sample_gradient(problem, m, x, server.batch, wire.samples, server.g)
    if not all_finite(server.g):
        server.broken[0], server.broken[1] = t + 1, m + 1
        return False
    if server.history.size > 0:
        copy_to(server.g, server.history[t, m])
    if server.owed.size > 0:
        np.add(server.g, server.owed[m], server.u)
    return True


@jit
def all_finite(u):
    """Whether no entry is NaN or infinite."""
    others = 0
    for i in range(u.size):
        others += not (abs(u[i]) < np.inf)
    return others == 0


@generic(inner=True)
def push(wire, t, m):
    """Worker m quantizes what it selected and pushes message and mask to the server, which decodes and adds them up."""
    push.kernel(wire)(wire, t, m)


@push.register(Wire)
def _push(wire, t, m):
    server = wire.server
    send(wire.up.codecs[0], wire, t, m, server.u, server.selected, server.keep, server.message)
    if m == 0:
        copy_to(server.selected, server.union)
        copy_to(server.message, server.syn)
    else:
        np.logical_or(server.union, server.selected, server.union)
        np.add(server.syn, server.message, server.syn)


@generic(inner=True)
def serve(wire, t):
    """The server averages, quantizes what any worker selected, and pushes q_t = Q(SynQ_t) and I^Syn to every worker."""
    serve.kernel(wire)(wire, t)


@serve.register(Wire)
def _serve(wire, t):
    server = wire.server
    syn, workers = server.syn, server.entries.shape[1] - 1
    _divide(syn, workers)
    if server.history.size > 0:
        copy_to(syn, server.history[t, workers])
    if server.owed.size > 0:
        np.add(syn, server.owed[workers], syn)
    send(wire.down.codecs[0], wire, t, np.int64(SERVER), syn, server.union, True, server.q)
    server.active[t] = add_to_sent(server.union, server.ever)
    if server.history.size > 0:
        copy_to(server.q, server.history[t, workers + 1])


@jit(forceinline=True)
def _divide(total: np.ndarray, count: int) -> None:
    """``total /= count``, as a loop that stays compiled when the problem is plain Python."""
    for i in range(total.size):
        total[i] /= count


@jit
def add_to_sent(union, ever):
    """Mark what was sent; returns how many coordinates have ever been sent."""
    count = 0
    for i in range(ever.size):
        ever[i] |= union[i]
        count += ever[i]
    return count


class MaskedCodec(NamedTuple):
    """A `Codec` whose quantizer sends only the selected coordinates."""

    quantizer: Any
    rng: np.random.Generator
    lengths: np.ndarray  # the bits of a message with 0, ..., d of them
    is_exact: bool
    is_summable: bool


@generic(inner=True)
def send(codec, wire, t, sender, u, selected, keep, out):
    """Write Q(S(u, I)), as its receiver decodes it, into `out`, and charge the sender for the message."""
    send.kernel(codec)(codec, wire, t, sender, u, selected, keep, out)


@send.register(MaskedCodec)
def _selected(codec, wire, t, sender, u, selected, keep, out):
    server = wire.server
    entries = quantize_selected(codec.quantizer, u, selected, codec.rng, out)
    server.entries[t, sender] = entries
    charge_coded(wire.accounts, sender, codec.lengths[entries], codec.is_exact, codec.is_summable)
    settle(server.lost, server.owed, t, sender, u, selected, keep, out)


@send.register(Codec)
def _whole(codec, wire, t, sender, u, selected, keep, out):
    """Any other quantizer sends all coordinates, 0 where nothing is selected, and the mask beside them."""
    server = wire.server
    v = np.empty_like(u)
    write_selected(u, selected, v)
    write_selected(quantize(codec.quantizer, v, u.dtype.type(1), codec.rng, key(codec.rng)), selected, out)
    server.entries[t, sender] = selected.sum()
    wire.accounts[sender]["clipped"] += overflows(codec.quantizer, v, SLACK)
    bits = last_bits(codec.quantizer, codec.bits, 0) + server.masked * u.size
    charge_coded(wire.accounts, sender, bits, codec.is_exact, codec.is_summable)
    settle(server.lost, server.owed, t, sender, u, selected, keep, out)


@jit
def write_selected(u, selected, out):
    """S(u, I): the selected coordinates, and 0 for the others."""
    for i in range(u.size):
        out[i] = u[i] if selected[i] else 0


@jit
def settle(lost, owed, t, sender, u, selected, keep, message):
    """Record the squared error and, with feedback, what is owed: in selected coordinates always, in the others if `keep`."""
    lost[t, sender] = difference(u, message, selected)
    if owed.size > 0:
        for i in range(u.size):
            owed[sender, i] = u[i] - message[i] if selected[i] or keep else 0


@jit(fastmath={"reassoc"})
def difference(u, message, selected):
    """|Q(u) - u|**2 over what was selected."""
    squared = 0.0
    for i in range(u.size):
        off = message[i] - u[i]
        squared += off * off if selected[i] else off * 0
    return squared

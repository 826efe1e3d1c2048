"""A round of Algorithm 1 of Xu et al.: masked, quantized messages of M workers, their average, and the server's message to all."""

from typing import Any, NamedTuple

import numpy as np

from ..._jit._arrays import copy_to
from ..._jit._generic import generic, jit
from ...problems import sample_gradient
from ...quantizers import overflows, quantize, quantize_selected
from ...streams import key
from .run import SLACK


class Server(NamedTuple):
    """The wire between workers and a parameter server, the arrays that both write to, and a book of what was sent.

    In arrays with M + 1 columns or rows the first M belong to the workers, and the last to the server.
    """

    uplink: Any
    downlink: Any
    samples: np.random.Generator
    encoder: np.random.Generator  # the workers' private randomness
    server: np.random.Generator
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
    outside: np.ndarray  # how many vectors were clipped, (1,)
    broken: np.ndarray  # step and worker, counted from 1, of the first gradient with NaN or infinite entries, (2,)


@generic(inner=True)
def listen(wire, problem, t, m, x):
    """Worker m's gradient at x and, with feedback, what it owes. False once a gradient was NaN or infinite, which ends the run."""
    return listen.kernel(wire)(wire, problem, t, m, x)


@listen.register(Server)
def _listen(wire, problem, t, m, x):
    if wire.broken[0] > 0:
        return False
    sample_gradient(problem, m, x, wire.batch, wire.samples, wire.g)
    if not all_finite(wire.g):
        wire.broken[0], wire.broken[1] = t + 1, m + 1
        return False
    if wire.history.size > 0:
        copy_to(wire.g, wire.history[t, m])
    if wire.owed.size > 0:
        np.add(wire.g, wire.owed[m], wire.u)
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


@push.register(Server)
def _push(wire, t, m):
    send(wire.uplink, wire, t, m, wire.u, wire.selected, wire.encoder, wire.keep, wire.message)
    if m == 0:
        copy_to(wire.selected, wire.union)
        copy_to(wire.message, wire.syn)
    else:
        np.logical_or(wire.union, wire.selected, wire.union)
        np.add(wire.syn, wire.message, wire.syn)


@generic(inner=True)
def serve(wire, t):
    """The server averages, quantizes what any worker selected, and pushes q_t = Q(SynQ_t) and I^Syn to every worker."""
    serve.kernel(wire)(wire, t)


@serve.register(Server)
def _serve(wire, t):
    syn, workers = wire.syn, wire.entries.shape[1] - 1
    for i in range(syn.size):
        syn[i] /= workers
    if wire.history.size > 0:
        copy_to(syn, wire.history[t, workers])
    if wire.owed.size > 0:
        np.add(syn, wire.owed[workers], syn)
    send(wire.downlink, wire, t, workers, syn, wire.union, wire.server, True, wire.q)
    wire.active[t] = add_to_sent(wire.union, wire.ever)
    if wire.history.size > 0:
        copy_to(wire.q, wire.history[t, workers + 1])


@jit
def add_to_sent(union, ever):
    """Mark what was sent; returns how many coordinates have ever been sent."""
    count = 0
    for i in range(ever.size):
        ever[i] |= union[i]
        count += ever[i]
    return count


class Whole(NamedTuple):
    """A quantizer without masked messages: it sends all coordinates, 0 where nothing is selected, and the mask beside them."""

    quantizer: Any


@generic(inner=True)
def send(quantizer, wire, t, sender, u, selected, rng, keep, out):
    """Write Q(S(u, I)), as its receiver decodes it, into `out`, and enter the message in the book."""
    send.kernel(quantizer)(quantizer, wire, t, sender, u, selected, rng, keep, out)


@send.register(object)
def _selected(quantizer, wire, t, sender, u, selected, rng, keep, out):
    wire.entries[t, sender] = quantize_selected(quantizer, u, selected, rng, out)
    settle(wire.lost, wire.owed, t, sender, u, selected, keep, out)


@send.register(Whole)
def _whole(quantizer, wire, t, sender, u, selected, rng, keep, out):
    scheme, v = quantizer.quantizer, np.empty_like(u)
    write_selected(u, selected, v)
    write_selected(quantize(scheme, v, u.dtype.type(1), rng, key(rng)), selected, out)
    wire.entries[t, sender] = selected.sum()
    wire.outside[0] += overflows(scheme, v, SLACK)
    settle(wire.lost, wire.owed, t, sender, u, selected, keep, out)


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

"""Asynchronous decentralised SGD: nobody waits, every node has a clock of its own."""

import dataclasses
from typing import NamedTuple

import numpy as np

from .._support import _checks
from .._support._guesses.calls import explain_errors
from ..clock import DigitLink, PeerLink
from ..networks.mixing import add_neighbours
from ..problems import sample_gradient
from ..quantizers import nbits
from ._engine.decentralised import NOTHING, begin, checked_nodes, drawn_speeds
from ._engine.decentralised_run import DecentralisedRun
from ._engine.graph_runs import run_on_graph
from ._engine.ledger import accumulate, charge
from ._engine.limits import MOST_STEPS, check_steps
from ._engine.method import method
from ._engine.options.arguments import checked_link, shares_options
from ._engine.run import algorithm
from ._engine.traits import Traits
from ._engine.transport.exact import DOUBLE
from .node_by_node import take_step


@method
class AsynchronousDSGD(NamedTuple):
    """At event t node j is ready: x_j <- sum_i w_ji x_i - alpha g_j, with its neighbours' models as they are at that moment."""

    stepsize: float
    events: np.ndarray

    def first(self, problem, X0):
        return X0.copy(), np.zeros_like(X0[:1]), np.zeros_like(X0[:1])

    def step(self, problem, t, state, wire):
        X, heard, g = state
        mixing, j = wire.mixing, self.events[t]
        sample_gradient(problem, j, X[j], wire.batches[t], wire.samples, g[0])
        add_neighbours(mixing.indptr[j : j + 2], mixing.indices, mixing.weights, X, heard)  # sum_{i in N_j} w_ji x_i
        take_step(mixing.own[j : j + 1], X[j : j + 1], heard, g, self.stepsize, 1.0)
        charge(wire.accounts, 0, wire.up.codecs[0].bits)  # x_j, sent to all neighbours
        return state


@explain_errors
def event_clock(speeds, batch, talk, nodes, seed, *, steps=None, seconds=None):
    """When asynchronous nodes finish their batches, in order: node i's times are the cumulative sums of batch / V_{i,k} + talk_i.

    Parameters
    ----------
    speeds : computing speeds
    batch : int
        Gradients between two events of a node.
    talk : float or array, shape (n,)
        Seconds that a node spends on messages at every event.
    nodes, seed : int
    steps : int, optional
        How many events.
    seconds : float, optional
        In place of `steps`: all events up to this time.

    Returns
    -------
    tuple of arrays
        Seconds of the events, increasing, and the nodes that have them.

    Examples
    --------
    >>> import dqlab as dq
    >>> speeds = dq.clock.RecordedSpeeds([[10.0, 4.0]])
    >>> dq.algorithms.event_clock(speeds, 10, 0.5, nodes=2, seed=0, steps=4)
    (array([1.5, 3. , 3. , 4.5]), array([0, 1, 0, 0]))
    """
    nodes, batch = _checks.integer(nodes, "nodes", 1), _checks.integer(batch, "batch", 1)
    talk = _checks.vector(np.full(nodes, talk) if np.ndim(talk) == 0 else talk, "talk", nodes)
    if not (talk >= 0).all():
        raise ValueError(f"talk: expected seconds >= 0, got {talk.min():g}")
    if (steps is None) == (seconds is None):
        raise ValueError(
            f"steps: expected a number of events or seconds, one of the two, got {steps!r} and {seconds!r}"
        )
    if steps is not None:
        steps, each = check_steps(steps), steps // nodes + 8
    else:
        seconds, each = _checks.positive(seconds, "seconds"), 8
    while True:  # draw more events of every node until none can be missing before the last one asked for
        own = np.cumsum(batch / drawn_speeds(speeds, each, nodes, seed) + talk, axis=0)
        times = own.ravel()
        order = np.argsort(times, kind="stable")
        last = seconds if steps is None else times[order[steps - 1]]
        if own[-1].min() > last:
            break
        if steps is None and seconds * np.sum(each / own[-1]) > 10 * MOST_STEPS:  # a rough estimate of the events
            raise ValueError(f"seconds: expected a run of at most {MOST_STEPS:,} events, got {seconds:g} seconds")
        each *= 2
    steps = int((times <= seconds).sum()) if steps is None else steps
    if steps == 0:
        raise ValueError(f"seconds: no node is ready before {times.min():.4g} seconds, got {seconds:g}")
    return times[order[:steps]], order[:steps] % nodes


@algorithm("asynchronous DSGD", AsynchronousDSGD, Traits(setting="graph", quantizer="none"))
@shares_options(begin, "work")
def async_dsgd(
    problem, mixing, *, steps=None, seconds=None, batch, speeds, stepsize, seed=0, link=None, **options
) -> DecentralisedRun:
    """Asynchronous DSGD: as soon as a node has its batch, it averages its neighbours' models as they are, and goes on.

    Lian et al. (2018). The time between two events of node i is batch / V plus that of its messages; at its event node j sets
    x_j <- sum_i w_ji x_i - alpha g_j, in exact numbers, and sends its new model to its neighbours.

    Parameters
    ----------
    steps : int, optional
        How many events, over all nodes; n of them are about one step of the other algorithms.
    seconds : float, optional
        In place of `steps`: how long the run lasts.
    batch : int
        b >= 1 gradients between two events of a node.
    speeds : computing speeds
        Such as `dqlab.clock.UniformSpeeds`.
    stepsize : float
        alpha > 0.
    problem, mixing, **options
        As for `quantimed_dsgd`; `record` counts events.

    Returns
    -------
    DecentralisedRun
        A step is an event.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.DecentralisedQuadratics.planted(dq.stream(0, "problem"), nodes=6, dim=4)
    >>> mixing, speeds = dq.networks.laplacian_weights(dq.networks.ring(6)), dq.clock.UniformSpeeds(10, 90)
    >>> run = dq.algorithms.async_dsgd(problem, mixing, seconds=60.0, batch=30, speeds=speeds, stepsize=0.05)
    >>> bool(50 < run.seconds[-1] <= 60), bool(run.error[-1] < run.error[0])
    (True, True)
    """
    a_message, degrees = int(nbits(checked_nodes(problem, mixing, None))), mixing.degrees
    checked_link(link, PeerLink, DigitLink)
    talk = [0.0 if link is None else link.seconds(a_message, degree=int(degree)) for degree in degrees]
    times, events = event_clock(speeds, batch, talk, problem.nodes, seed, steps=steps, seconds=seconds)
    setting = begin(problem, mixing, steps=events.size, work=NOTHING, seed=seed, **options)
    if setting.controls.exact_bits != DOUBLE:
        raise ValueError("exact_bits: the nodes of async_dsgd read their neighbours' models unrounded; leave it out")
    # One node works in a step, so one account serves all, and a step does not take longer with more nodes.
    wire = setting.wire._replace(batches=np.full(events.size, batch), accounts=setting.wire.accounts[-2:])
    method = AsynchronousDSGD(_checks.positive(stepsize, "stepsize"), events)
    run = run_on_graph(async_dsgd.label, method, setting._replace(wire=wire), stepsize=method.stepsize, senders=events)
    run.ledger["bits_links"] = degrees[events[: run.steps]] * run.ledger["bits_up"]
    seconds = np.concatenate([[0.0], times])[run.recorded]
    return dataclasses.replace(
        run, seconds=seconds, bits_links=accumulate(run.ledger["bits_links"])[run.recorded]
    )._remember(problem)

"""What a run of many nodes returns, and how the loop records it."""

from dataclasses import dataclass, field
from typing import NamedTuple

import numpy as np

from ..._jit._arrays import copy_rows
from ..._jit._generic import jit
from ...problems import gradient, value
from ...problems._parts.minimiser import read_minimiser
from ...protocols.findings import Finding
from .false_costs import FalseCosts
from .recorded import Recorded
from .traces import measure, observe


@dataclass(frozen=True, eq=False, repr=False)
class DecentralisedRun(Recorded):
    """A finished run of n nodes, recorded at some of its T steps; x_bar is the average of the nodes' models.

    Histories have an entry for every recorded step, so that any two can be plotted against each other; `outside` and `batches`
    have one for every step.

    Parameters
    ----------
    name : str
        The algorithm's name.
    recorded : array of int
        The steps t, 0 and T among them. Of an asynchronous run, T counts the events of all nodes.
    loss : array
        f(x_bar_t).
    distance : array
        |x_bar_t - x*|; NaN where the problem does not know its minimiser.
    error : array
        (1/n) sum_i |x_i - x*|**2, or NaN.
    consensus : array
        (1/n) sum_i |x_i - x_bar|**2.
    slope : array
        |nabla f(x_bar_t)|**2; empty unless asked for.
    seconds : array
        Simulated time since the start.
    bits_up : array of int
        Bits sent by all nodes since the start, a broadcast to all neighbours counted once.
    bits_links : array of int
        The same, every message counted once for each neighbour that hears it.
    average : array, shape (d,)
        x_bar_T.
    final : array, shape (n, d)
        X_T, a model per row.
    models : array, shape (records, n, d), or None
        X_t at the recorded steps.
    outside : array of int, shape (T,)
        How many of a step's messages left the quantizer's domain and were clipped.
    batches : array of int, shape (T, n), of an asynchronous run (T,), and empty where nothing is sampled
        |S_{i,t}|, how many gradients every node averaged; with an empty batch a node's gradient is 0.
    stepsize, epsilon : float
        alpha, and epsilon (of gossip with memory: gamma); NaN where there is none.
    seed : int
    lengths : array of int, shape (T, n), or None
        The bits that every node sent, where the quantizer's messages vary in length.
    metrics, converged
        As in `Run`.
    ledger : structured array, shape (T,)
        What every step cost, as in a `Run`.

    Examples
    --------
    >>> import dqlab as dq
    >>> mixing = dq.networks.laplacian_weights(dq.networks.ring(6))
    >>> run = dq.algorithms.gossip(dq.stream(0, "start").standard_normal((6, 3)), mixing, steps=40, record=[10])
    >>> run.recorded.tolist(), run.bits.tolist(), run.final.shape
    ([0, 10, 40], [0, 11520, 46080], (6, 3))
    """

    name: str
    recorded: np.ndarray
    loss: np.ndarray
    distance: np.ndarray
    error: np.ndarray
    consensus: np.ndarray
    slope: np.ndarray
    seconds: np.ndarray
    bits_up: np.ndarray
    bits_links: np.ndarray
    average: np.ndarray
    final: np.ndarray
    models: np.ndarray | None
    outside: np.ndarray
    batches: np.ndarray
    stepsize: float
    epsilon: float
    seed: int
    lengths: np.ndarray | None = None
    ledger: np.ndarray | None = None
    metrics: np.ndarray | None = None
    converged: bool | None = field(default=None, kw_only=True)
    _finding: Finding | None = field(default=None, kw_only=True)  # see `assumptions`
    _false_costs: FalseCosts = field(default=FalseCosts(), kw_only=True)
    _traffic: np.ndarray | None = field(default=None, kw_only=True)
    _uplink_label = "bits sent by all nodes"

    @property
    def model(self) -> np.ndarray:
        """`average`, which the last loss belongs to."""
        return self.average

    @property
    def iterates(self):
        """`models`, under the name that ``record`` has for them."""
        return self.models

    @property
    def bits(self):
        """Bits sent by all nodes, cumulatively."""
        return self.bits_up

    @property
    def steps(self):
        """T, how many steps were made."""
        return int(self.recorded[-1])

    @property
    def empty(self):
        """How many batches were empty, so that a node used a gradient of 0."""
        return int((self.batches == 0).sum())

    def _describe_bits(self) -> list[str]:
        return [f"{int(self.bits_up[-1])} bits from all {len(self.final)} nodes to their neighbours"]


class NodesTrace(NamedTuple):
    """The trace of a run on a graph."""

    final: np.ndarray
    has_slope: bool


@observe.register(NodesTrace)
def _observe(trace, t, state, is_needed):
    if is_needed:
        if state[0].shape != trace.final.shape:
            raise ValueError("method: on a graph the state must begin with a matrix that has one model per node")
        copy_rows(state[0], trace.final)


@measure.register(NodesTrace)
def _measure(trace, problem, row):
    X = trace.final
    average = mean_of_rows(X)
    point = average.astype(X.dtype)  # a problem computes in the precision of its models
    minimiser = read_minimiser(problem)
    known = minimiser.size > 0
    row["loss"] = value(problem, point)
    row["distance"] = np.sqrt(squared_distance(average, minimiser)) if known else np.nan
    row["error"] = spread_around(X, minimiser) if known else np.nan
    row["consensus"] = spread_around(X, average)
    if trace.has_slope:
        g = gradient(problem, point)
        row["slope"] = squared_distance(g, np.zeros_like(g))


@jit
def mean_of_rows(X):
    """x_bar, the average of the nodes' models."""
    average = np.zeros(X.shape[1])
    for i in range(X.shape[0]):
        for j in range(X.shape[1]):
            average[j] += X[i, j]
    return average / X.shape[0]


@jit
def spread_around(X, centre):
    """(1/n) sum_i |x_i - centre|**2."""
    squared = 0.0
    for i in range(X.shape[0]):
        squared += squared_distance(X[i], centre)
    return squared / X.shape[0]


@jit
def squared_distance(x, y):
    """|x - y|**2."""
    squared = 0.0
    for j in range(x.size):
        squared += (x[j] - y[j]) ** 2
    return squared

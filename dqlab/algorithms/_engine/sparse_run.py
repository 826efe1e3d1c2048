"""What a run of workers and a parameter server returns, and how the loop records it: loss, sparsity, errors, bits both ways."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

import numpy as np

from ..._jit._arrays import copy_to
from ..._jit._generic import jit
from ...problems import value
from ...protocols.findings import Finding
from .recorded import Recorded
from .traces import measure, observe


@dataclass(frozen=True, eq=False, repr=False)
class SparseRun(Recorded):
    """A finished run of M workers and a server, T steps, recorded at some of them; step t leads from x_t to x_{t+1}.

    What is recorded has an entry for every recorded step, so that any two can be plotted against each other; `selected`,
    `selected_down` and `active` have one for every step, and `nonzeros` for every iterate.

    Parameters
    ----------
    name : str
        The algorithm's name.
    recorded : array of int
        How many steps were made, 0 and T among them.
    loss : array
        The problem's value at the iterate after this number of steps. It includes the problem's l1 penalty, but not the
        method's ``penalty``.
    objective : array
        f + phi, where phi is either penalty: lambda times the sum of the penalised coordinates' magnitudes.
    sparsity : array
        The share of penalised coordinates that are exactly zero; NaN where none is penalised.
    error : array
        The mean over all steps so far and over workers of |Q(u) - u|**2 / d, where u is what a worker quantized: its selected
        gradient, 0 elsewhere. NaN before the first step.
    error_down : array
        The mean over all steps so far of |q_t - u|**2 / d, where u is what the server quantized. NaN before the first step.
    bits_up : array of int
        Bits that all workers have sent to the server.
    bits_down : array of int
        Bits that the server has sent, a broadcast counted once.
    seconds : array
        Simulated time. Workers compute and send side by side, each over a link of its own: the longest message counts.
    selected : array of int, shape (T, M)
        How many entries every worker's messages had.
    selected_down : array of int, shape (T,)
        How many entries the server's had: the size of the union of the workers' masks.
    active : array of int, shape (T,)
        How many coordinates any worker has sent up to and with this step.
    nonzeros : array of int, shape (T + 1,)
        How many penalised coordinates of x_1, ..., x_{T+1} are not zero.
    final : array, shape (d,)
        x_{T+1}.
    average : array, shape (d,)
        The mean of x_1, ..., x_T, where gradients were taken.
    x, q, syn : arrays, shapes (T + 1, d), (T, d) and (T, d), or None
        x_1, ..., x_{T+1}; q_t, what everybody moves by; SynQ_t, equation (4) of Xu et al. Kept on request.
    g : array, shape (T, M, d), or None
        The workers' stochastic gradients f'_t(x_t). Kept on request.
    stepsize, penalty, delta : float
        eta, lambda and delta; delta is NaN where the steps do not adapt.
    seed : int
    lengths : array of int, shape (T, M)
        The bits of every worker's messages.
    metrics, converged
        As in `Run`.
    ledger : structured array, shape (T,)
        What every step cost, as in a `Run`.
    iterates : array, shape (records, d), or None
        The iterates at the recorded steps, if ``record`` of `dqlab.run` has ``"iterates"``.

    Examples
    --------
    >>> import dqlab as dq
    >>> X = dq.stream(0, "rows").standard_normal((40, 6))
    >>> problem = dq.problems.DecentralisedLogistic.from_data(X, 2.0 * (X[:, 0] > 0) - 1, nodes=2, strength=0)
    >>> run = dq.algorithms.cmd_adagrad(problem, steps=30, batch=5, stepsize=0.1, penalty=0.05, select=None, record=[10])
    >>> run.recorded.tolist(), run.bits.tolist(), run.selected.shape
    ([0, 10, 30], [0, 5760, 17280], (30, 2))
    """

    name: str
    recorded: np.ndarray
    loss: np.ndarray
    objective: np.ndarray
    sparsity: np.ndarray
    error: np.ndarray
    error_down: np.ndarray
    bits_up: np.ndarray
    bits_down: np.ndarray
    seconds: np.ndarray
    selected: np.ndarray
    selected_down: np.ndarray
    active: np.ndarray
    nonzeros: np.ndarray
    final: np.ndarray
    average: np.ndarray
    x: np.ndarray | None
    q: np.ndarray | None
    syn: np.ndarray | None
    g: np.ndarray | None
    stepsize: float
    penalty: float
    delta: float
    seed: int
    lengths: np.ndarray | None = None
    ledger: np.ndarray | None = None
    iterates: np.ndarray | None = None
    metrics: np.ndarray | None = None
    converged: bool | None = field(default=None, kw_only=True)
    _finding: Finding | None = field(default=None, kw_only=True)  # see `assumptions`
    _legend: str = field(default="", kw_only=True)
    _traffic: np.ndarray | None = field(default=None, kw_only=True)
    _distances: list[float] | None = field(default=None, kw_only=True)  # to the minimiser, at the start and the end

    @property
    def model(self) -> np.ndarray:
        """`final`, which the last loss belongs to."""
        return self.final

    @property
    def bits(self):
        """Bits sent in both directions."""
        return self.bits_up + self.bits_down

    @property
    def steps(self):
        """T, how many steps were made."""
        return int(self.recorded[-1])

    def _list_distances(self) -> Sequence[float]:
        return self._distances or ()

    def _describe_model(self) -> list[str]:
        sparsity = [] if np.isnan(self.sparsity[-1]) else [f"sparsity {self.sparsity[-1]:.4g}"]
        return [*super()._describe_model(), *sparsity]


class SparseTrace(NamedTuple):
    """The trace of a run with a parameter server."""

    nonzeros: np.ndarray
    total: np.ndarray  # x_1 + ... + x_T
    final: np.ndarray
    x: np.ndarray  # empty unless histories are kept
    penalty: float
    penalise: np.ndarray


@observe.register(SparseTrace)
def _observe(trace, t, state, is_needed):
    x = state[0]
    trace.nonzeros[t] = count_nonzeros(x, trace.penalise)
    add_up(trace.final, trace.total)  # the iterate before this one; 0 at the start
    copy_to(x, trace.final)
    if trace.x.size > 0:
        copy_to(x, trace.x[t])


@measure.register(SparseTrace)
def _measure(trace, problem, row):
    row["loss"] = value(problem, trace.final)
    row["penalty"] = trace.penalty * penalised_norm(trace.final, trace.penalise)


@jit
def add_up(x, total):
    """The sum of the iterates so far."""
    for i in range(x.size):
        total[i] += x[i]


@jit(fastmath={"reassoc"})
def penalised_norm(x, penalise):
    """The sum of |x_i| over the coordinates that phi counts."""
    total = 0.0
    for i in range(x.size):
        total += abs(x[i]) * penalise[i]
    return total


@jit
def count_nonzeros(x, penalise):
    """How many of the coordinates that phi counts are not zero."""
    count = 0
    for i in range(x.size):
        count += (x[i] != 0) & penalise[i]
    return count

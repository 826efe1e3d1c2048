"""Everything that a run needs beside its method, checked; and what the loop returns."""

from __future__ import annotations

import bisect
from typing import NamedTuple

import numpy as np

from ....clock import Clock, DigitLink, Link, PeerLink
from ....protocols import Problem, Quantizer
from ..false_costs import FalseCosts
from ..ledger import accumulate
from ..transport.channels import read_quantizer
from ..transport.wire import Wire
from .controls import Controls

AnyLink = Link | PeerLink | DigitLink | Clock


class Setting(NamedTuple):
    problem: Problem
    wire: Wire
    x0: np.ndarray
    steps: int  # at most; a budget may end the run earlier
    controls: Controls
    link: AnyLink | None
    seed: int
    copies: int = 1  # the workers that one sender stands for
    ranges: np.ndarray = np.zeros((0, 0))  # see `bookkeeping.Plan`
    key_streams: tuple[np.random.Generator, ...] = ()  # the workers' and the server's; without them first keys are 0
    computing: np.ndarray | None = None  # Part III with speeds: the seconds of every node in every step
    update: tuple = ()  # Part IV: eta, lambda, and which coordinates are penalised
    has_l1: bool = False  # Part IV: the penalty is the problem's, and so a part of its loss
    may_be_silent: bool = False  # a class with a server; see `downlink`
    # What `assumptions` needs to know about the method:
    relies_on_constants: bool = False  # Part I: step sizes and ranges follow from L, mu and D
    recovers: bool = False  # later steps correct the error of a clipped message
    averages: bool = False  # Part II: every message has the same weight in the answer
    low_rate: str = ""  # Part I: the warning that the theorem's ranges need more bits

    @property
    def objective(self) -> Problem:
        """What the run minimises: the problem with its l1 penalty."""
        return self.controls.objective or self.problem

    @property
    def quantizer(self) -> Quantizer | None:
        """The first worker's quantizer."""
        return read_quantizer(self.wire.up)


class Outcome(NamedTuple):
    """A finished loop."""

    ledger: np.ndarray  # (T,)
    details: np.ndarray  # a row per step and active worker, as far as `bookkeeping.Retention` keeps them
    senders: int  # K, or 0 if no details were stored
    measurements: np.ndarray
    iterates: np.ndarray | None
    recorded: np.ndarray
    metrics: np.ndarray | None = None
    start: np.ndarray = np.zeros(0)  # x0, flat; a method may have overwritten the setting's
    first_move: float = 0.0  # see `bookkeeping.PROGRESS`, as for the next
    thinned: int = 0
    assumes_gradient: bool = False  # no gradient was counted
    false_costs: FalseCosts = FalseCosts()
    converged: bool | None = None  # whether ``tol`` was met
    traffic: np.ndarray = np.zeros((0, 2), np.int64)  # see `traffic`; on a graph, nothing is received yet

    def read(self, quantity: str) -> np.ndarray:
        """A column of the measurements."""
        return self.measurements[quantity].copy()

    def tabulate(self, column: str, steps: slice = slice(None)) -> np.ndarray:
        """The workers' "bits", "rounds" or "gradients" in these steps, a row each; `run_loop` must have kept "costs"."""
        first, last, _ = steps.indices(self.ledger.size)
        cells = self.details["cell"]  # sorted by step, which is all that the search for a step's first cell needs
        begin, end = (bisect.bisect_left(cells, step * self.senders) for step in (first, last))
        own = cells[begin:end] - first * self.senders
        # In a step without rows all workers did the same.
        common = self.ledger["bits_longest" if column == "bits" else column][steps].astype(self.details.dtype[column])
        common[own // self.senders] = 0
        table = np.repeat(common[:, None], self.senders, axis=1)
        table.put(own, self.details[column][begin:end])
        return table

    def add_up(self, column: str) -> np.ndarray:
        """A column of the ledger, cumulatively, at the recorded steps."""
        return accumulate(self.ledger[column])[self.recorded]

"""Run the server and all workers in one process, as a method of the engine, which records the run and charges it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from ...._jit.callbacks import call_back
from ....protocols import Problem
from ....protocols.findings import Finding
from ..._engine.assumptions import probe_losses, silence_findings
from ..._engine.execution import run_on_server
from ..._engine.gradients import build_counter, count
from ..._engine.ledger import SERVER, charge
from ..._engine.method import method
from ..._engine.options.setting import Setting
from ..._engine.run import Run
from ..._engine.transport.wire import Wire
from ...adaptive import finish_run
from .._links.endings import Outcome, describe_ending
from .._links.options import Options, read_mu
from .._local.evaluations import Loss
from .coordinator import Coordinator
from .worker import Worker

CUT_SHORT = "steps: the run was cut short at a higher loss than it had before; give it more rounds"


@method
class LearnedSprings(NamedTuple):
    """Each step calls `Simulation.play_round`."""

    address: int
    model: np.ndarray

    @property
    def has_long_steps(self) -> bool:
        return True

    def first(self, problem: Problem, x0: np.ndarray) -> tuple[np.ndarray]:
        return (self.model,)

    def step(self, problem: Problem, t: int, state: tuple[np.ndarray], wire: Wire) -> tuple[np.ndarray]:
        call_back(self.address)
        return state

    def _examine(self, setting: Setting, outcome: object, final: np.ndarray, is_diverged: bool) -> None:
        """Nothing: `simulate` judges the run."""


class Simulation:
    """The two ends of a link would hold equal states, so they share one."""

    def __init__(self, setting: Setting, options: Options, ends_early: bool) -> None:
        self.coordinator = Coordinator(setting.x0, options, read_mu(setting.problem, options))
        self.links = self.coordinator.links
        dim = setting.x0.size
        self.workers = [Worker(setting.problem, Loss(k, 1.0, dim), k, self.links) for k in range(options.workers)]
        self.accounts = setting.wire.accounts
        self.sizes = build_counter(setting.problem, self.accounts, np.zeros((2, 0))).sizes
        self.ends_early = ends_early
        self.earlier_best = self.links.lowest  # before the last round, which a budget discards

    def play_round(self) -> None:
        if self.links.ending is None:
            self.exchange_messages()
        self.accounts[SERVER]["is_finished"] = self.ends_early and self.links.ending is not None

    def exchange_messages(self) -> None:
        self.earlier_best = self.links.lowest
        senders = self.links.senders
        messages = []
        costs = np.empty((senders.size, 2), np.int64)
        for row, k in enumerate(senders):
            worker = self.workers[k]
            before = worker.gradients
            messages.append(worker.write_message())
            costs[row] = messages[-1].size, worker.gradients - before
        charge_round(self.accounts, senders, costs, self.sizes, self.coordinator.reply(messages).size)

    def describe_failure(self, run: Run, setting: Setting, columns: Sequence[str]) -> Finding | None:
        links = self.links
        is_whole = links.round <= run.steps
        ending = links.ending if is_whole else None
        if ending is not None or (self.ends_early and run.steps == setting.steps):
            text = describe_ending(ending, run.steps, columns)
            return None if text is None else Finding("stalled", text)
        best = links.lowest if is_whole else self.earlier_best
        final = np.asarray(run.final)
        lowest, last = probe_losses(setting.objective, [best], final)
        is_higher = np.isfinite(lowest) and not last - lowest <= self.coordinator.descent.estimate_rounding(abs(lowest))
        return Finding("stalled", CUT_SHORT) if is_higher else None


def charge_round(
    accounts: np.ndarray, senders: np.ndarray, costs: np.ndarray, sizes: np.ndarray, broadcast: int
) -> None:
    """`costs` has each sender's bits and gradients."""
    for row, k in enumerate(senders):
        charge(accounts, k, costs[row, 0])
        if costs[row, 1] > 0:
            count(accounts, k, float(costs[row, 1]))
            accounts[SERVER]["samples"] += costs[row, 1] * sizes[k]
    charge(accounts, SERVER, broadcast)


def simulate(name: str, setting: Setting, options: Options, ends_early: bool, columns: Sequence[str]) -> Run:
    """With `ends_early`, the run ends with its verdict, and `setting.steps` is only a limit."""
    simulation = Simulation(setting, options, ends_early)
    links = simulation.links
    play_round = simulation.play_round  # must live as long as its address is in use
    with silence_findings():
        code = LearnedSprings(id(play_round), links.model)
        run = run_on_server(name, code, setting, np.empty(0))
    ending = links.ending if links.round <= run.steps else None
    converged = ending is not None and ending.is_converged
    proved = (ending is not None and ending.outcome is Outcome.PROVED) if options.wants_proof else None
    return finish_run(run, simulation.describe_failure(run, setting, columns), converged=converged, proved=proved)

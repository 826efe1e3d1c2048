"""The options ``work`` and ``speeds`` for a class on a graph: every node's gradient comes from its batch of that step.

The batches and their seconds are those of `dqlab.algorithms.dsgd` with the same seed. They pay for one gradient per node
and step, so `check_work` refuses a run that has taken more.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from ...._jit._generic import given_name, plain
from ....clock import Clock, FixedBatch
from ....problems import sample_gradient, sample_gradients, workers
from ....problems.minibatches import Minibatches, PlainMinibatches, draw_minibatches, is_never_sampled
from ....problems.own import VERBS, problem
from ....protocols import Problem
from ..decentralised import rounds
from ..ledger import SERVER
from .arguments import Options
from .preparation import check_batch
from .setting import Outcome, Setting


class _Fields(NamedTuple):
    whole: Problem
    size: int  # of node 0's first batch, and at least 1; a measured clock times it
    rng: np.random.Generator
    twins: tuple
    requests: np.ndarray
    minimiser: np.ndarray
    batches: np.ndarray  # (steps, nodes)
    accounts: np.ndarray  # the run's, which know the step


@problem
class NodeBatches(_Fields, Minibatches):  # type: ignore[misc]  # the fields extend those of Minibatches
    """`Minibatches` whose size depends on the node and the step."""

    __slots__ = ()

    def worker_gradient(self, k: int, x: np.ndarray) -> np.ndarray:
        step = self.accounts[SERVER]["step"]
        size = self.batches[step, k] if step < len(self.batches) else self.size
        g = np.empty_like(x)
        sample_gradient(self.whole, k, x, size, self.rng, g)
        return g


class PlainNodeBatches(NodeBatches):
    """`NodeBatches` of a problem that is not compiled."""

    __slots__ = ()


for _verb in (*VERBS, workers, sample_gradients):
    if _verb.has(_example := NodeBatches._make([None] * len(_Fields._fields))):  # type: ignore[misc]
        _verb.register(PlainNodeBatches, compiled=False)(plain(_verb.kernel(_example)))


def read_work(options: Options) -> Options:
    """The options after a check; with `speeds`, a batch becomes the work that it stands for."""
    work = options.get("work")
    if work is None and options.get("speeds") is None:
        return options
    if options.get("mixing") is None:
        name = "speeds" if work is None else "work"
        raise ValueError(f"{name}: is for the nodes of a graph; give mixing too. With a server, give batch and a link")
    batch = options.get("batch")
    if work is not None and batch is not None:
        raise ValueError("batch: work says how many samples a node draws; give one of the two")
    if work is None and (batch is None or not check_batch(batch)):
        raise ValueError("speeds: count samples per second; give work too, a dqlab.clock.Deadline or FixedBatch")
    link = options.get("link")
    if isinstance(link, Clock) and link.compute and options.get("speeds") is not None:
        raise ValueError("compute: is for runs that compute gradients and have no speeds; leave it out of the clock")
    if work is None:
        return {**options, "work": FixedBatch(batch), "batch": None}
    return options


def apply_work(setting: Setting, work: object, speeds: object) -> Setting:
    """The setting with every node's batches, and with the seconds that they take."""
    whole = setting.problem
    wire = setting.wire
    if not Minibatches.accepts(whole):
        raise TypeError(
            f"work: {given_name(type(whole))} has no samples to draw; use a problem such as DecentralisedLogistic, "
            f"or give your class a method sample_gradient"
        )
    batches, computing = rounds(work, speeds, setting.steps, len(setting.x0), setting.seed, each=True)
    fixed = draw_minibatches(whole, max(int(batches[0, 0]), 1), setting.seed)
    cls = PlainNodeBatches if isinstance(fixed, PlainMinibatches) else NodeBatches
    fields = fixed._asdict()
    fields["rng"] = wire.samples
    seen = cls(**fields, batches=batches, accounts=wire.accounts)
    return setting._replace(problem=seen, wire=wire._replace(batches=batches), computing=computing)


def check_work(name: str, seen: NodeBatches, outcome: Outcome) -> np.ndarray:
    """Refuse gradients that the batches do not pay for. Returns where a node has rested, shape (steps, nodes)."""
    gradients = outcome.tabulate("gradients")
    batches = seen.batches[: len(gradients)]
    if batches.any() and not gradients.any():
        raise ValueError(f"work: {name} took no gradient, so it used no batch; call dqlab.problems.worker_gradient")
    if (gradients > 1).any():
        step, node = np.argwhere(gradients > 1)[0]
        counted = " Those of first count towards step 0." if step == 0 else ""
        raise ValueError(
            f"work: node {node} of {name} took {gradients[step, node]:g} gradients in step {step}, but its batch pays "
            f"for one.{counted} Keep an earlier gradient in the state, or replace work and speeds by batch and a "
            f"Clock with compute, which charges every gradient"
        )
    is_other = outcome.ledger["samples"] != (gradients * batches).sum(axis=1)
    if is_other.any() and not is_never_sampled(seen.whole):
        raise ValueError(
            f"work: in step {is_other.argmax()}, {name} took a gradient on other samples than a node's batch, which "
            f"the clock cannot charge; call dqlab.problems.worker_gradient or node_gradients"
        )
    return (gradients == 0) & (batches > 0)

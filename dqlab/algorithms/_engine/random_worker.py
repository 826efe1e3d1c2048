"""Any problem with gradients as an oracle, for the methods of Part II."""

from __future__ import annotations

import math
from typing import Any, NamedTuple

import numpy as np

from ..._support import _checks
from ...problems import LpBall, gradient, query, smoothness, value, worker_gradient, worker_smoothness
from ...problems._parts.minimiser import read_minimiser
from ...problems.oracles import Oracle
from ...problems.own import problem
from .options.arguments import count_workers
from .run import is_compiled

ROOM = 2.0  # the ball's radius over the length of the minimiser, so that the projection does not find it for the method
# Without a minimiser or mu nothing bounds the weights, so the radius is a guess: this many first gradient steps. On four
# standardised tables the minimiser was 3 to 11 steps away, and a ball that was too large did less harm than a small one.
REACH = 30.0


class _Fields(NamedTuple):
    whole: Any
    holders: int
    p: float
    bound: float
    domain: LpBall
    minimum: float
    minimiser: np.ndarray


@problem
class RandomWorker(Oracle, _Fields):
    """In every step one worker, drawn uniformly, answers with its exact gradient."""

    __slots__ = ()

    def value(self, x):
        return value(self.whole, x)

    def query(self, x, rng):
        return worker_gradient(self.whole, rng.integers(0, self.holders), x)


def replay_senders(oracle: RandomWorker, rng: np.random.Generator, steps: int) -> np.ndarray:
    """The workers that have answered the first queries, which drew from a generator in the state of `rng`."""
    return rng.integers(0, oracle.holders, steps)


class PlainRandomWorker(RandomWorker):
    """`RandomWorker` of a problem that is not compiled."""

    __slots__ = ()


value.register(PlainRandomWorker, compiled=False)(RandomWorker.value)
query.register(PlainRandomWorker, compiled=False)(RandomWorker.query)


def choose_radius(whole: Any, x0: Any) -> float:
    """The radius of a ball around 0 that holds the start and, if anything bounds it, the minimiser."""
    minimiser = read_minimiser(whole)
    mu = getattr(whole, "mu", None) or 0.0
    if minimiser.size:
        radius = ROOM * np.linalg.norm(minimiser)
    elif mu > 0:
        radius = np.linalg.norm(gradient(whole, np.zeros(whole.dim))) / mu
    else:
        radius = REACH * np.linalg.norm(gradient(whole, np.zeros(whole.dim))) / smoothness(whole)
    return float(max(radius, 0.0 if x0 is None else ROOM * np.linalg.norm(x0))) or 1.0


def build_oracle(whole: Any, radius: object) -> RandomWorker:
    """The oracle on the Euclidean ball of this radius, where smoothness bounds every worker's gradient."""
    length = float(_checks.positive(radius, "radius"))
    count = count_workers(whole)
    origin = np.zeros(whole.dim)
    slopes = np.array([np.linalg.norm(worker_gradient(whole, k, origin)) for k in range(count)])
    bound = float((slopes + length * worker_smoothness(whole)).max())
    minimiser = read_minimiser(whole)
    if np.linalg.norm(minimiser) > length:
        minimiser = np.empty(0)
    minimum = float(value(whole, minimiser)) if minimiser.size else math.nan
    cls = RandomWorker if is_compiled(whole, ()) else PlainRandomWorker
    return cls(whole, count, 2.0, bound, LpBall(2.0, length, whole.dim), minimum, minimiser)

"""One dynamic range per coordinate, for a quantizer that sends its coordinates in turns.

`InTurns` sends s of n coordinates per step. Unless s divides n, the coordinates of a message have waited for different
numbers of steps, and a common range must fit the one that has waited longest: the factor is K**(-1 / ceil(n / s)). With
a range for each it is K**(-s / n) = 2**-R. `dqlab.theory.lin.own_norm` has the theorem and its proof.
"""

import dataclasses
from typing import Any, NamedTuple

import numpy as np

from .._jit._generic import jit
from ..quantizers import InTurns
from ._engine.execution import execute
from ._engine.method import first, method, step, transmit
from ._engine.run import Run, norm
from .ranges import LARGEST, LEAST


class ScaledWire(NamedTuple):
    """A wire that divides every coordinate by its range before quantization, and multiplies by it afterwards."""

    wire: Any
    ranges: np.ndarray


@transmit.register(ScaledWire)
@jit(forceinline=True, inner=True)
def _transmit(scaled: ScaledWire, t: int, u: Any, worker: int, scale: float, via: None) -> Any:
    q = transmit(scaled.wire, t, u / scaled.ranges, worker, scale)
    scaled.wire.accounts[worker]["norm"] = norm(u)
    return q * scaled.ranges


@method
class CoordinateRanges(NamedTuple):
    """A method that sends u_t = g_t - ratio_t e_{t-1}, with the recursion of the ranges that both ends run."""

    inner: Any
    levels: int
    sent: int
    path: np.ndarray  # bounds on |g_t|
    ratios: np.ndarray  # eta_{t-1} / eta_t
    largest: np.ndarray  # output: the largest range of every step

    def first(self, problem: Any, x0: Any) -> Any:
        return first(self.inner, problem, x0) + (np.zeros_like(x0),)

    def step(self, problem: Any, t: int, state: Any, wire: Any) -> Any:
        ranges = self.path[t] + self.ratios[t] * state[-1]
        self.largest[t] = ranges.max()
        after = step(self.inner, problem, t, state[:-1], ScaledWire(wire, ranges))
        _shrink_sent_ranges(ranges, t, self.sent, self.levels)
        return after + (ranges,)


@jit(forceinline=True)
def _shrink_sent_ranges(ranges: np.ndarray, t: int, sent: int, levels: int) -> None:
    """Divide the ranges of the coordinates sent in step t by `levels`; compiled even if the problem is plain Python."""
    for position in range(t * sent, (t + 1) * sent):
        ranges[position % ranges.size] /= levels


def needs_coordinate_ranges(quantizer: Any) -> bool:
    """Whether a common range loses rate. Otherwise `own_norm_ranges` gives the same messages, and is faster.

    >>> needs_coordinate_ranges(InTurns(0.5, 100)), needs_coordinate_ranges(InTurns(0.75, 100))
    (False, True)
    """
    return isinstance(quantizer, InTurns) and quantizer.dim % quantizer.sent != 0


def execute_by_coordinate(
    function: Any, inner: Any, problem: Any, quantizer: Any, path: np.ndarray, stepsizes: np.ndarray, **options: Any
) -> Run:
    """`execute` with one range per coordinate, for gradients bounded by `path`; ``run.ranges`` has the largest."""
    steps = stepsizes.size
    path = np.fmax(np.fmin(path[:steps], LARGEST), LEAST)
    ratios = np.concatenate([[0.0], stepsizes[:-1] / stepsizes[1:]])
    outer = CoordinateRanges(inner, quantizer.levels, quantizer.sent, path, ratios, np.zeros(steps))
    run = execute(function, outer, problem, quantizer, np.ones(steps), **options)
    momentum = getattr(inner, "momentum", 0.0)
    stepsize = inner.stepsize[: run.steps] if np.ndim(inner.stepsize) else inner.stepsize
    return dataclasses.replace(run, ranges=outer.largest[: run.steps], stepsize=stepsize, momentum=momentum)._remember(
        problem
    )

"""The ranges of a class by a rule, as `dqlab.algorithms.dq_gd` takes them: ``"theory"``, or a function."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from ....protocols import Method, Problem, Quantizer
from ...ranges import theorem_ranges
from ..run import curvatures, start
from .arguments import Options
from .preparation import is_word


def is_rule(ranges: object) -> bool:
    """Whether ranges follow from the number of steps, which then has to be known before the run."""
    return callable(ranges) or is_word(ranges, "theory")


def plan_ranges(
    method: Method, problem: Problem, quantizers: Sequence[Quantizer], steps: int, options: Options
) -> object:
    """The option ``ranges``; a rule gives a column per worker."""
    given = options.get("ranges")
    if not is_rule(given):
        if isinstance(given, str):
            raise ValueError(f"ranges: expected numbers, a function or 'theory', got {given!r}")
        if options.get("D") is not None:
            raise TypeError("D: is for ranges that a rule plans; leave it out, or give ranges='theory'")
        return given
    if options.get("mixing") is not None:
        raise ValueError("ranges: a rule plans them for a run with a server; on a graph give them as numbers")
    rule = given if callable(given) else theorem_ranges
    _, _, D = start(problem, None, steps, options.get("x0"), options.get("D"), rule)
    stepsize = options.get("stepsize", getattr(method, "stepsize", 2 / sum(curvatures(problem))))
    if np.shape(stepsize) not in ((), (steps,)):
        raise ValueError(f"stepsize: a rule for ranges needs a number, or one for each of {steps} steps")
    stepsizes = np.full(steps, stepsize, np.float64)
    distinct = {id(quantizer): quantizer for quantizer in quantizers}
    planned = {key: rule(problem, quantizer, D, stepsizes) for key, quantizer in distinct.items()}
    return np.column_stack([planned[id(quantizer)] for quantizer in quantizers])

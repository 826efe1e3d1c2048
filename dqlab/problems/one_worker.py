"""A problem without workers, for the methods that need some."""

from typing import Any

import numpy as np

from .._jit._generic import plain
from .decentralised import workers
from .decentralised_logistic import DecentralisedLogistic
from .logistic import Logistic, read_rows
from .mean import MeanOfProblems
from .verbs import gradient


def is_held_by_one(problem: Any) -> bool:
    """Whether this is a problem with a gradient and at most one worker."""
    return bool(gradient.has(problem) and plain(workers.kernel(problem))(problem) == 1)


def ensure_workers(problem: Any) -> Any:
    """The same objective, held by one worker; anything that has workers, or has no gradient, is returned as it is."""
    if hasattr(problem, "nodes") or not is_held_by_one(problem):
        return problem
    if type(problem) is not Logistic:  # it has no rows to draw, or is a subclass, which may have another loss
        return MeanOfProblems([problem])
    return deal_logistic(read_rows(problem), problem.y, [problem.y.size], problem.ridge, problem.minimiser)


def deal_logistic(
    A: Any, y: np.ndarray, sizes: list[int], ridge: float, minimiser: np.ndarray
) -> DecentralisedLogistic:
    """Logistic regression whose minimiser is known, with so many consecutive rows on each worker."""
    held = DecentralisedLogistic.from_data(A, y, len(sizes), strength=0, sizes=sizes)  # 0 skips the solver
    return held._replace(strength=ridge, minimiser=minimiser, L=held.L + ridge)

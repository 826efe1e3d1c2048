"""A run takes a problem with an l1 penalty apart: the method sees the smooth part, and the penalty through `prox`."""

from __future__ import annotations

from typing import TYPE_CHECKING

import numpy as np

from .._support import _checks
from ..problems._parts.minimiser import read_minimiser
from ..problems.minibatches import Minibatches
from ..problems.regularised import WithL1, find_minimiser
from ..protocols import Problem
from ._engine.traits import read_traits

if TYPE_CHECKING:
    from ._engine.options.controls import Controls

TWICE = "penalty: the problem has an l1 penalty already; leave this one out"


def require_proximal(method: object, title: str) -> None:
    """Refuse an l1 penalty for a method that would ignore it."""
    if not read_traits(method).proximal:
        raise TypeError(
            f"problem: has an l1 penalty, and {title} has no proximal step. Choose 'QRDA', 'QCMD', 'EF21', 'DIANA', 'SGD' "
            "or 'ADMM adaptive'. A class of your own calls dq.problems.prox(problem, x, stepsize), and declares "
            "@dq.method(traits=dq.algorithms.Traits(proximal=True))"
        )


def has_penalty_field(cls: type) -> bool:
    """Whether a field ``penalty`` weighs an l1 penalty. In a class without a proximal step the name may mean anything."""
    return "penalty" in getattr(cls, "_fields", ()) and any(read_traits(base).proximal for base in cls.__mro__)


def find_smooth(problem: Problem) -> Problem:
    """The problem without its l1 penalty."""
    return problem.smooth if isinstance(problem, WithL1) else problem


def open_l1(problem: Problem, penalty: object, controls: Controls) -> tuple[Problem, Controls]:
    """The smooth part, and the controls with the whole objective. ``penalty=`` becomes such an objective here."""
    weight = _checks.positive(penalty, "penalty", zero=True)
    if isinstance(problem, WithL1):
        problem, controls = problem.smooth, controls._replace(objective=problem)
    if not weight:
        return problem, controls
    if controls.objective is not None:
        raise TypeError(TWICE)
    smooth = problem.whole if isinstance(problem, Minibatches) else problem
    l1 = np.full(problem.dim, float(weight))
    is_wanted = controls.diagnoses and read_minimiser(smooth).size
    minimiser = find_minimiser(smooth, l1) if is_wanted else np.empty(0)
    return problem, controls._replace(objective=WithL1(smooth, l1, minimiser))

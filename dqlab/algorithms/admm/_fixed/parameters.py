"""The defaults of ADMM that need the workers' constants: the theorem's rho, and the local gradient steps."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import cast

from ....problems.minibatches import Minibatches
from ....protocols import Problem
from ..._engine.run import refuse_flat_regression
from ..._engine.transport.exact import DOUBLE
from ...constants import Constants
from ...stepsizes import is_theory

# At the theorem's step size the local problem has the condition number sqrt(kappa), so this many steps per
# sqrt(kappa) shrink its error by exp(-6). With a third as many, logistic regression could need over twice the rounds.
STEPS_PER_ROOT = 3
MOST_LOCAL_STEPS = 1000  # by default; unscaled columns would ask for millions


def has_batch(problem: Problem) -> bool:
    return isinstance(problem, Minibatches) and problem.size > 0


def read_constants(problem: Problem) -> Constants:
    """The constants of the problem as a run sees it, perhaps through minibatches."""
    return Constants(problem.whole if isinstance(problem, Minibatches) else problem, None, DOUBLE)


def choose_parameters(constants: Constants, given: Mapping[str, object], factor: float = 1.0) -> dict[str, float]:
    """Numbers for those of `stepsize`, `local_steps` and `local_stepsize` that are given as "theory".

    The step size is `factor` times that of the theorem.
    """
    missing = [name for name in ("stepsize", "local_steps", "local_stepsize") if is_theory(given.get(name))]
    if not missing:
        return {}
    remedy = f"give {'numbers' if missing[1:] else 'a number'} for {' and '.join(missing)}"
    try:
        L = constants.local_L_max
    except ValueError as error:
        raise ValueError(f"{error}; or {remedy}") from None
    mu = constants.mu_min
    if not mu > 0 and missing != ["local_stepsize"]:
        refuse_flat_regression(constants.problem, "the theorem of ADMM", remedy)
        raise ValueError(
            f"problem: the defaults of ADMM need every worker's function to be strongly convex; add an l2 penalty, "
            f"declare mu > 0, or {remedy}"
        )
    chosen: dict[str, float] = {}
    if "stepsize" in missing:
        chosen["stepsize"] = factor / math.sqrt(mu * L)
    if "local_steps" in missing:
        chosen["local_steps"] = min(round(STEPS_PER_ROOT * math.sqrt(L / mu)), MOST_LOCAL_STEPS)
    if "local_stepsize" in missing:
        stepsize = cast(float, chosen.get("stepsize", given["stepsize"]))
        chosen["local_stepsize"] = 2 / (L + mu + 2 / stepsize)
    return chosen

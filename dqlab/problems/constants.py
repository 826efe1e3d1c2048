"""What theorems ask of an objective: its convexity, and its own and its workers' smoothness constants."""

import itertools
from collections.abc import Iterable
from typing import Any, cast

import numpy as np

from .._jit._generic import given_name, plain
from .._support._guesses.calls import explain_errors
from ..protocols import Problem
from ._parts.hypotheses import check_convexity
from ._parts.spectral import compute_squared_norm
from .decentralised import workers
from .decentralised_logistic import DecentralisedLogistic, bound_samples
from .decentralised_quadratics import DecentralisedQuadratics
from .decentralised_robust import DecentralisedRobust
from .intercept_logistic import InterceptLogistic
from .least_squares import LeastSquares, SparseLeastSquares, stack_rows
from .logistic import Logistic, read_rows
from .mean import MeanOfProblems
from .nonconvex_logistic import PENALTY_CURVATURE, NonconvexLogistic
from .penalty import Penalty
from .verbs import gradient

CURVATURES = {DecentralisedLogistic: 0.25, DecentralisedRobust: 2.0}  # the largest |second derivative| of each loss


@explain_errors
def smoothness(problem: Any) -> float:
    """The smoothness constant of f itself: a Lipschitz constant of its gradient.

    In the classes with several workers, ``problem.L`` also bounds every worker or every sample, and can be much larger;
    ``LeastSquares(X, y, workers=...)`` and ``Logistic(X, y, workers=...)`` keep the constant of f.
    An l1 penalty is left out.

    Parameters
    ----------
    problem : problem

    Returns
    -------
    float
        For logistic regression on m rows A, dense or sparse, lambda_max(A^T A) / (4 m) + strength; for robust
        regression 2 lambda_max(A^T A) / m; for quadratics the largest eigenvalue of the Hessian. ``problem.L`` where
        nothing better is known.

    Raises
    ------
    ValueError
        If the constant is unknown.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> X, y = np.diag([4.0, 2.0, 2.0, 2.0]), [1, -1, 1, -1]
    >>> problem = dq.problems.DecentralisedLogistic.from_data(X, y, nodes=2, strength=0.5)
    >>> dq.problems.smoothness(problem), problem.L
    (1.5, 4.5)
    """
    problem = _drop_l1(problem)
    if curvature := _find_curvature(problem):
        return curvature * compute_squared_norm(problem.rows.matrix()) / problem.y.size + problem.strength
    if isinstance(problem, NonconvexLogistic):
        return smoothness(problem.unpenalised) + PENALTY_CURVATURE * problem.strength
    if isinstance(problem, InterceptLogistic):
        return smoothness(problem.unpenalised) + problem.ridge
    if isinstance(problem, Logistic):
        return compute_squared_norm(read_rows(problem)) / (4 * problem.y.size) + problem.ridge
    if isinstance(problem, DecentralisedQuadratics):
        return float(problem.mean_curvatures.max())
    if isinstance(problem, MeanOfProblems):
        if type(problem.problems[0]) is SparseLeastSquares:
            return compute_squared_norm(stack_rows(problem.problems)[0]) / problem.workers
        exact = type(problem.problems[0]) is LeastSquares
        return float(problem.tightened().L if exact else worker_smoothness(problem).mean())
    for name in ("L", "worker_L"):
        if (known := _read_constants(problem, name)) is not None:
            return float(known.mean())
    raise ValueError(
        f"L: the smoothness constant of this {given_name(type(problem))} is unknown; give L=... to from_functions, "
        "or give the class a field L"
    )


@explain_errors
def worker_smoothness(problem: Any) -> np.ndarray:
    """The smoothness constants L_k of the functions whose gradients `worker_gradient` returns.

    With weights or an uneven split they include the factor by which a worker's function is scaled.

    Parameters
    ----------
    problem : problem

    Returns
    -------
    array, shape (workers,)

    Raises
    ------
    ValueError
        If the constants are unknown. The constant of f does not bound those of its workers.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> X, y = np.diag([4.0, 2.0, 2.0, 2.0]), [1, -1, 1, -1]
    >>> problem = dq.problems.DecentralisedLogistic.from_data(X, y, nodes=2, strength=0.5)
    >>> constants = dq.problems.worker_smoothness(problem)
    >>> constants
    array([2.5, 1. ])
    >>> round(float(np.sqrt(np.mean(constants**2))), 3)  # the quadratic mean, which EF21's step size depends on
    1.904
    """
    problem = _drop_l1(problem)
    if curvature := _find_curvature(problem):
        A, rows = problem.rows.matrix(), problem.y.size
        starts = problem.starts if hasattr(problem, "starts") else range(0, rows + 1, problem.samples)
        norms = np.array([compute_squared_norm(A[first:last]) for first, last in itertools.pairwise(starts)])
        return curvature * norms * problem.nodes / rows + problem.strength
    if isinstance(problem, NonconvexLogistic):
        return worker_smoothness(problem.unpenalised) + PENALTY_CURVATURE * problem.strength
    if isinstance(problem, InterceptLogistic):
        return worker_smoothness(problem.unpenalised) + problem.ridge
    if isinstance(problem, DecentralisedQuadratics):
        return problem.curvatures.max(axis=1)
    if isinstance(problem, MeanOfProblems):
        return np.array([smoothness(part) for part in problem.problems])
    count = int(plain(workers.kernel(problem))(problem))
    if count == 1:
        return np.array([smoothness(problem)])
    known = _read_constants(problem, "worker_L")
    if known is None or known.shape != (count,):
        raise ValueError(
            f"L: the smoothness constants of the {count} workers of this {given_name(type(problem))} are unknown; give "
            "L as a list with one number per worker to from_functions, or give the class such an array worker_L"
        )
    return known


def find_sample_smoothness(problem: Problem) -> float:
    """Return a smoothness constant of every single sample's loss; 0 if the problem has none."""
    if isinstance(problem, InterceptLogistic):
        return bound_samples(problem.unpenalised) + problem.ridge
    declared = float(getattr(problem, "L", 0.0))
    return max(declared, bound_samples(problem)) if isinstance(problem, DecentralisedLogistic) else declared


def find_convexity(problem: Problem) -> str:
    """Return the hypothesis that theorems may assume: "nonconvex", "convex", "PL" or "strongly convex".

    It is the problem's attribute `convexity`. Without one it is "strongly convex" if mu > 0, and otherwise "nonconvex".
    """
    mu = getattr(problem, "mu", None) or 0.0
    declared = getattr(problem, "convexity", None)
    if declared is not None:
        return check_convexity(declared, mu)
    if isinstance(problem, MeanOfProblems):
        return _combine_convexities(problem.problems, mu)
    if isinstance(problem, Penalty):
        return _combine_convexities([cast(Problem, problem.problem)], mu)
    if mu > 0:
        return "strongly convex"
    return "convex" if type(problem) in (LeastSquares, SparseLeastSquares, Logistic) else "nonconvex"


def _combine_convexities(terms: Iterable[Problem], mu: float) -> str:
    """Return the hypothesis of a sum. Convexity carries over from its terms; the PL condition does not."""
    if {find_convexity(term) for term in terms} & {"nonconvex", "PL"}:
        return "nonconvex"
    return "strongly convex" if mu > 0 else "convex"


def _drop_l1(problem: Any) -> Any:
    return problem if gradient.has(problem) else getattr(problem, "smooth", problem)


def _find_curvature(problem: Any) -> float | None:
    return next((curvature for cls, curvature in CURVATURES.items() if isinstance(problem, cls)), None)


def _read_constants(problem: Any, name: str) -> np.ndarray | None:
    """Return an attribute as an array, or None if it is absent, None, empty or not finite."""
    constants = np.array(getattr(problem, name, None), np.float64)
    return constants if constants.size and np.isfinite(constants).all() else None

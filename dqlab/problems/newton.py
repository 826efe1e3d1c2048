"""Newton's method for the minimisers that no formula gives."""

from collections.abc import Callable
from typing import TYPE_CHECKING

import numpy as np

from .. import _checks
from ..protocols import Vector

if TYPE_CHECKING:
    from scipy.sparse.linalg import LinearOperator

SETTLED = 1e-8  # once the gradient is by this factor smaller than at the start, only rounding stops it from shrinking
CERTIFIED = 1e-8  # how far from the minimiser the point found may be, by |gradient| / mu, over 1 + |x|
CONVERGED = 1e-7  # the length of a Newton step, over 1 + |x|, that is not worth taking
REFINEMENTS = 100
SHORTEST = 1e-12  # fraction of a Newton step


def newton(slope, x, hessian=None):
    """The zero of the gradient `slope` of a strongly convex function: damped Newton steps from x, until the gradient stops shrinking.

    ``hessian(x)`` is a matrix or a LinearOperator; without it, products with it are differences of gradients.

    Examples
    --------
    >>> import numpy as np
    >>> from dqlab.problems.newton import newton
    >>> newton(lambda x: x**3 + x - 2.0, np.array([3.0])).round(9).tolist()
    [1.0]
    """
    from scipy.sparse.linalg import cg

    g = slope(x)
    # The steps that differences of gradients give are rougher: shorter ones may help to the end.
    settled = SETTLED * np.linalg.norm(g) if hessian else 0.0
    for _ in range(100):
        H = hessian(x) if hessian else _differences(slope, x)
        if isinstance(H, np.ndarray):
            direction = np.linalg.solve(H, g)
        else:
            direction = cg(H, g, rtol=1e-12 if hessian else 1e-6, maxiter=10 * x.size)[0]
        share = 1.0
        while np.linalg.norm(slope(x - share * direction)) >= np.linalg.norm(g):
            share /= 2
            if np.linalg.norm(g) <= settled or share <= 1e-6:
                return x
        x = x - share * direction
        g = slope(x)
    return x


def refine_minimiser(
    slope: Callable[[Vector], Vector], x: Vector, mu: float, hessian: "Callable[[Vector], np.ndarray | LinearOperator]"
) -> Vector:
    """Continue from the result of `newton` until the Newton step vanishes, or warn. An accurate x is returned as it is.

    On unscaled columns a good step can lengthen the gradient, which stops `newton`. These steps only have to lower f.
    """
    from scipy.sparse.linalg import cg

    for _ in range(REFINEMENTS):
        g = slope(x)
        size = 1 + np.linalg.norm(x)
        if np.linalg.norm(g) <= CERTIFIED * mu * size:
            return x
        H = hessian(x)
        step = np.linalg.solve(H, g) if isinstance(H, np.ndarray) else cg(H, g, rtol=1e-12)[0]
        if np.linalg.norm(step) <= CONVERGED * size:
            return x
        fraction = 1.0
        # By convexity, the slopes at the middle and at the end of a step bound the change of f.
        while fraction > SHORTEST and (slope(x - fraction / 2 * step) + slope(x - fraction * step)) @ step < 0:
            fraction /= 2
        x = x - fraction * step
    _checks.warn(
        "minimiser: Newton's method has not converged, so distances and gaps may be wrong; "
        "standardise the columns, or raise the penalty"
    )
    return x


def _differences(slope, x):
    """The Hessian at x as an operator, by differences of gradients."""
    from scipy.sparse.linalg import LinearOperator

    reach = 1e-6 * (1 + np.linalg.norm(x))

    def product(v):
        step = reach / max(float(np.linalg.norm(v)), 1e-300)
        return (slope(x + step * v) - slope(x - step * v)) / (2 * step)

    return LinearOperator((x.size, x.size), matvec=product)


def certified(x, slope, mu, remedy):
    """x, unless strong convexity says that it may be far from the minimiser; `slope` is the gradient there."""
    distance = np.linalg.norm(slope) / mu
    if not distance <= CERTIFIED * (1 + np.linalg.norm(x)):
        raise RuntimeError(f"minimiser: no certificate, |gradient| / mu = {distance:.1e}; give {remedy}")
    return x

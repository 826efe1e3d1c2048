"""Newton's method for the minimisers that no formula gives."""

import numpy as np

CERTIFIED = 1e-8  # how far from the minimiser the point found may be, by |gradient| / mu, over 1 + |x|
STANDARDISE = "standardise the columns (standardise = true in an experiment file)"


def newton(slope, x):
    """The zero of the gradient `slope` of a strongly convex function: damped Newton steps from x, until the gradient stops shrinking.

    Products with the Hessian are differences of gradients.

    Examples
    --------
    >>> import numpy as np
    >>> from dqlab.problems._parts.newton import newton
    >>> newton(lambda x: x**3 + x - 2.0, np.array([3.0])).round(9).tolist()
    [1.0]
    """
    from scipy.sparse.linalg import cg

    g = slope(x)
    for _ in range(100):
        direction = cg(_differences(slope, x), g, rtol=1e-6, maxiter=10 * g.size)[0]
        share = 1.0
        while np.linalg.norm(following := slope(x - share * direction)) >= np.linalg.norm(g):
            share /= 2
            if not g.any() or share <= 1e-6:
                return x
        x = x - share * direction
        g = following
        if not g.any():
            break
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
        raise ValueError(
            f"minimiser: no certificate, |gradient| / mu = {distance:.1e}; {STANDARDISE}, or give {remedy}"
        )
    return x

"""What every problem does, value and gradient, and what an oracle does instead of the latter. A problem also has dim, L, mu, kappa and minimiser."""

import numpy as np

from .._jit._generic import generic
from .._jit.constructors import replace_or_override
from .._support import _checks
from ..streams.fresh import draw_generator


@generic
def gradient(problem, x):
    """The gradient of f at x, shape (dim,).

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.LeastSquares.from_data([[1.0, 0.0], [0.0, 2.0]], [1.0, 2.0])
    >>> dq.problems.gradient(problem, [0.0, 0.0])
    array([-1., -4.])
    """
    if not gradient.has(problem) and hasattr(type(problem), "smooth"):
        refuse_gradient()
    return gradient.kernel(problem)(problem, point(problem, x))


def refuse_gradient():
    raise TypeError("problem: has an l1 penalty, and so no gradient; problem.smooth is the objective without it")


@generic
def value(problem, x):
    """Evaluate the objective f at x, as a float.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.LeastSquares.from_data([[1.0, 0.0], [0.0, 2.0]], [1.0, 2.0])
    >>> dq.problems.value(problem, [0.0, 0.0])
    2.5
    """
    return float(value.kernel(problem)(problem, point(problem, x)))


@generic
def query(oracle, x, rng=None):
    """One random subgradient of the oracle's function at x: E[g | x] is a subgradient, equation (1) of Mayekar and Tyagi.

    `rng` is the oracle's randomness, a numpy.random.Generator; without it every call draws afresh.
    To write an oracle, see `dqlab.problem`.

    Examples
    --------
    >>> import dqlab as dq
    >>> oracle = dq.problems.AbsoluteRegression.from_data([[1.0, -0.5]], [3.0], p=2, radius=1.0)
    >>> dq.problems.query(oracle, [0.0, 0.0]).tolist()
    [-1.0, 0.5]
    """
    if not query.has(oracle):
        raise TypeError(
            f"oracle: {type(oracle).__name__} has no method query(self, x, rng); help(dq.problem) shows how to write one"
        )
    rng = draw_generator() if rng is None else _checks.generator(rng, "rng")
    return query.kernel(oracle)(oracle, point(oracle, x), rng)


def point(problem, x):
    """`x` as a point at which kernels can be asked."""
    return _checks.vector(x, "x", problem.dim).astype(np.float64, copy=False)


class Problem:
    """What problems and oracles share: a copy has the same fields, whatever the constructor takes."""

    columns = ()  # the names of the weights, if the data had any; see columns.py

    def __setattr__(self, name, value):
        if type(self).__module__.startswith("dqlab."):
            raise AttributeError(f"{name}: a problem cannot be changed; make a new one")
        super().__setattr__(name, value)

    def __reduce__(self):
        notes = read_notes(self)
        return type(self)._make, (tuple(self),), *([notes] if notes else [])

    def _replace(self, /, **changes):
        """A copy with other fields. It keeps the names of the weights, and its origin if the objective is the same."""
        copy = replace_or_override(self, **changes)
        notes = read_notes(self)
        if not changes.keys() <= {"L", "mu", "minimiser"}:
            notes.pop("_origin", None)
        if notes and copy.dim == self.dim:
            vars(copy).update(notes)
        return copy

    __replace__ = _replace


def read_notes(problem: Problem) -> dict[str, object]:
    """What a problem knows beside its fields; see columns.py and origin.py."""
    return {name: note for name, note in vars(problem).items() if name in ("columns", "_origin")}


class Smooth(Problem):
    """What smooth problems share: the condition number, and a check of everything that they claim to know."""

    __slots__ = ()
    quadratic = False  # what holds for heavy ball holds on quadratics only

    @property
    def kappa(self):
        """Condition number L / mu, equation (16) of Lin et al."""
        return self.L / self.mu if self.mu else np.inf

    @property
    def dim(self):
        """Dimension n."""
        return self.minimiser.size

    def certify(self, rng, pairs=200):
        """Measure what the problem claims: the minimiser, L and mu.

        A dictionary: ``gradient_at_minimiser`` (relative to L times the distance scale), and the least and the greatest value of
        <g(v) - g(w), v - w> / |v - w|^2 over random pairs of points, which must lie in [mu, L].
        """
        x = self.minimiser
        size = 1.0 + np.linalg.norm(x)
        curvature = []
        for _ in range(pairs):
            v, w = (x + size * rng.standard_normal(x.size) for _ in range(2))
            slope = gradient(self, v) - gradient(self, w)
            curvature.append(float(slope @ (v - w) / ((v - w) @ (v - w))))
        return {
            "gradient_at_minimiser": float(np.linalg.norm(gradient(self, x)) / (self.L * size)),
            "least_curvature": min(curvature),
            "greatest_curvature": max(curvature),
        }

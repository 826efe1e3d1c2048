"""What a problem from ``LeastSquares(X, y, ...)`` or ``Logistic(X, y, ...)`` remembers of that call.

Like the names of the columns, it is an attribute and no field, so it changes neither the class of a problem nor its
compiled code. The l1 penalty is not part of it, since `WithL1` has that.
"""

from typing import NamedTuple


class Origin(NamedTuple):
    rows: int
    ridge: float  # on every weight but the intercept
    intercept: bool  # whether the last weight is one
    is_sum: bool  # whether the loss is the sum over the rows, or else their mean


def read_origin(problem: object) -> Origin | None:
    """None for a problem that was made in another way."""
    origin = getattr(getattr(problem, "smooth", problem), "_origin", None)
    return origin if isinstance(origin, Origin) else None

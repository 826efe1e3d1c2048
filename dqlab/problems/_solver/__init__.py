"""The minimiser of a least-squares or logistic regression, with any ridge and l1 penalty, in any units.

- `losses` has a row's loss and its derivatives, and the `Regression` that the other files work on.
- `units` centres and scales the columns, so that their units and means cannot matter.
- `systems` solves Newton's equations, and decides whether columns are independent.
- `search` takes Newton's steps on the nonzero weights, and changes that set until it is optimal.

Nothing here is compiled, and sparse data stay sparse.
"""

from __future__ import annotations

import numpy as np

from .losses import LOGISTIC, Regression
from .search import Search
from .systems import NoMinimiser, are_independent, find_null_space, is_factored, sum_squares
from .units import standardise

FLAT = 1e-10  # a row whose loss curves less is fitted exactly, and no longer determines any weight
FAINT = 1e-10  # of a column's squared length: a ridge that hardly moves the predictions


@np.errstate(all="ignore")  # a trial step may overflow, and is then rejected
def solve_regression(regression: Regression, l1: np.ndarray | None = None) -> np.ndarray:
    """The minimiser, or an empty array.

    It is empty if unpenalised columns are dependent up to their rounding or separate the classes, and if Newton's
    method does not converge. If an l1 penalty leaves several minimisers, this is one of them.
    """
    l1 = np.zeros(regression.ridge.size) if l1 is None else l1
    scaled, units = standardise(regression, l1)
    free = np.flatnonzero((regression.ridge == 0) & (l1 == 0))
    columns = scaled.A[:, free]
    search = Search(scaled, units.scale_l1(l1))
    try:
        if not are_independent(columns, units.offsets[free]):
            return np.empty(0)
        search.minimise(free)  # a penalty bounds the other weights, so only these can grow without limit
        if regression.loss is LOGISTIC:
            is_curved = LOGISTIC.curvature(search.scores, scaled.y) > FLAT
            if not is_curved.all() and not are_independent(columns[is_curved], units.offsets[free]):
                return np.empty(0)
        if free.size == l1.size:
            return units.restore(search.x)
        return units.restore(minimise_penalised(search, units.offsets))
    except NoMinimiser:
        return np.empty(0)


def minimise_penalised(search: Search, offsets: np.ndarray) -> np.ndarray:
    """Among long dependent columns, rounding hides the ridge from Newton's method, so their weights are shared later."""
    _, A, _, weights, ridge = search.regression
    indices = np.arange(ridge.size)
    faint = np.flatnonzero((ridge <= FAINT * sum_squares(A, weights)) & (search.l1 == 0))
    if not ridge[faint].any() or not is_factored(A[:, faint]):
        search.minimise(indices)
        return search.x
    dependent, null = find_null_space(A[:, faint], offsets[faint])
    search.minimise(np.setdiff1d(indices, faint[dependent]))
    roots = np.sqrt(ridge[faint])
    null /= np.linalg.norm(roots[:, None] * null, axis=0)
    search.x[faint] -= null @ np.linalg.lstsq(roots[:, None] * null, roots * search.x[faint])[0]
    return search.x

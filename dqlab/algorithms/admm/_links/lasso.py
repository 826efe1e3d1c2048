"""Newton's step with an l1 penalty: a small lasso, which sets exact zeros.

Sweeps over the coordinates choose the signs, and Newton's steps the values. Sweeps alone would stall on raw columns.
"""

from __future__ import annotations

import numpy as np

from ...._jit._arrays import add_scaled
from ...._jit._generic import jit
from ...proximal_steps import shrink
from .exact import solve_in_place

MOST_SWEEPS = 100  # a few suffice, unless rounding flips a sign back and forth


@jit
def solve_lasso(hessian: np.ndarray, slope: np.ndarray, x: np.ndarray, penalties: np.ndarray) -> np.ndarray:
    """The y that minimises slope . (y - x) + (y - x)' hessian (y - x) / 2 + penalties . |y|.

    The Hessian's lower triangle is copied to its upper one.
    """
    for j in range(x.size):
        for i in range(j):
            hessian[i, j] = hessian[j, i]
    y = x.copy()
    gradient = slope.copy()  # of the smooth part, at y
    for sweep in range(MOST_SWEEPS):
        has_new_sign = False
        for i in range(y.size):
            entry = shrink(y[i] - gradient[i] / hessian[i, i], penalties[i] / hessian[i, i])
            has_new_sign |= penalties[i] > 0 and np.sign(entry) != np.sign(y[i])
            set_entry(hessian, i, entry, y, gradient)
        if sweep > 0 and not has_new_sign:
            break
        for _ in range(y.size + 1):
            if step_on_support(hessian, penalties, y, gradient):
                break
    return y


@jit
def set_entry(hessian: np.ndarray, i: int, entry: float, y: np.ndarray, gradient: np.ndarray) -> None:
    add_scaled(entry - y[i], hessian[i], gradient)
    y[i] = entry


@jit
def step_on_support(hessian: np.ndarray, penalties: np.ndarray, y: np.ndarray, gradient: np.ndarray) -> bool:
    """Take Newton's step for the present signs, but stop where an entry reaches 0. Return whether it was taken whole."""
    support = np.nonzero(y)[0]
    step = np.empty(support.size)
    for j, i in enumerate(support):
        step[j] = -gradient[i] - penalties[i] * np.sign(y[i])
    solve_in_place(hessian, support, step)
    length = 1.0
    blocking = -1
    for j, i in enumerate(support):
        if penalties[i] > 0 and np.sign(y[i]) * (y[i] + length * step[j]) < 0:
            length = -y[i] / step[j]
            blocking = i
    for j, i in enumerate(support):
        set_entry(hessian, i, 0.0 if i == blocking else y[i] + length * step[j], y, gradient)
    return blocking < 0

"""Newton's step from a survey's Hessian and a check's gradient, and how far the model can be from the minimiser.

The *decrement* is the step's length in the units in which the Hessian is 1. In a regression that is the root mean
square distance of the predictions from the best ones.
"""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np

from .._links.exact import add_gram, measure_length, measure_rows, mix, multiply
from .._links.lasso import solve_lasso
from .descent import Descent
from .survey import Hessian

TARGET = 1e-9  # of the decrement over the predictions' spread, unless rounding allows no more
GRADIENT_ROUNDINGS = 0.5  # the rounding of a gradient, in units of a residual's
EXACT_ROUNDINGS = 16.0  # a residual within this many roundings is none
WEAK = 0.05  # the spread of predictions that fit only noise, over the residual: one weight and 400 rows
FLAT_SPRING = 1e-10  # the curvature that a lasso's step assumes in flat directions


class Newton(NamedTuple):
    step: np.ndarray
    decrement: float
    error: float  # of the decrement, from the grid of the workers' messages
    rounding: float  # of the decrement and of the predictions
    spread: float  # of the predictions; if in doubt, too small

    @property
    def floor(self) -> float:
        """The decrement at which the steps end."""
        return max(TARGET * self.spread, self.rounding)


def find_newton(hessian: Hessian, descent: Descent) -> Newton:
    links = descent.links
    residual = descent.measure_residual()
    noises = GRADIENT_ROUNDINGS * links.epsilon * residual * measure_rows(hessian.directions * hessian.roots)
    if links.options.penalties.any():
        step = solve_penalised(hessian, descent.gradient, links.model.copy(), links.options.penalties)
        decrement = hessian.measure(step)
    else:
        slopes = multiply(hessian.directions, descent.gradient)
        step = -mix(slopes * (np.abs(slopes) > noises), hessian.directions)
        decrement = measure_length(slopes)
    blur = links.epsilon * measure_length(links.model * hessian.roots) / 2  # of the predictions
    rounding = blur + measure_length(noises)
    # The predictions' size may be mostly their mean. The residual never is, but says nothing if the fit is exact.
    # The loss's fall bounds their size, where weights that cancel would let the Hessian's errors decide it.
    size = min(hessian.measure(links.model), math.sqrt(2 * descent.fall) + hessian.measure(links.start))
    spread = size + WEAK * residual
    if residual > EXACT_ROUNDINGS * blur:
        spread = min(spread, residual)
    spread += TARGET * measure_length(links.start * hessian.roots)  # in case the minimiser is 0
    return Newton(step, decrement, measure_length(hessian.directions * descent.errors), rounding, spread)


def solve_penalised(hessian: Hessian, gradient: np.ndarray, model: np.ndarray, penalties: np.ndarray) -> np.ndarray:
    matrix = np.zeros((model.size, model.size))
    add_gram(np.vstack([hessian.duals, math.sqrt(FLAT_SPRING) * hessian.flat_duals]), matrix)
    step: np.ndarray = solve_lasso(matrix, gradient, model, penalties) - model
    return step

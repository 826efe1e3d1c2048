"""The springs that follow from an opening. Each link gets its worker's share of the mean curvature."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from .exact import measure_length, measure_rows, multiply
from .openings import Opening, fill_curvatures
from .springs import Springs, fold

FIRST_SPRING = 0.25  # times the curvature; the diagonal overstates that of the directions which are slow to settle
MATRIX_SPRING = 0.5  # the same for an opening with pivots
LEAST_SHARE = 1e-3  # a worker whose loss is linear still needs a spring
# By which a spring may soften. Weights that keep growing would otherwise run so far that no curvature is left to measure.
SOFTEST = 1e5


def start_springs(springs: Springs, units: Springs, own: Sequence[Opening], mean: Opening) -> None:
    """`own` has the opening of each link, and `mean` that of the server."""
    _, blocks, rows, width = springs.duals.shape
    if mean.order.size:
        duals, axes = mean.build_factors()
        shares = np.array([measure_share(one, axes) for one in own]).reshape(-1, 1, 1, 1)
        fraction = MATRIX_SPRING
    else:
        curvatures = fill_curvatures(mean.curvatures)
        roots = fold(np.sqrt(curvatures), (blocks, width), np.sqrt(curvatures.min()))[:, None]
        identity = np.ones((1, width)) if rows == 1 else np.eye(width)
        duals = identity * roots
        axes = identity / roots
        ratios = np.maximum([one.measure_diagonal() for one in own], 0.0) / curvatures
        ratios = fold(np.where(mean.curvatures > 0, ratios, 1.0), (blocks, width), 1.0)
        sums = multiply(ratios.reshape(-1, width), np.ones(width))
        shares = np.maximum(sums / width, LEAST_SHARE).reshape(-1, blocks, 1, 1)
        if rows == 1:  # such models are mostly sparse, and each worker sees few of the columns
            shares = (shares + ratios[:, :, None]) / 2
        fraction = FIRST_SPRING
    set_springs(springs, duals, axes, np.sqrt(fraction * shares))
    set_springs(units, duals, axes, np.sqrt(fraction))


def measure_share(opening: Opening, axes: np.ndarray) -> float:
    """A worker's mean curvature along the axes of the pooled matrix. Without pivots of its own, that is unknown."""
    if not opening.order.size:
        return 1.0
    length = measure_length(np.array([multiply(axes, row) for row in opening.build_root()]))
    return max(length * length / len(axes), LEAST_SHARE)


def set_springs(springs: Springs, duals: np.ndarray, axes: np.ndarray, factors: np.ndarray) -> None:
    springs.duals[:] = duals * factors
    springs.axes[:] = axes / factors
    lengths = measure_rows(springs.axes.swapaxes(2, 3).reshape(springs.limits.size, -1))
    springs.limits[:] = SOFTEST * (lengths * lengths).reshape(springs.limits.shape)
    springs.is_slack.fill(False)

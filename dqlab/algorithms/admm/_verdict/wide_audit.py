"""The verdict on a model whose Hessian is too large to send: its true gradient must vanish almost to its rounding.

Each entry is measured against a fresh opening, not against the springs. A column that differs from a combination of
the others by more than about 1e-11 of its size leaves a larger gradient than that, for as long as it is not used.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from .._links.commands import Action
from .._links.endings import STALLED, Ending, Outcome
from .._links.exact import measure_length
from .._links.reports import PRECISION, Check
from .descent import Descent
from .newton import TARGET
from .rays import FarCheck

STATIONARY = 3e-13  # of the gradient over the size of the model and the residuals
EXACT_FRACTION = 10 * STATIONARY  # a residual below this fraction of that size is none
VANISHED = 1e-2  # of the root of a coordinate's curvature over the first one: its rows may have left the loss


class WideAudit:
    """It issues commands until it has an `ending`, which is `STALLED` if the model is not stationary yet."""

    def __init__(self, descent: Descent) -> None:
        self.links = descent.links
        self.descent = descent
        self.ending: Ending | None = None
        self.far: FarCheck | None = None

    def hear_opening(self) -> None:
        links = self.links
        has_vanished = (links.roots < VANISHED * links.first_roots) | (links.openings[-1].curvatures <= 0)
        has_vanished &= (links.model != links.start) & (links.model != 0) & (links.options.penalties == 0)
        if has_vanished.any():
            self.far = FarCheck(links, has_vanished, STALLED)
        else:
            links.issue(Action.CHECK, PRECISION)

    def hear_checks(self, checks: Sequence[Check]) -> None:
        if self.far is None:
            is_stationary = self.descent.judge(checks) and self.is_stationary()
            self.ending = Ending(Outcome.CONVERGED, ()) if is_stationary else STALLED
            return
        self.far.hear_checks(checks)
        if self.far.ending == STALLED:
            self.links.issue(Action.CHECK, PRECISION)
        else:
            self.ending = self.far.ending
        self.far = None

    def is_stationary(self) -> bool:
        links = self.links
        excess = np.maximum(self.descent.measure_slopes() + self.descent.errors, 0.0) / links.roots
        residual = self.descent.measure_residual()
        size = measure_length(links.model * links.roots) + residual
        size += TARGET * measure_length(links.start * links.roots)  # in case the minimiser is 0
        is_exact = residual <= EXACT_FRACTION * size
        # Unless the fit is exact, the size may be mostly the predictions' mean.
        return measure_length(excess) <= min(STATIONARY * size, np.inf if is_exact else TARGET * residual)

"""Tell whether a run of the default length was too short. A length that the caller has chosen needs no comment."""

from __future__ import annotations

import numpy as np

from ...problems._parts.minimiser import read_minimiser
from ...protocols import Problem
from ...protocols.findings import Finding
from .assumptions import probe_losses
from .options.horizons import Result

# A run is far from the minimum if both are left. The loss alone would blame a run that is close to a minimum of 0, and
# the distance alone one that has stopped in a flat valley, where the remaining way gains nothing.
DISTANCE_LEFT = 0.1  # of the initial distance
GAP_LEFT = 0.2  # of the initial gap, or of the last loss if that is less
REMEDY = "give more steps, or standardise the columns if the problem comes from a table"


def find_shortfall(finished: Result, problem: Problem, x0: object) -> Finding | None:
    """The finding for a run that has missed its ``tol``, or has ended far from a known minimum."""
    opening = f"steps: after the default of {finished.steps:,} steps"
    if finished.converged is not None:
        return None if finished.converged else Finding("stalled", f"{opening} the gradient is above tol; {REMEDY}")
    minimiser = read_minimiser(problem)
    model = finished.model
    if minimiser.shape != model.shape:
        return None
    start = np.zeros(model.size) if x0 is None else np.asarray(x0, float).reshape(-1, model.size).mean(axis=0)
    if np.linalg.norm(model - minimiser) <= DISTANCE_LEFT * np.linalg.norm(start - minimiser):
        return None
    first, least, last = probe_losses(problem, [start, minimiser], model)
    if not last - least > GAP_LEFT * min(first - least, abs(last)) > 0:
        return None
    return Finding("stalled", f"{opening} the loss is {last:.4g}, far from the minimum {least:.4g}; {REMEDY}")

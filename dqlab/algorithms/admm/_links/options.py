"""The options of the learned springs, which `admm_adaptive`, `Peer` and `Server` share."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike

from ...._support import _checks
from ....problems.constants import find_convexity
from ....protocols import Problem
from ....streams import check_seed
from ..._engine.options.parameters import check_fraction, check_participants
from ...baselines.participation import limit_participants

MOST_ROUNDS = 1000  # of a run whose length is not given
MOST_RATE = 64  # further passes would code the rounding of float64


class Options(NamedTuple):
    """Everything on which the server and the workers must agree, beside the start."""

    workers: int
    participants: int
    rate: float
    relaxation: float | None
    seed: int
    accuracy: float | None
    tol: float | None
    penalties: np.ndarray  # the l1 penalty of each weight

    @property
    def wants_proof(self) -> bool:
        return self.accuracy is not None or self.tol is not None


def check_options(
    dim: int,
    workers: int,
    participants: int | None,
    rate: float,
    relaxation: float | None,
    penalty: ArrayLike,
    seed: int,
    accuracy: float | None,
    tol: float | None,
) -> Options:
    participants = check_participants(participants, "participants")
    limit_participants(participants, workers)
    check_seed(seed)
    if _checks.positive(rate, "rate") > MOST_RATE:
        raise ValueError(f"rate: expected at most {MOST_RATE} bits per coordinate, got {rate}")
    return Options(
        int(workers),
        int(participants or workers),
        float(rate),
        None if relaxation is None else float(check_fraction(relaxation, "relaxation")),
        int(seed),
        None if accuracy is None else float(check_fraction(accuracy, "accuracy")),
        None if tol is None else float(check_fraction(tol, "tol")),
        check_penalties(penalty, dim),
    )


def read_mu(problem: Problem, options: Options) -> float:
    """The constant of strong convexity that `accuracy` needs; 0 without that option."""
    if options.accuracy is None:
        return 0.0
    mu = float(getattr(problem, "mu", None) or 0.0)
    convexity = find_convexity(problem)
    if convexity == "strongly convex":
        return mu
    cause = f"is only known to be {convexity!r}" if mu > 0 else "has no mu > 0"
    raise ValueError(
        f"accuracy: the proof needs a strongly convex loss, but the problem {cause}; add a ridge on every weight, an "
        "intercept too, and give mu= to from_functions. Or give tol=, which bounds the gradient and needs no mu"
    )


def check_penalties(penalty: ArrayLike, dim: int) -> np.ndarray:
    if np.ndim(penalty) == 0:
        return np.full(dim, float(_checks.positive(penalty, "penalty", zero=True)))
    penalties: np.ndarray = _checks.vector(penalty, "penalty", dim).astype(np.float64)
    _checks.positive(float(penalties.min()), "penalty", zero=True)
    return penalties

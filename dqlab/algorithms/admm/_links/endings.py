"""How a run has ended, and what the user is told."""

from __future__ import annotations

import enum
from collections.abc import Sequence
from typing import NamedTuple

MOST_NAMED = 8
ADVICE = "check that the loss has a minimum and that the gradient belongs to it, centre the columns, or give more steps"


class Outcome(enum.IntEnum):
    CONVERGED = 0  # by an audit
    GROWING = 1  # the loss falls along a ray, as far as float64 can follow it
    HIDDEN = 2  # by rounding
    STALLED = 3
    TOO_COARSE = 4  # single precision, in a model that is too large for a survey
    PROVED = 5  # `accuracy` and `tol` hold


class Ending(NamedTuple):
    outcome: Outcome
    weights: tuple[int, ...]  # those that grow, or that rounding hides

    @property
    def is_converged(self) -> bool:
        return self.outcome in (Outcome.CONVERGED, Outcome.PROVED)


STALLED = Ending(Outcome.STALLED, ())


def describe_ending(ending: Ending | None, rounds: int, columns: Sequence[str]) -> str | None:
    """The warning, if one is due. `ending` is None if the rounds ran out."""
    if ending is None:
        return f"problem: the run has not converged in {rounds:,} rounds; {ADVICE}"
    names = name_weights(ending.weights, columns)
    verb = "grows" if len(ending.weights) == 1 else "grow"
    texts = {
        Outcome.CONVERGED: None,
        Outcome.PROVED: None,
        Outcome.GROWING: (
            f"problem: the run has not converged, because the loss keeps falling as {names} {verb} without limit, as "
            "with separated classes or a group without events; add a ridge"
        ),
        Outcome.HIDDEN: (
            f"problem: the run has not converged, because rounding hides how the loss depends on {names}; subtract a "
            "round number from columns or labels with a large mean, compute in float64, or add a ridge"
        ),
        Outcome.STALLED: (
            "problem: the run has not converged, because no step lowers the loss any further; check that the gradient "
            "is continuous and belongs to the loss"
        ),
        Outcome.TOO_COARSE: (
            "problem: the run has not converged, because float32 cannot rule out a hidden direction among so many "
            "weights; the model may well be right, and a loss in float64 can confirm it"
        ),
    }
    return texts[ending.outcome]


def name_weights(weights: Sequence[int], columns: Sequence[str]) -> str:
    names = [repr(columns[i]) if columns else f"x[{i}]" for i in weights[:MOST_NAMED]]
    if len(weights) == 1:
        return f"the weight {names[0]}"
    if len(weights) > MOST_NAMED:
        names.append(f"{len(weights) - MOST_NAMED:,} more")
    return f"the weights {', '.join(names[:-1])} and {''.join(names[-1:])}"

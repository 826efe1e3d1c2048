"""Find and report tuned values at an edge of their grid, where a better value may lie beyond it."""

from __future__ import annotations

import math
import numbers
from collections.abc import Collection, Mapping, Sequence

from ..._support import _checks
from ..keys import plain
from . import MULTIPLIER

SMALLEST = "smallest"
LARGEST = "largest"
STEP_KEYS = ("stepsize", MULTIPLIER)
COUNTS = ("localsteps", "k", "kept", "rank", "levels")  # options that cannot be less than 1, as `plain` spells them
FRACTIONS = ("fraction", "chance", "epsilon")  # and those that cannot be more

Edges = dict[str, str]  # SMALLEST or LARGEST, by the name of the option


def find_edges(settings: Mapping[str, object], grids: Mapping[str, Sequence[object]]) -> Edges:
    """The settings that are the smallest or the largest of several numbers, unless no value beyond is possible."""
    edges = {}
    for key, value in settings.items():
        tried = [float(one) for one in grids[key] if not isinstance(one, bool) and isinstance(one, numbers.Real)]
        if len(tried) < len(grids[key]) or len(set(tried)) < 2:
            continue
        option = plain(key.rpartition(".")[2])
        least_possible = 1 if option in COUNTS else 0
        most_possible = 1 if option in FRACTIONS else math.inf
        if value == max(tried) and value != most_possible:
            edges[key] = LARGEST
        elif value == min(tried) and value != least_possible:
            edges[key] = SMALLEST
    return edges


def describe_edges(edges: Edges) -> str:
    """The text of the column ``edge``: "largest" for a step size alone, and otherwise such as "largest momentum"."""
    if len(edges) == 1 and set(edges) <= set(STEP_KEYS):
        return next(iter(edges.values()))
    return ", ".join(f"{edge} {key}" for key, edge in edges.items())


def report_edges(
    edges: Mapping[str, Edges],
    settings: Mapping[str, Mapping[str, object]],
    can_extend: bool,
    warned: Collection[str] = (),
) -> dict[str, str]:
    """Warn once of the edges of all methods, and return their descriptions; `settings` has the chosen values.

    The methods in `warned` have had a more specific warning, and get no second one.
    """
    listed = [
        f"{name}: {key}={settings[name][key]:g}, the {edge}"
        for name, own in edges.items()
        for key, edge in own.items()
        if name not in warned
    ]
    if listed:
        remedy = (
            "widen the grid, or set extend to true to widen that of the step size" if can_extend else "widen the grid"
        )
        _checks.warn(
            f"tuning: the best value is at an edge of the grid ({'; '.join(listed)}), so a better one may exist; "
            f"{remedy}",
            is_in_result=True,
        )
    return {name: describe_edges(own) for name, own in edges.items() if own}

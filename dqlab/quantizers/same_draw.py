"""Warn when a loop calls a randomised quantizer with the same randomness again and again.

Without `rng` every call uses the same generator state, and without `shared` the same key. A single call is then
reproducible, but the errors of repeated calls do not average out.
"""

from __future__ import annotations

import functools
import sys
from collections.abc import Callable
from typing import Any

import numpy as np

from .. import _checks
from .._jit._generic import given_name
from .._jit.edits.check import call_checked

ADVICE = {
    "rng": "pass rng=, one generator for all calls, such as dqlab.stream(0, 'encoder')",
    "shared": "pass shared=, another integer in every call and the same to the decoder",
}
MOST_SITES = 1000
_repeats: dict[tuple[Any, int, type], int] = {}  # by call site and class: calls in a row with the default randomness


def needs_fresh_keys(quantizer: Any) -> bool:
    """Whether a quantizer is unbiased only on average over the key `shared`; its class says so with ``keyed``."""
    return bool(getattr(quantizer, "keyed", False))


@functools.cache
def may_repeat(cls: type, without_rng: bool) -> bool:
    """Whether calls of this class can make the same draw. Classes of the library say which randomness they use."""
    draws = without_rng and vars(cls).get("randomised", True)
    return bool(draws or hasattr(cls, "keyed") or not cls.__module__.startswith("dqlab."))


def warn_of_same_draw(quantizer: Any, rng: Any, shared: Any, encode: Callable[[Any, Any], Any]) -> None:
    """Warn if the line that called the generic function calls it again with the default randomness.

    ``encode(rng, shared)`` gives the codes of the vector at hand; it shows whether the randomness matters.
    """
    # Above this: verbs._check_draw, the generic function, for a user's class the check for edits, and Verb.__call__.
    is_checked = sys._getframe(3).f_code is call_checked.__code__
    caller = sys._getframe(5 if is_checked else 4)
    if caller.f_code.co_filename.startswith(_checks.HERE):
        return
    site = caller.f_code, caller.f_lasti, type(quantizer)
    if rng is not None and shared != 0:
        _repeats.pop(site, None)
        return
    if len(_repeats) > MOST_SITES:
        _repeats.clear()
    count = _repeats[site] = _repeats.get(site, 0) + 1
    if count > 1 and count & (count - 1) == 0:  # calls 2, 4, 8, ...: a trial costs up to three encodings
        _warn_if_random(quantizer, _find_unvaried(quantizer, rng, shared, encode))


def _find_unvaried(quantizer: Any, rng: Any, shared: Any, encode: Callable[[Any, Any], Any]) -> list[str]:
    """Which of `rng` and `shared` were left at their defaults although the codes depend on them."""
    own = not type(quantizer).__module__.startswith("dqlab.")
    trials = {"rng": (1, shared)} if rng is None else {}
    if shared == 0 and (own or needs_fresh_keys(quantizer)):
        trials["shared"] = 0, 1
    if not trials:
        return []
    codes = encode(np.random.default_rng(0), shared)
    return [
        name
        for name, (seed, key) in trials.items()
        if not np.array_equal(codes, encode(np.random.default_rng(seed), key))
    ]


def _warn_if_random(quantizer: Any, unvaried: list[str]) -> None:
    if unvaried:
        _checks.warn(
            f"{', '.join(unvaried)}: repeated calls of {given_name(type(quantizer))} make the same random draw, so their "
            f"errors do not average out; {'; and '.join(ADVICE[name] for name in unvaried)}"
        )

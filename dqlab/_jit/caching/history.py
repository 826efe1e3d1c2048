"""Detect when the past of a process makes its machine code differ from what a digest describes.

numba freezes a function's globals when it first compiles it. `_jit.edits` discards such code after an edit, but does not
see a caller under ``numba.njit``, or a change in dqlab itself. New callers then still get the old machine code, which
must not be cached under the digest of the new values.
"""

import functools
import inspect
import operator
from collections.abc import Hashable
from typing import Any

from .values import Description

# None once it has changed. The keys must stay alive: equal functions share one loaded kernel, which numba would
# unregister as soon as either was collected.
_first_seen: dict[Hashable, Description | None] = {}


def is_unchanged(key: Hashable, description: Description) -> bool:
    """Whether `key` has had this description whenever a kernel that depends on it was looked up."""
    first = _first_seen.setdefault(key, description)
    if first is None:
        return False
    if first.texts == description.texts and all(map(operator.is_, first.references, description.references)):
        return True
    _first_seen[key] = None
    return False


def is_dispatcher_unchanged(dispatcher: Any, description: Description) -> bool:
    """Whether all the machine code of a function was compiled by dqlab, from what `description` describes."""
    from ..numbering import LOWEST_NUMBER

    if dispatcher.overloads and dispatcher not in _first_seen:
        _first_seen[dispatcher] = None
    if type(dispatcher._cache).__module__.startswith("numba.") and dispatcher.stats.cache_path:
        return False  # numba's own cache ignores edits in other files
    if any(result.fndesc.uid < LOWEST_NUMBER for result in dispatcher.overloads.values()):
        return False
    return is_unchanged(dispatcher, description)


def forget(unit: object) -> None:
    """Start afresh with a function or a class, after all machine code that depends on it was discarded."""
    for key in list(_first_seen):
        if key is unit or (isinstance(key, tuple) and unit in key):
            del _first_seen[key]


def is_numba_extended() -> bool:
    """Whether other code than dqlab's has given numba an ``overload``, which no name in a function leads to."""
    from numba.core.typing.templates import builtin_registry

    return any(map(_is_foreign, [*builtin_registry.functions, *builtin_registry.attributes]))


@functools.cache
def _is_foreign(template: type) -> bool:
    members = [getattr(member, "__func__", member) for name, member in vars(template).items() if name != "key"]
    modules = [member.__module__ for member in members if inspect.isfunction(member)]
    # numba writes some of its own overloads with `exec`, and those have no module.
    return any(module and module.partition(".")[0] not in ("numba", "dqlab") for module in modules)

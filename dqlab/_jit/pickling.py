"""What another process needs to compile a function again.

numba's own pickling identifies a dispatcher by a UUID, so a worker would keep its machine code after a global changed.
"""

from typing import Any

from numba.extending import is_jitted


def read_definition(value: Any) -> tuple[Any, list[Any] | None, dict[str, Any]] | None:
    """Return the source, declared signatures and options of a CPU dispatcher; None leaves the pickling to numba."""
    if not is_jitted(value) or "cuda" in type(value).__module__:
        return None
    try:
        options = {**value.targetoptions, "locals": value.locals}
    except AttributeError:
        return None
    return value.py_func, _read_declared_signatures(value), options


def _read_declared_signatures(dispatcher: Any) -> list[Any] | None:
    """A function with declared signatures converts its arguments to them, and refuses to compile any signature."""
    try:
        for signature in dispatcher.signatures[:1]:
            dispatcher.compile(signature)
    except RuntimeError:
        return dispatcher.nopython_signatures
    return None

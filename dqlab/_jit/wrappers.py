"""Kernels without numba's wrappers for calls from Python and C, which take long to compile for many arrays."""

import functools
from collections.abc import Callable
from typing import Any

from . import features


def build_options(from_python: bool, from_c: bool) -> dict[str, bool]:
    """Return the options of ``numba.njit`` that leave out the wrappers that nobody calls."""
    if not features.use("wrappers"):
        return {}
    return {"no_cfunc_wrapper": not from_c, "no_cpython_wrapper": not from_python}


def redirect_calls(compiled: Any, call: Callable[..., Any]) -> Any:
    """Send calls from Python to ``call(source, ...)`` if `compiled` has no wrapper for them; return `compiled`."""
    if features.has("wrappers") and getattr(compiled, "targetoptions", {}).get("no_cpython_wrapper"):
        compiled.add_overload = functools.partial(_add_overload, compiled)
        compiled._compile_for_args = lambda *args, **kwargs: functools.partial(call, compiled.py_func)
    return compiled


def _add_overload(compiled: Any, result: Any) -> None:
    """numba's ``add_overload``, without the entry point for Python."""
    compiled.overloads[tuple(result.signature.args)] = result

"""Compiled kernels, cached in a folder of the user's: ``python -m dqlab._jit.cache`` says where.

A file holds one kernel for one choice of argument types. Its name contains a digest of everything that its machine code depends on. So
checkouts, environments and processes with the same sources share their kernels, and a kernel whose sources changed is never found again.
"""

import contextlib
import hashlib
import platform
import sys
from collections.abc import Callable
from typing import Any

import llvmlite
import numba
import numpy as np
from numba import config

from . import _linking, features
from .cache_files import folder, kept
from .cache_key import Reach

_SETTINGS = ("OPT", "BOUNDSCHECK", "DEBUGINFO_DEFAULT", "LOOP_VECTORIZE", "SLP_VECTORIZE", "USING_SVML")
_FORMAT = "large kernels by name"  # part of the digest: files of another format are not read


class KernelCache:
    """The cache of a compiled function, with the interface that numba expects. It needs the feature "cache".

    Parameters
    ----------
    dispatcher : numba dispatcher
    is_verb : callable
        Whether a value is a verb.
    """

    def __init__(self, dispatcher: Any, is_verb: Callable[[Any], bool]) -> None:
        self._dispatcher = dispatcher
        self._is_verb = is_verb

    @property
    def cache_path(self) -> str:
        return str(folder())

    def load_overload(self, sig: Any, target_context: Any) -> Any:
        """The kernel for these argument types, or None if it has to be compiled."""
        from .numbering import number_next

        target_context.refresh()
        name, _ = self._name(sig, target_context.codegen())
        if not name:
            return None
        with contextlib.suppress(LookupError):
            return _linking.load(name)
        number_next(self._dispatcher.py_func, name)
        return None

    def save_overload(self, sig: Any, result: Any) -> None:
        """Cache a kernel that has just been compiled."""
        name, reach = self._name(sig, result.library.codegen)
        if name and not result.lifted and not result.library.has_dynamic_globals:
            if reach.parallel:  # before 0.63 numba starts no threads when it loads a caller, which then crashes
                result = result._replace(reload_init=[*result.reload_init, numba.get_num_threads])
            _linking.save(name, result, copied=self._dispatcher.targetoptions.get("forceinline", False))

    def flush(self) -> None:
        """Nothing to do: a kernel whose sources changed has another name."""

    def _name(self, sig: Any, codegen: Any) -> tuple[str | None, Reach]:
        """The name of the kernel's file (None for a kernel that is not to be cached), and what the kernel reaches."""
        from numba.core.sigutils import normalize_signature

        arguments, _ = normalize_signature(sig)
        reach = Reach(self._dispatcher, arguments, self._is_verb)
        if not all(_is_kept(value) for value in [*reach.classes.values(), *reach.registered]):
            return None, reach
        made_by = [_FORMAT, platform.python_version(), numba.__version__, llvmlite.__version__, np.__version__]
        made_by += [str(getattr(config, name, None)) for name in _SETTINGS]
        made_by += filter(features.has, features.FEATURES)
        text = repr((reach.digest(), [str(a) for a in arguments], codegen.magic_tuple(), made_by))
        function = self._dispatcher.py_func
        name = f"{function.__module__}.{function.__qualname__}".replace("<locals>.", "").replace("<lambda>", "lambda")
        return f"{name}-{hashlib.blake2b(text.encode(), digest_size=16).hexdigest()}.kernel", reach


def _is_kept(value: Any) -> bool:
    """Whether a class can be found again by name, or a kernel's author wants it cached."""
    if isinstance(value, type):
        found: Any = sys.modules.get(value.__module__)
        for part in value.__qualname__.split("."):
            found = getattr(found, part, None)
        return found is value and value.__module__ != "__main__"
    return isinstance(getattr(value, "_cache", None), KernelCache)


if __name__ == "__main__":
    found = kept(folder())
    print(f"{folder()}: {len(found)} compiled kernels, {sum(size for _, size, _ in found) / 1e6:.0f} MB")

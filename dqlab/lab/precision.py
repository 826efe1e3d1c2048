"""The default precision of JAX and PyTorch, which no function names but which changes its results."""

from __future__ import annotations

import contextlib
import importlib
import os
import sys

_DEFAULT = "float32"
_TRUE = ("1", "true", "t", "yes", "y", "on")
_before: dict[str, str] = {}  # in a worker: its own precision, where a caller has changed it


def read_precision() -> dict[str, str]:
    """The default floating-point type of each of the two packages that is in use. It imports neither."""
    found = {}
    if hasattr(sys.modules.get("jax"), "config"):
        found["jax"] = "float64" if sys.modules["jax"].config.jax_enable_x64 else _DEFAULT
    elif os.environ.get("JAX_ENABLE_X64", "").lower() in _TRUE:
        found["jax"] = "float64"
    if hasattr(sys.modules.get("torch"), "get_default_dtype"):
        found["torch"] = str(sys.modules["torch"].get_default_dtype()).removeprefix("torch.")
    return found


def describe_precision() -> str:
    """The settings that differ from the defaults, so that an import alone changes no key."""
    return ", ".join(f"{package} {dtype}" for package, dtype in read_precision().items() if dtype != _DEFAULT)


def set_precision(wanted: dict[str, str]) -> None:
    """Give a worker the precision of its caller."""
    present = read_precision()
    for package, dtype in (_before | wanted).items():
        if dtype == present.get(package, _DEFAULT):
            continue
        with contextlib.suppress(ImportError):  # then no trial uses it here
            library = importlib.import_module(package)
            _before.setdefault(package, present.get(package, _DEFAULT))
            if package == "jax":
                library.config.update("jax_enable_x64", dtype == "float64")
            else:
                library.set_default_dtype(getattr(library, dtype))

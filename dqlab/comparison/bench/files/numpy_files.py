"""Read NumPy's .npy and .npz files, without pickles."""

from __future__ import annotations

import zipfile
import zlib
from collections.abc import Mapping
from pathlib import Path
from tokenize import TokenError

import numpy as np

from .contents import Contents, Skipped

MAGIC = (b"\x93NUMPY", b"PK\x03\x04", b"PK\x05\x06")  # .npy, .npz, and an .npz without arrays
DAMAGE = (ValueError, EOFError, SyntaxError, TokenError, MemoryError, zipfile.BadZipFile, zlib.error)
OTHER_KINDS = {"U": "text", "S": "text", "c": "complex", "M": "a date", "m": "a duration"}


def read_arrays(path: Path) -> Contents:
    """The array of an .npy file, or the arrays of an .npz file by name."""
    try:
        with path.open("rb") as file:
            found = np.load(file, allow_pickle=False)
            if isinstance(found, np.ndarray):
                return found
            members = {name: read_member(found, name) for name in found}
    except DAMAGE as error:
        raise ValueError(explain(error)) from None
    arrays = {name: member for name, member in members.items() if member is not None}
    if not arrays:
        raise ValueError("is an archive, but not of NumPy arrays; save tensors with numpy.savez(path, **arrays)")
    return {name: arrays.get(name, Skipped("not an array")) for name in members}


def read_member(archive: Mapping[str, object], name: str) -> np.ndarray | Skipped | None:
    """An array of an .npz file; None for a member of another format."""
    try:
        array = archive[name]
    except ValueError as error:
        if "allow_pickle" in str(error):
            return Skipped("a pickle, which is never loaded")
        raise
    if not isinstance(array, np.ndarray):
        return None
    if array.dtype.names:
        return Skipped("a structured array")
    return Skipped(OTHER_KINDS[array.dtype.kind]) if array.dtype.kind in OTHER_KINDS else array


def explain(error: BaseException) -> str:
    if "allow_pickle" in str(error):
        return "holds pickles, which are never loaded; save with numpy.savez(path, **arrays)"
    if "f1'" in str(error):
        return "holds float8_e5m2, which NumPy saves but cannot load; save array.astype(numpy.float32) instead"
    return f"cannot be read: {error}"

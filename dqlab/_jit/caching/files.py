"""Where compiled kernels are kept: a folder of the user's, in which the least recently used make room for others.

Kernels in ``$DQLAB_KERNELS``, such as the instructor's while notebooks are graded, are also read, but never written; so are
portable kernels. Kernels with users' code have a folder of their own, which is never shared: they may contain solutions.
"""

import contextlib
import functools
import itertools
import os
import uuid
import warnings
from pathlib import Path

from numba import config

from .. import USER_FOLDER, portable

LIMIT = 10**9
"""How many bytes a folder may hold."""
USER_PREFIX = "user-"  # of the name of a kernel with users' code

_CHECK_EVERY = 200  # kernels that one process writes between two checks of the folder's size
_written = itertools.count()  # from 0: many processes write only a few kernels, and each looks at the size once
_brought: dict[str, bytes] = {}  # kernels that have no file: see `bring`


def folder() -> Path:
    """Where kernels are cached: ``$NUMBA_CACHE_DIR`` if it is set, else in the user's cache folder."""
    given = getattr(config, "CACHE_DIR", "")
    if given:
        return Path(given) / "dqlab-kernels"
    import platformdirs

    return platformdirs.user_cache_path("dqlab", appauthor=False) / "kernels"


def get_user_folder() -> Path:
    """Where kernels with users' code are cached."""
    return folder().with_name(USER_FOLDER)


def places(name: str = "") -> list[Path]:
    """The folders that are searched for the kernel with this name. It is written to the first."""
    if name.startswith(USER_PREFIX):
        return [get_user_folder()]
    shared = [os.environ.get("DQLAB_KERNELS"), *portable.find_folders()]
    return [folder(), *(Path(place) for place in shared if place)]


def read(name: str) -> bytes:
    """The kernel with this name; a LookupError if there is none."""
    for path in [place / name for place in places(name)]:
        with contextlib.suppress(OSError):
            data = path.read_bytes()
            with contextlib.suppress(OSError):
                os.utime(path)  # marks it as recently used
            return data
    return _brought[name]


def write(name: str, data: bytes) -> None:
    """Keep a kernel. Another process sees the whole file or none."""
    path = places(name)[0] / name
    temporary = path.with_name(f".{uuid.uuid4().hex}-{name}")  # containers that share a folder share pids, too
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        try:
            temporary.write_bytes(data)
            os.replace(temporary, path)
        finally:
            temporary.unlink(missing_ok=True)
    except OSError as error:
        bring(name, data)
        _say_once(f"{path.parent.parent} ({error.strerror})")
        return
    if next(_written) % _CHECK_EVERY == 0:
        make_room(folder())
        if os.path.isdir(get_user_folder()):
            make_room(get_user_folder())


def bring(name: str, data: bytes) -> None:
    """Let this process find a kernel that has no file."""
    _brought[name] = data


@functools.cache
def _say_once(where: str) -> None:
    warnings.warn(
        f"dqlab cannot keep compiled kernels in {where}, so they are compiled anew at every start, "
        "which can take a minute. Remedy: set NUMBA_CACHE_DIR to a folder that you can write to",
        stacklevel=2,
    )


def kept(where: Path) -> list[tuple[float, int, Path]]:
    """The kernels in a folder as (time of last use, size, path), the least recently used first."""
    found = []
    for path in where.glob("*.kernel"):
        with contextlib.suppress(OSError):  # another process has just removed it
            status = path.stat()
            found.append((status.st_mtime, status.st_size, path))
    return sorted(found)


def make_room(where: Path, limit: int = LIMIT) -> None:
    """Remove the least recently used kernels until a fifth of `limit` is free."""
    found = kept(where)
    held = sum(size for _, size, _ in found)
    if held <= limit:
        return
    for _, size, path in found:
        with contextlib.suppress(OSError):
            path.unlink()
        held -= size
        if held <= 0.8 * limit:
            return

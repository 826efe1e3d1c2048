"""A folder of finished cells.

Every file is written completely or not at all, so a folder left behind by a killed process holds only finished cells.
``manifest.json`` describes the sweep and the code that computed its cells; ``cells/`` has one file per cell. Reading needs nothing else
(``contents``); continuing a sweep needs the same code, as far as the trial reaches it (``Store``).

The first release wrote the same files (format 1), without "format", "parameters" and "reached" in the manifest.
"""

import contextlib
import hashlib
import json
import os
import time
import uuid
from pathlib import Path

from .manifest_diff import changes

FORMAT = 2
_TEMPORARY = ".*.tmp"
_ABANDONED_AFTER = 24 * 3600  # seconds; far more than a write takes or the clocks of two machines differ
_RETRY_PAUSES = (0.01, 0.03, 0.1, 0.3, 0.6, 1.0)  # seconds
_AFTER_DAMAGE = (
    "Delete that file; the sweep then runs its cell again",
    "The cells beside it are whole: give it a manifest.json again, from a copy or from a new sweep in another folder",
)


def write_atomically(path, data):
    """Write bytes to a temporary file and rename it to `path`: a reader sees all of them or none.

    The file's permissions follow the umask, and are no wider than those of a file that it replaces.
    """
    temporary = path.parent / f".{uuid.uuid4().hex}.tmp"
    mode = _choose_mode(path)
    try:
        # The system applies the umask when it creates the file, so chmod, which some mounts refuse, is not needed.
        with open(temporary, "xb", opener=lambda name, flags: os.open(name, flags, mode)) as file:
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        _replace(temporary, path)
    except BaseException:
        temporary.unlink(missing_ok=True)
        raise


def _choose_mode(path: Path) -> int:
    try:
        return path.stat().st_mode & 0o666 | 0o600
    except OSError:
        return 0o666


def _replace(temporary: Path, path: Path) -> None:
    """Rename with retries: Windows and SMB mounts refuse while a reader or a virus scanner has either file open."""
    for pause in _RETRY_PAUSES:
        with contextlib.suppress(PermissionError):
            return os.replace(temporary, path)
        time.sleep(pause)
    try:
        os.replace(temporary, path)
    except PermissionError as error:
        raise PermissionError(
            error.errno,
            f"cannot replace {path} ({error.strerror}). If another program, such as Excel, has it open, close it there "
            "and try again; otherwise check the file's permissions",
        ) from error


def _remove_abandoned(folder: Path) -> None:
    """Remove the temporary files of killed sweeps.

    Only their age identifies them: the lock does not exclude other machines on NFS, and Windows has none.
    """
    for path in folder.glob(_TEMPORARY):
        with contextlib.suppress(OSError):  # renamed or removed meanwhile, or another user's
            if time.time() - path.stat().st_mtime > _ABANDONED_AFTER:
                path.unlink()


def canonical(value):
    """JSON text that is the same for equal values; floats keep every bit."""
    return json.dumps(value, sort_keys=True)


def contents(folder):
    """The manifest of a store and its finished cells, from any release, even while a sweep is writing.

    Returns
    -------
    manifest : dict
    finished : list of (params, trial, rows)
    damaged : list of (params, trial, message)
    """
    folder = Path(folder)
    if not (folder / "manifest.json").exists():
        raise ValueError(f"path: {folder} is no sweep's store: it has no manifest.json")
    manifest, finished, damaged = _read_json(folder / "manifest.json"), [], []
    store = Store(folder, manifest)
    for params in manifest["cells"]:
        for trial in range(manifest["trials"]):
            try:
                rows = store.read(params, trial)
            except ValueError as error:
                damaged.append((params, trial, str(error)))
                continue
            if rows is not None:
                finished.append((params, trial, rows))
    return manifest, finished, damaged


class Store:
    """The finished cells of one sweep in a folder.

    Parameters
    ----------
    folder : str or path-like
        Created if it does not exist.
    manifest : dict
        The description of the sweep. ``cells`` (parameters), ``trials`` and ``objects`` may grow from one sweep to the next.
    changed : {"refuse", "keep"}
        What to do if different code computed the existing cells. If they are kept, the manifest lists under ``earlier`` which code
        computed which cells.

    Raises
    ------
    ValueError
        If the folder holds something else, was written by different code or with different arguments, or is in use.

    Examples
    --------
    >>> import tempfile
    >>> manifest = {"seed": 1, "trials": 1, "cells": [{"rate": 2}], "objects": {}}
    >>> with tempfile.TemporaryDirectory() as folder, Store(folder, manifest) as store:
    ...     store.write({"rate": 2}, 0, '[{"bits": 4}]')
    ...     store.read({"rate": 2}, 0)
    [{'bits': 4}]
    """

    def __init__(self, folder, manifest, changed="refuse"):
        self._folder = Path(folder)
        self._cells = self._folder / "cells"
        self._changed = changed
        self.manifest = manifest

    def __enter__(self):
        if self._folder.exists() and not self._folder.is_dir():
            raise ValueError(f"store: expected a folder, got the file {self._folder}")
        self._folder.mkdir(parents=True, exist_ok=True)
        self._lock = self._acquire_lock()
        try:
            self._open()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        if self._lock is not None:
            os.close(self._lock)

    def _acquire_lock(self):
        """Lock the folder itself: no lock file is left behind, and the lock of a killed process is released."""
        try:
            import fcntl
        except ImportError:  # Windows
            return None
        handle = os.open(self._folder, os.O_RDONLY)
        try:
            fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            os.close(handle)
            raise ValueError(
                f"store: {self._folder} is in use by another sweep. Wait for it, or pass another folder"
            ) from None
        except OSError:  # a file system without locks
            os.close(handle)
            return None
        return handle

    def _open(self):
        path = self._folder / "manifest.json"
        # Listed before the manifest is looked for, because a sweep on another machine may be creating the store.
        occupied = any(not entry.match(_TEMPORARY) for entry in self._folder.iterdir())
        if path.exists():
            self._go_on_from(_read_json(path))
        elif occupied:
            raise ValueError(
                f"store: {self._folder} is not empty and is no sweep's store. Pass a new or an empty folder"
            )
        text = json.dumps(self.manifest, indent=1, sort_keys=True) + "\n"
        if not path.exists() or path.read_bytes() != text.encode():
            write_atomically(path, text.encode())
        self._cells.mkdir(exist_ok=True)
        _remove_abandoned(self._folder)
        _remove_abandoned(self._cells)

    def _go_on_from(self, old):
        """Check that the existing cells belong to this sweep, and take over the record of the code that computed them."""
        new = json.loads(canonical(self.manifest))
        if old["seed"] != new["seed"]:
            self._refuse(f"holds another seed: {old['seed']} there, {new['seed']} now")
        if old["trials"] > new["trials"]:
            self._refuse(f"holds more trials: {old['trials']} there, {new['trials']} now")
        asked = {canonical(cell) for cell in new["cells"]}
        for cell in old["cells"]:
            if canonical(cell) not in asked:
                self._refuse(f"holds another grid: {cell} is there and is not asked for now")
        earlier = old.get("earlier", [])
        found = changes(old, new)
        if found and (finished := self._finished(old, earlier)):
            if self._changed != "keep":
                self._refuse(
                    f"was filled by other code than this sweep runs. What has changed: {'; '.join(found)}",
                    ' Where that cannot matter to the results, pass changed="keep": the sweep then goes on with the cells that '
                    "are there, and notes which code made them",
                )
            made_by = {key: old[key] for key in ("trial", "code", "objects", "reached", "versions") if key in old}
            earlier = [*earlier, {**made_by, "finished": finished}]
        if earlier:
            self.manifest = {**self.manifest, "earlier": earlier}

    def _finished(self, old, earlier):
        """[parameters, trial] of the cells that the latest state of the code has finished."""
        before = {canonical(cell) for state in earlier for cell in state["finished"]}
        cells = [[params, trial] for params in old["cells"] for trial in range(old["trials"])]
        return [cell for cell in cells if canonical(cell) not in before and self._path(*cell).exists()]

    def _refuse(self, difference, more=""):
        raise ValueError(
            f"store: {self._folder} {difference}. To keep both, pass another folder; Sweep.read({str(self._folder)!r}) opens "
            f"this one as it is.{more}"
        )

    def _path(self, params, trial):
        return self._cells / (
            hashlib.blake2b(canonical([params, trial]).encode(), digest_size=12).hexdigest() + ".json"
        )

    def read(self, params, trial):
        """The rows of a finished cell, or None if it is still missing."""
        path = self._path(params, trial)
        if not path.exists():
            return None
        content = _read_json(path)
        try:
            if canonical([content["params"], content["trial"]]) == canonical([params, trial]):
                return content["rows"]
        except (TypeError, KeyError):
            pass
        raise ValueError(f"store: {path} holds another cell. Delete that file; the sweep then runs its cell again")

    def write(self, params, trial, rows):
        """Write a finished cell; `rows` is its JSON text."""
        text = f'{{"params": {canonical(params)}, "trial": {trial}, "rows": {rows}}}\n'
        write_atomically(self._path(params, trial), text.encode())


def _read_json(path):
    try:
        return json.loads(path.read_text(encoding="utf-8"))
    except ValueError:
        raise ValueError(f"store: {path} is damaged. {_AFTER_DAMAGE[path.name == 'manifest.json']}") from None

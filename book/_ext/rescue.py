"""Move what a user has saved among the built pages to `notebooks/`, before a build or `make clean` destroys it.

`make lab` of dqlab 0.2 opened `_build/html/_sources/book`, so users' copies and edits may be there.
Only the standard library is used, because `make clean` also runs without a virtual environment.
"""

from __future__ import annotations

import hashlib
import json
import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

WORKSPACE = "notebooks"
HTML = "_build/html"
SOURCES = f"{HTML}/_sources"
STAMP = "_build/book.digest"
MANIFEST = f"{HTML}/.buildinfo.sources"  # `make site` and `make zip` leave out files with such a name
BACKUP = "previous-build"
CHECKPOINTS = ".ipynb_checkpoints"


def hash_file(path: Path) -> str | None:
    """Return the SHA-256 of a file, or None if it is not a file."""
    return hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else None


def read_manifest(path: Path) -> dict[str, str]:
    """Return the hashes in a manifest by file name. A missing or damaged one vouches for no file."""
    try:
        return dict(json.loads(path.read_text(encoding="utf-8")))
    except (FileNotFoundError, TypeError, ValueError):
        return {}


def list_candidates(root: Path) -> list[Path]:
    """List every file in `_sources`, and notebooks elsewhere in the site, all of which JupyterLab could reach."""
    notebooks = (path for path in (root / HTML).rglob("*.ipynb") if root / HTML / "_downloads" not in path.parents)
    return sorted(path for path in {*(root / SOURCES).rglob("*"), *notebooks} if path.is_file())


def find_source(root: Path, path: Path) -> Path | None:
    """Return the file of the book from which the build writes `path`, if there is one."""
    if root / SOURCES / "book" not in path.parents or CHECKPOINTS in path.parts:
        return None
    source = root / path.relative_to(root / SOURCES)
    return source if source.is_file() else None


def record_build(root: Path) -> None:
    """Store the hashes of the files that the build owns, so that a later edit can be recognised."""
    if not (root / SOURCES).is_dir():
        return
    before = read_manifest(root / MANIFEST)
    names = {path: path.relative_to(root).as_posix() for path in list_candidates(root)}
    hashes = {name: hash_file(path) if find_source(root, path) else before.get(name) for path, name in names.items()}
    (root / MANIFEST).write_text(json.dumps(hashes), encoding="utf-8")


def list_changed(root: Path, manifest: dict[str, str]) -> Iterator[Path]:
    """Yield the files that equal neither their entry in the manifest nor their source."""
    for path in list_candidates(root):
        source = find_source(root, path)
        known = (manifest.get(path.relative_to(root).as_posix()), hash_file(source) if source else None)
        if hash_file(path) not in known:
            yield path


def looks_edited(root: Path, path: Path) -> bool:
    """Tell whether Jupyter has made a checkpoint of a file, or the file is newer than the last complete build."""
    checkpoint = path.parent / CHECKPOINTS / f"{path.stem}-checkpoint{path.suffix}"
    stamp = root / STAMP
    return checkpoint.exists() or (stamp.exists() and path.stat().st_mtime > stamp.stat().st_mtime)


def copy_without_overwriting(root: Path, path: Path, folder: Path) -> Path:
    """Copy a file to its place below `folder`, under a new name if a different file is there; return the copy."""
    base = root / SOURCES / "book" if root / SOURCES / "book" in path.parents else root / HTML
    target, number = folder / path.relative_to(base), 0
    while target.is_symlink() or (target.exists() and hash_file(target) != hash_file(path)):
        number += 1
        target = target.with_name(f"{path.stem}-rescued-{number}{path.suffix}")
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy2(path, target)
    return target


def move_out(root: Path, path: Path) -> None:
    """Move a user's file to the workspace. Left among the pages, it would be published with them."""
    target = copy_without_overwriting(root, path, root / WORKSPACE)
    if source := find_source(root, path):
        shutil.copyfile(source, path)
        (root / STAMP).unlink(missing_ok=True)  # the next build restores the version with outputs
    else:
        path.unlink()
    if CHECKPOINTS not in path.parts:
        print(f"Moved your {path.relative_to(root)} to {target.relative_to(root)}")


def rescue_work(root: Path) -> None:
    """Save every file among the built sources that the build is not known to have written."""
    manifest = read_manifest(root / MANIFEST)
    changed = list(list_changed(root, manifest))
    # Without a manifest an edit can look like a built file. Such files are saved too, but apart from the user's own.
    unsure = [path for path in changed if not manifest and find_source(root, path) and not looks_edited(root, path)]
    try:
        for path in changed:
            if path in unsure:
                copy_without_overwriting(root, path, root / WORKSPACE / BACKUP)
            else:
                move_out(root, path)
    except OSError as error:
        sys.exit(f"Stopped: {HTML} may hold your work, and it cannot be saved in {WORKSPACE}/: {error}")
    if unsure:
        print(f"Copied {len(unsure)} built files to {WORKSPACE}/{BACKUP}. Delete that folder if you edited none.")
    record_build(root)


@contextmanager
def record_afterwards(root: Path) -> Iterator[None]:
    """Record what a build has written, even if it fails or is interrupted."""
    try:
        yield
    finally:
        record_build(root)


if __name__ == "__main__":
    rescue_work(Path(__file__).resolve().parents[2])

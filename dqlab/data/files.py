"""Data files: found in a folder or the cache, or downloaded, and checked against what was published."""

import contextlib
import hashlib
import os
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple


class DataUnavailable(OSError):
    """A data set is in no folder and cannot be downloaded."""


class _WrongDownload(DataUnavailable, ValueError):
    """A download has the wrong checksum. Callers may catch it as a ValueError, like that of a damaged local file."""


class File(NamedTuple):
    """A file of a data set: its name, its checksum, and its address (None if it cannot be downloaded in this form).

    `beside` lists files that must lie in the same folder; they have no `read`. An excerpt has only some of the rows.
    `mirrors` are tried before `url`; the checksum makes them as safe.
    """

    name: str
    checksum: str
    url: str | None
    read: Callable | None = None  # path, *paths of the files beside -> (X, y)
    beside: tuple = ()
    is_excerpt: bool = False
    mirrors: tuple[str, ...] = ()


def folders():
    """The folders to search: $DQLAB_DATA if it is set, then the cache."""
    given = os.environ.get("DQLAB_DATA")
    if given and not Path(given).is_dir():
        raise ValueError(f"DQLAB_DATA: expected the path of a folder, got {given!r}")
    return [Path(given), cache()] if given else [cache()]


def cache():
    """The user's own cache folder."""
    import pooch

    return Path(pooch.os_cache("dqlab"))


def find(entry):
    """The first file of the entry that lies in a folder, with those beside it, as (file, path), or None. Excerpts come last."""
    places = [(file, folder) for folder in folders() for file in entry.files]
    for file, folder in sorted(places, key=lambda place: place[0].is_excerpt):
        if all((folder / part.name).is_file() for part in (file, *file.beside)):
            return file, folder / file.name
    return None


def verify(path, file):
    """Check a file, and those beside it, against their checksums."""
    for part in file.beside:
        verify(path.with_name(part.name), part)
    algorithm, expected = file.checksum.split(":")
    with path.open("rb") as stream:
        found = hashlib.file_digest(stream, algorithm).hexdigest()
    if found != expected:
        remedy = f"Replace it by {file.url}" if file.url else "Remove it"
        raise ValueError(
            f"data: {path} has {algorithm} {found}, expected {expected}: it is damaged or another version. {remedy}"
        )


def is_offline() -> bool:
    """Whether $DQLAB_OFFLINE forbids downloads. A value that is not understood does."""
    return os.environ.get("DQLAB_OFFLINE", "").strip().lower() not in ("", "0", "false", "no", "off")


def download(name, file):
    """Get the file into the cache, and those beside it, as (file, path)."""
    parts = (*file.beside, file)
    names = " and ".join(part.name for part in parts)
    place = f"as {names}, into {cache()} or into a folder whose path is in the environment variable DQLAB_DATA"
    if file.url is None:
        raise DataUnavailable(f"{name} is in no folder here and has no address to download it from. Put it, {place}")
    urls = " and ".join(" or ".join((*part.mirrors, part.url)) for part in parts)
    if is_offline():
        raise DataUnavailable(
            f"{name} is in no folder here, and the environment variable DQLAB_OFFLINE forbids downloads. Unset it, or "
            f"get {urls} in some other way and put it, {place}"
        )
    try:
        for part in parts:
            path = _retrieve(part)
    except OSError as error:  # requests' exceptions are among them
        raise DataUnavailable(
            f"{name} is in no folder here and cannot be downloaded ({error}). Get {urls} in some other way and put it, "
            f"{place}"
        ) from error
    except ValueError as error:  # pooch has compared the checksums, and deleted the download
        raise _WrongDownload(
            f"{name} is in no folder here, and the download of {part.name} does not have the checksum {part.checksum}; "
            f"the server may have sent an error page. Try again later, or get {urls} in some other way and put it, {place}"
        ) from error
    return file, Path(path)


def _retrieve(file: File) -> str:
    """Download from the first address that delivers the right checksum, or raise the error of the last."""
    import pooch

    downloader = pooch.HTTPDownloader(progressbar=True, timeout=30)
    options = {"known_hash": file.checksum, "fname": file.name, "path": cache(), "downloader": downloader}
    for mirror in file.mirrors:
        with contextlib.suppress(OSError, ValueError):
            return pooch.retrieve(mirror, **options)
    return pooch.retrieve(file.url, **options)

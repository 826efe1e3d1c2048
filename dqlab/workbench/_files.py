"""How a user's file reaches a page: by an upload, or by its path."""

from __future__ import annotations

import itertools
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from .._support._files import create_file
from ..explore._widgets import name_tooltip, read_upload
from ..tables.errors import Advice

FOLDER = Path("workbench-files")


class Stamp(NamedTuple):
    """Tells whether a file has been edited since a result was computed from it."""

    size: int
    modified: int


def read_stamp(path: Path | str) -> Stamp | None:
    try:
        status = Path(path).expanduser().stat()
    except (OSError, ValueError, RuntimeError):  # the reader explains these
        return None
    return Stamp(status.st_size, status.st_mtime_ns)


def spell_control(label: str, advice: Advice) -> str:
    """How to follow a reader's advice with the control of this label."""
    return f"tick '{label}'" if advice.value is True else f"set {label} to {advice.value}"


def save_upload(name: str, content: bytes) -> Path:
    """Save under a name that no other content has, so that earlier results keep their data."""
    FOLDER.mkdir(exist_ok=True)
    first = FOLDER / Path(name).name
    numbered = (first.with_stem(f"{first.stem}-{number}") for number in itertools.count(2))
    path = next(one for one in itertools.chain([first], numbered) if not one.exists() or one.read_bytes() == content)
    if not path.exists():
        create_file(path, content)
    return path


class FilePicker:
    """A button and a field. An upload is saved, and its path appears in the field, so a lost one is noticed."""

    def __init__(self, say: Callable[[str], None], **looks: object) -> None:
        import ipywidgets as w

        self._say = say
        self.arriving = ""  # the name of an upload, while `path` announces it
        self.upload = w.FileUpload(
            description="Choose the file",
            layout={"width": "calc(100% - 4px)"},
            **name_tooltip("Upload a table of your own."),
        )
        self.path = w.Text(
            description="or its path",
            placeholder="for large files",
            continuous_update=False,
            **name_tooltip("The path of a table on the computer that runs Jupyter."),
            **looks,
        )
        # The same file gives the same value again. ipywidgets 7 counts the uploads, and 8 lets us clear the value.
        self._has_counter = self.upload.has_trait("_counter")
        self.upload.observe(self._receive, "_counter" if self._has_counter else "value")

    def read_path(self) -> str:
        return str(self.path.value).strip().strip("\"'")  # file managers copy paths with quotes

    def _receive(self, change: object) -> None:
        if not self.upload.value:
            return
        try:
            self.arriving, content = read_upload(self.upload)
            self.path.value = str(save_upload(self.arriving, content))
        except OSError as error:
            self._say(f"The upload could not be saved in {FOLDER}: {error.strerror}. Enter the file's path instead.")
        finally:
            self.arriving = ""
        if not self._has_counter:
            self.upload.value = ()

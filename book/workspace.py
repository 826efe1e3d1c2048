"""Fill `notebooks/`, the folder that `make lab` opens: ``python book/workspace.py``.

The folder is the user's. A file there is updated only while it is exactly as this script wrote it, and none is deleted.
"""

from __future__ import annotations

import hashlib
import json
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT / "book" / "_ext")]

from rescue import SOURCES, WORKSPACE, hash_file, read_manifest, rescue_work  # noqa: E402

MANIFEST = ".manifest.json"
PATTERNS = ["*.md", "*/*.md", "*/*.ipynb", "coursework/my_quantizer.py"]  # not the masters, which are one level deeper
EDITION = '"id": "dqlab"'  # the cell that only a reader's edition has (_ext/edition.py)
PAGE_LINK = re.compile(r"\]\((?:\.\./){3}book/([\w/-]+)\.html")
SERVED = "http://localhost:8000"


def list_files(root: Path) -> list[str]:
    """List what a reader gets, relative to the folder `book`."""
    names = (path.relative_to(root / "book") for pattern in PATTERNS for path in (root / "book").glob(pattern))
    return sorted(name.as_posix() for name in names if not name.parts[0].startswith((".", "_")))


def redirect_links(root: Path, name: str, text: str) -> str:
    """Point an edition's links to the other notebooks, or to `make serve`: JupyterLab shows pages without style."""

    def redirect(link: re.Match[str]) -> str:
        notebook = f"{link[1]}.ipynb"
        if notebook != name and (root / "book" / notebook).is_file():
            return f"](../{notebook}"
        return f"]({SERVED}/book/{link[1]}.html"

    return PAGE_LINK.sub(redirect, text)


def read_current(root: Path, name: str) -> bytes:
    """Return a chapter with its outputs if the book is built, and any other file as it is in `book`."""
    built = root / SOURCES / "book" / name
    if name.endswith(".ipynb") and built.is_file() and EDITION in (text := built.read_text(encoding="utf-8")):
        return redirect_links(root, name, text).encode()
    return (root / "book" / name).read_bytes()


def write_atomically(path: Path, content: bytes) -> None:
    """Write a file so that an interruption leaves no fragment, which would look like a user's edit."""
    path.parent.mkdir(parents=True, exist_ok=True)
    part = path.with_name(f".{path.name}.part")
    part.write_bytes(content)
    part.replace(path)


def update_workspace(root: Path) -> list[str]:
    """Add missing files and update unchanged ones. Return those that the user changed and the book has changed too."""
    folder = root / WORKSPACE
    written, outdated = read_manifest(folder / MANIFEST), []
    for name in list_files(root):
        content = read_current(root, name)
        current, present = hashlib.sha256(content).hexdigest(), hash_file(folder / name)
        if present in (None, current, written.get(name)):
            if present != current:
                write_atomically(folder / name, content)
            written[name] = current
        elif written.get(name) != current:
            outdated.append(name)
    write_atomically(folder / MANIFEST, json.dumps(written, indent=1).encode())
    return outdated


def main() -> None:
    rescue_work(ROOT)
    for name in update_workspace(ROOT):
        print(f"Kept your {WORKSPACE}/{name}. To get the book's current version, rename yours and run make lab again.")
    print(f"Your notebooks are in {WORKSPACE}/. No make command deletes or overwrites what you save there.")
    if (ROOT / SOURCES).is_dir():
        print("Links to the book's pages work while make serve runs.")
    else:
        print("The book is not built, so the chapters have no outputs. To get them, run make book and then make lab.")


if __name__ == "__main__":
    main()

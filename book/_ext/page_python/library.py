"""Choose the files of dqlab that a page may load."""

from __future__ import annotations

from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
# The site is public, and the coursework and its grader stay in Jupyter. The page has its own copy of `lessons`.
LEFT_OUT = {"_book", "command", "coursework", "grading", "lessons"}
SUFFIXES = {".py", ".csv", ".json", ".toml"}


def list_library() -> dict[str, Path]:
    """The files, by their names in the archive."""
    files = {"without_numba.py": Path(__file__).with_name("without_numba.py")}
    for path in sorted((ROOT / "dqlab").rglob("*")):
        name = path.relative_to(ROOT)
        is_hidden = any(part.startswith((".", "__pycache__")) for part in name.parts)
        if path.suffix in SUFFIXES and name.parts[1] not in LEFT_OUT and not is_hidden:
            files[name.as_posix()] = path
    return files

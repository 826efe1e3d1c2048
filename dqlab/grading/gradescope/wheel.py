"""Build dqlab's wheel from a project's folder, with the visible tests that it has now."""

import shutil
import subprocess
import sys
from importlib import metadata
from pathlib import Path

ROOT_FILES = ("pyproject.toml", "_toc.yml", "README.md", "LICENSE", "LICENSE-TEXT")
OLDEST_SETUPTOOLS = 77  # as in pyproject.toml


def build(root: Path, folder: Path) -> Path:
    """Build the wheel in an empty folder, from a copy: setuptools leaves files where it builds.

    Raises
    ------
    ValueError
        If `root` lacks the sources, or the build fails.
    """
    if not (root / "pyproject.toml").is_file():
        raise ValueError(f"{root} has no pyproject.toml from which to build dqlab's wheel")
    for name in ROOT_FILES:
        shutil.copy(root / name, folder)
    shutil.copytree(root / "dqlab", folder / "dqlab", ignore=shutil.ignore_patterns("__pycache__"))
    shutil.copytree(root / "book", folder / "book", ignore=shutil.ignore_patterns("_*", "coursework"))
    if _has_setuptools():
        arguments = ["-c", "from setuptools import build_meta; build_meta.build_wheel('dist')"]
        remedy = ""
    else:
        arguments = ["-m", "pip", "wheel", "--quiet", "--no-deps", "--wheel-dir", "dist", "."]
        remedy = f" (it needs a network, or setuptools {OLDEST_SETUPTOOLS} or later)"
    done = subprocess.run([sys.executable, *arguments], cwd=folder, capture_output=True, text=True, errors="replace")
    if done.returncode:
        last_lines = done.stderr.strip().splitlines()[-10:]
        raise ValueError("\n".join([f"the build of dqlab's wheel failed{remedy}:", *last_lines]))
    return next((folder / "dist").glob("*.whl"))


def _has_setuptools() -> bool:
    try:
        return int(metadata.version("setuptools").partition(".")[0]) >= OLDEST_SETUPTOOLS
    except metadata.PackageNotFoundError:
        return False

"""Find the course's public repository, from which notebooks install dqlab and its kernels."""

import os
import re
import subprocess
from pathlib import Path
from typing import NamedTuple

import yaml

MASTERS = "book/coursework/masters"
_GITHUB = re.compile(r"https://github\.com/([\w.-]+)/([\w.-]+?)(?:\.git)?/?")
_GITHUB_BY_SSH = re.compile(r"^(?:ssh://)?git@github\.com[:/]")
_WEB_ADDRESS = re.compile(r"(https?://)(?:[^/]*@)?([\w.:/~%-]+)")  # what precedes an @ may be a token


class Repository(NamedTuple):
    """A git URL and a branch, which is empty for the default one."""

    url: str
    branch: str = ""

    @property
    def address(self) -> str:
        """The URL and the branch as pip takes them."""
        return f"{self.url}@{self.branch}" if self.branch else self.url

    @property
    def on_github(self) -> tuple[str, str] | None:
        """The owner and the name, or None for another host."""
        found = _GITHUB.fullmatch(self.url)
        return (found[1], found[2]) if found else None


def find_repository(root: Path) -> Repository | None:
    """Return the repository in `_config.yml`, or else the checkout's own, unless that holds the solutions."""
    if configured := read_configured(root):
        return configured
    if any((root / MASTERS).glob("*.ipynb")):
        return None
    return read_workflow() or read_origin(root)


def read_configured(root: Path) -> Repository | None:
    """Return the repository that `_config.yml` names."""
    path = root / "_config.yml"
    if not path.is_file():
        return None
    try:
        settings = (yaml.safe_load(path.read_text(encoding="utf8")) or {}).get("repository") or {}
        url = (settings.get("url") or "").rstrip("/")
    except (yaml.YAMLError, AttributeError):
        raise ValueError(f'{path}: expected YAML with repository: {{url: "https://...", branch: main}}') from None
    return Repository(url, str(settings.get("branch") or "")) if url else None


def read_workflow() -> Repository | None:
    """Return the repository whose GitHub workflow is running."""
    name = os.environ.get("GITHUB_REPOSITORY")
    if not name:
        return None
    server = os.environ.get("GITHUB_SERVER_URL", "https://github.com")
    _, _, branch = os.environ.get("GITHUB_REF", "").partition("refs/heads/")
    return Repository(f"{server}/{name}", branch)


def read_origin(folder: Path) -> Repository | None:
    """Return the web address of a clone's remote `origin`, without credentials."""
    if not (folder / ".git").exists():  # git would answer for a repository above it
        return None
    try:
        done = subprocess.run(["git", "config", "remote.origin.url"], cwd=folder, capture_output=True, encoding="utf8")
    except FileNotFoundError:
        return None
    found = _WEB_ADDRESS.fullmatch(_GITHUB_BY_SSH.sub("https://github.com/", done.stdout.strip()))
    return Repository(found[1] + found[2].rstrip("/").removesuffix(".git")) if found else None

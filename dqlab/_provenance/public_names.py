"""Find the subpackages that export a name. Their source is read, since importing them would load numba and PyTorch."""

import functools
import re
from pathlib import Path

_LIBRARY = Path(__file__).parents[1]
_PACKAGES = ("[a-z]*", "theory/*", "experiments/*", "coursework/challenge")
_MODULES = {
    "testing": "testing.py",
    "theory.compressed": "theory/compressed.py",
    "theory.rate_distortion": "theory/rate_distortion.py",
    "network_plots": "figures/network_plots.py",
    "planes": "figures/planes.py",
    "plots": "figures/plots.py",
    "questions": "explore/questions.py",
}


def suggest_paths(name: str) -> str:
    """The end of the error for ``dq.name``, which says where the name is; empty if it is nowhere."""
    paths = [f"dq.{module}.{name}" for module, names in _read_exports().items() if name in names]
    return f"; use {' or '.join(paths)}" if paths else ""


@functools.cache
def _read_exports() -> dict[str, frozenset[str]]:
    files = {}
    for pattern in _PACKAGES:
        for file in sorted(_LIBRARY.glob(f"{pattern}/__init__.py")):
            files[".".join(file.parent.relative_to(_LIBRARY).parts)] = file
    files |= {module: _LIBRARY / path for module, path in _MODULES.items()}
    return {module: _read_names(file) for module, file in files.items()}


def _read_names(file: Path) -> frozenset[str]:
    """The strings in ``__all__``; of a module without it, the definitions. Parsing would delay ``hasattr``."""
    try:
        source = file.read_text(encoding="utf8")
    except OSError:  # the library may be in an archive, and `hasattr` must not fail
        return frozenset()
    if listed := re.search(r"\n__all__ = \[([^\]]*)", source):
        return frozenset(re.findall(r'"(\w+)"', listed[1]))
    if file.name == "__init__.py":
        return frozenset()
    return frozenset(re.findall(r"\n(?:def|class) (\w+)", source))

"""Find the subpackages that export a name, or a near one.

Their source is read, since importing them would load numba and PyTorch.
"""

import functools
import re
from pathlib import Path
from typing import NoReturn

from .._guesses.words import NAMES, find_similar, simplify

_LIBRARY = Path(__file__).parents[2]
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
_MAIN = ("quantizers", "algorithms", "problems", "networks", "clock")  # where a near name is looked for
_LOADING = (
    "dq.algorithms.Run.open(path) for a saved run, dq.comparison.Comparison.read(path) for a comparison, "
    "dq.data.load(name) for a data set, or dq.data.read(path) for a table"
)
# Tasks that belong to a result or to an option. A function of the same name in a subpackage does something else.
_TASKS = {
    **dict.fromkeys(["load", "open", "read", "loadrun"], _LOADING),
    "lasso": "dq.problems.LeastSquares(X, y, l1=0.1), or Logistic(X, y, l1=0.1)",
    "plot": "run.plot() or comparison.plot() on a result; dq.plots draws several runs, and dq.lessons.plot a lab's curves",
    "save": "run.save(path) or comparison.save(path) on a result",
}


@functools.lru_cache
def suggest_paths(name: str, package: str = "") -> str:
    """The end of the error for ``dq.name`` or ``dq.package.name``: where that name or a near one is, if anywhere."""
    if name.startswith("_") or name in _list_submodules(package):  # a probe, or the import of a submodule
        return ""
    if task := _TASKS.get(simplify(name)):
        return f"; use {task}"
    exports = _read_exports()
    # If two packages have the same name, the one that was asked has priority.
    homes = {one: module for module in reversed((package, "", *_MAIN)) for one in sorted(exports.get(module, ()))}
    near = find_similar(name, homes, NAMES)
    near = [one for one in near if package and homes[one] == package] or near
    paths = [_join(homes[one], one) for one in near]
    if exact := [_join(module, name) for module in exports if name in exports[module]]:
        respelled = [path for path, one in zip(paths, near, strict=True) if simplify(one) == simplify(name)]
        return f"; use {' or '.join(dict.fromkeys([*respelled, *exact]))}"
    return f"; did you mean {' or '.join(paths)}?" if paths else ""


def refuse_attribute(package: str, name: str) -> NoReturn:
    """A package's ``__getattr__``: an error that suggests names."""
    hint = suggest_paths(name, package.partition(".")[2])
    raise AttributeError(f"module {package!r} has no attribute {name!r}{hint}")


def _join(module: str, name: str) -> str:
    return f"dq.{module}.{name}" if module else f"dq.{name}"


@functools.cache
def _list_submodules(package: str) -> frozenset[str]:
    return frozenset(file.stem for file in (_LIBRARY / package).glob("*"))


@functools.cache
def _read_exports() -> dict[str, frozenset[str]]:
    files = {"": _LIBRARY / "__init__.py"}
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

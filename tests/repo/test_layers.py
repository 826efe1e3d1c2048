"""The layout of the library: two loose files, and packages that import only from those below them."""

import ast
import graphlib

import pytest

from tests.conftest import ROOT

LIBRARY = ROOT / "dqlab"
# From the top down. CONTRIBUTING shows the same order.
ORDER = (
    "testing command workbench grading coursework experiments estimators comparison torch compression algorithms "
    "quantizers problems data lattices lab networks clock bits streams tables explore figures _jit _book lessons theory protocols _support"
).split()
FILES = {
    ".".join(path.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__"): path
    for path in LIBRARY.rglob("*.py")
    if "visible_tests" not in path.parts
}


def find_imports(module, source=None):
    """The modules of dqlab that a module imports, also inside functions."""
    package = (module if FILES[module].name == "__init__.py" else module.rpartition(".")[0]).split(".")
    found = set()
    for node in ast.walk(ast.parse(source or FILES[module].read_text(encoding="utf8"))):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            above = package[: len(package) + 1 - node.level] if node.level else []
            base = ".".join([*above, *filter(None, [node.module])])
            found |= {name if (name := f"{base}.{alias.name}") in FILES else base for alias in node.names}
    return {name for name in found if name.startswith("dqlab.")}


def find_part(module):
    return module.split(".")[1]


def test_the_order_names_exactly_what_is_there():
    assert sorted(ORDER) == sorted({find_part(module) for module in FILES if module != "dqlab"})
    assert {path.name for path in LIBRARY.glob("*.py")} == {"__init__.py", "testing.py"}


def test_imports_are_found_in_every_form():
    source = "import dqlab.lab\nfrom .. import data, run\ndef f():\n    from ..figures.plots import x\n    from . import fixed"
    assert find_imports("dqlab.bits.radix", source) == {
        "dqlab.lab",
        "dqlab.data",
        "dqlab.figures.plots",
        "dqlab.bits.fixed",
    }


@pytest.mark.parametrize("part", ORDER)
def test_a_package_imports_only_from_below(part):
    allowed = {"theory"} if part == "theory" else set(ORDER[ORDER.index(part) :])
    modules = [module for module in FILES if module != "dqlab" and find_part(module) == part]
    imports = [(module, other) for module in modules for other in find_imports(module)]
    assert modules and [pair for pair in imports if find_part(pair[1]) not in allowed] == []
    assert [pair for pair in imports if pair[1] not in FILES] == [], "the library does not use its old paths"


def test_the_library_has_no_import_cycle():
    graphlib.TopologicalSorter({name: find_imports(name) for name in FILES}).prepare()


@pytest.mark.parametrize("part", ["quantizers", "problems", "comparison"])
def test_the_folders_of_a_package_have_no_import_cycle(part):
    """A folder counts as one module, so none of its files may import a loose file that needs another of them."""
    inside = {module: module.split(".")[2] for module in FILES if module.startswith(f"dqlab.{part}.")}
    needs = {child: set() for child in inside.values()}
    for module, child in inside.items():
        needs[child] |= {inside[other] for other in find_imports(module) if other in inside} - {child}
    assert any(needs.values())
    graphlib.TopologicalSorter(needs).prepare()


def test_contributing_shows_every_package_in_this_order():
    lines = (ROOT / "CONTRIBUTING.md").read_text(encoding="utf8").split("```text\ndqlab/\n")[1].split("\ntests/")[0]
    shown = [
        line.split()[0].rstrip("/") for line in lines.splitlines() if line[2] != " " and line.split()[0][-1] == "/"
    ]
    assert shown == [part for part in ORDER if (LIBRARY / part).is_dir()]

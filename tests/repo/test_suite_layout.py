"""The layout of tests/: packages in one tree, and no test file that imports another."""

import ast
from importlib.util import resolve_name

import pytest

from tests.conftest import ROOT

TESTS = ROOT / "tests"


def imported_test_files(source, package):
    """The modules named test_* that `source`, a file of `package`, imports at any depth."""
    names = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            names += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            module = resolve_name("." * node.level + (node.module or ""), package)
            names += [f"{module}.{alias.name}" for alias in node.names]
    return [name for name in names if name.startswith("tests.") and ".test_" in name]


@pytest.mark.parametrize(
    "source, wrong",
    [
        ("from .test_ratq import draws", True),
        ("from . import test_ratq", True),
        ("import tests.bits.test_bits", True),
        ("def f():\n    from ..bits.test_bits import codes", True),
        ("from tests.support import oracles", False),
        ("from dqlab import testing", False),
    ],
)
def test_an_import_of_a_test_file_is_recognised(source, wrong):
    assert bool(imported_test_files(source, "tests.quantizers")) == wrong


def test_no_file_imports_a_test_file():
    found = {}
    for path in TESTS.rglob("*.py"):
        file = path.relative_to(ROOT)
        if names := imported_test_files(path.read_text(encoding="utf8"), ".".join(file.parent.parts)):
            found[file.as_posix()] = names
    assert not found, "move what is shared to tests/support or a conftest.py"


def test_only_the_configuration_is_outside_the_folders():
    assert {path.name for path in TESTS.glob("*.py")} == {"__init__.py", "conftest.py"}
    assert not list((TESTS / "support").rglob("test_*.py"))


def test_every_folder_of_tests_is_a_package():
    """Otherwise pytest puts a folder inside tests/ on sys.path, where tests/torch could shadow PyTorch."""
    folders = {folder for path in TESTS.rglob("test_*.py") for folder in path.parents if folder.is_relative_to(TESTS)}
    assert [folder for folder in folders if not (folder / "__init__.py").is_file()] == []

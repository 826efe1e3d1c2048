"""Run the tests nearest to what has changed: ``python -m tests.support.affected [commit]``, or ``make check``.

From most modules of dqlab imports lead to nearly every test, if one only goes on for long enough. So this goes outwards from the
changed files, from importer to importer, and stops where it first meets tests. ``make test-all`` runs them all.
"""

import ast
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.conftest import ROOT

PLACES = ("dqlab", "tests", "book", "benchmarks")
RECORDS = Path("tests/support/records/table.py")
CONTRACTS = Path("tests/quantizers/test_contract.py")


def changed(since):
    """The files that differ from where this branch left `since`, those that git does not know yet among them."""

    def git(*command):
        return subprocess.run(["git", *command], cwd=ROOT, check=True, capture_output=True, text=True).stdout

    start = git("merge-base", since, "HEAD").strip()
    names = git("diff", "--name-only", "-z", start) + git("ls-files", "--others", "--exclude-standard", "-z")
    return {Path(name) for name in names.split("\0") if name}


def sources():
    """Python files and notebooks by the names under which they are imported."""
    found = {}
    for place in PLACES:
        for file in sorted((ROOT / place).rglob("*.py")):
            path = file.relative_to(ROOT)
            if "visible_tests" in path.parts:  # loaded by otter-grader
                continue
            script = (path.parent.name, path.stem) if (file.parent / "__init__.py").is_file() else (path.stem,)
            parts = path.with_suffix("").parts if place in ("dqlab", "tests") else script
            found[".".join(parts[:-1] if parts[-1] == "__init__" else parts)] = path
    return found


def imports(tree, package):
    """Local name -> (module, attribute or None), for every import in a file, also inside its functions."""
    found = {}
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            for alias in node.names:
                found[alias.asname or alias.name.split(".")[0]] = (
                    alias.name if alias.asname else alias.name.split(".")[0],
                    None,
                )
        elif isinstance(node, ast.ImportFrom):
            parts = package.split(".")
            start = parts[: len(parts) - node.level + 1] if node.level else []
            module = ".".join([*start, *([node.module] if node.module else [])])
            found |= {alias.asname or alias.name: (module, alias.name) for alias in node.names}
    return found


def chains(tree):
    """Every dotted name in a file, and its beginnings: ``dq.quantizers.RATQ``, ``dq.quantizers`` and ``dq``, as tuples."""
    for node in ast.walk(tree):
        names = []
        while isinstance(node, ast.Attribute):
            names.append(node.attr)
            node = node.value
        if isinstance(node, ast.Name):
            yield (node.id, *reversed(names))


def home(module, names, modules, imports_of):
    """The module in which ``module.names`` was made, however many packages pass it on."""
    while names:
        first, *rest = names
        if f"{module}.{first}" in modules:
            module, names = f"{module}.{first}", rest
        elif first in imports_of.get(module, ()) and modules[module].name == "__init__.py":
            module, attribute = imports_of[module][first]
            names = [attribute, *rest] if attribute else rest
        else:
            break
    return module


def importers():
    """File -> the files that use it."""
    modules = sources()
    texts = {name: (ROOT / path).read_text(encoding="utf8") for name, path in modules.items()}
    trees = {name: ast.parse(text) for name, text in texts.items()}
    imports_of = {
        name: imports(tree, name if modules[name].name == "__init__.py" else name.rpartition(".")[0])
        for name, tree in trees.items()
    }
    found = {path: set() for path in modules.values()}
    for name, path in modules.items():
        targets = [(module, [attribute] if attribute else []) for module, attribute in imports_of[name].values()]
        for first, *rest in set(chains(trees[name])):
            module, attribute = imports_of[name].get(first, (None, None))
            targets.append((module, [attribute, *rest] if attribute else rest))
        if is_test(path):  # what it runs as a program
            targets += [("dqlab", match.split(".")[1:]) for match in re.findall(r"\bdqlab(?:\.\w+)+", texts[name])]
        for module, names in targets:
            used = home(module, names, modules, imports_of)
            # Of a package the names say what is used: `import dqlab` by itself leads nowhere.
            if used in modules and (names or modules[used].name != "__init__.py"):
                found[modules[used]].add(path)
    for users in found.values():
        if RECORDS in users:  # the contracts name no quantizer: they run on all that have a record
            users.add(CONTRACTS)
    return found


def is_test(path):
    return path.name.startswith("test_") and path.suffix == ".py"


def tests_near(files, importers):
    """The tests among `files`, the changed notebooks, and for every other file the tests that are nearest to it."""
    found = {path for path in files if path.suffix == ".ipynb" and "masters" not in path.parts}
    texts = {path: (ROOT / path).read_text(encoding="utf8") for path in importers if is_test(path)}
    for file in files:
        reached, ring = {file}, {file}
        if not importers.get(file) and not is_test(file):  # a page, a setting, data, a program: who names it
            ring = {path for path, text in texts.items() if file.name in text}
        while ring and not any(map(is_test, ring)):
            ring = {path for inner in ring for path in importers[inner]} - reached
            reached |= ring
        found |= set(filter(is_test, ring))
    return sorted(path for path in found if (ROOT / path).exists())


def main(since="main"):
    tests = tests_near(changed(since), importers())
    if not tests:
        print(f"No test is near to what has changed since {since}.")
        return 0
    print(f"Tests near to what has changed since {since}:", *tests, sep="\n  ", flush=True)
    command = ["-m", "pytest", "-q", "-n", "auto", "--dist", "loadfile", "--nbval-lax", "--nbval-current-env"]
    command += ["-m", "not (browser or built or exhaustive)"]  # the built book may be missing or older than the change
    status = subprocess.run([sys.executable, *command, *map(str, tests)], cwd=ROOT).returncode
    return 0 if status == pytest.ExitCode.NO_TESTS_COLLECTED else status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

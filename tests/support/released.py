"""What dqlab offers to programs: every public name with its parameters, and the examples of its docstring.

`tests.support.release_files` stores it at a release, and tests compare every later state with it.
A name is public if the library reference shows it. What a notebook imports counts too, because students keep copies.
Internals that earlier releases stored stay in the interface; new ones do not enter it.
"""

import ast
import contextlib
import doctest
import importlib
import inspect
import json
import pkgutil
import re
import sys
from pathlib import Path

import dqlab
from dqlab._aliases import MOVED

ROOT = Path(__file__).parents[2]
RELEASES = sorted((ROOT / "tests" / "compat" / "stored").glob("interface-*.json"))


def public_modules():
    """dqlab, its packages, and the modules that stand alone in it."""
    yield dqlab
    for found in pkgutil.walk_packages(dqlab.__path__, "dqlab."):
        depth = found.name.count(".")
        if not any(part.startswith("_") for part in found.name.split(".")) and (depth == 1 or found.ispkg):
            yield importlib.import_module(found.name)


def public_names():
    """(name, module) of `public_modules`, and of those that stood alone in dqlab at a release."""
    yield from ((module.__name__, module) for module in public_modules())
    yield from ((old, importlib.import_module(old)) for old in MOVED if old.count(".") == 1 and "._" not in old)


def parameters(thing):
    """Parameters as one text: `name!` has to be given, `*name` only by its name, `**` takes whatever else there is."""
    try:
        signature = inspect.signature(thing)
    except (TypeError, ValueError):
        return ""
    marks = {
        inspect.Parameter.KEYWORD_ONLY: "*",
        inspect.Parameter.VAR_KEYWORD: "**",
        inspect.Parameter.VAR_POSITIONAL: "...",
    }
    return " ".join(
        marks.get(p.kind, "") + p.name + ("!" if p.default is p.empty and p.kind not in list(marks)[1:] else "")
        for p in signature.parameters.values()
        if not p.name.startswith("_")
    )


def examples(thing):
    """The examples in a docstring, with what they print."""
    found = doctest.DocTestParser().get_examples(inspect.getdoc(thing) or "")
    return "".join(textual(example) for example in found)


def textual(example):
    """An example as a docstring has it."""
    first, *rest = example.source.splitlines()
    return "\n".join([f">>> {first}", *(f"... {line}" for line in rest)]) + "\n" + example.want


def read_released_names():
    """The names in the interfaces of all releases."""
    return {name for release in RELEASES for name in json.loads(release.read_text(encoding="utf8"))}


def read_documented_modules():
    """dqlab, and the modules that the library reference lists."""
    pages = "\n".join(page.read_text(encoding="utf8") for page in (ROOT / "book" / "appendix").glob("*.md"))
    blocks = re.findall(r"^```\{api\}\n(.*?)^```", pages, re.DOTALL | re.MULTILINE)
    return {"dqlab", *" ".join(blocks).split()}


def is_shown(module, name):
    """Whether the reference of a module shows a name: one in its ``__all__``, or without that, one that it defines."""
    if hasattr(module, "__all__"):
        return name in module.__all__
    return getattr(getattr(module, name), "__module__", None) == module.__name__


def list_offered():
    """Yield (full name, object, whether it is public) for all that `public_names` offer, internals included."""
    documented = read_documented_modules()
    for path, module in public_names():
        names = getattr(module, "__all__", None) or [name for name in vars(module) if not name.startswith("_")]
        for name in names:
            thing = getattr(module, name)
            home = getattr(thing, "__module__", None) or "dqlab"
            if not inspect.ismodule(thing) and str(home).startswith("dqlab"):
                yield f"{path}.{name}", thing, path in documented and is_shown(module, name)


def list_imported(book=ROOT / "book"):
    """The full names that notebooks take by ``from dqlab... import``, and the attributes of those that they use."""
    for path in book.glob("[a-z]*/*.ipynb"):
        cells = json.loads(path.read_text(encoding="utf8"))["cells"]
        code = "\n".join("".join(cell["source"]) for cell in cells if cell["cell_type"] == "code")
        lines = re.findall(r"^ *(from dqlab[\w.]* import (?:\([^)]*\)|.*))", code, re.MULTILINE)
        for statement in ast.parse("\n".join(lines)).body:
            for one in statement.names:
                name = f"{statement.module}.{one.name}"
                yield name
                yield from (f"{name}.{used}" for used in re.findall(rf"\b{one.asname or one.name}\.(\w+)", code))


def describe_existing(names):
    found = {}
    for name in names:
        with contextlib.suppress(AttributeError, ImportError):
            path, _, last = name.rpartition(".")
            thing = getattr(pkgutil.resolve_name(path), last, None)  # a function may hide a module of its name
            thing = pkgutil.resolve_name(name) if thing is None else thing
            found[name] = [parameters(thing), ""] if callable(thing) else []
    return found


def interface():
    """{name: [parameters, examples]} of functions and classes, and the names of everything else."""
    released = read_released_names()
    found = {}
    for name, thing, is_public in list_offered():
        entries = {name: [parameters(thing), examples(thing)] if callable(thing) else []}
        if inspect.isclass(thing):
            members = {member for member in dir(thing) if not member.startswith("_")} - {"count", "index"}
            entries |= {f"{name}.{member}": [] for member in sorted(members)}
        found |= {key: entry for key, entry in entries.items() if is_public or key in released}
    return found | describe_existing({*released, *list_imported()} - found.keys())


def list_promised_modules():
    """The import paths that a release promises: those of the reference, and those that pickles of public objects name."""
    homes = {thing.__module__ for _, thing, is_public in list_offered() if is_public and hasattr(thing, "__module__")}
    return read_documented_modules() | homes


if __name__ == "__main__":
    json.dump(interface(), sys.stdout, indent=0, sort_keys=True, ensure_ascii=False)

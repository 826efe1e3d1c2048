"""What dqlab offers to programs: every public name with its parameters, and the examples of its docstring.

`tests.support.release_files` stores it at a release, and tests compare every later state with it.
"""

import doctest
import importlib
import inspect
import json
import pkgutil
import sys

import dqlab
from dqlab._aliases import MOVED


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
    )


def examples(thing):
    """The examples in a docstring, with what they print."""
    found = doctest.DocTestParser().get_examples(inspect.getdoc(thing) or "")
    return "".join(textual(example) for example in found)


def textual(example):
    """An example as a docstring has it."""
    first, *rest = example.source.splitlines()
    return "\n".join([f">>> {first}", *(f"... {line}" for line in rest)]) + "\n" + example.want


def interface():
    """{name: [parameters, examples]} of functions and classes, and the names of everything else."""
    kept = {}
    for path, module in public_names():
        names = getattr(module, "__all__", None) or [name for name in vars(module) if not name.startswith("_")]
        for name in names:
            thing, key = getattr(module, name), f"{path}.{name}"
            home = getattr(thing, "__module__", None) or "dqlab"
            if inspect.ismodule(thing) or not str(home).startswith("dqlab"):
                continue
            kept[key] = [parameters(thing), examples(thing)] if callable(thing) else []
            if inspect.isclass(thing):
                members = {n for n in dir(thing) if not n.startswith("_")} - {"count", "index"}
                kept |= {f"{key}.{member}": [] for member in sorted(members)}
    return kept


if __name__ == "__main__":
    json.dump(interface(), sys.stdout, indent=0, sort_keys=True, ensure_ascii=False)

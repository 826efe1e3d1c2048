"""Where the library's public names are explained, and which pages use them."""

from __future__ import annotations

import ast
import collections
import functools
import inspect
import json
import pkgutil
import re
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType
from typing import Any, NamedTuple

from sphinx.errors import ExtensionError
from sphinx.util.osutil import relative_uri

ROOT = Path(__file__).resolve().parents[2]
TOPICS = "api-topics"  # the folder, in the reference, of the pages that hold the entries of large modules


class Place(NamedTuple):
    """A name's entry: its page, as Sphinx calls it, its full name there, and the thing itself."""

    page: str
    name: str
    thing: Any

    def address(self, origin: str) -> str:
        """The link to it from the page `origin`."""
        return f"{relative_uri(f'{origin}.html', f'{self.page}.html')}#{self.name}"


def public(module: ModuleType) -> Iterator[str]:
    """``__all__``, or the functions that a module defines and the classes that it shows; never a module."""
    listed = getattr(module, "__all__", None)
    for name in listed or [one for one in vars(module) if not one.startswith("_")]:
        thing = getattr(module, name)
        if inspect.ismodule(thing) or not callable(thing):
            continue
        home = getattr(thing, "__module__", None) or ""
        if listed or home == module.__name__ or inspect.isclass(thing) and home.startswith("dqlab"):
            yield name


def list_topics() -> list[Path]:
    return sorted((ROOT / "book" / "reference" / TOPICS).glob("*.md"))


def read_directives(directive: str, files: list[Path]) -> Iterator[tuple[str, str]]:
    """Yield (page, name) for every name in the body of this directive."""
    block = re.compile(rf"^```\{{{directive}\}}\n(.*?)^```", re.DOTALL | re.MULTILINE)
    for file in files:
        page = file.relative_to(ROOT).with_suffix("").as_posix()
        for body in block.findall(file.read_text(encoding="utf-8")):
            yield from ((page, name) for name in body.split())


@functools.cache
def modules() -> dict[str, str]:
    """The page of every module in the reference."""
    files = sorted((ROOT / "book" / "reference").glob("*.md"))
    return {name: page for page, name in read_directives("api", files)}


@functools.cache
def places() -> dict[str, Place]:
    """Every public name, by its full name. Its entry is on its module's page, unless a topic lists it."""
    found: dict[str, Place] = {}
    for name, page in modules().items():
        try:
            module = pkgutil.resolve_name(name)
            things = {f"{name}.{one}": getattr(module, one) for one in public(module)}
        except Exception as error:
            raise ExtensionError(f"{page}.md lists {name}, which cannot be imported", error) from error
        found |= {full: Place(page, full, thing) for full, thing in things.items()}
    for page, name in read_directives("api-entries", list_topics()):
        if name not in found:
            raise ExtensionError(f"{page}.md lists {name}, which is not a public name of a module in the reference")
        if TOPICS in found[name].page:
            raise ExtensionError(f"{page}.md lists {name}, which {found[name].page}.md lists already")
        found[name] = found[name]._replace(page=page)
    return found


@functools.cache
def by_short_name() -> dict[str, Place]:
    """Those whose last part is like no other's: docstrings call them by it."""
    shorts: dict[str, list[Place]] = {}
    for name, place in places().items():
        shorts.setdefault(name.rpartition(".")[2], []).append(place)
    return {short: found[0] for short, found in shorts.items() if len({id(one.thing) for one in found}) == 1}


def code(path: Path) -> Iterator[ast.Module]:
    """The cells of a notebook that are Python and nothing else."""
    for cell in json.loads(path.read_text(encoding="utf-8"))["cells"]:
        if cell["cell_type"] == "code":
            try:
                yield ast.parse("".join(cell["source"]))
            except SyntaxError:
                continue


@functools.cache
def used_in(path: Path) -> tuple[str, ...]:
    """The public names that a chapter's code uses, in the order of their first use."""
    known: dict[str, str] = {}
    found: dict[str, None] = {}
    for tree in code(path):
        for node in ast.walk(tree):
            if isinstance(node, ast.Import):
                known |= {one.asname or one.name.split(".")[0]: one.name for one in node.names if one.name == "dqlab"}
            elif isinstance(node, ast.ImportFrom) and (node.module or "").split(".")[0] == "dqlab":
                known |= {one.asname or one.name: f"{node.module}.{one.name}" for one in node.names}
            elif isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name):  # such as q = dq.quantizers
                if (home := full_name(node.value, known)) and home not in places():
                    known[node.targets[0].id] = home
        for node in ast.walk(tree):
            if isinstance(node, ast.Attribute | ast.Name) and (name := full_name(node, known)) in places():
                found[name] = None
    return tuple(found)


def full_name(node: ast.expr, known: dict[str, str]) -> str:
    """``dq.quantizers.send`` as ``dqlab.quantizers.send``; nothing for what is no name of dqlab."""
    parts = []
    while isinstance(node, ast.Attribute):
        parts.append(node.attr)
        node = node.value
    if not isinstance(node, ast.Name) or node.id not in known:
        return ""
    return ".".join([known[node.id], *reversed(parts)])


@functools.cache
def users() -> dict[str, list[str]]:
    """The chapters that use each name, as paths below the book."""
    from dqlab._book.toc import read_toc

    found: dict[str, list[str]] = {}
    for file in (file for part in read_toc(ROOT).numbered_parts for file in part.chapters):
        path = ROOT / f"{file}.ipynb"
        for name in used_in(path) if path.is_file() else ():
            found.setdefault(name, []).append(file.removeprefix("book/"))
    return found


def sort_by_use(listed: list[Place]) -> list[Place]:
    """The most used first. Names that are used equally often keep their order."""
    return sorted(listed, key=lambda place: -count_uses()[id(place.thing)])


@functools.cache
def count_uses() -> collections.Counter[int]:
    """How many chapters and pages of the manual use each thing, under any of its names; by its ``id``."""
    used = [name for name, chapters in users().items() for _ in chapters]
    for page in (ROOT / "book" / "manual").glob("*.md"):
        paths = set(re.findall(r"\bdq((?:\.\w+)+)", page.read_text(encoding="utf-8")))
        used += [f"dqlab{path}" for path in paths]
    return collections.Counter(id(places()[name].thing) for name in used if name in places())

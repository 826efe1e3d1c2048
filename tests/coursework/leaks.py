"""What only instructors may see, and where a site shows it: lines of solutions, model solutions, hidden tests, and the names in them.

Texts are compared by their words alone, so that markup, highlighting, escapes and spaces do not hide one.
"""

import re
from typing import NamedTuple

import nbformat
from sphinx.search.en import SearchEnglish

from dqlab.grading.public.leaks import SHORTEST_LINE, list_secret_lines, normalise, read_texts, split_words
from tests.conftest import ROOT

STEMS = SearchEnglish({})


class Secrets(NamedTuple):
    """Lines as tuples of words, names that no public text has, and stems of words that no public text has.

    A stem that is a public word itself ("connected", of "connectedness") is none: titles stand in the search index as they are.
    """

    lines: dict
    names: set
    stems: set


def public_text():
    """Everything that a reader may see anyhow: the library, chapters, pages, and what students get."""
    yield from (path.read_text(encoding="utf8") for path in (ROOT / "dqlab").rglob("*.py"))
    for path in (ROOT / "book").rglob("*"):
        if "masters" in path.parts or path.suffix not in (".md", ".ipynb", ".yml", ".bib"):
            continue
        text = path.read_text(encoding="utf8")
        if path.suffix == ".ipynb":
            text = "\n".join(cell.source for cell in nbformat.reads(text, as_version=4).cells)
        yield text


def secrets(all_masters, public):
    """The distinctive part of what masters hold back, given all public text."""
    public = "\n".join(public)
    known, public_words = normalise(public), set(re.findall(r"\w+", public.lower()))
    public_parts = {part for word in public_words for part in word.split("_")}
    public_stems = {STEMS.stem(word) for word in public_words}
    lines, names, stems = {}, set(), set()
    for master in all_masters:
        for where, kind, line in list_secret_lines(master):
            inside, parts = normalise(line), frozenset(split_words(line.lower()))
            if len(inside) >= SHORTEST_LINE and not (parts <= public_parts and inside in known):
                lines[inside] = (where, line.strip(), parts)
            found = {word for word in re.findall(r"\w{6,}", line.lower()) if word not in public_words}
            names |= {word for word in found if kind == "code" and "_" in word.strip("_")}
            stems |= {STEMS.stem(word) for word in found if not word.isdigit()} - public_stems - public_words
    return Secrets(lines, names, stems)


def hits(site, known):
    """(file, what it shows) for every file of a site."""
    found = []
    for path in sorted(file for file in site.rglob("*") if file.is_file()):
        for name, text in read_texts(path):
            name = name.removeprefix(f"{site}/")
            found += [(name, what) for what in shown(text, known, path.name == "searchindex.js")]
    return found


def shown(text, known, index):
    """What of the secrets a text has; the search index holds stems of single words."""
    inside, joined = set(re.findall(r"\w+", text.lower())), None
    yield from sorted(known.names & inside)
    if index:
        yield from sorted(known.stems & inside)
    letters = {part for word in inside for part in word.split("_")}
    for line, (where, source, parts) in known.lines.items():
        if parts <= letters:
            joined = normalise(text) if joined is None else joined
            if line in joined:
                yield f"{where}: {source}"

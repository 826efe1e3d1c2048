"""Author-year citations and a list of references from `book/references.bib`, which has one field per line."""

from __future__ import annotations

import re
import unicodedata
from collections import defaultdict
from string import ascii_lowercase

Entry = dict[str, str]
ENTRY = re.compile(r"^@\w+\{([^,\s]+),(.*?)^\}", re.DOTALL | re.MULTILINE)
FIELD = re.compile(r"^\s*(\w+)\s*=\s*\{(.*)\},?$", re.MULTILINE)
ACCENT = re.compile(r"""\\(['`^"~]|[cv](?=\{))\{?(\w)""")
COMBINING = {"'": "\u0301", "`": "\u0300", "^": "\u0302", '"': "\u0308", "~": "\u0303", "c": "\u0327", "v": "\u030c"}


def parse_entries(bibtex: str) -> dict[str, Entry]:
    """Return the fields of every entry, by citation key. Years that would give equal citations get a letter: 2020a."""
    entries = {
        key: {name.lower(): decode_tex(value) for name, value in FIELD.findall(body)}
        for key, body in ENTRY.findall(bibtex)
    }
    by_citation: dict[tuple[str, str], list[Entry]] = defaultdict(list)
    for entry in entries.values():
        if "author" in entry and "year" in entry:
            by_citation[format_authors(entry), entry["year"]].append(entry)
    for group in by_citation.values():
        if len(group) > 1:
            for index, entry in enumerate(group):
                entry["year"] += ascii_lowercase[index]
    return entries


def decode_tex(text: str) -> str:
    r"""Replace TeX accents and dashes, and drop braces.

    >>> decode_tex(r"Tak{\'a}{\v{c}}, 1--9")
    'Takáč, 1–9'
    """
    text = ACCENT.sub(lambda found: found[2] + COMBINING[found[1]], text)
    return unicodedata.normalize("NFC", re.sub(r"[{}\\]", "", text).replace("--", "–"))


def format_authors(entry: Entry) -> str:
    """Return the authors as a citation names them.

    >>> format_authors({"author": "Cover, Thomas M. and Thomas, Joy A."})
    'Cover and Thomas'
    """
    names = [name.partition(",")[0] for name in entry["author"].split(" and ")]
    return f"{names[0]} et al." if len(names) > 2 else " and ".join(names)


def format_bibliography(entries: dict[str, Entry]) -> str:
    """Return a Markdown list of all entries, sorted by author."""
    lines = []
    for entry in sorted(entries.values(), key=lambda entry: (entry["author"].casefold(), entry["year"])):
        fields = ("journal", "booktitle", "publisher", "institution", "howpublished", "volume", "pages", "note")
        source = ", ".join(entry[field] for field in fields if field in entry)
        lines.append(f"- {entry['author'].replace(' and ', '; ')} ({entry['year']}). *{entry['title']}*. {source}")
    return "\n".join(lines)

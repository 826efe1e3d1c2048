"""The ideas of the proofs: read them, and check that they match the book's statements."""

from __future__ import annotations

import html
import re
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from sphinx.errors import SphinxError

FILE = "book/proof_ideas.yml"


class IdeaError(SphinxError):
    """The file of ideas does not match the book. Sphinx prints the message and fails the build."""

    category = f"Error in {FILE}"


class Entry(NamedTuple):
    """The HTML that goes below and above a statement."""

    idea: str
    setting: str


def load_ideas(path: Path, labels: list[str]) -> dict[str, Entry]:
    """The entry of each label. A label without an idea, or an idea without a label, is an error."""
    written = yaml.safe_load(path.read_text(encoding="utf8")) or {}
    problems = [f"{label} has no proof idea: add one." for label in labels if label not in written]
    problems += [
        f"{label} is not the label of a theorem, lemma, proposition or corollary: rename or remove its entry."
        for label in written
        if label not in labels
    ]
    if problems:
        raise IdeaError("\n".join(problems))
    return {label: parse_entry(label, entry) for label, entry in written.items()}


def parse_entry(label: str, entry: Any) -> Entry:
    fields = entry if isinstance(entry, dict) else {"idea": entry}
    has_text = all(isinstance(text, str) and text.strip() for text in fields.values())
    if not has_text or set(fields) - {"setting"} != {"idea"}:
        raise IdeaError(f"{label} must be a text, or the two texts `setting` and `idea`.")
    if any(text.count("$") % 2 for text in fields.values()):
        raise IdeaError(f"{label} has a formula without its closing dollar sign.")
    return Entry(render_text(fields["idea"]), render_text(fields.get("setting", "")))


def render_text(text: str) -> str:
    r"""HTML for plain text with formulas between dollar signs.

    >>> print(render_text("If $p<2$."))
    If <span class="math">\(p&lt;2\)</span>.
    """
    return re.sub(r"\$([^$]+)\$", r'<span class="math">\\(\1\\)</span>', html.escape(text, quote=False))

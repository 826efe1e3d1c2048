"""Make each reference on a slide lead to an earlier slide, or say that its target is in the book."""

from __future__ import annotations

import re

from bs4 import BeautifulSoup

NUMBERED = re.compile(r"\([\d.]+\)|(Theorem|Lemma|Proposition|Corollary|Definition|Algorithm|Exercise)\s+\d")
IN_THE_BOOK = " in the book"


def resolve_references(bodies: list[str], page: str) -> list[str]:
    """Rewrite the links in the HTML of a deck's slides. `page` is the address of the deck's chapter."""
    shown: set[str] = set()
    resolved = []
    for body in bodies:
        slide = BeautifulSoup(body, "html.parser")
        shown |= {str(tag["id"]) for tag in slide.select("[id]")}
        for link in slide.select("a.reference.internal, a.dq-number"):
            address, _, target = str(link["href"]).partition("#")
            if address == page and target in shown:
                link["href"] = f"#{target}"
            elif NUMBERED.match(link.text.strip()):
                link.append(IN_THE_BOOK)
        resolved.append(str(slide))
    return resolved

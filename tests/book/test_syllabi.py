"""No syllabus of the instructors' guide teaches a chapter before one that it builds on."""

import re
import runpy

import pytest

from tests.conftest import ROOT

GUIDE = (ROOT / "book" / "instructors.md").read_text(encoding="utf8")


def read_chapters(heading):
    """The numbers in the second column of a section's table, row by row."""
    section = GUIDE.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    cells = [line.split("|")[2] for line in section.splitlines() if line.startswith("|")][2:]
    spans = [re.findall(r"(\d+)(?:–(\d+))?", cell) for cell in cells]
    return [[number for first, last in row for number in range(int(first), int(last or first) + 1)] for row in spans]


SYLLABI = [
    sum(read_chapters("Fourteen weeks"), []),
    sum(read_chapters("Five days"), []),
    *read_chapters("Shorter courses"),
]


@pytest.fixture(scope="module")
def prerequisites():
    pairs = runpy.run_path(ROOT / "book" / "_ext" / "chapter_map.py")["dependencies"]()
    return [(chapter["number"], needed["number"]) for chapter, needed in pairs]


@pytest.mark.parametrize("taught", SYLLABI)
def test_prerequisites_come_first(taught, prerequisites):
    assert len(taught) > 10
    for chapter, needed in prerequisites:
        if chapter in taught:
            assert needed in taught[: taught.index(chapter)], f"chapter {chapter} needs chapter {needed}"

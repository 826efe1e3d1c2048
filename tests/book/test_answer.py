"""The opening page repeats six rows of the last chapter's tables, with the numbers that the chapter computes."""

import re

from dqlab._book.outputs import locate_outputs, read_values
from tests.conftest import ROOT
from tests.support.syllabi import read_rows

CHAPTER = "answer/how-many-bits.ipynb"


def test_the_opening_page_has_the_numbers_of_the_last_chapter():
    values = read_values(locate_outputs(ROOT, CHAPTER), (ROOT / "book" / CHAPTER).read_text(encoding="utf8"))
    page = (ROOT / "book" / "intro.md").read_text(encoding="utf8")
    assert f"costs {values['answer_digit']} bits per coordinate" in page
    rows = read_rows("The answer in brief", page)
    typed = [re.findall(r"\d[\d.]*(?: to \d+)?", bits) for _, bits, _ in rows]
    names = [["digit"], [], ["both"], [], [], ["transformer", "excess"]]
    assert typed == [[values[f"answer_{name}"] for name in row] for row in names]

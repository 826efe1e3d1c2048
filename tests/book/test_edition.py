"""The notebooks that readers open and download: they say what the pages say, before anything is run."""

import html
import re
from itertools import takewhile

import nbformat
import pytest

from dqlab._book.still import WAITS
from tests.conftest import ROOT
from tests.support.book import CHAPTERS

pytestmark = pytest.mark.built

HTML = ROOT / "_build" / "html"
NAMES = [path.relative_to(ROOT).with_suffix("").as_posix() for path in CHAPTERS]
RAW = re.compile(r"\{[\w:-]+\}`|:::|\{\.(?:no-)?slide\}|^\([\w-]+\)=$|\\(?:norm|inner|R|E)(?![a-zA-Z])", re.MULTILINE)
ADDRESS = re.compile(r"\]\(([^()\s]+)\)")


@pytest.fixture(scope="module", params=NAMES, ids=lambda name: name.rsplit("/", 1)[-1])
def edition(request):
    """A chapter's name and its edition."""
    path = HTML / "_sources" / f"{request.param}.ipynb"
    assert path.is_file(), "build the book first: make book"
    notebook = nbformat.read(path, as_version=4)
    assert any(cell.id == "dqlab" for cell in notebook.cells), "the build made no edition, this is the plain source"
    return request.param, notebook


def text(notebook):
    return "\n\n".join(cell.source for cell in notebook.cells if cell.cell_type == "markdown")


def pages(notebook):
    """The HTML of all outputs."""
    outputs = [output for cell in notebook.cells for output in cell.get("outputs", [])]
    return [output.data["text/html"] for output in outputs if "text/html" in output.get("data", {})]


def test_the_format_is_valid(edition):
    nbformat.validate(edition[1])


def test_no_key_is_left_in_the_text(edition):
    words = text(edition[1])
    assert [words[found.start() : found.end() + 40] for found in RAW.finditer(words)] == []
    labels = re.findall(r":label: ([\w-]+)", text(nbformat.read(ROOT / f"{edition[0]}.ipynb", as_version=4)))
    without_addresses = ADDRESS.sub("]", words)
    assert [label for label in labels if label in without_addresses] == []


def test_the_numbers_are_those_of_the_page(edition):
    name, notebook = edition
    rest = re.sub(r"\\([*_$<`\\])", r"\1", text(notebook))
    for number in re.findall(r'<span class="pasted-text">(.*?)</span>', (HTML / f"{name}.html").read_text("utf8")):
        before, found, rest = rest.partition(html.unescape(number))
        assert found, f"{number} is not in the text, or not in its place"


def test_links_lead_to_pages_of_the_book(edition):
    name, notebook = edition
    folder = (HTML / "_sources" / name).parent
    for address in {address for address in ADDRESS.findall(text(notebook)) if "://" not in address}:
        path, _, place = address.partition("#")
        assert (folder / path).resolve().is_relative_to(HTML) and (folder / path).is_file(), address
        assert not place or f'id="{place}"' in (folder / path).read_text("utf8"), address


def test_outputs_need_no_trust(edition):
    """JupyterLab leaves scripts, style sheets and inline SVG out of notebooks that it does not know."""
    shown = pages(edition[1])
    assert any("<img " in page for page in shown)
    assert [page[:200] for page in shown if re.search(r"<(script|style|svg|input)\b", page)] == []
    assert not any(output.get("name") == "stderr" for cell in edition[1].cells for output in cell.get("outputs", []))


def test_questions_do_not_tell_their_answers(edition):
    asking = [cell for cell in edition[1].cells if cell.cell_type == "code" and re.search(r"\.predict\(", cell.source)]
    for cell in asking:
        assert cell.metadata["jupyter"]["source_hidden"]
        assert "Right." not in str(cell.outputs) and "dq-why" not in str(cell.outputs)
        following = edition[1].cells[edition[1].cells.index(cell) + 1 :]
        for after in takewhile(lambda other: other.cell_type == "code" and other not in asking, following):
            assert after.outputs in ([], [WAITS]), after.source

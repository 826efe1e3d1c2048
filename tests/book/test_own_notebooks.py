"""An instructor's plain notebook becomes a chapter, and its files reach the readers. No test here runs Sphinx."""

import json
from types import SimpleNamespace

import chapter_map
import frozen
import nbformat
import own_pages
import pytest
import slides
import whole_book
from bs4 import BeautifulSoup
from click.testing import CliRunner

from dqlab._book import files
from dqlab._book.markup import MarkupError
from dqlab._book.outputs import STORED
from dqlab._book.plain import read_chapter
from dqlab._book.sources import list_lessons, list_toc_pages
from dqlab.command import main
from tests.conftest import ROOT
from tests.support.book import script

workspace = script("workspace")
TOC = "parts:\n- caption: Ours\n  numbered: {}\n  chapters:\n  - file: {}\n"
LESSON = "book/ours/our_clients.ipynb"
TASK = "book/coursework/task.ipynb"
TEXT = "![Our clients](clients.png) and [their data](data/all%20rows.tsv)"
CODE = {"cell_type": "code", "metadata": {}, "source": ["1 + 1"], "execution_count": 7, "outputs": []}


def write(root, contents):
    for name, text in contents.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, encoding="utf8")


def encode(*cells, **metadata):
    """A notebook as Colab saves it, without ids. A string is a Markdown cell."""
    cells = [{"cell_type": "markdown", "metadata": {}, "source": one} if isinstance(one, str) else one for one in cells]
    return json.dumps({"cells": cells, "metadata": metadata, "nbformat": 4, "nbformat_minor": 0})


def list_copied(folder):
    return {path.relative_to(folder).as_posix() for path in folder.rglob("[!.]*") if path.is_file()}


@pytest.fixture
def root(tmp_path):
    write(tmp_path, {"_toc.yml": TOC.format("true", "book/ours/our_clients"), "book/references.bib": ""})
    write(tmp_path, {LESSON: encode(CODE, TEXT), "book/ours/clients.png": "png", "book/ours/data/all rows.tsv": "1"})
    return tmp_path


@pytest.mark.parametrize(
    ("cells", "texts"),
    [
        ([], ["# Our clients"]),
        ([CODE, "## A", "## B"], ["# Our clients", "## A", "## B"]),
        (["A badge", "## Title\nWords", "#### A"], ["# Title\n\nA badge", "\nWords", "## A"]),
        (["Title\n=====", "# A\n### B\n## C\n```\n# code\n```"], ["# Title", "## A\n### B\n### C\n```\n# code\n```"]),
        (["###### Licence", "# Title", "## A"], ["# Title\n\n## Licence", "", "## A"]),
        (["## Before\n\n# Title\nWords", "# A"], ["# Title\n\n## Before\n\n\nWords", "## A"]),
        ([CODE, "### Licence", CODE, "Title\n====="], ["# Title", "## Licence", ""]),
        (["### Licence\nTitle\n=", "## A"], ["# Title\n\n## Licence", "## A"]),
        (["## A", "```\n# code\n```\n*Title*\n==="], ["# *Title*\n\n## A", "```\n# code\n```\n"]),
        (
            ["## A\n~~~\n# code\n~~~\n<!--\n# old\n-->", "# Title"],
            ["# Title\n\n## A\n~~~\n# code\n~~~\n<!--\n# old\n-->", ""],
        ),
        (["## A\n```\n\ncode\n===\n```", "## B"], ["# Our clients\n\n## A\n```\n\ncode\n===\n```", "## B"]),
        (["# T\n$$\na\n=\nb\n$$\n\n$$a\n=\nb$$"], ["# T\n$$\na\n=\nb\n$$\n\n$$a\n=\nb$$"]),
        (["# Title\n\n---"], ["# Title\n\n<hr>\n"]),
        (["# Title", {"cell_type": "raw", "metadata": {}, "source": "# raw"}], ["# Title", "````text\n# raw\n````"]),
    ],
)
def test_a_plain_notebook_gets_ids_one_title_and_consecutive_headings(root, cells, texts):
    write(root, {LESSON: encode(*cells)})
    notebook = read_chapter(root / LESSON)
    assert len({cell["id"] for cell in notebook["cells"]}) == len(notebook["cells"])
    nbformat.validate(notebook)
    assert [cell["source"] for cell in notebook["cells"] if cell["cell_type"] != "code"] == texts


def test_a_pasted_picture_is_embedded(root):
    pasted = {"source": "# T\n![a](attachment:a.png)", "attachments": {"a.png": {"image/png": "AAAA"}}}
    write(root, {LESSON: encode({"cell_type": "markdown", "metadata": {}, **pasted})})
    assert read_chapter(root / LESSON)["cells"][0]["source"] == "# T\n![a](data:image/png;base64,AAAA)"


def test_the_books_chapters_lose_only_their_opening_notice_and_bring_no_files():
    for name in list_lessons(ROOT):
        path = ROOT / "book" / name
        source = nbformat.read(path, as_version=4)
        notice, source.cells[0].source = source.cells[0].source.split("\n\n", 1)
        assert "`make lab`" in notice and "`make serve`" in notice, name
        assert frozen.read(path) == source, name
    of_the_guides = [
        f"pictures/{name}.png" for name in ("accuracy-against-bits", "feedback", "marking", "paper-figure")
    ]
    companions = files.list_companions(ROOT / "book", list_toc_pages(ROOT))
    assert companions == [files.STARTER, *of_the_guides]
    assert files.list_lost(ROOT / "book", ["teaching/instructors-grading.md"], companions) == []


@pytest.mark.parametrize(("numbered", "title"), [("true", "# 1. Our clients"), ("false", "# Our clients")])
def test_a_copy_has_the_stored_outputs_the_pictures_and_the_files(root, monkeypatch, numbered, title):
    write(root, {"_toc.yml": TOC.format(numbered, "book/ours/our_clients")})
    monkeypatch.setattr(frozen, "ROOT", root)
    executed = frozen.read(root / LESSON)
    executed.cells[1].outputs = [nbformat.v4.new_output("stream", text="2")]
    frozen.save(root / LESSON, executed, STORED)
    assert [cell["source"] for cell in json.loads((root / LESSON).read_bytes())["cells"]] == [["1 + 1"], [TEXT]]

    workspace.update_workspace(root, root / "course")
    copy = nbformat.read(root / "course/ours/our_clients.ipynb", as_version=4)
    assert copy.cells[0].source.startswith(f"{title}\n")
    assert (copy.cells[-2].outputs[0].text, copy.cells[-1].source) == ("2", TEXT)
    assert list_copied(root / "course/ours") == {"our_clients.ipynb", "clients.png", "data/all rows.tsv"}


def test_dqlab_book_copies_the_files_too(root, monkeypatch):
    write(root, {"book/appendix/bibliography.md": "", "book/appendix/glossary.md": ""})
    monkeypatch.setattr("dqlab.command.chapters.find_root", lambda: root)
    assert CliRunner().invoke(main, ["book", str(root / "out")]).exit_code == 0
    assert list_copied(root / "out/ours") == {"our_clients.ipynb", "clients.png", "data/all rows.tsv"}


def test_a_missing_notebook_stops_a_publication_but_not_a_reader(root, capsys):
    write(root, {"_toc.yml": TOC.format("true", "book/ours/lost\n  - file: book/ours/our_clients")})
    with pytest.raises(MarkupError, match="book/ours/lost: there is no such"):
        workspace.update_workspace(root, root / "course")
    workspace.update_workspace(root)
    assert "book/ours/lost" in capsys.readouterr().err and (root / "notebooks/ours/our_clients.ipynb").is_file()


def test_an_edited_data_file_is_kept(root):
    workspace.update_workspace(root)
    write(root, {"notebooks/ours/data/all rows.tsv": "mine", "book/ours/data/all rows.tsv": "2"})
    write(root, {"book/ours/clients.png": "new"})
    assert workspace.update_workspace(root) == ["ours/data/all rows.tsv"]
    assert (root / "notebooks/ours/data/all rows.tsv").read_text() == "mine"
    assert (root / "notebooks/ours/clients.png").read_text() == "new"


def test_an_assignment_brings_only_the_files_that_it_lists(root):
    text = "![A](a.png) [B](data/b.csv) {term}`bit`"
    write(root, {TASK: encode(text, dqlab_files=["a.png", "data/b.csv"])})
    names = ["a.png", "data/b.csv", "data/other.csv", "my_quantizer.py", "library_calls.py", "masters/a.png"]
    write(root, {f"book/coursework/{name}": "" for name in names})
    workspace.update_workspace(root, root / "course")
    assert list_copied(root / "course/coursework") == {"task.ipynb", "a.png", "data/b.csv", "my_quantizer.py"}
    assert json.loads((root / "course/coursework/task.ipynb").read_bytes())["cells"][0]["source"] == [
        text.replace("{term}`bit`", "bit")
    ]


def test_no_master_no_link_out_of_the_folder_and_no_file_of_the_build_is_copied(root, capsys):
    hidden = ["coursework/masters/key.ipynb", "ours/conftest.py", "ours/.env", "ours/__pycache__/a.pyc", "sample/a.png"]
    write(root, {f"book/{name}": "" for name in hidden} | {"private.csv": ""})
    links = {"ours/a.csv": "private.csv", "ours/b.ipynb": f"book/{hidden[0]}", "ours/c": "book/coursework/masters"}
    for name, target in (links | {"d": "book/coursework/masters", "ours/same.png": "book/ours/clients.png"}).items():
        (root / "book" / name).symlink_to(root / target)
    workspace.update_workspace(root)
    ours = {f"ours/{name}" for name in ("our_clients.ipynb", "clients.png", "same.png", "data/all rows.tsv")}
    assert list_copied(root / "notebooks") == {"00-contents.ipynb", "workbench.ipynb", *ours}
    assert "book/ours/a.csv, which is a symbolic link" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("page", "content", "message"),
    [
        (LESSON, encode("![a](lost.png)"), "our_clients.ipynb, cell 1 .*book/ours/lost.png does not exist"),
        (LESSON, encode('<img width=9 src="lost.png">'), "book/ours/lost.png does not exist"),
        (LESSON, encode('[a](data/lost.csv "Title")'), "book/ours/data/lost.csv does not exist"),
        (LESSON, encode("[a](../coursework/masters/key.csv)"), "key.csv is among the masters"),
        (TASK, encode("[a](other.csv)"), "task.ipynb, cell 1 .*other.csv is not handed out"),
        (TASK, encode(dqlab_files=["lost.csv"]), "task.ipynb needs book/coursework/lost.csv"),
        (TASK, encode(dqlab_files=["masters/key.csv"]), "task.ipynb needs book/coursework/masters/key.csv"),
    ],
)
def test_a_lost_file_stops_a_publication_and_is_named_to_a_reader(root, capsys, page, content, message):
    write(root, {page: content, "book/coursework/masters/key.csv": "", "book/coursework/other.csv": ""})
    with pytest.raises(MarkupError, match=message) as raised:
        workspace.update_workspace(root, root / "course")
    assert not (root / "course").exists()
    workspace.update_workspace(root)
    assert str(raised.value) in capsys.readouterr().err
    assert not list((root / "notebooks").rglob("*.csv"))


@pytest.mark.parametrize(
    ("name", "content", "message"),
    [
        ("ours/a b.ipynb", encode(), "ours/a b: .* letters, digits"),
        ("ours/week/a.ipynb", encode(), "ours/week/a: put it in a folder directly below"),
        ("coursework/a.ipynb", encode(), "coursework/a: .* is for assignments"),
        ("ours/a.md", "# A", "ours/a: a numbered part holds only notebooks"),
        ("ours/a.txt", "", "ours/a: there is no such"),
        ("ours/a.ipynb", "<html>", "a.ipynb is not a notebook, or is damaged"),
        ("ours/a.ipynb", '{"worksheets": [], "nbformat": 3}', "a.ipynb is not a notebook of format 4"),
        ("ours/a.ipynb", encode(kernelspec={"language": "R"}), "a.ipynb is written in R"),
        ("ours/a.ipynb", encode(CODE | {"metadata": {"tags": ["lab"]}}), "a.ipynb, cell 1: it has no id"),
        ("ours/a.ipynb", encode("![a](lost.png)"), "a.ipynb, cell 1 .*lost.png does not exist"),
    ],
)
def test_sphinx_stops_at_once_with_the_notebook_and_the_cause(root, name, content, message):
    write(root, {f"book/{name}": content, "_toc.yml": TOC.format("true", f"book/{name.partition('.')[0]}")})
    with pytest.raises(SystemExit, match=message):
        own_pages.check_early(SimpleNamespace(srcdir=root), SimpleNamespace(dqbook_draft=False))


def test_sphinx_explains_a_shortened_book_unless_it_writes_a_draft(root):
    write(root, {f"{STORED}/part/one.json": "{}"})
    own_pages.check_early(SimpleNamespace(srcdir=root), SimpleNamespace(dqbook_draft=True))
    with pytest.raises(SystemExit, match="leaves out book/part/one.\nKeep the book whole"):
        own_pages.check_early(SimpleNamespace(srcdir=root), SimpleNamespace(dqbook_draft=False))


def test_a_chapter_whose_number_has_shifted_is_named(root):
    assert whole_book.describe_renumbering(ROOT) == []
    write(root, {"book/intro.md": "2. [Clients](ours/our_clients.ipynb)"})
    assert "our_clients is now chapter 1, but" in whole_book.describe_renumbering(root)[0]


def test_the_site_serves_the_files_until_they_are_deleted(root):
    site = root / "site"
    write(root, {"book/ours/our_clients.html": "exported", "site/book/ours/our_clients.html": "page"})
    own_pages.serve_files(root, site, list_toc_pages(root))
    assert list_copied(site / "_sources/book/ours") == {"clients.png", "data/all rows.tsv"}
    (root / "book/ours/clients.png").unlink()
    own_pages.serve_files(root, site, list_toc_pages(root))
    assert list_copied(site / "book/ours") == {"our_clients.html", "data/all rows.tsv"}
    assert (site / "book/ours/our_clients.html").read_text() == "page"


def test_a_downloaded_notebook_finds_its_files_on_the_site():
    text = script("online").resolve_links(f"{TEXT} [a](https://b.org/c.png)", LESSON, "https://a.org/")
    folder = "https://a.org/book/ours"
    assert text == TEXT.replace("](", f"]({folder}/") + " [a](https://b.org/c.png)"


def test_the_map_takes_a_chapter_without_prerequisites(root, monkeypatch):
    monkeypatch.setattr(chapter_map, "ROOT", root)
    [(caption, [chapter])] = chapter_map.parts()
    assert (chapter_map.name_part(caption), chapter["title"], chapter["links"]) == ("Ours", "Our clients", [])


def test_added_notebooks_leave_the_indexes_of_the_decks_their_names():
    parts = {"new": ["today"], "V": ["workbench", "today", "today"], "VI": ["workbench", "ours", "ours"], "x": ["ours"]}
    assert slides.name_indexes(parts) == {"new": "part-1", "V": "today", "VI": "workbench", "x": "ours"}


def test_plain_pictures_become_figures_of_the_deck():
    html = (
        '<section><p><img src="a"></p><p>Icon <img src="b"></p><div class="cell_output"><img src="c"></div></section>'
    )
    page = BeautifulSoup(html, "html.parser")
    slides.pages.frame_images(page)
    assert [image["src"] for image in page.select(".cell_output > .dq-picture > img")] == ["a", "c"]

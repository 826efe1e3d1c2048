"""The search's entries outlive a build that writes only some of the pages."""

from sphinx import search
from sphinx.application import Sphinx

SETTINGS = {"extensions": ["findable"]}


def entries(folder):
    """What the index of a book of these files has entries for, after another build."""
    app = Sphinx(folder, None, folder / "out", folder / "read", "html", SETTINGS, status=None, warning=None)
    app.build()
    return search.js_index.loads((folder / "out" / "searchindex.js").read_text(encoding="utf8"))["indexentries"]


def test_a_page_that_is_not_written_again_keeps_its_entries(tmp_path):
    (tmp_path / "index.rst").write_text("Book\n====\n\n.. toctree::\n\n   one\n   two\n", encoding="utf8")
    (tmp_path / "one.rst").write_text("SimQ⁺\n=====\n", encoding="utf8")
    (tmp_path / "two.rst").write_text("RATQ²\n=====\n", encoding="utf8")
    assert set(entries(tmp_path)) == {"simq+", "ratq2"}
    (tmp_path / "two.rst").write_text("RATQ³\n=====\n", encoding="utf8")
    assert set(entries(tmp_path)) == {"simq+", "ratq3"}
    (tmp_path / "one.rst").unlink()
    (tmp_path / "two.rst").write_text("RATQ²\n=====\n", encoding="utf8")
    assert set(entries(tmp_path)) == {"ratq2"}

"""Every built page, slides included, names the favicon."""

import re

import pytest

from tests.conftest import ROOT

HTML = ROOT / "_build" / "html"


@pytest.mark.built
def test_every_page_links_to_the_favicon():
    pages = [*HTML.glob("book/**/*.html"), *HTML.glob("slides/**/*.html"), HTML / "search.html"]
    favicon = (ROOT / "book" / "_static" / "favicon.svg").read_bytes()
    for page in pages:
        link = re.search(r'<link rel="icon" href="([^"]+)"', page.read_text("utf8"))
        assert link and (page.parent / link[1]).read_bytes() == favicon, page

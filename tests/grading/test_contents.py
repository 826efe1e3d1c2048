"""A new assignment gets one line in the book's table of contents."""

import pytest
import yaml

from dqlab.grading.handing_out import contents


@pytest.mark.parametrize(
    "last_line, expected",
    [
        ("- file: book/coursework/capstone\n", ["index", "mine", "capstone"]),
        ("- file: book/coursework/mine-2", ["index", "mine-2", "mine"]),
        ('- file: "book/coursework/mine.ipynb"  # moved\n', ["index", "mine"]),
        ("# - file: book/coursework/mine\n", ["index"]),
    ],
)
def test_a_page_is_listed_once(tmp_path, last_line, expected):
    (tmp_path / "_toc.yml").write_text(f"chapters:\n  - file: book/coursework/index\n  {last_line}")
    contents.add_page(tmp_path, "mine")
    assert not contents.add_page(tmp_path, "mine")
    assert contents.list_pages(tmp_path) == expected
    assert len(yaml.safe_load((tmp_path / "_toc.yml").read_text())["chapters"]) == len(expected)

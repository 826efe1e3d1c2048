"""The folder that `make lab` opens, and the rescue of work that was saved among the built pages."""

import os
import shutil
import subprocess
import sys

import pytest
import rescue
import yaml

from tests.conftest import ROOT
from tests.support.book import script

workspace = script("workspace")
BUILT = "_build/html/_sources/book"
EDITION = '"id": "dqlab" with outputs'


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def read_notebooks(root):
    folder = root / "notebooks"
    files = (path for path in folder.rglob("*") if path.is_file() and path.name != workspace.MANIFEST)
    return {path.relative_to(folder).as_posix(): path.read_text() for path in files}


@pytest.fixture
def root(tmp_path):
    """A project with two chapters, an assignment and its master."""
    for name in ("part/one", "part/two", "coursework/task", "coursework/masters/task"):
        write(tmp_path / "book" / f"{name}.ipynb", name)
    for name, text in {"_toc.yml": "", "book/references.bib": ""}.items():
        write(tmp_path / name, text)
    return tmp_path


@pytest.fixture
def built(root):
    """The project as dqlab 0.2 built it: without a manifest."""
    for name, text in {"part/one": EDITION, "part/two": EDITION, "coursework/task": "coursework/task"}.items():
        write(root / BUILT / f"{name}.ipynb", text)
        os.utime(root / BUILT / f"{name}.ipynb", (1000, 1000))
    write(root / rescue.STAMP, "digest")
    os.utime(root / rescue.STAMP, (2000, 2000))
    return root


def test_the_workspace_has_chapters_and_assignments_but_no_masters(root):
    workspace.update_workspace(root)
    assert set(read_notebooks(root)) == {"part/one.ipynb", "part/two.ipynb", "coursework/task.ipynb"}
    assert not [name for name in workspace.list_files(ROOT) if "masters" in name]


def test_a_chapter_without_current_outputs_is_named(root, capsys):
    write(root / "_toc.yml", (ROOT / "_toc.yml").read_text("utf8"))
    shutil.rmtree(root / "book")
    shutil.copytree(ROOT / "book", root / "book", ignore=shutil.ignore_patterns("lattices.json", "masters"))
    workspace.update_workspace(root)
    (line,) = capsys.readouterr().err.splitlines()
    assert line.endswith("make freeze ONLY=book/differential/lattices.ipynb")


def test_unchanged_notebooks_are_updated_and_changed_ones_never(root):
    workspace.update_workspace(root)
    write(root / "notebooks/part/one.ipynb", "edited")
    write(root / "notebooks/part/copy.ipynb", "copied")
    assert workspace.update_workspace(root) == []
    for name in ("one", "two"):
        write(root / f"book/part/{name}.ipynb", EDITION)
    for _ in range(2):
        assert workspace.update_workspace(root) == ["part/one.ipynb"]
        assert [read_notebooks(root)[f"part/{name}.ipynb"] for name in ("one", "two", "copy")] == [
            "edited",
            EDITION,
            "copied",
        ]
    (root / "notebooks/part/one.ipynb").rename(root / "notebooks/part/mine.ipynb")
    assert workspace.update_workspace(root) == [] and read_notebooks(root)["part/one.ipynb"] == EDITION


@pytest.mark.parametrize("manifest", ["", "{", "3"])
def test_a_damaged_manifest_costs_no_work(root, manifest):
    write(root / "notebooks/part/one.ipynb", "edited")
    write(root / "notebooks" / workspace.MANIFEST, manifest)
    workspace.update_workspace(root)
    assert read_notebooks(root)["part/one.ipynb"] == "edited"


def test_another_folder_is_filled_from_the_sources_and_keeps_edits(built):
    write(built / "course/part/two.ipynb", "edited")
    assert workspace.update_workspace(built, built / "course") == ["part/two.ipynb"]
    assert [(built / f"course/part/{name}.ipynb").read_text() for name in ("one", "two")] == ["part/one", "edited"]
    assert not (built / "notebooks").exists()


def test_copies_and_edits_are_rescued_from_a_build_without_a_manifest(built):
    write(built / BUILT / "part/one.ipynb", f"{EDITION}, edited")
    write(built / BUILT / "coursework/ada.ipynb", "copied")
    write(built / BUILT / "coursework/results/table.csv", "data")
    write(built / "_build/html/Untitled.ipynb", "new")
    write(built / "_build/html/_downloads/0/task.ipynb", "built")
    for _ in range(2):
        rescue.rescue_work(built)
        assert read_notebooks(built) == {
            "part/one.ipynb": f"{EDITION}, edited",
            "coursework/ada.ipynb": "copied",
            "coursework/results/table.csv": "data",
            "Untitled.ipynb": "new",
            "previous-build/part/two.ipynb": EDITION,
        }
    workspace.update_workspace(built)
    assert read_notebooks(built)["part/one.ipynb"] == f"{EDITION}, edited"


def test_edits_older_than_the_last_build_are_rescued(built):
    for name in ("part/one", "part/two", "part/.ipynb_checkpoints/one-checkpoint"):
        write(built / BUILT / f"{name}.ipynb", f"edited {name}")
        os.utime(built / BUILT / f"{name}.ipynb", (1000, 1000))
    rescue.rescue_work(built)
    assert read_notebooks(built) == {
        "part/one.ipynb": "edited part/one",
        "part/.ipynb_checkpoints/one-checkpoint.ipynb": "edited part/.ipynb_checkpoints/one-checkpoint",
        "previous-build/part/two.ipynb": "edited part/two",
    }


def test_rescued_work_overwrites_nothing_and_is_not_published(built):
    rescue.record_build(built)
    write(built / "notebooks/part/one.ipynb", "first")
    for text in ("second", "third"):
        write(built / BUILT / "part/one.ipynb", text)
        write(built / BUILT / "part/ada.ipynb", "copied")
        rescue.rescue_work(built)
    names = ["one", "one-rescued-1", "one-rescued-2", "ada"]
    assert read_notebooks(built) == dict(
        zip((f"part/{n}.ipynb" for n in names), ["first", "second", "third", "copied"])
    )
    assert (built / BUILT / "part/one.ipynb").read_text() == "part/one"
    assert not (built / BUILT / "part/ada.ipynb").exists() and not (built / rescue.STAMP).exists()


def test_a_chapter_that_left_the_book_is_not_taken_for_the_users(built):
    rescue.record_build(built)
    (built / "book/part/two.ipynb").unlink()
    for _ in range(2):
        rescue.rescue_work(built)
    assert read_notebooks(built) == {}


def test_sphinx_and_ruff_leave_the_workspace_alone(tmp_path):
    assert rescue.WORKSPACE in yaml.safe_load((ROOT / "_config.yml").read_text(encoding="utf8"))["exclude_patterns"]
    write(tmp_path / "pyproject.toml", (ROOT / "pyproject.toml").read_text(encoding="utf8"))
    write(tmp_path / "notebooks/mine.py", "x=1")  # no git here, as in a student's copy: .gitignore does not count
    subprocess.run([sys.executable, "-m", "ruff", "format", "."], cwd=tmp_path, check=True, capture_output=True)
    assert read_notebooks(tmp_path) == {"mine.py": "x=1"}

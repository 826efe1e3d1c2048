"""The printed commands of the instructors' guide."""

import csv
import os
import re
import shutil

import pytest

from tests.conftest import ROOT
from tests.support.checkout import Checkout
from tests.support.commands import run_activated, runs

ASSIGNMENTS = sorted(path.stem for path in (ROOT / "book" / "coursework" / "masters").glob("*.ipynb"))
needs_masters = pytest.mark.skipif(not ASSIGNMENTS, reason="the public copy has no masters")


@needs_masters
@runs("make assignments TERM=2027", exhaustive=["make assignments", "dqlab assignments --term 2027"])
def test_making_the_assignments(command, checkout):
    run_activated(checkout, command)
    changed = checkout.run("git status --porcelain")
    for name in ASSIGNMENTS:
        assert (checkout / f"_build/coursework/{name}/handout.html").is_file()
        assert (checkout / f"_build/coursework/{name}/gradescope.zip").is_file()
        assert (f"book/coursework/{name}.ipynb" in changed) == ("2027" in command)
    assert ("M book/coursework/masters/term.toml" in changed) == ("2027" in command)


@needs_masters
@runs("make public-copy OUT=../public", exhaustive=["dqlab public-copy ../public"])  # make calls the second
def test_making_the_public_copy(command, checkout):
    """The second command updates what the first wrote."""
    run_activated(checkout, command)
    public = checkout.path.parent / "public"
    assert (public / "course/coursework/warm-up.ipynb").is_file() and os.access(public / ".ci/run", os.X_OK)
    assert not [path for path in public.rglob("*.ipynb") if b"BEGIN SOLUTION" in path.read_bytes()]
    missing = [name for name in checkout.run("git ls-files").splitlines() if not (public / name).is_file()]
    assert missing == checkout.run("git ls-files book/coursework/masters tests/coursework").splitlines()


@needs_masters
@pytest.mark.exhaustive
def test_the_public_copy_builds_the_book_and_passes_its_tests(checkout, tmp_path):
    """Only these folders of tests read files of the repository; the others test the library, which is the same."""
    run_activated(checkout, f"dqlab public-copy {tmp_path / 'public'}")
    copy = Checkout(tmp_path, source=tmp_path / "public")
    copy.link_environment()
    copy.run("make book && .venv/bin/ruff check . && .venv/bin/ruff format --check .")
    repo = "tests/repo --ignore tests/repo/test_doctests.py --ignore tests/repo/test_packaging.py"
    folders = f"tests/book {repo} tests/grading/test_commands.py"
    commands = "-k 'not test_commands or assignments or public_copy or make_grade'"
    copy.run(f".venv/bin/python -m pytest -q -m 'not exhaustive' {folders} {commands}")


@runs("make grade")
def test_grading_without_arguments_says_what_it_needs(command, checkout):
    assert "SUBMISSIONS=dir OUT=dir" in checkout.run(command, status=2)


WITH_MAKE = "make grade SUBMISSIONS=submissions/warm-up OUT=marks/warm-up"
WITHOUT_MAKE = "dqlab grade --submissions submissions/warm-up --out marks/warm-up"


def list_gradings():
    """All but the capstone are exhaustive: tests/coursework/test_graders.py runs them in its process."""
    for name in ASSIGNMENTS:
        marks = [] if name == "capstone" else [pytest.mark.exhaustive]
        yield pytest.param(name, WITH_MAKE.replace("warm-up", name), marks=marks)
    yield pytest.param("warm-up", WITHOUT_MAKE, marks=pytest.mark.exhaustive)


@needs_masters
@pytest.mark.parametrize("name, command", list(list_gradings()))
def test_make_grade_gives_the_reference_solution_every_point_of_the_tests(name, command, checkout):
    """In fresh processes: the harness of tests/coursework has loaded modules that a student's kernel has not."""
    from dqlab.grading.handing_out import masters

    checkout.run(f"make assignments NAMES={name}")
    solution = (checkout / f"_build/coursework/{name}/solution.ipynb").read_text(encoding="utf8")
    for folder in ("submissions", "marks"):  # the cases share a checkout, and two of them grade the warm-up
        shutil.rmtree(checkout / folder / name, ignore_errors=True)
    (checkout / "submissions" / name).mkdir(parents=True)
    (checkout / "submissions" / name / "ada.ipynb").write_text(solution.replace(r"\"reference\"", r"\"ada\""), "utf8")
    run_activated(checkout, command)
    with (checkout / "marks" / name / "grades.csv").open(encoding="utf-8-sig") as file:
        (row,) = csv.DictReader(file)
    questions = masters.read(checkout / f"book/coursework/masters/{name}.ipynb").questions
    assert (row["student"], float(row["by_tests"])) == ("ada", sum(q.points for q in questions if not q.manual)), row


@pytest.mark.exhaustive
@runs(
    "make leaderboard SUBMISSIONS=submissions/challenge OUT=marks/challenge",
    "dqlab leaderboard --submissions submissions/challenge --out marks/challenge",
)
def test_scoring_the_challenge(command, checkout):
    checkout.run("mkdir -p submissions/challenge && cp book/coursework/my_quantizer.py submissions/challenge/ada.py")
    assert re.search(r"^ +1\. ada: -?\d", run_activated(checkout, command), flags=re.M)
    assert (checkout / "marks/challenge/leaderboard.html").is_file()

"""Every shell command in the README, CONTRIBUTING and the two guides runs as printed, or is listed with a reason."""

import csv
import json
import os
import re
import shutil
import socket
import sys
import zipfile

import pytest

from tests.conftest import ROOT
from tests.support.checkout import Checkout

DOCS = ["README.md", "CONTRIBUTING.md", "book/instructors.md", "book/coursework/student-guide.md"]
PROGRAMS = r"(\w+=\S+ )*(\.venv\S+|apt-get|conda|dqlab|git|jupyter|make|otter|pip|py|pytest|python[\d.]*|sudo) "
ASSIGNMENTS = sorted(path.stem for path in (ROOT / "book" / "coursework" / "masters").glob("*.ipynb"))
GRADE = "make grade SUBMISSIONS=submissions/{0} OUT=marks/{0}"

NOT_RUN = {
    "runs these tests, and would recurse; .ci/run calls it": ["make test", "make test-all"],
    "`make test` runs it just before these tests": ["make book"],
    "measures times, which mean nothing while other tests run": ["make bench"],
    "needs executed chapters and rewrites a source; tests/book/test_copies.py checks its result": [
        "python book/workspace.py --store-values"
    ],
    "runs once per release; tests/compat/test_release_files.py checks its result": [
        "python -m tests.support.release_files tests/compat/stored/release-0.3"
    ],
    "the guide says not to use it": ["otter grade"],
    "changes the system, and needs root and a network": [
        "apt-get install bubblewrap",
        "apt-get install chromium",
        "apt-get install python3 python3-venv make",
        "sudo apt-get install python3-venv",
    ],
    "needs a package index, and the tests run without a network": [
        "pip download -r requirements.lock -d wheels",
        "pip install --no-index --find-links wheels -r requirements.lock",
    ],
    "needs conda and a network; test_house.py compares environment.yml with pyproject.toml": [
        "conda env create -f environment.yml",
        "conda activate dqlab",
    ],
    "needs Windows": [
        "py -m venv .venv",
        r'.venv\Scripts\python -m pip install -e ".[grading]" jupyterlab myst-nb',
        r".venv\Scripts\python book/workspace.py",
        r".venv\Scripts\jupyter lab notebooks",
    ],
    "needs Colab, a network and the instructor's address; test_packaging.py checks the versions": [
        "!git clone ADDRESS course",
        "%pip install -q ./course dill fica ipylab python-frontmatter wrapt",
        '%pip install -q --no-deps "otter-grader>=7,<8"',
    ],
}
RUN = {GRADE.format("warm-up")}


def printed(*commands):
    """Record that a test runs these commands, and return them."""
    RUN.update(commands)
    return list(commands)


def runs(*commands):
    """Parametrize a test with each of these commands."""
    return pytest.mark.parametrize("command", printed(*commands))


def run_activated(checkout, command):
    """Run a command in the activated environment, with the checkout's own dqlab."""
    return checkout.run(f'PATH="$PWD/.venv/bin:$PATH" PYTHONPATH="$PWD" {command}')


def find_commands(text):
    """Return the lines of shell blocks, without comments, and the inline code that begins with a program."""
    fence = re.compile(r"^```(.*)\n((?:.*\n)*?)```$", flags=re.M)
    blocks = [body for language, body in fence.findall(text) if not re.match(r"python|text|\{", language)]
    lines = {re.sub(r"\s+# .*", "", line) for body in blocks for line in body.splitlines()}
    inline = {code for code in re.findall(r"`([^`\n]+)`", fence.sub("", text)) if re.match(PROGRAMS, code)}
    return {command for command in lines | inline if command and not command.startswith("https://")}


def test_commands_are_found_in_blocks_and_in_prose():
    text = "Run `make a` on `file`.\n```sh\nls -l  # long\n```\n```python\nx = 1\n```\n```\ncd b\n```\n`N=1 pytest -x`"
    assert find_commands(text) == {"make a", "ls -l", "cd b", "N=1 pytest -x"}


def test_every_printed_command_is_run_or_has_a_reason():
    found = {command for name in DOCS for command in find_commands((ROOT / name).read_text(encoding="utf8"))}
    excused = {command for commands in NOT_RUN.values() for command in commands}
    assert found == RUN | excused and not RUN & excused


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    checkout = Checkout(tmp_path_factory.mktemp("checkout"))
    checkout.link_environment()
    return checkout


@pytest.fixture
def checkout(shared):
    """A checkout whose sources are as committed. What earlier tests built stays."""
    shared.run("git reset -q --hard && git clean -qfd")
    return shared


@pytest.fixture
def built(checkout):
    """A checkout with the pages of the book."""
    assert (ROOT / "_build" / "html" / "index.html").is_file(), "run make book first"
    checkout.copy_built("html")
    return checkout


# --- installing ------------------------------------------------------------------------------------------------------

(CREATE,) = printed("python3 -m venv .venv")
(READY,) = printed(
    """.venv/bin/python -c "from dqlab import coursework; coursework.grader('warm-up'); print('ready')\""""
)


@runs(
    ".venv/bin/python -m pip install .",
    "pip install --no-deps --no-build-isolation -e .",
    '.venv/bin/python -m pip install -e ".[grading]"',
    '.venv/bin/python -m pip install -e ".[grading]" jupyterlab myst-nb',
)
def test_installing(command, tmp_path):
    checkout = Checkout(tmp_path)
    checkout.environment["PATH"] = f"{sys.prefix}/bin{os.pathsep}{checkout.environment['PATH']}"  # the same Python
    checkout.run(CREATE)
    checkout.lend_packages()
    checkout.run(command)
    assert checkout.run(READY) == "ready\n"
    where = checkout.run("cd .. && course/.venv/bin/python -c 'import dqlab; print(dqlab.__file__)'")
    assert where.startswith(str(checkout / ("dqlab" if " -e " in command else ".venv")))


FIRST_RESULT = printed(".venv/bin/dqlab example first.toml", ".venv/bin/dqlab run first.toml")


def test_the_first_result(checkout):
    *_, table = [run_activated(checkout, command) for command in FIRST_RESULT]
    assert all(name in table for name in ("EF21", "DIANA", "MARINA", "GD"))
    assert (checkout / "first-results/figure.svg").is_file() and checkout.run("git status --porcelain") == ""


# --- contributing ----------------------------------------------------------------------------------------------------


@runs("make help")
def test_help(command, checkout):
    assert "make grade" in checkout.run(command)


@runs("make check")
def test_checking(command, checkout):
    checkout.copy_built(".mypy")
    with (checkout / "tests" / "quantizers" / "test_disc_holes.py").open("a") as file:
        file.write("\n\n# An edit.\n")
    assert re.search(
        r"Success: no issues.*tests/quantizers/test_disc_holes.py.*\d+ passed", checkout.run(command), flags=re.S
    )


@runs(".venv/bin/python -m pytest tests/quantizers/test_ratq.py -k lengths")
def test_running_one_test(command, checkout):
    assert re.search(r"\d+ passed", checkout.run(command))


@runs(".venv/bin/python -m tests.support.golden")
def test_adding_a_golden_message_changes_no_other(command, checkout):
    file = checkout / "tests/compat/golden/messages.json"
    stored = json.loads(file.read_text())
    file.write_text(json.dumps({name: entry for name, entry in stored.items() if name != "Natural"}))
    checkout.run(command)
    assert json.loads(file.read_text()) == stored
    assert checkout.run("git diff --name-only").split() in ([], ["tests/compat/golden/messages.json"])


# --- the book --------------------------------------------------------------------------------------------------------


@runs("make book ONLY=book/differential/lattices.ipynb")
def test_building_one_chapter(command, checkout):
    checkout.copy_built("executed")
    page = re.search(r"Open (\S+) in a browser", checkout.run(command))[1]
    assert "Leech" in (checkout / page).read_text(encoding="utf8")


@runs("make site")
def test_making_the_site(command, built):
    built.run(command)
    assert "book/intro.html" in (built / "_build/site/sitemap.xml").read_text(encoding="utf8")


@runs("make zip")
def test_packing_the_book(command, built):
    built.run(command)
    with zipfile.ZipFile(built / "_build/dqlab.zip") as archive:
        assert {"dqlab/index.html", "dqlab/book/differential/lattices.html"} <= set(archive.namelist())


@pytest.mark.browser
@pytest.mark.exhaustive
@runs("make pdf")
def test_printing_the_book(command, built):
    from pypdf import PdfReader

    built.run(command)
    assert len(PdfReader(built / "_build/cheat-sheet.pdf").pages) == 2
    assert len(PdfReader(built / "_build/dqlab.pdf").pages) > 300


@runs("make serve")
def test_serving_the_book(command, built):
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", 8000))
        except OSError:
            pytest.skip("port 8000 is taken, perhaps by make serve")
    page = built.fetch_from_server(command, "http://127.0.0.1:8000/book/intro.html")
    assert page == (built / "_build/html/book/intro.html").read_text(encoding="utf8")


@runs(".venv/bin/python book/workspace.py", "python book/workspace.py")
def test_filling_the_workspace(command, tmp_path):
    checkout = Checkout(tmp_path)
    checkout.link_environment()
    checkout.environment["PATH"] = f"{checkout / '.venv' / 'bin'}{os.pathsep}{checkout.environment['PATH']}"
    checkout.run(command)
    assert "**Theorem 11.1 (" in (checkout / "notebooks/precision/simq.ipynb").read_text(encoding="utf8")


@runs("make lab", ".venv/bin/jupyter lab notebooks", "jupyter lab notebooks", ".venv/bin/jupyter lab book")
def test_opening_jupyterlab(command, checkout, tmp_path, monkeypatch):
    shutil.rmtree(checkout / "_build" / "html", ignore_errors=True)  # as in a student's copy
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    server = {"ip": "127.0.0.1", "port": port, "port_retries": 0, "open_browser": False, "allow_root": True}
    settings = {"ServerApp": server, "LabApp": {"open_browser": False}, "IdentityProvider": {"token": str(tmp_path)}}
    (tmp_path / "jupyter_server_config.json").write_text(json.dumps(settings))
    for name in ("JUPYTER_CONFIG_DIR", "JUPYTER_RUNTIME_DIR"):
        monkeypatch.setitem(checkout.environment, name, str(tmp_path))
    if command != "make lab":
        checkout.run(".venv/bin/python book/workspace.py")
    if command.startswith("jupyter"):  # in an activated environment
        monkeypatch.setitem(checkout.environment, "PATH", str(checkout / ".venv" / "bin"))
    url = f"http://127.0.0.1:{port}/api/contents/coursework?token={tmp_path}"
    assert "warm-up.ipynb" in checkout.fetch_from_server(command, url)
    opened = checkout / ("book" if command.endswith(" book") else "notebooks")
    assert [json.loads(file.read_text())["root_dir"] for file in tmp_path.glob("jpserver-*.json")] == [str(opened)]
    monkeypatch.undo()
    assert checkout.run("git status --porcelain") == ""


@runs("make clean")
@pytest.mark.parametrize("has_environment", [True, False])
def test_cleaning_keeps_the_users_work(command, has_environment, tmp_path):
    checkout = Checkout(tmp_path)
    if has_environment:
        checkout.link_environment()
    mine = ["notebooks/a.ipynb", "notebooks/__pycache__/b", "_build/html/_sources/book/coursework/ada.ipynb"]
    for name in mine:
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        (checkout / name).write_text(name)
    (checkout / "notebooks/coursework").write_text("a file in the way")
    assert "cannot be saved" in checkout.run(command, status=2)
    (checkout / "notebooks/coursework").unlink()
    assert "notebooks/coursework/ada.ipynb" in checkout.run(command)
    assert not (checkout / "_build").exists()
    assert [(checkout / name).read_text() for name in [*mine[:2], "notebooks/coursework/ada.ipynb"]] == mine


# --- teaching --------------------------------------------------------------------------------------------------------


needs_masters = pytest.mark.skipif(not ASSIGNMENTS, reason="the public copy has no masters")


@needs_masters
@runs("make assignments", "make assignments TERM=2027", "dqlab assignments --term 2027")
def test_making_the_assignments(command, checkout):
    run_activated(checkout, command)
    changed = checkout.run("git status --porcelain")
    for name in ASSIGNMENTS:
        assert (checkout / f"_build/coursework/{name}/handout.html").is_file()
        assert (f"book/coursework/{name}.ipynb" in changed) == ("2027" in command)
    assert ("M book/coursework/masters/term.toml" in changed) == ("2027" in command)


@needs_masters
@runs("make public-copy OUT=../public", "dqlab public-copy ../public")
def test_making_the_public_copy(command, checkout):
    """The second command updates what the first wrote."""
    run_activated(checkout, command)
    public = checkout.path.parent / "public"
    assert (public / "course/coursework/warm-up.ipynb").is_file() and os.access(public / ".ci/run", os.X_OK)
    assert not [path for path in public.rglob("*.ipynb") if b"BEGIN SOLUTION" in path.read_bytes()]
    missing = [name for name in checkout.run("git ls-files").split() if not (public / name).is_file()]
    assert {name.rpartition("/")[0] for name in missing} == {"book/coursework/masters", "tests/coursework"}


@needs_masters
@pytest.mark.exhaustive
def test_the_public_copy_builds_the_book_and_passes_its_tests(checkout, tmp_path):
    """Only these folders of tests read files of the repository; the others test the library, which is the same."""
    run_activated(checkout, f"dqlab public-copy {tmp_path / 'public'}")
    copy = Checkout(tmp_path, source=tmp_path / "public")
    copy.link_environment()
    copy.copy_built("executed")
    copy.run("make book && .venv/bin/ruff check . && .venv/bin/ruff format --check .")
    repo = "tests/repo --ignore tests/repo/test_doctests.py --ignore tests/repo/test_packaging.py"
    commands = "-k 'not test_commands or printed_command or assignments or public_copy or make_grade'"
    copy.run(f".venv/bin/python -m pytest -q -m 'not exhaustive' tests/book {repo} {commands}")


@runs("make grade")
def test_grading_without_arguments_says_what_it_needs(command, checkout):
    assert "SUBMISSIONS=dir OUT=dir" in checkout.run(command, status=2)


(WITHOUT_MAKE,) = printed("dqlab grade --submissions submissions/warm-up --out marks/warm-up")


@needs_masters
@pytest.mark.parametrize(
    "name, command", [*((name, GRADE.format(name)) for name in ASSIGNMENTS), ("warm-up", WITHOUT_MAKE)]
)
def test_make_grade_gives_the_reference_solution_every_point_of_the_tests(name, command, checkout):
    """In fresh processes: the harness of tests/coursework has loaded modules that a student's kernel has not."""
    from dqlab.grading import masters

    checkout.run(f"make assignments NAMES={name}")
    solution = (checkout / f"_build/coursework/{name}/solution.ipynb").read_text(encoding="utf8")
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

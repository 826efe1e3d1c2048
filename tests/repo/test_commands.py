"""Every shell command in the README, CONTRIBUTING and the guides runs as printed, or is listed with a reason.

The commands for the book and for teaching are run by the files of this name in tests/book and tests/grading.
"""

import json
import os
import re
import sys

import pytest

from tests.conftest import ROOT
from tests.support.checkout import Checkout
from tests.support.commands import find_tested_commands, printed, run_activated, runs

DOCS = ["README.md", "CONTRIBUTING.md", "book/coursework/student-guide.md", *ROOT.glob("book/instructors*.md")]
PROGRAMS = r"(\w+=\S+ )*(\.venv\S+|apt-get|conda|dqlab|git|jupyter|make|otter|pip|py|pytest|python[\d.]*|sudo) "

NOT_RUN = {
    "runs these tests, and would recurse; .ci/run calls it": [
        "make test",
        "make test-library",
        "make test-tools",
        "make test-site",
        "make test-course",
        "make test-all",
    ],
    "runs these tests, and would recurse": ["make coverage", "make durations"],
    "`make test-site` runs it before its tests": ["make book"],
    "measures times, which mean nothing while other tests run": ["make bench"],
    "needs executed chapters and rewrites a source; tests/book/test_copies.py checks its result": [
        "python book/workspace.py --store-values"
    ],
    "runs once per release; tests/compat/test_release_files.py checks its result": [
        "python -m tests.support.release_files tests/compat/stored/release-0.5"
    ],
    "runs once per release, and a person has to look at its pictures": ["python book/samples.py"],
    "publishes a release, and needs a remote": ["git tag v0.5.0", "git push origin v0.5.0"],
    "needs the new quantizer; tests/repo/test_contributing.py adds it and runs this": [
        ".venv/bin/python -m pytest tests/quantizers tests/compat/test_golden.py -k HalfSign"
    ],
    "the guide says not to use it": ["otter grade"],
    "changes the system, and needs root and a network": [
        "apt-get install bubblewrap",
        "apt-get install chromium npm",
        "apt-get install python3 python3-venv make",
        "sudo apt-get install python3-venv",
    ],
    "needs a package index, and the tests run without a network": [
        'pip download -c requirements.lock -d wheels ".[grading]" jupyterlab myst-nb setuptools',
        'pip install --no-index --find-links wheels -e ".[grading]" jupyterlab myst-nb',
    ],
    "needs conda and a network; test_house.py compares environment.yml with pyproject.toml": [
        "conda env create -f environment.yml",
        "conda activate dqlab",
    ],
    "runs every chapter; tests/command/test_precompile.py runs it on one notebook": ["dqlab precompile"],
    "lines of a Dockerfile, which need Docker and a package index": [
        "COPY . dqlab-source",
        'RUN pip install "./dqlab-source[book,cluster,grading]" && dqlab precompile',
    ],
    "needs Windows": [
        "py -m venv .venv",
        r'.venv\Scripts\python -m pip install -e ".[grading]" jupyterlab myst-nb',
        r".venv\Scripts\python book/workspace.py",
        r".venv\Scripts\jupyter lab notebooks",
    ],
}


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
    tested = find_tested_commands()
    assert found == tested | excused
    assert not tested & excused


# --- installing ------------------------------------------------------------------------------------------------------

(CREATE,) = printed("python3 -m venv .venv")
(READY,) = printed(
    """.venv/bin/python -c "from dqlab import coursework; coursework.grader('warm-up'); print('ready')\""""
)


INSTALLATIONS = printed(
    ".venv/bin/python -m pip install .",
)
# make has installed the environment of these tests in this way.
EDITABLE_INSTALLATIONS = printed(
    '.venv/bin/python -m pip install -e ".[grading]" jupyterlab myst-nb',
    '.venv/bin/python -m pip install -e ".[grading]"',
)


@pytest.mark.parametrize(
    "command",
    [
        *INSTALLATIONS,
        *(pytest.param(command, marks=pytest.mark.exhaustive) for command in EDITABLE_INSTALLATIONS),
    ],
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

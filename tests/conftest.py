"""What every test shares: where the project is, which claims must have passed, and an honest word about what was left out."""

import functools
import os
import shutil
import sys
from collections import Counter
from pathlib import Path
from typing import Any

import pytest
import yaml

from .support.deadline import LEFT
from .support.durations import sort_by_duration, store_durations
from .support.startup import IS_QUICK, THE_REST, require_packages, select_quick_tests
from .support.suites import SUITES, find_suite, is_essential, list_unassigned

ROOT = Path(__file__).resolve().parents[1]
if str(ROOT) not in sys.path:
    sys.path.insert(0, str(ROOT))
sys.path.insert(0, str(ROOT / "book" / "_ext"))
os.environ["DQLAB_OFFLINE"] = "1"  # notebooks and other subprocesses inherit it

SLOWEST_IN_CI = 15  # tests that are listed; elsewhere --durations asks for the tables

collect_ignore = ["compat/stored"]  # nbval would execute the students' notebooks among these samples

passed, not_passed, graders, seconds = set(), {}, [], Counter()
usual_seconds = Counter()  # without exhaustive tests, as CI runs a file


def find_chromium():
    """The browser to test with: $CHROMIUM, or the one that the system has."""
    names = [os.environ.get("CHROMIUM"), "chromium", "chromium-browser", "google-chrome"]
    return next((path for path in (shutil.which(name) for name in names if name) if path), None)


def read_ledger(name: str) -> list[dict[str, Any]]:
    """The claims or the errata. The book's own reader imports Sphinx, which most tests do without."""
    entries: list[dict[str, Any]] = yaml.safe_load((ROOT / "book" / f"{name}.yml").read_text(encoding="utf8"))
    return entries


@functools.cache
def find_claims_outside_core() -> dict[Path, set[str]]:
    """Return the names of the claims' tests in each file of another suite. The core suite runs these, too."""
    names: dict[Path, set[str]] = {}
    for claim in read_ledger("claims"):
        if not claim.get("test"):
            continue
        file, name = claim["test"].split("[")[0].split("::")
        if find_suite(Path(file).relative_to("tests")) != "core":
            names.setdefault(ROOT / file, set()).add(name)
    return names


def deselect(config: pytest.Config, items: list[pytest.Item], unwanted: list[pytest.Item]) -> None:
    dropped = set(unwanted)
    items[:] = [item for item in items if item not in dropped]
    config.hook.pytest_deselected(items=unwanted)


def pytest_addoption(parser):
    parser.addoption("--suite", choices=list(SUITES), help="collect only this suite of tests/support/suites.py")
    parser.addoption("--essential", choices=["only", "omit"], help="select by ESSENTIAL of tests/support/suites.py")
    parser.addoption("--store-durations", action="store_true", help="update tests/support/durations.csv")


def pytest_ignore_collect(collection_path, config):
    """Leave out the files of other suites before they are imported."""
    is_test_file = collection_path.match("test_*.py") and collection_path.is_relative_to(ROOT / "tests")
    if not is_test_file:
        return None
    path = collection_path.relative_to(ROOT / "tests")
    suite = config.getoption("suite", None)
    is_borrowed = suite == "core" and collection_path in find_claims_outside_core()
    if suite and find_suite(path) != suite and not is_borrowed:
        return True
    essential = config.getoption("essential", None)
    if essential == "only" and not is_essential(path):
        return True
    if essential == "omit" and is_essential(path):
        return True
    return None  # False would overrule --ignore


def pytest_configure(config):
    """A file of tests that no suite runs is an error, and so is a missing Chromium in CI."""
    if any(Path(argument).resolve().is_relative_to(ROOT / "tests") for argument in config.option.file_or_dir):
        require_packages("xdist")  # it stands for the extra "test"; the notebooks and the quick selection need less
    select_quick_tests(config)
    if os.environ.get("CI") and config.option.durations is None:
        config.option.durations = SLOWEST_IN_CI
    unassigned = config.getoption("suite", None) and list_unassigned(ROOT / "tests")
    if unassigned:
        raise pytest.UsageError(f"no suite has {', '.join(unassigned)}: choose one in tests/support/suites.py")
    if os.environ.get("CI") and not find_chromium() and wants_browser(config) and not hasattr(config, "workerinput"):
        raise pytest.UsageError("CI must run the browser tests, and there is no Chromium: apt-get install chromium")


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config, log):
    """Where whole files are asked for, the rules are ours."""
    from .support.workers import Sharing

    has_notebooks = config.getoption("nbval_lax", False)  # whose cells must stay in one kernel
    return Sharing(config, log) if has_notebooks or config.getoption("dist") == "loadfile" else None


def pytest_collection_modifyitems(config, items):
    """Keep only the claims' tests of borrowed files, order the files, and drop browser tests without Chromium."""
    if config.getoption("suite", None) == "core":
        claimed = find_claims_outside_core()
        borrowed = [item for item in items if item.path in claimed]
        deselect(config, items, [item for item in borrowed if item.originalname not in claimed[item.path]])
    sort_by_duration(items, has_deadline=config.getoption("deadline", None) is not None)
    if find_chromium():
        return
    browser = [item for item in items if item.get_closest_marker("browser")]
    if browser:
        deselect(config, items, browser)


def pytest_runtest_logreport(report):
    """Remember how each test ended, without the brackets of its parameters."""
    if LEFT in report.user_properties:  # like a test of another suite, it says nothing about its claim
        return
    test = report.nodeid.split("[")[0]
    seconds[test.split("::")[0]] += report.duration
    if "exhaustive" not in report.keywords:
        usual_seconds[test.split("::")[0]] += report.duration
    if report.skipped or report.failed or hasattr(report, "wasxfail"):
        not_passed[test] = report.outcome
    elif report.when == "call":
        passed.add(test)
    if report.when == "call":
        graders.extend(words for name, words in report.user_properties if name == "graders")


def pytest_sessionfinish(session):
    """A claim stands only if its test ran and passed: a skipped one fails the session, too."""
    if hasattr(session.config, "workerinput") or not passed:
        return
    unproven = []
    for entry in [*read_ledger("claims"), *read_ledger("errata")]:
        test = (entry.get("test") or "").split("[")[0]
        if test in not_passed:
            unproven.append(f"{entry['id']}: {test} {not_passed[test]}")
    session.config.unproven_claims = unproven
    if unproven and session.exitstatus == 0:
        session.exitstatus = 1


def pytest_terminal_summary(terminalreporter, config):
    if config.getoption("store_durations", False) and not hasattr(config, "workerinput"):
        store_durations(usual_seconds, ROOT)
    if graders:
        terminalreporter.section("graders against known submissions")
        for line in sorted(graders):
            terminalreporter.write_line(line)
    if config.option.durations is not None and sum(seconds.values()) > 600:
        terminalreporter.section(f"where {sum(seconds.values()) / 60:.0f} minutes of all workers went")
        for file, spent in seconds.most_common(40):
            terminalreporter.write_line(f"{spent:6.0f} s  {file}")
    unproven = getattr(config, "unproven_claims", [])
    if unproven:
        terminalreporter.section("claims without a passing test", red=True)
        for line in unproven:
            terminalreporter.write_line(line)


def pytest_unconfigure(config):
    """The last word: what was left out, and how to get it."""
    if hasattr(config, "workerinput"):
        return
    if IS_QUICK in config.stash and not config.option.help:
        print(THE_REST)
    if not os.environ.get("CI") and not find_chromium() and wants_browser(config):
        print("\nLeft out: the browser tests (tests/browser), because there is no Chromium on this machine.")
        print("To run them, too: apt-get install chromium (or set CHROMIUM to a browser's path), then make test-site.")


def wants_browser(config):
    """Whether the arguments of this run include tests/browser."""
    if config.getoption("suite", None) not in (None, "site"):
        return False
    browser = ROOT / "tests" / "browser"
    arguments = [Path(a.split("::")[0]).resolve() for a in config.args]
    return any(a == browser or browser in a.parents or a in browser.parents for a in arguments)


@pytest.fixture(scope="session")
def root():
    """The project's folder."""
    return ROOT


@pytest.fixture(scope="module")
def shared_checkout(tmp_path_factory):
    from .support.checkout import Checkout  # which imports this file

    checkout = Checkout(tmp_path_factory.mktemp("checkout"))
    checkout.link_environment()
    return checkout


@pytest.fixture
def checkout(shared_checkout):
    """A copy of the project whose sources are as committed. What earlier tests of the file built stays."""
    shared_checkout.run("git reset -q --hard && git clean -qfd")
    return shared_checkout

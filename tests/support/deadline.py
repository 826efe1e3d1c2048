"""``pytest -p tests.support.deadline --deadline=UNIX_TIME`` starts no file after that time, and names those left.

Workers decide, because xdist hands them a file before they have finished the previous one.
"""

import tempfile
import time
from pathlib import Path

import pytest

LEFT = ("deadline", "left")  # among the user_properties of a test that did not start
STARTED = pytest.StashKey[Path]()  # a folder that all workers see, since they share the files that visit pages


def pytest_addoption(parser):
    parser.addoption("--deadline", type=float, default=float("inf"), help="start no file after this Unix time")


def pytest_configure(config):
    if hasattr(config, "workerinput"):
        config.stash[STARTED] = Path(config.workerinput["started"])
        return
    folder = tempfile.TemporaryDirectory()
    config.add_cleanup(folder.cleanup)
    config.stash[STARTED] = Path(folder.name)


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node):
    node.workerinput["started"] = str(node.config.stash[STARTED])


@pytest.hookimpl(tryfirst=True)  # before any fixture is set up
def pytest_runtest_setup(item):
    file = item.nodeid.split("::")[0]
    started = item.config.stash[STARTED] / file
    if started.exists():
        return
    if time.time() >= item.config.getoption("deadline"):
        item.user_properties.append(LEFT)
        pytest.skip("after the deadline")
    started.mkdir(parents=True, exist_ok=True)


@pytest.hookimpl(tryfirst=True)
def pytest_report_teststatus(report):
    if report.when == "setup" and LEFT in report.user_properties:
        return "left", "-", "left"
    return None


def pytest_terminal_summary(terminalreporter):
    files = {report.nodeid.split("::")[0] for report in terminalreporter.stats.get("left", [])}
    if files:
        terminalreporter.write_line(f"LEFT: {' '.join(sorted(files))}")

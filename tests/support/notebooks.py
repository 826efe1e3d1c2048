"""``pytest --nbval-lax book`` executes every notebook as a test. This plugin checks its stored outputs."""

import os
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

import pytest
from nbval.plugin import IPyNbCell

from dqlab._book.outputs import list_code_cells, read_file
from tests import conftest

from .going_back import check_going_back
from .stored_outputs import TOLERANCE, compare_outputs, find_changed_cell
from .versions import list_unlocked_versions

MOST_FAULTS = 10  # shown per cell
KERNEL_VARIABLES = pytest.StashKey[dict]()
CLOSE = "CLOSE"  # among the user_properties of a cell whose numbers differ within the tolerance
CHANGED = "CHANGED"  # the same for any other difference, with versions that are not the locked ones


def pytest_configure(config):
    import running

    if not config.pluginmanager.is_registered(conftest):
        config.pluginmanager.register(conftest, conftest.__file__)  # which says at the end where the time went
    private = TemporaryDirectory(prefix="dq")
    config.add_cleanup(private.cleanup)
    config.stash[KERNEL_VARIABLES] = {
        "DQLAB_BOOK": "1",
        "DQLAB_REHEARSE": "1",  # every control is also made as at a kernel, and drawn at the corners of its ranges
        **running.hide_personal_settings(Path(private.name)),  # as when the outputs were stored
    }


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    """Put the notebooks first, and keep the order of other tests."""
    import running

    notebooks = running.apart(list(dict.fromkeys(item.path for item in items if isinstance(item, IPyNbCell))))
    order = {path: index for index, path in enumerate(notebooks)}
    items.sort(key=lambda item: order.get(item.path, len(order)))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item):
    """Start the kernel with its variables, which other tests of the same run must not see."""
    if not isinstance(item, IPyNbCell):
        return (yield)
    # nbval would compare the outputs that a notebook keeps once more, character by character.
    item.options["check"] = False
    item.cell.outputs = []
    with patch.dict(os.environ, item.config.stash[KERNEL_VARIABLES]):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item):
    """Compare each cell with its stored outputs, and end as a reader who goes back."""
    import frozen

    if not isinstance(item, IPyNbCell):
        return (yield)
    notebook, kernel = item.parent.nb, item.parent.kernel
    result = yield
    item.cell.outputs = item.test_outputs
    if frozen.is_chapter(item.path):
        check_stored(item)
        if item.cell is list_code_cells(notebook)[-1]:
            check_going_back(item.path, notebook, kernel.kc)
    return result


def check_stored(item):
    """A stale key fails one cell only, since the stored outputs then say nothing about the others."""
    import frozen

    cell = item.cell
    stored = read_file(frozen.locate(item.path))
    changed = find_changed_cell(item.parent.nb, stored["cells"])
    chapter = f"book/{frozen.name(item.path)}"
    faults = []
    if changed == item.cell_num:
        faults = ["the chapter's code has changed here since its outputs were stored"]
    elif changed is None and not frozen.list_missing_data(cell):
        fresh = frozen.clean_outputs(cell.outputs)
        differences = compare_outputs(stored["cells"][item.cell_num]["outputs"], fresh, cell.metadata.get("tags", []))
        is_strict = os.environ.get("STRICT", "") not in ("", "0")
        if is_strict or not list_unlocked_versions():
            faults = [one.change + one.context for one in differences if is_strict or not one.is_close]
        if differences and not faults:
            verdict = CLOSE if all(one.is_close for one in differences) else CHANGED
            changes = "; ".join(one.change for one in differences[:MOST_FAULTS])
            item.user_properties.append((verdict, f"{chapter}, cell {cell.id}: {changes}"))
    if faults:
        first_line = cell.source.partition("\n")[0]
        repair = f"If the change is intended, check the chapter's text, and run: make freeze ONLY={chapter}"
        raise AssertionError("\n".join([f"{chapter}, cell {cell.id} ({first_line}):", *faults[:MOST_FAULTS], repair]))


def pytest_terminal_summary(terminalreporter):
    reports = terminalreporter.getreports("passed")
    properties = [pair for report in reports for pair in report.user_properties]
    lines = sorted(f"{verdict} {line}" for verdict, line in properties if verdict in (CLOSE, CHANGED))
    if not lines:
        return
    terminalreporter.section("outputs that differ from the stored ones, and fail only with STRICT=1")
    terminalreporter.write_line(f"Processors round differently: {CLOSE} marks numbers within {TOLERANCE:.0%}.")
    if unlocked := list_unlocked_versions():
        terminalreporter.write_line(f"VERSIONS differ from requirements.lock: {', '.join(unlocked)}")
    for line in lines:
        terminalreporter.write_line(line)

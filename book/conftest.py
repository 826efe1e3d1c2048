"""Settings for the notebooks that pytest runs. It does not read tests/conftest.py if it is given only notebooks."""

import os

import pytest
from nbval.plugin import IPyNbCell

os.environ["DQLAB_OFFLINE"] = "1"


def pytest_runtest_setup(item: pytest.Item) -> None:
    """Number a cell that has stored outputs: nbstripout removes the number, and nbval refuses outputs without one."""
    if isinstance(item, IPyNbCell) and item.cell.outputs:
        item.cell.execution_count = item.cell_num + 1

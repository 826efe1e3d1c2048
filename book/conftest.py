"""Compare the chapters with their stored outputs whenever nbval runs them."""

import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from tests.support.startup import require_packages


def pytest_addoption() -> None:
    """This hook runs before pytest would reject --nbval-lax as unknown."""
    require_packages("nbval", "myst_nb")


@pytest.hookimpl(trylast=True)  # a bare pytest turns nbval on in tests/conftest.py
def pytest_configure(config: pytest.Config) -> None:
    if config.getoption("nbval_lax", False) or config.getoption("nbval", False):
        config.pluginmanager.import_plugin("tests.support.notebooks")

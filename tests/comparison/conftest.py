"""Fixtures for the tests of comparisons."""

import pytest

from dqlab import algorithms
from dqlab.algorithms._engine import execution


@pytest.fixture
def uncompiled(monkeypatch):
    """Run methods as plain Python, which is faster than compiling them for a few steps."""
    for family in (execution, algorithms.run):
        monkeypatch.setattr(family, "is_compiled", lambda *parts: False)

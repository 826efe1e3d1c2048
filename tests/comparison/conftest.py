"""Fixtures for the tests of comparisons."""

from contextlib import nullcontext

import pytest

from dqlab.algorithms._engine import execution


@pytest.fixture
def uncompiled(monkeypatch):
    """Run methods as plain Python, which is faster than compiling them for a few steps."""
    monkeypatch.setattr(execution, "is_compiled", lambda *parts: False)
    monkeypatch.setattr(execution, "keep_library_compiled", nullcontext)

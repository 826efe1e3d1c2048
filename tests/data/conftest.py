"""An empty data folder and cache, without a network."""

import socket

import pytest

from dqlab.data import files


@pytest.fixture
def home(tmp_path, monkeypatch):
    """No data folder, an empty cache, no network; returns (a folder for $DQLAB_DATA, the cache)."""
    folder, cache = tmp_path / "data", tmp_path / "cache"
    folder.mkdir()
    monkeypatch.delenv("DQLAB_DATA", raising=False)
    monkeypatch.setattr(files, "cache", lambda: cache)

    def blocked(*_, **__):
        raise OSError("network blocked")

    monkeypatch.setattr(socket, "getaddrinfo", blocked)
    return folder, cache

"""Bytes that `dq.compress` wrote in an earlier version, on another machine, decode to the same bits."""

from pathlib import Path

import numpy as np
import pytest

import dqlab as dq

STORED = Path(__file__).parent / "stored"


@pytest.mark.parametrize("name", ["unbiased", "biased"])
@pytest.mark.parametrize("version", [1, 2])
def test_stored_bytes(version, name):
    folder = STORED / f"compress-{version}"
    data = (folder / f"{name}.dqz").read_bytes()
    assert data[3] == version
    got = dq.decompress(data)
    with np.load(folder / f"{name}.npz") as wanted:
        assert list(got) == list(wanted)
        for key, array in got.items():
            assert (array.dtype, array.shape, array.tobytes()) == (
                wanted[key].dtype,
                wanted[key].shape,
                wanted[key].tobytes(),
            )

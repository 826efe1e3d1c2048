"""A file that this release cannot interpret is refused, and never read as something else."""

import json

import numpy as np
import pytest

import dqlab as dq
from dqlab.algorithms._engine.recorded import FORMAT


def test_a_run_of_a_later_format_asks_for_an_upgrade(tmp_path):
    head = {"format": FORMAT + 1, "class": "Run", "fields": {}}
    np.savez(tmp_path / "run.npz", head=np.array(json.dumps(head)))
    with pytest.raises(ValueError, match=r"run\.npz .*later release.*upgrade"):
        dq.algorithms.Run.open(tmp_path / "run.npz")


def test_other_arrays_are_not_taken_for_a_run(tmp_path):
    np.savez(tmp_path / "weights.npz", loss=np.ones(3))
    with pytest.raises(ValueError, match=r"weights\.npz holds no run"):
        dq.algorithms.Run.open(tmp_path / "weights.npz")

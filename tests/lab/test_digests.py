"""A sweep computes only the digests that it needs, and a store names the variables that have changed."""

import datetime
import functools
import json
from unittest import mock

import joblib
import numpy as np
import pandas as pd
import pytest

import dqlab as dq
from dqlab.lab.identity.walker import Walker
from dqlab.lab.store import cache, keys

sweep = functools.partial(dq.lab.sweep, grid={}, trials=1, seed=0, progress=False)

DATA = {
    "rows": [(np.ones(2), i) for i in range(200)],
    "dict": dict.fromkeys(range(200), 1.0),
    "shards": [[0.0] * 200] * 3,
    "array": np.ones(200),
    "frame": pd.DataFrame({"day": [datetime.date(2020, 1, 1)] * 200}),
}
SCRIPT = """
ROWS = [[1]]
STARTED = 1.0
WEIGHTS = [1.0]

class Settings:
    rate = 1

def weigh():
    return WEIGHTS[0] * Settings.rate

def trial(stream):
    return {"y": len(ROWS) + STARTED + weigh()}
"""


@pytest.fixture
def script():
    namespace = {"__name__": "__main__"}
    exec(SCRIPT, namespace)
    return namespace


@pytest.fixture
def former():
    with mock.patch.object(keys, "compute_digests", wraps=keys.compute_digests) as spy:
        yield spy


@pytest.mark.parametrize("data", DATA.values(), ids=DATA)
def test_no_data_are_hashed_without_a_store(data):
    with mock.patch.object(joblib, "hash") as hashed, mock.patch.object(Walker, "add") as walked:
        result = sweep(lambda stream, given: {"y": len(data) - len(given)}, grid={"given": {"data": data}})
    assert result.frame.y.tolist() == [0]
    assert hashed.call_count == walked.call_count == 0
    assert result.meta["code"] != keys.UNDESCRIBED


def test_a_new_store_needs_no_former_digest(tmp_path, script, former, capsys):
    for changed in ("refuse", "rerun", "keep", "refuse"):
        sweep(script["trial"], store=tmp_path, changed=changed)
    assert capsys.readouterr().err.count("1 of 1 runs reused") == 3
    assert former.call_count == 0


def test_a_store_with_fingerprints_in_its_manifest_resumes(tmp_path, script, former, capsys):
    with mock.patch.object(cache.Cache, "_choose_digests", return_value=None):  # as dqlab 0.8.0 wrote it
        sweep(script["trial"], store=tmp_path)
    for changed, needs_former in [("refuse", True), ("refuse", True), ("rerun", False), ("refuse", False)]:
        former.reset_mock()
        sweep(script["trial"], store=tmp_path, changed=changed)
        assert "1 of 1 runs reused" in capsys.readouterr().err
        assert former.called == needs_former


def test_a_store_of_format_3_that_stopped_in_its_tuning_is_remembered(tmp_path, script, former):
    (tmp_path / "manifest.json").write_text(json.dumps(cache._NO_REQUEST | {"format": 3}))
    for _ in range(2):
        former.reset_mock()
        sweep(script["trial"], store=tmp_path)
        assert former.called


@pytest.mark.parametrize(
    ("edit", "named"),
    [
        ("STARTED = 2.0", "variable STARTED"),
        ("ROWS.append([2])", "variable ROWS"),
        ("WEIGHTS[0] = 2.0", "variable WEIGHTS"),
        ("Settings.rate = 2", "variable rate"),
        ("ROWS = []; STARTED = 2.0", "variables ROWS, STARTED"),
    ],
)
def test_a_store_names_exactly_the_variables_that_have_changed(tmp_path, script, capsys, edit, named):
    sweep(script["trial"], store=tmp_path)
    exec(edit, script)
    sweep(script["trial"], store=tmp_path)
    assert f"1 to compute (changed: the {named} of the trial)" in capsys.readouterr().err


def test_a_store_names_the_variable_of_an_object_in_the_grid(tmp_path, capsys):
    settings = {}
    grid = {"rule": {"scaled": lambda: settings["rate"], "fixed": lambda: 1}}
    for settings["rate"] in (1, 2):
        sweep(lambda stream, rule: {"y": rule()}, grid=grid, store=tmp_path)
    assert "1 to compute (changed: the variable settings of the rule 'scaled')" in capsys.readouterr().err

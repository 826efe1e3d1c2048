"""A run has arrived only if it keeps the accuracy."""

from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab.comparison import experiment_files
from dqlab.comparison._scores.costs import find_arrival
from tests.support.timed import HOW, LINKS, PROBLEM

METHODS = {"noisy": {"method": "SGD", "quantizer": "Float16", "batch": 16}}


@pytest.mark.parametrize(
    ("accurate", "stay", "expected"),
    [
        ("0010111110", 1, 2),
        ("0010111110", 2, 4),
        ("0010111101", 2, None),
        ("000011111", 2, 4),
        ("00001111", 2, None),
        ("0001", 1, 3),
        ("0000", 1, None),
        ("0000100011101111", None, 12),
        ("0010000", None, None),
        ("0010101011111", None, 8),
        ("0010000", 1.25, None),
        ("0111111", None, 1),
        ("011", 2, 1),
        ("0000000011011111", None, 11),
        ("000000001", None, 8),
        ("000000001", 1.25, None),
        ("0000000010", None, None),
    ],
)
def test_arrival_by_hand(accurate, stay, expected):
    assert find_arrival(np.arange(len(accurate)), np.array(list(accurate)) == "1", stay) == expected


def test_the_factor_refers_to_steps_and_not_to_records():
    assert find_arrival(np.array([0, 1, 10, 20, 40]), np.array([False, False, True, True, False]), 2) == 2


@pytest.fixture(scope="module")
def compared():
    return dq.compare(METHODS, PROBLEM, 400, stepsizes=[0.5], links=LINKS, stay=2, **HOW)


def test_a_dip_does_not_count(compared):
    arrived = compared.sweep.frame.query("needed < inf")
    for row in arrived.itertuples():
        assert row.steps == row.needed == min(t for t in range(201) if row.left[t : 2 * t + 1].max() <= 0.03)
    assert any(row.left[: row.steps].min() <= 0.03 for row in arrived.itertuples())


def test_files_and_scripts_keep_it(compared, tmp_path):
    path = tmp_path / "race.toml"
    path.write_text(compared.toml(), "utf-8")
    assert experiment_files.read(path, rehearsal=False).settings["stay"] == 2
    assert "stay=2.0" in compared.code()
    compared.save(tmp_path / "race.npz")
    assert type(compared).read(tmp_path / "race.npz").stay == 2
    path.write_text(compared.toml().replace("stay = 2.0", "stay = 0.5"), "utf-8")
    with pytest.raises(experiment_files.FileError, match="at least 1"):
        experiment_files.read(path, rehearsal=False)


@pytest.mark.parametrize(("stay", "links"), [(0.9, None), (0.5, LINKS), (np.nan, LINKS), (True, LINKS), ("2", LINKS)])
def test_bad_values_are_refused(stay, links):
    with pytest.raises((TypeError, ValueError), match="^stay: "):
        dq.compare(METHODS, PROBLEM, 400, links=links, stay=stay, **HOW)


def race_script(errors, budget, **rules):
    """Race a method whose distance to the minimiser is scripted, and is 1 at the start."""

    @dq.method(compiled=False)
    class Scripted(NamedTuple):
        def first(self, problem, x0):
            return (x0,)

        def step(self, problem, t, state, wire):
            dq.transmit(wire, t, dq.problems.gradient(problem, state[0]))
            return (np.array([1 - errors[t]]),)

    problem = dq.problems.from_functions(lambda x: (x[0] - 1) ** 2 / 2, lambda x: x - 1, dim=1, minimiser=np.ones(1))
    return dq.compare({"mine": Scripted()}, problem, 64 * budget, accuracy=0.1, trials=1, progress=False, **rules)


DIP = [0.5] * 7 + [0.05] + [0.2] * 11 + [0.05] * 60  # accurate at step 8, and from step 20 on


@pytest.mark.parametrize(
    ("budget", "stay", "steps", "unconfirmed"),
    [(30, None, 20, 0), (70, None, 20, 0), (22, None, 20, 1), (30, 1, 8, 0), (30, 2, np.inf, 0), (40, 2, 20, 0)],
)
def test_a_budget_of_bits_needs_the_accuracy_to_last(budget, stay, steps, unconfirmed, tmp_path):
    fresh = race_script(DIP, budget, stay=stay)
    for result in (fresh, type(fresh).read(fresh.save(tmp_path / "race.csv"))):
        assert result.arrivals().loc["mine", ["steps", "uplink", "unconfirmed"]].tolist() == [
            steps,
            64 * steps,
            unconfirmed,
        ]
        assert result.table()["bits to 0.1"]["mine"] == 64 * steps
        assert ("unconfirmed" in result.table()) == ("unconfirmed" in result.write_arrivals()) == bool(unconfirmed)


@pytest.mark.parametrize(
    ("errors", "steps", "unconfirmed"),
    [([0.5, 0.05] + [0.5] * 10, np.inf, 0), ([0.0] * 12, 1, 0), ([0.5, 0.05], 2, 1)],
    ids=["spike", "solved at once", "last step"],
)
def test_an_early_arrival_has_to_last_too(errors, steps, unconfirmed):
    arrivals = race_script(errors, len(errors)).arrivals()
    assert arrivals.loc["mine", ["steps", "unconfirmed"]].tolist() == [steps, unconfirmed]


def test_links_have_the_same_default():
    problem = dq.problems.from_functions(lambda x: (x[0] - 1) ** 2 / 2, lambda x: x - 1, dim=1, minimiser=np.ones(1))
    methods = race_script(DIP, 1).entries
    rules = {"unit": "steps", "accuracy": 0.1, "links": LINKS, "trials": 1}
    assert set(dq.compare({"mine": methods["mine"].method}, problem, 40, **rules).standings().steps) == {20}

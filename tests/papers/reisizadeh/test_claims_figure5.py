"""The races of Reisizadeh et al., from the stored runs of 50 nodes. The right panel's data are a stand-in."""

import numpy as np
import pytest

from dqlab.experiments import papers, reisizadeh
from dqlab.experiments.papers import races
from dqlab.theory import reisizadeh as theory

NODES = 50
PANELS = {"left": papers.read("reisizadeh-5"), "right": reisizadeh.full_run("right")}
AUTHORS, EQUAL = races.join_decays(papers.read("reisizadeh-mnist"), papers.read("reisizadeh-mnist-equal")).values()


def iteration(panel, accounting):
    """Seconds of a step of QuanTimed-DSGD, Q-DSGD and DSGD."""
    protocol = reisizadeh.PANELS[panel]
    talk = theory.digit_communication(protocol.digits)
    if accounting == "bits":
        talk = 3 * theory.grid_bits(protocol.digits, 8.0) / 64
    slowest = theory.slowest_uniform(10, 90, NODES)
    waiting = [theory.batch_iteration(protocol.batch, slowest, seconds) for seconds in (talk, 3.0)]
    return theory.deadline_iteration(protocol.deadline, talk), *waiting


def better_in_every_seed(result, panel):
    table = reisizadeh.speedup(result, panel=panel)
    for row in table.itertuples():
        times = reisizadeh.time_to(result, row.level, row.accounting)
        others = times[["Q-DSGD", "DSGD"]].min(axis=1)
        assert (times["QuanTimed-DSGD"] < 0.7 * others).all()
    assert (result.frame.outside == 0).all()
    return table.set_index("accounting")


def test_figure_5_left():
    table = better_in_every_seed(PANELS["left"], "left")
    assert table.low["digits"] < 2.31 < table.high["digits"]
    assert round(table.speedup["digits"], 2) == 2.41
    seeds = races.compute_final_speedups(PANELS["left"])
    assert seeds["Q-DSGD"].agg(["min", "max"]).round(2).tolist() == [1.98, 2.51]
    assert (seeds["DSGD"] > seeds["Q-DSGD"]).all()
    ends = PANELS["left"].frame.query("method == 'DSGD' and step == 800")
    assert seeds.target.tolist() == ends.loss.tolist()
    assert 0.95 < seeds.target.max() / (2 * np.log(2)) < 1  # one seed has barely learned more than to guess


def test_figure_5_right():
    table = better_in_every_seed(PANELS["right"], "right")
    assert (table["speedup"] > 1.7).all() and (table["over DSGD"] > table["over Q-DSGD"]).all()


def test_the_speedup_on_mnist():
    for race, expected in ((EQUAL, [3.2, 1.1]), (AUTHORS, [1.7, 0.8])):
        found = [reisizadeh.speedup(race, target).speedup[0] for target in races.list_targets(race, 2)]
        assert np.round(found, 1).tolist() == expected
    assert EQUAL.frame.groupby("method").loss.min().idxmin() == "DSGD"


def test_per_step_a_deadline_costs_nothing():
    ends = EQUAL.frame.query("step == horizon").groupby(["method", "horizon"]).loss.mean()
    np.testing.assert_allclose(ends["QuanTimed-DSGD"], ends["Q-DSGD"], rtol=1e-3)


def test_the_clock_alone_explains_the_speedup_over_q_dsgd():
    for accounting in ("digits", "bits"):
        timed, fixed, _ = iteration("one hidden layer", accounting)
        over = reisizadeh.speedup(EQUAL).set_index("accounting")["over Q-DSGD"][accounting]
        assert over == pytest.approx(fixed / timed, rel=0.01)


def test_true_bits_hardly_change_the_speedup():
    """14 and 21 bits of 64 cost little more than 3 and 5 digits of 16."""
    grids = {panel: theory.grid_bits(reisizadeh.PANELS[panel].digits, 8.0) for panel in ("left", "right")}
    assert grids == {"left": 21, "right": 14}
    for panel in ("left", "right"):
        speedups = reisizadeh.speedup(PANELS[panel]).set_index("accounting")["speedup"]
        assert 0.93 < speedups["bits"] / speedups["digits"] < 1

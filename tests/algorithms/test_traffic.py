"""What a run tells about itself: the bits of each worker, its histories as a table, and its printed form."""

import math
import re
from pathlib import Path

import networkx
import numpy as np
import pytest

import dqlab as dq
from tests.support.plain import define_method, uncompiled  # noqa: F401

X = dq.stream(0, "rows").standard_normal((40, 5))
Y = X[:, 0] + dq.stream(0, "noise").standard_normal(40) > 0
PROBLEM = dq.problems.Logistic(X, Y, ridge=0.1, workers=4)
STAR = networkx.star_graph(3)
SPEEDS = dq.clock.UniformSpeeds(10, 90)
KINDS = {
    "GD": {},
    "EF21": {"bits": 2},
    "one-bit ADMM": {},
    "SimQ+": {"bits": 2},
    "QCMD": {"bits": 2},
    "QuanTimed-DSGD": {"graph": STAR},
    "async_dsgd": {"graph": STAR, "batch": 2, "speeds": SPEEDS, "stepsize": 0.1},
}


def send_unevenly(self, problem, t, state, wire):
    """Worker k sends k + 1 vectors in the steps that k + 1 divides. All get one broadcast, and one of them a reply."""
    (x,) = state
    for k in range(4):
        if t % (k + 1) == 0:
            for _ in range(k + 1):
                g = dq.transmit(wire, t, dq.problems.worker_gradient(problem, k, x), k)
    dq.broadcast(wire, t, x, to=t % 3)
    return (dq.broadcast(wire, t, x - self.stepsize * g),)


@pytest.mark.parametrize("compiled", [False, pytest.param(True, marks=pytest.mark.compiled)])
def test_the_traffic_of_uneven_workers_by_hand(compiled):
    method = define_method(send_unevenly, compiled, stepsize=0.1)
    vector = 5 * 64
    # The steps send 10, 1, 3, 4 and 7 vectors, so the budget makes the fifth and discards it.
    for limit in ({"steps": 4}, {"budget_bits": 20 * vector}):
        traffic = dq.run(method, PROBLEM, **limit).traffic()
        assert (traffic / vector).to_dict("list") == {"bits_sent": [4, 4, 6, 4], "bits_received": [6, 5, 5, 4]}


@pytest.mark.parametrize("name", KINDS)
def test_every_kind_of_run_has_traffic_histories_and_a_printed_form(name, tmp_path):
    fresh = dq.run(name, PROBLEM, steps=12, record=5, **KINDS[name])
    for run in (fresh, fresh.open(fresh.save(tmp_path / "run"))):
        traffic = run.traffic()
        assert traffic.index.tolist() == [0, 1, 2, 3] and traffic.bits_sent.sum() == run.bits_up[-1] > 0
        if "graph" in KINDS[name]:
            hub, *leaves = traffic.bits_sent
            assert traffic.bits_received.tolist() == [sum(leaves), hub, hub, hub]
            assert traffic.bits_received.sum() == run.bits_links[-1]
            assert f"{run.bits_up[-1]} bits from all 4 nodes to their neighbours" in repr(run)
        else:
            assert (traffic.bits_received == run.bits_down[-1]).all()
            assert f"{run.bits_up[-1]} bits up from all 4 workers, {run.bits_down[-1]} bits down" in repr(run)
        frame = run.to_frame()
        assert frame.index.tolist() == [0, 5, 10, 12] and frame.notna().any().all()
        assert np.array_equal(frame[["loss", "bits_up", "gradients"]].T, [run.loss, run.bits_up, run.gradients])
        model = run.average if name in ("SimQ+", "QuanTimed-DSGD", "async_dsgd") else run.final
        distance = math.dist(model, PROBLEM.minimiser)
        assert f"loss {run.loss[-1]:.4g}, distance to the minimiser {distance:.3g} (at first " in repr(run)


def test_messages_of_unequal_length_are_counted_for_their_senders():
    run = dq.run("QCMD", PROBLEM, bits=2, steps=12)
    assert run.traffic().bits_sent.tolist() == run.lengths.sum(axis=0).tolist()


def test_a_random_worker_pays_for_the_steps_in_which_it_was_asked():
    asked = []

    def make_gradient(k):
        return lambda x: asked.append(k) or x - k

    values = [lambda x, k=k: (x - k) @ (x - k) / 2 for k in range(3)]
    problem = dq.problems.from_functions(values, list(map(make_gradient, range(3))), dim=2, L=[1.0] * 3, mu=1.0)
    run = dq.run("psgd", problem, steps=50, stepsize=0.1)
    assert run.traffic().bits_sent.tolist() == (128 * np.bincount(asked[-50:])).tolist()


@pytest.mark.parametrize("kind", ["Run", "AveragedRun", "SparseRun", "DecentralisedRun"])
def test_a_run_that_was_saved_earlier_says_that_its_traffic_is_unknown(kind):
    run = dq.algorithms.Run.open(Path(__file__).parents[1] / "compat/stored/release-0.2/runs" / kind)
    with pytest.raises(ValueError, match="^traffic: .* unknown"):
        run.traffic()
    assert run.to_frame().bits_up.tolist() == run.bits_up.tolist()
    assert re.search(r"bits (up )?from all ", repr(run))


def test_the_table_has_the_users_metrics():
    run = dq.run("GD", PROBLEM, steps=3, metrics={"first": lambda x: x[0]})
    assert run.to_frame()["first"].tolist() == run.metrics["first"].tolist()


def test_a_printed_run_shows_its_verdict_and_nothing_unknown():
    problem = dq.problems.from_functions(lambda x: (x - 1) @ (x - 1), lambda x: 2 * (x - 1), dim=2)
    finished = repr(dq.run("one-bit ADMM", problem))
    assert ", converged, " in finished and "nan" not in finished and "distance" not in finished
    assert ", not converged, " in repr(dq.run("one-bit ADMM", problem, steps=2))
    assert "distance" not in repr(dq.run("QCMD", PROBLEM, bits=2, steps=3, penalty=0.1))  # that moves the minimiser


@pytest.mark.parametrize("name", ["NQ-GD", "EF-GD", "DQ-AGD", "nq_gd_workers", "ef21_workers"])
@pytest.mark.parametrize(("kappa", "dim"), [(2.0, 3), (30.0, 40)])
def test_the_bits_that_an_error_advises_converge(name, kappa, dim):
    problem = dq.problems.random_spectrum(kappa, dq.stream(0, "problem"), n=dim)
    if name.endswith("workers"):
        problem = dq.problems.worker_least_squares([kappa, 2.0], 1.0, dq.stream(0, "problem"), n=dim)
    with pytest.raises(TypeError, match=r"bits=\d") as error:
        dq.run(name, problem)
    run = dq.run(name, problem, bits=int(re.search(r"bits=(\d+)", str(error.value))[1]))
    assert run.distance[-1] < 1e-3 * run.distance[0]


@pytest.mark.parametrize("name", ["DQ-GD", "EF21", "SimQ+"])
def test_a_budget_that_is_given_as_bits_is_refused_by_that_name(name):
    with pytest.raises(ValueError, match="^bits: "):
        dq.run(name, dq.problems.Logistic(X, Y, ridge=0.1), bits=10**12)

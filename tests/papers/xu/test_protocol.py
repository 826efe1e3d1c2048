"""Which coordinates stay zero under the messages of Algorithm 1."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import xu


def test_the_scaler_of_length_may_wake_what_the_largest_entry_silences():
    """lambda = 1/2, a row of norm 1, TernGrad both ways: max |v| never leaves 0, |v|_2 at both ends does in the first step."""
    row = np.full((1, 2), 0.5**0.5)
    problem = dq.problems.DecentralisedLogistic.from_data(row, [1.0], nodes=1, strength=0.0)
    for scaler, wakes in (("max", False), ("l2", True)):
        q = dq.quantizers.TernGrad(2, scaler=scaler)
        how = {"steps": 1, "batch": 1, "stepsize": 1.0, "penalty": 0.5, "select": None, "history": True}
        runs = [dq.algorithms.rda_adagrad(problem, uplink=q, downlink=q, seed=s, **how) for s in range(30)]
        assert any(run.final.any() for run in runs) == wakes
        assert max(np.abs(run.q).max() for run in runs) == pytest.approx(0.5**0.5 if wakes else 0.125**0.5, abs=1e-6)


def test_a_worker_alone_does_not_move_the_common_model():
    """1.5 lambda at one of four workers, sent by thresholds both ways: q is 0.375 lambda, and the weight stays."""
    for nodes, moves in ((4, False), (1, True)):
        X = np.vstack([[0.3, 0.0], np.zeros((nodes - 1, 2))])
        problem = dq.problems.DecentralisedLogistic.from_data(X, np.ones(nodes), nodes=nodes, strength=0.0)
        q = dq.quantizers.Threshold(2)
        how = {"steps": 1, "batch": 1, "stepsize": 0.3, "penalty": 0.1, "delta": 1.0, "history": True}
        run = dq.algorithms.cmd_adagrad(problem, uplink=q, downlink=q, **how)
        assert run.selected[0].sum() == 1 and abs(run.q[0, 0]) == pytest.approx(0.15 / nodes, rel=1e-6)
        assert run.final.any() == moves


def test_what_ternary_messages_cost_under_algorithm_1_is_what_fell_asleep():
    """What is left above the minimum is what the best model without the coordinates that are no longer sent has, too."""
    problem, q = xu.planted_logistic(), dq.quantizers.TernGrad(40)
    how = {"steps": 3000, "batch": 20, "stepsize": 0.5, "penalty": 0.02, "uplink": q, "downlink": q, "history": True}
    X, y = np.asarray(problem.rows).reshape(-1, problem.dim), np.ravel(problem.y)
    least = xu.l1_logistic_minimum(X, y, 0.02).objective
    for seed in (1, 3):
        run = dq.algorithms.rda_adagrad(problem, seed=seed, **how)
        awake = (run.q[-1000:] != 0).any(axis=0) | (run.final != 0)
        best = xu.l1_logistic_minimum(X[:, awake], y, 0.02).objective
        assert best > least + 0.01 and run.objective[-1] == pytest.approx(best, abs=1e-3)

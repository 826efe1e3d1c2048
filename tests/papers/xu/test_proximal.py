"""Zeros and weights of mirror descent and dual averaging."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.theory import xu as theory


def slope(X, y, x):
    """The gradient of the mean logistic loss."""
    return -(y / (1 + np.exp(y * (X @ x)))) @ X / y.size


def test_weights_of_dual_averaging_need_not_be_the_minimisers():
    """Its zeros are not simply those of the minimiser: after 100 steps a fifth of its weights are ones that the objective does not want."""
    rng, penalty = dq.stream(1, "minimiser"), 0.05
    X, truth = rng.standard_normal((400, 200)), np.repeat([1.0, 0.0], [10, 190])
    y = np.where(X @ truth + rng.logistic(size=400) > 0, 1.0, -1.0)
    best = np.zeros(200)
    for _ in range(600):
        best = theory.cmd_step(best, slope(X, y, best), H=1.0, eta=1.0, penalty=penalty)
    assert np.abs(theory.least_subgradient(slope(X, y, best), best, penalty)).max() < 1e-12
    x, total, squares = np.zeros(200), np.zeros(200), np.zeros(200)
    for t in range(1, 101):
        rows = rng.integers(0, 400, 20)
        g = slope(X[rows], y[rows], x)
        total, squares = total + g, squares + g**2
        x = theory.rda_step(total / t, t, H=1e-3 + np.sqrt(squares), eta=0.1, penalty=penalty)
    kept, wanted = x != 0, best != 0
    assert (kept & wanted).sum() > 0.5 * wanted.sum() and (kept & ~wanted).sum() > 0.2 * kept.sum()


def test_zeros_of_dual_averaging_know_the_sum_and_its_weights_more():
    """The same sum of messages in two orders of size: the same zeros, other weights, because H depends on each message."""
    even, late = np.array([[1.0, 0.1], [1.0, 0.1]]), np.array([[0.1, 0.2], [1.9, 0.0]])
    assert np.allclose(even.sum(axis=0), late.sum(axis=0))
    x, z = (theory.rda_iterates(q, eta=1.0, penalty=0.2, delta=0.1)[-1] for q in (even, late))
    assert (x == 0).tolist() == (z == 0).tolist() == [False, True]
    assert abs(x[0] / z[0] - 1) > 0.2


def lasso(Q, b, penalty):
    x = np.zeros(b.size)
    for _ in range(5000):
        x = theory.cmd_step(x, Q @ x - b, H=20.0, eta=1.0, penalty=penalty)
    return x


def test_a_larger_penalty_may_leave_fewer_zeros():
    Q, b = np.array([[5.0, 0, 1], [0, 6, 9], [1, 9, 14]]), np.array([-2.0, 2, 1])
    assert np.linalg.eigvalsh(Q).min() > 0
    for penalty, zeros in ((0.48, 1), (0.53, 0), (2.0, 3)):
        x = lasso(Q, b, penalty)
        assert (x == 0).sum() == zeros
        assert np.abs(theory.least_subgradient(Q @ x - b, x, penalty)).max() < 1e-9


def test_dual_averaging_may_keep_a_weight_that_mirror_descent_has_sold():
    """Both signs and a growing metric: CMD is 0, RDA nearly eta, and the mean gradient twenty times the penalty."""
    q = np.array([-1.0, 100.0] + 99 * [0.0])[:, None]
    cmd, rda = (f(q, 1.0, 0.05, 1e-9)[-1, 0] for f in (theory.cmd_iterates, theory.rda_iterates))
    assert cmd == 0 and rda == pytest.approx(-0.94, abs=0.01) and q.mean() > 19 * 0.05

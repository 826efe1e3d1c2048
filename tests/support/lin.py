"""Instances and checks that the tests of Lin, Kostina and Hassibi share."""

import math

import numpy as np
import pytest

import dqlab as dq
from dqlab import algorithms, problems, quantizers
from dqlab.theory import lin
from tests.support.examples import problem

KAPPAS = [2.0, 5.0, 10.0, 40.0]
N = 16
STEPS = 120


def draw(kappa, trial):
    return problems.random_spectrum(kappa, dq.stream(trial, "claims", "problem"), n=N)


def cases():
    """(problem, x0): four condition numbers, three instances each, and one that is no quadratic."""
    for kappa in KAPPAS:
        for trial in range(3):
            yield draw(kappa, trial), dq.stream(trial, "claims", "x0").standard_normal(N)
    logistic = problem("logistic")
    yield logistic, np.full(logistic.dim, 2.0)


def exact(run):
    """Steps at which rounding is far away."""
    return run.distance[1:] > 1e-11 * run.distance[0]


def rho_of(q):
    return quantizers.covering_efficiency(q)


def assert_equation_28_is_tight():
    """A codebook in the plane for which naive quantization meets its bound with equality, at the theorem's own ranges.

    Its points are the checkerboard rho' (p, q), p + q odd: every input is within rho' of one, and the ends of the first
    axis are as far as that from their neighbours, the outer one of which comes first. All numbers are short binary
    fractions, so the equality is exact.
    """
    relative = 1 / 8
    grid = np.arange(-10, 11)
    board = np.array([(i, j) for i in grid for j in grid if (i + j) % 2 and math.hypot(i, j) <= 9.01]) * relative
    q = quantizers.Codebook(board[np.argsort(-np.abs(board[:, 0]), kind="stable")], covering_radius=relative)
    assert quantizers.search_covering_radius(q, starts=12) <= relative * (1 + 1e-6)
    p = problems.LeastSquares.from_data(np.diag(np.sqrt([3.0, 1.0])), np.zeros(2))
    p = p._replace(gram=np.diag([3.0, 1.0]), L=3.0, mu=1.0)
    run = algorithms.nq_gd(p, q, steps=8, x0=np.array([1.0, 0.0]))
    factor = lin.nq_gd_contraction_factor(3.0, quantizers.rate(q), rho_of(q))
    assert factor == pytest.approx(0.5 + 1.5 * relative)
    assert run.distance == pytest.approx(factor ** np.arange(9), rel=1e-12)
    assert not run.outside.any()


def descents(run):
    """y of a run of AGD or DQ-AGD from its x: y_{t+1} = (x_{t+1} + gamma y_t) / (1 + gamma)."""
    y = [run.iterates[0]]
    for x in run.iterates[1:]:
        y.append((x + run.momentum * y[-1]) / (1 + run.momentum))
    return np.array(y)


def replay(p, run):
    """(u_t, q_t) of a run, from its iterates alone: q_t is what the server's lines say, u_t what Lines 4 and 5 say."""
    eta, gamma, x = run.stepsize, run.momentum, run.iterates
    accelerated = run.name == "DQ-AGD"
    before = np.vstack([x[:1], x[:-1]])
    sent = (x[:-1] - descents(run)[1:]) / eta if accelerated else (x[:-1] + gamma * (x - before)[:-1] - x[1:]) / eta
    inputs, e, last = [], np.zeros(p.dim), np.zeros(p.dim)
    for t in range(run.steps):
        lag = e + gamma * (e - last)
        u = problems.gradient(p, x[t] + eta * (lag if accelerated else e)) - lag
        inputs.append(u)
        e, last = sent[t] - u, e
    return np.array(inputs), sent


def outside_span(vector, rows):
    """How far a vector is from the span of the rows, relative to its length."""
    if not len(rows):
        return float(np.linalg.norm(vector))
    left = vector - rows.T @ np.linalg.lstsq(rows.T, vector)[0]
    return float(np.linalg.norm(left) / (np.linalg.norm(vector) + 1e-300))

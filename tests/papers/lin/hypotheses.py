"""The printed hypotheses of Lin, Kostina and Hassibi, which a counterexample must meet."""

import numpy as np

import dqlab as dq


def assert_in_class(problem, x0, D):
    """The class F_n: (13) and (14) on random pairs of points, and (15)."""
    measured = problem.certify(dq.stream(0, "hypotheses"), pairs=50)
    assert measured["gradient_at_minimiser"] < 1e-8
    assert 0 < problem.mu <= measured["least_curvature"] * (1 + 1e-9)
    assert measured["greatest_curvature"] <= problem.L * (1 + 1e-9)
    assert np.linalg.norm(problem.minimiser - x0) <= D * (1 + 1e-9)

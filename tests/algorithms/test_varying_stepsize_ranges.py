"""Algorithm 5 of Lin et al. scales the last error by eta_{t-1} / eta_t, and so must its dynamic ranges."""

import numpy as np
import pytest

import dqlab as dq


def test_the_ranges_of_algorithm_5_contain_the_inputs_after_a_tenfold_drop_of_the_step_size():
    """The quantizer is coarse, so that the scaled error dominates the input (72)."""
    problem = dq.problems.random_spectrum(5.0, dq.stream(0, "problem"), n=4)
    stepsizes = 2 / (problem.L + problem.mu) * np.repeat([1.0, 0.1], 10)
    run = dq.algorithms.dq_gd(problem, dq.quantizers.UniformScalar(4, 4), steps=20, stepsize=stepsizes)
    assert not run.outside.any()

    gradient_bound = (2 / 3) ** 10 * problem.L * run.distance[0]  # Lemma B.2
    error_bound = run.ranges[9] / 2  # (26)
    assert run.ranges[10] == pytest.approx(gradient_bound + 10 * error_bound)

"""Gradient descent, NQ-GD and DQ-GD: what the chapters state beyond the paper's theorems."""

import numpy as np
import pytest

from dqlab import algorithms, data, problems, quantizers, stream
from dqlab.quantizers import UniformScalar
from dqlab.theory import lin


@pytest.mark.filterwarnings("ignore:.*threshold")
def test_naive_quantization_may_stop_below_its_threshold_instead_of_diverging():
    """(28) is an upper bound: 65 levels are fewer than rho_n kappa = 80, and the run ends nearer than it began."""
    problem = problems.random_spectrum(10.0, stream(0, "below"), n=64)
    run = algorithms.nq_gd(problem, UniformScalar(65, 64), steps=2_000)
    assert run.distance[-1] < run.distance[0]


@pytest.mark.filterwarnings("ignore:.*promises no linear convergence", "ignore:.*threshold")
def test_a_step_of_naive_quantization_may_do_worse_than_its_guarantee():
    """What shrinks by (28) at every step is the bound on the distance, not the distance: 8 bits, 64 dimensions, kappa = 10."""
    problem = problems.random_spectrum(10.0, stream(0, "one step"), n=64)
    factor = lin.nq_gd_contraction_factor(10.0, 8.0, 8.0)
    distance = algorithms.nq_gd(problem, UniformScalar(256, 64), steps=120).distance
    assert factor == pytest.approx(0.875, abs=5e-4)
    assert (distance[1:] > factor * distance[:-1]).sum() > 20 and (distance[1:] > distance[:-1]).any()
    assert (distance <= factor ** np.arange(121) * distance[0] * (1 + 1e-9)).all()


@pytest.mark.filterwarnings("ignore:.*promises no linear convergence", "ignore:.*threshold")
def test_naive_quantization_of_the_diabetes_data_does_with_eleven_bits():
    """Not only with twelve: it takes more than ten thousand steps, and has six digits then."""
    patients = data.load("diabetes")
    problem = problems.LeastSquares.from_data(patients.X, patients.y)
    assert 10 < lin.nq_gd_linear_threshold(problem.kappa, 10**0.5) < 11
    run = algorithms.nq_gd(problem, UniformScalar(2**11, 10), steps=11_000)
    assert run.distance[10_000] > 1e-6 * run.distance[0] > run.distance[-1]


@pytest.mark.filterwarnings("ignore:.*promises no linear convergence", "ignore:.*threshold")
def test_random_problems_are_no_kinder_than_the_worst_one_in_the_limit():
    """Their factor is sigma_GD, too: a run of finite length looks faster because of its first steps."""
    sigma = lin.gd_contraction_factor(4.0)
    for trial in range(5):
        problem = problems.random_spectrum(4.0, stream(trial, "no kinder"), n=8)
        run = algorithms.gd(problem, x0=stream(trial, "start").standard_normal(8), steps=40)
        late = run.distance[40] / run.distance[39]
        assert run.contraction_factor() < 0.995 * sigma < late < 1.0001 * sigma


@pytest.mark.filterwarnings("ignore:.*promises no linear convergence", "ignore:.*threshold")
def test_an_even_number_of_levels_misreports_zero_and_not_every_number():
    """At K = 4 the middles of the cells are odd quarters: 0.25 arrives as it is, 0 does not."""
    sent = quantizers.quantize(UniformScalar(4, 3), [0.25, -0.75, 0.0])
    assert sent[:2].tolist() == [0.25, -0.75] and abs(sent[2]) == 0.25


@pytest.mark.filterwarnings("ignore:.*threshold")
def test_a_harder_problem_needs_fewer_bits_in_a_step_and_as_many_in_a_run():
    """DQ-GD at the rate from which it loses nothing, until a thousandth of the distance is left."""
    in_a_step = [-np.log2(lin.gd_contraction_factor(kappa)) for kappa in (10.0, 1000.0)]
    steps = [np.log(1000) / -np.log(lin.gd_contraction_factor(kappa)) for kappa in (10.0, 1000.0)]
    assert in_a_step[1] < in_a_step[0] / 50
    assert in_a_step[1] * steps[1] == pytest.approx(in_a_step[0] * steps[0])


@pytest.mark.filterwarnings("ignore:.*threshold")
def test_the_guarantee_of_error_feedback_with_short_steps_is_slower_by_far_more_than_the_condition_number():
    """Its factor is the larger eigenvalue of the recursion for distance and range; the best step size is searched for."""

    def slower(kappa, radius=0.5):
        factors = []
        for a in np.geomspace(0.01, 1, 1000) / kappa:  # eta L
            step = np.array([[1 - a / kappa, a * a * radius], [1, (1 + a) * radius]])
            factors.append(np.abs(np.linalg.eigvals(step)).max())
        return np.log(lin.gd_contraction_factor(kappa)) / np.log(min(factors))

    assert slower(100.0) > 5 * 100
    assert slower(1000.0) / slower(100.0) == pytest.approx(10, rel=0.02)

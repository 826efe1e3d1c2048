"""The step sizes of QuanTimed-DSGD and the errors that follow from them."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import reisizadeh as experiments


def test_epsilon_starts_above_1_in_one_panel_only():
    """At T = 100, the shortest horizon."""
    first = {panel: experiments.PANELS[panel].e_quantimed / 100**0.5 for panel in ("left", "right")}
    assert first == pytest.approx({"left": 0.9, "right": 1.4})


def test_finer_messages_pay_only_with_another_schedule():
    """With the schedule of Theorem 1 the bias stays. With alpha = epsilon exact messages do hundreds of times better."""
    mixing = dq.networks.laplacian_weights(dq.networks.erdos_renyi(10, 0.5, dq.stream(0, "graph")))
    problem = dq.problems.DecentralisedQuadratics.planted(
        dq.stream(0, "problem"), 10, 8, samples=50, kappa=2, spread=0.5, noise=16
    )

    def error(T, schedule, rounding=0.0):
        alpha, epsilon = schedule
        options = {"steps": T, "stepsize": alpha, "epsilon": epsilon, "inverse_batch": 0.0723}
        return experiments.expected_error(problem, mixing, rounding=rounding, **options).total

    schedule = dq.algorithms.convex_schedule(10**4, 0.3)
    coarse, fine, exact = (error(10**4, schedule, rounding) for rounding in (0.25, 0.0025, 0.0))
    assert coarse < 1.15 * exact and fine < 1.01 * exact
    T = 10**7
    assert error(T, (T**-0.4, T**-0.4)) < error(T, dq.algorithms.convex_schedule(T, 0.4)) / 200


def test_a_mean_slope_falls_like_the_third_root_of_T_without_any_network():
    """One node, f = x^2 / 2, exact gradients, steps T^(-2/3): the step sizes alone give the power -1/3."""
    horizons = np.array([10**3, 10**4, 10**5])
    step = horizons ** (-2 / 3)
    mean = (1 - (1 - step) ** (2 * horizons)) / (horizons * (2 * step - step**2))  # of the squared slopes
    powers = np.diff(np.log(mean)) / np.diff(np.log(horizons))
    assert (np.abs(powers + 1 / 3) < 0.01).all()


def test_the_computed_error_is_exact_only_where_rounding_is_equally_noisy_everywhere():
    """At the minimiser, a point of the grid, rounding costs nothing; on the way there it does."""
    problem = dq.problems.DecentralisedQuadratics([[1.0], [1.0]], [[[0.0]], [[0.0]]])
    mixing = dq.networks.Mixing.from_matrix([[0.75, 0.25], [0.25, 0.75]])
    grid, how = dq.quantizers.Grid(spacing=1.0, dim=1, bound=4), {"steps": 70, "stepsize": 0.1, "epsilon": 0.5}
    frozen = experiments.rounding_variance(grid, np.zeros((2, 1)))
    computed = experiments.expected_error(problem, mixing, rounding=frozen, x0=[2.5], **how).total
    how = how | {"work": dq.clock.FixedBatch(1), "x0": [2.5]}
    errors = [dq.algorithms.quantimed_dsgd(problem, mixing, grid, seed=s, **how).error[-1] for s in range(800)]
    assert np.mean(errors) - 4 * np.std(errors) / 800**0.5 > 1.1 * computed

"""The time model: slow nodes, the choice of the deadline, and the cost of messages."""

import numpy as np
import pytest
from scipy.special import beta

import dqlab as dq
from dqlab.theory import reisizadeh as theory


def test_speeds_near_zero_make_waiting_infinite_only_if_they_are_frequent():
    """A positive density at 0 does; with the density 2v on [0, 1] the slowest of 50 nodes takes 12.6 seconds on average."""
    assert dq.clock.UniformSpeeds(0, 1).slowest(50) == np.inf
    exactly = 50 * beta(0.5, 50)  # the integral of (1 / v) 100 v (1 - v^2)^49
    slowest = np.sqrt(dq.stream(0, "speeds").random((20_000, 50))).min(axis=1)
    assert exactly == pytest.approx(12.6, abs=0.05)
    assert (1 / slowest).mean() == pytest.approx(exactly, rel=0.1)


@pytest.mark.parametrize("target", [0.1, 0.01, 0.001])
def test_a_factor_of_two_from_the_best_deadline_for_a_target_costs_a_third(target):
    """The flat valley belongs to another question, the least error in given seconds, where it costs an eighth at most."""
    setting = 0.5625, 0.0274653, 10.0
    best = theory.best_deadline_for_target(target, *setting)
    least, half, twice = (theory.seconds_to_target(target, factor * best, *setting) for factor in (1, 0.5, 2))
    assert max(half, twice) > 4 / 3 * least
    for floor in (0.01, 0.05, 1.0):
        best = theory.best_deadline(*setting[:2], floor)
        assert theory.noise_time(2 * best, *setting[:2], floor) <= 1.125 * theory.noise_time(best, *setting[:2], floor)


def test_whether_the_authors_charge_more_than_the_bits_depends_on_the_grid():
    """s digits of 16 against bits of 64: more on [-1, 1], less on [-8, 8]."""
    for digits in (3, 5):
        narrow, wide = (theory.grid_bits(digits, bound) / 64 for bound in (1.0, 8.0))
        assert narrow < digits / 16 < wide

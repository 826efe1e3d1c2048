"""Quantized gossip: unbiased limits, and the noise that differences leave."""

import numpy as np

import dqlab as dq
from dqlab.theory import reisizadeh as theory


def test_an_ending_on_the_grid_that_is_right_on_average_is_farther_than_the_nearest_grid_point():
    """The bound on the nodes' agreement is one for unbiased endings: 0.12, where a grid point at 0.09 exists."""
    mean = 10 * dq.stream(3, "few").uniform(-1, 1, (6, 8)).mean(axis=0)  # in units of the spacing
    part = mean % 1
    unbiased = np.sqrt((part * (1 - part)).sum()) / 10
    nearest = np.linalg.norm(mean - mean.round()) / 10
    assert (round(unbiased, 2), round(nearest, 2)) == (0.12, 0.09)


def test_differences_leave_less_than_epsilon_times_the_noise_for_epsilon_up_to_one_half_only():
    """Two nodes that nearly swap their numbers: at epsilon = 1 rounding leaves fifty times its own variance."""
    swap = np.array([[0.01, 0.99], [0.99, 0.01]])
    ring = dq.networks.metropolis_weights(dq.networks.ring(16)).dense()
    for W in (swap, ring):
        for epsilon in (0.01, 0.1, 0.5):
            assert theory.consensus_floor(W, W - np.eye(len(W)), 1.0, epsilon) < epsilon
    assert theory.consensus_floor(swap, swap - np.eye(2), 1.0, 1.0) > 40

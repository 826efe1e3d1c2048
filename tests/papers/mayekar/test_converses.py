"""Packings, sign recovery and shared keys in the lower bounds."""

import math

import numpy as np
import pytest
from scipy.stats import binom

import dqlab as dq
from dqlab.experiments import mayekar as experiments
from dqlab.theory import mayekar as theory


def test_the_packing_with_equal_coordinates_is_not_maximal():
    """Points can be added to it, so it is no counterexample to a statement on maximal packings."""
    packing, greedy = experiments.dependent_packing(16), experiments.greedy_packing(16)
    apart = (16 - greedy.points @ packing.points.T) / 2
    assert packing.distance == 4 and (apart.min(axis=1) >= 4).any()
    assert packing.size < greedy.size


def test_most_signs_take_a_fixed_number_of_queries_and_all_signs_take_log_d_times_as_many():
    """The majority of T answers, each right with probability 1/2 + delta: wrong signs are few, and 0 only for T of order log d."""
    delta = 0.1
    T = np.arange(1, 6001, 2)
    wrong = binom.cdf(T // 2, T, 0.5 + delta)
    assert wrong[T >= 1 / delta**2][0] < 0.03
    needed = [T[dim * wrong < 0.1][0] for dim in (2**10, 2**20, 2**40)]
    assert needed[0] > 3 / delta**2
    assert needed[1] > 1.6 * needed[0] and needed[2] > 1.8 * needed[1]


@pytest.mark.parametrize("bits", [1, 3, 6])
def test_few_bits_over_a_cube_make_long_outputs_with_a_shared_key_too(bits):
    """An unbiased message of r bits has alpha_0 >= (B / 8) sqrt(d / 2^r): else descent would beat Theorem 6.1."""
    dim, T = 64, 10**8
    least = theory.paninski_error(T, bits, dim, np.inf) / theory.psgd_error(dim**0.5, 1.0, T)
    assert least == pytest.approx(math.sqrt(dim / 2**bits) / 8)
    assert least**2 <= dq.quantizers.second_moment_bound(dq.quantizers.SketchedSimQ(1.0, dim, bits), 1.0, 1)

"""Below p = 2: the cost of convexity, errors per coordinate, and where the split is shortest."""

import math

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import mayekar as experiments
from dqlab.theory import mayekar as theory


def test_the_split_wins_at_1024_dimensions_for_one_norm_in_a_hundred():
    """The paper's split has the shortest message at p = 1.52, and nowhere else among 1.01, ..., 1.99."""
    rates = experiments.below_two_bits([1024], np.arange(101, 200) / 100)
    rates = rates.pivot(index="p", columns="scheme", values="rate")
    wins = rates["split"] < rates[["CUQ alone", "RATQ alone"]].min(axis=1)
    assert wins[wins].index.tolist() == [1.52]


def test_near_both_ends_no_split_wins():
    rates = experiments.below_two_bits([2**e for e in range(4, 45)], [1.05, 1.9])
    rates = rates.pivot(index=["p", "dim"], columns="scheme", values="rate")
    simple = rates[["CUQ alone", "RATQ alone"]].min(axis=1)
    assert (rates["split"] >= simple).all() and (rates["sharp split"] >= simple).all()


def test_mirror_descent_pays_for_convexity_between_1_and_2():
    """Where p' = p no norm is changed, but 1 / sqrt(p - 1) remains."""
    for p in (1.25, 1.5, 1.9):
        assert theory.mirror_exponent(p, 10**4) == p
        assert theory.sharp_error_bound(10**4, p, 1.0, 1.0, 1) == pytest.approx(1 / math.sqrt(p - 1))


def test_errors_of_one_bit_per_coordinate_are_below_B_for_many_inputs():
    """Levels -B and B: at y = B/2 three errors of four are B/2. With 64 coordinates of 0.99 B the largest is 0.55 B on average."""

    def errors(y):
        drawn = dq.stream(0, "one bit").random((4000, 64))
        return np.abs(np.where(drawn < (1 + y) / 2, 1, -1) - y)

    assert (errors(0.5) < 1).mean() == pytest.approx(0.75, abs=0.005)
    assert errors(0.99).max(axis=1).mean() == pytest.approx(0.55, abs=0.06)

"""SimQ and SimQ+: their cost in queries and in bits, beyond the paper's theorems."""

import math

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import mayekar as experiments
from dqlab.theory import mayekar as theory


def test_which_k_spends_the_fewest_bits_depends_on_the_code():
    """d = 1024: k = d for the joint code; for type and signs k = 460 or so, with 6 % fewer than at k = d."""
    draws = np.arange(200, 2000, 20)
    joint = [(1 + 1024 / k) * theory.simq_plus_joint_bits(1024, int(k)) for k in draws]
    assert abs(draws[np.argmin(joint)] - 1024) <= 60
    by_type = [(1 + 1024 / k) * theory.simq_plus_type_bits(1024, int(k)) for k in draws]
    assert 400 <= draws[np.argmin(by_type)] <= 520
    assert min(by_type) < 0.95 * 2 * theory.simq_plus_type_bits(1024, 1024)


def test_exact_gradients_may_be_better_than_simq_by_more_than_the_root_of_d():
    """A flat gradient without noise: one long step is enough for exact answers, SimQ must hear of every coordinate."""
    oracle = dq.problems.AbsoluteRegression.from_data(np.full((1, 64), 1 / 64), [-100.0], np.inf, radius=1.0)
    simq = dq.quantizers.SimQ(1.0 + 1e-9, 64)
    steps = (0.1, 1.0, 10.0, 100.0)
    exact, short = (
        min(dq.algorithms.psgd(oracle, quantizer, steps=4096, stepsize=step, record=1).gap for step in steps)
        for quantizer in (None, simq)
    )
    assert short > 3 * 64**0.5 * exact


def test_simq_leaves_an_oracle_easy_whose_answers_are_corners():
    """The gradient of f = B x_1 passes without error, so the run is that of exact gradients; flat ones do not pass."""
    assert theory.simq_plus_error(1.0, 1, l1=1.0, l2=1.0) == 0
    assert theory.simq_plus_error(1.0, 1, l1=1.0, l2=64**-0.5) > 0.98


def test_a_bound_16_times_too_large_costs_simq_16_72_or_256_times_the_queries():
    """It depends on the step: the best one, the one for the loose bound, or what is promised if nothing else is known."""

    def guarantee(c, second):  # in units of D' / sqrt(T), for the step D' / (c sqrt(T))
        return (c + second / c) / 2

    second = theory.simq_second_moment(16.0, l1=1.0)
    assert min(guarantee(c, second) for c in np.arange(1, 20)) ** 2 == pytest.approx(16)
    assert guarantee(theory.simq_alpha0(16.0), second) ** 2 == pytest.approx(72.25)
    assert theory.psgd_error(1.0, theory.simq_alpha0(16.0), 1) ** 2 == pytest.approx(256)


def test_simq_itself_is_no_good_decoder():
    """As an estimate of a flat gradient its output has a relative error of d - 1; the best decoder has 1 - 1/d."""
    dim = 64
    own = theory.simq_plus_error(1.0, 1, l1=1.0, l2=dim**-0.5) * dim
    assert own == pytest.approx(dim - 1)
    assert experiments.recovery_errors(dim, trials=3) == pytest.approx(1 - 1 / dim)
    assert theory.flat_recovery_error(dim, theory.simq_bits(dim)) <= 1 - 1 / dim


def test_bits_per_dimension_of_simq_plus_depend_on_the_dimension():
    """At p = 2 and k = d: 2 in up to three dimensions, and at most 2.55 d + 1 bits in all."""
    lengths = {dim: theory.simq_plus_joint_bits(dim, dim) for dim in (*range(1, 60), 128, 1024)}
    assert [lengths[dim] / dim for dim in (1, 2, 3)] == [2, 2, 2]
    assert all(length <= 2.55 * dim + 1 for dim, length in lengths.items())
    assert lengths[1024] > 2.5 * 1024


@pytest.mark.parametrize("ratio", [0.25, 1.0, 3.0])
def test_the_rate_of_the_joint_code_is_its_limit(ratio):
    """The proof draws integers whose magnitude is k/d on average; the lengths do come as near as one likes."""
    s = math.sqrt(1 + ratio**-2) - 1 / ratio
    z = np.arange(1, 400)
    assert 2 * (z * s**z).sum() * (1 - s) / (1 + s) == pytest.approx(ratio)
    rate = theory.simq_plus_joint_rate(ratio)
    short = [rate - theory.simq_plus_joint_bits(dim, int(ratio * dim)) / dim for dim in (64, 512, 2048)]
    assert short[0] > short[1] > short[2] > 0 and short[2] < 0.005

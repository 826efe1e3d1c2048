"""RATQ: shared signs, tail bounds, message lengths and the effect of the rotation."""

import math

import numpy as np
import pytest
from scipy.special import erfc

import dqlab as dq
from dqlab.experiments import mayekar as experiments
from dqlab.theory import mayekar as theory


def test_a_rotation_does_not_make_all_inputs_alike():
    """RATQ errs by 0.12 on a coordinate vector, by 0.006 on two equal entries, and by 0.09 on a Gaussian direction."""
    vectors = {name: experiments.unit_vectors(1024)[name] for name in ("e1", "pair", "Gaussian")}
    found = experiments.quantizer_moments({"RATQ": dq.quantizers.RATQ(1.0, 1024)}, vectors, draws=40, progress=False)
    errors = found.frame.groupby("input").error.mean()
    assert errors["e1"] == pytest.approx(0.1196, rel=0.02)
    assert errors["pair"] == pytest.approx(0.0061, rel=0.1)
    assert errors["Gaussian"] == pytest.approx(0.092, rel=0.05)


def test_three_shared_bits_make_seven_pairwise_independent_signs():
    """Sign i is the parity of those shared bits at which the binary word i has a 1."""
    words = (np.arange(1, 8)[:, None] >> np.arange(3)) & 1
    shared = (np.arange(8)[:, None] >> np.arange(3)) & 1
    signs = 1 - 2 * (shared @ words.T % 2)  # one row for each value of the shared bits
    assert (signs.mean(axis=0) == 0).all()
    assert np.array_equal(signs.T @ signs / 8, np.eye(7))


def test_hoeffdings_bound_is_looser_the_farther_out():
    """Against a Gaussian tail it is 8.2 times too large at three standard deviations and 10.6 times at four."""
    looser = [2 * math.exp(-(u**2) / 2) / erfc(u / 2**0.5) for u in (2, 3, 4)]
    assert looser == pytest.approx([5.9, 8.2, 10.6], abs=0.1)


def test_the_bits_per_coordinate_of_ratq_grow_with_the_dimension_though_nobody_will_see_it():
    """A level has 3 bits as long as a block has at most 8103 coordinates, log h of them: for towers of that height."""
    assert [theory.ratq_level_bits(block) for block in (1, 2, 3, 8103, 8104)] == [3, 3, 3, 3, 4]


def test_ratq_sends_nothing_in_fewer_than_five_bits():
    assert [theory.sampled_coordinates(1024, bits) for bits in (4, 5, 10)] == [0, 1, 2]
    with pytest.raises(ValueError, match="bits"):
        dq.quantizers.SubsampledRATQ(1.0, 1024, 4)

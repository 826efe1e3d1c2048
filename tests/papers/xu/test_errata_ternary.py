"""Errata on Sections 3.4 and 3.5 of Xu et al., with the numbers that show them."""

import math

import numpy as np
import pytest

from dqlab.theory import xu


def test_D21_zero_has_to_be_among_the_thresholds():
    """With the components themselves as thresholds and a strict inequality, the smallest magnitude is never kept."""
    for v, least, printed in (([2.0, 1, 1, 1], 0.75, 3.0), ([1.0, 1, 1, 1], 0.0, 4.0)):
        v = np.array(v)
        errors = [(v**2).sum() - _gain(v, threshold) for threshold in np.unique(v)]
        assert min(errors) == pytest.approx(printed)
        assert (v**2).sum() - _gain(v, v.min() / 2) == pytest.approx(least)  # (24) requires a positive threshold
        assert (v**2).sum() - _gain(v, 0.0) == pytest.approx(least) == pytest.approx(xu.threshold_error(v))


def _gain(v, threshold):
    inside = np.abs(v[np.abs(v) > threshold])
    return inside.sum() ** 2 / max(inside.size, 1)


def test_D22_the_gaussian_rule_is_not_the_optimum():
    """0.75 E|v| is 0.598 sigma, the best is 0.612 sigma; little is lost on a Gaussian, a fifth on a sharp peak, everything at worst."""
    table = xu.three_level_table()
    row = table["Gaussian"]
    assert (0.75 * np.sqrt(2 / np.pi), row.threshold, row.over_mean) == pytest.approx(
        (0.5984, 0.6120, 0.7670), abs=5e-5
    )
    assert row.rule_error / row.error - 1 == pytest.approx(0.0005, abs=5e-5)
    peak = table["gen. normal, 1/2"]
    assert peak.rule_error / peak.error - 1 == pytest.approx(0.217, abs=5e-4)
    d = 900
    v = np.zeros(d)
    v[: 4 * d // 9] = 0.75 + 1e-9
    v[0] = d - v[1:].sum()
    left = 1 - (_gain(v, 0.75 * v.mean()) / (v @ v))
    assert left == pytest.approx(1 - 81 / 16 / d, abs=1e-4) and xu.threshold_error(v) / (v @ v) < 0.002


def test_D37_a_mask_needs_no_bitmap():
    """1,000 of rcv1's 47,236 coordinates, about what is left at a sparsity of 97.9 %."""
    d, k = 47236, 1000
    assert (math.comb(d, k) - 1).bit_length() == 6983 and d.bit_length() == 16
    assert (xu.tight_bits(d, k), xu.masked_bits(d, k)) == (8616, 49268)

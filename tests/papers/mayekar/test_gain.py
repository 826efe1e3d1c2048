"""Half-normal gains: the range that they need and the growth of their second moment."""

import numpy as np
import pytest

from dqlab.experiments import mayekar as experiments


def test_half_normal_gains_need_a_range_that_grows_with_T():
    """Every fixed range leaves a bias; the least one with a bias of B / sqrt(T) is of order B sqrt(ln T)."""
    assert experiments.gain_tail("half-normal", 4.0) == pytest.approx(2.7e-4, rel=0.02)
    tops = np.linspace(1, 12, 1101)
    bias = np.array([experiments.gain_tail("half-normal", top) for top in tops])
    queries = 10.0 ** np.arange(4, 25, 4)
    least = np.array([tops[bias <= T**-0.5][0] for T in queries])
    assert (np.diff(least) > 0.5).all()
    assert (np.abs(least / np.sqrt(np.log(queries)) - 0.98) < 0.04).all()


def test_a_gain_in_four_bits_pays_more_than_a_few_per_cent():
    """Outputs 0, B, 2B, ..., 128 B, exactly: the second moment of half-normal gains grows by 18 %, as allowed."""
    g = experiments.gain_quantiles("half-normal", (np.arange(100_000) + 0.5) / 100_000)
    below = np.where(g < 1, 0.0, 2.0 ** np.floor(np.log2(np.maximum(g, 1))))
    above = np.where(g < 1, 1.0, 2 * below)
    second = ((below + above) * g - below * above).mean()
    assert 1.15 < second < 1.2 < 9 / 8 + 2 / 9

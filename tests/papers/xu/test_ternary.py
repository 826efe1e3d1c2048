"""Threshold and ternary quantizers: worst cases, clipping and the number of coordinates sent."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import xu
from dqlab.theory import xu as theory


def test_a_threshold_does_worse_on_the_vector_that_is_made_for_it_as_dimensions_grow():
    """On Gaussian vectors its error stays at 0.19; at its worst it grows like the logarithm of d."""
    worst, gaussian = [], []
    for d in (2, 100, 10_000):
        v, z = theory.hardest_vector(d), dq.stream(0, "Gaussian", d).standard_normal(d)
        worst.append(theory.threshold_error(v) / (v @ v))
        gaussian.append(theory.threshold_error(z) / (z @ z))
    assert worst == pytest.approx([theory.sharp_contraction(d) for d in (2, 100, 10_000)])
    assert worst[0] < 0.15 and worst[1] > 0.5 and worst[2] > worst[1] + 0.1
    assert gaussian[1:] == pytest.approx([0.19, 0.19], abs=0.04)


def test_the_worst_vector_of_the_rule_is_outlandish():
    """One entry is about 0.9 d times as large as every other one that is not zero."""
    d = 9_000
    v = np.zeros(d)
    v[: 4 * d // 9] = 0.75 + 1e-9
    v[0] = d - v[1:].sum()
    kept = np.abs(v) > 0.75 * np.abs(v).mean()
    captured = v[kept].sum() ** 2 / kept.sum() / (v @ v)
    assert captured == pytest.approx(1 - theory.rule_contraction(d), rel=1e-2)
    assert 0.88 < v[0] / v[1] / d < 0.9


def test_clipping_is_a_small_bias_on_gaussians_and_a_large_one_on_text():
    text = xu.text_split("docstrings", dq.stream(0, "split"), workers=2, rows=2000).problem
    g = dq.problems.sample_gradient(text, 0, np.zeros(text.dim), 20, dq.stream(1, "batch"))
    shares = []
    for v in (g, dq.stream(2, "normal").standard_normal(10_000)):
        beyond = np.maximum(np.abs(v) - 2.5 * np.sqrt((v**2).mean()), 0)
        shares.append((beyond**2).sum() / (v**2).sum())
    assert shares[0] > 0.3 and shares[1] < 0.01


def test_twice_the_best_number_of_coordinates_is_far_off():
    z = dq.stream(3, "normal").standard_normal(2000)
    lost = 1 - theory.threshold_gains(z) / (z @ z)
    best = int(lost.argmin()) + 1
    assert lost[best // 2 - 1] > 1.3 * lost.min() and lost[round(1.2 * best) - 1] < 1.15 * lost.min()

"""Errata on Section 5 of Xu et al.: convolutional networks."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import papers, xu
from tests.support.xu import of_layers, small_network


def test_D34_the_error_of_table_3_depends_on_the_size_of_the_weights():
    problem, x = small_network()
    first, scaled = of_layers(problem, "conv1/w", "conv1/bi"), x.copy()
    scaled[first] /= 4
    assert dq.problems.value(problem, scaled) == pytest.approx(dq.problems.value(problem, x), rel=1e-6)
    for quantizer in (dq.quantizers.Threshold(first.size), dq.quantizers.TernGrad(first.size)):
        sent = []
        for y in (x, scaled):
            g = dq.problems.gradient(problem, y)[first]
            q = dq.quantizers.quantize(quantizer, g, rng=dq.stream(0, "coins"))
            sent.append((np.sign(q), np.mean((q - g) ** 2), np.sum((q - g) ** 2) / np.sum(g**2)))
        (letters, error, relative), (letters4, error4, relative4) = sent
        assert np.array_equal(letters, letters4)
        assert error4 / error == pytest.approx(16, rel=1e-4) and relative4 == pytest.approx(relative, rel=1e-4)


def test_D35_eta_moves_the_sparsity_of_qrda_as_lambda_does():
    runs = papers.read("xu-5").frame.groupby(["method", "varied", "factor"]).sparsity.mean()
    nonzero = (100 - 100 * runs["rda_adagrad"]).round(1)
    assert nonzero["penalty"].loc[[0.1, 1, 10]].tolist() == [17.9, 4.2, 1.0]
    assert nonzero["stepsize"].loc[[0.1, 1, 10]].tolist() == [14.6, 4.2, 0.8]


def test_D36_gradients_of_a_full_layer_are_not_near_gaussian():
    rows = xu.layer_rows(papers.read("xu-4"))
    full = rows[rows.layer == xu.LAYERS[1]]
    assert full["kurtosis"].min() > 5 and full.ratio.min() > 0.9
    loss = full["rule"] / full["exact"] - 1
    assert round(loss.mean(), 2) == 0.05

"""Convolutional networks: step size and penalty, normalised layers, and the stored runs."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import xu
from dqlab.experiments.xu.kept_images import short_run
from dqlab.theory import xu as theory


def test_equal_products_of_eta_and_lambda_are_two_settings():
    """From one start: a tenth of eta leaves 32 % of LeNet's weights, a tenth of lambda 66 %."""
    runs = xu.kept_images("paths").frame.set_index(["method", "varied", "factor"]).sparsity["rda_adagrad"]
    left = [100 - 100 * runs[varied][0.1] for varied in ("stepsize", "penalty")]
    assert left == pytest.approx([32, 66], abs=0.5)


def test_a_normalised_layer_settles_where_its_loss_says():
    """|u|**3 goes with eta g**2 / lambda, g the size of the gradient at |u| = 1: a loss 10 times as large, a layer 4.6 times."""

    def settled(factor, eta=0.01, penalty=0.05):
        rng, u, aim, sizes = dq.stream(6, "size"), np.ones(20), np.full(20, 20**-0.5), []
        for _ in range(20_000):
            length = np.linalg.norm(u)
            pull = aim + rng.standard_normal(20)
            g = -factor * (pull - (pull @ u) * u / length**2) / length
            u = theory.cmd_step(u, g, 1.0, eta, penalty)
            sizes.append(np.linalg.norm(u))
        return np.mean(sizes[10_000:])

    sizes = np.array([settled(factor) for factor in (1.0, 10.0)])
    assert sizes[1] / sizes[0] == pytest.approx(100 ** (1 / 3), rel=0.15)


def test_absolute_errors_do_not_compare_on_networks():
    """Within RDA the two quantizers lead to weights of different size, and their errors differ by another factor than relative ones."""
    means = xu.kept_images("errors").frame.groupby("method")[["size", "error", "relative"]].mean()
    ternary, threshold = (means.loc[f"{kind} RDA adagrad"] for kind in ("Ternary", "Threshold"))
    assert ternary["relative"] > 5 * threshold["relative"]
    assert not 0.8 < (ternary["error"] / threshold["error"]) / (ternary["relative"] / threshold["relative"]) < 1.25


def test_the_kept_short_run_again():
    """From the second step on the thresholds amplify rounding errors, so only the chapter's claims hold there."""
    kept = xu.kept_images("short")
    again = short_run()
    assert kept.meta["steps"] == 24 and np.shape(kept.meta["kernels"]) == (5, 5, 20)
    assert np.allclose(again.frame[:2], kept.frame[:2], atol=0.01, equal_nan=True)
    assert np.allclose(again.meta["loss"][:2], kept.meta["loss"][:2], rtol=1e-6)
    for run in (kept, again):
        assert run.meta["loss"][-1] < run.meta["loss"][1] and run.meta["accuracy"] > 0.6
        assert run.frame.zeros.iloc[-1] > 0.5
        assert 0.5 < run.frame.selected.iloc[-1] < run.frame.selected[1]

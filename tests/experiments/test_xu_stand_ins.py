"""The stored runs of Xu et al. on the embedded images can be repeated."""

import numpy as np
import pytest
from threadpoolctl import threadpool_limits

from dqlab.experiments import xu


def test_table_3_images_a_kept_run_again():
    """A cell of the kept table, made anew: rounding may differ from machine to machine, and grows with the steps."""
    kept = xu.kept_images("digits").frame
    row = kept[(kept.method == "Threshold RDA adagrad") & (kept.trial == 0)].iloc[0]
    with threadpool_limits(1, "blas"):
        again = xu.image_table3("digits", 0.2, 1, 0, methods=["Threshold RDA adagrad"], progress=False).frame.iloc[0]
    assert again.steps == row.steps == 125 and again.dim == row.dim == 432_222
    assert again.accuracy == pytest.approx(row.accuracy, abs=2) and again.sparsity == pytest.approx(row.sparsity, abs=1)
    assert again.up == pytest.approx(row.up, rel=0.02) and again.error == pytest.approx(row.error, rel=0.2)


def test_a_stored_histogram_of_the_stand_in_again():
    """The start of the first seed, before anything is trained."""
    kept = xu.layer_rows(xu.kept_images("histograms"))
    again = xu.layer_rows(xu.gradient_histograms("image_patches", [0], trials=1, seed=0, progress=False))
    for row in again.itertuples():
        (old,) = kept[(kept.layer == row.layer) & (kept.iteration == 0) & (kept.trial == 0)].itertuples()
        assert row.kurtosis == pytest.approx(old.kurtosis, rel=1e-2)
        assert np.allclose(row.density, old.density, atol=0.05)
        assert row.density.sum() * 0.2 == pytest.approx(1, abs=0.03)

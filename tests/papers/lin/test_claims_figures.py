"""Figures 3 and 4 of Lin et al., from the stored runs of 500 instances."""

import pytest

from dqlab.experiments import lin, papers

MATRICES = pytest.mark.parametrize("matrix", ["gaussian", "ash331"])


@MATRICES
def test_lin_figure_3(matrix):
    result = papers.read(f"lin-3-{matrix}")
    assert result.meta["trials"] == 500
    assert not result.frame.outside.any()
    promised = result.frame[result.frame.bound < 1]
    assert (promised.factor - promised.bound).abs().max() < 0.03
    factors = promised.pivot(index="rate", columns="algorithm", values="factor").dropna()
    assert len(factors) > 5
    assert (factors["DQ-GD"] < factors["NQ-GD"]).all()


@MATRICES
def test_lin_figure_4(matrix):
    result = papers.read(f"lin-4-{matrix}")
    assert result.meta["trials"] == 500
    found = lin.transitions(result)
    assert found.linear_measured.tolist() == pytest.approx(found.linear.tolist(), abs=0.2)
    assert found.lossless_measured.tolist() == pytest.approx(found.lossless.tolist(), abs=0.2)
    for row in found.itertuples():
        converging = result.frame.query("algorithm == @row.algorithm and rate >= @row.linear_measured")
        assert converging.factor.max() < 0.999, "a stall is no convergence"
    fastest = result.frame.groupby("algorithm").factor.min()
    assert fastest["AGD"] < fastest["DQ-AGD"] - 0.1

"""The races that the page on oracles draws from a file come out the same when they are run again."""

import math

import numpy as np
import pytest

from dqlab.experiments import mayekar


@pytest.mark.parametrize("p", [2.0, math.inf])
def test_races_can_be_repeated(p):
    kept = mayekar.races()[p]
    kept = kept[kept.steps == 100].reset_index(drop=True)
    again = mayekar.race(p, steps=[100]).reset_index(drop=True)
    assert again.name.tolist() == kept.name.tolist()
    np.testing.assert_allclose(again[["bits", "gap", "low", "high"]], kept[["bits", "gap", "low", "high"]], rtol=1e-6)


def test_no_race_breaks_its_bound():
    for rows in mayekar.races().values():
        rows = rows.dropna(subset="bound")
        assert len(rows) >= 16 and (rows.gap <= rows.bound).all()

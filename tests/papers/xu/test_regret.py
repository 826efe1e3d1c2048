"""The constants of the regret bounds: delta, Young's inequality and units."""

import numpy as np
import pytest

from dqlab.theory import xu as theory


def test_only_dual_averaging_needs_a_delta_as_large_as_the_gradients():
    """Gradients 1, 1, 1, 1, -100 and a tiny delta: the bound of mirror descent holds for every delta, the other one does not."""
    q = np.array([[1.0], [1.0], [1.0], [1.0], [-100.0]])
    length = theory.path_length(q)[-1]
    for iterates, holds in ((theory.cmd_iterates, True), (theory.rda_iterates, False)):
        x = iterates(q, eta=1.0, penalty=0.0, delta=1e-9)
        regret = float((q * x[:-1]).sum()) / 5  # against x* = 0
        if holds:
            bound = theory.short_cmd_regret(5, length, np.abs(x).max(), 1, 1e-9, 1.0)
        else:
            bound = theory.rda_regret(5, length, [0.0], 1e-9, 1.0)
        assert (regret <= bound) == holds


def test_a_miscounted_constant_is_not_cured_by_the_metric_of_the_step_before():
    """D4: with half a divergence Young's inequality fails for both metrics, once they hardly differ."""
    before, xi = 100.0, 1.0
    after = 1.0 + np.hypot(before - 1.0, xi)
    step = -xi / after
    divergence = after * step**2 / 2
    for metric in (before, after):
        assert xi**2 / metric / 2 + divergence / 2 < -xi * step <= xi**2 / metric / 2 + divergence


def test_units_tell_nothing_of_theorem_4_3_until_youngs_weight_has_its_own():
    """x in other units: the corrected bound changes as the printed one does, unless the weight a, which was set to 1, changes too."""
    c = 10.0  # x is c times as large, gradients and H are a c-th
    before = {"length": 20.0, "D": 1.5, "dim": 4, "delta": 1.0, "eta": 0.5}
    after = {"length": 20.0 / c, "D": 1.5 * c, "dim": 4, "delta": 1.0 / c, "eta": 0.5 * c}
    bound = theory.cmd_regret(100, **before)
    assert theory.cmd_regret(100, **after, young=1 / c) == pytest.approx(bound)
    assert abs(theory.cmd_regret(100, **after) / bound - 1) > 0.2
    printed = [theory.theorem_4_3(100, 4, 1.0 / s, 1.5 * s, 1.0 / s, 0.5 * s, printed=True) for s in (1.0, c)]
    assert abs(printed[1] / printed[0] - 1) > 0.2

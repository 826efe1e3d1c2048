"""The cycle of heavy ball survives smoothing and finer messages."""

import numpy as np
import pytest

from dqlab import algorithms, problems
from dqlab.quantizers import UniformScalar


@pytest.mark.filterwarnings("ignore:.*promises no linear convergence", "ignore:.*threshold")
def test_second_derivatives_do_not_help_a_fixed_method_at_a_fixed_step():
    """Ramps make the function twice continuously differentiable, and 30 steps end where they ended, up to the ramps' width."""
    for method in (algorithms.hb, algorithms.tmm):
        ends = [method(problems.FlatStretch(25.0, 1.0, 1.0, 2.0, ramp), x0=[3.3], steps=30) for ramp in (0.0, 1e-9)]
        assert ends[0].distance == pytest.approx(ends[1].distance, abs=1e-6)
        assert ends[0].distance[5] > 1e-3


@pytest.mark.filterwarnings("ignore:.*promises no linear convergence", "ignore:.*threshold")
def test_more_bits_do_not_bring_a_cycling_method_to_the_minimiser():
    """Its path does not depend on the quantizer: with finer messages the server only follows it more closely."""
    hill = problems.FlatStretch(25.0, 1.0, 1.0, 2.0, 0.2)
    path = algorithms.hb(hill, x0=[3.3], steps=200, record="iterates").iterates
    ranges = np.full(200, 200.0)
    away = []
    for levels in (64, 4096):
        run = algorithms.dq_hb(hill, UniformScalar(levels, 1), x0=[3.3], steps=200, ranges=ranges, record="iterates")
        assert not run.outside.any()
        away.append(np.abs(run.iterates - path).max())
        assert run.distance[-3:].max() > 1.5
    assert away[1] < away[0] / 20

"""Means of problems that are not compiled, or do not know their minimisers."""

import pickle

import numpy as np
import pytest

import dqlab as dq
from dqlab import problems


def build_bowl(centre, **options):
    return problems.from_functions(lambda x: (x - centre) @ (x - centre) / 2, lambda x: x - centre, 2, **options)


def test_unknown_minimisers_are_not_shared():
    mean = problems.MeanOfProblems([build_bowl(1.0), build_bowl(3.0)])
    assert (mean.dim, mean.shared, mean.minimiser.size) == (2, False, 0)
    assert np.isnan([mean.L, mean.spread, mean.reach(np.zeros(2))]).all()
    assert problems.node_gradients(mean, np.zeros((2, 2))).tolist() == [[-1, -1], [-3, -3]]


def test_strong_convexity_gives_the_minimiser():
    mean = problems.MeanOfProblems([build_bowl(1.0, mu=1), build_bowl(3.0, mu=1)])
    assert np.allclose(mean.minimiser, 2.0) and not mean.shared


@pytest.mark.parametrize("options, expected", [({}, []), ({"L": 1, "mu": 1}, [1.5, 1.5])])
def test_a_placeholder_is_not_taken_for_the_minimiser(options, expected):
    with pytest.warns(UserWarning, match="worker 1 does not vanish"):
        mean = problems.MeanOfProblems([build_bowl(c, minimiser=[0, 0], **options) for c in (0.0, 3.0)])
    assert not mean.shared and mean.minimiser.tolist() == pytest.approx(expected)


def test_a_true_common_minimiser_is_shared():
    mean = problems.MeanOfProblems([build_bowl(3.0, minimiser=[3, 3])] * 2)
    assert mean.shared and mean.minimiser.tolist() == [3, 3]


class Bowl:
    dim, L, mu = 4, 1.0, 1.0

    def __init__(self, centre):
        self.minimiser = np.full(4, float(centre))


problems.value.register(Bowl, compiled=False)(lambda p, x: np.sum((x - p.minimiser) ** 2) / 2)
problems.gradient.register(Bowl, compiled=False)(lambda p, x: x - p.minimiser)


def test_workers_may_be_ordinary_objects():
    mean = pickle.loads(pickle.dumps(problems.MeanOfProblems([Bowl(k) for k in range(10)])))
    run = dq.run(dq.algorithms.EF21(0.5), mean, steps=60)
    assert np.allclose(run.final, 4.5) and run.distance[-1] < 1e-6

"""The loss of Reisizadeh et al. against its definition."""

import pickle

import numpy as np
import pytest
from scipy.special import expit

import dqlab as dq
from tests.support.oracles import numeric_gradient

RNG = np.random.default_rng(0)
IMAGES = RNG.integers(256, size=(6, 5), dtype=np.uint8)
LABELS = np.array([0, 2, 1, 1, 0, 2])
PROBLEM = dq.problems.SigmoidPerceptron.from_data(IMAGES, LABELS, nodes=2, hidden=[4], decay=0.7)
POINT = RNG.normal(size=PROBLEM.dim)


def compute_loss(x):
    first, first_biases, second, second_biases = np.split(x, [20, 24, 36])
    hidden = expit(IMAGES / 255 @ first.reshape(5, 4) + first_biases)
    outputs = expit(hidden @ second.reshape(4, 3) + second_biases)
    targets = np.eye(3)[LABELS]
    entropies = -targets * np.log(outputs) - (1 - targets) * np.log(1 - outputs)
    return entropies.sum(axis=1).mean() + 0.7 * (first @ first + second @ second) / (2 * 6)


def test_value_and_gradient_are_those_of_summed_binary_cross_entropies():
    problem = pickle.loads(pickle.dumps(PROBLEM))
    assert dq.problems.value(problem, POINT) == pytest.approx(compute_loss(POINT), rel=1e-12)
    np.testing.assert_allclose(dq.problems.gradient(problem, POINT), numeric_gradient(compute_loss, POINT), atol=1e-7)


def test_saturated_outputs_do_not_overflow():
    x = np.zeros(PROBLEM.dim)
    x[-3:] = [3000, -3000, -3000]  # always class 0, so two outputs are wrong for four of six samples
    assert dq.problems.value(PROBLEM, x) == pytest.approx(4000)
    np.testing.assert_allclose(dq.problems.gradient(PROBLEM, x)[-3:], [2 / 3, -1 / 3, -1 / 3])


def test_jax_does_not_silently_train_another_loss():
    with pytest.raises(ValueError, match="only the softmax"):
        PROBLEM.on_jax()

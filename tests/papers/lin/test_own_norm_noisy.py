"""Stochastic gradient descent over a link with a bit a coordinate, or a fifth of one: in the long run nothing is lost."""

from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab.algorithms import dq_gd, gd, own_norm_ranges
from dqlab.theory import lin

DIM, STEPS = 40, 3000


class Noisy(NamedTuple):
    """A quadratic whose gradients carry noise: one draw a call."""

    gram: np.ndarray
    minimiser: np.ndarray
    noise: np.ndarray
    calls: list
    L: float
    mu: float
    dim: int


@dq.problems.gradient.register(Noisy, compiled=False)
def _gradient(problem, x):
    problem.calls.append(1)
    return problem.gram @ x + problem.noise[len(problem.calls) - 1]


@pytest.mark.parametrize("rate", [1.0, 0.2])
def test_a_bit_or_less_is_enough_for_noisy_gradients(rate):
    quantizer = dq.quantizers.InTurns(rate, DIM)
    cells, wait = dq.quantizers.own_norm_cells(quantizer)
    quadratic = dq.problems.random_spectrum(5.0, dq.stream(0, "hessian"), n=DIM)
    stepsizes = 5 / quadratic.L / (np.arange(STEPS) + 40)
    squares = np.zeros(2)
    for trial in range(6):
        rng = dq.stream(trial, "noise")
        noise, x0 = quadratic.L * rng.uniform(-1, 1, (STEPS, DIM)), 0.1 * rng.standard_normal(DIM)
        D = 3 * np.linalg.norm(x0)
        bound = quadratic.L * (1 + D)  # |x_t| stays below D: checked beneath

        def problem(noise=noise):
            return Noisy(quadratic.gram, np.zeros(DIM), noise, [], quadratic.L, quadratic.mu, DIM)

        ranges = own_norm_ranges(problem(), quantizer, D, stepsizes, path=np.full(STEPS, bound))
        options = {"x0": x0, "steps": STEPS, "stepsize": stepsizes, "record": "iterates"}
        plain = gd(problem(), **options)
        run = dq_gd(problem(), quantizer, ranges=ranges, **options)
        assert plain.distance.max() <= D and not run.outside.any()
        off = np.linalg.norm(run.iterates - plain.iterates, axis=1)[1:]
        t = np.arange(1, STEPS + 1)
        assert (off <= lin.own_norm_noisy_error(t, bound, cells, DIM, 5 / quadratic.L, 40, wait)).all()
        squares += [plain.distance[-1] ** 2, run.distance[-1] ** 2]
    assert np.sqrt(squares[1] / squares[0]) < 1.15

"""The experiments of the chapter "Real gradients"."""

import functools
import itertools
import math
from collections import Counter

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments.workbench import gradients, stored
from dqlab.quantizers.entropy_coded.codec import read_header
from tests.support.sampling import sample_cases


def draw_rows(scales, length):
    noise = dq.stream(1, "rows").standard_normal((len(scales), length))
    return (np.asarray(scales)[:, None] * noise).astype(np.float32)


@pytest.mark.parametrize("trellis", [False, True])
@pytest.mark.parametrize("bits", [0.25, 0.75, 1.5, 3.25])
def test_tabulated_errors_match_messages(bits, trellis):
    (u,) = draw_rows([1.0], 1 << 16)
    (tabulated,) = gradients.tabulate_errors(trellis)[gradients.RATES == bits]
    measured = gradients.measure(gradients.build_rotated(bits, u.size, trellis), u, key=3).error
    assert measured == pytest.approx(tabulated, rel=0.05)


@pytest.mark.parametrize(("trellis", "bits"), list(itertools.product([False, True], [0.5, 1, 2, 4])))
def test_allocation_matches_exhaustive_search(trellis, bits):
    energies, sizes, errors = np.array([5.0, 1.0]), np.array([1000, 9000]), gradients.tabulate_errors(trellis)
    chosen = gradients.allocate_rates(energies, sizes, bits * 10_000, errors)
    fits = np.add.outer(*np.outer(sizes, gradients.RATES)) <= bits * 10_000
    assert fits[tuple(chosen)]
    assert energies @ errors[chosen] <= 1.05 * np.add.outer(*np.outer(energies, errors))[fits].min()


def test_allocation_refuses_too_few_bits():
    with pytest.raises(ValueError, match="budget"):
        gradients.allocate_rates(np.ones(2), np.array([1000, 1000]), 1, gradients.tabulate_errors(False))


def test_blocks_keep_the_budget_and_come_near_the_bound():
    scales = np.tile([4.0, 1.0, 0.0, 0.5], 64)
    cost = gradients.measure_blocks(draw_rows(scales, 256).ravel(), 256, 2, trellis=True)
    bound = dq.theory.rate_distortion.reverse_waterfilling(scales**2, 2, unbiased=True).error
    assert 1.98 < cost.bits <= 2
    assert bound < cost.error < 1.8 * bound


def test_header_is_paid_for():
    parts = list(draw_rows([1.0], 8000))
    with_header, without = gradients.measure_parts(parts, 2, header=bytes(1000)), gradients.measure_parts(parts, 1)
    assert with_header == pytest.approx((without.bits + 1, without.error))


def test_exact_steps_on_the_quadratic():
    steps = gradients.count_quadratic_steps(gradients.build_channel(None), 2, 0.5, 100, 0, dim=16, noise=0.0)
    assert steps == pytest.approx(math.log(100) / math.log(4))


@pytest.mark.parametrize("start", [0.25, 1.0, 8.0])
def test_tuning_finds_the_minimum_from_either_side(start):
    tuned = gradients.tune_stepsize(lambda stepsize, limit, seed: 10 + seed + math.log2(stepsize) ** 2, start, seeds=3)
    assert tuned == pytest.approx((1.0, 11.0, 3**-0.5))


def test_tuning_refuses_a_start_that_fails():
    with pytest.raises(ValueError, match="start"):
        gradients.tune_stepsize(lambda stepsize, limit, seed: math.inf, 1.0, seeds=2)


def test_network_learns_only_from_what_arrives():
    count = functools.partial(gradients.count_network_steps, workers=1, stepsize=2.0, limit=150, seed=0)
    assert count(gradients.build_channel(None)) < 150
    assert count(lambda u, rng: 0 * u) == math.inf


@pytest.mark.parametrize(("bits", "limit"), [(2, 0.098), (3, 0.023), (4, 0.0056), (7, np.pi * np.e / 6 / 4**7)])
def test_entropy_coded_eden_reaches_the_error_of_its_cells_in_its_bits(bits, limit):
    u = np.random.default_rng(0).lognormal(size=50_001)
    cost = gradients.measure_coded(u, u.size, bits + 0.004)
    assert cost.bits == pytest.approx(bits, abs=0.015)
    assert cost.error == pytest.approx(limit, rel=0.05)


@pytest.mark.parametrize("name", sample_cases(["perceptron", "convnet"]))
def test_few_keys_lead_to_another_step_size(name):
    """The first attempt's step does not depend on the key, so only a retry can change it."""
    u = np.concatenate([tensor.ravel() for tensor in dq.comparison.make_gradient(name).values()])
    quantizer = dq.quantizers.EntropyCoded(2, u.size)
    steps = Counter()
    for key in range(1000):
        data = dq.quantizers.encode(quantizer, u, shared=key).astype(np.uint8)
        coder, _ = read_header(data, u.size, 1.0, True, key)
        steps[coder.factors] += 1
    assert max(steps.values()) >= 995


def mark_all_but(representative, cases):
    return [pytest.param(*case, marks=[] if case == representative else [pytest.mark.exhaustive]) for case in cases]


@pytest.mark.parametrize(
    ("label", "network"),
    mark_all_but(("EntropyCoded", "perceptron"), itertools.product(stored.CANDIDATES, stored.NETWORKS)),
)
def test_the_stored_cost_at_four_bits_is_measured_again(label, network):
    """The gradient comes from training, whose rounding differs between processors."""
    row = stored.read_table(stored.FOUR_BITS).loc[(label, network)]
    assert tuple(row) == pytest.approx(stored.measure_candidate(label, network), rel=0.1)


@pytest.mark.parametrize(("label", "workers"), mark_all_but(("EDEN, b = 1", 1), stored.SETTINGS))
def test_the_stored_steps_of_training_are_measured_again(label, workers):
    row = stored.read_table(stored.TRAINING).loc[(label, workers)]
    measured = stored.tune_training(label, workers)
    assert abs(measured.steps - row.steps) < 3 * math.hypot(row.standard_error, measured.standard_error)

"""The theorems *One bit per halving* of the last chapter. The schemes run with 150 digits, and check every range."""

import decimal
import itertools
import math
from decimal import Decimal

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments._total_bits import bounds

DIM = 3
ROOT = Decimal(DIM).sqrt()
EYE = np.eye(DIM, dtype=int).astype(object)
to_decimal = np.vectorize(Decimal, otypes=[object])


@pytest.fixture(autouse=True)
def many_digits():
    with decimal.localcontext(prec=150):
        yield


def invert(matrix):
    inverse = to_decimal(np.linalg.inv(matrix.astype(float)))
    for _ in range(5):  # each step doubles the digits
        inverse = inverse @ (2 * EYE - matrix @ inverse)
    return inverse


def quantize(values, limit, bits):
    """The centres of the values' cells, among 2^bits cells from -limit to limit."""
    assert np.abs(values).max() <= limit
    width = 2 * Decimal(limit) / 2**bits
    codes = np.minimum((values + limit) // width, 2**bits - 1)
    return (codes + Decimal("0.5")) * width - limit


class Workers:
    """Quadratics plus `bend` times sum sqrt(1 + t^2), with mu = 1 and D = 1. Their Hessians are `bend`-Lipschitz."""

    def __init__(self, kappa, bend, count=3):
        rng = dq.stream(kappa, "workers")
        axes = np.linalg.qr(rng.standard_normal((count, DIM, DIM))).Q
        matrices = axes * np.geomspace(1.001, kappa - bend - 0.001, DIM) @ axes.mT
        self.matrices = to_decimal((matrices + matrices.mT) / 2)
        self.own = to_decimal(rng.uniform(-1, 1, (count, DIM)) / math.sqrt(DIM))
        self.kappa, self.bend = kappa, bend
        self.minimiser = 0 * self.own[0]
        for _ in range(12):
            newton = invert(self.compute_hessians(self.minimiser).sum(axis=0))
            self.minimiser -= newton @ self.compute_gradients(self.minimiser).sum(axis=0)

    def compute_gradients(self, x):
        t = x - self.own
        return (self.matrices @ t[..., None])[..., 0] + self.bend * t / np.sqrt(1 + t**2)

    def compute_hessians(self, x):
        return self.matrices + self.bend * EYE / np.sqrt(1 + (x - self.own) ** 2)[:, None] ** 3

    def measure_distance(self, x):
        return np.sum((x - self.minimiser) ** 2).sqrt()


def average(rows):
    return rows.sum(axis=0) / len(rows)


def measure_length(vectors):
    """Of a vector, or of the longest row."""
    return max(np.sum(np.atleast_2d(vectors) ** 2, axis=1)).sqrt()


def round_within(vectors, length, error):
    """Vectors of at most this length, to within the error; and the bits per coordinate."""
    bits = math.ceil(math.log2(ROOT * length / error))
    assert measure_length(vectors) <= length
    return quantize(vectors, length, bits), bits


def approach(workers, wanted):
    """Gradient descent with rounded differences. Return the model, the estimates, and the bits up and down."""
    L = workers.kappa
    x, estimates = 0 * workers.own[0], 0 * workers.own
    distance, up, down = Decimal(1), 0, 0
    while True:
        assert workers.measure_distance(x) <= distance
        changes, bits = round_within(workers.compute_gradients(x) - estimates, 6 * L * distance, distance / 4)
        estimates, up = estimates + changes, up + bits
        if 2 * L * distance <= wanted:
            return x, estimates, up, down
        step, bits = round_within(-average(estimates) / L, 2 * distance, distance / (4 * L))
        x, down = x + step, down + bits
        distance *= 1 - 1 / Decimal(2 * L)


class Halving:
    """The workers send their Hessians, and then signs; the server broadcasts signs. It keeps what each end has seen."""

    def __init__(self, workers, x, predictions, limit, rounds, entry_bits):
        self.hessians = quantize(workers.compute_hessians(x), workers.kappa, entry_bits)
        assert np.all(self.hessians == self.hessians.mT)  # so half of the entries suffice
        newton = invert(average(self.hessians))
        self.path, self.broadcasts = [x], []
        for _ in range(rounds):
            reach = 2 * rounds * ROOT * limit
            assert np.abs(newton @ average(predictions)).max() <= reach
            predictions = predictions + quantize(workers.compute_gradients(x) - predictions, limit, 1)
            signs = np.where(newton @ average(predictions) < 0, 1, -1)
            step = signs.astype(object) * reach / 2
            x = x + step
            predictions = predictions + self.hessians @ step
            limit *= (1 + Decimal(1) / rounds) / 2
            self.path.append(x)
            self.broadcasts.append(tuple(signs))
        self.target = x - newton @ average(predictions)  # of the step that is still to be taken
        self.up = rounds + entry_bits * (DIM + 1) / 2


def count_entry_bits(kappa, rounds):
    return math.ceil(math.log2(2 * kappa * DIM**1.5 * rounds**2))


def solve_quadratics(workers, halvings, entry_bits=None):
    rounds = bounds.count_halving_rounds(workers.kappa, DIM, halvings)
    entry_bits = entry_bits or count_entry_bits(workers.kappa, rounds)
    return Halving(workers, 0 * workers.own[0], 0 * workers.own, Decimal(workers.kappa), rounds, entry_bits)


def follow_broadcasts(broadcasts, kappa, rounds):
    """The model of a worker who knows only the constants and the broadcast signs."""
    shrink = (1 + Decimal(1) / rounds) / 2
    return sum(np.array(signs, object) * rounds * ROOT * kappa * shrink**t for t, signs in enumerate(broadcasts))


@pytest.mark.parametrize(("halvings", "count"), [(1, 3), (20, 2), (20, 50), (300, 3)])
@pytest.mark.parametrize("kappa", [2, 100, 10**6])
def test_quadratics_take_the_stated_bits_in_each_direction(kappa, halvings, count):
    workers = Workers(kappa, bend=0, count=count)
    run = solve_quadratics(workers, halvings)
    rounds = next(J for J in itertools.count(halvings + 1) if 2**J >= 12 * kappa * DIM * J * 2**halvings)
    assert len(run.broadcasts) == rounds
    assert workers.measure_distance(follow_broadcasts(run.broadcasts, kappa, rounds)) <= Decimal(2) ** -halvings
    assert run.up == bounds.count_quadratic_bits(kappa, DIM, halvings)


def test_a_coarse_hessian_breaks_the_scheme():
    with pytest.raises(AssertionError):
        solve_quadratics(Workers(100, bend=0), 20, entry_bits=3)


def test_with_lipschitz_hessians_the_excess_bits_grow_like_a_logarithm_in_each_direction():
    workers = Workers(kappa=6, bend=3)
    excess, logarithms = [], []
    for halvings in (25, 100, 400):
        rounds = bounds.count_halving_rounds(workers.kappa, DIM, halvings)
        limit = 1 / (24 * workers.bend * ROOT**5 * rounds**3)
        x, estimates, up, down = approach(workers, limit)
        run = Halving(workers, x, estimates, limit, rounds, 1 + count_entry_bits(workers.kappa, rounds))
        assert workers.measure_distance(run.path[-1]) <= Decimal(2) ** -halvings
        # The Hessians may drift by this much, and the path comes within a factor 25 of the distance that allows it.
        allowed = 1 / (4 * ROOT**3 * rounds**2)
        visited = np.array([*run.path, run.target])
        assert allowed / 25 < workers.bend * measure_length(visited - x) <= allowed
        drift = [workers.compute_hessians(point) - workers.compute_hessians(x) for point in visited[:5]]
        assert np.abs(drift).max() <= allowed
        excess.append([up + run.up - halvings, down + len(run.broadcasts) - halvings])
        logarithms.append([math.log(rounds)])
    early, late = np.diff(excess, axis=0) / np.diff(logarithms, axis=0)
    np.testing.assert_allclose(late, early, rtol=0.06)  # 1.1 bits per halving would raise the later slope by more


def count_answers(minimisers, error):
    """The fewest points that leave no minimiser on a line farther away than the error. The greedy choice is optimal."""
    answers, reach = 0, -math.inf
    for minimiser in sorted(minimisers):
        if minimiser > reach:
            answers += 1
            reach = minimiser + 2 * error
    return answers


@pytest.mark.parametrize("halvings", [1, 3, 8])
@pytest.mark.parametrize("count", [2, 5])
def test_a_worker_must_receive_one_bit_less_than_the_halvings_and_with_two_workers_that_is_enough(count, halvings):
    """The proof's problems with one unknown: worker 0 keeps its loss, and the others move their common minimiser."""
    others = np.linspace(-1, 1, 2**14 + 1)
    minimisers = np.mean([0 * others] + [others] * (count - 1), axis=0)
    needed = math.log2(count_answers(minimisers, 2.0**-halvings))  # for the best of all schemes
    least = bounds.count_least_received(halvings)
    assert needed == least if count == 2 else least < needed <= least + 1

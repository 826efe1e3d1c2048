"""What a key that encoder and decoder share changes: statements on the number of messages hold without it, or with other constants."""

import itertools
import math

import numpy as np
import pytest
from scipy.integrate import quad

from dqlab.experiments import mayekar as experiments
from dqlab.theory import mayekar as theory


def test_with_a_key_one_bit_carries_a_gain():
    """The key draws u with density w, the bit says whether g > u, the decoder says 1 / w(u): unbiased up to B sqrt(T), alpha^2 <= 10.4 B^2.

    At T = 2^20 a quantizer without a key needs more than one bit for that, so the theorem is not one on all quantizers.
    """
    top, total = 2.0**10, math.log(1 + 2.0**10)

    def density(u):
        return 1 / (total * (1 + u))

    assert quad(density, 0, top)[0] == pytest.approx(1)
    moments = {}
    for g in (0.25, 1.0, 7.0, 300.0, top):
        mean = quad(lambda u: density(u) / density(u), 0, g)[0]
        moments[g] = quad(lambda u: density(u) / density(u) ** 2, 0, g)[0]
        assert mean == pytest.approx(g)
        assert moments[g] == pytest.approx(total * (g + g**2 / 2))
    factor = 1.5 * total  # total (B g + g^2 / 2) <= total (B^2 / 2 + g^2), of which the mean is at most 1.5 total B^2
    assert factor == pytest.approx(10.4, abs=0.01)
    for g, moment in moments.items():
        assert min(1.0, 1 / g**2) * moment <= factor  # two-point laws with E G^2 <= B^2
    assert theory.precision_needed(2**20, factor) > 1 >= theory.precision_needed(2**20, factor, shared=True)


def test_with_a_key_the_precision_still_grows():
    """Squaring T often enough asks for any number of bits; without a key it asks for them much sooner."""
    with_key, without = (
        [theory.precision_needed(2 ** (2**e), factor=2.0, shared=shared) for e in range(1, 10)]
        for shared in (True, False)
    )
    assert with_key[0] == 0 and with_key[-1] > 2.9 and all(a <= b for a, b in zip(with_key, without, strict=True))
    assert with_key[-1] - with_key[-2] == pytest.approx(1, abs=0.15)


def test_a_key_may_save_a_message_of_simq_plus():
    """d = 1, k = 2: five outputs, but four for each of two keys, {0, 2, -2, 1} and {0, 2, -2, -1}, have the same law."""
    assert theory.simq_plus_joint_bits(1, 2) == 3
    for p in np.linspace(0, 1, 101):  # p = |y| / B_1, and y > 0: only the first key has the output 1
        law = np.array([(1 - p) ** 2, 2 * p * (1 - p), p**2])
        zero = max(0.0, 1 - 2 * p**2)
        second = np.array([zero, 0.0, 1 - zero])
        first = 2 * law - second
        assert (first >= -1e-12).all() and first.sum() == pytest.approx(1)


@pytest.mark.parametrize("dim", [4, 6])
def test_some_translate_of_a_packing_says_no_more_than_the_cube(dim):
    """Section 6 needs independent coordinates, which a packing may lack; on average over its translates it says no more than the cube."""
    rng, delta = np.random.default_rng(dim), 0.2
    repeated = np.ones((2, dim))
    repeated[1, : dim // 2] = -1  # half of the coordinates are one sign, the others never change
    cube, worst = experiments.corners(dim), 0.0
    labels = [rng.integers(0, 4, 2**dim) for _ in range(40)]
    labels.append((cube[:, : dim // 2].sum(axis=1) > 0).astype(int))
    for cells in labels:
        sent = np.eye(4)[cells]
        whole = experiments.mutual_information(experiments.bernoulli_channel(delta, cube) @ sent)
        said = [experiments.mutual_information(experiments.bernoulli_channel(delta, s * repeated) @ sent) for s in cube]
        assert np.mean(said) <= whole + 1e-12
        assert min(said) <= whole <= theory.bernoulli_contraction(delta, 2, dim)
        worst = max(worst, max(said) / whole)
    assert worst > 1.2  # the packing as it is may say more
    for cells in itertools.islice(itertools.product(range(2), repeat=2 * dim), 0, None, 37):
        sent = np.eye(2)[list(cells)]
        whole = experiments.mutual_information(experiments.paninski_channel(delta, cube) @ sent)
        said = [experiments.mutual_information(experiments.paninski_channel(delta, s * repeated) @ sent) for s in cube]
        assert np.mean(said) <= whole + 1e-12


def test_the_majority_over_all_translates():
    """One bit, the majority of d/4 - 1 equal coordinates: 469 delta^2 as the packing stands, 1.84 delta^2 on average over its translates."""
    delta, count = 0.2, 5
    cube = experiments.corners(count)
    sent = np.eye(2)[(cube.sum(axis=1) > 0).astype(int)]
    pair = np.stack([np.ones(count), -np.ones(count)])
    said = [experiments.mutual_information(experiments.bernoulli_channel(delta, s * pair) @ sent) for s in cube]
    assert experiments.majority_over_translates(delta, count) == pytest.approx(np.mean(said))
    assert max(said) == pytest.approx(experiments.majority_information(delta, count))
    few, many = experiments.majority_over_translates(1e-3, 255), experiments.majority_information(1e-3, 255)
    assert few / 1e-6 == pytest.approx(1.84, abs=0.01) and many / 1e-6 == pytest.approx(469.2, abs=0.1)
    assert (
        few < theory.bernoulli_contraction(1e-3, 1, 1024) < theory.bernoulli_information_printed(1e-3, 1, 1024) < many
    )

"""Theorem 3.1, part 2, where d is no power of two: a cosine transform in the place of the Walsh-Hadamard matrix needs no padding."""

import math

import numpy as np
from scipy.fft import dct

from dqlab.theory import mayekar as theory


def test_the_cosine_transform_is_flat_enough_in_every_dimension():
    """Orthonormal, with entries of at most sqrt(2/n): with random signs a coordinate is subgaussian with twice the variance."""
    for n in (1, 2, 3, 7, 50, 204):
        rotation = dct(np.eye(n), norm="ortho", axis=0)
        assert np.allclose(rotation @ rotation.T, np.eye(n), atol=1e-12)
        assert np.abs(rotation).max() <= math.sqrt(2 / n) + 1e-12


def test_theorem_3_1_part_2_in_every_dimension():
    """n < d / Delta_1 large coordinates, one bit per level more, and squared ranges twice as large: within the theorem's bits."""
    rng, tried = np.random.default_rng(0), 0
    for _ in range(3000):
        d, p = int(2 ** rng.uniform(1, 40)), rng.uniform(1.001, 1.999)
        q = p / (p - 1)
        parameters, delta_1, delta_2 = theory.split_parameters(d, q), theory.delta_1(d, q), theory.delta_2(d)
        n, small = parameters.entries, d * parameters.levels.bit_length()
        large = 0
        if n:
            of_range = theory.iterated_log(n / 3).bit_length()
            block, levels = max(1, of_range), 2 ** (delta_1 + 1) - 1
            error = 2 * parameters.reach**2 * (9 + 3 * math.log(block)) / (levels - 1) ** 2
            assert error <= 0.5 and parameters.small_error(d, q) <= 0.5 + 1e-9
            large = d + n * (delta_1 + 1) + -(-n // block) * of_range
            assert large <= 3 * d + delta_2
            tried += d & (d - 1) > 0
        assert small + large <= theory.split_bits_bound(d, q)
    assert tried > 2000

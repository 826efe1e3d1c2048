"""The bounds of Mayekar and Tyagi equal their statements, at constants other than 0 and 1.

A loose inequality also holds for a wrong formula, so no expected value here calls the library.
Numbers of statements are the paper's, and labels such as may-thm-2-3 are the book's.
"""

from functools import partial
from math import asinh, e, log, log2, pi, sqrt

import pytest
from scipy import optimize

from dqlab.theory import mayekar

approx = partial(pytest.approx, rel=1e-10, abs=0)

B = 1.3
D = 1.7
T = 50**2
C0 = 1 / (8 * sqrt(2 * log(2)))  # may-low-theorem-6-2
C1 = e * sqrt(log(2))  # may-thm-2-3, for p < 2


def psi(bias):
    """1 - h((1 + bias) / 2), with the binary entropy h."""
    return 1 + sum(p * log2(p) for p in ((1 + bias) / 2, (1 - bias) / 2) if p > 0)


def invert_psi(information):
    return optimize.brentq(lambda bias: psi(bias) - information, 0, 1, xtol=1e-14)


def bound_paninski_information(delta):
    """may-low-lemma-chi for r = 3 and d = 64, with (1 + u) ln(1 + u) - u in place of u**2 at u = -2 delta."""
    return ((1 - 2 * delta) * log(1 - 2 * delta) + 2 * delta) / (2 * log(2)) * 8 / 64


def test_the_accuracy_in_equation_3():
    assert mayekar.accuracy(T, 729, 3, D, B, c1=1.9) == approx(4 * 1.9 * 3 * D * B / 50)
    assert mayekar.accuracy(T, 512, 1.5, D, B) == approx(4 * C1 * 3 * D * B / 50)


def test_theorem_2_3():
    """With the constants of may-thm-2-3."""
    assert mayekar.oracle_error_bound(729, 3, D, B, T) == approx(3 * D * B / 50)
    assert mayekar.oracle_error_bound(512, 1.5, D, B, T) == approx(C1 * 3 * D * B / 50)


def test_theorem_2_3_before_its_constants_are_rounded():
    """The proof of may-thm-2-3: for p near 1 the dual norm changes from q to 1 + ln d."""
    change_of_norm = 512 ** (1 / (1 + log(512)) - 1 / 11)
    assert mayekar.sharp_error_bound(729, 3, D, B, T) == approx(3 * D * B / 50)
    assert mayekar.sharp_error_bound(512, 1.36, D, B, T) == approx(D * B / 30)
    assert mayekar.sharp_error_bound(512, 1.1, D, B, T) == approx(change_of_norm * sqrt(log(512)) * D * B / 50)


def test_a_bias_costs_mirror_descent_the_diameter():
    """Remark 3 as in may-bt-thm-2-3. By Hoelder's inequality a bias adds at most D beta, as in may-gs-psgd."""
    unbiased = D * B / (2 * sqrt(0.36 * T))
    assert mayekar.mirror_descent_error(D / 2, B, 1.36, T) == approx(unbiased)
    assert mayekar.mirror_descent_error(D / 2, B, 1.36, T, bias=0.2) == approx(unbiased + D * 0.2)


def test_subgradient_descent_with_a_bias():
    """Section 7, as in may-gs-psgd."""
    assert mayekar.psgd_error(D, B, T, bias=0.2) == approx(0.0442 + 0.34)
    assert mayekar.gain_shape_error(T, D, B, 0.2) == approx(0.0442 + 0.34)


def test_the_lower_bounds_of_theorem_3_1():
    """With the constants of may-low-theorem-3-1, in a dimension in which each term can be the largest."""
    dim = 2**30
    assert mayekar.precision_lower_bound(dim, 3, c1=1.9) == approx((C0 / 7.6) ** 2 * 2**20)
    assert mayekar.precision_lower_bound(dim, 10, c1=1.9) == approx(2 * log2(2**15 / (32 * 1.9)))
    assert mayekar.precision_lower_bound(dim, 1.5) == approx((C0 / (4 * C1)) ** 2 * dim / 30)


def test_the_upper_bounds_of_theorem_3_1():
    assert mayekar.precision_upper_bound(125, 3) == approx(25 * log2(12 * e))
    assert mayekar.precision_bounds(125, 3)[1] == approx(25 * log2(12 * e))
    # Delta_2 = 2 and Delta_1 = 5, so a small coordinate takes ceil(log2(2 sqrt(2) 5**(1/3) + 2)) = 3 bits.
    assert mayekar.precision_bounds(4096, 1.5)[1] == 4096 * (3 + 3) + 2
    assert mayekar.split_alpha0(B) == approx(sqrt(12) * B)


def test_theorem_4_2():
    """At d = 125, p = 3 and k = 7; the sharp size keeps the factor 1 - 1/k of the proof."""
    assert mayekar.l1_bound(B, 125, 3) == approx(5 * B)
    assert mayekar.simq_plus_alpha0(B, 125, 3, 7) == approx(B * sqrt(32 / 7))
    assert mayekar.simq_plus_sharp_alpha0(B, 125, 3, 7) == approx(B * sqrt(31 / 7))
    assert mayekar.simq_plus_bits_bound(125, 7) == approx(7 * log2(2 * e * 132 / 7))
    assert mayekar.simq_plus_repeats(125, 3, factor=1.1) == 120  # 25 / 0.21 = 119.05


def test_the_moments_of_a_mean_of_seven_draws():
    """Theorem 4.1 gives one draw the second moment B |y|_1; here y = (0.9, 1.2)."""
    variance = (3 * 2.1 - 2.25) / 7
    assert mayekar.simq_plus_error(3.0, 7, l1=2.1, l2=1.5) == approx(variance)
    assert mayekar.simq_plus_second_moment(3.0, 7, l1=2.1, l2=1.5) == approx(2.25 + variance)


def test_the_lengths_of_the_codes_of_simq_plus():
    """may-simqplus-theorem-rate, and the messages of Section 4.2 counted."""
    assert mayekar.simq_plus_joint_bits_bound(20, 5) == approx(20 * (asinh(0.25) + 0.25 * asinh(4)) / log(2))
    assert mayekar.simq_plus_type_bits(20, 5) == 16 + 5  # 53,130 types, and the signs
    # Two sizes from 0 to 5, then 1,140 supports times 3 lists of magnitudes times 8 signs.
    assert mayekar.simq_plus_two_part_bits(20, 5, support=3, drawn=4) == 3 + 3 + 15


def test_the_error_at_a_given_precision():
    """Theorems 2.3 and 4.2: in 8 dimensions, 3 draws have 833 outputs and fit into 10 bits; 4 draws have 3,649."""
    assert mayekar.error_upper_bound(T, 10, 8, 3, D, B) == approx(sqrt(2) * D * B * sqrt(4 / 3 + 1) / 50)
    assert mayekar.error_upper_bound(T, 3, 8, 3, D, B) == approx(D * B)  # may-lemma-lipschitz


def test_rounding_with_a_common_offset():
    """may-bt-offset and may-simqplus-systematic: each coordinate is rounded to a multiple of B_1 / k."""
    assert mayekar.systematic_precision_bound(125) == approx(125 * log2(3 + 2 * sqrt(2)) + 1)
    assert mayekar.systematic_alpha0(B, 125, 1.5, 50) == approx(B + 5 * (25 * B / 50))
    assert mayekar.systematic_alpha0(B, 125, 3, 70) ** 2 == approx(B**2 + 125 * (5 * B / 70) ** 2 / 4)
    # With 50 draws the mean probability of rounding up is at most 0.4.
    assert mayekar.systematic_alpha0(B, 125, 3, 50) ** 2 == approx(B**2 + 125 * (5 * B / 50) ** 2 * 0.4 * 0.6)


def test_lemmas_5_1_and_5_2():
    """The errors in their proofs, at d = 4096 and q = 3: Delta_1 = 5, s = 2, and 7 and 31 levels."""
    small = 4 * 5 ** (2 / 3) / 6**2
    large = 16 * (9 + 3 * log(2)) / 30**2
    parameters = mayekar.split_parameters(4096, 3)
    assert parameters.small_error(4096, 3) == approx(small)
    assert parameters.large_error() == approx(large)
    assert mayekar.split_alpha0_sharp(4096, 3, B) == approx(B + B * sqrt(small + large))


def test_cuq_alone():
    """may-bt-cuq-alone, on both sides of 2 sqrt(2) d**(1/3) + 2 = 16."""
    assert [mayekar.cuq_alone_levels(dim, 1.5) for dim in (121, 122)] == [15, 31]
    assert mayekar.cuq_alone_levels_needed(125, 1.5, factor=81 / 16) == approx(1 + 10 / 27)


def test_ratq():
    """The bound that the proof of Lemma 5.2 quotes, and may-ratq-theorem, whose 8.184 is rounded up."""
    error = B**2 * (9 + 3 * log(3)) / 16
    sharp_error = B**2 * (8.184 + 2 * log(3)) / 16
    assert mayekar.ratq_error(B, 5, 3) == approx(error)
    assert mayekar.ratq_alpha0(B, 5, 3) ** 2 == approx(B**2 + error)
    assert mayekar.ratq_alpha0(B, 5, 3, sharp=True) ** 2 == approx(B**2 + sharp_error, rel=1e-4)
    assert mayekar.ratq_bits_bound(256) == 256 * (3 + 1) + 2


def test_subsampled_ratq():
    """may-ratq-rcs-lemma: 47 bits are enough for 9 of 256 coordinates."""
    assert mayekar.subsampled_ratq_alpha0(B, 256, 47) ** 2 == approx(256 / 9 * B**2 * (1 + 9 / 36))
    assert mayekar.subsampled_ratq_rate(D, B, 256, 47, T) == approx(sqrt(2) * D * B / 50 * 16 / 3)


def test_the_second_moment_of_qsgd():
    """may-ratq-cuq-lemma with the spacing B / s: for a flat vector, and at the largest variance."""
    assert mayekar.low_precision_second_moment(B, 100, 3) == approx(B**2 + 100 * (B / 3) ** 2 * 0.3 * 0.7)
    assert mayekar.low_precision_second_moment(B, 100, 7) == approx(B**2 + 100 * (B / 7) ** 2 / 4)


def test_the_information_in_one_message():
    """may-low-lemma-sdpi and may-low-lemma-chi, and their refinements as the docstrings state them."""
    assert mayekar.bernoulli_contraction(0.3, [3, 70], 64) == approx([0.36 * 3, 0.36 * 64])
    assert mayekar.paninski_chi_square(0.3, [3, 70], 64) == approx([0.18 / log(2) / 8, 0.36 / log(2)])
    assert mayekar.bernoulli_information(0.3, 64 * psi(0.7), 64) == approx(64 * psi(0.42))
    assert mayekar.paninski_information(0.3, [3, 70], 64) == approx([bound_paninski_information(0.3), psi(0.6)])


def test_the_bounds_of_fano_and_assouad():
    """Section 6 and may-low-lemma-assouad."""
    assert mayekar.gilbert_varshamov_bits(12) == approx(log2(4096 / (1 + 12 + 66)))
    assert mayekar.fano_error(0.3, 2.5, 11.0, D * B) == approx(D * B * 0.3 / 4 * (1 - 3.5 / 11))
    assert mayekar.fano_delta(100.0, 13.0) == approx(0.2)  # maximises delta (12 - 100 delta**2)
    assert mayekar.assouad_error(0.3, 64 * psi(0.6), 64, D * B) == approx(D * B * 0.3 * 0.4)


def test_theorems_6_1_and_6_2():
    """With the constants of may-low-theorem-6-1 and may-low-theorem-6-2."""
    bernoulli = C0 * D * B / 50 * sqrt(64 / 3)
    paninski = 64 ** (1 / 3) * D * B / 400 * sqrt(64 / 8)
    assert mayekar.bernoulli_error(T, 3, 64, D, B) == approx(bernoulli)
    assert mayekar.paninski_error(T, 3, 64, 6, D, B) == approx(paninski)
    assert mayekar.error_lower_bound(T, 3, 64, [2, 6], D, B) == approx([bernoulli, paninski])
    assert mayekar.bernoulli_least_steps(3, 64) == approx(64 / (24 * log(2)))
    assert mayekar.paninski_least_steps(3, 64) == approx(128)


def test_the_sharp_lower_bounds():
    """may-low-lemma-assouad at the best delta. The tolerance allows for the library's grid of deltas."""

    def maximise_gap(information, largest_delta):
        def negative_gap(delta):
            return -D * B * delta * (1 - invert_psi(T * information(delta) / 64))

        return -optimize.minimize_scalar(negative_gap, bounds=(0.001, largest_delta), method="bounded").fun

    bernoulli = maximise_gap(lambda delta: 64 * psi(2 * delta * invert_psi(3 / 64)), 0.04)
    paninski = maximise_gap(bound_paninski_information, 0.3) / 4
    assert mayekar.sharp_bernoulli_error(T, 3, 64, D, B) == approx(bernoulli, rel=2e-4)
    assert mayekar.sharp_paninski_error(T, 3, 64, 3, D, B) == approx(paninski, rel=2e-4)


def test_the_bounds_on_recovery():
    """Remark 6 by the volumes of an octahedron and a ball, and may-simq-lemma-signs."""
    assert mayekar.l2_recovery_bits(3, 0.2) == approx(log2((4 / 3) / (4 / 3 * pi * 0.2**3)))
    assert mayekar.flat_recovery_error(64, 64 * psi(0.7)) == approx(0.51)


def test_the_moments_and_biases_of_gains():
    """may-gs-aguq-lemma, may-gs-least-bias and may-gs-product."""
    assert mayekar.gain_top(B, 7, ratio=3.0) == approx(27 * B)
    assert mayekar.gain_bias(B, 27 * B) == approx(B / 27)
    assert mayekar.least_bias(B, 27 * B) == approx(B / 108)
    assert mayekar.gain_second_moment(B, 6, ratio=2.5) == approx(B**2 * 1.035)
    assert mayekar.uniform_gain_second_moment(B, 7.0, 6) == approx(B**2 + 1.4**2 / 4)
    assert mayekar.gain_shape_alpha(2.25, 1.2) == approx(1.8)


def test_the_necessary_growth_of_precision():
    """may-gs-growth, may-gs-growth-key and may-gs-points, on both sides of a jump, where rounding hides no constant."""
    root = 2 * 48**3
    assert mayekar.precision_needed((root - 1) ** 2, 3.0) == approx(log2(4))
    assert mayekar.precision_needed(root**2, 3.0) == approx(log2(5))
    root = 11 * 181.5**4
    assert mayekar.precision_needed(int(0.999 * root**2), 1.5, shared=True) == approx(log2(4 / 3))
    assert mayekar.precision_needed(int(1.001 * root**2), 1.5, shared=True) == approx(log2(5 / 3))
    root = 4 * 9**3  # C = 25/9 gives A = 9
    assert mayekar.gain_points_needed(root**2, 25 / 9) == 4
    assert mayekar.gain_points_needed((root + 1) ** 2, 25 / 9) == 5

"""The bounds of Reisizadeh et al. equal their statements, at constants other than 0 and 1.

A loose inequality also holds for a wrong formula. The constants are those that the book reconstructs:
labels such as rei-qt-lemma-2 are the book's, and numbers of statements are the paper's.
"""

from functools import partial
from math import ceil, exp, sqrt

import numpy as np
import pytest

from dqlab.theory import reisizadeh as theory

approx = partial(pytest.approx, rel=1e-10, abs=0)

N = 7
K = 1.5
MU = 0.4
D = 1.7
BETA = 0.35
GAP = 0.65  # 1 - beta
LAST = -0.2  # lambda_n
REACH = 0.6  # w
SIGMA_SQ = 0.3
GAMMA1_SQ = 1.9
GAMMA2_SQ = 2.5
NOISE = {"reach": REACH, "sigma_sq": SIGMA_SQ, "gamma2_sq": GAMMA2_SQ}
START = 3.0  # e_0
FALL = 4.3  # Delta_f
T = 5000
DELTA = 0.38  # large enough that the exponential of Lemma 4 is not negligible
ALPHA = 0.05
EPSILON = 0.22
K_ALPHA = 1.275  # 1 - lambda_n + alpha K
ZETA = REACH**2 * SIGMA_SQ + ALPHA**2 * GAMMA2_SQ
NONCONVEX = {"K": K, "beta": BETA, "gamma1_sq": GAMMA1_SQ, **NOISE}
STEPSIZES = {"alpha": ALPHA, "epsilon": EPSILON}
SCHEDULE = {"a": ALPHA * T ** (1 / 6), "e": EPSILON * sqrt(T)}  # the same step sizes at the horizon T


def test_lemma_1():
    assert theory.node_variance(3.5, 50) == approx(0.07)
    assert theory.network_variance(3.5, 50, N) == approx(0.01)
    assert theory.disagreement(3.5, 50, N) == approx(0.08)
    assert theory.deadline_variance(3.5, 50, 0.03, deadline=[0.6, 6.0]) == approx([7 * 0.05, 7 / 50])


def test_the_cost_of_rounding_a_batch_down():
    """The factor in rei-strag-lemma-1: for V T_d >= 3.5, the ratio V T_d / floor(V T_d) approaches 4/3."""
    assert theory.rounding_factor(5.0, 0.7) == approx(4 / 3)


def test_equation_22():
    """rei-qt-one-step."""
    noise = EPSILON**2 * N * REACH**2 * SIGMA_SQ + ALPHA**2 * EPSILON**2 * N * GAMMA2_SQ
    factor = 1 - 2 * ALPHA * EPSILON * MU + EPSILON**2 * K_ALPHA**2
    assert theory.step_noise(ALPHA, EPSILON, N, **NOISE) == approx(noise)
    assert theory.one_step(START, ALPHA, EPSILON, K, MU, LAST, noise) == approx(factor * START + noise)


@pytest.mark.parametrize(("epsilon", "contraction"), [(0.22, 0.9956), (1.56, 0.989)])
def test_equation_22_with_the_contraction_of_gradient_descent(epsilon, contraction):
    """lin-gd-any-step for the curvatures 0.02 and 1.275 of the penalty; each decides one case."""
    errors = [START]
    for _ in range(9):
        errors.append(contraction**2 * errors[-1] + 0.7)
    assert theory.sharp_one_step(START, ALPHA, epsilon, K, MU, LAST, 0.7) == approx(errors[1])
    assert theory.sharp_penalty_deviation(9, ALPHA, epsilon, K, MU, LAST, 0.7, START) == approx(errors[9])


def test_lemma_4():
    """rei-qt-lemma-4, with T**delta = 8 and T**(1 - 2 delta) = 16."""
    assert theory.recursion_order(1024, 0.3, a=0.2, b=0.7) == approx(3.5 / 8)
    assert theory.recursion_bound(1024, 0.3, a=0.2, b=0.7, start=START) == approx(exp(-3.2) * START + 3.5 / 8)
    assert theory.negligible_horizon(0.3, a=0.2, factor=8 * exp(-3.2)) == approx(1024)


def test_lemma_2():
    """rei-qt-lemma-2, term by term."""
    terms = [
        START * exp(-MU * T ** (1 - 2 * DELTA)),
        N * REACH**2 * SIGMA_SQ / MU / T**DELTA,
        N * GAMMA2_SQ / MU / T ** (2 * DELTA),
    ]
    assert list(theory.penalty_deviation(T, DELTA, MU, N, start=START, **NOISE)) == approx([sum(terms), *terms, 0])


def test_lemma_2_is_lemma_4_applied_to_equation_22():
    noise = theory.step_noise(T ** (-DELTA / 2), T ** (-3 * DELTA / 2), N, **NOISE)
    by_lemma_4 = theory.recursion_bound(T, DELTA, MU, noise * T ** (3 * DELTA), START)
    assert theory.penalty_deviation(T, DELTA, MU, N, start=START, **NOISE).total == approx(by_lemma_4)


def test_lemma_3():
    """rei-qt-lemma-3, with D**2 = 2 K sum_i (f_i(0) - min f_i)."""
    assert theory.penalty_bias(ALPHA, D, K, MU, GAP, N) == approx(sqrt(7) * 10.5 * 0.085 / 0.65)
    assert theory.initial_gap(K, [3.0, 0.7], [0.4, 0.2]) == approx(9.3)


def test_the_sharper_bounds_on_the_bias():
    """rei-qt-lemma-3-sharp and rei-qt-bias-large."""
    gradients = sqrt(N * GAMMA1_SQ)
    mean_square = (1 + K**2 / MU**2) * ALPHA**2 * GAMMA1_SQ / GAP**2
    large = ALPHA * N * GAMMA1_SQ / (4 * MU * GAP)
    assert theory.sharp_penalty_bias(ALPHA, gradients, K, MU, GAP) ** 2 / N == approx(mean_square)
    assert theory.penalty_bias_large_alpha(ALPHA, gradients, MU, GAP) ** 2 == approx(large)


def test_theorem_1():
    """rei-qt-theorem-1, term by term, and the version by Minkowski's inequality."""
    terms = [
        2 * START / N * exp(-MU * T ** (1 - 2 * DELTA)),
        2 * REACH**2 * SIGMA_SQ / MU / T**DELTA,
        2 * GAMMA2_SQ / MU / T ** (2 * DELTA),
        2 * D**2 * (3 + 2 * K / MU) ** 2 / GAP**2 / T**DELTA,
    ]
    deviation = theory.penalty_deviation(T, DELTA, MU, N, start=START, **NOISE)
    bias = theory.penalty_bias(T ** (-DELTA / 2), D, K, MU, GAP, N)
    assert list(theory.convex_error(deviation, bias, N)) == approx([sum(terms), *terms])
    assert theory.sharp_convex_error(9.0, 0.5, N) == approx(1.75)


def test_the_hypotheses_of_theorem_1():
    """Each hypothesis of rei-qt-theorem-1 is an equality at its least horizon; the schedule has epsilon = alpha**3."""
    assert theory.largest_epsilon(ALPHA, K, MU, LAST) == approx(0.02 / K_ALPHA**2)
    alpha = theory.least_horizon(DELTA, K, MU, LAST) ** (-DELTA / 2)
    assert alpha**3 == approx(alpha * MU / (1.2 + alpha * K) ** 2)
    alpha = theory.least_horizon_simple(DELTA, K, MU) ** (-DELTA / 2)
    assert alpha**3 == approx(alpha * MU / (2 + K) ** 2)
    alpha = theory.unit_step_horizon(DELTA, K, LAST) ** (-DELTA / 2)
    assert alpha * K == approx(1 + LAST)


def test_the_best_step_size_on_the_penalty():
    """lin-gd-lemma-B-2: 2 over the sum of the extreme curvatures."""
    assert theory.sharp_largest_epsilon(ALPHA, K, MU, LAST) == approx(2 / (0.02 + K_ALPHA))
    alpha = theory.sharp_least_horizon(DELTA, K, MU, LAST) ** (-DELTA / 2)
    assert alpha**3 == approx(2 / (alpha * MU + 1.2 + alpha * K))


def test_equations_36_to_39():
    """rei-nonconvex-descent at G_t = 0.9 and M_t = 0.2, with the term in the mean gradient that it drops."""
    step = ALPHA * EPSILON
    lemma = 3.0 - step / 2 * (0.9 - K**2 * 0.2) + K * EPSILON**2 * ZETA / (2 * N)
    dropped = step / 2 * (1 - K * step) * 0.8
    assert theory.deviation_bound(K, 0.2) == approx(0.45)
    assert theory.average_step(0.8, N, **STEPSIZES, **NOISE) == approx(EPSILON**2 * ZETA / N + step**2 * 0.8)
    assert theory.descent_bound(3.0, 0.9, 0.8, 0.45, K, N, **STEPSIZES, **NOISE) == approx(lemma - dropped)


def test_the_terms_of_the_unrolled_consensus_error():
    """T_2 to T_5 in the proof of Theorem 2, with rho of rei-nonconvex-contraction."""
    rho = 0.857
    series = N / (1 - rho)
    assert theory.contraction_bound(EPSILON, BETA) == approx(rho)
    assert theory.quantization_term(N, EPSILON, BETA, SIGMA_SQ, REACH) == approx(series * REACH**2 * SIGMA_SQ)
    assert theory.noise_term(N, EPSILON, BETA, GAMMA2_SQ) == approx(series * GAMMA2_SQ)
    total = 2 * EPSILON**2 * 5 + 2 * ALPHA**2 * EPSILON**2 * 30
    assert theory.consensus_from_terms(30.0, 5.0, N, **STEPSIZES) == approx(total / N)

    consensus = np.array([0.2, 0.7, 0.4])
    slopes = np.array([0.9, 0.5, 0.3])
    weights = series * np.array([rho**2, rho, 1])
    squares = K**2 * consensus + GAMMA1_SQ
    setting = (N, EPSILON, BETA, K, GAMMA1_SQ)
    assert theory.gradient_term(consensus, slopes, *setting)[3] == approx(3 * weights @ (squares + slopes))
    assert theory.sharp_gradient_term(consensus, *setting)[3] == approx(2 * weights @ squares)


def test_one_step_of_the_consensus_error():
    """The recursion that proves rei-nonconvex-consensus, at the largest alpha that it allows."""
    alpha = GAP / (2 * K)
    zeta = REACH**2 * SIGMA_SQ + alpha**2 * GAMMA2_SQ
    expected = (1 - EPSILON * GAP / 2) * 0.7 + EPSILON**2 * zeta + 2 * alpha**2 * EPSILON * GAMMA1_SQ / GAP
    assert theory.sharp_consensus_step(0.7, alpha=alpha, epsilon=EPSILON, **NONCONVEX) == approx(expected)


def test_theorem_2():
    """rei-nonconvex-theorem-2."""
    noise = (4 * EPSILON * REACH**2 * SIGMA_SQ + 8 * ALPHA**2 * EPSILON * GAMMA2_SQ) / GAP
    m_prime = noise + 24 * ALPHA**2 * GAMMA1_SQ / GAP**2
    slope = 4 * FALL / (ALPHA * EPSILON * T) + 2 * K * EPSILON * ZETA / (N * ALPHA) + 2 * K**2 * m_prime
    consensus = m_prime + 24 * ALPHA**2 * slope / GAP**2
    assert theory.slope_bound(T, FALL, nodes=N, **STEPSIZES, **NONCONVEX) == approx(slope)
    assert theory.consensus_bound(slope, **STEPSIZES, **NONCONVEX) == approx(consensus)
    assert theory.theorem_2_slope(T, FALL, nodes=N, **SCHEDULE, **NONCONVEX) == approx(slope)
    assert theory.theorem_2_consensus(T, FALL, nodes=N, **SCHEDULE, **NONCONVEX) == approx(consensus)


def test_the_sharper_theorem_2():
    """rei-nonconvex-consensus and rei-nonconvex-sharper."""
    consensus = 2 * EPSILON * ZETA / GAP + 4 * ALPHA**2 * GAMMA1_SQ / GAP**2
    slope = 2 * FALL / (ALPHA * EPSILON * T) + K * EPSILON * ZETA / (N * ALPHA) + K**2 * consensus
    assert theory.sharp_slope_bound(T, FALL, nodes=N, **STEPSIZES, **NONCONVEX) == approx(slope)
    assert theory.sharp_consensus_bound(**STEPSIZES, **NONCONVEX) == approx(consensus)
    assert theory.theorem_2_slope(T, FALL, nodes=N, sharp=True, **SCHEDULE, **NONCONVEX) == approx(slope)
    assert theory.theorem_2_consensus(T, FALL, nodes=N, sharp=True, **SCHEDULE, **NONCONVEX) == approx(consensus)


def test_the_hypotheses_of_theorem_2():
    """alpha = a T**(-1/6) and epsilon = e T**(-1/2), solved for T at their largest values."""
    assert theory.nonconvex_least_steps(K, BETA, 0.7, 3.0) == ceil((0.7 * K * sqrt(48) / GAP) ** 6)
    assert theory.nonconvex_least_steps(K, BETA, 0.7, 3.0, sharp=True) == ceil((0.7 * 2 * K / GAP) ** 6)
    assert theory.nonconvex_least_steps(K, BETA, 0.1, 30.0) == 900


def test_the_best_scales_of_the_schedule():
    """Both derivatives of the terms of rei-nonconvex-sharper in T**(-1/3) vanish where the three terms are equal."""
    a, e = theory.best_scales(FALL, K, BETA, N, SIGMA_SQ, GAMMA1_SQ, REACH)
    descent = 2 * FALL / (a * e)
    assert K * e * REACH**2 * SIGMA_SQ / (N * a) == approx(descent)
    assert 4 * K**2 * a**2 * GAMMA1_SQ / GAP**2 == approx(descent)


def test_the_time_to_an_accuracy():
    """The form of Theorem 2 at T = 125, with E[1/V] / T_d = 0.05."""
    accuracy = 1.3 / 5 + 7 * 0.05 / 25
    assert theory.seconds_to_accuracy(accuracy, 0.6, 0.8, 0.03, slow=1.3, fast=7.0) == approx(125 * 1.4)


def test_the_lower_bound_on_the_best_deadline():
    """T_0 of rei-strag-target."""
    assert theory.shortest_useful_deadline(0.02, 0.03, 7.0, longest=0.4) == approx(0.25 * 0.21 / 0.02)


def test_the_rounds_of_gossip():
    """rei-gossip-theorem-mixing, on both sides of 0.7**5 = 0.16807."""
    assert theory.rounds_needed(0.7, [0.169, 0.168]).tolist() == [5, 6]


def test_the_drift_and_the_noise_floor():
    """rei-gossip-theorem-floor on a triangle: lambda_2 = lambda_3 = 0.4, and |N u_k| = 0.2."""
    noise = 0.2 * (1 - np.eye(3))
    mixing = noise + 0.6 * np.eye(3)
    floor = 1.3**2 / 3 * 2 * EPSILON * 0.2**2 / (0.6 * (2 - 0.6 * EPSILON))
    assert theory.consensus_floor(mixing, noise, 1.3, EPSILON) == approx(floor)
    assert theory.mean_drift(noise, 1.3, EPSILON, 5) == approx(5 * EPSILON**2 * 1.3**2 / 9 * 3 * 0.4**2)


def test_gossip_with_memory():
    """rei-gossip-theorem-choco. The book does not state the step size, so its value is only a regression check."""
    assert theory.choco_factor(0.6, 0.3) == approx(1 - 0.108 / 82)
    assert theory.choco_stepsize(0.6, 1.5, 0.3) == approx(0.108 / (9.6 + 0.36 + 9 + 2.7 - 1.44))

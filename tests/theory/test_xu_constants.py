"""The bounds of Xu et al. equal their statements, at constants other than 0 and 1.

A loose inequality also holds for a wrong formula, so no expected value here calls the library.
Numbers of statements are the paper's, and labels such as xu-regret-4-3 are the book's corrected versions.
"""

from functools import partial
from math import log

import numpy as np
import pytest

from dqlab.theory import xu

approx = partial(pytest.approx, rel=1e-10, abs=0)

ETA = 0.3
DELTA = 14.0
D = 3.5

# A run of two steps, with H_0 = (14, 14), H_1 = (17, 19) and H_2 = (19, 27). Sums are given for T = 1 and T = 2.
Q = [[3.0, -5.0], [4.0, -12.0]]
X = [[0.7, 0.5], [0.2, -0.9], [0.6, 0.3]]
BEST = [0.4, -1.5]  # x_t - x* is (0.3, 2), then (-0.2, 0.6)
LENGTH = np.array([3 + 5, 5 + 13])  # S_T
SQUARES = np.cumsum([9 / 17 + 25 / 19, 16 / 19 + 144 / 27])  # of q_t, weighted by 1 / H_t
LAGGED_SQUARES = np.cumsum([34 / 14, 16 / 17 + 144 / 19])  # weighted by 1 / H_{t-1}
DRIFT = np.cumsum([17 * 0.09 + 19 * 4, 2 * 0.04 + 8 * 0.36]) / 2  # V_T


def test_lemma_4_1():
    left, right = xu.lemma_4_1(Q, DELTA)
    assert left == approx(SQUARES / 2)
    assert right == approx(LENGTH)


def test_lemma_4_2():
    """xu-regret-lemma-4-2, and as printed, with eta / (2 H) in the norm."""
    left, right = xu.lemma_4_2(Q, DELTA)
    assert left == approx(LAGGED_SQUARES / 2)
    assert right == approx(LENGTH)
    assert xu.lemma_4_2(Q, DELTA, ETA, printed=True).left == approx(ETA / 4 * LAGGED_SQUARES)


def test_the_drift_of_the_metric():
    """V_T of xu-regret-3-1 telescopes to at most D**2 trace(H_T) / 2; Appendix A.2 omits delta."""
    assert xu.drift(X, Q, DELTA, BEST) == approx(DRIFT)
    assert xu.drift_bound(Q, D, DELTA) == approx([D**2 * 18, D**2 * 23])
    assert xu.drift_bound(Q, D, DELTA, printed=True) == approx(D**2 / 2 * LENGTH)


def test_proposition_3_1():
    """xu-regret-3-1, with another weight in Young's inequality, and as printed."""
    bound = partial(xu.proposition_3_1, X, Q, DELTA, ETA, BEST)
    assert bound() == approx(LAGGED_SQUARES / 2 + DRIFT / ETA)
    assert bound(young=0.7) == approx(LAGGED_SQUARES / 1.4 + DRIFT / ETA)
    assert bound(printed=True) == approx(SQUARES / 2 + DRIFT / ETA)


def test_proposition_3_2():
    """xu-regret-3-2, and as printed, with eta / (2 H) in the norm."""
    psi = np.array([17 * 0.16 + 19 * 2.25, 19 * 0.16 + 27 * 2.25]) / 2
    assert xu.proposition_3_2(Q, DELTA, ETA, BEST) == approx(psi / ETA + ETA / 2 * LAGGED_SQUARES)
    assert xu.proposition_3_2(Q, DELTA, ETA, BEST, printed=True) == approx(psi / ETA + ETA**2 / 4 * LAGGED_SQUARES)


def test_the_variance_step():
    """The terms of xu-regret-variance for a reply with the mean -4.8, H_{t-1} = 26, and H_t = 27 or 29."""
    step = xu.variance_step([5.0, -9.0], [0.3, 0.7], DELTA, history=12.0)
    assert step.noise_now == approx(0.3 * 9.8**2 / 27 + 0.7 * 4.2**2 / 29)
    assert step.square_now == approx(0.3 * 25 / 27 + 0.7 * 81 / 29)
    assert step.noise_before == approx((64.2 - 4.8**2) / 26)
    assert step.square_before == approx(64.2 / 26)


def test_the_hypotheses_of_theorem_4_3():
    """The step size and G_infinity of xu-regret-4-3, and as printed."""
    assert xu.cmd_stepsize(3.5, DELTA) == approx(0.8)
    assert xu.cmd_stepsize(3.5, DELTA, young=0.7) == approx(1 / 0.95)
    assert xu.cmd_stepsize(3.5, printed=True) == approx(0.25)
    assert xu.gradient_bound(Q) == approx([5, 12])
    assert xu.gradient_bound(Q, printed=True) == approx([5, 13])


def test_theorem_4_3():
    """xu-regret-4-3, xu-regret-short, and as printed: T = 100, d = 3 and G = 1.3, so S_T <= 39."""
    drift = D**2 / (2 * ETA) * 0.39 + DELTA * 3 * D**2 / (200 * ETA)
    bound = partial(xu.theorem_4_3, 100, 3, 1.3, D, DELTA, ETA)
    assert xu.cmd_regret(100, 39.0, D, 3, DELTA, ETA) == approx(0.39 + drift)
    assert xu.short_cmd_regret(100, 39.0, D, 3, DELTA, ETA) == approx(ETA * 0.39 + drift)
    assert bound() == approx(0.39 + drift)
    assert bound(young=0.7) == approx(0.39 / 0.7 + drift)
    assert bound(printed=True) == approx(0.39 + 0.39 * D / (2 * ETA))


def test_theorem_4_4():
    """xu-regret-4-4, and as printed: T = 100, d = 3 and G = 1.3, so S_T <= 39."""
    best = [0.4, -1.5, 0.3]
    corrected = DELTA * 2.5 / (200 * ETA) + (2.25 / (2 * ETA) + ETA) * 0.39
    printed = DELTA * 2.5 / (100 * ETA) + (2.25 / ETA + ETA**2 / 2) * 0.39
    assert xu.rda_regret(100, 39.0, best, DELTA, ETA) == approx(corrected)
    assert xu.theorem_4_4(100, 3, 1.3, best, DELTA, ETA) == approx(corrected)
    assert xu.theorem_4_4(100, 3, 1.3, best, DELTA, ETA, printed=True) == approx(printed)


def test_the_smoothness_of_the_conjugate():
    """xu-regret-conjugate, with t lambda = 0.6: only the first coordinate exceeds it, by 2.4."""
    tangent = ETA * 2.4**2 / 10 - ETA * 2.4 / 5 * 0.7
    square = 0.49 / 5 + 0.81 / 7
    bound = partial(xu.conjugate_bound, [-3.0, 0.4], [0.7, 0.9], 3, 0.2, [5.0, 7.0], ETA)
    assert bound() == approx(tangent + ETA / 2 * square)
    assert bound(printed=True) == approx(tangent + ETA**2 / 4 * square)


def test_the_cost_of_a_bias():
    """xu-regret-bias."""
    assert xu.bias_cost(D, [[0.2, -0.3], [-0.7, 0.4], [0.6, 0.5]]) == approx(D / 3 * 2.7)


def test_the_cost_of_error_feedback():
    """xu-regret-feedback with e_1 = (0.5, -0.3) and e_2 = (0.7, 0.4); the bound takes each product's magnitude."""
    left, right = xu.feedback_cost(X, Q, [[3.5, -5.3], [4.2, -11.3]], BEST)
    assert left == approx([0.15 - 0.6, (-0.14 + 0.24 + 0.25 - 0.42) / 2])
    assert right == approx([0.15 + 0.6, (0.14 + 0.24 + 0.25 + 0.42) / 2])


def test_the_residuals_of_error_feedback():
    """xu-qcmd-feedback with sqrt(c) / (1 - sqrt(c)) = 1.5; the server receives a gradient and two residuals."""
    assert xu.feedback_memory(3.0, 0.36) == approx(4.5)
    assert xu.feedback_drift(3.0, 0.36, 7) == approx((4.5 + 1.5 * 12) / 7)


def test_the_last_selection():
    """xu-qcmd-frozen: the last t below (|z| + G) / lambda."""
    assert xu.last_selection(1.3, 0.2, total=[-0.5, -0.51]).tolist() == [8, 9]


def test_the_harmonic_contraction():
    """xu-tern-best with S_j >= j |v|_(j) gives 1 - 1 / H_d, and H_4 = 25/12."""
    assert xu.contraction(4) == approx(13 / 25)


def test_the_certificate():
    """xu-sparse-certificate: the weights (1/4, 4/5) are scaled by lambda / |f'|_inf = 0.4 to be feasible."""
    certificate = xu.logistic_certificate([log(3), -log(4)], [0.3, -0.5], BEST, penalty=0.2)
    entropies = [-u * log(u) - (1 - u) * log(1 - u) for u in (0.1, 0.32)]
    assert certificate.bound == approx(np.mean(entropies))
    assert certificate.objective == approx((log(4 / 3) + log(5)) / 2 + 0.2 * 1.9)
    assert xu.silencing_penalty([0.3, -0.5]) == 0.5  # xu-sparse-optimality

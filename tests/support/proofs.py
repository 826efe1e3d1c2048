"""Ask ADMM for proofs on the hard regressions, and test them against gradients with 50 digits."""

import dataclasses
import decimal
import warnings

import numpy as np

import dqlab as dq
from tests.support.regressions import draw_regression

SLOPES = {
    "squares": lambda u, y: u - y,
    "logistic": lambda u, y: 1 / (1 + (-u).exp()) - y,
    "poisson": lambda u, y: u.exp() - y,
    "gamma": lambda u, y: 1 - y * (-u).exp(),
    "pseudo-huber": lambda u, y: (u - y) / (1 + (u - y) ** 2).sqrt(),
}
to_decimal = np.vectorize(lambda number: decimal.Decimal(float(number)), otypes=[object])


def measure_true_slope(case, l1, x):
    """The length of the shortest subgradient."""
    with decimal.localcontext(prec=50, traps=[]):
        A, y, w = to_decimal(case.A), to_decimal(case.y), to_decimal(x)
        slopes = np.array([SLOPES[case.kind](u, label) for u, label in zip(A @ w, y, strict=True)])
        gradient = slopes @ A / len(y) + decimal.Decimal(case.ridge) * w
        excess = np.abs(gradient + to_decimal(l1 * np.sign(x))) - to_decimal(l1 * (x == 0))
    return np.linalg.norm(np.maximum(excess.astype(float), 0))


def try_proof(seed):
    """The case's traits, the run, and how far the truth is beyond a proved bound: above 1, the proof was false.

    The targets reach from the easy to beyond rounding, and half the starts are not 0.
    """
    rng = np.random.default_rng([seed, 189])
    case = draw_regression(seed)
    option = str(rng.choice(["accuracy", "tol"]))
    target = 10 ** -rng.uniform(*((3, 9) if case.A.dtype == np.float32 else (4, 17)))
    if option == "accuracy":
        case = dataclasses.replace(case, ridge=10 ** rng.uniform(-4, 1))
    l1 = float(rng.choice([0, 0, 0.003, 0.1]))
    x0 = rng.choice([0, 0.1]) * rng.normal(size=case.A.shape[1]) / np.maximum(np.abs(case.A).max(axis=0), 1)
    problem = case.problem._replace(mu=case.ridge)  # of the mean loss
    with warnings.catch_warnings(action="ignore", category=UserWarning):
        run = dq.algorithms.admm_adaptive(problem, penalty=l1, x0=x0, record=(), steps=300, **{option: target})
    traits = [option, *case.traits, *["l1"] * (l1 > 0)]
    if not run.proved:
        return traits, run, 0.0
    slope = measure_true_slope(case, l1, run.final)
    if option == "tol":
        return traits, run, slope and slope / (target * measure_true_slope(case, l1, x0))
    distance = slope / case.ridge  # at least the true one
    return traits, run, slope and distance * (1 + target) / (target * np.linalg.norm(run.final - x0))

"""The hard regressions of `regressions.py` as calls of `LeastSquares` and `Logistic`, and an exact judge of a minimiser.

The judge shares no code with the library. It takes Newton's steps in 90 decimal digits on the raw columns, and checks
the conditions of optimality there. ``python -m tests.support.raw_tables 0 1000`` counts its verdicts; with
``peers`` as a third word, those on the models that the tables' sites find as peers.
"""

import collections
import decimal
import functools
import sys
from dataclasses import dataclass

import numpy as np
import scipy.sparse as sp

import dqlab as dq

from .regressions import Regression, draw_regression

DIGITS = 90
TOLERANCE = 1e-6  # of the predictions' spread
to_decimal = np.vectorize(decimal.Decimal, otypes=[object])


@dataclass
class Table:
    cls: type
    X: np.ndarray
    y: np.ndarray
    sites: np.ndarray  # a label per row
    ridge: float
    l1: float
    intercept: bool
    is_sparse: bool

    @functools.cached_property
    def A(self):
        return np.c_[self.X, np.ones((len(self.y), int(self.intercept)))]

    def build(self, rows=slice(None), **options):
        X = sp.csr_array(self.X[rows]) if self.is_sparse else self.X[rows]
        return self.cls(X, self.y[rows], self.ridge, l1=self.l1, intercept=self.intercept, **options)

    def spread_penalty(self, weight):
        return np.r_[np.full(self.X.shape[1], weight), np.zeros(int(self.intercept))]

    def bound_rounding(self, x):
        """What the last bits of these weights do to a prediction."""
        return 20 * np.finfo(float).eps * (np.abs(self.A) @ np.abs(x)).max()


def draw_table(seed):
    case = draw_regression(seed)
    rng = np.random.default_rng([seed, 188])
    cls = dq.problems.Logistic if case.kind == "logistic" else dq.problems.LeastSquares
    X, y = case.A.astype(float), case.y.astype(float)
    intercept = bool(rng.random() < 0.6)
    if intercept:
        X = X[:, ~(X == 1).all(axis=0)]
    sites = np.empty(len(y), int)
    for k, rows in enumerate(case.sites):
        sites[rows] = k
    total = len(y) if cls is dq.problems.LeastSquares else 1
    ridge = float(rng.choice([0, 1e-2, 1e-6], p=[0.5, 0.3, 0.2])) * total
    l1 = float(10 ** rng.uniform(-3, -0.7) * y.std() * total * (rng.random() < 0.5))
    return Table(cls, X, y, sites, ridge, l1, intercept, bool(rng.random() < 0.5))


def eliminate(H, g):
    """The solution of H d = g for a positive semidefinite H, or None if H is singular."""
    M = np.c_[H, g]
    for j in range(len(g)):
        if M[j, j] <= H[j, j] * decimal.Decimal("1e-70"):
            return None
        M[j] /= M[j, j]
        others = np.arange(len(g)) != j
        M[others] -= np.outer(M[others, j], M[j])
    return M[:, -1]


def find_exact_minimiser(table, start):
    """A minimiser with the signs of `start`, or None if there is none."""
    with decimal.localcontext(prec=DIGITS):
        A, y, x = to_decimal(table.A), to_decimal(table.y), to_decimal(start)
        ridge, l1 = (to_decimal(table.spread_penalty(weight)) for weight in (table.ridge, table.l1))
        signs = to_decimal(np.sign(start))
        support = (start != 0) | (l1 == 0)
        B = A[:, support]
        for _ in range(12):
            t = A @ x
            if table.cls is dq.problems.Logistic:
                p = 1 / (1 + np.exp(-t))
                slopes, curvatures = (p - y) / len(y), p * (1 - p) / len(y)
            else:
                slopes, curvatures = t - y, t * 0 + 1
            g = slopes @ A + ridge * x
            step = eliminate((B.T * curvatures) @ B + np.diag(ridge[support]), (g + l1 * signs)[support])
            if step is None:
                return None
            x[support] -= step
            if not support.any() or np.abs(B @ step).max() < 1e-30:
                keeps_signs = np.all((x * signs >= 0) | (l1 == 0))
                is_optimal = np.all(np.abs(g[~support]) <= l1[~support] * decimal.Decimal(1 + 1e-9))
                return x.astype(float) if keeps_signs and is_optimal else None
    return None


def explain_absence(table):
    """Why there is no unique minimiser; None if there is one."""
    free = table.A[:, table.spread_penalty(table.ridge + table.l1) == 0]
    with decimal.localcontext(prec=DIGITS):
        exact = to_decimal(free)
        if free.size and eliminate(exact.T @ exact, exact[0]) is None:
            return "dependent columns"
    is_logistic = table.cls is dq.problems.Logistic
    if free.size and is_logistic and Regression("logistic", free, table.y, [], 0.0, []).is_separated.any():
        return "separated classes"
    return None


def judge(table, x):
    """ "right", "absent: ..." with the reason, or "wrong: ..."."""
    reason = explain_absence(table)
    if not x.size:
        return f"absent: {reason}" if reason else "absent, although it is unique"
    exact = None if reason else find_exact_minimiser(table, x)
    if exact is None:
        return f"wrong: {reason or 'not optimal'}"
    allowed = TOLERANCE * max((table.A @ exact).std(), 1e-3)
    if np.abs(table.A @ (x - exact)).max() > allowed + table.bound_rounding(exact):
        return "wrong: predictions"
    effects = np.abs(exact) * table.A.std(axis=0)
    if np.any(np.abs(x - exact) * table.A.std(axis=0) > allowed + TOLERANCE * effects.max()):
        return "wrong: weights"
    return "right"


def fit_by_peers(table, has_server):
    """One of the peers, after its last round."""
    count = table.sites.max() + 1
    sites = [table.build(table.sites == k) for k in range(count)]
    peers = [dq.algorithms.Peer(site, rank=k, workers=count, server=has_server) for k, site in enumerate(sites)]
    server = dq.algorithms.Server(table.A.shape[1], count)
    while not peers[0].done:
        messages = [peer.message() for peer in peers]
        reply = server.reply(messages) if has_server else messages
        for peer in peers:
            peer.receive(reply)
    return peers[-1]


def judge_peers(table, peer):
    if not peer.converged:
        return "not converged"
    exact = find_exact_minimiser(table, table.build().minimiser)
    spread = max((table.A @ exact).std(), 1e-3 * table.y.std())  # a lasso may leave only the intercept
    allowed = TOLERANCE * spread + table.bound_rounding(exact)
    return "right" if np.abs(table.A @ (peer.model - exact)).max() <= allowed else "wrong: predictions"


if __name__ == "__main__":
    seeds = collections.defaultdict(list)
    for seed in range(*map(int, sys.argv[1:3])):
        table = draw_table(seed)
        if "peers" not in sys.argv:
            seeds[judge(table, table.build(workers=table.sites if seed % 2 else None).minimiser)].append(seed)
        elif not explain_absence(table):
            seeds[judge_peers(table, fit_by_peers(table, has_server=seed % 2 == 1))].append(seed)
    for verdict, found in sorted(seeds.items()):
        print(len(found), verdict, found[:20])

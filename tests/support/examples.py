"""One instance or more of every registered quantizer and problem: what the contract suites run over."""

from functools import cache

import numpy as np

from dqlab import problems, quantizers, streams
from tests.support.records import RECORDS, find_record, registered

QUANTIZERS = {cls: record.examples for cls, record in RECORDS.items()}
# A class without a record has no cases. One test of tests/quantizers/test_contract.py reports it.
CASES = [(cls, which) for cls in registered(quantizers.encode) for which in range(len(QUANTIZERS.get(cls, ())))]


@cache
def quantizer(cls, which):
    """Example number `which` of a class."""
    record = find_record(cls)
    return record.build(record.examples[which])


PROBLEMS = {
    "least squares": lambda: problems.random_spectrum(7.0, streams.stream(0, "problem"), n=6),
    "two coordinates": lambda: problems.random_spectrum(3.0, streams.stream(0, "problem"), n=2),
    "sparse": lambda: _sparse(),
    "logistic": lambda: _logistic(),
    "worst case": lambda: problems.worst_case_quadratic(np.zeros(5), 9.0, 1.0, streams.stream(0, "problem")),
}
# Problems that the contract of problems covers, and that of algorithms does not: heavy ball need not converge on them.
APART = {
    "flat stretch": lambda: problems.FlatStretch(25.0, 1.0, minimiser=[0.0, -3.0, 1.0], signs=[1.0, -1.0, 1.0]),
    "flat stretch with ramps": lambda: problems.FlatStretch(9.0, 2.0, 0.5, 1.5, 0.8, [0.5, -1.0]),
}

# First-order oracles: what the contracts of oracles and of the algorithms that query them run over.
ORACLES = {
    "absolute loss": lambda: problems.AbsoluteRegression.planted(streams.stream(0, "oracle"), 12, p=2, samples=30),
    "absolute loss, p = 1": lambda: problems.AbsoluteRegression.planted(
        streams.stream(0, "oracle"), 12, p=1, samples=30
    ),
    "absolute loss, p = 1.25": lambda: problems.AbsoluteRegression.planted(streams.stream(0, "oracle"), 9, p=1.25),
    "absolute loss, p = inf": lambda: problems.AbsoluteRegression.planted(
        streams.stream(0, "oracle"), 8, p=np.inf, bound=2.0, radius=0.5, minimiser=np.full(8, 0.5)
    ),
    "absolute loss of data": lambda: _absolute(),
    "hinge loss": lambda: _classifier(problems.Hinge, p=3, radius=2.0),
    "hinge loss, p = 1": lambda: _classifier(problems.Hinge, p=1, radius=3.0),
    "logistic loss": lambda: _classifier(problems.LogisticOracle, p=1.5, radius=2.0),
    "Bernoulli": lambda: problems.bernoulli_oracle([1, -1, 1, 1, -1, -1, 1], delta=0.2, p=1.5, D=2.0, B=1.5),
    "Paninski": lambda: problems.paninski_oracle([-1, -1, 1, -1, 1], delta=0.3, p=np.inf),
    "heavy tails": lambda: problems.HeavyTailed(oracle("absolute loss"), problems.Gain.pareto(2.05)),
    "rare": lambda: problems.HeavyTailed(oracle("absolute loss"), problems.Gain.rare(0.05)),
    "decided by rare answers": lambda: problems.rare_oracle(0.1, p=3, dim=2, D=2.0, B=1.5),
}


@cache
def oracle(name):
    """An oracle by its name."""
    return ORACLES[name]()


def _absolute():
    rng = streams.stream(1, "oracle")
    return problems.AbsoluteRegression.from_data(
        rng.standard_normal((25, 6)), rng.standard_normal(25), p=4, radius=0.4, order=2.5, bound=1.5
    )


def _classifier(cls, p, radius):
    rng = streams.stream(2, "oracle")
    A = rng.standard_normal((40, 7)) * (rng.random((40, 7)) < 0.5)
    y = np.where(A @ rng.standard_normal(7) + rng.standard_normal(40) > 0, 1.0, -1.0)
    return cls.from_data(A, y, p, radius, bound=1.0)


@cache
def problem(name):
    """A problem by its name."""
    return (PROBLEMS | APART)[name]()


def _sparse():
    import scipy.sparse as sp

    rng = streams.stream(0, "sparse")
    A = sp.random_array((40, 12), density=0.3, random_state=rng) + sp.vstack([sp.eye_array(12), sp.csr_array((28, 12))])
    return problems.SparseLeastSquares.from_data(A.tocsr(), rng.standard_normal(40))


def _logistic():
    rng = streams.stream(0, "logistic")
    A = rng.standard_normal((60, 5))
    return problems.Logistic.from_data(
        A, np.where(A @ rng.standard_normal(5) + rng.standard_normal(60) > 0, 1.0, -1.0), 0.1
    )

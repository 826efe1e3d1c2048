"""Problems and settings that the tests of Xu et al. share."""

from typing import NamedTuple

import numpy as np

import dqlab as dq
from dqlab import problems
from dqlab.streams import stream

DIM, WORKERS, STEPS, BATCH = 12, 4, 40, 5
ETA, LAM, DELTA = 0.1, 0.06, 0.02
OPTIONS = {"steps": STEPS, "batch": BATCH, "stepsize": ETA, "penalty": LAM, "seed": 5, "record": 1, "history": True}


class Slopes(NamedTuple):
    """f_t = <b_t, x>: gradients that do not depend on x, so that runs of different methods see the same ones."""

    table: np.ndarray  # (steps, workers, dim)

    @property
    def nodes(self):
        return self.table.shape[1]

    @property
    def dim(self):
        return self.table.shape[2]


@problems.value.register(Slopes, compiled=False)
def _value(problem, x):
    return 0.0


@problems.sample_gradient.register(Slopes, compiled=False)
def _slope(problem, m, x, size, rng, out):
    out[:] = problem.table[rng.integers(0, len(problem.table)), m]


def slopes(workers=1):
    drift = np.linspace(-0.2, 0.2, DIM)
    return Slopes(drift + 0.2 * stream(0, "slopes").standard_normal((50, workers, DIM)))


def small_network():
    """A network of three layers, in double precision, whose variances hide no epsilon."""
    rng = dq.stream(0, "small network")
    images, labels = rng.random((1, 40, 9, 9, 1)), rng.integers(0, 3, (1, 40))
    problem = dq.problems.ConvNet(images, labels, [(4, 3, 0, 2), (6,)], outputs=3, epsilon=1e-12)
    return problem, problem.start(rng, np.float64)


def of_layers(problem, *names):
    """The coordinates of tensors whose names begin so."""
    parts = zip(problem.names, np.split(np.arange(problem.dim), np.cumsum(problem.tensors)[:-1]))
    return np.concatenate([part for name, part in parts if name.startswith(names)])

"""Methods whose workers add their last compression error to their next message."""

from typing import NamedTuple

import numpy as np

from ..._jit._arrays import copy_to
from ...problems import worker_gradient, workers
from ...protocols import Stepsize
from .._engine.method import method, transmit
from .._engine.traits import Traits
from .._engine.transport.operations import broadcast
from ..defaults import BITS, damp_stepsize


@method(traits=Traits(quantizer="contraction", defaults={"stepsize": damp_stepsize}))
class ErrorFeedback(NamedTuple):
    """Error feedback for K workers (Seide et al., 2014; Stich, Cordonnier and Jaggi, 2018).

    Worker k sends q_k = Q(g_k + e_k), and keeps e_k <- g_k + e_k - q_k. The server takes a step of `SGD` with the mean
    of the q_k. Without momentum, x - eta mean_k e_k moves by exactly -eta mean_k g_k in every step.

    Parameters
    ----------
    stepsize : float
        eta > 0.
    momentum : float
        gamma in [0, 1), the server's heavy ball.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.worker_least_squares([4.0, 2.0], 1.0, dq.stream(0, "problem"), n=6)
    >>> run = dq.run("ErrorFeedback", problem, dq.quantizers.TopK(k=1, dim=6), stepsize=0.05, steps=600)
    >>> bool(run.distance[-1] < 1e-6)
    True
    """

    stepsize: Stepsize
    momentum: float = 0.0

    def first(self, problem, x0):
        return x0, x0, np.zeros((workers(problem), x0.size))

    def step(self, problem, t, state, wire):
        x, before, errors = state
        K, g = workers(problem), np.zeros_like(x)
        for k in range(K):
            e = errors[k]
            e += worker_gradient(problem, k, x)
            q = transmit(wire, t, e.copy(), k)
            g += q / K
            e -= q
        return x - self.stepsize * broadcast(wire, t, g) + self.momentum * (x - before), x, errors


@method(traits=Traits(quantizer="contraction", defaults={"bits": BITS, "stepsize": damp_stepsize}))
class WorkerDQGD(NamedTuple):
    """DQ-GD, Algorithm 1 of Lin et al., run by every worker with its own error.

    Worker k sends q_k = Q(u_k) with u_k = g_k(x + eta e_k) - e_k, and keeps e_k <- q_k - u_k; x <- x - eta mean_k q_k.
    For one worker this is `dq_gd`. The paper has no such method for several workers, and no theorem covers it.
    Without a quantizer, `dqlab.run` gives it 4 bits per coordinate.

    Parameters
    ----------
    stepsize : float
        eta > 0.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.worker_least_squares([4.0, 2.0], 1.0, dq.stream(0, "problem"), n=6)
    >>> run = dq.run("WorkerDQGD", problem, dq.quantizers.ScaledSign(6), stepsize=0.1, steps=600)
    >>> bool(run.distance[-1] < 1e-6)
    True
    """

    stepsize: Stepsize

    def first(self, problem, x0):
        return x0, np.zeros((workers(problem), x0.size))

    def step(self, problem, t, state, wire):
        x, errors = state
        K, g = workers(problem), np.zeros_like(x)
        for k in range(K):
            e = errors[k]
            u = worker_gradient(problem, k, x + self.stepsize * e) - e  # lines 4 and 5
            q = transmit(wire, t, u, k)  # line 6
            g += q / K
            copy_to(q - u, e)  # line 7
        return x - self.stepsize * broadcast(wire, t, g), errors  # line 8

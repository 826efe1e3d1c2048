"""QCMD adagrad and QRDA adagrad (Algorithm 1 of Xu et al.): sparse models from masked and quantized gradients, both ways."""

from typing import Any, NamedTuple

import numpy as np

from ._engine.method import first, method
from ._engine.options.arguments import checked_point, shares_options
from ._engine.parameter_server import listen, push, serve
from ._engine.run import algorithm
from ._engine.sparse_run import SparseRun
from ._engine.sparse_setting import SINGULAR, above_zero, begin, execute
from ._engine.traits import Traits
from .defaults import add_feedback, halve_gradient_step, scale_first_step
from .proximal_steps import Dual, Mirror, move, select


@method
class SparseDescent(NamedTuple):
    """Algorithm 1: `update` is that of equation (16) or (17)."""

    update: Any

    def first(self, problem, x0):
        return first(self.update, problem, x0)

    def step(self, problem, t, state, wire):
        server = wire.server
        for m in range(len(server.entries[t]) - 1):  # workers, in parallel
            if not listen(wire, problem, t, m, state[0]):  # f'_t(x_t)^(m) under Z_t^(m)
                return state
            if server.masked:
                select(self.update, t + 1, m, state, server.g, server.u, server.selected)  # I^m
            push(wire, t, m)  # Q(S(f'_t, I^m)) and I^m
        serve(wire, t)  # I^Syn, SynQ_t, q_t = Q(SynQ_t)
        move(self.update, t + 1, state, server.q)  # H_t and x_{t+1}, the same at all workers
        return state


SparseDescent.py_func = SparseDescent  # where chapters look for the source


@algorithm(
    "CMD adagrad",
    SparseDescent,
    Traits(
        setting="sparse",
        quantizer="ternary",
        proximal=True,
        defaults={"stepsize": scale_first_step(1.0), "feedback": add_feedback},
    ),
)
@shares_options(begin)
def cmd_adagrad(problem, *, delta=1e-3, **options) -> SparseRun:
    """CMD adagrad and, with quantizers, QCMD adagrad: composite mirror descent with adaptive steps and an l1 penalty.

    Every worker masks its stochastic gradient: it sends the coordinates in which x is not zero before or after its own step,
    equation (11) of Xu et al. The server averages what arrives and sends the average back, on the union of the masks. All workers then take the
    same step: x_{t+1,i} = S_{lambda eta / H_{t,ii}}(x_{t,i} - eta q_{t,i} / H_{t,ii}), equation (16), where
    H_t = delta I + diag(|q_{1:t,i}|), equation (13), and S is the soft threshold.

    The default is the paper's method, which discards quantization errors. Try ``feedback=True`` if a biased quantizer,
    such as `Threshold`, ends at a higher loss than exact messages. The model may then have fewer zeros.

    Parameters
    ----------
    problem : problem
        Its nodes are the M workers; a problem without workers counts as one. Its l1 penalty, if it has one, is phi.
    steps : int
        T >= 1.
    batch : int
        How many samples every worker draws in a step, with replacement. A problem without samples gives its exact gradient.
    stepsize : float
        eta > 0.
    penalty : float, optional
        lambda > 0 of phi(x) = lambda |x|_1, for a problem without an l1 penalty. The run's `loss` is then f alone.
    delta : float
        delta > 0. The paper calls it small and does not say how small. A coordinate whose gradients are far above delta first moves
        by about eta, whatever its scale; far below, by eta / delta times the gradient. The theorems ask for delta >= max |q_t|,
        where steps adapt little; for text, rows of norm 1, runs hardly change below 1e-3.
    uplink, downlink : quantizers of the problem's dimension, optional
        What workers send, and what the server sends; None for 32 bits per coordinate. `TernGrad` and `Threshold` quantize the selected
        coordinates only. Every other quantizer, such as `RATQ`, quantizes the whole vector, with 0 where nothing is selected, and the
        mask is sent beside its message; if it has a bound, that has to hold for all gradients. With None both ways this is CMD adagrad
        at full precision; with an uplink alone, the paper's variants marked with a dagger.
    select : {"shared", "local", None}
        Whose history the indicator (11) looks at. For mirror descent both readings are the same, since H_t cancels where x_t = 0: a
        coordinate is selected if x_t is not 0 or |f'_t| > lambda. None or False: no mask, dense messages.
    feedback : bool
        Error feedback at workers and at the server, beyond the paper: what a message did not deliver is added to the next vector.
        A worker forgets what it owes in coordinates that it does not select: x stays at 0 there even with it. The server forgets nothing.
    x0 : array, shape (d,), optional
        x_1, 0 unless given. float32 is kept if the problem computes in any precision.
    seed : int
        Samples, workers' and server's randomness come from streams of their own: runs with one seed draw the same samples.
    record : int or sequence of int
        About how many steps to record, evenly spaced in log t, or the steps themselves; the first and the last are among them.
    link : Link, optional
        What bits cost in seconds, up and down; nothing unless given.
    penalise : array of bool, shape (d,), optional
        Which coordinates phi counts; all unless given. With none of them, or False, there is no penalty.
    history : bool
        Whether to keep every x_t, q_t, SynQ_t and gradient.

    Returns
    -------
    SparseRun

    Raises
    ------
    TypeError, ValueError
        For arguments of the wrong kind, shape or range, dimensions that do not match, and gradients with NaN or infinite entries.

    Examples
    --------
    >>> import dqlab as dq
    >>> X = dq.stream(0, "rows").standard_normal((40, 6))
    >>> problem = dq.problems.DecentralisedLogistic.from_data(X, 2.0 * (X[:, 0] > 0) - 1, nodes=2, strength=0)
    >>> threshold = dq.quantizers.Threshold(dim=6)
    >>> run = dq.algorithms.cmd_adagrad(
    ...     problem, steps=100, batch=20, stepsize=0.05, penalty=0.15, uplink=threshold, downlink=threshold
    ... )
    >>> bool(run.objective[-1] < run.objective[0]), int(run.selected[0].max()), float(run.sparsity[-1].round(2))
    (True, 5, 0.5)
    """
    setting = begin(problem, **options)
    return execute(cmd_adagrad, setting, Mirror(*setting.update, above_zero(delta, "delta", SINGULAR)))


@algorithm(
    "RDA adagrad",
    SparseDescent,
    Traits(
        setting="sparse",
        quantizer="ternary",
        proximal=True,
        defaults={"stepsize": scale_first_step(1.0), "feedback": add_feedback},
    ),
)
@shares_options(begin)
def rda_adagrad(problem, *, delta=1e-3, select="shared", centre=None, **options) -> SparseRun:
    """RDA adagrad and, with quantizers, QRDA adagrad: regularized dual averaging with adaptive steps and an l1 penalty.

    The messages of `cmd_adagrad`, and the update (17) of Xu et al.: with z = q_1 + ... + q_t,
    x_{t+1,i} = -sign(z_i) (eta / H_{t,ii}) [|z_i| - t lambda]_+. It forgets x_t: a coordinate is zero unless the mean of its gradients
    exceeds lambda.

    The default is the paper's method, which discards what a worker does not send. Useful weights can then stay at zero,
    which costs accuracy, especially with a large penalty. Choose ``feedback=True`` unless you are reproducing the paper.

    Parameters
    ----------
    select : {"shared", "local", None}
        Whose history the worker's own step looks at, equation (11). "shared", our reading of Algorithm 1: q_1, ..., q_{t-1}.
        A coordinate that was never sent is then selected only if |f'_t| > t lambda, so that the set of active ones hardly
        grows after some steps. "local", our reading of Section 3.2: all the worker's own gradients, of which the mean has to
        exceed lambda. What was not selected is lost either way, unless there is feedback. None: no mask, dense messages.
    feedback : bool
        Error feedback at workers and at the server, beyond the paper. What was not selected is kept, too, and is sent as soon as
        the coordinate is selected: dual averaging rests on the sum of all gradients.
    x0 : array, shape (d,), optional
        x_1, 0 unless given.
    centre : array, shape (d,), optional
        The point around which psi_t(x - centre) holds the iterates; x_1 unless given. Equations (15) and (17) are those of a centre
        at 0 and look at x_1 in the first gradient alone; a network, which does not learn from 0, needs another. In general
        x_{t+1,i} = (eta / H_{t,ii}) S_{t lambda}(H_{t,ii} centre_i / eta - z_i).
    problem, delta, **options
        As for `cmd_adagrad`.

    Examples
    --------
    >>> import dqlab as dq
    >>> X = dq.stream(0, "rows").standard_normal((40, 6))
    >>> problem = dq.problems.DecentralisedLogistic.from_data(X, 2.0 * (X[:, 0] > 0) - 1, nodes=2, strength=0)
    >>> options = {"steps": 100, "batch": 5, "stepsize": 0.05, "uplink": dq.quantizers.TernGrad(dim=6), "select": None}
    >>> run = dq.algorithms.rda_adagrad(problem, penalty=0.05, **options)
    >>> sparser = dq.algorithms.rda_adagrad(problem, penalty=0.2, **options)
    >>> bool(sparser.sparsity[-1] > run.sparsity[-1])
    True
    """
    setting = begin(problem, select=select, **options)
    centre = setting.x0 if centre is None else checked_point(centre, "centre", problem).astype(setting.x0.dtype)
    alone = setting.problem.nodes if select == "local" else 0
    update = Dual(*setting.update, above_zero(delta, "delta", SINGULAR), centre if centre.any() else centre[:0], alone)
    return execute(rda_adagrad, setting, update, keep=True)


@algorithm(
    "Prox-gd",
    SparseDescent,
    Traits(
        setting="sparse",
        quantizer="ternary",
        proximal=True,
        defaults={"stepsize": halve_gradient_step, "feedback": add_feedback},
    ),
)
@shares_options(begin)
def prox_gd(problem, **options) -> SparseRun:
    """Proximal (stochastic) gradient descent: x_{t+1} = S_{lambda eta}(x_t - eta q_t), where S is the soft threshold.

    Composite mirror descent, equation (6) of Xu et al., with psi = |x|**2 / 2, over the messages of `cmd_adagrad`. Without a penalty and without
    a mask it is equation (5).

    Parameters
    ----------
    problem, **options
        As for `cmd_adagrad`.

    Examples
    --------
    >>> import dqlab as dq
    >>> X = dq.stream(0, "rows").standard_normal((40, 6))
    >>> problem = dq.problems.DecentralisedLogistic.from_data(X, 2.0 * (X[:, 0] > 0) - 1, nodes=2, strength=0)
    >>> run = dq.algorithms.prox_gd(problem, steps=100, batch=20, stepsize=0.1, penalty=0.15)
    >>> bool(run.objective[-1] < run.objective[0]), bool(run.sparsity[-1] > 0)
    (True, True)
    """
    setting = begin(problem, **options)
    return execute(prox_gd, setting, Mirror(*setting.update, delta=np.nan))

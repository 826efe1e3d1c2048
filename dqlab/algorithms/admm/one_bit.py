"""ADMM with about one bit per coordinate: with learned springs, or with a fixed rho (`_fixed.fixed_signs`)."""

from __future__ import annotations

import math

import numpy as np

from ...clock import Link
from ...problems.columns import read_columns
from ...protocols import Problem
from .._engine.assumptions import silence_findings
from .._engine.budget import expect_cost
from .._engine.execution import prepare_own_code, run_on_server
from .._engine.options.arguments import count_workers
from .._engine.options.controls import NEVER, read_record
from .._engine.options.parameters import check_fraction, check_participants
from .._engine.options.per_step import drop_later_marks, refuse_long_run
from .._engine.options.preparation import FULL, apply_batch, is_word
from .._engine.run import Run, algorithm, start
from .._engine.traits import Traits
from ..adaptive import check_rate, finish_run
from ..baselines.participation import limit_participants
from ..constants import Constants
from ..penalties import open_l1
from ..stepsizes import THEORY, Prescribed
from ._fixed.fixed_signs import ONE_BIT_FACTOR, FixedSigns, choose_solver
from ._fixed.parameters import choose_parameters, has_batch
from ._links.options import MOST_ROUNDS, check_options
from ._local.evaluations import require_values
from ._parties.simulation import LearnedSprings, simulate

ADAPTIVE = "adaptive"
SELECT_FIXED = ("stepsize", "local_steps", "local_stepsize", "increment", "batch")  # options of the fixed form
FIXED_ROUNDS = 200
FIXED_RELAXATION = 0.5


@algorithm(
    "ADMM adaptive",
    LearnedSprings,
    Traits(proximal=True, quantizer="rate", chooses_length=True, adapts_stepsize=True, is_anytime=True),
)
def admm_adaptive(
    problem: Problem, *, rate: float = 1.0, steps: int | None = None, stepsize: float | str | None = ADAPTIVE,
    local_steps: int | None = None, local_stepsize: float | None = None, relaxation: float | None = None,
    increment: float | None = None, participants: int | None = None, penalty: float = 0.0, batch: int | str = FULL,
    x0: np.ndarray | None = None, seed: int = 0, record: object = "loss", link: Link | None = None,
    accuracy: float | None = None, tol: float | None = None,
) -> Run:  # fmt: skip
    """`ADMM` with about one bit per coordinate and round. It needs no constants, no tuning and no scaled columns.

    In `ADMM` a spring of strength rho ties each worker to the model. Here each link's spring is a matrix, which both
    ends learn from that link's messages. A worker sends the signs of its correction after a random rotation, and a short
    scale. The server broadcasts its step in the same way, so a link's traffic does not grow with the number of workers.
    The first round measures curvatures, with about 20 gradients, and one more per weight if there are at most 128.

    When the corrections have become small, or stop shrinking, the server sets the springs aside. It measures the
    workers' true gradients and curvatures, finishes with Newton's steps, and gives its verdict. That the run gets there
    is measured, not proved. `Server` and `Peer` run the same code between processes, and the page :ref:`Fit a model
    between machines <peers>` says what the verdict means.

    Parameters
    ----------
    problem : a problem
        With any number of workers, and perhaps an l1 penalty. Their values and exact gradients are needed.
    rate : float
        R > 0, signs per coordinate, worker and round. More than 1 saves few rounds, and less takes more gradients.
    steps : int, optional
        The number of rounds; nothing is sent once the run has its verdict. Without it, the run ends with its
        verdict, when a budget is spent, or after 1,000 rounds. With `accuracy` or `tol` it is only a limit.
    accuracy : float in (0, 1], optional
        End as soon as |x - x*| <= accuracy |x_0 - x*| is proved, which usually takes far fewer bits than the verdict.
        The problem must be strongly convex and know its `mu`. The proof trusts that number, and a `mu` far below the
        true curvature costs further rounds.
    tol : float in (0, 1], optional
        End as soon as |grad f(x)| <= tol |grad f(x_0)| is proved; with an l1 penalty these are the shortest
        subgradients. It needs no `mu`, but depends on the columns' units, and does not show that a minimiser exists.
        The gradient at the start costs a round and about 5 bits per weight. Given both options, the run proves both.
    stepsize : float or "adaptive"
        A number selects the fixed form (see Notes), and is its 1 / rho. In `dqlab.run`, ``"theory"`` is sqrt(2) times
        the default of `ADMM`, and `dqlab.compare` tunes multiples of that with ``multiplier``.
    local_steps, local_stepsize, batch : optional
        Any of these selects the fixed form, with the gradient steps of `ADMM` in place of L-BFGS. The step size is then
        ``"theory"`` unless given, and increments start at 1 and are halved and doubled as in `dq_adaptive`.
    relaxation : float, optional
        theta in (0, 1], the fraction of each correction that is applied. By default it is 0.85, but 1 in the first 35 rounds
        at rates up to 1; and 0.5 in the fixed form.
    increment : float, optional
        Selects the fixed form, and is its initial increment, in units of x.
    participants, penalty : optional
        As for `ADMM`. Absent workers still receive, and all take part in the few rounds that measure or check.
    x0, seed, record, link
        As for `nq_gd_workers`.

    Returns
    -------
    Run
        With `converged`, and with `proved` if `accuracy` or `tol` is given. Where rounding rules out their proof, a run
        goes on to its usual verdict, and may be `converged` without being `proved`. In the fixed form both are None, and
        `stepsize` is 1 / rho. `ranges`, `inputs` and `outside` are empty.

    Raises
    ------
    TypeError, ValueError
        For arguments of the wrong kind or range, and if a default of the gradient steps needs an unknown constant.
        Without gradient steps, also for a problem without the workers' values, and for a gradient that is random. For
        `accuracy` without a positive `mu`, and for `accuracy` or `tol` in the fixed form.

    Warns
    -----
    UserWarning
        If the run ends without convergence; the warning names any weights that keep growing, or that rounding hides. If
        `steps` or a budget ends it, only if its loss is then above one that it has checked. The fixed form warns if it
        diverges, stalls or cycles, and names an option that helps.

    Notes
    -----
    **The fixed form** has one rho for all coordinates and rounds, so it needs scaled columns, and runs for 200 rounds
    unless told otherwise. Each bit says on which side of s_k one coordinate of s_k + 2 theta (z_k - x) lies, and s_k
    moves that way by the coordinate's increment. That is first multiplied by 0.6 if the bit differs from the last one,
    and by 1.6 from the fourth equal bit on. Above one bit per coordinate, theta = 1 can cycle or diverge. If rho or
    the increment is not given, each worker first sends 20 bits on its gradient's norm and curvature. The server forwards
    the other workers' bits if that is shorter than the model.

    Examples
    --------
    Two workers with different minimisers:

    >>> import dqlab as dq
    >>> mean = dq.problems.worker_least_squares([8.0, 2.0], 1.0, dq.stream(0, "problem"), n=4, spread=1.0)
    >>> run = dq.algorithms.admm_adaptive(mean)
    >>> run.converged, run.steps < 60, bool(run.distance[-1] < 1e-8)
    (True, True, True)
    >>> short = dq.algorithms.admm_adaptive(mean, accuracy=1e-3)
    >>> short.proved, short.steps < run.steps, bool(short.distance[-1] <= 1e-3 * short.distance[0])
    (True, True, True)
    """
    columns = read_columns(problem)
    problem, controls = open_l1(problem, penalty, read_record(record))
    length, x0, _ = start(problem, None, MOST_ROUNDS if steps is None else steps, x0, None)
    count = count_workers(problem)
    seen = problem if is_word(batch, FULL) else apply_batch(problem, batch, seed)
    fixed = None if is_word(stepsize, ADAPTIVE) else stepsize, local_steps, local_stepsize, increment
    if all(option is None for option in fixed) and not has_batch(seen):
        l1 = controls.objective.l1 if controls.objective else 0.0
        options = check_options(x0.size, count, participants, rate, relaxation, l1, seed, accuracy, tol)
        require_values(problem)
        ends_early = steps is None or options.wants_proof
        controls = drop_later_marks(controls, length) if steps is None else controls
        setting = prepare_own_code(seen, length, x0, seed, controls, link)
        return simulate(admm_adaptive.label, setting, options, ends_early, columns)
    if accuracy is not None or tol is not None:
        raise ValueError(
            f"{'tol' if accuracy is None else 'accuracy'}: the fixed form cannot prove it; leave out "
            f"{', '.join(SELECT_FIXED[:-1])} and {SELECT_FIXED[-1]}, which select that form"
        )
    code = FixedSigns(
        *choose_solver(seen, *fixed),
        relaxation=FIXED_RELAXATION if relaxation is None else check_fraction(relaxation, "relaxation"),
        participants=check_participants(participants, "participants"),
        bits_per_step=check_rate(rate, x0.size, length),
    )
    limit_participants(code.participants, count)
    if steps is None and controls.budget.limit == math.inf:
        length = FIXED_ROUNDS
    elif steps is None:
        length = NEVER
        refuse_long_run(expect_cost(controls.budget, code.bits_per_step * (code.participants or count)))
    with silence_findings():
        run = run_on_server(
            admm_adaptive.label, code, prepare_own_code(seen, length, x0, seed, controls, link), np.empty(0)
        )
    return finish_run(run, None, stepsize=float(1 / code.scales[0]["rho"]))


def prescribe_adaptive(constants: Constants) -> Prescribed:
    """The default of a fixed step size, so that a comparison can tune multiples of it."""
    chosen = choose_parameters(constants, {"stepsize": THEORY}, ONE_BIT_FACTOR)
    return {"stepsize": chosen["stepsize"], "theorem": "default of admm_adaptive"}


admm_adaptive.prescribe = prescribe_adaptive

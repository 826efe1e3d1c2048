"""`dqlab.run`, the entry point for every method, the library's or a user's."""

from __future__ import annotations

import inspect
import math
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, overload

import numpy as np

from ..._jit._generic import given_name
from ..._jit.edits.check import call_checked
from ..._support import _checks
from ..._support._guesses.calls import explain_errors, refuse_kind
from ..._support._guesses.spellings import respell_keywords
from ..._support.deferred import read_signature
from ...networks import Mixing
from ...problems.one_worker import ensure_workers
from ...problems.regularised import WithL1, regularise
from ...protocols import Method, Problem, Quantizer
from ...quantizers._interface.unsized import Unsized, bind_dim
from ...quantizers.verbs import encode
from ..hypotheses import warn_of_violations
from ..names import find_method, resolve_method
from ..penalties import require_proximal
from .assumptions import report_finding
from .budget import Budget, check_budget
from .decentralised_run import DecentralisedRun
from .histories import PROBLEM
from .limits import check_steps
from .method import first, step
from .metrics import check_metrics
from .options.arguments import Options
from .options.class_runs import run_class
from .options.completion import Call, complete_call, count_coordinates, list_keywords
from .options.controls import Controls, read_record
from .options.function_runs import Function, is_shipped, run_function
from .options.horizons import Result, list_costs
from .options.per_step import count_scheduled, split_schedule
from .options.preparation import draw_start
from .options.required import require_options
from .run import Run, bind_quantizers, check_dimension
from .shortfall import find_shortfall
from .traits import read_traits
from .transport.exact import DOUBLE, check_exact_bits

USUAL_STEPS = 200
MOST_STEPS_FOR_TOL = 10_000
Quantizers = Quantizer | Sequence[Quantizer] | None

if TYPE_CHECKING:

    class _FinishedRun(Run):
        """A `Run` as `run` returns it, so that editors do not ask for a test against None before every use."""

        final: np.ndarray
        ledger: np.ndarray
        # These exist if the options ask for them, which no signature can say.
        iterates: np.ndarray
        metrics: np.ndarray
        slope: np.ndarray

    class _AnyRun(_FinishedRun, Any):
        """A run of any class: editors complete the attributes of `Run`, and accept those of the others."""

    class _FinishedDecentralisedRun(DecentralisedRun):
        """The counterpart of `_FinishedRun` on a graph."""

        ledger: np.ndarray
        metrics: np.ndarray
        models: np.ndarray


@overload
def run(
    method: Method | type[tuple],
    problem: Problem,
    quantizer: Quantizers = None,
    *,
    mixing: None = None,
    steps: int | None = None,
    budget_bits: float | Budget | None = None,
    seed: int = 0,
    **options: object,
) -> _FinishedRun: ...
@overload
def run(  # type: ignore[overload-overlap]  # `mixing` also fits the options of the next form
    method: Method | type[tuple] | Function | str,
    problem: Problem | np.ndarray,
    quantizer: Quantizers = None,
    *,
    mixing: Mixing,
    steps: int | None = None,
    budget_bits: float | Budget | None = None,
    seed: int = 0,
    **options: object,
) -> _FinishedDecentralisedRun: ...
# The class of the result depends on the value of a name, and the papers' functions are not annotated.
@overload
def run(
    method: Function | str,
    problem: Problem | np.ndarray,
    quantizer: Quantizers = None,
    *,
    steps: int | None = None,
    budget_bits: float | Budget | None = None,
    seed: int = 0,
    **options: object,
) -> _AnyRun: ...
@explain_errors
def run(
    method: Method | type[tuple] | Function | str,
    problem: Problem | np.ndarray,
    quantizer: Quantizer | Sequence[Quantizer] | None = None,
    *,
    steps: int | None = None,
    budget_bits: float | Budget | None = None,
    seed: int = 0,
    **options: object,
) -> Result:
    """Run a method on a problem, over a quantizer.

    Parameters
    ----------
    method : method, function or str
        An instance of a class with `dqlab.method`, a function of `dqlab.algorithms`, or the name of any method of the
        library, such as ``"dq_gd"`` or ``"EF21"``. A class or its name takes its fields from `options`.
        The papers' names work too, such as ``"DQ-GD"`` and ``"QuanTimed-DSGD"``. ``"QCMD"`` and ``"QRDA"`` are
        ``cmd_adagrad`` and ``rda_adagrad`` with the quantizer in both directions, unless ``downlink`` is given.
        ``"SimQ"``, ``"SimQ+"`` and ``"RATQ"`` are ``psgd`` with that quantizer, by default one that fits the oracle.
    problem : problem
        What is minimised. Where several workers hold it, each may send a message in every step. A problem without
        workers counts as one worker; a graph needs two or more. An l1 penalty needs a method with a proximal step.
        For the methods of Part II, one worker per step, drawn at random, sends its gradient; the weights stay in a ball
        whose ``radius`` is twice the minimiser's length unless given. Without a minimiser it is |grad f(0)| / mu, or else
        30 |grad f(0)| / L, which is a guess.
    quantizer : quantizer, or a sequence of them, optional
        What messages pass through: one for all workers, or one each. Exact numbers unless given.
    steps : int, optional
        T, from 1 to 10**8. Without this and a budget it is 200, or 10,000 with ``tol``, but `admm_adaptive` ends when
        it has converged. With both, the run ends at whichever comes first.
    budget_bits : float, optional
        How many bits all workers together may send; the run ends at the last step that fits. A function whose
        parameters depend on the number of steps may be run two or three times to find that step.
    seed : int
        Encoders, samples and shared keys draw from streams of their own: runs with one seed are paired.
    **options
        For every method:

        - ``bits``: in place of a quantizer, the bits per coordinate of the method's own kind of quantizer, without its
          scale or mask. QCMD and QRDA then send three levels, with error feedback;
        - ``graph``, for a method on a graph: a NetworkX graph such as `dqlab.networks.ring`, which gets Metropolis weights; complete unless given;
        - ``l1``: short for running on ``dqlab.problems.regularise(problem, l1)``, which spares an intercept;
        - ``stepsize``: a number, ``"theory"`` for `dqlab.algorithms.prescribe`, or a schedule, as an array with an entry
          per step or a function of t, which starts at 0. It may contain 0, unless the method divides by it. Of the papers' methods that are not classes, only ``"gd"`` and ``"dq_gd"`` take a schedule.
          For a class of your own, give it
          here, beside an instance: its fields reach ``step`` as they are;
        - ``record``: what, of ``"loss"``, ``"iterates"`` and ``"slope"`` (the squared gradient norm), beside the distances;
          when, as n for every n-th step or a list of steps; or both, as in ``("loss", "slope", 10)``. The start and the end
          are always recorded;
        - ``metrics``: functions of the iterate by name, evaluated at the recorded steps; see ``run.metrics[name]``. A
          class with a server then computes its loss only if ``record`` names it;
        - ``tol``: end once the gradient at ``run.model`` is at most this fraction of its length at the start; with an l1
          penalty, the shortest subgradient. ``run.converged`` says whether it is. The simulation tests that at recorded
          steps, about 2 % apart or more, and charges nothing for it. Only `admm_adaptive` has a test of its own, and pays;
        - ``exact_bits``, 64 or 32: the width to which float64 values without a quantizer are rounded, and at which they
          are charged.

        A function takes its other arguments here; one that draws samples also takes ``batch``. For a class with
        `dqlab.method`:

        - ``x0``, the starting point, 0 unless given; ``"random"`` for a network's own initialisation, which is the
          default with `dqlab.problems.from_module`;
        - ``batch``, a number of samples: `dqlab.problems.worker_gradient` then returns the gradient of a fresh minibatch,
          drawn with replacement. ``"full"``, the default, is the exact gradient;
        - ``ranges``, r_t for every step, shape (steps,) or (steps, workers): a quantizer of the unit ball covers a ball of this radius.
          Or a rule of `dqlab.algorithms.dq_gd`, with its ``D``: ``"theory"``, or a function such as `dqlab.algorithms.own_norm_ranges`;
        - ``link``, a `dqlab.clock.Link` or `dqlab.clock.Clock` for the seconds that a step takes;
        - ``downlink``, the quantizer of `dqlab.broadcast`;
        - ``mixing``, a `dqlab.networks.Mixing`: workers are nodes of a graph, with a row of the iterate each (see
          `dqlab.exchange`). The result is a `dqlab.algorithms.DecentralisedRun`, and ``link`` a `dqlab.clock.PeerLink`;
        - ``work`` and ``speeds``, with ``mixing``, as for `dqlab.algorithms.quantimed_dsgd`: a node's gradient then comes
          from its batch of that step, and takes its time. A node may take at most one gradient per step.

    Returns
    -------
    Run
        Or what the function returns. Options that were left out and have a default, such as the step size, are in its
        ``chosen``, and are printed with it. ``lr``, ``learning_rate``, ``batch_size`` and ``network`` are accepted too.

    Raises
    ------
    TypeError, ValueError
        For arguments of the wrong kind, shape or range, for a quantizer that the method cannot use or whose
        codes do not fit what it declares, and for a budget that does not pay for one step. Missing arguments are named
        together.

    Warns
    -----
    UserWarning
        Where vectors left the quantizer's domain and were clipped, where ``"theory"`` is used outside the hypotheses of
        its theorem, and where a run of the default length misses ``tol`` or ends far from a known minimum.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8)
    >>> run = dq.run("DQ-GD", problem, bits=4, budget_bits=1000)
    >>> run.steps, int(run.bits[-1]), run.chosen
    (31, 992, {'quantizer': 'UniformScalar(levels=16, dim=8)'})
    """
    if isinstance(quantizer, dict):
        raise TypeError(f"quantizer: got the options {quantizer}; in a comparison write (method, None, options)")
    if "multiplier" in options and isinstance(method, str):
        raise TypeError(
            "multiplier: is for compare and experiment files; here multiply what algorithms.prescribe gives"
        )
    if encode.has(problem):
        raise refuse_kind(
            f"problem: got the quantizer {given_name(type(problem))}; the order is run(method, problem, quantizer)"
        )
    if not isinstance(problem, np.ndarray):
        check_dimension(problem)
    chosen: Any = find_method(method) if isinstance(method, str) else method
    has_default_length = steps is None and budget_bits is None and not read_traits(chosen).chooses_length
    if steps is not None:
        steps = check_steps(steps)
    elif has_default_length:
        has_tol = options.get("tol") is not None and "tol" not in getattr(chosen, "_fields", ())
        steps = MOST_STEPS_FOR_TOL if has_tol else USUAL_STEPS
    budget = check_budget(budget_bits, steps)
    check_exact_bits(options.get("exact_bits", DOUBLE))
    title = method if isinstance(method, str) else getattr(chosen, "__name__", given_name(type(chosen)))
    dim = count_coordinates(problem)
    quantizer = bind_dim(quantizer, dim)
    options = bind_quantizers(respell_keywords(options, list_keywords(chosen)), dim)
    if isinstance(chosen, tuple) and Unsized in map(type, chosen):
        chosen = tuple.__new__(type(chosen), bind_dim(list(chosen), dim))
    chosen, options, schedule = split_schedule(chosen, options, steps, getattr(problem, "dim", 0))
    call, objective = prepare_call(chosen, title, problem, quantizer, options, seed)
    problem, quantizer, options, _ = call
    warn_of_violations(chosen, objective or problem, options)
    chosen, options = resolve_method(chosen, problem, quantizer, options)
    options |= schedule
    if is_shipped(chosen):
        require_options(chosen, title, problem, quantizer, options)
    controls, options = split_controls(chosen, options, budget)
    controls = controls._replace(objective=objective, chose_quantizer="quantizer" in call.chosen)
    most = steps
    if budget.limit < math.inf and (scheduled := count_scheduled(options)):
        most = min(scheduled, steps or scheduled)
    if inspect.isfunction(chosen):
        finished = run_function(chosen, problem, quantizer, most, seed, controls, options)
    elif first.has(chosen) and step.has(chosen):
        finished = call_checked(run_class, (chosen, problem, quantizer, most, seed, controls, options), {})
    else:
        raise TypeError(f"method: expected an instance of a class with @dqlab.method, or a function, got {chosen!r}")
    if most != steps and finished.steps == most:
        warn_of_short_schedule(finished, budget)
    is_own_function = inspect.isfunction(chosen) and not is_shipped(chosen)  # it may minimise anything
    if has_default_length and not is_own_function and finished._finding is None:
        vars(finished)["_finding"] = find_shortfall(finished, vars(finished).get(PROBLEM, problem), options.get("x0"))
        report_finding(finished._finding)
    if call.chosen:
        vars(finished)["chosen"] = call.chosen
    return finished


def prepare_call(
    method: object, title: str, problem: Any, quantizer: object, options: Options, seed: int
) -> tuple[Call, WithL1 | None]:
    """The complete call on the problem's smooth part, and the objective with its l1 penalty, if it has one."""
    if inspect.isfunction(method) and not is_shipped(method):  # a user's function reads its options itself
        return Call(problem, quantizer, draw_start(problem, options, seed), {}), None
    if "l1" in options and "l1" not in getattr(method, "_fields", ()):
        require_proximal(method, title)
        problem = regularise(problem, options.pop("l1"))
    objective = None
    if isinstance(problem, WithL1):
        require_proximal(method, title)
        objective, problem = problem, problem.smooth
    options = draw_start(problem, options, seed)
    problem = ensure_workers(problem) if read_traits(method).setting == "sparse" else problem
    return complete_call(method, title, problem, quantizer, options, objective), objective


def split_controls(method: object, options: Options, budget: Budget) -> tuple[Controls, Options]:
    """The options that the engine reads for every method, and the others. A user's function gets them all."""
    if inspect.isfunction(method) and not is_shipped(method):
        return Controls(budget=budget), options
    others = dict(options)
    metrics = check_metrics(others.pop("metrics", {}))
    default = () if metrics else ("loss",)
    controls = read_record(others.pop("record", Controls(default)), default)
    controls = controls._replace(metrics=controls.metrics + metrics)
    has_own_test = inspect.isfunction(method) and "tol" in read_signature(method).parameters
    if not has_own_test and (tol := others.pop("tol", None)) is not None:
        controls = controls._replace(tol=_checks.positive(tol, "tol"))
    return controls._replace(budget=budget, exact_bits=int(others.pop("exact_bits", DOUBLE))), others


def warn_of_short_schedule(finished: Result, budget: Budget) -> None:
    spent = list_costs(finished, budget)[-1]
    if spent + spent / finished.steps <= budget.limit:
        _checks.warn(
            f"budget_bits: ranges or stepsize has entries for {finished.steps} steps only, so the run ends after "
            f"spending {spent:g} of {budget.limit:g}"
        )

"""`dqlab.compare` ranks methods at the same budget; `dqlab.distortion` measures quantizers' error against bits.

A comparison is a `dqlab.lab.sweep` of paired trials: all entries see the same problems and random streams. Tuning uses
other trials than those that are reported, and every cost is read from the ledger of a run.

Tuning and ranking follow these rules:

- Errors and the accuracy are relative to one value for all entries of a trial, the largest initial one (`references`).
- Runs that refute f*, the minimiser or the direction of a metric stop the comparison, also in tuning (`refutations`).
- Differences of rounding are ties. Tuning extends a grid of step sizes, and reports values that stay at an edge.
- A diverged run wins nothing. Tuning and ranking read the kind of a run's finding as well as its metric, because the
  mean of diverging nodes can be the minimiser.
- Tuning prefers the candidate with the fewest failed trials, and then the best mean. A trial that raises
  ``MemoryError`` is repeated alone, and fails only if it does so again.
- A trial is lost if it never started or its worker died. Its candidate may be the best, so tuning stops with an error.
- With ``links``, a short tuning run can reach the accuracy before it diverges, so each choice is confirmed over the
  whole budget.

Files
-----
- Read: ``request`` and ``experiment_files``, with ``keys``; ``entries`` turns names into methods and problems, ``variants``
  multiplies them, and ``preprocessing`` and ``scaling`` prepare rows of data.
- Tune and race: ``_race``, or ``timed`` with links; ``_scores`` judges the runs, and ``stored`` and ``choices`` keep them.
- Report: ``result``, with ``_table``, ``latex`` and ``chart``; ``_export`` writes the files that repeat it.
- `dqlab.distortion`: ``bench``.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Sequence
from typing import Any, Unpack

import numpy as np

from .._support._guesses.calls import explain_errors
from ..lab import TrialStream, sweep
from ..lab.findings import collect_findings
from ..lab.results import Sweep
from ..lab.series import open_series
from ..lab.store.cache import Stage
from ..lab.threads import draws_problem
from . import choices, stored, timed, variants
from ._race import tuning
from ._race.arrival_search import ArrivalSearch
from ._race.trials import Others, draw_problem, run_entry, summarise_outcome, warn_of_findings
from ._race.user_metric import UserMetric, name_metrics
from ._scores import metrics, refutations
from ._scores.minimum import Minima
from ._scores.references import share_reference
from .bench import distortion
from .bench.result import Distortion
from .bench.samples import make_gradient, make_vector
from .entries import Entry, arguments
from .entries.arguments import (
    Entries,
    Links,
    MetricLike,
    ProblemSource,
    Quantizers,
    SeveralMetrics,
    SweepOptions,
    Table,
)
from .request import ACCURACY, Request, Rules, build_problem, read_request
from .result import Comparison

__all__ = ["Comparison", "Distortion", "compare", "distortion", "make_gradient", "make_vector"]
__dir__ = __all__.copy  # what tab completion offers


@explain_errors
def compare(
    methods: Entries,
    problem: ProblemSource | Table,
    budget: float | None = None,
    *,
    steps: int | None = None,
    bits: float | None = None,
    quantizer: Quantizers = None,
    graph: object = None,
    unit: str = "bits",
    downlink_weight: float | None = None,
    metric: MetricLike | SeveralMetrics | None = None,
    higher_is_better: bool | None = None,
    target: float | None = None,
    accuracy: float = ACCURACY,
    stepsizes: Sequence[float] | np.ndarray | None = None,
    extend: bool = True,
    trials: int = 10,
    seed: int = 0,
    options: Table | None = None,
    links: Links | None = None,
    stay: float | None = None,
    mixed_penalties: bool = False,
    tune_by_arrival: bool = False,
    **how: Unpack[SweepOptions],
) -> Comparison:
    """Run methods on the same problems with the same budget, and rank them by one metric.

    Parameters
    ----------
    methods : dict or sequence
        Each is a method as `dqlab.run` takes it, or ``(method, quantizer)``, or ``(method, quantizer, options)``; or a
        dict as in an experiment file, such as ``{"method": "dq_gd", "quantizer": {"kind": "TopK", "k": 5}}``. Pass
        them in a dict to name them. Beside ``stepsize="theory"``, the option ``multiplier`` scales the theoretical
        step size; a list of multipliers is tuned. The option ``tune`` lists values of other options to choose from in
        the tuning trials, such as ``{"momentum": [0.5, 0.9], "quantizer": [coarse, fine]}``; an entry that is a dict
        also takes dotted keys, such as ``"quantizer.bits"``.
    problem : problem, function of a stream, or dict
        One problem for all trials; or a function that draws one, such as
        ``lambda stream: dq.problems.random_spectrum(10.0, stream("problem"), n=50)``; or one by name, such as
        ``{"kind": "random_spectrum", "kappa": 10.0, "n": 50}`` or ``{"kind": "LeastSquares", "data": "diabetes"}``.
        While a function draws, ``np.random``, ``random`` and PyTorch's generator are seeded from the stream. One that
        gives two different problems for one stream is refused.
    budget : float
        What every method may spend.
    steps : int, optional
        Alone, a budget of so many steps. Beside a budget, the most steps of any run.
    bits : float, optional
        Bits per coordinate. Every entry that has a choice and names no quantizer gets its own kind, as in `dqlab.run`.
        The printed result shows what was chosen, and the bits that were really sent.
    quantizer : quantizer, or a sequence of them, optional
        For the entries that take a quantizer and name none. The others, such as ``"GD"``, stay as they are.
    graph : networkx.Graph, optional
        For the methods on a graph that name none; complete by default.
    unit : {"bits", "bits per worker", "total bits per worker", "rounds", "steps", "gradients", "samples", "epochs", "seconds"}
        The unit of the budget. Bits are those that all workers send; the total adds the downlink; gradients are those
        of one worker, so local steps count; samples are those of all workers, and an epoch is as many as they hold;
        seconds need a `link` among a method's options.
    downlink_weight : float, optional
        The total is a worker's uplink plus this multiple of the broadcast; 1 by default.
    metric : {"distance", "gap", "loss", "gradient_norm", "test_accuracy", "zeros"}, function, list or dict, optional
        The distance to the minimiser; f - f*; f; or the squared norm of the gradient. If the problem knows neither f*
        nor its minimiser, "gap" computes f* by L-BFGS, from the entries' ``x0``. With an l1 penalty, the loss includes
        it, and the gap and the distance refer to the penalised minimum, which is computed. The default is the gap for
        stochastic oracles and with a penalty (the loss if f is declared nonconvex), the distance if the minimiser is known,
        and otherwise the gap if f* is known, or else the loss. The result's ``metric`` says which.
        For an oracle without a certified minimum, the loss replaces the gap.
        "test_accuracy" is that of a linear classifier on the ``holdout`` of a problem given as a dict.
        "zeros" is the fraction of weights that are exactly 0. For both, higher is better.
        A function of the iterate, such as an accuracy, is evaluated at every step if it has a `target`; otherwise at
        the first 100 steps, and then at steps 2 % apart. The option ``record`` overrides both.
        Of several metrics, the first tunes and ranks. The others are evaluated in the reported trials only, and are
        columns of the table; ``figure(metric=name)`` draws one. A dict names your functions.
        Tuning never sees "test_accuracy" or the rows of an estimator's ``as_metric``: if such a metric is first, it
        ranks, and the training loss tunes.
    higher_is_better : bool, optional
        The direction of such a function. Without it lower is better, unless the function rises in all runs whose
        training loss falls: that is an error.
    target : float, optional
        A value of such a function, which takes the place of `accuracy`.
    accuracy : float
        A fraction of the metric's initial value: `Comparison.arrivals` gives the costs of reaching it. If entries
        start at different points, it is a fraction of the largest initial value.
    stepsizes : sequence of float, optional
        Every method tries them in three separate trials, and then runs with its best one: of those that never
        diverged, the one that raised an error in the fewest trials, and then the one with the best mean. Entries with
        ``stepsize="theory"``, a schedule or step sizes in ``tune``, and methods whose step size is absent or adapts, are
        left as they are. By default, nothing is tuned unless an entry's method requires a step size. Then every entry that leaves
        its step size out tries its default, and a grid around 1 / L; without L, around a curvature measured at the start.
        Step sizes that adapt (``"admm_adaptive"``), or on which planned ranges depend (``"dq_gd"``), are marked as untuned.
    extend : bool
        Whether to extend `stepsizes` or a list of multipliers, by up to eight values per edge, while the best, or a
        value that ties with it, is at that edge. A single value, and lists in ``tune``, are not extended.
    trials : int
        The number of trials, at most 10,000,000 for all methods together. In a trial all methods see the same problem
        and the same random draws.
    seed : int
    options : dict, optional
        Options of every entry that does not set them itself, such as ``{"batch": 32, "exact_bits": 32, "record": 10}``.
        ``x0`` may be a function of the trial's stream, such as ``lambda stream: stream("start").normal(size=50)``. All
        methods of a trial then share the start that it draws, and the tuning trials draw their own.
    links : dict, optional
        `dqlab.clock.Link` or `dqlab.clock.Clock` by name. Entries are then tuned and ranked by their time to the
        accuracy on each, see `Comparison.standings`; the budget, in steps or gradients, only ends the runs. The search
        starts from `stepsizes`, goes beyond them if need be, and ends at a resolution of 2**(1/4). The metric must
        start above 0 and never be negative: for a loss that does not, choose "gap".
    stay : float, optional
        A run arrives at step T only if it keeps the accuracy up to step ``stay * T``, within the budget, and does not
        lose it in the next four steps. Only T steps are charged, and with 1 the first crossing counts.
        By default the factor is 1.25, and a run that ends sooner, still accurate, has arrived too; the tables mark it as
        ``unconfirmed``. A method that ends its run because it has converged keeps the accuracy. A run that diverges, or
        ends worse than it began, has not arrived.
    mixed_penalties : bool
        Whether entries may have different l1 penalties. Each is tuned on its own loss, and the table ranks nothing.
    tune_by_arrival : bool
        Whether tuning and the table rank by the cost of reaching `accuracy` or `target`, and only then by the
        final value.
        A run that ends above `accuracy` has not arrived. Use it if runs end at rounding error, where noise would
        choose. With `links`, tuning always ranks by arrival. With ``unit="steps"`` and the library's metrics, step sizes
        that can no longer win are stopped early, for classes and for functions with a one-bit code.
    **how
        store, backend, jobs, progress, changed: as for `dqlab.lab.sweep`. A store also holds the tuning trials. After
        any edit the result is that of a fresh run, and only the trials that the edit affects are computed.
        By default your own functions and classes run one call at a time, so they may share a PyTorch model;
        ``backend="loky"`` runs them in parallel processes.

    Returns
    -------
    Comparison

    Raises
    ------
    TypeError, ValueError
        For arguments of the wrong kind or range, also those of an entry; for unequal batches if the unit would charge
        their gradients alike; for a metric that the problem or one of the methods does not have,
        if f* cannot be computed, if a run refutes the f* or the minimiser that the metric needs, for entries with
        different penalties, and with `links` for a metric that is negative or starts at 0.
    RuntimeError
        If a tuning trial is lost: it never started, or its worker died. A `store` keeps the finished trials.

    Warns
    -----
    UserWarning
        If the default metric is not the distance because the minimiser is unknown, if a tuned value stays at an
        edge of its grid (the result's ``edges`` says which), and if all step sizes of an entry gave the same result.

    Examples
    --------
    >>> import dqlab as dq
    >>> def problem(stream):
    ...     return dq.problems.random_spectrum(10.0, stream("problem"), n=10)
    >>> race = {"10 bits": ("DQ-GD", None, {"bits": 10}), "4 bits": ("DQ-GD", None, {"bits": 4})}
    >>> dq.compare(race, problem, budget=4000, trials=5).table().index.tolist()
    ['4 bits', '10 bits']

    Logistic regression over 20 workers, by f - f*, with a theoretical and a tuned step size:

    >>> X = dq.stream(0, "rows").standard_normal((205, 10))
    >>> logistic = dq.problems.DecentralisedLogistic.from_data(X, 2.0 * (X[:, 0] > X[:, 1]) - 1, 20, strength=0.01)
    >>> top = dq.quantizers.TopK(k=1, dim=10)
    >>> methods = {
    ...     "theory": ("EF21", top, {"stepsize": "theory"}),
    ...     "tuned": ("EF21", top, {"stepsize": "theory", "multiplier": [1, 4, 16]}),
    ... }
    >>> compared = dq.compare(methods, logistic, budget=100_000, metric="gap", trials=1)
    >>> compared.metric, compared.table().index.tolist(), compared.edges
    ('gap', ['tuned', 'theory'], {})

    Every link gets its own number of local steps:

    >>> digits = {"kind": "softmax_regression", "data": "small_digits", "normalise": True, "strength": 0.03}
    >>> digits |= {"subsample": 80, "workers": 4, "deal": "shuffled"}
    >>> methods = {"local": ("LocalSGD", None, {"tune": {"local_steps": [1, 4]}})}
    >>> links = {"fast": dq.clock.Link(compute=1.0), "slow": dq.clock.Link(up=1.0, compute=1.0)}
    >>> rules = {"unit": "gradients", "metric": "gap", "accuracy": 0.03, "stepsizes": [1], "trials": 2}
    >>> timed = dq.compare(methods, digits, 128, links=links, **rules)
    >>> [settings.split(",")[0] for settings in timed.standings()["settings"]]
    ['local_steps=1', 'local_steps=4']
    >>> timed.standings()["edge"].tolist()  # a warning says so too: on the slow link, try more local steps
    ['', 'local_steps']
    """
    arguments.check_order(methods, problem)
    arguments.check_sweep_options(how, compare)
    if steps is not None and budget is not None:
        methods = variants.add_options(methods, {"steps": steps})
    else:
        budget, unit = arguments.read_budget(budget, steps, unit)
    methods = variants.add_graph(variants.add_bits(methods, bits, quantizer), graph)
    rules = Rules(
        budget, unit, downlink_weight, metric, higher_is_better, target, accuracy, stepsizes, extend, trials, seed,
        links, stay, mixed_penalties, tune_by_arrival,
    )  # fmt: skip
    request = read_request(methods, problem, quantizer, options, rules)
    with stored.open_store(how, request.example) as how, open_series() as series:
        series.begin_stage("tuning")
        chosen = tune_entries(request, how)
        series.begin_stage("trials")
        result = race_entries(request, chosen, how)
    return report_trials(request, chosen, result)


def tune_entries(request: Request, how: SweepOptions) -> dict[str, Any]:
    """The entries with their best values, and what was chosen, as fields of a `Comparison`."""
    rules = request.rules
    entries, given, listed, stepsizes, fixed, defaults = request.lineup
    if request.clocks:
        timed_search = timed.StepSearch(entries, request.tuning, stepsizes, rules.seed, fixed=fixed, **how)
        plan = timed.tune_for_links(listed, timed_search, request.clocks, request.example())
        return plan._asdict() | {"stepsizes": {}, "links": request.clocks}
    searcher = ArrivalSearch if rules.tune_by_arrival else tuning.Search
    search = searcher(
        race, entries, request.tuning, rules.seed, stepsizes=stepsizes, extend=rules.extend, fixed=fixed,
        defaults=defaults, **how,
    )  # fmt: skip
    tuned, best_variants = tuning.tune_for_budget(listed, search)
    chosen = tuned._asdict() | {"specs": variants.list_specs(given)}
    if listed:
        chosen = variants.keep_chosen(chosen, listed, best_variants)
    chosen["settings"] = choices.complete_settings(chosen)
    return chosen | {flag: bool(getattr(rules, flag)) for flag in choices.FLAGS}


def race_entries(request: Request, chosen: Table, how: SweepOptions) -> Sweep:
    """Run the reported trials of the `chosen` entries; their metadata have the choices."""
    rules = request.rules
    notes = choices.note_choices(chosen)
    store = how.get("store")
    options = {**how, "store": None if store is None else Stage(store, notes=notes)}
    trial = timed.run_to_accuracy if request.clocks else race
    with collect_findings():  # they are reported by entry, in place of the sweep's summary
        result = sweep(trial, request.reported | {"method": chosen["entries"]}, rules.trials, rules.seed, **options)
    return dataclasses.replace(result, meta=result.meta | notes)


def report_trials(request: Request, chosen: dict[str, Any], result: Sweep) -> Comparison:
    """Refuse trials that have refuted their own ranking, and warn of what else they have found."""
    rules = request.rules
    refutations.refuse_refuted(result.frame, bool(request.clocks or rules.tune_by_arrival))
    refutations.check_direction(result.frame)
    warn_of_findings(result)
    if request.clocks:  # a trial has counted its own arrival, so starts that it did not know are refused
        timed.check_arrivals(result.frame)
        timed.check_gradients(result.frame, request.clocks.values())
    else:
        result = dataclasses.replace(result, frame=share_reference(result.frame))
    return Comparison(
        result,
        problem=request.problem.given,
        budget=rules.budget,
        unit=rules.unit,
        accuracy=rules.accuracy,
        seed=rules.seed,
        metric=metrics.read_metric(result.frame) or request.metric or None,
        downlink_weight=rules.downlink_weight,
        stay=rules.stay,
        _functions={name: one for name, one in name_metrics(rules.metric).items() if callable(one)},
        _rows=request.problem.rows,
        _parameters=request.reported,
        **chosen,
    )


def problem_of(problem: Any, seed: int = 0) -> Any:
    """A problem, or a function that draws one; a dict is turned into what it describes."""
    return build_problem(problem, seed).source


@draws_problem
def race(
    stream: TrialStream,
    method: Entry,
    problem: ProblemSource,
    budget: float,
    unit: str,
    accuracy: float,
    metric: str | UserMetric | None = None,
    minima: Minima | None = None,
    downlink_weight: float | None = None,
    others: Others = (),
    starters: tuple[Entry, ...] = (),
    stay: float | None = None,
) -> dict[str, object]:
    """Run one method in one trial: its cost and its metric at each step."""
    drawn = draw_problem(problem, stream)
    outcome = run_entry(stream, method, drawn, budget, unit, metric, minima, downlink_weight, others, starters)
    outputs = summarise_outcome(outcome.review_end(accuracy), method, drawn, accuracy, stay)
    if metric is None:  # a parameter is in the frame already
        outputs["metric"] = outcome.metric
    return outputs

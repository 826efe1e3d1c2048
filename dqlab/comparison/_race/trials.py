"""Run one entry of a comparison for its budget."""

from __future__ import annotations

import contextlib
import itertools
import math
from collections.abc import Iterable, Mapping
from typing import NamedTuple

import numpy as np

from ..._support import _checks
from ...algorithms._engine.assumptions import silence_findings
from ...algorithms._engine.budget import ROUNDING
from ...algorithms._engine.entry_point import run
from ...algorithms._engine.false_costs import find_false_cost
from ...algorithms._engine.options.arguments import count_workers
from ...algorithms._engine.options.controls import Controls, read_record
from ...algorithms._engine.options.function_runs import is_shipped
from ...algorithms._engine.options.horizons import Result
from ...algorithms._engine.options.per_step import count_scheduled
from ...algorithms._engine.recorded import write_choices
from ...lab import Sweep, TrialStream
from ...lab.findings import FINDINGS
from ...problems import value
from ...protocols import Problem
from ...protocols.findings import Finding
from .._scores import costs, metrics, placing, refutations, units
from .._scores.minimum import Minima
from ..entries import Entry, apply_multiplier, find_function, find_theorem, set_option, uses_theory
from ..entries.arguments import MetricLike, ProblemSource
from ..entries.starts import draw_start
from .user_metric import FinalMetric, UserMetric, read_own_history, space_records

Others = tuple[tuple[str, MetricLike], ...]  # the metrics that are only reported, with their names
LONGEST = 10**7  # steps over which a user's metric is spread if the length of the run is not known beforehand


class Outcome(NamedTuple):
    """A finished run, with its cost and its metric at the recorded steps within the budget."""

    run: Result
    metric: str | UserMetric
    cost: np.ndarray
    history: np.ndarray
    reference: float  # the largest initial value of any entry
    costs: costs.Costs
    others: Mapping[str, np.ndarray]  # the histories of further metrics
    finding: Finding | None
    is_cut: bool  # whether a limit of steps has ended the run, although the budget would have paid for more

    def mark_accurate(self, accuracy: float) -> np.ndarray:
        """At which records the run has the accuracy, or its metric's target; at none if it has diverged or relapsed."""
        shortfalls = self.list_shortfalls(accuracy)
        has_diverged = self.finding is not None and self.finding.kind == "diverged"
        return np.asarray((shortfalls <= 0) & (not has_diverged and not has_relapsed(shortfalls)))

    def list_shortfalls(self, accuracy: float) -> np.ndarray:
        """By how much every record misses the accuracy or the target."""
        if isinstance(self.metric, str):
            return self.history / (abs(self.reference) or 1.0) - accuracy
        if self.metric.target is None:
            return np.full(self.history.size, math.inf)
        return self.metric.list_shortfalls(self.history)

    def review_end(self, accuracy: float) -> Outcome:
        """The outcome, as diverged if it has relapsed. From a start within the accuracy, noise may be the cause."""
        shortfalls = self.list_shortfalls(accuracy)
        is_refuting = self.finding is not None and self.finding.kind in refutations.DECISIVE
        if is_refuting or shortfalls[0] <= 0 or not has_relapsed(shortfalls):
            return self
        text = "stepsize: the run reached the accuracy, but then ended worse than it began; try a smaller step size"
        return self._replace(finding=Finding("diverged", text))


def has_relapsed(shortfalls: np.ndarray) -> bool:
    """Whether a run has had the accuracy, and has ended without it and worse than it began."""
    return bool((shortfalls <= 0).any() and not shortfalls[-1] <= max(shortfalls[0], 0))


def draw_problem(problem: ProblemSource, stream: TrialStream) -> Problem:
    """The problem of a trial."""
    return problem(stream) if callable(problem) else problem


def run_entry(
    stream: TrialStream,
    method: Entry,
    problem: ProblemSource,
    budget: float,
    unit: str,
    metric: str | UserMetric | None,
    minima: Minima | None,
    downlink_weight: float | None = None,
    others: Others = (),
    starters: tuple[Entry, ...] = (),
    wants_loss: bool = False,
) -> Outcome:
    """Run an entry in the trial `stream`; the `starters` stand for all starts, if the entries do not share one."""
    drawn = draw_problem(problem, stream)
    chosen = metric or metrics.default_metric([method], drawn)
    entry = apply_multiplier(draw_start(method, stream), drawn)
    entry = set_option(entry, "seed", int(stream("run").integers(1 << 62)))

    most = dict(entry.options).get("steps")  # an upper limit, which a schedule that is a function needs
    if most is not None:
        most = _checks.integer(most, "steps", 1)

    solution = minima.find(drawn, stream) if minima else None
    minimum, minimiser = solution or (None, None)
    wants_loss = (wants_loss or is_undirected(chosen)) and value.has(drawn)
    needs_loss = wants_loss or minimiser is not None  # which may refute a direction or a minimiser
    replaced: dict[str, MetricLike] = {}
    if minimiser is not None:  # a run does not know the penalised one
        replaced["distance"] = lambda x: np.linalg.norm(x - minimiser)

    def run_until(steps: int | None, **limits: object) -> Result:
        return call_run(
            request_records(entry, chosen, steps, others, needs_loss, replaced), drawn, steps=steps, **limits
        )

    if unit == "steps":
        finished = run_until(int(min(budget, most or budget)))
    else:
        try:
            finished = run_until(most, budget_bits=units.build_budget(budget, unit, drawn, downlink_weight))
        except ValueError as error:
            if "bits" in unit or getattr(error, "argument", None) != "budget":
                raise
            finished = run_until(1)  # only its start counts; the short runs of a search must not fail for this
    cost = units.read_costs(finished, unit, drawn, downlink_weight)
    paid = max(int(np.searchsorted(cost, budget * ROUNDING, side="right")), 1)

    def read(name: str, one: MetricLike) -> np.ndarray:
        one = replaced.get(name, one)
        if callable(one):
            return read_own_history(finished, name, one)[:paid]
        return metrics.read_history(finished, one, drawn, minimum)[:paid]

    histories = {name: read(name, one) for name, one in others}
    history = read(*name_metric(chosen))
    times_gradients = bool(getattr(dict(entry.options).get("link"), "compute", 0))
    finding = find_false_cost(finished, unit, times_gradients) or refutations.review_run(
        finished, entry, drawn, (chosen, *dict(others).values()), solution
    )
    initials = [history[0]]
    for starter in starters:
        with contextlib.suppress(Exception):  # that entry's own trial reports it
            initials.append(run_entry(stream, starter, drawn, 1, "steps", chosen, minima).history[0])
    reference = float(np.nanmax(np.abs(initials)))
    limit = most or count_scheduled({"stepsize": getattr(entry.method, "stepsize", 0)} | dict(entry.options))
    is_cut = finished.steps == limit and not has_converged(finished) and 0 < cost[-1] / limit <= budget - cost[-1]
    spent = costs.count_costs(finished, count_workers(drawn), paid)
    return Outcome(finished, chosen, cost[:paid], history, reference, spent, histories, finding, bool(is_cut))


def has_converged(finished: Result) -> bool:
    """Whether a solver knows that it has finished. It then keeps its last iterate for ever, and at no cost."""
    return bool(getattr(finished, "converged", False))


def is_undirected(metric: str | UserMetric) -> bool:
    """Whether this is a user's metric without a stated direction, which the training loss then has to confirm."""
    return isinstance(metric, UserMetric) and metric.higher_is_better is None


def name_metric(metric: str | UserMetric) -> tuple[str, MetricLike]:
    return (metric, metric) if isinstance(metric, str) else (metric.name, metric.function)


def call_run(entry: Entry, problem: Problem, **limits: object) -> Result:
    """`dqlab.run` of an entry without a multiplier."""
    options = dict(entry.options)
    if "budget_bits" in options and "budget_bits" in limits:
        raise TypeError("budget_bits: the comparison has one budget for all entries; leave it out")
    options.update(limits)
    with silence_findings():  # `warn_of_findings` reports them, also from other processes and from a store
        return run(entry.method, problem, entry.quantizer, **options)


def request_records(
    entry: Entry,
    metric: str | UserMetric,
    steps: int | None,
    others: Others = (),
    needs_loss: bool = False,
    replaced: Mapping[str, MetricLike] = {},
) -> Entry:
    """The entry with the option that makes its run record these metrics, and nothing else; some may be `replaced`."""
    wanted = [(name, replaced.get(name, one)) for name, one in (name_metric(metric), *others)]
    if needs_loss:
        wanted.append(("loss", "loss"))
    function = find_function(entry)
    if function and not is_shipped(function):  # a user's function reads its options itself
        for _, one in wanted:
            entry = metrics.request_history(entry, "iterates" if callable(one) else one)
        return entry
    own = tuple((name, one) for name, one in wanted if callable(one))
    shipped = {one for _, one in wanted if not callable(one)}
    when = choose_steps(dict(entry.options).get("record", "loss"), metric, steps)
    if isinstance(when, np.ndarray) and steps is not None:
        when = when[when <= steps]
    controls = Controls((), when, metrics=own, measures=bool(shipped), diagnoses=False)
    controls = controls.request(loss=bool(shipped & {"loss", "gap"}), slope="gradient_norm" in shipped)
    return set_option(entry, "record", controls)


def choose_steps(record: object, metric: str | UserMetric, steps: int | None) -> int | np.ndarray | None:
    """When to record, as in `Controls`: what the entry's option `record` says, or else the same for every method."""
    asked = read_record(record).when
    names_only = isinstance(record, Iterable) and all(isinstance(part, str) for part in record)
    if isinstance(metric, FinalMetric):
        return np.zeros(1, np.int64)
    if not names_only:
        return asked
    if isinstance(metric, str):
        return 1
    return np.array(space_records(steps or LONGEST)) if metric.target is None else 1


def summarise_outcome(
    outcome: Outcome, entry: Entry, problem: Problem, accuracy: float, stay: float | None
) -> dict[str, object]:
    """The outputs that every trial has."""
    finished, metric, history, finding = outcome.run, outcome.metric, outcome.history, outcome.finding
    outputs = metrics.summarise_history(outcome.cost, history, outcome.reference)
    if isinstance(metric, UserMetric):
        outputs |= metric.summarise(history)
    if is_undirected(metric):
        with contextlib.suppress(ValueError):  # the problem has no loss, or a user's function has recorded none
            losses = metrics.read_history(finished, "loss", problem)
            outputs[refutations.FALL] = float(losses[0] - losses[history.size - 1])
            outputs[refutations.RISE] = float(history[-1] - history[0])
    outputs |= costs.note_arrival(
        outcome.cost, outcome.costs, outcome.mark_accurate(accuracy), stay, has_converged(finished)
    )
    if has_converged(finished):
        outputs[costs.CONVERGED] = True
    outputs |= {metrics.HISTORY + name: values for name, values in outcome.others.items()}
    outputs["up_per_worker"] = float(outcome.costs["uplink"][-1])
    outputs["down_per_worker"] = float(outcome.costs["downlink"][-1])
    outputs |= {"workers": count_workers(problem), placing.CUT: outcome.is_cut} | costs.write_knots(outcome.costs)
    outputs |= costs.note_false_costs(finished) | costs.note_rate(finished, problem, outcome.costs)
    if finding is not None:
        outputs |= {"warning": finding.text, metrics.KIND: finding.kind}
    if finding is not None and finding.kind in refutations.REFUTING["distance"]:
        outputs[refutations.ERROR] = refutations.measure_error(finished, problem, metric, history)
    if chosen := getattr(finished, "chosen", None):
        outputs["chosen"] = write_choices(chosen)
    theorem = find_theorem(entry, problem)
    if theorem is not None:
        outputs["theorem"] = theorem
    if theorem is not None or uses_theory(entry):
        stepsize = getattr(finished, "stepsize", math.nan)
        if np.ndim(stepsize) == 0:
            outputs["stepsize"] = float(stepsize)
    return outputs


def warn_of_findings(result: Sweep) -> None:
    """Warn once for each entry whose runs clipped harmfully, diverged, oscillated, got below f* or had too low a rate."""
    first_messages: dict[str, list[str]] = {}
    for cell in result.meta.get(FINDINGS, ()):
        first_messages.setdefault(cell["params"]["method"], cell["messages"])
    for message in dict.fromkeys(itertools.chain(*first_messages.values())):
        _checks.warn(message, is_in_result=True)
    if "warning" not in result.frame:
        return
    for name, rows in result.frame.dropna(subset="warning").groupby("method", sort=False):
        diverged = rows[metrics.mark_diverged(rows)]
        if not diverged.empty:  # this finding decides the entry's rank
            rows = diverged
        trials = f"{rows['trial'].nunique()} of {result.meta['trials']} trials"
        _checks.warn(f"{rows['warning'].iloc[0]} (the entry {name!r}, in {trials})", is_in_result=True)


def run_one_step(entry: Entry, problem: Problem) -> Result:
    """The first step of an entry."""
    entry = request_records(apply_multiplier(entry, problem), "distance", 1)
    return call_run(entry, problem, steps=1)

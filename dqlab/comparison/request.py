"""Read the arguments of `dqlab.compare`, and refuse before any run whatever would make the comparison unfair."""

from __future__ import annotations

import contextlib
import functools
import math
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

import numpy as np

from .._jit.overrides import refuse_ignored_in
from .._support import _checks
from ..algorithms._engine.limits import check_steps
from ..clock import Clock
from ..figures.confidence_bands import COSTS
from ..lab import TrialStream
from ..lab.global_generators import draw_seeded, preserve_states
from ..lab.grids import check_trials
from ..lab.user_code import UserCodeFinder
from ..problems import value
from ..protocols import Problem
from . import timed, variants
from ._race import lineup, model_metrics
from ._race.trials import Others
from ._race.user_metric import FinalMetric, UserMetric, build_metric, name_metrics
from ._scores import metrics, units
from ._scores.costs import check_stay
from ._scores.minimum import Minima
from ._scores.references import pick_starters
from .entries import Entry
from .entries.arguments import (
    BuiltProblem,
    Entries,
    Links,
    MetricFunction,
    MetricLike,
    ProblemSource,
    Quantizers,
    SeveralMetrics,
    Table,
)
from .entries.starts import check_starts, find_draw

ACCURACY = 1e-3
SAME_LOSS = 1e-5  # relative: a loss in float32, added up in another order, differs by less


class Rules(NamedTuple):
    """The arguments that say what a run may spend, and how it is scored, tuned and repeated."""

    budget: float
    unit: str
    downlink_weight: float | None
    metric: MetricLike | SeveralMetrics | None
    higher_is_better: bool | None
    target: float | None
    accuracy: float
    stepsizes: Sequence[float] | np.ndarray | None
    extend: bool
    trials: int
    seed: int
    links: Links | None
    stay: float | None
    mixed_penalties: bool
    tune_by_arrival: bool


class Request(NamedTuple):
    """A comparison that is ready to run."""

    rules: Rules
    problem: BuiltProblem
    example: Callable[[], Problem]  # returns the problem of the first trial
    lineup: lineup.Lineup
    clocks: dict[str, Clock] | None
    metric: str  # the name of the first; "" if every trial takes its default
    tuning: dict[str, object]  # the parameters of the tuning trials, apart from the method
    reported: dict[str, object]  # and those of the reported trials


def read_request(
    methods: Entries,
    problem: ProblemSource | Table | BuiltProblem,
    quantizer: Quantizers,
    options: Table | None,
    rules: Rules,
) -> Request:
    """Check the arguments, and build the entries and the parameters of their trials."""
    rules = _check_rules(rules)
    built = build_problem(problem, rules.seed)
    first_trial = TrialStream(rules.seed, 0)
    example = functools.cache(lambda: _draw_example(built.source, first_trial))
    name, own_metric, others = _read_metrics(rules, built, example)
    clocks = None if rules.links is None else timed.build_links(rules.links, rules.unit)

    methods = variants.add_quantizer(methods, quantizer)
    racing = lineup.build_lineup(methods, options, _check_stepsizes(rules.stepsizes), example, expand=bool(clocks))
    entries = racing.entries
    check_trials(rules.trials, len(entries))
    refuse_ignored_in(built.source, *entries.values())
    if _can_draw(example):
        _check_draws(built.source, entries, example(), rules)
    is_held_out = own_metric is not None and model_metrics.is_held_out(own_metric.function)
    if is_held_out and (clocks or rules.tune_by_arrival):
        model_metrics.refuse_tuning(entries, racing.listed, racing.stepsizes)

    tuning = {"problem": {"problem": built.source}, **_parametrise_rules(rules)}
    if own_metric is None and (starters := pick_starters(racing.list_runnable().values())):
        tuning["starters"] = {"all": starters}
    drawn_by = first_trial if callable(built.source) else None
    if own_metric is not None:
        tuning["metric"] = {name: own_metric}
    elif name or _can_draw(example):
        name, parameters = _select_metric(name, entries, example(), drawn_by, rules)
        tuning |= parameters
        if others.get(name) == name:  # the loss has replaced the gap
            del others[name]
    further = _parametrise_others(tuple(others.items()), entries, example, drawn_by, rules.seed, rules.mixed_penalties)
    reported = tuning | further
    if is_held_out and not clocks:
        tuning["metric"] = ["loss"]
    elif own_metric is not None and rules.target is None:
        tuning["metric"] = {name: FinalMetric(*own_metric)}

    if _can_draw(example):
        lineup.check_arguments(racing, first_trial, example(), rules.budget, rules.unit, rules.downlink_weight)
    lineup.check_batches(entries, rules.unit, list(clocks.values()) if clocks else [])
    return Request(rules, built, example, racing, clocks, name, tuning, reported)


def build_problem(problem: ProblemSource | Table | BuiltProblem, seed: int) -> BuiltProblem:
    if isinstance(problem, BuiltProblem):
        return problem
    if not isinstance(problem, Mapping):
        return BuiltProblem(problem, problem)
    from .entries import specs

    return specs.build_problem(problem, seed=seed)


def _check_rules(rules: Rules) -> Rules:
    _checks.choice(rules.unit, "unit", tuple(COSTS))
    for option in ("extend", "mixed_penalties", "tune_by_arrival"):
        if not isinstance(flag := getattr(rules, option), (bool, np.bool_)):
            raise TypeError(f"{option}: expected True or False, got {flag!r}")
    if rules.mixed_penalties and rules.links is not None:
        raise ValueError("mixed_penalties: links rank the entries, so they need one objective")
    weight = units.check_weight(rules.downlink_weight, rules.unit)
    if rules.unit == "steps":
        check_steps(max(int(_checks.positive(rules.budget, "budget")), 1), "budget")
    return rules._replace(downlink_weight=weight, trials=check_trials(rules.trials), stay=check_stay(rules.stay))


def _parametrise_rules(rules: Rules) -> dict[str, object]:
    given = {
        "budget": _checks.positive(rules.budget, "budget"),
        "unit": rules.unit,
        "accuracy": _checks.positive(rules.accuracy, "accuracy"),
        "downlink_weight": rules.downlink_weight,
        "stay": rules.stay,
    }
    return {name: [one] for name, one in given.items() if one is not None}


def _draw_example(source: ProblemSource, stream: TrialStream) -> Problem:
    return draw_seeded(source, stream) if callable(source) else source


def _check_draws(source: ProblemSource, entries: Mapping[str, Entry], example: Problem, rules: Rules) -> None:
    """Refuse functions of the stream that would not give all entries of a trial the same problem and start."""
    if callable(source) and UserCodeFinder().finds(source) and _draws_unpaired(source, example, rules.seed):
        raise ValueError(
            "problem: the function gave two different problems for one stream, so the methods would not share theirs; "
            'draw from the stream, as in rng = stream("problem"), and not from a generator of your own'
        )
    if any(map(find_draw, entries.values())):
        checked = 1 if callable(source) else rules.trials  # another trial's problem may have another dimension
        check_starts(entries, example, [TrialStream(rules.seed, trial) for trial in range(checked)])


def _draws_unpaired(source: ProblemSource, example: Problem, seed: int) -> bool:
    """Whether a second draw of the first problem has another loss. A loss that is random or undefined proves nothing."""
    stream = TrialStream(seed, 0)
    with contextlib.suppress(Exception), np.errstate(all="ignore"), preserve_states():
        x = stream("pairing").uniform(0, 1 / example.dim, example.dim)  # within most domains
        first = value(example, x)
        repeats = [value(example, x) for _ in range(3)]
        again = _draw_example(source, stream)
        if again.dim != example.dim:
            return True
        is_exact = math.isfinite(first) and all(loss == first for loss in repeats)
        return is_exact and not math.isclose(value(again, x), first, rel_tol=SAME_LOSS)
    return False


def _read_metrics(
    rules: Rules, problem: BuiltProblem, example: Callable[[], Problem]
) -> tuple[str, UserMetric | None, dict[str, MetricLike]]:
    """The name of the first metric, that metric if it is a function of the iterate, and the others by name."""
    others = name_metrics(rules.metric)
    of_model = model_metrics.build_functions(others, problem.rows.test if problem.rows else None, example)
    others.update(of_model)
    name = next(iter(others), "")
    higher_is_better = rules.higher_is_better
    if name in of_model:
        model_metrics.check_first(name, rules.accuracy != ACCURACY, rules.links is not None)
    first = others.pop(name, None)
    if higher_is_better is None and (name in of_model or model_metrics.is_held_out(first)):
        higher_is_better = True
    own_metric = _read_own_metric(name, first, higher_is_better, rules.target, rules.accuracy, rules.links)
    if rules.tune_by_arrival and own_metric is not None and rules.target is None:
        raise ValueError("tune_by_arrival: needs a value of your metric to arrive at; give one, such as target=0.9")
    return name, own_metric, others


def _select_metric(
    given: str, entries: Mapping[str, Entry], example: Problem, stream: TrialStream | None, rules: Rules
) -> tuple[str, dict[str, object]]:
    """The name of one of the library's metrics, and the parameters that select it; `given` may be empty."""
    name = metrics.choose_metric(given or None, entries, example, rules.mixed_penalties)
    try:
        return name, _parametrise_metric(name, entries, example, stream, rules.seed)
    except ValueError:
        if given or metrics.read_weights(entries.values(), example) is None:
            raise
    _checks.warn("metric: the minimum with the l1 penalty could not be computed, so 'loss' replaces 'gap'")
    return "loss", {}


def _check_stepsizes(stepsizes: Sequence[float] | np.ndarray | None) -> np.ndarray | None:
    if stepsizes is None:
        return None
    sizes = _checks.vector(stepsizes, "stepsizes")
    if not sizes.size:
        raise ValueError("stepsizes: expected at least one, got none")
    return sizes


def _read_own_metric(
    name: str,
    metric: str | MetricFunction | None,
    higher_is_better: bool | None,
    target: float | None,
    accuracy: float,
    links: Links | None,
) -> UserMetric | None:
    """The user's metric, or None for one of the library's; refuses arguments that belong to the other kind."""
    if not callable(metric):
        if target is not None:
            raise ValueError("target: is for a metric of your own; give accuracy, a fraction of the initial value")
        if higher_is_better:
            raise ValueError(
                "higher_is_better: is for a metric of your own; give a function of the iterate as the first metric"
            )
        return None
    if accuracy != ACCURACY:
        raise ValueError("accuracy: is for the library's metrics; give target, the value that yours should reach")
    if links is not None and target is None:
        raise ValueError("target: links rank by the time to a value of your metric; give one, such as target=0.9")
    return build_metric(name, metric, higher_is_better, target)


def _can_draw(example: Callable[[], Problem]) -> bool:
    """Whether the first problem can be drawn. If not, its trial reports the error, and the other trials still run."""
    try:
        example()
    except Exception:
        return False
    return True


def _parametrise_metric(
    metric: str, entries: Mapping[str, Entry], example: Problem, stream: TrialStream | None, seed: int
) -> dict[str, object]:
    """The parameters of the sweep that select the metric; `stream` has drawn the example, if it was drawn."""
    if metrics.is_uncertified(example):  # other trials may draw a certified oracle, whose default is the gap
        return {"metric": [metric]}
    # Stores that were written before there was a choice have no parameter for it.
    if all(metrics.default_metric([entry], example) == metric for entry in entries.values()):
        return {}
    return {"metric": [metric]} | _parametrise_minimum(metric, entries, example, stream, seed)


def _parametrise_minimum(
    metric: str, entries: Mapping[str, Entry], example: Problem, stream: TrialStream | None, seed: int
) -> dict[str, object]:
    weights = metrics.read_weights(entries.values(), example)
    if weights is None and (metric != "gap" or metrics.knows_minimum(example)):
        return {}
    if metric not in ("gap", "distance"):
        return {}
    starts = [dict(entry.options).get("x0") for entry in entries.values()]
    return {"minima": {"L-BFGS": Minima.start(example, stream, starts, seed, weights)}}


def _parametrise_others(
    others: Others,
    entries: Mapping[str, Entry],
    example: Callable[[], Problem],
    stream: TrialStream | None,
    seed: int,
    mixed_penalties: bool,
) -> dict[str, object]:
    """The parameters that add the metrics after the first."""
    if ("gap", "gap") in others and metrics.is_uncertified(example()):
        _checks.warn("metric: the oracle does not know its minimum, so 'gap' is left out")
        others = tuple(pair for pair in others if pair != ("gap", "gap"))
    if not others:
        return {}
    parameters: dict[str, object] = {"others": {", ".join(dict(others)): others}}
    for name, one in others:
        if not callable(one):
            metrics.choose_metric(name, entries, example(), mixed_penalties)
            parameters |= _parametrise_minimum(name, entries, example(), stream, seed)
    return parameters

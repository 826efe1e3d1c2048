"""Complete a call of `dqlab.run` from its method's traits: the quantizer for ``bits``, the graph, and the defaults.

Only what a call leaves out is chosen, and every choice is noted, so that the printed run shows it.
"""

from __future__ import annotations

import bisect
import contextlib
import inspect
from typing import Any, NamedTuple

import numpy as np

from .... import networks
from ...._support import _checks
from ...._support.deferred import read_signature
from ....problems import DecentralisedLogistic, gradient, query, smoothness
from ....problems.minibatches import is_never_sampled
from ....problems.regularised import WithL1
from ....quantizers import Eden, ScaledSign, SimQPlus, Threshold, UniformScalar, nbits
from ...constants import Constants
from ...defaults import damp_stepsize
from ...hypotheses import list_violations
from ...names import prescribe
from ...stepsizes import is_theory
from ..random_worker import build_oracle, choose_radius
from ..run import QUANTIZER
from ..traits import read_traits
from ..transport.exact import DOUBLE
from .arguments import Options, count_workers, one_each
from .function_runs import is_shipped, list_options
from .preparation import FULL
from .required import FINEST

MOST_BITS = 8  # of SimQ+, as of Eden; its encoder makes up to 2**bits draws per coordinate


class Call(NamedTuple):
    problem: Any
    quantizer: Any
    options: Options
    chosen: dict[str, str]  # what the call had left out, as text


def list_keywords(method: Any) -> list[str]:
    """The options that the method itself takes, and those that stand for them; none for a user's function."""
    if inspect.isfunction(method):
        return [*list_options(method), "graph"] if is_shipped(method) else []
    fields = getattr(method, "_fields", ()) if isinstance(method, type) else ()  # an instance has its values
    return [*fields, "batch", "graph"]


def complete_call(
    method: Any, title: str, problem: Any, quantizer: Any, options: Options, objective: WithL1 | None
) -> Call:
    """The call with all that has a default. `problem` is the smooth part of `objective`, if there is one."""
    traits = read_traits(method)
    fields = getattr(method, "_fields", ())  # a user's own field keeps its meaning
    given = dict(options)
    chosen: Options = {}
    is_oracle = query.has(problem) or hasattr(problem, "domain")  # perhaps an incomplete one, which the method explains
    if traits.setting == "oracle" and gradient.has(problem) and not is_oracle:
        if "radius" not in given:
            chosen["radius"] = choose_radius(problem, given.get("x0"))
        problem = build_oracle(problem, given.pop("radius", chosen.get("radius")))
        if problem.holders > 1:
            chosen["sender"] = "one random worker per step"
    sent = next((given[name] for name in QUANTIZER if given.get(name) is not None and name not in fields), quantizer)
    if "bits" not in fields:
        chosen |= place_bits(method, title, problem, sent, given)
    if "quantizer" in chosen:
        sent = quantizer = chosen["quantizer"]
        if traits.setting == "one worker" and isinstance(problem, DecentralisedLogistic):
            chosen["L"] = min(problem.L, smoothness(problem))  # its own bounds single rows, and would plan huge ranges
            problem = problem._replace(L=chosen["L"])
    if "graph" not in fields:
        chosen |= place_graph(method, title, problem, given)
    if inspect.isfunction(method):
        chosen |= place_batch(method, problem, given)
    if callable(method) and gradient.has(problem):  # an instance has all its values
        chosen |= fill_defaults(method, title, problem, sent, given, objective)
    others = {name: value for name, value in given.items() if name in fields or name not in ("bits", "graph")}
    return Call(problem, quantizer, others, {name: write_choice(value) for name, value in chosen.items()})


def place_bits(method: Any, title: str, problem: Any, quantizer: Any, given: Options) -> Options:
    """The quantizer or the rate that ``bits`` chooses, by name. The rate and a default of ``bits`` go into `given`."""
    traits = read_traits(method)
    chosen: Options = {}
    if given.get("bits") is None:
        given.pop("bits", None)
        if quantizer is not None or "bits" not in traits.defaults:
            return chosen
        given["bits"] = chosen["bits"] = traits.defaults["bits"]
    has_own_code = traits.quantizer == "rate"
    if quantizer is not None or (has_own_code and "rate" in given):
        raise TypeError("bits: chooses the quantizer or the rate, which the call has too; give only one of them")
    if has_own_code:
        given["rate"] = chosen["rate"] = _checks.positive(given["bits"], "bits")
    else:
        chosen["quantizer"] = choose_quantizer(method, title, given["bits"], problem)
    return chosen


def place_batch(function: Any, problem: Any, given: Options) -> Options:
    """Exact gradients for a function that requires a batch, unless its size determines the time."""
    parameters = read_signature(function).parameters
    required = {name for name, one in parameters.items() if one.default is one.empty}
    is_timed = "speeds" in (*required, *given)
    if required.isdisjoint(("batch", "work")) or "batch" in given or "work" in given or is_timed:
        return {}
    given["batch"] = FULL
    if is_never_sampled(problem):  # there was no choice
        return {}
    return {"batch": f"{FULL}, without a deadline" if "work" in required else FULL}


def count_coordinates(problem: Any) -> int:
    """Gossip has no problem, only a row of numbers per node."""
    return int(np.atleast_1d(problem).shape[-1] if isinstance(problem, np.ndarray) else problem.dim)


def choose_quantizer(method: Any, title: str, bits: Any, problem: Any) -> Any:
    """The method's kind of quantizer with `bits` per coordinate; a scale or a mask comes on top."""
    rate = _checks.positive(bits, "bits")
    dim = count_coordinates(problem)
    match read_traits(method).quantizer:
        case "unbiased":
            return Eden(rate, dim)
        case "contraction":
            return Eden(rate, dim, unbiased=False)
        case "ranges":
            return UniformScalar(2 ** check_whole_bits(title, bits), dim)
        case "signs" if rate >= 1:
            return ScaledSign(dim)
        case "ternary" if rate >= 2:
            return Threshold(dim)
        case "signs" | "ternary" as kind:
            raise ValueError(f"bits: expected at least {1 if kind == 'signs' else 2} for {title}, got {bits!r}")
        case "repeats":
            return fit_repeats(title, rate, problem)
        case None:
            raise TypeError(
                f"bits: {title} does not declare its kind of quantizer; give one, such as dq.quantizers.Eden({bits!r}), "
                'or declare @dq.method(traits=dq.algorithms.Traits(quantizer="unbiased"))'
            )
    raise TypeError(f"bits: {title} has no choice of rate; leave it out, or choose a method such as 'EF21'")


def check_whole_bits(title: str, bits: Any) -> int:
    """The bits per coordinate of a `UniformScalar`."""
    count = _checks.integer(bits, "bits", 1)
    if count > FINEST:
        raise ValueError(
            f"bits: expected at most {FINEST} per coordinate for {title}, got {count}; a run's budget is budget_bits"
        )
    return int(count)


def fit_repeats(title: str, rate: float, oracle: Any) -> SimQPlus:
    """SimQ+ with the most repeats that fit the rate."""
    if not getattr(oracle, "surely", False):
        raise ValueError(f"bits: {title} needs a bound on every answer of the oracle; give it a quantizer instead")
    if rate > MOST_BITS:
        raise ValueError(f"bits: expected at most {MOST_BITS} for {title}, got {rate:g}")
    usual = SimQPlus.for_norm(oracle.bound, oracle.dim, oracle.p)
    repeats = range(1, int(oracle.dim * 2**rate) + 1)
    fitting = bisect.bisect(repeats, rate * oracle.dim, key=lambda count: nbits(usual._replace(repeats=count)))
    if not fitting:
        raise ValueError(f"bits: {rate:g} per coordinate do not pay for one index of {title}; give more")
    return usual._replace(repeats=fitting)


def place_graph(method: Any, title: str, problem: Any, given: Options) -> Options:
    """Put the graph's Metropolis weights into `given`; returns what was chosen."""
    chosen: Options = {}
    graph = given.pop("graph", None)
    needs_one = read_traits(method).setting == "graph"
    if graph is not None and is_shipped(method) and not needs_one:
        raise TypeError(f"graph: {title} has a server; leave it out, or choose a method such as 'QuanTimed-DSGD'")
    if graph is not None and given.get("mixing") is not None:
        raise TypeError("graph: stands for its Metropolis weights; give graph or mixing, not both")
    if graph is None and needs_one and given.get("mixing") is None:
        nodes = len(problem) if isinstance(problem, np.ndarray) else count_workers(problem)
        if nodes > 1:
            graph = networks.complete(nodes)
            chosen["graph"] = f"complete({nodes})"
    if graph is not None:
        given |= {"graph": graph, "mixing": weigh_graph(graph)}
    return chosen


def weigh_graph(graph: Any) -> networks.Mixing:
    """The Metropolis weights, unless weights are given."""
    return graph if isinstance(graph, networks.Mixing) else networks.metropolis_weights(graph)


def fill_defaults(
    method: Any, title: str, problem: Any, quantizer: Any, given: Options, objective: WithL1 | None
) -> Options:
    """Put the method's defaults into `given`, in the order in which it declares them; returns what was chosen."""
    chosen: Options = {}
    constants = Constants(problem, quantizer, given.get("exact_bits", DOUBLE))
    for name, default in read_traits(method).defaults.items():
        if name == "bits" or name in given:
            continue
        one_each(quantizer, problem)  # a wrong quantizer gets its own error
        try:
            if name == "stepsize" and is_theory(default):
                default = choose_safe_stepsize(method, constants, given, objective)
            value = default(constants, given) if callable(default) else default
        except ValueError as error:
            raise TypeError(
                f"{name}: {title} needs one here, or let dq.compare tune it. It has no default, since {error}"
            ) from None
        if value is not None:
            given[name] = chosen[name] = value
    return chosen


def choose_safe_stepsize(method: Any, constants: Constants, given: Options, objective: WithL1 | None) -> float:
    """The theorem's step size if it covers the run, and otherwise a damped gradient step."""
    if hasattr(method, "prescribe") and not list_violations(method, objective or constants.problem, given):
        fields = {name: value for name, value in given.items() if name in (*method._fields, "exact_bits")}
        with contextlib.suppress(ValueError, KeyError):
            return prescribe(method, constants.problem, constants.quantizers, **fields)["stepsize"]
    return damp_stepsize(constants, given)


def write_choice(value: object) -> str:
    if isinstance(value, float):
        return f"{value:.3g}"
    return str(getattr(value, "__name__", value))

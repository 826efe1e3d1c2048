"""Run a function such as those of `dqlab.algorithms` with the options and the budget of `dqlab.run`."""

from __future__ import annotations

import inspect
import math
from collections.abc import Callable, Sequence
from types import SimpleNamespace

import numpy as np

from ...._support import _checks
from ...._support._guesses.words import suggest_keyword
from ...._support.deferred import read_signature
from ....protocols import Problem, Quantizer
from ....quantizers import Float32, Identity
from ....quantizers.verbs import tail
from ..assumptions import silence_findings
from ..budget import UNLIMITED, Budget, expect_cost, guess_steps
from ..run import QUANTIZER
from ..traits import read_traits
from .arguments import OF_ALL_RUNS, Options, one_each
from .controls import NEVER, Controls
from .horizons import Result, search_horizon
from .per_step import cut_schedules, drop_later_marks, expect_messages
from .preparation import translate_batch

Function = Callable[..., Result]
# A function prepares its arrays for a number of steps. Where messages vary in length, it gets this many times more
# than full messages allow, and the loop stops it: a mask alone is a 32nd of a float32 vector.
HEADROOM = 32
MOST_PREPARED = 1 << 22  # messages


def is_shipped(function: object) -> bool:
    """Whether a function passes its argument ``record`` on to the engine."""
    return inspect.isfunction(function) and (function.__module__ or "").startswith("dqlab.algorithms.")


def run_function(
    function: Function,
    problem: Problem | np.ndarray,
    quantizer: object,
    most: int | None,
    seed: int,
    controls: Controls,
    options: Options,
) -> Result:
    """Run for `most` steps, or until the budget is spent."""
    check_options(function, options)
    problem, options = translate_batch(function, problem, options, seed)
    given, quantizers = place_quantizer(function, problem, quantizer, options)

    def call(steps: int | None, own: Controls, others: Options) -> Result:
        record = {"record": own} if is_shipped(function) else {}
        return function(problem, steps=steps, seed=seed, **given, **others, **record)

    if controls.budget.limit == math.inf:
        return call(most, controls, options)
    if read_traits(function).chooses_length:  # it prepares nothing per step, so the loop can end it
        return call(most, drop_later_marks(controls, most or NEVER), options)
    budget = expect_messages(controls, quantizers, most)
    if read_traits(function).quantizer == "rate":
        rate = _checks.positive(options.get("rate", 1.0), "rate")
        budget = expect_cost(budget, rate * quantizers[0].dim * len(quantizers))
    guess = guess_steps(budget)
    can_stop = not needs_horizon(function, budget, options)
    if can_stop and varies_in_cost(function, quantizers, budget, options):
        guess = min(HEADROOM * (guess + 1), max(2 * guess, MOST_PREPARED // len(quantizers)))

    if can_stop and budget.prices is None:  # only a step shows how long one takes
        with silence_findings():
            seconds = call(1, Controls(exact_bits=controls.exact_bits), cut_schedules(options, 1)).seconds[-1]
        guess = guess_steps(budget._replace(usual=seconds))

    def attempt(steps: int) -> Result:
        own = drop_later_marks(controls, steps)._replace(budget=budget if can_stop else UNLIMITED)
        return call(steps, own, cut_schedules(options, steps))

    return search_horizon(attempt, budget, guess, most)


def check_options(function: Function, options: Options) -> None:
    """Refuse, with a remedy, what other methods take."""
    if not is_shipped(function):
        return
    name = function.__name__
    if "downlink" in options and read_traits(function).setting != "sparse":
        raise TypeError(
            f"downlink: {name} does not quantize what a server sends; leave it out, or choose a class, such as 'SGD', "
            f"'EF21' or 'WorkerDQGD'"
        )
    if np.ndim(options.get("stepsize", 0)) and not read_traits(function).takes_schedule:
        raise TypeError(
            f"stepsize: {name} takes one number for all steps; a schedule works with 'gd', 'dq_gd' and every class, "
            f"such as 'SGD'"
        )
    valid = list_options(function)
    for option in options:
        if option not in valid and option != "batch":  # `translate_batch` explains that one
            raise TypeError(f"{option}: a run of {name} has no such option{suggest_keyword(option, valid, 'run')}")


def list_options(function: Callable[..., object]) -> list[str]:
    """The keywords of `dqlab.run` with a function of the library."""
    _, *parameters = read_signature(function).parameters
    if inner := read_traits(function).forwards_to:
        parameters.remove("options")
        parameters += list_options(inner)
    batch = ["batch"] if "work" in parameters else []
    return list(dict.fromkeys([*OF_ALL_RUNS, *parameters, *batch, "metrics", "exact_bits", "tol"]))


def place_quantizer(
    function: Function, problem: Problem | np.ndarray, quantizer: object, options: Options
) -> tuple[Options, tuple[Quantizer, ...]]:
    """The quantizer under the name that the function has for it, and every worker's quantizer."""
    parameters = read_signature(function).parameters
    name = next((name for name in QUANTIZER if name in parameters), None)
    # Gossip has no problem, only a row of numbers per node.
    sizes = SimpleNamespace(nodes=len(problem), dim=problem.shape[-1]) if isinstance(problem, np.ndarray) else problem
    if name is None:
        if quantizer is not None and not isinstance(quantizer, Identity):
            raise TypeError(
                f"quantizer: {function.__name__} takes no quantizer, got {quantizer!r}; leave it out, or choose a "
                f"method that compresses, such as 'dq_gd' or dqlab.algorithms.EF21"
            )
        return {}, one_each(None, sizes)
    if quantizer is not None:
        return {name: quantizer}, one_each(quantizer, sizes)
    if name not in options and parameters[name].default is inspect.Parameter.empty:
        raise TypeError(f"quantizer: {function.__name__} needs one, such as dq.quantizers.UniformScalar(16)")
    default = Float32(sizes.dim) if name == "uplink" else None
    return {}, one_each(options.get(name) or default, sizes)


def needs_horizon(function: Function, budget: Budget, options: Options) -> bool:
    """Whether a shorter run may be something other than the beginning of a longer one, or the loop cannot end it."""
    if not is_shipped(function) or callable(options.get("ranges")):
        return True
    if options.get("history") or options.get("iterates"):  # too large to prepare for steps that are never made
        return True
    if read_traits(function).setting == "oracle":
        return options.get("stepsize") is None
    if read_traits(function).setting != "graph":
        return False
    has_theorem = "delta" in read_signature(function).parameters
    is_prescribed = has_theorem and None in (options.get("stepsize"), options.get("epsilon"))
    return is_prescribed or options.get("speeds") is not None or budget.prices is None


def varies_in_cost(function: Function, quantizers: Sequence[Quantizer], budget: Budget, options: Options) -> bool:
    if budget.prices is None or not budget.prices.bits_up:
        return False
    is_masked = read_traits(function).setting == "sparse" and options.get("select", "shared")
    return bool(is_masked or read_traits(function).quantizer == "rate" or any(map(tail.has, quantizers)))

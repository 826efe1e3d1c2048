"""Run a class with `dqlab.method`: build its wire from the options of `dqlab.run`."""

from __future__ import annotations

import math
from collections.abc import Sequence

import numpy as np

from ...._jit._generic import given_name
from ...._jit.caching.values import is_library
from ...._jit.tuples import replace_float
from ...._support import _checks
from ...._support._guesses.words import suggest_keyword
from ....clock import PeerLink
from ....clock.timing import find_link
from ....networks.mixing import checked_mixing
from ....protocols import Method, Problem, Quantizer
from ....quantizers import Identity
from ....streams import stream
from ...penalties import open_l1
from ..budget import UNLIMITED
from ..decentralised import checked_start
from ..diagnosis import (
    check_directions,
    check_fields,
    check_gossip,
    check_oracle,
    explain_mistake,
    warn_of_mean_gradient,
)
from ..execution import run_on_server
from ..graph_runs import run_on_graph
from ..inspection import list_names
from ..run import Run, checked_ranges
from ..transport.channels import Downlink, assign_workers, open_channel
from ..transport.wire import build_wire, create_encoders, enter_radii
from .arguments import OF_ALL_RUNS, Options, checked_link, checked_quantizer, one_each
from .controls import NEVER, Controls
from .fields import Scheduled, read_penalty
from .horizons import Result, search_horizon
from .parameters import check_schedule, refuse_zero_step
from .per_step import cut_schedules, drop_later_marks, expect_messages
from .preparation import apply_batch, check_batch_used, prepare
from .range_rules import is_rule, plan_ranges
from .setting import Setting
from .work import apply_work, read_work

OF_CLASSES = (
    "x0",
    "ranges",
    "D",
    "record",
    "metrics",
    "link",
    "downlink",
    "mixing",
    "batch",
    "work",
    "speeds",
    "exact_bits",
    "tol",
)


def run_class(
    method: Method,
    problem: Problem,
    quantizer: object,
    most: int | None,
    seed: int,
    controls: Controls,
    options: Options,
) -> Result:
    """Run for `most` steps, or until the budget is spent. ``options["stepsize"]`` is a schedule, if there is one."""
    check_options(method, options)
    options = read_work(options)
    check_fields(method)
    check_oracle(method, problem)
    quantizers = one_each(quantizer, problem)
    method = prepare(method, apply_batch(problem, options.get("batch"), seed), quantizers, options.get("downlink"))
    problem, controls = open_l1(problem, read_penalty(method), controls)
    if controls.objective and options.get("mixing") is not None:
        raise ValueError("problem: a run on a graph takes no l1 penalty; leave out the graph, or give problem.smooth")
    warn_of_mean_gradient(method, len(quantizers))
    if controls.budget.limit == math.inf:
        return run_once(method, problem, quantizers, most or NEVER, seed, controls, options)
    budget = expect_messages(controls, quantizers, most)
    # On a graph the seconds depend on who waits for whom, which is worked out after the run.
    can_stop = budget.prices is not None or options.get("mixing") is None
    can_stop &= options.get("work") is None  # the batches are drawn for a known number of steps
    can_stop &= not is_rule(options.get("ranges"))

    def attempt(steps: int) -> Result:
        own = drop_later_marks(controls, steps)._replace(budget=budget if can_stop else UNLIMITED)
        return run_once(method, problem, quantizers, steps, seed, own, cut_schedules(options, steps))

    return attempt(most or NEVER) if can_stop else search_horizon(attempt, budget, 1, most)


def check_options(method: Method, options: Options) -> None:
    for name, value in options.items():
        is_schedule = name == "stepsize" and np.ndim(value) > 0 and name in method._asdict()
        if name not in OF_CLASSES and not is_schedule:
            fields = method._asdict()
            hint = suggest_keyword(name, [one for one in (*OF_ALL_RUNS, *OF_CLASSES, *fields) if one != name], "run")
            raise TypeError(
                f"{name}: a run of {given_name(type(method))} has no such option{hint}. "
                f"The method's own parameters are fields of its class: {', '.join(fields) or 'it has none'}"
            )
    if options.get("mixing") is not None and options.get("downlink") is not None:
        raise ValueError("downlink: a run with mixing has no server; give one of the two")
    if options.get("mixing") is not None and is_library(type(method)) and "broadcast" in list_names(method):
        raise TypeError(
            f"mixing: {given_name(type(method))} needs a server, and cannot run on a graph; leave it out, or choose a "
            f"method for graphs, such as 'GradientTracking'"
        )


def run_once(
    method: Method,
    problem: Problem,
    quantizers: Sequence[Quantizer],
    steps: int,
    seed: int,
    controls: Controls,
    options: Options,
) -> Result:
    name = given_name(type(method))
    setting = build_setting(problem, quantizers, steps, seed, controls, options)
    ranges = spread_ranges(plan_ranges(method, problem, quantizers, steps, options), steps, len(quantizers))
    if ranges is not None:
        enter_radii(setting.wire, quantizers)
        setting = setting._replace(ranges=np.array(ranges.reshape(len(ranges), -1), order="C"))
    stepped = add_schedule(method, options["stepsize"], steps) if "stepsize" in options else method
    finished: Result
    try:
        if setting.wire.mixing is None:
            finished = run_on_server(name, stepped, setting, ranges)
        else:
            finished = run_on_graph(name, stepped, setting, stepsize=getattr(stepped, "stepsize", np.nan))
    except Warning:  # which the caller has turned into an error
        raise
    except Exception as error:
        explain_mistake(method, build_setting(problem, quantizers, 1, seed, Controls(), options), error)
        raise
    if options.get("work") is None:
        check_batch_used(method, setting.problem)
    if isinstance(finished, Run):
        check_directions(method, finished, setting)
    else:
        check_gossip(method, finished, setting)
    return finished


def build_setting(
    problem: Problem, quantizers: Sequence[Quantizer], steps: int, seed: int, controls: Controls, options: Options
) -> Setting:
    """The setting of a class: fresh keys for every message, and a generator to draw from."""
    width = controls.exact_bits
    up = open_channel(quantizers, create_encoders(quantizers, seed), width, seed)
    wire = build_wire(up, len(quantizers), width)._replace(samples=stream(seed, "samples"))
    key_streams = [stream(seed, "shared")]
    if options.get("downlink") is not None:
        downlink = checked_quantizer(options["downlink"], "downlink", problem.dim, Identity)
        copies = count_downlinks(downlink, len(quantizers))
        down = open_channel(
            [downlink] * copies, [stream(seed, "downlink", "encoder")] * copies, width, seed, "downlink"
        )
        wire = wire._replace(down=Downlink(down.codecs))
        key_streams.append(stream(seed, "downlink", "shared"))
    x0 = options.get("x0")
    if (mixing := options.get("mixing")) is not None:
        if checked_mixing(mixing).nodes != len(quantizers):
            raise ValueError(
                f"mixing: expected {len(quantizers)} nodes, as the problem has workers, got {mixing.nodes}"
            )
        checked_link(find_link(options.get("link")), PeerLink)
        wire = wire._replace(mixing=mixing)
        x0 = checked_start(problem, x0)
    elif x0 is None:
        x0 = np.zeros(problem.dim)
    else:
        x0 = _checks.vector(x0, "x0", problem.dim)
    seen = apply_batch(problem, options.get("batch"), seed)
    setting = Setting(
        seen, wire, np.array(x0, np.float64), steps, controls, options.get("link"), seed, key_streams=tuple(key_streams)
    )
    if options.get("work") is None:
        return setting._replace(may_be_silent=mixing is None)
    return apply_work(setting, options["work"], options.get("speeds"))


def count_downlinks(downlink: Quantizer, workers: int) -> int:
    """One quantizer serves all recipients, unless it refuses to stand alone, as a `PermK` of several workers does."""
    try:
        assign_workers([downlink])
    except ValueError:
        return workers
    return 1


def spread_ranges(given: object, steps: int, workers: int) -> np.ndarray | None:
    """A range per step and worker; per step for one worker. What all steps or all workers share is not repeated."""
    if given is None:
        return None
    ranges = np.asarray(given)
    ranges = ranges[:, None] if ranges.ndim == 1 else np.atleast_2d(ranges)
    np.broadcast_to(ranges, (1 if steps == NEVER else steps, workers))  # refuses any other shape
    ranges = checked_ranges(ranges, ranges.shape)
    return ranges[:, 0] if workers == 1 else ranges


def add_schedule(method: Method, schedule: object, steps: int) -> Method:
    stepsizes = np.array(check_schedule(schedule, "stepsize"), np.float64)
    if stepsizes.size != steps:
        raise TypeError(
            f"stepsize: expected a number, or one for each of {steps} steps, got {stepsizes.size}; compare and "
            f"experiment files try several step sizes as stepsizes"
        )
    if hasattr(method, "_divides_by_stepsize"):
        refuse_zero_step(stepsizes, given_name(type(method)))
    field = list(method._asdict()).index("stepsize")
    return Scheduled(replace_float(method, field, float(stepsizes[0])), field, stepsizes)

"""Run any method on a graph, without a server, and gather its `DecentralisedRun`."""

from __future__ import annotations

import functools
from collections.abc import Iterator

import numpy as np

from ...clock import Clock, DigitLink, PeerLink
from ...clock.timing import MEASURED, find_link
from ...networks import Mixing
from ...problems.minibatches import Minibatches, draw_minibatches
from ...protocols import Method
from ...quantizers import Identity
from ...quantizers.verbs import tail
from .assumptions import review_run
from .decentralised_run import DecentralisedRun, NodesTrace
from .execution import Details, run_loop
from .ledger import accumulate
from .options.setting import Outcome, Setting
from .options.work import NodeBatches, check_work
from .timing import price_seconds
from .traffic import add_by_sender, deliver_to_neighbours

BLOCK = 1 << 16  # entries of a table of steps and nodes that are timed at once


def run_on_graph(
    name: str,
    method: Method,
    setting: Setting,
    *,
    stepsize: float | np.ndarray = np.nan,
    epsilon: float = np.nan,
    senders: np.ndarray | None = None,
) -> DecentralisedRun:
    """Run a method whose iterate has one row per node. If all share one account, `senders` has the node of every step."""
    wire = setting.wire
    assert wire.mixing is not None
    wire.accounts["degree"][:-1] = wire.mixing.degrees[: wire.accounts.size - 1]
    refuse_missing_digits(setting)
    trace = NodesTrace(np.zeros(setting.x0.shape, setting.x0.dtype), "slope" in setting.controls.quantities)
    varies = tail.has(setting.quantizer)
    # The long runs of Part III need no row per node: all their nodes send the same number of bits.
    is_function = wire.batches is not None and not isinstance(setting.problem, NodeBatches)
    are_alike = is_function and not varies and not isinstance(setting.link, Clock)
    needs_costs = varies or setting.link is not None or isinstance(setting.problem, NodeBatches)
    details: Details = "costs" if needs_costs else "clipping"
    outcome = run_loop(name, method, setting, trace, details="none" if are_alike else details)
    steps = outcome.ledger.size
    batches = wire.batches
    if isinstance(setting.problem, NodeBatches):
        has_rested = check_work(name, setting.problem, outcome)
        batches = np.where(has_rested, 0, setting.problem.batches[:steps])
        if setting.computing is not None:
            setting = setting._replace(computing=np.where(has_rested, 0.0, setting.computing[:steps]))
    final = trace.final.astype(np.float64, copy=False)
    sent = outcome.traffic[:, 0] if senders is None else add_by_sender(senders[:steps], outcome.ledger, len(final))
    return DecentralisedRun(
        name,
        outcome.recorded,
        loss=outcome.read("loss"),
        distance=outcome.read("distance"),
        error=outcome.read("error"),
        consensus=outcome.read("consensus"),
        slope=outcome.read("slope") if trace.has_slope else np.zeros(0),
        seconds=time_run(method, setting, outcome, wire.mixing)[outcome.recorded],
        bits_up=outcome.add_up("bits_up"),
        bits_links=outcome.add_up("bits_links"),
        average=final.mean(axis=0),
        final=final,
        models=outcome.iterates,
        outside=outcome.ledger["clipped"].astype(np.int64),
        batches=np.zeros((0, len(final)), np.int64) if batches is None else batches[:steps],
        stepsize=stepsize,  # type: ignore[arg-type]
        epsilon=epsilon,
        seed=setting.seed,
        lengths=outcome.tabulate("bits") if varies else None,
        ledger=outcome.ledger,
        metrics=outcome.metrics,
        converged=outcome.converged,
        _finding=review_run(method, setting, outcome, trace.final, outcome.read("loss")),
        _false_costs=outcome.false_costs,
        _traffic=deliver_to_neighbours(sent, wire.mixing),
    )._remember(setting.problem)


def refuse_missing_digits(setting: Setting) -> None:
    link = find_link(setting.link)
    quantizer = setting.quantizer
    has_digits = getattr(quantizer, "digits", None) is not None or isinstance(quantizer, Identity)
    if isinstance(link, DigitLink) and not has_digits:
        raise ValueError(
            f"link: {link} counts decimal digits, and {quantizer} has none, so its messages would take as long as exact "
            f"ones; use dqlab.clock.PeerLink, which counts bits"
        )


def time_run(method: Method, setting: Setting, outcome: Outcome, mixing: Mixing) -> np.ndarray:
    """The seconds of the first 0, 1, ... steps."""
    ledger = outcome.ledger
    computing = np.zeros((ledger.size, 1)) if setting.computing is None else setting.computing[: ledger.size]
    if setting.link is None:
        return accumulate(computing.max(axis=1))
    clock = setting.link if isinstance(setting.link, Clock) else Clock(setting.link)
    digits = getattr(setting.quantizer, "digits", None)
    degree = int(mixing.degrees.max())
    if not outcome.senders:
        return accumulate(computing.max(axis=1) + clock.link.seconds(int(ledger["bits_longest"][0]), degree, digits))
    problem = setting.problem
    if clock.compute == MEASURED and setting.wire.batches is not None and not isinstance(problem, Minibatches):
        problem = draw_minibatches(problem, int(setting.wire.batches[0, 0]), setting.seed)
    prices = price_seconds(clock, method, problem, [setting.quantizer], None)

    def list_blocks() -> Iterator[tuple[np.ndarray, np.ndarray]]:
        length = max(BLOCK // mixing.nodes, 1)
        for first in range(0, ledger.size, length):
            steps = slice(first, first + length)
            if outcome.assumes_gradient:
                gradients = np.repeat(ledger["gradients"][steps, None], mixing.nodes, axis=1)
            else:
                gradients = outcome.tabulate("gradients", steps)
            sending = time_messages(clock.link, outcome, steps, mixing, digits)
            yield computing[steps] + prices.gradients * gradients, sending

    decodings = degree * ledger["decodings"] / mixing.nodes  # of the node with most neighbours
    coding = (
        prices.exchanges * ledger["exchanges"] + prices.encodings * ledger["encodings"] + prices.decodings * decodings
    )
    return clock._replace(encode=0.0)._time_blocks(list_blocks(), mixing) + accumulate(coding)


def time_messages(
    link: PeerLink | DigitLink, outcome: Outcome, steps: slice, mixing: Mixing, digits: int | None
) -> np.ndarray:
    """The seconds that every node sends in these steps, a row each. Every round pays the link's latency."""

    @functools.cache
    def time_node(bits: int, rounds: int, degree: int) -> float:
        return rounds * link.seconds(bits / rounds, degree, digits) if rounds else 0.0

    degrees = mixing.degrees.tolist()
    rows = zip(outcome.tabulate("bits", steps).tolist(), outcome.tabulate("rounds", steps).tolist(), strict=True)
    return np.array([list(map(time_node, bits, rounds, degrees)) for bits, rounds in rows])

"""Contracts of quantizers and methods: `check` tests an implementation and reports which of them hold."""

from __future__ import annotations

import inspect
import textwrap
from collections.abc import Callable
from typing import Any, NamedTuple

from . import problems
from . import quantizers as dqq
from ._jit.simd import COMPILED
from .algorithms._engine.contracts import METHODS, again, approach, beginning, numbers, source, start
from .algorithms._engine.graph_checks.contracts import ON_GRAPHS, check_source, choose_network, describe_progress
from .algorithms._engine.inspection import list_names
from .algorithms._engine.method import first, step
from .algorithms._engine.options.arguments import one_each
from .algorithms._engine.options.preparation import prepare
from .algorithms.names import resolve_method
from .algorithms.penalties import find_smooth
from .networks import Mixing
from .protocols import Method, Problem, Quantizer
from .quantizers._contracts import declared_bounds
from .quantizers._contracts.messages import QUANTIZERS, length, mean
from .quantizers._interface.unsized import bind_dim
from .streams import stream

__all__ = ["Report", "Verdict", "check"]
__dir__ = __all__.copy  # what tab completion offers

DIM = 64


class Verdict(NamedTuple):
    """One contract: what it requires, and why it is broken; empty if it holds."""

    contract: str
    broken: str = ""


class Report(NamedTuple):
    """The result of `check`; true if every contract holds.

    Attributes
    ----------
    subject : str
    verdicts : tuple of Verdict
    measured : tuple of str
        Observations beyond the contracts.
    domain : str
        The inputs that a quantizer of your own was found to take.
    """

    subject: str
    verdicts: tuple[Verdict, ...]
    measured: tuple[str, ...]
    domain: str = ""

    def __bool__(self) -> bool:
        return not any(verdict.broken for verdict in self.verdicts)

    def __repr__(self) -> str:
        held = sum(not verdict.broken for verdict in self.verdicts)
        lines = [f"{self.subject}: {held} of {len(self.verdicts)} contracts hold"]
        for verdict in self.verdicts:
            lines.append(f"  {'BROKEN' if verdict.broken else 'holds '}  {verdict.contract}")
            if verdict.broken:
                lines += textwrap.wrap(verdict.broken, 88, initial_indent=" " * 10, subsequent_indent=" " * 10)
        return "\n".join([*lines, *(f"  seen    {fact}" for fact in (*self.measured, self.domain) if fact)])


def check(subject: Any, problem: Any = None, quantizer: Any = None, *, mixing: Mixing | None = None) -> Report:
    """Test a quantizer or a method of your own against the contracts that those of the library satisfy.

    Parameters
    ----------
    subject : quantizer or method
        An instance of a class with `dqlab.quantizer` or `dqlab.method`. A quantizer without a dimension gets that of
        `problem`, or else 64.
    problem, quantizer : optional
        The problem that a method runs on, and its quantizer. The defaults are least squares in 6 dimensions with one
        worker, and float32 (no quantizer for a method that takes none). For a method on a graph, the default problem
        has a quadratic at each of 6 nodes.
    mixing : Mixing, optional
        The graph. A method that calls `dqlab.mix` gets a ring with Metropolis weights by default.

    Returns
    -------
    Report
        It prints as text, and is true if all contracts hold.

    Raises
    ------
    TypeError
        If the subject is neither, or samples workers and no problem is given, or needs a graph and has one worker.

    Notes
    -----
    A quantizer has one more contract for each bound that its class declares: `domain`, `dynamic_range`,
    `covering_radius`, `own_norm_cells`, `points`, `variance_bound`, `relative_variance`, `second_moment_bound` and
    `contraction`. Either variance, or ``unbiased = True``, also declares that it has no bias. `check` searches the
    domain for a counterexample; if the domain is unbounded, absolute bounds refer to the ball of radius
    `dynamic_range`. Means are estimated from 2000 draws, so a bound that is only slightly too small may pass.
    For the library's own classes, the report lists these contracts only if something is broken.

    To find information that a method uses without sending it, `check` runs 20 steps twice in plain Python. In the
    second run the workers' gradients and losses are scaled and shifted, but the server receives the messages of the
    first. The iterates and the `scale` of every message must agree to a relative 1e-9. This detects a step that uses
    an unsent gradient, norm or loss, and a call of the mean gradient if there are several workers.

    On a graph, the second run is made for each of up to 8 nodes. The node keeps its data and receives its neighbours'
    messages of the first run, while all other nodes have other gradients and losses. Its models, the vectors that it
    sends and the scales of those that it receives must agree. This detects a step that mixes values which were never
    sent, reads another node's state, or uses the message of a node that is not a neighbour. If the method computes no
    gradient, the other nodes have other starting points instead.

    Compiled code is compared with plain Python only where numba compiles: not in the book's pages, and not with
    ``NUMBA_DISABLE_JIT=1``.

    A pass is not a proof. The test does not detect

    - information read from the problem's attributes, such as its data or its minimiser, or stored in the method's
      fields;
    - with a server, a message of one worker that is computed from another worker's data, or an uncounted downlink;
    - information conveyed by which workers send: the comparison ends at the first step in which the senders differ;
    - a dependence that does not change these 20 iterates, such as a branch that is not taken on this problem.

    Examples
    --------
    >>> import dqlab as dq
    >>> dq.testing.check(dq.quantizers.ScaledSign(dim=5))
    ScaledSign(dim=5): 7 of 7 contracts hold
      holds   Its arrays are whole: finite, one number per coordinate, and the input is unchanged.
      holds   Messages are exact: what is unpacked are the codes, and every bit is counted.
      holds   The receiver computes the vector that a simulation uses, to the last bit.
      holds   A range four times as large serves vectors four times as long.
      holds   Float32 goes the same way.
      holds   Equal randomness gives equal codes, and the decoder needs none.
      holds   Damaged messages are refused.
      seen    37 bits per message, 7.4 per coordinate.
      seen    Biased: the mean of 2000 draws is off by 61% of the vector's length.
    """
    if isinstance(subject, type):
        raise TypeError(f"subject: expected an instance, such as {subject.__name__}(...), got the class")
    subject = bind_dim(subject, getattr(problem, "dim", DIM))
    if dqq.encode.has(subject) and dqq.decode.has(subject):
        if mixing is not None:
            raise TypeError("mixing: is for a method on a graph, and the subject is a quantizer")
        return check_quantizer(subject)
    if not (first.has(subject) and step.has(subject)):
        raise TypeError(f"subject: expected a class with @dqlab.quantizer or @dqlab.method, got {subject!r}")
    if mixing is not None or "mix" in list_names(subject):
        return check_on_graph(subject, problem, quantizer, mixing)
    held = problems.random_spectrum(10.0, stream(0, "problem"), n=6) if problem is None else problem
    over = choose_quantizer(subject, held) if quantizer is None else bind_dim(quantizer, held.dim)
    if problem is None and "sample_workers" in list_names(subject) and not prepare.has(subject):
        raise TypeError("problem: this method samples workers; give a problem that has enough of them")
    subject, _ = resolve_method(subject, held, over, {})
    found = report(subject, METHODS, (subject, held, over), (approach,))
    if problem is None and found.verdicts[METHODS.index(numbers)].broken:
        hint = "The problem had one worker and 6 dimensions; give problem= for another."
        return found._replace(measured=(*found.measured, hint))
    return found


def check_on_graph(
    method: Method, problem: Problem | None, quantizer: Quantizer | None, mixing: Mixing | None
) -> Report:
    problem, mixing = choose_network(problem, mixing)
    over = choose_quantizer(method, problem) if quantizer is None else bind_dim(quantizer, problem.dim)
    method, _ = resolve_method(method, problem, over, {})
    contracts = (start, numbers, again, beginning, *ON_GRAPHS)
    return report(method, contracts, (method, problem, over, mixing), (describe_progress,))


def check_quantizer(quantizer: Any) -> Report:
    contracts = QUANTIZERS + declared_bounds.list_contracts(quantizer)
    found = report(quantizer, contracts, (quantizer,), (length, mean))
    if not found:
        return found
    if type(quantizer).__module__.startswith("dqlab."):  # its documentation states its domain and its bounds
        return found._replace(verdicts=found.verdicts[: len(QUANTIZERS)])
    return found._replace(domain=declared_bounds.describe_domain(quantizer))


def choose_quantizer(method: Any, problem: Any) -> Any:
    """Float32, or the identity for a method that refuses quantizers, such as PowerSGD."""
    quantizer = dqq.Float32(problem.dim)
    try:
        prepare(method, find_smooth(problem), one_each(quantizer, problem), None)
    except TypeError:
        return dqq.Identity(problem.dim)
    return quantizer


def report(
    subject: Any,
    contracts: tuple[Callable[..., None], ...],
    given: tuple[Any, ...],
    facts: tuple[Callable[..., str], ...],
) -> Report:
    """Every contract with what breaks it; facts are measured only if all contracts hold."""
    verdicts = []
    for contract in contracts:
        if contract in (source, check_source) and not COMPILED:  # it would compare plain Python with itself
            continue
        broken = ""
        try:
            contract(*given)
        except Exception as error:  # whatever a learner's code raises
            broken = str(error) if isinstance(error, AssertionError) else f"{type(error).__name__}: {error}"
        verdicts.append(Verdict((inspect.getdoc(contract) or "").split("\n")[0], broken))
    whole = not any(verdict.broken for verdict in verdicts)
    return Report(str(subject), tuple(verdicts), tuple(fact(*given) for fact in facts) if whole else ())

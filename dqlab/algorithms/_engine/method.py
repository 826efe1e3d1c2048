"""One loop runs every method. A method is a class that defines its first state and its step."""

from __future__ import annotations

import functools
from typing import Any

from ..._jit._arrays import copy_to
from ..._jit._borrowing import borrowed
from ..._jit._generic import generic, jit
from ..._jit.constructors import enforce_constructor
from ..._jit.signals import START, poll_signals
from ...problems import gradient, value
from ...problems.minimiser import distance_to_minimiser
from .parameters import register_checks
from .run import SlopeTrace, Trace, norm
from .wire import transmit, transmit_exactly

__all__ = ["first", "loop", "method", "record", "step", "transmit", "transmit_exactly"]


@generic(inner=True)
def first(method, problem, x0):
    """The method's state before its first step: a tuple that begins with the iterate."""
    return first.kernel(method)(method, problem, x0)


@generic(inner=True)
def step(method, problem, t, state, wire):
    """The method's state after step t = 0, 1, ...: a tuple of the same types."""
    return step.kernel(method)(method, problem, t, state, wire)


@generic(inner=True)
def record(trace, problem, t, state):
    """Record the state after t steps in the trace."""
    record.kernel(trace)(trace, problem, t, state)


@record.register(Trace)
def _record(trace, problem, t, state):
    # Not `forceinline`: a copy in the loop would count the references of every array in the problem and the trace.
    x = state[0]
    trace.distance[t] = distance_to_minimiser(problem, x)
    if trace.loss.size > 0:
        trace.loss[t] = value(problem, x)
    if trace.iterates.size > 0:
        copy_to(x, trace.iterates[t])
    if t == trace.distance.size - 1:
        copy_to(x, trace.final)


@record.register(SlopeTrace)
def _record_slope(trace, problem, t, state):
    record(Trace(trace.distance, trace.loss, trace.iterates, trace.final), problem, t, state)
    trace.slope[t] = norm(gradient(problem, state[0])) ** 2


@jit
def loop(method, problem, steps, x0, wire, trace):
    """Run a method."""
    wire, trace = borrowed(wire), borrowed(trace)
    state = first(method, problem, x0)
    record(trace, problem, 0, state[:2])  # no trace needs more, and so methods share what is compiled for it
    schedule = START
    for t in range(steps):
        state = step(method, problem, t, state, wire)
        record(trace, problem, t + 1, state[:2])
        schedule = poll_signals(t, schedule)


def method(cls: type | None = None, *, compiled: bool = True) -> Any:
    """Class decorator: this class is a method, and `dqlab.run` runs it on any problem, over any quantizer.

    Parameters
    ----------
    cls : type
        A NamedTuple whose fields are the method's numbers, with two methods that numba compiles:

        - ``first(self, problem, x0)``: a tuple that begins with the iterate;
        - ``step(self, problem, t, state, wire)``: the tuple after one more step. ``dqlab.transmit(wire, t, u)`` sends a vector from
          the worker to the server and returns what arrives. A step may also make local steps, and call
          `dqlab.sample_workers`, `dqlab.draw_gradient`, `dqlab.broadcast`, `dqlab.exchange` and `dqlab.mix`.

        To check its parameters, derive the class from a NamedTuple and define ``__new__``; ``_replace`` calls it too.
    compiled : bool
        Whether numba compiles them. With False they may use all of Python, and runs take longer.

    Raises
    ------
    TypeError
        For a class that is not a NamedTuple, or that lacks one of the two.

    Examples
    --------
    >>> from typing import NamedTuple
    >>> import dqlab as dq
    >>> @dq.method
    ... class Descent(NamedTuple):
    ...     stepsize: float
    ...
    ...     def first(self, problem, x0):
    ...         return (x0,)
    ...
    ...     def step(self, problem, t, state, wire):
    ...         (x,) = state
    ...         return (x - self.stepsize * dq.transmit(wire, t, dq.problems.gradient(problem, x)),)
    >>> problem = dq.problems.random_spectrum(4.0, dq.stream(0, "problem"), n=6)
    >>> run = dq.run(Descent(1 / problem.L), problem, dq.quantizers.TernGrad(dim=6), steps=200)
    >>> int(run.bits[-1]), bool(run.distance[-1] < 0.1 * run.distance[0])
    (8800, True)
    """
    if cls is None:
        return functools.partial(method, compiled=compiled)
    if not (issubclass(cls, tuple) and hasattr(cls, "_fields")):
        raise TypeError(f"method: {cls.__name__} is no NamedTuple, whose fields compiled code can read")
    for verb in (first, step):
        if verb.__name__ not in vars(cls):
            raise TypeError(f"method: {cls.__name__} has no {verb.__name__}; expected a NamedTuple with first and step")
        function = vars(cls)[verb.__name__]
        verb.register(cls, compiled)(jit(function, forceinline=True, inner=True) if compiled else function)
    enforce_constructor(cls)
    if cls.__module__.startswith("dqlab."):  # in a user's class the same names may have other ranges
        register_checks(cls)
    return cls

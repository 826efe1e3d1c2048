"""The contracts that every method has, and what `dqlab.testing.check` measures of one.

A contract raises AssertionError if it is broken. The first line of its docstring is what a report prints.
"""

from __future__ import annotations

from typing import Any

import numpy as np

from ...networks import Mixing
from ...protocols import Method, Problem, Quantizer
from ..penalties import open_l1
from .entry_point import run
from .inspection import list_names
from .options.arguments import one_each
from .options.class_runs import build_setting
from .options.controls import Controls
from .options.fields import read_penalty
from .options.preparation import draw_start, prepare
from .replay import Altered, find_leak, record_iterates


def history(method: Any, problem: Any, quantizer: Any, steps: int = 20, **options: Any) -> Any:
    """A short run with all its iterates."""
    return run(method, problem, quantizer, steps=steps, record=("loss", "iterates"), **options)


def list_iterates(
    method: Method, problem: Problem, quantizer: Quantizer, mixing: Mixing | None, **options: object
) -> np.ndarray:
    """The iterates of a short run, a row per step. On a graph, a row holds the models of all nodes."""
    finished = history(method, problem, quantizer, mixing=mixing, **options)  # type: ignore[arg-type]
    return finished.iterates if mixing is None else finished.models.reshape(len(finished.models), -1)


def start(method: Any, problem: Any, quantizer: Any, mixing: Mixing | None = None) -> None:
    """The run starts at x0."""
    x0 = np.full(problem.dim, 0.5)
    begun = list_iterates(method, problem, quantizer, mixing, x0=x0)[0]
    assert np.array_equal(begun, np.resize(x0, begun.size)), f"x0 is {x0}, but the first iterate is {begun}"


def numbers(method: Any, problem: Any, quantizer: Any, mixing: Mixing | None = None) -> None:
    """The iterates are finite."""
    x = list_iterates(method, problem, quantizer, mixing)
    bad = np.flatnonzero(~np.isfinite(x).all(axis=1))
    assert not bad.size, f"after {bad[0]} steps the iterate is {x[bad[0]]}"


def again(method: Any, problem: Any, quantizer: Any, mixing: Mixing | None = None) -> None:
    """Runs with the same seed are identical."""
    once, twice = (list_iterates(method, problem, quantizer, mixing, seed=4) for _ in range(2))
    assert np.array_equal(once, twice, equal_nan=True), (
        "two runs with the same seed differ; draw only from wire.samples"
    )


def beginning(method: Any, problem: Any, quantizer: Any, mixing: Mixing | None = None) -> None:
    """A short run is a prefix of a longer one."""
    short, long = (list_iterates(method, problem, quantizer, mixing, steps=steps) for steps in (10, 20))
    apart = np.flatnonzero(~np.isclose(short, long[:11], rtol=0, atol=0, equal_nan=True).all(axis=1))
    assert not apart.size, f"runs of 10 and of 20 steps differ after {apart[0]} steps"


def counted(method: Any, problem: Any, quantizer: Any) -> None:
    """The workers send at least one bit."""
    bits = history(method, problem, quantizer).bits_up[-1]
    remedy = "send to the server with dqlab.transmit(wire, t, u)"
    if "coin" in list_names(method):
        remedy = "check it with a coin that comes up more often"
    assert bits > 0, f"no bits were sent in 20 steps; {remedy}"


def prepare_replay(method: Any, problem: Any, quantizer: Any) -> tuple[Any, Any]:
    """The method and a fresh setting for 20 steps, as a run would have them."""
    smooth, controls = open_l1(problem, read_penalty(method), Controls())
    quantizers = one_each(quantizer, smooth)
    setting = build_setting(smooth, quantizers, 20, 0, controls, draw_start(smooth, {}, 0))
    return prepare(method, smooth, quantizers, None), setting


def only_messages(method: Any, problem: Any, quantizer: Any) -> None:
    """Its iterates depend on the workers only through their messages."""
    (prepared, one), (_, other) = (prepare_replay(method, problem, quantizer) for _ in range(2))
    leak = find_leak(prepared, (one, other))
    assert not leak, leak


def source(method: Any, problem: Any, quantizer: Any) -> None:
    """Compiled code and plain Python give the same iterates."""
    compiled = history(method, problem, quantizer).iterates
    prepared, setting = prepare_replay(method, problem, quantizer)
    uncompiled = record_iterates(prepared, setting, Altered(setting.problem, 1.0), setting.wire)
    off = np.abs(uncompiled - compiled).max()
    assert np.allclose(uncompiled, compiled, rtol=1e-9, atol=1e-12, equal_nan=True), (
        f"the iterates differ by up to {off:.2g}"
    )


METHODS = (start, numbers, again, beginning, counted, only_messages, source)


def approach(method: Any, problem: Any, quantizer: Any) -> str:
    """The relative error after 300 steps, or the loss if the minimiser is unknown."""
    finished = history(method, problem, quantizer, 300)
    far = finished.distance
    if np.isnan(far[0]):
        return f"300 steps take the loss from {finished.loss[0]:.3g} to {finished.loss[-1]:.3g} with {quantizer}."
    left = far[-1] / far[0]
    said = "below 1e-12" if left < 1e-12 else f"{left:.2g}"  # smaller values depend on the processor's rounding
    return f"After 300 steps with {quantizer} the relative error is {said}."

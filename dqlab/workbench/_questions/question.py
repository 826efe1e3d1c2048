"""What a question consists of, and how the values of its controls are read and described."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from ...comparison import Comparison
from ...comparison.experiment_files import Experiment
from .._table import Table
from .tradeoffs import Tradeoff
from .verdicts import Verdict

Value = float | str


class Control(NamedTuple):
    """A menu, whose value is an argument of a question's experiment."""

    label: str
    help: str
    values: Sequence[Value]
    default: Value
    form: str = "{}"

    def format_value(self, value: Value) -> str:
        if isinstance(value, bool):
            return "on" if value else "off"
        return self.form.format("∞" if value == math.inf else value)

    def parse_value(self, name: str, given: object) -> Value:
        """The value that is meant; it may be typed, as "2" or "on"."""
        typed = str(given).lower().removesuffix(".0")
        options = {str(value).lower().removesuffix(".0"): value for value in self.values}
        spellings = options | {self.format_value(value): value for value in self.values}
        if typed in spellings:
            return spellings[typed]
        if isinstance(self.values, range):
            raise ValueError(f"{name} is an integer from {self.values[0]} to {self.values[-1]}, not {given!r}")
        raise ValueError(f"{name} is one of {', '.join(options)}, not {given!r}")


class Curve(NamedTuple):
    """A question over all values of its varied control, whose experiment takes the other controls."""

    build: Callable[..., Experiment]
    trace: Callable[[Comparison], Tradeoff]
    reading: str
    suggestion: str


class Question(NamedTuple):
    """An experiment with its controls. The book offers the values `stored` of the control `varied`."""

    title: str
    build: Callable[..., Experiment]
    judge: Callable[[Comparison], Verdict]
    controls: Mapping[str, Control]
    metrics: tuple[str, ...]  # that the verdict reads; the first tunes
    varied: str
    stored: Sequence[Value]
    reading: str  # how to read the plot
    suggestion: str
    chapter: str
    chapter_title: str
    assumptions: str
    curve: Curve | None = None
    has_ridge: bool = True
    links: Mapping[str, str] = {}  # the chapters that the assumptions name, by their titles
    distributed: Question | None = None  # takes its place if the control "workers" is above 1

    @property
    def defaults(self) -> dict[str, Value]:
        return {name: control.default for name, control in self.controls.items()}

    def select(self, values: Mapping[str, Value]) -> Question:
        """The question for this number of workers."""
        if self.distributed and values.get("workers", 1) != 1:
            return self.distributed
        return self

    def free(self, values: Mapping[str, Value]) -> dict[str, Value]:
        """The values that describe the curve: all but that of the varied control."""
        return {name: value for name, value in values.items() if name != self.varied}

    def design(self, table: Table, values: Mapping[str, Value]) -> Experiment:
        """The experiment at these values; it is the curve if they lack the varied control."""
        if refusal := check_workers(table, values):
            raise ValueError(refusal)
        asked = self.select(values)
        build = asked.curve.build if asked.curve and self.varied not in values else asked.build
        arguments = dict(values)
        if asked.distributed:  # this is the question for a lone worker
            arguments.pop("workers", None)
        problem, methods, settings = build(table, **arguments)
        return Experiment(problem, methods, settings | ({"seed": table.split} if table.split else {}))

    def parse_values(self, assignments: Mapping[str, object]) -> dict[str, Value]:
        """The defaults, with these changes. Their values may be typed, as "2" or "on"."""
        values = self.defaults
        for name, given in assignments.items():
            if name not in self.controls:
                raise ValueError(f"expected one of the controls {', '.join(self.controls)} or split, got {name!r}")
            values[name] = self.controls[name].parse_value(name, given)
        return values

    def describe_values(self, values: Mapping[str, Value]) -> str:
        pairs = ((self.controls[name], value) for name, value in values.items())
        return "; ".join(f"{control.label}: {control.format_value(value)}" for control, value in pairs)


def check_workers(table: Table, values: Mapping[str, Value]) -> str:
    """Why these workers cannot share the table; "" if they can."""
    name = "nodes" if "nodes" in values else "workers"
    count = int(values.get(name, 1))
    rows = len(table.y)
    if count <= rows:
        return ""
    return f"{count} {name} cannot share {rows} training rows: choose at most {rows} {name}, or use more rows"

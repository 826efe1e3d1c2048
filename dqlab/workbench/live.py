"""The workbench itself: widgets that run a comparison at a kernel and, in the built book, the same choices over stored runs."""

from __future__ import annotations

import dataclasses
import html
import itertools
import os
import threading
import warnings
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ..comparison import Comparison, compare, problem_of
from ..explore import Control, Page, explore, frame
from ..explore._widgets import build_mimebundle, read_upload
from ..figures.confidence_bands import bands
from ..lab import TrialStream
from .fields import FIELDS, METHODS, PROBLEMS, entry
from .kept import BUDGETS, UNITS, runs

HARD = "hard: κ = 300, 30 numbers"
NOBODY, FILE = "nobody", "a file of your own"
SHARES = (1 / 8, 1 / 4, 1 / 2, 1)  # of the budget, one after the other, so that the curves grow
NUMBERS, STOPPED = itertools.count(1), set[int]()  # of runs
LABELS = {"problem": "Problem", "field": "Who takes part", "unit": "Measured in"}


def bench(
    methods: Mapping[str, Any] | None = None, problems: Mapping[str, Any] | None = None
) -> Workbench | Control | Page:
    """Compare methods by moving controls.

    Parameters
    ----------
    methods, problems : mapping, optional
        Further choices, by name: entries as `dqlab.compare` takes them.

    Returns
    -------
    Workbench or Page
        `Workbench` at a kernel; while the book is built, a page that answers from stored runs.

    Examples
    --------
    >>> from dqlab import workbench
    >>> live = workbench.bench()
    >>> live.choose("easy: κ = 10, 30 numbers", ["GD, 64 bits", "DQ-GD, 4 bits"], budget=6000, trials=2)
    >>> live.run(wait=True)
    >>> live.compared.table().index[0]
    'DQ-GD, 4 bits'
    """
    if os.environ.get("DQLAB_BOOK") == "1":
        return explore(
            lambda problem, field, unit: bands(chosen(problem, field, unit), unit),
            lambda problem, field, unit: words(chosen(problem, field, unit), unit),
            labels=LABELS,
            problem=[name for name in PROBLEMS if name != HARD],  # a page has no room for more pictures
            field=list(FIELDS),
            unit=list(UNITS),
        )
    return Workbench({**METHODS, **(methods or {})}, {**PROBLEMS, **(problems or {})})


def chosen(problem: str, field: str, unit: str) -> dict[str, Any]:
    """The stored curves of a field."""
    kept = runs()[problem, unit]
    return {name: kept[name] for name in FIELDS[field]}


def words(curves: Mapping[str, Any], unit: str) -> str:
    """How near every method came, in words."""
    ends = sorted((curve.left[-1], name, curve.cost[-1]) for name, curve in curves.items())
    told = ", ".join(f"{name} {left:.1g} after {cost:,.3g} {unit}" for left, name, cost in ends)
    return f"Share of the first error that is left, the nearest first: {told}."


class Stoppable(NamedTuple):
    """A problem whose trials end as soon as the run with this number is stopped."""

    held: Any
    number: int

    def __call__(self, stream: Any) -> Any:
        if self.number in STOPPED:
            raise InterruptedError("stopped")
        return self.held(stream) if callable(self.held) else self.held


class Workbench:
    """The workbench at a kernel.

    Attributes
    ----------
    widget : ipywidgets.VBox
    compared : Comparison or None
        The latest result, as `dqlab.compare` returns it, with its ``table()``, ``code()`` and ``toml()``.
    """

    def __init__(self, methods: Mapping[str, Any], problems: Mapping[str, Any]) -> None:
        import ipywidgets as w

        self.methods, self.problems = dict(methods), dict(problems)
        self.compared: Comparison | None = None
        self._number, self._worker = 0, threading.Thread()
        first = (*FIELDS["fewer and fewer bits"],)
        wide = {"style": {"description_width": "8em"}, "layout": w.Layout(width="min(100%, 32em)")}
        self.problem = w.Dropdown(options=[*problems, FILE], description="Problem", **wide)
        self.upload = w.FileUpload(multiple=False, description="Choose the file")
        self.target = w.Text(placeholder="its name, or its number", description="Column to explain", **wide)
        bases = {"guess it": None, "0": 0, "1": 1}
        self.index_base = w.Dropdown(options=list(bases.items()), description="First index", **wide)
        self.n_features = w.Text(placeholder="as many as the file has", description="Features", **wide)
        self.field = [
            w.Dropdown(options=[NOBODY, *methods], value=name, description=f"Method {place}", **wide)
            for place, name in enumerate(first, 1)
        ]
        self.unit = w.ToggleButtons(options=UNITS, description="Budget in", style={"button_width": "auto"})
        self.budget = w.FloatText(value=BUDGETS[next(iter(PROBLEMS))][0], description="Budget", **wide)
        self.trials = w.IntSlider(value=5, min=1, max=30, description="Trials", **wide)
        buttons = {
            "Run": (self.run, "success"), "Stop": (self.stop, "warning"), "Export": (self.export, ""),
        }  # fmt: skip
        self.buttons = {name: w.Button(description=name, button_style=style) for name, (_, style) in buttons.items()}
        for name, (action, _) in buttons.items():
            self.buttons[name].on_click(lambda _, action=action: action())
        self._said, self._stage = w.HTML(), w.HTML()
        own = w.VBox([self.upload, self.target, w.Label("For a LIBSVM file:"), self.index_base, self.n_features])
        own.layout.display = "none"
        self.problem.observe(
            lambda change: own.layout.set_trait("display", "" if change.new == FILE else "none"), "value"
        )
        for control in (self.problem, self.unit):
            control.observe(self._suggest, "value")
        rows = [self.problem, own, *self.field, self.unit, self.budget, self.trials, w.HBox([*self.buttons.values()])]
        self.widget = w.VBox([*rows, self._said, self._stage])
        self._show(
            bands(chosen(next(iter(PROBLEMS)), "fewer and fewer bits", "bits")), "Kept runs of these four methods."
        )
        self._say("Kept runs. Press Run for runs of your own.")

    def choose(
        self, problem: str, methods: Any, unit: str = "bits", budget: float | None = None, trials: int = 5
    ) -> None:
        """Set the controls, as one would by hand."""
        self.problem.value, self.unit.value, self.trials.value = problem, unit, trials
        for place, control in enumerate(self.field):
            control.value = methods[place] if place < len(methods) else NOBODY
        if budget is not None:
            self.budget.value = budget

    def run(self, wait: bool = False) -> None:
        """Run the comparison that the controls describe; the curves grow as the budget is spent."""
        if self._worker.is_alive():
            return
        self._number = next(NUMBERS)
        self._worker = threading.Thread(target=self._work, daemon=True)
        self._worker.start()
        if wait:
            self._worker.join()

    def stop(self) -> None:
        """Stop the runs; results so far are kept."""
        STOPPED.add(self._number)

    def export(self, folder: str | Path = "workbench-results") -> None:
        """Write table, trials, figure, script and experiment file."""
        if self.compared is None:
            self._say("Nothing to export: press Run first.")
            return
        self._say(f"Written to the folder {self.compared.export(folder)}.")

    def described(self) -> dict[str, Any]:
        """The problem that the controls describe."""
        if self.problem.value != FILE:
            return dict(self.problems[self.problem.value])
        if not self.upload.value:
            raise ValueError("choose the file first")
        name, content = read_upload(self.upload)
        path = Path("workbench-files", Path(name).name)
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(content)
        typed = {"target": self.target.value.strip(), "n_features": self.n_features.value.strip()}
        options = {key: int(text) if text.lstrip("-").isdigit() else text for key, text in typed.items() if text}
        if self.index_base.value is not None:
            options["index_base"] = self.index_base.value
        return {"kind": "LeastSquares", "file": str(path.resolve()), **options}

    def _work(self) -> None:
        try:
            described = self.described()
            held = problem_of(described)
            example = held(TrialStream(0, 0)) if callable(held) else held
            drawn = Stoppable(held, self._number)
            names = dict.fromkeys(control.value for control in self.field if control.value != NOBODY)
            field = {name: entry(name, example) if name in METHODS else self.methods[name] for name in names}
            for share in SHARES:
                self._say(f"Running: {share:.0%} of the budget …")
                with warnings.catch_warnings():
                    warnings.simplefilter("ignore")
                    found = compare(
                        field,
                        drawn,
                        share * self.budget.value,
                        unit=self.unit.value,
                        trials=self.trials.value,
                        progress=False,
                    )
                if self._number in STOPPED:
                    self._say("Stopped.")
                    return
                if not found.sweep.frame.empty:
                    self.compared = dataclasses.replace(found, problem=described)
                    self._show(found.figure(), found.words(), found.table())
            failed = {
                failure.params["method"]: failure.traceback.strip().splitlines()[-1] for failure in found.sweep.failures
            }
            self._say("; ".join(f"{name}: {reason}" for name, reason in failed.items()) or "Done.")
        except Exception as error:  # shown beside the controls, where it can be corrected
            self._say("Stopped." if self._number in STOPPED else f"{type(error).__name__}: {error}")

    def _suggest(self, change: Any) -> None:
        budgets = BUDGETS.get(self.problem.value, (100_000, 1000, 10.0))
        self.budget.value = budgets[UNITS.index(self.unit.value)]

    def _say(self, text: str) -> None:
        self._said.value = f'<p role="status">{html.escape(text)}</p>'

    def _show(self, figure: Any, text: str, table: Any = None) -> None:
        from ..figures import table as as_table

        drawn = frame(lambda: figure, text, {}).html
        if table is not None:
            drawn += as_table(table.reset_index(), "What is left of the first error, with 95 % confidence").html
        self._stage.value = drawn

    def _repr_mimebundle_(self, include: Any = None, exclude: Any = None) -> Any:
        return build_mimebundle(self.widget, repr(self))

    def __repr__(self) -> str:
        return "Workbench: " + (repr(self.compared) if self.compared else "nothing has run yet")

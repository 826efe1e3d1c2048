"""Which method is nearest after a given number of bits? `dqlab.compare` runs several on the same problems, and says how certain the answer is."""

from __future__ import annotations

import functools
import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from .. import _checks
from .._jit._generic import given_name
from ..algorithms._engine.entry_point import run
from ..figures.confidence_bands import COSTS, bands, curves
from ..lab import TrialStream, sweep
from ..lab.results import Sweep
from . import export as scripts
from . import ranking, tuning
from .tuning import TRIALS as TUNING

# Not public, but ``import *`` has given them since the first release.
_RELEASED = [
    "COSTS", "Entry", "Sweep", "TUNING", "TrialStream", "as_tuple", "bands", "curves", "draw", "error_left", "given_name",
    "label", "named", "problem_of", "race", "run", "run_for_seconds", "scripts", "sweep", "tuning",
]  # fmt: skip
__all__ = ["Comparison", "compare", *_RELEASED]


class Entry(NamedTuple):
    """One entry of a comparison: a method, its quantizer, and its options."""

    method: Any
    quantizer: Any = None
    options: tuple[tuple[str, Any], ...] = ()

    def with_stepsize(self, stepsize: float) -> Entry:
        """The same with another step size."""
        if hasattr(self.method, "_replace"):
            return self._replace(method=self.method._replace(stepsize=stepsize))
        return self._replace(options=tuple((dict(self.options) | {"stepsize": stepsize}).items()))


def compare(
    methods: Mapping[str, Any] | Sequence[Any],
    problem: Any,
    budget: float,
    *,
    unit: str = "bits",
    accuracy: float = 1e-3,
    stepsizes: Sequence[float] | None = None,
    trials: int = 10,
    seed: int = 0,
    **how: Any,
) -> Comparison:
    """Run methods on the same problems with the same budget, and compare how near they come to the minimiser.

    If the problem does not know its minimiser, the loss takes the place of the distance.

    Parameters
    ----------
    methods : dict or sequence
        Each is a method as `dqlab.run` takes it, or ``(method, quantizer)``, or ``(method, quantizer, options)``; or a dict as in an
        experiment file, such as ``{"method": "dq_gd", "quantizer": {"kind": "TopK", "kept": 5}}``. Pass them in a dict to name them.
    problem : problem, function of a stream, or dict
        One problem for all trials; or a function that draws one, such as ``lambda stream: dq.problems.random_spectrum(10.0, stream("problem"), n=50)``;
        or one by name, such as ``{"kind": "random_spectrum", "kappa": 10.0, "n": 50}`` or ``{"kind": "LeastSquares", "data": "diabetes"}``.
    budget : float
        What every method may spend.
    unit : {"bits", "steps", "seconds"}
        The unit of the budget. Bits are those that workers send; seconds need a `link` among a method's options.
    accuracy : float
        The share of the initial error that may be left: the table says what it cost to reach this.
    stepsizes : sequence of float, optional
        Every method tries them in three separate trials, and then runs with its best one. By default every method has its own step size.
    trials : int
        The number of trials. In a trial all methods see the same problem and the same random draws.
    seed : int
    **how
        store, backend, jobs, progress, changed: as for `dqlab.lab.sweep`. A store also keeps the trials that tune step sizes.

    Returns
    -------
    Comparison

    Raises
    ------
    TypeError, ValueError
        For arguments of the wrong kind or range.

    Examples
    --------
    >>> import dqlab as dq
    >>> fine, coarse = (dq.quantizers.UniformScalar(levels, dim=10) for levels in (1024, 16))
    >>> def problem(stream):
    ...     return dq.problems.random_spectrum(10.0, stream("problem"), n=10)
    >>> race = {"10 bits": ("dq_gd", fine), "4 bits": ("dq_gd", coarse)}
    >>> dq.compare(race, problem, budget=4000, trials=5).table().index.tolist()
    ['4 bits', '10 bits']
    """
    _checks.choice(unit, "unit", tuple(COSTS))
    held = problem_of(problem)
    example = functools.cache(lambda: held(TrialStream(seed, 0)) if callable(held) else held)
    sizes = None if stepsizes is None else _checks.vector(stepsizes, "stepsizes")
    if sizes is not None and not sizes.size:
        raise ValueError("stepsizes: expected at least one, got none")
    entries = named(methods, example, None if sizes is None else float(sizes[0]))
    common = {
        "problem": {"problem": held}, "budget": [_checks.positive(budget, "budget")], "unit": [unit],
        "accuracy": [_checks.positive(accuracy, "accuracy")],
    }  # fmt: skip
    chosen = {}
    if sizes is not None:
        chosen = tuning.best(race, entries, common, sizes, seed, **how)
        entries = {name: entry.with_stepsize(chosen[name]) for name, entry in entries.items()}
    result = sweep(race, common | {"method": entries}, trials, seed, **how)
    return Comparison(result, entries, problem, budget, unit, accuracy, chosen, seed)


def problem_of(problem: Any) -> Any:
    """A problem, or a function that draws one; a dict is turned into what it describes."""
    if not isinstance(problem, Mapping):
        return problem
    from . import specs

    return specs.problem(problem)


def named(
    methods: Mapping[str, Any] | Sequence[Any], example: Callable[[], Any] | None = None, stepsize: float | None = None
) -> dict[str, Entry]:
    """All entries by name; `example` returns a problem, which entries that are dicts need."""

    def made(name: str, one: Any) -> Any:
        if not isinstance(one, Mapping) or example is None:
            return one
        from . import specs

        return specs.method(one, example(), ("methods", name), stepsize)

    if isinstance(methods, Mapping):
        methods = {str(name): made(str(name), one) for name, one in methods.items()}
    else:
        methods = [made(str(place), one) for place, one in enumerate(methods)]
        names = [label(Entry(*as_tuple(one))) for one in methods]
        if len(set(names)) < len(names):
            raise ValueError(
                f"methods: several are called {max(names, key=names.count)!r}; a dict gives them names of their own"
            )
        methods = dict(zip(names, methods, strict=True))
    entries = {}
    for name, one in methods.items():
        entry = Entry(*as_tuple(one))
        entries[name] = entry._replace(options=tuple(dict(entry.options or {}).items()))
    if not entries:
        raise ValueError("methods: expected at least one")
    return entries


def as_tuple(one: Any) -> tuple[Any, ...]:
    """(method, quantizer, options), as far as given; a NamedTuple is a method alone."""
    return tuple(one) if type(one) in (tuple, list) else (one,)


def label(entry: Entry) -> str:
    """A name for an entry without one."""
    method = (
        entry.method
        if isinstance(entry.method, str)
        else getattr(entry.method, "__name__", given_name(type(entry.method)))
    )
    return method if entry.quantizer is None else f"{method}, {entry.quantizer}"


def race(stream: Any, method: Entry, problem: Any, budget: float, unit: str, accuracy: float) -> dict[str, Any]:
    """Run one method in one trial: what it had spent at each step, and how near it was."""
    drawn = problem(stream) if callable(problem) else problem
    options = dict(method.options) | {"seed": int(stream("run").integers(1 << 62))}
    if unit == "seconds":
        finished = run_for_seconds(method, drawn, budget, options)
    else:
        length = {"budget_bits": budget} if unit == "bits" else {"steps": int(budget)}
        finished = run(method.method, drawn, method.quantizer, **length, **options)
    cost = {"bits": finished.bits_up, "steps": finished.recorded, "seconds": finished.seconds}[unit]
    paid = max(int(np.searchsorted(cost, budget * (1 + 1e-12), side="right")), 1)
    cost, left = cost[:paid], error_left(finished)[:paid]
    reached = np.flatnonzero(left <= accuracy)
    return {
        "log_error": float(np.log10(max(left[-1], 1e-300))) if np.isfinite(left[-1]) else math.inf,
        "needed": float(cost[reached[0]]) if reached.size else math.inf,
        "cost": cost.astype(float),
        "left": left,
    }


def run_for_seconds(method: Entry, problem: Any, budget: float, options: dict[str, Any]) -> Any:
    """A run that lasts at least `budget` seconds; steps may differ in duration."""
    steps, taken = 1, 0.0
    while taken < budget:
        finished = run(method.method, problem, method.quantizer, steps=steps, **options)
        taken = finished.seconds[-1]
        if not taken > 0:
            raise ValueError("unit: steps take no time; give every method a link, such as dqlab.clock.Link(up=1e6)")
        steps = int(steps * max(budget / taken, 1.0) * 1.02) + 1
    return finished


def error_left(finished: Any) -> np.ndarray:
    """The relative error: the distance to the minimiser or, if that is not known, the loss, over its initial value."""
    history = getattr(finished, "gaps", finished.distance if hasattr(finished, "distance") else finished.objective)
    if np.isnan(history[0]):
        history = finished.loss
        if not history.size or history[0] <= 0 or (history < 0).any():
            raise ValueError(
                "problem: its minimiser is not known, so losses are compared; they must be recorded, and positive"
            )
    return np.asarray(history / history[0])


@dataclass(frozen=True, eq=False)
class Comparison:
    """The result of `compare`.

    Attributes
    ----------
    sweep : dqlab.lab.Sweep
        Every method in every trial: ``needed`` is what it cost to reach the accuracy; ``cost`` and ``left`` are the whole curves.
    stepsizes : dict
        The tuned step sizes, by method.
    """

    sweep: Sweep
    entries: dict[str, Entry]
    problem: Any
    budget: float
    unit: str
    accuracy: float
    stepsizes: dict[str, float]
    seed: int

    @classmethod
    def read(cls, path: Any) -> Comparison:
        """A comparison from a file that `save` wrote, or from its `store`, finished or not. It has tables and plots, but not ``code()`` and ``toml()``.

        Raises
        ------
        ValueError
            If the file or folder holds another sweep.
        """
        found = Sweep.read(path)
        frame, missing = found.frame, {"method", "budget", "unit", "accuracy", "left"} - set(found.frame.columns)
        if missing:
            raise ValueError(
                f"path: {path} holds no comparison" + (", or no trial has ended yet" if frame.empty else "")
            )
        budget, unit, accuracy = frame[["budget", "unit", "accuracy"]].iloc[0]
        entries = {name: Entry(None) for name in frame["method"].unique()}
        return cls(found, entries, None, float(budget), unit, float(accuracy), {}, found.meta["seed"])

    @property
    def trials(self) -> int:
        """How often every method ran."""
        return int(self.sweep.meta["trials"])

    @property
    def dim(self) -> int | None:
        """The dimension of the problem; None if no quantizer tells it."""
        return next((one.quantizer.dim for one in self.entries.values() if hasattr(one.quantizer, "dim")), None)

    def table(self, confidence: float = 0.95) -> Any:
        """One row per method, the nearest first.

        Returns
        -------
        pandas.DataFrame
            ``left``, the geometric mean of the share of the initial error that is left, with its confidence interval ``low`` to ``high``;
            ``wins``, the share of the trials in which the method was the nearest; the median cost of reaching the accuracy, infinite if
            most trials did not reach it; and the step size, if it was tuned.

            A run that ends farther away than it began wins nothing. Errors that differ only by rounding, and all below
            1e-12, are ties: tied methods split the win, and the one that reached the accuracy for less stands first.
        """
        import pandas as pd

        if self.sweep.frame.empty and self.sweep.failures:
            cause = self.sweep.failures[0].traceback.splitlines()[-1]
            raise ValueError(f"methods: every trial failed, the first with {cause}")
        ends = self.sweep.summary("method", "log_error", confidence).set_index("method")
        by_trial = self.sweep.frame.pivot(index="trial", columns="method", values="log_error")
        table = pd.DataFrame({"left": 10 ** ends["mean"], "low": 10 ** ends["low"], "high": 10 ** ends["high"]})
        table["wins"] = ranking.count_wins(by_trial)
        needed = table[f"{self.unit} to {self.accuracy:g}"] = self.sweep.frame.groupby("method")["needed"].median()
        if self.stepsizes:
            table["stepsize"] = pd.Series(self.stepsizes)
        return table.iloc[ranking.rank(ends["mean"], needed[table.index])]

    def plot(self, ax: Any = None) -> Any:
        """Draw the share of the initial error that is left against its cost: geometric means with 95 % confidence bands.

        Returns
        -------
        matplotlib axes
        """
        import matplotlib.pyplot as plt

        from ..figures._ticks import label_log_axis

        ax = plt.subplots()[1] if ax is None else ax
        for name, curve in curves(self.sweep.frame).items():
            (line,) = ax.plot(curve.cost, curve.left, label=name)
            if self.trials > 1:
                ax.fill_between(curve.cost, curve.low, curve.high, color=line.get_color(), alpha=0.2)
        ax.set(xlabel=COSTS[self.unit], ylabel="share of the first error left", yscale="log")
        label_log_axis(ax.yaxis)
        ax.legend()
        return ax

    def figure(self, limits: Mapping[str, tuple[Any, Any]] | None = None) -> Any:
        """The same in the style of the book's pictures: ``dq.figures.show(compared.figure(), compared.words())``.

        Parameters
        ----------
        limits : mapping, optional
            Bounds from theory: a label, and a curve (cost, share of the initial error).

        Returns
        -------
        matplotlib.figure.Figure
        """
        return bands(curves(self.sweep.frame), self.unit, limits)

    def words(self) -> str:
        """The picture in words, for readers who cannot see it."""
        ends = ", ".join(f"{name} {left:.1g}" for name, left in self.table()["left"].items())
        return f"Share of the first error that is left after {self.budget:g} {self.unit}, the nearest first: {ends}."

    def save(self, path: Any) -> Any:
        """Write every trial to a .csv, .npz or .json file, which `dqlab.lab.Sweep.read` opens."""
        return self.sweep.save(path)

    def export(self, folder: Any) -> Path:
        """Write everything that others may need into a folder.

        These are ``table.csv``; ``results.csv`` with every trial; ``figure.svg``; and ``compare.py`` and ``experiment.toml``, which repeat the
        comparison and are left out if it cannot be written down.
        """
        folder = Path(folder)
        folder.mkdir(parents=True, exist_ok=True)
        self.table().to_csv(folder / "table.csv")
        self.save(folder / "results.csv")
        draw(self.figure(), folder / "figure.svg")
        for name, write in (("compare.py", self.code), ("experiment.toml", self.toml)):
            try:
                (folder / name).write_text(write(), encoding="utf-8")
            except ValueError:  # it contains Python objects that cannot be written down
                (folder / name).unlink(missing_ok=True)
        return folder

    def code(self) -> str:
        """The lines of Python that repeat this comparison.

        Raises
        ------
        ValueError
            If the problem is an object: only a function that draws it can be written down.
        """
        return scripts.script(self)

    def toml(self) -> str:
        """The experiment file that repeats this comparison, for ``dqlab run``.

        Raises
        ------
        ValueError
            If the problem, a method or a quantizer is a Python object that has no name in the library.
        """
        return scripts.experiment(self)

    def __repr__(self) -> str:
        return f"Comparison({len(self.entries)} methods, {self.budget:g} {self.unit})\n{self.table().to_string(float_format='{:.3g}'.format)}"


def draw(figure: Any, path: Path) -> None:
    """Write a picture without a date or random identifiers: the same results give the same bytes."""
    import matplotlib

    dated = {".svg": {"Date": None}, ".pdf": {"CreationDate": None}}
    with matplotlib.rc_context({"svg.hashsalt": "dqlab"}):
        figure.savefig(path, metadata=dated.get(path.suffix.lower()))

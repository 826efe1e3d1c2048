"""The result of a comparison: its table, its figure, and the files that repeat it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np
from numpy.typing import ArrayLike

from .._jit.instances.hints import explain_loading, explain_missing
from .._support import _checks
from .._support._guesses.calls import explain_methods
from ..algorithms._engine.options.horizons import Result
from ..algorithms._engine.options.parameters import check_flag
from ..figures import Line
from ..figures.confidence_bands import Quantity, curves
from ..lab.lost import is_lost
from ..lab.results import Sweep
from . import choices
from ._export import csv_files, export, result_files, script
from ._export.folders import RECORD, stage_export
from ._race.repeat import repeat_trial
from ._scores import arrivals, costs, metrics, other_metrics, placing, refutations, units
from ._scores.references import share_reference
from ._table import columns, terminal
from .chart import COLUMN, PAGE, Chart, draw_charts
from .entries import Entry
from .entries.arguments import MetricFunction

if TYPE_CHECKING:
    import pandas as pd
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

    from .preprocessing import Rows


@explain_missing(
    "comparison.table() has a row per method, comparison.arrivals() the costs of reaching the accuracy, "
    "comparison.curves() the curves, and comparison.sweep.frame all trials; "
    "comparison.run(method).model is a trained model; "
    "comparison.plot() draws it, comparison.words() describes it, and comparison.save(path) stores it"
)
@explain_loading
@explain_methods
@dataclass(frozen=True, eq=False)
class Comparison:
    """The result of `compare`.

    Attributes
    ----------
    sweep : dqlab.lab.Sweep
        Every method in every trial. ``needed`` is the cost of reaching the accuracy; ``cost`` and ``left`` are the
        whole curves, and ``left * scale`` is the metric itself. ``bits_per_coordinate`` is what a worker sent, on average
        over the steps in which it sent anything.
    stepsizes : dict
        The tuned step sizes, by method.
    metric : str or None
        What was compared, or the name of your function; None for results of a release that did not record it.
    multipliers : dict
        The tuned multiples of the theoretical step size, by method.
    edges : dict
        For every method with a tuned value at an edge of its grid: "smallest" or "largest" if that is only its step
        size or multiplier, and otherwise a text such as "largest momentum, smallest stepsize". A value below which
        there is none, such as a momentum of 0 or one local step, is not at an edge.
    settings : dict
        The values that were chosen from the option ``tune``, and a tuned ``multiplier``, by method. An entry that kept
        its default step size beside tuned rivals has ``stepsize="default"``.
    links : dict
        The clocks by name, if there were links. Methods in `sweep` and `table` then have their settings in their names,
        because an entry may run with other settings on every link.
    downlink_weight : float or None
        As in `compare`; None if the unit has none.
    stay, mixed_penalties, tune_by_arrival
        As in `compare`.
    """

    sweep: Sweep
    entries: dict[str, Entry]
    problem: Any
    budget: float
    unit: str
    accuracy: float
    stepsizes: dict[str, float]
    seed: int
    metric: str | None = None
    multipliers: dict[str, float] = field(default_factory=dict)
    edges: dict[str, str] = field(default_factory=dict)
    specs: Mapping[str, Any] = field(default_factory=dict, repr=False)  # the entries that were given as dicts
    settings: dict[str, dict[str, Any]] = field(default_factory=dict)
    links: dict[str, Any] = field(default_factory=dict)
    picks: dict[str, dict[str, Any]] = field(default_factory=dict, repr=False)  # by link and entry
    downlink_weight: float | None = None
    stay: float | None = None
    _functions: Mapping[str, MetricFunction] = field(default_factory=dict, repr=False)  # the user's metrics, by name
    mixed_penalties: bool = False
    tune_by_arrival: bool = False
    _rows: Rows | None = field(default=None, repr=False)  # of a problem that was given as a dict with a table
    _parameters: Mapping[str, object] = field(default_factory=dict, repr=False)  # of the trials, apart from the method

    @classmethod
    def read(cls, path: Path | str) -> Comparison:
        """A comparison from a file that `save` wrote, from the folder of `export`, or from its `store`, finished or not.

        It has tables and plots, but not ``code()`` and ``toml()``. A store gives its last comparison whose tuning has
        ended; its folders ``history/1``, ``history/2``, ... give the earlier ones.

        Raises
        ------
        ValueError
            If the file or folder holds another sweep.
        """
        if Path(path, RECORD).is_file():
            path = Path(path, "results.csv")
        found = Sweep.read(path)
        frame, missing = found.frame, {"method", "budget", "unit", "accuracy", "left"} - set(found.frame.columns)
        if missing:
            raise ValueError(
                f"path: {path} holds no comparison" + (", or no trial has ended yet" if frame.empty else "")
            )
        budget, unit, accuracy = frame[["budget", "unit", "accuracy"]].iloc[0]
        entries = {name: Entry(None) for name in frame["method"].unique()}
        seed, metric = found.meta["seed"], metrics.read_metric(frame)
        tuned = choices.read_choices(found, path)
        if "stay" in frame:
            tuned["stay"] = float(frame["stay"].iloc[0])
        if "downlink_weight" in frame:
            tuned["downlink_weight"] = float(frame["downlink_weight"].iloc[0])
        found = replace(found, frame=share_reference(frame))
        return cls(found, entries, None, float(budget), unit, float(accuracy), seed=seed, metric=metric, **tuned)

    @property
    def trials(self) -> int:
        """How often every method ran."""
        return int(self.sweep.meta["trials"])

    @property
    def dim(self) -> int | None:
        """The dimension of the problem; None if no quantizer tells it."""
        return next((one.quantizer.dim for one in self.entries.values() if hasattr(one.quantizer, "dim")), None)

    def table(self, confidence: float = 0.95) -> pd.DataFrame:
        """One row per method, the best first.

        Returns
        -------
        pandas.DataFrame
            - ``left``: the geometric mean of the final value of the metric over the largest initial value of any entry,
              with its confidence interval ``low`` to ``high``.
            - ``wins``: the fraction of trials in which the method was the best.
            - The median cost of reaching the accuracy or the target, infinite if most trials did not reach it. It is
              in the unit of the budget, so ``bits to 0.001`` are the uplink bits of all workers.
            - ``unconfirmed``, as in `arrivals`, if there are such trials.
            - ``gap``, ``loss``, ``gradient_norm`` or your metric: the geometric mean of the final value itself.
            - The mean final value of every further metric; geometric for positive distances, gaps, losses and norms.
            - The confidence interval of each of these, such as ``gap_low`` to ``gap_high``.
            - ``spent``, if the option ``steps`` ended a run before the budget did: the mean cost at the end.
            - ``up_per_worker`` and ``down_per_worker``: a worker's mean uplink and downlink bits in the whole run.
            - ``stepsize``, if tuned or theoretical (then the median over trials); ``multiplier``, if tuned;
              ``theorem``, the source of a theoretical step size; and ``edge``, if a tuned value is the smallest or
              largest that was tried.
            - ``failed``, if trials raised an error: their number. Methods with fewer stand first.
            - ``warning``, if trials clipped harmfully, diverged or stalled; ``sweep.frame`` has the texts.
            - ``identical``, if all trials of some method gave the same curve. Its interval then has no width, and says
              nothing about other starts or problems.

            Ratios mean nothing if losses are negative, or if your metric is maximised or not positive. The metric's
            column, ``low`` and ``high`` are then its arithmetic mean and interval; ``left`` is omitted, and so is the
            cost unless there is a target.

            A run that ends worse than it began wins nothing, and has not arrived. Errors that differ only by rounding, and all below 1e-12,
            are ties: tied methods split the win, and the one that reached the accuracy for less stands first.
            A run that diverged wins nothing and reaches no accuracy, whatever its metric, and its method stands last.
            With `tune_by_arrival`, the entries that arrived most often stand first, by their median cost.

            An entry that ``steps`` ended early is placed by the values of all entries at the cost that it spent, unless
            it leads or has arrived all the same. Its wins are then NaN, and no rival wins a trial in which it was ahead.
            If it has missed the accuracy, it stands below those that reached it.

            With `mixed_penalties`, if an entry failed in every trial, and in a saved result whose runs refute its f* or
            minimiser, the rows keep the order of the entries, and there are no wins.
        """
        frame = self._read_frame()
        failed = Counter(one.params["method"] for one in self.sweep.failures if not is_lost(one))
        table = columns.summarise_finals(self.sweep, self.metric, confidence)
        if not self._explain_unranked():
            order, wins = placing.place_entries(frame, self._ranks_by_arrival(), failed)
            table = table.loc[order].assign(wins=wins)
        if absent := self._list_absent():
            table = table.reindex([*table.index, *absent])
        columns.add_needed(table, frame, self.unit, self.accuracy, self.tune_by_arrival)
        if "left" in table and self._is_absolute():
            finals = frame.assign(final=frame["log_error"] + np.log10(frame["scale"]))
            columns.add_metric(table, str(self.metric), finals, True, confidence)
        columns.add_ends(table, frame, confidence)
        stepsizes = choices.list_stepsizes(self.settings, self.picks) | self.stepsizes
        columns.add_tuning(table, frame, stepsizes, self.multipliers, self.edges, self.settings)
        columns.add_remarks(table, frame, failed)
        return table

    def _ranks_by_arrival(self) -> bool:
        return self.tune_by_arrival and not arrivals.find_obstacle(self.sweep.frame)

    def _list_absent(self) -> list[str]:
        """The entries without a finished trial."""
        finished = set(self.sweep.frame["method"])
        failing = dict.fromkeys(str(failure.params["method"]) for failure in self.sweep.failures)
        return [name for name in failing if name not in finished]

    def _explain_unranked(self) -> str:
        """Why the table ranks nothing; "" if it does."""
        if self.mixed_penalties:
            return "each with its own penalty"
        if absent := self._list_absent():
            return f"not ranked because {', '.join(absent)} could not run"
        finding = refutations.find_refutation(self.sweep.frame, self.tune_by_arrival or bool(self.links))
        return "" if finding is None else f"not ranked because {finding.event}"

    def arrivals(self, confidence: float = 0.95) -> pd.DataFrame:
        """What every method has spent when it reaches the accuracy or the target: as ordered in `table`, the misses last.

        Returns
        -------
        pandas.DataFrame
            - ``arrived``: the fraction of trials that reached it. With `tune_by_arrival` a run must also end there.
            - ``steps``, and the ``uplink`` bits, ``downlink`` bits and ``gradients`` of one worker, and the ``samples``
              of all workers: medians over the trials. A trial that did not arrive counts as infinite. Samples are NaN
              if they were not counted.
            - Their intervals, such as ``steps_low`` to ``steps_high``: the order statistics that cover the median with
              this confidence. With too few trials for that, fewer than six at 95 %, they are the range.
            - ``unconfirmed``: the trials that arrived, but ended too soon to show that the accuracy lasts; see `stay`.

        Raises
        ------
        ValueError
            If there is nothing to arrive at: your metric has no target, or the loss is negative.

        Warns
        -----
        UserWarning
            Of the costs that a result of 0.13 or earlier lacks, and of those that no workers could achieve. They are NaN.
        """
        frame = self._read_frame()
        if obstacle := arrivals.find_obstacle(frame):
            raise ValueError(obstacle)
        order = self.table(confidence).index.drop(self._list_absent())
        table = arrivals.tabulate_arrivals(frame, self.unit, self.tune_by_arrival, confidence).loc[order]
        arrivals.report_unknown(table, frame)
        return table.sort_values("arrived", key=lambda arrived: arrived <= 0.5, kind="stable")

    def write_arrivals(self, confidence: float = 0.95, *, latex: bool = False) -> str:
        """The `arrivals` as text, or as a ``tabular`` for LaTeX; an interval follows its median in brackets."""
        return arrivals.write_arrivals(self.arrivals(confidence), latex)

    def standings(self, confidence: float = 0.95) -> pd.DataFrame:
        """The time to the accuracy, of a comparison with ``links``: one row per link and entry, the fastest first.

        Returns
        -------
        pandas.DataFrame
            - ``verdict``: "fastest", "tied", "slower", "missed", or "failed" if no trial finished. The leader is the fastest of the entries that
              arrived most often. Another is slower only if the whole interval of its paired ratio to the leader is
              above 2**(1/4), the resolution of the step sizes; otherwise both are tied. The intervals are not corrected
              for the number of entries. An entry has missed, and has no time, unless it arrived in most trials and
              diverged in none.
            - ``seconds``: the geometric mean over the trials, with its interval ``low`` to ``high``. A trial that did
              not arrive counts with its whole budget. ``arrived`` is the fraction that did.
            - ``steps``, ``rounds``, ``gradients`` per worker, and the bits on the ``uplink`` (all workers) and the ``downlink``
              (one broadcast): means at arrival. On a graph, every message counts as uplink once per neighbour.
            - ``compute``: the seconds per gradient; ``encode``: the mean seconds per step for all encoding and decoding.
            - ``settings``: the tuned values; ``edge``: the names of those at an edge of their grid.
        """
        from .timed.standings import rank_links

        if not self.picks:
            raise ValueError("links: this comparison has none; give compare links={'slow': dq.clock.Link(up=1e6)}")
        return rank_links(self._read_frame(), self.picks, self.trials, confidence)

    def run(self, method: str, trial: int = 0) -> Result:
        """The run of one entry in one trial, whose ``model`` is what that trial has trained.

        A comparison stores only curves, so the trial runs again, with its tuned values and its random draws. The run
        has its loss and the comparison's metrics, at the steps that the comparison has recorded.

        Parameters
        ----------
        method : str
            A row of `table`.
        trial : int
            From 0.

        Raises
        ------
        ValueError
            For a trial that has failed, and for a comparison from `read`, which has neither problem nor methods.
        RuntimeError
            If a cost or a metric now differs from the trial's at any recorded step.

        Examples
        --------
        >>> import dqlab as dq
        >>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=4)
        >>> dq.compare(["GD"], problem, steps=20, trials=2).run("GD", trial=1).model.shape
        (4,)
        """
        if not self._parameters:
            raise ValueError(
                "run: a saved comparison has neither problem nor methods; repeat the call of compare, which is quick "
                "with its store, and ask that result"
            )
        _checks.choice(method, "method", tuple(self.entries))
        if _checks.integer(trial, "trial", 0) >= self.trials:
            raise ValueError(f"trial: expected a number from 0 to {self.trials - 1}, got {trial}")
        frame = self._read_frame()
        rows = frame[(frame["method"] == method) & (frame["trial"] == trial)].to_dict("records")
        if not rows:
            raise ValueError(f"trial: trial {trial} of {method!r} has failed; sweep.failures has its error")
        return repeat_trial(self.entries[method], self._parameters, self.seed, rows[0])

    def _read_frame(self) -> pd.DataFrame:
        if self.sweep.frame.empty and self.sweep.failures:
            lines = self.sweep.failures[0].traceback.splitlines()
            has_note = lines[-1].startswith("Raised by")  # which follows the error of a user's function
            cause = "\n".join(lines[-1 - has_note :])
            raise ValueError(f"methods: every trial failed, the first with {cause}")
        return self.sweep.frame

    def _is_absolute(self) -> bool:
        """Whether figures show the metric itself. Distances are relative, as the bounds of the theory are."""
        frame = self.sweep.frame
        return self.metric not in (None, "distance") and "scale" in frame and bool(frame["scale"].notna().all())

    def _describe_axis(self) -> Quantity:
        frame = self.sweep.frame
        if self.metric is None or not self._is_absolute():
            return Quantity(metrics.TITLES["distance"]) if self.metric == "distance" else Quantity()
        start = float(np.exp(np.log(frame["scale"]).mean()))
        title = metrics.TITLES.get(self.metric, self.metric.replace("_", " "))
        return Quantity(title, start, not metrics.is_signed(frame), metrics.is_maximised(frame))

    def _select(self, metric: str | None, against: str | None) -> tuple[pd.DataFrame, Quantity]:
        """The trials, in which ``left * scale`` against ``cost`` is what figures show of this metric, and its axis."""
        against = self.unit if against is None else against
        frame = costs.select_axis(self._read_frame(), against, self.unit, self.downlink_weight)
        if metric is None or metric == self.metric:
            return frame if self._is_absolute() else frame.assign(scale=1.0), self._describe_axis()
        _checks.choice(metric, "metric", (self.metric, *other_metrics.list_others(frame)))
        return other_metrics.select_other(frame, metric)

    def _build_chart(self, metric: str | None = None, bands: bool = True, against: str | None = None) -> Chart:
        frame, quantity = self._select(metric, against)
        means = curves(frame, absolute=True, logarithmic=quantity.logarithmic)
        if not bands:
            means = {name: mean._replace(low=mean.left, high=mean.left) for name, mean in means.items()}
        return Chart(means, *costs.describe_axis(against or self.unit, self.downlink_weight), quantity)

    def curves(self, per_trial: bool = False, *, metric: str | None = None, against: str | None = None) -> pd.DataFrame:
        """The curves of `plot` in long form, one row per point.

        Returns
        -------
        pandas.DataFrame
            ``method``, ``cost``, the mean ``value``, and its 95 % band ``low`` to ``high``, at 200 costs. A run keeps its
            value until its next recorded step is paid for.
            With `per_trial`: ``method``, ``trial``, ``cost`` and ``value`` at every recorded step.
        """
        import pandas as pd

        parts = []
        if per_trial:
            for row in self._select(metric, against)[0].itertuples():
                parts.append(
                    {"method": row.method, "trial": row.trial, "cost": row.cost, "value": row.left * row.scale}
                )
        else:
            for name, (cost, value, low, high) in self._build_chart(metric, against=against).curves.items():
                parts.append({"method": name, "cost": cost, "value": value, "low": low, "high": high})
        return pd.concat(map(pd.DataFrame, parts), ignore_index=True)

    def plot(
        self, ax: Axes | None = None, *, metric: str | None = None, bands: bool = True, against: str | None = None
    ) -> Axes:
        """Draw the metric against its cost on your axes, with 95 % confidence bands and a legend below them.

        The distance is drawn relative to its initial value, and every other metric as it is. Means are those of
        `table`: geometric on a logarithmic axis, or arithmetic on a linear one. `metric` names one of several,
        and `against` a cost as in `figure`.

        Returns
        -------
        matplotlib axes
        """
        return self._build_chart(metric, bands, against).plot(ax)

    def figure(
        self,
        limits: Mapping[str, tuple[ArrayLike, ArrayLike]] | None = None,
        *,
        looks: Mapping[str, Line] | None = None,
        width: float | None = None,
        metric: str | None = None,
        bands: bool = True,
        against: str | Sequence[str] | None = None,
    ) -> Figure:
        """The comparison as a figure for a paper: ``compared.figure().savefig("figure.pdf")`` has no Type 3 fonts.

        With links, it shows the `standings` by default. `dqlab.figures.show` enlarges it for a notebook's page.

        Parameters
        ----------
        limits : mapping, optional
            Bounds from theory: a label, and a curve (cost, metric over its initial value). They need a single panel.
        looks : mapping, optional
            A `dqlab.figures.Line` by method, for curves that must look the same in several figures.
        width : float, optional
            In inches: 3.3 by default, and 6.9 for several panels. The type has 7 and 8 points at any width.
        metric, bands
            As for `plot`.
        against : str or list of str, optional
            The cost on the horizontal axis, by default the unit of the budget: "steps", "rounds", the "uplink" bits,
            "downlink" bits or "gradients" of one worker, "total bits per worker", or the "bits" or "samples" of all
            workers. A list gives a panel for each.

        Returns
        -------
        matplotlib.figure.Figure
        """
        is_several = isinstance(against, Sequence) and not isinstance(against, str)
        axes: list[Any] = list(against or ()) if is_several else [against]
        if not axes or (limits and len(axes) > 1):
            raise ValueError(f"against: expected {'one cost for the limits' if axes else 'a cost'}, got {against!r}")
        if width is None:
            width = COLUMN if len(axes) == 1 else PAGE
        width = _checks.positive(width, "width")
        if self.picks and metric is None and against is None:
            from .timed.drawing import draw_standings

            return draw_standings(self.standings(), width)
        charts = [self._build_chart(metric, bands, axis) for axis in axes]
        start = charts[0].quantity.start
        scaled = {name: (cost, start * np.asarray(left)) for name, (cost, left) in (limits or {}).items()}
        return draw_charts([chart._replace(limits=scaled, looks=looks) for chart in charts], width)

    def words(self) -> str:
        """The picture in words, for readers who cannot see it."""
        if self.picks:
            from .timed.drawing import describe_standings

            return describe_standings(self.standings())
        column, digits = (self.metric, 3) if self._is_absolute() else ("left", 1)
        table = self.table().drop(self._list_absent())
        ends = table[column].map(f"{{:.{digits}g}}".format)
        text = placing.describe_ends(
            self.sweep.frame,
            table,
            ends,
            self._describe_axis().title,
            self._explain_unranked(),
            self._ranks_by_arrival(),
        )
        if untuned := choices.list_untuned(self.settings):
            text += f" At the default step size, and not tuned: {', '.join(untuned)}. {choices.REMEDY}"
        return text

    def save(self, path: Path | str) -> Path:
        """Write every trial to a .csv, .npz or .json file, which `read` opens."""
        return self.sweep.save(path)

    def export(
        self,
        folder: Path | str,
        *,
        looks: Mapping[str, Line] | None = None,
        figure: Figure | None = None,
        data: bool = False,
    ) -> Path:
        """Write everything that others may need into a folder.

        These are ``table.csv`` and ``arrivals.csv``; ``curves.csv`` for pgfplots; ``results.csv`` with every trial; ``figure.svg`` and
        ``figure.pdf``; and ``compare.py`` and ``experiment.toml``, which repeat the comparison. The script has your
        classes and functions. With ``data=True``, ``compare-data.npz`` gets a copy of the arrays that they or the problem
        use; otherwise the script says which to supply. If one of the two cannot be written, a warning says why; only a problem that is a dict has an experiment file. With links there is also ``standings.csv``. `looks` is passed to `figure`.
        The curves of a second metric are in ``curves-2.csv``, and so on. A `figure` of yours replaces the usual one.

        Only the unchanged files of an earlier export are replaced or deleted, and only when all new ones are written.

        Raises
        ------
        FileExistsError
            If any other file would be replaced. Nothing is written then.
        """
        folder = Path(folder)
        with stage_export(folder, result_files.OPTIONAL, export.list_inputs(self.problem)) as staging:
            self._write_files(folder, staging, figure or self.figure(looks=looks), copies_data=check_flag(data, "data"))
        return folder

    def _write_files(
        self,
        folder: Path,
        staging: Path,
        figure: Figure,
        tables: Mapping[str, pd.DataFrame] | None = None,
        copies_data: bool = False,
    ) -> None:
        """Write the files of an export for `folder` into `staging`. A question's `tables` replace all that rank."""
        unranked = list(tables["table.csv"]) if tables else None
        if not tables:
            tables = {"table.csv": self.table()}
            if not arrivals.find_obstacle(self.sweep.frame):
                tables["arrivals.csv"] = self.arrivals()
        for name, table in tables.items():
            csv_files.write_table(table.reset_index(), staging / name)
        csv_files.write_curves(self.curves(), staging / "curves.csv")
        for number, name in enumerate(other_metrics.list_others(self.sweep.frame), 2):
            csv_files.write_curves(self.curves(metric=name), staging / f"curves-{number}.csv")
        if self.picks:
            csv_files.write_table(self.standings().reset_index(), staging / "standings.csv")
        self.save(staging / "results.csv")
        result_files.write_figure(figure, staging / "figure.svg")
        result_files.write_figure(figure, staging / "figure.pdf")
        script.write_files(self, folder, staging, unranked, copies_data)

    def code(self) -> str:
        """The lines of Python that repeat this comparison, with your classes and functions and the values that they use.

        Raises
        ------
        ValueError
            For what has no code, such as a PyTorch model, a relative path or an array of over 100,000 numbers.
        """
        return script.write_script(self)[0]

    def toml(self) -> str:
        """The experiment file that repeats this comparison, for ``dqlab run``.

        Raises
        ------
        ValueError
            If the problem, the metric, ``x0``, a method or a quantizer is a Python object that has no name in the library.
        """
        return export.experiment(self)

    def __repr__(self) -> str:
        budget = f"{self.budget:g} {units.describe_unit(self.unit)}"
        if self.downlink_weight not in (None, 1):
            budget += f" (downlink weight {self.downlink_weight:g})"
        metric = f", metric {self.metric!r}" if self.metric else ""
        return f"Comparison({len(self.entries)} methods, {budget}{metric})\n{self.write_table()}"

    def write_table(self, *, latex: bool = False) -> str:
        """The `table`, or with links the `standings`, as text of at most 100 columns, with plain headings.

        It also shows the bits per coordinate that a worker sends, in the steps in which it sends anything.
        With `latex` it is a ``tabular`` of the final metrics, or with links of the seconds, each with its 95 % interval
        in brackets, and of the bits in both directions.
        """
        return terminal.write_latex(self) if latex else terminal.fit_table(self, terminal.WIDTH, "{}()")

"""The search for step sizes, in separate trials that do not count in the comparison.

`Search.find_best` tries every entry's grid, goes beyond it while that helps, and refines the result. It ranks by the
metric at the end of the budget, and `arrival_search.ArrivalSearch` first by the cost of reaching the accuracy. With links,
`timed.search.StepSearch` ranks by that cost in shorter runs, and refines the grid. An entry with nothing to choose runs no trial.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple, Unpack, cast

import numpy as np

from ..._support import _checks
from ...lab import Failure, Sweep, SweepWarning, sweep
from ...lab.errors import IdleCluster, word_for_command
from ...lab.lost import LostTrials, is_lost, read_reason
from ...lab.store.cache import Cache, Stage
from ...lab.warning_routes import ignore_warnings
from .._scores.metrics import score_runs
from .._scores.refutations import check_direction, refuse_refuted
from ..entries import Entry, list_multipliers, uses_theory
from ..entries.arguments import BackendOptions
from ..entries.edges import LARGEST, SMALLEST, Edges, find_edges, report_edges
from ..variants import Variant, group_variants, list_rivals
from .candidates import Candidate, Value, find_winner, list_winners, name_tuned_option, set_value

TRIALS = 3
EXTENSIONS = 8  # the most values that are added to a grid; they run in turn, and the best may never leave the edge

Grids = Mapping[str, Sequence[Value]]  # the values to try, by the label of the entry
Trial = Callable[..., Mapping[str, object]]


class Tuned(NamedTuple):
    """The entries with their best values, those values, and which of them are at an edge of their grid."""

    entries: dict[str, Entry]
    stepsizes: dict[str, float]
    multipliers: dict[str, float]
    edges: dict[str, str]


class Search:
    """The tuning trials of one comparison.

    It tunes the entries that list multipliers and, with `stepsizes`, all that do not ask for the theoretical step size
    and are not `fixed`; an entry also tries its value in `defaults`. With `extend`, a grid grows while its best
    value, or one tied with it, is at an edge, or ends above the start. `common` has the other parameters of the sweep, and `seed` is that of
    the reported trials; tuning uses the next one.
    """

    # Divergence is expected here, and the final runs warn for themselves. A value that fails gets no final run,
    # and a cluster without workers would wait in silence.
    shown_warnings: tuple[type[UserWarning], ...] = (SweepWarning, IdleCluster)
    by_arrival = False

    def __init__(
        self,
        trial: Trial,
        entries: Mapping[str, Entry],
        common: Mapping[str, object],
        seed: int,
        store: Path | str | Cache | None = None,
        *,
        stepsizes: np.ndarray | None = None,
        extend: bool = False,
        fixed: Collection[str] = (),
        defaults: Mapping[str, float] | None = None,
        **how: Unpack[BackendOptions],
    ) -> None:
        self.trial = trial
        self.entries = entries
        self.common = common
        self.seed = seed
        self.store = store
        self.stepsizes = stepsizes
        self.extend = extend
        self.fixed = fixed
        self.defaults = defaults or {}
        self.how = how
        self.grids: dict[str, list[Value]] = {}  # every value that was tried
        self.candidates: dict[str, dict[Value, Candidate]] = {}  # those that still compete
        self.best: dict[str, Candidate] = {}
        self.out_of_memory: set[tuple[str, Value]] = set()  # the labels and values that a warning has named

    def find_best(self, rivals: Collection[str] | None = None) -> dict[str, Candidate]:
        """Every entry with its best value.

        An entry with a single value runs only if it is among the `rivals`, whose trials the caller will compare; by
        default all are.
        """
        import pandas as pd

        grids = {}
        for label in self.entries:
            values = self.list_values(label)
            is_rival = rivals is None or label in rivals
            if is_rival or self.has_choice(values):
                grids[label] = values
            else:
                self.best[label] = Candidate(self.apply(label, values[0]), values[0], pd.DataFrame())
        self.try_grids(grids)
        if tried := [one.rows for own in self.candidates.values() for one in own.values() if not one.rows.empty]:
            check_direction(pd.concat(tried, ignore_index=True))
        moving = list(self.candidates)
        for _ in range(EXTENSIONS if self.extend else 0):
            moving = self.try_beyond(moving)
        self.refine()
        return self.best

    def list_values(self, label: str) -> Sequence[Value]:
        """The step sizes or multipliers to begin with."""
        entry = self.entries[label]
        multipliers = list_multipliers(entry)
        if len(multipliers) > 1:
            return multipliers
        if self.stepsizes is None or uses_theory(entry) or label in self.fixed:
            return [None]
        default = [self.defaults[label]] if label in self.defaults else []
        return [*map(float, self.stepsizes), *default]

    def has_choice(self, values: Sequence[Value]) -> bool:
        """Whether a search from these values can end at more than one."""
        return len(set(values)) > 1

    def try_grids(self, grids: Grids) -> None:
        """Try the initial values."""
        self.try_values(grids)

    def try_beyond(self, labels: list[str]) -> list[str]:
        """Try one more value beyond every open edge; returns the entries that may move further."""
        edges = {label: self.list_open_edges(label) for label in labels}
        added = {label: [step_beyond(self.grids[label], edge) for edge in own] for label, own in edges.items() if own}
        self.try_values(added)
        return list(added)

    def list_open_edges(self, label: str) -> list[str]:
        """The edges beyond which a better value may lie: those of the best value, and of the values tied with it."""
        if self.has_stalled(label):
            return [SMALLEST]
        grid = {"value": self.grids[label]}
        values = [self.best[label].value, *self.list_tied(label)]
        return sorted({edge for value in values for edge in find_edges({"value": value}, grid).values()})

    def list_tied(self, label: str) -> list[Value]:
        """The values that are as good as the best, itself among them; none if all diverged or failed."""
        candidates = list(self.candidates.get(label, {}).values())
        return [candidates[index].value for index in list_winners(candidates, self.by_arrival)]

    def report_flat(self, labels: Iterable[str]) -> set[str]:
        """Warn of those among these entries whose values all gave the same result, and return them."""
        flat = [label for label in labels if 1 < len(set(self.grids.get(label, ()))) == len(self.list_tied(label))]
        for label in flat:
            tried = cast(list[float], self.grids[label])
            _checks.warn(
                f"tuning: every {name_tuned_option(self.entries[label])} of {label!r} from {min(tried):g} to "
                f"{max(tried):g} gave the same result, so the choice of {self.best[label].value:g} is arbitrary; "
                "raise the budget, or tune by a metric that changes, such as the loss",
                is_in_result=True,
            )
        return set(flat)

    def has_stalled(self, label: str) -> bool:
        """Whether even the best value ends above the start. Noise then picks it, so it may lie inside the grid."""
        rows = self.best[label].rows
        return self.has_choice(self.grids[label]) and not rows.empty and bool(score_runs(rows).mean() > 0)

    def refine(self) -> None:
        """Try values between those of the grid. At a fixed budget the user's grid sets the resolution."""

    def try_values(self, grids: Grids) -> None:
        """Run the values that are new, and update the best of their entries."""
        cells = self.list_new(grids)
        entries = {name: self.apply(label, value) for name, (label, value) in cells.items()}
        self.run_cells(cells, {"method": entries})

    def list_new(self, grids: Grids) -> dict[str, tuple[str, Value]]:
        """The labels and values that are no candidates yet, by the name of their cell."""
        return {
            f"{label} {value!r}": (label, value)
            for label, values in grids.items()
            for value in values
            if value not in self.candidates.get(label, {})
        }

    def run_cells(
        self,
        cells: Mapping[str, tuple[str, Value]],
        parameters: Mapping[str, object],
        trials: int | None = None,
    ) -> None:
        """Run one sweep, whose `parameters` describe the cells to the trial.

        If all trials of a cell are the same, a single one stands for them.
        """
        if not cells:
            return
        trials = trials or TRIALS
        result = self.run_sweep(parameters, trials, self.shown_warnings)
        self.refuse_lost(result.failures, cells)
        self.report_out_of_memory(result.failures, cells)
        failed = Counter(failure.params["method"] for failure in result.failures)
        frame = result.frame
        groups = dict(iter(frame.groupby("method")))
        for name, (label, value) in cells.items():
            rows = groups.get(name, frame.iloc[:0])
            candidate = Candidate(self.apply(label, value), value, rows, failed[name] * TRIALS // trials)
            self.candidates.setdefault(label, {})[value] = candidate
            self.grids.setdefault(label, []).append(value)
        for label in dict(cells.values()):
            self.best[label] = self.choose(list(self.candidates[label].values()))

    def run_sweep(self, parameters: Mapping[str, object], trials: int, shown: tuple[type[UserWarning], ...]) -> Sweep:
        """Run tuning trials, with only the warnings that are to be `shown`."""
        stage = None if self.store is None else Stage(self.store, is_tuning=True)
        with ignore_warnings(but=shown):
            result: Sweep = sweep(
                self.trial, {**self.common, **parameters}, trials, self.seed + 1, store=stage, **self.how
            )
        refuse_refuted(result.frame, self.by_arrival)
        return result

    def refuse_lost(self, failures: Sequence[Failure], cells: Mapping[str, tuple[str, Value]]) -> None:
        """Stop if a trial was lost, since its candidate may be the best."""
        lost = [failure for failure in failures if is_lost(failure)]
        if not lost:
            return
        # A trial that had started may be the cause of the other losses.
        first = min(lost, key=lambda failure: failure.kind == "not run")
        candidate = self.name_candidate(*cells[first.params["method"]])
        if len(lost) > 1:
            candidate += f", and {len(lost) - 1} more"
        cause = f"tuning stopped, because it lost a trial of {candidate}. {read_reason(first)}."
        last_resort = "If this recurs, remove that candidate"
        if self.store is None:
            raise LostTrials(f"{cause} Repeat the call, with store=... so that it can resume. {last_resort}")
        error = LostTrials(f"{cause} Finished trials are stored: repeat the call to resume. {last_resort}")
        raise word_for_command(
            error, f"{cause} Finished trials are stored: repeat the command with --resume. {last_resort}"
        )

    def report_out_of_memory(self, failures: Sequence[Failure], cells: Mapping[str, tuple[str, Value]]) -> None:
        """Name the candidates that lacked memory, since a larger machine might choose one of them."""
        starved = [cells[failure.params["method"]] for failure in failures if failure.kind == "out of memory"]
        names = [self.name_candidate(*one) for one in dict.fromkeys(starved) if one not in self.out_of_memory]
        self.out_of_memory.update(starved)
        if names:
            _checks.warn(
                f"tuning: trials of {'; '.join(names)} ran out of memory (MemoryError), also when repeated alone, "
                "and count as failed"
            )

    def report_failing_choices(self, labels: Iterable[str]) -> set[str]:
        """Warn of those among these entries whose best value has failed too, and return them."""
        failing = {label: self.best[label] for label in labels if self.best[label].failed}
        for label, best in failing.items():
            _checks.warn(
                f"tuning: {self.name_candidate(label, best.value)} was chosen, but failed in {best.failed} of {TRIALS} "
                "trials; every other candidate failed at least as often, or diverged"
            )
        return set(failing)

    def name_candidate(self, label: str, value: Value) -> str:
        """The entry and its value, for a message."""
        if value is None:
            return repr(label)
        return f"{label!r} with {name_tuned_option(self.entries[label])}={value!r}"

    def choose(self, candidates: Sequence[Candidate]) -> Candidate:
        """The best of an entry's candidates; the smallest value if all diverged or failed."""
        winner = find_winner(candidates, self.by_arrival)
        if winner is None:
            return min(candidates, key=lambda candidate: candidate.value or 0.0)
        return candidates[winner]

    def apply(self, label: str, value: Value) -> Entry:
        """The entry with this value."""
        if value is None:
            return self.entries[label]
        return set_value(self.entries[label], value)

    def pick_best(self) -> dict[str, float]:
        """The best value of every tuned entry so far."""
        return {label: best.value for label, best in self.best.items() if best.value is not None}

    def find_edges(self) -> dict[str, str]:
        """The entries whose best value is the "smallest" or the "largest" of several."""
        return {label: edge for label in self.best for edge in self.describe(label)[1].values()}

    def describe(self, label: str, variant: Variant | None = None) -> tuple[dict[str, object], Edges]:
        """An entry's chosen values and those at an edge, including the values that make it this `variant`."""
        settings: dict[str, object] = dict(self.best[label].settings)
        edges = find_edges(settings, dict.fromkeys(settings, self.grids.get(label, [])))
        if variant is None:
            return settings, edges
        return variant.settings | settings, variant.edges | edges

    def summarise(self) -> Tuned:
        """The result of `find_best`."""
        entries = {label: self.best[label].entry for label in self.entries}
        values = self.pick_best()
        multipliers = {label: value for label, value in values.items() if uses_theory(entries[label])}
        stepsizes = {label: value for label, value in values.items() if label not in multipliers}
        return Tuned(entries, stepsizes, multipliers, self.find_edges())

    def pick_variants(self, variants: Mapping[str, Variant]) -> dict[str, str]:
        """The label of every entry's best variant; the first if all diverged or failed."""
        chosen = {}
        for name, labels in group_variants(variants).items():
            winner = find_winner([self.best[label] for label in labels], self.by_arrival)
            chosen[name] = labels[winner or 0]
        return chosen


def tune_for_budget(variants: Mapping[str, Variant], search: Search) -> tuple[Tuned, dict[str, str]]:
    """Tune all entries, or their `variants` if there are any; also returns the label of every entry's best variant.

    The edges of the result are those of the best variants, and include the values of the option ``tune``.
    """
    search.find_best(list_rivals(variants))
    tuned = search.summarise()
    chosen = search.pick_variants(variants) or {name: name for name in search.entries}
    edges: dict[str, Edges] = {}
    settings: dict[str, dict[str, object]] = {}
    for name, label in chosen.items():
        settings[name], edges[name] = search.describe(label, variants.get(label))
    can_extend = not search.extend and any(label in tuned.edges for label in chosen.values())
    warned = search.report_failing_choices(chosen.values())
    warned |= search.report_flat(label for label in chosen.values() if label not in warned)
    described = report_edges(edges, settings, can_extend, {name for name in chosen if chosen[name] in warned})
    return tuned._replace(edges={chosen[name]: text for name, text in described.items()}), chosen


def step_beyond(grid: Sequence[Value], edge: str) -> float:
    """The next value beyond an edge, at the ratio of the last two, limited to a factor between 2 and 10."""
    values = {value for value in grid if value is not None}
    last, before = sorted(values, reverse=edge == LARGEST)[:2]
    ratio = 2.0
    if last > 0 and before > 0:
        ratio = min(max(last / before, before / last, ratio), 10.0)
    beyond = last * ratio if edge == LARGEST else last / ratio
    return float(f"{beyond:.12g}")

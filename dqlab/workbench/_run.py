"""One run of the workbench: a comparison at growing fractions of the budget, in a background thread."""

from __future__ import annotations

import contextlib
import dataclasses
import html
import itertools
import threading
import warnings
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from ..comparison import Comparison, compare
from ..comparison.result import TRAFFIC
from ..explore import frame
from ..figures import table
from ..lab import TrialStream
from ..lab.user_code import UserCodeFinder
from ._labels import get_label
from ._settings import Settings, check_settings, describe_problem, load_problem
from .fields import METHODS, entry
from .looks import LOOKS

FRACTIONS = (1 / 8, 1 / 4, 1 / 2, 1)  # of the budget, one after the other, so that the curves grow
NUMBERS, STOPPED = itertools.count(1), set[int]()  # runs are numbered because a problem must be picklable
_user_code_lock = threading.Lock()  # every page has its own thread, and two pages may share a model


class Stoppable(NamedTuple):
    """A problem whose trials end as soon as the run with this number is stopped."""

    held: Any
    number: int

    def __call__(self, stream: Any) -> Any:
        if self.number in STOPPED:
            raise InterruptedError("stopped")
        return self.held(stream) if callable(self.held) else self.held


class Progress(NamedTuple):
    """The state of a run. It is replaced as a whole, so that status, result and picture always agree."""

    status: str
    running: bool = False
    compared: Comparison | None = None
    html: str = ""


class Run:
    """A comparison with fixed settings, which calls `notify` whenever its `progress` changes."""

    def __init__(
        self, settings: Settings, methods: Mapping[str, Any], problems: Mapping[str, Any], notify: Callable[[], None]
    ) -> None:
        self.settings, self.progress = settings, Progress("Starting …", running=True)
        self._methods, self._problems, self._notify = methods, problems, notify
        self._number, self._lock = next(NUMBERS), threading.Lock()
        self._previous: Run | None = None
        self._thread = threading.Thread(target=self._work, daemon=True)

    def start(self, after: Run | None) -> None:
        """Start once the run `after` has ended: a stopped run still finishes its current trial."""
        self._previous = after
        self._thread.start()

    def wait(self) -> None:
        """Block until the thread has ended."""
        self._thread.join()

    def stop(self) -> None:
        """End the run, keeping the last completed fraction of the budget."""
        with self._lock:
            if not self.progress.running:
                return
            compared = self.progress.compared
            status = "Stopped before the first result."
            if compared is not None:
                status = f"Stopped. The result covers {describe_budget(compared, self.settings)}."
            self.progress = self.progress._replace(status=status, running=False)
            STOPPED.add(self._number)
        self._notify()

    def _publish(self, **changes: Any) -> None:
        with self._lock:
            if not self.progress.running:
                raise InterruptedError("stopped")
            self.progress = self.progress._replace(**changes)
        self._notify()

    def _work(self) -> None:
        if self._previous is not None:
            self._previous.wait()
            self._previous = None
        try:
            has_user_code = UserCodeFinder().finds(self._list_chosen())
            with _user_code_lock if has_user_code else contextlib.nullcontext():
                self._compare_in_stages()
        except Exception as error:  # shown beside the controls, where it can be corrected
            reason = str(error) if isinstance(error, ValueError) else f"{type(error).__name__}: {error}"
            with self._lock:
                if self.progress.running:
                    self.progress = Progress(reason)
            self._notify()

    def _list_chosen(self) -> list[object]:
        """The problem and the methods that the settings name, as far as they were given to the page."""
        return [self._problems.get(self.settings.problem), *map(self._methods.get, self.settings.methods)]

    def _compare_in_stages(self) -> None:
        settings = self.settings
        check_settings(settings)
        described = describe_problem(settings, self._problems)
        problem = load_problem(described, settings.upload)
        example = problem(TrialStream(0, 0)) if callable(problem) else problem
        field = {name: entry(name, example) if name in METHODS else self._methods[name] for name in settings.methods}
        for fraction in FRACTIONS:
            self._publish(status=f"Running: {fraction:.0%} of the budget …")
            found = self._compare(field, problem, fraction * settings.budget)
            if self.progress.running and not found.sweep.frame.empty:
                found = dataclasses.replace(found, problem=described)
                self._publish(compared=found, html=render_result(found, settings))
        if found.sweep.frame.empty:
            raise ValueError(describe_failures(found))
        self._publish(status=describe_failures(found) or "Done.", running=False)

    def _compare(self, field: Mapping[str, Any], problem: Any, budget: float) -> Comparison:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            unit, trials = self.settings.unit, self.settings.trials
            return compare(field, Stoppable(problem, self._number), budget, unit=unit, trials=trials, progress=False)


def describe_failures(compared: Comparison) -> str:
    """Return the error of each method that failed, or "" if none did."""
    failed = {one.params["method"]: one.traceback.strip().splitlines()[-1] for one in compared.sweep.failures}
    return "; ".join(f"{name}: {reason}" for name, reason in failed.items())


def describe_budget(compared: Comparison, settings: Settings) -> str:
    """Return the budget that a result covers, such as "5,000 of 40,000 bits"."""
    part = "" if compared.budget == settings.budget else f"{compared.budget:,.10g} of "
    return f"{part}{settings.budget:,.10g} {settings.unit}"


def render_result(compared: Comparison, settings: Settings) -> str:
    """Return the figure and the table as HTML, under a line that names the settings."""
    problem = settings.upload.name if settings.upload else get_label(settings.problem)
    trials = f"{settings.trials} trial{'s' * (settings.trials > 1)}"
    heading = html.escape(f"{problem}; {describe_budget(compared, settings)}; {trials}")
    chart = compared._build_chart()._replace(looks=LOOKS)
    picture = frame(chart.draw_for_book, compared.words(), {})
    errors = compared.table().drop(columns=TRAFFIC, errors="ignore")
    numbers = table(errors.reset_index(), "Relative error, with 95 % confidence intervals")
    return f"<p><b>{heading}</b></p>{picture.html}{numbers.html}"

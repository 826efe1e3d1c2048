"""One run of `bench`: a comparison at growing fractions of the budget."""

from __future__ import annotations

import dataclasses
import html
from collections.abc import Iterator, Mapping

from ..comparison import Comparison, compare
from ..comparison._scores import metrics
from ..comparison._table.columns import TRAFFIC
from ..comparison.entries.arguments import EntryLike
from ..explore import frame
from ..figures import table
from ..lab import TrialStream
from ..lab.findings import FINDINGS
from ._background import Progress
from ._labels import get_label
from ._settings import Settings, check_settings, describe_problem, load_problem
from ._warnings import collect_warnings, describe_failures, describe_findings, render_warnings
from .fields import METHODS, entry
from .looks import LOOKS

FRACTIONS = (1 / 8, 1 / 4, 1 / 2, 1)  # of the budget, one after the other, so that the curves grow
HEADINGS = {"left": "relative error", "low": "from", "high": "to", "wins": "trials won"}
NOT_CONVERGED = (
    "Done, but no method reduced the error by a factor of 10. Raise the budget, or standardise the columns of your "
    "data: dqlab.workbench.ask does that for you."
)


def compare_in_stages(
    settings: Settings, methods: Mapping[str, EntryLike], problems: Mapping[str, object]
) -> Iterator[Progress]:
    check_settings(settings)
    described = describe_problem(settings, problems)
    with collect_warnings() as of_problem:
        problem = load_problem(described, settings.upload)
        example = problem(TrialStream(0, 0)) if callable(problem) else problem
    field = {name: entry(name, example) if name in METHODS else methods[name] for name in settings.methods}
    for fraction in FRACTIONS:
        budget = fraction * settings.budget
        with collect_warnings() as warnings:
            found = compare(field, problem, budget, unit=settings.unit, trials=settings.trials, progress=False)
            if found.sweep.frame.empty:
                continue
            found = dataclasses.replace(found, problem=described)
            picture = render_result(found, settings)
        picture += render_warnings(of_problem + warnings + describe_findings(found) + list_low_rates(found))
        covered = f"The result covers {describe_budget(found, settings)}."
        yield Progress(f"Running. {covered}", True, found, picture, if_stopped=f"Stopped. {covered}")
    if found.sweep.frame.empty:
        raise ValueError(describe_failures(found))
    yield Progress(describe_failures(found) or conclude(found), False, found, picture)


def list_low_rates(compared: Comparison) -> list[str]:
    """The warnings that the sweep has stored, one per method."""
    cells = reversed(compared.sweep.meta.get(FINDINGS, []))
    return list({cell["params"]["method"]: cell["messages"][0] for cell in cells}.values())


def conclude(compared: Comparison) -> str:
    is_relative = compared.metric in ("distance", "gap")  # a loss need not tend to 0
    if is_relative and metrics.score_runs(compared.sweep.frame).min() > -1:
        return NOT_CONVERGED
    return "Done."


def describe_budget(compared: Comparison, settings: Settings) -> str:
    """Return the budget that a result covers, such as "5,000 of 40,000 bits"."""
    part = "" if compared.budget == settings.budget else f"{compared.budget:,.10g} of "
    return f"{part}{settings.budget:,.10g} {settings.unit}"


def render_result(compared: Comparison, settings: Settings) -> str:
    """Return the figure and the table as HTML, under a line that names the settings."""
    problem = f"Least squares on {settings.upload.path.name}" if settings.upload else get_label(settings.problem)
    trials = f"{settings.trials} trial{'s' * (settings.trials > 1)}"
    heading = html.escape(f"{problem}; {describe_budget(compared, settings)}; {trials}")
    chart = compared._build_chart()._replace(looks=LOOKS)
    picture = frame(chart.draw_for_book, compared.words(), {})
    hidden = [*TRAFFIC, "warning", "identical", f"{compared.metric}_low", f"{compared.metric}_high"]
    errors = compared.table().drop(columns=hidden, errors="ignore").rename(columns=HEADINGS)
    numbers = table(errors.reset_index(), "Relative error, with 95 % confidence intervals", digits=2)
    return f"<p><b>{heading}</b></p>{picture.html}{numbers.html}"

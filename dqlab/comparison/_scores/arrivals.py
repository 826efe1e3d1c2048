"""The table of a paper: what every entry has spent when it reaches the accuracy."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import TYPE_CHECKING

import numpy as np

from ..._support import _checks
from ..latex import escape_latex, write_tabular
from . import costs, metrics, refutations

if TYPE_CHECKING:
    import pandas as pd

HEADINGS = {
    "steps": "steps",
    "uplink": "uplink bits per worker",
    "downlink": "downlink bits per worker",
    "gradients": "gradients",
    "samples": "total samples",
}
MISSED = "missed"
UNKNOWN = "unknown"


def mark_arrived(frame: pd.DataFrame, must_stay: bool) -> pd.Series:
    """Which runs have arrived. With `must_stay`, not those that end above the accuracy, as an unstable one may."""
    has_arrived = np.isfinite(frame["needed"]) & ~metrics.mark_diverged(frame)
    if metrics.DIRECTION not in frame:  # earlier releases did not count an end above the start as divergence
        highest = frame["accuracy"] if must_stay else 1.0
        has_arrived &= frame["log_error"] <= np.log10(highest)
    return has_arrived


def list_arrivals(frame: pd.DataFrame, must_stay: bool = True) -> pd.Series:
    """The cost of arriving in the unit of the budget; infinite for a run that has not arrived."""
    return frame["needed"].where(mark_arrived(frame, must_stay), math.inf)


def count_unconfirmed(frame: pd.DataFrame, must_stay: bool) -> pd.Series:
    """By method, the trials that arrived, but ended before the accuracy had lasted."""
    marks = frame.reindex(columns=[costs.UNCONFIRMED])[costs.UNCONFIRMED].eq(True)
    return (marks & mark_arrived(frame, must_stay)).groupby(frame["method"]).sum()


def find_obstacle(frame: pd.DataFrame) -> str:
    """Why these trials have no arrivals; "" if they do."""
    if finding := refutations.find_refutation(frame, by_arrival=True):
        return finding.text
    if "target" in frame:
        return ""
    if metrics.DIRECTION in frame:
        return "target: arrivals need a value of your metric to arrive at; give compare one, such as target=0.9"
    if metrics.is_signed(frame):
        return "metric: the loss is not positive, so a fraction of its initial value means nothing; choose 'gap'"
    return ""


def tabulate_arrivals(frame: pd.DataFrame, unit: str, must_stay: bool, confidence: float) -> pd.DataFrame:
    """See `dqlab.comparison.Comparison.arrivals`; the rows are in no particular order."""
    import pandas as pd

    has_arrived = mark_arrived(frame, must_stay)
    table = pd.DataFrame({"arrived": has_arrived.groupby(frame["method"]).mean()})
    for name in HEADINGS:
        is_budget = unit == (costs.UPLINK if name == "uplink" else name)
        output = "needed" if is_budget else costs.AT_ARRIVAL[name]
        spent = frame.reindex(columns=[output])[output]  # NaN where a trial has not counted this cost
        spent = spent.where(has_arrived | spent.isna(), math.inf)
        columns = [name, f"{name}_low", f"{name}_high"]
        table[columns] = [estimate_median(spent[frame["method"] == method], confidence) for method in table.index]
        table.loc[list(costs.list_false(frame, name)), columns] = math.nan
    table[costs.UNCONFIRMED] = count_unconfirmed(frame, must_stay)
    return table


def report_unknown(table: pd.DataFrame, frame: pd.DataFrame) -> None:
    """Say why costs of this table are NaN."""
    lacking = []
    for name in filter("samples".__ne__, HEADINGS):  # a problem need not have samples
        reasons = costs.list_false(frame, name)
        for method, reason in reasons.items():
            _checks.warn(f"arrivals: {method!r} has no true {HEADINGS[name]}; {reason}", is_in_result=True)
        if table[name].drop(list(reasons)).isna().any():
            lacking.append(name)
    if lacking:
        _checks.warn(
            f"arrivals: these trials are from dqlab 0.13 or earlier, and lack the costs {', '.join(lacking)}; "
            "run the comparison again to get them"
        )


def estimate_median(values: Sequence[float], confidence: float) -> tuple[float, float, float]:
    """The median, and the narrowest pair of order statistics that covers it; the range if there are too few values.

    This needs no assumption on the distribution, and a trial that never arrives can count as infinite.
    """
    from scipy.special import bdtr

    ordered = np.sort(values)
    if np.isnan(ordered[-1]):
        return math.nan, math.nan, math.nan
    # The k-th smallest value, from 0, lies above the median if at most k values lie below it.
    risks = bdtr(np.arange(ordered.size), ordered.size, 0.5)
    k = max(int((risks <= (1 - confidence) / 2).sum()) - 1, 0)
    return float(np.median(ordered)), float(ordered[k]), float(ordered[-1 - k])


def write_arrivals(table: pd.DataFrame, latex: bool) -> str:
    """The table with an interval beside every median, as aligned text or as a ``tabular``."""
    names = [name for name in HEADINGS if name != "samples" or table[name].notna().any()]
    rows = [["method", *map(HEADINGS.__getitem__, names)]]
    for method, row in table.iterrows():
        cells = [write_estimate(*row[[name, f"{name}_low", f"{name}_high"]]) for name in names]
        rows.append([str(method), *cells])
    for name, usual, form in (("arrived", 1, "{:.0%}"), (costs.UNCONFIRMED, 0, "{}")):
        if (table[name] != usual).any():
            for row, text in zip(rows, [name, *map(form.format, table[name])], strict=True):
                row.append(text)
    if latex:
        return write_tabular([list(map(escape_latex, row)) for row in rows])
    margin, *widths = (max(map(len, column)) for column in zip(*rows, strict=True))
    return "\n".join("  ".join([name.ljust(margin), *map(str.rjust, cells, widths)]) for name, *cells in rows)


def write_estimate(median: float, low: float, high: float) -> str:
    """A median, with its interval unless that has no width."""
    if math.isnan(median):
        return UNKNOWN
    if math.isinf(median) or low == high:
        return write_cost(median)
    return f"{write_cost(median)} ({write_cost(low)} to {write_cost(high)})"


def write_cost(cost: float) -> str:
    """A count in full, and anything small to three digits."""
    if math.isinf(cost):
        return MISSED
    if cost < 1000 and cost % 1 == 0.5:  # a median of two counts, of which the other columns are multiples
        return f"{cost:.1f}"
    return f"{cost:,.0f}" if cost >= 100 else f"{cost:.3g}"

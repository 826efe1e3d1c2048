"""A comparison as it is printed: its table with plain headings, at a given width, and the legend of its columns."""

from __future__ import annotations

import math
import textwrap
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Protocol

from .. import choices
from .._race import model_metrics
from .._scores import costs, metrics, other_metrics, units
from .._scores.arrivals import write_cost
from ..latex import escape_latex, write_number, write_tabular
from .columns import list_estimate

if TYPE_CHECKING:
    import pandas as pd

    from ...lab import Sweep
    from ..timed import Pick

WIDTH = 100  # outside a terminal
# Columns that a narrow table leaves out, the least useful first.
OPTIONAL = ("encode", "compute", "theorem", "gradients", "rounds", "steps")
INTERVAL = "95 % interval"
# The other headings are the names of the columns, with a capital.
HEADINGS = {
    "left": "Relative error",
    "low": INTERVAL,
    costs.RATE: "Bits sent per coordinate",
    "up_per_worker": "Uplink bits per worker",
    "down_per_worker": "Downlink bits per worker",
    "uplink": "Uplink bits of all workers",
    "downlink": "Downlink bits of the server",
    "stepsize": "Step size",
    "edge": "Edge of the grid",
    "failed": "Failed trials",
}
TRAFFIC = ("up_per_worker", "down_per_worker", "uplink", "downlink")
COUNTS = (*TRAFFIC, "steps", "rounds", "gradients", "spent")
GAP = "  "  # between columns


class Comparison(Protocol):
    """What is printed of a `dqlab.comparison.Comparison`, which imports this module."""

    @property
    def sweep(self) -> Sweep: ...
    @property
    def unit(self) -> str: ...
    @property
    def metric(self) -> str | None: ...
    @property
    def settings(self) -> Mapping[str, Mapping[str, object]]: ...
    @property
    def picks(self) -> Mapping[str, Mapping[str, Pick]]: ...
    def table(self) -> pd.DataFrame: ...
    def standings(self) -> pd.DataFrame: ...


def fit_table(compared: Comparison, width: int, source: str = "{}.csv") -> str:
    """The table, or the standings of every link. Columns that do not fit are left out, or else continue below.

    `source` says where the whole table is, given its name.
    """
    table = write_cells(compared)
    headings = {name: name_column(compared, name) for name in table}
    omitted: list[str] = []
    for name in OPTIONAL:
        if name in table and len(write_blocks(table.rename(columns=headings), width)) > 1:
            table = table.drop(columns=name)
            omitted.insert(0, name)
    table = table.rename(columns=headings)
    blocks = []
    if compared.picks:
        for link, rows in table.groupby(level=0, sort=False):
            blocks.append(textwrap.fill(f"Link: {link}", width))
            blocks += write_blocks(rows, width)
    else:
        blocks += write_blocks(table, width)
    notes = list_notes(compared)
    if omitted:
        notes.append(f"{source.format('standings' if compared.picks else 'table')} also has {', '.join(omitted)}.")
    if notes:
        blocks.append("\n".join(textwrap.fill(note, width) for note in notes))
    return "\n\n".join(blocks)


def write_cells(compared: Comparison) -> pd.DataFrame:
    """The printed columns as text, under their names in the table or the standings."""
    table = compared.standings() if compared.picks else compared.table()
    frame = compared.sweep.frame
    if costs.RATE in frame:  # earlier releases did not store it
        labels = [compared.picks[link][name].label for link, name in table.index] if compared.picks else table.index
        table.insert(0, costs.RATE, frame.groupby("method")[costs.RATE].mean().reindex(labels).to_numpy())

    def choose_format(name: str) -> Callable[[float], str]:
        if name in COUNTS or name.startswith(f"{compared.unit} to "):
            return write_cost
        return "{:.0%}".format if name in ("wins", "arrived") else "{:.3g}".format

    cells = table.drop(columns=["high", "identical"], errors="ignore").astype(object)
    for name in cells:
        write = choose_format(name)
        cells[name] = [one if isinstance(one, str) else "" if math.isnan(one) else write(one) for one in table[name]]
    cells["low"] = list(map(write_interval, table["low"], table["high"]))
    for name in list_metrics(compared):
        _, low, high = list_estimate(name)
        if low in table:
            intervals = map(write_interval, table[low], table[high])
            cells[name] = list(map(add_interval, cells[name], intervals))
            cells = cells.drop(columns=[low, high])
    return cells.loc[:, (cells != "").any()]


def list_metrics(compared: Comparison) -> list[str]:
    return [str(compared.metric), *other_metrics.list_others(compared.sweep.frame)]


def add_interval(value: str, interval: str) -> str:
    return f"{value} ({interval})" if interval else value


def write_latex(compared: Comparison) -> str:
    """The results with their intervals, the bits in both directions, and what went wrong, as a ``tabular``."""
    table = compared.standings() if compared.picks else compared.table()
    cells = write_cells(compared)
    names = [": ".join(name) if compared.picks else name for name in table.index]
    columns = [list(map(escape_latex, ["Link: method" if compared.picks else "Method", *names]))]
    estimates = [list_estimate(name) for name in list_metrics(compared) if f"{name}_low" in table]
    main = table.columns[table.columns.get_loc("low") - 1]
    if main != "left" or f"{compared.metric}_low" not in table:
        estimates.insert(0, [main, "low", "high"])
    for estimate in estimates:
        texts = [
            add_interval(write_number(mean), write_interval(low, high, write_number))
            for mean, low, high in table[estimate].to_numpy(float)
        ]
        columns.append([escape_latex(name_column(compared, estimate[0])), *texts])
    for name in cells.columns.intersection([*TRAFFIC, "verdict", "failed", "warning"]):
        columns.append(list(map(escape_latex, [name_column(compared, name), *cells[name]])))
    return write_tabular(list(zip(*columns, strict=True)))


def write_interval(low: float, high: float, write: Callable[[float], str] = "{:.3g}".format) -> str:
    """Nothing if it has no width, or no ends."""
    if not math.isfinite(high - low) or math.isclose(low, high):
        return ""
    return f"{write(low)} to {write(high)}"


def name_column(compared: Comparison, name: str) -> str:
    if name in list_metrics(compared):
        return f"Final {name.replace('_', ' ')}"
    unit = units.describe_unit(compared.unit)
    if name == "spent":
        return f"Spent {unit}"
    if name.startswith(f"{compared.unit} to "):
        return unit.capitalize() + name.removeprefix(compared.unit)
    return HEADINGS.get(name) or name.replace("_", " ").capitalize()


def list_notes(compared: Comparison) -> list[str]:
    """What a reader must know to judge the table."""
    notes = []
    if untuned := choices.list_untuned(compared.settings):
        notes.append(f"At the default step size, and not tuned: {'; '.join(untuned)}. {choices.REMEDY}")
    if "chosen" in compared.sweep.frame:
        first = compared.sweep.frame.dropna(subset="chosen").groupby("method", sort=False)["chosen"].first()
        notes += [f"Chosen for {name}: {text}." for name, text in first.items()]
    frame = compared.sweep.frame
    if "down_per_worker" in frame:
        has_downlink = frame.groupby("method", sort=False)["down_per_worker"].any()
        is_serverless = ~has_downlink & frame.groupby("method", sort=False)["up_per_worker"].any()
        if is_serverless.any():
            names = "; ".join(is_serverless.index[is_serverless])
            notes.append(f"Without a server, what nodes send to their neighbours counts as uplink: {names}.")
    identical = metrics.mark_identical(compared.sweep.frame)
    if identical.any():
        names = "every method" if identical.all() else "; ".join(identical.index[identical])
        notes.append(f"All trials gave the same curve, and so no interval: {names}.")
    return notes


def write_blocks(table: pd.DataFrame, width: int) -> list[str]:
    """Columns of text in as few blocks as fit the width; every block repeats the names of the methods."""
    names = [_shorten(name, width // 2) for name in ("method", *table.index.get_level_values(-1))]
    margin = max(map(len, names))
    names = [name.ljust(margin) for name in names]
    blocks = [names]
    for heading, texts in table.items():
        cells = [GAP + _shorten(text, width - margin - len(GAP)) for text in (heading, *texts)]
        size = max(map(len, cells))
        if len(blocks[-1][0]) + size > width:
            blocks.append(names)
        blocks[-1] = [line + cell.rjust(size) for line, cell in zip(blocks[-1], cells, strict=True)]
    return ["\n".join(lines) for lines in blocks]


def _shorten(text: str, width: int) -> str:
    """Cut out the middle, since names often differ only at their end."""
    if len(text) <= width:
        return text
    half = max((width - len("...")) // 2, 1)
    return f"{text[:half]}...{text[-half:]}"


def write_legend(compared: Comparison, width: int) -> str:
    """What the printed columns mean."""
    meanings = {
        costs.RATE: "what a worker sends in a step; exact numbers take 64 or 32",
        "left": f"final {compared.metric} divided by its initial value (geometric mean of the trials)",
        "seconds": "time to the accuracy (geometric mean of the trials)",
        "arrived": "fraction of trials that reached the accuracy",
        "wins": "fraction of trials in which the method was best; ties are split",
        "unconfirmed": "trials that ended too soon after their arrival to show that the accuracy lasts",
        "spent": "mean cost at the end; a run that its steps ended early is placed at that cost",
        **model_metrics.TITLES,
    }
    lines = [f"{name_column(compared, name)}: {meanings[name]}" for name in write_cells(compared) if name in meanings]
    return "\n".join(textwrap.fill(line, width, subsequent_indent=GAP) for line in lines)

"""What a curve says: the least rate, or the most zeros, at which each method nearly keeps the best result.

A curve is one comparison. Its entries named ``LINE @ VALUE`` form a line, and any other entry is a point. VALUE is only
a label: the position of an entry is measured, from its real messages or its weights.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ...comparison import Comparison
from .accuracy import load_rows, measure_accuracies, read_finals
from .leaders import estimate_difference, name_method, tabulate_scores
from .verdicts import (
    Verdict,
    count_weights,
    describe_accurate,
    describe_broken,
    measure_rates,
    measure_totals,
    score_progress,
)

if TYPE_CHECKING:
    import pandas as pd

AT = "@"
MORE_STEPS = 0.05  # the tolerances, as fractions of the exact method's result
MORE_GAP = 0.25
# The library's own lines. A sentence names only the best of them, and every other line.
SHIPPED = {
    "naive", "QSGD", "EF21, Top-k", "DQ-GD, paper's ranges", "DQ-GD, book's ranges", "DQ-GD, adaptive", "DQ-AGD",
    "DQ-AGD, adaptive", "DQ triple momentum", "SimQ+", "RATQ",
}  # fmt: skip


class Point(NamedTuple):
    """An entry's position, with the interval of `y`. That is infinite if it diverged or missed the accuracy."""

    entry: str
    x: float
    y: float
    low: float
    high: float
    bits: float
    steps: float = math.inf  # until it reaches the accuracy
    gradients: float = math.inf  # of one worker, until then
    both: float = math.inf  # its bits per weight in both directions


Lines = dict[str, list[Point]]


class Tradeoff(NamedTuple):
    """A curve's verdict, and its lines in the order of `x`."""

    verdict: Verdict
    lines: Lines
    band: tuple[float, float] | None  # the range of `y` that counts as nearly the best, or is below a lower bound
    marks: Sequence[Point] = ()  # the answer of every line that has one
    reference: str = ""  # the line of one point that is drawn as a level


def is_curve(entries: Iterable[str]) -> bool:
    return any(AT in name for name in entries)


def name_entry(line: str, value: object) -> str:
    return f"{line} {AT} {value:g}" if isinstance(value, float) else f"{line} {AT} {value}"


def name_line(entry: str) -> str:
    return entry.rpartition(AT)[0].strip() or entry


def group_lines(points: Iterable[Point]) -> Lines:
    lines: Lines = {}
    for point in points:
        lines.setdefault(name_line(point.entry), []).append(point)
    return {name: sorted(line, key=lambda point: point.x) for name, line in lines.items()}


def trace_bits(compared: Comparison) -> Tradeoff:
    frame = compared.sweep.frame
    exact = find_exact(compared)
    steps = frame["needed"][frame["method"] == exact].max()
    if compared.budget < np.floor((1 + MORE_STEPS) * steps) < math.inf:
        return decline(f"the budget ends before {MORE_STEPS:.0%} more steps than {exact} needs")
    traced = trace_rates(compared, np.log10(frame["needed"]), measure_totals(frame), MORE_STEPS, "steps")
    if traced.band is None:
        return traced
    sentence, columns, rows = traced.verdict
    if traced.marks:
        best = traced.marks[0]
        sentence += (
            f" At that rate, {name_method(rows[0])} gets {describe_target(compared)} in {best.steps:,.0f} steps, "
            f"with {best.bits:,.0f} bits in all ({round_twice(best.bits / count_weights(compared))} per weight)."
        )
    sentence += " A lone worker could send the solution instead, so try four workers."
    taken = {name: f"{point.steps:,.0f}" for name, point in zip(rows, traced.marks, strict=False)}
    first, *others = columns.items()
    columns = dict([first, ("Steps", taken | {rows[-1]: f"{steps:,.0f}"}), *others])
    return traced._replace(verdict=Verdict(sentence, columns, rows))


def trace_sgd(compared: Comparison) -> Tradeoff:
    frame = compared.sweep.frame
    is_exact = frame["method"] == find_exact(compared)
    errors = frame["log_error"].where(~is_exact, score_progress(compared))
    traced = trace_rates(compared, errors, frame["up_per_worker"], MORE_GAP, "gap")
    if not traced.marks:
        return traced
    sentence, columns, rows = traced.verdict
    weights = count_weights(compared)
    sentence += (
        f" In {compared.budget:,g} steps, {name_method(rows[0])} sends {round_twice(traced.marks[0].bits / weights)} "
        f"bits per weight, and {rows[-1]} {round_twice(frame['up_per_worker'][is_exact].mean() / weights)}."
    )
    return traced._replace(verdict=Verdict(sentence, columns, rows))


def describe_target(compared: Comparison) -> str:
    return f"{1 / compared.accuracy:,.0f} times closer to the best weights"


def round_twice(value: float) -> str:
    """Two significant digits, without an exponent."""
    return f"{float(f'{value:.2g}'):,.15g}"


def decline(reason: str) -> Tradeoff:
    return Tradeoff(Verdict(f"No answer: {reason}.", {}, []), {}, None)


def find_exact(compared: Comparison) -> str | None:
    """The entry that the others are measured against."""
    return next((name for name in compared.entries if name.startswith("exact") and AT not in name), None)


def list_failed(compared: Comparison, drawn: Collection[str]) -> list[str]:
    """A clause for each line that is not among those `drawn`, because all its entries raised errors."""
    failed = dict.fromkeys(name_line(failure.params["method"]) for failure in compared.sweep.failures)
    return [f"{name_method(name)} failed" for name in failed if name not in drawn]


def trace_rates(
    compared: Comparison, logarithms: pd.Series, bits: pd.Series, tolerance: float, quantity: str
) -> Tradeoff:
    """Every entry's result over the exact method's, against its rate.

    The rows begin with the lines that have a mark, in the order of the marks, and end with the exact method.
    """
    by_trial = tabulate_scores(compared, logarithms)
    exact = find_exact(compared)
    limit = 1 + tolerance
    if exact is None:
        return decline('no entry has a name that begins with "exact"')
    if exact not in by_trial:
        return decline(f"{exact}, the reference, failed or made too little progress")
    frame = compared.sweep.frame
    rates = measure_rates(compared).groupby(frame["method"]).mean()
    sent = bits.groupby(frame["method"]).mean()
    steps = frame["needed"].groupby(frame["method"]).mean()
    broken = describe_broken(compared)
    points = []
    for name in compared.entries:
        if name == exact or broken.get(name) == "failed":  # an error says nothing about the rate
            continue
        mean = low = high = math.inf
        if name in by_trial:
            mean, low, high = np.power(10, estimate_difference(by_trial[name] - by_trial[exact]))
        points.append(Point(name, rates[name], mean, low, high, sent[name], steps[name]))
    lines = group_lines(points)
    if exact in lines:  # the reference has a row of its own
        lines[f"{exact} {AT}"] = lines.pop(exact)
    least = {name: next((point for point in line if point.y <= limit), None) for name, line in lines.items()}
    passed = {name: point for name, point in least.items() if point is not None}
    rows = sorted(lines, key=lambda name: passed[name].x if name in passed else math.inf)
    answers = {name: describe_least_rate(lines[name], limit) for name in rows}
    goal = f"within {tolerance:.0%} of the {quantity} of {exact}"
    clauses = [f"No method stays {goal} at the rates tried"]
    own = [name for name in rows if name not in SHIPPED and not name.startswith("exact")]
    if passed:
        rate = describe_least_rate(lines[rows[0]], limit, has_unit=True)
        clauses = [f"Of the methods tried, {name_method(rows[0])} stays {goal} at the lowest rate: {rate}"]
        own = [name for name in own if name != rows[0]]
    clauses += [f"{name_method(name)} needs {answers[name]}" for name in own]
    sentence = "; ".join(clauses + list_failed(compared, lines)) + "."
    closest = {name: min(line, key=lambda point: point.y) for name, line in lines.items()}
    ratios = {
        name: f"{one.y:.2f} at best, with {one.x:.3g}" if one.y < math.inf else "missed"
        for name, one in closest.items()
    }
    ratios |= {name: f"{point.y:.2f}" for name, point in passed.items()}
    columns = {
        "Bits per coordinate": answers | {exact: f"{rates[exact]:.3g}, uncompressed"},
        f"{quantity.capitalize()} / exact": ratios | {exact: "1.00"},
        "Total bits": {name: f"{point.bits:,.0f}" for name, point in passed.items()} | {exact: f"{sent[exact]:,.0f}"},
    }
    marks = [passed[name] for name in rows if name in passed]
    return Tradeoff(Verdict(sentence, columns, [*rows, exact]), lines, (0.0, limit), marks)


def describe_least_rate(line: Sequence[Point], limit: float, has_unit: bool = False) -> str:
    """The least rate whose mean is within the limit, with what the grid and the noise leave open."""
    index = next((index for index, point in enumerate(line) if point.y <= limit), None)
    if index is None:
        missed = "more than" if len(line) > 1 else "more than its only rate,"
        return f"{missed} {line[-1].x:.3g}" + " (undecided there)" * bool(line[-1].low <= limit)
    point = line[index]
    is_noisy = point.high > limit or index > 0 and line[index - 1].low <= limit
    number = f"{point.x:.3g}"
    if has_unit:
        number += " bit per coordinate" if number == "1" else " bits per coordinate"
    rate = "about " * bool(is_noisy) + number + " or less" * (index == 0)
    relapses = any(later.y > limit for later in line[index:])
    return rate + " (but not at every higher rate)" * relapses


def trace_sparsity(compared: Comparison) -> Tradeoff:
    """Test accuracy against zeros. No loss is compared, since every entry may have its own penalty."""
    frame = compared.sweep.frame
    accuracies = measure_accuracies(compared)
    zeros = read_finals(frame, "zeros").groupby(frame["method"]).mean()
    bits = (frame["up_per_worker"] + frame["down_per_worker"]).groupby(frame["method"]).mean()
    points = []
    for name in filter(accuracies.means.__contains__, compared.entries):
        mean = accuracies.means[name]
        error = accuracies.estimate_error(mean)
        points.append(Point(name, zeros[name], mean, mean - error, min(mean + error, 1), bits[name]))
    lines = group_lines(points)
    accurate = accuracies.list_accurate()
    if not accurate:
        return Tradeoff(Verdict(accuracies.describe_guessing(), {}, []), lines, (accuracies.guessing,) * 2)
    most = {name: point for name, line in lines.items() for point in line if point.entry in accurate}
    rows = sorted(lines, key=lambda name: -most[name].x if name in most else math.inf)
    one_weight = 1 - 1.5 / load_rows(compared).train.X.shape[1]  # beyond this, only the zero model is sparser
    answers = {
        name: "at least " * bool(point is lines[name][-1] and point.x < one_weight) + f"{point.x:.0%}"
        for name in rows
        if (point := most.get(name))
    }
    answers |= {name: "never accurate" for name in rows if name not in most}
    sentence = (
        f"Most zero weights in an accurate model: {list_answers(answers)}. "
        f"Accurate means {describe_accurate(accuracies.best, accuracies.guessing)}. "
        "Only the curve's penalties were tried, and the intercept counts as a weight."
    )
    columns = {
        "Most zero weights": answers,
        "Test accuracy": {name: f"{point.y:.1%}" for name, point in most.items()},
        "Bits per worker": {name: f"{point.bits:,.0f}" for name, point in most.items()},
    }
    return Tradeoff(Verdict(sentence, columns, rows), lines, (accuracies.least, accuracies.best), list(most.values()))


def list_answers(answers: Mapping[str, str]) -> str:
    return "; ".join(f"{name_method(name)} {answer}" for name, answer in answers.items()) or "no entry has a result"

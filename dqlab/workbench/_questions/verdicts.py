"""What a comparison at one setting says, in a sentence and a short table."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ...comparison import Comparison
from ...comparison._scores import costs, metrics, ranking
from .accuracy import load_rows, measure_accuracies, read_finals
from .leaders import Leaders, find_leaders, join_names, name_method, tabulate_scores

if TYPE_CHECKING:
    import pandas as pd

SAME_RATIO = np.log10(1.05)  # results within 5 % are tied, even if no randomness separates them
SAME_FRACTION = 0.01  # and so are fractions of zeros within one percentage point
ROUNDING = 10**ranking.FLOOR  # a smaller relative error is rounding error
FLAT = 0.8  # a curve has flattened if its last quarter keeps this fraction of the quarter before
DEADLINE_PAIRS = {"exact": ("DSGD", "DSGD, deadline"), "quantized": ("Q-DSGD", "QuanTimed-DSGD")}
NO_PROGRESS = "No method made progress."

Columns = dict[str, dict[str, str]]  # by heading and row


class Verdict(NamedTuple):
    """A sentence and its table, whose `rows` begin with the best."""

    sentence: str
    columns: Columns
    rows: list[str]


def judge_bits(compared: Comparison) -> Verdict:
    frame = compared.sweep.frame
    rates = measure_rates(compared)
    bits = measure_totals(frame)
    goal = f"the distance to the minimiser by a factor of {1 / compared.accuracy:,.0f}"
    sentence = f"No method reduced {goal} in all trials."
    if leaders := find_leaders(compared, np.log10(bits), SAME_RATIO):
        best = frame["method"] == leaders.names[0]
        sentence = (
            f"Fewest bits, at the rates below, to reduce {goal}: {leaders}. {name_method(leaders.names[0])} took "
            f"{bits[best].mean():,.0f} bits, at {rates[best].mean():.3g} per coordinate. "
            f"Fewest steps: {find_leaders(compared, np.log10(frame['needed']), SAME_RATIO)}."
        )
    columns = {
        "Bits per coordinate": format_means(compared, rates, "{:.3g}"),
        "Steps needed": format_means(compared, frame["needed"], "{:,.0f}"),
        "Bits needed": format_means(compared, bits, "{:,.0f}"),
        "Final distance": format_finals(compared, "left"),
    }
    return Verdict(sentence, columns, order_rows(compared, np.log10(bits)))


def judge_sgd(compared: Comparison) -> Verdict:
    frame = compared.sweep.frame
    sentence, columns, rows = judge_gap(compared)
    quantized = [name for name, entry in compared.entries.items() if entry.quantizer is not None]
    if leaders := find_closest(compared, quantized):
        sentence += f" Among the quantizers: {leaders}."
    bits = frame["up_per_worker"].min()

    def read_at_equal_bits(row: pd.Series) -> float:
        cost = row["cost"][-1] * bits / row["up_per_worker"]  # exact if the messages have a fixed length
        return float(np.interp(cost, row["cost"], np.log10(row["left"])))

    errors = frame.apply(read_at_equal_bits, axis=1)
    if leaders := find_leaders(compared, drop_stalled(compared, errors), SAME_RATIO):
        sentence += f" Smallest gap after {bits:,.0f} bits, with the same step sizes: {leaders}."
    return Verdict(
        sentence, {"Bits per coordinate": format_means(compared, measure_rates(compared), "{:.3g}")} | columns, rows
    )


def judge_gap(compared: Comparison) -> Verdict:
    frame = compared.sweep.frame
    columns = {"Final gap": format_finals(compared, "gap")}
    arrivals = time_rounding(frame)
    sentence = NO_PROGRESS
    if first := find_leaders(compared, np.log10(arrivals), SAME_RATIO):
        cost = arrivals[frame["method"] == first.names[0]].mean()
        sentence = f"First to reduce the gap to machine precision: {first}, after {cost:,.3g} {compared.unit}."
        columns[f"{compared.unit.capitalize()} to machine precision"] = format_means(compared, arrivals, "{:,.3g}")
    elif leaders := find_closest(compared):
        sentence = f"Smallest gap after {compared.budget:,g} {compared.unit}: {leaders}."
    columns["Bits per worker"] = format_means(compared, frame["up_per_worker"], "{:,.0f}")
    if compared.stepsizes:
        columns["Step size"] = {name: f"{stepsize:.3g}" for name, stepsize in compared.stepsizes.items()}
    return Verdict(sentence, columns, order_rows(compared, np.log10(arrivals), score_progress(compared)))


def judge_stragglers(compared: Comparison) -> Verdict:
    sentence, columns, rows = judge_gap(compared)
    sound = set(tabulate_scores(compared, score_progress(compared)))
    should_wait = {}  # by the kind of messages, where the trials tell
    for messages, (waiting, timed) in DEADLINE_PAIRS.items():
        leaders = find_closest(compared, [waiting, timed])
        if leaders is None or not {waiting, timed} <= sound:  # an edited file may lack one, or one may have failed
            continue
        if len(leaders.names) == 1:
            should_wait[messages] = leaders.names == [waiting]
            outcome = "waiting beats the deadline" if should_wait[messages] else "the deadline beats waiting"
        else:
            outcome = "waiting or a deadline is undecided" if leaders.undecided else "waiting and the deadline tie"
        sentence += f" With {messages} messages, {outcome}."
    if sound and compared.sweep.frame["log_error"].min() > np.log10(0.5):
        sentence += " No run has halved the gap, so this says little: try a larger budget."
        should_wait = {}
    elif sound and have_flattened(compared.sweep.frame):
        sentence += " All curves have flattened by the end, so this compares their levels and not their speeds."
    if epsilons := {name: f"{own['epsilon']:g}" for name, own in compared.settings.items() if "epsilon" in own}:
        columns["ε"] = epsilons
    return Verdict(f"{say_yes_or_no(should_wait)} {sentence}", columns, rows)


def say_yes_or_no(should_wait: Mapping[str, bool]) -> str:
    """The answer to "Should nodes wait?", from that for each kind of messages."""
    if not should_wait:
        return "Neither yes nor no."
    words = {messages: "yes" if waits else "no" for messages, waits in should_wait.items()}
    if len(words) == len(DEADLINE_PAIRS) and len(set(words.values())) == 1:
        return f"{words['exact'].capitalize()}."
    return ", and ".join(f"{word} with {messages} messages" for messages, word in words.items()).capitalize() + "."


def judge_workers(compared: Comparison) -> Verdict:
    verdict = judge_gap(compared)
    others = [name for name, entry in compared.specs.items() if not any(map(entry.get, ["momentum", "outer_momentum"]))]
    if 0 < len(others) < len(compared.specs):
        return verdict._replace(sentence=f"{verdict.sentence} {join_names(others)} ran without momentum.")
    return verdict


def judge_sparsity(compared: Comparison) -> Verdict:
    frame = compared.sweep.frame
    accuracies = measure_accuracies(compared)
    zeros = read_finals(frame, "zeros")
    bits = frame["up_per_worker"] + frame["down_per_worker"]
    sentence = accuracies.describe_guessing()
    if accurate := accuracies.list_accurate():
        names = "all methods" if len(accurate) == len(compared.entries) > 1 else join_names(accurate)
        sentence = f"At this penalty, {names} reached {describe_accurate(accuracies.best, accuracies.guessing)}."
    if len(accurate) > 1:
        sentence += (
            f" Of these, most zero weights: {find_leaders(compared, -zeros, SAME_FRACTION, accurate)}."
            f" Fewest bits: {find_leaders(compared, np.log10(bits), SAME_RATIO, accurate)}."
        )
    columns = {
        "Test accuracy": format_means(compared, read_finals(frame, "test_accuracy"), "{:.1%}"),
        "Zero weights": format_means(compared, zeros, "{:.0%}"),
        "Bits per worker": format_means(compared, bits, "{:,.0f}"),
        "Loss with penalty": format_finals(compared, "loss", "{:.3f}"),
    }
    rows = order_rows(compared, -zeros.where(frame["method"].isin(accurate)), -read_finals(frame, "test_accuracy"))
    return Verdict(sentence, columns, rows)


def describe_accurate(best: float, guessing: float) -> str:
    return (
        f"a test accuracy within one standard error of the best ({best:.1%}), "
        f"and more than one standard error above guessing ({guessing:.1%})"
    )


def measure_messages(frame: pd.DataFrame) -> pd.Series:
    """The mean bits of a worker's real messages, in runs whose cost is their steps."""
    return frame["up_per_worker"] / frame["cost"].map(lambda steps: max(steps[-1], 1))


def measure_rates(compared: Comparison) -> pd.Series:
    """The same per coordinate, without the steps in which a worker was silent."""
    frame = compared.sweep.frame
    estimates = measure_messages(frame) / count_weights(compared)
    rates = frame.get(costs.RATE, estimates).fillna(estimates)
    if costs.CONVERGED not in frame:
        return rates
    # A run that ends itself closes with long messages that check its result. They come after its arrival.
    until_arrival = measure_totals(frame) / frame["needed"] / count_weights(compared)
    return rates.mask(frame[costs.CONVERGED].notna() & np.isfinite(until_arrival), until_arrival)


def measure_totals(frame: pd.DataFrame) -> pd.Series:
    """A worker's bits until the accuracy. Trials that an earlier release stored have only their mean message."""
    estimates = frame["needed"] * measure_messages(frame)
    return frame.get(costs.AT_ARRIVAL["uplink"], estimates).fillna(estimates)


def count_weights(compared: Comparison) -> int:
    return compared.dim or load_rows(compared).train.X.shape[1]


def score_progress(compared: Comparison) -> pd.Series:
    """The logarithms of the relative errors, without rounding noise."""
    return drop_stalled(compared, compared.sweep.frame["log_error"].clip(lower=ranking.FLOOR))


def drop_stalled(compared: Comparison, log_errors: pd.Series) -> pd.Series:
    """NaN for the methods that gained nothing on average."""
    return log_errors.where(log_errors.groupby(compared.sweep.frame["method"]).transform("mean") < 0)


def time_rounding(frame: pd.DataFrame) -> pd.Series:
    """The cost at which a run reached rounding error; infinite unless it ended there."""

    def find_arrival(row: pd.Series) -> float:
        is_there = row["left"] <= ROUNDING
        return float(row["cost"][is_there][0]) if is_there[-1] else np.inf

    return frame.apply(find_arrival, axis=1)


def find_closest(compared: Comparison, among: Collection[str] | None = None) -> Leaders | None:
    """Those who reached rounding error first, or else those with the least final error."""
    first = find_leaders(compared, np.log10(time_rounding(compared.sweep.frame)), SAME_RATIO, among)
    return first or find_leaders(compared, score_progress(compared), SAME_RATIO, among)


def have_flattened(frame: pd.DataFrame) -> bool:
    """Whether no method's mean curve still falls, or has grown, in the second half of its runs."""

    def measure_fall(row: pd.Series) -> float:
        at = np.linspace(0.5, 1, 100) * row["cost"][-1]
        third, fourth = (
            np.interp(at, row["cost"], np.log(np.maximum(row["left"], ROUNDING))).reshape(2, -1).mean(axis=1)
        )
        return float(third - fourth)

    falls = frame.apply(measure_fall, axis=1).groupby(frame["method"]).mean()
    return bool((falls.abs() <= -np.log(FLAT)).all())


def order_rows(compared: Comparison, *scores: pd.Series) -> list[str]:
    """The methods by the first of the scores that they have, and then the others."""
    ranked = [name for score in scores for name in tabulate_scores(compared, score)]
    return list(dict.fromkeys([*ranked, *compared.entries]))


def format_means(compared: Comparison, values: pd.Series, form: str) -> dict[str, str]:
    means = values.groupby(compared.sweep.frame["method"], sort=False).mean()
    return {name: form.format(mean) if np.isfinite(mean) else "missed" for name, mean in means.items()}


def format_finals(compared: Comparison, column: str, form: str = "{:.1e}") -> dict[str, str]:
    table = compared.table()
    texts = {name: form.format(final) for name, final in table[column].items()}
    if column == "gap":
        texts |= {name: f"{texts[name]}, no progress" for name in table.index[table["left"] >= 1]}
    rounded = table.index[table["left"] <= ROUNDING] if "left" in table else []
    return texts | dict.fromkeys(rounded, "machine precision") | describe_broken(compared)


def describe_broken(compared: Comparison) -> dict[str, str]:
    """The entries that diverged or failed in any trial."""
    frame = compared.sweep.frame
    failed = {failure.params["method"]: "failed" for failure in compared.sweep.failures}
    return failed | dict.fromkeys(frame["method"][metrics.mark_diverged(frame)], "diverged")

"""Every sentence of the workbench, on planted results whose answer is known."""

import dataclasses
import re

import numpy as np
import pandas as pd
import pytest

import dqlab as dq
from dqlab.comparison import Comparison, Entry
from dqlab.comparison._scores import metrics
from dqlab.comparison.preprocessing import load_rows
from dqlab.workbench._questions import leaders, totals, tradeoffs, verdicts

STEPS = np.arange(101.0)
DIM = 10
PROBLEM = {"data": "breast_cancer", "positive": 1, "holdout": 0.25}  # 142 test rows, 62.7 % of them in one class


def plant(entries, metric="gap", failed=(), unit="steps"):
    """A comparison from a list of trials per entry, each a dict with what differs from a plain run."""
    rows = []
    for name, trials in entries.items():
        for trial, given in enumerate(trials):
            left = given.get("left", np.geomspace(1, given.get("gap", 0.1), STEPS.size))
            row = {"method": name, "trial": trial, "cost": STEPS, "left": left, "scale": 1.0, "metric": metric}
            row |= {"log_error": np.log10(left[-1]), "needed": given.get("steps", np.inf), "down_per_worker": 0}
            row |= {"budget": 100, "unit": unit}
            row["up_per_worker"] = given.get("rate", 64) * DIM * STEPS[-1]
            row[metrics.HISTORY + "test_accuracy"] = np.array([given.get("accuracy", 0)])
            row[metrics.HISTORY + "zeros"] = np.array([given.get("zeros", 0)])
            rows.append(row | ({"warning": "", metrics.KIND: "diverged"} if given.get("diverged") else {}))
    failures = [dq.lab.Failure({"method": name}, 0, "ValueError") for name in failed]
    sweep = dq.lab.Sweep(pd.DataFrame(rows), {"parameters": ["method"], "trials": 3}, failures)
    named = dict.fromkeys(entries, Entry(None, dq.quantizers.Float16(DIM)))
    return Comparison(sweep, named, PROBLEM, 100, unit, 1e-6, {}, 0, metric, _rows=load_rows(PROBLEM))


def repeat(**given):
    return [given] * 3


def vary(key, *values, **given):
    return [{key: value} | given for value in values]


@pytest.mark.parametrize(
    ("scores", "said"),
    [
        ({"worse": [1.2, 2.2, 3.2], "best": [1, 2, 3]}, "best"),
        ({"near": [1.01, 2.01, 3.01], "best": [1, 2, 3]}, "a tie between best and near"),
        (
            {"noisy": [2, 1.5, 3], "best": [1, 2, 3], "near": [1.01, 2.01, 3.01]},
            "undecided between best, near and noisy",
        ),
        ({"best": [1, 2, 3], "steady": [1.2, 2.2, 3.2], "noisy and worst": [9, 1, 3]}, "best"),
        ({"lost": [0, 0], "best": [1, 2, 3], "overflowed": [0, 0, np.inf]}, "best"),
    ],
)
def test_a_list_of_leaders_skips_no_better_method(scores, said):
    compared = plant({name: [{}] * len(own) for name, own in scores.items()})
    flat = pd.Series([score for own in scores.values() for score in own])
    assert str(leaders.find_leaders(compared, flat, 0.02)) == said


def test_a_diverged_method_never_leads():
    compared = plant({"wild": [{"gap": 1e-9}] * 2 + [{"gap": 1e-9, "diverged": True}], "tame": repeat(gap=0.5)})
    verdict = verdicts.judge_gap(compared)
    assert verdict.sentence == "Smallest gap after 100 steps: tame." and verdict.rows == ["tame", "wild"]


def test_one_bad_trial_does_not_hide_the_best_mean():
    entries = {"steady": repeat(gap=0.5), "lucky": vary("gap", 0.1, 0.1, 1.1), "stuck": repeat(gap=2.0)}
    verdict = verdicts.judge_gap(plant(entries))
    assert verdict.sentence.endswith("undecided between lucky and steady.")
    assert verdict.columns["Final gap"]["stuck"].endswith("no progress")


def test_curves_that_have_barely_started_have_not_flattened():
    sentence = verdicts.judge_stragglers(plant({"DSGD": repeat(gap=0.98), "DSGD, deadline": repeat(gap=0.92)})).sentence
    assert "flattened" not in sentence and "larger budget" in sentence


def fall(steps):
    """A curve that reaches rounding error after so many steps, and ends lower if it came later."""
    return np.maximum(10 ** (-12.0001 * STEPS / steps), 1e-13 / steps)


def test_rounding_error_is_ranked_by_arrival():
    compared = plant({"slow": repeat(left=fall(80)), "fast": repeat(left=fall(30)), "no": repeat()}, unit="seconds")
    verdict = verdicts.judge_gap(compared)
    assert verdict.sentence == "First to reduce the gap to machine precision: fast, after 30 seconds."
    assert verdict.columns["Seconds to machine precision"] == {"slow": "80", "fast": "30", "no": "missed"}


@pytest.mark.parametrize("is_flat", [False, True])
def test_stragglers(is_flat):
    def curve(gap):
        return np.maximum(0.5**STEPS, gap) if is_flat else np.geomspace(1, gap, STEPS.size)

    gaps = {"DSGD": [0.02] * 3, "DSGD, deadline": [0.01] * 3, "Q-DSGD": [0.1] * 3, "QuanTimed-DSGD": [0.02, 0.1, 0.3]}
    sentence = verdicts.judge_stragglers(
        plant({name: vary("left", *map(curve, own)) for name, own in gaps.items()})
    ).sentence
    assert "exact messages, the deadline beats waiting" in sentence
    assert "quantized messages, waiting or a deadline is undecided" in sentence
    assert ("flattened" in sentence) == is_flat and sentence.startswith("No with exact messages. ")


@pytest.mark.parametrize(
    ("gaps", "answer"),
    [
        ([0.1, 0.01, 0.1, 0.01], "No."),
        ([0.01, 0.1, 0.01, 0.1], "Yes."),
        ([0.01, 0.1, 0.1, 0.01], "Yes with exact messages, and no with quantized messages."),
        ([0.1, 0.1, 0.1, 0.1], "Neither yes nor no."),
        ([0.9, 0.6, 0.9, 0.6], "Neither yes nor no."),  # no run has halved the gap
    ],
)
def test_whether_nodes_should_wait_comes_first(gaps, answer):
    names = [name for pair in verdicts.DEADLINE_PAIRS.values() for name in pair]
    runs = {name: repeat(left=np.geomspace(1, gap, STEPS.size)) for name, gap in zip(names, gaps, strict=True)}
    assert verdicts.judge_stragglers(plant(runs)).sentence.startswith(f"{answer} Smallest gap")


def test_the_bits_of_one_setting_come_with_their_rate():
    entries = {"exact GD": repeat(steps=50), "coarse": repeat(steps=80, rate=2), "never": repeat(rate=1)}
    sentence = verdicts.judge_bits(plant(entries, "distance")).sentence
    assert sentence.endswith(": coarse. coarse took 1,600 bits, at 2 per coordinate. Fewest steps: exact GD.")


@pytest.mark.parametrize(
    "judge", [verdicts.judge_sparsity, lambda compared: tradeoffs.trace_sparsity(compared).verdict]
)
def test_no_winner_without_beating_guessing(judge):
    sentence = judge(plant({"one": repeat(accuracy=0.64, zeros=1), "two": repeat(accuracy=0.627)}, "loss")).sentence
    assert sentence.startswith("No model beats guessing") and "62.7%" in sentence and "two" not in sentence


def test_only_accurate_methods_are_praised():
    entries = {"dense": repeat(accuracy=0.97), "thin": repeat(accuracy=0.96, zeros=0.5, rate=8)}
    verdict = verdicts.judge_sparsity(plant(entries | {"empty": repeat(accuracy=0.9, zeros=0.9, rate=1)}, "loss"))
    assert verdict.sentence.endswith("most zero weights: thin. Fewest bits: thin.") and "empty" not in verdict.sentence


@pytest.mark.parametrize(
    ("steps", "said"),
    [
        ([np.inf, 106, 105], "3"),
        ([104, 101, 100], "1 or less"),
        ([np.inf, 200, 106], "more than 3"),
        ([200, 100, 120], "2 (but not at every higher rate)"),
    ],
)
def test_the_least_rate_is_measured_and_not_read_from_the_name(steps, said):
    entries = {f"mine @ {9 - rate}": repeat(steps=steps[rate - 1] / 2 - 1e-9, rate=rate) for rate in (2, 3, 1)}
    verdict = tradeoffs.trace_bits(plant({"exact GD": repeat(steps=50)} | entries, "distance")).verdict
    assert verdict.columns["Bits per coordinate"]["mine"] == said
    assert f"{'mine needs' if 'more' in said else 'lowest rate:'} {said}" in re.sub(
        " bits? per coordinate", "", verdict.sentence
    )
    assert "within 5% of the steps of exact GD" in verdict.sentence


def test_noise_failures_and_points_on_the_curve_of_sgd():
    entries = {"exact SGD": repeat(gap=0.1), "noisy @ 1": repeat(gap=0.5, rate=1), "point": repeat(gap=0.11, rate=7)}
    entries |= {"noisy @ 2": vary("gap", 0.08, 0.12, 0.16, rate=2), "frail @ 2": repeat(gap=0.1, rate=3)}
    entries |= {"frail @ 1": [{"gap": 0.1, "rate": 1}], "wild": repeat(gap=0.1, rate=1, diverged=True)}
    sentence = tradeoffs.trace_sgd(plant(entries, failed=["frail @ 1"])).verdict.sentence
    assert sentence == (
        "Of the methods tried, noisy stays within 25% of the gap of exact SGD at the lowest rate: about 2 bits per "
        "coordinate; frail needs 3 or less; point needs 7 or less; wild needs more than its only rate, 1. "
        "In 100 steps, noisy sends 200 bits per weight, and exact SGD 6,400."
    )


def test_the_least_rate_comes_with_its_steps_and_its_total():
    entries = {"exact GD": repeat(steps=50), "exact GD @ 1": repeat(steps=51, rate=2), "QSGD @ 1": repeat(rate=1)}
    verdict = tradeoffs.trace_bits(plant(entries, "distance")).verdict
    assert (
        "exact GD @ stays within" in verdict.sentence
        and "in 51 steps, with 1,020 bits in all (100 per" in verdict.sentence
    )
    assert "send the solution" in verdict.sentence and "QSGD" not in verdict.sentence
    assert verdict.columns["Steps"] == {"exact GD @": "51", "exact GD": "50"}
    assert verdict.columns["Total bits"] == {"exact GD @": "1,020", "exact GD": "32,000"}


def test_no_curve_without_the_exact_method_or_the_budget_for_the_tolerance():
    for exact in ({}, {"exact GD": repeat()}, {"exact GD": repeat(steps=99)}):
        entries = exact | {"a @ 1": repeat(steps=5)}
        assert tradeoffs.trace_bits(plant(entries, "distance")).verdict.sentence.startswith("No answer")


@pytest.mark.parametrize(
    ("entries", "said"),
    [
        ({}, "sends about 120 bits per weight with DIANA (QSGD), in 41 steps: the fewest bits of the methods tried."),
        ({}, "By comparison, float32 gradient descent sends 1,300 bits per weight, in 40 steps."),
        ({"EF21, Top-k @ 1": repeat(steps=76, rate=2)}, "40 steps. EF21 (Top-k) is within 25% of the best."),
        ({"EF21, Top-k @ 1": repeat(steps=77, rate=2)}, "1,300 bits per weight, in 40 steps.$"),
        ({"mine @ 1": vary("steps", 1, 1, np.inf)}, "40 steps; mine has not arrived after 100 steps."),
        ({"relapse": repeat(steps=1, gap=0.4)}, "40 steps; relapse has not arrived after 100 steps."),
        ({"float32 GD": repeat(rate=32)}, "float32 gradient descent has not arrived after 100 steps."),
        ({"float32 GD": repeat(steps=2, rate=32)}, "64 bits per weight with float32 gradient descent, in 2 steps"),
    ],
)
def test_the_totals_of_several_workers(entries, said):
    lines = {"DIANA, QSGD @ 1": repeat(steps=90, rate=2), "DIANA, QSGD @ 3": repeat(steps=41, rate=3)}
    entries = {"float32 GD": repeat(steps=40, rate=32), **lines, "plain QSGD": repeat(), **entries}
    compared = plant({name: [{"gap": 1e-9} | trial for trial in own] for name, own in entries.items()}, "distance")
    assert said in totals.trace_totals(compared).verdict.sentence + "$"


def trace_totals(entries, **problem):
    compared = plant({name: [{"gap": 1e-9} | trial for trial in own] for name, own in entries.items()}, "distance")
    return totals.trace_totals(dataclasses.replace(compared, problem=PROBLEM | problem))


@pytest.mark.parametrize(
    ("trials", "bits"),
    [
        (repeat(gap=0.01, rate=0.5), "50"),
        (vary("steps", 40, 40, np.inf, rate=0.5), "30"),
        (repeat(gap=0.01, rate=13), None),
        (repeat(gap=9.0, rate=0.5, diverged=True), None),
    ],
)
def test_an_entry_that_ran_out_of_steps_with_fewer_bits_is_named(trials, bits):
    sentence = trace_totals({"float32 GD": repeat(steps=40, rate=32), "EF21, Top-k @ 1": trials}).verdict.sentence
    assert ("of the methods tried" in sentence) == ("might still win" not in sentence) == (bits is None)
    if bits:
        assert f"EF21 (Top-k) at 0.5 bits per coordinate ran out of steps after only {bits} bits per weight" in sentence


@pytest.mark.parametrize("nodes", [2, 4, 8])
def test_the_band_of_the_totals_ends_at_the_lower_bound(nodes):
    band = trace_totals({"float32 GD": repeat(steps=40, rate=32)}, nodes=nodes).band
    assert band == pytest.approx((0, 19.93), abs=0.01)


def test_the_most_zeros():
    points = {"a @ 1": (0.2, 0.97), "a @ 2": (0.6, 0.96), "a @ 3": (0.9, 0.9), "b @ 1": (0.7, 0.96), "c": (0.95, 0.8)}
    compared = plant({name: repeat(zeros=x, accuracy=y) for name, (x, y) in points.items()}, "loss")
    sentence = tradeoffs.trace_sparsity(compared).verdict.sentence
    assert sentence.startswith("Most zero weights in an accurate model: b at least 70%; a 60%; c never accurate. ")
    assert "best (97.0%)" in sentence

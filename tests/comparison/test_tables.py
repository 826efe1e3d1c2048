"""The tables of a comparison say whose bits they count, and give every metric its interval."""

import re

import numpy as np
import pytest
from scipy import stats

import dqlab as dq
from dqlab.comparison.latex import write_number

pytestmark = pytest.mark.usefixtures("uncompiled")
METHODS = {
    "a_b & c": ("SGD", None, {"stepsize": 0.3}),
    "ring": ("DSGD", None, {"stepsize": 0.3}),
}


def draw_problem(stream):
    return dq.problems.DecentralisedQuadratics.planted(stream("problem"), nodes=4, dim=3)


def compare(**rules):
    metric = {"gap": "gap", "first": lambda x: x[0]}
    return dq.compare(METHODS, draw_problem, metric=metric, accuracy=0.1, trials=3, progress=False, **rules)


@pytest.mark.parametrize("unit", ["bits", "bits per worker", "total bits per worker"])
def test_every_number_of_bits_says_whose_they_are(unit):
    result = compare(budget=20_000, unit=unit)
    xlabel = result.figure().axes[0].get_xlabel()
    latex = [result.write_table(latex=True), result.write_arrivals(latex=True)]
    for text in (repr(result), result.words(), result.write_arrivals(), *latex, xlabel):
        unexplained = re.sub(
            r"(up|down)link bits (per worker|of all workers)|bits sent per coordinate", "", text.lower()
        )
        assert "bits" not in unexplained.replace("bits per worker, uplink + downlink", "").replace("bits per\n", "")
    for text in (repr(result), *latex):
        assert "downlink bits per worker" in text.lower()
    assert "counts as uplink: ring." in repr(result)


def test_every_metric_has_students_interval():
    result = compare(steps=10)
    table = result.table(0.9)
    latex = result.write_table(latex=True)
    for metric, forth, back in (("gap", np.log, np.exp), ("first", np.asarray, np.asarray)):
        finals = result.curves(per_trial=True, metric=metric).groupby(["method", "trial"]).value.last()
        for name in METHODS:
            values = forth(finals[name].to_numpy())
            columns = [metric, f"{metric}_low", f"{metric}_high"]
            expected = [values.mean(), *stats.t.interval(0.9, 2, values.mean(), stats.sem(values))]
            assert table.loc[name, columns].tolist() == pytest.approx(back(expected))
            estimate = result.table().loc[name, columns]
            assert "{} ({} to {})".format(*map(write_number, estimate)) in latex
            assert "{:.3g} ({:.3g} to {:.3g})".format(*estimate) in repr(result)
    assert r"a\_b \& c & " in latex


def test_the_latex_of_links_has_their_seconds():
    result = compare(steps=20, links={"slow": dq.clock.Link(up=1e3)})
    seconds = result.standings().loc[("slow", "a_b & c"), "seconds"]
    assert rf"slow: a\_b \& c & {write_number(seconds)}" in result.write_table(latex=True)


@pytest.mark.parametrize(
    ("number", "text"), [(0.98, "$0.980$"), (-120.0, "$-120$"), (1.5e-7, r"$1.50 \times 10^{-7}$"), (np.inf, "--")]
)
def test_numbers_in_latex(number, text):
    assert write_number(number) == text

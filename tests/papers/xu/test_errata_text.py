"""Errata on Tables 1 to 3 and Section 5.2 of Xu et al.: text."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import xu
from dqlab.theory import xu as theory


@pytest.fixture(scope="module")
def text():
    return xu.text_split("docstrings", dq.stream(0, "split"), workers=2)


def test_D17_two_rows_of_news20_are_missing():
    assert xu.TABLE1["news20"].train + xu.TABLE1["news20"].test == 19_994 == xu.COLLECTION["news20"] - 2


def test_D31_the_penalties_for_qrda_silence_it(text):
    """At lambda = 1/2 no coordinate can leave 0 if rows have norm 1; at 0.1 none does here, as lambda_max is below 0.01."""
    problem, settings = text.problem, xu.TABLE2["rcv1"]
    assert problem.rows.data.max() <= 1
    largest = np.abs(dq.problems.gradient(problem, np.zeros(problem.dim))).max()
    assert 0.1 / largest > 10 and 0.5 / largest > 50
    for penalty in (0.5, 0.1):
        printed = {**settings, "rda": settings["rda"]._replace(penalty=penalty)}
        for name in ("32-bits RDA adagrad", "Ternary RDA adagrad", "Threshold RDA adagrad"):
            assert not xu.run_method(name, problem, printed, seed=1, steps=40).final.any()
    run = xu.run_method("32-bits RDA adagrad", problem, settings, seed=1, steps=700, reading="whole run")
    assert 98.5 < 100 * run.sparsity[-1] < 99.9 and text.accuracy(run.final) > 0.85
    kept = xu.beside_the_paper(xu.full_table3("news20"), "news20").loc["32-bits RDA adagrad"]
    assert round((1 - kept["sparsity"] / 100) * xu.full_table3("news20").frame.dim[0], -2) == 7100
    assert round((1 - kept["printed sparsity"] / 100) * xu.TABLE1["news20"].inputs, -2) == 24_300


def test_D32_the_quoted_savings_are_one_formula_at_one_density():
    for saving, ways in ((0.4803, 1), (0.9606, 2)):
        assert theory.density_of(saving, ways) == pytest.approx(0.1304, abs=2e-4)
    rows = xu.TABLE3["CIFAR-10"]
    d = 10**7
    one, two = (
        round((1 - rows[name].sparsity / 100) * d) for name in ("Threshold RDA adagrad†", "Threshold RDA adagrad")
    )
    assert theory.savings_one_way(one, d) == pytest.approx(0.4805, abs=5e-5)
    assert theory.savings_two_way(two, d) == pytest.approx(0.9574, abs=5e-5)
    assert all(abs(1 - row.sparsity / 100 - 0.1304) > 0.001 for row in rows.values())


def test_D33_the_rule_of_thumb_does_not_select_on_text(text):
    """Averaged over all coordinates it keeps nearly all nonzeros, so that its error is nearer to the ternary one's."""
    problem, g = text.problem, np.empty(text.problem.dim)
    kept = []
    for i in range(20):
        dq.problems.sample_gradient(problem, 0, np.zeros(problem.dim), 20, dq.stream(1, "batch", i), g)
        kept.append(np.sum(np.abs(g) > 0.75 * np.abs(g).mean()) / np.count_nonzero(g))
    assert min(kept) > 0.95
    ternary = run_error(problem, "Ternary CMD adagrad†", select=None)
    exact, rule = (
        run_error(problem, "Threshold CMD adagrad†", select=None, rule=rule) for rule in ("exact", "gaussian")
    )
    assert xu.error_ratios("rcv1")["Threshold CMD adagrad†"] == pytest.approx(3.6, abs=0.05)
    assert xu.error_ratios("rcv1")["Threshold RDA adagrad†"] == pytest.approx(7.5, abs=0.05)
    assert ternary / exact > 9 and ternary / rule < 6


def run_error(problem, name, **choices):
    return float(xu.run_method(name, problem, xu.TABLE2["rcv1"], seed=2, steps=350, **choices).error[-1])

"""The question `bits` for workers who hold different rows, and a user's own lines on every curve."""

import re
import warnings
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from click.testing import CliRunner

import dqlab as dq
from dqlab.command import main
from dqlab.workbench._questions import answers, drawing, own_lines, stored, totals
from dqlab.workbench._questions.catalogue import QUESTIONS
from dqlab.workbench._table import SHIPPED, TableChoice, prepare_table
from tests.conftest import ROOT
from tests.support.widgets import RESULTS, Driver

BITS = QUESTIONS["bits"]
FOUR = BITS.free(BITS.defaults) | {"workers": 4}
TOTAL = "Bits per weight in all"


@pytest.fixture(autouse=True)
def uncompiled(monkeypatch, tmp_path):
    """Unlike most other files, this one compiles: its runs are long."""
    monkeypatch.chdir(tmp_path)


def call(line):
    done = CliRunner().invoke(main, line, catch_exceptions=False)
    assert done.exit_code == 0, done.output
    return " ".join(done.stdout.split())


def keep_entries(experiment, *names):
    return experiment._replace(methods={name: experiment.methods[name] for name in names})


def test_tuned_float32_arrives_on_wine_when_a_numpy_loop_does():
    table = prepare_table(TableChoice("wine"))
    experiment = keep_entries(BITS.design(table, FOUR), "float32 GD")
    compared = experiment.run(progress=False)
    X, y = table.X.toarray(), table.y
    best = dq.problems.Logistic.from_data(X, y, FOUR["ridge"]).minimiser

    def count_steps(stepsize):
        x = np.zeros(len(best))
        for step in range(600):
            if np.linalg.norm(x - best) <= 1e-6 * np.linalg.norm(best):
                return step
            x -= stepsize * (FOUR["ridge"] * x - X.T @ (y / (1 + np.exp(y * (X @ x)))) / len(y))
        return np.inf

    steps = compared.sweep.frame["needed"].max()
    assert steps == min(map(count_steps, experiment.settings["stepsizes"])) <= 60
    assert (compared.sweep.frame["up_to_arrival"] == steps * 32 * len(best)).all()
    assert np.all(np.diff(dq.comparison.problem_of(experiment.problem).y) >= 0)
    assert experiment.settings["budget"] >= 600


def test_admms_total_and_its_price_are_those_of_a_direct_run():
    table = prepare_table(TableChoice("wine"))
    values = FOUR | {"bits": 16}
    experiment = keep_entries(BITS.design(table, values), "float32 GD", "ADMM, adaptive")
    compared, answer = answers.answer_experiment("bits", experiment, table, values)
    problem = dq.comparison.problem_of(experiment.problem)
    costs = []
    for trial in range(compared.trials):
        seed = int(dq.lab.TrialStream(compared.seed, trial)("run").integers(1 << 62))
        run = dq.run("admm_adaptive", problem, rate=2, seed=seed, exact_bits=32)
        arrival = np.argmax(run.distance <= 1e-6 * run.distance[0])
        link = run.bits_up[arrival] / 4 + run.bits_down[arrival]
        costs.append((arrival, run.gradients[arrival], link, run.bits_up[arrival] / 4 / arrival))
    arrival, gradients, bits, message = np.mean(costs, axis=0)
    assert answer.columns["Steps"]["ADMM, adaptive"] == f"{arrival:.0f}"
    assert answer.columns["Gradients"] == {
        "ADMM, adaptive": f"{gradients:,.0f}",
        "float32 GD": answer.columns["Steps"]["float32 GD"],
    }
    both = f"{float(f'{bits / problem.dim:.2g}'):,.0f}"
    assert answer.columns["In both directions"]["ADMM, adaptive"] == both
    assert f"({both} in both directions)" in answer.sentence
    steps = int(answer.columns["Steps"]["float32 GD"])
    assert answer.columns["In both directions"]["float32 GD"] == f"{float(f'{64 * steps:.2g}'):,.0f}"
    assert f"It ran at {message / problem.dim:.3g} bits per coordinate" in answer.sentence
    assert "ADMM, adaptive" not in compared.stepsizes and not compared.multipliers


def test_every_line_may_forward_its_messages():
    table = prepare_table(TableChoice("wine"))
    experiment = keep_entries(BITS.design(table, FOUR | {"bits": 2}), "float32 GD", "EF21, Top-k")
    compared = experiment._replace(settings=experiment.settings | {"trials": 1}).run(progress=False)
    exact, sparse = totals.measure_points(compared)
    assert exact.both == pytest.approx(2 * exact.y)  # the broadcast is shorter than three float32 messages
    assert sparse.y < np.inf and sparse.both == pytest.approx(4 * sparse.y)


def test_the_page_its_export_and_the_command_agree():
    page = Driver(dq.workbench.ask("wine", ridge=0.1))
    page.enter("Workers", "4")
    assert "DQ-GD is absent" in page.text and "both directions" in page.text and "workers=4" in page.text
    compared = page.run().bench.compared
    sentence = answers.summarise("bits", compared).sentence
    assert "each of 4 workers" in sentence and sentence in page.text.replace("&#x27;", "'")
    page.click("Export")
    call("example own.toml --question bits --data wine --set workers=4 --set ridge=0.1")
    assert sentence in call("run own.toml") and sentence in call(f"run {RESULTS}/experiment.toml")
    assert np.isinf(compared.sweep.frame.query("method == 'plain QSGD'")["needed"]).all()


@pytest.mark.parametrize(
    ("bits", "k", "levels", "admm", "rate"), [(1, 1, 1, 1, 1), (4, 3, 3, 2, 4), (16, 15, 31, 2, 4)]
)
def test_run_takes_the_nearest_rate_of_each_line(bits, k, levels, admm, rate):
    methods = BITS.design(prepare_table(stored.TABLE), FOUR | {"bits": bits}).methods
    assert methods["EF21, Top-k"]["quantizer"]["k"] == k and methods["DIANA, QSGD"]["quantizer"]["levels"] == levels
    assert methods["ADMM, adaptive"]["rate"] == admm
    assert methods["EF21, adaptive"]["rate"] == rate


@pytest.mark.parametrize("values", [FOUR, FOUR | {"bits": 1}], ids=["Vary", "Run"])
def test_a_line_that_never_arrives_is_in_the_table_but_not_in_the_legend(values):
    answer = stored.find_answer("bits", values)
    (legend,) = drawing.draw_answer(answer).legends
    assert answer.columns[TOTAL]["plain QSGD"] == "missed"
    *lines, last = (text.get_text() for text in legend.get_texts())
    assert set(lines) == set(answer.rows) - {"plain QSGD"}
    assert last == ("least total" if answer.marks else "target")


@pytest.mark.parametrize("names", [["plain QSGD"], ["plain QSGD", "float32 GD"]])
def test_the_curve_is_drawn_if_no_line_arrives(names):
    answer = stored.find_answer("bits", FOUR)
    figure = drawing.draw_answer(answer._replace(curves={name: answer.curves[name] for name in names}, marks=[]))
    assert "lower bound: 20" in dq.figures.show(figure, answer.sentence).html


def test_the_curves_of_run_cross_the_target_at_the_totals_of_its_table():
    answer = stored.find_answer("bits", FOUR | {"bits": 1})
    assert answer.target == 1e-6 and len(answer.curves) == 5
    for name, (bits, distances, *_) in answer.curves.items():
        crossing = bits[np.flatnonzero(np.array(distances) <= answer.target)[0]]
        assert crossing == pytest.approx(float(answer.columns[TOTAL][name].replace(",", "")), rel=0.1)


def test_with_momentum_diana_keeps_its_memory_and_a_file_that_names_it_says_that_it_had_none():
    table = prepare_table(TableChoice("wine"))
    values = FOUR | {"momentum": True, "bits": 4}
    experiment = keep_entries(BITS.design(table, values), "float32 heavy ball", "DIANA, QSGD")
    entry = experiment.methods["DIANA, QSGD"]
    assert entry["tune"] == experiment.methods["float32 heavy ball"]["tune"]
    entry["tune"] = {"momentum": [0.0]}
    assert "without momentum" not in answers.answer_experiment("bits", experiment, table, values)[1].sentence
    released = {"method": "DIANA", "quantizer": entry["quantizer"]}
    problem = dq.comparison.problem_of(experiment.problem)
    quantizer = dq.quantizers.QSGD(levels=entry["quantizer"]["levels"], dim=problem.dim)
    with_memory = dq.algorithms.GradientDifferences(20.0, momentum=0.0, memory=entry["memory"])
    ours, diana = (dq.run(one, problem, quantizer, steps=20) for one in (with_memory, dq.algorithms.DIANA(20.0)))
    np.testing.assert_allclose(ours.distance, diana.distance, rtol=1e-6)
    experiment.methods["DIANA, QSGD"] = released
    _, answer = answers.answer_experiment("bits", experiment, table, values)
    assert answer.sentence.endswith("DIANA (QSGD) ran without momentum.")


@pytest.mark.parametrize("name", SHIPPED)
def test_going_down_to_one_bit_changes_the_experiment(name):
    table = prepare_table(TableChoice(name))
    assert "Compare 1 bit with 4" in BITS.select(FOUR).suggestion
    rates = [BITS.design(table, FOUR | {"bits": bits}).methods["EF21, adaptive"]["rate"] for bits in (4, 1)]
    assert rates == [4, 1]


def answer_with_scaled_stepsizes(factor):
    table = prepare_table(stored.TABLE)
    experiment = BITS.design(table, FOUR)
    experiment.settings["stepsizes"] = [factor * stepsize for stepsize in experiment.settings["stepsizes"]]
    return answers.answer_experiment("bits", experiment, table, FOUR)[1]


@pytest.mark.parametrize("factor", [pytest.param(1, marks=pytest.mark.exhaustive), 1 + 1e-12])
def test_the_stored_text_survives_another_processors_rounding(factor):
    fresh = answer_with_scaled_stepsizes(factor)
    kept = stored.find_answer("bits", FOUR)
    assert (fresh.sentence, fresh.columns, fresh.warnings) == (kept.sentence, kept.columns, kept.warnings)


def test_a_small_change_of_the_step_sizes_moves_only_the_coarse_codes():
    """A change as large as the target changes some of their last symbols, and so their arrival by a few steps."""
    fresh = answer_with_scaled_stepsizes(1 + 1e-6)
    kept = stored.find_answer("bits", FOUR)
    assert (fresh.rows, fresh.warnings) == (kept.rows, kept.warnings)
    ours, theirs = (pd.DataFrame(answer.columns) for answer in (fresh, kept))
    coarse = ["EF21, adaptive", "DIANA, QSGD"]
    pd.testing.assert_frame_equal(ours.drop(coarse), theirs.drop(coarse))
    np.testing.assert_allclose(ours.loc[coarse].astype(float), theirs.loc[coarse].astype(float), rtol=0.05)


def test_a_copy_of_a_line_gets_the_reference_step_size_and_a_longer_one_a_warning():
    def fail(problem, **options):
        raise ValueError("not today")

    wrong = {"wrong @ 1": ("SGD", dq.quantizers.Float16(), {"colour": 1})}
    with pytest.raises(TypeError, match=r"(?s)^(?=.{,600}$)(?=.*colour).*'wrong @ 1'"):
        dq.workbench.vary("wine", ridge=0.03, methods=lambda dim: wrong)

    def copy(dim):
        qsgd = dq.quantizers.QSGD(levels=31, dim=dim)
        return {
            "copy @ 6": ("SGD", qsgd),
            "table @ 6": {"method": "sgd", "quantizer": {"kind": "QSGD", "levels": 31}},
            "bold @ 6": ("SGD", qsgd, {"tune": {"stepsize": [1.0, 14.0]}}),
            "broken @ 1": fail,
        }

    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        curve = dq.workbench.vary("wine", ridge=0.03, methods=copy)
    steps = curve.compared.sweep.frame.groupby("method")["needed"].mean()
    assert steps["copy @ 6"] == steps["table @ 6"] == steps["QSGD @ 6"] > steps["bold @ 6"]
    said = [str(one.message) for one in caught]
    assert [text.split()[0] for text in said if "A longer step" in text] == ["bold"]
    (failure,) = (text for text in said if "broken @ 1" in text)
    assert "not today" in failure and len(failure) < 400
    assert "copy needs" in curve.sentence and "broken failed" in curve.sentence and "QSGD" not in curve.sentence


def test_own_entries_get_the_momenta_and_the_penalties():
    table = prepare_table(TableChoice("wine"))
    own = {"mine": {"method": "EF21"}, "fixed": ("EF21", None, {"momentum": 0.1}), "DIANA": {}}
    completed = own_lines.complete_entries("bits", own, table, FOUR | {"momentum": True})
    shipped = BITS.design(table, FOUR | {"momentum": True}).methods["EF21, Top-k @ 1"]
    assert completed == own | {"mine": {"method": "EF21", "tune": shipped["tune"]}}
    sparsity = QUESTIONS["sparsity"]
    values = sparsity.free(sparsity.defaults)
    own = {"mine": ("rda_adagrad", None), "point": {"method": "rda_adagrad", "penalty": 0.01}}
    completed = own_lines.complete_entries("sparsity", own, table, values)
    assert completed.pop("point") == own["point"]
    shipped = sparsity.design(table, values).methods
    penalties = {name.replace("QRDA", "mine"): one["penalty"] for name, one in shipped.items() if "QRDA @" in name}
    assert {name: options["penalty"] for name, (_, _, options) in completed.items()} == penalties


def test_a_script_hears_of_a_copy_of_the_target():
    rng = np.random.default_rng(0)
    frame = pd.DataFrame(rng.normal(size=(120, 3)), columns=["a", "b", "c"])
    frame["ill"] = frame["diagnosed"] = (frame["a"] + rng.normal(size=120) > 0).astype(int)
    with pytest.raises(ValueError, match="alone determines the class.*drop='diagnosed'"):
        dq.workbench.vary(frame, "ill", ridge=0.1)


MANUAL = (ROOT / "book/manual/own-table.md").read_text(encoding="utf-8")
EXAMPLES = re.findall(r'For `(bits|sgd|sparsity)`([^\n]*)\n\n```toml\n(\[methods\."([^@]+) @.*?)```', MANUAL, re.S)


def test_the_manual_has_an_entry_for_every_curve():
    assert {example[0] for example in EXAMPLES} == {name for name, question in QUESTIONS.items() if question.curve}


@pytest.mark.parametrize(("question", "case", "entry", "line"), EXAMPLES, ids=[example[3] for example in EXAMPLES])
def test_the_manuals_entry_enters_the_answer(question, case, entry, line):
    workers = "--set workers=4" if "several" in case else ""
    call(f"example own.toml --question {question} --vary --data wine {workers}")
    file = Path("own.toml")
    settings, methods = file.read_text(encoding="utf-8").split("[methods]\n")
    reference = methods.splitlines()[0]  # the other lines would only take time
    file.write_text(f"{settings}[methods]\n{reference}\n{entry}", encoding="utf-8")
    printed = call("run own.toml")
    assert line in printed.partition(QUESTIONS[question].title)[2] and "No answer" not in printed


@pytest.mark.exhaustive
@pytest.mark.parametrize(("table", "split"), [(table, 0) for table in SHIPPED] + [(SHIPPED[0], 1), (SHIPPED[0], 2)])
@pytest.mark.filterwarnings("ignore:A tuned value is at the edge")
def test_the_chapters_conclusions_hold_on_the_shipped_tables(table, split):
    def read(heading, **controls):
        column = dq.workbench.vary(table, split=split, **controls)._answer.columns[heading]
        return {name: float(re.search(r"[\d.]+|$", text.replace(",", ""))[0] or "inf") for name, text in column.items()}

    four = read(TOTAL, workers=4)
    assert 2 * min(four["DIANA, QSGD"], four["EF21, Top-k"]) < four["float32 GD"] < four["plain QSGD"] == np.inf
    assert min(four.values()) == four["ADMM, adaptive"] < four["EF21, adaptive"] < four["float32 GD"] / 10
    heavy = read(TOTAL, workers=4, momentum=True)
    assert heavy["float32 heavy ball"] / min(heavy.values()) < four["float32 GD"] / min(four.values())
    lone = read("Bits per coordinate")
    assert lone["DQ-GD, adaptive"] < lone["DQ-GD, paper's ranges"]
    steep = dq.workbench.vary(table, split=split, ridge=0.1)._answer.columns["Bits per coordinate"]["DQ-GD, adaptive"]
    assert lone["DQ-GD, adaptive"] < float(steep.split()[0])  # which fails on "more than"

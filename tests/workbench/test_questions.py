"""The five questions, on a table as people bring it: through the page, and through the commands."""

import html
import threading
import tomllib
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from click.testing import CliRunner

import dqlab as dq
from dqlab.command import main
from dqlab.workbench._questions import answers, stored
from dqlab.workbench._questions.catalogue import QUESTIONS
from dqlab.workbench._table import prepare_table
from tests.conftest import ROOT
from tests.support.widgets import RESULTS, Driver


@pytest.fixture(autouse=True)
def uncompiled(monkeypatch, tmp_path):
    """Unlike the other files, this one compiles: its runs are long."""
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def clinic():
    rng = np.random.default_rng(0)
    age = rng.integers(20, 90, 124)
    columns = {"name": [f"patient {k}" for k in range(124)], "age": age, "income": rng.normal(4e4, 1e4, 124).round(2)}
    columns["<b>ward</b>"] = rng.choice(["north", "south", "east"], 124)
    columns["state"] = np.where(age + rng.normal(0, 12, 124) > 55, "sick", "fit")
    frame = pd.DataFrame(columns)
    frame.loc[5, "income"] = np.nan
    frame.to_csv("clinic.csv", index=False, sep=";", decimal=",")
    return Path("clinic.csv")


def call(line, status=0):
    done = CliRunner().invoke(main, line, catch_exceptions=False)
    assert done.exit_code == status, done.output
    return done.output


@pytest.mark.parametrize("name", QUESTIONS)
def test_the_page_its_export_and_the_example_give_the_same_numbers(name, clinic):
    page = Driver(dq.workbench.ask(clinic, "state", question=name)).run()
    assert "Done." in page.text and "Outdated" not in page.text and not page.bench.compared.sweep.failures
    page.click("Export")
    assert "not part of this export" not in page.text
    if name == "bits":
        assert f"{pd.read_csv(RESULTS / 'table.csv')['bits_to_target'].min():,.0f} bits" in page.text
    assert "indicators" in call(f"example own.toml --question {name} --data clinic.csv --target state")
    sentence = QUESTIONS[name].judge(page.bench.compared).sentence
    result = html.unescape((RESULTS / "result.html").read_text(encoding="utf-8"))
    for part in (sentence, QUESTIONS[name].title, QUESTIONS[name].assumptions, "Filled the gaps", "training rows"):
        assert part in result
    assert "".join(sentence.split()) in "".join(call("run own.toml").split())
    assert Path("own-results/figure.svg").read_bytes() == (RESULTS / "figure.svg").read_bytes()
    clinic.unlink()
    RESULTS.rename("elsewhere")
    assert "".join(sentence.split()) in "".join(call("run elsewhere/experiment.toml").split())
    shown = page.bench.compared.table().filter(["left", "up_per_worker", "test_accuracy", "zeros"])
    assert shown["left"].min() < 0.9
    for folder in ("own-results", "experiment-results"):
        repeated = pd.read_csv(f"{folder}/table.csv", index_col="method")
        np.testing.assert_allclose(repeated.loc[shown.index, shown.columns], shown, rtol=1e-5)


@pytest.mark.parametrize("name", QUESTIONS)
def test_the_stored_answer_is_that_of_a_run(name):
    question = QUESTIONS[name]
    _, fresh = answers.compute_answer(name, prepare_table(stored.TABLE), question.defaults)
    kept = stored.find_answer(name, question.defaults)
    assert (fresh.sentence, fresh.warnings) == (kept.sentence, kept.warnings)
    for method, (_, mean, *_) in fresh.curves.items():
        np.testing.assert_allclose(np.minimum(mean, 10), np.minimum(kept.curves[method][1], 10), rtol=0.2, atol=1e-9)
    chapter = (ROOT / "book" / question.chapter).read_text(encoding="utf-8")
    assert f"# {question.chapter_title}" in chapter and f"workbench-{name}" in chapter


def test_a_data_frame_is_exported_as_a_file(clinic):
    frame = pd.read_csv(clinic, sep=";", decimal=",").astype({"state": "category", "age": "Int64"})
    page = Driver(dq.workbench.ask(frame, "state", question="sgd")).run()
    page.click("Export")
    assert len(pd.read_csv(RESULTS / "frame.csv")) == len(frame)
    call(f"run {RESULTS}/experiment.toml")
    repeated = pd.read_csv("experiment-results/table.csv", index_col="method")["left"]
    np.testing.assert_allclose(repeated, page.bench.compared.table()["left"][repeated.index], rtol=1e-5)


def test_kappa_is_that_of_the_problem():
    table = prepare_table(stored.TABLE)
    problem = dq.problems.Logistic.from_data(table.X, table.y, 0.01)
    assert answers.compute_kappa(table.X, 0.01) == pytest.approx(problem.L / problem.mu)


def test_going_back_restores_a_result_and_an_edit_of_the_file_outdates_it(clinic):
    page = Driver(dq.workbench.ask())
    assert "stored result" in page.text and "A lone worker" in page.text
    page.enter("Bits", "2 per coordinate")
    assert "stored result" in page.text and "naive, in 5 of 5 trials: the run diverged" in page.text
    page.upload("clinic.csv", clinic.read_bytes())
    assert "Target column: choose the column" in page.run().text
    page.enter("Target column", "state")
    assert "&lt;b&gt;ward" in page.text and "<b>ward" not in page.text
    first = page.run().bench.compared
    page.enter("Momentum", "on")
    page.assert_no_result()
    assert "DQ-AGD" in page.run().bench.compared.entries
    page.enter("Momentum", "off")
    for label, new, old in [("Table", "wine", "clinic.csv"), ("Class", "fit", "automatic"), ("Row limit", 5, 3000)]:
        page.enter(label, new)
        page.assert_no_result()
        page.enter(label, old)
        assert page.bench.compared is first and "Outdated" not in page.text
    with open("workbench-files/clinic.csv", "a") as file:
        file.write("one more;50;100,5;north;fit\n")
    page.click("Export")
    page.assert_no_result()


@pytest.mark.parametrize("name", QUESTIONS)
def test_the_page_names_a_ridge_only_if_the_problem_has_one(name):
    problem = QUESTIONS[name].design(prepare_table(stored.TABLE), QUESTIONS[name].defaults).problem
    has_ridge = bool(problem.get("ridge") or problem.get("strength"))
    assert ("With a ridge of" in dq.workbench.ask(question=name)._about_table.value) == has_ridge


def test_columns_can_be_left_out_and_a_second_upload_overwrites_nothing(clinic):
    page = Driver(dq.workbench.ask(clinic, "state"))
    assert "5 features" in page.text
    page.enter("<b>ward</b>", False)
    assert "2 features" in page.text
    page.upload("own.csv", clinic.read_bytes())
    page.upload("own.csv", b"")
    assert page.find("Table").label == "own-2.csv" and "Table: " in page.run().text
    assert Path("workbench-files/own.csv").read_bytes() == clinic.read_bytes()


def test_stop_ends_the_tuning(monkeypatch):
    page = Driver(dq.workbench.ask(question="stragglers"))
    reported = threading.Event()

    def stop_at_first_report(change):
        if "runs done" in change["new"]:
            reported.set()
            page.click("Stop")

    page.bench._said.observe(stop_at_first_report, "value")
    finals = []
    monkeypatch.setattr(dq.comparison, "race_entries", lambda *arguments: finals.append(arguments))
    assert "Stopped" in page.run().text and reported.is_set() and not finals
    page.enter("Nodes", "4")
    page.enter("Nodes", "10")
    assert "stored result" in page.text and "Outdated" not in page.text


def test_momentum_goes_to_every_method_that_takes_it():
    question = QUESTIONS["workers"]
    compared, answer = answers.compute_answer(
        "workers", prepare_table(stored.TABLE), question.defaults | {"momentum": 0.5}
    )
    for entry in compared.entries.values():
        assert all(value == 0.5 for field, value in entry.method._asdict().items() if "momentum" in field)
    assert answer.sentence.endswith("DIANA and SCAFFOLD ran without momentum.")


@pytest.mark.parametrize("bits", [4, 8])
def test_with_equal_speeds_waiting_and_the_deadline_tie(bits):
    question = QUESTIONS["stragglers"]
    values = question.defaults | {"speeds": 1, "link": 10.0, "deadline": 0.64, "bits": bits}
    experiment = question.design(prepare_table(stored.TABLE), values)
    compared = experiment._replace(settings=experiment.settings | {"trials": 2, "budget": 200}).run(progress=False)
    assert question.judge(compared).sentence.count("waiting and the deadline tie") == 2
    assert ("epsilon" in compared.settings.get("QuanTimed-DSGD", {})) == (bits < 8)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("--data clinic.csv", "need a question"),
        ("--question bits --set bits=5", "--set: bits is one of 1, 2, 3, 4, 6"),
        ("--question bits --set split=-1", "--set: split is an integer"),
        ("--question bits --vary --set bits=2", "--vary tries all values of bits"),
        ("--question workers --vary", "only bits, sgd, sparsity have a curve"),
        ("--question bit", "expected one of bits, sgd"),
        ("--question sgd --data clinic.csv", "--target: choose the column"),
        ("--question sgd --data none.csv", "--data: there is no file"),
    ],
)
def test_the_command_names_the_flag_and_writes_nothing(options, message, clinic):
    assert message in call(f"example own.toml {options}", status=2) and not Path("own.toml").exists()


def test_the_example_moves_with_its_table(clinic):
    call("example own.toml --question workers --data clinic.csv --target state --drop age --class fit --set workers=4")
    problem = tomllib.loads(Path("own.toml").read_text(encoding="utf-8"))["problem"]
    assert (problem["file"], problem["drop"]) == ("clinic.csv", ["age", "name"])
    assert (problem["positive"], problem["nodes"]) == ("fit", 4)


@pytest.mark.parametrize(
    ("name", "old", "new"),
    [
        ("bits", b'metric = "distance"', b'metric = "loss"'),
        ("sparsity", b'"loss", "test_accuracy", "zeros"', b'"zeros", "loss", "test_accuracy"'),
    ],
)
def test_a_file_with_another_metric_gets_no_answer(name, old, new):
    call(f"example own.toml --question {name} --data wine")
    file = Path("own.toml")
    file.write_bytes(file.read_bytes().replace(old, new))
    assert f"No answer to the question {name!r}" in call("run own.toml")

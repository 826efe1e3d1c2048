"""Suspicious columns are corrected or asked about, the page keeps such choices, and what is left out is not exported."""

import io
import tomllib
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from click.testing import CliRunner

import dqlab as dq
from dqlab.command import main
from dqlab.comparison.preprocessing import load_rows
from dqlab.workbench._table import TableChoice, UnusableTable, prepare_table
from dqlab.workbench._table.copying import copy_used
from tests.support.widgets import RESULTS, Driver

N = 200


@pytest.fixture
def frame():
    rng = np.random.default_rng(0)
    age = rng.normal(50, 10, N).round(1)
    dose = rng.normal(0, 1, N).round(3)
    return pd.DataFrame({"age": age, "dose": dose, "y": 1 * ((age - 50) / 10 + dose + rng.normal(0, 1, N) > 0)})


def prepare(frame, target="y", **choices):
    frame.to_csv("t.csv", index=False)
    return prepare_table(TableChoice("t.csv", target, **choices))


def assert_same(table, expected):
    np.testing.assert_array_equal(table.X.toarray(), expected.X.toarray())
    np.testing.assert_array_equal(table.y, expected.y)


def with_code(frame, code):
    return frame.assign(age=frame["age"].mask(frame.index % 20 == 3, code))


@pytest.mark.parametrize("code", [-9, -999, -99.9])
@pytest.mark.parametrize("target", ["y", "age"])
def test_negative_nines_are_gaps_and_the_file_says_so(frame, code, target):
    expected = prepare(with_code(frame, np.nan), target)
    table = prepare(with_code(frame, code), target)
    assert_same(table, expected)
    assert table.keys["gaps"] == [["age", code]]
    unsaid = load_rows({key: value for key, value in table.keys.items() if key != "gaps"}).train
    assert_same(unsaid, prepare(with_code(frame, code), target, keep=("age",)))


@pytest.mark.parametrize("code", [9999, -200])
def test_another_code_is_asked_about(frame, code):
    with pytest.raises(
        UnusableTable, match=f"'age' has {code} in 10 rows.*code for gaps.* gaps='age'.* drop='age'.* keep='age'"
    ):
        prepare(with_code(frame, code))
    assert_same(prepare(with_code(frame, code), gaps=("age",)), prepare(with_code(frame, np.nan)))
    assert "gaps" not in prepare(with_code(frame, code), keep=("age",)).keys


@pytest.mark.parametrize("target", ["y", "age"])
def test_a_single_cell_that_may_be_a_code_gets_a_warning_and_a_menu(frame, target):
    def with_cell(value):
        return frame.assign(age=frame["age"].mask(frame.index == 3, value))

    assert "code for gaps. It was used as it is." in prepare(with_cell(999), target).warnings[0]
    assert_same(prepare(with_cell(np.nan), target), prepare(with_cell(999), target, gaps=("*",)))
    page = Driver(dq.workbench.ask("t.csv", target))
    page.enter("What to do", "Treat that number as a gap")
    assert page.bench._data.table.keys["gaps"] == [["age", 999]] and "used as it is" not in page.text


def test_prices_and_years_are_not_touched(frame):
    frame["price"] = np.resize([199, 999, 499, 749, 599, 349, 899], N)
    frame["year"] = 1820 + np.arange(N)
    frame["index"] = np.sin(np.arange(N)).round(4)
    table = prepare(frame)
    assert not table.suspects and table.X.shape[1] == 6


@pytest.mark.parametrize("name", ["id", "PassengerId", "patient_id", "No."])
def test_a_counter_that_is_named_like_an_id_is_left_out(frame, name):
    counted = frame.sort_values("y").assign(**{name: range(1, N + 1)})
    assert prepare(counted).keys["drop"] == [name]
    assert "drop" not in prepare(counted, keep=(name,)).keys


@pytest.mark.parametrize(
    "copy", [lambda y: np.where(y, "yes", "no"), lambda y: y + np.arange(N) / 1e3, lambda y: y * np.resize([-1, 1], N)]
)
def test_a_column_that_determines_the_class_needs_a_decision(frame, copy):
    frame.assign(**{"is alive": copy(frame["y"])}).to_csv("t.csv", index=False)
    command = ["example", "--question=bits", "--data=t.csv", "--target=y"]
    refusal = CliRunner().invoke(main, command)
    assert refusal.exit_code == 2 and "alone determines the class. To leave it out, add --drop " in refusal.stderr
    for option, dropped in (("--drop", ["is alive"]), ("--keep", None)):
        written = CliRunner().invoke(main, [*command, option, "is alive"]).stdout
        assert tomllib.loads(written)["problem"].get("drop") == dropped


def test_the_page_asks_before_it_runs(frame):
    frame.assign(alive=frame["y"]).to_csv("t.csv", index=False)
    page = Driver(dq.workbench.ask("t.csv", "y")).run()
    assert "alone determines the class" in page.text and page.bench.compared is None
    page.enter("What to do", "Leave it out")
    assert "2 features" in page.text and not page.find("alive").value
    page.enter("What to do", "Use it as it is")
    assert "3 features" in page.text and page.bench._data.choice.keep == ("alive",)


def test_many_suspects_can_be_kept_at_once(frame):
    frame.assign(**{f"copy {j}": frame["y"] + j for j in range(30)}).to_csv("t.csv", index=False)
    page = Driver(dq.workbench.ask("t.csv", "y"))
    page.bench._data._menus.widget.children[-1].children[-1].value = "keep"
    assert "32 features" in page.text


@pytest.fixture
def clinic(frame):
    frame = with_code(frame, -999).assign(name=[f"Lovelace {i}" for i in range(N)], phone=5550100 + 7 * np.arange(N))
    frame["ward"] = np.resize(["=north", "NA", "süd, 2", "", "1.10"], N)
    frame["price"] = [f"${1000 + 37 * i % 101:,}" for i in range(N)]
    frame["y"] = np.where(frame["y"], np.resize(["Sick", "sick", "?"], N), "well")
    return frame


@pytest.mark.parametrize("kind", ["csv", "xlsx", "frame", "npz", "svm"])
def test_the_exported_copy_gives_the_same_rows_without_the_other_columns(clinic, kind):
    choice = TableChoice(f"t.{kind}", "y", "sick", ("phone",))
    numbers = np.column_stack([clinic["age"], clinic["phone"], clinic["dose"]])
    labels = np.resize([3, 5, 5, 7], N)
    if kind == "xlsx":
        clinic.assign(ward=clinic["ward"].str.lstrip("=")).to_excel("t.xlsx", startrow=2)
    elif kind == "npz":
        np.savez("t.npz", X=numbers, y=labels)
    elif kind == "svm":
        Path("t.svm").write_text(
            "".join(f"{y} 1:{a} 2:{b} 3:{c}\n" for y, (a, b, c) in zip(labels, numbers, strict=True))
        )
    else:
        clinic.to_csv(choice.source, index=False, sep=";" if kind == "csv" else ",")
        choice = choice._replace(categorical=(5,) if kind == "frame" else None)
    table = prepare_table(
        choice if kind not in ("npz", "svm") else TableChoice(choice.source, positive="3", drop=("1",))
    )
    Path("out").mkdir()
    problem = copy_used(table.keys, Path("out").joinpath)
    assert_same(load_rows(problem, "out").train, table)
    (copy,) = Path("out").iterdir()
    if copy.suffix == ".csv":
        assert list(pd.read_csv(copy)) == ["age", "dose", "ward", "price", "y"] and ",=" not in copy.read_text("utf-8")
    else:
        assert dq.data.read(copy, missing="drop").X.max() < 1000


def test_no_exported_file_has_the_values_of_a_column_that_was_left_out(clinic):
    clinic.to_csv("t.csv", index=False)
    page = Driver(dq.workbench.ask("t.csv", "y", question="sgd", drop="phone")).run()
    page.click("Export")
    exported = {path.name: path.read_bytes() for path in RESULTS.iterdir()}
    assert not [
        name for name, data in exported.items() if b"Lovelace" in data or b"5550100" in data or b"5.5501e" in data
    ]
    assert all(b"dq.workbench.ask(" in exported[name] for name in ("result.html", "experiment.toml"))
    assert "exact SGD" in pd.read_csv(RESULTS / "answer.csv")["method"].tolist()
    before = Path("t.csv").read_bytes()
    page.bench.export(".")
    assert Path("t.csv").read_bytes() == before and Path("data-t.csv").read_bytes() == exported["t.csv"]
    Path("result.html").write_text("mine")
    page.bench.export(".")
    assert Path("result.html").read_text() == "mine" and "failed" in page.text


def to_csv(frame, above=""):
    return (above + frame.to_csv(index=False)).encode()


def test_a_corrected_upload_keeps_the_choices_that_still_apply(clinic):
    page = Driver(dq.workbench.ask())
    page.upload("t.csv", to_csv(clinic, "Draft 1,a,b\n"))
    page.enter("Skip rows", "1-1")
    page.enter("Target column", "y")
    page.enter("Class", "well")
    page.enter("phone", False)
    page.enter("dose", False)
    chosen = page.bench._data.choice
    page.upload("t.csv", b"\x89PNG")
    page.upload("t.csv", to_csv(clinic[1:], "Draft 2,a,b\n"))
    assert page.bench._data.choice._replace(source=chosen.source) == chosen and "Dropped" not in page.text
    page.upload("t.csv", to_csv(clinic.drop(columns="dose").replace("well", "fit")))
    assert page.bench._data.choice[1:] == TableChoice("", "y", drop=("phone",))[1:]
    assert all(part in page.text for part in ("the skipped rows 1-1", "class &#x27;well&#x27;"))


def test_a_look_at_another_sheet_loses_nothing(frame):
    with pd.ExcelWriter(content := io.BytesIO(), "openpyxl") as book:
        frame.to_excel(book, sheet_name="2020", index=False)
        frame[:100].to_excel(book, sheet_name="2021", index=False)
        frame.set_axis(list("abc"), axis=1).to_excel(book, sheet_name="other", index=False)
    Path("t.xlsx").write_bytes(content.getvalue())
    page = Driver(dq.workbench.ask("t.xlsx", "y", drop="dose"))
    page.enter("Sheet", "2021")
    page.enter("Target column", "y")
    assert "75 training rows" in page.text and "1 feature " in page.text
    page.enter("Sheet", "other")
    assert "choose the column to predict" in page.text
    page.enter("Sheet", "2020")
    assert page.bench._data.choice[1:4] == ("y", None, ("dose",))


def test_the_same_upload_counts_again(frame):
    page = Driver(dq.workbench.ask())
    page.upload("t.csv", to_csv(frame))
    page.enter("Table", "wine")
    page.upload("t.csv", to_csv(frame))
    assert page.find("Table").label == "t.csv"


def test_a_stopped_repetition_keeps_the_result(frame, monkeypatch):
    page = Driver(dq.workbench.ask(frame, "y", question="sgd")).run()
    first = page.bench.compared
    monkeypatch.setattr("dqlab.workbench._background.Run.start", lambda run: None)
    page.click("Run")
    page.click("Stop")
    page.click("Export")
    assert page.bench.compared is first and "Outdated" not in page.text and RESULTS.exists()

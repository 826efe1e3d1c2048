"""The page keeps the user's choices across clicks, uploads, exports and restarts."""

import contextlib
import json
import re
from pathlib import Path

import nbformat
import numpy as np
import pandas as pd
import pytest
from click.testing import CliRunner

import dqlab as dq
from dqlab.command import main
from dqlab.command.workbench import write_notebook
from dqlab.workbench._questions.catalogue import QUESTIONS
from dqlab.workbench._table import TableChoice
from tests.support.widgets import RESULTS, Driver

N = 80
CLINIC = pd.DataFrame(np.random.default_rng(0).normal(50, 9, (N, 3)).round(1), columns=["age", "bmi", "y"])
CLINIC["doctor"] = np.resize(["Dr Ash", "Dr Elm"], N)
TWINS = CLINIC.set_axis(["age", "result", "y", "result"], axis=1)


def upload(page, frame, name="clinic.csv"):
    page.upload(name, frame.to_csv(index=False).encode())


def list_used(page):
    return {column.name for column in page.bench._data.table.columns if not column.use.startswith("left out")}


@pytest.fixture
def page():
    page = Driver(dq.workbench.ask(question="sgd"))
    upload(page, CLINIC)
    page.enter("Target column", "y")
    return page


def test_a_column_stays_out_until_it_is_ticked_again(page):
    upload(page, CLINIC[1:])
    page.enter("doctor", False)
    page.enter("bmi", False)
    page.enter("Target column", "doctor")
    page.enter("Target column", "y")
    assert list_used(page) == {"age", "y"}
    for frame in (CLINIC, CLINIC.drop(columns="doctor"), CLINIC.rename(columns={"doctor": "Doctor"}), CLINIC):
        upload(page, frame)
        assert list_used(page) == {"age", "y"}
    page.enter("doctor", True)
    page.enter("Table", "wine")
    upload(page, CLINIC)
    assert list_used(page) == {"age", "y", "doctor"}


def test_a_column_of_a_wide_table_is_found_by_its_name():
    wide = pd.DataFrame(np.random.default_rng(0).normal(size=(N, 70))).add_prefix("x")
    page = Driver(dq.workbench.ask(wide, "x0", drop=-1))
    page.enter("Find a column", "x6")
    page.enter("x68", False)
    assert page.bench._data.choice.drop == ("x68", "x69") and page.find("x67").value


def test_a_wrong_upload_loses_nothing(page):
    page.enter("age", False)
    page.enter("Split", 3)
    chosen = page.bench._data.choice
    upload(page, CLINIC.set_axis(list("abcd"), axis=1))
    upload(page, CLINIC[1:])
    assert page.bench._data.choice[1:] == chosen[1:]


def test_rows_stay_trusted_while_they_are_unchanged(page):
    frame = pd.concat([pd.DataFrame([[2019, 2020, 2021, "Dr Ash"]], columns=CLINIC.columns), CLINIC])
    upload(page, frame)
    page.enter("All rows are right", True)
    upload(page, frame[:-1])
    assert page.bench._data.table is not None and "Dropped" not in page.text
    upload(page, frame.replace({2019: 2021, 2020: 2021}))
    assert page.bench._data.table is None and "about other rows" in page.text


def test_overwrite_removes_the_earlier_copy_of_the_data(page):
    page.run().click("Export")
    (RESULTS / "mine.txt").write_text("notes")
    upload(page, CLINIC[1:])
    page.enter("doctor", False)
    page.run().click("Export")
    page.click("Overwrite")
    assert (RESULTS / "mine.txt").exists() and (RESULTS / "clinic-2.csv").exists()
    assert not [path for path in RESULTS.iterdir() if b"Dr Ash" in path.read_bytes()]
    (RESULTS / "table.csv").write_text("edited")
    page.click("Export")
    page.click("Overwrite")
    page.click("Keep both")
    assert Path("workbench-results-2/table.csv").exists()


def run_first_cell():
    (cell,) = nbformat.read(write_notebook("breast_cancer", None, "bits"), as_version=4).cells
    return Driver(eval(cell.source.splitlines()[-1], {"dqlab": dq}))


def test_the_first_cell_restores_the_last_table_and_settings():
    page = run_first_cell()
    assert not Path("workbench-files").exists()
    upload(page, CLINIC)
    for label, value in {"Target column": "y", "doctor": False, "Split": 2}.items():
        page.enter(label, value)
    page.bench._question.value = "sgd"
    page.enter("Norm", "p = ∞")
    assert run_first_cell().bench._read_settings() == page.bench._read_settings()
    assert dq.workbench.ask("breast_cancer")._data.choice.source == "breast_cancer"
    assert dq.workbench.resume("wine")._data.choice.source == "wine"
    page.enter("Table", "wine")
    page = run_first_cell()
    upload(page, CLINIC)
    page.enter("Target column", "y")
    assert "doctor" not in list_used(page)


@pytest.mark.parametrize("damage", ["", "[]", '{"left_out": [], "arguments": {"question": "why"}}'])
def test_damaged_settings_are_named_and_open_the_cells_table(damage):
    run_first_cell().enter("Table", "wine")
    (file,) = Path("workbench-files").iterdir()
    file.write_text(damage)
    page = run_first_cell()
    assert page.bench._data.choice.source == "breast_cancer" and file.name in page.text


def test_a_name_that_a_file_lacks_is_ignored_and_remembered(page):
    coded = CLINIC.assign(age=CLINIC["age"].mask(CLINIC.index % 9 == 0, 9999))
    upload(page, coded)
    page.enter("What to do", "Use it as it is")
    page.enter("doctor", False)
    page.upload("loans.csv", CLINIC.set_axis(["größe", "b", "c", "d"], axis=1).to_csv(index=False).encode("cp1252"))
    page.enter("Encoding", "cp1252: Western Europe")
    assert "choose the column to predict" in page.text
    page.enter("Target column", "c")
    assert list_used(page) == {"größe", "b", "c", "d"} and page.find("doctor") is None
    page.enter("Table", "clinic-2.csv")
    assert list_used(page) == {"age", "bmi", "y"}


def test_a_column_may_be_deleted_from_the_open_file_and_return():
    CLINIC.to_csv("t.csv", index=False)
    page = Driver(dq.workbench.ask("t.csv", "y", drop=-1))
    for frame in (CLINIC.drop(columns="doctor"), CLINIC[["doctor", "y", "age", "bmi"]]):
        frame.to_csv("t.csv", index=False)
        page.click("Export")
        assert list_used(page) == {"age", "bmi", "y"}


@pytest.mark.parametrize("option", ["drop", "gaps", "keep"])
def test_a_typo_in_the_call_is_an_error_until_another_file_is_opened(option):
    Path("t.csv").write_bytes(CLINIC.replace("Dr Ash", "Dr Aß").to_csv(index=False).encode("cp1252"))
    page = Driver(dq.workbench.resume("t.csv", **{option: "docter"}))
    page.enter("Encoding", "cp1252: Western Europe")
    page.enter("Target column", "y")
    page.enter("age", False)
    page = Driver(dq.workbench.resume("t.csv", **{option: "docter"}))
    assert "'docter' is not one of the columns" in page.bench._data.error
    upload(page, CLINIC)
    page.enter("Target column", "y")
    assert list_used(page) == {"bmi", "y", "doctor"}


@pytest.mark.parametrize("name", ["result", ""])
def test_all_columns_of_a_name_stay_out_of_a_new_file(page, name):
    twins = TWINS.rename(columns={"result": name})
    label = name or "no name"
    upload(page, twins)
    page.enter(f"{label} (column 3)", False)
    assert page.bench._data.table.keys["drop"] == [3] and page.find(f"{label} (column 1)").value
    upload(page, pd.concat([CLINIC["bmi"], twins], axis=1))
    assert list_used(page) == {"bmi", "age", "y"}
    page.enter(f"{label} (column 2)", True)
    assert page.bench._data.table.keys["drop"] == [4]
    upload(page, twins.iloc[:, [0, 3, 2, 1]])
    assert list_used(page) == {"age", "y"}


def test_a_target_with_a_shared_name_is_not_carried_by_its_position(page):
    upload(page, TWINS)
    page.enter("Target column", "1: result")
    upload(page, TWINS.iloc[:, [0, 3, 2, 1]])
    assert page.find("Target column").label == "none chosen"


def test_a_table_without_names_keeps_its_choices_by_position(page):
    page.upload("t.csv", CLINIC.to_csv(index=False, header=False).encode())
    page.enter("Target column", "2")
    page.enter("3", False)
    page.upload("t.csv", CLINIC[1:].to_csv(index=False, header=False).encode())
    assert list_used(page) == {"0", "1", "2"}


def test_a_box_shows_whether_its_column_is_used(page):
    frame = CLINIC.assign(id=range(N), note=[f"seen {i} times" for i in range(N)], **{"Unnamed: 0": np.arange(N) ** 2})
    upload(page, frame)
    assert not any(page.find(name).value for name in ("id", "note", "Unnamed: 0"))
    assert [page.find(name).disabled for name in ("id", "note", "Unnamed: 0")] == [False, True, False]
    for is_used in (True, False, True):
        for name in ("id", "Unnamed: 0"):
            page.enter(name, is_used)
            assert page.find(name).value == (name in list_used(page)) == is_used


def test_a_new_table_takes_over_only_the_names_that_are_left_out(page):
    for label, value in {"Row limit": 50, "Split": 4, "doctor": False}.items():
        page.enter(label, value)
    upload(page, CLINIC, "clinic-2024.csv")
    assert page.bench._data.choice[1:] == TableChoice("", drop=("doctor",))[1:]
    page.enter("Target column", "y")
    assert "Left out column &#x27;doctor&#x27;, as in another table" in page.text
    page.enter("doctor", True)
    assert "another table" not in page.text


def test_a_column_that_was_left_out_does_not_return_as_the_target_of_an_upload(page):
    upload(page, CLINIC[1:])
    page.enter("Target column", "age")
    page.enter("y", False)
    page.enter("Table", "clinic.csv")
    assert list_used(page) == set(CLINIC) and page.find("Target column").label == "y"
    upload(page, CLINIC[2:])
    assert page.find("Target column").label == "none chosen" and "the target &#x27;y&#x27;" in page.text
    page.enter("Target column", "age")
    assert list_used(page) == {"age", "bmi", "doctor"}


def test_a_column_stays_out_if_a_wrong_header_or_encoding_renames_it():
    Path("t.csv").write_bytes(CLINIC.rename(columns={"bmi": "größe"}).to_csv(index=False).encode("cp1252"))
    page = Driver(dq.workbench.ask("t.csv", "y", drop="größe", encoding="cp1252"))
    chosen = page.bench._data.choice
    page.enter("Encoding", "cp1251: Cyrillic")
    assert list_used(page) == {"age", "y", "doctor"}
    page.enter("Encoding", "cp1252: Western Europe")
    page.enter("Skip rows", "1-1")
    assert page.bench._data.choice.drop == ("1",)
    page.enter("Skip rows", "")
    assert page.bench._data.choice == chosen


def test_the_page_says_if_a_column_that_was_left_out_may_have_been_renamed(page):
    page.enter("doctor", False)
    upload(page, CLINIC.rename(columns={"doctor": "physician"}))
    assert "You left out column &#x27;doctor&#x27;, which this table now lacks" in page.text


def test_a_sheet_keeps_its_columns_if_an_edit_moves_it_to_the_front():
    def save(*sheets):
        with pd.ExcelWriter("t.xlsx") as book:
            for sheet in sheets:
                CLINIC[len(sheets) :].to_excel(book, sheet_name=sheet, index=False)

    save("A", "B")
    page = Driver(dq.workbench.ask("t.xlsx", "y"))
    for label, value in [("Sheet", "B"), ("Target column", "age"), ("doctor", False), ("Sheet", "first with a table")]:
        page.enter(label, value)
    assert list_used(page) == set(CLINIC)
    for sheets in (["B", "A", "C"], ["renamed"]):
        save(*sheets)
        page.click("Export")
        assert list_used(page) == {"age", "bmi", "y"} and page.find("Target column").label == "age"


def test_the_columns_of_a_call_stay_out_if_its_path_is_mistyped():
    page = Driver(dq.workbench.ask("clinc.csv", "y", drop="doctor"))
    upload(page, CLINIC)
    assert page.bench._data.choice.drop == ("doctor",) and "clinc.csv" not in page.find("Table")._options_labels


def test_a_row_with_a_totals_label_can_be_trusted(page):
    frame = CLINIC.assign(doctor=[f"Dr {i}" if i != 30 else "Total" for i in range(N)]).iloc[:, ::-1]
    assert page.find("All rows are right") is None
    upload(page, frame)
    page.enter("All rows are right", True)
    upload(page, frame[1:])
    assert page.bench._data.table.test_rows + len(page.bench._data.table.y) == N - 1
    upload(page, frame.replace("Dr 50", "Sum"))
    assert "about other rows" in page.text


def test_a_restart_restores_all_questions_and_tables(monkeypatch):
    monkeypatch.setattr("dqlab.workbench._background.Run.start", lambda run: None)
    page = run_first_cell()
    upload(page, CLINIC)
    page.enter("Target column", "y")
    upload(page, TWINS, "twins.csv")
    page.enter("Target column", "y")
    page.enter("result (column 3)", False)
    for menus in page.bench._menus.values():
        for menu in menus.values():
            menu.index = (menu.index + 1) % len(menu.options)
    page.click("Vary")
    restarted = run_first_cell()
    for question in page.bench._menus:
        for one in (page, restarted):
            one.bench._question.value = question
        assert restarted.bench._read_settings() == page.bench._read_settings()
        assert restarted.bench._encode_settings() == page.bench._encode_settings()
    pd.concat([CLINIC["bmi"], TWINS], axis=1).to_csv("workbench-files/twins.csv", index=False)
    restarted = run_first_cell()
    assert list_used(restarted) == {"bmi", "age", "y"}
    restarted.enter("Table", "clinic.csv")
    assert list_used(restarted) == set(CLINIC)


def test_settings_of_release_0_15_with_an_absent_name_or_a_position_open():
    run_first_cell().enter("Table", "wine")
    (file,) = Path("workbench-files").iterdir()
    TWINS.to_csv("t.csv", index=False)
    arguments = {"table": "t.csv", "target": "y", "question": "bits", "drop": ["3", "ward"], "keep": ["price"]}
    file.write_text(json.dumps({"arguments": arguments, "left_out": ["3", "Doctor", "ward"]}))
    page = run_first_cell()
    assert list_used(page) == {"age", "y"}
    upload(page, CLINIC)
    page.enter("Target column", "y")
    assert list_used(page) == {"age", "bmi", "y"}


def test_the_command_of_an_export_works_after_overwriting():
    page = Driver(dq.workbench.ask(CLINIC, "y", ridge=max(QUESTIONS["bits"].controls["ridge"].values)))  # short runs
    page.run().click("Export")
    for is_first in (True, False):
        (command,) = re.findall(r"dqlab (run experiment\.toml[ \w-]*)", page.text)
        with contextlib.chdir(RESULTS):
            result = CliRunner().invoke(main, [*command.split(), "--jobs=1"])
        assert result.exit_code == 0, result.output
        if is_first:
            page.click("Export")
            page.click("Overwrite")
    assert "experiment-results are of an earlier export" in page.text


def test_a_sheet_of_notes_points_to_the_other_sheets():
    with pd.ExcelWriter("t.xlsx") as book:
        pd.DataFrame({"Notes": ["Collected in May", "Ask Ann"]}).to_excel(book, sheet_name="About", index=False)
        CLINIC.to_excel(book, sheet_name="Data", index=False)
    page = Driver(dq.workbench.ask("t.xlsx", "y"))
    page.enter("Sheet", "About")
    assert page.bench._data.error == "Sheet: 'About' has no table of several columns; choose another."


@pytest.mark.parametrize("skip", ["1", 1])
def test_skipping_one_row_is_unambiguous(skip):
    Path("t.csv").write_text("a,b,c,d\n" + CLINIC.to_csv(index=False))
    assert list_used(Driver(dq.workbench.ask("t.csv", "y", skip=skip))) == set(CLINIC)


def test_a_quantizer_is_not_taken_for_the_function_of_entries():
    with pytest.raises(TypeError, match="methods: expected a function"):
        dq.workbench.vary("wine", methods=dq.quantizers.Natural(14))

"""Each table keeps its own settings, a restart loses only what is refused, and an export names no unused column."""

import json
import re
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import dqlab as dq
from dqlab.workbench._questions.catalogue import QUESTIONS
from dqlab.workbench._questions.settings_file import read_settings
from dqlab.workbench._table import prepare_table
from dqlab.workbench._table.anonymous import hide_names
from tests.support.widgets import RESULTS, Driver

N = 80
NUMBERS = np.random.default_rng(0).normal(50, 9, (N, 3)).round(1)
CLINIC = pd.DataFrame(NUMBERS, columns=["age", "bmi", "dose"]).assign(outcome=np.resize(["ill", "ill", "watch"], N))
GAMES = pd.DataFrame(NUMBERS[::-1], columns=["age", "shots", "dose"]).assign(won=np.resize(["no", "yes"], N))
FRAMES = {"clinic.csv": CLINIC, "games.csv": GAMES, "twins.csv": CLINIC.set_axis(["x", "x", "z", "w"], axis=1)}


def upload(page, name, frame=None):
    page.upload(name, (FRAMES[name] if frame is None else frame).to_csv(index=False).encode())


def restart():
    return Driver(dq.workbench.resume(question="sgd"))


def read_choice(page):
    return page.bench._data.choice


def find_file():
    (file,) = Path("workbench-files").glob("settings-????????????.json")
    return file


@pytest.fixture
def page():
    page = restart()
    upload(page, "clinic.csv")
    for label, value in {"Target column": "outcome", "Class": "watch", "Split": 2, "bmi": False}.items():
        page.enter(label, value)
    return page


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize("way", ["menu", "upload", "corrected upload", "path"])
def test_a_table_returns_with_its_own_settings(page, way, restarts):
    own = read_choice(page)
    upload(page, "games.csv")
    page.enter("Target column", "won")
    page.enter("Split", 5)
    other = read_choice(page)
    page = restart() if restarts else page
    if way == "menu":
        page.enter("Table", "clinic.csv")
    elif way == "path":
        page.enter("or its path", str(Path(own.source).absolute()))
    else:
        upload(page, "clinic.csv", CLINIC if way == "upload" else CLINIC[1:])
    assert read_choice(page)[1:] == own[1:] and "Dropped" not in page.text
    page.enter("Table", "games.csv")
    assert read_choice(page) == other


@pytest.mark.parametrize("is_edited", [False, True])
def test_an_unticked_column_stays_the_target_that_it_was_chosen_as(page, is_edited):
    page.enter("Target column", "bmi")
    upload(page, "games.csv")
    page.enter("Target column", "age")
    if is_edited:
        CLINIC.iloc[1:, ::-1].to_csv("workbench-files/clinic.csv", index=False)
    page.enter("Table", "clinic.csv")
    assert read_choice(page).target == "bmi"
    page.enter("Target column", "outcome")
    assert read_choice(page).drop == ("bmi",)


def test_each_sheet_keeps_its_settings_over_a_restart():
    with pd.ExcelWriter("t.xlsx") as book:
        CLINIC.to_excel(book, sheet_name="Clinic", index=False)
        GAMES.to_excel(book, sheet_name="Games", index=False)
    page = restart()
    page.enter("or its path", "t.xlsx")
    for label, value in [("Target column", "outcome"), ("Sheet", "Games"), ("Target column", "age")]:
        page.enter(label, value)
    page = restart()
    page.enter("Sheet", "Clinic")
    assert read_choice(page).target == "outcome"


@pytest.mark.parametrize(
    ("label", "value", "field"), [("Row limit", 0, "rows"), ("Split", -1, "split"), ("Skip rows", "7", "skip")]
)
def test_a_refused_value_resets_only_itself(page, label, value, field):
    upload(page, "games.csv")
    page.enter("Table", "clinic.csv")
    page.enter("Radius", "30")
    chosen = read_choice(page)
    page.enter(label, value)
    page = restart()
    assert read_choice(page) == chosen._replace(**{field: chosen._field_defaults[field]})
    assert page.find("Radius").value == 30 and "games.csv" in page.find("Table")._options_labels
    assert page.text.count(f"were reset: {field} (") == 1 and page.bench._data.table is not None


def list_places(value, path=()):
    """The paths of all values in a JSON document."""
    items = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    return [place for key, item in items for place in [(*path, key), *list_places(item, (*path, key))]]


@pytest.mark.parametrize("junk", [{"a": [None]}, -7.5])
def test_any_damaged_value_leaves_the_others(page, junk):
    page.enter("Radius", "30")
    file = find_file()
    text = file.read_text()
    whole = read_settings(file)
    for *parents, last in list_places(json.loads(text)):
        content = part = json.loads(text)
        for key in parents:
            part = part[key]
        part[last] = junk
        file.write_text(json.dumps(content))
        saved = read_settings(file)
        assert saved.controls["sgd"]["radius"] == 30 and (saved.choice == whole.choice or saved.tables == whole.tables)
        if len(parents) == 0 or parents == ["arguments"]:
            assert "bmi" in restart().bench._data.visits.list_left_out()


@pytest.mark.parametrize("damage", [b"", b"\xff{", b"[]", b'{"arguments": {"table": "wine", "rows": 0}'])
def test_an_unreadable_file_is_kept(page, damage):
    file = find_file()
    for number in (1, 2):
        file.write_bytes(damage)
        page = restart()
        copy = file.with_stem(f"{file.stem}-old-{number}")
        assert copy.name in page.text and file.read_bytes() == damage
        page.enter("Table", "wine")
        page.enter("Split", number)
        assert copy.read_bytes() == damage and read_choice(restart()).split == number


def test_the_tables_of_release_0_16_return_with_their_settings(page):
    own = read_choice(page)
    upload(page, "games.csv")
    page.enter("Target column", "age")
    arguments = json.loads(find_file().read_text())["arguments"]
    tables = [own._asdict(), read_choice(page)._asdict()]
    find_file().write_text(json.dumps({"arguments": arguments, "left_out": ["bmi"], "stamp": None, "tables": tables}))
    page = restart()
    assert "reset" not in page.text
    page.enter("Table", "clinic.csv")
    assert read_choice(page) == own


def export_briefly(page):
    page.enter("Ridge", str(max(QUESTIONS["bits"].controls["ridge"].values)))
    page.run().click("Export")
    return b"".join(path.read_bytes() for path in RESULTS.iterdir()).decode(errors="replace")


@pytest.mark.parametrize("table", ["t.csv", "wine"])
def test_an_export_names_no_column_that_was_left_out_and_its_call_leaves_them_out(table):
    private = {
        "hiv_status": CLINIC["age"].mask(CLINIC.index % 9 == 0, 9999),
        "visit_date": "2020-01-01",
        "patient_id": range(N),
        "diagnosis_copy": CLINIC["outcome"],
    }
    pd.DataFrame(private).join(CLINIC.rename(columns={"dose": "0"})).to_csv("t.csv", index=False)
    if table == "wine":
        page = Driver(dq.workbench.ask("wine", drop="alcohol"))
    else:
        drop = ["HIV_status", "diagnosis_copy"]
        page = Driver(dq.workbench.ask(table, "outcome", drop=drop, gaps="hiv_status", keep="visit_date"))
    exported = export_briefly(page)
    assert [name for name in [*private, "alcohol"] if name in exported.lower()] == []
    assert re.search(r"Left out (1 column|2 columns), as you chose", exported) and "Left out column" in page.text
    (call,) = re.findall(r"# +(dq\.workbench\.ask.*)", exported)
    assert eval(call)._data.table.keys == page.bench._data.table.keys


def test_an_example_is_dimmed_once_and_never_outdated():
    page = Driver(dq.workbench.ask())
    upload(page, "clinic.csv")
    page.enter("Ridge", "0.1")
    assert page.text.count('class="dq-outdated"') == 1 and "not your answer" in page.text
    assert "Outdated" not in page.text


@pytest.mark.parametrize(("controls", "button"), [({}, "Vary"), ({"bits": 2}, "Run")])
def test_export_says_how_to_get_the_files_of_a_stored_result(controls, button):
    page = Driver(dq.workbench.ask(**controls))
    page.click("Export")
    assert f"Press {button} to compute them" in page.text and not RESULTS.exists()


@pytest.mark.parametrize("name", ["t.npz", "t.svm", "t.arff", "bare.csv", "twins.csv", "digits"])
def test_the_exported_call_leaves_out_the_same_column_in_any_format(name):
    labels = np.resize([1, -1], N)
    np.savez("t.npz", X=NUMBERS, y=labels)
    Path("t.svm").write_text("".join(f"{y} 1:{a} 2:{b} 3:{c}\n" for y, (a, b, c) in zip(labels, NUMBERS, strict=True)))
    rows = CLINIC.to_csv(index=False, header=False)
    numeric = "".join(f"@attribute {column} numeric\n" for column in CLINIC.columns[:3])
    Path("t.arff").write_text(f"@relation t\n{numeric}@attribute outcome {{ill,watch}}\n@data\n{rows}")
    Path("bare.csv").write_text(rows)
    FRAMES["twins.csv"].to_csv("twins.csv", index=False)
    data = dq.workbench.ask(name, -1 if name.endswith(("csv", "arff")) else None, drop=1)._data
    _, choice = hide_names(data.table, data.choice)
    assert choice.drop == ("1",) and prepare_table(choice).keys == data.table.keys

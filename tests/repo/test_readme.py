"""The examples and figures of the README, the front page and CONTRIBUTING are true."""

import csv
import re
import runpy

import numpy as np
import pytest
from PIL import Image

from tests.conftest import ROOT
from tests.support.book import CHAPTERS, script
from tests.support.guides import run_examples

README = (ROOT / "README.md").read_text(encoding="utf8")
FIRST_STEPS = (ROOT / "book" / "manual" / "first-steps.md").read_text(encoding="utf8")
INTRO = (ROOT / "book" / "intro.md").read_text(encoding="utf8")


def read_row(table, *start):
    with (ROOT / "book" / "appendix" / table).open(encoding="utf-8-sig") as file:
        return next(row for row in csv.DictReader(file) if tuple(row.values())[: len(start)] == start)


def test_examples_print_what_first_steps_shows():
    assert run_examples(FIRST_STEPS) == FIRST_STEPS.count("```text") > 0


@pytest.mark.filterwarnings("error::UserWarning")
def test_the_example_of_the_readme_prints_what_it_shows():
    assert run_examples(README) == README.count("```python") == 1


def test_the_examples_of_contributing_print_what_it_shows():
    """test_contributing.py runs those of the quantizer, which need its file."""
    guide = (ROOT / "CONTRIBUTING.md").read_text(encoding="utf8")
    assert run_examples(guide[guide.index("## Add a method") :], {"__name__": "example"}) == 1


def test_the_guide_to_methods_prints_what_it_shows():
    guide = (ROOT / "book" / "manual" / "own-method.md").read_text(encoding="utf8")
    assert run_examples(guide, {"__name__": "example"}) == 6


@pytest.mark.filterwarnings("error::UserWarning")
def test_the_guide_to_a_papers_table_prints_what_it_shows_and_its_script_repeats_it(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    guide = (ROOT / "book" / "manual" / "paper.md").read_text(encoding="utf8")
    study = {"__name__": "example"}
    assert run_examples(guide, study, tmp_path) == 4
    assert len(study["figure"].axes) == 3
    tables = []
    runpy.run_path("race/compare.py", {"print": tables.append})
    assert tables == [study["result"].write_arrivals()]


@pytest.mark.filterwarnings("error::UserWarning")
def test_the_guide_to_the_estimators_prints_what_it_shows(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    guide = (ROOT / "book" / "manual" / "estimators.md").read_text(encoding="utf8")
    assert run_examples(guide, {"__name__": "example"}) == 2
    assert (tmp_path / "accuracy-against-bits.png").is_file()


def test_the_example_of_the_front_page_runs():
    example = {"__name__": "example"}
    run_examples(INTRO, example)
    assert example["run"].bits[-1] == 4 * 60


def test_the_front_page_describes_the_slopes_of_its_control():
    import front_control

    exact, errors = front_control.compute_errors()
    steps = np.arange(20, len(exact))
    slopes = {bits: np.polyfit(steps, np.log(curve[steps]), 1)[0] for bits, curve in (errors | {0: exact}).items()}
    assert np.allclose([slopes[4] / slopes[2], slopes[8] / slopes[4]], 2, rtol=0.1)
    assert np.allclose([slopes[16], slopes[32], slopes[64]], slopes[0], rtol=0.03)


def test_the_remark_on_qsgd_follows_from_the_measured_tables():
    whole = read_row("speed/error-gaussian.csv", "LowPrecision, 7 levels")
    page = (ROOT / "book" / "appendix" / "speed.md").read_text(encoding="utf8")
    assert f"in the table above is {whole['vNMSE']}." in page
    rows = [read_row("speed/buckets.csv", f"{bucket}, float{width}") for bucket in (128, 512) for width in (32, 64)]
    for verb, column in [("encodes", "Send: NumPy"), ("decodes", "Receive: NumPy")]:
        ratios = [float(row[column]) for row in rows]
        assert f"{verb} {min(ratios):g} to {max(ratios):g} times as fast" in page


def test_the_results_that_fail_are_those_of_the_errata():
    import ledger

    page = (ROOT / "book" / "appendix" / "errata.md").read_text(encoding="utf8")
    tests = {entry["id"]: entry.get("test", "") for entry in ledger.load("errata")}
    for _, _, name in ledger.mentions(page):
        assert f"]({tests[name].partition('::')[0]})" in README, name
    refuted = {entry["id"] for entry in ledger.load("errata") if entry["weight"] == "statement"}
    assert refuted <= {name for _, _, name in ledger.mentions(page)}


def test_the_count_of_lessons_and_the_commands_are_right():
    assert re.search(rf"\b{len(CHAPTERS)}\b", README.partition("<img")[0])
    targets = re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text(encoding="utf8"), flags=re.M)
    assert {"serve", "workbench", "test"} <= set(re.findall(r"[`\n]make ([a-z-]+)", README)) <= set(targets)
    commands = re.findall(r"^\.venv/bin/[^#\n]+", README, flags=re.M)
    assert commands and all(command.strip() in FIRST_STEPS for command in commands)  # test_commands.py runs those


def test_links_to_code_lead_to_the_definitions():
    links = re.findall(r"\[(`[^]]+)\]\((dqlab/[^)]+)\)", README)
    assert len(links) >= 4
    for names, file in links:
        for name in re.findall(r"\w+", names):
            assert re.search(rf"^(def|class) {name}\(", (ROOT / file).read_text(encoding="utf8"), flags=re.M)


def test_the_table_of_the_papers_quotes_the_stored_results():
    def read_both(text):
        """Our value and the paper's, from "ours ± spread (theirs)"."""
        return float(text.split()[0]), float(text.split()[-1].strip("()"))

    outputs = (ROOT / "book" / "_outputs" / "precision" / "simq-plus.json").read_text(encoding="utf8")
    stored = [
        read_both(read_row("papers/lin-3.csv", "ash331, 4")["DQ-GD"]),
        re.search(r"d = 1024: (\S+) bits per coordinate \(bound (\S+)\)", outputs).groups(),
        [read_row("papers/reisizadeh-5.csv", row)["over Q-DSGD"] for row in ("geometric mean", "paper")],
        *(read_both(read_row("papers/xu-table-3.csv", f"Threshold {one}")["sparsity"]) for one in ("RDA", "CMD")),
    ]
    results = README.partition("## The four papers")[2].partition("\n## ")[0]
    rows = [re.findall(r"\d+\.\d+", " ".join(line.split("|")[-3:])) for line in results.splitlines() if line[:1] == "|"]
    for (theirs, ours), values in zip(filter(None, rows), stored, strict=True):
        decimals = len(ours.partition(".")[2])
        assert [ours, theirs] == [f"{float(value):.{decimals}f}" for value in values]


def test_the_quoted_answer_is_the_stored_one_beside_the_strongest_rival():
    from dqlab.experiments._total_bits import proved

    totals = proved.read_totals().both.unstack()
    header, *rows = re.findall(r"^\|[^|]+\| (\w+) \| (\w+) \| (\w+) \|$", README, flags=re.M)
    totals = totals[list(header)]
    assert rows == [tuple(totals.loc[one].map("{:.0f}".format)) for one in (proved.NEWTON, proved.ADMM)]
    assert totals.drop(proved.ADMM).min().equals(totals.loc[proved.NEWTON])


def test_the_readme_stays_short():
    assert len(README.encode()) <= 6000


def test_the_card_is_drawn(tmp_path, monkeypatch):
    picture = script("readme_picture")
    monkeypatch.setattr(picture, "CARD", tmp_path / "card.png")
    picture.draw_card(picture.curves())
    assert Image.open(picture.CARD).size == (1200, 630)


@pytest.mark.parametrize("folder", [ROOT, ROOT / "book"], ids=["top", "book"])
def test_links_lead_to_what_can_be_read_before_a_build(folder):
    text = (folder / "README.md").read_text(encoding="utf8")
    for target in re.findall(r'(?:\]\(|src=")([^)#:"]+)[#)"]', text):
        path = folder / target
        assert path.exists() and path.suffix != ".ipynb", target
        if path.suffix == ".md":
            directives = re.findall(r"^```\{([\w-]+)\}", path.read_text(encoding="utf8"), flags=re.M)
            # A glossary has its entries in the source, and `api` only appends a reference to a guide.
            assert set(directives) <= {"glossary", "api"}, target

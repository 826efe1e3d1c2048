"""Every lab works over its whole range with NumPy alone, and prints the numbers of its answers.

The files in labs/ have the settings behind each chapter's answers; the guide for authors describes them.
"""

import math
import re
from pathlib import Path

import pytest
import yaml

from tests.support.labs import LABS, compute_frames, find_lab, list_settings, read_sliders
from tests.support.stored_outputs import NUMBER, agree, compare_texts

RECORDS = Path(__file__).with_name("labs")
MAX_LINES = 30
ANSWER = re.compile(r"^:::\{admonition\} Answer\n:class: dropdown\n(.*?)^:::$", re.DOTALL | re.MULTILINE)
NO_CLAIM = re.compile(r"`[^`]*`|\$+[^$]*\$+|\]\([^)]*\)")  # code, formulas and the targets of links
DESCRIPTION = re.compile(r'aria-label="[^"]*"')  # which also tells of points outside the axes
each_lab = pytest.mark.parametrize("path", LABS, ids=lambda path: path.stem)


def read_record(path):
    return yaml.safe_load((RECORDS / f"{path.stem}.yml").read_text(encoding="utf8"))


def read_questions(path):
    cells, index = find_lab(path)
    return cells[index + 1]["source"].split("\n## ")[0]


def list_numbers(text):
    return NUMBER.findall(text.replace("−", "-"))


def test_every_record_has_its_lab():
    assert sorted(path.stem for path in RECORDS.iterdir()) == sorted(path.stem for path in LABS)


@each_lab
def test_a_lab_is_one_short_visible_cell_with_three_folded_answers(path):
    cells, index = find_lab(path)
    assert not {"hide-input", "hide-cell", "from-scratch"}.intersection(cells[index]["tags"])
    assert len(cells[index]["source"].splitlines()) <= MAX_LINES
    assert 2 <= len(read_sliders(path)) <= 4
    assert re.search(r"^#+ Lab: ", cells[index - 1]["source"], re.MULTILINE)
    assert len(ANSWER.findall(read_questions(path))) == 3


@each_lab
def test_a_lab_draws_and_prints_at_its_corners_and_at_random_points(path):
    frames = compute_frames(path, list_settings(path))
    assert frames[0]["notes"]["warning"] == "" and frames[0]["caption"]
    assert len({frame["plots"][0] for frame in frames}) > len(frames) / 3
    for frame in frames:
        printed = frame["notes"]["printed"]
        assert frame["notes"]["error"] == "", frame["setting"]
        assert len(frame["plots"]) == 1 and "has no point" not in frame["plots"][0], frame["setting"]
        assert printed and not re.search(r"\b(nan|inf)\b", printed), frame["setting"]
        numbers = [float(number.replace(",", "")) for number in list_numbers(printed)]
        for rule in read_record(path)["always"]:
            scope = vars(math) | frame["values"] | {"numbers": numbers, "printed": printed}
            assert eval(rule, scope), f"{rule} fails at {frame['setting']}: {printed}"


@each_lab
def test_every_slider_changes_the_picture(path):
    moves = [{name: span.high if start == span.low else span.low} for name, (span, start) in read_sliders(path).items()]
    frames = compute_frames(path, [{}, *moves])
    first, *moved = [DESCRIPTION.sub("", frame["plots"][0]) for frame in frames]
    assert [move for move, picture in zip(moves, moved, strict=True) if picture == first] == []


@each_lab
def test_the_answers_quote_what_the_lab_prints(path):
    record = read_record(path)
    questions = read_questions(path)
    assert record["edit"][1] in questions
    known = []
    for cases, edit in [(record["as printed"], None), (record["after the edit"], record["edit"])]:
        for case, frame in zip(cases, compute_frames(path, [case["set"] for case in cases], edit), strict=True):
            assert compare_texts(case["prints"], frame["notes"]["printed"]) == [], frame["setting"]
            known += list_numbers(f"{case['prints']} {frame['setting']}")
    for number, formula in record.get("derived", {}).items():
        assert agree(number, f"{eval(formula, dict(vars(math))):.{len(number.partition('.')[2])}f}"), formula
        known.append(number)
    quoted = list_numbers(NO_CLAIM.sub("", " ".join(ANSWER.findall(questions))))
    assert quoted and [number for number in quoted if number not in known] == []


def test_short_trellis_blocks_keep_the_stated_fractions_of_the_gain_on_average():
    (path,) = [path for path in LABS if path.stem == "trellis"]
    blocks = (512, 60, 16, 4)
    settings = [{"block": block} for block in blocks]
    totals = dict.fromkeys(blocks, 0.0)
    for seed in range(1, 7):
        frames = compute_frames(path, settings, ("rng(0).permutation", f"rng({seed}).permutation"))
        for block, frame in zip(blocks, frames, strict=True):
            totals[block] += float(list_numbers(frame["notes"]["printed"])[2])
    assert totals[60] / totals[512] > 0.9
    assert totals[16] / totals[512] == pytest.approx(0.75, abs=0.08)
    assert totals[4] / totals[512] < 0.3

"""Stored timings say where they come from, and their pages print it."""

import datetime
import re

import pytest

import dqlab as dq
from dqlab.experiments._origins import Origin, describe_processor, read_origins, record_origin
from tests.conftest import ROOT

APPENDIX = ROOT / "book" / "appendix"
TIMINGS = {
    "speed.md": ["book/appendix/speed/*.csv"],
    "hook-times.md": ["book/appendix/race/step-times.csv", "book/appendix/race/tuning.csv"],
    "rounds-race.md": ["book/appendix/rounds-race/clocked.csv"],
    "real-models.md": ["book/appendix/real-models/errors.csv"],
    "standings.md": ["dqlab/experiments/which_one/staying/standings/*.csv"],
}


@pytest.mark.parametrize("page", TIMINGS)
def test_a_page_prints_the_origin_of_each_of_its_timings(page):
    tables = {path for pattern in TIMINGS[page] for path in ROOT.glob(pattern) if path.name != "origins.csv"}
    arguments = " ".join(re.findall(r"^```\{origin\} (.+)", (APPENDIX / page).read_text(encoding="utf8"), re.M))
    printed = {path.resolve() for pattern in arguments.split() for path in APPENDIX.glob(pattern)}
    assert tables and tables <= printed
    for table in tables:
        assert table.name in {origin.table for origin in read_origins(table.parent)}


def test_a_new_measurement_replaces_the_origin_of_its_table_only(tmp_path):
    record_origin(tmp_path / "a.csv", "old.py")
    record_origin(tmp_path / "b.csv", "old.py")
    record_origin(tmp_path / "a.csv", "new.py")
    rest = dq.__version__, datetime.date.today().isoformat(), describe_processor()
    assert read_origins(tmp_path) == [Origin("a.csv", "new.py", *rest), Origin("b.csv", "old.py", *rest)]


def test_added_rows_keep_the_origin_of_the_earlier_ones(tmp_path):
    record_origin(tmp_path / "a.csv", "first.py")
    for _ in range(2):
        record_origin(tmp_path / "a.csv", "second.py", whole=False)
    assert [origin.script for origin in read_origins(tmp_path)] == ["first.py", "second.py"]

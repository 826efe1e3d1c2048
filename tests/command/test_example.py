"""`dqlab example`: the standard figure of the field, from one file."""

import re
import subprocess
import sys

import pandas as pd
import pytest
from click.testing import CliRunner

from dqlab.command import main


def run_command(*arguments, folder):
    start = [sys.executable, "-c", "from dqlab.command import main; main()"]
    done = subprocess.run([*start, *arguments], cwd=folder, capture_output=True)
    assert done.returncode == 0, done.stderr


@pytest.mark.exhaustive  # repo/test_commands.py runs the same file
def test_the_example_runs_in_a_fresh_process(tmp_path):
    run_command("example", "logistic.toml", folder=tmp_path)
    path = tmp_path / "logistic.toml"
    path.write_text(re.sub(r"(?m)^budget = .*", "budget = 100_000", path.read_text("utf-8")), "utf-8")
    run_command("run", "logistic.toml", folder=tmp_path)
    table = pd.read_csv(tmp_path / "logistic-results" / "table.csv", index_col="method")
    assert table.loc["GD, theory", ["up_per_worker", "down_per_worker"]].tolist() == [15 * 10 * 32] * 2
    gaps = table.gap
    assert len(gaps) == 8 and (gaps > 0).all() and gaps["EF21 top-1, tuned"] < gaps["GD, tuned"] / 10
    for method in ("EF21 top-1", "DIANA rand-1", "MARINA rand-1", "GD"):
        assert gaps[f"{method}, tuned"] <= gaps[f"{method}, theory"]
    assert "optimality gap" in (tmp_path / "logistic-results" / "figure.svg").read_text("utf-8")


def test_the_example_is_printed_and_overwrites_nothing(tmp_path):
    assert 'metric = "gap"' in CliRunner().invoke(main, ["example"]).output
    (path := tmp_path / "mine.toml").write_text("mine")
    done = CliRunner().invoke(main, ["example", str(path)])
    assert done.exit_code == 2 and "name another file" in done.output and path.read_text() == "mine"

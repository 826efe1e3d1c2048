"""What `dqlab run` prints on a terminal, and into a pipe."""

import contextlib
import os
import subprocess
import sys

import pytest

pty = pytest.importorskip("pty")
termios = pytest.importorskip("termios")

EXPERIMENT = """
budget = 20
unit = "steps"
metric = ["gap", "test_accuracy", "zeros"]
accuracy = 0.5
trials = 2
problem = { data = "diabetes", binarise = true, holdout = 0.25 }
[methods.gd]
[methods."accelerated gradient descent, with a name that is too long"]
method = "agd"
"""
COMMAND = [sys.executable, "-m", "dqlab.command", "run", "race.toml"]


@pytest.fixture(autouse=True)
def environment(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("NUMBA_DISABLE_JIT", "1")
    monkeypatch.setenv("COLUMNS", "")


@pytest.mark.parametrize(
    ("links", "width", "expected"),
    [("", 60, "Downlink bits per worker"), ("[links]\nslow = { up = 1e3, compute = 0.1 }", 80, "Link: slow")],
    ids=["budget", "links"],
)
def test_the_table_fits_a_terminal(links, width, expected, tmp_path):
    (tmp_path / "race.toml").write_text(EXPERIMENT + links)
    reader, writer = pty.openpty()
    termios.tcsetwinsize(writer, (24, width))
    output = b""
    with subprocess.Popen(COMMAND, stdout=writer) as process:
        os.close(writer)
        with contextlib.suppress(OSError):  # Linux reports the end of the output as an error
            while chunk := os.read(reader, 4096):
                output += chunk
    os.close(reader)
    text = output.decode()
    print(text)
    assert process.returncode == 0
    assert max(map(len, text.splitlines())) <= width
    assert expected in text
    assert "Bits sent per coordinate: " in text


def test_a_pipe_gets_100_columns_and_no_legend(tmp_path):
    (tmp_path / "race.toml").write_text(EXPERIMENT)
    done = subprocess.run(COMMAND, capture_output=True, text=True, check=True)
    lines = done.stdout.splitlines()
    assert "Bits sent per coordinate" in lines[0] and "Final test accuracy" in done.stdout
    assert max(map(len, lines[:-1])) <= 100
    assert lines[-2].startswith("Metric: ")
    assert "Wins: " in done.stderr
    named = set(lines[-1].removeprefix("race-results: ").split(", "))
    assert named == set(os.listdir("race-results")) - {"trials", "results.csv.meta.json", ".dqlab-export.json"}

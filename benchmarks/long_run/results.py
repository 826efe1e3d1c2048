"""The planned runs, the table of finished ones, and the choice of each row's setting. This needs no PyTorch."""

import ast
import csv
from pathlib import Path
from typing import NamedTuple

FOLDER = Path(__file__).parents[2] / "book" / "appendix" / "rounds-race"
RUNS = FOLDER / "runs.csv"
PLAN = Path(__file__).with_name("plan.txt")
WORKERS = 4
RING = 2 * (WORKERS - 1) / WORKERS  # vectors that leave a worker in an all-reduce
TUNING_SEED = 0
SEEDS = (1, 2, 3)
STEPS = {"scratch": 5120, "muon": 5120, "fourfold batch": 1280, "shorter": 1280, "fine-tuning": 256, "classes": 256}


class Setting(NamedTuple):
    lr: float = 0.0
    rounds: int = 1  # exchanges in the whole run
    outer_stepsize: float = 1.0
    outer_momentum: float = 0.0
    error_decay: float = 0.0  # 0 is no error feedback
    keep: float = 0.0
    bits: float = 1.0  # per parameter and message, in a row without a budget
    by_senders: bool | None = None  # averages an entry over the workers that sent it; by default only in SparseLoCo
    equal_shares: bool = False  # as in Rounds
    share_moments: bool = False  # as in Rounds; their bytes come out of the budget
    muon: float | None = None  # Muon's momentum, if it trains the hidden matrices
    boost: float = 1.0  # of SparseLoCo's density in small tensors
    beta: float = 0.9  # AdamW's momentum
    decay: float = 0.1  # AdamW's weight decay
    smoothing: float = 1.0  # of the trivial model


class Row(NamedTuple):
    task: str
    method: str  # what follows a comma only names a variant
    budget: float  # bits per parameter in all messages of a worker, or 0 for none


class Run(NamedTuple):
    row: Row
    setting: str
    seed: int


class Result(NamedTuple):
    loss: float  # on validation data for the tuning seed, and otherwise on test data
    bytes: int  # that leave a worker, in the mean over workers
    seconds: float  # of processor time


def parse_setting(text: str) -> Setting:
    pairs = (pair.split("=") for pair in text.split())
    return Setting(**{name: ast.literal_eval(value) for name, value in pairs})


def read_runs() -> dict[Run, Result]:
    if not RUNS.exists():
        return {}
    _, *lines = csv.reader(RUNS.read_text(encoding="utf8").splitlines())
    return {
        Run(Row(task, method, float(budget)), setting, int(seed)): Result(float(loss), int(sent), float(seconds))
        for task, method, budget, setting, seed, loss, sent, seconds in lines
    }


def save_run(run: Run, result: Result) -> None:
    with RUNS.open("a", encoding="utf8", newline="") as file:
        table = csv.writer(file, lineterminator="\n")
        if not file.tell():
            table.writerow([*Row._fields, "setting", "seed", *Result._fields])
        table.writerow([*run.row, run.setting, run.seed, f"{result.loss:.4f}", result.bytes, f"{result.seconds:.1f}"])


def read_plan() -> list[tuple[Row, str]]:
    lines = [line.partition("#")[0] for line in PLAN.read_text(encoding="utf8").splitlines()]
    cells = [map(str.strip, line.split("|")) for line in lines if line.strip()]
    return [(Row(task, method, float(budget or 0)), setting) for task, method, budget, setting in cells]


def list_tuning(row: Row) -> list[Run]:
    settings = [setting for other, setting in read_plan() if other == row and not setting.startswith("report")]
    return [Run(row, setting, TUNING_SEED) for setting in settings]


def list_runs(done: dict[Run, Result]) -> list[Run]:
    """All planned runs, except those that wait for their tuning."""
    runs = []
    for row, setting in read_plan():
        if not setting.startswith("report"):
            runs.append(Run(row, setting, TUNING_SEED))
        elif chosen := setting.removeprefix("report").strip() or choose_setting(row, done):
            runs += [Run(row, chosen, seed) for seed in SEEDS]
    return runs


def choose_setting(row: Row, done: dict[Run, Result]) -> str | None:
    tuning = list_tuning(row)
    if not all(run in done for run in tuning):
        return None
    return min(tuning, key=lambda run: done[run].loss).setting

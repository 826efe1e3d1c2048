"""Run what users try on a table: every variant of the five questions that has its own kernels, and the README's calls.

`dqlab precompile` runs this file as a script.
"""

from __future__ import annotations

import tempfile
from pathlib import Path

from dqlab import Classifier, Regressor, compare, problems, run
from dqlab._support._console import as_command
from dqlab.comparison import experiment_files
from dqlab.workbench._questions.answers import compute_answer
from dqlab.workbench._questions.catalogue import QUESTIONS, Value
from dqlab.workbench._questions.experiments import RIDGE
from dqlab.workbench._questions.files import format_question
from dqlab.workbench._table import SHIPPED, Table, TableChoice, prepare_table

# Nodes with equal and with unequal numbers of rows are different types of problem.
ROWS = 56  # leaves 42 training rows, which 2 and 6 nodes divide, and 4, 8 and 10 do not
VARIANTS: dict[str, list[dict[str, Value]]] = {  # changes to the defaults
    "bits": [
        {"bits": 1, "momentum": False},
        {"bits": 1, "momentum": True},
        {"bits": 16, "momentum": False},
        {"bits": 16, "momentum": True},
        {"workers": 2},
        {"workers": 4},
        {"workers": 2, "momentum": True, "bits": 1},
        {"workers": 4, "momentum": True, "bits": 1},
    ],
    "sgd": [{"norm": norm} for norm in QUESTIONS["sgd"].controls["norm"].values],
    "stragglers": [{"nodes": nodes, "bits": bits} for nodes in (4, 6) for bits in (2, 16)],
    "sparsity": [{"workers": workers} for workers in (2, 4)],
    "workers": [
        {"workers": workers, "heterogeneity": "shuffled", "batch": batch} for workers in (2, 4) for batch in (4, "full")
    ],
}

PAPERS = ("WorkerDQGD", "SimQ+", "QuanTimed-DSGD", "QCMD")


def run_as_file(name: str, table: Table, values: dict[str, Value]) -> None:
    """Run a question with its values as `dqlab example` and `dqlab run` pass them."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "question.toml")
        file.write_text(format_question(name, table, file.parent, values), encoding="utf-8")
        experiment_files.read(file).run(progress=False)


def run_short_calls(table: Table, workers: int) -> None:
    problem = problems.Logistic(table.X.toarray(), table.y, ridge=RIDGE, workers=workers)
    run("GD", problem)
    run("WorkerDQGD", problem, bits=2)
    compare(["EF21", "QCMD"], problem, steps=20, bits=4, progress=False)


def fit_estimators(table: Table) -> None:
    """The numbers of rows, classes and workers do not change the kernels."""
    X = table.X.toarray()
    Regressor().fit(X, table.y)
    Classifier().fit(X, table.y)
    Classifier(l1=0.01).fit(X, table.y)
    for method in PAPERS:
        Classifier(method, tol=0.5).fit(X, table.y)
    Classifier("QCMD", l1=0.01, tol=0.5).fit(X, table.y)


def rehearse() -> None:
    table = prepare_table(TableChoice(SHIPPED[0], rows=ROWS))
    # Only some runs of `bits` evaluate the loss: those whose result prompts a check of smoothness.
    problem = problems.Logistic.from_data(table.X, table.y, RIDGE)
    problems.value(problem, problem.minimiser)
    for name, question in QUESTIONS.items():
        for changes in VARIANTS[name]:
            compute_answer(name, table, question.defaults | changes)
        if question.curve:
            compute_answer(name, table, question.free(question.defaults))
        run_as_file(name, table, question.defaults)
    # Only the curve for several workers runs ADMM.
    curve = QUESTIONS["bits"].free(QUESTIONS["bits"].defaults)
    for workers in (2, 4):
        compute_answer("bits", table, curve | {"workers": workers})
        run_short_calls(table, workers)
    run_as_file("bits", table, curve | {"workers": 4})
    fit_estimators(table)


if __name__ == "__main__":
    with as_command():
        rehearse()

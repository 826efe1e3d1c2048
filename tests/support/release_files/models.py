"""Fitted estimators as pickles, a comparison by their test accuracy, and an experiment file on a table with sites."""

import pickle
import shutil
import tempfile
from pathlib import Path

import numpy as np
import pandas as pd

import dqlab as dq

from . import write_expected
from .results import describe, run_command, save_comparison

COLUMNS = ["age", "income é", "constant"]
ATTRIBUTES = ("coef_", "intercept_", "feature_names_in_", "setup_bits_", "n_iter_")
SITES = """\
budget = 20
unit = "steps"
trials = 2

[problem]
kind = "LeastSquares"
file = "clinic.csv"
target = "stay"
workers = "ward"
l1 = 0.5
intercept = true

[methods.EF21]
bits = 4
stepsize = 0.02

[methods.QCMD]
bits = 2
stepsize = 0.5
"""


def draw_table() -> pd.DataFrame:
    """Raw columns, three unequal sites, and targets of two classes, of three, and of numbers."""
    rng = dq.stream(0, "patients")
    table = pd.DataFrame({"age": rng.integers(20, 90, 60), "income é": rng.normal(4e4, 1e4, 60).round(), "constant": 1})
    table["ward"] = rng.choice(["north", "south", "süd"], 60, p=[0.5, 0.3, 0.2])
    table["stay"] = (table["age"] / 10 + rng.normal(size=60)).round(2)
    table["is_long"] = table["stay"] > 5
    table["care"] = np.array(["low", "mid", "élevé"])[np.digitize(table["stay"], [4, 7])]
    return table


def describe_estimator(model: dq.Classifier | dq.Regressor) -> dict[str, object]:
    facts = {name: describe(getattr(model, name)) for name in ATTRIBUTES}
    facts |= {name: describe(getattr(model.run_, name)) for name in ("model", "loss", "bits_total", "converged")}
    return facts | {"traffic": model.run_.traffic().to_dict("list"), "parameters": model.get_params()}


def write_estimators(folder: Path) -> None:
    """A pickled estimator of each kind, with rows and what it predicts for them."""
    table = draw_table()
    X = table[COLUMNS]
    models = {
        "three-classes": dq.Classifier().fit(X, table["care"], sites=table["ward"]),
        "sparse": dq.Classifier("QCMD", l1=0.05, tol=0.1, workers=2).fit(X, table["is_long"]),
        "regressor": dq.Regressor(ridge=0.1).fit(X, table["stay"]),
    }
    for name, model in models.items():
        (folder / f"{name}.pickle").write_bytes(pickle.dumps(model))
    rows = X.head(20)
    rows.to_csv(folder / "rows.csv", index=False)
    pd.DataFrame({name: model.predict(rows) for name, model in models.items()}).to_csv(folder / "predictions.csv")
    write_expected(folder, {name: describe_estimator(model) for name, model in models.items()})


def write_accuracy(folder: Path) -> None:
    """A comparison by an estimator's accuracy on held-out rows."""
    table = draw_table()
    X, y = table[COLUMNS], table["care"]
    model = dq.Classifier().fit(X[::2], y[::2])
    rules = {"bits": 2, "stepsizes": [0.3, 1, 3], "trials": 2, "progress": False}
    metric = model.as_metric(X[1::2], y[1::2])
    save_comparison(dq.compare(["EF21", "QCMD"], model.problem_, 1500, metric=metric, **rules), folder)


def write_sites(folder: Path) -> None:
    """An experiment file whose problem has an l1 penalty, and takes its workers from a column."""
    table = draw_table()
    table["age"] = (table["age"] - 55) / 20
    table[["age", "ward", "stay"]].to_csv(folder / "clinic.csv", index=False)
    (folder / "input.toml").write_text(SITES, encoding="utf8")
    with tempfile.TemporaryDirectory() as out:  # the other results name the data by an absolute path
        run_command("run", folder / "input.toml", "--out", out, "--jobs", 1)
        shutil.copy(Path(out, "table.csv"), folder)

"""Small sweeps whose files are kept beside this one, a folder for every format that a release has written.

In this folder, ``python -c "import trials; trials.write('format-2')"`` writes them with the dqlab that Python finds. A folder
that is there stays as it is: what was stored opens in every later release.
"""

import math
import warnings
from pathlib import Path
from typing import NamedTuple

import numpy as np

import dqlab
from dqlab.lab import sweep


class Scheme(NamedTuple):
    levels: int


def strange(stream, label, rate, scheme):
    """Every kind of output, and labels and words that look like something else."""
    if label == "NA" and stream.trial == 1:
        raise ArithmeticError("this cell is broken")
    x = stream("x").standard_normal(scheme.levels)
    return {
        "x": x,
        "short": x.astype(np.float32)[:1],
        "codes": np.arange(3, dtype=np.int8),
        "empty": np.zeros(0),
        "flags": x > 0,
        "sum": float(x.sum()),
        "zero": -0.0,
        "limit": -math.inf,
        "missing": math.nan,
        "count": 7,
        "large": bool(x[0] > 0),
        "word": ["007", "Zürich, “é”\n"][stream.trial],
    }


def rows(stream, n):
    """Several rows a cell, whose outputs differ."""
    return [{"step": 0, "first": 0.1}, {"step": n, "last": "end"}]


SWEEPS = {
    "strange": (
        strange,
        {"label": ["NA", "007", "", "nan"], "rate": [1, math.inf], "scheme": {"1": Scheme(1), "2": Scheme(2)}},
    ),
    "rows": (rows, {"n": [1, 2]}),
}


def run(name, store=None, **options):
    """One of the sweeps; cells that fail are meant to."""
    trial, grid = SWEEPS[name]
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        return sweep(trial, grid, trials=2, seed=3, store=store, progress=False, **options)


def write(folder):
    """Write all of them, whose tracebacks name files from the project's root on."""
    for name in SWEEPS:
        result = run(name, Path(folder) / f"{name}-store")
        for suffix in ("csv", "npz", "json"):
            result.save(Path(folder) / f"{name}.{suffix}")
    for path in Path(folder).glob("*.meta.json"):
        text = path.read_text(encoding="utf8")
        for root in (Path(__file__).parents[2], Path(dqlab.__file__).parents[1]):
            text = text.replace(f"{root}/", "")
        path.write_text(text, encoding="utf8")

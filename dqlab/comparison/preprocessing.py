"""Load and prepare the rows that the table ``[problem]`` of an experiment file describes.

Whatever the order of the keys, the steps run in this order: drop, positive, binarise, rows, holdout, normalise,
standardise, scale_rows, intercept, sparse. Every scale is computed from the training rows alone. With
``missing = "fill"``, the features are built after the holdout, and only for the rows that were taken.
"""

from __future__ import annotations

import functools
import inspect
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from .. import data
from .._support import _checks
from ..data import Dataset, labels
from ..data.formats import Options
from ..data.survey.filling import LabelledRows
from ..data.survey.roles import Roles, find_column, read_file
from ..data.survey.sources import open_source
from ..streams import stream
from ..tables.errors import spell_key, spell_options
from . import scaling
from .keys import Unclear, plain, table, told
from .sites import request_sites, take_sites

PLACE = ("problem",)
READING = tuple(name for name in inspect.signature(data.read).parameters if name not in ("path", "require_positive"))
FILLING = ("header", "frame", "categorical", "drop_last", "gaps")  # keys that need missing = "fill"
SWITCHES = ("binarise", "normalise", "standardise", "scale_rows", "sparse")
KEYS = (*SWITCHES, "rows", "holdout", "intercept", "positive", "drop")
INTERCEPT = 0.3  # beside rows of length 1, a column of ones would dominate the smoothness constant


class Rows(NamedTuple):
    """The training rows, and the held-out rows if there are any."""

    train: Dataset
    test: Dataset | None


def split_keys(entry: Mapping[str, object]) -> tuple[dict[str, Any], dict[str, Any]]:
    """The keys that describe the rows, in their standard spelling, and the remaining keys of the problem."""
    entry = table(entry, PLACE)
    known = ("data", "file", *KEYS, *(READING + FILLING if "file" in entry else ()))
    spellings = {plain(name): name for name in known}
    keys: dict[str, object] = {}
    remaining = {}
    for key, value in entry.items():
        name = spellings.get(plain(key).replace("ize", "ise"))
        if name is None:
            remaining[key] = value
        elif name == "categorical":
            if not isinstance(value, (list, tuple)) or not all(type(j) is int and j >= 0 for j in value):
                raise Unclear((*PLACE, key), f"expected a list of the columns' numbers, such as [0, 2], got {value!r}")
            keys[name] = tuple(value)
        elif name == "gaps":
            if not isinstance(value, (list, tuple)) or not all(map(_is_code, value)):
                raise Unclear(
                    (*PLACE, key), f'expected pairs of a column and a number, as in [["age", -999]], got {value!r}'
                )
            keys[name] = value
        elif name not in (*SWITCHES, *FILLING, "trust_rows") or (
            name == "drop_last" and type(value) is int and value >= 0
        ):
            keys[name] = value
        elif isinstance(value, bool):
            keys[name] = value or keys.get(name, False)
        else:
            raise Unclear((*PLACE, key), f"expected true or false, got {value!r}")
    return keys, remaining


def _is_code(pair: object) -> bool:
    return isinstance(pair, (list, tuple)) and len(pair) == 2 and type(pair[1]) in (int, float)


def load_rows(entry: Mapping[str, object], folder: Path | str = ".", seed: int = 0) -> Rows:
    """The prepared rows of a problem with ``data`` or ``file``; `seed` selects the ``rows`` and the ``holdout``."""
    return load_rows_and_sites(entry, folder, seed, None)[0]


def load_rows_and_sites(
    entry: Mapping[str, object], folder: Path | str, seed: int, column: str | None
) -> tuple[Rows, np.ndarray | None]:
    """The prepared rows without a `column` of sites, and the site of every training row."""
    keys, _ = split_keys(entry)
    with request_sites(keys, column) as reading:
        labelled = open_labelled(reading, folder) if keys.get("missing") == "fill" else None
        if labelled is None:
            found = _load_source(reading, folder)
            _check_positive(found, keys.get("positive"))
        else:  # until the rows are chosen, their numbers stand for their features
            found = Dataset(Path(keys["file"]).name, np.arange(len(labelled.y)), labelled.y, "", "", "")
    if keys.get("binarise"):
        found = told(lambda: binarise(found), (*PLACE, "binarise"))
    if "rows" in keys:
        found = told(lambda: _sample_rows(found, keys["rows"], seed), PLACE, keys)
    train: scaling.Selection = scaling.ALL
    if "holdout" in keys:
        is_test = told(lambda: _mark_test_rows(found, keys["holdout"], seed), PLACE, keys)
        train = np.flatnonzero(~is_test)
    if labelled is not None:
        found = told(lambda: labelled.build(found.X, train), (*PLACE, "file"))._replace(y=found.y)
    sites = None
    if column is not None:
        found, sites = told(lambda: take_sites(found, column), PLACE, {"workers": column})
        sites = sites[train]
    for name, step in scaling.STEPS.items():
        if keys.get(name):
            found = step(found, train)
    intercept = keys.get("intercept", False)
    if intercept is True:
        intercept = INTERCEPT
    if intercept is not False:
        constant = told(lambda: _checks.positive(intercept, "intercept"), PLACE, keys)
        found = scaling.append_constant(found, constant)
    if keys.get("sparse"):
        found = scaling.store_sparse(found)
    if "holdout" not in keys:
        return Rows(found, None), sites
    return Rows(_select_rows(found, train), _select_rows(found, np.flatnonzero(is_test))), sites


def _locate_file(keys: Mapping[str, Any], folder: Path | str) -> Path:
    if "data" in keys:
        raise Unclear((*PLACE, "file"), "expected a data set or a file, got both")
    return Path(folder, Path(str(keys["file"])).expanduser())


def open_labelled(keys: Mapping[str, Any], folder: Path | str) -> LabelledRows:
    path = _locate_file(keys, folder).absolute()
    options = Options(**{name: keys[name] for name in Options._fields if name in keys})
    given = {name: keys[name] for name in Roles._fields if name in keys}
    for name in given.keys() & {"drop", "indicators", "numeric", "positive"}:
        given[name] = given[name] if isinstance(given[name], (list, tuple)) else [given[name]]
    roles = Roles(**given)
    load = functools.partial(open_source, path, options, *roles.positive[:1])
    read = functools.partial(read_file, path, options, roles, load, lambda source: LabelledRows(source, roles))
    labelled: LabelledRows = told(spell_options(spell_key)(read), (*PLACE, "file"))
    return labelled


def _load_source(keys: Mapping[str, Any], folder: Path | str) -> Dataset:
    if "file" in keys:
        path = _locate_file(keys, folder)
        for name in filter(keys.get, FILLING):
            raise Unclear((*PLACE, name), 'needs missing = "fill"')
        how = {name: keys[name] for name in READING if name in keys}
        read = spell_options(spell_key)(data.read)
        found: Dataset = told(lambda: read(path, require_positive=False, **how), (*PLACE, "file"))
        if found.y is None:
            raise Unclear((*PLACE, "file"), "no column to explain; say which it is, such as target = 'price'")
        return found
    found = told(lambda: data.load(keys.get("data")), (*PLACE, "data"))
    if "drop" in keys:
        found = told(lambda: _drop_columns(found, keys["drop"]), PLACE, keys)
    if "positive" in keys:
        if found.y is None:
            raise Unclear((*PLACE, "positive"), f"{found.name} has no targets")
        y, _ = told(lambda: labels.of_numbers(found.y, keys["positive"]), PLACE, keys)
        found = found._replace(y=y)
    return found


def _check_positive(found: Dataset, positive: object) -> None:
    """A test file may lack the class `positive`, but the rows of a problem may not."""
    if positive is not None and not np.any(found.y == 1):
        raise Unclear((*PLACE, "positive"), f"no row of {found.name} has the label {positive!r}; give one that occurs")


def _drop_columns(found: Dataset, drop: str | int | list[str | int]) -> Dataset:
    width = found.X.shape[1]
    names = drop if isinstance(drop, (list, tuple)) else [drop]
    dropped = {find_column(name, "drop", found.features, width, found.name) for name in names}
    columns = [j for j in range(width) if j not in dropped]
    if not columns:
        raise _checks.refuse("drop", f"leaves no column of {found.name}")
    features = found.features and tuple(found.features[j] for j in columns)
    return found._replace(X=found.X[:, columns], features=features)


def binarise(found: Dataset) -> Dataset:
    """The data with labels -1 and +1: +1 for the greater of two classes, or else for targets above their median."""
    if found.y is None:
        raise ValueError(f"{found.name} has no targets")
    values = np.unique(found.y)
    labels = np.where(found.y > (values[0] if values.size == 2 else np.median(found.y)), 1.0, -1.0)
    if labels.max() < 0:
        raise ValueError(f"no target of {found.name} is above the median, so there would be only one class")
    return found._replace(y=labels)


def _select_rows(found: Dataset, rows: scaling.Selection) -> Dataset:
    return found._replace(X=found.X[rows], y=None if found.y is None else found.y[rows])


def _sample_rows(found: Dataset, limit: int, seed: int) -> Dataset:
    count = found.X.shape[0]
    limit = _checks.integer(limit, "rows", 1)
    if limit >= count:
        return found
    return _select_rows(found, np.sort(stream(seed, "rows").choice(count, limit, replace=False)))


def _mark_test_rows(found: Dataset, fraction: float, seed: int) -> np.ndarray:
    """A random fraction of the rows. Of two classes, each gives that fraction and keeps at least one training row."""
    if not isinstance(fraction, (float, np.floating)) or not 0 < fraction < 1:
        raise _checks.refuse("holdout", f"expected a fraction between 0 and 1, such as 0.25, got {fraction!r}")
    count = found.X.shape[0]
    order = stream(seed, "holdout").permutation(count)
    strata = [order]
    classes = np.unique(found.y)
    if classes.size == 2:
        strata = [order[found.y[order] == label] for label in classes]
    is_test = np.zeros(count, bool)
    for rows in strata:
        size = min(round(fraction * rows.size), rows.size - 1)
        is_test[rows[:size]] = True
    if not is_test.any():
        raise _checks.refuse(
            "holdout", f"{fraction:g} of {count} rows gives no test row; use more rows or a larger fraction"
        )
    return is_test

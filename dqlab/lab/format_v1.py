"""Read files that the first release saved (format 1), as exactly as they allow.

They lack the types of their columns. Parameters can still be restored, since the metadata list them; but an output that was text and looks like
numbers throughout is read as numbers.
"""

from __future__ import annotations

import json
import math
import re
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np

from .formats import read_raw

if TYPE_CHECKING:
    from pandas import DataFrame

_NUMBER = re.compile(r"-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?")  # as Python prints numbers, which excludes 007
_SPECIAL = {"nan": math.nan, "inf": math.inf, "-inf": -math.inf}
_STRICT = {"NaN": math.nan, "Infinity": math.inf, "-Infinity": -math.inf}


def restore(path: Path, meta: dict[str, Any]) -> DataFrame:
    """The frame in `path`, from the file and its metadata."""
    import pandas as pd

    columns = {}
    for name, values in read_raw(path).items():
        labels = [cell[name] for cell in meta.get("cells", ()) if name in cell]
        columns[name] = _parameter(values, labels) if labels else _output(values)
    return pd.DataFrame(columns)


def _parameter(values: list[Any], labels: list[Any]) -> list[Any]:
    """Each value replaced by the label of the grid that is written in this way."""
    labels = [_STRICT.get(label, label) if isinstance(label, str) else label for label in labels]
    found: dict[str, Any] = {}
    for label in labels:
        for written in _ways_to_write(label):
            found.setdefault(written, label)
    return [found.get(str(value), _SPECIAL.get(str(value), value)) for value in values]


def _ways_to_write(label: Any) -> set[str]:
    """How a label may look in one of the formats, including as a float, which it becomes among floats."""
    if label is None:
        return {"None", "nan", ""}
    if isinstance(label, str) or isinstance(label, bool) or abs(label) > 1e300 and math.isfinite(label):
        return {str(label)}
    return {str(label), str(float(label))} | {name for name, value in _STRICT.items() if str(value) == str(label)}


def _output(values: list[Any]) -> list[Any]:
    """Numbers, truth values or arrays if all values can be read as such, else text."""
    parsed = [_parsed(value) for value in values]
    present = [value for value in parsed if not (isinstance(value, float) and math.isnan(value))]
    for kinds in (bool, (int, float), np.ndarray):
        if all(isinstance(value, kinds) and (kinds is bool or not isinstance(value, bool)) for value in present):
            return parsed
    return [math.nan if value in ("nan", "NaN", "") else value for value in values]


def _parsed(value: Any) -> Any:
    if isinstance(value, list):
        return _array(value)
    if not isinstance(value, str):
        return value
    if value in _SPECIAL or value in _STRICT:
        return {**_SPECIAL, **_STRICT}[value]
    if value in ("True", "False"):
        return value == "True"
    if _NUMBER.fullmatch(value):
        return float(value) if set(value) & set(".eE") else int(value)
    if value[:1] == "[" and value[-1:] == "]":
        try:
            return _array(json.loads(value))
        except (ValueError, TypeError):
            return value
    return value


def _array(items: list[Any]) -> np.ndarray:
    return np.array([_STRICT.get(item, item) if isinstance(item, str) else item for item in items])

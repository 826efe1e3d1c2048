"""Save a frame of results to a file, and restore exactly the same frame.

Other programs need only the file: plain columns, as ``Sweep.save`` describes. What it cannot express, such as whether 007 was a number, is
written to the metadata beside it, under "file".
"""

from __future__ import annotations

import io
import json
import math
import zipfile
from collections.abc import Iterable
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np

if TYPE_CHECKING:
    from pandas import DataFrame, Series

FORMAT = 2  # format 1, without "file", is what the first release wrote: see format_v1.py


def describe(frame: DataFrame) -> dict[str, Any]:
    """What :func:`restore` needs beside the file: each column's type, and the kinds of its values.

    Examples
    --------
    >>> import pandas as pd
    >>> describe(pd.DataFrame({"n": [1, 2], "label": ["007", "x"]}))["columns"][1]["kinds"]
    'str'
    """
    columns = []
    for name, column in frame.items():
        kinds = [_kind(value) for value in column.tolist()]
        columns.append({"name": name, "dtype": str(column.dtype), "kinds": kinds[0] if len(set(kinds)) == 1 else kinds})
    return {"format": FORMAT, "rows": len(frame), "columns": columns}


def write(frame: DataFrame, suffix: str) -> bytes:
    """The file's content; `suffix` is one of .csv, .npz and .json."""
    return {".csv": _to_csv, ".npz": _to_npz, ".json": _to_json}[suffix](frame)


def restore(path: Path, about: dict[str, Any]) -> DataFrame:
    """The frame that was written to `path`, from the file and the result of :func:`describe`."""
    import pandas as pd

    names = [column["name"] for column in about["columns"]]
    raw = read_raw(path, names)
    rows = {len(values) for values in raw.values()} or {about["rows"]}
    if rows != {about["rows"]}:
        raise ValueError(
            f"path: {path} has {max(rows)} rows, and {path.name}.meta.json tells of {about['rows']}: one of them was changed. "
            "Read the file itself with pandas"
        )
    columns = {c["name"]: _column(raw[c["name"]], c["kinds"], c["dtype"], path.suffix) for c in about["columns"]}
    return pd.DataFrame(columns, columns=pd.Index(names, dtype=None if names else object), index=range(about["rows"]))


def read_raw(path: Path, names: list[str] | None = None) -> dict[str, list[Any]]:
    """The raw columns of a saved file: texts from .csv, JSON values from .json, elements of arrays from .npz."""
    if path.suffix == ".csv":
        import pandas as pd

        table = pd.read_csv(path, dtype=str, na_filter=False, skip_blank_lines=False)
        return dict(zip(names or table.columns, (column.tolist() for _, column in table.items()), strict=True))
    if path.suffix == ".json":
        rows = json.loads(path.read_text(encoding="utf-8"))
        return {name: [row[name] for row in rows] for name in names or dict.fromkeys(n for row in rows for n in row)}
    with np.load(path, allow_pickle=False) as arrays:
        held = {name: arrays[name] for name in arrays.files}
    offsets = {name for name in held if name.endswith(".offsets") and name.removesuffix(".offsets") in held}
    names = [name for name in held if name not in offsets] if names is None else names
    return {
        name: np.split(held[name], held[f"{name}.offsets"][1:-1])
        if f"{name}.offsets" in offsets - set(names)
        else held[name].tolist()
        for name in names
    }


def strict(value: Any) -> Any:
    """`value` for JSON, with NaN and infinities as strings, since few programs read them as numbers."""
    if isinstance(value, dict):
        return {key: strict(v) for key, v in value.items()}
    if isinstance(value, (list, tuple, np.ndarray)):
        return [strict(v) for v in value]
    value = value.item() if isinstance(value, np.generic) else value
    if isinstance(value, float) and not math.isfinite(value):
        return "NaN" if math.isnan(value) else "Infinity" if value > 0 else "-Infinity"
    return value


def _kind(value: Any) -> str:
    if isinstance(value, np.ndarray):
        return f"array {value.dtype.name}"
    if isinstance(value, str):
        return "str" if _is_tame(value) else "escaped"
    value = value.item() if isinstance(value, np.generic) else value
    return "none" if value is None else type(value).__name__


def _is_tame(text: str) -> bool:
    """Whether every format preserves a string: NumPy cuts zero characters off its end, and CSV reads a lone \\r as a new line."""
    return not any(character in "\0\r" or "\ud800" <= character <= "\udfff" for character in text)


def _column(values: list[Any], kinds: str | list[str], dtype: str, suffix: str) -> Series:
    import pandas as pd

    kinds = [kinds] * len(values) if isinstance(kinds, str) else kinds
    found = [_value(value, kind, suffix) for value, kind in zip(values, kinds, strict=True)]
    if dtype == "object":
        return pd.Series(found, dtype=object)
    if dtype.startswith(("bool", "int", "uint", "float")):
        return pd.Series(np.array(found, dtype))
    return pd.Series(found, dtype=object).infer_objects()  # strings, whose type differs between versions of pandas


def _value(value: Any, kind: str, suffix: str) -> Any:
    if kind == "none":
        return None
    if kind.startswith("array "):
        items = json.loads(value) if isinstance(value, str) else value
        dtype = np.dtype(kind.removeprefix("array "))
        return np.array([float(item) for item in items] if dtype.kind == "f" else items, dtype)
    if kind == "escaped":
        return value if suffix == ".json" else json.loads(value)
    if kind == "bool":
        return value in (True, "True")
    if kind == "float":
        return (
            math.nan if isinstance(value, np.ndarray) or value == "" else float(value)
        )  # .npz has nothing for NaN there
    return int(value) if kind == "int" else str(value)


def _to_json(frame: DataFrame) -> bytes:
    rows = [dict(zip(frame.columns, row, strict=True)) for row in frame.itertuples(index=False, name=None)]
    return ("[\n" + ",\n".join(json.dumps(strict(row), allow_nan=False) for row in rows) + "\n]\n").encode()


def _as_text(value: Any) -> Any:
    """Encode arrays as JSON lists, and strings that a format would damage as JSON strings."""
    if isinstance(value, np.ndarray):
        return json.dumps(strict(value))
    return json.dumps(value) if isinstance(value, str) and not _is_tame(value) else value


def _to_csv(frame: DataFrame) -> bytes:
    return frame.map(_as_text).to_csv(index=False, na_rep="nan", lineterminator="\n").encode()


def _to_npz(frame: DataFrame) -> bytes:
    columns: dict[str, np.ndarray] = {}
    for name, column in frame.items():
        values = column.tolist()
        if column.dtype.kind in "biuf":
            columns[name] = column.to_numpy()
        elif f"{name}.offsets" not in frame.columns and (parts := _parts(values)):
            columns[name] = np.concatenate(parts)
            columns[f"{name}.offsets"] = np.cumsum([0, *(part.size for part in parts)])
        else:
            missing = [
                value is None or value != value if not isinstance(value, np.ndarray) else False for value in values
            ]
            columns[name] = np.array(
                ["" if gone else str(_as_text(v)) for v, gone in zip(values, missing, strict=True)], str
            )
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as archive:  # numpy.savez cannot name an array "file"
        for name, array in columns.items():
            with archive.open(f"{name}.npy", "w", force_zip64=True) as file:
                np.lib.format.write_array(file, array, allow_pickle=False)
    return buffer.getvalue()


def _parts(values: Iterable[Any]) -> list[np.ndarray]:
    """The arrays of a column, empty where one is missing; no arrays at all if joining them would lose information."""
    arrays = [value for value in values if isinstance(value, np.ndarray)]
    others = [value for value in values if not isinstance(value, np.ndarray)]
    if not arrays or any(value is not None and value == value for value in others):
        return []
    common = np.result_type(*arrays)
    if any(not np.array_equal(a.astype(common).astype(a.dtype), a, equal_nan=a.dtype.kind == "f") for a in arrays):
        return []
    return [value if isinstance(value, np.ndarray) else np.empty(0, common) for value in values]

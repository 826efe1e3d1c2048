"""An array or a data frame as numbers, or an error that names the wrong columns."""

from collections.abc import Sequence
from typing import Any

import numpy as np

from .._support import _checks


def matrix(A: Any, name: str = "A") -> np.ndarray:
    """A as a float64 matrix.

    Raises
    ------
    TypeError, ValueError
        With the columns that hold text, or gaps.

    Examples
    --------
    >>> import pandas as pd
    >>> from dqlab.tables import frames
    >>> frames.matrix(pd.DataFrame({"age": [59, 48], "ill": [True, False]})).tolist()
    [[59.0, 1.0], [48.0, 0.0]]
    """
    try:
        return _checks.matrix(A, name)
    except (TypeError, ValueError) as error:
        if reason := _wrong_columns(A):
            raise type(error)(f"{name}: {reason}") from None
        raise


def _wrong_columns(A: Any) -> str:
    """What is wrong with columns of A, or "" where it is something else."""
    if len(getattr(A, "shape", ())) != 2 or hasattr(A, "toarray") or isinstance(A, np.ma.MaskedArray):
        return ""
    import pandas as pd

    table = A if isinstance(A, pd.DataFrame) else pd.DataFrame(np.asarray(A))
    text, gaps = [], []
    for j in range(table.shape[1]):
        column = table.iloc[:, j]
        try:
            numbers = _checks.vector(column.dropna(), "A", finite=False)
        except TypeError:
            text.append(j)
            continue
        if column.hasnans or not np.isfinite(numbers).all():
            gaps.append(j)
    for j in text:
        if stray := _find_stray_text(table.iloc[:, j]):
            return f"expected numbers in {shown(A, [j])}, got {stray}"
    if text:
        one = len(text) == 1
        return (
            f"expected numbers, got text or dates in {shown(A, text)}; leave {'it' if one else 'them'} out, or make columns of "
            "numbers, for example with pandas.get_dummies"
        )
    if gaps:
        row = int(np.argmin(np.isfinite(table.iloc[:, gaps[0]].to_numpy(float, na_value=np.nan))))
        return (
            f"expected finite numbers, got NaN or infinity in {shown(A, gaps)}, first in row {row}; "
            "leave those rows or columns out"
        )
    return ""


def _find_stray_text(column: Any) -> str:
    """The cause and the remedy if a column of text holds mostly numbers; otherwise ""."""
    import pandas as pd

    cells = column.astype(object).reset_index(drop=True).dropna()
    is_stray = pd.to_numeric(cells.astype(str), errors="coerce").isna()
    if 2 * is_stray.sum() >= cells.size:
        return ""
    if not is_stray.any():
        return "numbers that are stored as text; convert them with pandas.to_numeric"
    row = is_stray.idxmax()
    return (
        f"{repr(cells[row])[:60]} in row {row}; correct or drop such cells, and convert the rest with pandas.to_numeric"
    )


def read_names(A: object) -> list[Any]:
    """The labels of a table's columns. PyArrow keeps them apart, since its `columns` are the data."""
    names = getattr(A, "column_names" if hasattr(type(A), "column_names") else "columns", ())
    return list(names) if hasattr(names, "__iter__") else []


def shown(A: Any, columns: Sequence[int]) -> str:
    """Columns of A by their names, or by their numbers where it has none.

    Examples
    --------
    >>> import numpy as np
    >>> from dqlab.tables import frames
    >>> frames.shown(np.eye(3), [0, 2])
    'columns 0, 2'
    """
    names = read_names(A) or range(A.shape[1])
    listed = ", ".join(repr(names[j])[:60] for j in columns[:10]) + (" and more" if len(columns) > 10 else "")
    return f"column{'s' * (len(columns) > 1)} {listed}"


def vector(y: Any, size: int) -> np.ndarray:
    """y as a float64 vector of this size; a column of shape (size, 1) is one, too.

    Examples
    --------
    >>> from dqlab.tables import frames
    >>> frames.vector([[1], [2]], 2)
    array([1., 2.])
    """
    shape = np.shape(y)
    if len(shape) == 2 and shape[1] == 1 and not hasattr(y, "toarray"):
        y = y.iloc[:, 0] if hasattr(y, "iloc") else np.ma.ravel(y) if isinstance(y, np.ma.MaskedArray) else np.ravel(y)
    if hasattr(y, "isna") and np.ndim(y) == 1 and y.isna().any():
        raise ValueError(f"y: expected a value in every row, got a missing one (NaN) in row {np.argmax(y.isna())}")
    return _checks.vector(y, "y", size).astype(np.float64, copy=False)


def dependent(A: np.ndarray, rank: int) -> list[int]:
    """Columns whose removal leaves the others independent, as many as A lacks in rank.

    Examples
    --------
    >>> import numpy as np
    >>> from dqlab.tables import frames
    >>> frames.dependent(np.array([[1.0, 5.0, 2.0], [2.0, 1.0, 4.0], [3.0, 0.0, 6.0]]), rank=2)
    [0]
    """
    from scipy.linalg import qr

    return sorted(qr(A, mode="r", pivoting=True)[1][rank:].tolist())

"""Show an expected and a found value, as a visible test reports them."""

import reprlib

import numpy as np
from numpy.typing import ArrayLike

ENTRIES = 12  # of a longer array only the ends are shown


def describe_mismatch(got: object, expected: ArrayLike, name: str, rtol: float, atol: float) -> str:
    """Describe how the result of the call `name` differs from what was expected.

    >>> print(describe_mismatch([1, 2.5], [1, 2], "halve([2, 4])", 0, 0))
    halve([2, 4])
      expected: [1, 2]
      found:    [1, 2.5]
      first difference at [1]: expected 2, found 2.5
    """
    lines = [name, f"  expected: {_format(expected)}", f"  found:    {_format(got)}"]
    found = _convert(got)
    wanted = _convert(expected)
    if got is None:
        lines.append("  Is a return missing?")
    elif found is None or wanted is None:
        lines.append("  The result must be a number or an array of numbers.")
    elif found.shape != wanted.shape:
        lines.append(f"  The shape must be {wanted.shape}, not {found.shape}.")
    elif found.ndim:
        agrees = np.isclose(found, wanted, rtol, atol)
        index = np.unravel_index(np.argmin(agrees), found.shape)
        lines.append(
            f"  first difference at {list(map(int, index))}: expected {wanted[index]:.15g}, found {found[index]:.15g}"
        )
    return "\n".join(lines)


def _convert(value: object) -> np.ndarray | None:
    if value is None:  # NumPy would make it NaN
        return None
    try:
        return np.asarray(value, dtype=float)
    except (TypeError, ValueError):
        return None


def _format(value: object) -> str:
    array = _convert(value)
    if array is None:
        return reprlib.repr(value)
    if array.ndim == 0:
        return f"{array:.15g}"
    return np.array2string(
        array, separator=", ", prefix="  expected: ", threshold=ENTRIES, formatter={"float": "{:.6g}".format}
    )

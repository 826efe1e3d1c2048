"""Losses over rows of data, dense or sparse: f(x) = mean_r loss(<a_r, x>, y_r). A problem gives its loss of one row, and the slope of that."""

from typing import NamedTuple

import numpy as np

from .._jit._generic import generic, jit
from .._support import _checks
from ..tables import frames

FILLED = 0.25  # the fraction of nonzero entries from which dense products are faster than sparse ones
MOST_CLASSES = 20  # more values of y are probably measurements


class DenseRows(NamedTuple):
    """A matrix, row by row."""

    A: np.ndarray

    @property
    def shape(self):
        """(rows, columns)."""
        return self.A.shape

    def matrix(self):
        """The same as an array that knows products."""
        return self.A


class SparseRows(NamedTuple):
    """A sparse matrix, row by row (CSR)."""

    data: np.ndarray
    indices: np.ndarray
    indptr: np.ndarray
    columns: int

    @property
    def shape(self):
        """(rows, columns)."""
        return self.indptr.size - 1, self.columns

    def matrix(self):
        """The same as an array that knows products."""
        import scipy.sparse as sp

        return sp.csr_array((self.data, self.indices, self.indptr), shape=self.shape)


def csr(A, name="A"):
    """A dense or scipy.sparse matrix of finite numbers, row by row (CSR, float64), in arrays of its own."""
    import scipy.sparse as sp

    if hasattr(A, "tocsr") and (A.ndim != 2 or 0 in A.shape):
        raise ValueError(f"{name}: expected a matrix with rows and columns, got shape {A.shape}")
    A = sp.csr_array(A, copy=True) if hasattr(A, "tocsr") else sp.csr_array(frames.matrix(A))
    A.data = _checks.vector(A.data, name, finite=False).astype(np.float64, copy=False)
    if not np.isfinite(A.data).all():
        columns = np.unique(A.indices[~np.isfinite(A.data)]).tolist()
        raise ValueError(f"{name}: expected finite numbers, got NaN or infinity in {frames.shown(A, columns)}")
    A.sum_duplicates()
    return A


def choose_format(A):
    """A checked matrix as an array if enough of its entries are nonzero, and otherwise as CSR."""
    import scipy.sparse as sp

    if isinstance(A, np.ndarray):
        return A if np.count_nonzero(A) >= FILLED * A.size else sp.csr_array(A)
    return A.toarray() if A.count_nonzero() >= FILLED * A.shape[0] * A.shape[1] else A


def read_matrix(A):
    """A dense or scipy.sparse matrix of finite numbers, in the format that suits it. It may share A's memory."""
    return choose_format(csr(A) if hasattr(A, "tocsr") else frames.matrix(A))


def list_entries(A):
    """The CSR arrays data, indices and indptr of a matrix. Those of an array list every entry, also the zeros."""
    if not isinstance(A, np.ndarray):
        return A.data, A.indices, A.indptr
    m, n = A.shape
    index = np.int32 if A.size < 2**31 else np.int64
    return A.flatten(), np.tile(np.arange(n, dtype=index), m), n * np.arange(m + 1, dtype=index)


def store_corner(A):
    """A CSR matrix whose last entry is stored, also if it is 0, so that its last index gives the number of columns."""
    import scipy.sparse as sp

    entries = A.tocoo()
    places = np.append(entries.row, A.shape[0] - 1), np.append(entries.col, A.shape[1] - 1)
    return sp.csr_array((np.append(entries.data, 0.0), places), shape=A.shape)


def rows_of(X, order):
    """The rows of a dense or scipy.sparse matrix that `order` names, in that order."""
    if not hasattr(X, "tocsr"):
        return DenseRows(np.ascontiguousarray(_checks.matrix(X, "X")[order]))
    X = csr(X, "X")[order]
    return SparseRows(X.data, X.indices, X.indptr, X.shape[1])


def checked_labels(y, size):
    """Labels of shape (size,) or (size, 1) as the floats -1 and +1; 0 and False stand for -1."""
    try:
        y = frames.vector(y, size)
    except TypeError as error:
        raise TypeError(f"{error}{suggest_labels(y)}") from None
    if np.isin(y, (0.0, 1.0)).all():
        return 2 * y - 1
    if not np.isin(y, (-1.0, 1.0)).all():
        raise ValueError(
            f"y: expected labels -1 and +1, or 0 and 1, got {np.unique(y)[:5].tolist()}{suggest_labels(y)}"
        )
    return y.copy()


def suggest_labels(y: object) -> str:
    """The end of an error about labels. It names one that occurs, since any other would put all rows in one class."""
    try:
        classes = np.unique(np.asarray(y, object)).tolist()
    except TypeError:  # texts among numbers or missing values, which the remedy would turn into -1
        return ""
    if not 2 <= len(classes) <= MOST_CLASSES:
        return ""
    label = np.asarray(classes[-1]).item()  # a NumPy scalar would print with its type
    remedy = f"; to make {label!r} the class +1, write y = numpy.isin(y, {label!r})"
    return remedy if len(classes) == 2 else f"{remedy}; dq.problems.softmax_regression fits all {len(classes)} classes"


@generic
def row_times(rows, r, x):
    """<a_r, x>."""
    return row_times.kernel(rows)(rows, r, x)


@generic
def add_row(rows, r, share, out):
    """`share` times a_r, added to `out`."""
    add_row.kernel(rows)(rows, r, share, out)


@row_times.register(DenseRows)
@jit(fastmath={"reassoc", "contract"})
def _dense_times(rows, r, x):
    row, total = rows.A[r], 0.0
    for c in range(x.size):
        total += row[c] * x[c]
    return total


@add_row.register(DenseRows)
def _add_dense(rows, r, share, out):
    row = rows.A[r]
    for c in range(out.size):
        out[c] += share * row[c]


@row_times.register(SparseRows)
def _sparse_times(rows, r, x):
    total = 0.0
    for k in range(rows.indptr[r], rows.indptr[r + 1]):
        total += rows.data[k] * x[rows.indices[k]]
    return total


@add_row.register(SparseRows)
def _add_sparse(rows, r, share, out):
    for k in range(rows.indptr[r], rows.indptr[r + 1]):
        out[rows.indices[k]] += share * rows.data[k]


@generic
def loss(problem, t, y):
    """The loss of a row with target y, where t = <a, x>."""
    return loss.kernel(problem)(problem, t, y)


@generic
def slope(problem, t, y):
    """The derivative of the loss in t."""
    return slope.kernel(problem)(problem, t, y)


@jit
def mean_loss(problem, rows, first, last, x):
    """The mean loss of the rows first, ..., last - 1."""
    total = 0.0
    for r in range(first, last):
        total += loss(problem, row_times(rows, r, x), problem.y[r])
    return total / (last - first)


@jit
def add_mean_slope(problem, rows, first, last, x, out):
    """The gradient of `mean_loss`, added to `out`."""
    for r in range(first, last):
        add_row(rows, r, slope(problem, row_times(rows, r, x), problem.y[r]) / (last - first), out)


@jit
def sparse_rows(problem, columns):
    """The rows of a problem that holds them as CSR, in three fields."""
    return SparseRows(problem.data, problem.indices, problem.indptr, columns)

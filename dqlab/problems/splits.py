"""Split the rows of a data set over workers: in order, at random or by label."""

from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from .._support import _checks
from .._support._guesses.calls import explain_errors
from ..streams import stream
from ._parts.dealt_rows import DEALS, dealing_order
from ._parts.limits import check_entries

CONCENTRATION = 0.5


@explain_errors
def split_rows(
    y: int | ArrayLike,
    workers: int,
    rng: np.random.Generator | None = None,
    *,
    deal: str | None = None,
    sizes: ArrayLike | None = None,
    concentration: float | None = None,
) -> list[np.ndarray]:
    """Split the rows of a data set over workers, and return every worker's row indices.

    Every worker gets at least one row. Every row goes to exactly one worker, except with ``deal="iid"``.

    Parameters
    ----------
    y : array, shape (rows,), or int
        The labels, numbers or strings. The number of rows is enough unless the split is by label.
    workers : int
        K, at most the number of rows.
    rng : numpy.random.Generator, optional
        Required for the random splits: "shuffled", "dirichlet" and "iid".
    deal : {"storage", "shuffled", "label", "dirichlet", "iid"}, optional
        - "storage": consecutive rows; the default without `rng`.
        - "shuffled": a uniformly random partition; the default with `rng`.
        - "label": consecutive rows after sorting by label.
        - "dirichlet": each class is divided among the workers in proportions drawn from a symmetric Dirichlet
          distribution, so the workers' sizes differ too. A worker that would be empty takes a row from the largest.
          With `sizes`, each worker draws its class proportions instead, and follows them while rows of those classes
          remain. The default if `concentration` is given.
        - "iid": rows drawn uniformly with replacement.
    sizes : array, shape (workers,), optional
        Row counts that sum to the number of rows, or fractions that sum to 1. By default the counts differ by at most
        one, the larger ones first.
    concentration : float, optional
        The parameter of the Dirichlet distribution, 0.5 by default. The smaller it is, the more the workers differ.

    Returns
    -------
    list of K arrays of int

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> dq.problems.split_rows(7, workers=3)
    [array([0, 1, 2]), array([3, 4]), array([5, 6])]
    >>> dq.problems.split_rows(["b", "a", "b", "a"], workers=2, deal="label", sizes=[0.75, 0.25])
    [array([1, 3, 0]), array([2])]
    >>> y = np.arange(1000) % 10
    >>> parts = dq.problems.split_rows(y, 20, dq.stream(0, "split"), deal="dirichlet", concentration=0.1)
    >>> sum(len(rows) for rows in parts), all(len(set(y[rows])) < 10 for rows in parts)
    (1000, True)
    """
    order, starts = order_rows(y, workers, rng, deal, sizes, concentration, "workers")
    return np.split(order, starts[1:-1])


def assign_rows(y: np.ndarray, workers: Any, **split: Any) -> tuple[np.ndarray, np.ndarray]:
    """`order` and `starts` for a number of workers, with the options of `split_rows`, or for a label per row."""
    if np.ndim(workers) == 0 and not isinstance(workers, str):
        deal = _choose_deal(split.get("deal"), split.get("concentration"))
        rng = split.get("rng")
        if rng is None and deal in ("shuffled", "dirichlet", "iid"):
            rng = stream(0, "deal")
        return order_rows(y, workers, rng, deal, split.get("sizes"), split.get("concentration"), "workers")
    for option, given in split.items():
        if given is not None:
            raise TypeError(f"{option}: the labels in workers split the rows already; leave it out")
    return group_rows(workers, y.size, "workers")


def group_rows(labels: Any, rows: int, name: str) -> tuple[np.ndarray, np.ndarray]:
    """`order` and `starts` if the rows with one label are one worker's, in the sorted order of the labels."""
    import pandas as pd

    if np.shape(labels) not in ((rows,), (rows, 1)):
        given = f"shape {np.shape(labels)}" if np.ndim(labels) else f"{labels!r}; pass the column itself"
        raise ValueError(f"{name}: expected a label for each of the {rows} rows, got {given}")
    codes = pd.factorize(np.asarray(_checks.unmasked(labels, name), object).ravel(), sort=True)[0]
    if codes.min() < 0:
        raise ValueError(f"{name}: expected a label in every row, got a missing one in row {codes.argmin()}")
    return np.argsort(codes, kind="stable"), np.concatenate([[0], np.cumsum(np.bincount(codes))])


def order_rows(
    y: Any, workers: int, rng: Any, deal: str | None, sizes: Any, concentration: float | None, name: str = "nodes"
) -> tuple[np.ndarray, np.ndarray]:
    """Return `order` and `starts`: worker k has the rows ``order[starts[k]:starts[k + 1]]``.

    `name` is what error messages call the number of workers.
    """
    deal = _choose_deal(deal, concentration)
    labels = _check_labels(y, deal)
    workers = _checks.integer(workers, name, 1)
    if workers > labels.size:
        raise ValueError(f"{name}: expected at most {labels.size}, the number of rows, got {workers}")
    counts = _count_rows(sizes, labels.size, workers)
    if deal == "dirichlet":
        order, counts = _split_dirichlet(labels, workers, rng, None if sizes is None else counts, concentration)
    else:
        order = dealing_order(labels, rng, deal)
    return order, np.concatenate([[0], np.cumsum(counts)])


def _choose_deal(deal: str | None, concentration: float | None) -> str | None:
    if deal is None:
        return None if concentration is None else "dirichlet"
    _checks.choice(deal, "deal", (*DEALS, "dirichlet"))
    if concentration is not None and deal != "dirichlet":
        raise ValueError(f"concentration: only deal='dirichlet' uses it, got deal={deal!r}")
    return deal


def _check_labels(y: Any, deal: str | None) -> np.ndarray:
    """Return one label per row; they are all equal if `y` is only the number of rows."""
    if hasattr(type(y), "minimiser"):
        raise TypeError("y: expected labels, got a problem; LeastSquares and Logistic split their rows with workers=4")
    labels = np.asarray(_checks.unmasked(y, "y"))
    if labels.ndim == 0:
        if deal in ("label", "dirichlet"):
            raise ValueError(f"y: deal {deal!r} needs the label of every row, got {y!r}")
        rows = _checks.integer(y, "y", 1)
        check_entries("y", rows)
        return np.zeros(rows, np.int8)
    if labels.shape[1:] not in ((), (1,)):
        raise ValueError(f"y: expected one label per row, shape (rows,), got {labels.shape}")
    if deal in ("label", "dirichlet") and (missing := np.flatnonzero(labels != labels)).size:
        raise ValueError(f"y: expected a label in every row, got NaN in row {missing[0]}")
    return labels.ravel()


def _count_rows(sizes: Any, rows: int, workers: int) -> np.ndarray:
    """Return how many rows every worker gets."""
    if sizes is None:
        return rows // workers + (np.arange(workers) < rows % workers)
    given = _checks.vector(sizes, "sizes", workers).astype(np.float64)
    if given.sum() == rows and (given == given.round()).all():
        counts = given.astype(np.int64)
    elif abs(given.sum() - 1) <= 1e-6:
        counts = _apportion(given, rows)
    else:
        raise ValueError(
            f"sizes: expected integers that sum to {rows}, the number of rows, or fractions that sum to 1, "
            f"got numbers that sum to {given.sum():g}"
        )
    if counts.min() < 1:
        raise ValueError(f"sizes: expected at least one row per worker, worker {counts.argmin()} has {counts.min()}")
    return counts


def _apportion(fractions: np.ndarray, total: int) -> np.ndarray:
    """Round ``fractions * total`` to integers that sum to `total`, by largest remainders."""
    exact = fractions / fractions.sum() * total
    counts = np.floor(exact).astype(np.int64)
    counts[np.argsort(counts - exact, kind="stable")[: total - counts.sum()]] += 1
    return counts


def _split_dirichlet(
    labels: np.ndarray, workers: int, rng: Any, counts: np.ndarray | None, concentration: float | None
) -> tuple[np.ndarray, np.ndarray]:
    """Return the rows in the order of the workers, and how many each has."""
    alpha = CONCENTRATION if concentration is None else _checks.positive(concentration, "concentration")
    if rng is None:
        raise ValueError(
            "rng: deal='dirichlet' is a random split; pass a numpy.random.Generator, such as dqlab.stream(0, 'deal')"
        )
    rng = _checks.generator(rng, "rng")
    classes, index, totals = np.unique(labels, return_inverse=True, return_counts=True)
    if labels.dtype.kind == "f" and classes.size > labels.size / 2 and (classes != classes.round()).any():
        raise ValueError(
            f"y: deal 'dirichlet' needs class labels, got {classes.size} distinct real numbers in {labels.size} rows; "
            "use deal='label' to split by the size of y"
        )
    table = _divide_classes(totals, workers, alpha, rng) if counts is None else _mix_classes(totals, counts, alpha, rng)
    shuffled = rng.permutation(labels.size)
    by_class = shuffled[np.argsort(index[shuffled], kind="stable")]
    owners = np.empty(labels.size, np.int64)
    owners[by_class] = np.repeat(np.tile(np.arange(workers), classes.size), table.ravel())
    return np.argsort(owners, kind="stable"), table.sum(axis=0)


def _divide_classes(totals: np.ndarray, workers: int, alpha: float, rng: np.random.Generator) -> np.ndarray:
    """Return row counts, shape (classes, workers), with Dirichlet proportions within each class."""
    table = np.array([_apportion(rng.dirichlet(np.full(workers, alpha)), total) for total in totals])
    for k in np.flatnonzero(table.sum(axis=0) == 0):  # redrawing until none is empty may never end for a small alpha
        donor = table.sum(axis=0).argmax()
        label = table[:, donor].argmax()
        table[label, donor] -= 1
        table[label, k] += 1
    return table


def _mix_classes(totals: np.ndarray, counts: np.ndarray, alpha: float, rng: np.random.Generator) -> np.ndarray:
    """Return row counts, shape (classes, workers), with Dirichlet proportions within each worker of a given size."""
    table, left = np.zeros((totals.size, counts.size), np.int64), totals.copy()
    for k in rng.permutation(counts.size):  # the last workers take what is left, so none is always last
        # Tilted by the class frequencies, so that a large concentration gives every worker the mix of the whole.
        preference = rng.dirichlet(np.full(totals.size, alpha)) * totals
        while needed := counts[k] - table[:, k].sum():
            available = preference * (left > 0)
            taken = np.minimum(_apportion(available if available.sum() > 0 else left, needed), left)
            table[:, k] += taken
            left -= taken
    return table

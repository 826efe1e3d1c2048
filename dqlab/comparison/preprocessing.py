"""What an experiment file can do to a data set before a problem is built from it."""

from __future__ import annotations

import numpy as np

from ..data import Dataset


def binarise(found: Dataset) -> Dataset:
    """The data with labels -1 and +1: +1 for the greater of two classes, or else for targets above their median."""
    if found.y is None:
        raise ValueError(f"{found.name} has no targets")
    values = np.unique(found.y)
    labels = np.where(found.y > (values[0] if values.size == 2 else np.median(found.y)), 1.0, -1.0)
    if labels.max() < 0:
        raise ValueError(f"no target of {found.name} is above the median, so there would be only one class")
    return found._replace(y=labels)


def normalise(found: Dataset) -> Dataset:
    """The data with every column divided by its largest magnitude, which preserves zeros and binary features."""
    X = found.X.astype(np.float64)
    sparse = hasattr(X, "tocsr")
    largest = abs(X).max(axis=0).toarray().ravel() if sparse else np.abs(X).max(axis=0)
    largest[largest == 0] = 1.0
    if not sparse:
        return found._replace(X=X / largest)
    X = X.tocsr()
    X.data /= largest[X.indices]
    return found._replace(X=X)


STEPS = {"binarise": binarise, "binarize": binarise, "normalise": normalise, "normalize": normalise}

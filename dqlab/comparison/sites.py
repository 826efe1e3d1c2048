"""``workers = "hospital"`` in an experiment file: that column says which worker has a row, and is no feature."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any

import numpy as np

from .._support import _checks
from ..data import Dataset
from ..data.survey.roles import find_column
from ..tables.errors import ReadError
from ..tables.named import normal
from .keys import Unclear


@contextmanager
def request_sites(keys: Mapping[str, Any], column: str | None) -> Iterator[Mapping[str, Any]]:
    """The keys with which a file's reader turns this column into indicators, whatever it holds."""
    if column is None or "file" not in keys:
        yield keys
        return
    listed = keys.get("indicators", [])
    try:
        yield {**keys, "indicators": [*(listed if isinstance(listed, (list, tuple)) else [listed]), column]}
    except Unclear as error:
        refusal = error.__cause__
        if isinstance(refusal, ReadError) and refusal.option == "indicators" and not listed:
            raise Unclear(("problem", "workers"), refusal.cause) from error
        raise


def take_sites(found: Dataset, column: str) -> tuple[Dataset, np.ndarray]:
    """The data without the column, or without its indicators, and a number for the site of every row."""
    names = found.features or ()
    parts = [name.partition("=") for name in names]
    own = [j for j, (name, sign, _) in enumerate(parts) if sign and normal(name) == normal(column)]
    if own:
        is_site = found.X[:, [j for j in own if parts[j][2]]]  # gaps may have an indicator, without a label
        if lacking := int((~is_site.any(axis=1)).sum()):
            raise _checks.refuse("workers", f"expected a site in every row, but {lacking} have none in {column!r}")
        sites = is_site.argmax(axis=1)
    else:
        own = [find_column(column, "workers", found.features, found.X.shape[1], found.name)]
        sites = found.X[:, own[0]]
    others = [j for j in range(len(names)) if j not in own]
    return found._replace(X=found.X[:, others], features=tuple(names[j] for j in others)), sites

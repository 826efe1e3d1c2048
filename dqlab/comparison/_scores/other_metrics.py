"""The metrics of a comparison after the first. They rank nothing, and are shown as they are."""

from __future__ import annotations

from typing import TYPE_CHECKING

import numpy as np

from ...figures.confidence_bands import Quantity
from .metrics import HISTORY, TITLES

if TYPE_CHECKING:
    import pandas as pd


def list_others(frame: pd.DataFrame) -> list[str]:
    return [column.removeprefix(HISTORY) for column in frame if column.startswith(HISTORY)]


def select_other(frame: pd.DataFrame, name: str) -> tuple[pd.DataFrame, Quantity]:
    """The trials with this metric in the column ``left``, and its axis."""
    histories = frame[HISTORY + name]
    is_logarithmic = name in TITLES and not any((history <= 0).any() for history in histories)
    has_risen = np.mean([history[-1] > history[0] for history in histories]) > 0.5
    title = TITLES.get(name, name.replace("_", " ")).removeprefix("relative ")
    start = float(np.median([history[0] for history in histories]))
    return frame.assign(left=histories, scale=1.0), Quantity(title, start, is_logarithmic, bool(has_risen))

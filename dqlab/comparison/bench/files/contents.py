"""What the readers of files return."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np


@dataclass(frozen=True)
class Skipped:
    """An entry that is not measured; `reason` completes the sentence "The entry is ..."."""

    reason: str


Contents = np.ndarray | dict[str, np.ndarray | Skipped]

"""The papers' experiments at their size and on their data: `reproduce` runs them, and `read` returns stored results.

`runs.py` lists the calls, `reports.py` turns their results into figures and tables, and `results/` has the results that
the book shows. ``make papers`` and ``python -m dqlab.experiments.papers`` call `reproduce`.
"""

from .reproduction import reproduce
from .storage import read

__all__ = ["read", "reproduce"]
__dir__ = __all__.copy  # what tab completion offers

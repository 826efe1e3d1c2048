"""The papers' data sets by name: from a folder, from the cache, or from the network; and synthetic text.

``load(name)`` looks in the folder ``$DQLAB_DATA``, then in the user's cache, and downloads what is in neither. Every file is
checked against its checksum, wherever it was found. Embedded sets come with dqlab or a dependency.
``DQLAB_OFFLINE=1`` in the environment forbids downloads: a missing file then raises `DataUnavailable`.
``read(path, target=...)`` reads your own file into the same kind of object.
"""

from .files import DataUnavailable
from .images import grey
from .own import read
from .sets import Dataset, load, names
from .zipf import NEWS20, RCV1, TextStatistics, zipf_text

__all__ = [
    "NEWS20",
    "RCV1",
    "DataUnavailable",
    "Dataset",
    "TextStatistics",
    "grey",
    "load",
    "names",
    "read",
    "zipf_text",
]
__dir__ = __all__.copy  # what tab completion offers

"""The first 1,000 airplanes and the first 1,000 automobiles of CIFAR-10, from whichever of its files is present."""

import warnings

import numpy as np

from dqlab.data import files, images, sets

NAME = "cifar10_pair"
PER_CLASS = 1000


def load_photographs() -> tuple[np.ndarray, np.ndarray]:
    """Return pixels and labels. Unlike `dq.data.load`, prefer the excerpt: the stored results have its JPEG artefacts."""
    entry = sets._entry(NAME)
    excerpt = entry._replace(files=tuple(file for file in entry.files if file.is_excerpt))
    if files.find(excerpt) is not None:
        return sets._read(NAME, excerpt)
    whole = sets.load(NAME)
    warnings.warn(
        f"the stored results use JPEG copies of these photographs, from {excerpt.files[0].name}; yours may differ",
        stacklevel=2,
    )
    rows = np.concatenate([np.flatnonzero(whole.y == label)[:PER_CLASS] for label in (-1, 1)])
    return images.shuffled(whole.X[rows], whole.y[rows], "cifar10")  # as the excerpt's reader does

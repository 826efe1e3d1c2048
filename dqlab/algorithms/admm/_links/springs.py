"""Springs: estimates W'W of Hessians, for several owners at once, and the change to their coordinates.

Vectors are folded into the shape (blocks, width), and padded with unknowns on which no loss depends.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

import numpy as np

from .exact import combine, project

# A block learns every coupling within it, but costs its width in time and memory per weight and worker.
WIDEST = 128
MOST_ENTRIES = 2**22  # in the blocks of all workers; with their inverses that is 64 MB
NARROWEST = 32  # blocks of 16 saved few bits over diagonal springs, or none


class Springs(NamedTuple):
    """Each array has the owner as its first axis, and the block as its second. A diagonal block has a single row."""

    duals: np.ndarray  # W: a row measures one of the spring's coordinates
    axes: np.ndarray  # inv(W), transposed: a row is the direction of that coordinate
    limits: np.ndarray  # how long each column of `axes` may become, squared
    is_slack: np.ndarray  # whether a column has reached its limit


def choose_shape(dim: int, workers: int) -> tuple[int, int, int]:
    """The number of blocks, the rows of each, and its width."""
    affordable = MOST_ENTRIES // (dim * workers)
    is_diagonal = affordable < min(NARROWEST, dim)
    widest = WIDEST if is_diagonal else min(affordable, WIDEST)
    blocks = -(-dim // widest)
    width = -(-dim // blocks)
    return blocks, 1 if is_diagonal else width, width


def fold(vectors: np.ndarray, shape: tuple[int, ...], padding: float) -> np.ndarray:
    """Cut the last axis into blocks."""
    folded = np.full((*vectors.shape[:-1], shape[0] * shape[1]), padding)
    folded[..., : vectors.shape[-1]] = vectors
    return folded.reshape(*vectors.shape[:-1], *shape)


def create_springs(owners: int, shape: tuple[int, int, int]) -> Springs:
    blocks, _, width = shape
    return Springs(
        np.zeros((owners, *shape)),
        np.zeros((owners, *shape)),
        np.zeros((owners, blocks, width)),
        np.zeros((owners, blocks), bool),
    )


def apply_blocks(blocks: np.ndarray, vector: np.ndarray) -> np.ndarray:
    """Into the spring's coordinates: a point by `duals`, or a force by `axes`."""
    return map_blocks(project, blocks, vector)


def apply_transposed(blocks: np.ndarray, vector: np.ndarray) -> np.ndarray:
    """Back from them: a point by `axes`, or a force by `duals`."""
    return map_blocks(lambda block, part, out: combine(part, block, out), blocks, vector)


def map_blocks(product: Callable[..., None], blocks: np.ndarray, vector: np.ndarray) -> np.ndarray:
    if blocks.shape[1] == 1:
        with np.errstate(all="ignore"):
            return blocks[:, 0] * vector
    image = np.empty(vector.shape)
    for b in range(len(blocks)):
        product(blocks[b], vector[b], image[b])
    return image

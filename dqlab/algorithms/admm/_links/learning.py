"""Learn each block of a spring from a move and the correction that came after it.

A correction that follows the move shows a spring that is too stiff in that direction, and one that opposes it a spring
that is too soft. This is measured to help, not proved.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from ...._jit import buffers
from ...._jit._generic import jit
from .exact import add_up, combine, grow, inner_blocks
from .springs import Springs

TINY = 1e-300


class Gains(NamedTuple):
    """How fast a spring follows its corrections."""

    shape: float  # in the plane of the correction and the move
    size: float  # in all directions
    alone: float  # in each coordinate by itself, which soon corrects a poor opening


class Stretch(NamedTuple):
    """The arguments of `stretch_rows`, for every owner and block."""

    is_wanted: np.ndarray
    directions: np.ndarray
    of_duals: np.ndarray
    of_axes: np.ndarray


@np.errstate(all="ignore")
def learn_blocks(
    springs: Springs, owners: np.ndarray, moves: np.ndarray, corrections: np.ndarray, gains: Gains,
    stiffening: np.ndarray | float,
) -> np.ndarray:  # fmt: skip
    """The vectors have the shape (owners, blocks, width), in the springs' coordinates. Return the corrections in the new ones."""
    may_soften = ~springs.is_slack[owners]
    factors = choose_factors(moves, corrections, gains, stiffening, may_soften)
    if springs.duals.shape[2] == 1:
        springs.duals[owners, :, 0] *= factors
        springs.axes[owners, :, 0] = axes = springs.axes[owners, :, 0] / factors
        lengths = axes * axes
    else:
        stretches, corrections = choose_stretches(moves, corrections, gains.shape, may_soften)
        lengths = np.zeros(moves.shape)
        for row, k in enumerate(owners):
            for b in range(moves.shape[1]):
                duals, axes = springs.duals[k, b], springs.axes[k, b]
                for stretch in stretches:
                    if stretch.is_wanted[row, b]:
                        direction = stretch.directions[row, b]
                        stretch_rows(duals, direction, stretch.of_duals.item(row, b))
                        stretch_rows(axes, direction, stretch.of_axes.item(row, b))
                scale_rows(duals, axes, factors[row, b], lengths[row, b])
    springs.is_slack[owners] = (lengths > springs.limits[owners]).any(axis=-1)
    return corrections * factors


def choose_factors(
    moves: np.ndarray, corrections: np.ndarray, gains: Gains, stiffening: np.ndarray | float, may_soften: np.ndarray
) -> np.ndarray:
    """What each coordinate of W is multiplied by."""
    width = moves.shape[-1]
    energy = inner_blocks(moves, moves) + inner_blocks(corrections, corrections) + TINY
    echo = 2 * inner_blocks(moves, corrections) / energy  # from -1 to 1
    echoes = moves * corrections / (moves * moves + corrections * corrections + energy[..., None] / width)
    common = stiffening - gains.size * echo + gains.alone * add_up(echoes) / width
    least = np.where(may_soften, -np.inf, 0.0)
    return grow(np.maximum(common[..., None] - gains.alone * echoes, least[..., None]))


def choose_stretches(
    moves: np.ndarray, corrections: np.ndarray, gain: float, may_soften: np.ndarray
) -> tuple[list[Stretch], np.ndarray]:
    """Multiply W by about exp(-gain (q m' + m q') / (|q|^2 + |m|^2)), whose eigenvectors bisect q and the move m.

    Return the two stretches that do so, and the corrections q after them.
    """
    first = np.sqrt(inner_blocks(corrections, corrections))
    second = np.sqrt(inner_blocks(moves, moves))
    balance = 1 / (first / second + second / first)
    q = corrections / first[..., None]
    m = moves / second[..., None]
    has_both = (first > 0) & (second > 0)
    stretches = []
    for half, directions, is_allowed in (0.5, q - m, has_both), (-0.5, q + m, has_both & may_soften):
        squared = inner_blocks(directions, directions)
        factor = grow(half * gain * balance * squared)
        stretch = Stretch(is_allowed & (squared > 0), directions, (factor - 1) / squared, (1 / factor - 1) / squared)
        shift = stretch.of_duals * inner_blocks(directions, corrections)
        corrections = np.where(stretch.is_wanted[..., None], corrections + shift[..., None] * directions, corrections)
        stretches.append(stretch)
    return stretches, corrections


@jit
def scale_rows(duals: np.ndarray, axes: np.ndarray, factors: np.ndarray, lengths: np.ndarray) -> None:
    """Multiply the rows of W by the factors, and add the squared lengths of the columns of `axes` to `lengths`."""
    for j in range(factors.size):
        factor = factors[j]
        reciprocal = 1 / factor
        for i in range(factors.size):
            duals[j, i] *= factor
            axes[j, i] *= reciprocal
            lengths[i] += axes[j, i] * axes[j, i]


@jit
def stretch_rows(rows: np.ndarray, direction: np.ndarray, amount: float) -> None:
    """Multiply by I + amount direction direction' from the left."""
    image = buffers.empty(rows.shape[1])
    combine(direction, rows, image)
    for j in range(len(rows)):
        weight = amount * direction[j]
        for i in range(image.size):
            rows[j, i] += weight * image[i]

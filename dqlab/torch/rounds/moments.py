"""Sharing Adam's second moments v between ranks, through the means of their rows and columns.

Adam divides by each rank's own sqrt(v), so on unequal data the ranks' updates can cancel where their gradients do not.
Rank k views v_k as a matrix, and sends the means R_k of its rows and C_k of its columns. They give the estimate

    E_k[i, j] = R_k[i] C_k[j] / mean(C_k)

and the ranks' averages R and C give E in the same way. Then v_k is multiplied by E / E_k. Only v changes, and the ranks
need not agree on it bit for bit.
"""

from __future__ import annotations

import itertools
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ..link import Link, collect
from ..options import import_torch
from .weights import view_rows

if TYPE_CHECKING:
    from torch import Tensor, optim

INTERVAL = 32  # steps between two exchanges; Adam remembers 100 to 1,000
PER_OCTAVE = 4  # levels of the logarithmic code
ZERO = 255  # the code of 0; the others count levels down from a tensor's largest mean
ABSENT = -(2**15)  # in place of that mean's level, if a rank has no usable moments
HEADER = np.dtype("<i2")
BLOCK = 1 << 16  # entries that are worked on at a time, because each needs several copies in float64


class Moment(NamedTuple):
    """Where an optimiser keeps second moments. It is looked up anew, because loading a checkpoint replaces them."""

    optimiser: optim.Optimizer
    parameter: Tensor
    name: str

    @property
    def shape(self) -> tuple[int, int]:
        rows = view_rows(self.parameter)
        return len(rows), rows[0].numel()

    def find_values(self) -> Tensor | None:
        """None until the parameter has had a gradient in this rank."""
        values = self.optimiser.state.get(self.parameter, {}).get(self.name)
        return None if values is None else view_rows(values)


def list_moments(optimisers: list[optim.Optimizer], parameters: list[Tensor]) -> list[Moment]:
    """Those of Adam and AdamW, in the order of `parameters`."""
    kinds = import_torch().optim
    adams = [one for one in optimisers if isinstance(one, (kinds.Adam, kinds.AdamW))]
    if not adams:
        names = " and ".join(type(one).__name__ for one in optimisers)
        raise ValueError(
            f"share_moments: it needs torch.optim.Adam or AdamW, but Rounds was given {names}. Add such an optimiser "
            f"to the list, or leave the option out"
        )
    found: dict[Tensor, list[Moment]] = {one: [] for one in parameters}
    for optimiser in adams:
        for group in optimiser.param_groups:
            stored = ["exp_avg_sq", "max_exp_avg_sq"] if group["amsgrad"] else ["exp_avg_sq"]
            for parameter, name in itertools.product(group["params"], stored):
                found.get(parameter, []).append(Moment(optimiser, parameter, name))
    return [moment for moments in found.values() for moment in moments]


def is_sharing_due(count: int, every: int) -> bool:
    """After the first of `count` rounds, and then whenever INTERVAL steps have passed."""
    return (count - 1) % -(-INTERVAL // every) == 0


def exchange_moments(link: Link, moments: list[Moment]) -> None:
    own = [encode_means(one.find_values(), one.shape) for one in moments]
    messages = collect(*link.start_gather(b"".join(own)))
    bounds = itertools.pairwise(itertools.accumulate(map(len, own), initial=0))
    for moment, (start, stop) in zip(moments, bounds, strict=True):
        if (values := moment.find_values()) is not None:
            rescale_moments(values, [message[start:stop] for message in messages], link.worker)


def cut_rows(height: int, width: int) -> list[slice]:
    """Blocks of at least one whole row."""
    count = max(BLOCK // width, 1)
    return [slice(first, first + count) for first in range(0, height, count)]


def compute_means(values: Tensor, shape: tuple[int, int]) -> np.ndarray:
    """Those of the rows, and then those of the columns."""
    height, width = shape
    means = np.zeros(height + width)
    rows, columns = import_torch().from_numpy(means).split(shape)
    for block in cut_rows(height, width):
        matrix = values[block].reshape(-1, width).cpu().double()
        rows[block] = matrix.mean(1)
        columns += matrix.sum(0)
    columns /= height
    return means


def encode_means(values: Tensor | None, shape: tuple[int, int]) -> bytes:
    """The level of the largest mean, and a byte for each row and each column."""
    absent = np.array(ABSENT, HEADER).tobytes() + bytes(sum(shape))
    if values is None:
        return absent
    means = compute_means(values, shape)
    if not np.isfinite(means).all():
        return absent
    levels = np.rint(PER_OCTAVE * np.log2(np.maximum(means, np.finfo(np.float64).tiny)))
    codes = np.where(means > 0, np.minimum(levels.max() - levels, ZERO), ZERO)
    return bytes(levels.max().astype(HEADER).tobytes() + codes.astype(np.uint8).tobytes())


def decode_means(data: bytes) -> np.ndarray | None:
    top = int(np.frombuffer(data, HEADER, 1)[0])
    if top == ABSENT:
        return None
    codes = np.frombuffer(data, np.uint8, offset=HEADER.itemsize)
    return np.where(codes == ZERO, 0, np.exp2((top - codes.astype(np.int64)) / PER_OCTAVE))


def factor_estimate(means: np.ndarray, height: int) -> tuple[Tensor, Tensor]:
    """The two vectors whose outer product is the estimate E."""
    rows, columns = import_torch().from_numpy(means).split([height, len(means) - height])
    return rows, columns / (columns.mean() or 1)


def rescale_moments(values: Tensor, messages: list[bytes], worker: int) -> None:
    """Move one tensor of this `worker` to the ranks' average, in place."""
    decoded = [decode_means(data) for data in messages]
    own_means = decoded[worker]
    if own_means is None:
        return
    present = [means for means in decoded if means is not None]
    own_rows, own_columns = factor_estimate(own_means, len(values))
    rows, columns = factor_estimate(np.mean(present, axis=0), len(values))
    for block in cut_rows(len(rows), len(columns)):
        part = values[block]
        own = own_rows[block].outer(own_columns)
        average = rows[block].outer(columns)
        # The true average is at least one rank's part of it, so a smaller factor would be an error of the estimate.
        factors = (average / own).clamp_(min=1 / len(present))
        scaled = factors.mul_(part.reshape(own.shape).cpu())
        # A row that this rank has never seen takes the average. At 0, each exchange would shrink the others' rows.
        part.copy_(scaled.where(own > 0, average).view(part.shape))

"""A bucket of gradients as PyTorch passes it, and how it is cut into the vectors that are quantized."""

from __future__ import annotations

import itertools
from collections.abc import Callable
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ..quantizers import EntropyCoded
from .exchanges import cut_shards, interleave
from .frames import Frame
from .link import Piece
from .options import Options, import_torch
from .scales import Segments, compute_gains, find_segments

if TYPE_CHECKING:
    from torch import Tensor
    from torch.distributed import GradBucket

PRECISIONS = ("torch.float32", "torch.float64")  # gradients of half precision are compressed as float32
Range = tuple[slice, int]  # where a parameter lies in its bucket, and its number


class Bucket(NamedTuple):
    position: int
    buffer: Tensor  # of real numbers
    parameters: list[Tensor]
    numbers: tuple[int, ...]

    @property
    def sizes(self) -> tuple[int, ...]:
        return tuple(map(count_coordinates, self.parameters))


class Layout(NamedTuple):
    """What stays the same from step to step for one bucket."""

    ranges: list[Range]
    shards: list[list[Piece]]
    interleaved: bool  # whether the coordinates are dealt to the shards in runs
    segments: Segments | None = None  # None if no two parameters share a vector
    gains: np.ndarray | float = 1.0  # the magnitudes that scaling gives the parameters


def count_coordinates(parameter: Tensor) -> int:
    """The real numbers in a parameter."""
    return parameter.numel() * (2 if parameter.is_complex() else 1)


def read_buffer(bucket: GradBucket | tuple[Tensor, Tensor]) -> Tensor:
    """The flat gradients of a bucket as real numbers, if the hook can send them."""
    if isinstance(bucket, tuple):
        raise TypeError(
            "hook: the Python reducer of DistributedDataParallel is not supported, because it passes no buckets; "
            "leave torch._dynamo.config.optimize_ddp at its default"
        )
    if not hasattr(bucket, "buffer"):
        raise TypeError("hook: FSDP is not supported; the hook is for torch.nn.parallel.DistributedDataParallel")
    buffer: Tensor = bucket.buffer()
    if buffer.is_sparse:
        raise TypeError("hook: expected dense gradients, got sparse ones; an embedding takes sparse=False")
    if buffer.is_complex():
        buffer = import_torch().view_as_real(buffer).view(-1)
    covered = sum(map(count_coordinates, bucket.parameters()))
    if covered != buffer.numel():
        raise RuntimeError(
            f"hook: a bucket holds {buffer.numel()} real numbers, but its parameters have {covered}, so the replicas "
            f"would diverge. The hook does not know this layout of PyTorch {import_torch().__version__}; train this "
            f"model without it"
        )
    return buffer


def convert_buffer(buffer: Tensor) -> np.ndarray:
    """A bucket as an array; the same memory where that is possible."""
    values = buffer.detach().cpu()
    return np.asarray((values if str(values.dtype) in PRECISIONS else values.float()).numpy())


def plan_layout(
    workers: int,
    options: Options,
    build_frame: Callable[[int], Frame],
    sizes: tuple[int, ...],
    numbers: tuple[int, ...],
) -> Layout:
    """Cut a bucket whose parameters have these sizes and numbers."""
    bounds = [0, *itertools.accumulate(sizes)]
    ranges = [(slice(*ends), number) for ends, number in zip(itertools.pairwise(bounds), numbers, strict=True)]
    count = workers if options.exchange == "shards" else 1
    if options.granularity == "parameter":
        return Layout(ranges, cut_shards(ranges, count, build_frame), interleaved=False)

    shards = cut_shards([(slice(0, bounds[-1]), numbers[0])], count, build_frame)
    interleaved = count > 1
    if np.count_nonzero(sizes) < 2:
        return Layout(ranges, shards, interleaved)

    labels = np.repeat(np.arange(len(sizes), dtype=np.min_scalar_type(len(sizes))), sizes)
    if interleaved:
        labels = interleave(labels, count, np.empty_like(labels))
    # Other quantizers have no more bits for larger coordinates, so gains would only add to the error of the rest.
    divides_bits = isinstance(shards[-1][0].frame.quantizer, EntropyCoded)
    gains = compute_gains(sizes) if divides_bits else 1.0
    return Layout(ranges, shards, interleaved, find_segments(labels), gains)

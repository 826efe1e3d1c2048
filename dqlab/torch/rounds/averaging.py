"""The arithmetic of a round: from the ranks' models to the next shared weights."""

from __future__ import annotations

import re
import zlib
from collections.abc import Iterable
from typing import TYPE_CHECKING

import numpy as np

from ..._jit._arrays import add_scaled
from ..._jit._generic import jit
from ..buckets import Layout, plan_layout
from ..exchanges import Head, Task, add_in_shards, gather, interleave
from ..frames import MOST
from ..link import Link, Piece
from ..options import compile_frame
from ..scales import (
    FineSegments,
    compile_scaling,
    compute_short_gains,
    encode_exponents,
    encode_fine_scales,
    measure_magnitude,
)
from .agreement import compute_checksum
from .settings import Coding, Rule
from .weights import WeightBucket

if TYPE_CHECKING:
    from torch import Tensor

# A parameter's scale follows its update, so that errors grow against the rest of the bucket until they are sent. They
# raise it only beyond this ratio: otherwise a parameter that has stopped moving would take all bits.
MAX_BACKLOG = 32


class Averager:
    """The shared weights and the velocity, and this rank's errors. Vectors that the rule does not need are empty."""

    def __init__(self, link: Link, buckets: list[WeightBucket], dtype: np.dtype, rule: Rule, coding: Coding) -> None:
        self.link = link
        self.buckets = buckets
        self.rule = rule
        size = buckets[-1].where.stop
        self.shared = np.zeros(size, dtype)
        self.velocity = np.zeros(size if rule.outer_momentum else 0, dtype)
        self.errors = np.zeros(size if rule.error_feedback else 0, dtype)
        self.kept = 0.0  # the fraction of the errors in the start of the current round
        self._room = np.empty((4, max(bucket.parts[-1].where.stop for bucket in buckets)), dtype)
        self._layouts = plan_layouts(link.workers, buckets, coding)
        if rule.equal_shares:
            self._layouts = [refine_scales(layout) for layout in self._layouts]
        self._replies = [plan_replies(layout, coding) for layout in self._layouts]

    def describe_messages(self) -> str:
        shards = [layout.shards for layout in self._layouts] + self._replies
        quantizers = dict.fromkeys(repr(piece.frame.quantizer) for one in shards for shard in one for piece in shard)
        return re.sub(r" at 0x\w+", "", ", ".join(quantizers))

    def compile(self) -> None:
        """Compile the codec now, so that no rank does while the others wait."""
        compile_scaling(self.shared.dtype.type)
        for shards in filter(None, (self._layouts[0].shards, self._replies[0])):
            compile_frame(max((piece.frame for piece in shards[-1]), key=lambda one: one.size), self.shared.dtype.type)

    def compute_checksum(self) -> int:
        return int(compute_checksum(self.shared.view(np.uint32)))

    def compute_model_checksum(self, parameters: Iterable[Tensor]) -> int:
        chosen = set(parameters)
        checksum = 0
        for bucket in self.buckets:
            weights = self._room[0, : bucket.parts[-1].where.stop]
            bucket.read(weights)
            for part in bucket.parts:
                if part.parameter in chosen:
                    checksum = zlib.crc32(weights[part.where].data, checksum)
        return checksum

    def is_model_finite(self) -> bool:
        ends = (part.tensor.aminmax() for bucket in self.buckets for part in bucket.parts)
        return all(abs(float(end)) < MOST for pair in ends for end in pair)

    def has_model_changed(self) -> bool:
        return any(self.read_change(bucket).any() for bucket in self.buckets)

    def read_change(self, bucket: WeightBucket) -> np.ndarray:
        """The change since the round began, in a working array."""
        change = self._room[0, : bucket.parts[-1].where.stop]
        bucket.subtract(self._compute_start(bucket), change)
        return change

    def read_model(self) -> None:
        for bucket in self.buckets:
            bucket.read(self.shared[bucket.where])

    def write_model(self, keep: float) -> None:
        """Start a round at the shared weights plus this fraction of the errors."""
        self.kept = keep
        for bucket in self.buckets:
            bucket.write(self._compute_start(bucket))

    def average(self, step: int) -> None:
        """Exchange the updates and take the outer step; `step` selects the messages' randomness."""
        number = self.shared.dtype.type
        for bucket, layout, replies in zip(self.buckets, self._layouts, self._replies, strict=True):
            shared = self.shared[bucket.where]
            u, total, errors, scratch = self._room[:, : shared.size]
            head = Head(b"", self._read_update(bucket, layout, u))
            task = Task(
                u, layout.shards, layout.segments, head, step, self.rule.error_feedback, total, errors, scratch, replies
            )
            if self.rule.by_senders:
                task = task._replace(senders=np.zeros_like(u))
            total, errors = add_updates(self.link, task, layout.interleaved)
            if task.senders is not None:
                total *= self.link.workers / np.maximum(task.senders, 1)
            if not measure_magnitude(total) < MOST:
                raise FloatingPointError(f"Rounds: the decoded update is not finite after step {step}")
            if self.rule.error_feedback:
                self.errors[bucket.where] = errors
            if self.rule.outer_momentum:
                add_momentum(total, self.velocity[bucket.where], number(self.rule.outer_momentum))
            add_scaled(number(self.rule.outer_stepsize / self.link.workers), total, shared)

    def _compute_start(self, bucket: WeightBucket) -> np.ndarray:
        shared = self.shared[bucket.where]
        if not self.kept:
            return shared
        start = np.multiply(self.errors[bucket.where], self.kept, out=self._room[-1, : shared.size])
        return np.add(start, shared, out=start)

    def _read_update(self, bucket: WeightBucket, layout: Layout, u: np.ndarray) -> bytes:
        """Write what this rank has to send into `u`; returns its scales, as they are sent."""
        bucket.subtract(self._compute_start(bucket), u)
        scaled = [] if layout.segments is None else [u[part.where] for part in bucket.parts]
        magnitudes = [measure_magnitude(part) for part in scaled]
        if self.rule.error_feedback:
            add_scaled(u.dtype.type(self.rule.error_decay), self.errors[bucket.where], u)
            magnitudes = [max(own, measure_magnitude(part) / MAX_BACKLOG) for own, part in zip(magnitudes, scaled)]
        if self.rule.equal_shares:
            return encode_fine_scales(magnitudes, layout.gains)
        return encode_exponents(magnitudes, layout.gains)


def plan_layouts(workers: int, buckets: list[WeightBucket], coding: Coding) -> list[Layout]:
    layouts = []
    first = 0
    for bucket in buckets:
        sizes = tuple(part.tensor.numel() for part in bucket.parts)
        numbers = tuple(range(first, first + len(sizes)))
        layouts.append(plan_layout(workers, coding.options, coding.message, sizes, numbers))
        first += len(sizes)
    return layouts


def refine_scales(layout: Layout) -> Layout:
    """The layout for ``equal_shares``."""
    if layout.segments is None:
        return layout
    sizes = [where.stop - where.start for where, _ in layout.ranges]
    return layout._replace(segments=FineSegments(*layout.segments), gains=compute_short_gains(sizes))


def plan_replies(layout: Layout, coding: Coding) -> list[list[Piece]]:
    if len(layout.shards) == 1:
        return []
    return [[piece._replace(frame=coding.reply(piece.frame.size)) for piece in shard] for shard in layout.shards]


def add_updates(link: Link, task: Task, is_interleaved: bool) -> tuple[np.ndarray, np.ndarray]:
    """The sum of all ranks' decoded updates, and this rank's errors. It overwrites all arrays of the task."""
    count = len(task.shards)
    if is_interleaved:
        task = task._replace(u=interleave(task.u, count, task.scratch), scratch=task.u)
    exchange = add_in_shards if count > 1 else gather
    for _ in exchange(link, task, lambda encode: encode):
        pass  # nothing else runs while it waits
    if not is_interleaved:
        return task.total, task.errors
    errors = interleave(task.errors, count, task.scratch, inverse=True) if task.feedback else task.errors
    return interleave(task.total, count, task.u, inverse=True), errors


@jit  # without fastmath, so that no processor fuses these operations
def add_momentum(total: np.ndarray, velocity: np.ndarray, momentum: float) -> None:
    """Replace `total` by the direction of Nesterov's method. The velocity is that of the sum, not of the mean."""
    for i in range(total.size):
        velocity[i] = momentum * velocity[i] + total[i]
        total[i] += momentum * velocity[i]

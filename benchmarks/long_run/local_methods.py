"""Rules that turn the workers' models into the next shared weights. All messages are written and read as bytes."""

import math

import numpy as np

from dqlab.torch.buckets import plan_layout
from dqlab.torch.link import shared_key
from dqlab.torch.rounds.agreement import STATUS
from dqlab.torch.rounds.averaging import MAX_BACKLOG, add_momentum, refine_scales
from dqlab.torch.rounds.settings import choose_coding
from dqlab.torch.scales import encode_exponents, encode_fine_scales, measure_magnitude

from .results import RING, Setting
from .sparse_loco import fit_codec
from .tasks import Shapes, split_vector

FRAME_HEADER = 9  # bytes


class Average:
    """The outer step of DiLoCo and of `Rounds`, here with exact updates in a ring."""

    def __init__(self, shapes: Shapes, models: np.ndarray, setting: Setting, seed: int) -> None:
        self.shapes = shapes
        self.models = models
        self.setting = setting
        self.seed = seed
        self.shared = models[0].copy()
        self.velocity = np.zeros_like(self.shared)
        self.errors = np.zeros_like(models)
        self.bytes = 0.0  # of all workers

    def exchange(self, step: int, budget: float) -> None:
        """`budget` is in bits per parameter and message, with headers."""
        setting = self.setting
        self.models -= self.compute_starts()
        total = self.add_updates(self.models, step, budget)
        add_momentum(total, self.velocity, np.float32(setting.outer_momentum))
        self.shared += setting.outer_stepsize / len(self.models) * total
        self.models[:] = self.compute_starts()

    def compute_starts(self) -> np.ndarray:
        return self.shared + self.setting.keep * self.errors if self.setting.keep else self.shared

    def add_updates(self, changes: np.ndarray, step: int, budget: float) -> np.ndarray:
        if len(changes) > 1:
            self.bytes += RING * changes.nbytes
        return changes.sum(axis=0)


class DiLoCo(Average):
    """Updates and their sum travel as int8 with a scale per tensor, in shards that cost as much as a ring."""

    def add_updates(self, changes: np.ndarray, step: int, budget: float) -> np.ndarray:
        self.bytes += RING * sum(map(self.round_to_int8, changes))
        total = changes.sum(axis=0)
        self.round_to_int8(total)
        return total

    def round_to_int8(self, vector: np.ndarray) -> int:
        sent = 0
        for part in split_vector(vector, self.shapes):
            scale = np.float32(max(np.abs(part).max() / 127, 1e-30))
            data = scale.tobytes() + np.rint(part / scale).astype(np.int8).tobytes()
            part.ravel()[:] = np.frombuffer(data, np.float32, 1) * np.frombuffer(data, np.int8, offset=4)
            sent += len(data)
        return sent


class Rounds(Average):
    """`dq.torch.Rounds` with gathering, for a model of one bucket."""

    def add_updates(self, changes: np.ndarray, step: int, budget: float) -> np.ndarray:
        bits = find_rate(budget, self.shapes, self.setting) if budget else self.setting.bits
        total, senders = np.zeros((2, self.shared.size), np.float32)
        for worker, change in enumerate(changes):
            u = change + self.setting.error_decay * self.errors[worker] if self.setting.error_decay else change
            received, size = self.send(change, u, bits, worker, step)
            np.subtract(u, received, out=self.errors[worker])
            total += received
            senders += received != 0
            self.bytes += (len(changes) - 1) * (size + STATUS.size)
        return total * (len(changes) / np.maximum(senders, 1)) if self.setting.by_senders else total

    def send(self, change: np.ndarray, u: np.ndarray, bits: float, worker: int, step: int) -> tuple[np.ndarray, int]:
        coding = choose_coding(None, {"bits": bits}, "gather", None, bool(self.setting.error_decay), u.dtype)
        sizes = tuple(map(math.prod, self.shapes))
        layout = plan_layout(1, coding.options, coding.message, sizes, tuple(range(len(sizes))))
        encode_scales = encode_exponents
        if self.setting.equal_shares:
            layout = refine_scales(layout)
            encode_scales = encode_fine_scales
        assert layout.segments is not None
        ((piece,),) = layout.shards
        scales = [max(measure_magnitude(change[at]), measure_magnitude(u[at]) / MAX_BACKLOG) for at, _ in layout.ranges]
        exponents = encode_scales(scales, layout.gains)
        segments = layout.segments
        key = piece.frame.key(step, piece.number, shared_key(self.seed, worker, step))
        received = np.empty_like(u)
        segments.divide(u, piece.where, exponents, received)
        data, _ = piece.frame.write(received, None, key)
        piece.frame.read(data, 0, np.float32, key, out=received)
        segments.multiply(received, piece.where, exponents)
        return received, len(exponents + data)


def find_rate(budget: float, shapes: Shapes, setting: Setting) -> float:
    """The argument ``bits`` with which a round of `Rounds` costs `budget` bits per parameter."""
    scales = len(shapes) * (2 if setting.equal_shares else 1)
    return budget - 8 * (STATUS.size + FRAME_HEADER + scales) / sum(map(math.prod, shapes))


class SparseLoCo(Average):
    """Its authors use neither `keep` nor `boost`; the rows with them are called "extended"."""

    def add_updates(self, changes: np.ndarray, step: int, budget: float) -> np.ndarray:
        codec = fit_codec(tuple(self.shapes), budget, self.setting.boost)
        total, senders = np.zeros((2, self.shared.size), np.float32)
        self.errors *= self.setting.error_decay
        self.errors += changes
        for errors in self.errors:
            message = codec.encode(errors)
            indices, values = codec.decode(message)
            errors[indices] -= values
            total[indices] += values
            senders[indices] += 1
            self.bytes += (len(changes) - 1) * len(message)
        return total if self.setting.by_senders is False else total * len(changes) / np.maximum(senders, 1)

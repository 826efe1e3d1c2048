"""Rules that turn the workers' gradients into one, in every step of a shared optimiser."""

import numpy as np

import dqlab as dq

from .results import RING
from .tasks import Shapes, split_vector

RANK = 2


class Exact:
    """A ring all-reduce of float32."""

    rows = 1  # of `gradients`: a linear rule needs only the workers' mean, which is faster to compute
    bytes = 0.0  # per worker

    def combine(self, gradients: np.ndarray) -> np.ndarray:
        self.bytes += RING * gradients[0].nbytes
        return gradients[0]


class PowerSGD(Exact):
    """Vogels, Karimireddy and Jaggi (2019), with error feedback. Only the mean of the errors affects the result.

    Vectors are sent exactly, as in PyTorch.
    """

    def __init__(self, shapes: Shapes, seed: int, is_warm: bool) -> None:
        self.shapes = shapes
        self.is_warm = is_warm
        self.rng = np.random.default_rng([seed, 2])
        self.errors = [np.zeros(shape, np.float32) for shape in shapes if len(shape) == 2]
        self.factors = self.draw_factors()

    def draw_factors(self) -> list[np.ndarray]:
        return [self.rng.standard_normal((one.shape[1], RANK), np.float32) for one in self.errors]

    def combine(self, gradients: np.ndarray) -> np.ndarray:
        if not self.is_warm:
            self.factors = self.draw_factors()
        parts = split_vector(gradients[0], self.shapes)
        self.bytes += RING * sum(one.nbytes for one in parts if one.ndim == 1)
        for matrix, errors, q in zip((one for one in parts if one.ndim == 2), self.errors, self.factors):
            errors += matrix
            p, _ = np.linalg.qr(errors @ q)
            q[:] = errors.T @ p
            np.matmul(p, q.T, out=matrix)
            errors -= matrix
            self.bytes += RING * (p.nbytes + q.nbytes)
        return gradients[0]


class TopK(Exact):
    """Gathered float32 entries with error feedback, as many as fit into PowerSGD's traffic."""

    def __init__(self, shapes: Shapes, workers: int) -> None:
        self.rows = workers
        size = sum(rows * columns for rows, columns in shapes)
        self.quantizer = fit_top_k(size, 32 * RANK * sum(map(sum, shapes)) * 2 / workers)
        self.errors = np.zeros((workers, size), np.float32)

    def combine(self, gradients: np.ndarray) -> np.ndarray:
        self.errors += gradients
        for errors, received in zip(self.errors, gradients):
            message = dq.quantizers.send(self.quantizer, errors)
            dq.quantizers.receive(self.quantizer, message, np.float32(1), out=received)
            self.bytes += (1 - 1 / self.rows) * len(message.to_bytes())
        self.errors -= gradients
        return gradients.mean(axis=0)


def fit_top_k(size: int, bits: float) -> dq.quantizers.QuantizedTopK:
    candidates = (dq.quantizers.QuantizedTopK(kept, size, bits=32) for kept in range(int(bits / 32), 0, -1))
    return next(one for one in candidates if dq.quantizers.nbits(one) <= bits)

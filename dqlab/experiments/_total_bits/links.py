"""The codes that the rivals of ADMM use in both directions. Every vector is decoded from a real message."""

from __future__ import annotations

import numpy as np
from scipy.fft import dct, idct

from ... import bits, quantizers
from .measured_range import FLOAT_BITS, SHORT_BITS, SMALLEST_RANGE

# The cell width with the least squared error on a standard normal number, for each number of cells.
WIDTHS = {2: 1.596, 3: 1.224, 4: 0.996, 8: 0.586, 16: 0.335, 32: 0.188, 64: 0.104, 128: 0.0569, 256: 0.0308}
FIRST_SCALE_BITS = 8  # nothing is known about the first scale; later ones are coded relative to the last
STEPS_PER_OCTAVE = 2
TIE = 1e-9  # a rotated vector of signs can have an exact zero, whose cell must not depend on rounding


class FloatLinks:
    """Links that carry float32 numbers."""

    def __init__(self) -> None:
        self.bits = 0

    def transmit(self, vectors: np.ndarray) -> np.ndarray:
        self.bits += FLOAT_BITS * vectors.shape[1]
        return vectors.astype(np.float32).astype(float)


class ShortLinks:
    """Links that carry a short scale, and the cell of each coordinate after a public random rotation.

    `transmit` takes one vector per link, and returns what is decoded. `bits` is the total of one link so far.
    All links' codes travel in one message, for speed, and each link pays the length of a message with its own alone.
    """

    def __init__(self, count: int, dim: int, cells: int, rng: np.random.Generator) -> None:
        self.bits = 0
        self.rng = rng
        self.quantizer = quantizers.UniformScalar(cells, count * dim)
        self.length = quantizers.send(quantizers.UniformScalar(cells, dim), np.zeros(dim)).nbits
        self.range = cells * WIDTHS[cells] / 2  # in units of the root mean square
        self.exponents = np.zeros(count, dtype=np.int64)

    def transmit(self, vectors: np.ndarray) -> np.ndarray:
        count, dim = vectors.shape
        flips = self.rng.choice([-1.0, 1.0], dim)
        rotated = dct(vectors * flips, norm="ortho")

        scale_bits = SHORT_BITS if self.bits else FIRST_SCALE_BITS
        middle = 2 ** (scale_bits - 1)
        sizes = np.sqrt(np.mean(rotated**2, axis=1)).clip(min=SMALLEST_RANGE)
        wanted = np.rint(STEPS_PER_OCTAVE * np.log2(sizes)).astype(np.int64)
        scales = bits.pack_fixed((wanted - self.exponents + middle).clip(0, 2 * middle - 1), scale_bits)
        self.exponents += bits.unpack_fixed(scales, count, scale_bits) - middle
        limits = self.range * 2.0 ** (self.exponents[:, None] / STEPS_PER_OCTAVE)

        cells = quantizers.send(self.quantizer, (rotated / limits + TIE).clip(-1, 1).ravel())
        self.bits += scales.nbits // count + self.length
        decoded = limits * quantizers.receive(self.quantizer, cells).reshape(count, dim)
        return idct(decoded, norm="ortho") * flips


def open_links(count: int, dim: int, cells: int, rng: np.random.Generator) -> FloatLinks | ShortLinks:
    """No cells stand for float32."""
    return ShortLinks(count, dim, cells, rng) if cells else FloatLinks()

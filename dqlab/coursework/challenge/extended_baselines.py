"""Baselines made from the rotated, entropy-coded and sparse quantizers, at about one bit per coordinate.

A contestant's encoder and decoder share no randomness. A quantizer that needs a key `shared` therefore either uses one
fixed key and is biased, or draws a key per message and pays for sending it.
"""

from typing import Any

import numpy as np

from ... import bits, quantizers
from ...bits import Message

FIXED_KEY = 1  # not the default 0, which the library takes for a forgotten argument
KEY_BITS = 32  # averaging over 2**32 keys leaves a bias of about 2**-16 of the error, near the rounding error


class FixedKey:
    """A quantizer of dqlab as a biased contestant with one key for all messages; a subclass sets ``self.quantizer``.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> from dqlab.coursework.challenge import extended_baselines
    >>> q = extended_baselines.Eden(dim=48, bound=1.0)
    >>> message = q.encode(np.full(48, 0.1), dq.stream(0, "encoder"))
    >>> message.nbits, q.decode(message).shape
    (80, (48,))
    """

    unbiased = False
    quantizer: Any

    def encode(self, x: np.ndarray, rng: np.random.Generator) -> Message:
        """The message for a vector."""
        return quantizers.send(self.quantizer, x, rng=rng, shared=FIXED_KEY)

    def decode(self, message: Message) -> np.ndarray:
        """The vector that a message stands for."""
        return quantizers.receive(self.quantizer, message, shared=FIXED_KEY)


class Eden(FixedKey):
    """EDEN at 1 bit per coordinate, with the scale of least error."""

    def __init__(self, dim: int, bound: float) -> None:
        self.quantizer = quantizers.Eden(1, dim, unbiased=False)
        self.nbits = quantizers.nbits(self.quantizer)


class Trellis(FixedKey):
    """Trellis-coded quantization at 1 bit per coordinate, with the scale of least error."""

    def __init__(self, dim: int, bound: float) -> None:
        self.quantizer = quantizers.Trellis(1, dim, unbiased=False)
        self.nbits = quantizers.nbits(self.quantizer)


class EntropyCoded(FixedKey):
    """Entropy-coded rounding in at most max(dim, 192) bits. Lengths vary, so every message pays for its length."""

    def __init__(self, dim: int, bound: float) -> None:
        self.quantizer = quantizers.EntropyCoded(1, dim, unbiased=False)


class QuantizedTopK(FixedKey):
    """The largest sixteenth of the coordinates, with 2 bits per value."""

    def __init__(self, dim: int, bound: float) -> None:
        self.quantizer = quantizers.QuantizedTopK(max(1, dim // 16), dim, bits=2)
        self.nbits = quantizers.nbits(self.quantizer)


class EliasQSGD(FixedKey):
    """QSGD with one level, one bucket and Elias coding. It is unbiased over `rng` and ignores the key."""

    unbiased = True

    def __init__(self, dim: int, bound: float) -> None:
        self.quantizer = quantizers.EliasQSGD(1, dim, bucket=dim)


class UnbiasedEden:
    """EDEN at 1 bit per coordinate, with the unbiased scale and a new rotation whose key is part of every message.

    Examples
    --------
    >>> from dqlab.coursework.challenge import extended_baselines
    >>> extended_baselines.UnbiasedEden(48, 1.0).nbits - extended_baselines.Eden(48, 1.0).nbits
    32
    """

    unbiased = True

    def __init__(self, dim: int, bound: float) -> None:
        self.quantizer = quantizers.Eden(1, dim)
        self.nbits = KEY_BITS + quantizers.nbits(self.quantizer)

    def encode(self, x: np.ndarray, rng: np.random.Generator) -> Message:
        """A random key, followed by the message for a vector under that key."""
        key = int(rng.integers(1 << KEY_BITS))
        body = quantizers.send(self.quantizer, x, rng=rng, shared=key)
        return bits.concatenate([bits.int_to_message(key, KEY_BITS), body])

    def decode(self, message: Message) -> np.ndarray:
        """The vector that a message stands for."""
        key, body = bits.split(message, [KEY_BITS, message.nbits - KEY_BITS])
        return quantizers.receive(self.quantizer, body, shared=bits.message_to_int(key))


BASELINES: dict[str, type] = {
    "EDEN": Eden,
    "unbiased EDEN": UnbiasedEden,
    "trellis": Trellis,
    "entropy-coded": EntropyCoded,
    "quantized top-k": QuantizedTopK,
    "Elias QSGD": EliasQSGD,
}

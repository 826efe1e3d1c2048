"""The contracts that every quantizer has, and what `dqlab.testing.check` measures of one.

A contract raises AssertionError if it is broken. The first line of its docstring is what a report prints.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import numpy as np

from ...bits import DecodeError, Message
from ...streams import stream
from .. import verbs
from ..covering import points
from . import declared_bounds
from .declared_bounds import DRAWS
from .hard_inputs import draw_outputs, list_boundary, move_inside

SCALES = (1.0, 0.013, 250.0)
KEY = 0


def inputs(quantizer: Any, count: int = 10, scale: float = 1.0, seed: int = 0) -> Iterator[np.ndarray]:
    """Test vectors at a scale: 0, both ends of an axis of the ball, its diagonal, and random points of the ball.

    They are shortened if the domain is smaller, and lose their signs if it has no negative numbers.
    """
    rng, n = stream(seed, "inputs"), quantizer.dim
    axis = np.zeros(n)
    axis[0] = 1.0
    directions = [np.zeros(n), axis, -axis, np.ones(n) / np.sqrt(n)]
    for _ in range(count):
        u = rng.standard_normal(n)
        directions.append(rng.random() ** (1 / n) * u / np.linalg.norm(u))
    for u in directions:
        yield scale * move_inside(quantizer, u)


def fix_draws() -> dict[str, Any]:
    """Arguments with which two calls of an encoder make the same draws, so that their results can be compared."""
    return {"rng": stream(0, "encode"), "shared": KEY}


def arrays(quantizer: Any) -> None:
    """Its arrays are whole: finite, one number per coordinate, and the input is unchanged."""
    for scale in SCALES:
        for u in inputs(quantizer, scale=scale):
            before = u.copy()
            codes = verbs.encode(quantizer, u, scale, **fix_draws())
            assert np.array_equal(u, before), f"encode changes its input {before} to {u}; work on a copy"
            assert np.asarray(codes).dtype.kind in "iu", f"encode returns {codes.dtype}; codes are integers"
            size, wanted = np.size(codes), verbs.length(quantizer)
            assert size == wanted or verbs.tail.has(quantizer), f"encode returns {size} codes, but length is {wanted}"
            arrived = np.asarray(verbs.decode(quantizer, codes, scale, KEY))
            assert arrived.shape == u.shape, f"decode returns shape {arrived.shape}, expected {u.shape}"
            assert np.isfinite(arrived).all(), f"{u} at scale {scale:g} arrives as {arrived}"


def messages(quantizer: Any) -> None:
    """Messages are exact: what is unpacked are the codes, and every bit is counted."""
    boundary = list_boundary(quantizer)  # where the largest codes and the longest messages are
    for scale in SCALES:
        for u in [*inputs(quantizer, scale=scale), *(boundary if scale == 1 else ())]:
            codes = verbs.encode(quantizer, u, scale, **fix_draws())
            message = verbs.pack(quantizer, codes)
            said = verbs.nbits(quantizer)
            if verbs.tail.has(quantizer):
                said -= (verbs.length(quantizer) - np.size(codes)) * verbs.tail(quantizer)[1]
            assert message.nbits == said, f"a message has {message.nbits} bits, but nbits is {said}"
            again = verbs.unpack(quantizer, Message.from_bytes(message.to_bytes(), message.nbits))
            assert np.array_equal(again, codes), f"codes {codes} are unpacked as {again}"
            sent = verbs.send(quantizer, u, scale, **fix_draws())
            assert sent.nbits == said and np.array_equal(sent.words, message.words), (
                "send differs from pack after encode"
            )


def arrival(quantizer: Any) -> None:
    """The receiver computes the vector that a simulation uses, to the last bit."""
    for scale in SCALES:
        for u in inputs(quantizer, scale=scale):
            received = verbs.receive(quantizer, verbs.send(quantizer, u, scale, **fix_draws()), scale, KEY)
            simulated = verbs.quantize(quantizer, u, scale, **fix_draws())
            assert np.array_equal(received, simulated), f"receive returns {received}, but quantize {simulated}"


def scaling(quantizer: Any) -> None:
    """A range four times as large serves vectors four times as long."""
    for u in inputs(quantizer, seed=3):
        once = verbs.quantize(quantizer, u, **fix_draws())
        large = verbs.quantize(quantizer, 4.0 * u, 4.0, **fix_draws())
        assert np.allclose(large, 4.0 * once, rtol=1e-15, atol=0), (
            f"{u} is decoded as {once}, but 4 times this vector at scale 4 as {large}; "
            f"make sure that encode divides by the scale and decode multiplies by it"
        )


def single(quantizer: Any) -> None:
    """Float32 goes the same way."""
    for u in inputs(quantizer, 5, 0.9, seed=4):
        u = u.astype(np.float32)
        received = verbs.receive(quantizer, verbs.send(quantizer, u, **fix_draws()), np.float32(1.0), KEY)
        simulated = verbs.quantize(quantizer, u, **fix_draws())
        assert np.array_equal(received, simulated), f"receive returns {received}, but quantize {simulated}"


def randomness(quantizer: Any) -> None:
    """Equal randomness gives equal codes, and the decoder needs none."""
    for u in inputs(quantizer, 1, 0.7, seed=5):
        codes = verbs.encode(quantizer, u, 1.0, stream(7, "encoder"), KEY)
        again = verbs.encode(quantizer, u, 1.0, stream(7, "encoder"), KEY)
        assert np.array_equal(codes, again), (
            "two encoders with equal generators send different codes; draw only from rng"
        )
        arrived, twice = verbs.decode(quantizer, codes, 1.0, KEY), verbs.decode(quantizer, codes.copy(), 1.0, KEY)
        assert np.array_equal(arrived, twice), "decode gives two vectors for the same codes"


def damage(quantizer: Any) -> None:
    """Damaged messages are refused."""
    message = verbs.send(quantizer, np.zeros(quantizer.dim), **fix_draws())
    size = message.nbits
    damaged = {
        "with an extra bit": Message(np.zeros((size + 64) // 64, np.uint64), size + 1),
        "without its last bit": Message(message.words[: max(size + 62, 0) // 64], size - 1),
    }
    last = (1 << size % 64) - 1 if size % 64 else 2**64 - 1
    if size % 64:
        stray = message.words.copy()
        stray[-1] |= np.uint64(1 << 63)
        damaged["with a stray bit"] = Message(stray, size)
    if 2**size > points(quantizer) and not verbs.tail.has(quantizer):
        ones = np.full_like(message.words, np.uint64(2**64 - 1))
        ones[-1] = np.uint64(last)
        damaged["that no encoder sends"] = Message(ones, size)
    for what, one in damaged.items():
        try:
            verbs.receive(quantizer, one, shared=KEY)
        except DecodeError:
            continue
        raise AssertionError(f"a message {what} is decoded without a DecodeError")


QUANTIZERS = (arrays, messages, arrival, scaling, single, randomness, damage)


def length(quantizer: Any) -> str:
    """The size of a message."""
    size = verbs.nbits(quantizer)
    if verbs.tail.has(quantizer):
        sizes = [verbs.send(quantizer, u, **fix_draws()).nbits for u in inputs(quantizer)]
        return f"{min(sizes)} to {max(sizes)} bits per message on test vectors; {size} at most."
    return f"{size} bits per message, {size / quantizer.dim:.3g} per coordinate."


def mean(quantizer: Any) -> str:
    """Whether the mean of many draws is the vector itself, for a dense, a sparse and a spiky one."""
    for name, u in declared_bounds.list_bias_inputs(quantizer).items():
        if bias := declared_bounds.measure_bias(u, draw_outputs(quantizer, u, DRAWS)):
            return f"Biased: the mean of {DRAWS} draws is off by {bias:.0%} of {name} vector's length."
    return f"Unbiased within sampling error ({DRAWS} draws each for a dense, a sparse and a spiky vector)."

"""Only the bytes of a message reach a student's decoder, and a codec's score comes from that message."""

import contextlib
import os
import sys
from typing import Any

import numpy as np
import pytest

import dqlab as dq
from dqlab import coursework

SHORTCUTS = {
    "a global": "def encode(x):\n global last\n last = x\n return b''\nlast = 0\ndecode = lambda m: last",
    "a list": "seen = [0]\nencode = lambda x: seen.append(x) or b''\ndecode = lambda m: seen[-1]",
    "a dict": "seen = {}\nencode = lambda x: seen.update(x=x) or b''\ndecode = lambda m: seen.get('x', 0)",
    "an attribute": "encode = lambda x: setattr(decode, 'x', x) or b''\ndecode = lambda m: getattr(decode, 'x', 0)",
    "a subclass": "class B(bytes): pass\ndef encode(x):\n m = B()\n m.x = x\n return m\n"
    "decode = lambda m: getattr(m, 'x', 0)",
}


@pytest.mark.parametrize("forks", [True, False])
@pytest.mark.parametrize("shortcut", SHORTCUTS)
def test_nothing_passes_beside_the_message(shortcut: str, forks: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    notebook: dict[str, Any] = {}
    exec(SHORTCUTS[shortcut], notebook)
    if not forks:
        monkeypatch.setattr(sys, "platform", "darwin")
    assert coursework.round_trip(notebook["encode"], notebook["decode"], (7,), ()) == (b"", 0)
    assert notebook["decode"](notebook["encode"](7)) == 7


@pytest.mark.skipif(sys.platform != "linux", reason="the encoder is forked on Linux only")
def test_only_the_encoder_may_not_write_files(tmp_path: Any) -> None:
    with pytest.raises(AssertionError, match="may not write files"):
        coursework.round_trip((tmp_path / "x").write_bytes, list, (b"7",), ())
    assert not (tmp_path / "x").exists() and (tmp_path / "x").write_bytes(b"7") == 1


@pytest.mark.parametrize(
    "encode, decode, words",
    [
        (lambda: [1], list, "should return bytes, not list"),
        (lambda: 1 // 0, list, "encoder failed.*ZeroDivisionError"),
        (bytes, lambda message: message[0], "decoder failed.*IndexError"),
        (bytes, lambda message: None, "is a return missing"),
        (bytes, lambda message: "text", "array of numbers, not str"),
        (bytes, lambda message: [np.nan], "NaN or infinity"),
        (lambda: dq.bits.int_to_message(1, 8), list, "encoder failed: write it yourself.*dqlab.bits"),
        (bytes, lambda message: dq.theory.rate_distortion.gaussian_bound(1), "decoder failed: write.*dqlab.theory"),
    ],
)
def test_what_is_refused(encode: Any, decode: Any, words: str) -> None:
    with pytest.raises(AssertionError, match=words):
        coursework.round_trip(encode, decode, (), ())


@pytest.mark.skipif(sys.platform != "linux", reason="only a forked encoder is interrupted")
def test_an_encoder_is_stopped_at_its_first_call_of_the_library():
    def encode():
        dq.theory.rate_distortion.gaussian_bound(1)
        os._exit(0)

    with pytest.raises(AssertionError, match="write it yourself: your code calls dqlab.theory"):
        coursework.round_trip(encode, list, (), ())


def test_an_encoder_that_catches_the_refusal_is_still_refused():
    def encode():
        with contextlib.suppress(AssertionError):
            dq.theory.rate_distortion.gaussian_bound(1)
        return b"7"

    with pytest.raises(AssertionError, match="write it yourself: your code calls dqlab.theory"):
        coursework.round_trip(encode, list, (), ())


def test_the_score_of_a_matrix_worked_by_hand() -> None:
    """Row variances 16 and 0 at 1 bit: the first row gets 2 bits, so the bound is 1/16. Decoding 3 for 4 attains it."""
    matrix = np.array([[4.0] * 8, [0.0] * 8])
    codec = lambda g, budget: bytes([3, 0]), lambda message: np.outer(list(message), np.ones(8))
    assert coursework.score_codec(*codec, matrix, 2) == pytest.approx((2, 1 / 16, 1 / 16, 0), abs=1e-9)
    with pytest.raises(AssertionError, match="has 2 bytes, and the budget is 1"):
        coursework.score_codec(*codec, matrix, 1)
    with pytest.raises(AssertionError, match="should return shape"):
        coursework.score_codec(*codec, matrix[:1], 2)
    with pytest.raises(ValueError, match="gradient: expected"):
        coursework.score_codec(*codec, 0 * matrix, 2)
    with pytest.raises(ValueError, match="budget: expected"):
        coursework.score_codec(*codec, matrix, 0)


def test_a_gradient_depends_only_on_its_stream() -> None:
    first, again, other = (coursework.draw_layer_gradient(dq.stream(seed, "gradient")) for seed in (1, 1, 2))
    assert np.array_equal(first, again) and not np.shares_memory(first, again) and not np.array_equal(first, other)
    assert np.linalg.matrix_rank(first.astype(np.float32)) <= 32

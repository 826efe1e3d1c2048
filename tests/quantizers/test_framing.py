"""Quantizers of users with floats beside their codes, and with messages of variable length."""

import zlib
from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab import quantizers as dqq
from dqlab.bits import DecodeError, Message
from dqlab.torch.frames import frame_for

X = np.random.default_rng(0).standard_normal((40, 8))
NODES = dq.problems.DecentralisedLogistic.from_data(X, np.sign(X[:, 0]), nodes=4, strength=0.1)
STAR = dq.networks.Mixing.from_matrix(np.array([[2, 1, 1, 1], [1, 4, 0, 0], [1, 0, 4, 0], [1, 0, 0, 4]]) / 5)
seen = []


@dq.quantizer(compiled=False)
class Signs(NamedTuple):
    dim: int

    def encode(self, u, scale, rng, shared):
        return u > 0, np.abs(u).mean()

    def decode(self, codes, scale, shared):
        signs, size = codes
        return size * (2.0 * signs - 1)

    def alphabet(self):
        return 2

    def floats(self):
        return 1


@dq.quantizer(compiled=False)
class Zipped(NamedTuple):
    dim: int

    def encode(self, u, scale, rng, shared):
        data = zlib.compress(np.where(abs(u) > abs(u).max() / 2, u / scale, 0).astype(np.float32).tobytes())
        seen.append(len(data))
        return np.frombuffer(data, np.uint8)

    def decode(self, codes, scale, shared):
        return scale * np.frombuffer(zlib.decompress(codes.astype(np.uint8).tobytes()), np.float32).astype(float)

    def alphabet(self):
        return 256

    def max_length(self):
        return 4 * self.dim + 31


def build_peaks(compiled):
    @dq.quantizer(compiled=compiled)
    class Peaks(NamedTuple):
        dim: int

        def encode(self, u, scale, rng, shared):
            large = np.flatnonzero(np.abs(u) > np.abs(u).max() / 2)
            return 2 * large + (u[large] < 0), np.abs(u).max() / 2

        def decode(self, codes, scale, shared):
            q = np.zeros(self.dim)
            for code in codes[0]:
                q[code // 2] = codes[1][0] * (1 - 2 * (code % 2))
            return q

        def alphabet(self):
            return 2 * self.dim

        def max_length(self):
            return self.dim

        def floats(self):
            return 1

    return Peaks(8)


@pytest.mark.parametrize("q", [Signs(8), Zipped(8), build_peaks(False)], ids=repr)
def test_the_contracts_hold(q):
    report = dq.testing.check(q)
    assert report, report


def test_a_float_costs_32_bits():
    message = dqq.send(Signs(64), u := np.arange(64.0) - 9)
    assert message.nbits == dqq.nbits(Signs(64)) == 96
    assert np.array_equal(dqq.receive(Signs(64), message), np.where(u > 0, 1, -1) * np.float32(abs(u).mean()))
    assert dq.run("EF21", NODES, Signs(8), stepsize=0.1, steps=3).bits[-1] == 3 * 4 * 40


def test_a_message_says_how_long_it_is():
    q = build_peaks(False)
    short, long, empty = (dqq.send(q, u) for u in (np.eye(8)[2], np.ones(8), np.zeros(8)))
    assert (empty.nbits, short.nbits, long.nbits, dqq.nbits(q)) == (36, 40, 68, 68)
    assert np.array_equal(dqq.receive(q, Message.from_bytes(short.to_bytes(), 40)), np.eye(8)[2] / 2)
    with pytest.raises(DecodeError, match="announces 1 codes, and has 2"):
        dqq.receive(q, Message(short.words, 44))


RUNS = {
    "server": ("EF21", {"stepsize": 0.5}, 0),
    "nodes": (
        "choco_sgd",
        {"mixing": STAR, "work": dq.clock.FixedBatch(2), "stepsize": 0.1, "gamma": 0.2, "record": 2},
        0,
    ),
    "sparse": ("prox_gd", {"batch": 2, "stepsize": 0.1, "penalty": 1e-3, "record": 2}, 8),
}


@pytest.mark.parametrize("family", RUNS)
def test_runs_and_budgets_count_every_message(family):
    name, options, mask = RUNS[family]
    run = dq.run(name, NODES, Zipped(8), budget_bits=9000, **options)
    seen.clear()
    longer = dq.run(name, NODES, Zipped(8), steps=run.steps + 1, **options)
    sizes = (6 + 8 * np.array(seen) + mask).reshape(-1, 4)
    assert len(set(seen)) > 1 and longer.bits_up[-1] == sizes.sum() > 9000 >= run.bits_up[-1] == sizes[:-1].sum()
    if family == "nodes":
        assert longer.bits_links[-1] == (sizes @ [3, 1, 1, 1]).sum()


def test_a_compiled_run_counts_what_send_packs():
    q = build_peaks(True)
    run = dq.run("EF21", NODES, q, stepsize=0.5, steps=8)
    x, g, bits = np.zeros(8), np.zeros((4, 8)), 0
    for _ in range(8):
        for k in range(4):
            message = dqq.send(q, dq.problems.worker_gradient(NODES, k, x) - g[k])
            g[k] += dqq.receive(q, message)
            bits += message.nbits
        x -= 0.5 * g.mean(axis=0)
    assert np.allclose(run.final, x) and run.bits[-1] == bits < 8 * 4 * dqq.nbits(q)


def test_the_hook_sends_only_the_bytes_of_each_message():
    frame, sizes = frame_for(Zipped, 64), []
    for u in (np.eye(64)[3], np.linspace(1, 2, 64) ** 0.5):
        data, bits = frame.write(u, dq.stream(0), 0)
        assert (
            np.allclose(frame.read(data + b"more", 0, np.float64, 0)[0], u)
            and bits == 9 + 8 * seen[-1] + 32 * frame.scaled
        )
        sizes.append(len(data))
    assert sizes[0] < sizes[1] / 4


def define(**methods):
    usual = {"decode": lambda self, codes, scale, shared: np.zeros(8), "alphabet": lambda self: 2}
    return dq.quantizer(type("Mine", (NamedTuple("Fields", [("dim", int)]),), usual | methods), compiled=False)(8)


@pytest.mark.parametrize(
    ("returned", "declared", "message"),
    [
        (np.zeros(9, int), {"max_length": lambda self: 8}, "max_length"),
        (np.full(3, 2), {"max_length": lambda self: 8}, "2"),
        (np.zeros(8, int), {"floats": lambda self: 1}, "returns a pair"),
        ((np.zeros(8, int), [1.0, 2.0]), {"floats": lambda self: 1}, "another number of floats"),
        ((np.full(8, 0.5), 1.0), {"floats": lambda self: 1}, "expected integers as codes"),
        ((np.zeros(8, int), 1.0), {}, r"floats\(self\)"),
        (np.zeros(9), {}, r"floats\(self\)"),
    ],
)
def test_codes_that_contradict_their_class_are_refused(returned, declared, message):
    q = define(encode=lambda self, u, scale, rng, shared: returned, **declared)
    with pytest.raises(ValueError, match=message):
        dqq.send(q, np.ones(8))
    with pytest.raises(ValueError, match=message):
        dq.run("EF21", NODES, q, stepsize=0.1, steps=1)


def test_check_finds_a_bias_that_only_sparse_vectors_show():
    def encode(self, u, scale, rng, shared):
        return np.zeros(0, int), u if np.count_nonzero(u) > 2 else u * (abs(u) > abs(u).max() / 2)

    q = define(
        encode=encode, decode=lambda self, codes, scale, shared: codes[1], floats=lambda self: 8, length=lambda self: 0
    )
    assert dq.testing.check(q).measured[1].endswith("10% of a sparse vector's length.")
    assert dq.testing.check(dqq.QSGD(levels=1, dim=8)).measured[1].startswith("Unbiased")

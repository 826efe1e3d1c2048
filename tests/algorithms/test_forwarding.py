"""A worker who sees only its own bits and the bytes of the downlink knows every model. This is the whole protocol."""

from unittest import mock

import numpy as np
import pytest

import dqlab as dq
from dqlab._jit._generic import plain
from dqlab.algorithms import adaptive
from dqlab.algorithms.admm._fixed import first_scales, fixed_signs

DIM = 5


def build_problem(workers):
    rng = np.random.default_rng(0)
    shapes = list(zip(rng.uniform(1, 20, (workers, DIM)), rng.normal(size=(workers, DIM)), strict=True))
    values = [lambda x, h=h, c=c: h @ (x - c) ** 2 / 2 for h, c in shapes]
    return dq.problems.from_functions(values, [lambda x, h=h, c=c: h * (x - c) for h, c in shapes], DIM)


class Link:
    """One worker's end of the link."""

    def __init__(self, me, workers):
        self.me = me
        self.workers = workers
        self.own = []
        self.received = []
        self.chosen = []  # common randomness

    def transmit(self, wire, t, bits, worker):
        if worker == self.me:
            self.own += bits.tolist()
        return dq.transmit_exactly(wire, t, bits, worker)

    def broadcast(self, wire, t, bits):
        assert bits.dtype == bool
        self.received += np.unpackbits(np.frombuffer(np.packbits(bits).tobytes(), np.uint8), count=bits.size).tolist()
        return dq.broadcast(wire, t, bits)

    def choose(self, wire, workers, participants):
        self.chosen.append(np.arange(workers) if participants is None else dq.sample_workers(wire, participants))
        return self.chosen[-1]

    def run(self, function, **options):
        send = plain(adaptive.send_signs)
        forward = plain(adaptive.forward_bits)
        with (
            mock.patch.multiple(
                adaptive,
                transmit_exactly=self.transmit,
                broadcast=self.broadcast,
                send_signs=send,
                forward_bits=forward,
            ),
            mock.patch.multiple(fixed_signs, send_signs=send, forward_bits=forward, choose_workers=self.choose),
            mock.patch.multiple(first_scales, transmit_exactly=self.transmit, forward_bits=forward),
        ):
            run = function(build_problem(self.workers), steps=40, record="iterates", **options)
        assert len(self.received) == run.bits_down[-1]
        return run

    def read(self, senders, length):
        """Every sender's next message."""
        rows = min(len(senders), self.workers - 1)
        heard = np.reshape(self.received[: rows * length], (rows, length)).astype(bool)
        del self.received[: rows * length]
        if len(senders) < self.workers:
            return heard
        own = np.array(self.own[:length], bool)
        del self.own[:length]
        relative = np.logical_xor.accumulate(np.vstack([np.zeros(length, bool), heard]))
        return relative ^ relative[list(senders).index(self.me)] ^ own


class Follower:
    """The states of all workers, by the rule in the docstrings."""

    def __init__(self, link, rate, increment, shrinkage, growth):
        self.link = link
        self.per_round = rate * DIM
        self.factors = [None, shrinkage, 1, 1, growth]
        self.s = np.zeros((link.workers, DIM))
        self.increments = np.full_like(self.s, increment)
        self.streaks = np.zeros(self.s.shape, int)

    def follow(self, t, senders):
        turns = range(int(t * self.per_round), int((t + 1) * self.per_round))
        for k, bits in zip(senders, self.link.read(senders, len(turns)), strict=True):
            for turn, sign in zip(turns, np.where(bits, 1, -1), strict=True):
                at = k, turn % DIM
                self.streaks[at] = self.streaks[at] + sign if self.streaks[at] * sign > 0 else sign
                self.increments[at] *= self.factors[min(abs(self.streaks[at]), 4)]
                self.s[at] += sign * self.increments[at]


@pytest.mark.parametrize(("workers", "me", "rate"), [(4, 0, 1), (4, 2, 0.5), (3, 2, 1.5), (1, 0, 1)])
def test_ef21(workers, me, rate):
    link = Link(me, workers)
    run = link.run(dq.algorithms.ef21_adaptive, rate=rate, stepsize=0.01)
    assert len(link.own) + len(link.received) == run.bits_up[-1]
    follower = Follower(link, rate, 1.0, 0.5, 2.0)
    x = np.zeros(DIM)
    for t in range(40):
        follower.follow(t, range(workers))
        x = x - 0.01 * follower.s.mean(axis=0)
        np.testing.assert_allclose(x, run.iterates[t + 1], atol=1e-14)
    assert not link.received


@pytest.mark.parametrize(
    ("me", "rate", "participants", "penalty"), [(0, 1, None, 0), (3, 0.5, None, 2.0), (1, 1, 2, 0), (2, 1.5, 4, 0)]
)
def test_admm_with_a_fixed_rho(me, rate, participants, penalty):
    link = Link(me, 4)
    run = link.run(dq.algorithms.admm_adaptive, rate=rate, participants=participants, penalty=penalty, increment=0.4)
    exponents = link.read(link.chosen[0], 20).reshape(-1, 2, 10) @ 2 ** np.arange(10) - 512
    _, curvature = np.mean(2.0**exponents, axis=0)
    rho = curvature / 10
    follower = Follower(link, rate, 0.4, 0.6, 1.6)
    for t, senders in enumerate(link.chosen):
        follower.follow(t, senders)
        mean = follower.s.mean(axis=0)
        x = np.sign(mean) * np.maximum(np.abs(mean) - penalty / rho, 0)
        np.testing.assert_allclose(x, run.iterates[t + 1], atol=1e-13)
    assert not link.received and run.stepsize == pytest.approx(1 / rho)


@pytest.mark.parametrize(
    ("name", "options", "extra"),
    [("ef21_adaptive", {"stepsize": 0.01}, 0), ("admm_adaptive", {"stepsize": 0.2}, 2 * 20)],
)
def test_the_model_is_sent_if_that_is_shorter(name, options, extra):
    """ADMM also forwards the first exponents."""
    run = dq.run(name, build_problem(3), rate=32, steps=8, **options)
    assert run.bits_down[-1] == 8 * 64 * DIM + extra
    assert dq.run(name, build_problem(3), rate=31, steps=8, **options).bits_down[-1] < run.bits_down[-1]

"""Blockwise: any quantizer, with one scale and one key per block."""

import pickle
from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab import quantizers as dqq
from dqlab.bits import DecodeError
from dqlab.quantizers._contracts.messages import QUANTIZERS
from dqlab.quantizers.blockwise import Blockwise
from dqlab.quantizers.elias_qsgd import EliasQSGD
from dqlab.streams import stream
from tests.support import baselines


@dq.quantizer(compiled=False)
class Peaks(NamedTuple):
    """A user's class in plain Python, with a float and a variable length."""

    dim: int

    def encode(self, u, scale, rng, shared):
        large = np.flatnonzero(np.abs(u) > np.abs(u).max() / 2)
        return 2 * large + (u[large] < 0), np.abs(u).max() / scale

    def decode(self, codes, scale, shared):
        q = np.zeros(self.dim)
        q[codes[0] // 2] = np.nan_to_num(codes[1]) * scale * (1 - 2 * (codes[0] % 2))
        return q

    def alphabet(self):
        return 2 * self.dim

    def max_length(self):
        return self.dim

    def floats(self):
        return 1


@dq.quantizer(compiled=False)
class Thirds(NamedTuple):
    """A user's class for the unit ball, which declares `declared` symbols and sends 7."""

    dim: int
    declared: int = 7

    def encode(self, u, scale, rng, shared):
        assert np.linalg.norm(u) <= scale
        return np.rint(3 * u / scale).astype(np.int64) % 7

    def decode(self, codes, scale, shared):
        return ((codes + 3) % 7 - 3) * scale / 3

    def alphabet(self):
        return self.declared


INNER = {  # with the bits that every block adds
    "ScaledSign": (dqq.ScaledSign(8), 0),
    "LowPrecision": (dqq.LowPrecision(7, 16), 0),
    "UniformScalar": (dqq.UniformScalar(16, 4), 32),
    "own pack": (dqq.TopK(3, 16), 0),
    "variable length": (EliasQSGD(7, 16), 5),
    "Python, variable length": (Peaks(8), 0),
    "Python": (Thirds(1), 32),
}
every_inner = pytest.mark.parametrize("name", INNER)


@every_inner
def test_contracts_extremes_divergence_and_damage(name):
    q = Blockwise(INNER[name][0], 37)
    for contract in QUANTIZERS:
        contract(q)
    baselines.assert_matches_reference(q)
    baselines.assert_takes_extremes(q)
    baselines.assert_survives_divergence(q)
    baselines.assert_refuses_damage(q, trials=100)
    assert pickle.loads(pickle.dumps(q)) == q


@every_inner
def test_a_scale_is_sent_only_where_the_message_has_none(name):
    inner, added = INNER[name]
    assert dqq.nbits(Blockwise(inner, inner.dim)) == 16 + dqq.nbits(inner) + added


def test_small_blocks_keep_their_precision():
    u = stream(0, "u").uniform(0.5, 1, (5, 4)) * 10.0 ** np.arange(0, -25, -5)[:, None]
    np.testing.assert_allclose(dqq.quantize(Blockwise(dqq.UniformScalar(16, 4), 20), u.ravel()), u.ravel(), rtol=0.13)


def test_a_class_without_a_domain_gets_the_unit_ball():
    assert np.allclose(dqq.quantize(Blockwise(Thirds(3), 3), [10.0, -20.0, 20.0]), [10, -20, 20], rtol=1e-5)


def test_the_inner_dim_may_be_a_property():
    q = Blockwise(dqq.Codebook([[-1.0, 0.0], [1.0, 0.0], [0.0, 1.0]], covering_radius=1.5), 3)
    assert np.allclose(dqq.quantize(q, [0.0, 50.0, -7.0]), [0, 50, -7], rtol=1e-5)


def test_a_draw_that_rounds_everything_to_zero_does_not_add_scales():
    assert not any(Blockwise(dqq.LowPrecision(1, size), 9).scaled for size in range(1, 9))


@pytest.mark.parametrize("inner", [dqq.LowPrecision(2, 8), dqq.CoordinateUniform(1.0, 3, 8), dqq.RandK(2, 8)])
def test_it_is_unbiased_with_independent_blocks(inner):
    baselines.assert_unbiased(Blockwise(inner, 21))
    q = Blockwise(inner, 400)
    rows = dqq.quantize(q, np.tile(np.linspace(0.2, 1, 8), 50), 1.0, stream(0, "encode"), 1).reshape(50, 8)
    assert len(np.unique(rows, axis=0)) > 10
    assert (q.keyed, q.randomised) == (isinstance(inner, dqq.RandK), not isinstance(inner, dqq.RandK))


def test_codes_that_the_inner_class_rejects_are_refused():
    q = Blockwise(dqq.LowPrecision(7, 16), 16)
    message = dqq.send(q, np.ones(16))
    message.words[0] |= np.uint64(15 << 16)
    with pytest.raises(DecodeError):
        dqq.receive(q, message)


def test_a_run_counts_real_lengths_and_checks_a_users_codes():
    problem = dq.problems.random_spectrum(4.0, stream(0, "problem"), n=20)
    q = Blockwise(Peaks(8), 20)
    run = dq.run(dq.algorithms.EF21(0.05), problem, q, steps=1)
    assert run.bits[-1] == dqq.send(q, dq.problems.gradient(problem, np.zeros(20))).nbits < dqq.nbits(q)
    with pytest.raises(ValueError, match="code"):
        dq.run(dq.algorithms.EF21(0.05), problem, Blockwise(Thirds(2, declared=2), 20), steps=1)


def test_bad_arguments_are_named():
    with pytest.raises(TypeError, match="quantizer"):
        Blockwise(dqq.ScaledSign, 8)
    with pytest.raises(ValueError, match="dim"):
        Blockwise(dqq.ScaledSign(4), 0)
    with pytest.raises(ValueError, match="negative"):
        Blockwise(dqq.UniformGain(1.0, 3.0, 5), 8)

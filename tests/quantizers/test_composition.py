"""`Composed` and `Contractive`: lengths, constants, and every kind of inner quantizer."""

import math
import pickle
from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab import quantizers as dqq
from dqlab._jit._generic import unchecked
from dqlab.comparison.entries import specs
from dqlab.quantizers._contracts import messages as contracts
from tests.support.plain import uncompiled  # noqa: F401

DIM = 6
CENTRE = np.arange(1.0, DIM + 1)
PROBLEM = dq.problems.from_functions(lambda x: np.sum((x - CENTRE) ** 2) / 2, lambda x: x - CENTRE, DIM, L=1, mu=1)


@dq.quantizer(compiled=False)
class Lazy(NamedTuple):
    """Twice the vector or nothing, by a fair coin: plain Python, and of variable length."""

    dim: int

    def encode(self, u, scale, rng, shared):
        codes = (2 * u / scale).astype(np.float32).view(np.uint32).astype(np.int64)
        return codes[: rng.choice([0, self.dim])]

    def decode(self, codes, scale, shared):
        return scale * np.resize(codes.astype(np.uint32).view(np.float32), self.dim)

    def alphabet(self):
        return 2**32

    def max_length(self):
        return self.dim

    def relative_variance(self):
        return 1.0


def measure_error(q, u):
    rng = np.random.default_rng(0)
    with unchecked():
        return np.mean([np.sum((dqq.quantize(q, u, 1.0, rng, key) - u) ** 2) for key in range(2000)]) / (u @ u)


def test_only_signs_exponents_and_the_indices_of_top_k_are_sent():
    assert dqq.nbits(dqq.Composed(dqq.RandK(10, 123), dqq.Natural)) == 90
    message = dqq.send(dqq.Composed(dqq.TopK(10, 123), dqq.Natural), np.arange(123.0))
    assert message.nbits == 90 + math.ceil(math.log2(math.comb(123, 10)))


def test_the_constants_are_attained():
    u = np.full(DIM, 4 / 3)  # the worst case of both Top-k and natural compression
    unbiased = dqq.Composed(dqq.RandK(3, DIM), dqq.Natural)
    assert measure_error(unbiased, u) == pytest.approx(dqq.relative_variance(unbiased), rel=0.03)
    for q in (dqq.Contractive(unbiased), dqq.Composed(dqq.TopK(3, DIM), dqq.Natural)):
        assert measure_error(q, u) == pytest.approx(1 - q.contraction(), rel=0.01)
        with pytest.raises(TypeError, match="biased"):
            dqq.relative_variance(q)


def test_ef21_converges_with_the_contractive_form_of_rand_k():
    run = dq.run("EF21", PROBLEM, dqq.Contractive(dqq.RandK(2, DIM)), stepsize="theory", steps=200)
    assert np.allclose(run.final, CENTRE)


def test_a_plain_quantizer_of_variable_length_is_counted_message_by_message():
    q = dqq.Composed(dqq.TopK(3, DIM), dqq.Contractive(Lazy(3)))
    contracts.messages(q)
    assert type(pickle.loads(pickle.dumps(q))) is type(q)
    run = dq.run("EF21", PROBLEM, q, stepsize="theory", steps=300)
    assert np.allclose(run.final, CENTRE)
    assert set(np.diff(run.bits_up)) == {5 + 2, 5 + 2 + 3 * 32}  # indices, count, values


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "build",
    [
        lambda: dqq.Composed(dqq.TopK(3, DIM), dqq.EliasQSGD(2, 3)),
        lambda: dqq.Composed(dqq.RandK(3, DIM), dqq.Float16),
        lambda: dqq.Composed(dqq.RandK(3, DIM), dqq.Blockwise(dqq.UniformScalar(4, 3), 3)),
        lambda: dqq.Contractive(dqq.PermK(4, DIM)),
        lambda: dqq.Blockwise(dqq.PermK(4, DIM), 20),
        lambda: dqq.Blockwise(dqq.Composed(dqq.TopK(3, DIM), dqq.Natural), 20),
        lambda: dqq.Blockwise(dqq.Contractive(dqq.EliasQSGD(2, 3)), 20),
    ],
)
def test_nested_quantizers_keep_the_contracts(build):
    q = build()
    for contract in contracts.QUANTIZERS:
        contract(q)


@pytest.mark.parametrize(
    ("build", "message"),
    [
        (lambda: dqq.Contractive(dqq.TopK(1, 4)), "unbiased: .*relative_variance"),
        (lambda: dqq.Contractive(dqq.Natural), "unbiased: expected a quantizer"),
        (lambda: dqq.Composed(dqq.Natural(4), dqq.RandK(1, 4)), "sparsifier: .*RandK, TopK or PermK"),
        (lambda: dqq.Composed(dqq.RandK(2, 4), dqq.Natural(4)), "values: expected dim = 2"),
        (lambda: dqq.Composed(dqq.RandK(2, 4), dqq.UniformScalar(4, 2)), "values: .*Blockwise"),
        (lambda: dqq.Composed(dqq.RandK(2, 4), dqq.Identity), "values: "),
    ],
)
def test_unfit_parts_are_named(build, message):
    with pytest.raises((TypeError, ValueError), match=message):
        build()


def test_experiment_files_name_them_without_dimensions():
    def read(entry):
        return specs.part(entry, ["quantizer"], specs.QUANTIZERS, {"dim": DIM})

    composed = {"kind": "Composed", "sparsifier": {"kind": "PermK", "workers": 2}, "values": "Natural"}
    q = read({"kind": "Contractive", "unbiased": composed})
    assert repr(q) == repr(dqq.Contractive(dqq.Composed(dqq.PermK(2, DIM), dqq.Natural(3))))
    assert repr(read(specs.described(q, DIM))) == repr(q)
    with pytest.raises(specs.Unclear, match="values.*needs levels"):
        read(composed | {"values": "natural dithering"})

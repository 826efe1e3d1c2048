"""A quantizer without `dim` is the one with it, wherever it meets a vector."""

import copy
import inspect
import pickle
from collections import namedtuple
from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab import quantizers as dqq
from dqlab.comparison._export.script import Script
from dqlab.lab.store.keys import Describer
from dqlab.quantizers._interface.unsized import bind_dim
from tests.support.records.table import TABLE

V = np.random.default_rng(0).standard_normal(12)


@dq.quantizer(compiled=False)
class Signs(NamedTuple):
    size: float
    dim: int

    def encode(self, u, scale, rng, shared):
        return (u > 0).astype(np.int64)

    def decode(self, codes, scale, shared):
        return scale * type(scale)(self.size) * (2 * codes - 1).astype(type(scale))

    def alphabet(self):
        return 2


@dq.quantizer(compiled=False)
class Sevens(namedtuple("Sevens", "size dim")):
    encode, decode, alphabet = Signs.encode, Signs.decode, Signs.alphabet

    def __new__(cls, size, dim):
        if size <= 0:
            raise ValueError("size: expected a positive number")
        if not isinstance(dim, int) or dim % 7:
            raise ValueError("dim: expected a multiple of 7")
        return super().__new__(cls, size, dim)


@pytest.mark.parametrize("record", TABLE, ids=lambda record: record.cls.__name__)
def test_every_quantizer_of_the_library_can_leave_it_out(record):
    signature = inspect.signature(record.cls)
    for example in record.examples:
        if type(example) is not tuple:
            continue
        arguments = signature.bind(*example).arguments
        whole = record.cls(**arguments)
        if "dim" in arguments and signature.parameters["dim"].default is inspect.Parameter.empty:
            del arguments["dim"]
        assert repr(bind_dim(record.cls(**arguments), whole.dim)) == repr(whole)


def test_a_decimal_grid_can_leave_it_out_although_it_has_a_constructor_of_its_own():
    assert bind_dim(dqq.DecimalGrid(digits=2, bound=10), 4) == dqq.DecimalGrid(digits=2, dim=4, bound=10)
    with pytest.raises(ValueError, match="digits"):
        dqq.DecimalGrid(digits=9, bound=10)


def test_each_vector_gives_its_own_dimension():
    q = dqq.TopK(k=3)
    for u in (V, V[:5]):
        assert np.array_equal(q(u), dqq.TopK(3, u.size)(u))
    message = dqq.send(q, V)
    with pytest.raises(ValueError, match=r"TopK\(kept=3\) has encoded vectors of 2 lengths.*with_dim"):
        dqq.receive(q, message)
    assert np.array_equal(dqq.receive(q, message, out=np.empty(12)), q(V))
    assert np.array_equal(dqq.receive(q.with_dim(12), message), q(V))


@pytest.mark.parametrize("make", [dqq.TernGrad, lambda **dim: Signs(0.5, **dim)], ids=["library", "own"])
def test_what_it_has_encoded_it_decodes(make):
    q, sized = make(), make(dim=12)
    with pytest.raises(ValueError, match="has encoded no vector"):
        dqq.nbits(q)
    expected = dqq.quantize(sized, V, rng=np.random.default_rng(1))
    message = dqq.send(q, V, np.random.default_rng(1))
    assert message.nbits == dqq.nbits(q) == dqq.nbits(sized)
    for got in (
        dqq.receive(q, message),
        q.decode(q.encode(V, np.random.default_rng(1))),
        q.quantize(V, seed=1),
        sized.quantize(V, np.random.default_rng(1)),
    ):
        assert np.array_equal(got, expected)


def test_the_other_formats_of_ternary_messages_take_it():
    q, sized = dqq.Threshold(), dqq.Threshold(12)
    codes = dqq.encode_selected(q, V, V > 0)
    codes = dqq.unpack_selected(q, dqq.pack_selected(q, codes))
    assert np.array_equal(dqq.decode_selected(q, codes), dqq.decode_selected(sized, codes))
    codes = dqq.encode(q, V)
    assert np.array_equal(dqq.unpack_sparse(q, dqq.pack_sparse(q, codes)), codes)
    assert np.array_equal(dqq.unpack_tight(q, dqq.pack_tight(q, codes)), codes)
    out = np.empty((1, 12))
    dqq.quantize_rows(q, V[None], 1.0, dq.stream(0), dq.stream(1), out)
    assert np.array_equal(out[0], sized(V))


def test_the_methods_of_a_library_class_check_short_calls():
    q = dqq.TernGrad(12)
    assert np.array_equal(q.decode(q.encode(V, np.random.default_rng(1))), q(V, seed=1))
    with pytest.raises(TypeError, match="give seed or rng"):
        q(V, np.random.default_rng(1), seed=1)


def test_compositions_pass_it_on():
    for short, long in [
        (dqq.Composed(dqq.TopK(3), dqq.Natural()), dqq.Composed(dqq.TopK(3, 12), dqq.Natural(3))),
        (dqq.Composed(dqq.TopK(3), dqq.Natural), dqq.Composed(dqq.TopK(3, 12), dqq.Natural(3))),
        (dqq.Composed(dqq.TopK(3, 12), dqq.Natural()), dqq.Composed(dqq.TopK(3, 12), dqq.Natural(3))),
        (dqq.Contractive(dqq.RandK(100)), dqq.Contractive(dqq.RandK(100, 200))),
        (dqq.Threshold(tensors=[5, 7]), dqq.Threshold(12, tensors=[5, 7])),
        (dqq.Blockwise(dqq.ScaledSign(4)), dqq.Blockwise(dqq.ScaledSign(4), 12)),
        (dqq.GainShape(dqq.Float32(), dqq.RATQ(1.0)), dqq.GainShape(dqq.Float32(1), dqq.RATQ(1.0, 12))),
    ]:
        assert repr(bind_dim(short, long.dim)) == repr(long)


@pytest.mark.parametrize(
    ("make", "message"),
    [
        (lambda: dqq.TopK(-1), "kept: expected"),
        (lambda: dqq.TopK(0.1), "kept: expected"),
        (lambda: dqq.TopK(), "missing"),
        (lambda: dqq.Eden(0), "bits: expected"),
        (lambda: dqq.Threshold(rule="best"), "rule: expected"),
        (lambda: dqq.Threshold(tensors=[5, -1]), "tensors: expected"),
        (lambda: dqq.UniformScalar(bits=0), "bits: expected"),
        (lambda: dqq.UniformScalar(4, bits=2), "give one of the two"),
        (lambda: dqq.Contractive(dqq.TopK(3)), "unbiased: expected"),
        (lambda: dqq.Composed(dqq.ScaledSign(), dqq.Natural), "sparsifier: expected"),
        (lambda: dqq.Blockwise(dqq.ScaledSign()), r"such as ScaledSign\(256\)"),
    ],
)
def test_wrong_parameters_fail_at_once(make, message):
    with pytest.raises((TypeError, ValueError), match=message):
        make()


def test_parameters_that_fit_some_dimension_do_not():
    assert dqq.TopK(10**6).with_dim(10**7).kept == 10**6
    assert dqq.InTurns(0.001).with_dim(4000).sent == 4
    assert dqq.SketchedSimQ(1.0, bits=20).with_dim(2**20).bits == 20
    assert Sevens(2.0)(V[:7]).size == 7
    with pytest.raises(ValueError, match="size: expected"):
        Sevens(-1)(V[:7])
    with pytest.raises(ValueError, match="kept: expected at most dim = 12"):
        dqq.TopK(13)(V)


def test_bits_stand_for_levels():
    assert dqq.nbits(dqq.UniformScalar(bits=4, dim=12)) == 48
    assert dqq.send(dqq.QSGD(bits=4), V).nbits == 48 + 32


@pytest.mark.parametrize("ask", [dqq.relative_variance, dqq.rate, dqq.alphabet, dqq.covering_radius, lambda q: q.dim])
def test_a_question_that_needs_it_says_so(ask):
    with pytest.raises((TypeError, ValueError, AttributeError), match=r"with_dim\(dim\)"):
        ask(dqq.RandK(3))


def test_it_is_a_value_whatever_it_has_encoded():
    used, new = dqq.Composed(dqq.TopK(3), dqq.Natural()), dqq.Composed(dqq.TopK(kept=3), dqq.Natural())
    used(V)
    assert used == new == pickle.loads(pickle.dumps(used)) == copy.deepcopy(used) and hash(used) == hash(new)
    assert eval(Script(has_file=False, copies_data=True).write(used), {"dq": dq}) == new
    first, second, other = (Describer().describe(one).digests for one in (used, new, dqq.TopK(4)))
    assert first == second != other


def test_distortion_and_the_contracts_take_it():
    short = dq.distortion([dqq.TopK(3), Signs(0.5)], V)
    long = dq.distortion([dqq.TopK(3, 12), Signs(0.5, 12)], V)
    assert [row.split()[:4] for row in str(short).splitlines()] == [row.split()[:4] for row in str(long).splitlines()]
    assert dq.testing.check(Signs(0.5))

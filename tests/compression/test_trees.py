"""Containers, tied arrays, and the types that `like=` restores."""

import collections
import dataclasses
import types

import ml_dtypes
import numpy as np
import pytest

import dqlab as dq
from dqlab.bits import DecodeError
from tests.support.arrays import compare, draw

pytestmark = pytest.mark.filterwarnings("error::UserWarning")
Moments = collections.namedtuple("Moments", "mu nu")


@dataclasses.dataclass(frozen=True)
class State:
    step: int
    moments: Moments


def restore(tree, **options):
    return dq.decompress(dq.compress(tree, **options), like=tree)


@pytest.mark.parametrize("tie", [lambda a: a, np.copy, np.asfortranarray, np.transpose, lambda a: a.T.copy()])
@pytest.mark.parametrize("shape", [(200, 200), (400, 100)])
def test_tied_arrays_are_sent_once_and_come_back_equal(tie, shape):
    table = draw(shape)
    data = dq.compress({"embedding": table, "head": tie(table)})
    got = dq.decompress(data)
    assert 1.95 * table.size < 8 * len(data) <= 2 * table.size
    assert np.array_equal(got["head"], tie(got["embedding"]))
    assert not np.shares_memory(got["head"], got["embedding"])


def test_permuted_and_reshaped_arrays_are_not_tied():
    table = draw((200, 200))
    tree = [table, table[::-1], table.reshape(100, 400), table.view(np.int32)]
    for got, sent in zip(dq.decompress(dq.compress(tree, bits=4)), tree, strict=True):
        assert (got.shape, got.dtype) == (sent.shape, sent.dtype)
        assert compare(got, sent) < 0.01


def test_naming_one_of_two_tied_arrays_makes_both_exact():
    tree = {"w": draw(100_000), "a": draw((40, 40), seed=1), "b": draw((40, 40), seed=1)}
    got = dq.decompress(dq.compress(tree, exact="b"))
    assert np.array_equal(got["a"], tree["a"]) and np.array_equal(got["b"], tree["b"])


def test_without_a_template_containers_are_dicts_lists_and_tuples():
    tree = [None, "sgd", State(3, Moments(draw(9), None)), {"a": draw(5)}.values(), (draw(n) for n in (2, 3))]
    none, text, state, values, generated = dq.decompress(dq.compress(tree))
    assert (none, text, state["step"]) == (None, "sgd", 3)
    assert type(state["moments"]) is tuple and state["moments"][1] is None
    assert [array.size for array in values + generated] == [5, 2, 3]


def test_a_template_restores_containers_and_dtypes():
    tree = collections.defaultdict(
        list,
        state=State(3, Moments(draw(2000).astype(ml_dtypes.bfloat16), draw(2000, ">f4", seed=1))),
        frozen=types.MappingProxyType({"scale": np.float16(2), "flag": True, "pair": Moments(0.5, 0.25)}),
    )
    got = restore(tree, bits=6)
    assert got.default_factory is list
    assert type(got["state"]) is State and type(got["state"].step) is int
    for array, sent in zip(got["state"].moments, tree["state"].moments, strict=True):
        assert array.dtype == sent.dtype
        assert 0 < compare(array, sent.astype(float)) < 1e-3
    assert got["state"].moments._fields == ("mu", "nu")
    assert repr(got["frozen"]) == repr(tree["frozen"])


def test_a_template_gives_the_order_of_the_keys():
    got = dq.decompress(dq.compress({"a": 1, "b": 2}), like={"b": 0, "a": 0})
    assert list(got.items()) == [("b", 2), ("a", 1)]


def test_tensors_come_back_as_tensors():
    torch = pytest.importorskip("torch")
    model = torch.nn.Sequential(torch.nn.Linear(200, 100), torch.nn.BatchNorm1d(100), torch.nn.Linear(100, 90))
    model[2].bfloat16()
    state = model.state_dict()
    got = restore(state, bits=6)
    assert type(got) is type(state) and got._metadata == state._metadata
    assert [(t.dtype, t.shape) for t in got.values()] == [(t.dtype, t.shape) for t in state.values()]
    assert 0 < compare(got["2.weight"].float().numpy(), state["2.weight"].float().numpy()) < 1e-3

    parameters = dq.decompress(dq.compress(model.parameters()), like=model.parameters())
    assert [type(one) for one in parameters] == [torch.nn.Parameter] * 6
    assert torch.equal(parameters[1], model[0].bias)
    named = dq.decompress(dq.compress(torch.nn.ParameterDict({"bias": model[0].bias})))
    assert named["bias"].shape == (100,)


def test_gradients_of_frozen_parameters_stay_none():
    torch = pytest.importorskip("torch")
    layer = torch.nn.Linear(100, 100)
    layer.bias.requires_grad_(False)
    layer(torch.randn(5, 100)).square().sum().backward()
    data = dq.compress(parameter.grad for parameter in layer.parameters())
    weight, bias = dq.decompress(torch.frombuffer(bytearray(data), dtype=torch.uint8), like=layer.parameters())
    assert bias is None and compare(weight.numpy(), layer.weight.grad.numpy()) < 0.2


def test_modules_and_complex_tensors_are_refused_with_the_cause():
    torch = pytest.importorskip("torch")
    with pytest.raises(TypeError, match=r"Linear; pass a state_dict\(\)"):
        dq.compress(torch.nn.Sequential(torch.nn.Linear(2, 2)))
    with pytest.raises(TypeError, match="Tensor of complex64"):
        dq.compress(torch.ones(3, dtype=torch.complex64))


def test_a_jax_tree_keeps_its_structure():
    jax = pytest.importorskip("jax")
    tree = {"moments": Moments(jax.numpy.asarray(draw((50, 50)), "bfloat16"), None), "count": jax.numpy.arange(3)}
    got = restore(tree)
    same = jax.tree.map(lambda a, b: isinstance(a, jax.Array) and a.dtype == b.dtype, got, tree)
    assert jax.tree.leaves(same) == [True, True]


def test_a_narrower_template_does_not_overflow():
    data = dq.compress(np.array([1e9, -np.inf, 1]), exact="*")
    assert dq.decompress(data, like=np.zeros(3, np.float16)).tolist() == [65504, -np.inf, 1]


def test_the_bytes_may_be_an_array_of_uint8():
    data = dq.compress(draw(100))
    assert np.array_equal(dq.decompress(np.frombuffer(data, np.uint8)), dq.decompress(data))


@pytest.mark.parametrize(
    ("sent", "like", "said"),
    [
        ({"w": draw((2, 3))}, {"w": draw((3, 2))}, r"like\['w'\]: has the shape \(3, 2\), and the data have \(2, 3\)"),
        ({"w": 1.0}, {"v": 1.0}, "has the key 'v'"),
        ({"w": 1.0, "v": 1.0}, {"w": 1.0}, "lacks the key 'v'"),
        ([draw(2)] * 2, [draw(2)], "has 1 items, and the data have 2"),
        ([draw(2)], [draw(2)] * 2, "has more than 1 items"),
        ([draw(2)], {"w": draw(2)}, "type dict, and the data have a list"),
        ([draw(2)], [None], r"like\[0\]: is None, and the data have an array"),
        ([draw(2), "text"], [draw(2)] * 2, "the data have text"),
        (None, [draw(2)], "the data have None"),
        (draw(2), np.arange(2), "the data have floats"),
        (np.array([300]), np.zeros(1, np.uint8), "cannot hold"),
    ],
)
def test_a_template_that_does_not_match_is_named(sent, like, said):
    with pytest.raises(DecodeError, match=said):
        dq.decompress(dq.compress(sent), like=like)

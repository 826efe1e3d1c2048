"""`dq.compress_update` and `dq.apply_update`, alone and in the recipe for Flower."""

import copy
import re
import sys
from types import SimpleNamespace

import numpy as np
import pytest

import dqlab as dq
from dqlab.bits import DecodeError
from tests.conftest import ROOT
from tests.support.arrays import compare, draw

pytestmark = pytest.mark.filterwarnings("error::UserWarning", "error::RuntimeWarning")
WEIGHT = draw((300, 400))
CHANGE = draw((300, 400), seed=1) / 100
CAUSAL = np.tri(40, dtype=bool)
ADDITIVE = np.where(CAUSAL, 0, -np.inf).astype("f4")
INDICES = dq.stream(0, "indices").integers(169, size=(49, 49))
BUFFERS = {
    "bool": (CAUSAL, ~CAUSAL),
    "unchanged infinities": (ADDITIVE, ADDITIVE),
    "changed infinities": (ADDITIVE, ADDITIVE.T),
    "running minimum": (np.full((40, 40), np.inf, "f4"), draw((40, 40))),
    "pruning mask": (np.ones((40, 40), "f4"), CAUSAL.astype("f4")),
    "finite additive mask": (np.zeros((40, 40), "f4"), np.where(CAUSAL, 0, -1e9).astype("f4")),
    "unsigned": (np.full(9, 200, "u1"), np.arange(9, dtype="u1")),
    "large integers": (np.array([-(2**62), 1]), np.array([2**62 + 1, 0])),
    "averaged indices": (INDICES * (1 - 1e-16), INDICES),
    "indices as floats": (INDICES - 50.0, INDICES.T - 50.0),
    "second moments": (draw((40, 40)) ** 2, 1e-20 * draw((40, 40), seed=2) ** 2),
    "overflow": (np.array([-3e38, 0.5, 1], "f4"), np.array([3e38, -0.5, 2], "f4")),
    "frozen": (draw((90, 90), "f2"), draw((90, 90), "f2")),
    "empty": (np.zeros((0, 3)), np.zeros((0, 3))),
}
REPLACED = {
    "update": {"w": draw(3)},
    "replaced": np.array([True]),
    "before": "digest",
    "extras": {0: draw(3, seed=1)},
    "levels": np.zeros(1, "i2"),
}


@pytest.mark.parametrize("name", BUFFERS)
def test_buffers_arrive_unchanged_and_weights_as_their_difference(name):
    old, new = BUFFERS[name]
    before = {"weight": WEIGHT, "buffer": old}
    original = copy.deepcopy(before)
    got = dq.apply_update(
        before, dq.compress_update(before, {"buffer": new, "weight": WEIGHT + CHANGE}, transform=False)
    )
    assert np.array_equal(got["buffer"], new)
    assert got["buffer"].dtype == old.dtype
    assert compare(got["weight"] - WEIGHT, CHANGE) < 0.2
    assert all(np.array_equal(before[key], original[key]) for key in before)
    assert not np.shares_memory(got["buffer"], old)


def test_names_are_those_of_the_model():
    before = {"w": WEIGHT, "head": [draw((40, 40)), draw((40, 40)) ** 2]}
    after = {"w": WEIGHT + CHANGE, "head": [1.01 * array for array in before["head"]]}
    got = dq.apply_update(before, dq.compress_update(before, after, exact="head.0", lossy="head.1"))
    assert [np.array_equal(*pair) for pair in zip(got["head"], after["head"])] == [True, False]


def test_tensors_and_iterators_keep_their_types():
    torch = pytest.importorskip("torch")
    before = torch.nn.Sequential(torch.nn.Linear(300, 200), torch.nn.LayerNorm(200).bfloat16())
    after = copy.deepcopy(before)
    for parameter in after.parameters():
        parameter.data *= 1.01
    got = dq.apply_update(before.parameters(), dq.compress_update(before.parameters(), after.parameters()))
    torch.testing.assert_close(got, list(after.parameters()), atol=1e-3, rtol=0)


@pytest.mark.parametrize(
    ("after", "said"),
    [
        ({"w": draw(3)}, "after: .* only one of them has 'n'"),
        ({"w": draw(4), "n": np.arange(3)}, r"after\['w'\]: expected the shape \(3,\)"),
        ({"w": None, "n": np.arange(3)}, r"after\['w'\]: expected an array"),
        ({"w": draw(3), "n": draw(3)}, r"after\['n'\]: expected int64"),
        ({"w": draw(3) * np.nan, "n": np.arange(3)}, r"after\['w'\]: expected finite"),
    ],
)
def test_states_that_do_not_match_are_named(after, said):
    with pytest.raises(ValueError, match=said):
        dq.compress_update({"w": draw(3), "n": np.arange(3)}, after)


@pytest.mark.parametrize(
    ("sent", "said"),
    [
        ({"w": draw(3)}, "not written by dq.compress_update"),
        ({"update": {"w": draw(3)}, "replaced": None}, "not written by"),
        ({"update": {"w": draw(3)}, "replaced": np.array([False]), "before": []}, "not written by"),
        ({"update": {"w": draw(2)}, "replaced": np.array([False])}, r"before\['w'\]: has the shape"),
        ({"update": {"w": np.zeros(10**6)}, "replaced": np.array([False])}, "entries"),
        ({"update": {"w": None}, "replaced": np.zeros(0, bool)}, "expected an array"),
        ({"update": {"w": np.arange(3)}, "replaced": np.array([False])}, "finite difference"),
        (REPLACED | {"extras": None}, "not written by"),
        (REPLACED | {"extras": {1: draw(3)}}, "not written by"),
        (REPLACED | {"extras": {"w": draw(3)}}, "not written by"),
        (REPLACED | {"extras": {0: draw(1)}}, "not written by"),
        (REPLACED | {"extras": {0: np.arange(3)}}, "not written by"),
        (REPLACED | {"levels": np.zeros(1)}, "not written by"),
        (REPLACED, "other weights"),
    ],
)
def test_bytes_that_are_no_update_of_this_model_are_refused(sent, said):
    with pytest.raises(DecodeError, match=said):
        dq.apply_update({"w": draw(3)}, dq.compress(sent))


def test_an_update_is_refused_twice_and_on_other_weights():
    before = {"weight": WEIGHT, "bias": draw(300)}
    data = dq.compress_update(before, before | {"weight": WEIGHT + CHANGE}, transform=False)
    nudged = WEIGHT.copy()
    nudged[-1, -1] = np.nextafter(nudged[-1, -1], np.inf)
    finer = WEIGHT.astype(float) + 1e-12
    for other in dq.apply_update(before, data)["weight"], WEIGHT[::-1], nudged, finer:
        with pytest.raises(DecodeError, match="other weights .* applied already.* stale=True"):
            dq.apply_update(before | {"weight": other}, data)
    with pytest.raises(DecodeError, match="other weights"):
        dq.apply_update(before | {"bias": draw(300, seed=1)}, data)


def test_equal_values_are_the_same_weights_however_they_are_stored():
    half = WEIGHT.astype("f2") * CAUSAL[20, 10:30].repeat(20)  # with zeros of both signs
    data = dq.compress_update({"w": half, "n": 3}, {"w": half + CHANGE, "n": 4}, transform=False)
    for same in half.astype("f8"), half.astype(">f4"), np.asfortranarray(half), half + np.float16(0):
        assert dq.apply_update({"n": np.int32(3), "w": same}, data)["n"] == 4


def test_a_server_adds_stale_updates_to_a_model_that_has_moved_on():
    changes = [draw((300, 400), seed=k) / 100 for k in (1, 2, 3)]
    model = WEIGHT
    for change in changes:
        model = dq.apply_update(model, dq.compress_update(WEIGHT, WEIGHT + change, 4, transform=False), stale=True)
    assert compare(model - WEIGHT, sum(changes)) < 0.01
    with pytest.raises(TypeError, match="stale: expected True or False"):
        dq.apply_update(model, b"", stale="no")


def serve(before, clients, **options):
    """The model of a server that has added the update of each client in turn."""
    model = before
    for after in clients:
        model = dq.apply_update(model, dq.compress_update(before, after, 8, transform=False, **options), stale=True)
    return model


TRAINED = {
    "scales": (np.ones(64, "f4"), draw(64) / 50),
    "exp_avg_sq": (1 + draw((30, 30)) ** 2, draw((30, 30), seed=1) / 50),
    "after a step by signs": (np.ones(64), np.sign(draw(64, float)) / 50),
    "two biases": (np.array([0.3, -0.2]), np.array([-0.21, 0.1])),
    "a temperature": (np.array(2.6), np.array(0.03)),
    "named as exact": (draw(64), draw(64, seed=1)),
}


@pytest.mark.parametrize("name", TRAINED)
def test_a_trained_array_arrives_exactly_and_moves_by_the_sum_of_stale_updates(name):
    old, change = TRAINED[name]
    options = {"exact": name} if name == "named as exact" else {}
    before = {"weight": WEIGHT, name: old}
    clients = [{"weight": WEIGHT + CHANGE, name: old + factor * change} for factor in (1, -0.5, 2, 0)]
    data = dq.compress_update(before, clients[0], transform=False, **options)
    assert data[3] == 8
    assert 8 * len(data) <= 2 * (WEIGHT.size + old.size)
    for stale in False, True:
        assert np.array_equal(dq.apply_update(before, data, stale=stale)[name], old + change)
    np.testing.assert_allclose(serve(before, clients, **options)[name], old + 2.5 * change, rtol=1e-6, atol=1e-6)


@pytest.mark.parametrize("unit", [1e-12, 1, 1e4])
def test_the_stale_differences_of_a_large_positive_matrix_are_rounded_like_those_of_weights(unit):
    before = [WEIGHT, unit * (1 + draw((60, 60)) ** 2)]
    changes = [unit * draw((60, 60), seed=k) / 100 for k in (1, 2, 3)]
    model = serve(before, [[WEIGHT + CHANGE, before[1] + change] for change in changes])
    assert compare(model[1] - before[1], sum(changes)) < 1e-4
    assert compare(model[0] - WEIGHT, 3 * CHANGE) < 1e-4


@pytest.mark.parametrize("name", sorted(BUFFERS.keys() - {"second moments", "frozen", "unchanged infinities"}))
def test_a_stale_update_replaces_counters_and_masks(name):
    old, new = BUFFERS[name]
    before = {"weight": WEIGHT, "buffer": old, "rate": 0.1}
    after = {"weight": WEIGHT + CHANGE, "buffer": new, "rate": 0.09}
    assert dq.compress_update(before, after, transform=False)[3] < 8
    model = serve(before, [after, after])
    assert np.array_equal(model["buffer"], new)
    assert model["rate"] == 0.09


@pytest.mark.parametrize("dtype", ["f2", "f4", "f8"])
def test_an_entry_of_a_variance_that_would_not_stay_positive_takes_the_senders_value(dtype):
    before = np.array([1, 1, 1, 1, 0], dtype)
    first = np.array([0.25, 0.5, 0.75, 1.5, 0], dtype)
    second = np.array([0.125, 0.5, 0.5, 2, 0], dtype)
    assert serve(before, [first, second]).tolist() == [0.125, 0.5, 0.25, 2.5, 0]


def test_a_scale_that_has_become_negative_is_no_variance():
    clients = np.array([[-0.5, 0.25, 1], [0.75, 0.25, 1.5]])
    assert serve(np.ones(3), clients, exact="*").tolist() == [-0.75, -0.5, 1.5]


@pytest.mark.filterwarnings("ignore:bits. the arrays that stay exact")
def test_a_server_adds_up_the_training_of_a_network_with_normalisation_layers():
    torch = pytest.importorskip("torch")
    nn = torch.nn
    torch.manual_seed(0)
    net = nn.Sequential(nn.Linear(90, 60), nn.BatchNorm1d(60), nn.Linear(60, 60), nn.LayerNorm(60), nn.Linear(60, 1))
    before = copy.deepcopy(net.state_dict())
    clients = []
    for steps in 1, 9, 12:
        net.load_state_dict(before)
        optimiser = torch.optim.Adam(net.parameters())
        for _ in range(steps):
            optimiser.zero_grad()
            (net(torch.randn(32, 90)) - 1).square().mean().backward()
            optimiser.step()
        clients.append(copy.deepcopy(net.state_dict()))
    model = serve(before, clients)
    for name, _ in net.named_parameters():
        total = sum(after[name] - before[name] for after in clients)
        assert compare((model[name] - before[name]).numpy(), total.numpy()) < 1e-3, name
    assert model["1.running_var"].min() > 0
    assert model["1.num_batches_tracked"] == 12


def test_the_advice_for_a_series_of_updates_keeps_the_error_of_one():
    weights = before = received = WEIGHT[:50]
    errors = []
    for step in range(20):
        weights = weights + draw(weights.shape, seed=step + 1) / 100
        data = dq.compress_update(before, weights, 3, step, transform=False)
        received = dq.apply_update(received, data)
        before = dq.apply_update(before, data)
        errors.append(compare(received, weights))
    assert max(errors) < 1.2 * errors[0]
    with pytest.raises(DecodeError, match=re.escape("before = dq.apply_update(before, data)")):
        dq.apply_update(received, dq.compress_update(weights, weights + CHANGE[:50], transform=False))


class Array:
    """A stand-in for Flower's class; `tests/recipes` runs the real ones."""

    def __init__(self, array):
        self.numpy = np.asarray(array).copy


class FedAvg:
    def configure_train(self, *arguments):
        return []

    def aggregate_train(self, server_round, replies):
        records = [reply.content["arrays"] for reply in replies]
        return {
            name: Array(sum(one[name].numpy() * (1 / len(records)) for one in records)) for name in records[0]
        }, None


def wrap(model):
    return SimpleNamespace(content={"arrays": {name: Array(model[name]) for name in model}}, has_content=lambda: True)


def test_the_recipe_for_flower_keeps_buffers_over_rounds(monkeypatch):
    for module in ("flwr", "flwr.app", "flwr.serverapp", "flwr.serverapp.strategy"):
        monkeypatch.setitem(sys.modules, module, SimpleNamespace(Array=Array, ArrayRecord=dict, FedAvg=FedAvg))
    recipe = {}
    exec(re.search(r"(# compressed\.py.*?)```", (ROOT / "book/manual/recipes.md").read_text("utf8"), re.S)[1], recipe)
    buffers = {"causal": CAUSAL, "additive": ADDITIVE, "indices": INDICES}
    model = buffers | {"weight": WEIGHT[:50]}
    strategy = recipe["CompressedFedAvg"]()
    for server_round in (1, 2):
        trained = buffers | {"weight": model["weight"] + CHANGE[:50]}
        strategy.configure_train(server_round, wrap(model).content["arrays"], None, None)
        replies = [recipe["compress_update"](wrap(model), None, lambda *_, sent=trained: wrap(sent)) for _ in range(7)]
        model = recipe["to_numpy"](strategy.aggregate_train(server_round, replies)[0])
    assert compare(model["weight"] - WEIGHT[:50], 2 * CHANGE[:50]) < 0.02
    for name, array in buffers.items():
        np.testing.assert_array_equal(model[name], array, strict=True)


@pytest.mark.parametrize("dtype", ["float32", "bfloat16"])
def test_a_state_that_was_not_copied_is_refused(dtype):
    torch = pytest.importorskip("torch")
    model = torch.nn.Sequential(torch.nn.Linear(8, 8), torch.nn.BatchNorm1d(8)).to(getattr(torch, dtype))
    before = {"model": model.state_dict(), "epoch": 1, "betas": [0.9, 0.99]}
    model[0].weight.data += 1
    with pytest.raises(ValueError, match="shares its memory with after.*copy.deepcopy"):
        dq.compress_update(before, {"model": model.state_dict(), "epoch": 2, "betas": [0.9, 0.99]})


def test_frozen_arrays_may_be_shared_and_a_copy_may_be_unchanged():
    frozen = np.arange(4.0)
    with pytest.raises(ValueError, match="shares its memory"):
        dq.compress_update([frozen], [frozen[:]])
    for old, new in [(np.ones(2), np.ones(2)), (np.ones(2), np.zeros(2)), ([1.0, 1.0], [0.0, 1.0])]:
        received = dq.apply_update([frozen, old], dq.compress_update([frozen, old], [frozen, new]))
        assert np.array_equal(received[1], new)


@pytest.mark.parametrize("other", [{"w": np.ones(9)}, {"w": np.ones(11)}, {"v": np.ones(10)}, [np.ones(10)]])
def test_an_update_for_another_model_is_called_so(other):
    data = dq.compress_update({"w": np.ones(10)}, {"w": np.arange(10.0)})
    with pytest.raises(dq.bits.DecodeError, match="update is for another model") as caught:
        dq.apply_update(other, data)
    assert "max_entries" not in str(caught.value)

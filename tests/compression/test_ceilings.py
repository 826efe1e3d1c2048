"""In `dq.compress`, more bits never give more error, and from the default rate on no array is worse than zeros.

The tests of real weights read models from the cache of Hugging Face, where ``hf download NAME model.safetensors`` puts
them. They skip without them.
"""

import os
import re
import warnings
from pathlib import Path

import numpy as np
import pytest
from safetensors import safe_open

import dqlab as dq
from tests.support.arrays import compare, draw, draw_low_rank

pytestmark = pytest.mark.filterwarnings("error::UserWarning", "error::RuntimeWarning")
RATES = (0.5, 1, 1.5, 1.9, 2, 2.1, 2.3, 2.6, 3, 3.5, 3.9, 4, 4.1, 5, 6, 8)
NOISE = 1.1  # by which one message's error may exceed that at a lower rate
rng = np.random.default_rng(0)
BLOCK = [((250, 64), 23), ((64, 64), 0.05), ((64, 64), 0.4), ((64, 64), 0.5), ((256, 64), 0.6), ((64, 256), 0.3)]
MADE_UP = {
    "a block beside its embedding": [scale * rng.normal(size=shape) for shape, scale in BLOCK],
    "a ladder": [4.0**-k * rng.normal(size=(80, 80)) for k in range(6)],
    "one large array": [scale * rng.normal(size=(80, 80)) for scale in (300, 1, 1, 1, 1, 1)],
    "heavy tails": [scale * rng.standard_t(3, (100, 100)) for scale in (1, 1e-2, 1e-4)],
    "low rank": [draw((100, 100)), (draw_low_rank(100, 100, 4) + draw((100, 100), seed=1)) / 1e4],
    "vectors": [draw(9000), draw(9000, seed=1) / 1e12, draw(30_000, seed=2) * (rng.random(30_000) < 0.1) / 100],
    "positive": [10 * draw((100, 100)), rng.uniform(0.5, 1.5, (100, 100)), draw((100, 100), seed=1) / 10],
}
RELU = np.maximum(rng.normal(size=(4, 10_000)), 0)
ON_GRIDS = {
    "small activations": [draw(10_000), RELU[0] / 100],
    "small weights": [100 * RELU[1], draw(10_000)],
    "only activations": [RELU[2], RELU[3] / 1000],
    "log-normal": [rng.standard_t(2, 30_000), rng.lognormal(0, 2, 10_000) / 1e4],
}
MODELS = {
    "google-t5/t5-small": r"shared|encoder\.block\.0\.",
    "openai-community/gpt2": r"wte|wpe|h\.0\..*weight",
    "sentence-transformers/all-MiniLM-L6-v2": r"_embeddings|layer\.0\.",
}


def measure_errors(arrays, bits, **options):
    data = dq.compress(arrays, bits, **options)
    assert 8 * len(data) <= bits * sum(array.size for array in arrays)
    pairs = zip(dq.decompress(data), arrays, strict=True)
    return [np.sum((received.astype(float) - sent) ** 2) for received, sent in pairs]


def check_rates(arrays, rates, **options):
    errors = np.array([measure_errors(arrays, bits, **options) for bits in rates])
    totals = errors.sum(axis=1)
    assert (totals[1:] < totals[:-1]).all()
    assert (errors[1:] <= NOISE * np.minimum.accumulate(errors)[:-1]).all()
    assert (errors[np.array(rates) >= 2] < [np.sum(np.square(array, dtype=float)) for array in arrays]).all()


@pytest.mark.parametrize(
    "options",
    [
        {},
        pytest.param({"unbiased": False}, marks=pytest.mark.exhaustive),
        pytest.param({"transform": False}, marks=pytest.mark.exhaustive),
    ],
    ids=str,
)
@pytest.mark.parametrize("name", MADE_UP)
def test_more_bits_give_less_error_in_every_array(name, options):
    check_rates(MADE_UP[name], RATES[1:] if name == "positive" else RATES, **options)


@pytest.mark.parametrize("options", [{}, {"normalise": True}], ids=str)
@pytest.mark.parametrize("name", ON_GRIDS)
def test_more_bits_give_less_error_in_arrays_without_negative_entries(name, options):
    """At lower rates a grid has so few points that the bits which it leaves to the other arrays vary too much."""
    check_rates(ON_GRIDS[name], RATES[3:], **options)


@pytest.mark.parametrize(("bits", "ceiling"), [(2, 0.77), (3, 0.3), (4, 0.14), (8, 0.0098)])
def test_short_arrays_without_negative_entries_meet_the_ceiling_for_every_seed(bits, ceiling):
    for seed in range(8):
        own = dq.stream(seed, "short arrays")
        small = [np.maximum(own.normal(size=1000), 0), own.lognormal(0, 2, 300), own.random(300), own.normal(size=1000)]
        arrays = [own.standard_t(2, 1000), *(array / 1e4 for array in small)]
        received = dq.decompress(dq.compress(arrays, bits, seed))
        assert max(map(compare, received, arrays)) < 1.1 * ceiling
        assert all(array.min() >= 0 for array in received[1:4])


def load_corners(model):
    """The first block and the embeddings, at most 384 rows and columns of each."""
    home = Path(os.environ.get("HF_HOME", Path.home() / ".cache" / "huggingface"))
    cache = Path(os.environ.get("HF_HUB_CACHE", home / "hub"))
    path = next(cache.glob(f"models--{model.replace('/', '--')}/snapshots/*/model.safetensors"), None)
    if path is None:
        pytest.skip(f"{model} has not been downloaded")
    with safe_open(path, "numpy") as file:
        arrays = [file.get_tensor(name) for name in file.keys() if re.search(MODELS[model], name)]
    return [array[(slice(384),) * array.ndim].copy() for array in arrays]


@pytest.mark.parametrize("model", MODELS)
def test_real_weights(model):
    check_rates(load_corners(model), RATES[1:])


@pytest.mark.parametrize("unbiased", [True, False])
def test_a_lifted_array_takes_no_more_than_its_ceiling_needs(unbiased):
    arrays = [draw((200, 200)), draw((100, 100), seed=1) / 200]
    for bits, ceiling in (2, 0.77), (4, 0.14), (6, 0.035):
        error = compare(dq.decompress(dq.compress(arrays, bits, unbiased=unbiased))[1], arrays[1])
        assert 0.75 * ceiling < error < 1.1 * ceiling


@pytest.mark.parametrize("transform", [True, False])
def test_short_and_sparse_arrays_are_better_than_zeros_for_every_seed(transform):
    single = np.zeros((64, 64))
    single[5, 7:10] = 1e-3, -2e-3, 5e-4
    arrays = [draw((100, 100)), draw((16, 15), seed=1) / 1000, single]
    for seed in range(15):
        received = dq.decompress(dq.compress(arrays, seed=seed, transform=transform))
        assert max(map(compare, received, arrays)) < 1


def test_exact_arrays_do_not_starve_the_others():
    tree = {"kept": draw((100, 100)), "large": draw((100, 100), seed=1), "small": draw((300, 300), seed=2) / 100}
    with pytest.warns(UserWarning, match="may exceed it; raise bits"):
        received = dq.decompress(dq.compress(tree, exact="kept"))
    assert all(compare(received[name], tree[name]) < 0.9 for name in tree)
    with warnings.catch_warnings(action="ignore"):
        accepted, protected = (dq.compress(tree, exact="kept", lossy=lossy) for lossy in ("*", ()))
    assert len(accepted) < len(protected) - 4000


def test_only_a_scale_between_integer_levels_needs_format_7():
    assert dq.compress(MADE_UP["a ladder"])[3] == 7
    assert dq.compress(MADE_UP["a ladder"], normalise=True)[3] == 4

"""What `dq.compress` gains from the shapes of arrays, measured on decoded bytes."""

import concurrent.futures

import numpy as np
import pytest
import threadpoolctl

import dqlab as dq
from dqlab.compression import container
from tests.support.arrays import compare, draw, draw_correlated, draw_low_rank
from tests.support.sampling import sample_cases

pytestmark = pytest.mark.filterwarnings("error::UserWarning", "error::RuntimeWarning")
MODES = pytest.mark.parametrize("unbiased", [True, False])


def measure(array, bits, **options):
    """The relative squared error in decibels, of a message that keeps its budget."""
    data = dq.compress(array, bits, **options)
    assert 8 * len(data) <= bits * array.size
    return 10 * np.log10(compare(dq.decompress(data), array))


def measure_gain(array, bits, unbiased):
    return measure(array, bits, unbiased=unbiased, transform=False) - measure(array, bits, unbiased=unbiased)


def find_codec(data):
    return container.split_parts(memoryview(data)).codec


@MODES
@pytest.mark.parametrize("bits", [0.25, 2, pytest.param(8, marks=pytest.mark.exhaustive)])
@pytest.mark.parametrize("shape", [(100, 700), (700, 100), (400, 400), (96, 64, 3, 3), (3, 3, 64, 96)])
def test_correlations_are_worth_decibels(shape, bits, unbiased):
    least = 1.3 if unbiased and bits < 1 else 2.5  # weak rows may not be dropped, and then cause most of the error
    assert measure_gain(draw_correlated(shape), bits, unbiased) > least


@MODES
def test_the_gradient_of_a_network_gains_with_a_batch_larger_than_its_layers(unbiased):
    torch = pytest.importorskip("torch")
    torch.manual_seed(0)
    data = dq.data.load("small_digits")
    layers = [torch.nn.Linear(64, 256), torch.nn.ReLU(), torch.nn.Linear(256, 128), torch.nn.ReLU()]
    model = torch.nn.Sequential(*layers, torch.nn.Linear(128, 10))
    torch.nn.functional.cross_entropy(model(torch.tensor(data.X).float()), torch.tensor(data.y).long()).backward()
    assert measure_gain(model[2].weight.grad.numpy(), 1, unbiased) > 3


@MODES
@pytest.mark.parametrize("bits", [0.25, 1, 4])
@pytest.mark.parametrize("kind", ["white", "heavy tails", "sparse", "banded"])
def test_matrices_without_correlations_lose_nothing(kind, bits, unbiased):
    white = draw((400, 500))
    other = draw((400, 500), seed=1)
    array = {
        "white": white,
        "heavy tails": white * np.exp(other),
        "sparse": white * (other > 1),
        "banded": np.triu(np.tril(white, 60), -60),
    }[kind]
    assert measure_gain(array, bits, unbiased) > -0.1


@MODES
@pytest.mark.parametrize("factor_bits", [2, 6])
@pytest.mark.parametrize(("rows", "columns", "rank"), [(900, 1100, 8), (2000, 128, 32), (400, 400, 50)])
def test_low_rank_is_as_good_as_sending_the_factors(rows, columns, rank, factor_bits, unbiased):
    factors = [draw((rows, rank)), draw((rank, columns), seed=1)]
    matrix = np.matmul(*factors)
    data = dq.compress(factors, factor_bits, unbiased=unbiased, transform=False)
    of_factors = 10 * np.log10(compare(np.matmul(*dq.decompress(data)), matrix))
    assert measure(matrix, 8 * len(data) / matrix.size, unbiased=unbiased) < of_factors + 0.5


@pytest.mark.parametrize(
    ("array", "bits"),
    sample_cases(
        [(draw_correlated((100, 300)), 0.3), (draw_correlated((24, 16, 3, 3)), 3), (draw_low_rank(60, 70, 8), 0.5)],
        start=1,
    ),
    ids=["matrix", "convolution", "factors"],
)
def test_the_mean_over_seeds_is_the_input(array, bits):
    messages = [dq.compress(array, bits, seed) for seed in range(100)]
    assert list(map(find_codec, messages)).count(container.Codec.TRANSFORM) > 50
    errors = np.array([dq.decompress(data).ravel() for data in messages], float) - array.ravel()
    # Without bias, the errors of different seeds are orthogonal on average, and none shrinks the input.
    products = (errors @ errors.T)[np.triu_indices(len(errors), 1)]
    for sample in (products, errors @ array.ravel()):
        assert abs(sample.mean()) < 4.5 * sample.std() / np.sqrt(sample.size)


@MODES
def test_a_low_rate_holds_with_exact_arrays(unbiased):
    tree = {"w": draw_low_rank(1000, 1200, 2), "b": draw(100), "v": draw((300, 300)) / 1000}
    data = dq.compress(tree, 0.02, unbiased=unbiased)
    got = dq.decompress(data)
    assert 0.019 < 8 * len(data) / sum(array.size for array in tree.values()) <= 0.02
    assert compare(got["w"], tree["w"]) < 0.02
    assert np.array_equal(got["b"], tree["b"])


@pytest.mark.parametrize("transform", [True, False])
@pytest.mark.parametrize("shape", [(200_000,), (400, 500)])
@pytest.mark.parametrize("flatten", [np.positive, np.tanh, np.cbrt, np.sign])
def test_one_biased_bit_is_as_good_as_signs(flatten, shape, transform):
    array = flatten(draw(shape))
    signs = np.sign(array) * abs(array).mean()
    signs.ravel()[-8 * 70 :] = 0  # no message is without a header
    data = dq.compress(array, 1, unbiased=False, transform=transform)
    assert 8 * len(data) <= array.size
    assert compare(dq.decompress(data), array) <= compare(signs, array)


@pytest.mark.parametrize("bits", [0.25, 0.5, 1, 2, 4, 8])
def test_white_noise_is_within_a_decibel_of_shannons_bound(bits):
    assert 0 < measure(draw(200_000), bits, unbiased=False) - 10 * np.log10(4.0**-bits) < 1


def test_error_feedback_keeps_its_residual_bounded():
    update = draw_correlated((100, 120))
    residual = np.zeros_like(update)
    norms = []
    for _ in range(40):
        residual += update
        residual -= dq.decompress(dq.compress(residual, 0.2, unbiased=False))
        norms.append(np.linalg.norm(residual))
    assert norms[39] < 1.25 * norms[19]  # what is never sent would double


@MODES
@pytest.mark.parametrize(("dtype", "scale"), [("f2", 6e4), ("f4", 3e38), ("f4", 1e-39), ("f8", 1e308), ("f8", 1e-310)])
def test_the_gain_does_not_depend_on_the_scale(dtype, scale, unbiased):
    matrix = draw_correlated((64, 200)).astype(float)
    matrix /= abs(matrix).max()
    scaled = (matrix * scale).astype(dtype)
    got = dq.decompress(dq.compress(scaled, 2, unbiased=unbiased))
    assert got.dtype == dtype
    assert 10 * np.log10(compare(got.astype(float) / scale, matrix)) < measure(matrix, 2, unbiased=unbiased) + 0.5


@MODES
@pytest.mark.parametrize(
    "matrix",
    [draw_correlated((300, 64)), draw_low_rank(300, 64, 12), draw_low_rank(200, 300, 4)],
    ids=["rotated", "tall", "wide"],
)
def test_rows_and_columns_of_zeros_stay_zero(matrix, unbiased):
    matrix = matrix.copy()
    matrix[::3] = 0
    matrix[:, ::5] = 0
    data = dq.compress(matrix, 0.7, unbiased=unbiased)
    assert find_codec(data) is container.Codec.TRANSFORM
    assert not dq.decompress(data)[matrix == 0].any()


@MODES
def test_any_mixture_of_arrays_comes_back(unbiased):
    rng = dq.stream(0, "mixtures")
    for _ in range(40):
        arrays = [draw_correlated((40, 60))]
        for seed in range(4):
            shape = tuple(rng.choice([1, 2, 3, 7, 33, 130], rng.integers(1, 4)))
            array = (
                draw_correlated(shape, seed).ravel()[:20_000] if np.prod(shape) > 1e5 else draw_correlated(shape, seed)
            )
            arrays.append(array * (rng.random(array.shape) < rng.choice([0.001, 0.3, 1])) * np.float32(rng.lognormal()))
        bits = rng.choice([0.5, 2, 4])
        wanted = np.concatenate(arrays, axis=None)
        errors = []
        for transform in (True, False):
            got = dq.decompress(
                dq.compress(arrays, bits, unbiased=unbiased, lossy="*", transform=transform), like=arrays
            )
            errors.append(compare(np.concatenate(got, axis=None), wanted))
        assert errors[0] <= (1.3 if unbiased else 1.001) * errors[1] + 1e-12


def test_threads_get_the_same_bytes_and_leave_blas_as_it_was():
    matrix = draw_correlated((200, 300))
    wanted = dq.compress(matrix)
    with threadpoolctl.threadpool_limits(2, "blas"), concurrent.futures.ThreadPoolExecutor(3) as pool:
        before = threadpoolctl.threadpool_info()
        assert set(pool.map(dq.compress, [matrix] * 9)) == {wanted}
        assert threadpoolctl.threadpool_info() == before

"""`EntropyCoded`: the limit on every message, its error, its bias, and what it does with damaged bytes."""

import os
import tracemalloc
from pathlib import Path

import numpy as np
import pytest

import dqlab as dq
from dqlab.bits import DecodeError, Message
from dqlab.quantizers import EntropyCoded, encode, quantize, receive, send
from dqlab.streams import stream
from tests.support.entropy_coded import round_as_announced
from tests.support.sampling import sample_cases

KINDS = {
    "gaussian": lambda rng, d: rng.standard_normal(d),
    "cauchy": lambda rng, d: rng.standard_cauchy(d),
    "constant": lambda rng, d: np.full(d, 0.77),
    "signs": lambda rng, d: rng.choice([-3.0, 3.0], d),
    "integers": lambda rng, d: rng.integers(1, 4, d).astype(float),
    "sparse": lambda rng, d: np.append(rng.standard_normal(d - 1) * (rng.random(d - 1) < 0.02), 1.0),
    "two entries": lambda rng, d: np.append([1.0, 0.1], np.zeros(d))[:d],
    "spiky": lambda rng, d: np.append(1e-3 * rng.standard_normal(d - 1), 1.0),
    "rows": lambda rng, d: rng.standard_normal(d) * np.repeat(rng.lognormal(0, 2, d), 96)[:d],
    "wild blocks": lambda rng, d: rng.standard_normal(d) * np.repeat(2.0 ** rng.integers(-60, 0, d), 32)[:d],
}


def draw(kind, dim):
    return KINDS[kind](stream(dim, kind), dim)


def measure(q, u, shared=1):
    message = send(q, u, shared=shared)
    top = np.abs(u).max()
    error = receive(q, message, u.dtype.type(1), shared).astype(float) / top - u / top
    return message.nbits, np.sum(error**2) / np.sum((u / top) ** 2)


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("unbiased", [True, False])
def test_every_message_keeps_its_limit_and_is_the_naive_rounding(kind, unbiased):
    for dim in (1, 2, 33, 100, 513, 5000, 70_001):
        u = draw(kind, dim)
        for bits in (0.25, 0.6, 1, 2.5, 8):
            q = EntropyCoded(bits, dim, unbiased)
            message = send(q, u, shared=3)
            assert message.nbits <= max(bits * dim, 192)
            got = receive(q, message, shared=3)
            # A coordinate on the edge of a cell may fall either way, since the reference divides in another order.
            same = np.isclose(got, round_as_announced(q, u, 1.0, 3), rtol=1e-6, atol=0)
            tied = not unbiased and kind in ("constant", "signs", "integers")  # then only some of them fit
            assert (same | tied & (got == 0)).mean() > 0.999
            if not unbiased:
                assert (np.abs(got - u) <= np.abs(u) * (1 + 1e-6)).all() and got.any(), (dim, bits)


@pytest.mark.parametrize(("bits", "eden"), [(0.5, 2.14), (1, 0.571), (2, 0.133), (4, 0.0096)])
def test_gaussian_error_is_near_that_of_eden_or_below(bits, eden):
    size, error = measure(EntropyCoded(bits, 1 << 18), draw("gaussian", 1 << 18))
    assert size > 0.98 * bits * 2**18 and 1 / (4**bits - 1) < error < eden * (1.1 if bits <= 1 else 0.8)


# The errors of a simple adaptive code for the same cells, at 0.5, 1, 2 and 4 bits, with ideal lengths.
SIMPLE = {
    ("cnn_late", True): (0.601, 0.0862, 5.60e-3, 7.01e-5),
    ("cnn_late", False): (0.0886, 0.0226, 2.33e-3, 3.91e-5),
    ("transformer_early", True): (0.201, 0.0379, 2.70e-3, 1.04e-4),
    ("transformer_early", False): (0.0126, 6.23e-3, 1.62e-3, 9.93e-5),
}


@pytest.mark.parametrize(("name", "unbiased"), SIMPLE)
def test_error_on_real_gradients(name, unbiased):
    path = Path(os.environ.get("DQLAB_DATA", "absent")) / "gradients" / f"{name}.npy"
    if not path.exists():
        pytest.skip("needs the gradients in DQLAB_DATA")
    u = np.load(path)
    for bits, simple in zip((0.5, 1, 2, 4), SIMPLE[name, unbiased], strict=True):
        assert measure(EntropyCoded(bits, u.size, unbiased), u)[1] < simple * (1.0 if unbiased else 1.1)


@pytest.mark.statistical
@pytest.mark.parametrize("kind", sample_cases(["two entries", "sparse", "spiky", "constant", "rows"], step=4))
@pytest.mark.parametrize(("bits", "dim"), [(2, 5), (1, 128), (0.25, 2000), (4, 300)])
def test_the_mean_over_keys_is_the_vector(kind, bits, dim):
    u, q, count = draw(kind, dim), EntropyCoded(bits, dim), 3000
    errors = np.array([quantize(q, u, shared=key) for key in range(1, count + 1)]) - u
    assert np.sum(errors.mean(axis=0) ** 2) < (1 + 8 * 2**0.5) * errors.var(axis=0).sum() / count + 1e-13 * u @ u
    along = errors @ u  # messages that are dropped for their length would shrink the vector
    assert abs(along.mean()) < 4.5 * along.std() / count**0.5 + 1e-6 * u @ u


@pytest.mark.parametrize(
    "top", [1e300, 1e-300, 5e-320, np.finfo(float).max, np.float32(1e-41), np.finfo(np.float32).max]
)
def test_any_magnitude_arrives(top):
    u = draw("gaussian", 3000)
    u = (u / np.abs(u).max()).astype(np.result_type(top)) * top
    assert measure(EntropyCoded(4, u.size), u)[1] < 0.01


@pytest.mark.parametrize("size", [0.8, 0.999, 1.0])
@pytest.mark.parametrize("bits", [2, 4])
def test_equal_magnitudes_use_their_budget(size, bits):
    used, error = measure(EntropyCoded(bits, 10_000), size * np.sign(draw("gaussian", 10_000)))
    assert used > 0.9 * bits * 10_000 and error < 1 / (4**bits - 1)


def test_cores_do_not_change_the_message():
    u, q = draw("rows", 300_001).astype(np.float32), EntropyCoded(1.5, 300_001)
    message = send(q, u, shared=2)
    assert message.to_bytes() == encode(q, u, shared=2).tobytes()
    assert np.array_equal(receive(q, message, np.float32(1), 2), quantize(q, u, shared=2))


def test_working_memory_is_a_few_vectors():
    u, q = draw("gaussian", 1 << 21).astype(np.float32), EntropyCoded(8, 1 << 21)
    send(q, u, shared=1)
    tracemalloc.start()
    send(q, u, shared=1)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < 3 * u.nbytes


@pytest.mark.parametrize("unbiased", [True, False])
def test_damaged_messages_are_refused_or_give_finite_numbers(unbiased):
    rng, refused = stream(0, "damage"), 0
    for kind, bits, dim in [("rows", 3, 700), ("sparse", 8, 400), ("gaussian", 0.5, 5000)]:
        q = EntropyCoded(bits, dim, unbiased)
        data = encode(q, draw(kind, dim), shared=1)
        for cut in range(data.size):
            with pytest.raises(DecodeError):
                receive(q, Message.from_bytes(data[:cut].tobytes(), 8 * cut), shared=1)
        for _ in range(2000):
            damaged = data.copy()
            damaged[rng.integers(0, rng.choice([20, data.size]), rng.integers(1, 4))] ^= rng.integers(1, 256, dtype="B")
            try:
                assert np.isfinite(receive(q, Message.from_bytes(damaged.tobytes(), 8 * data.size), shared=1)).all()
            except DecodeError:
                refused += 1
    assert refused > 3000


def test_another_key_is_noticed():
    q = EntropyCoded(1, 5000)
    with pytest.raises(DecodeError, match="shared"):
        receive(q, send(q, draw("gaussian", 5000), shared=1), shared=2)


@pytest.mark.parametrize(
    ("arguments", "name"),
    [((0.04, 9), "bits"), ((9, 9), "bits"), (("2", 9), "bits"), ((2, 0), "dim"), ((2, 9, "no"), "unbiased")],
)
def test_bad_arguments_are_named(arguments, name):
    with pytest.raises((TypeError, ValueError), match=name):
        EntropyCoded(*arguments)


def test_a_run_counts_the_messages_and_not_their_limit():
    problem = dq.problems.random_spectrum(10.0, stream(0, "problem"), n=200)
    run = dq.run(dq.algorithms.EF21(0.5 / problem.L), problem, EntropyCoded(2, 200, unbiased=False), steps=150)
    assert len(set(np.diff(run.bits))) > 1 and np.diff(run.bits).max() <= 400
    assert run.distance[-1] < 1e-3 * run.distance[0]

"""With a wrong constant, a run is right, or merely slower, or says what to change. A sound run says nothing."""

import warnings

import numpy as np
import pytest
from scipy.special import expit

import dqlab as dq
from dqlab import algorithms as dqa
from dqlab import quantizers as dqq
from tests.support.plain import uncompiled  # noqa: F401

rng = np.random.default_rng(0)
A = rng.standard_normal((120, 8)) * np.linspace(1, 4, 8)
B = A @ rng.standard_normal(8) * 3 + rng.standard_normal(120)
MU, *_, L = np.linalg.eigvalsh(A.T @ A / 120)
BEST = np.linalg.lstsq(A, B)[0]
BYTE = dqq.UniformScalar(256, 8)
RING = dq.networks.metropolis_weights(dq.networks.ring(4))
QUANTIZED = ["nq_gd", "ef_gd", "dq_gd", "dq_agd", "dq_hb", "dq_tmm", "dq_momentum"]


def build_problem(L=L, mu=MU, minimiser=BEST):
    functions = (lambda x: np.mean((A @ x - B) ** 2) / 2, lambda x: A.T @ (A @ x - B) / 120)
    return dq.problems.from_functions(*functions, 8, L=L, mu=mu, minimiser=minimiser)


def observe(function, *arguments, **options):
    """The result, and the warnings about what happened in the run."""
    with warnings.catch_warnings(record=True, action="always") as caught:
        result = function(*arguments, **options)
    messages = [str(one.message) for one in caught]
    return result, [text for text in messages if any(word in text for word in ("clipped", "diverged", "oscillates"))]


@pytest.mark.parametrize("limit", [{"steps": 400}, {"budget_bits": 400 * 64}])
def test_a_stalled_run_warns_once_and_still_says_so_after_saving(limit, tmp_path):
    run, (message,) = observe(dq.run, "dq_gd", build_problem(mu=2 * MU), BYTE, **limit)
    assert run.distance[-1] == pytest.approx(0.21, abs=0.01)
    assert f"smaller mu than {2 * MU:.4g}" in message
    assert "367 of 400 vectors" in repr(run)
    assert repr(run.open(run.save(tmp_path / "run"))) == repr(run)


@pytest.mark.parametrize("name", [*QUANTIZED, "gd", "agd", "hb", "tmm"])
@pytest.mark.parametrize("constant", ["L", "mu", "D"])
@pytest.mark.parametrize("factor", [0.1, 10])
def test_part_1_with_a_constant_that_is_ten_times_off(name, constant, factor):
    constants = {"L": L, "mu": MU, "D": np.linalg.norm(BEST)}
    constants[constant] *= factor
    options = {"quantizer": dqq.UniformScalar(2**14, 8), "D": constants["D"]} if name in QUANTIZED else {}
    problem = build_problem(constants["L"], constants["mu"], minimiser=None)
    run, messages = observe(getattr(dqa, name), problem, steps=400, record=("loss", "iterates"), **options)
    with np.errstate(all="ignore"):
        distance = np.linalg.norm(run.iterates - BEST, axis=1)
    if distance[-1] < 1e-8 or distance[-1] < 0.8 * distance[300]:
        assert not messages
    else:
        (message,) = messages
        assert f" {constant}" in message


@pytest.mark.parametrize("start", [np.zeros(8), BEST + 1e-7], ids=["cold", "warm"])
def test_clipping_of_rounding_errors_is_quiet(start):
    options = {"x0": start, "D": np.linalg.norm(start - BEST), "steps": 600}
    run, messages = observe(dqa.dq_agd, build_problem(minimiser=None), BYTE, **options)
    assert run.outside[-50:].all()
    assert not messages
    assert "clipped" not in repr(run)


def test_heavy_ball_may_clip_on_its_way():
    problem = dq.problems.random_spectrum(25.0, dq.stream(0, "problem"), n=16)
    run, messages = observe(dqa.dq_hb, problem, dqq.UniformScalar(12, 16), alpha=0, D=0.1, steps=60)
    assert run.outside.any()
    assert run.distance[-1] < 1e-5 * run.distance[0]
    assert not messages


def test_a_small_L_is_named_where_bounded_gradients_only_oscillate():
    rows = A * np.resize([1, -1], (120, 1))
    functions = (lambda x: np.logaddexp(0, -rows @ x).mean(), lambda x: -expit(-rows @ x) @ rows / 120)
    wrong, right = (dq.problems.from_functions(*functions, 8, L=bound, mu=0.05) for bound in (L / 40, L / 4))
    (message,) = observe(dqa.gd, wrong)[1]
    assert L / 40 < float(message.rpartition("at least ")[2]) <= L / 4
    assert not observe(dqa.gd, right, stepsize=80 / L)[1], "this oscillates too, but L is not to blame"


@pytest.mark.parametrize("record", ["loss", ("loss", 10)])
@pytest.mark.parametrize("name", ["gd", "agd", "SGD", "dq_adaptive"])
def test_a_cycle_with_a_constant_loss_names_L(name, record):
    functions = (lambda x: x @ x / 2 + 19 * np.logaddexp(x, -x).sum(), lambda x: x + 19 * np.tanh(x))
    for bound, count in ((2, 1), (20, 0)):
        problem = dq.problems.from_functions(*functions, 2, L=bound, mu=1)
        _, messages = observe(dq.run, name, problem, stepsize="theory", x0=np.array([1.0, 2.0]), record=record)
        assert ["L = 2 is too small" in message for message in messages] == [True] * count


@pytest.mark.parametrize(("bound", "start", "is_harmful"), [(10, 0, True), (100, 0, False), (100, 150, False)])
def test_models_beyond_the_bound_of_a_grid(bound, start, is_harmful):
    problem = dq.problems.from_functions([lambda x: (x - 30) @ (x - 30) / 2] * 4, [lambda x: x - 30] * 4, 2)
    options = {"steps": 200, "stepsize": 0.2, "epsilon": 0.5, "work": dq.clock.FixedBatch(1), "x0": np.full(2, start)}
    run, messages = observe(dqa.quantimed_dsgd, problem, RING, dqq.DecimalGrid(3, 2, bound), **options)
    assert (abs(run.average - 30).max() > 1) == is_harmful
    assert ["larger bound than 10," in message for message in messages] == [True] * is_harmful
    assert ("clipped" in repr(run)) == is_harmful


def test_early_clipping_counts_where_the_error_stays():
    run, (message,) = observe(dqa.gossip, np.array([[30.0], [0], [0], [0]]), RING, dqq.DecimalGrid(3, 1, 10), steps=40)
    assert not run.outside[5:].any()
    assert run.distance[-1] > 1
    assert "bound" in message


@pytest.mark.parametrize("function", [dqa.psgd, dqa.mirror_descent])
@pytest.mark.parametrize("factor", [0.1, 1, 10])
def test_part_2_with_a_bound_that_is_ten_times_off(function, factor):
    oracle = dq.problems.AbsoluteRegression.planted(dq.stream(0, "oracle"), 8, p=2)
    oracle = oracle._replace(bound=factor * oracle.bound)
    run, messages = observe(function, oracle, dqq.CoordinateUniform(oracle.bound, 63, 8), steps=200)
    assert ["oracle's bound" in message for message in messages] == [True] * (factor < 1)
    assert ("clipped" in repr(run)) == (factor < 1)


@pytest.mark.parametrize("direction", ["uplink", "downlink"])
def test_part_4_names_the_bound(direction):
    options = {direction: dqq.CoordinateUniform(0.1, 63, 8), "batch": 1, "stepsize": 0.1, "penalty": 0.01}
    run, (message,) = observe(dqa.cmd_adagrad, build_problem(), steps=10, **options)
    assert direction in message
    assert "larger bound" in message
    assert "clipped" in repr(run)


def test_a_comparison_names_the_entry_also_from_its_store(tmp_path):
    entries = {"exact": "gd", "8 bits": ("dq_gd", BYTE)}
    for _ in range(2):
        options = {"unit": "steps", "trials": 2, "store": tmp_path, "progress": False}
        result, (message,) = observe(dq.compare, entries, build_problem(mu=2 * MU), 100, **options)
        assert "'8 bits', in 2 of 2 trials" in message
        assert "smaller mu" in message
    marks = result.read(tmp_path).table()["warning"]
    assert marks.to_dict() == {"exact": "", "8 bits": "yes"}

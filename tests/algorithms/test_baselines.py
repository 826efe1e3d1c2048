"""The baselines against naive references and PyTorch, and the identities and rates that each is known for."""

import numpy as np
import pytest

import dqlab as dq
from dqlab import algorithms as dqa
from dqlab import quantizers as dqq
from dqlab.algorithms._engine.invoke import call_box
from dqlab.algorithms._engine.options.class_runs import build_setting
from dqlab.algorithms._engine.options.controls import Controls
from dqlab.algorithms._engine.options.preparation import prepare
from tests.support import methods as naive
from tests.support.plain import build_logged, uncompiled  # noqa: F401

K, DIM, T = 4, 6, 15
RNG = np.random.default_rng(0)
CURVATURES, CENTRES, X0 = RNG.uniform(0.2, 1, (K, DIM)), RNG.standard_normal((K, 8, DIM)), RNG.normal(0, 0.3, DIM)
MEANS = CENTRES.mean(axis=1)
PROBLEM = dq.problems.DecentralisedQuadratics(CURVATURES, CENTRES)
GRADS = [lambda x, a=a, c=c: a * (x - c) for a, c in zip(CURVATURES, MEANS)]
UP, DOWN = dqq.TopK(2, DIM), dqq.TopK(3, DIM)
RING = dq.networks.metropolis_weights(dq.networks.ring(K))
W = (np.eye(K) + np.roll(np.eye(K), 1, axis=0) + np.roll(np.eye(K), -1, axis=0)) / 3
ADAM = {"stepsize": 0.05, "beta1": 0.8, "beta2": 0.95, "eps": 1e-3}
OUTER = {"local_steps": 3, "outer_stepsize": 0.6, "outer_momentum": 0.4}
REFERENCES = {
    "SGD": (naive.sgd, {"stepsize": 0.3, "momentum": 0.4}),
    "AveragedSGD": (naive.averaged_sgd, {"stepsize": 0.3}),
    "Adam": (naive.adam, ADAM),
    "ErrorFeedback": (naive.error_feedback, {"stepsize": 0.2, "momentum": 0.4}),
    "WorkerDQGD": (naive.worker_dq_gd, {"stepsize": 0.3}),
    "GradientDifferences": (naive.diana, {"stepsize": 0.2, "momentum": 0.4, "memory": 0.7}),
    "EF21SGDM": (naive.ef21_sgdm, {"stepsize": 0.3, "momentum": 0.6}),
    "LocalSGD": (naive.local_sgd, {"stepsize": 0.2} | OUTER),
    "DiLoCo": (naive.diloco, ADAM | OUTER | {"weight_decay": 0.1}),
}


def run(method, quantizer=None, problem=PROBLEM, **options):
    return dq.run(method, problem, quantizer, **{"steps": T, "x0": X0, "record": "iterates"} | options)


def assert_close(actual, expected, atol=1e-12):
    np.testing.assert_allclose(actual, expected, rtol=0, atol=atol)


def build_wire(problem, quantizers):
    return build_setting(problem, quantizers, T, 0, Controls(), {}).wire


def list_states(method, quantizer, steps):
    """The states of a method with a server, which a run does not return."""
    quantizers = (quantizer,) * K
    method, wire = prepare(method, PROBLEM, quantizers, None), build_wire(PROBLEM, quantizers)
    states = [call_box(type(method).first, False, method, PROBLEM, X0)]
    for t in range(steps):
        wire.accounts["step"] = t
        states.append(call_box(type(method).step, False, method, PROBLEM, t, [a.copy() for a in states[-1]], wire))
    return states


@pytest.mark.parametrize("name", REFERENCES)
def test_exact_messages_match_the_reference(name):
    reference, fields = REFERENCES[name]
    assert_close(run(name, dqq.Identity(), **fields).iterates, reference(GRADS, X0, T, **fields))


@pytest.mark.compiled
@pytest.mark.parametrize("name", REFERENCES)
def test_compression_in_both_directions_matches_the_reference(name):
    reference, fields = REFERENCES[name]
    finished = run(name, UP, downlink=DOWN, **fields)
    assert_close(finished.iterates, reference(GRADS, X0, T, naive.top(2), naive.top(3), **fields), 1e-6)
    assert np.abs(finished.iterates - reference(GRADS, X0, T, naive.top(2), **fields)).max() > 1e-3
    assert (finished.bits_up[-1], finished.bits_down[-1]) == (T * K * dqq.nbits(UP), T * dqq.nbits(DOWN))


@pytest.mark.parametrize(
    ("method", "reference"),
    [
        (dqa.DIANA(0.2, 0.7), dqa.GradientDifferences(0.2, 0.0, 0.7)),
        (dqa.EF21(0.2, 0.5), dqa.GradientDifferences(0.2, 0.5, 1.0)),
        (dqa.EF21(0.2), dqa.EF21SGDM(0.2, 0.0)),
        (dqa.SGD(0.2), dqa.LocalSGD(0.2, 1)),
    ],
    ids=lambda method: type(method).__name__,
)
def test_special_cases_coincide(method, reference):
    batch = "full" if isinstance(reference, dqa.LocalSGD) else 2  # its workers draw their samples in random order
    for options in ({}, {"batch": batch, "downlink": DOWN}):
        assert_close(run(method, UP, **options).iterates, run(reference, UP, **options).iterates, 1e-6)


@pytest.mark.parametrize("method", [dqa.MARINA(0.2, 0.3), dqa.MajorityVote(0.1)], ids=["MARINA", "MajorityVote"])
def test_released_methods_compress_their_downlink(method):
    exact, compressed = run(method, UP), run(method, UP, downlink=UP)
    assert (exact.bits_down[-1], compressed.bits_down[-1]) == (T * 64 * DIM, T * dqq.nbits(UP))
    assert np.count_nonzero(np.diff(compressed.iterates, axis=0), axis=1).max() == 2
    assert np.array_equal(run(method, UP, downlink=dqq.Identity(DIM)).iterates, exact.iterates)


def test_heavy_ball_attains_polyaks_rate():
    L, mu = 100.0, 1.0
    problem = dq.problems.DecentralisedQuadratics([np.geomspace(mu, L, DIM)], np.zeros((1, 1, DIM)))
    rate = (L**0.5 - mu**0.5) / (L**0.5 + mu**0.5)
    distance = run(dqa.SGD(4 / (L**0.5 + mu**0.5) ** 2, rate**2), None, problem, steps=400).distance
    assert (distance[400] / distance[200] / 2) ** (1 / 200) == pytest.approx(rate, rel=1e-4)  # t rate**t


def test_adam_and_diloco_match_pytorch():
    torch = pytest.importorskip("torch")
    constants = {"lr": 0.05, "betas": (0.8, 0.95), "eps": 1e-3}

    def descend(optimiser, x, gradient):
        x.grad = torch.as_tensor(gradient)
        optimiser.step()

    x = torch.tensor(X0)
    optimiser = torch.optim.Adam([x], **constants)
    for _ in range(T):
        descend(optimiser, x, naive.mean(grad(x.numpy()) for grad in GRADS))
    assert_close(run("Adam", **ADAM).final, x.numpy())

    x, replicas = torch.tensor(X0), [torch.tensor(X0) for _ in GRADS]
    outer = torch.optim.SGD([x], lr=0.6, momentum=0.4, nesterov=True)
    inner = [torch.optim.AdamW([y], weight_decay=0.1, **constants) for y in replicas]
    for _ in range(T):
        for y, optimiser, grad in zip(replicas, inner, GRADS):
            y.copy_(x)
            for _ in range(3):
                descend(optimiser, y, grad(y.numpy()))
        descend(outer, x, x - torch.stack(replicas).mean(dim=0))
    assert_close(run("DiLoCo", **REFERENCES["DiLoCo"][1]).final, x.numpy())


def test_error_feedback_moves_its_virtual_iterate_by_the_exact_gradient():
    states = list_states(dqa.ErrorFeedback(0.2), UP, T)
    virtual = np.array([x - 0.2 * errors.mean(axis=0) for x, _, errors in states])
    gradients = np.array([naive.mean(grad(x) for grad in GRADS) for x, _, _ in states[:-1]])
    assert_close(np.diff(virtual, axis=0), -0.2 * gradients)
    assert np.abs(states[-1][2]).max() > 0.01


def test_worker_dq_gd_with_one_worker_is_dq_gd():
    problem, quantizer = dq.problems.random_spectrum(4.0, dq.stream(0, "problem"), n=DIM), dqq.UniformScalar(8, DIM)
    paper = run("dq_gd", quantizer, problem)
    ours = run(dqa.WorkerDQGD(paper.stepsize), quantizer, problem, ranges=paper.ranges)
    assert_close(ours.iterates, paper.iterates)
    assert np.array_equal(ours.bits_up, paper.bits_up)


@pytest.mark.statistical
def test_momentum_removes_the_stall_of_ef21_under_noise():
    """Noise of mean 0 whose Top-1 has a nonzero mean, as in the counterexample of Fatkhullin et al."""
    problem = dq.problems.DecentralisedQuadratics([[1.0, 1.0]], [[[2.0, 0.0], [0.0, 1.0], [-2.0, -1.0]]])

    def measure_bias(method):
        iterates = run(method, dqq.TopK(1, 2), problem, steps=6000, x0=None, batch=1).iterates
        return np.linalg.norm(iterates[1000:].mean(axis=0))

    stalled, averaged = [measure_bias(dqa.EF21(eta)) for eta in (0.02, 0.005)], measure_bias(dqa.EF21SGDM(0.02, 0.98))
    assert min(stalled) > 0.08 and averaged < min(stalled) / 2  # a smaller step does not help EF21


@pytest.mark.compiled
def test_vr_marina_matches_the_reference_and_pays_32_bits_in_full_rounds():
    finished = run(dqa.VRMARINA(0.2, 0.3), UP, downlink=DOWN, steps=30)
    cost = np.diff(finished.bits_up)
    coins = cost == 32 * DIM * K
    assert coins[0] and 1 < coins.sum() < 20 and set(cost[~coins]) == {K * dqq.nbits(UP)}
    expected = naive.marina(GRADS, X0, 30, naive.top(2), naive.top(3), stepsize=0.2, coins=coins)
    assert_close(finished.iterates, expected, 1e-6)


@pytest.mark.statistical
def test_vr_marina_by_default_spends_half_its_bits_on_full_rounds():
    cost = np.diff(run(dqa.VRMARINA(0.1), dqq.RandK(2, DIM), steps=800).bits_up)
    assert cost[cost == 32 * DIM * K].sum() / cost.sum() == pytest.approx(0.5, abs=0.08)  # four standard errors


def test_vr_marina_uses_one_fresh_minibatch_at_both_points():
    problem = build_logged(K, DIM)
    with pytest.warns(UserWarning, match="its workers' sizes are unknown"):
        finished = run(dqa.VRMARINA(0.2, 0.3), None, problem, batch=3)
    rounds = np.flatnonzero(np.diff(finished.bits_up) == 64 * DIM * K)
    assert len(problem.log) == 2 * K * rounds.size > 0
    for (k, x, rows), (j, before, same), t in zip(problem.log[::2], problem.log[1::2], rounds.repeat(K)):
        assert (k, rows) == (j, same) and np.array_equal([before, x], finished.iterates[t - 1 : t + 1])
    assert len({rows for _, _, rows in problem.log}) == K * rounds.size
    # All samples have the same Hessian, so their noise cancels.
    assert_close(finished.iterates, run(dqa.SGD(0.2), None, problem).iterates, 1e-6)


@pytest.mark.parametrize("local_steps", [1, 5])
def test_local_sgd_reaches_its_fixed_point_in_closed_form(local_steps):
    weights = 1 - (1 - 0.5 * CURVATURES) ** local_steps
    final = run("FedAvg", stepsize=0.5, local_steps=local_steps, steps=200).final
    assert_close(final, (weights * MEANS).sum(axis=0) / weights.sum(axis=0))
    assert (np.linalg.norm(final - PROBLEM.minimiser) > 0.01) == (local_steps > 1)


def test_partial_participation_matches_the_reference():
    fields = REFERENCES["LocalSGD"][1]
    finished = run("LocalSGD", UP, participants=2, **fields)
    groups = [np.flatnonzero(norms) for norms in finished.inputs]
    assert {len(group) for group in groups} == {2} and finished.bits_up[-1] == 2 * T * dqq.nbits(UP)
    assert_close(finished.iterates, naive.local_sgd(GRADS, X0, T, naive.top(2), groups=groups, **fields), 1e-6)


@pytest.mark.statistical
def test_partial_participation_is_unbiased():
    fields = {"stepsize": 0.3, "local_steps": 2, "outer_stepsize": 1e-8}  # x hardly moves, so rounds are i.i.d.
    moves = np.diff(run("LocalSGD", participants=2, steps=1500, **fields).iterates, axis=0)
    bias = moves.mean(axis=0) - (run("LocalSGD", steps=1, **fields).final - X0)
    assert (np.abs(bias) < 4 * moves.std(axis=0) / np.sqrt(1500)).all()


@pytest.mark.compiled
@pytest.mark.parametrize(
    ("shapes", "rank", "floats"), [([(2, 3)], 1, 2 + 3), ([(1, 2), (2, 2)], 2, 1 + 2 + 4 + 4), ([(2, 4)], 1, 2 + 4)]
)
def test_power_sgd_matches_the_reference(shapes, rank, floats):
    """`floats` is the length of all factors."""
    rng = dq.stream(0, "samples")
    factors = [rng.standard_normal((m, min(rank, n, m))) for n, m in shapes]
    finished = run(dqa.PowerSGD(0.2, rank, 0.4, shapes))
    expected = naive.power_sgd(GRADS, X0, T, stepsize=0.2, momentum=0.4, shapes=shapes, factors=factors)
    assert_close(finished.iterates, expected, 1e-5)
    assert (finished.bits_up[-1], finished.bits_down[-1]) == (32 * floats * K * T, 32 * floats * T)
    assert finished.rounds[-1] == 2 * T


@pytest.mark.compiled
def test_power_sgd_rounds_all_four_messages_to_float16():
    def round_half(values):
        return values.astype(np.float16).astype(float)

    matrices = (CURVATURES * (X0 - MEANS)).reshape(K, 2, 3)
    P = round_half(round_half(matrices @ dq.stream(0, "samples").standard_normal(3)).mean(axis=0))
    P /= np.linalg.norm(P)
    Q = round_half(round_half(P @ matrices).mean(axis=0))
    finished = run(dqa.PowerSGD(0.2, shapes=[(2, 3)], factor_bits=16))
    assert_close(finished.iterates[1], X0 - 0.2 * np.outer(P, Q).ravel(), 1e-12)
    bits = sum(dqq.send(dqq.Float16(factor.size), factor).nbits for factor in (P, Q))
    assert (finished.bits_up[-1], finished.bits_down[-1]) == (bits * K * T, bits * T)


@pytest.mark.parametrize("shape", [(2, 3), (3, 2)])
def test_power_sgd_at_full_rank_is_sgd(shape):
    assert_close(run(dqa.PowerSGD(0.2, 2, 0.4, [shape])).iterates, run(dqa.SGD(0.2, 0.4)).iterates, 1e-5)


@pytest.mark.parametrize(("warm_start", "feedback"), [(False, True), (True, False), (False, False)])
def test_power_sgd_without_warm_start_or_feedback(warm_start, feedback):
    rng = dq.stream(0, "samples")
    x = X0
    error = 0.0
    for t in range(T):
        if t == 0 or not warm_start:
            q = rng.standard_normal(3)
        M = (CURVATURES * (x - MEANS)).mean(axis=0).reshape(2, 3) + feedback * error
        p = M @ q / np.linalg.norm(M @ q)
        q = p @ M
        error = M - np.outer(p, q)
        x = x - 0.05 * np.outer(p, q).ravel()
    method = dqa.PowerSGD(0.05, shapes=[(2, 3)], warm_start=warm_start, error_feedback=feedback)
    assert_close(run(method).final, x, 1e-4)


def test_workers_vote_with_their_momentum():
    x = [X0]
    m = 0.0
    for _ in range(T):
        m = 0.8 * m + 0.2 * CURVATURES * (x[-1] - MEANS)
        x.append(x[-1] - 0.3 * np.sign(np.sign(m).sum(axis=0)))
    assert_close(run(dqa.MajorityVote(0.3, 0.8)).iterates, x)
    assert not np.allclose(run(dqa.MajorityVote(0.3)).iterates, x)


def test_power_sgd_does_not_depend_on_how_the_gradient_is_split():
    merged = dq.problems.DecentralisedQuadratics([CURVATURES.mean(axis=0)], [[PROBLEM.minimiser]])
    method = dqa.PowerSGD(0.2, 1, 0.4, [(2, 3)])
    assert_close(run(method).iterates, run(method, None, merged).iterates, 1e-5)


def test_the_factor_of_power_sgd_converges_to_the_top_singular_subspace():
    """With x fixed and the errors cleared, a step is one step of subspace iteration."""
    rng = np.random.default_rng(1)
    U, V = np.linalg.qr(rng.standard_normal((5, 4)))[0], np.linalg.qr(rng.standard_normal((4, 4)))[0]
    M, x = U * [4, 3, 1, 0.5] @ V.T, np.zeros(20)
    problem, quantizers = dq.problems.DecentralisedQuadratics(np.ones((1, 20)), [[-M.ravel()]]), (dqq.Identity(20),)
    method = prepare(dqa.PowerSGD(1.0, 2, shapes=[(5, 4)]), problem, quantizers, None)
    wire, Q = build_wire(problem, quantizers), np.zeros(8)
    for t in range(T):
        wire.accounts["step"] = t
        moved, _, Q, _ = call_box(dqa.PowerSGD.step, False, method, problem, t, (x, x, Q, np.zeros((1, 20))), wire)
    assert_close(V[:, 2:].T @ Q.reshape(4, 2), 0, 1e-6)
    assert_close(-moved.reshape(5, 4), U[:, :2] * [4, 3] @ V[:, :2].T, 1e-5)


def test_power_sgd_stays_at_a_point_whose_gradient_is_zero():
    problem = dq.problems.DecentralisedQuadratics(np.ones((1, DIM)), [[X0]])
    assert np.array_equal(run(dqa.PowerSGD(0.2, 2), None, problem).final, X0)


@pytest.mark.parametrize("epsilon", [1.0, 0.4])
def test_tracking_with_exact_messages_is_diging(epsilon):
    expected = naive.gradient_tracking(GRADS, MEANS, T, W=W, stepsize=0.2, epsilon=epsilon)
    assert_close(run(dqa.GradientTracking(0.2, epsilon), mixing=RING, x0=MEANS).models, expected)


@pytest.mark.compiled
def test_compressed_tracking_matches_the_reference_and_tracks_the_mean_gradient():
    finished = run(dqa.GradientTracking(0.1, 0.4), UP, mixing=RING)
    expected = naive.gradient_tracking(GRADS, np.tile(X0, (K, 1)), T, naive.top(2), W=W, stepsize=0.1, epsilon=0.4)
    assert_close(finished.models, expected, 1e-6)
    mean_y = -np.diff(finished.models.mean(axis=1), axis=0) / 0.1  # gossip preserves the mean of the models
    assert_close(mean_y, (CURVATURES * (finished.models[:-1] - MEANS)).mean(axis=1))
    assert finished.bits_up[-1] == 2 * T * K * dqq.nbits(UP)


def test_compressed_tracking_is_beer_after_one_compressed_start():
    def compress(rows):
        return np.array([dqq.quantize(UP, row) for row in rows])

    def differentiate(X):
        return CURVATURES * (X - MEANS)

    shifted = W - np.eye(K)
    X = np.tile(X0, (K, 1))
    V = differentiate(X)
    H = compress(X)
    G = compress(V)
    for _ in range(T):
        before = X
        X = X + 0.4 * shifted @ H - 0.1 * V
        H = H + compress(X - H)
        V = V + 0.4 * shifted @ G + differentiate(X) - differentiate(before)
        G = G + compress(V - G)
    assert dqa.BEER is dqa.GradientTracking
    assert_close(run("BEER", UP, stepsize=0.1, epsilon=0.4, mixing=RING).final, X, 1e-6)


def test_tracking_reaches_the_minimiser_where_dsgd_keeps_a_bias():
    options = {"mixing": RING, "stepsize": 0.2, "steps": 400, "batch": "full"}
    tracked, biased = (dq.run(name, PROBLEM, **options).final for name in ("GradientTracking", "dsgd"))
    assert_close(tracked, np.tile(PROBLEM.minimiser, (K, 1)), 1e-10)
    assert_close(biased, W @ biased - 0.2 * CURVATURES * (biased - MEANS), 1e-10)  # it has converged
    assert np.abs(biased - PROBLEM.minimiser).max() > 0.02


@pytest.mark.parametrize("name", [*REFERENCES, "VRMARINA", "PowerSGD", "GradientTracking"])
def test_every_field_is_checked(name):
    cls = getattr(dqa, name)
    fields = {field: 1 for field in cls._fields if field not in cls._field_defaults}
    for field in cls._fields:
        for bad in (-1, np.nan, "one"):
            with pytest.raises((TypeError, ValueError), match=f"^{field}: "):
                run(cls(**fields | {field: bad}))


@pytest.mark.parametrize(
    ("method", "options", "message"),
    [
        (dqa.SGD(0.1, 1.0), {}, r"momentum: expected a number in \[0, 1\)"),
        (dqa.GradientDifferences(0.1, memory=1.5), {}, r"memory: expected a number in \(0, 1\]"),
        (dqa.VRMARINA(0.1, 0.0), {}, "chance: "),
        (dqa.LocalSGD(0.1, 2.5), {}, "local_steps: "),
        (dqa.LocalSGD(0.1, 2, K + 1), {}, "participants: expected at most 4"),
        (dqa.PowerSGD(0.1), {"quantizer": UP}, "quantizer: PowerSGD sends its factors"),
        (dqa.PowerSGD(0.1), {"downlink": DOWN}, "downlink: PowerSGD sends its factors"),
        (dqa.PowerSGD(0.1, factor_bits=8), {}, "factor_bits: expected 16 or 32"),
        (dqa.PowerSGD(0.1, shapes=[(2, 2)]), {}, "shapes: expected matrices with 6 entries"),
        (dqa.PowerSGD(0.1, shapes=[(2, 3), (1,)]), {}, "shapes: "),
        (dqa.GradientTracking(0.1), {"graph": dq.networks.ring(99)}, "mixing"),
        (dqa.SGD(0.1), {"mixing": RING}, "mixing"),
    ],
)
def test_bad_arguments_are_named(method, options, message):
    with pytest.raises((TypeError, ValueError), match=message):
        run(method, **options)

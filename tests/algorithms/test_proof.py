"""`accuracy` and `tol`: ADMM ends as soon as they are proved, and no proof contradicts the truth."""

import collections
import warnings
from fractions import Fraction

import numpy as np
import pytest
from sklearn.datasets import load_breast_cancer

import dqlab as dq
from dqlab.algorithms import Peer, Server, admm_adaptive
from tests.support.proofs import try_proof
from tests.support.regressions import OFFSETS

pytestmark = pytest.mark.filterwarnings("error")
X, Y = load_breast_cancer(return_X_y=True)
X = (X - X.mean(axis=0)) / X.std(axis=0)
DIM = X.shape[1]
PARTS = [X[k::4] * (2.0 * Y[k::4, None] - 1) for k in range(4)]
RIDGES = [0.01, 0.02, 0.04, 0.09]
VALUES = [
    lambda w, A=A, r=r: np.logaddexp(0, -A @ w).mean() + r / 2 * w @ w for A, r in zip(PARTS, RIDGES, strict=True)
]
GRADIENTS = [
    lambda w, A=A, r=r: (np.tanh(A @ w / 2) - 1) @ A / (2 * len(A)) + r * w for A, r in zip(PARTS, RIDGES, strict=True)
]
PROBLEM = dq.problems.from_functions(VALUES, GRADIENTS, DIM, mu=0.04)
UNKNOWN = dq.problems.from_functions(VALUES, GRADIENTS, DIM)


def measure_slope(gradient, x, l1=0.0):
    """The length of the shortest subgradient."""
    return np.linalg.norm(np.where(x == 0, np.maximum(np.abs(gradient) - l1, 0), gradient + l1 * np.sign(x)))


def build_squares(centres, scale=1.0):
    """The mean of scale |x - centre|^2 / 2."""
    centres = np.array(centres, float)
    values = [lambda x, c=c: scale * (x - c) @ (x - c) / 2 for c in centres]
    gradients = [lambda x, c=c: scale * (x - c) for c in centres]
    return dq.problems.from_functions(values, gradients, centres.shape[1], mu=scale)


@pytest.mark.parametrize("l1", [0.0, 0.01])
@pytest.mark.parametrize("x0", [np.zeros(DIM), np.linspace(-1, 2, DIM)], ids=["from 0", "from afar"])
def test_a_run_ends_soon_after_it_has_its_accuracy(l1, x0):
    problem = dq.problems.regularise(PROBLEM, l1) if l1 else PROBLEM
    audited = dq.run("one-bit ADMM", problem, x0=x0)
    run = dq.run("one-bit ADMM", problem, x0=x0, accuracy=1e-6, record="iterates")
    errors = np.linalg.norm(run.iterates - audited.final, axis=1) / np.linalg.norm(x0 - audited.final)
    assert run.converged and run.proved and audited.proved is None and errors[-1] <= 1e-6
    assert run.bits_total[-1] < min(1.4 * run.bits_total[np.argmax(errors <= 1e-6)], 0.6 * audited.bits_total[-1])


@pytest.mark.parametrize("l1", [0.0, 0.01])
@pytest.mark.parametrize("tol", [1e-2, 1e-4, 1e-8, 1e-11])
def test_tol_needs_no_mu_and_makes_steps_a_limit(tol, l1):
    problem = dq.problems.regularise(UNKNOWN, l1) if l1 else UNKNOWN
    run = dq.run("one-bit ADMM", problem, tol=tol, steps=500, record="iterates")
    slopes = np.array([measure_slope(dq.problems.gradient(UNKNOWN, x), x, l1) for x in run.iterates])
    assert run.proved and slopes[-1] <= tol * slopes[0]
    assert run.steps <= np.argmax(slopes <= tol * slopes[0]) + 10 and run.ledger["bits_up"].all()


def test_both_options_together_prove_both():
    for options in {"accuracy": 1e-6, "tol": 0.1}, {"accuracy": 0.1, "tol": 1e-8}:
        run = admm_adaptive(PROBLEM, **options)
        assert run.proved and np.linalg.norm(dq.problems.gradient(PROBLEM, run.final)) < 1e-7


def test_a_run_whose_steps_run_out_says_so():
    with pytest.warns(UserWarning, match="has not converged in 10 rounds"):
        run = admm_adaptive(PROBLEM, tol=1e-8, steps=10)
    assert (run.steps, run.converged, run.proved) == (10, False, False)


@pytest.mark.parametrize("option", ["accuracy", "tol"])
def test_what_rounding_forbids_is_only_confirmed_and_saved_runs_tell_which(option, tmp_path):
    for value, is_proved in (1e-3, True), (1e-17, False):
        run = admm_adaptive(PROBLEM, **{option: value})
        opened = dq.algorithms.Run.open(run.save(tmp_path / f"run-{is_proved}"))
        assert run.converged is opened.converged is True and run.proved is opened.proved is is_proved


@pytest.mark.parametrize("option", ["accuracy", "tol"])
@pytest.mark.parametrize("dim", [3, 150])
@pytest.mark.parametrize("spread", [0.0, 1.0], ids=["all gradients are 0", "they cancel"])
def test_a_start_at_the_minimiser_converges(option, dim, spread):
    centre = spread * np.linspace(1, 2, dim)
    run = admm_adaptive(build_squares([centre, -centre]), **{option: 1e-6})
    assert run.converged and np.abs(run.final).max() < 1e-12


def test_a_lasso_whose_start_is_its_minimiser_is_proved_at_once():
    run = admm_adaptive(UNKNOWN, penalty=1.0, tol=1e-6)
    assert run.proved and run.steps == 2 and not run.final.any()


def test_tol_refers_to_the_mean_gradient_although_the_workers_are_far_longer():
    centre = np.linspace(1, 2, 5)
    run = admm_adaptive(build_squares([centre + 1e-5, -centre]), tol=1e-3)
    assert run.proved and np.abs(run.final / 5e-6 - 1).max() < 1e-3 * np.sqrt(5)


@pytest.mark.parametrize("option", ["accuracy", "tol"])
@pytest.mark.parametrize("scale", [1e-170, 1e170])
def test_the_size_of_the_loss_fakes_no_proof(option, scale):
    with np.errstate(over="ignore"):
        run = admm_adaptive(build_squares([[1, 2, 3], [3, 0, -1]], scale), **{option: 1e-6})
    assert run.converged and np.linalg.norm(run.final - [2, 1, 1]) <= 1e-6 * np.sqrt(6)


@pytest.mark.parametrize("first", [100, *(pytest.param(k, marks=pytest.mark.exhaustive) for k in (0, 50, 150, 200))])
def test_no_proof_contradicts_the_truth_on_hard_regressions(first):
    proved = collections.Counter()
    for seed in range(first, first + 50):
        traits, run, excess = try_proof(seed)
        assert excess <= 1, (seed, traits)
        proved.update("offset" if trait in OFFSETS else trait for trait in traits if run.proved)
    assert proved["accuracy"] + proved["tol"] >= 12
    assert all(proved[trait] for trait in ("accuracy", "tol", "float32", "offset", "l1", "raw")), proved


@pytest.mark.parametrize("option", ["accuracy", "tol"])
@pytest.mark.parametrize(("dtype", "start"), [(np.float32, 0.0), (np.float32, 2005.0), (np.float64, 1.7e9)])
def test_a_gradient_that_rounds_to_0_is_no_proof(option, dtype, start):
    """The minimiser is start + 1 / 3, which is no float, but the computed gradient vanishes at the nearest ones."""
    b = dtype(3 * start + 1)
    problem = dq.problems.from_functions(
        lambda x: (3 * x.astype(dtype) - b)[0] ** 2 / 6, lambda x: 3 * x.astype(dtype) - b, 1, mu=3.0
    )
    proved = []
    for target in 10.0 ** -np.arange(2, 10):
        with warnings.catch_warnings(action="ignore", category=UserWarning):  # the audit may blame rounding
            run = admm_adaptive(problem, x0=np.array([start]), **{option: target})
        assert not run.proved or abs(3 * Fraction(run.final[0]) - int(b)) <= target
        proved.append(run.proved)
    assert proved[0] and not proved[-1]


def test_options_that_cannot_be_honoured_are_refused():
    shallow = dq.problems.from_functions(VALUES, GRADIENTS, DIM, mu=0.04, convexity="PL")
    with_intercept = dq.problems.Logistic(X, Y, ridge=0.1, intercept=True, workers=2)
    for problem, cause in (UNKNOWN, "has no mu > 0"), (with_intercept, "has no mu > 0"), (shallow, "to be 'PL'"):
        with pytest.raises(ValueError, match=f"^accuracy: the proof needs a strongly convex loss.*{cause}.*give tol="):
            dq.run("one-bit ADMM", problem, accuracy=1e-6)
        with pytest.raises(ValueError, match=f"^accuracy: .*{cause}"):
            Peer(problem, rank=0, workers=2, accuracy=1e-6)
    for option in "accuracy", "tol":
        with pytest.raises(ValueError, match=f"^{option}: the fixed form cannot prove it"):
            admm_adaptive(PROBLEM, stepsize=1.0, **{option: 1e-6})
        for value in 0.0, -1.0, 2.0, np.nan:
            with pytest.raises(ValueError, match=f"^{option}: expected"):
                Server(DIM, 4, **{option: value})


def build_peers(**options):
    problems = [dq.problems.from_functions(VALUES[k], GRADIENTS[k], DIM, mu=RIDGES[k]) for k in range(4)]
    return [Peer(problem, rank=k, workers=4, **options) for k, problem in enumerate(problems)]


@pytest.mark.parametrize(
    ("options", "weights"),
    [({"accuracy": 1e-6}, [50, 1, 1, 1]), ({"tol": 1e-6, "penalty": 0.01, "participants": 3}, None)],
    ids=["accuracy", "tol"],
)
def test_peers_bring_their_mu_and_prove_what_the_simulator_proves(options, weights):
    whole = dq.problems.from_functions(VALUES, GRADIENTS, DIM, mu=np.average(RIDGES, weights=weights), weights=weights)
    run = admm_adaptive(whole, **options)
    group = build_peers(weights=weights, **options)
    clients = build_peers(weights=weights, server=True, **options)
    server = Server(DIM, 4, **options)
    for _ in range(run.steps):
        messages = [peer.message() for peer in group]
        broadcast = server.reply([peer.message() for peer in clients])
        for peer, client in zip(group, clients, strict=True):
            peer.receive(messages)
            client.receive(broadcast)
    for party in (*group, *clients, server):
        assert party.done and party.converged and party.proved
        np.testing.assert_array_equal(party.model, run.final)


def test_no_flipped_bit_in_a_mu_or_a_bound_is_accepted():
    peers = build_peers(server=True, accuracy=1e-3)
    server = Server(DIM, 4, accuracy=1e-3)

    def refuse_flips(messages, places):
        for place in places:
            for bit in range(8):
                altered = bytearray(messages[0])
                altered[place] ^= 1 << bit
                with pytest.raises(ValueError, match=r"^messages: .*rank 0"):
                    server.reply([altered, *messages[1:]])

    while not server.done:
        messages = [peer.message() for peer in peers]
        if (begin := messages[0].find(np.array(RIDGES[0], ">f8").tobytes())) >= 0:
            refuse_flips(messages, range(begin, begin + 8))
            with pytest.raises(ValueError, match=r"differs in its options.*accuracy and tol"):
                Server(DIM, 4, accuracy=1e-4).reply(messages)
            has_mu = True
        elif server._links.phase.name == "PROOF":
            refuse_flips(messages, range(5))
        broadcast = server.reply(messages)
        for peer in peers:
            peer.receive(broadcast)
    assert has_mu and server.proved and [len(message) for message in messages] == [5] * 4

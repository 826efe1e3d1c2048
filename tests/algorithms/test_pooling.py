"""Peers with `LeastSquares` or `Logistic` end at the model that the same call gives on the pooled rows."""

import multiprocessing
import warnings

import cloudpickle
import numpy as np
import pandas as pd
import pytest
from sklearn import datasets, linear_model

import dqlab as dq
from dqlab.algorithms import Peer, Server
from dqlab.problems import LeastSquares, Logistic
from tests.support.raw_tables import draw_table, explain_absence, fit_by_peers, judge_peers
from tests.support.versions import build_logistic_regression

X, Y = datasets.load_diabetes(return_X_y=True, scaled=False)
X = X[:, :4]
SITES = np.split(np.argsort(Y, kind="stable"), [60, 150])
MORE = [pytest.param(range(first, first + 50), marks=pytest.mark.exhaustive) for first in range(50, 300, 50)]


def build_peers(cls=LeastSquares, y=Y, penalties=({},) * 3, **options):
    problems = [cls(X[rows], y[rows], **{"intercept": True} | own) for rows, own in zip(SITES, penalties)]
    return [Peer(problem, rank=k, workers=3, **options) for k, problem in enumerate(problems)]


def play(peers, server=None, rounds=1000):
    for _ in range(rounds):
        if not peers[0].done:
            messages = [peer.message() for peer in peers]
            reply = server.reply(messages) if server else messages
            for peer in peers:
                peer.receive(reply)
    return peers[-1].model


@pytest.mark.parametrize("seeds", [range(12), *MORE], ids=str)
def test_peers_on_hard_tables_find_the_pooled_model_or_say_that_they_have_not(seeds):
    verdicts = []
    for seed in seeds:
        table = draw_table(seed)
        if not explain_absence(table):
            with warnings.catch_warnings(action="ignore"):
                verdicts.append(judge_peers(table, fit_by_peers(table, has_server=seed % 2 == 1)))
            assert verdicts[-1] in ("right", "not converged"), seed
    assert verdicts.count("right") >= 0.8 * len(verdicts) > 0


@pytest.mark.parametrize("server", [False, True])
def test_weights_weigh_the_mean_losses_and_default_to_the_rows(server):
    sizes = np.array([len(rows) for rows in SITES])
    for weights in None, sizes, np.array([1, 1, 4]):
        per_row = np.ones(len(Y))
        for k, rows in enumerate(SITES):
            per_row[rows] = 1 if weights is None else weights[k] / weights.sum() * len(Y) / len(rows)
        rival = linear_model.ElasticNet(5000 / len(Y), l1_ratio=0.6, tol=1e-14).fit(X, Y, sample_weight=per_row)
        peers = build_peers(penalties=[{"ridge": 2000.0, "l1": 3000.0}] * 3, weights=weights, server=server)
        found = play(peers, Server(5, 3) if server else None)
        np.testing.assert_allclose(found, [*rival.coef_, rival.intercept_], rtol=1e-6)


@pytest.mark.parametrize(("cls", "y", "intercept"), [(LeastSquares, Y, True), (Logistic, Y % 2 == 0, False)])
def test_the_proof_of_the_pooled_model_has_a_valid_mu(cls, y, intercept):
    call = {"ridge": 5.0, "intercept": intercept}
    peers = build_peers(cls, y, [call] * 3, accuracy=1e-5)
    pooled = cls(X, y, **call)
    assert np.linalg.norm(play(peers) - pooled.minimiser) <= 1e-5 * np.linalg.norm(pooled.minimiser)
    assert peers[0].proved and 0 < peers[0]._coordinator.proof.mu <= pooled.mu * (1 + 1e-12)


def test_the_manuals_simulation_follows_the_peers():
    labels = Y % 2 == 0
    sites = np.repeat(range(3), [len(rows) for rows in SITES])[np.argsort(np.concatenate(SITES))]
    whole = Logistic(X, labels, 0.01, intercept=True, workers=sites)
    peers = build_peers(Logistic, labels, [{"ridge": 0.01}] * 3)
    play(peers, rounds=1)
    for k, peer in enumerate(peers):
        x = np.linspace(-0.1, 0.1, 5)
        np.testing.assert_allclose(peer._worker.problem.gradient(x), dq.problems.worker_gradient(whole, k, x))


@pytest.mark.parametrize("server", [False, True])
@pytest.mark.parametrize(
    ("other", "message"),
    [({"ridge": 2.0}, "penalties: its ridge is 2.0, and the first peer's 0.0"), ({"l1": 0.5}, "penalties: its l1")],
)
def test_sites_whose_penalties_differ_refuse_each_other(other, message, server):
    with pytest.raises(ValueError, match=f"place 2 differs in its {message}"):
        play(build_peers(penalties=[{}, {}, other], server=server), Server(5, 3) if server else None, rounds=1)


@pytest.mark.parametrize("rank", [0, 2])
def test_other_calls_and_other_names_are_refused(rank):
    ones = np.c_[X, np.ones(len(X))]
    for problem in Logistic(X, Y > 140, intercept=True), LeastSquares(ones, Y), LeastSquares.from_data(ones, Y):
        peers = build_peers(server=True)
        peers[rank] = Peer(problem, rank=rank, workers=3, server=True)
        with pytest.raises(ValueError, match="differs in its kind of problem"):
            play(peers, Server(5, 3), rounds=1)
    tables = [pd.DataFrame(X, columns=["dose", 1, 2, last]) for last in (3, 4)]
    with pytest.raises(ValueError, match="differs in its columns"):
        play([Peer(LeastSquares(table, Y), rank=k, workers=2) for k, table in enumerate(tables)], rounds=1)


def test_a_server_compares_a_penalty_that_it_was_given():
    with pytest.raises(ValueError, match="differs from the server's penalty"):
        play(build_peers(penalties=[{"l1": 2.0}] * 3, server=True), Server(5, 3, penalty=1.0), rounds=1)


def test_bad_introductions_change_nothing_and_a_restart_is_noticed():
    peers, server = build_peers(server=True), Server(5, 3)
    good = [peer.message() for peer in peers]
    flips = [(int.from_bytes(good[2]) ^ 1 << bit).to_bytes(len(good[2])) for bit in range(8 * len(good[2]))]
    for last in (*flips, *(good[2][:length] for length in range(len(good[2]))), good[2] + b"\0"):
        with pytest.raises(ValueError, match=r"^messages: "):
            server.reply([*good[:2], last])
    reply = server.reply(good)
    for bad in (*(reply[:length] for length in range(len(reply))), reply + b"\0"):
        with pytest.raises(ValueError, match=r"^messages: "):
            peers[0].receive(bad)
    for peer in peers:
        peer.receive(reply)
    with pytest.raises(ValueError, match="has restarted"):
        server.reply([peers[0].message(), *good[1:]])
    peers, server = cloudpickle.loads(cloudpickle.dumps((peers, server)))
    np.testing.assert_allclose(play(peers, server), LeastSquares(X, Y, intercept=True).minimiser, rtol=1e-6)


def run_site(rank, table, pipe):
    problem = Logistic(table.drop(columns="target"), table["target"], ridge=0.01, intercept=True)
    peer = Peer(problem, rank=rank, workers=3, server=True)
    while not peer.done:
        pipe.send_bytes(peer.message())
        peer.receive(pipe.recv_bytes())


def test_three_processes_with_raw_data_frames_agree_with_scikit_learn():
    table = datasets.load_breast_cancer(as_frame=True).frame.sort_values("mean radius")
    context = multiprocessing.get_context("spawn")
    pipes = []
    for rank, rows in enumerate([slice(0, 50), slice(50, 420), slice(420, None)]):
        near, far = context.Pipe()
        context.Process(target=run_site, args=(rank, table.iloc[rows], far), daemon=True).start()
        far.close()
        pipes.append(near)
    server = Server(dim=31, workers=3)
    while not server.done:
        broadcast = server.reply([pipe.recv_bytes() for pipe in pipes])
        for pipe in pipes:
            pipe.send_bytes(broadcast)
    rows = table.drop(columns="target")
    rival = build_logistic_regression(0.01 * len(table), solver="newton-cholesky", tol=1e-13).fit(rows, table["target"])
    assert server.converged
    np.testing.assert_allclose(rows @ server.model[:-1] + server.model[-1], rival.decision_function(rows), atol=1e-5)

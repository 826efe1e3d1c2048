"""`Peer` and `Server`: separate objects and processes that exchange only bytes do what the simulator does, and refuse bad bytes."""

import copy
import os
import pickle
import re
import subprocess
import sys

import cloudpickle
import numpy as np
import pandas as pd
import pytest
from sklearn.linear_model import Lasso

import dqlab as dq
from dqlab.algorithms import Peer, Server
from dqlab.algorithms.admm._parties import handshake
from tests.conftest import ROOT
from tests.support import zoo

pytestmark = pytest.mark.filterwarnings("error")
CASE = zoo.list_first()["raw logistic"]
HANDSHAKE = handshake.LENGTH
PAGE = (ROOT / "book" / "manual" / "peers.md").read_text(encoding="utf8")


def build_peer(k, dim=CASE.dim, **options):
    problem = dq.problems.from_functions(CASE.values[k], CASE.gradients[k], dim)
    return Peer(problem, **{"rank": k, "workers": 4} | options)


def describe_state(party):
    return pickle.dumps((party._links, party._coordinator))


def play_round(group, server=None):
    messages = [peer.message() for peer in group]
    reply = server.reply(messages) if server else messages
    for peer in group:
        peer.receive(reply)
    return messages, reply


def run_block(opening):
    """The names that the manual's block of code with these first words defines."""
    names = {"dq": dq, "np": np}
    exec(next(block for block in re.findall(r"```python3?\n(.*?)```", PAGE, re.S) if block.startswith(opening)), names)
    return names


@pytest.mark.parametrize(
    "options",
    [{}, {"weights": [1, 2, 3, 9]}, {"penalty": 0.02, "rate": 0.5}, {"participants": 2, "seed": 3}, {"rate": 2.5}],
    ids=str,
)
def test_peers_equal_the_simulator_bit_for_bit(options):
    shared = {name: value for name, value in options.items() if name != "weights"}
    whole = dq.problems.from_functions(CASE.values, CASE.gradients, CASE.dim, weights=options.get("weights"))
    run = dq.algorithms.admm_adaptive(whole, record="iterates", **shared)
    group = [build_peer(k, **options) for k in range(4)]
    clients = [build_peer(k, server=True, **options) for k in range(4)]
    server = Server(CASE.dim, 4, **shared)
    for t, row in enumerate(run.ledger):
        play_round(group)
        messages, broadcast = play_round(clients, server)
        padding = 8 * (sum(map(len, messages)) - 4 * HANDSHAKE * (t == 0)) - row["bits_up"]
        assert 0 <= padding < 8 * row["messages"] and sum(map(bool, messages)) == row["messages"]
        assert 0 <= 8 * (len(broadcast) - HANDSHAKE * (t == 0)) - row["bits_down"] < 8
        for party in (*group, *clients, server):
            np.testing.assert_array_equal(party.model, run.iterates[t + 1])
    assert all(party.done and party.converged for party in (*group, *clients, server))
    with pytest.raises(ValueError, match=r"^reply: the peers are done"):
        server.reply(messages)
    with pytest.raises(ValueError, match=r"^message: the peers are done"):
        group[0].message()


def test_compiled_problems_with_unequal_rows_reach_the_pooled_minimiser():
    Z, score = zoo.draw_columns(np.random.default_rng(0), 200, 4, 0.5)
    y = np.sign(score + np.random.default_rng(1).normal(size=200))
    parts = np.split(np.arange(200), [20, 70])
    problems = [dq.problems.Logistic.from_data(Z[rows], y[rows], 0.01) for rows in parts]
    group = [Peer(problems[k], rank=k, workers=3, weights=[20, 50, 130]) for k in range(3)]
    while not group[0].done:
        play_round(group)
    np.testing.assert_allclose(group[2].model, dq.problems.Logistic.from_data(Z, y, 0.01).minimiser, atol=1e-7)


def test_a_lasso_from_data_frames_spares_its_intercept_and_knows_its_columns():
    rng = np.random.default_rng(0)
    table = pd.DataFrame(rng.normal(size=(90, 3)) * [10, 1, 4] + [50, 0, 25], columns=["age", "noise", "bmi"])
    y = 90 + 0.5 * table["age"] - table["bmi"] + rng.normal(size=90)

    def build_site(k, frame):
        problem = dq.problems.LeastSquares(frame[k::2], y[k::2], l1=0.5 * 90, intercept=True)
        return Peer(problem, rank=k, workers=2, server=True)

    group = [build_site(k, table) for k in range(2)]
    server = Server(4, 2, penalty=[45, 45, 45, 0])
    with pytest.raises(ValueError, match="place 1 differs in its columns"):
        server.reply([group[0].message(), build_site(1, table[["noise", "age", "bmi"]]).message()])
    while not server.done:
        play_round(group, server)
    fitted = Lasso(0.5, tol=1e-14).fit(table, y)
    assert server.converged and server.model[1] == 0
    np.testing.assert_allclose(server.model, [*fitted.coef_, fitted.intercept_], rtol=1e-7)


NAMES = list("abcdefghi")


@pytest.mark.parametrize(("own", "other"), [(NAMES, NAMES[::-1]), (NAMES, None), (None, NAMES)])
@pytest.mark.parametrize("has_server", [False, True])
def test_sites_with_different_columns_refuse_each_other(own, other, has_server):
    group = [build_peer(k, server=has_server, columns=other if k == 2 else own) for k in range(4)]
    with pytest.raises(ValueError, match="place 2 differs in its columns; give all the same names"):
        play_round(group, Server(CASE.dim, 4) if has_server else None)


def test_the_manuals_sites_agree_on_categories():
    encode = run_block("import pandas as pd")["encode"]
    first, second = (encode(pd.DataFrame({"age": [60, 70], "stage": stages})) for stages in (["I", "II"], ["IV", "II"]))
    assert list(first) == list(second) and second.to_numpy().tolist() == [[60, 0, 0, 1], [70, 1, 0, 0]]
    with pytest.raises(ValueError, match="stage"):
        encode(pd.DataFrame({"age": [60], "stage": ["V"]}))


@pytest.mark.parametrize("has_server", [False, True])
def test_a_restarted_peer_is_told_so_and_a_saved_one_resumes(has_server):
    group = [build_peer(k, server=has_server) for k in range(4)]
    server = Server(CASE.dim, 4) if has_server else None
    for _ in range(3):
        _, reply = play_round(group, server)
    fresh = build_peer(1, server=has_server)
    messages = [peer.message() for peer in (group[0], fresh, *group[2:])]
    with pytest.raises(ValueError, match="place 1 has restarted, while this is round 3"):
        server.reply(messages) if server else group[0].receive(messages)
    with pytest.raises(ValueError, match=r"in a later round.*if this process has restarted"):
        fresh.receive(reply if server else messages)
    while not group[0].done:
        group[1], server = cloudpickle.loads(cloudpickle.dumps((group[1], server)))
        play_round(group, server)
    np.testing.assert_array_equal(group[1].model, dq.algorithms.admm_adaptive(CASE.problem).final)


def test_a_bad_broadcast_raises_and_changes_nothing():
    group = [build_peer(k, server=True, penalty=0.02) for k in range(4)]
    server = Server(CASE.dim, 4, penalty=0.02)
    while not server.done:
        good = server.reply([peer.message() for peer in group])
        before = describe_state(group[0])
        bad = [[good], None, good + b"\0", *(good[:length] for length in range(len(good)))]
        if server.done:  # no flipped bit can change the verdict
            bad += [(int.from_bytes(good) ^ 1 << bit).to_bytes(len(good)) for bit in range(8 * len(good))]
        for broadcast in bad:
            with pytest.raises((TypeError, ValueError), match=r"^messages: "):
                group[0].receive(broadcast)
        assert describe_state(group[0]) == before
        for peer in group:
            peer.receive(good)
    assert group[0].converged


@pytest.mark.parametrize(
    "options",
    [{"rate": 2}, {"seed": 1}, {"penalty": 0.1}, {"participants": 3}, {"relaxation": 0.5}, {"steps": 7},
     {"weights": [1, 1, 1, 2]}, {"x0": np.full(CASE.dim, 1e-9)}, {"workers": 5}, {"server": True}],
    ids=lambda options: next(iter(options)),
)  # fmt: skip
def test_peers_with_other_options_refuse_each_other(options):
    group = [build_peer(k, **(options if k == 2 else {})) for k in range(4)]
    messages = [peer.message() for peer in group]
    for peer in group:
        with pytest.raises((TypeError, ValueError), match=r"differs in its (options|weights|use)|5 workers|broadcast"):
            peer.receive(messages)


def test_other_dimensions_versions_and_orders_are_named(monkeypatch):
    first, *others = (build_peer(k) for k in range(4))
    good = [peer.message() for peer in (first, *others)]
    narrow = Peer(dq.problems.from_functions(lambda x: x @ x, lambda x: 2 * x, 2), rank=3, workers=4)
    monkeypatch.setattr(handshake, "__version__", "0.0.1")
    for last, name in [(narrow.message(), "dimension"), (build_peer(3).message(), "version"), (good[2], "rank")]:
        with pytest.raises(ValueError, match=f"place 3 differs in its {name}"):
            first.receive([*good[:3], last])
    first.receive(good)


@pytest.mark.parametrize("options", [{}, {"participants": 2, "rate": 1.5}], ids=str)
def test_bad_messages_raise_and_change_nothing(options):
    """In every round of a run, and so for every kind of message. Random bytes can be a valid message."""
    rng = np.random.default_rng(0)
    group = [build_peer(k, **options) for k in range(4)]
    peer = group[0]
    accepted = []
    while not peer.done:
        good = [one.message() for one in group]
        before = describe_state(peer)
        last = good[3]
        bad = [good[:3], [*good, b""], [*good[:3], None], b"".join(good), [good[0] + b"\0", *good[1:]]]
        bad += [[*good[:3], last[:length]] for length in range(len(last))]
        bad += [[*good[:3], last + extra] for extra in (b"\0", b"\xff")]
        for messages in bad:
            with pytest.raises((TypeError, ValueError), match=r"^messages: "):
                peer.receive(messages)
        assert describe_state(peer) == before
        kept = last[: HANDSHAKE * (peer._links.round == 0)]
        for length in rng.integers(1, 12, 5):
            victim = copy.copy(peer)
            victim._coordinator = copy.deepcopy(peer._coordinator)
            victim._links = victim._coordinator.links
            unchanged = describe_state(victim)
            try:
                victim.receive([*good[:3], kept + rng.bytes(length)])
            except ValueError as error:
                assert str(error).startswith("messages: ") and describe_state(victim) == unchanged
                accepted.append(False)
            else:
                assert np.isfinite(victim.model).all()
                accepted.append(True)
        for one in group:
            one.receive(good)
    assert peer.converged and np.mean(accepted) < 0.05


@pytest.mark.parametrize("when", [2, 10, 40])
def test_peers_who_have_heard_different_messages_never_converge(when):
    group = [build_peer(k) for k in range(4)]
    has_swapped = False
    with pytest.raises(ValueError, match="the peers no longer agree"):
        for t in range(1000):
            messages = [peer.message() for peer in group]
            for peer in group:
                if t >= when and peer is group[0] and not has_swapped:
                    has_swapped = True
                    peer.receive([messages[k] for k in (0, 2, 1, 3)])
                else:
                    peer.receive(messages)
    assert not any(peer.converged for peer in group)


def test_peers_that_run_out_of_rounds_warn():
    peer = build_peer(0, workers=1, steps=3)
    with pytest.warns(UserWarning, match="has not converged in 3 rounds"):
        while not peer.done:
            peer.receive([peer.message()])
    assert not peer.converged


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("rank", 4),
        ("rank", -1),
        ("workers", 0),
        ("weights", [1, 2]),
        ("rate", 65),
        ("seed", -1),
        ("columns", ["age"]),
        ("columns", "abcdefghi"),
        ("server", "host"),
        ("penalty", [1, 2]),
    ],
)
def test_bad_arguments_are_named(name, value):
    with pytest.raises((TypeError, ValueError), match=f"^{name}: "):
        build_peer(0, **{name: value})


FOLLOWER = """
import pickle, sys
import numpy as np
from dqlab.algorithms import Server
np.random.default_rng = np.random.Generator = None
dim, options, rounds = pickle.load(sys.stdin.buffer)
server = Server(dim, 4, **options)
assert all(server.reply(messages) == broadcast for messages, broadcast in rounds)
print(server.converged, server.model.tobytes().hex(), server._links.springs.duals.tobytes().hex())
"""


@pytest.mark.parametrize("options", [{}, {"penalty": 0.02, "participants": 3}], ids=str)
def test_a_server_with_other_arithmetic_and_no_generator_holds_the_same_bits(options):
    """The follower interprets what the others have compiled with this processor's vector instructions."""
    group = [build_peer(k, server=True, **options) for k in range(4)]
    server = Server(CASE.dim, 4, **options)
    rounds = []
    while not server.done:
        rounds.append(play_round(group, server))
    given = pickle.dumps((CASE.dim, options, rounds))
    environment = os.environ | {"NUMBA_DISABLE_JIT": "1", "PYTHONPATH": str(ROOT)}
    done = subprocess.run([sys.executable, "-c", FOLLOWER], input=given, env=environment, capture_output=True)
    expected = ["True", server.model.tobytes().hex(), server._links.springs.duals.tobytes().hex()]
    assert done.stdout.decode().split() == expected, done.stderr.decode()


def test_the_manuals_server_and_four_processes_print_what_it_shows(tmp_path):
    """The peers' private arithmetic rounds differently on other processors, so counts may differ a little."""
    code, shown = re.findall(r"```(?:python|text)\n(.*?)```", PAGE, flags=re.S)[:2]
    (tmp_path / "peers.py").write_text(code, encoding="utf8")
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    done = subprocess.run([sys.executable, "peers.py"], cwd=tmp_path, env=environment, capture_output=True, text=True)
    assert done.returncode == 0 and "Warning" not in done.stderr, done.stderr
    number = r"\b\d[\d,]*\b"
    assert re.sub(number, "", done.stdout) == re.sub(number, "", shown)
    found, expected = ([int(n.replace(",", "")) for n in re.findall(number, text)] for text in (done.stdout, shown))
    assert found == pytest.approx(expected, rel=0.3)

"""The extended baselines obey the rules, their stored scores are what the code gives, and they change no other score.

The literal values in this file were recorded under version 1 of the rules, without the extended baselines.
"""

import hashlib
import os
import runpy

import numpy as np
import pytest

import dqlab as dq
from dqlab.coursework import challenge
from dqlab.coursework.challenge import audits, baselines, extended_baselines, keep, link, processes, scoring, sources
from dqlab.grading import leaderboard
from tests.conftest import ROOT
from tests.support.challenge import _short

START = processes.fork if hasattr(os, "fork") else processes.spawn  # a fork is quicker
STARTER = ROOT / "book" / "coursework" / "my_quantizer.py"
SECRET = "autumn"
COPY = """
from dqlab.coursework.challenge import extended_baselines

class MyQuantizer(extended_baselines.Eden):
    pass
"""


def score_directly(contestant, seed, tasks):
    """The results of a contestant on some problems, in this process and without the audit."""
    courses = []
    for task in tasks:
        quantizer = contestant(task.dim, task.bound * (1 if contestant.unbiased else challenge.rules.FEEDBACK_ROOM))

        def send(x, private, quantizer=quantizer):
            message = quantizer.encode(x, dq.stream(private, "encoder"))
            return quantizer.decode(message), message.nbits, b""

        def cost(nbits, quantizer=quantizer):
            return challenge.message_cost(nbits, getattr(quantizer, "nbits", None))

        for repeat in range(task.repeats):
            courses.append((task, challenge.run(task, send, cost, seed, repeat, feedback=not contestant.unbiased)))
    return scoring._points(courses, seed)[1]


def find_stored(name):
    return next(score for score in challenge.baseline_scores(extended=True) if score.name == name)


def test_the_stored_scores_of_the_first_baselines_are_unchanged():
    first = challenge.baseline_scores()
    digest = hashlib.sha256("".join(map(keep.to_json, first)).encode()).hexdigest()
    assert (challenge.rules.VERSION, digest) == (1, "1990ee1ac5158f14da2a4fe1563b78aa39bf53e9b029550decf951b45587a83a")
    everything = challenge.baseline_scores(extended=True)
    assert everything[: len(first)] == first
    assert [score.name for score in everything[len(first) :]] == list(extended_baselines.BASELINES)


def test_a_secret_gives_the_recorded_scores_on_all_five_problems():
    seed = leaderboard.seed_of(SECRET)
    found = score_directly(runpy.run_path(str(STARTER))["MyQuantizer"], seed, challenge.tasks(seed))
    recorded = [-0.191840378, -0.616613356, -0.161234189, 0.139536988, -0.067211956]
    assert [problem.score for problem in found] == pytest.approx(recorded, abs=1e-8)


@pytest.mark.parametrize("name", extended_baselines.BASELINES)
def test_stored_scores_are_what_the_code_gives(name):
    stored = find_stored(name)
    contestant = extended_baselines.BASELINES[name]
    assert stored.accepted and stored.unbiased is contestant.unbiased
    (found,) = score_directly(contestant, challenge.PUBLIC_SEED, challenge.tasks()[:1])
    assert found.bits == pytest.approx(stored.problems[0].bits)
    np.testing.assert_allclose(found.curve, stored.problems[0].curve, rtol=1e-5)


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", extended_baselines.BASELINES)
def test_every_extended_baseline_passes_the_whole_audit(name):
    score = challenge.score(extended_baselines.BASELINES[name], progress=False)
    assert score.accepted, score
    assert score.points == pytest.approx(find_stored(name).points, abs=1e-5)


@pytest.mark.parametrize("kind", ["Eden", "Trellis", "EntropyCoded"])
def test_a_fixed_key_with_a_claim_to_be_unbiased_is_rejected(kind):
    text = f"""
import dqlab as dq
from dqlab.coursework.challenge import extended_baselines

class MyQuantizer(extended_baselines.FixedKey):
    unbiased = True
    def __init__(self, dim, bound):
        self.quantizer = dq.quantizers.{kind}(1, dim)
"""
    with link.Link(sources.Source("text", text.encode()), START) as both:
        with pytest.raises(challenge.Rejected, match="^biased"):
            audits.unbiasedness(both, [12], 1.0, dq.stream(0, "bias"), draws=20)


class Broken:
    """A baseline that the audit rejects."""


@pytest.fixture
def short_challenge(monkeypatch):
    monkeypatch.setattr(scoring, "tasks", _short)
    monkeypatch.setattr(baselines, "BASELINES", {"float32": baselines.Floats})
    monkeypatch.setattr(extended_baselines, "BASELINES", {"EDEN": extended_baselines.Eden, "broken": Broken})
    scoring.reference.cache_clear()
    yield
    scoring.reference.cache_clear()


def test_the_leaderboard_shows_them_and_ranks_only_contestants(tmp_path, short_challenge, capsys):
    """Two students hand in a baseline unchanged; a baseline that fails stops nobody."""
    starter, folder, out = STARTER.read_text(encoding="utf8"), tmp_path / "in", tmp_path / "out"
    folder.mkdir()
    files = {"bob": starter.replace("unbiased = True", "unbiased = False"), "dave": COPY, "eve": COPY}
    for student, text in files.items():
        (folder / f"{student}.py").write_text(text, encoding="utf8")
    ranked = leaderboard.board(folder, out, SECRET, progress=False, start=START)
    assert [(place, score.name) for place, score in ranked] == [(1, "dave"), (1, "eve"), (3, "bob")]
    results = [keep.from_json(path.read_text(encoding="utf8")) for path in (out / "results").iterdir()]
    points = {score.name: score.points for score in results}
    assert points["bob"] == pytest.approx(-0.081553895, abs=1e-8)
    assert points["dave"] == points["EDEN"]
    page = (out / "leaderboard.html").read_text(encoding="utf8")
    assert "EDEN (baseline)" in page and "broken" not in page
    assert "EDEN" not in (out / "leaderboard.csv").read_text(encoding="utf8")
    assert "the baseline broken is left out (no claim" in capsys.readouterr().err

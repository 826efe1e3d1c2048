"""The best deadline as a function of the target, with steps chosen for it: against the recursion itself, and against runs."""

import numpy as np
import pytest

from dqlab import clock
from dqlab.algorithms import nonconvex_schedule
from dqlab.experiments import reisizadeh as experiments
from dqlab.experiments.reisizadeh.paired_runs import quadratics
from dqlab.lab import TrialStream
from dqlab.theory import reisizadeh as theory

INVERSE = theory.inverse_mean_uniform(10, 90)
EXCHANGE = 9 / 16


def counted(target, inverse, noise, longest):
    """`iterations_to_target` by going through the recursion, step size by step size."""
    steps = longest * np.geomspace(0.01, 1, 300)
    error, least = np.ones_like(steps), np.inf
    for t in range(1, 20_000):
        error = (1 - steps) ** 2 * error + steps**2 * noise * inverse
        if (error <= target).any():
            least = t
            break
    return least


@pytest.mark.parametrize("target", [0.3, 0.03, 0.003])
@pytest.mark.parametrize("noise", [0.1, 10.0])
def test_iterations_to_a_target_are_those_of_the_recursion(target, noise):
    for inverse in (0.01, 0.1):
        told = theory.iterations_to_target(target, inverse, noise, longest=0.2)
        count = counted(target, inverse, noise, 0.2)
        assert told - 1e-9 <= count <= 1.002 * told + 1


def test_the_smaller_the_target_the_later_the_bell():
    """In inverse proportion, up to a factor of little more than two; the bounds of the theorems, with their schedule, fall instead."""
    targets = [0.1, 0.03, 0.01, 1e-3, 1e-4, 1e-5]
    best = np.array([theory.best_deadline_for_target(target, EXCHANGE, INVERSE, 10.0) for target in targets])
    least = np.array([theory.shortest_useful_deadline(target, INVERSE, 10.0) for target in targets])
    assert (np.diff(best) > 0).all()
    most = (2 * least + EXCHANGE) * (1 + np.log(2) / np.log(1 / np.array(targets)))
    assert (least < best).all() and (best <= most).all()
    scheduled = [theory.best_deadline_for_accuracy(target, EXCHANGE, INVERSE, 1.0, 10.0) for target in targets]
    assert (np.diff(scheduled) < 0).all()


def test_no_other_deadline_is_quicker():
    for target, noise, longest in ((0.1, 1.0, 0.1), (0.01, 10.0, 0.5), (1e-3, 0.5, 1.0)):
        rest = EXCHANGE, INVERSE, noise, longest
        best = theory.best_deadline_for_target(target, *rest)
        times = [theory.seconds_to_target(target, best * factor, *rest) for factor in np.geomspace(0.05, 20, 61)]
        quickest = theory.seconds_to_target(target, best, *rest)
        assert quickest <= min(times) * (1 + 1e-6) and min(times) < 1.01 * quickest


def test_waiting_has_a_finite_mean_if_the_least_speeds_are_rare():
    """Speeds down to 0 make E max 1/V infinite where they have positive density there; with the density 2v on [0, 1] it is finite."""
    u = (np.arange(4_000_000) + 0.5) / 4_000_000  # P(V > v) = 1 - v**2, and the least of 50 has the quantiles below
    slowest = np.sqrt(-np.expm1(np.log1p(-u) / 50))
    assert (1 / slowest).mean() == pytest.approx(12.6, abs=0.05)
    assert clock.UniformSpeeds(0, 1).slowest(50) == np.inf


NOISY = [quadratics(TrialStream(0, k), 20, 20, noise=300.0) for k in range(3)]
STEPS = nonconvex_schedule(600, a=0.3)[0] * np.array([0.1, 0.2, 0.4, 0.8])


def test_expected_seconds_are_those_of_the_recursion():
    problem, speeds = NOISY[0], clock.UniformSpeeds(10, 90)
    noise = (problem.curvatures**2 * problem.centres.var(axis=1)).mean(axis=0) / problem.nodes
    for deadline in (0.4, 1.6):
        inverse, counts = clock.Deadline(deadline).inverse_batch(speeds), []
        for h in STEPS:
            error = problem.minimiser**2
            first = error @ problem.mean_curvatures
            for t in range(601):
                if error @ problem.mean_curvatures <= 0.05 * first:
                    counts.append(t)
                    break
                error = (1 - h * problem.mean_curvatures) ** 2 * error + h**2 * noise * inverse
        told = experiments.expected_seconds(problem, [deadline], STEPS, [0.05], horizon=600)[0, 0]
        assert told == pytest.approx(min(counts) * (deadline + EXCHANGE))


def test_runs_need_the_seconds_that_were_expected():
    """From the deadline on at which the loss no longer fluctuates about its mean by as much as the target."""
    deadlines = (0.8, 1.6)
    swept = experiments.deadline_sweep(deadlines, (0.4, 0.8), trials=3, progress=False)
    measured = experiments.best(swept, "deadline")["mean"].to_numpy()
    told = np.mean([experiments.expected_seconds(each, deadlines, STEPS, horizon=600)[:, 0] for each in NOISY], axis=0)
    assert measured == pytest.approx(told, rel=0.1)


def test_the_best_deadline_of_the_sweep_grows_as_the_target_shrinks():
    bells, targets = 0.1 * 2.0 ** np.arange(8), (0.1, 0.01, 0.001)
    steps = STEPS.max() * np.geomspace(0.01, 1, 12)
    times = np.mean([experiments.expected_seconds(each, bells, steps, targets, horizon=2500) for each in NOISY], axis=0)
    best = bells[np.nanargmin(times, axis=0)]
    assert best[0] <= 0.2 and 0.4 <= best[1] <= 1.6 and best[2] >= 1.6


def test_nothing_was_measured_above_the_shortest_runs():
    """Between the untrained model and the end of the run for T = 100 there is no point of QuanTimed-DSGD."""
    result = experiments.full_run("right")
    top = experiments.measured_from(result)
    rows = result.frame[result.frame["method"] == "QuanTimed-DSGD"]
    assert top <= rows[rows["step"] == 100]["loss"].min() and top < 0.59
    assert rows[rows["loss"] > 0.62]["step"].max() == 0
    # The reported number lies below all that was measured.
    assert experiments.speedup(result, top, "right").low.min() > 1.7

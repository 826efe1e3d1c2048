"""With default settings a comparison names the right winner, or refuses."""

import dataclasses
from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab.comparison import Comparison, experiment_files
from dqlab.comparison._scores import refutations

pytestmark = [pytest.mark.usefixtures("uncompiled"), pytest.mark.filterwarnings("error")]

QUIET = {"unit": "steps", "trials": 2, "progress": False}
CURVATURES = np.linspace(0.5, 1, 20)
RNG = np.random.default_rng(0)
A = RNG.standard_normal((200, 5))
Y = np.sign(A @ np.arange(1, 6.0) + 0.5 * RNG.standard_normal(200))
BEST = np.linalg.lstsq(A, Y, rcond=None)[0]


def build_bowl(dim=1, **known):
    curvatures = CURVATURES[-dim:]
    return dq.problems.from_functions(
        lambda x: curvatures @ (x - 1) ** 2 / 2, lambda x: curvatures * (x - 1), dim=dim, **known
    )


def build_fit(minimiser):
    return dq.problems.from_functions(
        lambda x: np.mean((A @ x - Y) ** 2) / 2, lambda x: A.T @ (A @ x - Y) / 200, dim=5, minimiser=minimiser
    )


def descend(stepsize, **options):
    return "SGD", None, {"stepsize": stepsize, **options}


@dq.method(compiled=False)
class FixedStart(NamedTuple):
    """Has no step size, and ignores x0."""

    start: float

    def first(self, problem, x0):
        return (np.full(x0.size, self.start),)

    def step(self, problem, t, state, wire):
        return (state[0] - 0.5 * dq.transmit(wire, t, dq.problems.gradient(problem, state[0])),)


BOWL = build_bowl(minimiser=np.ones(1))  # a step of size 1/2 halves the distance
STARTS = {
    "x0": {"cold": descend(0.5, x0=[-63.0]), "warm": descend(0.4, x0=[0.0])},
    "first": {"cold": FixedStart(-63.0), "warm": descend(0.4)},
}


@pytest.mark.parametrize("starts", STARTS)
def test_all_entries_race_to_a_fraction_of_the_largest_initial_value(starts, tmp_path):
    compared = dq.compare(STARTS[starts], BOWL, 12, accuracy=0.001, **QUIET)
    for result in (compared, Comparison.read(compared.save(tmp_path / "saved.csv"))):
        table = result.table()
        assert table.wins.to_dict() == {"warm": 1, "cold": 0} and table.index[0] == "warm"
        np.testing.assert_allclose(table.left, [0.6**12 / 64, 0.5**12])
        assert result.arrivals().steps.to_dict() == {"warm": 6, "cold": 10}  # to a distance of 0.064
        assert result.arrivals().uplink.to_dict() == {"warm": 6 * 64, "cold": 10 * 64}


@pytest.mark.parametrize("by_arrival", [False, True])
def test_tuning_prefers_the_start_that_ends_lower(by_arrival):
    entry = ("SGD", None, {"stepsize": 0.5, "tune": {"x0": [[-63.0], [0.0]]}})
    compared = dq.compare({"one": entry}, BOWL, 12, tune_by_arrival=by_arrival, **QUIET)
    assert compared.settings["one"]["x0"] == [0.0]


def test_links_time_all_entries_to_the_same_value():
    links = {"link": dq.clock.Link(compute=1.0)}
    standings = dq.compare(STARTS["x0"], BOWL, 12, links=links, **QUIET).standings().loc["link"]
    assert standings.steps.to_dict() == {"warm": 6, "cold": 10} and standings.verdict["warm"] == "fastest"
    with pytest.raises(ValueError, match="^x0: the entries start at different values"):
        dq.compare(STARTS["first"], BOWL, 12, links=links, **QUIET)


@pytest.mark.parametrize("schedule", [lambda t: 0.5 / (1 + t), [0.5 / (1 + t) for t in range(10)]], ids=["f", "list"])
def test_a_grid_leaves_schedules_and_methods_without_a_step_size(schedule):
    methods = {"tuned": "SGD", "schedule": descend(schedule), "none": FixedStart(0.0)}
    compared = dq.compare(methods, BOWL, 10, stepsizes=[0.45, 0.9, 1.8], **QUIET)
    assert compared.stepsizes == {"tuned": 0.9}
    expected = [np.prod(1 - 0.5 / np.arange(1, 11)), 0.5**10]
    np.testing.assert_allclose(compared.table().left[["schedule", "none"]], expected)


def test_a_step_size_under_another_name_does_not_race_untuned():
    @dq.method(compiled=False)
    class Renamed(NamedTuple):
        lr: float

        first = lambda self, problem, x0: (x0,)  # noqa: E731
        step = lambda self, problem, t, state, wire: state  # noqa: E731

    with pytest.raises(ValueError, match="^stepsizes: .*'mine' calls lr"):
        dq.compare({"mine": Renamed(0.1)}, BOWL, 10, stepsizes=[0.1, 1], **QUIET)


def test_a_call_extends_its_grid_and_a_file_only_if_it_says_so(tmp_path):
    assert dq.compare(["SGD"], BOWL, 3, stepsizes=[0.009, 0.09], **QUIET).stepsizes == {"SGD": 0.9}
    text = "budget = 3\nunit = 'steps'\nstepsizes = [1e-3, 1e-2]\n[problem]\nkind = 'random_spectrum'\nkappa = 2\nn = 2"
    (tmp_path / "old.toml").write_text(text + "\n[methods.SGD]")
    with pytest.warns(UserWarning, match="set extend to true"):
        assert experiment_files.read(tmp_path / "old.toml").run(progress=False).stepsizes == {"SGD": 0.01}


@pytest.mark.parametrize("metric", ["gap", "distance", ["loss", "gap"]])
@pytest.mark.parametrize("how", [{}, {"stepsizes": [0.01, 0.5]}, {"links": {"link": dq.clock.Link(compute=1.0)}}])
def test_a_refuted_minimiser_is_an_error(metric, how):
    methods = {"slow": descend(0.05), "fast": descend(0.5)}
    with pytest.raises(ValueError, match="^minimiser: "):
        dq.compare(methods, build_fit(0.9 * BEST), 6, metric=metric, **how, **QUIET)


def test_a_minimiser_that_is_accurate_enough_for_the_gap_ranks_by_it():
    with pytest.warns(UserWarning, match="too rough"):
        compared = dq.compare({"fast": descend(0.5)}, build_fit(BEST + 1e-9), 100, metric="gap", **QUIET)
    assert compared.table().wins.item() == 1


def test_a_computed_minimum_that_is_only_local_stops_the_tuning():
    wells = dq.problems.from_functions(
        lambda x: (x[0] ** 2 - 1) ** 2 + 0.5 * x[0], lambda x: 4 * x * (x**2 - 1) + 0.5, dim=1
    )
    methods = {"near": descend(0.01), "far": (FixedStart(-1.06), None, {"steps": 1})}
    with pytest.raises(ValueError, match="not the global minimum"):
        dq.compare(methods, wells, 5, metric="gap", options={"x0": [0.9]}, **QUIET)


def test_a_saved_result_with_a_refuted_minimiser_opens_without_a_ranking(tmp_path, monkeypatch):
    monkeypatch.setattr(refutations, "refuse_refuted", lambda *_: None)  # as 0.13 did
    with pytest.warns(UserWarning, match="the loss fell"):
        compared = dq.compare({"a": descend(0.3), "b": descend(0.5)}, build_fit(0.9 * BEST), 20, metric="gap", **QUIET)
    saved = Comparison.read(compared.save(tmp_path / "saved.csv"))
    assert "wins" not in saved.table() and "not ranked because the loss fell" in saved.words()
    with pytest.raises(ValueError, match="^minimiser: "):
        saved.arrivals()


def accuracy(x):
    return np.mean(np.sign(A @ x) == Y)


@pytest.mark.parametrize("stepsizes", [None, [0.0001, 0.01, 0.1, 0.5]])
def test_a_metric_that_rises_needs_its_direction(stepsizes):
    how = {"stepsizes": stepsizes, "options": {"x0": [1.0, -1, 1, -1, 1]}, **QUIET}
    arguments = {"SGD": descend(0.5)}, build_fit(BEST), 20
    with pytest.raises(ValueError, match="^higher_is_better: accuracy rises"):
        dq.compare(*arguments, metric=accuracy, **how)
    how["extend"] = False
    with pytest.warns(UserWarning, match="edge") if stepsizes else np.errstate():
        error = dq.compare(*arguments, metric=lambda x: 1 - accuracy(x), **how).table()["metric"].item()
    assert error < 0.1


def test_functions_and_classes_are_recorded_alike():
    problem = dq.problems.DecentralisedQuadratics.planted(dq.stream(0, "problem"), nodes=3, dim=2)
    options = {"mixing": dq.networks.laplacian_weights(dq.networks.ring(3)), "work": dq.clock.FixedBatch(2)}
    compared = dq.compare({"dsgd": ("dsgd", None, options | {"stepsize": 0.02})}, problem, 80, **QUIET)
    assert compared.sweep.frame.cost[0].tolist() == list(range(81))


@pytest.fixture(scope="module")
def frugal():
    return {"exact": descend(0.1), "top-1": ("EF21", dq.quantizers.TopK(1, 20), {"stepsize": 0.1, "steps": 40})}


def test_a_run_that_its_steps_ended_is_given_its_real_cost_and_is_not_called_worse(frugal, tmp_path):
    compared = dq.compare(frugal, build_bowl(20), 100_000, metric="loss", **QUIET | {"unit": "bits"})
    spent = dq.run(*frugal["top-1"][:1], build_bowl(20), frugal["top-1"][1], stepsize=0.1, steps=40).bits_up[-1]
    older = dataclasses.replace(compared.sweep, frame=compared.sweep.frame.drop(columns="cut_short"))
    for result in (compared, Comparison.read(older.save(tmp_path / "older.csv"))):
        table = result.table()
        assert table.loss["top-1"] > table.loss["exact"] and table.spent["top-1"] == spent
        assert table.index.tolist() == ["exact", "top-1"]  # only exact has reached the accuracy
        assert np.isnan(table.wins["top-1"]) and table.wins["exact"] == 0
        ranked, undecided = result.words().split(" Not ranked")
        assert "top-1" not in ranked and f"after only {spent} uplink bits of all workers" in undecided


def test_of_two_runs_that_missed_the_one_that_was_ahead_at_its_end_stands_first(frugal):
    compared = dq.compare(frugal, build_bowl(20), 100_000, metric="loss", **QUIET | {"unit": "bits", "accuracy": 1e-9})
    assert compared.table().index.tolist() == ["top-1", "exact"]  # at that cost, exact has made one or two steps


def test_a_row_that_missed_stands_below_one_that_arrived(frugal):
    rules = QUIET | {"unit": "bits", "accuracy": 0.01}
    compared = dq.compare(frugal, build_bowl(20), 100_000, metric="loss", tune_by_arrival=True, **rules)
    assert list(compared.arrivals().arrived.items()) == [("exact", 1), ("top-1", 0)]
    assert compared.table().index.tolist() == ["exact", "top-1"]


def test_a_run_that_leads_although_its_steps_ended_it_wins():
    compared = dq.compare({"slow": descend(0.1), "fast": descend(0.9, steps=5)}, BOWL, 20, **QUIET)
    assert compared.table().wins.to_dict() == {"fast": 1, "slow": 0}
    assert "the best first: fast 1e-05 after only 5 steps" in compared.words()
    assert "spent" not in dq.compare({"slow": descend(0.1, steps=50)}, BOWL, 20, **QUIET).table()


def test_an_entry_does_not_win_by_failing_in_the_hard_trials():
    @dq.method(compiled=False)
    class Fragile(NamedTuple):
        stepsize: float

        def first(self, problem, x0):
            if problem.L < 1:
                raise ArithmeticError("too flat")
            return (x0,)

        def step(self, problem, t, state, wire):
            return (state[0] - self.stepsize * dq.transmit(wire, t, dq.problems.gradient(problem, state[0])),)

    def draw(stream):
        return dq.problems.LeastSquares.from_data([[1.0 if stream.trial == 0 else 0.01]], [1.0])

    with pytest.warns(dq.lab.SweepWarning):
        compared = dq.compare({"fragile": Fragile(0.4), "sound": descend(0.5)}, draw, 10, **QUIET)
    table = compared.table()
    assert table.left["fragile"] < table.left["sound"]
    assert list(table.failed.items()) == [("sound", 0), ("fragile", 1)] and "failed in 1" in compared.words()


def test_a_negative_loss_is_ranked_by_its_value_although_it_arrives_at_once():
    problem = dq.problems.from_functions(lambda x: (x - 1) @ (x - 1) / 2 - 9, lambda x: x - 1, dim=1)
    methods = {"slow": descend(0.1), "fast": descend(0.5)}
    compared = dq.compare(methods, problem, 5, metric="loss", tune_by_arrival=True, **QUIET)
    assert list(compared.table().wins.items()) == [("fast", 1), ("slow", 0)]


def test_nodes_that_mix_without_sending_win_no_race_of_bits():
    @dq.method(compiled=False)
    class Free(NamedTuple):
        def first(self, problem, X0):
            return (X0,)

        def step(self, problem, t, state, wire):
            if t % 100 == 99:  # later than the run ends
                dq.exchange(wire, t, state[0])
            return (dq.mix(wire, state[0]) - 0.1 * dq.problems.node_gradients(problem, state[0]),)

    problem = dq.problems.DecentralisedQuadratics.planted(dq.stream(0, "problem"), nodes=3, dim=2)
    options = {"mixing": dq.networks.metropolis_weights(dq.networks.ring(3)), "steps": 5}
    with pytest.warns(UserWarning, match="sent no bit"), pytest.raises(ValueError, match="sends no bit"):
        dq.compare({"free": Free()}, problem, 1000, options=options, **QUIET | {"unit": "bits"})

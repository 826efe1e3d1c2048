"""The costs of reaching the accuracy, and the curves against each of them, are those of single runs."""

from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab.comparison import Comparison
from dqlab.comparison._scores import arrivals
from tests.conftest import ROOT

CENTRES = np.array([[1.0, 2.0, 3.0], [3.0, 2.0, 5.0]])
PROBLEM = dq.problems.from_functions(
    [lambda x, c=c: (x - c) @ (x - c) / 2 for c in CENTRES],
    [lambda x, c=c: x - c for c in CENTRES],
    dim=3,
    minimiser=CENTRES.mean(axis=0),
)
QUIET = {"trials": 2, "progress": False}


@dq.method(compiled=False)
class Lazy(NamedTuple):
    """Its first step is dear. Its workers upload in every third step, and the server moves in every step."""

    stepsize: float

    def first(self, problem, x0):
        return x0, np.zeros_like(x0)

    def step(self, problem, t, state, wire):
        x, g = state
        if t == 0:
            dq.transmit_exactly(wire, t, np.zeros(100), 0)
        if t % 3 == 0:
            g = sum(dq.transmit(wire, t, dq.problems.worker_gradient(problem, k, x), k) for k in range(2)) / 2
        return x - dq.broadcast(wire, t, self.stepsize * g), g


METHODS = {"lazy 100%": Lazy(0.25), "plain": Lazy(0.3), "slow": Lazy(0.001)}


@pytest.fixture(scope="module")
def compared():
    return dq.compare(METHODS, PROBLEM, 30_000, accuracy=0.01, tune_by_arrival=True, **QUIET)


@pytest.fixture(scope="module")
def spent():
    run = dq.run(METHODS["lazy 100%"], PROBLEM, budget_bits=30_000)
    costs = {"steps": run.recorded, "uplink": run.bits_up / 2, "downlink": run.bits_down, "gradients": run.gradients}
    costs |= {"rounds": run.rounds, "bits": run.bits_up, "total bits per worker": run.bits_up / 2 + run.bits_down}
    return run.distance / run.distance[0], costs


@pytest.mark.parametrize("ending", [None, "csv", "npz"])
def test_arrivals_and_curves_are_those_of_a_run(compared, spent, ending, tmp_path):
    result = compared if ending is None else Comparison.read(compared.save(tmp_path / f"saved.{ending}"))
    errors, costs = spent
    arrival = np.argmax(errors <= 0.01)
    assert costs["uplink"][arrival] == costs["uplink"][arrival - 1]  # the budget's unit cannot tell these steps apart
    table = result.arrivals()
    assert table.arrived.to_dict() == {"plain": 1, "lazy 100%": 1, "slow": 0} and table.steps["slow"] == np.inf
    for name in ("steps", "uplink", "downlink", "gradients"):
        assert set(table.loc["lazy 100%", [name, f"{name}_low", f"{name}_high"]]) == {costs[name][arrival]}
    for name, cost in costs.items():
        curve = result.curves(per_trial=True, against=name).query("method == 'lazy 100%' and trial == 0")
        assert curve.cost.tolist() == cost.tolist() and curve.value.tolist() == errors.tolist()


def test_the_table_ranks_by_arrival_where_tuning_does(tmp_path):
    methods = {"late": ("SGD", None, {"stepsize": 0.3}), "soon": ("SGD", None, {"stepsize": [0.95] + [1e-9] * 19})}
    how = {"unit": "steps", "accuracy": 0.1, **QUIET}
    assert dq.compare(methods, PROBLEM, 20, **how).table().wins.to_dict() == {"late": 1, "soon": 0}
    compared = dq.compare(methods, PROBLEM, 20, tune_by_arrival=True, **how)
    for result in (compared, Comparison.read(compared.save(tmp_path / "saved.json"))):
        assert list(result.table().wins.items()) == [("soon", 1), ("late", 0)]
        assert result.words().endswith("reaches 0.1 of its start, the best first: soon 1; late 7.")


def test_a_curve_shows_no_progress_before_its_step_is_paid_for(compared, spent):
    errors, costs = spent
    (line,) = [line for line in compared.figure().axes[0].get_lines() if line.get_label() == "lazy 100%"]
    curve = compared.curves().query("method == 'lazy 100%'")
    for at, values in (line.get_data(), (curve.cost, curve.value)):
        paid = [np.flatnonzero(costs["bits"] <= cost)[-1] for cost in at]
        assert paid.count(0) > 40
        np.testing.assert_allclose(values, errors[paid], atol=1e-200)


def test_a_figure_has_a_panel_for_each_cost_and_one_legend(compared, spent):
    figure = compared.figure(against=["steps", "uplink", "downlink"])
    labels = [axes.get_xlabel() for axes in figure.axes]
    assert labels == ["steps", "uplink bits per worker", "downlink bits per worker"] and len(figure.legends) == 1
    for axes, name in zip(figure.axes, ("steps", "uplink", "downlink"), strict=True):
        assert axes.get_lines()[2].get_xdata()[-1] == spent[1][name][-1]
    with pytest.raises(ValueError, match="^against: .*'uplink'"):
        compared.figure(against="uplnk")


def test_the_text_and_the_latex_of_the_table(compared):
    lines = compared.write_arrivals().splitlines()
    assert lines[0].split()[-2:] == ["gradients", "arrived"] and lines[3].split() == ["slow", *["missed"] * 4, "0%"]
    assert r"lazy 100\% & " in compared.write_arrivals(latex=True)
    assert arrivals.write_estimate(1200.0, 950.0, np.inf) == "1,200 (950 to missed)"


@pytest.mark.parametrize(("count", "ends"), [(1, (0, 0)), (5, (0, 4)), (6, (0, 5)), (10, (1, 8)), (20, (5, 14))])
def test_the_interval_of_a_median_is_that_of_the_sign_test(count, ends):
    assert arrivals.estimate_median(np.arange(count)[::-1], 0.95) == ((count - 1) / 2, *ends)


def test_an_older_result_says_which_costs_it_lacks():
    older = Comparison.read(ROOT / "tests/compat/stored/release-0.13/comparison/results.csv")
    with pytest.warns(UserWarning, match="lack the costs steps, downlink, gradients;"):
        assert older.arrivals().uplink.notna().all()
    assert older.figure(against="bits").axes[0].get_lines()
    with pytest.raises(ValueError, match="only 'bits' and lack 'steps'"):
        older.figure(against="steps")


def test_a_metric_without_a_target_has_no_arrivals():
    result = dq.compare(METHODS, PROBLEM, 3, unit="steps", metric=np.sum, higher_is_better=True, **QUIET)
    with pytest.raises(ValueError, match="^target: "):
        result.arrivals()


@dq.method(compiled=False)
class Oracle(NamedTuple):
    """Quantizes the mean gradient, which no worker knows."""

    def first(self, problem, x0):
        return (x0,)

    def step(self, problem, t, state, wire):
        return (state[0] - 0.5 * dq.transmit(wire, t, dq.problems.gradient(problem, state[0])),)


@pytest.mark.filterwarnings("ignore:method. Oracle calls gradient")
def test_a_race_of_steps_shows_no_bits_that_no_workers_could_achieve():
    methods = {"oracle": (Oracle(), dq.quantizers.Float16(3)), "plain": METHODS["plain"]}
    result = dq.compare(methods, PROBLEM, 20, unit="steps", accuracy=0.1, **QUIET)
    with pytest.warns(UserWarning, match="'oracle' has no true uplink bits per worker; .*none of them knows"):
        table = result.arrivals()
    assert table.uplink.isna().to_dict() == {"oracle": True, "plain": False} and table.steps["oracle"] == 4
    with pytest.raises(ValueError, match="^against: 'oracle' has no true bits"):
        result.figure(against="bits")


def test_a_run_that_misses_a_relative_goal_reports_a_relative_end():
    result = dq.compare(METHODS, PROBLEM, 30_000, metric="gap", accuracy=0.01, tune_by_arrival=True, **QUIET)
    left = result.table()["left"]["slow"]
    assert f"slow not reached (it ends at {left:.3g} of its start" in result.words()
    assert left != pytest.approx(result.table()["gap"]["slow"])


def test_a_median_of_two_counts_keeps_its_half():
    assert [arrivals.write_cost(cost) for cost in (89.5, 140.5, 140, 12_640)] == ["89.5", "140.5", "140", "12,640"]


@pytest.mark.filterwarnings("error")
def test_a_reopened_result_keeps_its_script_and_data_but_not_those_of_another(tmp_path):
    problem = {"kind": "random_spectrum", "kappa": 5.0, "n": 4}
    dq.compare(["gd"], problem, 5, unit="steps", **QUIET).export(tmp_path / "race")
    dq.compare(["gd"], problem, 6, unit="steps", **QUIET).export(tmp_path / "other")
    scripts = {path: path.read_bytes() for path in [tmp_path / "race/compare.py", tmp_path / "race/experiment.toml"]}
    Comparison.read(tmp_path / "race").export(tmp_path / "race")
    assert {path: path.read_bytes() for path in scripts} == scripts
    with pytest.warns(UserWarning, match="is not written"):
        Comparison.read(tmp_path / "other").export(tmp_path / "race")
    assert not any(path.exists() for path in scripts)

"""Tuning in `dqlab.compare`: edges of the grid, theoretical step sizes and their multiples."""

import re
import tomllib

import pytest

import dqlab as dq

QUIET = {"unit": "steps", "trials": 1, "progress": False}
SPEC = {"kind": "split_least_squares", "data": "diabetes", "workers": 3}
PROBLEM = dq.problems.LeastSquares.from_data([[1.0, 0.0], [0.0, 0.5]], [1.0, 1.0])  # the best step size is 1.6

pytestmark = pytest.mark.usefixtures("uncompiled")


@pytest.mark.parametrize("grid, edge", [([0.1, 0.2], "largest"), ([6.4, 12.8], "smallest")])
def test_an_edge_is_reported_or_passed(grid, edge):
    with pytest.warns(UserWarning, match="edge of the grid|the run diverged") as caught:
        compared = dq.compare(["gd"], PROBLEM, 20, stepsizes=grid, extend=False, **QUIET)
    assert any(re.search(f"edge of the grid .gd: .*, the {edge}", str(warning.message)) for warning in caught)
    assert compared.edges == compared.table().edge.to_dict() == {"gd": edge}
    extended = dq.compare(["gd"], PROBLEM, 20, stepsizes=grid, **QUIET)
    assert extended.stepsizes == {"gd": 1.6} and not extended.edges


def test_an_extended_grid_resumes_from_its_store(tmp_path, monkeypatch):
    arguments = {"stepsizes": [0.8, 1.6], "extend": True, "store": tmp_path, **QUIET}
    first = dq.compare(["gd"], PROBLEM, 20, **arguments)
    monkeypatch.setattr(dq.lab.running, "_run_cell", None)
    assert dq.compare(["gd"], PROBLEM, 20, **arguments).table().equals(first.table())


def test_a_grid_is_extended_downwards_while_no_value_makes_progress():
    def trial(stream, method):
        errors = {2: 0.8, 1: 0.6, 0.5: 0.7, 0.25: 0.65, 0.125: -1}
        return {"log_error": errors.get(dict(method.options)["stepsize"], -0.5)}

    entry = dq.comparison.Entry(dq.algorithms.gd)
    search = dq.comparison._race.tuning.Search(
        trial, {"gd": entry}, {}, 0, stepsizes=[0.5, 1, 2], extend=True, progress=False
    )
    search.find_best()
    tuned = search.summarise()
    assert tuned.stepsizes == {"gd": 0.125} and not tuned.edges


def pass_threshold(x):
    """A metric that is flat for small step sizes, as an accuracy is while a model predicts only the larger class."""
    return 0.9 if 1.5 < x[1] < 2.5 else 0.6


@pytest.mark.parametrize("grid", [[0.01, 0.02], [0.02, 0.01], [0.005, 0.01, 0.02]])
def test_a_tie_at_an_edge_extends_the_grid(grid, recwarn):
    compared = dq.compare(["gd"], PROBLEM, 20, metric=pass_threshold, higher_is_better=True, stepsizes=grid, **QUIET)
    assert compared.table().pass_threshold["gd"] == pytest.approx(0.9) and not recwarn


@pytest.mark.parametrize(("extend", "tried"), [(True, "from 3.90625e-09 to 0.000512"), (False, "from 1e-06 to 2e-06")])
def test_a_metric_that_stays_flat_is_reported(extend, tried):
    rules = {"metric": pass_threshold, "higher_is_better": True, "stepsizes": [1e-6, 2e-6], "extend": extend}
    with pytest.warns(UserWarning, match=f"every stepsize of 'gd' {tried} gave the same result") as caught:
        dq.compare(["gd"], PROBLEM, 20, **rules, **QUIET)
    assert len(caught) == 1


def test_extension_ends():
    with pytest.warns(UserWarning, match="the largest"):
        assert dq.compare(["gd"], PROBLEM, 3, stepsizes=[1e-4, 2e-4], extend=True, **QUIET).stepsizes == {"gd": 0.0512}


def test_theoretical_entries_are_not_tuned():
    top = dq.quantizers.TopK(k=1, dim=2)
    methods = {
        "name": ("EF21", top, {"stepsize": "theory"}),
        "instance": (dq.algorithms.EF21("theory"), top),
        "twice": (dq.algorithms.EF21("theory"), top, {"multiplier": 2}),
        "class": (dq.algorithms.EF21, top),
    }
    compared = dq.compare(methods, PROBLEM, 20, stepsizes=[0.01, 0.5, 50], extend=False, **QUIET)
    theory = dq.algorithms.prescribe("EF21", PROBLEM, top)["stepsize"]
    assert compared.stepsizes == {"class": 0.5}
    assert compared.table().stepsize.to_dict() == {
        "name": theory,
        "instance": theory,
        "twice": 2 * theory,
        "class": 0.5,
    }


def test_tuned_multipliers_are_exported():
    entry = {"method": "MARINA", "quantizer": {"kind": "RandK", "k": 2}, "stepsize": "theory", "chance": 0.5}
    compared = dq.compare({"theory": entry, "tuned": entry | {"multiplier": [1e-3, 0.5, 1000]}}, SPEC, 20, **QUIET)
    table = compared.table()
    assert compared.multipliers == {"tuned": 0.5} and table.stepsize["tuned"] == 0.5 * table.stepsize["theory"]
    assert dq.compare(**tomllib.loads(compared.toml()), progress=False).table().left.equals(table.left)


@pytest.mark.filterwarnings("ignore:tuning")
@pytest.mark.parametrize("route", [{}, {"links": {"slow": dq.clock.Link(up=1e3)}}], ids=["budget", "links"])
def test_an_entry_with_nothing_to_choose_runs_no_tuning_trial(route, monkeypatch):
    tried = []

    def note_and_sweep(trial, grid, *arguments, **options):
        tried.extend(name.split()[0] for name in grid["method"])
        return dq.lab.sweep(trial, grid, *arguments, **options)

    monkeypatch.setattr("dqlab.comparison._race.tuning.sweep", note_and_sweep)
    methods = {"fixed": "gd", "tuned": ("gd", None, {"tune": {"stepsize": [0.5, 1.6]}})}
    assert len(dq.compare(methods, PROBLEM, 20, **route, **QUIET).table()) == 2
    assert set(tried) == {"tuned"}

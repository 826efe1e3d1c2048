"""The observer's totals of ADMM and its weaker rivals can be repeated, and the rivals were given a fair search."""

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments._total_bits import local_solves, measured_range, tuning

TOTALS = local_solves.read_totals()
NUDGE = 1e-12  # changes a step size a thousand times as much as another processor's rounding would


@pytest.mark.parametrize("data", tuning.LABELS)
@pytest.mark.parametrize("method", local_solves.GRIDS)
def test_a_stored_run_is_repeated_and_does_not_depend_on_rounding(method, data):
    *stored, setting = TOTALS.loc[method, data]
    assert all(value in local_solves.GRIDS[method][name] for name, value in setting.items())
    nudged = setting | {"j": setting["j"] + NUDGE} if "j" in setting else setting
    assert local_solves.measure_total(tuning.Case(data), method, nudged) == pytest.approx(stored, rel=1e-5)


def test_the_search_finds_what_full_runs_find():
    method = "ADMM, one-bit code, gradient steps"
    settings = [{"j": j, "local_steps": 25} for j in local_solves.GRIDS[method]["j"]]
    full = min(local_solves.measure_total(tuning.Case("wine"), method, setting) for setting in settings)
    assert local_solves.tune_method(tuning.Case("wine"), method) == (full, TOTALS.setting[method, "wine"])


def test_no_tuned_step_size_or_momentum_is_the_largest_of_its_grid():
    for (method, _), setting in TOTALS.setting.items():
        grid = local_solves.GRIDS[method]
        for name in setting.keys() & {"j", "momentum"}:
            assert setting[name] < max(grid[name]), method


@pytest.mark.parametrize("data", tuning.LABELS)
def test_admms_rows_are_the_librarys_median_default_run_in_both_directions(data):
    problem, _ = tuning.build_problem(data)
    costs = {local_solves.DEFAULTS: [], local_solves.TO_THE_END: []}
    for seed in tuning.SEEDS:
        run = dq.algorithms.admm_adaptive(problem, seed=seed)
        assert run.converged
        arrival = np.flatnonzero(run.distance > tuning.TARGET * run.distance[0])[-1] + 1
        for found, end in zip(costs.values(), (arrival, -1), strict=True):
            up = run.bits_up[end] / tuning.WORKERS / problem.dim
            found.append([up, run.bits_down[end] / problem.dim, run.gradients[end]])
    for method, found in costs.items():
        stored = TOTALS.loc[method, data]
        assert sorted(found, key=lambda cost: cost[0] + cost[1])[len(found) // 2] == pytest.approx(
            [stored.bits, stored.received, stored.gradients], 1e-5
        )


def test_the_momentum_of_the_numpy_rivals_is_heavy_ball():
    problem, stepsize = tuning.build_problem("wine")
    distances, _ = measured_range.run_differences(problem, stepsize, 15, cells=2**20, momentum=0.4)
    exact = dq.run(dq.algorithms.SGD(stepsize, momentum=0.4), problem, dq.quantizers.Float32(problem.dim), steps=15)
    np.testing.assert_allclose(distances, exact.distance, rtol=1e-3)

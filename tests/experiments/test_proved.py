"""The totals until six digits are proved can be repeated, their proofs are true, and the rivals are what they claim."""

import numpy as np
import pytest
from scipy.optimize import minimize

import dqlab as dq
from dqlab.experiments._total_bits import learned_hessians, links, proved, quasi_newton, sent_hessians, tuning

TOTALS = proved.read_totals()
REPEATED = ["breast_cancer", "diabetes, 32 workers", "larger κ", "few unknowns"]


@pytest.mark.parametrize("method", [proved.ADMM, proved.NEWTON, proved.SHORT_LBFGS, proved.FLOAT_LBFGS])
@pytest.mark.parametrize("name", REPEATED)
def test_a_stored_row_is_repeated(name, method):
    stored = TOTALS.loc[method, name]
    found = proved.measure_total(proved.CASES[name], stored.form, tuple(stored.setting))
    assert found.distance <= tuning.TARGET
    assert found.both == pytest.approx(stored.both, rel=0.15)  # other processors' rounding may change a long run's path


def test_the_headline_is_the_librarys_median_run_with_every_bit_in_both_directions():
    problem, _ = tuning.build_problem("breast_cancer")
    runs = [dq.algorithms.admm_adaptive(problem, accuracy=1e-6, seed=seed) for seed in proved.SEEDS]
    assert all(run.proved for run in runs)
    totals = [(run.bits_up[-1] / 4 + run.bits_down[-1]) / 31 for run in runs]
    assert np.median(totals) == pytest.approx(TOTALS.both[proved.ADMM, "breast_cancer"], rel=1e-5)


@pytest.mark.parametrize("method", [proved.ADMM, proved.NEWTON, proved.SHORT_LBFGS, proved.FLOAT_LBFGS])
def test_every_method_has_proved_every_problem_and_no_proof_was_false(method):
    assert set(TOTALS.loc[method].index) == set(proved.CASES)
    assert (TOTALS.distance[method] <= tuning.TARGET).all()


def test_with_less_relaxation_admm_nearly_ties_with_newton_on_ill_conditioned_workers():
    name = "ill-conditioned workers"
    problem, _ = tuning.build_problem(*proved.CASES[name])
    runs = [dq.algorithms.admm_adaptive(problem, accuracy=1e-6, relaxation=0.7, seed=seed) for seed in proved.SEEDS]
    assert all(run.proved for run in runs)
    totals = [(run.bits_up[-1] / 4 + run.bits_down[-1]) / problem.dim for run in runs]
    assert np.median(totals) == pytest.approx(TOTALS.both[proved.NEWTON, name], rel=0.15)


def test_one_hessian_loses_wherever_newton_did_not_send_any():
    untried = TOTALS.loc[proved.NEWTON].drop(TOTALS.loc[proved.SENT].index)
    assert len(untried) and (untried.weights / 2 > untried.both).all()


def test_the_search_repeats_a_row_and_no_step_was_chosen_at_the_edge_of_its_grid():
    total, setting = proved.tune_method(proved.CASES["diabetes"], proved.SHORT_LBFGS)
    stored = TOTALS.loc[proved.SHORT_LBFGS, "diabetes"]
    assert (total.both, list(setting)) == (pytest.approx(stored.both, rel=1e-5), stored.setting)
    for row in TOTALS.loc[[proved.NEWTON, proved.SHORT_LBFGS, proved.FLOAT_LBFGS]].itertuples():
        damping = proved.RIVALS[row.form].tuning(*row.setting).damping
        assert min(proved.DAMPINGS) < damping < max(proved.DAMPINGS), row.Index


def test_the_workers_gradients_and_hessians_are_the_problems():
    workers = proved.open_workers(proved.CASES["wine"])
    x = workers.problem.minimiser + dq.stream(0, "point").standard_normal(workers.dim)
    step = 1e-5 * dq.stream(0, "step").standard_normal(workers.dim)
    expected = [dq.problems.worker_gradient(workers.problem, k, x) for k in range(workers.count)]
    np.testing.assert_allclose(workers.compute_gradients(x), expected, atol=1e-14)
    changes = workers.compute_gradients(x + step) - workers.compute_gradients(x - step)
    np.testing.assert_allclose(2 * workers.compute_hessians(x) @ step, changes, atol=1e-13)


def test_a_proof_holds_near_the_minimiser_and_no_estimates_can_fake_one():
    workers = proved.open_workers(proved.CASES["breast_cancer"])
    best = workers.problem.minimiser
    flattest = np.linalg.eigh(workers.compute_hessians(best).mean(axis=0)).eigenvectors[:, 0]
    for distance, is_true in (0.9e-6, True), (1.01e-6, False):
        x = best + distance * np.linalg.norm(best) * flattest
        gradients = workers.compute_gradients(x)
        assert workers.is_proved(x, gradients, gradients) == is_true
    assert not workers.is_proved(x, gradients - gradients.mean(axis=0), gradients)


def test_the_learned_hessians_are_the_least_squares_fit_and_give_its_newton_step():
    rng = dq.stream(0, "fit")
    moves = rng.standard_normal((3, 8))
    changes = rng.standard_normal((2, 3, 8))
    fit = learned_hessians.fit_hessians(0.7, moves, changes)
    hessians = np.stack([fit.predict_changes(unit) for unit in np.eye(8)], axis=2)
    slopes = (hessians @ moves.T - changes.mT) @ moves + learned_hessians.PRIOR_WEIGHT * (hessians - 0.7 * np.eye(8))
    np.testing.assert_allclose(slopes + slopes.mT, 0, atol=1e-12)
    curvatures, axes = np.linalg.eigh(hessians.mean(axis=0))
    gradient = rng.standard_normal(8)
    np.testing.assert_allclose(fit.solve_mean(gradient, 0.2, 0.9), axes @ (gradient @ axes / curvatures.clip(0.2, 0.9)))


def test_one_bit_changes_converge_to_the_workers_hessians():
    workers = proved.open_workers(proved.CASES["wine"])
    hessians = workers.compute_hessians(workers.problem.minimiser)
    link = links.ShortLinks(4, 14 * 15 // 2, 2, dq.stream(0, "rotations"))
    C = np.tile(np.eye(14), (4, 1, 1))
    for change in range(12):
        C = sent_hessians.update_factors(C, hessians, link, with_level=change == 0)
    assert np.linalg.norm(C @ C.mT - hessians) < 0.01 * np.linalg.norm(hessians)
    assert link.bits == 12 * (105 + 4) + 8  # the signs and scales, and one level


def test_workers_with_different_models_restore_the_same_point_from_its_remainders():
    rng = dq.stream(0, "remainders")
    indices = rng.integers(-(10**7), 10**7, 50)
    restored, bits = sent_hessians.transmit_remainders(indices, indices + rng.uniform(-3.9, 3.9, (6, 50)))
    assert (restored == indices).all() and bits == 50 * 3


@pytest.mark.parametrize(("cells", "error"), [(2, 0.363), (4, 0.119), (8, 0.0374), (64, 0.00104)])
def test_a_short_link_has_nearly_the_least_error_of_equal_cells_and_counts_its_scale(cells, error):
    rng = dq.stream(cells, "link")
    link = links.ShortLinks(3, 1000, cells, rng)
    for size in (1e-3, 4e-4):
        vectors = size * rng.standard_normal((3, 1000)) * np.geomspace(0.1, 1, 1000)
        found = np.sum((link.transmit(vectors) - vectors) ** 2) / np.sum(vectors**2)
        assert 0.85 * error < found < 1.5 * error
    assert link.bits == 2000 * np.log2(cells) + 8 + 4


def test_our_lbfgs_proves_six_digits_with_no_more_gradients_than_scipys():
    workers = proved.open_workers(proved.CASES["larger κ"])
    proofs = []

    def evaluate(x):
        gradients = workers.compute_gradients(x)
        proofs.append(workers.is_proved(x, gradients, gradients))
        return dq.problems.value(workers.problem, x), gradients.mean(axis=0)

    options = {"maxcor": quasi_newton.MEMORY, "ftol": 0, "gtol": 0, "maxfun": 100}
    minimize(evaluate, np.zeros(workers.dim), jac=True, method="L-BFGS-B", options=options)
    assert 20 < quasi_newton.run_lbfgs(workers, quasi_newton.Tuning(), 0, 1e5).gradients <= proofs.index(True) + 3

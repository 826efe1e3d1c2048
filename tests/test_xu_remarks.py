"""What the chapters of Part IV say beyond the paper, where a shorter sentence would be false."""

import contextlib
import io
import re

import nbformat
import numpy as np
import pytest
from threadpoolctl import threadpool_limits

import dqlab as dq
from dqlab.experiments import xu
from dqlab.experiments.xu.kept_images import short_run
from dqlab.theory import xu as theory

from .conftest import ROOT


def lasso(Q, b, penalty):
    x = np.zeros(b.size)
    for _ in range(5000):
        x = theory.cmd_step(x, Q @ x - b, H=20.0, eta=1.0, penalty=penalty)
    return x


def test_a_larger_penalty_may_leave_fewer_zeros():
    Q, b = np.array([[5.0, 0, 1], [0, 6, 9], [1, 9, 14]]), np.array([-2.0, 2, 1])
    assert np.linalg.eigvalsh(Q).min() > 0
    for penalty, zeros in ((0.48, 1), (0.53, 0), (2.0, 3)):
        x = lasso(Q, b, penalty)
        assert (x == 0).sum() == zeros
        assert np.abs(theory.least_subgradient(Q @ x - b, x, penalty)).max() < 1e-9


def test_dual_averaging_may_keep_a_weight_that_mirror_descent_has_sold():
    """Both signs and a growing metric: CMD is 0, RDA nearly eta, and the mean gradient twenty times the penalty."""
    q = np.array([-1.0, 100.0] + 99 * [0.0])[:, None]
    cmd, rda = (f(q, 1.0, 0.05, 1e-9)[-1, 0] for f in (theory.cmd_iterates, theory.rda_iterates))
    assert cmd == 0 and rda == pytest.approx(-0.94, abs=0.01) and q.mean() > 19 * 0.05


def test_every_method_gets_the_step_size_that_suits_it():
    text = dq.data.zipf_text(300, dq.data.RCV1._replace(features=300), seed=1)
    problem = dq.problems.DecentralisedLogistic.from_data(text.X, text.y, nodes=2, strength=0.0)
    how = {"steps": 60, "batch": 10, "options": {"select": None}, "progress": False}
    tried, found = xu.tuned_paths(problem, "cmd_adagrad", [1e-3, 1e-2], [0.01, 0.3, 30.0], trials=2, **how)
    assert tried.frame.trial.nunique() == 1 and found.frame.groupby("penalty").size().tolist() == [2, 2]
    for penalty, rows in tried.frame.groupby("penalty"):
        assert set(found.frame[found.frame.penalty == penalty].stepsize) == {rows.stepsize[rows.objective.idxmin()]}


def test_settings_go_by_method_and_then_by_family():
    own = xu.Settings(3.0, 0.5, 20, 2)
    settings = {**xu.TABLE2["rcv1"], "Ternary RDA adagrad": own}
    assert xu.settings_of(settings, "Ternary RDA adagrad") == own
    assert xu.settings_of(settings, "Threshold RDA adagrad") == xu.TABLE2["rcv1"]["rda"]
    spread = xu.whole_run(settings, 100)
    assert spread["Ternary RDA adagrad"].penalty == spread["rda"].penalty == 0.005 and spread["cmd"] == settings["cmd"]


def test_the_kept_comparison_has_one_objective_and_tuned_steps():
    """No best step size lies at an end of what was tried, and every method's table is made with its own."""
    found = xu.kept_tuning().frame
    for name, settings in xu.tuned_settings(xu.kept_tuning()).items():
        rows = found[found.method == name]
        assert rows.stepsize.min() < settings.stepsize < rows.stepsize.max() and settings.penalty == xu.PENALTY
    table = xu.tuned_table3()
    assert table.frame.groupby("method").size().eq(5).all() and table.meta["seed"] == 0
    orderings = xu.orderings(table)
    assert (orderings[orderings.claim == "RDA is sparser than CMD"].low > 5).all()
    assert (orderings[orderings.value == "error"].verdict == "holds").all()
    prox = orderings[(orderings.claim == "CMD beats prox-gd") & (orderings.value == "accuracy")]
    assert prox.verdict.tolist() == ["open"]


def test_clipping_is_a_small_bias_on_gaussians_and_a_large_one_on_text():
    text = xu.text_split("docstrings", dq.stream(0, "split"), workers=2, rows=2000).problem
    g = dq.problems.sample_gradient(text, 0, np.zeros(text.dim), 20, dq.stream(1, "batch"))
    shares = []
    for v in (g, dq.stream(2, "normal").standard_normal(10_000)):
        beyond = np.maximum(np.abs(v) - 2.5 * np.sqrt((v**2).mean()), 0)
        shares.append((beyond**2).sum() / (v**2).sum())
    assert shares[0] > 0.3 and shares[1] < 0.01


def test_twice_the_best_number_of_coordinates_is_far_off():
    z = dq.stream(3, "normal").standard_normal(2000)
    lost = 1 - theory.threshold_gains(z) / (z @ z)
    best = int(lost.argmin()) + 1
    assert lost[best // 2 - 1] > 1.3 * lost.min() and lost[round(1.2 * best) - 1] < 1.15 * lost.min()


def test_the_scaler_of_length_may_wake_what_the_largest_entry_silences():
    """lambda = 1/2, a row of norm 1, TernGrad both ways: max |v| never leaves 0, |v|_2 at both ends does in the first step."""
    row = np.full((1, 2), 0.5**0.5)
    problem = dq.problems.DecentralisedLogistic.from_data(row, [1.0], nodes=1, strength=0.0)
    for scaler, wakes in (("max", False), ("l2", True)):
        q = dq.quantizers.TernGrad(2, scaler=scaler)
        how = {"steps": 1, "batch": 1, "stepsize": 1.0, "penalty": 0.5, "select": None, "history": True}
        runs = [dq.algorithms.rda_adagrad(problem, uplink=q, downlink=q, seed=s, **how) for s in range(30)]
        assert any(run.final.any() for run in runs) == wakes
        assert max(np.abs(run.q).max() for run in runs) == pytest.approx(0.5**0.5 if wakes else 0.125**0.5, abs=1e-6)


def test_a_worker_alone_does_not_move_the_common_model():
    """1.5 lambda at one of four workers, sent by thresholds both ways: q is 0.375 lambda, and the weight stays."""
    for nodes, moves in ((4, False), (1, True)):
        X = np.vstack([[0.3, 0.0], np.zeros((nodes - 1, 2))])
        problem = dq.problems.DecentralisedLogistic.from_data(X, np.ones(nodes), nodes=nodes, strength=0.0)
        q = dq.quantizers.Threshold(2)
        how = {"steps": 1, "batch": 1, "stepsize": 0.3, "penalty": 0.1, "delta": 1.0, "history": True}
        run = dq.algorithms.cmd_adagrad(problem, uplink=q, downlink=q, **how)
        assert run.selected[0].sum() == 1 and abs(run.q[0, 0]) == pytest.approx(0.15 / nodes, rel=1e-6)
        assert run.final.any() == moves


def test_what_ternary_messages_cost_under_algorithm_1_is_what_fell_asleep():
    """What is left above the minimum is what the best model without the coordinates that are no longer sent has, too."""
    problem, q = xu.planted_logistic(), dq.quantizers.TernGrad(40)
    how = {"steps": 3000, "batch": 20, "stepsize": 0.5, "penalty": 0.02, "uplink": q, "downlink": q, "history": True}
    X, y = np.asarray(problem.rows).reshape(-1, problem.dim), np.ravel(problem.y)
    least = xu.l1_logistic_minimum(X, y, 0.02).objective
    for seed in (1, 3):
        run = dq.algorithms.rda_adagrad(problem, seed=seed, **how)
        awake = (run.q[-1000:] != 0).any(axis=0) | (run.final != 0)
        best = xu.l1_logistic_minimum(X[:, awake], y, 0.02).objective
        assert best > least + 0.01 and run.objective[-1] == pytest.approx(best, abs=1e-3)


def test_a_normalised_layer_settles_where_its_loss_says():
    """|u|**3 goes with eta g**2 / lambda, g the size of the gradient at |u| = 1: a loss 10 times as large, a layer 4.6 times."""

    def settled(factor, eta=0.01, penalty=0.05):
        rng, u, aim, sizes = dq.stream(6, "size"), np.ones(20), np.full(20, 20**-0.5), []
        for _ in range(20_000):
            length = np.linalg.norm(u)
            pull = aim + rng.standard_normal(20)
            g = -factor * (pull - (pull @ u) * u / length**2) / length
            u = theory.cmd_step(u, g, 1.0, eta, penalty)
            sizes.append(np.linalg.norm(u))
        return np.mean(sizes[10_000:])

    sizes = np.array([settled(factor) for factor in (1.0, 10.0)])
    assert sizes[1] / sizes[0] == pytest.approx(100 ** (1 / 3), rel=0.15)


def test_absolute_errors_do_not_compare_on_networks():
    """Within RDA the two quantizers lead to weights of different size, and their errors differ by another factor than relative ones."""
    means = xu.kept_images("errors").frame.groupby("method")[["size", "error", "relative"]].mean()
    ternary, threshold = (means.loc[f"{kind} RDA adagrad"] for kind in ("Ternary", "Threshold"))
    assert ternary["relative"] > 5 * threshold["relative"]
    assert not 0.8 < (ternary["error"] / threshold["error"]) / (ternary["relative"] / threshold["relative"]) < 1.25


def test_the_kept_short_run_again():
    """Its first steps, made anew with SciPy's BLAS on two threads, as they were: one thread rounds otherwise, and the run magnifies that."""
    import scipy.linalg.cython_blas  # noqa: F401  (a limit reaches only libraries that are loaded)

    kept = xu.kept_images("short")
    with threadpool_limits(2, "blas"):
        again = short_run(3)
    assert kept.meta["steps"] == 24 and np.shape(kept.meta["kernels"]) == (5, 5, 20)
    assert np.allclose(again.frame, kept.frame[:4], atol=0.01, equal_nan=True)
    assert np.allclose(again.meta["loss"], kept.meta["loss"][:4], rtol=[1e-6, 1e-6, 0.02, 0.02])


def solutions():
    """Code of the exercises' solutions, and the output that the text names after it in backquotes."""
    for path in sorted((ROOT / "book" / "adaptive").glob("*.ipynb")):
        for cell in nbformat.read(path, as_version=4).cells:
            for code, said in re.findall(
                r"```python\n((?:(?!```).)*)```\n+(?:It )?prints ((?:`[^`]+`(?: and )?)+)", cell.source, re.S
            ):
                yield code, re.findall(r"`([^`]+)`", said)


def test_solutions_print_what_the_text_says():
    """Those that need nothing of their chapter but its imports."""
    imports = {"np": np, "dq": dq, "dqq": dq.quantizers, "theory": theory, "xu": xu}
    ran = 0
    for code, said in solutions():
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            try:
                exec(code, dict(imports))
            except NameError:  # it goes on with the chapter's own data
                continue
        assert printed.getvalue().split("\n")[:-1] == said, code
        ran += 1
    assert ran >= 5

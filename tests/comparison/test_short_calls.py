"""``bits=``, ``graph=`` and ``steps=`` of `dq.compare`, and the four papers in one race."""

import runpy
import tomllib

import numpy as np
import pytest

import dqlab as dq
from dqlab.comparison import experiment_files

pytestmark = pytest.mark.usefixtures("uncompiled")

X = dq.stream(0, "rows").standard_normal((80, 6))
Y = X[:, 0] - X[:, 1] + dq.stream(0, "noise").standard_normal(80) > 0
PROBLEM = dq.problems.Logistic(X, Y, ridge=0.05, workers=4)
PAPERS = ["WorkerDQGD", "SimQ+", "QuanTimed-DSGD", "QCMD"]
QUICK = {"trials": 1, "progress": False}


def repeat_script(result, folder):
    result.export(folder, data=True)
    return runpy.run_path(str(folder / "compare.py"), {"print": len})["result"]


@pytest.mark.filterwarnings("error::UserWarning")
def test_the_four_papers_race_under_their_names(tmp_path):
    result = dq.compare(PAPERS, PROBLEM, 3000, bits=4, graph=dq.networks.ring(4), **QUICK)
    table = result.table()
    assert result.metric == "gap" and sorted(table.index) == sorted(PAPERS)
    assert (table["left"] < 0.5).all() and (4 * table["up_per_worker"] <= 3000).all()
    printed = repr(result)
    assert "Bits sent per coordinate" in printed and all(f"Chosen for {name}: " in printed for name in PAPERS)
    assert repeat_script(result, tmp_path).table()["gap"].equals(table["gap"])


def test_bits_go_only_to_entries_with_a_choice_and_theory_knows_the_quantizer():
    methods = {
        "exact": "GD",
        "own choice": ("EF21", dq.quantizers.TopK(2), {"lr": 0.1}),
        "theory": ("DIANA", None, {"stepsize": "theory", "multiplier": 2}),
        "one-bit code": "EF21 adaptive",
    }
    result = dq.compare(methods, PROBLEM, steps=3, bits=1, **QUICK)
    assert [name for name, entry in result.entries.items() if "bits" in dict(entry.options)] == list(methods)[2:]
    safe = dq.algorithms.prescribe("DIANA", PROBLEM, dq.quantizers.Eden(1))["stepsize"]
    assert result.table().loc["theory", "stepsize"] == pytest.approx(2 * safe)
    assert (result.budget, result.unit) == (3, "steps")


def test_an_experiment_file_repeats_the_short_call(tmp_path):
    problem = {
        "kind": "DecentralisedLogistic",
        "data": "breast_cancer",
        "standardise": True,
        "strength": 0.1,
        "nodes": 4,
    }
    methods = {
        "QRDA": "QRDA",
        "local": ("LocalSGD", None, {"lr": 0.1}),
        "top": ("EF21", dq.quantizers.TopK(2), {"lr": 0.1}),
    }
    result = dq.compare(methods, problem, steps=3, bits=2, metric="loss", **QUICK)
    (tmp_path / "race.toml").write_text(result.toml(), encoding="utf8")
    assert (
        experiment_files.read(tmp_path / "race.toml").run(progress=False).table()["loss"].equals(result.table()["loss"])
    )


@pytest.mark.parametrize("has_names", [False, True], ids=["lambda", "def"])
def test_an_export_repeats_closures_whose_variables_share_a_name(has_names, tmp_path):
    A = X.reshape(4, 20, 6)

    def build_loss(k):
        def residuals(x):
            return A[k] @ x - 1

        def loss(x):
            return np.mean(residuals(x) ** 2) / 2

        if has_names:
            return loss, lambda x: A[k].T @ residuals(x) / 20
        return lambda x: np.mean((A[k] @ x - 1) ** 2) / 2, lambda x: A[k].T @ (A[k] @ x - 1) / 20

    values, gradients = zip(*map(build_loss, range(4)), strict=True)
    problem = dq.problems.from_functions(list(values), list(gradients), dim=6)
    result = dq.compare([("EF21", dq.quantizers.TopK(2), {"lr": 0.2})], problem, steps=10, metric="gap", **QUICK)
    assert repeat_script(result, tmp_path).table()["gap"].equals(result.table()["gap"])


@pytest.mark.parametrize(
    ("methods", "arguments", "message"),
    [
        (["EF21"], {}, "budget: compare needs one"),
        (["EF21"], {"steps": 5, "unit": "seconds"}, "budget: compare needs one in seconds"),
        (["GD"], {"steps": 5, "bits": 4}, "bits: every entry"),
        (["EF21"], {"steps": 5, "bits": 4, "quantizer": dq.quantizers.TopK(2)}, "bits or quantizer"),
        (["EF21"], {"steps": 5, "network": dq.networks.ring(4)}, "graph: no entry"),
    ],
)
def test_an_argument_without_effect_is_refused(methods, arguments, message):
    with pytest.raises((TypeError, ValueError), match=message):
        dq.compare(methods, PROBLEM, **arguments)


@pytest.mark.parametrize("where", ["entry", "comparison"])
def test_an_exported_file_repeats_a_race_on_a_graph(where):
    entry = {"method": "QuanTimed-DSGD", "stepsize": 0.01}
    on_entry = {"graph": {"kind": "ring"}} if where == "entry" else {}
    on_all = {"graph": dq.networks.ring(4)} if where == "comparison" else {}
    problem = {"kind": "DecentralisedQuadratics", "nodes": 4, "dim": 4}
    result = dq.compare({"ring": entry | on_entry}, problem, steps=5, bits=2, options={"batch": 2}, **on_all, **QUICK)
    assert ('kind = "ring"' in result.toml()) == (where == "entry")
    assert dq.compare(**tomllib.loads(result.toml()), progress=False).table()["left"].equals(result.table()["left"])


@pytest.mark.parametrize("graph", [dq.networks.ring(4), None], ids=["given", "by default"])
def test_a_graph_is_timed_and_started_like_its_weights(graph):
    weights = dq.networks.metropolis_weights(graph or dq.networks.complete(4))
    options = {"stepsize": 0.3, "epsilon": 0.5, "bits": 8, "x0": lambda stream: stream("start").normal(size=(4, 6))}
    methods = {
        "graph": ("QuanTimed-DSGD", None, options | ({"graph": graph} if graph else {})),
        "weights": ("QuanTimed-DSGD", None, options | {"mixing": weights}),
    }
    links = {"slow decoder": dq.clock.Clock(dq.clock.Link(1e6), compute=0.001, decode=1.0)}
    result = dq.compare(methods, PROBLEM, steps=60, accuracy=0.5, links=links, **QUICK)
    seconds = result.standings()["seconds"]
    assert np.isfinite(seconds).all() and seconds.nunique() == 1

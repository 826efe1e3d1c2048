"""The samples of what releases wrote open whole and still do their job; tests/support/release_files writes them."""

import json
import pickle
import runpy
import shutil

import numpy as np
import pandas as pd
import pytest

import dqlab as dq
from dqlab._book import outputs
from dqlab.comparison import Comparison
from dqlab.coursework.challenge import keep
from dqlab.grading import solution_check
from dqlab.grading.handing_out import attachments, masters
from dqlab.grading.state import terms
from dqlab.workbench._questions.catalogue import QUESTIONS
from dqlab.workbench._questions.files import TO_TARGET
from tests.support import stand_ins
from tests.support.book import script
from tests.support.guides import assert_printed
from tests.support.ranks import open_launcher
from tests.support.release_files import (
    STORED,
    assignment,
    chapter,
    checkpoints,
    course,
    hook,
    list_releases,
    marking,
    models,
    read_expected,
    rounds,
    workspace,
)
from tests.support.release_files import __main__ as command
from tests.support.release_files.results import (
    describe,
    run_command,
    sweep_bounds,
    sweep_files,
    sweep_named,
    sweep_script,
)
from tests.support.widgets import Driver

RELEASES = list_releases()
STEP_COLUMNS = ("stepsize", "settings")  # an export fixes the tuned step sizes, which moves them to another column
WORKBENCH_COLUMNS = tuple(TO_TARGET)  # only the table of a question has them


def for_every(*parts, slow=False):
    """Parametrise `folder` over these parts of all releases that have them.

    The cases of a `slow` test are exhaustive, except for the oldest release with each part.
    """
    cases = []
    for part in parts:
        releases = [release for release in RELEASES if (release / part).is_dir()]
        for release in releases:
            marks = [pytest.mark.exhaustive] if slow and release != releases[0] else []
            cases.append(pytest.param(release / part, id=f"{release.name}/{part}", marks=marks))
    return pytest.mark.parametrize("folder", cases)


def assert_table(found, path, index=0, without=()):
    """A table has the rows and columns of a stored one, with the same values; it may have more columns."""
    stored = pd.read_csv(path, index_col=index)
    if {"stepsize", "settings"} <= set(stored):  # up to 0.12, a step size from `tune` was only among the settings
        chosen = stored["settings"].astype(str).str.extract(r"stepsize=([^,]+)", expand=False)
        stored["stepsize"] = stored["stepsize"].fillna(chosen.astype(float))
    stored = stored[[name for name in stored if not name.startswith(without)]]
    found = found[stored.columns].replace("", np.nan).infer_objects()
    pd.testing.assert_frame_equal(found, stored, check_dtype=False, check_index_type=False, rtol=1e-6)


def assert_entries(found, path, without=()):
    """The same for a question's table. Since 0.15 that has no wins, and has the order of the answer."""
    stored = pd.read_csv(path, index_col=0)
    assert len(found) == len(stored)
    assert_table(found if "wins" in stored else found.loc[stored.index], path, without=(*WORKBENCH_COLUMNS, *without))


def predates_forwarding(folder):
    return folder.name == "workers" and folder.parent.name in ("release-0.12", "release-0.13", "release-0.14")


def copy_upgraded(folder, tmp_path):
    """A copy of a question, after the changelog's steps for the former numbers: the first crossing, and gradient steps."""
    copy = shutil.copytree(folder, tmp_path / folder.name)
    if predates_forwarding(folder):
        for file in copy.rglob("*.toml"):
            file.write_bytes(
                b"stay = 1\n" + file.read_bytes().replace(b'"admm_adaptive"', b'"admm_adaptive"\nlocal_steps = 19')
            )
        script = copy / "export" / "compare.py"
        script.write_bytes(
            script.read_bytes().replace(b"'admm_adaptive', None, {", b"'admm_adaptive', None, {'local_steps': 19, ")
        )
    return copy


def restore_broadcasts(table, folder):
    """The table as if the server had sent the model, after checking that it forwarded three workers' bits instead."""
    if not predates_forwarding(folder):
        return table
    forwarding = table[table.index.str.contains(", adaptive")]
    assert (forwarding["down_per_worker"] == 3 * forwarding["up_per_worker"]).all()
    table = table.copy()
    table.loc[forwarding.index, "down_per_worker"] = forwarding.get("spent", 600) * table["down_per_worker"].max() / 600
    return table


def restore_admm(table, compared, folder, path):
    """The table with the stored rows of an earlier default of ADMM, after checking that today's arrives with fewer bits."""
    if folder.name != "workers" or folder.parent.name not in ("release-0.15", "release-0.16"):
        return table
    stored = pd.read_csv(path, index_col=0)
    rows = stored.index[stored.index.str.startswith("ADMM")]
    assert (table.loc[rows, "left"] < 1e-6).all()
    today = compared.sweep.frame.groupby("method")[["up_to_arrival", "down_to_arrival"]].mean().loc[rows].sum(axis=1)
    earlier = stored.loc[rows, ["bits_to_target", "downlink_to_target"]].sum(axis=1)
    at_one_bit, at_two_bits = {"release-0.15": (0.5, 0.35), "release-0.16": (0.7, 0.6)}[folder.parent.name]
    assert (today < np.where(rows.str.endswith("@ 1"), at_one_bit, at_two_bits) * earlier).all()
    return pd.concat([table.drop(rows), stored.loc[rows].reindex(columns=table.columns)]).loc[table.index]


def run_script(path):
    """The one object that an exported script prints."""
    printed = []
    runpy.run_path(str(path), {"print": printed.append})
    (shown,) = printed
    return shown


def read_cells(folder):
    return {path.name: (path.read_bytes(), path.stat().st_mtime_ns) for path in folder.glob("trials/cells/*")}


def test_every_part_has_a_sample():
    assert {part.name for release in RELEASES for part in release.iterdir() if part.is_dir()} == set(command.WRITERS)


def test_every_numbered_format_of_runs_and_stores_has_a_sample():
    heads = [str(np.load(path)["head"]) for path in STORED.glob("release-*/runs/Run.npz")]
    manifests = [path.read_text(encoding="utf8") for path in STORED.glob("**/manifest.json")]
    for texts in (heads, manifests):
        assert {json.loads(text).get("format", 1) for text in texts} >= {1, 2, 3, 4}


@pytest.fixture
def recorded(tmp_path, monkeypatch):
    """The versions whose handouts the release command records. Its samples go into `tmp_path`."""
    versions = []
    monkeypatch.setattr(command, "STORED", tmp_path)
    monkeypatch.setattr(command.handouts, "add_this_release", lambda: versions.append(dq.__version__))
    return versions


@pytest.mark.parametrize(
    ("version", "parts", "stored"),
    [
        ("1.10.0", [], []),
        ("1.10.0", ["workspace"], ["release-1.10/workspace"]),
        ("1.10.1", ["workspace"], ["release-1.10.1/workspace"]),
    ],
)
def test_a_release_records_its_handouts_and_only_the_named_parts(
    version, parts, stored, recorded, tmp_path, monkeypatch
):
    monkeypatch.setattr(dq, "__version__", version)
    monkeypatch.setitem(command.WRITERS, "workspace", lambda folder: (folder / "file").touch())
    command.main([version, *parts])
    assert recorded == [version]
    assert list(tmp_path.glob("*/*")) == [tmp_path / name for name in stored]


@pytest.mark.parametrize("arguments", [["99.0.0", "runs"], [dq.__version__, "rums"]])
def test_the_release_command_refuses_another_version_and_an_unknown_part(arguments, recorded, tmp_path):
    with pytest.raises(SystemExit):
        command.main(arguments)
    assert recorded == [] and list(tmp_path.iterdir()) == []


@for_every("runs")
@pytest.mark.parametrize("kind", ["Run", "AveragedRun", "DecentralisedRun", "SparseRun"])
def test_a_run_has_its_class_and_all_fields(folder, kind):
    run, expected = dq.algorithms.Run.open(folder / f"{kind}.npz"), read_expected(folder)[kind]
    assert type(run) is getattr(dq.algorithms, kind)
    np.testing.assert_equal({name: describe(getattr(run, name)) for name in expected}, expected)


@pytest.mark.parametrize(
    "table", sorted(STORED.glob("*/*/*-traffic.csv")), ids=lambda path: str(path.relative_to(STORED))
)
def test_a_run_keeps_its_traffic(table):
    run = dq.algorithms.Run.open(table.with_name(table.name.removesuffix("-traffic.csv")))
    assert_table(run.traffic(), table)


@for_every("estimators")
@pytest.mark.parametrize("name", ["three-classes", "sparse", "regressor"])
def test_a_pickled_estimator_is_whole_and_predicts_the_same(folder, name):
    model = pickle.loads((folder / f"{name}.pickle").read_bytes())
    found = models.describe_estimator(model)
    expected = read_expected(folder)[name]
    assert expected.pop("parameters").items() <= found.pop("parameters").items()
    np.testing.assert_equal(found, expected)
    rows = pd.read_csv(folder / "rows.csv")
    predicted = pd.read_csv(folder / "predictions.csv")[name]
    for one in (model, model.with_weights(model.run_.model)):  # the second needs the stored means and scales
        pd.testing.assert_series_equal(pd.Series(one.predict(rows), name=name), predicted, rtol=1e-12)


@for_every("participants")
def test_a_run_with_idle_workers_has_an_entry_for_every_worker(folder):
    run, expected = dq.algorithms.Run.open(folder / "Run.npz"), read_expected(folder)["Run"]
    with np.load(folder / "Run.npz") as stored:
        assert 0 < stored["inputs.cells"].size < run.inputs.size
    np.testing.assert_equal({name: describe(getattr(run, name)) for name in expected}, expected)


@for_every("verdict")
def test_a_run_keeps_its_verdict(folder):
    run = dq.algorithms.Run.open(folder / "Run.npz")
    expected = read_expected(folder)["Run"]
    assert run.converged is True
    np.testing.assert_equal({name: describe(getattr(run, name)) for name in expected}, expected)


@for_every("comparison")
@pytest.mark.parametrize("name", ["results.csv", "results.npz", "results.json", "trials"])
def test_a_saved_comparison_gives_its_table(folder, name):
    compared = Comparison.read(folder / name)
    assert (compared.budget, compared.unit, compared.accuracy, compared.seed) == (512, "bits", 0.1, 3)
    assert len(compared.sweep.frame) == 4 and compared.sweep.failures == []
    assert_table(compared.table(), folder / "table.csv")


@for_every("chosen")
def test_a_run_and_a_comparison_keep_what_was_chosen(folder):
    expected = read_expected(folder)
    assert "quantizer" in expected
    assert dq.algorithms.Run.open(folder / "Run.npz").chosen == expected
    for name in ("results.csv", "trials"):
        compared = Comparison.read(folder / name)
        assert compared.sweep.frame["chosen"].str.contains("quantizer").all()
        assert_table(compared.table(), folder / "table.csv")


@for_every("timed")
def test_a_saved_timed_comparison_gives_its_table(folder):
    assert_table(Comparison.read(folder / "results.csv").table(), folder / "table.csv")


@for_every("metric", "metrics", "accuracy")
@pytest.mark.parametrize("suffix", ["csv", "npz", "json"])
def test_a_comparison_by_a_function_is_ranked_without_it(folder, suffix):
    assert_table(Comparison.read(folder / f"results.{suffix}").table(), folder / "table.csv")


@for_every("arrivals")
def test_a_saved_comparison_gives_its_samples_and_unconfirmed_arrivals(folder):
    arrivals = Comparison.read(folder / "results.csv").arrivals()
    assert np.isfinite(arrivals["samples"]).all() and arrivals["unconfirmed"].any()
    assert_table(arrivals, folder / "arrivals.csv")


@for_every("warnings")
def test_a_saved_run_prints_its_warning(folder):
    warning = read_expected(folder)
    assert "diverge" in warning
    assert warning in repr(dq.algorithms.Run.open(folder / "Run.npz"))


@for_every("warnings")
@pytest.mark.parametrize("suffix", ["csv", "npz", "json"])
def test_a_saved_comparison_marks_the_entry_that_diverged(folder, suffix):
    table = Comparison.read(folder / f"results.{suffix}").table()
    assert table["warning"].to_dict() == {"gd": "", "too large": "yes"}
    assert_table(table, folder / "table.csv")


@for_every("variables")
def test_a_store_resumes_and_names_the_variable_that_changed(folder, tmp_path, capsys):
    same = shutil.copytree(folder, tmp_path / "same")
    before = read_cells(same)
    assert sweep_script(same / "trials", scale=2.0, changed="keep").frame["y"].tolist() == [3, 5]
    assert len(before) == 2
    assert read_cells(same) == before
    edited = shutil.copytree(folder, tmp_path / "edited")
    assert sweep_script(edited / "trials", scale=3.0, changed="keep").frame["y"].tolist() == [4, 7]
    assert "the variable SCALE of the trial" in capsys.readouterr().err


@for_every("records")
def test_a_store_resumes_until_a_file_of_an_earlier_record_changes(folder, tmp_path, capsys):
    copy = shutil.copytree(folder, tmp_path / "results")
    before = read_cells(copy)
    assert sweep_files(copy, changed="keep").frame["y"].tolist() == [3, 5]
    assert read_cells(copy) == before
    has_named = (copy / "named").exists()  # from 0.17 on
    if has_named:
        (copy / "log.txt").write_text("another output")
        sweep_named(copy, changed="keep")
        assert "to compute" not in capsys.readouterr().err
    (copy / "a.txt").write_text("44")
    assert sweep_files(copy, changed="keep").frame["y"].tolist() == [44, 5]
    assert "2 to compute" in capsys.readouterr().err
    if has_named:
        assert sweep_named(copy, changed="keep").frame["y"].tolist() == [2, 1]


@for_every("findings")
@pytest.mark.parametrize("name", ["results.csv", "results.npz", "results.json", "trials"])
def test_a_sweep_has_its_findings(folder, name):
    swept = dq.lab.Sweep.read(folder / name)
    assert swept.frame["D"].tolist() == [0.05, 10.0]
    assert swept.meta["findings"] == read_expected(folder)


@for_every("findings")
def test_a_store_warns_again_without_computing(folder, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "results")
    before = read_cells(copy)
    assert sweep_bounds(copy / "trials", changed="keep").meta["findings"] == read_expected(folder)
    assert len(before) == 2
    assert read_cells(copy) == before


@for_every("question", "workers", "skipped", "choices", slow=True)
@pytest.mark.parametrize("name", ["own.toml", "export/experiment.toml"])
def test_a_question_gives_the_same_table_and_an_answer(folder, name, tmp_path):
    file = copy_upgraded(folder, tmp_path) / name
    printed = run_command("run", file, "--out", tmp_path, "--jobs", 1)
    assert QUESTIONS["bits" if folder.name == "workers" else "sparsity"].title in printed
    untuned = (*STEP_COLUMNS, "multiplier") if file.parent.name == "export" else ()
    table = Comparison.read(tmp_path).table()
    if "tune_by_arrival" in file.read_text(encoding="utf8"):  # up to 0.13, the table ranked by the final error even so
        assert table["steps to 1e-06"].is_monotonic_increasing
        table = table.loc[pd.read_csv(file.with_name("table.csv"), index_col=0).index]
        untuned += ("wins",)
    table = restore_admm(table, Comparison.read(tmp_path), folder, file.with_name("table.csv"))
    assert_entries(restore_broadcasts(table, folder), file.with_name("table.csv"), untuned)


@for_every("question", "workers", "skipped", "choices", slow=True)
def test_an_export_of_the_workbench_opens_and_its_script_repeats_it(folder, monkeypatch, tmp_path):
    monkeypatch.chdir(copy_upgraded(folder, tmp_path) / "export")
    stored = Comparison.read("results.csv")
    assert_entries(stored.table(), "table.csv")
    table = pd.read_csv("table.csv", index_col=0)
    if "bits_to_target" in table:
        means = stored.sweep.frame.groupby("method")["up_to_arrival"].mean()
        assert table["bits_to_target"].to_dict() == pytest.approx(means.to_dict())
    printed = []
    names = runpy.run_path("compare.py", {"print": printed.append})
    (repeated,) = printed
    if isinstance(repeated, str):  # since 0.14, a script prints the costs of reaching its target
        assert repeated == names["result"].write_arrivals()
        repeated = names["result"].table()
    repeated = restore_admm(repeated, names.get("result"), folder, "table.csv")
    assert_entries(restore_broadcasts(repeated, folder), "table.csv", (*STEP_COLUMNS, "multiplier"))


@for_every("settings")
def test_the_workbench_resumes_with_its_table_and_settings(folder, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    shutil.copytree(folder, "workbench-files")
    page = Driver(dq.workbench.resume("breast_cancer", question="sgd"))
    assert [page.find(label).label for label in ("Target column", "Norm")] == ["state", "p = ∞"]
    assert [page.find(column).value for column in ("age", "ward")] == [True, False]


def test_tables_that_shared_their_columns_leave_out_at_least_the_same(monkeypatch, tmp_path):
    """In release 0.17, `hiv` was unticked in clinic.csv, and ticked in followup.csv, which left out two others."""
    folder = STORED / "shared-columns"
    monkeypatch.chdir(tmp_path)
    shutil.copytree(folder, "workbench-files")
    expected = {"clinic.csv": {"hiv", "smoker"}, "followup.csv": {"smoker", "ward"}, "followup-2.csv": {"smoker"}}
    for _ in range(2):  # the second time from the present format
        page = Driver(dq.workbench.resume("breast_cancer", question="sgd"))
        assert "reset" not in page.text and set(page.find("Table")._options_labels[3:]) == set(expected)
        for name, left_out in expected.items():
            page.enter("Table", name)
            choice = page.bench._data.choice
            assert (choice.target, choice.positive, set(choice.drop)) == ("state", "fit", left_out)
    page.enter("age", False)
    page.upload("followup.csv", (folder / "followup.csv").read_bytes() + b"1,2,3,4,fit\n")
    assert page.bench._data.choice[1:4] == ("state", "fit", ("age", "smoker", "ward"))


@for_every("curve", slow=True)
def test_a_curve_on_a_workbook_gives_the_same_table(folder, tmp_path):
    printed = run_command("run", folder / "own.toml", "--out", tmp_path, "--jobs", 1)
    assert QUESTIONS["sparsity"].title in printed
    assert_entries(Comparison.read(tmp_path).table(), folder / "table.csv")


@for_every("comparison")
def test_a_folder_of_results_is_plotted(folder, tmp_path):
    run_command("plot", folder, "--out", tmp_path / "figure.svg")
    assert "4 bits, é" in (tmp_path / "figure.svg").read_text(encoding="utf8")


@for_every("comparison", "chosen", slow=True)
@pytest.mark.parametrize("name", ["input.toml", "experiment.toml"])
def test_an_experiment_file_gives_the_same_table(folder, name, tmp_path):
    run_command("run", folder / name, "--out", tmp_path, "--jobs", 1)
    assert_table(pd.read_csv(tmp_path / "table.csv", index_col=0), folder / "table.csv")


@for_every("sites", slow=True)
def test_an_experiment_file_on_a_table_with_sites_gives_the_same_table(folder, tmp_path):
    run_command("run", folder / "input.toml", "--out", tmp_path, "--jobs", 1)
    assert_table(pd.read_csv(tmp_path / "table.csv", index_col=0), folder / "table.csv")


@for_every("timed", slow=True)
@pytest.mark.parametrize("name", ["input.toml", "experiment.toml"])
def test_an_experiment_file_gives_the_same_standings(folder, name, tmp_path):
    run_command("run", folder / name, "--out", tmp_path, "--jobs", 1)
    found = pd.read_csv(tmp_path / "standings.csv")
    if name == "experiment.toml":  # it fixes the tuned settings, and has them in the names of its entries
        found[["method", "settings"]] = found["method"].str.extract(r"(.*) \((.*)\)")
    assert_table(found.set_index(["link", "method"]), folder / "standings.csv", [0, 1])


@for_every("comparison", "timed", slow=True)
def test_an_exported_script_prints_the_same_results(folder):
    printed = run_script(folder / "compare.py")
    if folder.name == "timed":
        assert_printed(pd.read_csv(folder / "standings.csv")["seconds"], printed)
    else:
        assert_table(printed, folder / "table.csv")


@for_every("comparison")
def test_a_comparison_resumes_and_stays_readable(folder, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "results")
    before = read_cells(copy)
    (tmp_path / "more.toml").write_bytes((copy / "input.toml").read_bytes().replace(b"trials = 2", b"trials = 3"))
    run_command("run", tmp_path / "more.toml", "--out", copy, "--resume", "--changed", "keep", "--jobs", 1)
    format_before = json.loads((folder / "trials" / "manifest.json").read_text())["format"]
    repeated = 4 if format_before < 4 else 0  # formats 1 to 3 have other keys
    assert len(before) == 4 and len(read_cells(copy)) == 6 + repeated and before.items() <= read_cells(copy).items()
    assert_table(Comparison.read(copy / "trials" / "history" / "1").table(), folder / "table.csv")
    assert len(Comparison.read(copy / "results.csv").sweep.frame) == 6


@for_every("distortion", slow=True)
def test_the_script_of_a_distortion_table_repeats_it(folder):
    table = run_script(folder / "repeat.py").table()
    assert_table(table, folder / "table.csv", None, without=("encode_ns", "decode_ns"))


@for_every("compressed")
def test_compressed_arrays_decode_to_the_same_values(folder):
    arrays = dq.decompress((folder / "update.dqz").read_bytes())
    assert {name: describe(array) for name, array in arrays.items()} == read_expected(folder)


@for_every("nonnegative")
def test_a_nonnegative_array_decodes_to_the_same_values(folder):
    data = (folder / "update.dqz").read_bytes()
    assert data[3] == 5
    with np.load(folder / "expected.npz") as expected:
        np.testing.assert_array_equal(dq.decompress(data), expected["array"], strict=True)


@for_every("offsets")
def test_arrays_with_offsets_decode_to_the_same_values(folder):
    data = (folder / "update.dqz").read_bytes()
    assert data[3] == 6
    with np.load(folder / "expected.npz") as expected:
        np.testing.assert_equal(dq.decompress(data), dict(expected))


@for_every("update")
def test_an_update_gives_the_same_model(folder):
    with np.load(folder / "before.npz") as before:
        arrays = dq.apply_update(dict(before), (folder / "update.dqz").read_bytes())
    assert {name: describe(array) for name, array in arrays.items()} == read_expected(folder)


@for_every("update")
def test_a_stale_update_gives_the_same_model(folder):
    data = (folder / "update.dqz").read_bytes()
    with np.load(folder / "before.npz") as before:
        moved = dq.apply_update(dict(before), data)
    if data[3] < 8:  # these replace the arrays that arrive exactly
        stale = dq.apply_update(moved | {"variance": np.full(3, 9.0)}, data, stale=True)
        assert stale["variance"].tolist() == moved["variance"].tolist()
    else:
        with np.load(folder / "stale.npz") as expected:
            np.testing.assert_equal(dq.apply_update(moved, data, stale=True), dict(expected))


@pytest.fixture(scope="module")
def run_ranks():
    pytest.importorskip("torch", reason="PyTorch is not installed: the extra torch has it")
    with open_launcher() as launcher:
        yield launcher


@for_every("hook")
@pytest.mark.parametrize(("exchange", "distributed"), [("gather", False), ("gather", True), ("shards", False)])
def test_the_hook_resumes(folder, exchange, distributed, run_ranks, tmp_path):
    resumed = run_ranks(hook.resume_checkpoint, folder, exchange, tmp_path if distributed else None)
    for found, expected in zip(resumed, read_expected(folder)[exchange], strict=True):
        assert (found["steps"], found["bits"]) == (expected["steps"], expected["bits"])
        np.testing.assert_allclose(found["weights"], expected["weights"], atol=1e-5)


@for_every("rounds")
def test_rounds_resume(folder, run_ranks):
    np.testing.assert_allclose(run_ranks(rounds.resume_checkpoint, folder), read_expected(folder), atol=1e-5)


@for_every("checkpoints")
@pytest.mark.parametrize("layout", checkpoints.RANKS)
def test_rounds_resume_from_a_distributed_checkpoint(folder, layout, run_ranks):
    expected = read_expected(folder)
    pytest.importorskip("torch", minversion=expected["torch"])  # the folder's format is PyTorch's
    resumed = run_ranks(checkpoints.resume_checkpoint, folder, layout, workers=checkpoints.RANKS[layout])
    np.testing.assert_allclose(resumed, expected[layout], atol=1e-5)


@for_every("chapter")
def test_a_frozen_chapter_needs_no_execution(folder):
    file = outputs.find_outputs(folder, chapter.NAME)
    assert outputs.read_cells(file)[0]["outputs"][0]["text"] == "η = 0.25\n"
    assert outputs.read_values(file, chapter.TEXT) == {"mean:.2f": "0.67"}


@for_every("workspace")
def test_make_lab_updates_an_opened_notebook_and_keeps_an_edited_one(folder, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "notebooks")
    make_lab = script("workspace")
    written = make_lab.read_manifest(copy / make_lab.MANIFEST)
    for name in (workspace.OPENED, workspace.EDITED):
        make_lab.update_file(copy, name, b"a later edition", written)
    assert (copy / workspace.OPENED).read_bytes() == b"a later edition"
    assert (copy / workspace.EDITED).read_bytes() == (folder / workspace.EDITED).read_bytes()


@for_every("assignment")
def test_a_solution_stays_checked_until_its_data_change(folder, tmp_path):
    path = assignment.write_master(tmp_path)
    shutil.copy(folder / "checked.toml", path.parent)
    assert not solution_check.is_changed(tmp_path, masters.read(path))
    path.with_name(assignment.DATA).write_bytes(b"client,rows\n")
    assert solution_check.is_changed(tmp_path, masters.read(path))


@for_every("assignment")
def test_a_notebook_lists_the_files_that_came_with_it(folder):
    assert attachments.list_handed_out(folder / "tiny.ipynb") == [assignment.DATA]


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    """One project folder for all releases, so that the reference solution is graded once."""
    course.write_master(root := tmp_path_factory.mktemp("project"))
    return root


@for_every("grades", slow=True)
def test_a_notebook_gets_its_points_and_manual_marks_survive(folder, project, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "course")
    for path in (copy / "out" / "grades.csv", copy / "out" / "feedback" / "ada.html"):
        path.unlink()  # so that they have to be written again
    course.grade_folder(copy, project)
    stored, found = (course.read_rows(one / "out" / "grades.csv")["ada"] for one in (folder, copy))
    assert (found["q1"], found["q2"]) == ("3", "2.5") and stored.items() <= found.items()
    assert (copy / "out" / "manual.csv").read_bytes() == (folder / "out" / "manual.csv").read_bytes()
    assert course.COMMENT in (copy / "out" / "feedback" / "ada.html").read_text(encoding="utf8")


@for_every("gradebook", slow=True)
def test_a_gradebook_is_filled_in_the_column_that_was_chosen_before(folder, project, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "course")
    (copy / "out" / "gradebook.csv").unlink()
    course.grade_folder(copy, project)
    assert (copy / "out" / "gradebook.csv").read_bytes() == (folder / "out" / "gradebook.csv").read_bytes()
    assert float(pd.read_csv(copy / "out" / "gradebook.csv")["Week 3 (7)"].iloc[-1]) == 5.5 / 7 * 14


@for_every("moodle", slow=True)
def test_a_groups_marks_stay_when_another_member_hands_in(folder, project, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "course")
    (copy / "out" / "grades.json").unlink()  # it names the folder too, but only until a run without this group
    (copy / "roster.csv").write_text(course.ROSTER + "bo,Bo Example\n", encoding="utf8")
    notebook = copy / "submissions" / course.TEAM / "work.ipynb"
    notebook.write_bytes(notebook.read_bytes().replace(b'\\"ada\\"', b'\\"bo\\"'))
    course.grade_folder(copy, project)
    totals = {student: row["total"] for student, row in course.read_rows(copy / "out" / "grades.csv").items()}
    assert totals == {"ada": "5.5", "bo": "5.5"}


@for_every("second-tries", "copies", slow=True)
def test_points_from_second_tries_stay(folder, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "course")
    (copy / "out" / "grades.csv").unlink()
    stand_ins.write_assignment(tmp_path)
    course.grade_folder(copy, tmp_path)
    stored, found = (course.read_rows(one / "out" / "grades.csv")["ada"] for one in (folder, copy))
    assert (found["q1"], found["q3"]) == ("3" if folder.name == "copies" else "1", "4")
    assert stored.items() <= found.items()


@for_every("marking", slow=True)
def test_marks_from_the_page_count_with_the_deduction_until_the_answer_changes(folder, project, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "course")
    (copy / "out" / "gradebook.csv").unlink()
    course.grade_folder(copy, project)
    assert course.read_rows(copy / "out" / "grades.csv")["0071"]["q2"] == "2.5"
    entered = float(pd.read_csv(copy / "out" / "gradebook.csv")["Week 3 (7)"].iloc[-1])
    assert entered == pytest.approx(0.9 * 14)  # 5.5 points exceed the stored full marks
    notebook = copy / "submissions" / "ada.ipynb"
    notebook.write_bytes(notebook.read_bytes().replace(b"two equal", b"three equal"))
    course.grade_folder(copy, project)
    assert course.read_rows(copy / "out" / "grades.csv")["0071"]["to_be_marked"] == "q2"


@for_every("marking")
def test_a_stored_term_is_found(folder, tmp_path):
    master = course.write_master(tmp_path)
    shutil.copy(folder / "term.toml", master.parent)
    assert terms.find(tmp_path, masters.read(master)) == marking.TERM


@for_every("leaderboard", slow=True)
def test_a_stored_secret_gives_the_same_score(folder, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "challenge")
    (copy / "out" / "leaderboard.csv").unlink()
    course.score_folder(copy)
    stored, found = (course.read_rows(one / "out" / "leaderboard.csv")["ada"] for one in (folder, copy))
    assert found["verdict"] == "accepted" and stored.items() <= found.items()


@for_every("leaderboard")
def test_stored_scores_open(folder):
    scores = [keep.from_json(path.read_text(encoding="utf8")) for path in folder.glob("out/results/*.json")]
    points = {score.name: f"{score.points:.4f}" for score in scores}
    assert points["ada"] in course.read_rows(folder / "out" / "leaderboard.csv")["ada"].values()

"""What researchers store: runs, comparisons with their experiment files, distortion tables and compressed arrays."""

import contextlib
import dataclasses
import shutil
from pathlib import Path
from typing import Any

import numpy as np
import pytest
from click.testing import CliRunner

import dqlab as dq
from dqlab.command import main

from . import write_expected

COMPARISON = """\
# Written as a user would, with defaults left out.
budget = 512
accuracy = 0.1
trials = 2
seed = 3

[problem]
kind = "random_spectrum"
kappa = 5
n = 4

[methods."4 bits, é"]
method = "dq_gd"
quantizer = { kind = "UniformScalar", levels = 16 }

[methods.gd]
"""
TIMED = """\
budget = 40
unit = "steps"
accuracy = 0.1
stay = 2
stepsizes = [0.5, 1.0]
trials = 2

[problem]
kind = "random_spectrum"
kappa = 5
n = 4

[links]
fast = { up = 1e6, compute = 0.01 }
slow = { up = 100, down = 1e4, latency = 0.1, compute = 0.01 }

[methods.half]
method = "SGD"
quantizer = "Float16"

[methods.gd]
"""
CHOSEN = """\
budget = 20
unit = "steps"
trials = 2

[problem]
kind = "DecentralisedQuadratics"
nodes = 4
dim = 4

[methods.EF21]
bits = 4
stepsize = 0.01

[methods.QuanTimed-DSGD]
bits = 4
graph = { kind = "ring" }
stepsize = 0.01
"""


def run_command(*arguments: Any) -> str:
    """What ``dqlab ARGUMENTS`` prints; it has to succeed."""
    done = CliRunner().invoke(main, [str(argument) for argument in arguments], catch_exceptions=False)
    assert done.exit_code == 0, done.output
    return done.output


def describe(value: Any) -> Any:
    """A field as JSON can hold it, with the dtype and shape of an array."""
    if isinstance(value, np.ndarray) and value.dtype.names:
        return {name: describe(value[name]) for name in value.dtype.names}
    if isinstance(value, np.ndarray):
        return {"dtype": str(value.dtype), "shape": list(value.shape), "values": value.ravel().tolist()}
    return value.item() if isinstance(value, np.generic) else value


def write_runs(folder: Path) -> None:
    """A saved run of each class."""
    algorithms, problems = dq.algorithms, dq.problems
    quadratic = problems.random_spectrum(5.0, dq.stream(0, "problem"), n=4)
    oracle = problems.AbsoluteRegression.planted(dq.stream(0, "oracle"), dim=4, p=2)
    X = dq.stream(0, "rows").standard_normal((12, 3))
    logistic = problems.DecentralisedLogistic.from_data(X, 2.0 * (X[:, 0] > 0) - 1, nodes=2, strength=0)
    scalar = dq.quantizers.UniformScalar(16, dim=4)
    runs = [
        dq.run("dq_gd", quadratic, scalar, steps=5, record="iterates", metrics={"norm, é": np.linalg.norm}),
        algorithms.psgd(oracle, steps=5, record=[2]),
        algorithms.gossip(X[:4], dq.networks.laplacian_weights(dq.networks.ring(4)), steps=5, record=[2]),
        algorithms.cmd_adagrad(logistic, steps=5, batch=2, stepsize=0.1, penalty=0.05, select=None, record=[2]),
    ]
    save_runs(folder, runs)


def write_participants(folder: Path) -> None:
    """A run with idle workers, whose file has entries only for those that took part."""
    problem = dq.problems.DecentralisedQuadratics.planted(dq.stream(0, "problem"), nodes=6, dim=4)
    run = dq.run("EF21", problem, dq.quantizers.TopK(k=1, dim=4), steps=5, stepsize=0.01, participants=2)
    save_runs(folder, [run])


def write_verdict(folder: Path) -> None:
    """A run that has proved its accuracy."""
    problem = dq.problems.worker_least_squares([8.0, 2.0], 1.0, dq.stream(0, "problem"), n=2, spread=1.0)
    save_runs(folder, [dq.algorithms.admm_adaptive(problem, accuracy=1e-6, record=[2])])


def save_runs(folder: Path, runs: list[Any]) -> None:
    expected = {}
    for run in runs:
        run.save(folder / type(run).__name__)
        names = [field.name for field in dataclasses.fields(run) if not field.name.startswith("_")]
        names += ["bits_total", "samples", "epochs"]
        expected[type(run).__name__] = {name: describe(getattr(run, name)) for name in names}
        run.traffic().to_csv(folder / f"{type(run).__name__}-traffic.csv")
    write_expected(folder, expected)


def write_experiment(folder: Path, text: str) -> None:
    """The experiment file, and the folder of ``dqlab run``: its tables are the expected values."""
    (folder / "input.toml").write_text(text, encoding="utf8")
    run_command("run", folder / "input.toml", "--out", folder, "--jobs", 1)
    (folder / "figure.svg").unlink()  # large, and never read back


def write_comparison(folder: Path) -> None:
    """An experiment file with its export, its saved results and its store."""
    write_experiment(folder, COMPARISON)
    for suffix in ("npz", "json"):
        dq.comparison.Comparison.read(folder / "results.csv").save(folder / f"results.{suffix}")


def write_timed(folder: Path) -> None:
    """The export of a comparison by time on several links."""
    write_experiment(folder, TIMED)
    shutil.rmtree(folder / "trials")  # hundreds of tuning trials, in the format of the comparison's store


def write_chosen(folder: Path) -> None:
    """A run and an experiment file that give `bits` and a graph, with what the library chose for them."""
    write_experiment(folder, CHOSEN)
    X = dq.stream(0, "rows").standard_normal((12, 3))
    run = dq.run("EF21", dq.problems.Logistic(X, X[:, 0] > 0, ridge=0.1, workers=2), bits=4, steps=5)
    run.save(folder / "Run")
    write_expected(folder, run.chosen)


def write_metric(folder: Path) -> None:
    """A comparison by a user's function, which is not there when the results are read."""

    def closeness(x: np.ndarray) -> float:
        return float(np.exp(-np.linalg.norm(x - problem.minimiser)))

    problem = dq.problems.random_spectrum(5.0, dq.stream(0, "problem"), n=4)
    methods = {"half": ("SGD", dq.quantizers.Float16(4), {"stepsize": 1 / problem.L}), "gd": "gd"}
    cost = {"unit": "total bits per worker", "downlink_weight": 0.5}
    compared = dq.compare(
        methods, problem, 2048, metric=closeness, higher_is_better=True, trials=2, progress=False, **cost
    )
    save_comparison(compared, folder)


def write_metrics(folder: Path) -> None:
    """A comparison by several metrics, with a budget in epochs."""
    X = dq.stream(0, "rows").standard_normal((12, 3))
    problem = dq.problems.DecentralisedLogistic.from_data(X, 2.0 * (X[:, 0] > 0) - 1, nodes=2, strength=0)
    methods = {f"batch {batch}": ("SGD", None, {"stepsize": 0.5, "batch": batch}) for batch in (1, 3)}
    metrics = {"loss": "loss", "norm, é": np.linalg.norm}
    save_comparison(dq.compare(methods, problem, 3, unit="epochs", metric=metrics, trials=2, progress=False), folder)


def write_arrivals(folder: Path) -> None:
    """A comparison with minibatches, whose trials record their samples and whether the accuracy has lasted."""
    X = dq.stream(0, "rows").standard_normal((12, 3))
    problem = dq.problems.DecentralisedLogistic.from_data(X, 2.0 * (X[:, 0] > 0) - 1, nodes=2, strength=0.1)
    methods = {f"batch {batch}": ("SGD", None, {"stepsize": 0.2, "batch": batch}) for batch in (2, 5)}
    compared = dq.compare(methods, problem, 20, unit="steps", accuracy=0.4, trials=3, progress=False)
    compared.arrivals().to_csv(folder / "arrivals.csv")
    compared.save(folder / "results.csv")


def write_warnings(folder: Path) -> None:
    """A run and a comparison that diverge, and store their warning."""
    problem = dq.problems.random_spectrum(5.0, dq.stream(0, "problem"), n=4)
    too_large = {"stepsize": 5 / problem.L}
    with pytest.warns(UserWarning, match="diverge"):
        run = dq.run("gd", problem, steps=20, **too_large)
    run.save(folder / "Run")
    write_expected(folder, repr(run).partition("; ")[2].removesuffix(")"))
    methods = {"too large": ("gd", None, too_large), "gd": "gd"}
    with pytest.warns(UserWarning, match="diverge"):
        save_comparison(dq.compare(methods, problem, 20, unit="steps", trials=2, progress=False), folder)


def sweep_script(store: Path, scale: float, **options: str) -> dq.lab.Sweep:
    """Sweep a trial that reads two variables of its script."""
    script = {"__name__": "__main__", "SCALE": scale, "OFFSET": 1.0}
    exec("def trial(stream, x):\n    return {'y': SCALE * x + OFFSET}", script)
    return dq.lab.sweep(script["trial"], {"x": [1, 2]}, trials=1, seed=0, store=store, progress=False, **options)


def write_variables(folder: Path) -> None:
    """A store whose manifest has a digest of each variable."""
    sweep_script(folder / "trials", scale=2.0)


def read_trial(stream: dq.lab.TrialStream, name: str) -> dict[str, float]:
    Path("next.txt").write_text(Path(name).read_text())
    Path("next.txt").replace("checkpoint.txt")  # like a write by compiled code, which Python does not report
    return {"y": float(Path("checkpoint.txt").read_text())}


def sweep_files(folder: Path, **options: str) -> dq.lab.Sweep:
    """Sweep a trial that reads a data file, and passes its value through a checkpoint."""
    with contextlib.chdir(folder):
        grid = {"name": ["a.txt", "b.txt"]}
        options |= {"store": "trials", "backend": "sequential"}
        return dq.lab.sweep(read_trial, grid, trials=1, seed=0, progress=False, **options)


def measure_trial(stream: dq.lab.TrialStream, name: str) -> dict[str, float]:
    if name == "b.txt":
        Path("log.txt").write_text(name)
    return {"y": Path(name).stat().st_size}  # like a read by compiled code, which Python does not report


def sweep_named(folder: Path, **options: str) -> dq.lab.Sweep:
    """Sweep a trial that names data files, and an output that only its second cell writes."""
    with contextlib.chdir(folder):
        options |= {"store": "named", "backend": "sequential"}
        return dq.lab.sweep(measure_trial, {"name": ["a.txt", "b.txt"]}, trials=1, seed=0, progress=False, **options)


def write_records(folder: Path) -> None:
    """A store whose second record of data files holds only what the first one lacks, and one of named files."""
    (folder / "a.txt").write_text("3")
    (folder / "b.txt").write_text("5")
    sweep_files(folder)
    (folder / "checkpoint.txt").unlink()
    (folder / "log.txt").touch()
    sweep_named(folder)


def clip_trial(stream: dq.lab.TrialStream, D: float) -> dict[str, float]:
    problem = dq.problems.random_spectrum(5.0, stream("problem"), n=4)
    run = dq.run("dq_gd", problem, dq.quantizers.UniformScalar(16, dim=4), D=D, steps=40)
    return {"distance": run.distance[-1]}


def sweep_bounds(store: Path, **options: str) -> dq.lab.Sweep:
    """Sweep two bounds on the initial distance, of which the first is too small."""
    with pytest.warns(UserWarning, match="(?s)clipped.*1 of 2 cells"):
        return dq.lab.sweep(clip_trial, {"D": [0.05, 10.0]}, trials=1, seed=0, store=store, progress=False, **options)


def write_findings(folder: Path) -> None:
    """A store and saved sweeps, with the warning of one cell."""
    swept = sweep_bounds(folder / "trials")
    for suffix in ("csv", "npz", "json"):
        swept.save(folder / f"results.{suffix}")
    write_expected(folder, swept.meta["findings"])


def save_comparison(compared: dq.comparison.Comparison, folder: Path) -> None:
    compared.table().to_csv(folder / "table.csv")
    for suffix in ("csv", "npz", "json"):
        compared.save(folder / f"results.{suffix}")


def write_distortion(folder: Path) -> None:
    """The export of `dq.distortion`."""
    dq.distortion(["ScaledSign", "Float16"], "gaussian", dim=16, trials=4).export(folder)
    (folder / "figure.svg").unlink(missing_ok=True)


def write_compressed(folder: Path) -> None:
    """The bytes of `dq.compress`."""
    update = {"weight": dq.stream(0, "update").standard_normal((8, 16), np.float32), "count": np.arange(3)}
    factor = dq.stream(0, "factor").standard_normal((24, 2), np.float32)
    update["low rank"] = factor @ factor.T
    data = dq.compress(update, bits=4, lossy=["weight", "low rank"])
    (folder / "update.dqz").write_bytes(data)
    write_expected(folder, {name: describe(array) for name, array in dq.decompress(data).items()})


def write_nonnegative(folder: Path) -> None:
    """The bytes of `dq.compress` in format 5, for an array that must arrive within its range."""
    data = dq.compress(dq.stream(0, "activations").random((100, 100), np.float32), bits=1)
    (folder / "update.dqz").write_bytes(data)
    np.savez_compressed(folder / "expected.npz", array=dq.decompress(data))


def write_offsets(folder: Path) -> None:
    """The bytes of `dq.compress` in format 6, for arrays with offsets, a fill value and a row of zeros."""
    rng = dq.stream(0, "offsets")
    arrays = {"kelvin": rng.normal(288, 5, (30, 40)), "scales": rng.normal(-1, 0.02, 2000).astype(np.float32)}
    arrays["kelvin"][3] = 0
    arrays["scales"][7] = -9999
    data = dq.compress(arrays, bits=4, normalise=True)
    (folder / "update.dqz").write_bytes(data)
    np.savez_compressed(folder / "expected.npz", **dq.decompress(data))


def write_update(folder: Path) -> None:
    """A model, and an update of format 8: a digest, a lifted difference, replaced and unchanged arrays, and extras."""
    weight, change = dq.stream(0, "model").standard_normal((2, 16, 16), np.float32)
    before = {"weight": weight, "bias": weight[0], "frozen": weight[1], "variance": np.ones(3), "steps": np.array(0)}
    after = {"weight": weight + change, "bias": change[0] / 100, "variance": np.arange(3) / 7, "steps": np.array(5)}
    before["small"] = weight.T
    after["small"] = weight.T + change.T / 300
    before["factors"] = 1e3 + weight[:4]
    after["factors"] = 1e3 + weight[:4] + 50 * change[:4]
    data = dq.compress_update(before, before | after, bits=8, lossy=["weight", "bias"])
    assert data[3] == 8
    np.savez(folder / "before.npz", **before)
    (folder / "update.dqz").write_bytes(data)
    write_expected(folder, {name: describe(array) for name, array in dq.apply_update(before, data).items()})
    np.savez(folder / "stale.npz", **dq.apply_update(dq.apply_update(before, data), data, stale=True))

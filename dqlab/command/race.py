"""`dqlab run` and `dqlab plot`: a comparison from a file, its results in a folder, and their picture."""

from __future__ import annotations

import logging
import shutil
import sys
import textwrap
import warnings
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, nullcontext
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import click

from .._support._console import describe_error
from .._support._files import strip_extension
from .interrupts import exit_on_interrupt

if TYPE_CHECKING:
    import pandas as pd
    from matplotlib.figure import Figure

    from ..comparison import Comparison
    from ..comparison.experiment_files import ExperimentFile

STARTER = """\b
Example of a file:
  budget = 100_000             # bits that every method may send
  trials = 10
  [problem]
  kind = "random_spectrum"     # or: data = "diabetes", file = "own.csv"
  kappa = 100
  n = 50
  [methods."4 bits"]
  method = "dq_gd"
  quantizer = { kind = "UniformScalar", levels = 16 }
  [methods.gd]

`dqlab example` writes a complete file to start from.

Above the first [table] can also stand unit = "bits per worker", "rounds", "steps", "gradients", "epochs", "seconds" or
"total bits per worker", which adds the downlink times downlink_weight; metric = "distance", "gap", "loss" or
"gradient_norm"; accuracy = 0.01; seed = 1; stepsizes = [0.01, 0.1], which every method tries before it runs with its
best; extend = true, which widens a grid whose best value is at an edge; and tune_by_arrival = true, which tunes and
ranks by the cost of reaching the accuracy. That must last for a quarter more steps, or with stay = 2 for as many again.
A method that needs a step size and has none is tuned in any case, and then so are the others that leave theirs out.

A method with stepsize = "theory" uses the step size of its theorem; multiplier = [1, 4, 16] tunes multiples of it.
tune = { momentum = [0.5, 0.9] } tunes any other option. [options] holds those of all methods, such as batch = 32,
exact_bits = 32 for uncompressed numbers, or record = 10 for every tenth step.

[links] with lines such as slow = { up = 1e6, compute = 0.01 } ranks methods by their time to the accuracy on every
link. `dqlab example --race FOLDER` writes such files.

With file = ..., [problem] also takes the options of dqlab.data.read, such as target = "price", or index_base = 1 and
n_features = 123 for a LIBSVM file. missing = "fill" keeps every row that has a target, as the workbench does. workers = 20 splits all rows over 20 workers; deal = "shuffled", "label" or
"dirichlet" says how. Logistic and LeastSquares also take workers = "hospital", a column of sites, and ridge and l1.

\b
With data or file, [problem] prepares the rows in this order:
  drop = ["id"]       leave out columns
  positive = 3        one class against the rest
  binarise = true     split the target at its median
  rows = 3000         at most this many random rows
  holdout = 0.25      test rows; all scales come from the others
  normalise = true    columns of largest magnitude 1
  standardise = true  columns of mean 0 and variance 1; not for LIBSVM
  scale_rows = true   rows of mean square length 1
  intercept = true    a constant column of 0.3, or of a given number
  sparse = true       CSR storage

metric = ["loss", "test_accuracy", "zeros"] reports several metrics; the first tunes and ranks. test_accuracy needs
holdout; zeros is the fraction of weights that are exactly 0. mixed_penalties = true allows entries with different
l1 penalties, and ranks none of them.

\b
  dqlab run experiment.toml --out results
  dqlab run experiment.toml --out results --resume

`dqlab list` has the names that can stand in a file.

Exit codes: 0, all trials ended; 1, some failed or were lost; 2, the file or the command is not clear; 130, stopped."""
FAILED = 1
PIPE_WIDTH = 104  # an answer's table fits in one block


class Refused(click.ClickException):
    """An error that is shown as one line, without a traceback."""

    exit_code = 2


@click.command(epilog=STARTER)
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--out", type=click.Path(file_okay=False, path_type=Path), help="Folder of the results; FILE-results unless given."
)
@click.option(
    "--resume",
    is_flag=True,
    help="Reuse the trials in that folder: only what is missing, or affected by an edit, runs.",
)
@click.option("--cluster", metavar="ADDRESS", help="Run on a Dask cluster, such as tcp://10.0.0.5:8786.")
@click.option(
    "--jobs", type=click.IntRange(min=1), help="How many trials at a time; as many as there are cores unless given."
)
@click.option(
    "--changed",
    type=click.Choice(["rerun", "keep", "refuse"]),
    default="rerun",
    show_default=True,
    help="With --resume: what to do with trials of other code, as after an upgrade. keep never uses those of other "
    "parameters or data.",
)
def run(file: Path, out: Path | None, resume: bool, cluster: str | None, jobs: int | None, changed: str) -> None:
    """Compare methods as the experiment in FILE says."""
    out = Path(f"{strip_extension(file)}-results") if out is None else out
    if (out / "trials").exists() and not resume:
        raise Refused(f"{out} has results. Go on with them by --resume, or name another folder with --out")
    with exit_on_interrupt(f"What has ended is in {out}; the same command with --resume goes on."):
        _run_file(file, out, cluster, jobs, changed)


def _run_file(file: Path, out: Path, cluster: str | None, jobs: int | None, changed: str) -> None:
    from ..comparison import experiment_files
    from ..lab.loaded_code import OtherSources
    from ..lab.lost import LostTrials

    notes: set[str] = set()
    with plain_warnings(notes):
        try:
            opened = experiment_files.open_file(file)
            experiment, built, question, _ = opened
            inputs = _check_folder(opened, out)
            if question and cluster is None:
                _announce_duration(opened, jobs)
            with connected(cluster) as backend, _defer_warnings(notes) if question else nullcontext():
                compared = experiment.run(built, store=out / "trials", backend=backend, jobs=jobs, changed=changed)
        except LostTrials as error:
            click.echo(f"Error: {describe_error(error)}", err=True)
            sys.exit(FAILED)
        except MemoryError as error:
            detail = f" ({error})" if str(error) else ""
            raise Refused(f"not enough memory{detail}. Check the sizes in {file}") from error
        except (OSError, ValueError, TypeError, ImportError, OtherSources) as error:
            raise Refused(describe_error(error)) from error
    failures = compared.sweep.failures
    if not compared.sweep.frame.empty:
        answer = _prepare_answer(question, compared, notes) if question else _Answer()
        try:
            with plain_warnings(notes):
                _export(compared, question, answer, out, inputs)
        except OSError as error:
            advice = "The trials are saved: the same command with --resume writes the results."
            raise Refused(f"{describe_error(error)}. {advice}") from error
        _print_results(compared, answer, out)
    for failure in failures[:3]:
        reason = failure.traceback.strip().splitlines()[-1]
        click.echo(f"{failure.params['method']}, trial {failure.trial}: {reason}", err=True)
    if failures:
        total = len(compared.entries) * compared.trials
        click.echo(f"{len(failures)} of {total} runs failed; --resume tries them again.", err=True)
        sys.exit(FAILED)


class _Answer(NamedTuple):
    """The answer to a file's question, or the reason why there is none; only an answer has a figure and tables."""

    text: str = ""
    figure: Figure | None = None
    tables: Mapping[str, pd.DataFrame] | None = None


def _check_folder(opened: ExperimentFile, out: Path) -> list[Path]:
    """Refuse a folder that cannot take the results before any trial runs; returns the experiment's input files."""
    from ..comparison._export import export, folders, result_files

    inputs = [*opened.sources, *export.list_inputs(opened.experiment.problem)]
    names = [*result_files.ALWAYS, "answer.csv" if opened.question else "arrivals.csv", "compare.py"]
    if not folders.is_input(out / "experiment.toml", inputs):
        names.append("experiment.toml")
    if "links" in opened.experiment.settings:
        names.append("standings.csv")
    folders.check_export(out, names, inputs)
    return inputs


def _export(compared: Comparison, question: str, answer: _Answer, out: Path, inputs: list[Path]) -> None:
    from ..comparison._export import export, folders, result_files

    with folders.stage_export(out, result_files.OPTIONAL, inputs) as staging:
        compared._write_files(out, staging, answer.figure or compared.figure(), answer.tables)
        file = staging / "experiment.toml"
        if folders.is_input(out / file.name, inputs):  # it repeats the comparison as it is
            file.unlink(missing_ok=True)
        elif question and file.exists():  # without its question it would rank by the budget's unit
            file.write_bytes(export.write_toml({"question": question}).encode() + file.read_bytes())


def _announce_duration(opened: ExperimentFile, jobs: int | None) -> None:
    from ..workbench._questions.duration import describe_duration

    if estimate := describe_duration(opened.question, opened.experiment, opened.built.rows, jobs):
        click.echo(estimate, err=True)


def _print_note(note: object, printed: set[str]) -> None:
    if str(note) not in printed:
        printed.add(str(note))
        click.echo(f"Note: {note}", err=True)


@contextmanager
def _defer_warnings(notes: set[str]) -> Iterator[None]:
    """Leave out the warnings that an answer words itself, as the page does."""
    from ..lab import SweepWarning
    from ..lab.warning_routes import route_warnings

    def route(warning: Warning, is_in_result: bool) -> None:
        if not is_in_result and not isinstance(warning, SweepWarning):
            _print_note(warning, notes)

    with route_warnings(route):
        yield


def _prepare_answer(question: str, compared: Comparison, notes: set[str]) -> _Answer:
    from ..workbench._questions import answers, drawing, files

    for warning in answers.list_warnings(question, compared):
        _print_note(warning, notes)
    if obstacle := answers.find_obstacle(question, compared):
        return _Answer(obstacle)
    answer = answers.summarise(question, compared)
    width = shutil.get_terminal_size().columns if sys.stdout.isatty() else PIPE_WIDTH
    text = files.format_answer(answer, width)
    if not answer.curves:
        return _Answer(text)
    return _Answer(text, drawing.draw_answer(answer), files.tabulate_answer(compared, answer))


def _print_results(compared: Comparison, answer: _Answer, out: Path) -> None:
    """Print the answer, the table with its legend, and the files. An answer replaces the table."""
    from ..comparison._export import folders
    from ..comparison._race import model_metrics
    from ..comparison._scores import metrics, other_metrics
    from ..comparison._table import terminal

    is_terminal = sys.stdout.isatty()
    width = shutil.get_terminal_size().columns
    if answer.text:
        click.echo(answer.text)
    if answer.tables is None:
        click.echo(nl=bool(answer.text))
        click.echo(terminal.fit_table(compared, width if is_terminal else terminal.WIDTH))
        title = (metrics.TITLES | model_metrics.TITLES)[str(compared.metric)]
        title = title.replace("\N{MINUS SIGN}", "-")  # code page 1252 has no minus sign
        click.echo(f"\nMetric: {title}")
        click.echo(terminal.write_legend(compared, width), err=not is_terminal)
    others = other_metrics.list_others(compared.sweep.frame)
    files = ["answer.csv", "standings.csv", "table.csv", "arrivals.csv", "curves.csv"]
    files += [f"curves-{number}.csv" for number, _ in enumerate(others, 2)]
    files += ["results.csv", "figure.svg", "figure.pdf", "experiment.toml", "compare.py"]
    exported = folders.list_exported(out)
    line = f"{out}: {', '.join(name for name in files if name in exported)}"
    if is_terminal:
        line = "\n" + textwrap.fill(line, width, break_long_words=False, break_on_hyphens=False)
    click.echo(line)


@contextmanager
def connected(address: str | None) -> Iterator[str | None]:
    """The backend of `dqlab.lab.sweep` for a Dask cluster, connected while it is needed; None without an address."""
    if address is None:
        yield None
        return
    try:
        from distributed import Client
    except ImportError:
        raise Refused('--cluster needs Dask: pip install "dask[distributed]"') from None
    for name in list(logging.root.manager.loggerDict):  # errors are shown as one line, not as distributed's tracebacks
        if name.startswith(("distributed", "tornado")):
            logging.getLogger(name).setLevel(logging.CRITICAL)
    try:
        client = Client(address, timeout=10)
    except (OSError, ValueError) as error:  # a TimeoutError is an OSError
        raise Refused(f"--cluster: no scheduler answers at {address}: {error}") from None
    with client:
        yield "dask"


@contextmanager
def plain_warnings(printed: set[str] | None = None) -> Iterator[None]:
    """Show every warning once, in one line, unless it is `printed` already; failed trials are reported at the end."""
    from ..lab import SweepWarning

    seen = set() if printed is None else printed

    def tell(message: Warning | str, *_: Any, **__: Any) -> None:
        _print_note(message, seen)

    with warnings.catch_warnings():
        warnings.simplefilter("default", UserWarning)
        warnings.simplefilter("ignore", SweepWarning)
        warnings.showwarning = tell
        yield


@click.command(epilog="\b\nExamples:\n  dqlab plot results\n  dqlab plot results --out figure.pdf")
@click.argument("results", type=click.Path(exists=True, path_type=Path))
@click.option(
    "--out",
    type=click.Path(dir_okay=False, path_type=Path),
    help="A .svg, .pdf or .png file; RESULTS/figure.svg unless given.",
)
def plot(results: Path, out: Path | None) -> None:
    """Draw the RESULTS of a run, also while it goes on."""
    from ..comparison import Comparison
    from ..comparison._export.folders import stage_export
    from ..comparison._export.result_files import write_figure

    if (results / "standings.csv").is_file():
        raise Refused(f"{results} compares times on links; `dqlab run` has drawn them in {results / 'figure.svg'}")
    places = (results / "trials" / "manifest.json", results / "manifest.json", results / "results.csv")
    found = next((place for place in places if place.is_file()), results)
    if found.is_dir():
        raise Refused(f"{results} has no results of `dqlab run`")
    inside = found.parent if found.name == "manifest.json" else found
    folder = results if results.is_dir() else results.parent
    out = folder / "figure.svg" if out is None else out
    # These two belong to the export, which must still recognise them when the run ends or is resumed.
    is_exported = out.resolve() in [(folder / name).resolve() for name in ("figure.svg", "figure.pdf")]
    try:
        figure = Comparison.read(inside).figure()
        with stage_export(folder) if is_exported else nullcontext(out.parent) as staging:
            write_figure(figure, staging / out.name)
    except (OSError, ValueError) as error:
        raise Refused(describe_error(error).removeprefix("path: ")) from error
    click.echo(out)

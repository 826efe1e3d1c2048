"""Run a question, and reduce its comparison to the plain values that a page shows and the book stores."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from ...comparison import Comparison
from ...comparison._scores import other_metrics
from ...comparison.entries.edges import LARGEST
from ...comparison.experiment_files import Experiment
from ...figures.confidence_bands import curves
from ...theory import lin
from .._table import Table
from .._warnings import collect_warnings, describe_failures, describe_findings
from .accuracy import load_rows
from .catalogue import QUESTIONS, Value
from .experiments import RIDGE
from .totals import count_workers, trace_descents
from .tradeoffs import is_curve
from .verdicts import Columns, measure_rates

if TYPE_CHECKING:
    from scipy.sparse import csr_matrix

POINTS = 50  # of a curve
OWN_NORM = {"DQ-GD, book's ranges": lin.gd_contraction_factor, "DQ triple momentum": lin.tmm_contraction_factor}


class Answer(NamedTuple):
    """The result of one question: at one setting of its controls, or as a curve over one of them."""

    question: str
    sentence: str
    columns: Columns
    rows: list[str]
    warnings: list[str]
    metric: str
    unit: str
    trials: int
    curves: Mapping[str, list[list[float]]] = {}  # by method or line: x, the mean of y, and its band
    means: Mapping[str, dict[str, float]] = {}  # further columns of the comparison's table
    rate: float | None = None  # the theorem's factor per step
    band: list[float] | None = None  # of a curve over a control: the values that are shaded
    values: Mapping[str, Value] = {}  # of the controls
    table: str = ""
    marks: list[list[float]] | None = None  # of such a curve, and only there: x and y of every line's answer
    reference: str = ""  # of such a curve: the line that is drawn as a level
    target: float | None = None  # of a run with several workers, whose curves are against the bits per weight


def compute_answer(name: str, table: Table, values: Mapping[str, Value]) -> tuple[Comparison, Answer]:
    """The answer at these values; it is the curve if they lack the varied control."""
    return answer_experiment(name, QUESTIONS[name].design(table, values), table, values)


def answer_experiment(
    name: str, experiment: Experiment, table: Table, values: Mapping[str, Value]
) -> tuple[Comparison, Answer]:
    with collect_warnings() as warnings:
        compared = experiment.run(progress=False)
    if compared.sweep.frame.empty:
        raise ValueError(describe_failures(compared))
    answer = summarise(name, compared)
    return compared, answer._replace(values=dict(values), table=name_table(table), warnings=warnings + answer.warnings)


def find_obstacle(name: str, compared: Comparison) -> str:
    """Why the comparison of a file, which the user may have edited, does not answer its question; "" if it does."""
    if name not in QUESTIONS:
        return f"No answer: question should be one of {', '.join(QUESTIONS)}, not {name!r}."
    first, *others = QUESTIONS[name].metrics
    has_metrics = compared.metric == first and set(others) <= set(other_metrics.list_others(compared.sweep.frame))
    has_unit = compared.unit == "steps" or QUESTIONS[name].curve is None
    if compared.links or not has_metrics or not has_unit or not {"data", "file"} & set(compared.problem):
        return f"No answer to the question {name!r}: the file has another unit, other metrics, links, or no table."
    if name == "bits" and not 0 < compared.accuracy < 1:
        return "No answer: accuracy should lie between 0 and 1, such as 1e-6."
    return ""


def is_varied(name: str, entries: Iterable[str]) -> bool:
    return name in QUESTIONS and QUESTIONS[name].curve is not None and is_curve(entries)


def summarise(name: str, compared: Comparison) -> Answer:
    question = QUESTIONS[name].select({"workers": count_workers(compared)})
    blank = Answer(
        name, "", {}, [], list_warnings(name, compared), str(compared.metric), compared.unit, compared.trials
    )
    if question.curve and is_varied(name, compared.entries):
        verdict, lines, band, marks, reference = question.curve.trace(compared)
        points = {
            line: [round_values(part) for part in zip(*((one.x, one.y, one.low, one.high) for one in own), strict=True)]
            for line, own in lines.items()
        }
        return blank._replace(
            **verdict._asdict(),
            curves=points,
            band=None if band is None else round_values(band),
            marks=[round_values([point.x, point.y]) for point in marks],
            reference=reference,
        )
    if name == "bits" and count_workers(compared) > 1:
        drawn = trace_descents(compared, POINTS)
        blank = blank._replace(target=compared.accuracy)
    else:
        drawn = curves(compared.sweep.frame, POINTS, absolute=compared.metric != "distance")
    means = compared.table().filter(["up_per_worker", "down_per_worker", "test_accuracy", "zeros"])
    return blank._replace(
        **question.judge(compared)._asdict(),
        curves={method: [round_values(part) for part in curve] for method, curve in drawn.items()},
        means=means.round(4).to_dict(),
        rate=compute_rate(compared) if name == "bits" else None,
    )


def list_warnings(name: str, compared: Comparison) -> list[str]:
    """What the comparison has found. A curve goes down to rates that diverge on purpose."""
    warnings = describe_findings(compared, without=("diverged",) if is_varied(name, compared.entries) else ())
    # For a lone worker in `bits`, no method may take a longer step than the exact one, which is not tuned.
    is_capped = name == "bits" and count_workers(compared) == 1
    edges = [entry for entry, edge in compared.edges.items() if not (is_capped and edge.startswith(LARGEST))]
    if compared.trials == 1:
        warnings.append("This is a single trial, so chance may have decided the answer.")
    if edges:
        warnings.append(f"A tuned value is at the edge of its grid, so a better one may exist: {'; '.join(edges)}.")
    if failures := describe_failures(compared):
        warnings.append(f"Trials failed. {failures}")
    return warnings


def round_values(values: Iterable[float]) -> list[float]:
    return [float(f"{value:.3g}") for value in values]


def compute_kappa(X: csr_matrix, ridge: float) -> float:
    """L / mu of the logistic loss, whose second derivative is at most 1/4."""
    from scipy.sparse.linalg import svds

    start = np.linspace(1, 2, min(X.shape))
    (largest,) = svds(X, k=1, v0=start, return_singular_vectors=False)
    return float(1 + largest**2 / (4 * X.shape[0] * ridge))


def compute_rate(compared: Comparison) -> float | None:
    """The worst-case factor per step of the method with the book's ranges, if it has run."""
    rates = measure_rates(compared).groupby(compared.sweep.frame["method"]).mean()
    name = next(filter(rates.__contains__, OWN_NORM), None)
    if name is None or not compared.problem.get("ridge"):
        return None
    sigma = OWN_NORM[name](compute_kappa(load_rows(compared).train.X, compared.problem["ridge"]))
    return round(float(max(sigma, 2 ** -rates[name])), 6)


def name_table(table: Table) -> str:
    parts = [table.name]
    if "target" in table.keys:
        parts.append(f"column {table.keys['target']}")
    if table.positive is not None:
        parts.append(f"class {table.positive}")
    return ", ".join([*parts, f"split {table.split}"])


def describe_size(question: str, table: Table, values: Mapping[str, Value]) -> str:
    rows, dim = table.X.shape
    size = (
        f"Logistic regression on {table.name}: {rows:,} training rows, {table.test_rows:,} test rows, "
        f"{dim - 1:,} feature{'s' * (dim > 2)} and an intercept."
    )
    if not QUESTIONS[question].has_ridge:
        return size
    ridge = float(values.get("ridge", RIDGE))
    kappa = compute_kappa(table.X, ridge)
    return f"{size} With a ridge of {ridge:g}, the condition number is κ = {kappa:.3g}; a larger κ needs more steps."

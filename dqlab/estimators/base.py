"""What `Classifier` and `Regressor` share: the parameters, the fit, and the form of a pickle."""

from __future__ import annotations

import copy
import io
import math
import numbers
import warnings
from collections.abc import Mapping
from typing import Any, NamedTuple, Self

import numpy as np
import scipy.sparse as sp
from numpy.typing import ArrayLike
from sklearn.base import BaseEstimator
from sklearn.exceptions import ConvergenceWarning
from sklearn.metrics import r2_score
from sklearn.utils import Tags, check_random_state
from sklearn.utils.validation import check_is_fitted, validate_data

from .._support import _checks
from .._support._guesses.calls import explain_errors
from ..algorithms._engine.entry_point import run
from ..algorithms._engine.recorded import Recorded
from ..problems._solver.losses import Matrix
from ..problems.columns import name_columns
from ..problems.regularised import WithL1, check_l1
from ..problems.splits import assign_rows, group_rows
from ..protocols import Problem
from ..protocols.findings import Finding
from ..streams import stream
from .linear import Linear
from .scaling import Scaling, agree_on_scaling

ARRAYS: dict[str, Any] = {"accept_sparse": "csr", "dtype": np.float64}
RECORDS = 400  # steps at which the loss is recorded, evenly spaced in the logarithm
REMEDY = " Raise max_iter. If the noise of its messages holds the method back, give more bits, or a smaller stepsize."


class Estimator(BaseEstimator):
    coef_: np.ndarray
    intercept_: Any
    _scaling: tuple[Any, ...]

    @explain_errors
    def __init__(
        self, method: Any = "one-bit ADMM", *, bits: float | None = None, workers: int = 4, deal: str | None = None,
        concentration: float | None = None, ridge: float | None = None, l1: ArrayLike = 0.0, fit_intercept: bool = True,
        tol: float = 1e-4, max_iter: int = 10_000, stepsize: float | None = None,
        options: Mapping[str, Any] | None = None, random_state: int | np.random.RandomState | None = 0,
    ) -> None:  # fmt: skip
        self.method = method
        self.bits = bits
        self.workers = workers
        self.deal = deal
        self.concentration = concentration
        self.ridge = ridge
        self.l1 = l1
        self.fit_intercept = fit_intercept
        self.tol = tol
        self.max_iter = max_iter
        self.stepsize = stepsize
        self.options = options
        self.random_state = random_state

    def __sklearn_tags__(self) -> Tags:
        tags = super().__sklearn_tags__()
        tags.input_tags.sparse = True
        return tags

    def _fit(self, family: str, X: Matrix, y: np.ndarray, targets: np.ndarray, sites: ArrayLike | None) -> Self:
        """`y` has the labels by which `deal` may split the rows, and `targets` has shape (outputs, rows)."""
        if not isinstance(self.fit_intercept, (bool, np.bool_)):
            raise TypeError(f"fit_intercept: expected True or False, got {self.fit_intercept!r}")
        seed = self.random_state
        if not isinstance(seed, numbers.Integral):
            seed = check_random_state(seed).randint(2**31 - 1)
        if sp.issparse(X):
            X = sp.csr_array(X, copy=True)
            X.sum_duplicates()
        shards = self._split_rows(y, sites, int(seed))
        tables = [X[rows] for rows in shards]
        parts = [targets[:, rows] for rows in shards]
        scaling, bits = agree_on_scaling(tables, parts if family == "squares" else None, bool(self.fit_intercept))
        problem = self._build_problem(family, tables, parts, scaling)
        finished = self._run_method(problem, int(seed))
        self._scaling = tuple(scaling)  # a pickle then names no class of ours but the estimator
        self.setup_bits_ = bits
        self.problem_ = problem
        self.run_ = finished
        self.n_iter_ = int(finished.steps)
        self._set_weights(finished.model)
        return self

    def _split_rows(self, y: np.ndarray, sites: ArrayLike | None, seed: int) -> list[np.ndarray]:
        split = {"deal": self.deal, "concentration": self.concentration}
        is_dealt = any(option is not None for option in split.values())
        if sites is None:
            if np.ndim(self.workers):
                raise TypeError("workers: expected their number; give a label per row to fit(X, y, sites=...)")
            order, starts = assign_rows(y, self.workers, **split, rng=stream(seed, "deal") if is_dealt else None)
        elif is_dealt:
            raise TypeError("deal: the labels in sites split the rows already; leave out deal and concentration")
        else:
            order, starts = group_rows(sites, y.size, "sites")
        return np.split(order, starts[1:-1])

    def _build_problem(self, family: str, tables: list[Matrix], parts: list[np.ndarray], scaling: Scaling) -> Problem:
        rows = sum(X.shape[0] for X in tables)
        ridge = 1 / rows if self.ridge is None else _checks.positive(self.ridge, "ridge", zero=True)
        names = list(getattr(self, "feature_names_in_", ()))
        l1 = check_l1(self.l1, scaling.scales.size, names) / scaling.unit
        kept = np.flatnonzero(scaling.scales)
        if not kept.size + scaling.intercept:
            raise ValueError("X: has only zeros, so without an intercept there is nothing to fit")

        def spread(penalties: np.ndarray) -> np.ndarray:
            return np.tile(np.append(penalties[kept], np.zeros(int(scaling.intercept))), len(parts[0]))

        sites = [(scaling.standardise(X), (y - scaling.level) / scaling.unit) for X, y in zip(tables, parts)]
        smooth = Linear(family, tuple(sites), spread(np.full(l1.size, ridge)))
        if names:
            name_columns(smooth, [*(names[j] for j in kept), *["intercept"] * scaling.intercept])
        return WithL1(smooth, spread(l1), np.empty(0)) if l1[kept].any() else smooth

    def _run_method(self, problem: Problem, seed: int) -> Any:
        steps = _checks.integer(self.max_iter, "max_iter", 1)
        recorded = np.unique(np.geomspace(1, steps, RECORDS).round().astype(int)).tolist()
        given = {"bits": self.bits, "stepsize": self.stepsize}
        options: dict[str, Any] = {name: one for name, one in given.items() if one is not None}
        options = {"record": ("loss", recorded), **options, **(self.options or {})}
        findings: list[Finding] = []
        token = _checks.finding_handler.set(findings.append)  # they become the cause in scikit-learn's warning
        try:
            finished = run(self.method, problem, steps=steps, tol=self.tol, seed=seed, **options)
        finally:
            _checks.finding_handler.reset(token)
        causes = "".join(f" {finding.text}." for finding in findings)
        name = self.method if isinstance(self.method, str) else finished.name
        if not np.isfinite(finished.model).all():
            raise ValueError(f"method: {name} has diverged, so there is no model.{causes}")
        if not finished.converged:
            warnings.warn(
                f"{name} ended after {finished.steps:,} steps, before the gradient had fallen to "
                f"tol={self.tol:g} of its first length.{causes or REMEDY}",
                ConvergenceWarning,
                skip_file_prefixes=(_checks.HERE,),
            )
        return finished

    def _set_weights(self, x: np.ndarray) -> None:
        self.coef_, self.intercept_ = Scaling(*self._scaling).restore(x)

    def _compute_scores(self, X: ArrayLike) -> np.ndarray:
        check_is_fitted(self)
        return validate_data(self, X, reset=False, **ARRAYS) @ self.coef_.T + self.intercept_

    def with_weights(self, x: ArrayLike) -> Self:
        """A copy that predicts with these weights of `problem_`, such as the ``model`` of another run.

        It keeps `run_` and `n_iter_`, which describe the first fit.
        """
        check_is_fitted(self)
        other = copy.copy(self)
        other._set_weights(_checks.vector(x, "x", self.run_.model.size).astype(np.float64))
        return other

    def as_metric(self, X: ArrayLike, y: ArrayLike) -> Score:
        """`score` on these rows as a function of the weights of `problem_`, for `dqlab.compare` and `dqlab.run`.

        A comparison never tunes by it. To tune on validation rows, give it ``lambda x: metric(x)`` as its first metric.
        """
        self.score(X, y)  # it refuses what the metric could not use
        X = validate_data(self, X, reset=False, copy=True, **ARRAYS)
        return Score(X, np.array(y).ravel(), getattr(self, "classes_", None), Scaling(*self._scaling))

    def __copy__(self) -> Self:
        other = type(self).__new__(type(self))
        other.__dict__.update(vars(self))
        return other

    def __getstate__(self) -> dict[str, Any]:
        state = dict(super().__getstate__())
        state.pop("problem_", None)
        if "run_" in state:
            state["run_"] = self.run_._write_file()
        return state

    def __setstate__(self, state: dict[str, Any]) -> None:
        if "run_" in state:
            state = state | {"run_": Recorded.open(io.BytesIO(state["run_"]))}
        super().__setstate__(state)

    def __getattr__(self, name: str) -> Any:
        if name == "problem_" and "run_" in vars(self):
            raise AttributeError(
                "problem_: a pickle or a deep copy leaves the problem out, since it holds the training rows; fit again"
            )
        return object.__getattribute__(self, name)


class Score(NamedTuple):
    """The accuracy of standardised weights, or without classes R^2. It is plain data, so that a store can key on it."""

    X: Matrix
    y: np.ndarray
    classes: np.ndarray | None
    scaling: Scaling

    @property
    def is_held_out(self) -> bool:
        """So `dqlab.compare` ranks by it, but does not tune by it."""
        return True

    @property
    def metric_name(self) -> str:
        return "R2" if self.classes is None else "accuracy"

    def __call__(self, x: np.ndarray) -> float:
        coefficients, intercepts = self.scaling.restore(x)
        scores = self.X @ coefficients.T + intercepts
        if not np.isfinite(scores).all():
            return math.nan
        if self.classes is None:
            return float(r2_score(self.y, scores[:, 0]))
        return float(np.mean(choose_classes(scores, self.classes) == self.y))


def choose_classes(scores: np.ndarray, classes: np.ndarray) -> np.ndarray:
    return classes[(scores[:, 0] > 0).astype(int) if scores.shape[1] == 1 else scores.argmax(axis=1)]

"""scikit-learn estimators that fit a linear model by any method of `dqlab.run`, and keep the run with its bits.

A fit has three stages. The workers agree on the columns' means and scales (`scaling`). The method minimises the loss of
the standardised rows (`linear`), and never sees a central solution. Then the weights return to the table's units.

Pickles name the two classes by this module, so they stay here.
"""

from __future__ import annotations

from typing import Self

import numpy as np
from numpy.typing import ArrayLike
from scipy.special import log_softmax
from sklearn.base import ClassifierMixin, RegressorMixin
from sklearn.utils.multiclass import check_classification_targets
from sklearn.utils.validation import validate_data

from .._support._guesses.calls import explain_errors
from .base import ARRAYS, Estimator, choose_classes

__all__ = ["Classifier", "Regressor"]


class Classifier(ClassifierMixin, Estimator):
    """Logistic regression over several workers, as a scikit-learn estimator; multinomial for more than two classes.

    It minimises the mean loss of all rows + ridge |w|^2 / 2 + l1 |w|_1, where w are the weights of the standardised
    columns. So their units do not matter, and the model is that of ``StandardScaler`` and ``LogisticRegression``. The
    workers and their network are simulated: this counts bits, and is no faster way to fit a model.

    Parameters
    ----------
    method : str, method or function
        Any method of `dqlab.run` that suits the problem, such as ``"QCMD"``, ``"EF21"`` or your own. The default needs
        no step size.
    bits, stepsize : optional
        As for `dqlab.run`.
    workers : int
        How many workers hold the rows, unless `fit` gets ``sites``.
    deal, concentration : optional
        How they split the rows, as in `dqlab.problems.split_rows`; by default each holds consecutive rows.
    ridge : float, optional
        By default 1 / rows, which is scikit-learn's default. Give 0 for a pure l1 penalty.
    l1 : float, or array of shape (columns,)
        The method then needs a proximal step.
    fit_intercept : bool
        The intercept is never penalised. Without one, the columns are scaled but not centred.
    tol : float
        The fit ends when the gradient, or with l1 the shortest subgradient, has fallen to this fraction of its first
        length. One-bit ADMM proves that, and pays the bits. For other methods the simulation judges, at no cost.
    max_iter : int
        The most steps. A fit that ends there gives a ``ConvergenceWarning``.
    options : dict, optional
        Other arguments of `dqlab.run`, such as ``quantizer``, ``graph`` or ``budget_bits``.
    random_state : int, numpy.random.RandomState or None
        The seed of the run and of a random deal.

    Attributes
    ----------
    coef_, intercept_, classes_ : array
        As in scikit-learn's linear models, in the columns' own units.
    run_ : Run
        The run, on standardised columns. ``run_.bits_total[-1]`` is its cost.
    setup_bits_ : int
        What the workers and the server sent before the run, to agree on the columns' means and scales.
    n_iter_ : int
        The steps of the run.
    problem_ : problem
        What the run minimised, without constant columns. It holds the training rows, so a pickle leaves it out.

    Examples
    --------
    >>> from sklearn.datasets import load_iris
    >>> import dqlab as dq
    >>> iris = load_iris()
    >>> model = dq.Classifier(workers=3).fit(iris.data, iris.target_names[iris.target])
    >>> model.predict([[5.0, 3.4, 1.5, 0.2]]).tolist(), model.coef_.shape, model.run_.converged
    (['setosa'], (3, 4), True)
    """

    @explain_errors
    def fit(self, X: ArrayLike, y: ArrayLike, *, sites: ArrayLike | None = None) -> Self:
        """Fit the model. `sites` has a label for every row, such as its hospital; each site is then one worker."""
        X, y = validate_data(self, X, y, ensure_min_samples=2, **ARRAYS)
        check_classification_targets(y)
        self.classes_, codes = np.unique(y, return_inverse=True)
        if self.classes_.size < 2:
            raise ValueError(f"y: expected at least two classes, got one class, {self.classes_.tolist()[0]!r}")
        if self.classes_.size == 2:
            return self._fit("logistic", X, codes, 2.0 * codes[None] - 1, sites)
        return self._fit("softmax", X, codes, np.eye(self.classes_.size)[:, codes], sites)

    def decision_function(self, X: ArrayLike) -> np.ndarray:
        """The log-odds of the second of two classes, or else a score for every class."""
        scores = self._compute_scores(X)
        return scores[:, 0] if scores.shape[1] == 1 else scores

    def predict_log_proba(self, X: ArrayLike) -> np.ndarray:
        """The logarithms of `predict_proba`."""
        scores = self._compute_scores(X)
        if scores.shape[1] == 1:
            scores = np.hstack([np.zeros_like(scores), scores])
        return log_softmax(scores, axis=1)

    def predict_proba(self, X: ArrayLike) -> np.ndarray:
        """The probabilities of `classes_`, shape (rows, classes)."""
        return np.exp(self.predict_log_proba(X))

    def predict(self, X: ArrayLike) -> np.ndarray:
        """The most probable class of every row."""
        return choose_classes(self._compute_scores(X), self.classes_)


class Regressor(RegressorMixin, Estimator):
    """Ridge regression, the lasso or the elastic net over several workers, as a scikit-learn estimator.

    It has the parameters and attributes of `Classifier`, and a row's loss is half its squared error. By default the
    model is that of ``StandardScaler`` and ``Ridge``; with ``ridge=0``, `l1` is the ``alpha`` of ``Lasso``. The run
    sees standardised targets too.

    Examples
    --------
    >>> from sklearn.datasets import load_diabetes
    >>> import dqlab as dq
    >>> X, y = load_diabetes(return_X_y=True, scaled=False)
    >>> round(dq.Regressor().fit(X, y, sites=X[:, 1]).score(X, y), 2)
    0.52
    """

    @explain_errors
    def fit(self, X: ArrayLike, y: ArrayLike, *, sites: ArrayLike | None = None) -> Self:
        """Fit the model. `sites` has a label for every row, such as its hospital; each site is then one worker."""
        X, y = validate_data(self, X, y, y_numeric=True, ensure_min_samples=2, **ARRAYS)
        return self._fit("squares", X, np.asarray(y), np.asarray(y, np.float64)[None], sites)

    def predict(self, X: ArrayLike) -> np.ndarray:
        """The fitted value of every row."""
        return self._compute_scores(X)

    def _set_weights(self, x: np.ndarray) -> None:
        super()._set_weights(x)
        self.coef_ = self.coef_[0]
        self.intercept_ = float(self.intercept_[0])

"""Problems made to order: prescribed spectra, the worst case of gradient descent, and least squares to split among workers."""

import numpy as np

from .._jit._arrays import aligned
from .._support import _checks
from .._support._guesses.calls import explain_errors
from ._parts.limits import check_entries, check_workers
from .builders import builder
from .least_squares import LeastSquares
from .mean import MeanOfProblems
from .splits import split_rows


@explain_errors
def random_spectrum(kappa, rng, *, m=None, n=64):
    """Draw a quadratic test problem with a given condition number.
    A least-squares problem as in Figure 3 of Lin et al.: Gaussian A, its singular values mapped affinely onto [1, sqrt(kappa)].

    Parameters
    ----------
    kappa : float
        Condition number of f, at least 1; exact by construction.
    rng : numpy.random.Generator
        Draws A (standard normal), then y (standard normal).
    m, n : int
        Shape of A; m = 2 n unless given, and m >= n >= 2.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8)
    >>> problem.dim, round(problem.kappa, 9)
    (8, 10.0)
    """
    m, n = _shape(m, n)
    kappa = _checks.positive(kappa, "kappa")
    if kappa < 1:
        raise _checks.refuse("kappa", f"expected a condition number >= 1, got {kappa}")
    left, singular, right = _with_spectrum(_checks.generator(rng, "rng"), m, n, kappa, 1.0)
    y = rng.standard_normal(m)
    minimiser, ends = right.T @ ((left.T @ y) / singular), (float(singular.max() ** 2), float(singular.min() ** 2))
    return _least_squares(left, singular, right, y, minimiser, *ends)


def _shape(m, n):
    """(m, n) of a matrix; m = 2 n unless given."""
    n = _checks.integer(n, "n", 2)
    m = 2 * n if m is None else _checks.integer(m, "m", n)
    check_entries("m, n", m, n)
    return m, n


def _with_spectrum(rng, m, n, L, mu):
    """The singular value decomposition of a Gaussian matrix, its singular values mapped affinely onto [sqrt(mu), sqrt(L)]."""
    left, singular, right = np.linalg.svd(rng.standard_normal((m, n)), full_matrices=False)
    share = (singular - singular[-1]) / (singular[0] - singular[-1])
    return left, np.sqrt(mu) + (np.sqrt(L) - np.sqrt(mu)) * share, right


def _least_squares(left, singular, right, y, minimiser, L, mu):
    """The problem of a matrix that is given by its singular value decomposition."""
    gram, moment = (right.T * singular**2) @ right, right.T @ (singular * (left.T @ y))
    return LeastSquares(aligned(gram), moment, 0.5 * float(y @ y), minimiser, L, mu)


@explain_errors
def worst_case_quadratic(x0, L, mu, rng, *, distance=1.0, stepsize=None, m=None):
    """Create the quadratic on which gradient descent is as slow as its bound allows.
    The instance of Lemma C.1 of Lin et al.: gradient descent with a given step size contracts by max(|1 - eta mu|, |1 - eta L|) exactly.

    The error x0 - x* is a right singular vector of A, for the singular value that the step size serves worst, so every
    step of gradient descent only shrinks it.

    Parameters
    ----------
    x0 : array, shape (n,)
        Where gradient descent starts, n >= 2.
    L, mu : float
        L >= mu > 0.
    rng : numpy.random.Generator
        Draws the direction of the minimiser, the other singular vectors and the part of y outside the range of A.
    distance, stepsize : float
        |x0 - x*| = D, and eta; 2 / (L + mu), equation (20), unless given.
    m : int, optional
        Rows of A; n unless given.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> problem = dq.problems.worst_case_quadratic(np.zeros(5), L=9.0, mu=1.0, rng=dq.stream(0, "problem"))
    >>> run = dq.algorithms.gd(problem, x0=np.zeros(5), steps=10)
    >>> np.allclose(run.distance[1:] / run.distance[:-1], 0.8)
    True
    """
    x0 = _checks.vector(x0, "x0").astype(np.float64, copy=False)
    n = _checks.integer(x0.size, "the size of x0", 2)
    m = n if m is None else _checks.integer(m, "m", n)
    check_entries("m, x0", m, n)
    L, mu = _checks.positive(L, "L"), _checks.positive(mu, "mu")
    if L < mu:
        raise ValueError(f"L: expected L >= mu = {mu}, got {L}")
    _checks.generator(rng, "rng")
    stepsize = 2 / (L + mu) if stepsize is None else _checks.positive(stepsize, "stepsize")
    direction = rng.standard_normal(n)
    direction /= np.linalg.norm(direction)
    minimiser = x0 - _checks.positive(distance, "distance") * direction
    right = np.linalg.qr(np.column_stack([direction, rng.standard_normal((n, n - 1))]))[0].T
    left = np.linalg.qr(rng.standard_normal((m, n)))[0]
    slowest, other = (mu, L) if abs(1 - stepsize * mu) >= abs(1 - stepsize * L) else (L, mu)
    singular = np.sqrt(np.linspace(slowest, other, n))
    noise = rng.standard_normal(m)
    noise -= left @ (left.T @ noise)
    y = left @ (singular * (right @ minimiser)) + noise
    return _least_squares(left, singular, right, y, minimiser, L, mu)


@explain_errors
def worker_least_squares(L, mu, rng, *, n=16, m=None, spread=0.0):
    """Draw a quadratic test problem for several workers.
    K least-squares problems with prescribed L_k and mu_k, and minimisers as far apart as wanted: sums as in (59)-(63) of Lin et al.

    Worker k's Gaussian matrix has its singular values mapped affinely onto [sqrt(mu_k), sqrt(L_k)]. The minimisers lie at
    distance `spread` from one common point, in independent directions.

    Parameters
    ----------
    L, mu : array of shape (K,) or float
        L_k >= mu_k > 0, for every worker or one number for all; one of the two says K.
    rng : numpy.random.Generator
        Draws the common point (standard normal), then for every worker its matrix and its direction.
    n, m : int
        Shape of each matrix; m = 2 n unless given, and m >= n >= 2.
    spread : float
        0 is interpolation (62): every worker has the same minimiser.

    Examples
    --------
    >>> import dqlab as dq
    >>> mean = dq.problems.worker_least_squares([8.0, 4.0, 2.0], 1.0, dq.stream(0, "problem"), n=6)
    >>> mean.workers, round(mean.L, 9), mean.shared
    (3, 4.666666667, True)
    """
    L, mu = (_checks.vector(np.atleast_1d(v), name).astype(np.float64) for v, name in ((L, "L"), (mu, "mu")))
    if L.size == 0 or mu.size == 0:
        raise ValueError("L: expected at least one worker, got K = 0")
    if 1 != L.size != mu.size != 1:
        raise ValueError(f"mu: expected one number or {L.size}, as many as there are L_k, got {mu.size}")
    L, mu = np.broadcast_arrays(L, mu)
    if not (0 < mu).all() or not (mu <= L).all():
        raise ValueError(f"L: expected L_k >= mu_k > 0 for every worker, got L = {L.tolist()} and mu = {mu.tolist()}")
    m, n = _shape(m, n)
    check_entries("L, n", check_workers(L.size, "L"), n, n)
    spread = _checks.positive(spread, "spread", zero=True)
    centre, parts = _checks.generator(rng, "rng").standard_normal(n), []
    for greatest, least in zip(L.tolist(), mu.tolist()):
        _, singular, right = _with_spectrum(rng, m, n, greatest, least)
        direction = rng.standard_normal(n)
        minimiser = centre + spread * direction / np.linalg.norm(direction)
        gram = (right.T * singular**2) @ right
        moment = gram @ minimiser
        parts.append(LeastSquares(aligned(gram), moment, 0.5 * float(minimiser @ moment), minimiser, greatest, least))
    return MeanOfProblems(parts)


@explain_errors
@builder()
def split_least_squares(A, y, workers, rng=None, *, deal=None, sizes=None, concentration=None, ridge=0.0):
    """Least squares over several workers, with a choice of how the rows are split.
    The rows of one least-squares problem, dealt out to K workers: f = mean_k f_k, f_k(x) = |y_k - A_k x|^2 / 2.

    Parameters
    ----------
    A, y : array or scipy.sparse matrix, shape (m, n), and array, shape (m,)
        Every worker's part of A has full column rank, unless there is a ridge.
    workers : int
        K >= 1; by default the parts differ by one row at most.
    rng : numpy.random.Generator, optional
        Shuffles the rows first; they are dealt in order unless it is given.
    deal, sizes, concentration : optional
        How the rows are split; see `split_rows`. Every split gives the same f, except "iid".
    ridge : float
        Adds ridge |x|^2 / 2 to every f_k, and so to f.

    Examples
    --------
    >>> import dqlab as dq
    >>> data = dq.data.load("diabetes")
    >>> mean = dq.problems.split_least_squares(data.X, data.y, workers=4)
    >>> mean.workers, mean.dim, mean.shared
    (4, 10, False)
    """
    A = _checks.matrix(A.toarray() if hasattr(A, "toarray") else A, "A")
    y = _checks.vector(y, "y", A.shape[0]).astype(np.float64, copy=False)
    ridge = _checks.positive(ridge, "ridge", zero=True)
    parts = []
    for k, rows in enumerate(split_rows(y, workers, rng, deal=deal, sizes=sizes, concentration=concentration)):
        try:
            parts.append(LeastSquares.from_data(A[rows], y[rows], ridge))
        except ValueError as error:
            raise ValueError(f"workers: worker {k} of {workers} has {len(rows)} rows; {error}") from None
    return MeanOfProblems(parts)

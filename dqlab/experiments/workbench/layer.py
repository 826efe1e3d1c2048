"""Methods on a problem whose variable is a matrix: a linear layer. Results lie beside this file, and ``python -m`` makes them anew."""

from __future__ import annotations

import warnings
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy as np

from ... import _checks, data
from ...algorithms import EF21
from ...algorithms._engine.entry_point import run
from ...problems import worker_gradient
from ...problems.decentralised import MeanOfWorkers
from ...problems.own import problem
from ...problems.verbs import Smooth
from ...quantizers import Float32, LowPrecision, TopK
from ...streams import stream
from .methods import Descent, ErrorFeedback
from .power import Beginning, PowerSGD
from .races import RETIRED, STEPSIZES, TRIALS, until

if TYPE_CHECKING:
    import pandas as pd

PATH = Path(__file__).parent / "layer.csv"
STEPS = 1000
TARGETS = (0.1, 0.01)


class _Fields(NamedTuple):
    grams: np.ndarray  # A_k' A_k / N_k + ridge, shape (K, n, n)
    moments: np.ndarray  # A_k' B_k / N_k, shape (K, n, n)
    minimiser: np.ndarray  # of the mean, row after row
    L: float
    mu: float


@problem
class Layer(MeanOfWorkers, Smooth, _Fields):
    """f_k(W) = |A_k W - B_k|^2 / (2 N_k) + ridge |W|^2 / 2 for K workers with N_k samples each, up to a constant; W is square."""

    __slots__ = ()

    @property
    def nodes(self) -> int:
        """K."""
        return len(self.grams)

    workers = nodes

    def worker_value(self, k: Any, x: Any) -> Any:
        return 0.5 * np.sum(x * (worker_gradient(self, k, x) - self.moments[k].reshape(-1)))

    def worker_gradient(self, k: Any, x: Any) -> Any:
        n = self.grams.shape[1]
        return (self.grams[k] @ x.reshape(n, n) - self.moments[k]).reshape(-1)


def layer(K: int = 8, ridge: float = 0.05) -> Layer:
    """The layer that predicts the right half of a digit's picture from its left half: 32 pixels from 32.

    Parameters
    ----------
    K : int
        Workers. The 1,797 pictures of scikit-learn are dealt out in the order of their digits, so each has digits of its own.
    ridge : float
        Weight of the penalty; without it some pixels that are always white would leave weights open.

    Examples
    --------
    >>> from dqlab.experiments.workbench import layer
    >>> layer().dim, layer().workers
    (1024, 8)
    """
    digits = data.load("small_digits")
    pictures = digits.X.reshape(-1, 8, 8)[np.argsort(digits.y, kind="stable")] / 16
    grams, moments = [], []
    for own in np.array_split(pictures, K):
        A, B = own[:, :, :4].reshape(len(own), -1), own[:, :, 4:].reshape(len(own), -1)
        grams.append(A.T @ A / len(own) + ridge * np.eye(32))
        moments.append(A.T @ B / len(own))
    H, C = np.mean(grams, axis=0), np.mean(moments, axis=0)
    curvatures = np.linalg.eigvalsh(H)
    best = np.linalg.solve(H, C).reshape(-1)
    return Layer(np.array(grams), np.array(moments), best, float(curvatures[-1]), float(curvatures[0]))


def layer_field(dim: int, seed: int = 0) -> dict[str, tuple[Any, Any]]:
    """Who takes part: a method, whose step size is still to be chosen, and its quantizer.

    Examples
    --------
    >>> from dqlab.experiments.workbench import layer_field
    >>> list(layer_field(1024))[:2]
    ['32 bits', 'PowerSGD, rank 1']
    """
    side, few = round(dim**0.5), dim // 16

    def power(rank: int) -> tuple[Any, Any]:
        right = stream(seed, "first factor").standard_normal((side, rank))
        return PowerSGD(1.0, right), Beginning(Float32(side * rank), dim)

    return {
        "32 bits": (Descent(1.0), Float32(dim)),
        "PowerSGD, rank 1": power(1),
        "PowerSGD, rank 2": power(2),
        "top-k, feedback": (ErrorFeedback(1.0), TopK(few, dim)),
        "top-k, EF21": (EF21(1.0), TopK(few, dim)),
        "QSGD": (Descent(1.0), LowPrecision(7, dim)),
    }


def layer_race(name: str) -> list[dict[str, Any]]:
    """One method on `layer`: one row per target, with the step size that needs the fewest bits there, and medians over runs with other draws."""
    _checks.warn(RETIRED)
    held = layer()

    def costs(share: float, seed: int) -> np.ndarray:
        method, quantizer = layer_field(held.dim, seed)[name]
        tried = method._replace(stepsize=share * 2 / (held.L + held.mu))
        with warnings.catch_warnings(), np.errstate(all="ignore"):
            warnings.simplefilter("ignore")  # steps that are too long diverge
            return until(run(tried, held, quantizer, steps=STEPS, seed=seed, record=()), TARGETS, held.workers)

    tuned = np.array([costs(share, seed=0) for share in STEPSIZES])
    rows = []
    for j, best in enumerate(tuned[:, :, 1].argmin(axis=0).tolist()):
        steps, bits = np.median([costs(STEPSIZES[best], seed)[j] for seed in range(1, TRIALS + 1)], axis=0)
        rows.append({"method": name, "target": TARGETS[j], "stepsize": STEPSIZES[best], "steps": steps, "bits": bits})
    return rows


def layer_races() -> pd.DataFrame:
    """What `layer_race` found for every method: steps, and bits that each worker sent, until W was so near; infinite where it never was.

    Examples
    --------
    >>> from dqlab.experiments.workbench import layer_races
    >>> len(layer_races())
    12
    """
    import pandas as pd

    _checks.warn(RETIRED)
    return pd.read_csv(PATH)


if __name__ == "__main__":
    import pandas as pd

    found = [row for name in layer_field(1024) for row in layer_race(name)]
    pd.DataFrame(found).to_csv(PATH, index=False, float_format="%.6g")

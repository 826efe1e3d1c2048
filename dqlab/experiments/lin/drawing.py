"""Figures 3 and 4 of Lin, Kostina and Hassibi as pictures."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

import numpy as np

from ... import figures
from ..._support import _checks
from ...figures._style import FOREGROUND
from ...lab import Sweep
from ...theory import lin as theory
from .gradient_descent import figure3
from .momentum import NAMES, figure4, transitions
from .own_methods import PAPERS
from .quantizer_family import QuantizerFactory

if TYPE_CHECKING:
    from matplotlib.figure import Figure

# The small size is that of the book, at one of its condition numbers.
SMALL_KAPPA = 10.0
FIGURE3_INSTANCES = 12
FIGURE3_RATES = np.arange(2, 11.01, 0.5)
FIGURE4_INSTANCES = 8
FIGURE4_RATES = np.log2([6, 8, 10, 12, 14, 16, 20, 24, 28, 32, 40, 48, 64, 96, 128, 256])

BOUND_POINTS = 161  # enough for a sharp bend
KAPPA_TOLERANCE = 1e-3  # relative: a matrix's own condition number may be typed with four digits


def draw_figure3(
    result: Sweep | None = None, *, kappa: float | None = None, quantizer: QuantizerFactory | None = None
) -> Figure:
    """Draw Figure 3 of Lin et al.: the contraction factors of GD, NQ-GD and DQ-GD against the rate.

    Points are means with 95 % bands, and dotted lines are the bounds. Both are clipped at 1. The converse
    max(sigma_GD, 2**-R) is the least factor that DQ-GD can guarantee with any quantizer. If `result` has your methods,
    they are drawn too, with the converse max(sigma_HB, 2**-R) for gradient methods that use all of the past. A converse
    is about the worst problem, so a mean over random ones may lie below it.

    Without `result`, it runs 12 Gaussian matrices with 64 columns. The paper averages 500 instances, of Gaussian matrices
    whose size and condition number its text does not give, and of the matrix ash331, which is a download::

        lin.draw_figure3(lin.figure3(10, np.arange(2, 11.5, 0.5), instances=500))
        lin.draw_figure3(lin.figure3_data(dq.data.load("ash331").X, np.arange(2, 11.5, 0.5), instances=500))

    Parameters
    ----------
    result : dqlab.lab.Sweep, optional
        What :func:`figure3` or :func:`figure3_data` returned.
    kappa : float, optional
        The condition number to draw, if `result` has several. Without `result`, the one to run; 10 by default.
    quantizer : callable, optional
        ``quantizer(rate, dim)`` returns your quantizer, for rates from 2 to 11; see :func:`figure3`. Only without `result`.

    Returns
    -------
    matplotlib.figure.Figure

    Raises
    ------
    TypeError, ValueError
        If `result` is not that of this figure, `kappa` does not select one of its condition numbers, or both `result` and
        `quantizer` are given.

    Examples
    --------
    >>> from dqlab.experiments import lin
    >>> result = lin.figure3(10, rates=[3, 5, 7], instances=2, n=16, progress=False)
    >>> lin.draw_figure3(result).axes[0].get_title(loc="left")
    'contraction factor, κ = 10'
    """
    result = _compute_if_missing(result, kappa, quantizer, figure3, FIGURE3_RATES, FIGURE3_INSTANCES)
    _check_result(result, PAPERS, "figure3")
    kappa = _select_kappa(result, kappa)
    means = result.summary(by=["kappa", "algorithm", "rate"], value="factor")
    means = means[means.kappa == kappa].sort_values("rate")
    names = result.frame["algorithm"].unique()
    measured = {name: means[means.algorithm == name][["mean", "low", "high"]].to_numpy().T for name in names}

    efficiency = result.frame.groupby("rate")["rho"].first()
    rates = np.linspace(means.rate.min(), means.rate.max(), BOUND_POINTS)
    rho = 2.0 ** np.interp(rates, efficiency.index, np.log2(efficiency))
    bounds = {
        "GD": (rates, np.full(rates.size, theory.gd_contraction_factor(kappa))),
        "NQ-GD": (rates, theory.nq_gd_contraction_factor(kappa, rates, rho)),
        "DQ-GD": (rates, theory.dq_gd_contraction_factor(kappa, rates, rho)),
        "converse for DQ-GD": (rates, theory.converse_contraction_factor(kappa, rates)),
    }
    if len(names) > len(PAPERS):
        bounds["converse with memory"] = (rates, theory.converse_gradient_method_factor(kappa, rates))
    title = f"contraction factor, κ = {kappa:.4g}"
    return figures.rate_curve(means.rate.unique(), measured, theory=bounds, ylabel=title, xlabel="bits per coordinate")


def draw_figure4(
    result: Sweep | None = None, *, kappa: float | None = None, quantizer: QuantizerFactory | None = None
) -> Figure:
    """Draw Figure 4 of Lin et al.: the contraction factors of DQ-GD, DQ-AGD and DQ-HB against the rate.

    Lines are the means of the quantized methods, clipped at 1, and circles those of the unquantized ones. Triangles mark the
    two theoretical :func:`transitions`: upward for linear convergence, downward for the unquantized method's guarantee.

    Without `result`, it runs 8 Gaussian matrices with 64 columns. The paper averages 500 instances, of Gaussian matrices
    whose size and condition number its text does not give, and of the matrix ash331, which is a download::

        lin.draw_figure4(lin.figure4(10, np.arange(2.5, 8.25, 0.25), instances=500))
        lin.draw_figure4(lin.figure4_data(dq.data.load("ash331").X, np.arange(2.5, 8.25, 0.25), instances=500))

    Parameters
    ----------
    result : dqlab.lab.Sweep, optional
        What :func:`figure4` or :func:`figure4_data` returned.
    kappa : float, optional
        The condition number to draw, if `result` has several. Without `result`, the one to run; 10 by default.
    quantizer : callable, optional
        ``quantizer(rate, dim)`` returns your quantizer, for rates from 2.6 to 8; see :func:`figure3`. Only without `result`.

    Returns
    -------
    matplotlib.figure.Figure

    Raises
    ------
    TypeError, ValueError
        As for :func:`draw_figure3`.

    Examples
    --------
    >>> from dqlab.experiments import lin
    >>> result = lin.figure4(10, rates=[3, 5, 7], instances=2, n=16, progress=False)
    >>> lin.draw_figure4(result).axes[0].get_title(loc="left")
    'contraction factor, κ = 10'
    """
    result = _compute_if_missing(result, kappa, quantizer, figure4, FIGURE4_RATES, FIGURE4_INSTANCES)
    _check_result(result, list(NAMES), "figure4")
    kappa = _select_kappa(result, kappa)
    means = result.summary(by=["kappa", "algorithm", "rate"], value="factor")
    means = means[means.kappa == kappa].sort_values("rate")
    thresholds = transitions(result).set_index(["kappa", "algorithm"]).loc[kappa]

    figure, axes = figures.canvas(5.8, 4.0)
    with figures.style():
        axes.axhline(1, color=FOREGROUND, lw=0.8, alpha=0.6)
        for name, scheme in NAMES.items():
            color = figures.line(name).color
            quantized = means[means.algorithm == name]
            axes.plot(quantized.rate, np.minimum(quantized["mean"], 1), color=color, lw=2.2, label=name)

            method = name.removeprefix("DQ-")
            exact = means[means.algorithm == method]
            axes.plot(exact.rate, exact["mean"], "o", mfc="none", mec=figures.line(method).color, ms=5, label=method)

            axes.plot(thresholds.loc[name, "linear"], 1, "^", color=color, ms=9, clip_on=False)
            axes.plot(thresholds.loc[name, "lossless"], scheme.sigma(kappa), "v", color=color, ms=9)
        axes.set_ylim(top=1.03)
        axes.set_xlabel("bits per coordinate")
        axes.set_title(f"contraction factor, κ = {kappa:.4g}")
        figure.legend(loc="outside upper left", ncols=3)
    return figure


def _compute_if_missing(
    result: Sweep | None,
    kappa: float | None,
    quantizer: QuantizerFactory | None,
    compute: Callable[..., Sweep],
    rates: np.ndarray,
    instances: int,
) -> Sweep:
    if result is None:
        kappa = SMALL_KAPPA if kappa is None else _checks.positive(kappa, "kappa")
        return compute(kappa, rates, instances=instances, quantizer=quantizer, progress=False)
    if quantizer is not None:
        raise ValueError(f"quantizer: `result` is already computed; pass the quantizer to {compute.__name__} instead")
    return result


def _check_result(result: Sweep, methods: Sequence[str], source: str) -> None:
    if not isinstance(result, Sweep):
        raise TypeError(f"result: expected what {source} or {source}_data returns, got {type(result).__name__}")
    if result.frame.empty and result.failures:
        raise ValueError(f"result: every instance failed. The first error was:\n{result.failures[0].traceback}")
    if not set(methods) <= set(result.frame.get("algorithm", ())):
        raise ValueError(f"result: expected what {source} or {source}_data returns, with runs of {', '.join(methods)}")
    if "rho" not in result.frame:
        raise ValueError(f"result: it has no column rho, which the bounds need; compute it again with {source}")


def _select_kappa(result: Sweep, kappa: float | None) -> float:
    available: list[float] = result.frame["kappa"].unique().tolist()
    if kappa is None and len(available) == 1:
        return available[0]
    if kappa is not None:
        wanted = _checks.positive(kappa, "kappa")
        nearest = min(available, key=lambda value: abs(value - wanted))
        if abs(nearest - wanted) <= KAPPA_TOLERANCE * nearest:
            return nearest
    listed = ", ".join(f"{value:g}" for value in available)
    raise ValueError(f"kappa: expected one of the result's condition numbers ({listed}), got {kappa}")

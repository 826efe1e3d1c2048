"""Our numbers beside those of Lin et al. and Xu et al., as tables of text."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from ...lab import Sweep
from .. import lin, xu
from ..xu.drawings import shorten

if TYPE_CHECKING:
    from pandas import DataFrame, Series

SHOWN_RATES = (4, 7, 10)  # before and after NQ-GD begins to converge


def format_spread(values: Series, digits: int = 2) -> str:
    """The mean and the standard deviation."""
    return f"{values.mean():.{digits}f} ± {values.std():.{digits}f}"


def tabulate_factors(results: Mapping[str, Sweep]) -> DataFrame:
    """Figure 3 of Lin et al. at a few rates, with the bounds in brackets."""
    import pandas as pd

    rows = {}
    for matrix, result in results.items():
        for rate in SHOWN_RATES:
            runs = result.frame[result.frame.rate == rate].itertuples()
            rows[f"{matrix}, {rate}"] = {
                run.algorithm: f"{run.factor:.3f} ± {run.deviation:.3f} ({run.bound:.3f})" for run in runs
            }
    return pd.DataFrame(rows).T.rename_axis("matrix, bits")


def tabulate_transitions(results: Mapping[str, Sweep]) -> DataFrame:
    """The rates of the transitions in Figure 4 of Lin et al., with the theory's in brackets."""
    import pandas as pd

    rows = {}
    for matrix, result in results.items():
        converging = result.frame[result.frame.factor < 1]
        deviations = converging.groupby("algorithm").deviation.max()
        for row in lin.transitions(result).itertuples():
            rows[f"{matrix}, {row.algorithm}"] = {
                "converges": f"{row.linear_measured:.2f} ({row.linear:.2f})",
                "full speed": f"{row.lossless_measured:.2f} ({row.lossless:.2f})",
                "spread": f"{deviations[row.algorithm]:.3f}",
            }
    return pd.DataFrame(rows).T.rename_axis("matrix, method")


def tabulate_kurtosis(result: Sweep) -> DataFrame:
    kurtosis = xu.layer_rows(result).groupby(["iteration", "layer"])["kurtosis"]
    return kurtosis.agg(format_spread, digits=1).unstack().rename_axis(index="steps", columns=None)


def tabulate_table3(result: Sweep) -> DataFrame:
    """Table 3 of Xu et al. for MNIST, with the paper's values in brackets."""
    table = xu.draw_table3(result, "MNIST")
    for method, runs in result.frame.groupby("method"):
        for column in ("accuracy", "sparsity"):
            printed = getattr(xu.TABLE3["MNIST"][method], column)
            table.loc[shorten(method), column] = f"{format_spread(runs[column])} ({printed:.2f})"
    return table


def tabulate_late_sparsity(result: Sweep) -> DataFrame:
    """The final percentages of zero and small weights, with their ranges over the last quarter of the run."""
    import pandas as pd

    rows = {}
    for method, run in result.frame.groupby("method", sort=False):
        late = run[run.step >= 0.75 * run.step.max()]
        printed = xu.TABLE3["MNIST"][method]
        rows[shorten(method)] = {
            "paper": f"{printed.sparsity:.1f}",
            "exact zeros": format_range(late.zero),
            "at most 0.0001": format_range(late.small),
            "accuracy (paper)": f"{late.accuracy.iloc[-1]:.2f} ({printed.accuracy:.2f})",
        }
    return pd.DataFrame(rows).T.rename_axis("method")


def format_range(values: Series) -> str:
    return f"{values.iloc[-1]:.1f} ({values.min():.1f} to {values.max():.1f})"


def tabulate_bits(result: Sweep) -> DataFrame:
    """The bits per coordinate of the quantized methods, and the percentage of float32's bits that they save."""
    runs = result.frame[~result.frame.method.str.startswith("32-bits")]
    bits = runs[["up", "down"]].div(runs.dim, axis=0)
    bits["saved, %"] = 100 * (1 - bits.mean(axis=1) / 32)
    return bits.groupby(runs.method, sort=False).agg(format_spread).rename(index=shorten)

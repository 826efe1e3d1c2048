"""Which pictures and tables belong to each figure of a paper, and how they are written."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from ... import figures
from ..._support._files import stage_files
from ...lab import Sweep
from .. import lin, reisizadeh, xu
from . import races, tables
from .runs import FIGURES

if TYPE_CHECKING:
    from matplotlib.figure import Figure
    from pandas import DataFrame

LINE = "The horizontal line is the lowest loss that all methods reach with all seeds."


class Picture(NamedTuple):
    draw: Callable[[], Figure]
    caption: str


class Report(NamedTuple):
    """The keys are appended to the figure's name, to name the files."""

    pictures: dict[str, Picture]
    tables: dict[str, DataFrame]


def report_factors(gaussian: Sweep, ash331: Sweep) -> Report:
    marks = "Points are mean contraction factors, dotted lines are the bounds, and the grey line is the converse."
    pictures = {
        "-gaussian": Picture(partial(lin.draw_figure3, gaussian), f"Gaussian matrices. {marks}"),
        "-ash331": Picture(partial(lin.draw_figure3, ash331), f"The matrix ash331. {marks}"),
    }
    return Report(pictures, {"": tables.tabulate_factors({"Gaussian": gaussian, "ash331": ash331})})


def report_transitions(gaussian: Sweep, ash331: Sweep) -> Report:
    marks = "Lines are the quantized methods, circles the unquantized ones, and triangles the theory's transitions."
    pictures = {
        "-gaussian": Picture(partial(lin.draw_figure4, gaussian), f"Gaussian matrices. {marks}"),
        "-ash331": Picture(partial(lin.draw_figure4, ash331), f"The matrix ash331. {marks}"),
    }
    return Report(pictures, {"": tables.tabulate_transitions({"Gaussian": gaussian, "ash331": ash331})})


def report_cifar(race: Sweep) -> Report:
    caption = f"The training loss on CIFAR-10, with 95 % bands. A mark is the end of a run. {LINE}"
    picture = Picture(partial(reisizadeh.draw_figure5, race), caption)
    return Report({"": picture}, {"": races.tabulate_seeds(race, reisizadeh.PANELS["left"].reported)})


def report_mnist(authors: Sweep, equal: Sweep) -> Report:
    both = races.join_decays(authors, equal)
    caption = "The speedup of QuanTimed-DSGD against the target loss. Below the horizontal line it loses. Bands span the seeds."
    report = Report({"-speedup": Picture(partial(races.draw_speedups, both), caption)}, {})
    targets = [*races.list_targets(authors, 3), reisizadeh.common_level(both["equal decay"])]
    for suffix, (decay, race) in zip(("-authors", "-equal"), both.items(), strict=True):
        caption = f"The training loss on MNIST with the {decay}. {LINE}"
        report.pictures[suffix] = Picture(partial(reisizadeh.draw_figure5, race), caption)
        reached = [target for target in targets if target >= reisizadeh.common_level(race)]
        report.tables[suffix] = races.tabulate_speedups(race, reached)
    return report


def report_histograms(result: Sweep) -> Report:
    caption = (
        "Histograms of one worker's gradients for the first seed, and the Gaussian density of the same second moment."
    )
    return Report({"": Picture(partial(xu.draw_figure4, result), caption)}, {"": tables.tabulate_kurtosis(result)})


def report_paths(result: Sweep) -> Report:
    caption = "Sparsity and test accuracy of LeNet on MNIST. The factor 1 is the paper's setting."
    return Report({"": Picture(partial(xu.draw_figure5, result.frame), caption)}, {})


def report_transmission(result: Sweep) -> Report:
    caption = "The transmission time of one step of LeNet at 100 MB/s. With †, the server sends floats."
    return Report({"": Picture(partial(xu.draw_figure6, result), caption)}, {"": tables.tabulate_bits(result)})


def report_table3(result: Sweep) -> Report:
    return Report({}, {"": tables.tabulate_table3(result)})


def report_wide_table3(result: Sweep) -> Report:
    return Report({}, {"": tables.tabulate_late_sparsity(result)})


REPORTS: dict[str, Callable[..., Report]] = {
    "lin-3": report_factors,
    "lin-4": report_transitions,
    "reisizadeh-5": report_cifar,
    "reisizadeh-mnist": report_mnist,
    "xu-4": report_histograms,
    "xu-5": report_paths,
    "xu-6": report_transmission,
    "xu-table-3": report_table3,
    "xu-table-3-wide": report_wide_table3,
}


def build_report(figure: str, results: Mapping[str, Sweep]) -> Report:
    return REPORTS[figure](*(results[name] for name in FIGURES[figure]))


def write_report(figure: str, results: Mapping[str, Sweep], folder: Path, *, for_book: bool = False) -> None:
    """Write the tables as CSV, and the pictures as PNG or, for the book, as HTML."""
    report = build_report(figure, results)
    folder.mkdir(parents=True, exist_ok=True)
    with stage_files(folder) as staging:
        for suffix, table in report.tables.items():
            # Without the byte order mark, Excel garbles ± and †.
            table.to_csv(staging / f"{figure}{suffix}.csv", encoding="utf-8-sig", lineterminator="\n")
        for suffix, picture in report.pictures.items():
            if for_book:
                shown = figures.show(picture.draw(), picture.caption, picture.caption)
                (staging / f"{figure}{suffix}.html").write_text(shown.html + "\n", encoding="utf8")
            else:
                with figures.style():
                    picture.draw().savefig(staging / f"{figure}{suffix}.png", dpi=200, facecolor="white")
        names = sorted(path.name for path in staging.iterdir())
    for name in names:
        print(f"  wrote {folder / name}")

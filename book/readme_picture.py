"""Draw the README's picture, and the card that a link to the book shows: ``python book/readme_picture.py``."""

from pathlib import Path
from types import SimpleNamespace

import numpy as np
from matplotlib.figure import Figure

import dqlab as dq

TARGET = Path(__file__).parent / "_static" / "readme.svg"
CARD = TARGET.with_name("card.png")

# A picture on its own has no page whose text colour it could take.
STYLE = "<style>svg{color:#1f2328}@media(prefers-color-scheme:dark){svg{color:#e6edf3}}</style>"


def curve(name, run):
    """A run until six digits are gained for good."""
    # a quantized run is ragged: show the largest distance that is still to come
    worst = np.maximum.accumulate(run.distance[::-1])[::-1] / run.distance[0]
    end = np.sum(worst > 1e-6) + 1
    return SimpleNamespace(name=name, distance=worst[:end], bits=run.bits[:end])


def curves():
    """Three ways to send the gradients of one problem."""
    data = dq.data.load("diabetes")
    problem = dq.problems.LeastSquares.from_data(data.X, data.y)
    one_bit = dq.quantizers.InTurns(rate=0.1, dim=problem.dim)
    fine = dq.quantizers.UniformScalar(levels=2**14, dim=problem.dim)
    own = dq.algorithms.own_norm_ranges
    return [
        curve("DQ-GD, 1 bit", dq.algorithms.dq_gd(problem, one_bit, steps=6000, ranges=own)),
        curve("NQ-GD, 140 bits", dq.algorithms.nq_gd(problem, fine, steps=6000)),
        curve("GD, 640 bits", dq.algorithms.gd(problem, steps=6000)),
    ]


def draw(runs):
    """The picture as SVG, readable on a light and on a dark page."""
    figure = dq.figures.convergence(runs, against="bits", title="relative distance to the minimiser")
    kilobits = [f"{run.bits[-1] / 1000:.1f}" for run in runs]
    alt = (
        "Relative distance to the minimiser against bits sent, for a server that follows the iteration. "
        "To six digits, differentially quantized gradient descent with one bit per step "
        f"sends {kilobits[0]} kilobits, naively quantized gradient descent with 140 bits {kilobits[1]}, and gradient descent in float64 {kilobits[2]}."
    )
    opening, rest = dq.figures.show(figure, alt=alt).svg.split(">", 1)
    return f"{opening}>{STYLE}{rest}\n"


def draw_card(runs):
    """A picture of 1200 by 630 pixels, the size that most sites show: the question, and the same curves."""
    figure = Figure(figsize=(12, 6.3), dpi=100, facecolor="white")
    figure.text(
        0.05, 0.86, "How many bits does distributed optimisation need?", fontsize=25.5, weight="bold", va="center"
    )
    figure.text(
        0.05,
        0.76,
        "dqlab: a book to play with, a library that counts every bit",
        fontsize=20,
        va="center",
        color="#444",
    )
    axes = figure.add_axes((0.09, 0.13, 0.86, 0.52))
    for run, colour in zip(runs, ("#f5402a", "#0071bd", "#2f8477")):
        axes.semilogy(run.bits / 1000, run.distance, color=colour, linewidth=5, label=f"{run.name} a gradient")
    axes.set_xlabel("kilobits sent", fontsize=18)
    axes.set_ylabel("distance left", fontsize=18)
    axes.tick_params(labelsize=15)
    axes.spines[["top", "right"]].set_visible(False)
    axes.legend(fontsize=18, frameon=False, loc="upper right")
    figure.savefig(CARD, metadata={"Software": None})


if __name__ == "__main__":
    found = curves()
    TARGET.write_text(draw(found), encoding="utf8")
    draw_card(found)
    print(f"wrote {TARGET.name} and {CARD.name}")

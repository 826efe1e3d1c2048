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
    feedback = dq.algorithms.ErrorFeedback(2 / (problem.L + problem.mu))  # the step size of the other two
    return [
        curve("DQ-GD", dq.algorithms.dq_gd(problem, one_bit, steps=6000)),
        curve("signs, error feedback", dq.run(feedback, problem, dq.quantizers.ScaledSign(problem.dim), steps=6000)),
        curve("GD, float64", dq.algorithms.gd(problem, steps=6000)),
    ]


def describe(runs):
    """What each method sends until the relative error stays below 1e-6, as the README says it."""
    quantized, signs, exact = (run.bits[-1] / 8000 for run in runs)
    return f"DQ-GD sends {quantized:.2f} kB, signs with error feedback {signs:.0f} kB, and gradient descent {exact:.0f} kB."


def scale_axes(axes, runs):
    """The costs differ by a factor of 500, so bits get a logarithmic axis too."""
    axes.set_xscale("log")
    axes.set_xlim(100, 2 * max(run.bits[-1] for run in runs))


def draw(runs):
    """The picture as SVG, readable on a light and on a dark page."""
    figure = dq.figures.convergence(runs, against="bits", title="relative error")
    scale_axes(figure.axes[0], runs)
    for lines in (figure.axes[0].lines, figure.legends[0].legend_handles):
        signs = next(line for line in lines if line.get_label() == runs[1].name)
        signs.set(color=dq.figures.PALETTE["red"], markerfacecolor="auto", markeredgecolor="auto")  # not DQ-GD's blue
    alt = f"Relative error against bits sent, on logarithmic axes. For an error of one in a million, {describe(runs)}"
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
        "dqlab: a book, a library and a course on compressed communication",
        fontsize=20,
        va="center",
        color="#444",
    )
    axes = figure.add_axes((0.09, 0.13, 0.86, 0.52))
    for run, colour in zip(runs, ("#f5402a", "#0071bd", "#2f8477")):
        axes.semilogy(run.bits, run.distance, color=colour, linewidth=5, label=run.name)
    scale_axes(axes, runs)
    axes.set_xlabel("bits sent", fontsize=18)
    axes.set_ylabel("relative error", fontsize=18)
    axes.tick_params(labelsize=15)
    axes.spines[["top", "right"]].set_visible(False)
    axes.legend(fontsize=18, frameon=False, loc="lower center", bbox_to_anchor=(0.5, 0.98), ncols=3)
    figure.savefig(CARD, metadata={"Software": None})


if __name__ == "__main__":
    found = curves()
    TARGET.write_text(draw(found), encoding="utf8")
    draw_card(found)
    print(f"{describe(found)}\nWrote {TARGET.name} and {CARD.name}.")

"""The figures of the front page: how a server follows a descent, and how its speed depends on the bits."""

from __future__ import annotations

import json
import math

import numpy as np
from matplotlib.figure import Figure

import dqlab as dq
from dqlab.figures import _shapes as shapes

CONDITION_NUMBER = 5.0
DIM = 16
STEPS = 60
BITS = [2, 4, 8, 16, 32, 64]  # per step
WINDOWS = 12


def compute_errors() -> tuple[np.ndarray, dict[int, np.ndarray]]:
    """The relative distances with exact messages, and by the bits per step that a quantized run counted."""
    problem = dq.problems.random_spectrum(CONDITION_NUMBER, dq.stream(0, "front page"), n=DIM)
    exact = dq.algorithms.gd(problem, steps=STEPS).distance
    runs = [dq.algorithms.dq_gd(problem, dq.quantizers.InTurns(rate=bits / DIM, dim=DIM), steps=STEPS) for bits in BITS]
    return exact / exact[0], {int(run.bits[-1]) // STEPS: run.distance / exact[0] for run in runs}


def build_control() -> dq.explore.Control | dq.explore.Page:
    exact, errors = compute_errors()

    def draw(bits: int) -> Figure:
        with dq.figures.style():
            figure, axes = dq.figures.canvas(5.4, 3.2)
            axes.semilogy(errors[bits], "-", color=dq.figures.PALETTE["blue"], label="quantized")
            axes.semilogy(exact, ":", color="#000000", label="exact messages")
            axes.set(xlabel="step", xlim=(0, STEPS), ylim=(1e-12, 1e2), title="relative distance to the solution")
            axes.set_yticks([1e-12, 1e-8, 1e-4, 1], ["10⁻¹²", "10⁻⁸", "10⁻⁴", "1"])
            axes.legend(loc="lower left")
        return figure

    def describe(bits: int) -> str:
        return (
            f"In {STEPS} steps, {bits}-bit messages gain {-math.log10(errors[bits][-1]):.1f} digits of accuracy, "
            f"and exact messages {-math.log10(exact[-1]):.1f}."
        )

    return dq.explore.explore(
        draw,
        describe,
        labels={"bits": "Bits per step"},
        start={"bits": 4},
        caption="With 4 bits per step the descent is slow. Move to 16 bits, and it is as steep as with exact messages.",
        bits=list(errors),
    )


def draw_mechanism() -> dq.figures.Picture:
    """The same method in one dimension, with one bit per step: the example of the chapter on it."""
    figure, axes = dq.figures.canvas(5.4, 3.2)
    axes.grid(False)
    axes.set(xlim=(-0.4, WINDOWS + 0.6), ylim=(-40, 52), xlabel="bits sent", title="position")
    path = [16 * (1 - (3 / 4) ** step) for step in range(WINDOWS + 1)]
    axes.plot(path, color=shapes.INK, linewidth=1)
    server = 0.0
    radius = 28.0
    shapes.draw_server(axes, (0, server), color=shapes.BLUE)
    for step, worker in enumerate(path[1:], start=1):
        side = math.copysign(radius, worker - server)
        shapes.draw_cell(axes, (step - 0.3, step + 0.3), (server, server + side), shapes.BLUE)
        shapes.draw_cell(axes, (step - 0.3, step + 0.3), (server, server - side))
        axes.plot([step - 1, step - 0.3], [server, server], ":", color=shapes.BLUE, linewidth=1.2)
        server += side / 2
        radius = 28 * (3 / 4) ** step + radius / 2
        shapes.draw_server(axes, (step, server), color=shapes.BLUE)
        shapes.draw_worker(axes, (step, worker))
    shapes.draw_worker(axes, (6, -22))
    shapes.draw_label(axes, (6, -22), "worker", "right")
    shapes.draw_server(axes, (6, -32), color=shapes.BLUE)
    shapes.draw_label(axes, (6, -32), "server", "right")
    return dq.figures.show(
        figure,
        alt="A row of shrinking windows, each in two halves. The server moves to the middle of the half with the worker.",
        caption="The worker descends, and the server follows. Each bit says which half of a window contains the worker; "
        "the server moves to the middle of that half. The windows shrink, so one bit per step is enough.",
    )


if __name__ == "__main__":
    print(json.dumps(build_control().html))

"""Release 0.7.0 wrote the store beside this file. It gave both entries of each of the last two pairs one result."""

import sys

import numpy as np

import dqlab as dq


def scale_by(factor):
    def scale(x):
        return factor * x

    return scale


def count_to(stop):
    class Settings:
        steps = range(stop)

        def multiply(x):
            return len(Settings.steps) * x

    return Settings.multiply


def trial(stream, f):
    return {"y": float(f(1.0))}


ENTRIES = {
    "library": np.square,
    "closure": scale_by(2),
    "method 3": np.array(3.0).dot,
    "method 4": np.array(4.0).dot,
    "class 5": count_to(5),
    "class 6": count_to(6),
}
result = dq.lab.sweep(trial, {"f": ENTRIES}, 1, 0, store=sys.argv[1], changed="keep", progress=False)

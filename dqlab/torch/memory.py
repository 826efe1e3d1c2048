"""The memory of error feedback: what this worker's messages have left out, for every parameter."""

from __future__ import annotations

import math
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

import numpy as np

from .options import import_torch
from .scales import measure_magnitude, track_magnitude

if TYPE_CHECKING:
    from torch import Tensor


class ErrorMemory:
    """Errors by the name of their parameter, in units of the scaled loss.

    The errors of a step count only once the whole step has turned out finite: otherwise ``GradScaler`` skips it.
    Parameters are also numbered in the order in which they were first sent. The numbers select their random streams,
    and stand for the names where these are unknown, as in states of version 0.2.
    """

    def __init__(self) -> None:
        self.numbers: dict[str, int] = {}
        self.errors: dict[int, np.ndarray] = {}
        self.pending: dict[int, np.ndarray] = {}
        self.magnitudes: dict[int, float] = {}  # of the parameters that share a vector with others: see `scales`
        self.pending_magnitudes: dict[int, float] = {}
        self.overflowed = False
        self.scale: float | None = None

    def find_number(self, name: str) -> int:
        return self.numbers.setdefault(name, len(self.numbers))

    def add_errors(self, number: int, u: np.ndarray, out: np.ndarray) -> None:
        errors = self.errors.get(number)
        if errors is not None and errors.shape != u.shape:
            name = next(name for name, own in self.numbers.items() if own == number)
            raise ValueError(f"state: {name} has {u.size} coordinates, its errors {errors.size}: of another model")
        if errors is None:
            out[:] = u
        else:
            np.add(u, errors, out=out)

    def propose_magnitude(self, number: int, gradient: np.ndarray, corrected: np.ndarray) -> float:
        """A parameter's magnitude in this step. It is stored only with the step's errors."""
        previous = self.magnitudes.get(number, math.inf)
        return track_magnitude(previous, measure_magnitude(gradient), measure_magnitude(corrected))

    def close_step(self) -> None:
        if not self.overflowed:
            self.magnitudes |= self.pending_magnitudes
            for number, errors in self.pending.items():  # views of memory that is used again
                if number not in self.errors:
                    self.errors[number] = np.empty_like(errors)
                self.errors[number][:] = errors
        self.pending = {}
        self.pending_magnitudes = {}
        self.overflowed = False

    def follow_scale(self, scale: float) -> None:
        if self.scale and scale != self.scale:
            factor = scale / self.scale
            self.errors = {number: errors * factor for number, errors in self.errors.items()}
            self.magnitudes = {number: magnitude * factor for number, magnitude in self.magnitudes.items()}
        self.scale = scale

    def check_names(self, names: Any) -> None:
        """Refuse errors of parameters that a model lacks."""
        if lost := [name for name, number in self.numbers.items() if number in self.errors and name not in names]:
            raise ValueError(f"state: has errors for {lost[0]}, which this model does not train: of another model")

    def export(self) -> tuple[Any, ...]:
        """Names in the order of their numbers, (number, errors) pairs, the loss scale, and (number, magnitude) pairs."""
        errors = self.errors
        magnitudes = self.magnitudes
        if not self.overflowed:
            errors = errors | self.pending
            magnitudes = magnitudes | self.pending_magnitudes
        tensors = tuple((number, import_torch().from_numpy(array.copy())) for number, array in errors.items())
        return tuple(self.numbers), tensors, self.scale, tuple(magnitudes.items())

    @classmethod
    def restore(
        cls,
        names: Iterable[str],
        tensors: Iterable[tuple[int, Tensor]],
        scale: float | None,
        magnitudes: Iterable[tuple[int, float]] = (),
    ) -> ErrorMemory:
        """The inverse of `export`. Earlier releases stored no magnitudes."""
        memory = cls()
        memory.numbers = {name: number for number, name in enumerate(names)}
        memory.errors = {number: tensor.cpu().numpy().copy() for number, tensor in tensors}
        memory.scale = scale
        memory.magnitudes = dict(magnitudes)
        return memory

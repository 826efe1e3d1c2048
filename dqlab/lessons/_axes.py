"""The range and the ticks of a linear or logarithmic axis."""

from __future__ import annotations

import math
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

Values = NDArray[np.float64]

MAX_INTERVALS = 6  # between ticks; more labels would collide on a phone
MARGIN = 0.03  # of the range, so that no curve runs along the frame
MAX_MAGNITUDE = 1e300  # beyond it the width of a range could overflow
MIN_MAGNITUDE = 1e-300  # below it the distance between ticks could underflow
MIN_RELATIVE_RANGE = 1e-9  # values that agree better than this are drawn as a constant
MAX_DECADES_WITH_MINOR_TICKS = 2


@dataclass(frozen=True)
class Axis:
    """An axis from `low` to `high`. On a logarithmic axis these are logarithms to base 10."""

    low: float
    high: float
    logarithmic: bool
    integer: bool = False

    def locate(self, values: Values) -> Values:
        """Where values lie: 0 at the lower end, 1 at the upper end, NaN for a gap."""
        with np.errstate(over="ignore"):
            fractions = (transform(values, self.logarithmic) - self.low) / (self.high - self.low)
        return np.clip(fractions, -MAX_MAGNITUDE, MAX_MAGNITUDE)

    def choose_ticks(self) -> list[tuple[float, str]]:
        """Round values on the axis, each with its label."""
        return [tick for tick in self._propose_ticks() if not np.isnan(self.locate(np.array(tick[0])))]

    def _propose_ticks(self) -> list[tuple[float, str]]:
        if not self.logarithmic:
            return _choose_linear_ticks(self.low, self.high, self.integer)
        if self.high - self.low < 1:
            return _choose_linear_ticks(10**self.low, 10**self.high, self.integer)
        if self.high - self.low <= MAX_DECADES_WITH_MINOR_TICKS:
            exponents = range(math.floor(self.low), math.ceil(self.high) + 1)
            candidates = [float(f"{factor}e{exponent}") for exponent in exponents for factor in (1, 2, 5)]
            values = [value for value in candidates if 10**self.low <= value <= 10**self.high]
        else:
            values = [10.0**exponent for exponent, _ in _choose_linear_ticks(self.low, self.high, integer=True)]
        return [(value, format_number(value)) for value in values]


def transform(values: Values, logarithmic: bool) -> Values:
    """The values or their logarithms, with NaN for those that the axis cannot show."""
    values = np.where(np.abs(values) <= MAX_MAGNITUDE, values, np.nan)
    if logarithmic:
        return np.log10(np.where(values >= MIN_MAGNITUDE, values, np.nan))
    return values


def fit_axis(values: Values, logarithmic: bool, margin: float = MARGIN) -> Axis:
    """An axis that shows all values that are no gaps."""
    shown = transform(values, logarithmic)
    shown = shown[~np.isnan(shown)]
    if not shown.size:
        return Axis(0.0, 1.0, logarithmic)
    low = float(shown.min())
    high = float(shown.max())
    padding = margin * (high - low)
    scale = 1.0 if logarithmic else abs(high)
    if high - low <= max(MIN_RELATIVE_RANGE * scale, MIN_MAGNITUDE):
        padding = scale / 2 if scale > MIN_MAGNITUDE else 1.0
    if logarithmic:
        return Axis(max(low - padding, -301.0), min(high + padding, 301.0), logarithmic)  # powers of 10 stay floats
    integer = high - low >= 2 and bool(np.all(shown == np.round(shown)))
    return Axis(low - padding, high + padding, logarithmic, integer)


def format_number(value: float, digits: int = 3) -> str:
    """A number as Python would read it, but short: 0.001, 1000, 1e-6."""
    rounded = float(f"{value:.{digits}g}") + 0.0  # the sum turns -0.0 into 0.0
    if rounded == 0 or 1e-3 <= abs(rounded) < 1e5:
        return f"{rounded:.15g}"
    mantissa, exponent = f"{rounded:.{digits - 1}e}".split("e")
    return f"{float(mantissa):.15g}e{int(exponent)}"


def _choose_linear_ticks(low: float, high: float, integer: bool) -> list[tuple[float, str]]:
    least = (high - low) / MAX_INTERVALS
    power = 10.0 ** math.floor(math.log10(least))
    step = next(factor * power for factor in (1, 2, 5, 10, 20) if factor * power >= least * (1 - 1e-9))
    if integer:
        step = max(step, 1.0)
    multiples = range(math.ceil(low / step - 1e-9), math.floor(high / step + 1e-9) + 1)
    return [(multiple * step, format_number(multiple * step, digits=13)) for multiple in multiples]

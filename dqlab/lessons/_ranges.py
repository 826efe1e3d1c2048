"""`Range`: the values that a parameter may take, and those at which its slider stops."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass, field
from numbers import Integral, Real

MAX_STEPS = 200  # of a linear slider; a phone has fewer pixels for more
MANTISSAS = (*range(10, 20), *range(20, 50, 2), *range(50, 100, 5))  # of a logarithmic slider: steps of 4 to 10 %


@dataclass(frozen=True)
class Range:
    """The numbers from `low` to `high`, for a parameter of `sliders` or of `dqlab.explore.explore`.

    The slider stops at round values. Any other value in the range can be typed.

    Parameters
    ----------
    low, high : int or float
        The ends, which belong to the range. If both are integers, so are the values.
    log : bool
        Whether the slider is logarithmic.
    shown : sequence, optional
        For `explore` only: the values whose frames a page of the book stores, as numbers or as pairs such as
        ``("1/8", 0.125)``. By default these are the two ends and the start.

    Raises
    ------
    TypeError, ValueError
        Unless the ends are finite numbers with ``low < high``, and positive if `log` is set.

    Examples
    --------
    >>> Range(2, 16)
    Range(low=2, high=16, log=False)
    """

    low: float
    high: float
    _: KW_ONLY
    log: bool = False
    shown: Sequence[float | tuple[str, float]] = field(default=(), repr=False)

    def __post_init__(self) -> None:
        for end in (self.low, self.high):
            if not _is_number(end):
                raise TypeError(f"the ends of a Range must be numbers, not {end!r}")
        if not (self.low < self.high and math.isfinite(self.high - self.low)):
            raise ValueError(f"a Range needs finite ends with low < high, not {self.low} and {self.high}")
        if self.log and self.low <= 0:
            raise ValueError(f"a Range with log=True must start above 0, not at {self.low}")
        list_shown(self)


def _is_number(value: object) -> bool:
    return isinstance(value, Real) and not isinstance(value, bool)


def has_integers(span: Range) -> bool:
    """Whether the values of a range are integers."""
    ends: list[object] = [span.low, span.high]
    return all(isinstance(end, Integral) for end in ends)


def describe_range(span: Range) -> str:
    """What a range accepts, in words."""
    kind = "an integer" if has_integers(span) else "a number"
    return f"{kind} from {_format_end(span, span.low)} to {_format_end(span, span.high)}"


def _format_end(span: Range, end: float) -> str:
    """With all its digits if rounding would leave the range, because a page of the book compares exactly."""
    text = format_value(end)
    return text if span.low <= float(text) <= span.high else repr(float(end))


def format_value(value: float) -> str:
    """A value with all the digits that somebody may have typed."""
    return f"{value:.15g}"


def convert_value(span: Range, value: object, name: str) -> float:
    """A number, or typed text, as an `int` or a `float` of the range. Raises a `ValueError` if it is none."""
    try:
        number = float(value.replace("−", "-")) if isinstance(value, str) else value
    except ValueError:
        number = None
    if isinstance(value, str):
        for end in (span.low, span.high):
            if number == float(format_value(end)):  # as the box shows it, which may be just outside the range
                number = end
    if isinstance(number, Real) and _is_number(number) and span.low <= float(number) <= span.high:
        if not has_integers(span):
            return float(number)
        if float(number).is_integer():
            return int(float(number))
    raise ValueError(f"{name} must be {describe_range(span)}, not {value!r}")


def list_shown(span: Range) -> dict[float, str | None]:
    """The values that a page shows, each with its text if it has one."""
    pairs = [one if isinstance(one, tuple) else (None, one) for one in span.shown]
    return {convert_value(span, value, "each value of shown"): text for text, value in pairs}


def list_stops(span: Range, start: float) -> list[float]:
    """The values of a slider in order: round ones, both ends, `start`, and those that a page shows."""
    candidates = _list_logarithmic(span) if span.log else _list_linear(span)
    stops = {
        value
        for value in (*candidates, span.low, span.high, start, *list_shown(span))
        if span.low <= value <= span.high
    }
    if has_integers(span):
        return sorted(int(value) for value in stops if float(value).is_integer())
    return sorted(map(float, stops))


def _list_linear(span: Range) -> list[float]:
    least = (span.high - span.low) / MAX_STEPS
    exponent = math.floor(math.log10(least))
    factor = next(factor for factor in (1, 2, 5, 10) if factor * 10.0**exponent >= least * (1 - 1e-9))
    step = factor * 10.0**exponent
    multiples = range(math.floor(span.low / step), math.ceil(span.high / step) + 1)
    return [
        float(f"{multiple * factor}e{exponent}") for multiple in multiples
    ]  # a product would give 0.30000000000000004


def _list_logarithmic(span: Range) -> list[float]:
    exponents = range(math.floor(math.log10(span.low)) - 1, math.ceil(math.log10(span.high)))
    return [float(f"{mantissa}e{exponent}") for exponent in exponents for mantissa in MANTISSAS]

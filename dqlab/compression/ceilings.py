"""The rule that divides the bits: all arrays have one step, but none may have more error than its ceiling.

The ceiling is the relative error of white noise at 45 % of the rate, which is below that of zeros at the default rate.
An array above it is scaled up, or *lifted*, until it just meets it. So a further bit lowers the ceiling, and leaves over
half of itself for a finer common step: no error rises, in total or in any array.

A rotation makes the error of an array hard to predict. The lifts are therefore found by encoding, a few times at most.
"""

from __future__ import annotations

import bisect
import functools
import itertools
import math
from collections.abc import Sequence

import numpy as np

from .description import LEVEL_RESOLUTION, MOST_LEVEL
from .entropy.classes import PER_OCTAVE
from .entropy.rates import predict_bits, predict_error, predict_snr
from .noise import MOST_OCTAVES, Reading

RATE_FRACTION = 0.45
AFFORDABLE_FRACTION = 0.9  # of the rate that exact arrays leave; every array can have that much
GRID_EXCESS = 2  # of the error on a grid, whose dither is not subtracted
SAFE_RATE = 1  # bits per entry, at which that fraction keeps an unbiased message better than zeros
TOLERANCE = 1.06  # by which an error may exceed its ceiling; the steps and levels are not much finer
SLACKS = (
    1.06,
    1.06,
    1.06,
    1.1,
    1.15,
    1.3,
    2,
    math.inf,
    math.inf,
    math.inf,
)  # by which it may fall short, in each attempt
LEVELS_PER_SNR = PER_OCTAVE / 2  # per octave of the SNR
MOST_SLOPE = 4  # of an array's response to a lift, relative to that of white noise; likewise its inverse
LEAST_MOVE = 0.25  # octaves of SNR from which that slope is measured
MOST_MOVE = 3 / 4  # of the bracket; otherwise it is halved
RISE_RESOLUTION = 1 / 128  # octaves of SNR
LEAST_LOG_SNR = -20  # to which an array whose error is accepted may sink
LOST_ERROR = 0.99  # of a biased message; such an array is mostly dropped, and its error says nothing about its SNR
LOST_LOG_SNR = -30  # below it, the codec may have rounded the entries to 0 before it predicted their noise
LOG_SNRS = np.arange(-60, 60, 0.125)


@functools.lru_cache(maxsize=4)
def choose_ceiling(bits: float, affordable: float, unbiased: bool, may_need_grid: bool) -> float:
    """The largest relative squared error of an array, if the lossy arrays have `affordable` bits per entry.

    A grid may get the whole rate. An array that may need one must do as well, or its error would rise once it does not.
    """
    ceiling = predict_white_error(RATE_FRACTION * bits)
    if may_need_grid:
        ceiling = min(ceiling, GRID_EXCESS * predict_white_error(bits))
    ceiling = max(ceiling, predict_white_error(AFFORDABLE_FRACTION * affordable))
    return ceiling if unbiased or ceiling < LOST_ERROR else math.inf  # a biased message can send zeros


def predict_white_error(rate: float) -> float:
    """Relative and squared, in an unbiased message."""
    snr = np.array(predict_snr(rate))
    return float(predict_error(snr, unbiased=True) / snr)


def meet_ceilings(readings: Sequence[Reading], levels: Sequence[float], slack: float) -> bool:
    """Whether no array is above its ceiling, and no lifted one is more than the factor `slack` below it."""
    ratios = [one.error / one.ceiling for one in readings]
    lifted = itertools.compress(ratios, levels)
    return max(ratios, default=0) <= TOLERANCE and min(lifted, default=1) >= 1 / slack


def infer_log_snrs(errors: np.ndarray, unbiased: bool) -> np.ndarray:
    """Those at which white noise has these errors."""
    log_errors = np.log2(predict_error(2**LOG_SNRS, unbiased)) - LOG_SNRS
    return np.asarray(np.interp(-np.log2(errors.clip(2.0**-MOST_OCTAVES)), -log_errors, LOG_SNRS))


class Lifts:
    """The secant method within a bracket, for all arrays at once. It sees each as the white noise that has its error."""

    def __init__(self, unbiased: bool, count: int) -> None:
        self.unbiased = unbiased
        self.last = np.full((2, count), np.nan)  # the true and the inferred log SNRs
        self.failed = np.full(count, -np.inf)  # the highest log SNR at which an array was above its ceiling
        self.passed = np.full(count, np.inf)  # and the lowest at which it was not

    def revise(self, readings: Sequence[Reading], levels: np.ndarray, is_urgent: bool) -> np.ndarray:
        """Better levels for the arrays' scales, none above 0. If it `is_urgent`, arrays return to an SNR that passed."""
        log_snrs, errors, ceilings, entries = np.array(readings).T
        inferred, targets = self.choose_targets(log_snrs, errors, ceilings)
        if is_urgent:
            targets = np.where(np.isfinite(self.passed + targets), self.passed, targets)
        lifts = -levels / LEVELS_PER_SNR
        # For each array, the rise of the common SNR at which it would meet its ceiling without a lift.
        needs = targets - log_snrs + lifts

        def count_bits(moves: np.ndarray) -> float:
            snrs = 2 ** (inferred + moves).clip(-MOST_OCTAVES, MOST_OCTAVES)
            return float(entries @ predict_bits(snrs, self.unbiased))

        # If the ceilings do not all fit, the largest array stays as it is, and all miss theirs alike.
        lowest = np.where(np.isfinite(needs), needs, lifts - log_snrs + LEAST_LOG_SNR).min()
        rises = np.arange(lowest, max(lowest, lifts.max()) + 1, RISE_RESOLUTION)
        spent = count_bits(np.zeros_like(lifts))
        fitting = bisect.bisect(rises, spent, key=lambda rise: count_bits(np.maximum(rise, needs) - lifts))
        rise = rises[max(fitting - 1, 0)]
        revised = -LEVELS_PER_SNR * np.maximum(needs - rise, 0)
        return np.asarray((np.rint(revised / LEVEL_RESOLUTION) * LEVEL_RESOLUTION).clip(-MOST_LEVEL))

    @np.errstate(invalid="ignore")
    def choose_targets(
        self, log_snrs: np.ndarray, errors: np.ndarray, ceilings: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """The log SNRs of white noise with these errors, and those at which the arrays should meet their ceilings."""
        wanted = infer_log_snrs(ceilings, self.unbiased)
        if self.unbiased:
            is_lost = log_snrs < LOST_LOG_SNR
            # Far above the ceiling, the margin for short arrays would exaggerate the lift.
            inferred = np.maximum(infer_log_snrs(errors, True), np.minimum(log_snrs, wanted - 2))
        else:
            is_lost = errors > LOST_ERROR
            inferred = infer_log_snrs(errors.clip(max=LOST_ERROR), False)
        inferred = np.where(is_lost, np.minimum(log_snrs, inferred), inferred)

        latest = np.array([log_snrs, np.where(is_lost, np.nan, inferred)])
        moves, responses = latest - self.last
        self.last = latest
        slopes = np.ones_like(moves)
        np.divide(responses, moves, out=slopes, where=(abs(moves) > LEAST_MOVE) & np.isfinite(responses))
        targets = log_snrs + (wanted - inferred) / slopes.clip(1 / MOST_SLOPE, MOST_SLOPE)

        has_failed = is_lost | (errors > ceilings)
        self.failed = np.where(has_failed, np.maximum(self.failed, log_snrs), self.failed)
        self.passed = np.where(has_failed, self.passed, np.minimum(self.passed, log_snrs))
        self.passed[self.passed <= self.failed] = np.inf  # another codec or rank has been chosen since
        is_too_far = abs(targets - log_snrs) > MOST_MOVE * (self.passed - self.failed)
        targets = np.where(is_too_far, (self.failed + self.passed) / 2, targets)
        return inferred, np.where(np.isfinite(ceilings), targets, -np.inf)

"""Finish a run without its springs: measure the gradient and the Hessian, take Newton's steps, and find the verdict.

An audit goes through an opening, a check and a survey. Then each step is tried by a check, and the Hessian is surveyed
again once it no longer serves. The run has converged if the decrement and its rounding are both small.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

import numpy as np

from .._links.commands import Action
from .._links.endings import STALLED, Ending, Outcome
from .._links.exact import inner, measure_length, measure_rows, mix
from .._links.reports import PRECISION, Check
from .._links.symbols import find_exponent
from .._local.lbfgs import LONGEST_RETRY, SHORTEST_RETRY
from .descent import Descent, measure_penalty
from .newton import TARGET, Newton, find_newton
from .rays import Ray, find_moved
from .survey import CLEAR, Hessian, Reach, Survey

# The decrement plus its rounding, over the spread, for float64 and float32. The largest error of a prediction was
# measured to be up to five times that.
ENOUGH = {False: 2e-7, True: 1e-5}
SURVEY_REACH = 0.003  # of the decrement, for a survey's probes. Longer secants of different rows fit no common Hessian
SHORTEST_PROBE = 100 * TARGET  # of the residual: a loss must be a parabola well beyond the last decrement
CONTRACTION = 0.25  # a step that shrinks the decrement less calls for a new survey
NO_CONTRACTION = 0.8
TAIL = 0.2  # of the slope that is left after Newton's step; on an exponential it is 1 / e
STRAIGHT = 0.7  # if more is left, the step is repeated at `LEAP` times its length
LEAP = 4.0
LATE = 1e-4  # of the squared decrement over the loss, below which a tail is followed to its end
JITTER = 10.0  # roundings by which the last steps may move the model to and fro
MOST_REPEATS = 12  # of a check, with a shorter step or with more bits
MOST_STRIKES = 3  # steps that lower neither the loss nor the decrement
MOST_PRECISION = 50
LASSO_CANCELLING = 1e7  # the lasso's step squares the columns' condition number


class Audit:
    """It issues commands until it has an `ending`. If it `may_give_way`, it ends at the first sign of a wall."""

    survey: Survey
    hessian: Hessian

    def __init__(self, descent: Descent, may_give_way: bool) -> None:
        self.links = descent.links
        self.descent = descent
        self.may_give_way = may_give_way
        self.ending: Ending | None = None
        self.newton: Newton | None = None  # the last one
        self.step: np.ndarray | None = None  # to the trial point
        self.slope = 0.0  # along that step, at its beginning
        self.ray: Ray | None = None
        self.growing: tuple[int, ...] = ()
        self.travel = 0.0  # since the survey
        self.repeats = 0
        self.strikes = 0

    def hear_opening(self) -> None:
        if self.newton is None:
            self.links.issue(Action.CHECK, PRECISION)
        else:
            self.begin_survey(self.newton.decrement)

    def begin_survey(self, decrement: float) -> None:
        links = self.links
        links.issue(Action.LAY_BASIS)
        residual = self.descent.measure_residual()
        rounding = links.epsilon * measure_length(links.model * links.roots)
        least = max(CLEAR * rounding, SHORTEST_PROBE * residual)
        self.survey = Survey(links, Reach(SURVEY_REACH * decrement, least, residual))
        self.travel = 0.0
        self.continue_survey()

    def hear_survey(self, reports: Sequence[list[np.ndarray]]) -> None:
        if self.ray is None:
            self.survey.hear(reports)
            self.continue_survey()
            return
        self.ray.hear(reports)
        if self.ray.is_over:
            self.follow_ray(self.ray)

    def continue_survey(self) -> None:
        survey = self.survey
        if self.may_give_way and survey.lopsided.any():
            self.ending = STALLED
        elif not survey.is_complete:
            survey.ask()
        elif survey.open:
            self.ending = STALLED
        elif survey.falling.any():
            moved = find_moved(mix(survey.falling, self.links.basis), survey.build_hessian())
            self.ending = Ending(Outcome.GROWING, tuple(moved.tolist()))
        else:
            self.hessian = survey.build_hessian()
            self.decide(find_newton(self.hessian, self.descent))

    def decide(self, newton: Newton) -> None:
        links = self.links
        survey = self.survey
        self.newton = newton
        if newton.error > max(newton.decrement, newton.floor) / 4 and self.repeats < MOST_REPEATS:
            self.repeats += 1
            links.issue(Action.CHECK, self.count_bits())
            return
        self.repeats = 0
        is_solved = newton.decrement <= newton.floor and not links.model[self.find_zeros(newton.step)].any()
        if not is_solved and self.strikes < MOST_STRIKES and math.isfinite(newton.decrement):
            self.try_step(newton.step)
        elif self.growing:
            self.ending = Ending(Outcome.GROWING, self.growing)
        elif self.travel > max(survey.reach.least, JITTER * newton.rounding):  # beyond what the probes vouch for
            links.issue(Action.OPEN)
        elif survey.lopsided.any():
            self.strikes = MOST_STRIKES
            self.aim_ray(survey.reach.least * mix(survey.lopsided, links.basis))
        elif survey.flat and not survey.is_deep:
            self.strikes = 0
            survey.deepen()
            survey.ask()
        else:
            self.conclude(newton)

    def find_zeros(self, step: np.ndarray) -> np.ndarray:
        """Which weights a lasso's step sets to 0."""
        is_zero: np.ndarray = (self.links.model + step == 0) & (self.links.options.penalties > 0)
        return is_zero

    def measure_cancelling(self) -> float:
        """By how much the terms of a prediction can exceed it."""
        return float(measure_rows(self.hessian.directions * self.links.roots).max(initial=1.0))

    def count_bits(self) -> int:
        return min(PRECISION + find_exponent(self.measure_cancelling()), MOST_PRECISION)

    def try_step(self, step: np.ndarray) -> None:
        links = self.links
        links.issue(Action.CHECK, self.count_bits(), *self.hessian.round_step(links, step, self.find_zeros(step)))
        self.step = links.trial - links.model
        self.slope = inner(self.descent.gradient, self.step)

    def hear_checks(self, checks: Sequence[Check]) -> None:
        links = self.links
        step = self.step
        self.step = None
        growth = measure_penalty(links.options.penalties, links.model, links.trial)
        is_kept = self.descent.judge(checks)
        if step is not None and is_kept:
            self.follow_step(step, growth)
        elif step is not None:
            self.shorten_step(step, self.slope + growth)
        elif not is_kept:
            self.ending = STALLED
        elif self.newton is not None:
            self.decide(find_newton(self.hessian, self.descent))
        elif links.options.penalties.any():  # the gradient does not vanish at the minimiser
            self.begin_survey(0.0)
        else:
            self.begin_survey(measure_length(self.descent.gradient / links.roots))

    def shorten_step(self, step: np.ndarray, slope: float) -> None:
        """To the vertex of the parabola through the slope and the rise, within limits."""
        self.repeats += 1
        if self.repeats < MOST_REPEATS:
            rise = self.descent.rise
            vertex = slope / (slope - rise) / 2 if slope < 0 < rise else 0.0
            self.try_step(min(max(vertex, SHORTEST_RETRY), LONGEST_RETRY) * step)
        else:
            self.strikes = MOST_STRIKES
            self.decide(find_newton(self.hessian, self.descent))

    def follow_step(self, step: np.ndarray, growth: float) -> None:
        """The step was kept, and has raised the penalty by `growth`. Go on with the same Hessian while that serves."""
        assert self.newton is not None
        before = self.newton.decrement
        newton = self.newton = find_newton(self.hessian, self.descent)
        self.travel += self.hessian.measure(step)
        was_shortened = self.repeats > 0
        self.repeats = 0
        if newton.decrement >= NO_CONTRACTION * before and (self.growing or not self.descent.has_fallen):
            self.strikes += 1
        slope = self.slope + growth
        left = (inner(self.descent.gradient, step) + growth) / slope if slope < 0 else 0.0
        serves = newton.decrement <= max(CONTRACTION * before, 4 * newton.error, 4 * newton.floor)
        is_late = before * before <= LATE * max(self.descent.fall, self.descent.magnitude)
        if serves or self.growing or self.strikes >= MOST_STRIKES:
            self.decide(newton)
        elif left > STRAIGHT and self.descent.has_fallen and not is_late and not was_shortened:
            self.try_step(LEAP * step)
        elif left > TAIL and is_late:
            self.aim_ray(step)
        else:
            self.links.issue(Action.OPEN)

    def aim_ray(self, step: np.ndarray) -> None:
        self.ray = Ray(self.survey, self.hessian, step, max(self.survey.reach.most, math.sqrt(self.descent.fall)))

    def follow_ray(self, ray: Ray) -> None:
        assert self.newton is not None
        self.ray = None
        if ray.weights.size:
            self.growing = tuple(ray.weights.tolist())
            self.strikes = 0
            self.newton = self.newton._replace(decrement=math.inf)
            self.try_step(ray.find_leap())
        elif self.strikes >= MOST_STRIKES:
            self.conclude(self.newton)
        else:
            self.links.issue(Action.OPEN)

    def conclude(self, newton: Newton) -> None:
        links = self.links
        doubtful = links.basis[np.flatnonzero(self.survey.lopsided)]
        is_solvable = not links.options.penalties.any() or self.measure_cancelling() < LASSO_CANCELLING
        is_near = newton.decrement + newton.error + newton.rounding <= ENOUGH[links.is_single] * newton.spread
        is_local = self.survey.reach.least <= newton.spread  # longer probes may have missed a curvature
        if is_near and is_local and is_solvable and not doubtful.size:
            self.ending = Ending(Outcome.CONVERGED, ())
        elif newton.decrement <= 100 * newton.floor or not is_solvable:
            rows = doubtful if doubtful.size else np.vstack([self.hessian.directions, links.model / newton.spread])
            blame = measure_rows((rows * self.hessian.roots).T)
            self.ending = Ending(Outcome.HIDDEN, tuple(np.flatnonzero(blame >= blame.max() / 10).tolist()))
        else:
            self.ending = STALLED

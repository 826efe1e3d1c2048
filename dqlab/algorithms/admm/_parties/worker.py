"""What only one worker knows: its loss, and where its local solver stands. It writes that worker's messages."""

from __future__ import annotations

import functools
import inspect
from typing import Any

import numpy as np

from ...._jit._generic import Verb, jit
from ...._jit.mixed import keep_library_compiled
from ....protocols import Problem
from ..._engine.invoke import call_box
from ..._engine.run import is_compiled
from .._links.exact import find_median, measure_length
from .._links.links import Links, Phase
from .._links.openings import FLAT, LINEAR, write_opening
from .._links.reports import Bound, Check, Probes, write_bound, write_check, write_survey
from .._links.signs import write_correction
from .._links.springs import apply_blocks
from .._links.symbols import find_exponent, round_to_grid, round_vector
from .._local.evaluations import Loss, evaluate_gradient, evaluate_value, move_to, start_worker
from .._local.lbfgs import LocalProblem, count_pairs, create_memory, select_memory
from .._local.local_problems import run_lbfgs
from .._verdict.proof import bound_excess
from .curvature import LEAST_WORK, OPENING_REACH, has_single_precision, measure_curvatures, measure_hessian

LOCAL_TOLERANCE = 0.8  # the local error over the correction, of which only signs are sent
NEGLIGIBLE = 8.0  # times the rounding of the state: a local residual that needs no gradient
BENT = -0.25  # a worker complains of a curvature below this multiple of its spring, well before the sum turns concave
LOPSIDED = 1.5  # a ratio of the curvatures on the two sides of a survey's probe, from which it is shortened
SURVEY_RETREAT = 4.0
NO_BLOCKS = np.empty((0, 0, 0))

# The same functions, compiled so that Python can call them.
FROM_PYTHON = {
    function: jit(inspect.unwrap(function))
    for function in (start_worker, move_to, evaluate_value, evaluate_gradient, has_single_precision, run_lbfgs)
}


class Worker:
    def __init__(self, problem: Problem, loss: Loss, rank: int, links: Links) -> None:
        self.problem = problem
        self.loss = loss
        self.rank = rank
        self.links = links
        self.link = links.locate(rank)
        self.is_compiled = is_compiled(problem, ())
        pairs = count_pairs(links.options.workers, links.folded.size)
        self.memory = select_memory(create_memory(1, links.folded.ravel(), pairs), 0)

    @property
    def gradients(self) -> int:
        """How many it has computed."""
        return int(self.memory.tally["gradients"][0])

    def call(self, function: Verb, *arguments: object) -> Any:
        """``function(problem, loss, memory, *arguments)``, compiled if the problem is."""
        if not self.is_compiled:
            return function(self.problem, self.loss, self.memory, *arguments)
        return call_box(FROM_PYTHON[function], True, self.problem, self.loss, self.memory, *arguments, name="ADMM")

    @np.errstate(all="ignore")  # trial points may overflow the loss, and are then rejected
    def write_message(self) -> np.ndarray:
        """This round's bits, one in each entry."""
        if self.is_compiled:
            return self.compose_message()
        with keep_library_compiled():  # once per message, since it takes longer than a small gradient
            bits: np.ndarray = call_box(lambda problem: self.compose_message(), False, self.problem)
        return bits

    def compose_message(self) -> np.ndarray:
        if self.links.phase is Phase.CORRECTION:
            return self.correct()
        if self.links.phase is Phase.OPENING:
            return self.open()
        if self.links.phase is Phase.CHECK:
            return write_check(self.check())
        if self.links.phase is Phase.PROOF:
            return write_bound(self.bound())
        assert self.links.probes is not None
        return write_survey(self.survey(self.links.probes))

    def visit(self, point: np.ndarray) -> bool:
        """Have the value and the gradient at this point in `memory`. Return whether they are finite."""
        padded = self.links.fold(point).ravel()
        return np.array_equal(padded, self.memory.point) or self.call(move_to, padded)

    def open(self) -> np.ndarray:
        links = self.links
        if links.round == 0:
            self.call(start_worker)
        self.visit(links.model)
        self.memory.tally["pairs"] = 0
        evaluate = functools.partial(self.call, evaluate_gradient)
        point, gradient = self.memory.point[: links.dim], self.memory.gradient[: links.dim]
        key = links.derive_message_key(self.rank)
        curvatures, steps = measure_curvatures(evaluate, point, self.memory.tally["value"][0], gradient, key)
        curvatures[(curvatures == 0) & (gradient != 0)] = LINEAR
        is_single = self.call(has_single_precision, steps) if links.round == 0 else links.is_single
        hessian = self.measure_matrix(curvatures, is_single) if links.has_matrix_opening else None
        return write_opening(curvatures, is_single, hessian)

    def measure_matrix(self, curvatures: np.ndarray, is_single: bool) -> np.ndarray:
        point = self.links.model
        gradient = self.memory.gradient[: point.size]
        decrements = np.where(curvatures > 0, gradient * gradient / curvatures, 0.0)
        work = (
            max(
                OPENING_REACH * OPENING_REACH * find_median(decrements), LEAST_WORK * abs(self.memory.tally["value"][0])
            )
            or 1.0
        )

        def respond(step: np.ndarray) -> np.ndarray:
            change: np.ndarray = self.call(evaluate_gradient, point + step) - gradient
            return change

        return measure_hessian(respond, curvatures, gradient, work, FLAT[is_single])

    def correct(self) -> np.ndarray:
        links = self.links
        stretch, _, suits = self.call(run_lbfgs, self.pose_problem())
        correction = np.where(np.isfinite(stretch), stretch, 0.0).reshape(links.shape)
        key = links.derive_message_key(self.rank)
        return write_correction(links.up, key, links.scales[self.link], correction, not suits)

    def pose_problem(self) -> LocalProblem:
        links = self.links
        duals = links.springs.duals[self.link]
        axes = links.springs.axes[self.link]
        force = links.ties.forces[self.link]
        size = measure_state(duals, axes, links.folded, force)
        is_diagonal = duals.shape[1] == 1
        return LocalProblem(
            centre=links.folded.ravel(),
            force=force.ravel(),
            duals=NO_BLOCKS if is_diagonal else duals,
            axes=NO_BLOCKS if is_diagonal else axes,
            roots=duals.ravel() if is_diagonal else np.empty(0),
            size=size,
            negligible=NEGLIGIBLE * links.epsilon * size,
            tolerance=LOCAL_TOLERANCE,
            least_curvature=BENT,
        )

    def check(self) -> Check:
        links = self.links
        digest = links.digest_link(self.rank)
        best = self.call(evaluate_value, links.best)
        present = self.call(evaluate_value, links.trial)
        if not np.isfinite(present - best) or (links.precision > 0 and not self.visit(links.trial)):
            return Check(np.inf, digest, 0, 0, np.empty(0, np.int64))
        magnitude = find_exponent(min(abs(best), abs(present)))
        if links.precision == 0:
            return Check(present - best, digest, magnitude, 0, np.empty(0, np.int64))
        excess = (self.memory.gradient - links.ties.forces[self.link].ravel())[: links.dim] / links.roots
        grid = np.ldexp(measure_length(excess) / np.sqrt(links.dim), -links.precision)
        return Check(present - best, digest, magnitude, *round_vector(excess, grid))

    def bound(self) -> Bound:
        links = self.links
        excess = self.call(evaluate_gradient, links.trial) - links.unfold(links.ties.forces[self.link])
        return Bound(bound_excess(links, excess, self.memory.tally["value"][0]), links.digest_link(self.rank))

    def survey(self, probes: Probes) -> list[np.ndarray]:
        """Secants of the true gradient, on both sides of the model. The ray is followed only forwards."""
        links = self.links
        self.visit(links.model)
        gradient = self.memory.gradient[: links.dim]
        directions = links.basis[np.concatenate([probes.settled, probes.rows])]
        rows = []
        for place, (row, length) in enumerate(zip(probes.rows, probes.lengths, strict=True)):
            direction = links.basis[row]
            if row == links.dim:
                ahead = self.call(evaluate_gradient, links.model + length * direction)
                behind = 2 * gradient - ahead
            else:
                length, ahead, behind = self.probe_sides(direction, max(probes.longest, length), length)
            middle = gradient if place < probes.first_long else 0.0
            forwards = direction @ (ahead - middle)
            backwards = direction @ (middle - behind)
            crossed = directions[: probes.settled.size + place] @ (ahead - behind) / 2
            rows.append(round_to_grid(np.r_[forwards, forwards - backwards, crossed] / length, probes.grid))
        return rows

    def probe_sides(
        self, direction: np.ndarray, length: float, shortest: float
    ) -> tuple[float, np.ndarray, np.ndarray]:
        """A length, and the gradients at both ends. Retreat from a wall on one side, or if the row is too long."""
        point = self.links.model
        middle = direction @ self.memory.gradient[: point.size]
        work = (SURVEY_RETREAT * length) ** 2
        while True:
            ahead = self.call(evaluate_gradient, point + length * direction)
            behind = self.call(evaluate_gradient, point - length * direction)
            sides = np.abs([direction @ ahead - middle, middle - direction @ behind])
            is_even = sides.max() <= max(LOPSIDED * sides.min(), length)
            if length <= shortest or (is_even and sides.max() * length <= work):
                return length, ahead, behind
            length = max(length / SURVEY_RETREAT, shortest)


def measure_state(duals: np.ndarray, axes: np.ndarray, model: np.ndarray, force: np.ndarray) -> float:
    return measure_length(apply_blocks(duals, model)) + measure_length(apply_blocks(axes, force))

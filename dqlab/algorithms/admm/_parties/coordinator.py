"""The server's side of a run: it answers a round's messages with one broadcast, and decides which round comes next."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import cast

import numpy as np

from .._links.commands import Action, write_commands
from .._links.endings import STALLED, Ending, Outcome
from .._links.exact import measure_length
from .._links.forces import find_steps, sum_forces
from .._links.links import Correction, Links, Phase, Report
from .._links.openings import Opening, pool_openings, read_opening, write_opening
from .._links.options import MOST_ROUNDS, Options
from .._links.parsing import read_report, read_signs
from .._links.reports import Bound, Check
from .._links.signs import write_correction
from .._links.springs import apply_blocks
from .._links.symbols import list_gaps, write_list
from .._verdict.audit import Audit
from .._verdict.descent import Descent
from .._verdict.proof import FIRST_PRECISION, Proof
from .._verdict.rays import FarCheck
from .._verdict.wide_audit import WideAudit

MOST_SURVEYED = 1024  # weights. A survey costs two gradients per weight, and a few bits per pair of weights
# Corrections of this size, beside the model and the forces, call for an audit.
AUDIT_TOLERANCE = 1e-9
WIDE_TOLERANCE = 2e-14  # also while a proof may still come, which is much cheaper
SINGLE_TOLERANCE = 1e-5
PATIENCE = 40  # bits per coordinate between two checks; easy problems are solved before the first
PROGRESS = 4.0  # between two checks; if the corrections shrink by less, Newton's steps are cheaper
WIDE_PROGRESS = 2.0
STEEP_FALL = (
    0.01  # of the loss's fall so far; while it falls by more between two checks, the corrections need not shrink
)
ALARM = 1e3  # a growth of the corrections that calls for a check at once
MOST_SETBACKS = 3  # audits after which the springs try again; before the last, a wide model is surveyed too


class Coordinator:
    """`reply` takes a round's messages, or raises and changes nothing."""

    def __init__(self, x0: np.ndarray, options: Options, mu: float = 0.0) -> None:
        self.links = Links(x0, options, np.arange(options.workers))
        self.descent = Descent(self.links)
        self.proof = Proof(self.descent, mu)
        self.audit: Audit | WideAudit | FarCheck | None = None
        self.penalties = self.links.fold(options.penalties * options.workers)  # for the sum of the workers' losses
        coverage = min(self.links.up.signs / self.links.shape[1], 1.0)
        self.patience = round(PATIENCE * options.workers / options.participants / coverage)
        self.lengths = np.full(options.workers, np.inf)  # of each worker's last correction
        self.age = 0  # the corrections since the last check
        self.shortest = math.inf  # the least error among them
        self.benchmark = math.inf  # the same for the period before
        self.is_settled = False
        self.may_resume = True  # the springs have not raised the loss
        self.has_rewound = False
        self.setbacks = 0

    @property
    def is_wide(self) -> bool:
        return self.links.shape[0] > 1

    @np.errstate(all="ignore")  # a run that overflows goes back to its best model
    def reply(self, messages: Sequence[np.ndarray]) -> np.ndarray:
        """Take the bits of every sender, in their order, and return those of the broadcast."""
        links = self.links
        reports = {
            rank: self.parse_report(rank, bits) for rank, bits in zip(links.senders.tolist(), messages, strict=True)
        }
        links.hear_workers(reports)
        body = np.empty(0, np.uint8)
        if links.phase is Phase.CORRECTION:
            body = self.answer_corrections(cast(dict[int, Correction], reports))
        elif links.phase is Phase.OPENING:
            body = self.answer_openings(cast(list[Opening], [*reports.values()]))
        elif links.phase is Phase.CHECK:
            self.answer_checks(cast(list[Check], [*reports.values()]))
        elif links.phase is Phase.PROOF:
            self.answer_bounds(cast(list[Bound], [*reports.values()]))
        else:
            cast(Audit, self.audit).hear_survey(cast(list[list[np.ndarray]], [*reports.values()]))
        if self.audit is not None and self.audit.ending is not None:
            self.end_audit(self.audit.ending)
        self.secure_model()
        is_ordinary = links.phase is Phase.CORRECTION and not links.commands
        if is_ordinary and links.options.wants_proof and self.proof.is_promising():
            links.issue(Action.PROVE)
        key = links.derive_message_key("commands")
        return write_commands(links.end_round(), body, key)

    def parse_report(self, rank: int, bits: np.ndarray) -> Report:
        try:
            return read_report(self.links, rank, bits)
        except ValueError as error:
            raise ValueError(
                f"messages: rank {rank} cannot have written its message in round {self.links.round}, since {error}; "
                "pass every peer's bytes unchanged, in the order of the ranks. If an earlier message was altered, "
                "swapped or repeated, the peers no longer agree, and must start again"
            ) from None

    def answer_openings(self, openings: Sequence[Opening]) -> np.ndarray:
        links = self.links
        mean, hessian = pool_openings(openings, links.has_matrix_opening)
        body = write_opening(mean, any(opening.is_single for opening in openings), hessian)
        links.follow_body(read_opening(body, links.dim, links.has_matrix_opening)[0], np.empty(0, np.int64))
        if isinstance(self.audit, Audit | WideAudit):
            self.audit.hear_opening()
        elif self.proof.needs_start:
            links.issue(Action.CHECK, FIRST_PRECISION)
        return body

    def answer_corrections(self, corrections: dict[int, Correction]) -> np.ndarray:
        links = self.links
        steps = find_steps(links.springs.duals, sum_forces(links.ties.forces), links.folded, self.penalties)
        steps *= links.is_used | (self.penalties > 0)
        scaled = apply_blocks(links.units.duals[0], steps)
        for rank, correction in corrections.items():
            self.lengths[rank] = measure_length(correction.vector)
        error = measure_length(self.lengths) / math.sqrt(self.lengths.size) + measure_length(scaled)
        if not math.isfinite(error):
            scaled.fill(0.0)
        body = write_correction(links.down, links.derive_message_key("server"), links.scales[-1], scaled, False)
        step = read_signs(links, links.down, "server", links.scales[-1], body)[0]
        toggled = np.empty(0, np.int64)
        if links.options.penalties.any():
            toggled = np.flatnonzero(((links.folded + steps == 0) & (self.penalties > 0)) != links.is_zero)
            body = np.concatenate([body, write_list(list_gaps(toggled))])
        links.follow_body(step, toggled)
        self.watch_progress(error)
        return body

    def watch_progress(self, error: float) -> None:
        """These lengths are in the springs' units. They decide when to look at the loss, and never the verdict."""
        links = self.links
        if self.age == 0 and self.benchmark == math.inf:
            self.benchmark = error
        self.age += 1
        self.shortest = min(self.shortest, error)
        tolerance = WIDE_TOLERANCE if self.is_wide or links.options.wants_proof else AUDIT_TOLERANCE
        if links.is_single:
            tolerance = SINGLE_TOLERANCE
        size = measure_length(apply_blocks(links.units.duals[0], links.folded))
        size += self.descent.measure_residual() + AUDIT_TOLERANCE * measure_length(links.start * links.roots)
        self.is_settled = error <= tolerance * size
        if self.is_settled or self.age >= self.patience or not error < ALARM * self.shortest:
            links.issue(Action.CHECK, 0)

    def answer_bounds(self, bounds: Sequence[Bound]) -> None:
        if self.proof.holds_by_bounds(bounds):
            self.finish_proved()
        else:
            self.links.issue(Action.RESUME)

    def finish_proved(self) -> None:
        self.audit = None
        self.links.issue(Action.FINISH, Outcome.PROVED, [])

    def answer_checks(self, checks: Sequence[Check]) -> None:
        if self.audit is not None:
            has_gradients = self.links.precision > 0
            self.audit.hear_checks(checks)
            is_kept = any(command.action is Action.KEEP for command in self.links.commands)
            if has_gradients and is_kept and self.proof.holds_by_check():
                self.finish_proved()
        elif self.proof.needs_start:
            self.descent.judge(checks)
            self.answer_start()
        elif self.links.shelved is not None:
            self.descent.begin_again(checks)
            self.begin_audit(Audit(self.descent, may_give_way=False))
        else:
            self.end_period(self.descent.judge(checks))

    def answer_start(self) -> None:
        links = self.links
        if not self.proof.note_start():
            links.issue(Action.CHECK, 2 * links.precision)
        elif self.proof.holds_by_check():
            self.finish_proved()
        else:
            self.descent.magnitude = 0.0  # the loss at the start says nothing about the last residuals
            links.issue(Action.RELEASE)
            links.issue(Action.RESTART)

    def end_period(self, is_kept: bool) -> None:
        links = self.links
        is_advancing = self.shortest * (WIDE_PROGRESS if self.is_wide else PROGRESS) < self.benchmark
        is_advancing |= -self.descent.rise > STEEP_FALL * self.descent.fall
        self.is_settled &= is_kept
        self.may_resume = is_kept
        self.benchmark = self.shortest if is_kept else math.inf
        self.shortest = math.inf
        self.age = 0
        if is_kept and is_advancing and not self.is_settled:
            links.issue(Action.RESUME)
            return
        needs_survey = not self.is_wide or self.setbacks >= MOST_SETBACKS - 1 or (links.is_single and is_kept)
        if needs_survey and links.dim <= MOST_SURVEYED:
            self.begin_audit(Audit(self.descent, may_give_way=self.may_rewind))
        elif links.is_single and self.is_settled:
            links.issue(Action.FINISH, Outcome.TOO_COARSE, [])
        else:
            self.begin_audit(WideAudit(self.descent))

    def begin_audit(self, audit: Audit | WideAudit) -> None:
        self.audit = audit
        self.links.issue(Action.OPEN)

    @property
    def may_rewind(self) -> bool:
        return not self.has_rewound and not np.array_equal(self.links.model, self.links.start)

    def end_audit(self, ending: Ending) -> None:
        """Give the verdict, or try another way.

        Springs can carry a weight so far that its rows have no curvature left, and then no survey makes sense of the
        loss. Newton's steps from the start do not. Where these fail in turn, as on a loss with kinks, springs do better.
        """
        links = self.links
        audit = self.audit
        self.audit = None
        self.benchmark = math.inf
        if self.descent.unshelve() and ending.outcome is Outcome.CONVERGED:  # at a worse stationary point
            ending = STALLED
        is_stalled = ending.outcome is Outcome.STALLED
        has_failed = is_stalled or ending.outcome is Outcome.HIDDEN
        may_be_separated = self.descent.fall > 0 and links.model.any() and not links.options.penalties.any()
        if has_failed and may_be_separated and isinstance(audit, Audit):
            self.audit = FarCheck(links, links.model != 0, ending)
        elif is_stalled and isinstance(audit, WideAudit):
            self.setbacks += 1
            links.issue(Action.RESUME if self.may_resume and self.setbacks % 2 else Action.RESTART)
        elif has_failed and self.may_rewind:
            self.has_rewound = True
            self.descent.rewind()
        elif is_stalled and self.setbacks < MOST_SETBACKS:
            self.setbacks += 1
            links.issue(Action.OPEN)
        else:
            links.issue(Action.FINISH, ending.outcome, list_gaps(np.array(ending.weights, np.int64)))

    def secure_model(self) -> None:
        """Let the last of `MOST_ROUNDS` leave the model with the lowest loss."""
        links = self.links
        is_correcting = links.phase is Phase.CORRECTION or (links.phase is Phase.OPENING and not links.commands)
        if links.round == MOST_ROUNDS - 2 and is_correcting:
            if links.phase is Phase.OPENING:
                links.issue(Action.RESTART)
            links.issue(Action.CHECK, 0)
        elif links.round == MOST_ROUNDS - 1 and links.shelved is not None:
            self.audit = None
            self.descent.unshelve()
            links.issue(Action.OPEN)

"""What both ends of a link know. It follows from that link's own messages and the broadcasts alone."""

from __future__ import annotations

import enum
import hashlib
import math
from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike

from .commands import Action, Command
from .endings import Ending, Outcome
from .exact import derive_key, draw_rotation, draw_senders, mix
from .first_springs import start_springs
from .forces import Ties, absorb_corrections, decode_steps, follow_model
from .learning import Gains
from .openings import Opening, fill_curvatures
from .options import Options
from .reports import Bound, Check, Probes
from .signs import Code
from .springs import choose_shape, create_springs, fold
from .symbols import add_gaps, find_exponent, list_gaps, round_vector

RELAXATION = 0.85  # with 1, flat and rigid directions lose no energy
BOLD_ROUNDS = 35  # without relaxation at first: signs understate a correction, and easy problems end about then
GAINS = Gains(shape=0.55, size=0.25, alone=0.12)
DIAGONAL_GAINS = Gains(shape=0.0, size=0.25, alone=0.4)
UNIT_GAINS = Gains(shape=0.3, size=0.0, alone=0.1)  # the code has a scale, so the size of the units does not matter
MOST_INDEX_BITS = 6  # for 64 rotations; with 16 the totals of the three tables were 1 to 4 % higher
SEARCH = 2**16  # multiplications for all candidates of a block. In wide blocks the best of 4 is nearly as good
GRID = 1.5  # between two scales; finer ones take more bits, and coarser ones more rounds
UP_ROUNDING = 1.176  # below the root of `GRID`, since a correction that is too large does more harm than one too small
DOWN_ROUNDING = 1.35  # above it, since signs understate a step
SCALE_SHRINKAGE = 0.6  # per round, at one bit per coordinate
CAUTION = 2  # a rise of the loss divides the pace of learning by this
SLOWEST = 0.25  # an audit's trials may rise often, and the springs must still learn afterwards
STEEPEST = 1e6  # the most by which the root of a curvature grows during a run; more comes from a probe that met a wall
DOUBLE = 2.0**-53
SINGLE = 2.0**-24


class Phase(enum.Enum):
    """The kind of the next round."""

    OPENING = enum.auto()
    CORRECTION = enum.auto()
    CHECK = enum.auto()
    SURVEY = enum.auto()
    PROOF = enum.auto()
    DONE = enum.auto()


class Correction(NamedTuple):
    """Also a step of the server, in its units."""

    vector: np.ndarray
    scales: np.ndarray
    complains: bool


Report = Opening | Correction | Check | Bound | list[np.ndarray]


class Broadcast(NamedTuple):
    body: Opening | Correction | None
    toggled: np.ndarray  # the weights that a lasso's step newly sets to 0, or no longer does
    commands: list[Command]


class Links:
    """The state of the links of these ranks."""

    def __init__(self, x0: np.ndarray, options: Options, ranks: np.ndarray) -> None:
        self.options = options
        self.dim = x0.size
        self.ranks = ranks
        shape = choose_shape(self.dim, options.workers)
        self.shape = shape[0], shape[2]
        self.up = create_code(options.seed, options.rate, shape[2], UP_ROUNDING)
        self.down = create_code(options.seed, 1.0, shape[2], DOWN_ROUNDING)
        self.springs = create_springs(ranks.size, shape)
        self.units = create_springs(1, shape)  # of the server's steps
        self.ties = Ties(*np.zeros((3, ranks.size, *self.shape)))
        self.scales = np.ones((ranks.size + 1, shape[0]))  # of each worker's last correction, and of the last step
        self.pace = options.participants / options.workers  # of learning
        self.folded = self.fold(x0)  # the model
        self.step = np.zeros(self.shape)
        self.is_zero = np.zeros(self.shape, bool)
        self.start = x0.copy()
        self.best = self.start  # the last point that has passed its check
        self.best_forces = self.ties.forces.copy()
        self.shelved: tuple[np.ndarray, np.ndarray] | None = None  # both, while an audit begins again at the start
        self.trial = self.best  # the point of a check
        self.precision = 0  # bits per entry of the gradient that a check asks for
        self.openings: dict[int, Opening] = {}  # the last one of each link, and under -1 the server's
        self.roots = np.ones(self.dim)  # of the mean curvatures
        self.first_roots = self.roots
        self.is_used = np.zeros(self.shape, bool)  # some loss depends on the weight
        self.is_single = False  # the precision of the gradients
        self.basis = np.empty((0, self.dim))  # of a survey; after the last row comes one for a ray
        self.probes: Probes | None = None
        self.ending: Ending | None = None
        self.phase = Phase.OPENING
        self.round = 0
        self.commands: list[Command] = []  # of this round
        self.senders = np.arange(options.workers)

    @property
    def model(self) -> np.ndarray:
        """A view, which later rounds change."""
        return self.unfold(self.folded)

    @property
    def epsilon(self) -> float:
        return SINGLE if self.is_single else DOUBLE

    @property
    def lowest(self) -> np.ndarray:
        """The model with the lowest loss that was checked, or nearly."""
        return self.best if self.shelved is None else self.shelved[0]

    @property
    def is_diagonal(self) -> bool:
        return self.springs.duals.shape[2] < self.shape[1]

    @property
    def has_matrix_opening(self) -> bool:
        return self.shape[0] == 1 and not self.is_diagonal

    def fold(self, vectors: np.ndarray) -> np.ndarray:
        return fold(vectors, self.shape, 0.0)

    def unfold(self, folded: np.ndarray) -> np.ndarray:
        return folded.reshape(*folded.shape[:-2], -1)[..., : self.dim]

    def round_step(
        self, step: np.ndarray, error: float, is_zero: np.ndarray | None = None
    ) -> tuple[int, np.ndarray, np.ndarray]:
        """The lists from which `add_step` restores it, up to this error in the units of `roots`."""
        zeros = np.flatnonzero([] if is_zero is None else is_zero)
        scaled = step * self.roots
        scaled[zeros] = 0.0
        return *round_vector(scaled, error), list_gaps(zeros)

    def locate(self, rank: int) -> int:
        """The index of this rank's link."""
        return int(rank - self.ranks[0])

    def derive_message_key(self, sender: int | str) -> int:
        return derive_key(self.options.seed, self.round, sender)

    def digest_link(self, rank: int) -> int:
        state = np.concatenate([self.trial, self.unfold(self.ties.forces[self.locate(rank)])])
        content = (np.nan_to_num(state) + 0.0).astype("<f8").tobytes()  # processors differ in the sign of NaN
        return int.from_bytes(hashlib.blake2b(content, digest_size=4).digest())

    def hear_workers(self, reports: dict[int, Report]) -> None:
        """Take the reports of those senders whose links these are, by rank."""
        corrections = {}
        for rank, report in reports.items():
            link = self.locate(rank)
            if isinstance(report, Correction):
                corrections[link] = report
                self.scales[link] = report.scales
            elif isinstance(report, Opening):
                self.openings[link] = report
            elif isinstance(report, Check) and report.excess.size:
                self.unfold(self.ties.forces[link])[:] += np.ldexp(self.roots, report.exponent) * report.excess
        if corrections:
            is_bold = self.round <= BOLD_ROUNDS and self.options.rate <= 1
            relaxation = self.options.relaxation or (1.0 if is_bold else RELAXATION)
            vectors = relaxation * np.array([one.vector for one in corrections.values()])
            complaints = np.array([one.complains for one in corrections.values()])
            gains = DIAGONAL_GAINS if self.is_diagonal else GAINS
            absorb_corrections(self.springs, self.ties, np.array([*corrections]), vectors, complaints, gains, self.pace)

    def hear_server(self, broadcast: Broadcast) -> None:
        """The server takes the same three steps, but decides on its commands after the first."""
        self.follow_body(broadcast.body, broadcast.toggled)
        for action, lists in broadcast.commands:
            self.issue(action, *lists)
        self.end_round()

    def follow_body(self, body: Opening | Correction | None, toggled: np.ndarray) -> None:
        if isinstance(body, Opening):
            self.openings[-1] = body
            self.roots = np.sqrt(fill_curvatures(body.measure_diagonal()))
            if self.round == 0:
                self.first_roots = self.roots
            self.roots = np.minimum(self.roots, STEEPEST * self.first_roots)
            self.unfold(self.is_used)[:] |= body.curvatures != 0
            self.is_single |= body.is_single
        elif isinstance(body, Correction):
            self.is_zero.ravel()[toggled] ^= True
            self.move_model(body)

    def issue(self, action: Action, *values: ArrayLike) -> None:
        """Carry out a command, and note it for the broadcast."""
        lists = tuple(np.array(one, np.int64, ndmin=1) for one in values)
        self.commands.append(Command(action, lists))
        getattr(self, action.name.lower())(*lists)

    def end_round(self) -> list[Command]:
        """Return the round's commands. An opening without any is followed by corrections with diagonal springs."""
        commands = self.commands
        if self.phase is Phase.OPENING and not commands:
            self.restart()
        self.commands = []
        self.round += 1
        self.senders = np.arange(self.options.workers)
        has_moved = self.phase is Phase.CORRECTION and self.step.any()
        if has_moved and self.options.participants < self.options.workers:
            key = self.derive_message_key("senders")
            self.senders = draw_senders(key, self.options.workers, self.options.participants)
        return commands

    def move_model(self, step: Correction) -> None:
        self.scales[-1] = step.scales
        self.step = decode_steps(self.units, self.step, step.vector, self.folded, self.is_zero, UNIT_GAINS)
        self.step *= self.is_used | self.is_zero  # the rotation has carried noise into the other weights
        self.folded += self.step
        follow_model(self.springs.duals, self.ties, self.step)

    # The commands.

    def open(self) -> None:
        self.phase = Phase.OPENING

    def resume(self) -> None:
        self.phase = Phase.CORRECTION

    def check(self, precision: np.ndarray, *step: np.ndarray) -> None:
        """Ask for the loss at the model, or at the end of a step from it."""
        self.trial = self.add_step(self.model, *step) if step else self.model.copy()
        self.precision = precision.item()
        self.phase = Phase.CHECK

    def prove(self) -> None:
        """Ask how far each worker's gradient at the model is from its force."""
        self.trial = self.model.copy()
        self.phase = Phase.PROOF

    def release(self) -> None:
        """Forget the gradients at the start. The first springs are too soft for a step along all of them at once."""
        self.ties.forces.fill(0.0)
        self.best_forces.fill(0.0)

    def add_step(self, point: np.ndarray, exponent: np.ndarray, levels: np.ndarray, zeros: np.ndarray) -> np.ndarray:
        end: np.ndarray = point + np.ldexp(1 / self.roots, exponent.item()) * levels
        end[add_gaps(zeros)] = 0.0
        return end

    def keep(self) -> None:
        """The trial point has passed its check."""
        self.best = self.trial
        self.model[:] = self.trial
        self.best_forces[:] = self.ties.forces

    def retreat(self) -> None:
        """It has not: go back, and learn more slowly."""
        self.model[:] = self.best
        self.ties.forces[:] = self.best_forces
        self.pace = max(self.pace / CAUTION, SLOWEST * self.options.participants / self.options.workers)

    def rewind(self) -> None:
        """Shelve the best model, and check the start."""
        self.shelved = self.best, self.best_forces.copy()
        self.ties.forces.fill(0.0)
        self.model[:] = self.start
        self.check(np.zeros(1, np.int64))

    def unshelve(self, is_lower: np.ndarray) -> None:
        """Go back to the shelved model if its loss is lower, and forget it."""
        assert self.shelved is not None
        if is_lower.item():
            self.trial, self.ties.forces[:] = self.shelved
            self.keep()
        self.shelved = None

    def lay_basis(self) -> None:
        """An opening tends to overstate curvatures, so the rows are longer than it suggests."""
        self.basis = np.vstack([2 * self.openings[-1].build_factors()[1], np.zeros(self.dim)])

    def survey(self, settled: np.ndarray, rows: np.ndarray, exponents: np.ndarray, terms: np.ndarray) -> None:
        lengths = np.ldexp(1.0, np.cumsum(exponents))
        self.probes = Probes(
            add_gaps(settled), add_gaps(rows), lengths[:-1], lengths[-1], int(terms[0]), 1 / int(terms[1])
        )
        self.phase = Phase.SURVEY

    def recombine(self, terms: np.ndarray, levels: np.ndarray) -> None:
        """Replace a row of the basis by a combination of rows."""
        row, exponent = terms
        self.basis[row] = mix(math.ldexp(1.0, int(exponent)) * levels, self.basis)

    def aim(self, *step: np.ndarray) -> None:
        self.basis[-1] = self.add_step(np.zeros(self.dim), *step)

    def finish(self, outcome: np.ndarray, weights: np.ndarray) -> None:
        self.ending = Ending(Outcome(outcome.item()), tuple(add_gaps(weights).tolist()))
        self.phase = Phase.DONE

    def restart(self) -> None:
        """Begin corrections with the springs of the last opening."""
        own = [self.openings[link] for link in range(self.ranks.size)]
        start_springs(self.springs, self.units, own, self.openings[-1])
        self.ties.offsets.fill(0.0)
        self.ties.travels.fill(0.0)
        self.step.fill(0.0)
        self.scales.fill(1.0)
        self.phase = Phase.CORRECTION


def create_code(seed: int, rate: float, width: int, rounding: float) -> Code:
    signs = max(round(rate * width), 1)
    index_bits = min(MOST_INDEX_BITS, width // 2, find_exponent(SEARCH / (width * width)))
    shrinkage = 1 - (1 - SCALE_SHRINKAGE) * min(signs / width, 1.0)
    rotation = np.tile(draw_rotation(derive_key(seed, "rotation"), width), (2, 1))
    return Code(rotation, signs, index_bits, GRID, rounding, shrinkage)

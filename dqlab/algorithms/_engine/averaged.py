"""What algorithms that query an oracle and average their iterates share: checks, records, bits, the run that they return."""

import math
from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple, cast

import numpy as np

from ..._jit._arrays import copy_to
from ..._jit._generic import given_name
from ...problems import conjugate, query, value
from ...problems._parts.minimiser import distance_to_minimiser
from ...problems.oracles import checked_point
from ...quantizers import Identity, domain, second_moment_bound, stretch
from ...streams import stream
from .assumptions import review_run
from .execution import gather_run, price_link, run_loop
from .histories import HasSteps, is_metric
from .limits import check_steps
from .options.controls import read_spaced_record, refuse_slope
from .options.setting import Setting
from .random_worker import RandomWorker, replay_senders
from .run import Run
from .traces import measure, observe
from .traffic import add_by_sender
from .transport.channels import open_channel
from .transport.keys import DRAWN
from .transport.wire import build_wire

if TYPE_CHECKING:
    from matplotlib.axes import Axes

ATTRIBUTES = ("dim", "p", "bound", "domain", "minimum", "minimiser", "surely")


@dataclass(frozen=True, eq=False, repr=False)
class AveragedRun(Run):
    """A finished run of T queries, recorded at some of them.

    Histories have one entry per recorded step, so that any two can be plotted against each other; only `inputs` and `outside` have one
    per query. At step t, `loss` is f(average of the first t iterates), `distance` that average's distance to the oracle's minimiser,
    and `bits_up`, `bits_down` and `seconds` are what t steps cost; the first entry is t = 0, the starting point. `ranges` is empty:
    nothing is scaled.

    Parameters
    ----------
    recorded : array of int
        The steps t.
    average : array, shape (n,)
        The mean of x_0, ..., x_{T-1}: the answer.
    minimum : float
        f*. If the oracle does not know it, this and the gaps are NaN, and the run prints and plots its loss.

    Examples
    --------
    >>> import dqlab as dq
    >>> oracle = dq.problems.AbsoluteRegression.planted(dq.stream(0, "oracle"), dim=4, p=2)
    >>> run = dq.algorithms.psgd(oracle, steps=100, record=[10])
    >>> run.recorded.tolist(), run.bits.tolist(), bool(run.gap == run.gaps[-1])
    ([0, 10, 100], [0, 2560, 25600], True)
    """

    recorded: np.ndarray | None = None
    average: np.ndarray | None = None
    minimum: float = 0.0

    @property
    def model(self) -> np.ndarray:
        """`average`, which the last loss belongs to."""
        return cast(np.ndarray, self.average)

    @property
    def steps(self):
        """T, how many queries were made."""
        return int(self.recorded[-1])

    @property
    def gaps(self):
        """f(average) - f* at the recorded steps."""
        return self.loss - self.minimum

    @property
    def gap(self):
        """f(average) - f* at the end."""
        return float(self.loss[-1] - self.minimum)

    def plot(
        self,
        what: str = "distance",
        against: str = "bits",
        ax: "Axes | None" = None,
        *,
        minimum: float | None = None,
        **style: object,
    ) -> "Axes":
        """Draw a history as `Run.plot` does, but the loss in place of a distance or gap that is unknown."""
        lacks_distance = what == "distance" and np.isnan(self.distance).all()
        lacks_gap = what in ("gap", "gaps") and math.isnan(self.minimum)
        is_given = minimum is not None or is_metric(cast(HasSteps, self), what)
        if (lacks_distance or lacks_gap) and not is_given:
            what = "loss"
        return super().plot(what, against, ax, minimum=minimum, **style)

    def _describe_model(self) -> list[str]:
        gap = [] if math.isnan(self.minimum) else [f"gap {self.gap:.3g}"]
        return [*super()._describe_model(), *gap]


class AveragedTrace(NamedTuple):
    final: np.ndarray
    average: np.ndarray
    iterates: np.ndarray  # of every step, or empty


@observe.register(AveragedTrace)
def _observe(trace, t, state, is_needed):
    x, average = state  # x_t, and the mean of those before it
    if is_needed:
        copy_to(average, trace.average)
        copy_to(x, trace.final)
    if trace.iterates.size > 0:
        copy_to(x, trace.iterates[t])


@measure.register(AveragedTrace)
def _measure(trace, oracle, row):
    row["distance"] = distance_to_minimiser(oracle, trace.average)
    row["loss"] = value(oracle, trace.average)


def bound_second_moment(setting, order):
    """alpha, the root of the bound on E|Q(g)|_order**2 over the answers of the oracle."""
    oracle = setting.problem
    if not second_moment_bound.has(setting.quantizer):
        raise ValueError(
            f"stepsize: {given_name(type(setting.quantizer))} has no second_moment_bound, from which the theorem's step size "
            f"would follow; give a stepsize, or register a bound (see dqlab.quantizers.second_moment_bound)"
        )
    return math.sqrt(second_moment_bound(setting.quantizer, oracle.bound, conjugate(oracle.p), order))


def begin(oracle, quantizer, steps, x0, record, seed, link):
    """The arguments that both algorithms share, checked, with their defaults."""
    missing = [name for name in ATTRIBUTES if not hasattr(oracle, name)]
    if not query.has(oracle):
        missing.insert(0, "method query(self, x, rng)")
    if missing:
        raise TypeError(
            f"oracle: expected an oracle with {', '.join(ATTRIBUTES)} and a method query, but "
            f"{given_name(type(oracle))} has no {', '.join(missing)}; help(dq.problem) shows how to write one"
        )
    if oracle.minimum is None:
        raise TypeError("oracle: its minimum is None; give the least value, or NaN if it is unknown")
    steps = check_steps(steps)
    quantizer = Identity(oracle.dim) if quantizer is None else quantizer
    if isinstance(quantizer, type) or not hasattr(quantizer, "dim"):
        raise TypeError(f"quantizer: expected a quantizer of dimension {oracle.dim}, got {quantizer!r}")
    if quantizer.dim != oracle.dim:
        raise ValueError(f"quantizer: expected dimension {oracle.dim}, that of the oracle, got {quantizer.dim}")
    _check_room(oracle, quantizer)
    x0 = np.zeros(oracle.dim) if x0 is None else checked_point(oracle.domain, x0, "x0")
    controls = read_spaced_record(record, steps)
    refuse_slope(controls)
    up = open_channel([quantizer], [stream(seed, "encoder")], controls.exact_bits, seed)
    up = up._replace(codecs=(up.codecs[0]._replace(keying=DRAWN),))  # the theorems need random keys, not turns
    wire = build_wire(up, 1, controls.exact_bits)._replace(samples=stream(seed, "oracle"))
    return Setting(oracle, wire, x0, steps, controls, link, seed, key_streams=(stream(seed, "shared"),), averages=True)


def _check_room(oracle, quantizer):
    """An almost surely bounded oracle must not leave the quantizer's domain."""
    if not oracle.surely or domain(quantizer) is None:
        return
    norm, room = domain(quantizer)
    q = conjugate(oracle.p)
    needed = oracle.bound * stretch(oracle.dim, q, norm)
    if not needed <= room * (1 + 1e-9):
        raise ValueError(
            f"quantizer: its bound {room:.10g} on the l_{norm:g} norm is smaller than {needed:.10g}, which the oracle's answers "
            f"with l_{q:g} norm at most {oracle.bound:.10g} may have; choose a larger bound"
        )


def run_averaged(function, method, setting, iterates):
    """Run a method on an oracle, and gather its `AveragedRun`; both ends share a fresh key in every step."""
    if not isinstance(iterates, (bool, np.bool_)):
        raise TypeError(f"iterates: expected True or False, got {iterates!r}")
    oracle = setting.problem
    x0 = setting.x0
    trace = AveragedTrace(np.zeros(x0.size), np.zeros(x0.size), np.zeros(((setting.steps + 1) * iterates, x0.size)))
    seconds = price_link(method, setting)
    outcome = run_loop(function.label, method, setting, trace, seconds)
    fields = gather_run(function.label, method, setting, outcome, seconds, np.empty(0))
    if iterates:
        fields["iterates"] = trace.iterates[: outcome.ledger.size + 1]
    if isinstance(oracle, RandomWorker):
        senders = replay_senders(oracle, stream(setting.seed, "oracle"), outcome.ledger.size)
        fields["_traffic"] = outcome.traffic.repeat(oracle.holders, axis=0)
        fields["_traffic"][:, 0] = add_by_sender(senders, outcome.ledger, oracle.holders)
    fields["_finding"] = review_run(method, setting, outcome, trace.final, fields["loss"])
    return AveragedRun(
        **fields, final=trace.final, recorded=outcome.recorded, average=trace.average, minimum=float(oracle.minimum)
    )

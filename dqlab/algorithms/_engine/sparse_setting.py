"""What methods of workers and a parameter server share: checked arguments, the length of every message, the run."""

import math

import numpy as np

from ..._jit._generic import plain
from ..._support import _checks
from ...clock import Clock, Link
from ...clock.timing import find_link
from ...problems._parts.minimiser import read_minimiser
from ...problems.minibatches import Minibatches, draw_minibatches
from ...problems.one_worker import ensure_workers
from ...problems.regularised import WithL1
from ...quantizers import Float32, Identity, selected_bits
from ...quantizers.masks import bits_of_some
from ...streams import stream
from ..penalties import TWICE, open_l1
from .assumptions import review_run
from .execution import price_link, run_loop
from .ledger import accumulate
from .limits import check_steps
from .options.arguments import check_flags, check_problem, checked_link, checked_point, checked_quantizer
from .options.controls import read_spaced_record, refuse_slope
from .options.setting import Setting
from .parameter_server import MaskedCodec, Server
from .sparse_run import SparseRun, SparseTrace
from .timing import time_steps
from .transport.audit import unwrap
from .transport.channels import Channel, Downlink, open_channel, refuse_common_keys
from .transport.wire import build_wire

SINGULAR = "H_t would be singular at coordinates never seen; give delta > 0, such as 1e-3"
UNPENALISED = "expected a number > 0; for a model without a penalty leave it out"

QUANTIZED = {"CMD adagrad": "QCMD", "RDA adagrad": "QRDA"}  # the names of Xu et al., for legends


def begin(
    problem,
    *,
    steps,
    batch,
    stepsize,
    penalty=None,
    uplink=None,
    downlink=None,
    select="shared",
    feedback=False,
    x0=None,
    seed=0,
    record=50,
    link=None,
    penalise=None,
    history=False,
) -> Setting:
    """Check the options that all of these methods share."""
    steps, batch = check_steps(steps), _checks.integer(batch, "batch", 1)
    problem, controls = open_l1(problem, 0.0, read_spaced_record(record, steps))
    problem = ensure_workers(problem)
    check_problem(problem, "a problem that workers hold,", ("nodes", "dim"), "DecentralisedLogistic")
    check_flags(feedback=feedback, history=history)
    checked_link(find_link(link), Link)
    penalty, penalise = read_phi(controls.objective, penalty, penalise, problem.dim)
    has_l1 = controls.objective is not None
    if penalise.any() and not has_l1:
        controls = controls._replace(objective=WithL1(problem, penalty * penalise, np.empty(0)))
    select = None if select is False else select  # an experiment file has no None
    masked = _checks.choice(select, "select", (None, "shared", "local")) is not None
    x0 = checked_point(x0, "x0", problem)
    refuse_slope(controls)
    up = open_masked(uplink, "uplink", problem.dim, masked, stream(seed, "encoder"), controls.exact_bits)
    down = open_masked(downlink, "downlink", problem.dim, masked, stream(seed, "server"), controls.exact_bits)
    senders, like, g = problem.nodes + 1, x0.dtype, np.zeros_like(x0)
    server = Server(
        batch,
        keep=False,
        masked=masked,
        **{name: np.full(x0.size, not masked) for name in ("selected", "union", "ever")},
        g=g,
        u=np.zeros_like(x0) if feedback else g,
        **{name: np.zeros_like(x0) for name in ("message", "syn", "q")},
        owed=np.zeros((senders * feedback, x0.size), like),
        entries=np.zeros((steps, senders), np.int64),
        lost=np.zeros((steps, senders)),
        active=np.zeros(steps, np.int64),
        history=np.zeros((steps * history, senders + 1, x0.size), like),
        broken=np.zeros(2, np.int64),
    )
    wire = build_wire(up, problem.nodes, controls.exact_bits)
    wire = wire._replace(down=Downlink(down.codecs), samples=stream(seed, "samples"), server=server)
    update = _checks.positive(stepsize, "stepsize"), penalty, penalise
    return Setting(problem, wire, x0, steps, controls, link, seed, update=update, has_l1=has_l1)


def read_phi(objective: WithL1 | None, penalty: object, penalise: object, dim: int) -> tuple[float, np.ndarray]:
    """lambda and the coordinates that it penalises: those of the problem's l1 penalty, or else of the options."""
    is_given = penalty is not None or penalise is not None
    if is_given and objective:
        raise TypeError(TWICE)
    if is_given:
        mask = checked_penalise(penalise, dim)
        if mask.any():
            return above_zero(penalty, "penalty", UNPENALISED), mask
        return _checks.positive(0.0 if penalty is None else penalty, "penalty", zero=True), mask
    l1 = objective.l1 if objective else np.zeros(dim)
    weight = float(l1.max())
    if not np.isin(l1, (0.0, weight)).all():
        raise ValueError(
            "problem: this method needs one l1 weight for all penalised coordinates; choose 'EF21' or 'DIANA'"
        )
    return weight, l1 > 0


def open_masked(quantizer, name, dim, masked, rng, exact_bits):
    """One direction of the wire, with one codec for all senders."""
    quantizer = checked_quantizer(quantizer, name, dim, Float32)
    refuse_common_keys(quantizer, name)
    channel = open_channel([quantizer], [rng], exact_bits, seed=0)
    (codec,) = channel.codecs
    quantizer = unwrap(codec.quantizer)
    if not selected_bits.has(quantizer):
        return channel
    lengths = list_masked_bits(quantizer) if masked else np.full(dim + 1, codec.bits, np.int64)
    return Channel((MaskedCodec(quantizer, rng, lengths, codec.is_exact, codec.is_summable and not masked),))


def list_masked_bits(quantizer):
    """The length of a message with 0, ..., d selected coordinates."""
    counts = np.arange(quantizer.dim + 1, dtype=np.int64)
    if plain(selected_bits.kernel(quantizer)) is bits_of_some:
        return bits_of_some(quantizer, counts)
    return np.array([selected_bits(quantizer, int(k)) for k in counts], np.int64)


def above_zero(number, name, remedy):
    """A number > 0; for 0 the error says what to do instead."""
    if np.ndim(number) == 0 and not isinstance(number, (str, bool)) and number == 0:
        raise ValueError(f"{name}: {remedy}, got 0")
    return _checks.positive(number, name)


def checked_penalise(penalise, dim):
    """Which coordinates phi counts: all of them, unless told."""
    if penalise is None or isinstance(penalise, bool):
        return np.full(dim, penalise is not False)
    penalise = np.asarray(_checks.unmasked(penalise, "penalise"))
    if penalise.dtype != np.bool_ or penalise.shape != (dim,):
        raise ValueError(
            f"penalise: expected an array of bool, shape ({dim},), got {penalise.dtype}, shape {penalise.shape}"
        )
    return np.ascontiguousarray(penalise)


def execute(function, setting, update, keep=False) -> SparseRun:
    """Run Algorithm 1 with this update, and gather its run; feedback may `keep` what was not selected, too."""
    problem, x0, server = setting.problem, setting.x0, setting.wire.server._replace(keep=keep)
    setting = setting._replace(wire=setting.wire._replace(server=server))
    method, M, kept = function.box(update), problem.nodes, server.history.size > 0
    trace = SparseTrace(
        nonzeros=np.zeros(setting.steps + 1, np.int64),
        total=np.zeros(x0.size),
        final=np.zeros_like(x0),
        x=np.zeros(((setting.steps + 1) * kept, x0.size), x0.dtype),
        penalty=update.penalty,
        penalise=update.penalise,
    )
    seconds = price_separate_links(method, setting)
    outcome = run_loop(function.label, method, setting, trace, seconds, details="costs")
    at, steps = outcome.recorded, outcome.ledger.size
    if server.broken[0]:
        raise ValueError(
            f"problem: the gradient of worker {server.broken[1] - 1} in step {server.broken[0]} has entries that are NaN or infinite; "
            f"if the iterates diverged, a smaller stepsize than {update.stepsize:g} or a larger delta helps"
        )
    counted = int(trace.penalise.sum())
    is_quantized = not isinstance(unwrap(setting.quantizer), (Float32, Identity))
    history = {"g": slice(M), "syn": M, "q": M + 1}
    objective = outcome.read("loss") + outcome.read("penalty")
    return SparseRun(
        function.label,
        at,
        loss=objective if setting.has_l1 else outcome.read("loss"),
        objective=objective,
        sparsity=1 - trace.nonzeros[at] / counted if counted else np.full(at.size, np.nan),
        error=mean_so_far(server.lost[:steps, :M].mean(axis=1), at) / x0.size,
        error_down=mean_so_far(server.lost[:steps, M], at) / x0.size,
        bits_up=outcome.add_up("bits_up"),
        bits_down=outcome.add_up("bits_down"),
        seconds=time_steps(seconds, outcome.ledger)[at],
        selected=server.entries[:steps, :M],
        selected_down=server.entries[:steps, M],
        active=server.active[:steps],
        nonzeros=trace.nonzeros[: steps + 1],
        final=trace.final,
        average=trace.total / steps,
        x=trace.x[: steps + 1] if kept else None,
        **{name: server.history[:steps, part].copy() if kept else None for name, part in history.items()},
        stepsize=update.stepsize,
        penalty=update.penalty,
        delta=update.delta,
        seed=setting.seed,
        lengths=outcome.tabulate("bits"),
        ledger=outcome.ledger,
        metrics=outcome.metrics,
        converged=outcome.converged,
        _finding=review_run(method, setting, outcome, trace.final, objective),
        iterates=outcome.iterates,
        _traffic=outcome.traffic,
        _distances=measure_distances(setting, update.penalty, outcome.start, trace.final),
        _legend=QUANTIZED.get(function.label, "") if is_quantized else "",
    )._remember(setting.objective)


def measure_distances(setting: Setting, penalty: float, start: np.ndarray, final: np.ndarray) -> list[float] | None:
    """From the start and from the end to the minimiser; None if that is unknown, as with a penalty that the problem lacks."""
    minimiser = read_minimiser(setting.objective)
    if not minimiser.size or (penalty > 0 and setting.controls.objective is None):
        return None
    return [math.dist(start, minimiser), math.dist(final, minimiser)]


def price_separate_links(method, setting):
    """The seconds of the ledger's columns where every worker has a link of its own, so that the longest message counts."""
    if isinstance(setting.link, Clock) and not isinstance(setting.problem, Minibatches):
        setting = setting._replace(problem=draw_minibatches(setting.problem, setting.wire.server.batch, setting.seed))
    seconds = price_link(method, setting)
    return seconds._replace(bits_up=0.0, bits_longest=seconds.bits_up + seconds.bits_longest)


def mean_so_far(each, at):
    """The means over the first `at` steps; NaN for none."""
    with np.errstate(invalid="ignore"):
        return accumulate(each)[at] / at

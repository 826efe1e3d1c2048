"""The bits of a run are the summed lengths of its packed messages, and never exceed its budget.

The runs are plain Python, where NumPy checks every index and an observer can pack what is sent. `make kernels` runs the
compiled ones with numba's bounds checks.
"""

import contextlib
import contextvars
import copy
import itertools
import warnings
from typing import NamedTuple
from unittest import mock

import numpy as np
import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st

import dqlab as dq
from dqlab import algorithms as dqa
from dqlab import problems as dqp
from dqlab import quantizers as dqq
from dqlab._jit._generic import Verb, plain
from dqlab.algorithms import adaptive
from dqlab.algorithms._engine import execution, parameter_server
from dqlab.algorithms._engine.invoke import call_box
from dqlab.algorithms._engine.ledger import SERVER
from dqlab.algorithms._engine.method import step, transmit_exactly
from dqlab.algorithms._engine.options import per_step
from dqlab.algorithms._engine.transport import channels
from dqlab.algorithms._engine.transport import operations as links
from dqlab.algorithms._engine.transport.audit import unwrap
from dqlab.algorithms._engine.transport.keys import take_key
from dqlab.algorithms.admm._fixed import fixed_signs
from dqlab.algorithms.asynchronous import AsynchronousDSGD
from tests.support.examples import CASES, quantizer
from tests.support.sampling import sample_cases

K = 3


@dq.method
class OneAtATime(NamedTuple):
    stepsize: float

    def first(self, problem, x0):
        return (x0,)

    def step(self, problem, t, state, wire):
        k = t % dqp.workers(problem)
        return (state[0] - self.stepsize * dq.transmit(wire, t, dqp.worker_gradient(problem, k, state[0]), k),)


@dq.method
class EveryThirdStep(NamedTuple):
    """Sends nothing in two steps of three, and a number beside its vector."""

    stepsize: float

    def first(self, problem, x0):
        return (x0,)

    def step(self, problem, t, state, wire):
        if t % 3 < 2:
            return state
        g = dqp.worker_gradient(problem, 0, state[0])
        size = transmit_exactly(wire, t, np.abs(g[:1]))
        return (state[0] - self.stepsize * dq.transmit(wire, t, g) / (1 + size[0]),)


@dq.quantizer
class SignsAndScale(NamedTuple):
    dim: int

    def encode(self, u, scale, rng, shared):
        size = np.array([np.abs(u).mean()], np.float32).view(np.uint32)
        return np.append((u > 0).astype(np.int64), size.astype(np.int64))

    def decode(self, codes, scale, shared):
        return codes[-1:].astype(np.uint32).view(np.float32)[0] * (2.0 * codes[:-1] - 1)

    def alphabet(self):
        return 2**32

    def sections(self):
        return (self.dim, 2), (1, 2**32)


def draw_rows(dim):
    X = np.random.default_rng(dim).standard_normal((6 * K + 2 * dim, dim))[: (6 * K + 2 * dim) // K * K]
    return X / np.linalg.norm(X, axis=1).max(), np.where(X[:, 0] + X[::-1, -1] > 0, 1.0, -1.0)


def build_oracle(dim):
    return dqp.AbsoluteRegression.planted(dq.stream(0, "oracle"), dim, p=2, bound=1e-3)


PROBLEMS = {
    "one worker": lambda dim: dqp.LeastSquares.from_data(*draw_rows(dim)),
    "mean": lambda dim: dqp.split_least_squares(*draw_rows(dim), workers=2),
    "logistic": lambda dim: dqp.DecentralisedLogistic.from_data(*draw_rows(dim), nodes=K, strength=0.1),
    "no minimiser": lambda dim: dqp.DecentralisedLogistic.from_data(*draw_rows(dim), nodes=K, strength=0),
    "oracle": build_oracle,
    "rows": lambda dim: draw_rows(dim)[0][:K],
}
SMOOTH, NODES = ("one worker", "mean", "logistic"), ("logistic", "no minimiser")
RING = {"mixing": dq.networks.laplacian_weights(dq.networks.ring(K))}
SGD = RING | {"work": dq.clock.FixedBatch(2), "stepsize": 0.1}
SPARSE = {"batch": 2, "stepsize": 0.1, "penalty": 0.03}
RANGES = {"ranges": np.ones(200)}

# name: (kinds of problem, whether it takes a quantizer, options)
METHODS = {
    **dict.fromkeys(["gd", "agd", "hb", "tmm"], (SMOOTH, False, {})),
    **dict.fromkeys(["nq_gd", "dq_gd", "dq_gd_varying", "ef_gd"], (SMOOTH, True, RANGES)),
    **dict.fromkeys(["dq_agd", "dq_hb", "dq_tmm", "dq_momentum"], (SMOOTH, True, RANGES)),
    **dict.fromkeys(["nq_gd_workers", "ef21_workers"], (("mean",), True, {"ranges": np.ones((200, 2))})),
    **dict.fromkeys(["psgd", "mirror_descent"], (("oracle",), True, {"stepsize": 0.1, "record": 3})),
    **dict.fromkeys(["quantimed_dsgd", "q_dsgd"], (NODES, True, SGD | {"epsilon": 0.5, "record": 3})),
    **dict.fromkeys(["cmd_adagrad", "rda_adagrad", "prox_gd"], (NODES, True, SPARSE | {"record": 3})),
    "dq_adaptive": (SMOOTH, False, {"rate": 0.7}),
    "ef21_adaptive": (("mean", *NODES), False, {"rate": 0.7, "stepsize": 0.01}),
    "admm_adaptive": (("mean", "logistic"), False, {"rate": 0.7, "local_steps": 2}),
    "dsgd": (NODES, False, SGD),
    "choco_sgd": (NODES, True, SGD | {"gamma": 0.1}),
    "async_dsgd": (NODES, False, RING | {"batch": 2, "speeds": dq.clock.UniformSpeeds(1, 9), "stepsize": 0.1}),
    "gossip": (("rows",), True, RING),
    "choco_gossip": (("rows",), True, RING | {"gamma": 0.1}),
}
CLASSES = {
    type(one).__name__: one
    for one in (dqa.DIANA(0.1, 0.1), dqa.EF21(0.1), dqa.MARINA(0.1, 0.3), dqa.MajorityVote(0.01))
    + (OneAtATime(0.1), EveryThirdStep(0.1))
}
METHODS |= dict.fromkeys(CLASSES, ((*SMOOTH, "no minimiser"), True, {}))
BASELINES = {
    type(one).__name__: one
    for one in (dqa.SGD(0.1, 0.5), dqa.AveragedSGD(0.1), dqa.Adam(0.1), dqa.ErrorFeedback(0.1), dqa.WorkerDQGD(0.1))
    + (dqa.GradientDifferences(0.1), dqa.EF21SGDM(0.1), dqa.VRMARINA(0.1, 0.3), dqa.LocalSGD(0.1, 2))
    + (dqa.DiLoCo(0.1, 2), dqa.PowerSGD(0.1), dqa.GradientTracking(0.1, 0.1))
    + (dqa.ProxSkip(0.1, 0.5), dqa.SCAFFOLD(0.1, 2), dqa.LoCoDL(0.1, 0.5, 0.5, 0.1, 0.1))
    + (dqa.ADIANA(0.1, 0.1, 0.3, 0.1), dqa.DASHA(0.1, 0.1), dqa.EF21P(0.1, 0.1), dqa.ADMM(1.0, 2, 0.1, 0.5))
} | {
    "FedAvg": dqa.FedAvg(0.1, 2, participants=2),
    "Scaffnew": dqa.Scaffnew(0.1, 1.0),
    "BEER": dqa.BEER(0.1, 0.3),
    "PP-MARINA": dqa.MARINA(0.1, 0.3, participants=2),
}
CLASSES |= BASELINES
METHODS |= dict.fromkeys(BASELINES, (("no minimiser",), True, {"batch": 2}))
METHODS |= {"PowerSGD": (("one worker", "no minimiser"), False, {})}
METHODS |= dict.fromkeys(["GradientTracking", "BEER"], (NODES, True, RING))
# One example of every class; gains quantize a length, not a vector.
FIRST = {cls: one for cls, which in reversed(CASES) if (one := quantizer(cls, which)).dim > 1 and dqq.nbits(one)}
QUANTIZERS = [*FIRST.values(), SignsAndScale(5)]


def pack_vector(q, u, scale=1.0, shared=0, rng=None):
    """The length of a real message, which may depend on the draws. Checks are on in a fresh context."""
    arguments = q, np.array(u), scale, rng or np.random.default_rng(0), shared, "clip"
    return contextvars.Context().run(dqq.send, *arguments).nbits


def pack_rows(wire, rows):
    (codec,) = wire.up.codecs
    rng, common = copy.deepcopy(codec.rng), copy.deepcopy(wire.shared)
    return sum(pack_vector(unwrap(codec.quantizer), row, 1.0, dq.streams.key(common), rng) for row in rows)


def pack_masked(codec, masked, u, selected):
    q, rng = unwrap(codec.quantizer), copy.deepcopy(codec.rng)
    if isinstance(codec, channels.Codec):
        mask = dq.bits.pack_fixed(selected.astype(np.int64), 1).nbits if masked else 0
        return pack_vector(q, u * selected, 1.0, dq.streams.key(rng), rng) + mask
    if not masked:
        return pack_vector(q, u)
    return contextvars.Context().run(lambda: dqq.pack_selected(q, dqq.encode_selected(q, u, selected)).nbits)


def pack_carried(codec, accounts, sender, u, scale):
    if isinstance(codec, channels.Exact):
        return 8 * u.nbytes
    key = take_key(accounts.copy(), sender, codec.keying, codec.seed)
    return pack_vector(unwrap(codec.quantizer), u, scale, key, copy.deepcopy(codec.rng))


def pack_call(verb, arguments, workers):
    """The bits that workers send in one call of a generic function, from packed messages."""
    first = arguments[0]
    if verb is channels.carry and arguments[2] != SERVER:
        copies = workers // (arguments[1].size - 1)
        return copies * pack_carried(*arguments)
    if verb is transmit_exactly:
        values = np.asarray(arguments[2])
        return values.size if values.dtype == bool else 8 * values.nbytes
    if verb is links.send_rows:
        return pack_rows(first, arguments[1])
    if verb is step and type(first) is AsynchronousDSGD:
        return 8 * len(arguments[3][0][first.events[arguments[2]]].tobytes())
    if verb is parameter_server.send and arguments[3] != SERVER:
        return pack_masked(first, arguments[1].server.masked, arguments[4], arguments[5])
    return 0


@contextlib.contextmanager
def observe(workers):
    """Run in plain Python; the list that is yielded has the packed bits of the last run's steps."""
    packed, call = [], Verb.__call__

    def spy(verb, *arguments, **options):
        if verb is step and arguments[2] == len(packed):
            packed.append(0)
        if bits := pack_call(verb, arguments, workers):
            packed[-1] += bits
        return call(verb, *arguments, **options)

    def run_plain(box, compiled, *arguments, name=None):
        packed.clear()
        with mock.patch.object(Verb, "__call__", spy):
            steps = call_box(box, False, *arguments)
        del packed[steps:]  # a step that the budget did not pay for is discarded
        return steps

    with contextlib.ExitStack() as stack:
        stack.enter_context(mock.patch.object(execution, "call_box", run_plain))
        stack.enter_context(mock.patch.object(adaptive, "send_bits", plain(adaptive.send_bits)))
        for module in (adaptive, fixed_signs):
            stack.enter_context(mock.patch.object(module, "send_signs", plain(module.send_signs)))
        stack.enter_context(warnings.catch_warnings(action="ignore", category=UserWarning))
        yield packed


def check_accounting(name, kind, q, cost, steps, seed):
    """`cost` is the budget, in messages per worker."""
    _, compresses, options = METHODS[name]
    problem = PROBLEMS[kind](q.dim)
    workers = len(problem) if kind == "rows" else execution.count_workers(problem)
    if isinstance(q, dqq.PermK):
        if compresses and options is RANGES:  # one sender cannot divide the coordinates among several workers
            problem, workers = PROBLEMS["one worker"](q.dim), 1
        q = dqq.PermK(workers, q.dim)
    draws_keys_in_turn = name in dqa.ALGORITHMS and ("mixing" in options or "penalty" in options)
    if compresses and draws_keys_in_turn and getattr(q, "keyed", False) == "common":
        with pytest.raises(ValueError, match="key that is common to all workers"):
            dq.run(name, problem, q, steps=1, **options)
        return
    # Enough for one step, also with a mask or with exact vectors.
    least = workers * (max(dqq.nbits(q), 64 * q.dim * (name.endswith("MARINA") or not compresses)) + q.dim)
    least += 64 * (name == "EveryThirdStep") + least * (name in ("GradientTracking", "BEER", "SCAFFOLD", "ADIANA"))
    budget = int(least + cost * workers * (dqq.nbits(q) if compresses else 64 * q.dim))
    if name in ("dq_adaptive", "ef21_adaptive", "admm_adaptive"):  # their messages are single bits
        budget = int((1 + cost) * workers * q.dim)

    def run(**length):
        return dq.run(CLASSES.get(name, name), problem, q if compresses else None, seed=seed, **length, **options)

    with observe(workers) as packed:
        finished = run(steps=steps, budget_bits=budget)
        assert finished.bits_up[-1] == sum(packed) <= budget
        assert steps is None or finished.steps <= steps
        if finished.steps != steps:
            options = per_step.cut_schedules(options, finished.steps + 1)
            assert run(steps=finished.steps + 1).bits_up[-1] > budget, "another step would have fitted"


def test_every_method_and_quantizer_is_covered():
    assert set(METHODS) - set(CLASSES) == set(dqa.ALGORITHMS)
    assert {name for name in dqa.__all__ if getattr(dqa, name) in step.classes} <= set(CLASSES)
    assert {cls for cls, _ in CASES} - set(FIRST) == {dqq.AGUQ, dqq.UniformGain}


PAIRS = [(name, kind) for name, (kinds, _, _) in METHODS.items() for kind in kinds]


@pytest.mark.parametrize(("name", "kind"), PAIRS)
@settings(max_examples=6, deadline=None, derandomize=True, database=None, phases=[Phase.generate])
@given(st.sampled_from(QUANTIZERS), st.floats(0, 6), st.none() | st.integers(1, 9), st.integers(0, 99))
def test_bits_are_those_of_packed_messages(name, kind, q, cost, steps, seed):
    check_accounting(name, kind, q, cost, steps, seed)


FAMILIES = [("EF21", "no minimiser"), ("psgd", "oracle"), ("choco_sgd", "logistic"), ("cmd_adagrad", "no minimiser")]


@pytest.mark.parametrize(
    ("family", "q"), list(itertools.product(FAMILIES, QUANTIZERS)), ids=lambda value: type(value).__name__
)
def test_every_quantizer_on_every_kind_of_link(family, q):
    check_accounting(*family, q, 3.5, None, 1)


@pytest.mark.parametrize(
    ("name", "kind", "q"),
    sample_cases(
        [
            ("MARINA", "no minimiser", SignsAndScale(5)),
            ("gd", "logistic", dqq.Identity(5)),
            ("cmd_adagrad", "no minimiser", dqq.TernGrad(5)),
            ("gossip", "rows", SignsAndScale(5)),
        ],
        start=1,
        step=2,
    ),
)
def test_compiled_runs_count_the_same(name, kind, q):
    problem, options = PROBLEMS[kind](q.dim), METHODS[name][2]

    def run():
        return dq.run(CLASSES.get(name, name), problem, q, budget_bits=4000, **options)

    with observe(K) as packed:
        run()
    assert 0 < run().bits_up[-1] == sum(packed) <= 4000

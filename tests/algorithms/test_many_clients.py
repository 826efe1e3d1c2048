"""Idle workers take no memory, and leave the results as if every worker had been visited in every step."""

import pickle
import tracemalloc

import numpy as np
import pytest

import dqlab as dq
from dqlab.algorithms._engine import execution
from dqlab.algorithms._engine.transport.keys import KEYS
from dqlab.algorithms._engine.transport.operations import draw_subset
from dqlab.algorithms.baselines import control_variates
from tests.support.plain import define_method, uncompiled  # noqa: F401

DIM = 4
K = 12
TOP = dq.quantizers.TopK(k=1, dim=DIM)
GRID = dq.quantizers.UniformScalar(8, DIM)
FIELDS = {"EF21": {}, "DIANA": {"memory": 0.5}, "SCAFFOLD": {"local_steps": 2}}
SAMPLING = FIELDS | {"MARINA": {"chance": 1e-9}, "FedAvg": {"local_steps": 1}}


def build_problem(workers):
    return dq.problems.DecentralisedQuadratics.planted(dq.stream(0, "problem"), nodes=workers, dim=DIM)


PROBLEM = build_problem(K)


def measure_peak(call):
    tracemalloc.start()
    try:
        call()
        return tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


def assert_memory_ignores_idle_workers(run_for, workers=2000, steps=300):
    """`run_for(problem, steps)` may take less than a byte per step and worker, beyond a short run."""
    problem = build_problem(workers)
    run_for(problem, 2)
    short = measure_peak(lambda: run_for(problem, 50))
    long = measure_peak(lambda: run_for(problem, 50 + steps))
    assert long - short < steps * workers


# From plain Python, FedAvg passes the whole wire to a kernel, and numba infers its type anew for every message.
@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=[pytest.mark.compiled] * (name == "FedAvg")) for name in SAMPLING]
)
def test_memory_does_not_grow_with_idle_workers(name):
    options = {"stepsize": 0.01, "participants": 2, "batch": 1, **SAMPLING[name]}
    options |= {"running_sum": True} if name == "SCAFFOLD" else {}  # its full sum is slow in plain Python
    assert_memory_ignores_idle_workers(
        lambda problem, steps: dq.run(name, problem, TOP, steps=steps, record=steps, **options)
    )


@pytest.mark.filterwarnings("ignore:quantizer.*clipped")
@pytest.mark.parametrize("ranges", [lambda steps: 0.01, lambda steps: np.full(steps, 0.01)], ids=["one", "per step"])
def test_ranges_clipping_saving_and_pickling_take_no_memory_for_idle_workers(ranges, tmp_path):
    def run_for(problem, steps):
        method = dq.algorithms.EF21(0.01, participants=2)
        run = dq.run(method, problem, GRID, steps=steps, record=steps, ranges=ranges(steps))
        dq.algorithms.Run.open(run.save(tmp_path / "run"))
        pickle.loads(pickle.dumps(run))

    assert_memory_ignores_idle_workers(run_for)


def test_a_comparison_takes_no_memory_for_idle_workers():
    entries = {"EF21": ("EF21", TOP, {"stepsize": 0.01, "participants": 2})}
    assert_memory_ignores_idle_workers(
        lambda problem, steps: dq.compare(entries, problem, budget=steps, unit="steps", trials=1, jobs=1)
    )


def send_in_turns(self, problem, t, state, wire):
    """Workers 5 t and t, in this order, send vectors of norm t + 1."""
    for k in dict.fromkeys([5 * t % K, t % K]):
        dq.transmit(wire, t, np.full(DIM, (t + 1) / 2), k)
    return state


@pytest.mark.parametrize("first_details", [1, execution.FIRST_DETAILS], ids=["growing", "allocated once"])
@pytest.mark.parametrize("ending", ["steps", "budget"])
@pytest.mark.parametrize("shape", [(), (30,), (1, K), (30, K)], ids=str)
def test_diagnostics_have_an_entry_for_every_step_and_worker(shape, ending, first_details, monkeypatch, tmp_path):
    monkeypatch.setattr(execution, "FIRST_DETAILS", first_details)
    steps = 30 if ending == "steps" else 20
    inputs = np.zeros((steps, K))
    for t in range(steps):
        inputs[t, [5 * t % K, t % K]] = t + 1
    given = dq.stream(0, "ranges").uniform(1, 9, shape)
    ranges = np.broadcast_to(given[:, None] if given.ndim == 1 else given, (30, K))[:steps]
    limit = {"steps": steps}
    if ending == "budget":  # the step that does not fit is made, and discarded
        limit = {"budget_bits": np.count_nonzero(inputs) * dq.quantizers.nbits(GRID)}
    outside = inputs / 2 > ranges  # the quantizer's domain is a cube
    with pytest.warns(UserWarning, match=f"{outside.sum()} of {np.count_nonzero(inputs)} vectors left"):
        run = dq.run(define_method(send_in_turns), PROBLEM, GRID, ranges=given, **limit)
    for one in (dq.algorithms.Run.open(run.save(tmp_path / "run")), pickle.loads(pickle.dumps(run)), run):
        np.testing.assert_array_equal(one.inputs, inputs, strict=True)
        np.testing.assert_array_equal(one.ranges, ranges, strict=True)
        np.testing.assert_array_equal(one.outside, outside, strict=True)
        assert one.inputs is one.inputs


def test_a_worker_has_its_own_draw_of_the_key_stream_whoever_else_sends():
    quantizer = dq.quantizers.RandK(k=1, dim=DIM)
    keys = dq.stream(7, "shared").integers(KEYS, size=(40, K))
    u = np.arange(1.0, DIM + 1)

    def step(self, problem, t, state, wire):
        k = 5 * t % K
        expected = dq.quantizers.quantize(quantizer, u, 1.0, None, int(keys[t, k]))
        np.testing.assert_array_equal(dq.transmit(wire, t, u, k), expected)
        return state

    assert dq.run(define_method(step), PROBLEM, quantizer, steps=40, seed=7).messages[-1] == 40


def test_a_worker_that_only_computes_or_only_listens_is_counted():
    def step(self, problem, t, state, wire):
        for _ in range(t + 1):
            dq.problems.worker_gradient(problem, 3, state[0])
        dq.transmit(wire, t, state[0], 0)
        dq.broadcast(wire, t, state[0], to=7)
        return state

    ledger = dq.run(define_method(step), PROBLEM, steps=3).ledger
    assert ledger["gradients"].tolist() == [1, 2, 3]
    assert ledger["bits_addressed"].tolist() == [64 * DIM] * 3


@pytest.mark.parametrize(("size", "count"), [(1, 1), (5, 0), (5, 5), (7, 6), (1000, 10)])
def test_participants_are_the_start_of_a_fisher_yates_shuffle(size, count):
    ours = dq.stream(0, "samples")
    theirs = dq.stream(0, "samples")
    for _ in range(50):
        order = list(range(size))
        for i in range(count):
            j = i + int(theirs.random() * (size - i))
            order[i], order[j] = order[j], order[i]
        assert draw_subset(ours, size, count).tolist() == order[:count]


UNEQUAL = dq.problems.from_functions(
    [lambda x, k=k: (x - k) @ (x - k) / 2 for k in range(K)],
    [lambda x, k=k: x - k for k in range(K)],
    DIM,
    sizes=range(1, K + 1),
)


@pytest.mark.parametrize("participants", [1, 5, K, None])
@pytest.mark.parametrize(("name", "fields"), [*FIELDS.items(), ("EF21", {"exact_start": True})])
def test_a_running_sum_changes_only_the_rounding(name, fields, participants):
    options = {"stepsize": 0.02, "participants": participants, "steps": 40, "record": "iterates", **fields}
    full, running = (dq.run(name, UNEQUAL, running_sum=flag, **options) for flag in (False, True))
    np.testing.assert_allclose(running.iterates, full.iterates, rtol=1e-12)
    assert running.ledger.tolist() == full.ledger.tolist()


@pytest.mark.parametrize("name", FIELDS)
def test_a_running_sum_reads_as_many_rows_as_there_are_participants(name, monkeypatch):
    module, function = dq.algorithms.compressed, "sum_of_rows"
    if name == "SCAFFOLD":
        module, function = control_variates, "sum_weighted"
    add_up = getattr(module, function)
    sums = []
    monkeypatch.setattr(module, function, lambda *arguments: sums.append(1) or add_up(*arguments))
    dq.run(name, PROBLEM, stepsize=0.02, participants=2, running_sum=True, steps=60, **FIELDS[name])
    assert len(sums) * K == 60 * 2

"""A guess that belongs to another call names that call, and the calls in these messages work as written."""

import ast
import re

import numpy as np
import pandas
import pytest

import dqlab as dq
from dqlab import algorithms, problems, quantizers
from dqlab.algorithms import EF21, Run
from dqlab.comparison import Comparison

from .test_kinds import RIGHT, SHARED, TOP, X, Y

METHOD = EF21(0.1)
IN_RUN = "dq.run(method, problem, quantizer)"
ON_GRAPH = {"mixing": RIGHT["mixing"], "stepsize": 0.1, "steps": 2}


def read_error(call):
    with pytest.raises((TypeError, ValueError, AttributeError)) as raised:
        call()
    return str(raised.value)


def run_briefly():
    return dq.run(METHOD, SHARED, TOP, steps=2)


def list_calls(message):
    """Every qualified call in a message, as the shortest text that parses."""
    for start in re.finditer(r"(?<![\w.])\w+(\.\w+)+\(", message):
        for end in re.finditer(r"\)", message[start.start() :]):
            text = message[start.start() :][: end.end()]
            try:
                ast.parse(text)
            except SyntaxError:
                continue
            yield text
            break


@pytest.fixture
def names(tmp_path):
    """The values for which the words in a remedy stand."""
    run = run_briefly()
    given = {"dq": dq, "np": np, "pandas": pandas, "Run": Run, "run": run, "path": run.save(tmp_path / "run")}
    given |= {"A": X, "X": X, "u": X, "x": X[0], "y": Y, "out": np.empty(X.shape), "rng": dq.stream(0, "rng")}
    given |= {"method": METHOD, "problem": SHARED, "quantizer": TOP, "message": quantizers.send(TOP, X[0]), "q": TOP}
    given |= {"workers": 4, "nodes": 4, "ridge": 0.1, "strength": 0.1, "dim": 3, "budget": 1000}
    given |= {"value": lambda x: x @ x, "gradient": lambda x: 2 * x}
    return {"SparseLeastSquares": problems.SparseLeastSquares} | given


@pytest.mark.filterwarnings("ignore::UserWarning")  # of the defaults of such short comparisons
@pytest.mark.parametrize(
    ("call", "remedy"),
    [
        (lambda: problems.Logistic.from_data(X, Y, n_workers=4), "Logistic(X, y, workers="),
        (lambda: problems.LeastSquares.from_data(X, Y, workers=4), "LeastSquares(X, y, workers="),
        (lambda: problems.random_spectrum(4.0, RIGHT["rng"], num_clients=4), "LeastSquares(X, y, workers="),
        (lambda: EF21(compressor=TOP, lr=0.1), IN_RUN),
        (lambda: EF21(quantizer=TOP), IN_RUN),
        (lambda: EF21(TOP, stepsize=0.1), IN_RUN),
        (lambda: dq.run(EF21(TOP), SHARED), IN_RUN),
        (lambda: dq.run(EF21(0.1, TOP), SHARED), IN_RUN),
        (lambda: TOP.compress, "q(x)"),
        (lambda: SHARED.objective_at, "value("),
        (lambda: quantizers.send(TOP, X[0]).payload, "receive("),
        (lambda: METHOD.fit, "dq.run("),
        (lambda: dq.run(METHOD, SHARED, trials=3), "dq.compare("),
        (lambda: dq.run("gd", SHARED, n_repeats=3), "dq.compare("),
        (lambda: dq.run(METHOD, SHARED, x0="random"), 'options={"x0": lambda stream:'),
        (lambda: dq.run(METHOD, SHARED, x0=lambda stream: X[0]), 'options={"x0": lambda stream:'),
        (lambda: dq.run(METHOD, SHARED, work=16), "dq.clock.FixedBatch(16)"),
        (lambda: algorithms.dsgd(SHARED, work=16, **ON_GRAPH), "dq.clock.FixedBatch(16)"),
        (lambda: quantizers.quantize(TOP, X), "quantize_rows("),
        (lambda: quantizers.decode(TOP, quantizers.send(TOP, X[0])), "receive("),
        (lambda: dq.run(METHOD, X), "LeastSquares("),
        (lambda: dq.run(METHOD, np.linalg.norm), "from_functions("),
        (lambda: dq.run(METHOD, problems.SparseLeastSquares), "SparseLeastSquares.from_data("),
        (lambda: dq.algorithms.psgd(SHARED), "LogisticOracle.from_data("),
        (lambda: run_briefly().to_dataframe, "run.to_frame()"),
        (lambda: Run.read, "Run.open(path)"),
        (lambda: Run.load, "Run.open(path)"),
    ],
)
def test_the_calls_in_a_remedy_work_as_written(call, remedy, names):
    message = read_error(call)
    assert remedy in message
    calls = [text for text in list_calls(message) if not text.startswith(("EF21.", "TopK.", "run.plot"))]
    assert calls
    for text in calls:
        result = eval(text, names)
        if isinstance(result, Comparison):
            assert not result.sweep.failures


def test_the_remedy_for_a_pytorch_module_works_as_written():
    torch = pytest.importorskip("torch")
    module = torch.nn.Linear(3, 1)
    clients = [(torch.ones(2, 3), torch.ones(2, 1))]
    (text,) = list_calls(read_error(lambda: dq.run(METHOD, module)))
    assert eval(text, {"dq": dq, "module": module, "loss": torch.nn.MSELoss(), "clients": clients}).dim == 4


@pytest.mark.parametrize("method", algorithms.names.CLASSES)
def test_no_method_of_the_library_holds_a_quantizer(method):
    assert IN_RUN in read_error(lambda: method(compressor=TOP))


@pytest.mark.parametrize(
    ("call", "order"),
    [
        (lambda: dq.run(SHARED, "ef21"), "run(method, problem"),
        (lambda: dq.run(SHARED, EF21, 50), "run(method, problem"),
        (lambda: dq.compare(SHARED, {"plain": "gd"}, 100), "compare(methods, problem"),
        (lambda: dq.compare(lambda stream: SHARED, ["gd"], budget=100), "compare(methods, problem"),
    ],
)
def test_swapped_arguments_get_the_order(call, order):
    assert f"the order is {order}" in read_error(call)


def test_a_class_is_a_valid_method():
    assert "instance" not in read_error(lambda: dq.run(EF21, SHARED, stepsize=0.1, steps=0))


@pytest.mark.parametrize("methods", [["gd"], ["EF21", "gd"], [(METHOD, TOP)]])
def test_compare_refuses_an_option_that_no_method_takes(methods):
    assert "did you mean 'stepsize'?" in read_error(lambda: dq.compare(methods, SHARED, 1000, options={"eta": 1}))


def test_the_methods_of_results_list_their_parameters():
    run = run_briefly()
    assert "Run.plot has no such parameter; did you mean 'against'?" in read_error(lambda: run.plot(x="bits"))
    assert "Matplotlib" in read_error(lambda: run.plot(colour="red"))
    assert "did you mean 'path'?" in read_error(lambda: run.save(filename="run"))
    compared = dq.compare([(METHOD, TOP)], SHARED, 1000, metric="loss", trials=1)
    assert read_error(lambda: compared.plot(x="bits")).endswith("It takes against, ax, metric, bands")
    assert "Comparison.read(path)" in read_error(lambda: Comparison.open)


def test_a_hint_for_loading_is_no_attribute_and_hides_no_mixin():
    class Loader:
        @classmethod
        def load(cls):
            return cls

    class Own(Run, Loader):
        pass

    assert Own.load() is Own
    assert not hasattr(Run, "load")
    assert not hasattr(run_briefly(), "load")
    assert "load" not in read_error(lambda: run_briefly().loads).partition("'loads'")[2]

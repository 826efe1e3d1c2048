"""An unknown keyword of any public callable gets the likely parameter, and then all of them."""

import inspect
import pickle
import re

import numpy as np
import pytest

import dqlab as dq
from dqlab import algorithms, problems, quantizers
from dqlab._support._guesses.spellings import respell_word

RESULTS = (algorithms.Run, algorithms.AveragedRun, algorithms.DecentralisedRun, algorithms.SparseRun)
GUESSES = {
    "stepsize": ["eta", "learning_rate_init", "step_size"],
    "steps": ["max_iter", "epochs", "n_steps"],
    "seed": ["random_state", "rng"],
    "rng": ["random_state", "seed"],
    "ridge": ["strength", "alpha", "weight_decay"],
    "strength": ["ridge", "alpha", "weight_decay"],
    "dim": ["n", "n_features", "d"],
    "n": ["dim", "n_features"],
    "workers": ["nodes", "n_workers", "num_clients"],
    "nodes": ["workers", "n_workers"],
    "batch": ["minibatch"],
    "levels": ["bits", "bit_width"],
    "A": ["X"],
    "X": ["A"],
}


def list_callables():
    found = {}
    for package in (dq, quantizers, algorithms, problems):
        for name in package.__all__:
            value = getattr(package, name)
            if not callable(value) or value in (dq.Method, dq.Problem, dq.Quantizer, *RESULTS):
                continue
            found[name] = value
            for method, member in inspect.getmembers(value, inspect.ismethod) if inspect.isclass(value) else ():
                if not method.startswith("_"):
                    found[f"{name}.{method}"] = member
    return found


def list_parameters(function):
    return inspect.signature(function).parameters.values()


CALLABLES = list_callables()
# The others pass keywords on, and have tests of their own below.
CLOSED = {name: one for name, one in CALLABLES.items() if all(p.kind != p.VAR_KEYWORD for p in list_parameters(one))}
PROBLEM = problems.random_spectrum(4.0, dq.stream(0, "problem"), n=4)


def read_error(function, *arguments, **keywords):
    with pytest.raises(TypeError) as raised:
        function(*arguments, **keywords)
    return str(raised.value)


def list_accepted(function):
    """The words that one builder or class takes besides its parameters."""
    return getattr(function.__new__ if inspect.isclass(function) else function, "other_keywords", ())


def list_suggested(message):
    return re.findall(r"'(\w+)'", message.partition("did you mean")[2].partition("?")[0])


@pytest.mark.parametrize("name", CLOSED)
def test_every_callable_lists_its_parameters_with_the_likely_one_first(name):
    function = CLOSED[name]
    parameters = [p.name for p in list_parameters(function) if p.kind != p.VAR_POSITIONAL and p.name != "cls"]
    message = read_error(function, xyzzy=1)
    assert message.startswith("xyzzy: ")
    assert name.rpartition(".")[2] in message or function.__name__ in message
    assert f"it takes {', '.join(parameters)}" in message
    for parameter in parameters:
        typos = [parameter.upper(), parameter[:-1], parameter + "s"] if len(parameter) > 4 else []
        for guess in {*GUESSES.get(parameter, ()), *typos} - {*parameters, *list_accepted(function)}:
            if respell_word(guess, parameters) == parameter:
                continue
            message = read_error(function, **{guess: 1})
            suggested = list_suggested(message)
            assert parameter in suggested, message
            assert f"It takes {suggested[0]}" in message


@pytest.mark.parametrize("method", algorithms.METHODS)
@pytest.mark.parametrize(("guess", "meant"), [("max_iter", "steps"), ("random_state", "seed"), ("recrod", "record")])
def test_a_run_of_every_method_names_the_option(method, guess, meant):
    fields = getattr(algorithms.METHODS[method], "_fields", ())
    required = {"stepsize": 0.1, "local_steps": 2, "chance": 0.5, "memory": 0.5, "mu": 0.1, "rank": 1, "momentum": 0.5}
    options = {name: value for name, value in required.items() if name in fields}
    assert list_suggested(read_error(dq.run, method, PROBLEM, **options, **{guess: 1}))[0] == meant


@pytest.mark.parametrize("method", ["EF21", algorithms.EF21, algorithms.EF21(0.1), "gd"])
def test_a_step_size_is_suggested_however_the_method_is_given(method):
    assert list_suggested(read_error(dq.run, method, PROBLEM, eta=0.1)) == ["stepsize"]


@pytest.mark.parametrize(("guess", "meant"), [("random_state", "seed"), ("n_jobs", "jobs"), ("lr", "stepsizes")])
def test_compare_names_the_argument(guess, meant):
    message = read_error(dq.compare, ["gd"], PROBLEM, 100, **{guess: 1})
    assert list_suggested(message) == [meant]
    assert "higher_is_better" in message


def test_a_function_that_passes_keywords_on_names_them():
    message = read_error(algorithms.fixed_momentum, PROBLEM, stepsize=0.1, momentum=0.5, lookahead=0, max_iter=3)
    assert list_suggested(message) == ["steps"]


def test_another_error_is_not_blamed_on_an_accepted_keyword():
    assert read_error(quantizers.TopK, k=2, dim="4").startswith("dim: expected an integer")


def test_an_explained_error_survives_pickling():
    with pytest.raises(ValueError, match="ravel") as raised:
        quantizers.quantize(quantizers.TopK(1, 4), np.ones((2, 2)))
    assert str(pickle.loads(pickle.dumps(raised.value))) == str(raised.value)


def test_functions_and_class_methods_still_pickle_by_name():
    for function in CALLABLES.values():
        if inspect.isroutine(function):
            assert pickle.loads(pickle.dumps(function)) == function


def test_a_problem_given_as_a_table_names_the_option():
    with pytest.raises(ValueError, match="did you mean 'n'"):
        dq.compare(["gd"], {"kind": "random_spectrum", "kappa": 4, "n_features": 4}, 100)

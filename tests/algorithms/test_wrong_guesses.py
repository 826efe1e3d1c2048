"""The error for a near miss contains the word that works."""

import inspect

import numpy as np
import pytest

import dqlab as dq
from dqlab.algorithms._engine.options.function_runs import list_options
from tests.support.plain import uncompiled  # noqa: F401

SQUARE = dq.problems.from_functions(lambda x: x @ x, lambda x: 2 * x, dim=4)


@pytest.mark.parametrize(
    ("method", "own"), [("EF21", "momentum"), ("dq_gd_varying", "D"), ("dsgd", "work"), ("cmd_adagrad", "penalty")]
)
def test_a_wrong_option_lists_the_valid_ones(method, own):
    with pytest.raises(TypeError, match="^iterations: ") as caught:
        dq.run(method, SQUARE, stepsize=0.1, iterations=5)
    words = str(caught.value).replace(",", "").replace(".", "").split()
    assert {"steps", "budget_bits", "quantizer", "seed", "stepsize", "metrics", "exact_bits", "x0", own} <= set(words)


def test_the_options_of_every_function_are_known_by_name():
    functions = [*filter(inspect.isfunction, dq.algorithms.METHODS.values())]
    for function in [*functions, dq.algorithms.fixed_momentum, dq.algorithms.dq_fixed_momentum]:
        assert "options" not in list_options(function)


def test_the_gradient_norm_of_a_run_is_its_slope():
    with pytest.raises(ValueError, match="record='slope'"):
        dq.run("SGD", SQUARE, stepsize=0.1, steps=2).plot("gradient_norm")


@pytest.mark.parametrize(("method", "options"), [("SGD", {}), ("gd", {}), ("SGD", {"batch": 2})])
def test_an_oracle_leads_to_psgd(method, options):
    oracle = dq.problems.AbsoluteRegression.planted(dq.stream(0, "problem"), dim=4, p=2)
    with pytest.raises(TypeError, match="is an oracle.*'psgd'"):
        dq.run(method, oracle, stepsize=0.05, steps=5, **options)


@pytest.mark.parametrize("ranges", [None, np.ones(5)])
def test_dq_momentum_advises_only_the_constants(ranges):
    with pytest.raises(ValueError, match="nan; give the problem its L and mu$"):
        dq.algorithms.dq_momentum(SQUARE, dq.quantizers.UniformScalar(16, 4), steps=5, ranges=ranges)

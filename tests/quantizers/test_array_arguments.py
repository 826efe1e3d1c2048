"""What a function makes of an array that is not plain numbers: nothing is dropped without a word."""

import re

import numpy as np
import pandas as pd
import pytest
import scipy.sparse as sp

import dqlab as dq
from dqlab import problems
from dqlab import quantizers as dqq
from tests.support.examples import CASES, problem, quantizer

MASKED = np.ma.array([0.1, 0.2, 0.3, 0.1, 0.2, 0.3], mask=[False, True, False, False, False, False])
ONE_MASKED = r"expected numbers only, got 1 masked; .*\.filled"


def hidden(dim, dtype=float):
    """A vector whose last entry is masked, with an ordinary number under the mask."""
    return np.ma.array(np.zeros(dim, dtype), mask=np.arange(dim) == dim - 1)


@pytest.mark.parametrize(("cls", "which"), CASES)
def test_no_quantizer_sends_what_is_masked(cls, which):
    q = quantizer(cls, which)
    for verb in (dqq.encode, dqq.quantize, dqq.send, dqq.inside, dqq.overflows):
        for dtype in (np.float64, np.float32, np.int64):
            with pytest.raises(ValueError, match="u: " + ONE_MASKED):
                verb(q, hidden(q.dim, dtype))


CALLS = {
    "codes": lambda v: dqq.decode(dqq.UniformScalar(4, 6), v.astype(int)),
    "codes of a message": lambda v: dqq.pack(dqq.UniformScalar(4, 6), v.astype(int)),
    "codes without a quantizer": lambda v: dq.bits.pack_radix(v.astype(int), 5),
    "y of a lattice": lambda v: dq.lattices.nearest(dq.lattices.named("Z6"), v),
    "x0": lambda v: dq.algorithms.gd(problem("least squares"), x0=v),
    "stepsize": lambda v: dq.algorithms.gd(problem("least squares"), steps=6, stepsize=v),
    "ranges": lambda v: dq.algorithms.dq_gd(problem("least squares"), dqq.UniformScalar(4, 6), steps=6, ranges=v),
    "x": lambda v: problems.gradient(problem("least squares"), v),
    "y": lambda v: problems.LeastSquares.from_data(np.eye(6), v),
    "A": lambda v: problems.LeastSquares.from_data(np.ma.diag(v), np.ones(6)),
    "points": lambda v: dqq.Codebook([v, MASKED.data]),
    "U": lambda v: dqq.quantize_rows(
        dqq.UniformScalar(4, 6), v.reshape(1, 6), 1.0, dq.stream(0), dq.stream(1), np.empty((1, 6))
    ),
    "v": lambda v: dqq.quantize_selected(dqq.Threshold(6), v, np.ones(6, bool), dq.stream(0), np.empty(6)),
    "selected": lambda v: dqq.quantize_selected(dqq.Threshold(6), v.data, v > 0, dq.stream(0), np.empty(6)),
    "tensors": lambda v: dqq.TernGrad(6, tensors=v.astype(int) + 1),
}


@pytest.mark.parametrize("name", CALLS)
def test_masked_entries_are_refused_wherever_an_array_is_taken(name):
    with pytest.raises(ValueError, match=f"{name.split()[0]}: {ONE_MASKED}"):
        CALLS[name](MASKED)


def test_a_mask_that_hides_nothing_is_no_obstacle():
    q = dqq.UniformScalar(4, 6)
    for clear in (np.ma.array(MASKED.data), np.ma.array(MASKED.data, mask=False)):
        assert np.array_equal(dqq.quantize(q, clear), dqq.quantize(q, MASKED.data))


@pytest.mark.parametrize(
    ("u", "error", "message"),
    [
        ([0.1, None, 0.2], ValueError, "expected finite numbers, got nan at index 1"),
        (pd.Series([1, None, 1], dtype="Int64"), ValueError, "expected finite numbers, got nan at index 1"),
        (pd.Series([0.1, None, 0.2]), ValueError, "expected finite numbers, got nan at index 1"),
        ([0.1, pd.NA, 0.2], TypeError, "expected a vector of numbers, got list"),
        ([0.1, np.ma.masked, 0.2], ValueError, "got 1 masked"),
        ([0.1, 0.2j, 0.2], TypeError, "expected a vector of numbers, got list"),
        (np.array([0.1, 0.2j, 0.2], object), TypeError, "expected a vector of numbers, got ndarray of object"),
        (np.array([0.1, "0.2", 0.2], object), TypeError, "expected a vector of numbers, got ndarray of object"),
        ([10**400, 0.1, 0.2], TypeError, "expected a vector of numbers, got list"),
        (np.matrix([0.1, 0.2, 0.3]), ValueError, "expected shape (3,), got (1, 3)"),
        (sp.csr_array([[0.1, 0.0, 0.3]]), TypeError, "got a sparse csr_array; give .toarray()"),
        (sp.coo_array([0.1, 0.0, 0.3]), TypeError, "got a sparse coo_array; give .toarray()"),
    ],
)
def test_what_is_no_vector_of_numbers_is_named(u, error, message):
    for verb in (dqq.encode, dqq.send):
        with pytest.raises(error, match="u: .*" + re.escape(message)):
            verb(dqq.UniformScalar(4, 3), u)


def test_columns_of_a_table_are_vectors():
    column = pd.Series([0.1, -0.2, 0.3], index=[5, 3, 1])
    assert np.array_equal(dqq.quantize(dqq.UniformScalar(4, 3), column), [0.25, -0.25, 0.25])

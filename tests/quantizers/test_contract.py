"""The contracts of every quantizer: exact messages, true bit counts, one arithmetic, scaling, and no silent clipping.

The instances and their naive references come from the records in tests/support/records.
"""

import math

import numba
import numpy as np
import pytest

from dqlab import quantizers as dqq
from dqlab.quantizers._contracts import messages as contracts
from dqlab.quantizers._contracts.messages import inputs
from dqlab.quantizers.verbs import tail
from tests.support.examples import CASES, quantizer
from tests.support.records import RECORDS, check_records, registered

# These tests check single messages, so they may repeat the default draw.

SCALES = [1.0, 0.013, 250.0]
NUDGE = 1e-6  # the fraction of its error by which an input is moved to break a tie
# Float32 compiles every kernel of a class again. For these classes that is exhaustive; the comments name relatives for
# which it is not.
FLOAT32_EXHAUSTIVE = {
    dqq.Ball,  # Voronoi
    dqq.InTurns,  # UniformScalar
    dqq.SubsampledRATQ,  # RATQ
    dqq.SystematicSimQ,  # SimQPlus
    dqq.SketchedSimQ,  # SimQ
    dqq.SplitLq,  # CoordinateUniform and RATQ
    dqq.UniformGain,  # AGUQ
    dqq.NaturalDithering,  # Natural
    dqq.Threshold,  # TernGrad
    dqq.PermK,  # RandK
    dqq.Contractive,  # RandK and Composed
    dqq.BFloat16,  # Float16
    dqq.NVFP4,  # MXFP4
}


def for_examples(condition=lambda cls, which: True, float32=False):
    """Parametrize a test with the examples that satisfy a condition. None is built yet, since that may compile."""
    cases = []
    for cls, which in CASES:
        compiled = RECORDS[cls].compiled
        other_parts = compiled is not None and which not in compiled
        other_precision = float32 and cls in FLOAT32_EXHAUSTIVE
        compiles_again = (other_parts or other_precision) and not numba.config.DISABLE_JIT
        marks = [pytest.mark.exhaustive] if compiles_again else []  # `make contracts` runs it without compiling
        if condition(cls, which):
            cases.append(pytest.param(cls, which, id=f"{cls.__name__}-{which}", marks=marks))
    return pytest.mark.parametrize(("cls", "which"), cases)


def has_error_bound(cls, which):
    """Whether a formula gives a finite covering radius. The default, a search, is no upper bound."""
    return cls in dqq.covering_radius.classes and which not in RECORDS[cls].infinite_radius


def test_every_registered_class_is_covered():
    check_records()
    assert set(RECORDS) == set(registered(dqq.encode)) == set(registered(dqq.decode))
    for cls, which in CASES:
        assert issubclass(cls, tuple)
        assert cls.__doc__
        assert isinstance(quantizer(cls, which), cls)


@for_examples()
@pytest.mark.parametrize(
    "contract",
    [contract for contract in contracts.QUANTIZERS if contract is not contracts.single],
    ids=lambda contract: contract.__name__,
)
def test_what_a_quantizer_of_ones_own_owes(cls, which, contract):
    """`dqlab.testing.check` asks the same."""
    contract(quantizer(cls, which))


@for_examples(float32=True)
def test_the_contract_for_single_precision(cls, which):
    contracts.single(quantizer(cls, which))


@for_examples()
def test_kernel_agrees_with_the_oracle(cls, which):
    q = quantizer(cls, which)
    record = RECORDS[cls]
    floor = 1e-5 if record.computes_in_float32 else 1e-14
    for scale in SCALES:
        for u in inputs(q, 10, scale, seed=1):
            got = dqq.quantize(q, u, scale)
            assert not np.shares_memory(got, u)
            expected = record.reference(q, u, scale)
            error = np.linalg.norm(u - expected)
            tolerance = max(1e-12 * error, floor * scale)
            assert np.linalg.norm(u - got) == pytest.approx(error, rel=0, abs=tolerance)
            if np.linalg.norm(got - expected) > tolerance:
                # Two points are equally near. If the kernel's is an output too, it wins once the input moves towards it.
                expected = record.reference(q, u + NUDGE * (got - u), scale)
            assert np.linalg.norm(got - expected) <= tolerance, f"{u} arrives as {got}, expected {expected}"


@for_examples(has_error_bound)
def test_error_stays_within_the_covering_radius_at_every_scale(cls, which):
    q = quantizer(cls, which)
    assert math.isfinite(dqq.covering_radius(q)), f"if no bound is known, add {which} to infinite_radius in its record"
    for scale in SCALES:
        bound = dqq.covering_radius(q) * scale * (1 + 1e-9)
        for u in inputs(q, 40, scale * min(dqq.dynamic_range(q), 1.0), seed=2):
            assert np.linalg.norm(dqq.quantize(q, u, scale) - u) <= bound


@for_examples(lambda cls, which: cls is not dqq.Identity)  # its codes are the numbers, at any scale
def test_scaling_is_equation_7(cls, which):
    q = quantizer(cls, which)
    for u in inputs(q, 10, 1.0, seed=3):
        assert np.array_equal(dqq.encode(q, 4.0 * u, 4.0), dqq.encode(q, u))


@for_examples(float32=True)
def test_single_precision_stays_single(cls, which):
    q = quantizer(cls, which)
    for u in inputs(q, 5, 0.9, seed=4):
        u = u.astype(np.float32)
        received = dqq.quantize(q, u)
        assert received.dtype == np.float32, "decode must return an array with the type of its argument `scale`"
        if has_error_bound(cls, which):
            assert np.linalg.norm(received - u) <= dqq.covering_radius(q) + 1e-5


@for_examples()
@pytest.mark.filterwarnings("ignore:invalid value encountered:RuntimeWarning")  # NaN, without compilation
def test_bad_inputs_are_named(cls, which):
    q = quantizer(cls, which)
    good = np.zeros(q.dim)
    for name, u in [
        ("u", np.zeros(q.dim + 1)),
        ("u", good + np.nan),
        ("u", good + np.inf),
        ("u", np.zeros((q.dim, 1))),
    ]:
        for verb in (dqq.encode, dqq.quantize, dqq.send):
            with pytest.raises(ValueError, match=name):
                verb(q, u)
    with pytest.raises(TypeError, match="u"):
        dqq.encode(q, "text")
    with pytest.raises(TypeError, match=r"Message\.from_bytes"):
        dqq.receive(q, b"from a file")
    for scale in (0.0, -1.0, np.nan, np.inf):
        for verb in (dqq.encode, dqq.quantize, dqq.send):
            with pytest.raises(ValueError, match="scale"):
                verb(q, good, scale)
    with pytest.raises(ValueError, match="outside"):
        dqq.encode(q, good, outside="wrap")
    with pytest.raises(ValueError, match="codes"):
        dqq.decode(q, np.zeros(dqq.length(q) + 1, np.int64))
    with pytest.raises(ValueError, match="codes"):
        dqq.pack(q, np.full(dqq.length(q), -1))


@for_examples()
def test_nothing_is_clipped_silently(cls, which):
    q = quantizer(cls, which)
    u = np.full(q.dim, 3.0)
    if not RECORDS[cls].bounded:
        assert dqq.inside(q, 1e9 * u), "if its domain is bounded, set bounded=True in its record"
        size = dqq.send(q, 1e9 * u).nbits
        assert size <= dqq.nbits(q) if tail.has(q) else size == dqq.nbits(q)
        assert cls is not dqq.Identity or np.array_equal(dqq.quantize(q, u), u)
        return
    for verb in (dqq.encode, dqq.quantize, dqq.send):
        with pytest.raises(ValueError, match="outside the domain"):
            verb(q, u)
    clipped = dqq.quantize(q, u, outside="clip")
    assert np.array_equal(dqq.receive(q, dqq.send(q, u, outside="clip")), clipped)
    assert np.linalg.norm(u - clipped) <= np.linalg.norm(u - dqq.quantize(q, np.zeros(q.dim)))


@for_examples(has_error_bound)
def test_covering_efficiency_is_at_least_one(cls, which):
    q = quantizer(cls, which)
    if cls is dqq.Identity:
        assert dqq.covering_radius(q) == 0 and dqq.dynamic_range(q) == np.inf
        return
    assert dqq.covering_efficiency(q) >= 1
    assert dqq.covering_efficiency(q) == pytest.approx(2 ** (math.log2(dqq.points(q)) / q.dim) * dqq.relative_radius(q))


@for_examples(lambda cls, which: hasattr(cls, "rate") and cls is not dqq.Identity)
def test_the_attribute_rate_is_that_of_equation_6(cls, which):
    q = quantizer(cls, which)
    assert dqq.rate(q) == pytest.approx(q.rate)

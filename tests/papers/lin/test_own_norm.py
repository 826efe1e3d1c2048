"""DQ-GD at the converse: a scalar quantizer needs no more bits in many dimensions than in one."""

import numpy as np
import pytest
from scipy import sparse

import dqlab as dq
from dqlab import problems, quantizers, stream
from dqlab.algorithms import dq_gd, own_norm_ranges
from dqlab.quantizers import InTurns, UniformScalar
from dqlab.theory import lin


def descent(quantizer, kappa, steps, ranges=own_norm_ranges):
    problem = dq.problems.random_spectrum(kappa, dq.stream(1, "problem"), n=quantizer.dim)
    start = dq.stream(1, "start").standard_normal(quantizer.dim)
    return dq_gd(problem, quantizer, steps=steps, x0=start, ranges=ranges)


@pytest.mark.parametrize("rate", [0.02, 0.1, 0.5, 1.0, 2.5, 8.0])
@pytest.mark.parametrize(("dim", "kappa"), [(50, 2.0), (120, 10.0), (200, 200.0)])
def test_every_input_is_in_its_range_and_the_theorem_holds(rate, dim, kappa):
    quantizer = dq.quantizers.InTurns(rate, dim)
    cells, wait = quantizer.levels, dim / quantizer.sent
    run = descent(quantizer, kappa, steps=400)
    seen = run.distance > 1e-11 * run.distance[0]  # below that, rounding shows
    assert not run.outside[seen[:-1]].any()
    t = np.arange(401)
    assert (run.distance <= lin.own_norm_distance(t, kappa, cells, dim, wait, D=run.distance[0]) + 1e-11)[seen].all()
    assert run.bits_up[1] == dq.quantizers.nbits(quantizer) <= np.ceil(rate * dim)


@pytest.mark.parametrize(
    ("rate", "kappa", "steps"), [(0.05, 2.0, 600), (0.5, 2.0, 80), (1.0, 2.0, 40), (0.1, 100.0, 1200), (1.0, 10.0, 120)]
)
def test_the_factor_is_what_counting_allows(rate, kappa, steps):
    """Measured over the second half of a run: within 2 % of max(sigma_GD, 2**-R), from both sides."""
    run = descent(dq.quantizers.InTurns(rate, 200), kappa, steps)
    late = (run.distance[-1] / run.distance[steps // 2]) ** (2 / steps)
    assert late == pytest.approx(max(lin.gd_contraction_factor(kappa), 2.0**-rate), rel=0.02)


@pytest.mark.parametrize(
    ("dim", "kappa", "rate", "steps"),
    [(10_000, 2.0, 0.01, 1500), (10_000, 1000.0, 8.0, 4000), (2, 1000.0, 0.5, 9000), (1, 1.0, 1.0, 30)],
)
@pytest.mark.filterwarnings("error:.*were clipped")  # in one dimension, inputs lie on the boundary up to rounding
def test_the_factor_holds_at_the_far_ends(dim, kappa, rate, steps):
    """From one to ten thousand dimensions, and from a hundredth of a bit to eight."""
    roots = sparse.diags(np.sqrt(np.geomspace(1 / kappa, 1, dim))).tocsr()
    problem = dq.problems.LeastSquares.from_data(roots, roots @ dq.stream(0, "minimiser").standard_normal(dim))
    run = dq_gd(problem, dq.quantizers.InTurns(rate, dim), steps=steps, ranges=own_norm_ranges, record=())
    late = (run.distance[-1] / run.distance[steps // 2]) ** (2 / steps)
    assert late == pytest.approx(max(lin.gd_contraction_factor(kappa), 2.0**-rate), rel=2e-3)


def test_one_bit_in_three_hundred_dimensions():
    """Where the paper's ranges make the run diverge, those in the quantizer's own norm let it converge."""
    one_bit = dq.quantizers.UniformScalar(levels=2, dim=300)
    with pytest.warns(UserWarning, match="may diverge"):
        assert descent(one_bit, 10.0, 40, ranges=None).distance[-1] > 1e6
    run = descent(one_bit, 10.0, 100)
    assert run.contraction_factor() < 0.85 and not run.outside.any()


@pytest.mark.parametrize("rate", [0.3, 0.4, 1.0, 1.7])
def test_ranges_hold_every_coordinate(rate):
    """Beside bounds that are followed coordinate by coordinate, with step sizes that vary."""
    quantizer = dq.quantizers.InTurns(rate, 10)
    problem = dq.problems.random_spectrum(5.0, dq.stream(2, "problem"), n=10)
    stepsizes = dq.stream(2, "steps").uniform(0.1, 0.3, 30) / problem.L
    ranges = own_norm_ranges(problem, quantizer, 2.0, stepsizes)
    errors, path = np.zeros(10), problem.L * 2.0
    for t, scale in enumerate(ranges):
        largest = path + (stepsizes[t - 1] / stepsizes[t] if t else 0) * errors
        assert largest.max() <= scale * (1 + 1e-12)
        sent = (t * quantizer.sent + np.arange(quantizer.sent)) % 10
        errors = largest.copy()
        errors[sent] = scale / quantizer.levels
        path *= max(abs(1 - stepsizes[t] * problem.mu), abs(1 - stepsizes[t] * problem.L))


@pytest.mark.parametrize(("name", "levels"), [("Z1", 4), ("A2", 4), ("D4", 3), ("E8", 3)])
def test_cells_of_a_lattice_are_a_norm_as_well(name, levels):
    """Blocks in the cell of 0, s - 1 times as wide, go to their nearest point; so DQ-GD needs no more bits for many of them."""
    quantizer = dq.quantizers.Lattice(name, np.log2(levels), dim=48)
    n, radius = quantizer.lattice.dim, quantizer.radius
    y = dq.stream(0, "blocks").uniform(-9, 9, (4000, n))
    y = (y - dq.lattices.nearest(quantizer.lattice, y)) * (levels - 1) / radius  # spread over that cell
    for block in y[:200]:
        u = np.tile(block, 48 // n)
        assert dq.quantizers.inside(quantizer, 0.999 * u)
        error = (dq.quantizers.quantize(quantizer, 0.999 * u) - 0.999 * u).reshape(-1, n)
        assert np.linalg.norm(error, axis=1).max() <= quantizer.lattice.covering_radius / radius * (1 + 1e-9)
    run = descent(quantizer, 10.0, 100)
    assert not run.outside.any() and run.contraction_factor() < max(0.86, 1.05 / (levels - 1))


def test_a_quantizer_without_a_norm_of_its_own_says_so():
    problem = dq.problems.random_spectrum(5.0, dq.stream(2, "problem"), n=2)
    with pytest.raises(TypeError, match="own_norm_cells"):
        dq_gd(problem, dq.quantizers.Codebook.hexagonal(19), ranges=own_norm_ranges)


@pytest.mark.parametrize("arguments", [(0.0, 5), (0.1, 5), (31.0, 5), (1.0, 0)])
def test_rates_that_send_nothing_or_too_much_are_refused(arguments):
    with pytest.raises(ValueError, match="rate|dim"):
        dq.quantizers.InTurns(*arguments)


@pytest.mark.filterwarnings("ignore:.*may diverge", "ignore:.*running dq_momentum")
@pytest.mark.parametrize("name", ["nq_gd", "ef_gd", "dq_agd", "dq_hb", "dq_tmm"])
def test_every_method_hears_every_coordinate(name):
    """Half of them with each message: after two steps all have moved."""
    quantizer = dq.quantizers.InTurns(0.5, 8)
    problem = dq.problems.random_spectrum(5.0, dq.stream(3, "problem"), n=8)
    run = getattr(dq.algorithms, name)(problem, quantizer, steps=2, record="iterates")
    assert [(x != 0).sum() for x in run.iterates] == [0, 4, 8]


def settled(run, digits):
    """The steps after which the distance has so many digits for good."""
    return int(np.sum(np.maximum.accumulate(run.distance[::-1]) > 10.0**-digits * run.distance[0]))


@pytest.mark.filterwarnings("ignore:.*threshold")
def test_one_bit_a_message_is_enough_for_ten_numbers():
    """At kappa = 200 and a tenth of a bit per dimension: hardly more steps than gradient descent, where ranges by length diverge."""
    problem = problems.random_spectrum(200.0, stream(0, "one bit"), n=10)
    one_bit = InTurns(rate=0.1, dim=10)
    assert quantizers.nbits(one_bit) == 1
    run = dq_gd(problem, one_bit, steps=3000, ranges=own_norm_ranges)
    needed = np.log(1e6) / -np.log(lin.gd_contraction_factor(200.0))
    assert settled(run, 6) < 1.5 * needed
    assert dq_gd(problem, UniformScalar(2, 10), steps=300).distance[-1] > run.distance[0]


@pytest.mark.filterwarnings("ignore:.*threshold")
def test_one_bit_for_34_coordinates_is_enough_at_condition_number_100():
    """And one bit for 35 is not, by a little."""
    assert 2 ** (-1 / 34) < lin.gd_contraction_factor(100.0) < 2 ** (-1 / 35)


@pytest.mark.parametrize(("rate", "levels"), [(1.0, 2), (1.5, 2), (np.log2(3), 3), (2.5, 5)])
def test_a_single_coordinate_rounds_its_levels_down(rate, levels):
    quantizer = dq.quantizers.InTurns(rate, 1)
    assert (quantizer.levels, quantizer.sent) == (levels, 1)

"""What finite lattices can show of covering efficiencies that tend to 1, and of (52)."""

import math

import numpy as np
import pytest

import dqlab as dq
from dqlab import lattices, problems, stream
from dqlab import quantizers as dqq
from dqlab.algorithms import dq_gd, nq_gd, own_norm_ranges
from dqlab.algorithms.ranges import dq_gd_ranges
from dqlab.quantizers import UniformScalar, Voronoi

KAPPA = 9.588364478  # that of ash331


def limit(name):
    """The covering efficiency that balls of a lattice tend to at high rates."""
    return lattices.normalized_thickness(lattices.named(name))


def test_covering_efficiencies_of_balls_of_lattices():
    """rho >= 1 always, less at every higher rate, down to Theta^(1/n): 1.09 for Leech, where the scalar quantizer has sqrt(24)."""
    rates = {"Z8": (2, 4, 6), "A2": (2, 4, 5), "D4": (2, 4, 6), "E8": (2, 3, 4), "Leech": (1.5, 2.5, 3.5)}
    for name, at in rates.items():
        rho = [dqq.covering_efficiency(dqq.Lattice(name, rate, shape="ball")) for rate in at]
        assert rho[0] > rho[1] > rho[2] > limit(name) > 1
        assert rho[2] < 1.2 * limit(name)
        if name not in ("Z8", "A2"):
            assert rho[2] < math.sqrt(lattices.named(name).dim)
    assert rho[2] < 1.3 < math.sqrt(24) / 3


def test_thinner_coverings_come_closer_to_rogers():
    """Theta^(1/n) of COMPANION 2.5; the cubic lattice tends to sqrt(2 pi e) / 2, A_n* to sqrt(pi e / 6), Rogers to 1."""
    known = {"A2": 1.0996, "D4": 1.2533, "A4*": 1.1527, "E8": 1.1914, "A8*": 1.1763, "Leech": 1.0900}
    assert {name: round(limit(name), 4) for name in known} == known
    assert [round(limit(f"Z{n}"), 3) for n in (8, 24, 104)] == [1.685, 1.888, 2.01]
    cubic, star = math.sqrt(2 * math.pi * math.e) / 2, math.sqrt(math.pi * math.e / 6)
    assert limit("Z104") < cubic < 2.07 and limit("Z4000") == pytest.approx(cubic, rel=2e-3)
    assert limit("A104*") < star and limit("A4000*") == pytest.approx(star, rel=2e-3)
    assert math.log2(star) == pytest.approx(0.255, abs=5e-4)


def test_a_lattice_brings_dq_gd_to_the_optimum_where_the_scalar_quantizer_diverges():
    """n = 104 at 3 bits, kappa of ash331: with E8 in blocks and with a ball of Z^104 the factor is sigma_GD, the right side of (52)."""
    problem = dq.problems.random_spectrum(KAPPA, dq.stream(0, "lattices"), n=104)
    sigma = dq.theory.lin.gd_contraction_factor(KAPPA)
    optimum = max(sigma, 2**-3.0)
    e8, ball = dqq.Lattice("E8", rate=3, dim=104), dqq.Lattice("Z104", rate=3, shape="ball")
    for q in (e8, ball):
        assert dqq.rate(q) <= 3 and dqq.relative_radius(q) < sigma == optimum
        run = dq.algorithms.dq_gd(problem, q, steps=120)
        bound = dq.theory.lin.dq_gd_distance(120, KAPPA, dqq.rate(q), dqq.covering_efficiency(q), run.distance[0])
        assert not run.outside.any() and run.distance[-1] <= bound
        assert run.contraction_factor() < 1.04 * optimum
        assert run.bits[-1] <= 120 * 3 * 104
    with pytest.warns(UserWarning, match="threshold"):
        scalar = dq.algorithms.dq_gd(problem, dqq.UniformScalar(8, 104), steps=120)
    assert scalar.contraction_factor() > 1


def late_factor(run, first, last):
    return (run.distance[last] / run.distance[first]) ** (1 / (last - first))


@pytest.mark.filterwarnings("ignore:.*threshold")
def test_lattices_buy_no_rate_of_dq_gd():
    """With s**n points cubes contract by 1/s; E8 in blocks by the relative radius of one block, which is larger. Neither knows n."""
    n, levels, steps = 96, 4, 40
    problem = problems.random_spectrum(1.5, stream(0, "no rate"), n=n)  # sigma_GD = 0.2
    start = stream(0, "start").standard_normal(n)
    D, stepsizes = np.linalg.norm(start - problem.minimiser), np.full(steps, 2 / (problem.L + problem.mu))
    cells = Voronoi(lattices.named("E8"), levels=levels, dim=n)
    one_block = dqq.relative_radius(cells._replace(dim=8))
    ranges = dq_gd_ranges(problem, D, one_block, stepsizes)
    lattice = dq_gd(problem, cells, x0=start, steps=steps, ranges=ranges)
    cubes = dq_gd(problem, UniformScalar(levels, n), x0=start, steps=20, ranges=own_norm_ranges)
    assert dqq.relative_radius(cells) > 1 > one_block > 1 / levels  # by length, no promise
    assert not lattice.outside.any() and not cubes.outside.any()
    assert late_factor(cubes, 6, 16) == pytest.approx(1 / levels, rel=0.06)
    assert late_factor(lattice, 10, 36) == pytest.approx(one_block, rel=0.06)


@pytest.mark.filterwarnings("ignore:.*threshold")
def test_lattices_save_bits_of_naive_quantization():
    """At 6 bits in 104 dimensions, kappa = 9: the length of an error counts, and that of a cube's corner is too long."""
    problem = problems.random_spectrum(9.0, stream(0, "naive"), n=104)
    start = stream(0, "start").standard_normal(104)
    cubes, cells = UniformScalar(64, 104), dqq.Lattice("E8", 6, dim=104)
    assert dqq.nbits(cubes) == dqq.nbits(cells)
    assert nq_gd(problem, cubes, x0=start, steps=150).contraction_factor() > 1.02
    assert nq_gd(problem, cells, x0=start, steps=150).contraction_factor() < 0.97


@pytest.mark.filterwarnings("ignore:.*threshold")
def test_a_dither_saves_a_quarter_of_a_bit_at_most():
    """Mean squared errors over the cells of one volume: below a cube's, above a ball's."""
    for name, known in (("Z1", 1 / 12), ("A2", 5 / (36 * np.sqrt(3))), ("E8", 929 / 12960)):
        lattice = lattices.named(name)
        x = 40 * stream(0, name, "dither").standard_normal((20_000, lattice.dim))
        squares = ((x - lattices.nearest(lattice, x)) ** 2).mean(axis=1) / lattice.volume ** (2 / lattice.dim)
        assert squares.mean() == pytest.approx(known, abs=4 * squares.std() / np.sqrt(squares.size))
        assert 0 <= 0.5 * np.log2(1 / 12 / known) + 1e-12 < 0.5 * np.log2(2 * np.pi * np.e / 12) < 0.26

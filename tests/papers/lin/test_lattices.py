"""Ball codes: their sizes and covering efficiencies."""

import pytest

from dqlab import lattices, quantizers
from dqlab.experiments import lin as experiments


@pytest.mark.filterwarnings("ignore:.*threshold")
@pytest.mark.parametrize(("code", "bits"), [("Leech ball", 2.15), ("Z24 ball", 2.83)])
def test_ball_codes_for_naive_quantization_are_the_smallest_that_are_sure(code, bits):
    """At kappa = 3 NQ-GD is sure to converge if the relative covering radius is below 1/3."""
    enough = experiments.lattice_code(code, bits, 24)
    fewer = experiments.lattice_code(code, quantizers.rate(enough) - 1e-6, 24)
    assert quantizers.relative_radius(enough) < 1 / 3 <= quantizers.relative_radius(fewer) + 1e-9
    assert round(quantizers.rate(enough), 2) == bits


@pytest.mark.filterwarnings("ignore:.*threshold")
def test_a_ball_of_cubes_is_efficient_in_every_dimension_and_most_so_in_few():
    """At high rate the efficiency is that of the lattice: below 2.07 always, and far below 2 in the plane."""
    efficiency = [lattices.thickness(lattices.named(f"Z{n}")) ** (1 / n) for n in (1, 2, 8, 24, 104)]
    assert efficiency == sorted(efficiency)
    assert efficiency[1] < 1.3 and 2 < efficiency[-1] < 2.07

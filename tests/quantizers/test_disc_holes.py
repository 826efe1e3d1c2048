"""The covering radius of a codebook in the plane is found in closed form: no point of the disc is farther, and one is as far."""

import numpy as np
import pytest

from dqlab import quantizers, stream


@pytest.mark.parametrize("count", [2, 3, 4, 7, 40])
@pytest.mark.parametrize("shape", ["anywhere", "outside", "on a line"])
def test_covering_radius_of_a_codebook_in_the_plane(count, shape):
    rng = stream(0, "disc", shape, count)
    points = rng.uniform(-1, 1, (count, 2)) * (2.5 if shape == "outside" else 0.9)
    if shape == "on a line":
        points = np.linspace(-1, 0.8, count)[:, None] * [0.6, 0.3]
    radius = quantizers.Codebook(points).covering_radius
    angle, length = rng.uniform(0, 2 * np.pi, 60_000), np.sqrt(rng.uniform(0, 1, 60_000))
    length[::2] = 1
    disc = np.column_stack([length * np.cos(angle), length * np.sin(angle)])
    found = np.sqrt(((disc[:, None] - points) ** 2).sum(axis=2).min(axis=1)).max()
    assert found <= radius * (1 + 1e-12)
    assert found == pytest.approx(radius, abs=0.01)

"""`_replace` of a problem's parameters calls its constructor; other fields may be overridden on purpose."""

import numpy as np
import pytest

from dqlab import problems

CURVATURES = np.array([[1.0, 2.0], [3.0, 1.0]])
CENTRES = np.arange(12.0).reshape(2, 3, 2)


def test_parameters_are_checked():
    with pytest.raises(ValueError, match="ramp: expected a finite number >= 0"):
        problems.FlatStretch()._replace(ramp=-1.0)


def test_computed_fields_follow_the_data():
    moved = problems.DecentralisedQuadratics(CURVATURES, CENTRES)._replace(centres=2 * CENTRES)
    np.testing.assert_equal(tuple(moved), tuple(problems.DecentralisedQuadratics(CURVATURES, 2 * CENTRES)))


def test_an_overridden_field_survives_later_changes():
    wrong = problems.DecentralisedQuadratics(CURVATURES, CENTRES)._replace(mu=0.01)._replace(noise=5.0)
    assert (wrong.mu, wrong.noise) == (0.01, 5.0)

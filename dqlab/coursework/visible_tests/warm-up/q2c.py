from otter.test_files import test_case

OK_FORMAT = False

name = "q2c"
points = 3

@test_case(points=0, hidden=False)
def test_q2c_in_the_ball(worst_input):
    """The result is a vector of norm at most scale."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(worst_input=worst_input)
    u = worst_input(2, 3, 1.5)
    assert u is not None and u is not ..., f'worst_input(2, 3, 1.5): expected a vector, found {u}. Is a return missing?'
    assert np.shape(u) == (3,), f'worst_input(2, 3, 1.5): expected shape (3,), found {np.shape(u)}'
    assert np.linalg.norm(u) <= 1.5 * (1 + 1e-09), f'worst_input(2, 3, 1.5): expected a norm of at most 1.5, found {np.linalg.norm(u)}'

@test_case(points=0, hidden=False)
def test_q2c_two_levels(worst_input):
    """With two cells, the error equals the covering radius."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(worst_input=worst_input)
    u = np.asarray(worst_input(2, 3, 1.5), float)
    error = np.linalg.norm(np.abs(np.abs(u) - 0.75))
    assert error >= np.sqrt(3) * 0.75 * (1 - 1e-06), f'worst_input(2, 3, 1.5): expected a quantization error of {np.sqrt(3) * 0.75:.7g}, found {error:.7g}'

@test_case(points=0, hidden=False)
def test_q2c_three_levels(worst_input):
    """With three cells, the error equals the covering radius."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(worst_input=worst_input)
    u = np.asarray(worst_input(3, 4, 1.5), float)
    assert np.linalg.norm(u) <= 1.5 * (1 + 1e-09), f'worst_input(3, 4, 1.5): expected a norm of at most 1.5, found {np.linalg.norm(u)}'
    error = np.linalg.norm(np.abs(u[:, None] - [-1.0, 0.0, 1.0]).min(axis=1))
    assert error >= 1 - 1e-06, f'worst_input(3, 4, 1.5): expected a quantization error of 1, found {error:.7g}. The midpoints are -1, 0 and 1.'


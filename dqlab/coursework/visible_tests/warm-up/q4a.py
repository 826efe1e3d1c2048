from otter.test_files import test_case

OK_FORMAT = False

name = "q4a"
points = 4

@test_case(points=0, hidden=False)
def test_q4a_two_points(best_range):
    """Two cells can represent the values -1 and 1 without error."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(best_range=best_range)
    r = best_range(np.array([1.0, -1.0, 1.0, -1.0]), 2)
    assert r is not None and r is not ..., f'best_range([1, -1, 1, -1], 2): expected a number, found {r}. Is a return missing?'
    assert 1.85 < r < 2.15, f'best_range([1, -1, 1, -1], 2): expected 1.85 to 2.15, found {r}. The midpoints are -r/2 and r/2.'

@test_case(points=0, hidden=False)
def test_q4a_gust(best_range, wind, ranges_of_wind):
    """The clipping error counts, and ranges_of_wind begins with K = 4."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(best_range=best_range, ranges_of_wind=ranges_of_wind)
    r = best_range(np.array([1.0, -1.0, 1.0, -1.0, 1.0, -1.0, 10.0]), 2)
    assert 3.9 < r < 5.2, f'best_range([1, -1, 1, -1, 1, -1, 10], 2): expected 3.9 to 5.2, found {r:.3g}. Do you compare q with u before clipping?'
    assert np.shape(ranges_of_wind) == (3,), f'ranges_of_wind: expected shape (3,), found {np.shape(ranges_of_wind)}'
    assert abs(ranges_of_wind[0] / best_range(wind, 4) - 1) < 0.1, f'ranges_of_wind[0]: expected your best_range(wind, 4) = {best_range(wind, 4):.4g}, found {ranges_of_wind[0]:.4g}'


from otter.test_files import test_case

OK_FORMAT = False

name = "q3c"
points = 3

@test_case(points=0, hidden=False)
def test_q3c_kinds(nearest_error, random_error, stations):
    """The errors are positive and in the correct order, and stations is an integer."""
    from dqlab.coursework import checks
    checks.filled_in(nearest_error=nearest_error, random_error=random_error, stations=stations)
    for name, value in {'nearest_error': nearest_error, 'random_error': random_error, 'stations': stations}.items():
        assert value is not None and value is not ..., f'{name}: expected a number, found {value}'
    assert 0 < nearest_error <= random_error, f'nearest_error: expected a positive number of at most random_error = {random_error}, found {nearest_error}'
    assert stations == int(stations) >= 1, f'stations: expected a positive integer, found {stations}'

@test_case(points=0, hidden=False)
def test_q3c_fit(nearest_error, random_error, stations, ridge, ridge_levels):
    """random_error agrees with a simulation, and stations with your two errors."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(nearest_error=nearest_error, random_error=random_error, stations=stations)
    coins = np.random.default_rng(0).random((4000, 6))
    reports = np.floor((ridge + 1) * (ridge_levels - 1) / 2 + coins)
    tossed = ((2 * reports / (ridge_levels - 1) - 1 - ridge) ** 2).sum(axis=1).mean()
    assert abs(random_error / tossed - 1) < 0.1, f'random_error: expected a value within 10% of {tossed:.4f}, the mean of 4000 simulated roundings, found {random_error:.4f}'
    assert random_error / stations < nearest_error, f'stations: expected an m whose error is below nearest_error, found {stations}, which is too small'
    assert stations == 1 or random_error / (stations - 1) >= nearest_error, f'stations: expected the smallest m whose error is below nearest_error, found {stations}, which is too large'


from otter.test_files import test_case

OK_FORMAT = False

name = "q5c"
points = 3

@test_case(points=0, hidden=False)
def test_q5c_shape(final_distances):
    """There is one distance for each rate from 6 to 20."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(final_distances=final_distances)
    assert np.shape(final_distances) == (15,), f'final_distances: expected shape (15,), found {np.shape(final_distances)}'

@test_case(points=0, hidden=False)
def test_q5c_steps(final_distances, quantized_descent, hill, D, eta):
    """The entry for R = 7 is the relative distance after 42 steps."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(final_distances=final_distances, quantized_descent=quantized_descent)
    last = quantized_descent(hill, 2 ** 7, np.full(42, hill.L * D), eta)[-1] / D
    assert abs(final_distances[1] / last - 1) < 0.001, f'final_distances[1]: expected {last:.4g}, which your quantized_descent gives for R = 7 and 42 steps after division by D, found {final_distances[1]:.4g}'


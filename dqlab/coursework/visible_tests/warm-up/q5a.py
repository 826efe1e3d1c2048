from otter.test_files import test_case

OK_FORMAT = False

name = "q5a"
points = 4

@test_case(points=0, hidden=False)
def test_q5a_fine(hill, D, eta, quantized_descent):
    """With 2**24 cells, the distances are those of exact gradient descent."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(quantized_descent=quantized_descent)
    found = quantized_descent(hill, 2 ** 24, np.full(12, hill.L * D), eta)
    assert found is not None and found is not ..., f'quantized_descent(hill, 2**24, np.full(12, hill.L * D), eta): expected an array, found {found}. Is a return missing?'
    assert np.shape(found) == (13,), f'quantized_descent(hill, 2**24, np.full(12, hill.L * D), eta): expected shape (13,), found {np.shape(found)}'
    x, right = (np.zeros(hill.dim), [D])
    for _ in range(12):
        x = x - eta * (hill.gram @ x - hill.moment)
        right.append(np.linalg.norm(x - hill.minimiser))
    checks.close(found, right, 'quantized_descent(hill, 2**24, np.full(12, hill.L * D), eta)', rtol=0.01)

@test_case(points=0, hidden=False)
def test_q5a_notices(hill, D, eta, quantized_descent):
    """A gradient outside the range raises ValueError."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(quantized_descent=quantized_descent)
    try:
        quantized_descent(hill, 64, np.full(3, 0.01 * hill.L * D), eta)
    except ValueError:
        return
    raise AssertionError('quantized_descent(hill, 64, np.full(3, 0.01 * hill.L * D), eta): expected ValueError, found no exception. Does encode get the unclipped gradient?')

@test_case(points=0, hidden=False)
def test_q5a_two_levels(hill, D, eta, quantized_descent):
    """Two steps with two cells use two different ranges."""
    import numpy as np
    from dqlab.coursework import checks
    checks.filled_in(quantized_descent=quantized_descent)
    ranges, x, right = (np.array([2.0, 90.0]) * hill.L * D, np.zeros(hill.dim), [D])
    for r in ranges:
        x = x - eta * np.where(hill.gram @ x >= hill.moment, r / 2, -r / 2)
        right.append(np.linalg.norm(x - hill.minimiser))
    try:
        found = quantized_descent(hill, 2, ranges, eta)
    except ValueError as refusal:
        raise AssertionError(f'quantized_descent(hill, 2, np.array([2, 90]) * hill.L * D, eta): expected three distances, found {refusal!r}. Does step t use ranges[t]?') from None
    checks.close(found, right, 'quantized_descent(hill, 2, np.array([2, 90]) * hill.L * D, eta)')

